import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { CancelledRanges } from '../groups/cancelled-ranges.js'

/** A caller has completed the job with these offsets of its message. Earlier versions skip it. */
export interface CompletedRecord {
  readonly kind: 'completed'
  readonly offsets: readonly number[]
}

/**
 * The messages of jobs that a caller has completed in place of a worker. To their groups these messages are cancelled,
 * and the rows of the jobs may be gone, so only this tells that they are done. Committed state.
 */
export class Completions implements Feature {
  readonly records: RecordFormats<CompletedRecord> = {
    completed: {
      type: 192,
      toBody: ({ offsets }) => [offsets],
      fromBody: ([offsets]) => ({ kind: 'completed', offsets }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 192,
      isSkippable: true,
      rowsPerBlock: 1,
      entries: () => this.#offsets.rows(''),
      restore: (rows) => {
        rows.text()
        this.#offsets.restore(rows)
      },
    },
  ]
  readonly #offsets = new CancelledRanges()

  has(offset: number): boolean {
    return this.#offsets.has(offset)
  }

  apply(record: CompletedRecord): void {
    if (record.kind !== 'completed') return
    for (const offset of record.offsets) this.#offsets.add(offset, offset + 1)
    this.#offsets.trim(Number.POSITIVE_INFINITY)
  }
}
