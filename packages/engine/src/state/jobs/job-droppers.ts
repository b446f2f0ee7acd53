import { BoundedMap } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { CancelReason, JobAttributes } from './job.js'

/** Most groups and topics that are remembered. A name is needed only until the leader has cancelled the jobs. */
const DROPPERS_MAX = 1_000

/** Who has purged, moved or deleted a group, or deleted a topic, in the same batch. Earlier versions skip it. */
export interface DropperRecord {
  readonly kind: 'jobsDroppedBy'
  readonly scope: 'group' | 'topic'
  readonly name: string
  /** As text for people; null: it is not known. */
  readonly by: string | null
}

/**
 * Who has last dropped the jobs of a group or a topic. The leader cancels them in portions, and gives each this name,
 * also if another leader has started. Committed state.
 */
export class JobDroppers implements Feature {
  readonly records: RecordFormats<DropperRecord> = {
    jobsDroppedBy: {
      type: 147,
      toBody: ({ scope, name, by }) => [scope, name, by],
      fromBody: ([scope, name, by]) => ({ kind: 'jobsDroppedBy', scope, name, by }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 158,
      isSkippable: true,
      entries: (): Iterable<Row> => this.#byPlace.entries(),
      restore: (rows) => void this.#byPlace.set(rows.text(), rows.text()),
    },
  ]
  readonly #byPlace = new BoundedMap<string, string>(DROPPERS_MAX)

  /** Who has caused the end of a job for this reason; undefined: nobody has, or it is not known. */
  of({ group, topic }: JobAttributes, reason: CancelReason): string | undefined {
    if (reason === 'topicDeleted') return this.#byPlace.get(`topic ${topic}`)
    return reason === 'skipped' || reason === 'groupDeleted' ? this.#byPlace.get(`group ${group}`) : undefined
  }

  apply(record: DropperRecord): void {
    if (record.kind !== 'jobsDroppedBy') return
    const place = `${record.scope} ${record.name}`
    this.#byPlace.delete(place)
    if (record.by !== null) this.#byPlace.set(place, record.by)
  }
}
