import type { Hold } from '../../job-table/job-port.js'

/** So many tenants may reach their limit before their whole kind waits, and so many kinds before the queue does. */
const LIMITS_MAX = 16

/** Bytes by name, each with the same limit. */
class Debts {
  /** Negative where jobs have given back memory from before the shortage. */
  readonly byName = new Map<string, number>()
  /** The sum of the debts, each counted up to the limit. A few large ones weigh little, and many small ones add up. */
  spread = 0
  readonly #limit: number

  constructor(limit: number) {
    this.#limit = limit
  }

  get areWidespread(): boolean {
    return this.spread > LIMITS_MAX * this.#limit
  }

  of(name: string): number {
    return this.byName.get(name) ?? 0
  }

  add(name: string, bytes: number): void {
    const counted = (debt: number) => Math.min(Math.max(debt, 0), this.#limit)
    const before = this.of(name)
    this.spread += counted(before + bytes) - counted(before)
    if (before + bytes === 0) this.byName.delete(name)
    else this.byName.set(name, before + bytes)
  }
}

/**
 * What the jobs of a queue have taken since memory became short, less what they have given back, by kind and tenant.
 *
 * The jobs of a kind and tenant wait when their debt reaches a limit. That alone bounds nothing if each job has a
 * tenant or kind of its own. So widespread debts stop the whole kind, or the whole queue.
 */
export class MemoryLoan {
  /** The sum of all debts. */
  bytes = 0
  readonly #limit: number
  readonly #tenantsByKind = new Map<string, Debts>()
  readonly #kinds: Debts

  /** @param limit  the debt, in bytes, from which the jobs of a kind and tenant wait */
  constructor(limit: number) {
    this.#limit = limit
    this.#kinds = new Debts(limit)
  }

  get hasDebts(): boolean {
    return this.#kinds.spread > 0
  }

  /** The kinds and tenants whose debt is not 0. */
  *debtors(): Generator<[kind: string, tenant: string]> {
    for (const [kind, tenants] of this.#tenantsByKind) for (const tenant of tenants.byName.keys()) yield [kind, tenant]
  }

  debtOf(kind: string, tenant: string): number {
    return this.#tenantsByKind.get(kind)?.of(tenant) ?? 0
  }

  /** Negative bytes lower the debt. */
  add(kind: string, tenant: string, bytes: number): void {
    const tenants = this.#tenantsByKind.get(kind) ?? new Debts(this.#limit)
    const { spread } = tenants
    tenants.add(tenant, bytes)
    this.#kinds.add(kind, tenants.spread - spread)
    this.bytes += bytes
    if (tenants.byName.size === 0) this.#tenantsByKind.delete(kind)
    else this.#tenantsByKind.set(kind, tenants)
  }

  /** Undefined: such jobs may start. Without a tenant it tells only whether the whole kind waits. */
  holdOf(kind: string, tenant?: string): Hold | undefined {
    if (this.#kinds.areWidespread || this.#tenantsByKind.get(kind)?.areWidespread) return 'memory'
    return tenant !== undefined && this.debtOf(kind, tenant) >= this.#limit ? `memory/${tenant}` : undefined
  }
}
