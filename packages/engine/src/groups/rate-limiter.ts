import type { Rate } from '@gomq/protocol'
import { isQuota } from '@gomq/protocol'
import type { AwaitedRecord } from '../log/awaited-record.js'
import { runsOf, type SpentRate } from '../state/groups/spent-rates.js'

/** Most entries for the dispatches of one period. Dispatches that are closer together share an entry. */
const ENTRIES_MAX = 1000

/** The same for a quota, whose tenants stay in memory for days. */
const QUOTA_ENTRIES_MAX = 100

/** The same while the memory for rates is full. */
const COARSE_ENTRIES_MAX = 4

/**
 * After a pause, the share of this many milliseconds may be dispatched at once. Two ticks of the engine may be this
 * far apart.
 */
const BURST_MS = 100

/**
 * Milliseconds without a dispatch after which earlier dispatches no longer count: a new limiter then cannot exceed the
 * rate, whatever came before. It is one gap of the rate, and the time that a burst may have taken ahead.
 */
export function restMsOf({ count, perMs, costPerJob }: Rate): number {
  return Math.ceil((perMs * (costPerJob ?? 1)) / count) + BURST_MS
}

/** For how long a new leader dispatches nothing. Under a quota that could be days, so it goes by the log instead. */
export function takeoverMsOf(rate: Rate): number {
  return isQuota(rate) ? 0 : restMsOf(rate)
}

/** Whether the dispatches under this rate go into the log. */
export function isStored(rate: Rate | undefined): boolean {
  return rate !== undefined && (rate.burst !== undefined || isQuota(rate))
}

/** Dispatches and charges that share an entry. */
interface Run {
  readonly firstMs: number
  atMs: number
  /** The number of messages. It is kept beside the cost, because the next rate may count messages. */
  count: number
  /** Their prepayments and charges; undefined: their rate counted no cost. */
  cost: number | undefined
  /** What the last of them waited for. They count from the moment in which they leave the broker. */
  record: AwaitedRecord | undefined
}

/**
 * Limits what is dispatched in any stretch of time, and spreads it evenly. A message needs capacity in both a sliding
 * window and a token bucket. Their amounts are messages, or cost if the rate has a `costPerJob`. A charge can overdraw
 * both, and is paid off one period later at the latest.
 */
export class RateLimiter {
  /** 0: no limit. */
  #count = 0
  #perMs = 1000
  #costPerJob: number | undefined
  /**
   * Upper limit of `#left`: the share of `BURST_MS`, plus one message so that a late tick loses no fraction of one; or
   * the burst of the rate.
   */
  #burst = 1
  /** The bucket. Below 0 it is in debt. */
  #left: number
  #countedMs: number
  /** The window: the dispatches within the last period, in order. */
  #passed: Run[] = []
  /** The sum of their amounts. */
  #used = 0
  /** How many of the last entries of `#passed` have changed since {@link takeSpent}. */
  #changedCount = 0

