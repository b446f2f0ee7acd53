import { errorsInBatch, errorsInEntry, type RecordedErrors, ScatteredOffsets, type SnapshotJob } from '@gomq/engine'
import { baseOffsetOf, isControl, presentRanges } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { LongWork } from '../long-work.js'
import { covers, coversSome, type Wanted } from './wanted.js'

/** Number of jobs whose offsets are named. */
const NAMED_JOBS_MAX = 100

/** What {@link UnknownKeys} has decided. */
interface Conclusion {
  /** The offsets to erase. */
  readonly offsets: readonly number[]
  /** A text for each kind of thing that is left. */
  readonly unreached: readonly string[]
}

/**
 * For an erasure by key: finds what is left of messages that are in neither log nor archive, and whose key nothing
 * tells. Errors, and jobs that only the archive has, go with every key. A kept job is only named, because a program may
 * still need its result.
 */
export class UnknownKeys {
  readonly #broker: Broker
  readonly #query: Wanted
  readonly #work: LongWork
  /** The offsets whose key is known. With those of control records, so that the ranges are few. */
  readonly #known = new ScatteredOffsets()
  /** The messages with errors in the archive. */
  readonly #failed = new Set<number>()
  /** The jobs in the archive's snapshots. */
  readonly #jobs: Map<number, SnapshotJob> = new Map()

  constructor(broker: Broker, query: Wanted, work: LongWork) {
    this.#broker = broker
    this.#query = query
    this.#work = work
  }

  /** Called with each batch of the log and of the archive. */
  handleBatch(batch: Uint8Array): void {
    const [base, ranges] = [baseOffsetOf(batch), presentRanges(batch)]
    for (let i = 0; i < ranges.length; i += 2) this.#known.add(base + ranges[i]!, base + ranges[i + 1]!)
    if (isControl(batch)) this.#noteErrors(errorsInBatch(batch))
  }

  /** Called if a dead letter or a hash tells the key of the message at this offset. */
  handleKnown(offset: number): void {
    this.#known.add(offset, offset + 1)
  }

  /** Called with each entry of the snapshot of a base. */
  handleEntry(entry: Uint8Array): void {
    this.#noteErrors(errorsInEntry(entry))
  }

  /** Called with each job in the snapshot of a base. */
  handleJob(job: SnapshotJob): void {
    if (!job.lacksHash) this.handleKnown(job.offset)
    else if (covers(this.#query.filter, job.topic) && this.#jobs.get(job.rowId)?.resultOffset === undefined)
      this.#jobs.set(job.rowId, job)
  }

  /**
   * Call it when log and archive are searched.
   * @param isSettled  whether the erasure has found an offset already, or does not cover it
   */
  async conclude(isSettled: (offset: number) => boolean): Promise<Conclusion> {
    const { listing } = this.#broker
    const { filter, mayManage } = this.#query
    const isUnknown = (offset: number) => !this.#known.has(offset) && !isSettled(offset)
    const [offsets, kept, unreached]: [number[], number[], string[]] = [[], [], []]
    let isDenied = false
    await this.#each(listing.failedMessages(this.#overlaps), (offset) => {
      if (!isUnknown(offset)) return
      if (listing.failedIn(offset).some((filters) => this.#overlaps(filters) && mayManage(filters)))
        offsets.push(offset)
      else isDenied = true
    })
    await this.#each(this.#failed, (offset) => {
      if (isUnknown(offset) && listing.failedIn(offset).length === 0 && !listing.jobAt(offset)) offsets.push(offset)
    })
    await this.#each(this.#jobs.values(), ({ rowId, offset, resultOffset }) => {
      if (isUnknown(rowId) && isUnknown(offset) && !listing.jobAt(rowId))
        offsets.push(rowId, offset, resultOffset ?? offset)
    })
    await this.#each(listing.jobsWithoutHash(), (job) => {
      if (job && covers(filter, job.topic) && isUnknown(job.rowId) && isUnknown(job.offset)) kept.push(job.offset)
    })
    if (isDenied)
      unreached.push('a group has errors of messages that are gone, and erasing these needs the right to manage it')
    if (kept.length > 0) unreached.push(keptJobsText(kept))
    return { offsets, unreached }
  }

  readonly #overlaps = (filters: readonly string[]): boolean => coversSome(this.#query.filter, filters)

  /** A deleted group may have read any topic. */
  #noteErrors(all: readonly RecordedErrors[]): void {
    for (const { group, failed } of all) {
      const filters = this.#broker.listing.filtersOf(group)
      if (filters !== undefined && !this.#overlaps(filters)) continue
      for (const { offset, isCancelled } of failed)
        if (!isCancelled && !this.#known.has(offset)) this.#failed.add(offset)
    }
  }

  async #each<T>(items: Iterable<T>, visit: (item: T) => void): Promise<void> {
    for (const item of items) {
      if (this.#work.isPauseDue) await this.#work.pause()
      visit(item)
    }
  }
}

function keptJobsText(offsets: readonly number[]): string {
  const more = offsets.length > NAMED_JOBS_MAX ? ` and ${offsets.length - NAMED_JOBS_MAX} more` : ''
  const named = `${offsets.slice(0, NAMED_JOBS_MAX).join(' ')}${more}`
  return `the jobs at the offsets ${named} may have the key: a release before 0.5.0 has added them, and their messages are gone (erase these offsets, or wait until the jobs are no longer kept)`
}
