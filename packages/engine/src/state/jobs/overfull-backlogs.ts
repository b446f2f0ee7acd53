import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Holding } from '../holdings.js'
import type { Row } from '../state-rows.js'

/** The number of the first record, and of the part of a snapshot. */
const OVERFULL_TYPE = 237

/** Earlier versions skip these. */
export type OverfullRecord =
  | ({ readonly kind: 'backlogOverfull'; readonly backlog: string } & Holding)
  | { readonly kind: 'forgetOverfull' }

/**
 * The size at which each backlog first took a follow-up job beyond the memory for urgent ones. It bounds the growth
 * under all leaders together. The table's limit cannot: a broker may restart with less memory. Committed state.
 */
export class OverfullBacklogs implements Feature {
  readonly records: RecordFormats<OverfullRecord> = {
    backlogOverfull: {
      type: OVERFULL_TYPE,
      toBody: ({ backlog, count, extraBytes }) => [backlog, count, extraBytes],
      fromBody: ([backlog, count, extraBytes]) => ({ kind: 'backlogOverfull', backlog, count, extraBytes }),
    },
    forgetOverfull: { type: 238, toBody: () => [], fromBody: () => ({ kind: 'forgetOverfull' }) },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: OVERFULL_TYPE,
      isSkippable: true,
      entries: (): Row[] => Array.from(this.sizes, ([backlog, { count, extraBytes }]) => [backlog, count, extraBytes]),
      restore: (rows) => void this.sizes.set(rows.text(), { count: rows.number(), extraBytes: rows.number() }),
    },
  ]
  readonly sizes: Map<string, Holding> = new Map()

  apply(record: OverfullRecord): void {
    if (record.kind === 'forgetOverfull') this.sizes.clear()
    else if (record.kind === 'backlogOverfull')
      this.sizes.set(record.backlog, { count: record.count, extraBytes: record.extraBytes })
  }
}
