import type { FoundMessage, MessageQuery, SearchPage } from '@gomq/api'
import { BLOCKED_DUE_MS, isOfQueue, stateWord } from '@gomq/protocol'
import type { Command } from 'commander'
import { ask } from '../../connecting/admin.js'
import { usageError } from '../../output/exit.js'
import { timeText } from '../../output/format.js'
import { type JobIdsOptions, jobIdsOption, showsJobIds } from '../../output/job-columns.js'
import { type Columns, placeCell, printPages, timeCell } from '../../output/lists.js'
import { hintAtWildcards } from '../../output/wildcards.js'
import { type AdminRun, addAdminCommand } from '../../program/command.js'
import { parseOffsetOrJob } from '../../program/job-ids.js'
import { type GlobalOptions, parseCount, parseDurationMs } from '../../program/options.js'

/** Most messages that one request asks the broker to find. */
const PAGE_MESSAGES = 100
const COUNT_DEFAULT = 100
const TIMEOUT_MS_DEFAULT = 30_000
/** Time limit of one request, so that the first messages are printed soon. */
const REQUEST_MS_MAX = 2000

interface SearchOptions extends JobIdsOptions, Pick<MessageQuery, 'key' | 'header' | 'offset' | 'before'> {
  readonly count?: number
  /** Milliseconds. */
  readonly timeout?: number
}

const COLUMNS: Columns<FoundMessage> = [
  ['OFFSET', ({ offset }) => offset],
  ['STORED', ({ storedAt }) => timeCell(storedAt)],
  [
    'DELAYED UNTIL',
    ({ deliverAt }) => (deliverAt === BLOCKED_DUE_MS ? 'waits for jobs' : timeCell(deliverAt)),
    ({ deliverAt }, isTable) => isTable && deliverAt != null,
  ],
  ['TOPIC', ({ topic }, isTable) => placeCell(topic, isTable)],
  ['KEY', ({ key }) => key],
  ['VALUE', ({ preview, bytes }) => preview ?? `${bytes} bytes`],
]

const JOB_COLUMNS: Columns<FoundMessage> = [
  ...COLUMNS,
  ['JOB', ({ job, copyOf }) => job?.id ?? copyOf, isOfJob],
  ['STATE', stateCell, isOfJob],
]

/** A job is known by its id, and any other message by its offset. */
const NARROW_COLUMNS: Columns<FoundMessage> = [
  ['OFFSET OR JOB', ({ job, copyOf, offset }) => job?.id ?? copyOf ?? offset],
  ['STORED', ({ storedAt }) => timeCell(storedAt)],
  [
    'IN',
    (found) =>
      [placeCell(found.topic, true), stateCell(found, true) ?? (found.deliverAt && 'delayed')]
        .filter(Boolean)
        .join(': '),
  ],
  ['VALUE', ({ key, preview, bytes }) => `${key == null ? '' : `key ${key}: `}${preview ?? `${bytes} bytes`}`],
]

function stateCell({ job, copyOf }: FoundMessage, isTable: boolean): string | undefined {
  if (job !== undefined) return isTable ? stateWord(job.state) : job.state
  return copyOf && (isTable ? 'copy of dead job' : 'dead letter')
}

function isOfJob({ job, copyOf }: FoundMessage): boolean {
  return (job ?? copyOf) !== undefined
}

/** Adds `search`. */
export function addSearch(program: Command): void {
  addAdminCommand(program, 'search', {
    uses: ['topic'],
    operation: 'searchMessages',
    aliases: ['find'],
    description: 'print stored messages with a text, key or header, the newest first; of all topics without --topic',
    summary: 'find stored messages by text, key or header',
    permissionRemark: 'it finds messages of topics that you may read',
    help: `
Examples:
  gomqctl search order-7                                  the messages and jobs of this order
  gomqctl --topic 'orders/#' search --key c42 --count 1   the last one with this key
  gomqctl search --offset 48213                           of which topic is this message?

The broker searches from the newest message backwards. On a timeout, stderr says how far it
got. 'gomqctl why' tells what has happened to a message.
`,
    action: search,
  })
    .argument('[text]', "case-insensitive text in the payload, key or headers; or a job's id or unique name")
    .option('-k, --key <key>', 'only messages with this key')
    .option('-H, --header <name[=value]>', 'only messages with this header')
    .option('--offset <offset>', 'the message with this offset, or the job with this id', parseOffsetOrJob)
    .option('--before <offset>', 'only messages below this offset, or before this job', parseOffsetOrJob)
    .option('-n, --count <n>', 'stop after this many messages (default: 100)', parseCount)
    .option('-W, --timeout <time>', 'stop after this time: 500ms, 10s, 2m (default: 30s)', parseDurationMs)
    .addOption(jobIdsOption())
}

/** Prints the messages that are found, and says how far it has searched. */
async function search(
  { call, globals, reporter }: AdminRun<'searchMessages'>,
  text: string | undefined,
  options: SearchOptions,
): Promise<void> {
  const { count = COUNT_DEFAULT, timeout = TIMEOUT_MS_DEFAULT, key, header, offset } = options
  if (globals.topic.length > 1) throw usageError('search takes one topic or topic filter; run it once for each')
  hintAtWildcards(globals.topic, reporter)
  const [topic] = globals.topic
  const endMs = Date.now() + timeout
  const namesAllJobs = globals.json || showsJobIds(options)
  let ofQueues = new Set<FoundMessage>()
  let last: SearchPage | undefined
  async function* pages(): AsyncGenerator<readonly FoundMessage[]> {
    const printed = new Set<number>()
    let left = count
    let before = options.before
    do {
      const timeoutMs = Math.max(1, Math.min(REQUEST_MS_MAX, Math.ceil(endMs - Date.now())))
      last = await call({ topic, text, key, header, offset, limit: Math.min(left, PAGE_MESSAGES), timeoutMs, before })
      // A job that came first, by its name or before its dead letter, is found again at its own place.
      const items = last.items.filter((item) => !printed.has(item.offset)).slice(0, left)
      for (const item of items) if (item.job !== undefined) printed.add(item.offset)
      if (!namesAllJobs) ofQueues = await messagesOfQueues(items, globals)
      yield items
      left -= items.length
      before = last.next
    } while (before !== undefined && left > 0 && Date.now() < endMs)
  }
  await printPages(
    pages(),
    {
      columns: JOB_COLUMNS,
      screens: [JOB_COLUMNS, NARROW_COLUMNS],
      fieldsOf: namesAllJobs ? undefined : (item) => (ofQueues.has(item) ? JOB_COLUMNS : COLUMNS),
      emptyHint: 'no such message was found in the topics that you may read',
    },
    globals,
  )
  if (last?.next !== undefined)
    reporter.report(`searched back to ${timeText(last.since!)}; add --before ${last.next} to continue the search`)
}

/** Selects the jobs of queues and their dead letters, which may be in any topic. */
async function messagesOfQueues(items: readonly FoundMessage[], globals: GlobalOptions): Promise<Set<FoundMessage>> {
  const jobOf = async (id: string) =>
    // The job may have been removed since the search.
    items.find(({ job }) => job?.id === id) ?? ask(globals, 'getJob', { id }).catch(() => undefined)
  const selected = new Set<FoundMessage>()
  for (const item of items) {
    const origin = item.copyOf === undefined || isOfQueue(item.topic) ? item : await jobOf(item.copyOf)
    if (origin !== undefined && isOfQueue(origin.topic)) selected.add(item)
  }
  return selected
}
