import type { GroupInfo, LogPosition, MessageSelection, OperationName } from '@gomq/api'
import { isOfQueue, nounsOf, placeText } from '@gomq/protocol'
import type { Command } from 'commander'
import { ask, pagesOf } from '../../connecting/admin.js'
import { printable } from '../../output/format.js'
import { type JobIdsOptions, jobIdColumn, jobIdsOption, showsJobIds } from '../../output/job-columns.js'
import { type Columns, lagCell, placeCell, printPages, timeCell } from '../../output/lists.js'
import { print } from '../../output/output.js'
import { hintAtWildcards } from '../../output/wildcards.js'
import { type AdminCommand, type AdminRun, addAdminCommand, addListedNoun } from '../../program/command.js'
import { FROM_OR_JOB_HELP, parseFromOrJob, parseOffsetOrJob } from '../../program/job-ids.js'
import { parseEach, parseFilter, parseGroupName } from '../../program/options.js'
import { makeChange } from '../../program/planned-change.js'
import { queueWaitsText } from '../jobs/wait-text.js'
import { addSettingOptions, groupWords, settingsIn } from './group-settings.js'
import { addTenants } from './group-tenants.js'
import { behindCell, groupText } from './group-text.js'

const COLUMNS: Columns<GroupInfo> = [
  ['NAME', ({ name }, isTable) => placeCell(name, isTable)],
  ['TOPICS', ({ name, filters }) => (isOfQueue(name) ? undefined : filters)],
  ['MEMBERS', ({ members }) => members],
  ['LAG', lagCell],
  ['BEHIND', behindCell],
  ['RUNNING', ({ inWork }) => inWork],
  ['WAITING', ({ waiting }) => waiting],
  ['DEAD', ({ dead }) => dead],
  [
    'STATE',
    ({ isPaused, pausedUntil, isWindowFull }, isTable) =>
      isPaused || pausedUntil ? 'paused' : isWindowFull ? 'full' : isTable ? 'active' : 'open',
  ],
]

const NARROW_COLUMNS: Columns<GroupInfo> = [
  ...COLUMNS.filter(([title]) => ['NAME', 'TOPICS', 'MEMBERS', 'STATE'].includes(title)),
  ['MESSAGES', backlogText],
]

/** Adds `groups`. */
export function addGroups(program: Command): void {
  const groups = addListedNoun(program, {
    noun: 'groups',
    operation: 'listGroups',
    description: 'print the consumer groups and their lag',
    summary: 'consumer groups: lag, settings, retries and dead letters',
    permissionRemark: 'results are limited to topics that you may read',
    help: `
Examples:
  gomqctl groups                                          which groups lag, and by how much
  gomqctl groups --json | jq 'select(.lagSec > 60) | .name'
  gomqctl groups show billing

MEMBERS counts consumers, WAITING retries, and DEAD dead letters.
LAG counts messages of its topics that were not delivered yet, BEHIND is the age of the oldest.
'up to' (JSON: isLagExact is false): upper bounds, since counting would cost too much. STATE is
active (in a pipe: open), paused, or full: too many messages are unfinished to deliver more.
`,
    columns: COLUMNS,
    screens: [COLUMNS, NARROW_COLUMNS],
    hint: (group) => retentionHint(group) ?? skippedHint(group) ?? qos0Hint(group),
    warnings: ({ missing = [] }) =>
      missing.map(
        ({ name, jobs }) =>
          `${jobs} ${jobs === 1 ? 'job waits' : 'jobs wait'} for the group ${name}, which does not exist; start its worker, or see 'gomqctl jobs list --group ${name}'`,
      ),
  })
  addSettings(groups)
  addSteering(groups)
  addTenants(groups, 'group')
  addFailures(groups)
  addVerb(groups, 'delete', {
    operation: 'deleteGroup',
    previews: 'and asks',
    aliases: ['rm', 'remove'],
    description: 'remove a group that has no consumers',
    help: `
Example:
  gomqctl groups delete billing

Its messages stay in their topics, unless a policy has kept them only for this group.
Exits with 75 if it has consumers, and with 65 if there is no such group.
`,
    action: (run, name: string) =>
      makeChange(
        run,
        'deleteGroup',
        { name },
        {
          confirmation: `Remove ${placeText(name)}?`,
          done: () => `the group ${name} is removed`,
        },
      ),
  })
}

