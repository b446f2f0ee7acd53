import { JOB_STATES, type JobState } from '@gomq/protocol'
import type { Delays } from '../state/delays/delays.js'
import type { Job, JobAttributes, JobStep } from '../state/jobs/job.js'
import type { JobRows } from '../state/jobs/job-rows.js'
import { type JobRow, rowOf } from '../state/jobs/job-transition.js'
import { OffsetNumbers } from '../state/offset-numbers.js'
import { NO_ROW } from '../state/producers/row-index.js'
import { SortedJobs } from './sorted-jobs.js'

/** Bits of a state's number, which is 1 more than its index in {@link JOB_STATES}. */
const [STATE_BITS, STATE_MASK] = [4, 15]

/** The columns of the rows that only the leader has, and the jobs of each group by state, in the order of adding. */
export class JobStates {
  readonly #rows: JobRows
  /** For each group one list for each of {@link JOB_STATES}. */
  readonly #byGroup = new Map<string, readonly SortedJobs[]>()
  /**
   * By row, from the lowest bits: the state in whose list the job is, its last state while it was delayed or queued in
   * the log, and its attempt then. The two states differ while a record is pending. 0: none.
   */
  #packed = new Int32Array(1024)
  readonly #delays: Delays
  /** By row id, for published jobs. */
  readonly #dueMs = new OffsetNumbers()

  constructor(rows: JobRows, delays: Delays) {
    this.#delays = delays
    this.#rows = rows
  }

  /** The job with its state; undefined: this leader has not given it one yet. */
  rowOf(job: Job): JobRow | undefined {
    if (!isPassing(job)) return rowOf(job)
    const packed = this.#packed[this.#rows.rowOf(job.rowId)]! >> STATE_BITS
    if (packed === 0) return undefined
    const state = JOB_STATES[(packed & STATE_MASK) - 1]!
    const dueMs =
      state === 'queued' ? 0 : job.stage === 'delayed' ? this.#delays.dueMsOf(job.rowId) : this.#dueMs.get(job.rowId)
    return rowOf(job, state, packed >> STATE_BITS, dueMs)
  }

  /** Keeps the state of a job, if its stage does not tell it. */
  set(job: JobRow): void {
    if (!isPassing(job)) return
    const row = this.#placeOf(job.rowId)
    const packed = (job.attempt << STATE_BITS) | (JOB_STATES.indexOf(job.state) + 1)
    this.#packed[row] = (packed << STATE_BITS) | (this.#packed[row]! & STATE_MASK)
    if (job.dueMs > 0 && job.stage === 'queued') this.#dueMs.set(job.rowId, job.dueMs)
    else if (this.#dueMs.size > 0) this.#dueMs.delete(job.rowId)
  }

  /** Moves a committed job to the list of a state. @param state  undefined: it is about to be forgotten */
  file(job: Job, state: JobState | undefined, dueMs = 0): void {
    const { rowId, attributes } = job
    const row = this.#placeOf(rowId)
    const known = this.#packed[row]! & STATE_MASK
    const place = JOB_STATES.indexOf(state!) + 1
    if (place === 0) this.#dueMs.delete(rowId)
    let lists = this.#byGroup.get(attributes.group)
    const earliestMs = this.#earliestMsOf(rowId, job, dueMs)
    if (known === place) return void (place > 0 && lists![place - 1]!.retime(rowId, earliestMs))
    this.#packed[row]! += place - known
    if (lists === undefined) this.#byGroup.set(attributes.group, (lists = JOB_STATES.map(() => this.#newList())))
    if (known > 0) lists[known - 1]!.delete(rowId)
    if (place > 0) lists[place - 1]!.add(rowId, attributes, earliestMs)
    else if (lists.every(({ count }) => count === 0)) this.#byGroup.delete(attributes.group)
  }

  /** Takes a job out of its list until it is filed again. */
  unlist(job: Job): void {
    const row = this.rowOf(job)
    this.file(job, undefined)
    if (row !== undefined) this.set(row)
  }

  /** One number for each of {@link JOB_STATES}. @param isWanted  if given, each job of the group is looked at */
  countsOf(group: string, isWanted?: (attributes: JobAttributes) => boolean): number[] {
    const lists = this.#byGroup.get(group)
    return lists?.map((list) => (isWanted ? list.countOf(isWanted) : list.count)) ?? JOB_STATES.map(() => 0)
  }

  /** The jobs of a group in a state; undefined if the group has no job. */
  listOf(group: string, state: JobState): Omit<SortedJobs, 'add' | 'retime' | 'delete'> | undefined {
    return this.#byGroup.get(group)?.[JOB_STATES.indexOf(state)]
  }

  /** The row ids of the oldest jobs of a group in a state. */
  oldest(group: string, state: JobState, countMax: number): number[] {
    return this.listOf(group, state)?.find(-1, 1, countMax, () => true).found ?? []
  }

  #newList(): SortedJobs {
    return new SortedJobs((rowId) => {
      const row = this.#rows.rowOf(rowId)
      return row === NO_ROW ? 0 : this.#earliestMsOf(rowId, this.#rows.stepAt(row), this.#dueMs.get(rowId))
    })
  }

  /** Lower bound of the time at which a job is due, or has started. For an ended job it is the time of its end. */
  #earliestMsOf(rowId: number, { stage, atMs }: JobStep, dueMs = 0): number {
    return Math.max(atMs, stage === 'delayed' ? (this.#delays.dueMsOf(rowId) ?? 0) : dueMs)
  }

  #placeOf(rowId: number): number {
    const row = this.#rows.rowOf(rowId)
    if (row < this.#packed.length) return row
    const packed = new Int32Array(2 * row)
    packed.set(this.#packed)
    this.#packed = packed
    return row
  }
}

/** Whether the job's state changes without a record. */
export function isPassing({ stage }: Job): boolean {
  return stage === 'queued' || stage === 'delayed'
}
