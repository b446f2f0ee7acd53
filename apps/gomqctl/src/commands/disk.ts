import type { DiskShare } from '@gomq/api'
import { placeText, queueBehind, queueOf, queueOption, RESULTS_PREFIX } from '@gomq/protocol'
import type { Command } from 'commander'
import { printable, shellWord } from '../output/format.js'
import { bytesCell, type Columns, pageText } from '../output/lists.js'
import { print } from '../output/output.js'
import { roundDurationText } from '../output/units.js'
import { addAdminCommand } from '../program/command.js'
import { parseCount } from '../program/options.js'

const KEEPERS: Readonly<Record<DiskShare['keeper'], string>> = {
  noPolicy: 'no policy',
  policy: 'policy',
  group: 'group',
  subscription: 'subscription',
  retries: 'retries',
  deadLetters: 'dead letters',
  delayed: 'delayed',
  results: 'results of jobs',
  retained: 'retained',
  removed: 'not cleaned yet',
}

const COLUMNS: Columns<DiskShare> = [
  ['BYTES', ({ bytes }, isTable) => bytesCell(bytes, isTable)],
  ['TOPIC', ({ topic }) => topic],
  [
    'KEPT BY',
    ({ keeper, topic }) =>
      keeper === 'group' && queueOf(topic) !== undefined ? 'jobs of queue' : (KEEPERS[keeper] ?? keeper),
  ],
  ['NAME', ({ name }) => name && (queueOf(name) ?? name)],
  ['TO FREE IT', remedyOf],
]

/** On a terminal the commands follow the table, because a command that is wrapped in a cell cannot be pasted. */
const SCREEN_COLUMNS: Columns<DiskShare> = [COLUMNS[0]!, ['IN', topicsText], ['KEPT BY', keeperText]]

/** Adds `disk`. */
export function addDisk(program: Command): void {
  addAdminCommand(program, 'disk', {
    operation: 'getDiskUsage',
    description: 'print what fills the disk: the largest topics, what keeps their messages, and how to free the space',
    summary: 'print what fills the disk',
    permissionRemark: 'results are limited to what you may read',
    help: `
Examples:
  gomqctl disk                                            the 20 largest topics
  gomqctl disk --sum                                      summed for each policy, group and so on

A topic has one line for each reason why its messages are kept. The commands that it names
only show what would be removed.
On a terminal, many small topics with one prefix share a line.
`,
    action: async ({ call, globals, reporter }, { top, sum }: { top?: number; sum?: boolean }) => {
      const { prefixes, ...usage } = await call({ top })
      if (globals.json) return print(`${JSON.stringify(usage)}\n`)
      const shares = sum ? usage.keepers : (process.stdout.isTTY && prefixes) || usage.topics
      if (shares.length > 0)
        await print(`${process.stdout.isTTY ? screenText(shares) : pageText(COLUMNS, shares, false)}\n`)
      const parts = [
        [usage.bytes, 'in topics'],
        [usage.ownBytes, "in the broker's own records"],
        [usage.freeBytes, 'free'],
      ] as const
      const totals = parts.flatMap(([bytes, what]) =>
        bytes === null ? [] : `${bytesCell(bytes, true)}${bytes < 1024 ? ' bytes' : ''} ${what}`,
      )
      reporter.hint(printable(totals.join(', ')))
      if (usage.lastsSec !== null)
        reporter.hint(`at the present rate the disk lasts ${roundDurationText(1000 * usage.lastsSec)}`)
      if (!usage.isComplete)
        reporter.report('a part of the log is not counted yet; if it is large, run the command again')
    },
  })
    .option('--top <count>', 'number of lines, up to 1000 (default: 20)', parseCount)
    .option('--sum', 'sum the topics that are kept for the same reason')
}

function screenText(shares: readonly DiskShare[]): string {
  const remedies = new Set(shares.map((share) => `  ${remedyOf(share, true)}`))
  return [pageText(SCREEN_COLUMNS, shares, false), '', 'Where to free space, the largest first:', ...remedies].join(
    '\n',
  )
}

function topicsText({ topic, topics, prefix }: DiskShare): string {
  if (prefix !== undefined) return `${prefix}# (${topics} topics)`
  return `${placeText(topic)}${topics > 1 ? ` and ${topics - 1} more` : ''}`
}

function keeperText({ keeper, name, topic }: DiskShare): string {
  const text = KEEPERS[keeper] ?? keeper
  if (queueBehind(topic) === undefined) return name ? `${text}: ${placeText(name)}` : text
  return keeper === 'group' ? 'jobs' : keeper === 'deadLetters' ? 'dead jobs' : text
}

function remedyOf({ keeper, name, clientId, topic }: DiskShare, isTable: boolean): string {
  if (keeper === 'removed')
    return `wait for the cleaner${isTable ? ', which leaves small amounts for up to a day' : ''}`
  if (keeper === 'results')
    return `gomqctl jobs list ${ownerOption(topic.slice(RESULTS_PREFIX.length))}${isTable ? '' : ', then remove'}`
  if (queueOf(topic) !== undefined)
    return `gomqctl jobs list ${ownerOption(topic)}${keeper === 'delayed' ? ' --state delayed,blocked' : ''}${isTable ? '' : ', then remove'}`
  if (keeper === 'delayed') return `gomqctl delayed list ${shellWord(topic)}`
  if (keeper === 'retained') return `gomqctl topics delete ${shellWord(topic)} --dry-run`
  if (keeper === 'noPolicy') return `gomqctl policy set ${shellWord(name ?? topic)} --max-age 7d --dry-run`
  if (name === null) return 'ask an administrator'
  if (keeper === 'policy') return `lower the limits: gomqctl policy get ${shellWord(name)}`
  if (queueOf(name) !== undefined)
    return `gomqctl jobs list ${ownerOption(name)}${keeper === 'deadLetters' ? ' --state dead' : ''}`
  if (keeper === 'deadLetters') return `gomqctl groups discard ${shellWord(name)} --dry-run`
  if (keeper !== 'subscription') return `gomqctl groups purge ${shellWord(name)} --dry-run`
  return `gomqctl subscriptions delete ${shellWord(clientId ?? '')} ${shellWord(name)}`
}

function ownerOption(group: string): string {
  const queue = queueOf(group)
  return queue === undefined ? `--group ${shellWord(group)}` : queueOption(printable(queue))
}
