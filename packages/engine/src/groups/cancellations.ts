import { pairsOf } from '../collections/flat-ranges.js'
import { ScatteredOffsets } from '../collections/scattered-offsets.js'
import type { EngineContext } from '../context/engine-context.js'
import type { ControlRecord } from '../state/control-record.js'
import type { Member } from './members/member.js'
import type { Notices } from './members/notices.js'
import { rangeSetOf } from './range-sets.js'

const NONE: readonly number[] = []

/** The messages that a group must never dispatch, with those whose cancellation is pending. Notifies their members. */
export class Cancellations {
  readonly #context: EngineContext
  readonly #name: string
  readonly #notices: Notices
  readonly #unrecorded: PendingCancellations
  readonly #pending = new ScatteredOffsets()

  constructor(context: EngineContext, name: string, notices: Notices, unrecorded: PendingCancellations) {
    this.#unrecorded = unrecorded
    this.#context = context
    this.#name = name
    this.#notices = notices
  }

  /** The cancelled messages in [from, to), as half-open ranges that may overlap. */
  within(from: number, to: number): readonly number[] {
    const committed = this.#context.state.cancelled.of(this.#name)?.within(from, to) ?? NONE
    return this.#pending.count === 0 ? committed : [...committed, ...this.#pending.within(from, to)]
  }

  /** Notes messages for the next record. When that has committed, those of `members` that hold one are notified. */
  add(offsets: readonly number[], members: ReadonlySet<Member>): void {
    for (const offset of offsets) this.#pending.add(offset, offset + 1)
    this.#unrecorded.add(this.#name, offsets, () => {
      for (const offset of offsets) this.#pending.remove(offset, offset + 1)
      for (const member of members) {
        const held = offsets.flatMap((offset) => (member.has(offset) ? [offset, offset + 1] : []))
        this.notify(member, held)
      }
    })
  }

  /** Tells a member which of these messages have a committed cancellation. @param ranges  half-open */
  notify(member: Member, ranges: readonly number[]): void {
    const committed = this.#context.state.cancelled.of(this.#name)
    // Members that report no starts, such as MQTT clients, cannot be notified.
    if (committed === undefined || !member.reportsStarts) return
    const cancelled = rangeSetOf([...pairsOf(ranges)].flatMap(([from, to]) => committed.within(from, to)))
    this.#notices.sendRanges(member, 'cancelled', cancelled.toArray())
  }
}

interface PendingCancellation {
  readonly record: ControlRecord
  readonly onCommitted: (() => void) | undefined
}

/** The cancellations that join the next record of the groups. The only writer of the record `cancelled`. */
export class PendingCancellations {
  readonly #noted: PendingCancellation[] = []

  get isEmpty(): boolean {
    return this.#noted.length === 0
  }

  /** The group need not exist. */
  add(name: string, offsets: readonly number[], onCommitted?: () => void): void {
    if (offsets.length > 0) this.#noted.push({ record: { kind: 'cancelled', name, offsets }, onCommitted })
  }

  take(): PendingCancellation[] {
    return this.#noted.splice(0)
  }
}
