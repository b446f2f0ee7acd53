const SECOND_MS = 1000

/**
 * After a pause, the quota for this many milliseconds may be handed out at once. Two ticks of the engine may be this
 * far apart.
 */
const BURST_MS = 100

/** Limits the messages that are handed out in each second, and spreads them evenly. */
export class RateLimiter {
  #perSec = 0
  /** Upper limit of `#left`: the quota for `BURST_MS`, plus 1 so that a late tick loses no fraction of a message. */
  #burst = 1
  #left = 1
  #countedMs = 0
  /** Times and counts of the handouts within the last second, in order. */
  #passed: { readonly atMs: number; count: number }[] = []
  #passedCount = 0

  /** @param perSec  messages a second; 0: no limit */
  constructor(perSec: number) {
    this.setRate(perSec)
  }

  /** Changes the limit. What was handed out so far still counts. */
  setRate(perSec: number): void {
    this.#perSec = perSec
    this.#burst = 1 + (perSec * BURST_MS) / SECOND_MS
  }

  /** Number of messages that may be handed out now. */
  leftAt(nowMs: number): number {
    if (this.#perSec === 0) return Number.POSITIVE_INFINITY
    const grown = this.#left + ((nowMs - this.#countedMs) * this.#perSec) / SECOND_MS
    this.#left = Math.min(this.#burst, grown)
    this.#countedMs = nowMs
    while (this.#passed.length > 0 && this.#passed[0]!.atMs <= nowMs - SECOND_MS)
      this.#passedCount -= this.#passed.shift()!.count
    return Math.floor(Math.min(this.#left, this.#perSec - this.#passedCount))
  }

  /** When the next message may be handed out, if none may be now. */
  nextMsFrom(nowMs: number): number {
    const freeMs = this.#passedCount < this.#perSec ? nowMs : this.#passed[0]!.atMs + SECOND_MS
    return Math.max(freeMs, nowMs + Math.ceil(((1 - this.#left) * SECOND_MS) / this.#perSec))
  }

  /** Must be called when `count` messages are handed out. */
  take(count: number, nowMs: number): void {
    if (this.#perSec === 0 || count === 0) return
    this.#left -= count
    this.#passedCount += count
    const last = this.#passed.at(-1)
    if (last?.atMs === nowMs) last.count += count
    else this.#passed.push({ atMs: nowMs, count })
  }
}