/** Prints a group, which may be that of a queue. */
export async function showGroup(
  { call, globals, reporter }: AdminRun<'listGroups'>,
  name: string,
  options: JobIdsOptions,
): Promise<void> {
  const about = (await call({ name })).items[0]!
  // A user who sees the group may not see its messages.
  const inWork = await ask(globals, 'listInProgress', { name }).catch(() => undefined)
  const waiting = await ask(globals, 'listWaiting', { name }).catch(() => undefined)
  const group = { ...about, inWorkList: inWork?.items ?? [], waitingList: waiting?.items ?? [] }
  const hasJobIds = showsJobIds(options, name)
  if (about.waits && process.stdout.isTTY && !globals.json) await print(`${queueWaitsText(about.waits)}\n\n`)
  await print(`${globals.json ? JSON.stringify(group) : groupText(group, process.stdout.isTTY, hasJobIds)}\n`)
  for (const hint of [skippedHint(group), qos0Hint(group)]) if (hint !== undefined) reporter.hint(printable(hint))
}

/** Purges a group, which may be that of a queue. */
export function purgeGroup(run: AdminRun<'purgeGroup'>, name: string): Promise<unknown> {
  return makeChange(
    run,
    'purgeGroup',
    { name },
    {
      confirmation: `${isOfQueue(name) ? 'Cancel all unfinished jobs' : 'Drop all unfinished messages'} of ${placeText(name)}?`,
      otherwise: ({ purged }) => countText(name, purged, 'purged'),
    },
  )
}

function addSettings(groups: Command): void {
  addVerb(groups, 'show', {
    operation: 'listGroups',
    description: "print a group's settings, consumers, running messages and pending retries",
    permissionRemark: 'results are limited to topics that you may read, with messages',
    help: `
Examples:
  gomqctl groups show billing                             settings, consumers and messages
  gomqctl groups show billing --json | jq '.memberList[].clientId'
  gomqctl groups show billing --json | jq '.waitingList[].error'

It lists the first 100 messages that consumers have, and the first 100 that wait for a retry.

Exits with 65 if there is no such group.
`,
    action: showGroup,
  }).addOption(jobIdsOption())
  const set = addVerb(groups, 'set', {
    operation: 'setGroup',
    aliases: ['create'],
    description: 'create a group, or change the given settings of a group',
    help: `
Examples:
  gomqctl groups set billing 'orders/#'                   create it before its workers start
  gomqctl groups set billing 'orders/#' --from earliest   including the stored messages
  gomqctl groups set billing --max-attempts 3 --retry 10s,1m,1h
  gomqctl groups set mail mail/urgent 'mail/#' --priorities 9,0
  gomqctl groups set exporter 'exports/+' --tenants topic-level=2,in-work-max=5

Other settings do not change. --from applies to a new group, and --from earliest also to
added topics. A worker that starts
with different settings changes the group again.
`,
    previews: true,
    action: async (run, name: string, filters: string[], options: { from?: LogPosition }) => {
      await makeChange(
        run,
        'setGroup',
        { name, ...settingsIn(options, filters), from: options.from },
        { done: groupWords },
      )
      hintAtWildcards(filters, run.reporter)
    },
  })
    .argument('[filters...]', 'topic filters: the messages that the group shares', parseEach(parseFilter))
    .option('-f, --from <start>', "where a new group begins, as for 'seek' (default: new)", parseFromOrJob)
  addSettingOptions(set)
}

