import { decodeMsgpack, encodeMsgpack, isTransient, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { OWN_ELEMENTS_MAX, type StateRows } from '../state-rows.js'
import { floorFor, lowestOf, NO_FLOOR, type PolicyFloor } from './policy-floor.js'

/** The number of the record, and of the part of a snapshot. */
const TRANSIENT_TYPE = 227

/** Replaces the floor of transient batches. Earlier versions skip it, and let them expire. */
export interface TransientFloorRecord {
  readonly kind: 'transientFloor'
  readonly floor: PolicyFloor
}

const toBody = ({ before, kept }: PolicyFloor) => [before, kept.map((topics) => [topics.filter, topics.before])]

function floorIn([before, kept]: readonly never[]): PolicyFloor {
  return { before: before!, kept: (kept! as [string, Offset][]).map(([filter, own]) => ({ filter, before: own })) }
}

/** Which of the QoS 0 messages that are stored only for groups are removed; see `isTransient`. Committed state. */
export class TransientMessages implements Feature {
  readonly records: RecordFormats<TransientFloorRecord> = {
    transientFloor: {
      type: TRANSIENT_TYPE,
      toBody: ({ floor }) => toBody(floor),
      fromBody: (body) => ({ kind: 'transientFloor', floor: floorIn(body) }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: TRANSIENT_TYPE, isSkippable: true, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
  ]
  /** Transient batches that end at or below it are removed, except for their pinned messages. */
  floor: PolicyFloor = NO_FLOOR
  /** The offset after the newest transient batch; 0: there has been none. */
  storedTo = 0
  /** The offset of the record that has set the floor. */
  #setAt = -1

  /** The offset below which the transient batches of all topics are removed. */
  get removedTo(): Offset {
    return lowestOf(this.floor)
  }

  apply(record: TransientFloorRecord, offset: number): void {
    if (record.kind === 'transientFloor' && offset > this.#setAt) [this.floor, this.#setAt] = [record.floor, offset]
  }

  /** Called with each committed batch of messages. */
  handleBatch(batch: Uint8Array): void {
    if (isTransient(batch)) this.storedTo = Math.max(this.storedTo, nextOffsetOf(batch))
  }

  *#rows(): Generator<unknown[]> {
    if (this.storedTo > 0 || this.#setAt >= 0) yield [this.storedTo, this.#setAt, encodeMsgpack(toBody(this.floor))]
  }

  #restore(rows: StateRows): void {
    this.storedTo = rows.number()
    this.#setAt = rows.number()
    this.floor = floorIn(decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as never[])
  }
}

/** Whether a batch of the topic is transient, and below this floor. */
export function isTransientBelow(floor: PolicyFloor, topic: string, batch: Uint8Array): boolean {
  return nextOffsetOf(batch) <= floor.before && isTransient(batch) && nextOffsetOf(batch) <= floorFor(floor, topic)
}
