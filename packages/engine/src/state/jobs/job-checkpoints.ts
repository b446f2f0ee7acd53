import { OffsetNumbers } from '../offset-numbers.js'

/** The number of the record `jobCheckpoint`, and of its part of a snapshot. */
export const JOB_CHECKPOINT_TYPE = 86

/** A job of a queue has a new checkpoint, which replaces the one before. */
export interface JobCheckpointRecord {
  readonly kind: 'jobCheckpoint'
  readonly rowId: number
  /** Of the job's message, so that an erasure of the message finds the checkpoint. */
  readonly offset: number
  /** Where the checkpoint is among the results; null: it is cleared. */
  readonly at: number | null
}

/** Where the log has the checkpoints of jobs. Committed state. */
export class JobCheckpoints {
  readonly byRowId: Map<number, number> = new Map()
  /** The same by the offset of each job's message. */
  readonly byMessage: OffsetNumbers = new OffsetNumbers()
  readonly #pinned: OffsetNumbers

  /** @param pinned  the offsets that the cleaner must keep */
  constructor(pinned: OffsetNumbers) {
    this.#pinned = pinned
  }

  /** Call it between {@link leave} and {@link enter}. @param at  null: the job has no checkpoint */
  set(rowId: number, at: number | null): void {
    const before = this.byRowId.get(rowId)
    if (before !== undefined) this.#pinned.delete(before)
    if (at === null) return void this.byRowId.delete(rowId)
    this.byRowId.set(rowId, at)
    this.#pinned.set(at, 0)
  }

  /** Called when the row of a job gets the offset of its message. */
  enter(rowId: number, offset: number): void {
    const at = this.byRowId.size === 0 ? undefined : this.byRowId.get(rowId)
    if (at !== undefined) this.byMessage.set(offset, at)
  }

  leave(offset: number): void {
    if (this.byRowId.size > 0) this.byMessage.delete(offset)
  }
}