  /**
   * @param rate     undefined: no limit
   * @param startMs  a burst is saved up from this time on, except for a quota
   * @param spent    what earlier leaders have dispatched, from their {@link takeSpent}
   */
  constructor(rate: Rate | undefined, startMs = 0, spent?: SpentRate) {
    for (const { firstMs, lastMs, count, cost } of spent ? runsOf(spent) : []) {
      // The clock of an earlier leader may have been ahead.
      const atMs = Math.min(lastMs, startMs)
      this.#passed.push({ firstMs: Math.min(firstMs, startMs), atMs, count, cost, record: undefined })
      this.#used += count
    }
    this.#countedMs = startMs
    this.#left = rate?.costPerJob ?? 1
    this.setRate(rate)
    if (this.#isQuota || this.#costPerJob === undefined || this.#passed.length === 0) return
    // A shorter rate has saved up nothing, but keeps its debt.
    this.#replay()
    this.#grow(startMs)
    this.#left = Math.min(this.#left, this.#costPerJob)
  }

  get entryCount(): number {
    return this.#passed.length
  }

  /** Changes the limit. What was dispatched and charged so far still counts. */
  setRate(rate: Rate | undefined): void {
    const { count = 0, perMs = 1000, burst = 0, costPerJob } = rate ?? {}
    const most = Math.max(burst, (costPerJob ?? 1) + (count * BURST_MS) / perMs)
    if (count === this.#count && perMs === this.#perMs && most === this.#burst && costPerJob === this.#costPerJob)
      return
    this.#count = count
    this.#perMs = perMs
    this.#burst = most
    this.#costPerJob = costPerJob
    this.#used = this.#passed.reduce((sum, run) => sum + this.#amountOf(run), 0)
    this.#left = Math.max(this.#leftMin, this.#left)
    // A quota has saved up what its known dispatches have left.
    if (this.#isQuota) this.#replay()
  }

  /** Number of messages that may be dispatched now. */
  leftAt(nowMs: number): number {
    if (this.#count === 0) return Number.POSITIVE_INFINITY
    const unused = this.#count - this.usedAt(nowMs)
    return Math.floor(Math.min(this.#left, unused) / this.#perMessage)
  }

  /** The amount within the last period. There must be a limit. */
  usedAt(nowMs: number): number {
    this.#grow(nowMs)
    while (this.#passed.length > 0 && this.#endMsOf(this.#passed[0]!, nowMs) <= nowMs)
      this.#used -= this.#amountOf(this.#passed.shift()!)
    // Charges with fractions leave a rounding error.
    if (this.#passed.length === 0) this.#used = 0
    return this.#used
  }

  /** When the next message may be dispatched, if none may be now. */
  nextMsFrom(nowMs: number): number {
    let freeMs = nowMs
    let used = this.#used
    for (const run of this.#passed) {
      if (this.#count - used >= this.#perMessage) break
      used -= this.#amountOf(run)
      freeMs = Math.max(freeMs, this.#endMsOf(run, nowMs))
    }
    return Math.max(freeMs, nowMs + Math.ceil(((this.#perMessage - this.#left) * this.#perMs) / this.#count))
  }

  /** Until when the last dispatch counts, as far as that is known now; 0: it waited for no record. */
  storedUntilMs(nowMs: number): number {
    const last = this.#passed.at(-1)
    return last?.record === undefined ? 0 : this.#endMsOf(last, nowMs)
  }

  /** Must be called when `count` messages are dispatched. @param isCoarse  whether memory is short */
  take(count: number, nowMs: number, record?: AwaitedRecord, isCoarse = false): void {
    if (this.#count > 0 && count > 0) this.#add(count, count * this.#perMessage, nowMs, record, isCoarse)
  }

  /** Counts cost beyond the prepayments. The rate must count cost. */
  charge(cost: number, nowMs: number, isCoarse = false): void {
    this.#grow(nowMs)
    // It may share an entry with messages that still wait for their record.
    const { record } = this.#passed.at(-1) ?? {}
    this.#add(0, cost, nowMs, record?.storedMs === undefined ? record : undefined, isCoarse)
  }

  /**
   * Gives back what messages took at `handedMs`.
   * @param cost  by default their whole prepayments
   * @returns whether they had counted
   */
  refund(count: number, handedMs: number, cost: number = count * this.#perMessage): boolean {
    const at = this.#passed.findLastIndex(({ firstMs }) => firstMs <= handedMs)
    const run = this.#passed[at]
    if (run === undefined || run.atMs < handedMs || run.count < count) return false
    const before = this.#amountOf(run)
    run.count -= count
    if (this.#costPerJob !== undefined) run.cost &&= Math.max(0, run.cost - cost)
    const amount = before - this.#amountOf(run)
    this.#used -= amount
    // The bucket may have filled up again for later dispatches. Together with them, no more than a burst may start.
    const later = this.#passed.slice(at + 1).reduce((sum, each) => sum + this.#amountOf(each), 0)
    this.#left = Math.max(this.#left, Math.min(this.#burst - later, this.#left + amount))
    this.#changedCount = Math.max(this.#changedCount, this.#passed.length - at)
    return true
  }

  /** Forgets all dispatches and charges. A later {@link refund} of them gives nothing back. @internal */
  reset(): void {
    this.#passed = []
    this.#used = this.#changedCount = 0
    this.#left = this.#burst
  }

  /** The runs that have changed since the last call. */
  takeSpent(tenant: string | null): SpentRate {
    const changed = this.#passed.slice(Math.max(0, this.#passed.length - this.#changedCount))
    this.#changedCount = 0
    const runs = changed.flatMap(({ firstMs, atMs, count }) => [firstMs, atMs, count])
    if (!changed.some(({ cost }) => cost)) return [tenant, this.#perMs, runs]
    return [tenant, this.#perMs, runs, changed.map(({ cost }) => cost ?? 0)]
  }

  get #isQuota(): boolean {
    return isQuota({ perMs: this.#perMs })
  }

  /** The amount that a start takes. */
  get #perMessage(): number {
    return this.#costPerJob ?? 1
  }

  /** The deepest debt. From here the bucket fills up within one period. */
  get #leftMin(): number {
    return this.#costPerJob === undefined ? 0 : Math.min(0, this.#burst - this.#count)
  }

  #amountOf({ count, cost }: Run): number {
    return this.#costPerJob === undefined ? count : (cost ?? count * this.#costPerJob)
  }

  #add(count: number, amount: number, nowMs: number, record: AwaitedRecord | undefined, isCoarse: boolean): void {
    this.#left = Math.max(this.#leftMin, this.#left - amount)
    this.#used += amount
    const cost = this.#costPerJob === undefined ? undefined : amount
    const last = this.#passed.at(-1)
    const entriesMax = !this.#isQuota ? ENTRIES_MAX : isCoarse ? COARSE_ENTRIES_MAX : QUOTA_ENTRIES_MAX
    const isAlike = last !== undefined && (last.cost === undefined) === (cost === undefined)
    const isNew = !isAlike || nowMs - last.firstMs >= this.#perMs / entriesMax
    if (isNew || this.#changedCount === 0) this.#changedCount++
    if (isNew) {
      // Frees the record, which takes more memory than its entry.
      if (last?.record?.storedMs !== undefined) {
        last.atMs = last.record.storedMs
        last.record = undefined
      }
      return void this.#passed.push({ firstMs: nowMs, atMs: nowMs, count, cost, record })
    }
    last.count += count
    if (last.cost !== undefined) last.cost += amount
    last.atMs = nowMs
    last.record = record
  }

  /** Fills the bucket, and takes the known dispatches and charges out again. */
  #replay(): void {
    this.#countedMs = Number.NEGATIVE_INFINITY
    for (const run of this.#passed) {
      this.#grow(run.atMs)
      this.#left = Math.max(this.#leftMin, this.#left - this.#amountOf(run))
    }
  }

  #grow(nowMs: number): void {
    this.#left = Math.min(this.#burst, this.#left + ((nowMs - this.#countedMs) * this.#count) / this.#perMs)
    this.#countedMs = nowMs
  }

  #endMsOf({ atMs, record }: Run, nowMs: number): number {
    return (record === undefined ? atMs : (record.storedMs ?? nowMs)) + this.#perMs
  }
}
