import { durationText, type PolicyInfo, type PolicyPreview, type PolicySettings, sizeText } from '@gomq/api'
import { GomqError } from '@gomq/client'
import { Argument, type Command } from 'commander'
import { ask } from '../../connecting/admin.js'
import { usageError } from '../../output/exit.js'
import { type Columns, cellOf, pageText } from '../../output/lists.js'
import { print } from '../../output/output.js'
import { yesOrNo } from '../../output/table.js'
import { durationWords } from '../../output/units.js'
import { addAdminCommand, addCommand, addListCommand } from '../../program/command.js'
import {
  type GlobalOptions,
  parseAgeMs,
  parseAgeOrZeroMs,
  parseCount,
  parseFilter,
  parseSizeBytes,
} from '../../program/options.js'
import { makeChange } from '../../program/planned-change.js'

/** Options of `policy set`; times are in milliseconds. A limit that is not given stays as it is. */
interface PolicyOptions {
  readonly maxAge?: number
  readonly maxBytes?: number
  readonly maxCount?: number
  readonly acked?: boolean
  readonly keepAcked?: number
  readonly compact?: boolean
  readonly compactByTopic?: boolean
  readonly tombstone?: number
  readonly replace?: boolean
  readonly dryRun?: boolean
}

const COLUMNS: Columns<PolicyInfo> = [
  ['FILTER', ({ filter }) => filter],
  ['AGE', ({ maxAgeMs }) => cellOf(maxAgeMs, durationText)],
  ['BYTES', ({ maxBytes }) => cellOf(maxBytes, sizeText)],
  ['COUNT', ({ maxCount }) => maxCount],
  [
    'ACKED',
    ({ isAckedRemoved, keepAckedMs }) =>
      keepAckedMs === undefined ? yesOrNo(isAckedRemoved) : durationText(keepAckedMs),
  ],
  ['COMPACT', ({ isCompacted, isCompactedByTopic }) => (isCompactedByTopic ? 'by topic' : yesOrNo(isCompacted))],
  ['TOMBSTONE', ({ isCompacted, tombstoneMs }) => (isCompacted ? durationText(tombstoneMs) : undefined)],
  ['BEFORE', ({ before }) => before],
]

const PREVIEW_COLUMNS: Columns<PolicyPreview> = [
  ['REMOVED', ({ deadBytes }, isTable) => (isTable ? sizeText(deadBytes) : deadBytes)],
  ['KEPT', ({ liveBytes }, isTable) => (isTable ? sizeText(liveBytes) : liveBytes)],
  ['BEFORE', ({ before }) => before],
]

const SHOWS_READABLE = 'results are limited to topics that you may read'

/** Adds `policy`. */
export function addPolicy(program: Command): void {
  const policy = addCommand(program, 'policy', {
    description: 'show or set how long the broker keeps messages',
    needs: null,
    help: `
Examples:
  gomqctl policy list                                     filters, limits and floors
  gomqctl policy set 'metrics/#' --max-age 7d
  gomqctl policy set 'jobs/#' --keep-acked 7d

Only the policy with the most specific filter applies to a topic; policies are never combined.
Without a policy the broker keeps messages forever.
`,
  })
  addListCommand(policy, 'list', {
    noun: 'policies',
    operation: 'listPolicies',
    aliases: ['ls'],
    description: 'print the policies',
    permissionRemark: SHOWS_READABLE,
    help: `
Examples:
  gomqctl policy list
  gomqctl policy list --json | jq -r .filter

BEFORE: the broker has removed the messages of its topics below this offset, except retained ones.
ACKED: whether acknowledged messages are removed, or from which age on.
`,
    columns: COLUMNS,
    hint: ({ filter, keptFor }) =>
      keptFor &&
      `messages of ${filter} are kept for the group ${keptFor}, which has no consumers; if the group is not needed, 'gomqctl groups delete ${keptFor}' releases the messages`,
  })
  addAdminCommand(policy, 'get', {
    operation: 'listPolicies',
    description: 'print the policy with this filter',
    permissionRemark: SHOWS_READABLE,
    help: `
Example:
  gomqctl policy get 'metrics/#' --json

Exits with 65 if there is none.
`,
    action: async ({ call, globals }, filter: string) =>
      print(`${pageText(COLUMNS, (await call({ filter })).items, globals.json)}\n`),
  }).addArgument(filterArgument())
  addSet(policy)
  addAdminCommand(policy, 'remove', {
    operation: 'deletePolicy',
    aliases: ['rm', 'delete'],
    description: 'remove the policy with this filter',
    help: `
Example:
  gomqctl policy remove 'metrics/#'

Messages that the broker has removed do not come back. Exits with 65 if there is no such policy.
`,
    previews: 'and asks',
    action: (run, filter: string) =>
      makeChange(
        run,
        'deletePolicy',
        { filter },
        {
          confirmation: `Remove the policy of ${filter}?`,
          isGrave: () => true,
          done: () =>
            `the policy of ${filter} is removed; from now on another policy applies to its messages, or they are kept for ever`,
        },
      ),
  }).addArgument(filterArgument())
}

