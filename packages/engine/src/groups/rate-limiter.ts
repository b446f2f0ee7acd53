import type { Rate } from '@gomq/protocol'
import { isQuota } from '@gomq/protocol/internal'
import type { RateCharge } from './rate-charge.js'

const SECOND_MS = 1000

/** Most entries for the handouts of one period. Handouts that are closer together share an entry. */
const ENTRIES_MAX = 1000

/** The same for a quota, whose tenants stay in memory for days. */
const QUOTA_ENTRIES_MAX = 100

/** The same while the memory for rates is full. */
const COARSE_ENTRIES_MAX = 4

/**
 * After a pause, the share of this many milliseconds may be handed out at once. Two ticks of the engine may be this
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

/** For how long a new leader hands out nothing. Under a quota that could be days, so it goes by the log instead. */
export function takeoverMsOf(rate: Rate): number {
  return isQuota(rate) ? 0 : restMsOf(rate)
}

/** Whether the handouts under this rate go into the log. */
export function isStored(rate: Rate | undefined): boolean {
  return rate !== undefined && (rate.burst !== undefined || isQuota(rate))
}

/** Handouts that share an entry. */
interface Run {
  readonly firstMs: number
  atMs: number
  count: number
  /** What the last of them waited for. They count from the moment in which they leave the broker. */
  charge?: RateCharge | undefined
}

/** Limits the messages that are handed out in any stretch of time, and spreads them evenly. */
export class RateLimiter {
  #count = 0
  #perMs = SECOND_MS
  /**
   * Upper limit of `#left`: the share of `BURST_MS`, plus 1 so that a late tick loses no fraction of a message; or
   * the burst of the rate.
   */
  #burst = 1
  #left = 1
  #countedMs: number
  /** Times and counts of the handouts within the last period, in order. */
  #passed: Run[] = []
  #passedCount = 0
  /** How many of the last entries of `#passed` have changed since {@link takeRuns}. */
  #changedCount = 0

  /**
   * @param count    messages in `perMs`; 0: no limit
   * @param startMs  a burst is saved up from this time on, except for a quota
   * @param burst    how many messages may be handed out at once
   * @param runs     what earlier leaders have handed out, from their {@link takeRuns}
   */
  constructor(count: number, perMs: number = SECOND_MS, startMs = 0, burst = 0, runs: readonly number[] = []) {
    // The clock of an earlier leader may have been ahead.
    for (let i = 0; i < runs.length; i += 3) {
      this.#passed.push({
        firstMs: Math.min(runs[i]!, startMs),
        atMs: Math.min(runs[i + 1]!, startMs),
        count: runs[i + 2]!,
      })
      this.#passedCount += runs[i + 2]!
    }
    this.#countedMs = startMs
    this.setRate(count, perMs, burst)
  }

  get entryCount(): number {
    return this.#passed.length
  }

  /** Changes the limit. What was handed out so far still counts. */
  setRate(count: number, perMs: number = SECOND_MS, burst = 0): void {
    const most = Math.max(burst, 1 + (count * BURST_MS) / perMs)
    if (count === this.#count && perMs === this.#perMs && most === this.#burst) return
    this.#count = count
    this.#perMs = perMs
    this.#burst = most
    if (!this.#isQuota) return
    // A quota has saved up what its known handouts have left.
    this.#countedMs = Number.NEGATIVE_INFINITY
    for (const run of this.#passed) {
      this.#grow(run.atMs)
      this.#left = Math.max(0, this.#left - run.count)
    }
  }

  /** Number of messages that may be handed out now. */
  leftAt(nowMs: number): number {
    if (this.#count === 0) return Number.POSITIVE_INFINITY
    this.#grow(nowMs)
    while (this.#passed.length > 0 && this.#endMsOf(this.#passed[0]!, nowMs) <= nowMs)
      this.#passedCount -= this.#passed.shift()!.count
    return Math.floor(Math.min(this.#left, this.#count - this.#passedCount))
  }

  /** When the next message may be handed out, if none may be now. */
  nextMsFrom(nowMs: number): number {
    const freeMs = this.#passedCount < this.#count ? nowMs : this.#endMsOf(this.#passed[0]!, nowMs)
    return Math.max(freeMs, nowMs + Math.ceil(((1 - this.#left) * this.#perMs) / this.#count))
  }

  /** Until when the last handout counts, as far as that is known now; 0: it waited for no charge. */
  chargedUntilMs(nowMs: number): number {
    const last = this.#passed.at(-1)
    return last?.charge === undefined ? 0 : this.#endMsOf(last, nowMs)
  }

  /** Must be called when `count` messages are handed out. @param isCoarse  whether memory is short */
  take(count: number, nowMs: number, charge?: RateCharge, isCoarse = false): void {
    if (this.#count === 0 || count === 0) return
    this.#left -= count
    this.#passedCount += count
    const last = this.#passed.at(-1)
    const entriesMax = !this.#isQuota ? ENTRIES_MAX : isCoarse ? COARSE_ENTRIES_MAX : QUOTA_ENTRIES_MAX
    const isNew = last === undefined || nowMs - last.firstMs >= this.#perMs / entriesMax
    if (isNew || this.#changedCount === 0) this.#changedCount++
    if (isNew) {
      // Frees the charge, which takes more memory than its entry.
      if (last?.charge?.storedMs !== undefined) [last.atMs, last.charge] = [last.charge.storedMs, undefined]
      return void this.#passed.push({ firstMs: nowMs, atMs: nowMs, count, charge })
    }
    last.count += count
    last.atMs = nowMs
    last.charge = charge
  }

  /** Gives a quota back what messages took at `handedMs` that never started. @returns whether they had counted */
  refund(count: number, handedMs: number): boolean {
    const at = this.#isQuota ? this.#passed.findLastIndex(({ firstMs }) => firstMs <= handedMs) : -1
    const run = this.#passed[at]
    if (run === undefined || run.atMs < handedMs || run.count < count) return false
    run.count -= count
    this.#passedCount -= count
    this.#left = Math.min(this.#burst, this.#left + count)
    this.#changedCount = Math.max(this.#changedCount, this.#passed.length - at)
    return true
  }

  /** The period, and the runs of handouts that have changed since the last call, as in `SpentRate`. */
  takeRuns(): [perMs: number, runs: number[]] {
    const changed = this.#passed.slice(Math.max(0, this.#passed.length - this.#changedCount))
    this.#changedCount = 0
    return [this.#perMs, changed.flatMap(({ firstMs, atMs, count }) => [firstMs, atMs, count])]
  }

  get #isQuota(): boolean {
    return isQuota({ perMs: this.#perMs })
  }

  #grow(nowMs: number): void {
    this.#left = Math.min(this.#burst, this.#left + ((nowMs - this.#countedMs) * this.#count) / this.#perMs)
    this.#countedMs = nowMs
  }

  #endMsOf({ atMs, charge }: Run, nowMs: number): number {
    return (charge === undefined ? atMs : (charge.storedMs ?? nowMs)) + this.#perMs
  }
}
