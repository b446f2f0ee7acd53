import { type Rate, withCost } from '@gomq/protocol'
import type { Settings } from './calls.js'
import type { Row } from './row.js'

/** A start, or a charge beyond its prepayment. */
interface Entry {
  /** A tenant; undefined: the queue. */
  readonly by: string | undefined
  isStart: boolean
  /** Undefined: a start under a quota that counted jobs. */
  cost: number | undefined
}

/** What the attempts of a job have charged, and what it has prepaid to budgets and not got back. */
interface Account {
  charged: number
  prepaid: Map<Entry, number>
}

/** What a model's queue and its tenants have used of their quotas. No period ends. */
export class Quotas {
  #entries: Entry[] = []
  readonly #accounts = new Map<Row, Account>()

  start(settings: Settings, row: Row): void {
    const payers = payersOf(row).filter((by) => rateOf(settings, by) !== undefined)
    const starts = payers.map((by) => ({ by, isStart: true, cost: rateOf(settings, by)!.costPerJob }))
    this.#entries.push(...starts)
    const prepaid = new Map(starts.filter(({ by }) => isBudget(settings, by)).map((entry) => [entry, entry.cost!]))
    if (prepaid.size === 0) return
    this.release(settings, row)
    const { charged = 0 } = this.#accounts.get(row) ?? {}
    this.#accounts.set(row, { charged, prepaid })
    for (const [entry, cost] of prepaid)
      Object.assign(entry, { isStart: cost > charged, cost: Math.max(0, cost - charged) })
  }

  /** Budgets give back what the charges have left of the prepayment of a job that will start again. */
  release(settings: Settings, row: Row): void {
    const { charged = 0, prepaid } = this.#accounts.get(row) ?? {}
    for (const [entry, cost] of prepaid ?? [])
      if (cost > charged && isBudget(settings, entry.by))
        Object.assign(entry, { isStart: false, cost: entry.cost! - (cost - charged) })
    prepaid?.clear()
  }

  /** The job's next start prepays as its first one did. */
  keep(row: Row): void {
    this.#accounts.delete(row)
  }

  /** @param before  the attempt's total until now */
  charge(settings: Settings, row: Row, before: number, total: number): void {
    if (total <= before) return
    const account = this.#accounts.get(row)
    for (const by of payersOf(row)) {
      const costPerJob = rateOf(settings, by)?.costPerJob ?? Number.POSITIVE_INFINITY
      const prepaid = [...(account?.prepaid ?? [])].find(([entry]) => entry.by === by)?.[1] ?? 0
      const left = isBudget(settings, by) ? prepaid - (account?.charged ?? 0) : costPerJob - before
      const cost = total - before - Math.max(0, left)
      if (cost > 0) this.#entries.push({ by, isStart: false, cost })
    }
    if (account !== undefined) account.charged += total - before
  }

  reset(by: string | undefined): void {
    this.#entries = this.#entries.filter((entry) => entry.by !== by)
    for (const { prepaid } of this.#accounts.values())
      for (const entry of prepaid.keys()) if (entry.by === by) prepaid.delete(entry)
  }

  /** Whether the quota has no capacity for a start. */
  isSpent(settings: Settings, by: string | undefined): boolean {
    const rate = rateOf(settings, by)
    return rate !== undefined && this.usedBy(settings, by)! + (rate.costPerJob ?? 1) > rate.count
  }

  /** The cost, or else the starts. Undefined: there is no quota. */
  usedBy(settings: Settings, by: string | undefined): number | undefined {
    const rate = rateOf(settings, by)
    const own = this.#entries.filter((entry) => entry.by === by)
    if (rate?.costPerJob === undefined) return rate && own.filter(({ isStart }) => isStart).length
    return own.reduce((sum, { cost = rate.costPerJob! }) => sum + cost, 0)
  }
}

function payersOf({ tenant = '' }: Row): (string | undefined)[] {
  return [undefined, tenant]
}

function isBudget(settings: Settings, by: string | undefined): boolean {
  const rate = rateOf(settings, by)
  return rate?.costPerJob !== undefined && rate.burst === rate.count
}

function rateOf({ rate, tenants }: Settings, by: string | undefined): Rate | undefined {
  return withCost((by === undefined ? rate : tenants !== false && tenants.rate) || undefined, undefined)
}
