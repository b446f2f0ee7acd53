import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'

/** Number of ended erasures that are remembered. */
const ENDED_MAX = 100

/** The number of the record, and of its part of a snapshot. */
export const ERASURE_TASK_TYPE = 190

/** An erasure that was asked for. Each record replaces the one before. Earlier versions skip it. */
export interface StoredErasure {
  readonly kind: 'erasureTask'
  readonly id: string
  readonly isOpen: boolean
  /** Hashes of the key to erase, or of the erased messages' content. Empty after the end, and in the archive. */
  readonly keyHash: string
  /** JSON: what was asked for, and how far it has come. Only the broker's admin side reads it. */
  readonly details: string
}

/** The erasures that are under way, and the last ones that have ended. Committed state. */
export class ErasureTasks implements Feature {
  readonly records: RecordFormats<StoredErasure> = {
    erasureTask: {
      type: ERASURE_TASK_TYPE,
      toBody: ({ id, isOpen, keyHash, details }) => [id, isOpen, keyHash, details],
      fromBody: ([id, isOpen, keyHash, details]) => ({ kind: 'erasureTask', id, isOpen, keyHash, details }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: ERASURE_TASK_TYPE,
      isSkippable: true,
      entries: (): Row[] => this.all.map(({ id, isOpen, keyHash, details }) => [id, Number(isOpen), keyHash, details]),
      restore: (rows) =>
        this.apply({
          kind: 'erasureTask',
          id: rows.text(),
          isOpen: rows.number() === 1,
          keyHash: rows.text(),
          details: rows.text(),
        }),
    },
  ]
  readonly #byId = new Map<string, StoredErasure>()

  /** In the order of their last change. */
  get all(): StoredErasure[] {
    return [...this.#byId.values()]
  }

  apply(record: StoredErasure): void {
    if (record.kind !== 'erasureTask') return
    this.#byId.delete(record.id)
    this.#byId.set(record.id, record)
    for (const { id } of this.all.filter(({ isOpen }) => !isOpen).slice(0, -ENDED_MAX)) this.#byId.delete(id)
  }
}
