import { OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'

/**
 * The messages that a seek has taken from their members, and whose handlers may still run. They stay in work, but no
 * outcome counts. The log has no lease for them, because for the log they are dropped, returned, or new again.
 */
export class RevokedMessages {
  readonly #all = new OffsetRanges()
  /** Those that the group has reached again. They go to a member when their handlers have ended. */
  readonly #reached = new OffsetRanges()

  get isEmpty(): boolean {
    return this.#all.isEmpty
  }

  /** @param ranges  half-open */
  add(ranges: readonly number[]): void {
    for (const [from, to] of pairsOf(ranges)) this.#all.add(from, to)
  }

  /** The revoked messages in these half-open ranges. */
  among(ranges: readonly number[]): number[] {
    return this.isEmpty ? [] : [...pairsOf(ranges)].flatMap(([from, to]) => this.#all.within(from, to))
  }

  /** The other messages in these half-open ranges. */
  without(ranges: readonly number[]): readonly number[] {
    return this.isEmpty ? ranges : [...pairsOf(ranges)].flatMap(([from, to]) => this.#all.gaps(from, to))
  }

  /**
   * Called for messages that the group is about to dispatch.
   * @param positions  half-open ranges of record positions in the batch at `base`
   * @returns those that are not revoked
   */
  withhold(base: number, positions: number[]): number[] {
    if (this.isEmpty) return positions
    const ranges = positions.map((position) => base + position)
    for (const [from, to] of pairsOf(this.among(ranges))) this.#reached.add(from, to)
    return this.without(ranges).map((offset) => offset - base)
  }

  /** Takes out the revoked messages in these half-open ranges. @returns them, by whether the group has reached them */
  take(ranges: readonly number[]): { readonly reached: number[]; readonly unreached: number[] } {
    const taken = [...pairsOf(this.among(ranges))]
    const reached = taken.flatMap(([from, to]) => this.#reached.within(from, to))
    const unreached = taken.flatMap(([from, to]) => this.#reached.gaps(from, to))
    for (const [from, to] of taken) for (const set of [this.#all, this.#reached]) set.remove(from, to)
    return { reached, unreached }
  }
}
