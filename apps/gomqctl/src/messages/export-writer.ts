import { EVENTS_PREFIX, isJobEnd, selectsStored, shown } from '@gomq/protocol'
import { Exit, ExitCode } from '../output/exit.js'
import { Output } from '../output/output.js'
import type { Reporter } from '../output/reporter.js'
import { messagesText } from '../output/units.js'
import type { ExportedJob, FoundJob } from './exported-job.js'
import { exportedMessage } from './exported-message.js'
import type { ExportedSchedule } from './exported-schedule.js'
import type { StoredRecord, UnreadableRecord } from './stored-records.js'

/** The line of a job that is written at the end. */
interface LateLine {
  readonly line: string
  /** Whether later jobs with its key or name wait for it. A blocked job holds up others only if it is exclusive. */
  readonly isInLine: boolean
  readonly children: string[]
}

/** Writes the messages of an export to standard output, and counts them and what could not be read. */
export class ExportWriter {
  /** False when the reader has closed standard output. */
  hasReader = true
  readonly #reporter: Reporter
  readonly #output = new Output(process.stdout, () => (this.hasReader = false))
  /**
   * The lines of blocked jobs, by id. They come last, because a child may follow its parent in the log. So do the jobs
   * that wait for the key or name of such a job, which must not start before that job is imported.
   */
  readonly #parents = new Map<string, LateLine>()
  /** The keys and names of those of them that are in line, as in {@link locksOf}. */
  readonly #kept = new Set<string>()
  readonly #filters: readonly string[]
  readonly #origin: readonly string[] | undefined
  /** The filters that have matched nothing yet. */
  readonly #unmatched: Set<string>
  /** By line of jobs with one key: until when a postponed or retrying job holds up the others. */
  readonly #heldUntil = new Map<string, number>()
  #count = 0
  #delayedCount = 0
  #jobCount = 0
  #scheduleCount = 0
  #isComplete = true

  /**
   * @param filters  none: all topics and queues
   * @param origin  the ids of the log
   */
  constructor(reporter: Reporter, filters: readonly string[], origin: readonly string[] = []) {
    this.#origin = origin.length > 0 ? origin : undefined
    this.#reporter = reporter
    this.#filters = filters
    this.#unmatched = new Set(filters)
  }

  /** Whether the export includes a topic that the log has. */
  selects(topic: string): boolean {
    const matching = this.#filters.filter((filter) => selectsStored(filter, topic))
    for (const filter of matching) this.#unmatched.delete(filter)
    // An import cannot publish events, so only a filter selects them.
    return matching.length > 0 || (this.#filters.length === 0 && !topic.startsWith(EVENTS_PREFIX))
  }

  /** Reports messages that the export lacks. */
  warn(text: string): void {
    this.#isComplete = false
    this.#reporter.warn(text)
  }

  /**
   * @param ownDueMs  set for a delayed message
   * @returns a promise if the caller must wait before it writes more
   */
  write(
    batch: Uint8Array,
    record: StoredRecord | UnreadableRecord,
    ownDueMs?: number,
    found?: FoundJob | UnreadableRecord,
    checkpoint?: StoredRecord | UnreadableRecord,
  ): Promise<void> | void {
    if (found !== undefined && 'reason' in found) return this.#warnOfUnreadable(found)
    const job = found?.job
    if ('reason' in record) return this.#warnOfUnreadable(record)
    if (checkpoint !== undefined && 'reason' in checkpoint) return this.#warnOfUnreadable(checkpoint)
    const dueMs = job?.state === 'queued' ? this.#dueInLine(job, record, ownDueMs) : ownDueMs
    this.#count++
    if (job !== undefined) this.#jobCount++
    if (dueMs !== undefined) this.#delayedCount++
    const message = exportedMessage(batch, record, dueMs, found, checkpoint?.value)
    const line = `${JSON.stringify({ ...message, notInto: job && this.#origin })}\n`
    if (job === undefined || (job.state !== 'blocked' && !this.#isKept(job, record))) return this.#output.write(line)
    const isInLine = found!.isExclusive || job.state !== 'blocked'
    if (isInLine) for (const lock of locksOf(job, record)) this.#kept.add(lock)
    this.#parents.set(job.id, { line, isInLine, children: [...(job.after ?? [])] })
  }

  /** Writes a schedule, if the export includes its topic or queue. */
  async writeSchedule(schedule: ExportedSchedule | undefined): Promise<void> {
    if (schedule === undefined || !this.selects(schedule.topic)) return
    this.#scheduleCount++
    await this.#output.write(`${JSON.stringify({ schedule })}\n`)
  }

  #warnOfUnreadable({ offset, reason }: UnreadableRecord): void {
    this.warn(`the record at offset ${offset} cannot be read: ${reason}`)
  }

  #isKept(job: ExportedJob, record: StoredRecord): boolean {
    return this.#kept.size > 0 && !isJobEnd(job.state) && locksOf(job, record).some((lock) => this.#kept.has(lock))
  }

  /** An imported job that is delayed holds no key. So the jobs behind it get its time, which keeps their order. */
  #dueInLine({ queue, priority }: ExportedJob, { key }: StoredRecord, dueMs?: number): number | undefined {
    if (key === null || (dueMs === undefined && this.#heldUntil.size === 0)) return dueMs
    const line = JSON.stringify([queue, priority, Buffer.from(key).toString('base64')])
    if (dueMs !== undefined) this.#heldUntil.set(line, Math.max(dueMs, this.#heldUntil.get(line) ?? 0))
    return this.#heldUntil.get(line)
  }

  async flush(): Promise<void> {
    for (const line of this.#takeParents()) await this.#output.write(line)
    await this.#output.flush()
  }

  /** An import needs each child before its parent, and a suspended job is older than its children. */
  *#takeParents(): Generator<string> {
    // Otherwise an older parent would bring its child ahead of the jobs with that child's key.
    const inLine = [...this.#parents].filter(([, { isInLine }]) => isInLine).map(([id]) => id)
    for (const id of [...inLine, ...this.#parents.keys()])
      for (const path = [id]; path.length > 0;) {
        const parent = this.#parents.get(path.at(-1)!)
        if (parent?.children.length) path.push(parent.children.shift()!)
        else if (this.#parents.delete(path.pop()!)) yield parent!.line
      }
  }

  /** Reports the count. Exits with code 65 if the export lacks messages. */
  report(): void {
    // An empty topic leaves no trace in a log, so it cannot be told from a wrong name, and its export must succeed.
    for (const filter of this.#unmatched)
      this.#reporter.warn(
        `no queue or topic that matches ${shown(filter)} has messages here; check the name and the range`,
      )
    const delayed = this.#delayedCount > 0 ? `, ${this.#delayedCount} of them delayed` : ''
    const jobs = this.#jobCount > 0 ? `, ${this.#jobCount} of them jobs of queues` : ''
    this.#reporter.report(`${messagesText(this.#count)} exported${delayed}${jobs}`)
    if (this.#scheduleCount > 0) this.#reporter.report(`schedules exported: ${this.#scheduleCount}`)
    if (!this.#isComplete) throw new Exit(ExitCode.DATA)
  }
}

/** The key and the `unique` name of a job, each with its queue. */
function locksOf({ queue, unique }: ExportedJob, { key }: StoredRecord): string[] {
  return [
    ...(key === null ? [] : [`${queue}\0key ${Buffer.from(key).toString('base64')}`]),
    ...(unique === undefined ? [] : [`${queue}\0name ${unique}`]),
  ]
}
