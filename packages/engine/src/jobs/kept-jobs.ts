import { isOfQueue, JOB_KEEP_MS_MIN } from '@gomq/protocol/internal'
import { JOB_LOOK_MS } from '../limits.js'
import type { CommittedState } from '../state/committed-state.js'
import { DueOffsets } from '../state/delays/due-offsets.js'
import type { Job } from '../state/jobs/job.js'

/** Decides when ended jobs are forgotten: by their time, by the count of their group, or because the table is full. */
export class KeptJobs {
  readonly #state: CommittedState
  /** By row: when each job may be forgotten. */
  readonly #until = new DueOffsets()
  /** By row: when each job of a group died whose dead letter is still there. These go only if the table is full. */
  readonly #dead = new DueOffsets()
  /** For each group that limits their number, by row: the places of its done and cancelled jobs in their order. */
  readonly #counted = new Map<string, DueOffsets>()

  constructor(state: CommittedState) {
    this.#state = state
  }

  get isEmpty(): boolean {
    return this.#until.count + this.#dead.count === 0
  }

  /** When {@link takeDue} has a job, if the table does not fill up before. */
  get nextMs(): number | undefined {
    return this.#until.firstMs
  }

  /** Keeps an ended job that is not kept yet. */
  add(job: Job, row: number): void {
    const { stage, offset, atMs, kind } = job
    const group = this.#state.groups.get(kind.group)
    // The setting `keep.dead` removes dead letters, and their jobs follow. A queue keeps the others whatever happens.
    if (stage === 'dead' && group?.dead.has(offset))
      return isOfQueue(kind.group) ? undefined : this.#dead.set(row, atMs)
    this.#keep(row, atMs, this.#keepMsOf(job))
    const countMax = group?.settings.keep?.done?.count
    if (countMax === undefined || stage === 'dead') return
    const counted = this.#counted.get(kind.group) ?? new DueOffsets()
    this.#counted.set(kind.group, counted)
    counted.set(row, atMs)
    // After a change of the count each job is added again. Two may go for each, so that a lower count is reached.
    for (let left = 2; left > 0 && counted.count > countMax; left--) {
      const [oldest] = counted.earliest()
      this.#keep(oldest!, counted.firstMs!, 0)
      counted.delete(oldest!)
    }
  }

  /** Does nothing if the job is not kept. */
  delete({ kind }: Job, row: number): void {
    this.#until.delete(row)
    this.#dead.delete(row)
    const counted = this.#counted.get(kind.group)
    counted?.delete(row)
    if (counted?.count === 0) this.#counted.delete(kind.group)
  }

  /** Takes the row of the next job to forget; undefined: there is none now. */
  takeDue(nowMs: number, isFull: boolean): number | undefined {
    const heap = isFull && this.#until.count === 0 ? this.#dead : this.#until
    if (heap.count === 0 || !(isFull || heap.firstMs! <= nowMs)) return undefined
    const [row] = heap.earliest()
    heap.delete(row!)
    return row
  }

  #keepMsOf({ key, stage, kind }: Job): number {
    const { groups, jobs } = this.#state
    const keep = groups.get(kind.group)?.settings.keep
    if (!isOfQueue(kind.group)) return stage !== 'dead' ? (keep?.done?.ms ?? kind.keepMs) : keep?.dead ? 0 : kind.keepMs
    if (stage === 'dead' || key < jobs.ofGroup(kind.group)!.deletedBefore) return 0
    return kind.keepMs || (keep?.done?.ms ?? 0)
  }

  /** The time is rounded up, so that many jobs share a record. */
  #keep(row: number, endMs: number, keepMs: number): void {
    this.#until.set(row, JOB_LOOK_MS * Math.ceil((endMs + Math.max(keepMs, JOB_KEEP_MS_MIN)) / JOB_LOOK_MS))
  }
}
