import type { GroupSettings } from '@gomq/protocol'
import type { EngineContext } from '../engine-context.js'
import { countOf, offsetsOf } from '../flat-ranges.js'
import type { Group } from '../state/groups/groups.js'
import type { GroupMemory } from './group-memory.js'
import { PendingRateUsage } from './pending-rate-usage.js'
import type { RateCharge } from './rate-charge.js'
import { isStored, RateLimiter, takeoverMsOf } from './rate-limiter.js'
import { TenantRates } from './tenants/tenant-rates.js'
import type { TenantsInWork } from './tenants/tenants-in-work.js'

/** The rate limits of a group and of its tenants, with what earlier leaders may have used of them. */
export class GroupRates {
  readonly ofGroup: RateLimiter
  readonly ofTenants: TenantRates
  readonly bursts: PendingRateUsage
  readonly #inheritedMs: number
  #settings: GroupSettings

  /** @param inheritedMs  until this time an earlier leader may have handed out messages */
  constructor(
    { state }: EngineContext,
    { name, settings }: Group,
    inheritedMs: number,
    memory: GroupMemory,
    needRecord: () => void,
  ) {
    const [count, perMs, burst] = rateOf(settings)
    this.#inheritedMs = inheritedMs
    this.#settings = settings
    this.bursts = new PendingRateUsage(state.spentRates, name, needRecord)
    this.ofGroup = new RateLimiter(
      count,
      perMs,
      isStored(settings.rate) ? inheritedMs : 0,
      burst,
      this.bursts.storedOf(null),
    )
    this.ofTenants = new TenantRates(inheritedMs, this.bursts, memory.rates)
  }

  /** Until this time an earlier leader may have used up the group's rate. */
  get restedMs(): number {
    const [count, perMs] = rateOf(this.#settings)
    return count > 0 ? this.#inheritedMs + takeoverMsOf({ count, perMs }) : 0
  }

  handleSettings(settings: GroupSettings): void {
    this.#settings = settings
    this.ofGroup.setRate(...rateOf(settings))
  }

  /** Counts messages that are handed out for the group's rate. */
  take(count: number, nowMs: number): void {
    this.ofGroup.take(count, nowMs, this.charge())
  }

  /** What must be stored before the current handout may leave the broker. Its tenants must have counted it. */
  charge(): RateCharge | undefined {
    return isStored(this.#settings.rate) ? this.bursts.note(null, this.ofGroup) : this.bursts.unstored
  }

  /** Gives the quotas back what these messages took at `handedMs`. They are still in work, and never started. */
  refund(ranges: readonly number[], handedMs: number, tenants: TenantsInWork | undefined): void {
    if (this.ofGroup.refund(countOf(ranges), handedMs)) this.bursts.note(null, this.ofGroup)
    if (this.ofTenants.size === 0) return
    for (const offset of offsetsOf(ranges)) {
      const tenant = tenants?.nameOf(offset)
      if (tenant !== undefined) this.ofTenants.refund(tenant, handedMs)
    }
  }
}

function rateOf({ rate, ratePerSec }: GroupSettings): [count: number, perMs: number, burst?: number | undefined] {
  return rate === undefined ? [ratePerSec, 1000] : [rate.count, rate.perMs, rate.burst]
}
