import { OffsetNumbers } from '../offset-numbers.js'
import type { Row, StateRows } from '../state-rows.js'
import type { Job } from './job.js'

/** The number of the record `jobUpdated`, and of its part of a snapshot. */
export const JOB_UPDATES_TYPE = 80

/** What the updates of a job have left. */
export interface Updated {
  /** The offsets of its earlier messages, and of its new values among the results, ascending. */
  readonly copies: readonly number[]
  /** The end of the log when it was last requeued, or else its row id. An earlier purge does not drop it. */
  readonly placedAt: number
}

/** A job of a queue is updated. Its step follows in the same batch, unless it gets only a new value. */
export interface JobUpdatedRecord extends Updated {
  readonly kind: 'jobUpdated'
  readonly rowId: number
  /** Its long topic. */
  readonly topic: string
  /** For a job with children: when its own delay ends. */
  readonly dueMs: number
}

/** Memory for an entry, and for each of its copies with the pin. */
export const UPDATED_BYTES = 150

/** The jobs that were updated. Committed state. */
export class JobUpdates {
  /** {@link Updated.placedAt} by row id, for each of them. */
  readonly places: OffsetNumbers = new OffsetNumbers()
  /** The row id of the job of each copy. */
  readonly owners: OffsetNumbers = new OffsetNumbers()
  /** By the offset of a job's message: the newer copy that has its value. */
  readonly sources: OffsetNumbers = new OffsetNumbers()
  /** By row id, for the jobs that have copies. A job that is suspended for the first time usually has none. */
  readonly #copies = new Map<number, readonly number[]>()

  /** Where the content of the message at `offset` is. */
  sourceOf(offset: number): number {
    return this.sources.get(offset) ?? offset
  }

  /** See {@link Updated.placedAt}. */
  placeOf(rowId: number): number {
    return this.places.get(rowId) ?? rowId
  }

  copiesOf(rowId: number): readonly number[] {
    return this.#copies.get(rowId) ?? []
  }

  bytesOf(rowId: number): number {
    return this.places.has(rowId) ? UPDATED_BYTES * (1 + this.copiesOf(rowId).length) : 0
  }

  set(rowId: number, { copies, placedAt }: Updated): void {
    this.forget(rowId)
    this.places.set(rowId, placedAt)
    if (copies.length > 0) this.#copies.set(rowId, copies)
    for (const copy of copies) this.owners.set(copy, rowId)
  }

  /** Called when the row of a job gets the offset of its message. */
  enter(rowId: number, offset: number): void {
    const newest = this.#copies.size === 0 ? undefined : this.#copies.get(rowId)?.at(-1)
    if (newest !== undefined && newest > offset) this.sources.set(offset, newest)
  }

  leave(offset: number): void {
    this.sources.delete(offset)
  }

  forget(rowId: number): void {
    if (!this.places.delete(rowId)) return
    for (const copy of this.copiesOf(rowId)) this.owners.delete(copy)
    this.#copies.delete(rowId)
  }

  *rows(): Generator<Row> {
    for (const [rowId, placedAt] of this.places) yield [rowId, this.copiesOf(rowId), placedAt]
  }
}

/** The record that gives a job the value at `at` in place of its last new one. The job takes no step. */
export function recordOfNewValue(updates: JobUpdates, job: Job, at: number): JobUpdatedRecord {
  const { rowId, offset, attributes, wait } = job
  const copies = [...updates.copiesOf(rowId).filter((copy) => copy !== updates.sources.get(offset)), at]
  const placedAt = updates.placeOf(rowId)
  return { kind: 'jobUpdated', rowId, topic: attributes.topic, placedAt, dueMs: wait?.dueMs ?? 0, copies }
}

/** Reads the next of {@link JobUpdates.rows}. */
export function readUpdated(rows: StateRows): [rowId: number, updated: Updated] {
  return [rows.number(), { copies: rows.numbers(), placedAt: rows.number() }]
}
