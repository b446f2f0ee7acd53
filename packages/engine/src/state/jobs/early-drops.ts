import { BoundedMap } from '@gomq/protocol'
import { GROUPS_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'

/** The number of the record, and of its part of a snapshot. */
const EARLY_DROP_TYPE = 236

/** Ended jobs of a group are forgotten before their time, for lack of capacity. Earlier versions skip it. */
export interface EarlyDropRecord {
  readonly kind: 'jobsDroppedEarly'
  readonly group: string
  /** Until when the last of them should have been kept, ms since 1970. */
  readonly untilMs: number
}

/** Which groups lack jobs that they should still keep. Their ids would take too much memory. Committed state. */
export class EarlyDrops implements Feature {
  readonly records: RecordFormats<EarlyDropRecord> = {
    jobsDroppedEarly: {
      type: EARLY_DROP_TYPE,
      toBody: ({ group, untilMs }) => [group, untilMs],
      fromBody: ([group, untilMs]) => ({ kind: 'jobsDroppedEarly', group, untilMs }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: EARLY_DROP_TYPE,
      isSkippable: true,
      entries: (): Iterable<Row> => this.#untilMs.entries(),
      restore: (rows) => void this.#untilMs.set(rows.text(), rows.number()),
    },
  ]
  readonly #untilMs = new BoundedMap<string, number>(GROUPS_MAX)

  /** Whether a job of the group is gone that should be kept at this time. @param group  '': any */
  has(group: string, nowMs: number): boolean {
    return nowMs < (this.#untilMs.get(group) ?? 0)
  }

  apply(record: EarlyDropRecord): void {
    if (record.kind !== 'jobsDroppedEarly') return
    for (const group of [record.group, ''])
      if (!this.has(group, record.untilMs)) this.#untilMs.set(group, record.untilMs)
  }
}
