import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'

/** The number of the record, and of the part of a snapshot. */
const LOANS_TYPE = 187

/** Sets some amounts. An amount of 0 removes its name. Earlier versions skip this record. */
export interface LoansRecord {
  readonly kind: 'loans'
  readonly names: readonly string[]
  readonly amounts: readonly number[]
}

/**
 * What jobs have taken during a shortage of memory or disk space, so that a new leader does not lend it again. Only
 * the leader reads the names: see `LoanBook`. Committed state.
 */
export class Loans implements Feature {
  readonly records: RecordFormats<LoansRecord> = {
    loans: {
      type: LOANS_TYPE,
      toBody: ({ names, amounts }) => [names, amounts],
      fromBody: ([names, amounts]) => ({ kind: 'loans', names, amounts }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: LOANS_TYPE,
      isSkippable: true,
      entries: (): Row[] => [...this.byName],
      restore: (rows) => void this.byName.set(rows.text(), rows.number()),
    },
  ]
  readonly byName: Map<string, number> = new Map()

  apply(record: LoansRecord): void {
    if (record.kind !== 'loans') return
    for (const [i, name] of record.names.entries())
      if (record.amounts[i] === 0) this.byName.delete(name)
      else this.byName.set(name, record.amounts[i]!)
  }
}
