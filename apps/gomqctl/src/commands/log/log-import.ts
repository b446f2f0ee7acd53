import { open } from 'node:fs/promises'
import { GomqError } from '@gomq/client'
import { fenceOf } from '@gomq/client/internal'
import { selectsStored } from '@gomq/protocol'
import { ask } from '../../connecting/admin.js'
import { withBroker } from '../../connecting/connection.js'
import { storeIdsAt } from '../../connecting/same-broker.js'
import { importedMessage } from '../../messages/exported-message.js'
import { type ExportedSchedule, importSchedule, scheduleIn } from '../../messages/exported-schedule.js'
import { JobImporter } from '../../messages/job-importer.js'
import { splitLines } from '../../messages/lines.js'
import { TargetLog } from '../../messages/target-log.js'
import { textOfLine, utf8Of } from '../../messages/text-stream.js'
import { Exit, ExitCode } from '../../output/exit.js'
import { Reporter } from '../../output/reporter.js'
import { messagesText } from '../../output/units.js'
import type { GlobalOptions } from '../../program/options.js'

/** Longest line, in bytes: the largest message in base64, with its key and headers. */
const LINE_BYTES_MAX: number = 128 * 1024 * 1024
/** Most bytes that may be published and not yet acknowledged. */
const UNDER_WAY_BYTES_MAX: number = 16 * 1024 * 1024
/** Most messages that may be published and not yet acknowledged. */
const UNDER_WAY_MAX = 10_000

/** Most jobs about which the broker is asked at the same time. */
const ASKED_AT_ONCE = 32

type Message = NonNullable<ReturnType<typeof importedMessage>>

/** A line that is not blank. One without any of the optional fields has expired. */
interface Entry {
  readonly line: number
  readonly bytes: number
  readonly message?: Message | undefined
  readonly schedule?: ExportedSchedule
  readonly error?: unknown
}

/** Options of `log import`. */
export interface ImportFlags {
  /** Also add jobs that may have run in this broker since the export. */
  readonly allJobs?: boolean
}

/**
 * Publishes the output of `log export`, in its order. Settles when everything is stored.
 * @param file  undefined: standard input
 * @throws GomqError  the first failure, with the line number
 */
export async function importMessages(
  file: string | undefined,
  { allJobs = false }: ImportFlags,
  globals: GlobalOptions,
): Promise<void> {
  const { topic: topics } = globals
  const reporter = new Reporter(process.stderr, globals.quiet)
  await using handle = file === undefined ? undefined : await open(file)
  const input: AsyncIterable<Uint8Array> = handle?.createReadStream() ?? process.stdin
  if (file === undefined && process.stdin.isTTY)
    reporter.hint("lines of 'gomqctl log export' are read from standard input")
  await withBroker(globals, reporter, async (mq) => {
    const underWay: { readonly line: number; readonly bytes: number; readonly stored: Promise<unknown> }[] = []
    let [linesRead, count, expired, bytes] = [0, 0, 0, 0]
    // Asked before the import makes the log longer.
    const view = await fenceOf(mq, 'import').look()
    const log = new TargetLog(view, {
      storeIds: () => storeIdsAt('connect', globals),
      history: (topic, offset) => ask({ ...globals, namedBy: 'connect' }, 'getMessageHistory', { topic, offset }),
      createQueue: (queue) => mq.queue(queue).set({}),
    })
    const jobs = new JobImporter(mq, reporter, log, allJobs)
    const settleOldest = async () => {
      const oldest = underWay.shift()!
      const outcome = await oldest.stored.catch((error: unknown) => {
        throw atLine(oldest.line, error)
      })
      bytes -= oldest.bytes
      if (outcome !== false) count++
    }
    const publish = (message: Message, { line, bytes: byteLength }: Entry) => {
      const { topic, value, job, ...options } = message
      const stored = job === undefined ? mq.publish(topic, value, options) : jobs.add(job, { topic, value, ...options })
      // Awaited later, when it is the oldest one.
      stored.catch(() => undefined)
      underWay.push({ line, bytes: byteLength, stored })
      bytes += byteLength
    }
    const isSelected = (topic: string) => topics.length === 0 || topics.some((filter) => selectsStored(filter, topic))
    let knownSchedules: ReadonlySet<string> | undefined
    const schedules = { created: 0, known: 0 }
    const addSchedule = async (schedule: ExportedSchedule) => {
      knownSchedules ??= new Set((await mq.schedules.list()).map(({ name }) => name))
      if (knownSchedules.has(schedule.name)) return void schedules.known++
      await importSchedule(mq, schedule)
      schedules.created++
    }
    for await (const lines of splitLines(utf8Of(input), LINE_BYTES_MAX)) {
      const entries = entriesOf(lines, linesRead).filter(({ message, schedule }) => {
        const topic = (message ?? schedule)?.topic
        return topic === undefined || isSelected(topic)
      })
      linesRead += lines.length
      // All are asked about first, so that the adds share a commit.
      const leftOut = new Set<Entry>()
      const unasked = entries.values().filter(({ message }) => message?.job !== undefined)
      const askNext = async () => {
        for (const entry of unasked) if (!(await jobs.admits(entry.message!.job!))) leftOut.add(entry)
      }
      await Promise.all(Array.from({ length: ASKED_AT_ONCE }, askNext))
      for (const entry of entries) {
        const { line, message, schedule, error } = entry
        try {
          if (error !== undefined) throw error
          if (schedule !== undefined) await addSchedule(schedule)
        } catch (error) {
          while (underWay.length > 0) await settleOldest()
          throw atLine(line, error)
        }
        if (schedule !== undefined || leftOut.has(entry)) continue
        if (message === undefined) expired++
        else publish(message, entry)
        // It may have to be sent again, and the next jobs must not pass it.
        if (message?.job?.reached.isExclusive) while (underWay.length > 0) await settleOldest()
        while (bytes > UNDER_WAY_BYTES_MAX || underWay.length > UNDER_WAY_MAX) await settleOldest()
      }
    }
    while (underWay.length > 0) await settleOldest()
    reporter.report(`${messagesText(count)} stored${expired > 0 ? `, ${expired} had expired` : ''}`)
    if (schedules.created > 0) reporter.report(`schedules created: ${schedules.created}`)
    if (schedules.known > 0) reporter.report(`schedules that the broker has, and keeps as they are: ${schedules.known}`)
    jobs.report()
    if (!jobs.isComplete) throw new Exit(ExitCode.DATA)
  })
}

/** Reads the lines that follow `linesRead` others, up to the first that is refused. */
function entriesOf(lines: readonly Uint8Array[], linesRead: number): Entry[] {
  const entries: Entry[] = []
  for (const [i, each] of lines.entries()) {
    const place = { line: linesRead + i + 1, bytes: each.byteLength }
    try {
      const text = textOfLine(each)
      if (text.trim() === '') continue
      const schedule = scheduleIn(text)
      entries.push(schedule ? { ...place, schedule } : { ...place, message: importedMessage(text, Date.now()) })
    } catch (error) {
      return [...entries, { ...place, error }]
    }
  }
  return entries
}

function atLine(line: number, failure: unknown): GomqError {
  const error = GomqError.from(failure)
  const rest = line > 1 ? `; everything before that line is stored: continue with 'tail -n +${line}'` : ''
  return new GomqError(error.code, `line ${line}: ${error.message}${rest}`, { cause: error })
}
