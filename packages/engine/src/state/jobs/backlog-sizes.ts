import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { TableUsage } from '../usage-by-user.js'

/** The number of the record, and of the part of a snapshot. */
const BACKLOG_SIZE_TYPE = 239

/**
 * The size of a backlog when it took its first follow-up job beyond a limit. `full`: beyond its share of the table.
 * `overfull`: beyond the memory for urgent jobs.
 */
export type SizeName = 'full' | 'overfull'

/** A count of 0 removes the size. Earlier versions skip this record. */
export interface BacklogSizeRecord extends TableUsage {
  readonly kind: 'backlogSize'
  readonly name: SizeName
  readonly backlog: string
}

/**
 * The sizes from which the growth of backlogs counts under all leaders. The table's limit cannot replace them: a broker
 * may restart with less memory, and a backlog's share depends on the others. Committed state.
 */
export class BacklogSizes implements Feature {
  readonly records: RecordFormats<BacklogSizeRecord> = {
    backlogSize: {
      type: BACKLOG_SIZE_TYPE,
      toBody: ({ name, backlog, count, extraBytes }) => [name, backlog, count, extraBytes],
      fromBody: ([name, backlog, count, extraBytes]) => ({ kind: 'backlogSize', name, backlog, count, extraBytes }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: BACKLOG_SIZE_TYPE,
      isSkippable: true,
      entries: (): Row[] =>
        Object.entries(this.byName).flatMap(([name, sizes]) =>
          Array.from(sizes, ([backlog, { count, extraBytes }]) => [name, backlog, count, extraBytes]),
        ),
      restore: (rows) =>
        void this.byName[rows.text() as SizeName].set(rows.text(), { count: rows.number(), extraBytes: rows.number() }),
    },
  ]
  readonly byName: Readonly<Record<SizeName, Map<string, TableUsage>>> = { full: new Map(), overfull: new Map() }

  apply(record: BacklogSizeRecord): void {
    if (record.kind !== 'backlogSize') return
    const { name, backlog, count, extraBytes } = record
    if (count === 0) this.byName[name].delete(backlog)
    else this.byName[name].set(backlog, { count, extraBytes })
  }
}