function addSteering(groups: Command): void {
  addVerb(groups, 'pause', {
    operation: 'setGroup',
    description: 'stop delivering messages; consumers finish their current ones',
    help: `
Example:
  gomqctl groups pause billing
`,
    action: async ({ call, report }, name: string) => {
      const group = await call({ name, isPaused: true })
      await report(`${name} is paused: its consumers finish their current messages and get no new ones`, group)
    },
  })
  addVerb(groups, 'resume', {
    operation: 'setGroup',
    description: 'resume delivery, even if a consumer paused the group',
    help: `
Example:
  gomqctl groups resume billing
`,
    action: async ({ call, report }, name: string) =>
      report(`${name} is resumed`, await call({ name, isPaused: false })),
  })
  addVerb(groups, 'seek', {
    operation: 'seekGroup',
    previews: 'and asks',
    description: 'move a group to a position, and deliver every message from there on, even finished ones',
    help: `
Examples:
  gomqctl groups seek billing 1h --dry-run                how many messages would come again
  gomqctl groups seek billing 2026-01-31T12:00:00Z
  gomqctl groups seek billing new                         skip the stored messages

Retries and dead letters from there on start over. Earlier retries stay if the group moves back,
and are dropped otherwise. Answers from consumers for messages that they still hold are ignored.
`,
    action: (run, name: string, to: LogPosition) =>
      makeChange(
        run,
        'seekGroup',
        { name, to },
        {
          confirmation: `Move ${placeText(name)}?`,
          done: ({ position }) => `${name} goes on at offset ${position}`,
        },
      ),
  }).argument('<start>', FROM_OR_JOB_HELP, parseFromOrJob)
  addVerb(groups, 'purge', {
    operation: 'purgeGroup',
    previews: 'and asks',
    description: 'drop all unfinished messages and jobs of a group, including running ones',
    help: `
Examples:
  gomqctl groups purge billing --dry-run                  how many there are, and how many run
  gomqctl groups purge billing

Dead letters stay, and so do delayed messages that are not jobs. The messages stay in their
topics unless a policy has kept them only for this group, and a seek brings them back.
`,
    action: purgeGroup,
  })
}

function addFailures(groups: Command): void {
  addVerb(groups, 'dead', {
    operation: 'listDeadLetters',
    description: 'print the dead letters of a group',
    help: `
Examples:
  gomqctl groups dead billing
  gomqctl groups dead billing --json | jq -r .cause | sort | uniq -c

Time, topic, key, attempts and cause are empty if the dead letter is gone.
`,
    action: ({ globals }, name: string, options: JobIdsOptions) =>
      printPages(
        pagesOf(globals, 'listDeadLetters', { name }),
        {
          emptyHint: `${name} has no dead letters`,
          columns: [
            ['OFFSET', ({ offset }) => offset],
            ['DIED', ({ diedAt }) => timeCell(diedAt)],
            ['TOPIC', ({ topic }, isTable) => placeCell(topic, isTable)],
            ['KEY', ({ key }) => key],
            ['ATTEMPTS', ({ attempts }) => attempts],
            ['CAUSE', ({ cause }) => cause],
            jobIdColumn(options, name),
          ],
        },
        globals,
      ),
  }).addOption(jobIdsOption())
  addMessageVerb(groups, 'retry', {
    operation: 'retryNow',
    description: 'retry failed messages now; by default all of them',
    help: `
Examples:
  gomqctl groups retry billing --dry-run                  how many wait for a retry
  gomqctl groups retry billing                            all of them
  gomqctl groups retry billing 812 815                    these two

The attempt counts like any other.
`,
    previews: true,
    action: (run, { name, offsets }: MessageSelection) =>
      makeChange(
        run,
        'retryNow',
        { name, offsets },
        {
          otherwise: ({ retried }) => countText(name, retried, 'retried now'),
        },
      ),
  })
  addMessageVerb(groups, 'cancel', {
    operation: 'cancelRetries',
    description: 'cancel messages that have not started; by default all pending retries',
    help: `
Examples:
  gomqctl groups cancel billing --dry-run                 how many wait for a retry
  gomqctl groups cancel billing                           all of them
  gomqctl groups cancel billing 812 815                   these two

For the group they are done: they are not delivered again, and do not become dead letters.
`,
    previews: 'and asks',
    action: (run, { name, offsets }: MessageSelection) =>
      makeChange(
        run,
        'cancelRetries',
        { name, offsets },
        {
          confirmation: offsets === undefined && `Cancel all retries of ${placeText(name)}?`,
          otherwise: ({ cancelled }) => countText(name, cancelled, 'cancelled'),
        },
      ),
  })
  addMessageVerb(groups, 'redrive', {
    operation: 'redrive',
    description: 'deliver dead letters again as if they were new; by default all of them',
    help: `
Examples:
  gomqctl groups redrive billing --dry-run                how many there are
  gomqctl groups redrive billing                          all of them
  gomqctl groups redrive billing 812 815                  these two

The dead-letter topic keeps its copies.
`,
    previews: true,
    action: (run, { name, offsets }: MessageSelection) =>
      makeChange(
        run,
        'redrive',
        { name, offsets },
        {
          otherwise: ({ redriven }) => countText(name, redriven, 'redriven'),
        },
      ),
  })
  addMessageVerb(groups, 'discard', {
    operation: 'discard',
    description: 'discard dead letters permanently; by default all of them',
    help: `
Examples:
  gomqctl groups discard billing --dry-run                how many there are
  gomqctl groups discard billing                          all of them
  gomqctl groups discard billing 812 815                  these two

They cannot be redriven, and retention may remove them. The dead-letter topic keeps its copies.
`,
    previews: 'and asks',
    action: (run, { name, offsets }: MessageSelection) =>
      makeChange(
        run,
        'discard',
        { name, offsets },
        {
          confirmation:
            offsets === undefined && `Discard all dead ${isOfQueue(name) ? 'jobs' : 'letters'} of ${placeText(name)}?`,
          otherwise: ({ discarded }) => countText(name, discarded, 'discarded'),
        },
      ),
  })
}

