import type { DeliveredRecords, TenantSettings } from '@gomq/protocol'
import { tenantOf } from '@gomq/protocol/internal'

/** Milliseconds for which a worker fetches nothing ahead after that would have been unfair. */
const EXACT_MS = 1_000

/**
 * Lets a worker of a group with tenants fetch ahead, as long as that is fair. The broker counts the messages that wait
 * in a client as in work. So a tenant with slow messages would get every place, while the quick messages of the others
 * wait behind them. Therefore no message starts while a tenant with fewer running messages waits here.
 */
export class TenantShares {
  /** Whether the broker allows fetching ahead: no limit or pause applies. */
  isAllowed = false
  /** Whether messages may come for which no loop waits. Only then the order of the broker can be unfair. */
  isAhead = false
  readonly #running = new Map<string, number>()
  readonly #waiting = new Map<string, number>()
  #exactUntilMs = Number.NEGATIVE_INFINITY

  mayFetchAhead(nowMs: number): boolean {
    return this.isAllowed && nowMs >= this.#exactUntilMs
  }

  /** Counts messages that have arrived. @returns the tenant of each */
  handleArrived({ by }: TenantSettings, records: DeliveredRecords): string[] {
    const tenants = Array.from({ length: records.count }, (_, i) =>
      tenantOf(by, records.topicAt(i), by === 'key' ? keyOf(records, i) : null),
    )
    for (const tenant of tenants) count(this.#waiting, tenant, 1)
    return tenants
  }

  /** Called when all messages that waited were given back. */
  handleGivenBack(): void {
    this.#waiting.clear()
  }

  /** Called when a message no longer waits. @returns whether it may start */
  take(tenant: string, nowMs: number): boolean {
    count(this.#waiting, tenant, -1)
    const running = this.#running.get(tenant) ?? 0
    if (running === 0 || !this.isAhead) return true
    for (const other of this.#waiting.keys()) {
      if ((this.#running.get(other) ?? 0) >= running) continue
      this.#exactUntilMs = nowMs + EXACT_MS
      return false
    }
    return true
  }

  /** Counts a message that the program gets, or with -1 no longer has. */
  countRunning(tenant: string, change: 1 | -1): void {
    count(this.#running, tenant, change)
  }
}

/** Null also if the record cannot be decoded, as in the broker. */
function keyOf(records: DeliveredRecords, index: number): string | Uint8Array | null {
  try {
    return records.record(index).key
  } catch {
    return null
  }
}

function count(counts: Map<string, number>, tenant: string, change: number): void {
  const sum = (counts.get(tenant) ?? 0) + change
  if (sum > 0) counts.set(tenant, sum)
  else counts.delete(tenant)
}
