/** Reports how much counters have grown of late. It forgets a counter that is no longer asked about. */
export class RecentGrowth {
  readonly #halfMs: number
  /** The counters as they were at the last two turns. */
  #older = new Map<string, number>()
  #newer = new Map<string, number>()
  #latest = new Map<string, number>()
  #turnMs = 0

  /** @param spanMs  growth counts for at least half of this time, and for all of it at most */
  constructor(spanMs: number) {
    this.#halfMs = spanMs / 2
  }

  /** Must be called often for each counter. @param total  its value now; it began at 0 */
  of(name: string, total: number, nowMs: number): number {
    if (nowMs >= this.#turnMs) {
      this.#older = nowMs < this.#turnMs + this.#halfMs ? this.#newer : this.#latest
      this.#newer = this.#latest
      this.#latest = new Map()
      this.#turnMs = nowMs + this.#halfMs
    }
    // The counter has started again.
    if (total < (this.#latest.get(name) ?? this.#newer.get(name) ?? 0))
      for (const known of [this.#older, this.#newer, this.#latest]) known.delete(name)
    if (total > 0) this.#latest.set(name, total)
    return total - (this.#older.get(name) ?? 0)
  }
}
