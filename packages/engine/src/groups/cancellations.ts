import type { EngineContext } from '../engine-context.js'
import { pairsOf } from '../flat-ranges.js'
import { ScatteredOffsets } from '../scattered-offsets.js'
import type { Member } from './members/member.js'
import type { Notices } from './members/notices.js'
import { rangeSetOf } from './range-sets.js'

const NONE: readonly number[] = []

/** The messages that a group must never hand out, with those whose cancellation is pending. Tells their members. */
export class Cancellations {
  readonly #context: EngineContext
  readonly #name: string
  readonly #notices: Notices
  readonly #pending = new ScatteredOffsets()

  constructor(context: EngineContext, name: string, notices: Notices) {
    this.#context = context
    this.#name = name
    this.#notices = notices
  }

  /** The cancelled messages in [from, to), as half-open ranges that may overlap. */
  within(from: number, to: number): readonly number[] {
    const committed = this.#context.state.cancelled.of(this.#name)?.within(from, to) ?? NONE
    return this.#pending.count === 0 ? committed : [...committed, ...this.#pending.within(from, to)]
  }

  /**
   * Must be called with the messages of a record `cancelled` that is about to be appended.
   * @returns a function to call at its commit
   */
  expect(offsets: readonly number[]): () => void {
    for (const offset of offsets) this.#pending.add(offset, offset + 1)
    return () => {
      for (const offset of offsets) this.#pending.remove(offset, offset + 1)
    }
  }

  /** Tells a member which of these messages have a committed cancellation. @param ranges  half-open */
  tell(member: Member, ranges: readonly number[]): void {
    const committed = this.#context.state.cancelled.of(this.#name)
    // Members that report no starts are of a release that cannot be told.
    if (committed === undefined || !member.reportsStarts) return
    const cancelled = rangeSetOf([...pairsOf(ranges)].flatMap(([from, to]) => committed.within(from, to)))
    this.#notices.sendRanges(member, 'cancelled', cancelled.toArray())
  }
}
