import type { SpentRate, SpentRates, SpentRecord } from '../state/groups/spent-rates.js'
import { RateCharge } from './rate-charge.js'
import type { RateLimiter } from './rate-limiter.js'

/** Stores what a group and its tenants have used of their bursts and quotas, so that no leader grants it again. */
export class PendingRateUsage {
  readonly #spent: SpentRates
  readonly #group: string
  readonly #needRecord: () => void
  readonly #noted = new Map<string | null, RateLimiter>()
  /** The charge of the next record, if it has one. */
  #next: RateCharge | undefined
  /** The same for each pending record. */
  readonly #pending: (RateCharge | undefined)[] = []

  constructor(spent: SpentRates, group: string, needRecord: () => void) {
    this.#spent = spent
    this.#group = group
    this.#needRecord = needRecord
  }

  /** The latest charge that is not stored yet. */
  get unstored(): RateCharge | undefined {
    return this.#next ?? this.#pending.findLast(Boolean)
  }

  /** See {@link SpentRates.of}. */
  storedOf(tenant: string | null): readonly number[] {
    return this.#spent.of(this.#group, tenant)
  }

  /** See {@link SpentRates.allOf}. */
  stored(): Iterator<SpentRate, void> | undefined {
    return this.#spent.allOf(this.#group)
  }

  /** Must be called when the limiter counts handouts. @param tenant  null: it is that of the group */
  note(tenant: string | null, limiter: RateLimiter): RateCharge {
    this.#noted.set(tenant, limiter)
    this.#needRecord()
    return (this.#next ??= new RateCharge())
  }

  /** Must be called for each progress record. @returns the handouts since the last call, if there are any */
  takeRecords(): SpentRecord[] {
    this.#pending.push(this.#next)
    this.#next = undefined
    if (this.#noted.size === 0) return []
    const all = Array.from(this.#noted, ([tenant, limiter]): SpentRate => [tenant, ...limiter.takeRuns()])
    this.#noted.clear()
    return [{ kind: 'ratesSpent', name: this.#group, rates: all.filter(([, , runs]) => runs.length > 0) }]
  }

  /** Must be called when a progress record has committed. */
  handleWritten(nowMs: number): void {
    this.#pending.shift()?.handleStored(nowMs)
  }
}