/** Adds a command whose first argument is a group. */
function addVerb<Name extends OperationName>(groups: Command, verb: string, about: AdminCommand<Name>): Command {
  return addAdminCommand(groups, verb, about).argument('<name>', 'name of the group', parseGroupName)
}

/** Adds a command for some messages of a group. Its action gets a {@link MessageSelection}. */
function addMessageVerb<Name extends OperationName>(groups: Command, verb: string, about: AdminCommand<Name>): void {
  addVerb<Name>(groups, verb, {
    ...about,
    action: (run, name: string, offsets: number[]) => {
      const selection: MessageSelection = { name, offsets: offsets.length > 0 ? offsets : undefined }
      return about.action(run, selection as never)
    },
  }).argument(
    '[offsets...]',
    'offsets of messages or ids of jobs, as show and dead print them',
    parseEach(parseOffsetOrJob),
  )
}

/** `2 messages of billing are discarded`. */
function countText(name: string, count: number, done: string): string {
  return `${count} ${nounsOf(name).message}${count === 1 ? '' : 's'} of ${placeText(name)} ${count === 1 ? 'is' : 'are'} ${done}`
}

/** Such as `12 queued for 5s, 1 dead`. */
function backlogText(group: GroupInfo): string {
  const counts = Object.entries({ running: group.inWork, retrying: group.waiting, dead: group.dead })
  return [
    ...(group.lag > 0 ? [`${lagCell(group, true)} queued for ${behindCell(group, true)}`] : []),
    ...counts.flatMap(([state, count]) => (count > 0 ? `${count} ${state}` : [])),
  ].join(', ')
}

function qos0Hint({ name, missedQos0, storeQos0, qos0TtlMs }: GroupInfo): string | undefined {
  if (missedQos0 === undefined || storeQos0) return undefined
  if (qos0TtlMs) return `${name} has missed ${missedQos0} QoS 0 messages while the disk was short; see 'gomqctl disk'`
  return `${name} has missed ${missedQos0} of its messages, because QoS 0 is not stored; 'gomqctl groups set ${name} --store-qos0 on' stores such messages`
}

function skippedHint({ name, passedOver }: GroupInfo): string | undefined {
  if (typeof passedOver !== 'number' || isOfQueue(name)) return undefined
  return `${name} started after messages that were already stored, from offset ${passedOver} on; 'gomqctl groups seek ${name} ${passedOver}' delivers them`
}

function retentionHint({ name, missed, isAtRisk }: GroupInfo): string | undefined {
  const facts = [
    ...(missed === undefined ? [] : [`has removed ${missed} of its messages before they were delivered`]),
    ...(isAtRisk ? ['will remove messages that wait in it, unless it catches up'] : []),
  ]
  if (facts.length === 0) return undefined
  return `group ${name}: a retention policy ${facts.join(', and ')}; a policy with only --keep-acked removes no unfinished message`
}
