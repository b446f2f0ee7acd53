import { decodeMsgpack, encodeMsgpack } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { OWN_ELEMENTS_MAX, type StateRows } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/** The group has missed all messages in [from, to) that belong to this policy and to this priority level. */
export type MissedSpan = readonly [policyFilter: string, level: number, from: number, to: number]

/** The messages that a policy has removed before a group delivered them. */
export interface Missed {
  readonly name: string
  /** Since the group was created. */
  readonly count: number
  /** When the last of them were removed, ms since 1970. */
  readonly atMs: number
  /** The newest ones, the oldest first. */
  readonly spans: readonly MissedSpan[]
  /** The half-open range of offsets of which no consumer was notified yet; null: there is none. */
  readonly unreported: readonly [from: number, to: number] | null
}

/** Replaces what is known about a group. Earlier versions skip it. */
export interface MissedRecord extends Missed {
  readonly kind: 'missed'
}

const toBody = ({ name, count, atMs, spans, unreported }: Missed) => [name, count, atMs, spans, unreported]
const fromBody = ([name, count, atMs, spans, unreported]: readonly never[]) =>
  ({ kind: 'missed', name: name!, count: count!, atMs: atMs!, spans: spans!, unreported: unreported! }) as const

/** What each group has missed. Committed state. */
export class MissedMessages implements Feature {
  readonly records: RecordFormats<MissedRecord> = { missed: { type: 140, toBody, fromBody } }
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 140, isSkippable: true, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
  ]
  readonly #byGroup = new Map<string, Missed>()

  get(group: string): Missed | undefined {
    return this.#byGroup.get(group)
  }

  apply(record: MissedRecord | GroupRecord): void {
    if (record.kind === 'missed') this.#byGroup.set(record.name, record)
    else if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
  }

  *#rows(): Generator<unknown[]> {
    for (const missed of this.#byGroup.values()) yield [encodeMsgpack(toBody(missed))]
  }

  #restore(rows: StateRows): void {
    this.apply(fromBody(decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as never[]))
  }
}
