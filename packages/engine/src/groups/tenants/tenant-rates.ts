import type { Rate } from '@gomq/protocol'
import { isQuota } from '@gomq/protocol'
import { Deadlines } from '../../collections/deadlines.js'
import { TENANT_RATES_MAX } from '../../limits.js'
import type { AwaitedRecord } from '../../log/awaited-record.js'
import type { SpentRate } from '../../state/groups/spent-rates.js'
import type { MemoryPart } from '../../state/shared-memory.js'
import type { PendingRateUsage } from '../pending-rate-usage.js'
import { isStored, RateLimiter, restMsOf, takeoverMsOf } from '../rate-limiter.js'

/** Memory for a tenant, for its quota in the committed state, and for each entry of a quota here and there. */
const [TENANT_BYTES, QUOTA_BYTES, ENTRY_BYTES] = [400, 600, 130]

/** Most stored rates that a new leader takes over in one tick. */
const LOADED_AT_ONCE = 1_000

/** The rates of a group's tenants. A tenant is remembered until its last delivery or charge no longer counts. */
export class TenantRates {
  readonly #inheritedMs: number
  readonly #bursts: PendingRateUsage
  readonly #limiters = new Map<string, { readonly limiter: RateLimiter; bytes: number }>()
  readonly #rested = new Deadlines<string>()
  readonly #memory: MemoryPart
  /** The stored rates whose memory is not counted yet, and when the next of them are. */
  #unloaded: ReturnType<PendingRateUsage['stored']>
  #loadMs = 0

  /** @param inheritedMs  until this time an earlier leader may have delivered; minus infinity: there was none */
  constructor(inheritedMs: number, bursts: PendingRateUsage, memory: MemoryPart) {
    this.#memory = memory
    this.#bursts = bursts
    this.#unloaded = bursts.stored()
    this.#inheritedMs = inheritedMs
  }

  get size(): number {
    return this.#limiters.size
  }

  /** Whether there is no memory for another tenant. */
  get isFull(): boolean {
    return this.#memory.fill >= 1 || this.#limiters.size >= TENANT_RATES_MAX
  }

  /** When {@link handleTick} must be called; undefined: no tenant is remembered. */
  get nextMs(): number | undefined {
    return this.#unloaded === undefined ? this.#rested.nextMs : this.#loadMs
  }

