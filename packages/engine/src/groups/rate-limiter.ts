import type { Rate } from '@gomq/protocol'

const SECOND_MS = 1000

/** Most entries for the handouts of one period. Handouts that are closer together share an entry. */
const ENTRIES_MAX = 1000

/**
 * After a pause, the quota for this many milliseconds may be handed out at once. Two ticks of the engine may be this
 * far apart.
 */
const BURST_MS = 100

/**
 * Milliseconds without a handout after which earlier handouts no longer count: a new limiter then cannot exceed the
 * rate, whatever came before. It is one gap of the rate, and the time that a burst may have taken ahead.
 */
export function restMsOf({ count, perMs }: Rate): number {
  return Math.ceil(perMs / count) + BURST_MS
}

/** Limits the messages that are handed out in any stretch of time, and spreads them evenly. */
export class RateLimiter {
  #count = 0
  #perMs = SECOND_MS
  /**
   * Upper limit of `#left`: the quota for `BURST_MS`, plus 1 so that a late tick loses no fraction of a message; or
   * the burst of the rate.
   */
  #burst = 1
  #left = 1
  #countedMs: number
  /** Times and counts of the handouts within the last period, in order. */
  #passed: { readonly firstMs: number; atMs: number; count: number }[] = []
  #passedCount = 0

  /**
   * @param count    messages in `perMs`; 0: no limit
   * @param startMs  the quota for a burst grows from this time on
   * @param burst    how many messages may be handed out at once
   */
  constructor(count: number, perMs: number = SECOND_MS, startMs = 0, burst = 0) {
    this.#countedMs = startMs
    this.setRate(count, perMs, burst)
  }

  /** Changes the limit. What was handed out so far still counts. */
  setRate(count: number, perMs: number = SECOND_MS, burst = 0): void {
    this.#count = count
    this.#perMs = perMs
    this.#burst = Math.max(burst, 1 + (count * BURST_MS) / perMs)
  }

  /** Number of messages that may be handed out now. */
  leftAt(nowMs: number): number {
    if (this.#count === 0) return Number.POSITIVE_INFINITY
    const grown = this.#left + ((nowMs - this.#countedMs) * this.#count) / this.#perMs
    this.#left = Math.min(this.#burst, grown)
    this.#countedMs = nowMs
    while (this.#passed.length > 0 && this.#passed[0]!.atMs <= nowMs - this.#perMs)
      this.#passedCount -= this.#passed.shift()!.count
    return Math.floor(Math.min(this.#left, this.#count - this.#passedCount))
  }

  /** When the next message may be handed out, if none may be now. */
  nextMsFrom(nowMs: number): number {
    const freeMs = this.#passedCount < this.#count ? nowMs : this.#passed[0]!.atMs + this.#perMs
    return Math.max(freeMs, nowMs + Math.ceil(((1 - this.#left) * this.#perMs) / this.#count))
  }

  /** Must be called when `count` messages are handed out. */
  take(count: number, nowMs: number): void {
    if (this.#count === 0 || count === 0) return
    this.#left -= count
    this.#passedCount += count
    const last = this.#passed.at(-1)
    if (last === undefined || nowMs - last.firstMs >= this.#perMs / ENTRIES_MAX)
      return void this.#passed.push({ firstMs: nowMs, atMs: nowMs, count })
    last.count += count
    last.atMs = nowMs
  }
}