function addSet(policy: Command): void {
  addAdminCommand(policy, 'set', {
    operation: 'setPolicy',
    previews: 'and asks',
    description: 'create the policy of a filter, or change the given limits of it',
    help: `
Examples:
  gomqctl policy set 'metrics/#' --max-age 7d --max-bytes 1GiB
  gomqctl policy set 'metrics/#' --max-age 1d --dry-run   what it would remove
  gomqctl policy set 'jobs/#' --keep-acked 7d             a work queue: finished jobs stay a week
  gomqctl policy set 'users/+' --compact --tombstone 48h  the last value of each key
  gomqctl policy set 'state/+' --compact-by-topic         the last value of each device
  gomqctl policy set 'metrics/kept' --replace             kept forever, whatever metrics/# says

Limits that you leave out stay. To remove one, give --replace and the limits that you want.
A dry run says how many messages would go at once, and which readers would lose some.
It prints how many bytes the policy would remove, how many would stay, and the offset.
`,
    action: async (run, filter: string, options: PolicyOptions) => {
      const settings = settingsOf(options)
      if (!options.replace && Object.values(settings).every((value) => value === undefined))
        await checkNoLimits(run.globals, filter)
      const answer = await makeChange(
        run,
        'setPolicy',
        { filter, ...settings, ifExists: options.replace ? undefined : 'merge' },
        {
          confirmation: `Set the policy of ${filter}?`,
          done: (answer) => policyWords(filter, answer as PolicyInfo),
          remark: (answer) => 'dryRun' in answer && `the policy would be: ${policyWords(filter, answer.policy)}`,
        },
      )
      if ('dryRun' in answer && !run.globals.json) await print(`${pageText(PREVIEW_COLUMNS, [answer], false)}\n`)
    },
  })
    .addArgument(filterArgument())
    .option('--max-age <time>', 'keep messages for this time: 12h, 7d', parseAgeMs)
    .option('--max-bytes <size>', 'keep this much, in all topics together: 500MiB, 1GiB', parseSizeBytes)
    .option('--max-count <n>', 'keep this many messages, in all topics together', parseCount)
    .option('--acked', 'remove messages that every durable subscription and every group is done with')
    .option('--keep-acked <time>', 'like --acked, but only messages that are at least this old: 7d', parseAgeMs)
    .option('--compact', 'keep the last message of each topic and key, and all without a key')
    .option('--compact-by-topic', 'like --compact, but the topic stands for a missing key')
    .option(
      '--tombstone <time>',
      'keep a tombstone (the empty last message of a key) for this time (default: 24h)',
      parseAgeOrZeroMs,
    )
    .option('--replace', 'remove the limits that you leave out')
}

/** For a new filter, `policy set` without a limit means "keep for ever". It must not seem to do so for others. */
async function checkNoLimits(globals: GlobalOptions, filter: string): Promise<void> {
  const found = await ask(globals, 'listPolicies', { filter }).catch((error) => {
    if (!(error instanceof GomqError && error.code === 'NO_SUCH_POLICY')) throw error
  })
  const old = found?.items[0]
  if (old && (old.maxAgeMs || old.maxBytes || old.maxCount || old.isAckedRemoved || old.isCompacted))
    throw usageError(`${policyWords(filter, old)}; name a limit to change, or give --replace to keep them for ever`)
}

function settingsOf(options: PolicyOptions): PolicySettings {
  return {
    maxAgeMs: options.maxAge,
    maxBytes: options.maxBytes,
    maxCount: options.maxCount,
    isAckedRemoved: options.acked,
    keepAckedMs: options.keepAcked,
    isCompacted: options.compact,
    isCompactedByTopic: options.compactByTopic,
    tombstoneMs: options.tombstone,
  }
}

function filterArgument(): Argument {
  return new Argument('<filter>', 'topic filter of the policy').argParser(parseFilter)
}

/** A sentence that says what a policy does, so that a wrong unit is noticed. */
function policyWords(filter: string, policy: PolicyInfo): string {
  const { maxAgeMs, maxBytes, maxCount, isAckedRemoved, keepAckedMs, isCompacted, isCompactedByTopic } = policy
  const aged = typeof keepAckedMs === 'number' ? `both older than ${durationWords(keepAckedMs)} and ` : ''
  const removed = [
    ...(typeof maxAgeMs === 'number' ? [`older than ${durationWords(maxAgeMs)}`] : []),
    ...(typeof maxBytes === 'number' ? [`older than the newest ${sizeText(maxBytes)}`] : []),
    ...(typeof maxCount === 'number' ? [`older than the newest ${maxCount}`] : []),
    ...(isAckedRemoved || aged !== '' ? [`${aged}acknowledged by every durable subscription and group`] : []),
  ]
  const topics = `messages of ${filter}`
  const keyless = isCompactedByTopic
    ? 'of those without a key, the last one of each topic'
    : 'compaction leaves all messages without a key, unless you give --compact-by-topic'
  const latest =
    isCompacted || isCompactedByTopic ? `only the last message of each topic and key is kept; ${keyless}` : undefined
  if (removed.length === 0) return latest === undefined ? `${topics} are kept for ever` : `${topics}: ${latest}`
  return `${topics} are removed once they are ${removed.join(', or ')}${latest === undefined ? '' : `; ${latest}`}`
}
