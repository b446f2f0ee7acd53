import type { Rate } from '@gomq/protocol'
import type { Settings } from './calls.js'

/** A start, or a charge beyond its prepayment. */
interface Entry {
  /** A tenant; undefined: the queue. */
  readonly by: string | undefined
  readonly isStart: boolean
  /** Undefined: a start under a quota that counted jobs. */
  readonly cost: number | undefined
}

/** What a model's queue and its tenants have used of their quotas. No period ends. */
export class Quotas {
  #entries: Entry[] = []

  start(settings: Settings, tenant: string): void {
    for (const by of [undefined, tenant]) {
      const rate = rateOf(settings, by)
      if (rate !== undefined) this.#entries.push({ by, isStart: true, cost: rate.costPerJob })
    }
  }

  /** Budgets take back the start of an attempt that has paused, and charged nothing. */
  refund(settings: Settings, tenant: string): void {
    for (const by of [undefined, tenant]) {
      const { count, burst, costPerJob } = rateOf(settings, by) ?? {}
      const at = this.#entries.findLastIndex((entry) => entry.by === by && entry.isStart)
      if (at >= 0 && costPerJob !== undefined && burst === count) this.#entries.splice(at, 1)
    }
  }

  /** @param before  the attempt's total until now */
  charge(settings: Settings, tenant: string, before: number, total: number): void {
    for (const by of [undefined, tenant]) {
      const cost = total - Math.max(before, rateOf(settings, by)?.costPerJob ?? total)
      if (cost > 0) this.#entries.push({ by, isStart: false, cost })
    }
  }

  reset(by: string | undefined): void {
    this.#entries = this.#entries.filter((entry) => entry.by !== by)
  }

  /** Whether the quota has no room for a start. */
  isSpent(settings: Settings, by: string | undefined): boolean {
    const rate = rateOf(settings, by)
    const starts = this.#entries.filter((entry) => entry.by === by && entry.isStart).length
    return rate !== undefined && (this.costOf(settings, by) ?? starts) + (rate.costPerJob ?? 1) > rate.count
  }

  /** Undefined: the quota counts no cost. */
  costOf(settings: Settings, by: string | undefined): number | undefined {
    const costPerJob = rateOf(settings, by)?.costPerJob
    const own = this.#entries.filter((entry) => entry.by === by)
    return costPerJob && own.reduce((sum, { cost = costPerJob }) => sum + cost, 0)
  }
}

function rateOf({ rate, tenants }: Settings, by: string | undefined): Rate | undefined {
  return (by === undefined ? rate : tenants !== false && tenants.rate) || undefined
}
