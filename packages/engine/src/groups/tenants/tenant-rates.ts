import type { Rate } from '@gomq/protocol'
import { Deadlines } from '../../deadlines.js'
import { RateLimiter, restMsOf } from '../rate-limiter.js'

/** The rates of a group's tenants. A tenant is remembered until its last delivery no longer counts. */
export class TenantRates {
  readonly #inheritedMs: number
  readonly #limiters = new Map<string, RateLimiter>()
  readonly #rested = new Deadlines<string>()
  #nameLength = 0

  /** @param inheritedMs  until this time an earlier leader may have delivered; minus infinity: there was none */
  constructor(inheritedMs: number) {
    this.#inheritedMs = inheritedMs
  }

  get size(): number {
    return this.#limiters.size
  }

  /** The characters of all names together. */
  get nameLength(): number {
    return this.#nameLength
  }

  /** When {@link handleTick} must be called; undefined: no tenant is remembered. */
  get nextMs(): number | undefined {
    return this.#rested.nextMs
  }

  /** When the tenant may get its next message. Not after `nowMs`: at once. */
  nextMsOf(tenant: string, rate: Rate, nowMs: number): number {
    const limiter = this.#limiters.get(tenant)
    if (limiter === undefined) return this.#inheritedMs + restMsOf(rate)
    limiter.setRate(rate.count, rate.perMs, rate.burst)
    return limiter.leftAt(nowMs) < 1 ? limiter.nextMsFrom(nowMs) : nowMs
  }

  /** Counts a delivery. */
  take(tenant: string, rate: Rate, nowMs: number): void {
    let limiter = this.#limiters.get(tenant)
    const { count, perMs, burst } = rate
    const startMs = burst === undefined ? nowMs : this.#inheritedMs
    if (limiter === undefined) this.#nameLength += tenant.length
    if (limiter === undefined) this.#limiters.set(tenant, (limiter = new RateLimiter(count, perMs, startMs, burst)))
    limiter.leftAt(nowMs)
    limiter.take(1, nowMs)
    this.#rested.set(tenant, nowMs + (burst === undefined ? restMsOf(rate) : perMs))
  }

  handleTick(nowMs: number): void {
    for (let tenant = this.#rested.takeDue(nowMs); tenant !== undefined; tenant = this.#rested.takeDue(nowMs))
      if (this.#limiters.delete(tenant)) this.#nameLength -= tenant.length
  }
}
