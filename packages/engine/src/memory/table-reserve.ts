import { TABLE_RESERVE_SHARE } from '../limits.js'
import { type SharedUsage, sumOf, type TableUsage } from '../state/usage-by-user.js'

/** How far a table reaches into its reserve; up to 0: not at all, 1: to its end. @param fill  1 at the limit */
export function reserveDepthOf(fill: number): number {
  return (fill - 1) / TABLE_RESERVE_SHARE
}

/**
 * The capacity beyond the limit of a shared table, for the users that hold little. At its start a user may hold as much
 * as the largest one, and at its end nothing. So the largest user is refused first, a single user gets the whole limit,
 * and some capacity is always left.
 */
export class TableReserve {
  readonly #used: SharedUsage
  readonly #sizeOf: (usage: TableUsage) => number
  #largest: string | null = null
  /** The size of the largest user when it was found. */
  #foundSize = 0
  /** The largest user is searched for again after as many lookups as there are users, or when it has shrunk. */
  #lookupsLeft = 0

  constructor(used: SharedUsage, sizeOf: (usage: TableUsage) => number) {
    this.#used = used
    this.#sizeOf = sizeOf
  }

  /** Whether the user may add these entries. @param depth  see {@link reserveDepthOf} */
  admits(user: string | null, added: TableUsage, depth: number): boolean {
    return depth <= 0 || this.#sizeOf(sumOf(this.#used.of(user), added)) <= this.largestSize() * (1 - depth)
  }

  get largest(): string | null {
    this.largestSize()
    return this.#largest
  }

  largestSize(): number {
    const used = this.#used
    const known = this.#sizeOf(used.of(this.#largest))
    if (this.#lookupsLeft-- > 0 && known > this.#foundSize / 2) return known
    this.#foundSize = this.#lookupsLeft = 0
    for (const user of used.users()) {
      const size = this.#sizeOf(used.of(user))
      if (size > this.#foundSize) [this.#largest, this.#foundSize] = [user, size]
      this.#lookupsLeft++
    }
    return this.#foundSize
  }
}
