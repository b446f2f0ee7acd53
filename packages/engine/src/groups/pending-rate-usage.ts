import { AwaitedRecord } from '../log/awaited-record.js'
import type { SpentRate, SpentRates, SpentRecord } from '../state/groups/spent-rates.js'
import type { RateLimiter } from './rate-limiter.js'

/** Stores what a group and its tenants have used of their bursts and quotas, so that no leader grants it again. */
export class PendingRateUsage {
  readonly #spent: SpentRates
  readonly #group: string
  readonly #needRecord: () => void
  readonly #noted = new Map<string | null, RateLimiter>()
  /** Stands for the next record, if that has some usage. Handouts leave the broker when it has committed. */
  #next: AwaitedRecord | undefined
  /** The same for each pending record. */
  readonly #pending: (AwaitedRecord | undefined)[] = []

  constructor(spent: SpentRates, group: string, needRecord: () => void) {
    this.#spent = spent
    this.#group = group
    this.#needRecord = needRecord
  }

  /** The latest record with usage that is not stored yet. */
  get unstored(): AwaitedRecord | undefined {
    return this.#next ?? this.#pending.findLast(Boolean)
  }

  /** See {@link SpentRates.get}. */
  storedOf(tenant: string | null): SpentRate | undefined {
    return this.#spent.get(this.#group, tenant)
  }

  /** See {@link SpentRates.allOf}. */
  stored(): Iterator<SpentRate, void> | undefined {
    return this.#spent.allOf(this.#group)
  }

  /** Must be called when the limiter counts something. @param tenant  null: it is that of the group */
  note(tenant: string | null, limiter: RateLimiter): AwaitedRecord {
    this.#noted.set(tenant, limiter)
    this.#needRecord()
    return (this.#next ??= new AwaitedRecord())
  }

  /** Must be called for each progress record. @returns the handouts since the last call, if there are any */
  takeRecords(): SpentRecord[] {
    this.#pending.push(this.#next)
    this.#next = undefined
    if (this.#noted.size === 0) return []
    const all = Array.from(this.#noted, ([tenant, limiter]) => limiter.takeSpent(tenant))
    this.#noted.clear()
    return [{ kind: 'ratesSpent', name: this.#group, rates: all.filter(([, , runs]) => runs.length > 0) }]
  }

  /** Must be called when a progress record has committed. */
  handleWritten(nowMs: number): void {
    this.#pending.shift()?.handleStored(nowMs)
  }
}
