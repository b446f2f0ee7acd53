import type { LogRun, Offset } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from './feature.js'

/** The number of the record, and of the part of a snapshot. */
const ORIGIN_TYPE = 212

/** Names the log. Earlier versions skip it. */
export interface OriginRecord extends LogRun {
  readonly kind: 'origin'
}

/** What tells a log and its restores from all other logs; see `FencerespPacket.origin`. Committed state. */
export class LogOrigin implements Feature {
  readonly records: RecordFormats<OriginRecord> = {
    origin: {
      type: ORIGIN_TYPE,
      toBody: ({ id, startOffset }) => [id, startOffset],
      fromBody: ([id, startOffset]) => ({ kind: 'origin', id, startOffset }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: ORIGIN_TYPE,
      isSkippable: true,
      entries: () => (this.run === undefined ? [] : [[this.run.id, this.run.startOffset]]),
      restore: (rows) => this.apply({ kind: 'origin', id: rows.text(), startOffset: rows.number() as Offset }),
    },
  ]
  /** Undefined: no outbox has used the log. */
  run: LogRun | undefined

  apply(record: OriginRecord): void {
    if (record.kind === 'origin') this.run = { id: record.id, startOffset: record.startOffset }
  }
}