  /** When the tenant may get its next message. Not after `nowMs`: at once. */
  nextMsOf(tenant: string, rate: Rate, nowMs: number): number {
    const restedMs = this.#inheritedMs + takeoverMsOf(rate)
    if (!this.#isKnown(tenant, rate, nowMs) || nowMs < restedMs) return restedMs
    const limiter = this.#limiterOf(tenant, rate, nowMs)
    return limiter.leftAt(nowMs) < 1 ? limiter.nextMsFrom(nowMs) : nowMs
  }

  /** See {@link RateLimiter.usedAt}. */
  usedBy(tenant: string, rate: Rate, nowMs: number): number {
    return this.#isKnown(tenant, rate, nowMs) ? this.#limiterOf(tenant, rate, nowMs).usedAt(nowMs) : 0
  }

  /** The tenants that are remembered, or whose usage is stored. A name may come twice. */
  *names(): Iterable<string> {
    yield* this.#limiters.keys()
    const stored = this.#bursts.stored()
    for (let next = stored?.next(); next?.done === false; next = stored!.next())
      if (next.value[0] !== null) yield next.value[0]
  }

  /** Whether a delivery to the tenant could be counted. */
  hasCapacityFor(tenant: string): boolean {
    return this.#limiters.has(tenant) || !this.isFull
  }

  /** Counts a delivery. */
  take(tenant: string, rate: Rate, nowMs: number): void {
    const limiter = this.#limiterOf(tenant, rate, nowMs)
    limiter.leftAt(nowMs)
    limiter.take(1, nowMs, this.#note(tenant, rate, limiter), this.isFull)
    this.#keep(tenant, rate, nowMs + keptMsOf(rate))
  }

  /** See {@link RateLimiter.charge}. It counts even if memory is full, because only running jobs charge. */
  charge(tenant: string, rate: Rate, cost: number, nowMs: number): void {
    const limiter = this.#limiterOf(tenant, rate, nowMs)
    limiter.charge(cost, nowMs, this.isFull)
    if (isStored(rate)) this.#bursts.noteCharge(tenant, limiter, nowMs)
    this.#keep(tenant, rate, nowMs + keptMsOf(rate))
  }

  /** See {@link RateLimiter.refund}. */
  refund(tenant: string, rate: Rate, nowMs: number, ...what: Parameters<RateLimiter['refund']>): void {
    const limiter = this.#isKnown(tenant, rate, nowMs) ? this.#limiterOf(tenant, rate, nowMs) : undefined
    if (limiter?.refund(...what)) this.#note(tenant, rate, limiter)
  }

  /** See {@link RateLimiter.reset}. @returns what the tenant had used of its rate @internal */
  reset(tenant: string, rate: Rate | undefined, nowMs: number): number {
    const used = rate === undefined ? 0 : this.usedBy(tenant, rate, nowMs)
    const spent = this.#bursts.storedOf(tenant)
    // An empty limiter hides the stored runs until their removal has committed.
    if (spent !== undefined && !this.#limiters.has(tenant))
      this.#limiterOf(tenant, rate ?? { count: 1, perMs: spent[1] }, nowMs)
    this.#limiters.get(tenant)?.limiter.reset()
    return used
  }

  handleTick(nowMs: number): void {
    for (let tenant = this.#rested.takeDue(nowMs); tenant !== undefined; tenant = this.#rested.takeDue(nowMs)) {
      const { limiter, bytes } = this.#limiters.get(tenant)!
      const untilMs = limiter.storedUntilMs(nowMs)
      if (untilMs > nowMs) this.#rested.set(tenant, untilMs)
      else if (this.#limiters.delete(tenant)) this.#memory.bytes -= bytes
    }
    for (let i = 0; i < LOADED_AT_ONCE && this.#unloaded !== undefined; i++) {
      const { done, value } = this.#unloaded.next()
      if (done) this.#unloaded = undefined
      else this.#load(value, nowMs)
    }
    this.#loadMs = nowMs + 1
  }

  /** Without this, each new leader could fill the memory for quotas once more. The count is set at the next use. */
  #load([tenant, perMs]: SpentRate, nowMs: number): void {
    const rate = { count: 1, perMs }
    if (tenant === null || !isQuota(rate) || this.#limiters.has(tenant)) return
    if (this.#inheritedOf(tenant, rate, nowMs) !== undefined) this.#limiterOf(tenant, rate, nowMs)
  }

  #isKnown(tenant: string, rate: Rate, nowMs: number): boolean {
    return this.#limiters.has(tenant) || this.#inheritedOf(tenant, rate, nowMs) !== undefined
  }

  #note(tenant: string, rate: Rate, limiter: RateLimiter): AwaitedRecord | undefined {
    return isStored(rate) ? this.#bursts.note(tenant, limiter) : undefined
  }

  #limiterOf(tenant: string, rate: Rate, nowMs: number): RateLimiter {
    const known = this.#limiters.get(tenant)?.limiter
    known?.setRate(rate)
    if (known !== undefined) return known
    const spent = this.#inheritedOf(tenant, rate, nowMs)
    const limiter = new RateLimiter(rate, isStored(rate) ? this.#inheritedMs : nowMs, spent)
    this.#limiters.set(tenant, { limiter, bytes: 0 })
    this.#keep(tenant, rate, (isQuota(rate) ? (spent?.[2].at(-2) ?? nowMs) : nowMs) + rate.perMs)
    return limiter
  }

  #keep(tenant: string, rate: Rate, untilMs: number): void {
    const known = this.#limiters.get(tenant)!
    const ofQuota = isQuota(rate) ? QUOTA_BYTES + ENTRY_BYTES * known.limiter.entryCount : 0
    const bytes = TENANT_BYTES + 2 * tenant.length + ofQuota
    this.#memory.bytes += bytes - known.bytes
    known.bytes = bytes
    this.#rested.set(tenant, untilMs)
  }

  #inheritedOf(tenant: string, rate: Rate, nowMs: number): SpentRate | undefined {
    const spent = isStored(rate) && nowMs < this.#inheritedMs + rate.perMs ? this.#bursts.storedOf(tenant) : undefined
    return spent !== undefined && nowMs < spent[2].at(-2)! + rate.perMs ? spent : undefined
  }
}

/** For how long a tenant is remembered. A new limiter would forgive a debt, and grant a burst again. */
function keptMsOf(rate: Rate): number {
  return isStored(rate) || rate.costPerJob !== undefined ? rate.perMs : restMsOf(rate)
}
