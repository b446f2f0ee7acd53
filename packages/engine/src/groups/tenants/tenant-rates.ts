import type { Rate } from '@gomq/protocol'
import { Deadlines } from '../../deadlines.js'
import type { BurstNotes } from '../burst-notes.js'
import { RateLimiter, restMsOf } from '../rate-limiter.js'

/** The rates of a group's tenants. A tenant is remembered until its last delivery no longer counts. */
export class TenantRates {
  readonly #inheritedMs: number
  readonly #bursts: BurstNotes
  readonly #limiters = new Map<string, RateLimiter>()
  readonly #rested = new Deadlines<string>()
  #nameLength = 0

  /** @param inheritedMs  until this time an earlier leader may have delivered; minus infinity: there was none */
  constructor(inheritedMs: number, bursts: BurstNotes) {
    this.#bursts = bursts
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
    const restedMs = this.#inheritedMs + restMsOf(rate)
    const isKnown = this.#limiters.has(tenant) || this.#inheritedRunsOf(tenant, rate, nowMs).length > 0
    if (!isKnown || nowMs < restedMs) return restedMs
    const limiter = this.#limiterOf(tenant, rate, nowMs)
    limiter.setRate(rate.count, rate.perMs, rate.burst)
    return limiter.leftAt(nowMs) < 1 ? limiter.nextMsFrom(nowMs) : nowMs
  }

  /** Counts a delivery. @param isInherited  see {@link RateLimiter.takeInherited} */
  take(tenant: string, rate: Rate, nowMs: number, isInherited = false): void {
    const limiter = this.#limiterOf(tenant, rate, nowMs)
    limiter.leftAt(nowMs)
    if (isInherited) limiter.takeInherited(nowMs)
    else limiter.take(1, nowMs)
    if (rate.burst !== undefined) this.#bursts.note(tenant, limiter)
    this.#rested.set(tenant, nowMs + (rate.burst === undefined ? restMsOf(rate) : rate.perMs))
  }

  handleTick(nowMs: number): void {
    for (let tenant = this.#rested.takeDue(nowMs); tenant !== undefined; tenant = this.#rested.takeDue(nowMs))
      if (this.#limiters.delete(tenant)) this.#nameLength -= tenant.length
  }

  #limiterOf(tenant: string, rate: Rate, nowMs: number): RateLimiter {
    const known = this.#limiters.get(tenant)
    if (known !== undefined) return known
    const { count, perMs, burst } = rate
    const startMs = burst === undefined ? nowMs : this.#inheritedMs
    const limiter = new RateLimiter(count, perMs, startMs, burst, this.#inheritedRunsOf(tenant, rate, nowMs))
    this.#limiters.set(tenant, limiter)
    this.#nameLength += tenant.length
    this.#rested.set(tenant, nowMs + perMs)
    return limiter
  }

  #inheritedRunsOf(tenant: string, { perMs, burst }: Rate, nowMs: number): readonly number[] {
    return burst !== undefined && nowMs < this.#inheritedMs + perMs ? this.#bursts.storedOf(tenant) : []
  }
}
