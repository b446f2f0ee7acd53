import { OffsetNumbers } from '../offset-numbers.js'
import type { Row, StateRows } from '../state-rows.js'

/** The number of the record `jobUpdated`, and of its part of a snapshot. */
export const JOB_UPDATES_TYPE = 80

/** What the updates of a job have left. */
export interface Updated {
  /** The offsets of its earlier messages, and of its new values among the results, ascending. */
  readonly copies: readonly number[]
  /** The end of the log when it was last requeued, or else its key. An earlier purge does not drop it. */
  readonly placedAt: number
}

/** A job of a queue is updated. Its step follows in the same batch, unless its own worker has saved a value. */
export interface JobUpdatedRecord extends Updated {
  readonly kind: 'jobUpdated'
  readonly key: number
  /** Its long topic. */
  readonly topic: string
  /** For a job with children: when its own delay ends. */
  readonly dueMs: number
}

/** Memory for an entry, and for each of its copies with the pin. */
export const UPDATED_BYTES = 150

/** The jobs that were updated. Committed state. */
export class JobUpdates {
  readonly byKey: Map<number, Updated> = new Map()
  /** The key of the job of each copy. */
  readonly owners: OffsetNumbers = new OffsetNumbers()
  /** By the offset of a job's message: the newer copy that has its value. */
  readonly sources: OffsetNumbers = new OffsetNumbers()

  /** Where the content of the message at `offset` is. */
  sourceOf(offset: number): number {
    return this.sources.get(offset) ?? offset
  }

  copiesOf(key: number): readonly number[] {
    return this.byKey.get(key)?.copies ?? []
  }

  bytesOf(key: number): number {
    return this.byKey.has(key) ? UPDATED_BYTES * (1 + this.copiesOf(key).length) : 0
  }

  set(key: number, { copies, placedAt }: Updated): void {
    this.forget(key)
    this.byKey.set(key, { copies, placedAt })
    for (const copy of copies) this.owners.set(copy, key)
  }

  /** Called when the row of a job gets the offset of its message. */
  enter(key: number, offset: number): void {
    const newest = this.byKey.size === 0 ? undefined : this.byKey.get(key)?.copies.at(-1)
    if (newest !== undefined && newest > offset) this.sources.set(offset, newest)
  }

  leave(offset: number): void {
    if (this.byKey.size > 0) this.sources.delete(offset)
  }

  forget(key: number): void {
    if (this.byKey.size === 0) return
    for (const copy of this.copiesOf(key)) this.owners.delete(copy)
    this.byKey.delete(key)
  }

  *rows(): Generator<Row> {
    for (const [key, { copies, placedAt }] of this.byKey) yield [key, copies, placedAt]
  }
}

/** Reads the next of {@link JobUpdates.rows}. */
export function readUpdated(rows: StateRows): [key: number, updated: Updated] {
  return [rows.number(), { copies: rows.numbers(), placedAt: rows.number() }]
}
