import { offsetsOf } from '../../collections/flat-ranges.js'
import { SUSPECT_TURN_MS_MAX } from '../../limits.js'
import { ALONE } from '../messages/crash-suspects.js'

/** The suspects of crashes that a member holds, with their limits; see `CrashSuspects`. */
export class HeldSuspects {
  /** No set is empty. */
  readonly #byLimit = new Map<number, Set<number>>()
  /** When they first held up another group, since the last one was added. */
  #turnMs: number | undefined

  /** How many more suspects with this limit a client may get, whose members hold these. */
  static freeSlotsAmong(all: readonly HeldSuspects[], limit: number): number {
    const held = all.flatMap((each) => [...each.#byLimit])
    const lowest = Math.min(limit, ...held.map(([own]) => own))
    return held.reduce((freeSlots, [, offsets]) => freeSlots - offsets.size, lowest === ALONE ? 1 : lowest)
  }

  /** Whether the member must get no other message. */
  get isOneAlone(): boolean {
    return this.#byLimit.has(ALONE)
  }

  /**
   * Holds up another group's suspect with this limit, for a limited time, if it or one of these must run alone.
   * @returns whether that suspect must wait
   * @internal
   */
  holdUp(limit: number, nowMs: number): boolean {
    if (limit === ALONE ? ![...this.#byLimit.keys()].some(Number.isFinite) : !this.isOneAlone) return false
    this.#turnMs ??= nowMs
    return nowMs < this.#turnMs + SUSPECT_TURN_MS_MAX
  }

  /** @param ranges  half-open ranges of offsets */
  add(ranges: readonly number[], limit: number): void {
    this.#turnMs = undefined
    for (const offset of offsetsOf(ranges))
      this.#byLimit.set(limit, (this.#byLimit.get(limit) ?? new Set<number>()).add(offset))
  }

  remove(ranges: readonly number[]): void {
    for (const [limit, offsets] of this.#byLimit) {
      for (const offset of offsetsOf(ranges)) offsets.delete(offset)
      if (offsets.size === 0) this.#byLimit.delete(limit)
    }
  }
}
