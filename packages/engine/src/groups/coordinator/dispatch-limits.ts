import type { GroupSettings } from '@gomq/protocol'
import type { TenantBlock } from '../tenants/tenant-scheduler.js'
import type { GroupParts } from './group-parts.js'

/** What the pauses, the rate and `inWorkMax` of a whole group allow. Tenants have their own limits. */
export class DispatchLimits {
  readonly #parts: GroupParts

  constructor(parts: GroupParts) {
    this.#parts = parts
  }

  isPausedAt(nowMs: number): boolean {
    return this.#parts.isPaused() || nowMs < this.resumesMs
  }

  /** How many messages the rate and `inWorkMax` let out now. */
  quotaAt(nowMs: number): number {
    return Math.min(this.#parts.rates.ofGroup.leftAt(nowMs), this.#slotsLeft)
  }

  /** Nothing is dispatched before this time: a consumer has paused the group, or its rate may be used up. */
  get resumesMs(): number {
    const { pauses, rates } = this.#parts
    return Math.max(pauses.untilMsOf(null), rates.restedMs)
  }

  /** The limit or rate of the whole group that lets no message out now. */
  get blockingLimit(): TenantBlock | undefined {
    const { context, rates } = this.#parts
    const { nowMs } = context.delivery
    if (this.#slotsLeft < 1) return { reason: 'limit', untilMs: Number.POSITIVE_INFINITY }
    const untilMs = Math.max(rates.restedMs, rates.ofGroup.leftAt(nowMs) < 1 ? rates.ofGroup.nextMsFrom(nowMs) : 0)
    return untilMs > nowMs ? { reason: 'rate', untilMs } : undefined
  }

  /** Whether the limits of the group, and of its key and tenant, let this message be in work now. */
  hasSlotFor(offset: number, nowMs: number): boolean {
    const { holders } = this.#parts
    const messages = this.#parts.messages()
    const { inWorkMax, tenants } = this.#parts.settings()
    // Members of an earlier leader may still claim any slot.
    if (holders.inheritedMembers.areAwaited(nowMs))
      return !inWorkMax && tenants === undefined && !messages.locks.isOrdered
    return this.#slotsLeft > 0 && (holders.inWork === 0 || messages.locks.hasSlotFor(offset))
  }

  /** Whether workers may prefetch. A prefetched message would use a slot of a limit, or begin during a pause. */
  get mayFetchAhead(): boolean {
    const { context, name, pauses } = this.#parts
    const { tenants } = this.#parts.settings()
    if (tenants === undefined || tenants.inWorkMax || tenants.rate) return false
    if (this.#isGroupLimited || this.#parts.isPaused()) return false
    const { state, delivery } = context
    return pauses.lastEndMs <= delivery.nowMs && state.tenantLimits.ownOf(name).size === 0
  }

  /** Like {@link mayFetchAhead}, for workers that start their messages in order, and so cannot be fair to tenants. */
  get mayPrefetchOverHttp(): boolean {
    return !this.#parts.settings().tenants && !this.#isGroupLimited
  }

  /** Whether the group as a whole has a rate, or a limit on the messages in work. */
  get #isGroupLimited(): boolean {
    const { inWorkMax, rate, ratePerSec } = this.#parts.settings()
    return Boolean(inWorkMax || rate || ratePerSec)
  }

  /** How many more messages `inWorkMax` allows. */
  get #slotsLeft(): number {
    return (this.#parts.settings().inWorkMax || Number.POSITIVE_INFINITY) - this.#parts.holders.slotsInUse
  }
}

/** Equal for settings that let the same number of messages start. */
export function limitsTextOf({ inWorkMax, ratePerSec, rate, tenants }: GroupSettings): string {
  const rates = [rate, tenants?.rate].map((each) => [each?.count, each?.perMs, each?.burst, each?.costPerJob])
  return String([inWorkMax, ratePerSec, tenants?.inWorkMax, rates])
}
