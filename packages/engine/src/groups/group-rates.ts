import type { GroupSettings } from '@gomq/protocol'
import { countOf, offsetsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../engine-context.js'
import { GROUP_LOST_MEMBERS_MAX } from '../limits.js'
import type { Group } from '../state/groups/groups.js'
import type { GroupMemory } from './group-memory.js'
import type { Member } from './members/member.js'
import { PendingRateUsage } from './pending-rate-usage.js'
import type { RateCharge } from './rate-charge.js'
import { isStored, RateLimiter, takeoverMsOf } from './rate-limiter.js'
import { TenantRates } from './tenants/tenant-rates.js'
import type { TenantsInWork } from './tenants/tenants-in-work.js'

/** What messages of one handout have taken of the quotas. */
interface Usage {
  readonly handedMs: number
  readonly count: number
  /** One name for each message whose tenant is known. */
  readonly tenants: readonly string[]
}

/** The rate limits of a group and of its tenants, with what earlier leaders may have used of them. */
export class GroupRates {
  readonly ofGroup: RateLimiter
  readonly ofTenants: TenantRates
  readonly bursts: PendingRateUsage
  readonly #inheritedMs: number
  /** The handouts that lost members may not have received, by the member's key and their number. */
  readonly #inDoubt = new Map<number, Map<number, Usage>>()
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
    this.#refund(this.#usageOf(ranges, handedMs, tenants))
  }

  /** Must be called when a member is cut off or silent, while it still holds its messages. @internal */
  handleLost(member: Member, tenants: TenantsInWork | undefined): void {
    if (member.key === undefined || (!isStored(this.#settings.rate) && this.ofTenants.size === 0)) return
    const sent = [...member.unbegunHandouts()].filter(
      ({ number, ranges }) => number >= member.sentFrom && ranges.length > 0,
    )
    if (sent.length === 0) return
    this.#inDoubt.set(
      member.key,
      new Map(sent.map(({ number, ranges, handedMs }) => [number, this.#usageOf(ranges, handedMs, tenants)])),
    )
    if (this.#inDoubt.size > GROUP_LOST_MEMBERS_MAX) this.#inDoubt.delete(this.#inDoubt.keys().next().value!)
  }

  /**
   * Gives the quotas back what a returning member has not received.
   * @param lastHandout  see `JoinPacket.lastHandout`
   * @returns the tenants of these messages
   * @internal
   */
  handleJoined({ key }: Member, lastHandout: number = Number.POSITIVE_INFINITY): Set<string> {
    const missed = [...(this.#inDoubt.get(key!) ?? [])].flatMap(([number, usage]) =>
      number > lastHandout ? usage : [],
    )
    this.#inDoubt.delete(key!)
    for (const usage of missed) this.#refund(usage)
    return new Set(missed.flatMap(({ tenants }) => tenants))
  }

  #usageOf(ranges: readonly number[], handedMs: number, inWork: TenantsInWork | undefined): Usage {
    const offsets = this.ofTenants.size === 0 ? [] : [...offsetsOf(ranges)]
    return { handedMs, count: countOf(ranges), tenants: offsets.flatMap((offset) => inWork?.nameOf(offset) ?? []) }
  }

  #refund({ handedMs, count, tenants }: Usage): void {
    if (this.ofGroup.refund(count, handedMs)) this.bursts.note(null, this.ofGroup)
    for (const tenant of tenants) this.ofTenants.refund(tenant, handedMs)
  }
}

function rateOf({ rate, ratePerSec }: GroupSettings): [count: number, perMs: number, burst?: number | undefined] {
  return rate === undefined ? [ratePerSec, 1000] : [rate.count, rate.perMs, rate.burst]
}
