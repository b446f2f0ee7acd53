import type { GroupSettings, Rate } from '@gomq/protocol'
import { isBudget, isQuota, type JobHolder } from '@gomq/protocol'
import { countOf, offsetsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import { GROUP_LOST_MEMBERS_MAX } from '../limits.js'
import type { AwaitedRecord } from '../log/awaited-record.js'
import type { Group } from '../state/groups/groups.js'
import type { GroupMemory } from './group-memory.js'
import type { Member } from './members/member.js'
import { PendingRateUsage } from './pending-rate-usage.js'
import { isStored, RateLimiter, takeoverMsOf } from './rate-limiter.js'
import { TenantRates } from './tenants/tenant-rates.js'
import { limitsOf } from './tenants/tenant-scheduler.js'
import type { TenantsInWork } from './tenants/tenants-in-work.js'

/** What messages of one dispatch have taken of the rates. */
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
  readonly #state: EngineContext['state']
  readonly #delivery: EngineContext['delivery']
  readonly #name: string
  readonly #inheritedMs: number
  /** The dispatches that lost members may not have received, by the member's id and their number. */
  readonly #inDoubt = new Map<number, Map<number, Usage>>()
  #settings: GroupSettings

  /** @param inheritedMs  until this time an earlier leader may have dispatched messages */
  constructor(
    { state, delivery }: EngineContext,
    { name, settings }: Group,
    inheritedMs: number,
    memory: GroupMemory,
    needRecord: () => void,
  ) {
    this.#state = state
    this.#delivery = delivery
    this.#name = name
    this.#inheritedMs = inheritedMs
    this.#settings = settings
    this.bursts = new PendingRateUsage(state.spentRates, name, state.jobAccounts.copyOf(name), needRecord)
    // What was spent counts even if the group has no rate now, because it may get one again.
    const spent = this.bursts.storedOf(null)
    const startMs = spent !== undefined || isStored(settings.rate) ? inheritedMs : 0
    this.ofGroup = new RateLimiter(rateOf(settings), startMs, spent)
    this.ofTenants = new TenantRates(inheritedMs, this.bursts, memory.rates)
  }

  /** Until this time an earlier leader may have used up the group's rate. */
  get restedMs(): number {
    const rate = rateOf(this.#settings)
    return rate === undefined ? 0 : this.#inheritedMs + takeoverMsOf(rate)
  }

  handleSettings(settings: GroupSettings): void {
    this.#settings = settings
    this.ofGroup.setRate(rateOf(settings))
  }

  /** Counts messages that are dispatched for the group's rate. */
  take(count: number, nowMs: number): void {
    this.ofGroup.take(count, nowMs, this.awaitedRecord())
  }

  /** What must be stored before the current dispatch may leave the broker. Its tenants must have counted it. */
  awaitedRecord(): AwaitedRecord | undefined {
    return isStored(this.#settings.rate) ? this.bursts.note(null, this.ofGroup) : this.bursts.unstored
  }

  /**
   * Counts what a job has cost beyond its prepayment, if the rate counts cost.
   * @param tenant  null: for the rate of the group
   * @param before  the attempt's total at its last charge; 0: there was none
   * @param held    what the job holds of a budget. Under other rates the attempt has prepaid
   * @returns whether it has counted something
   */
  charge(tenant: string | null, before: number, total: number, held: number, nowMs: number): boolean {
    const rate = this.#rateOf(tenant)
    if (rate?.costPerJob === undefined) return false
    const cost = total - before - Math.max(0, this.isBudget(tenant) ? held : rate.costPerJob - before)
    if (cost <= 0) return false
    if (tenant !== null) this.ofTenants.charge(tenant, rate, cost, nowMs)
    else {
      this.ofGroup.charge(cost, nowMs)
      if (isStored(rate)) this.bursts.noteCharge(null, this.ofGroup, nowMs)
    }
    return true
  }

  /** What this or an earlier leader has counted of an attempt's total. @internal */
  totalOf(offset: number, delivery: JobHolder | undefined): number | undefined {
    return (
      delivery && (this.bursts.totalOf(offset, delivery) ?? this.#state.countedTotals.get(this.#name, offset, delivery))
    )
  }

  /**
   * A member that joins gets dispatches with higher numbers, so that no earlier total is taken for theirs. @internal
   */
  get dispatchIdMax(): number {
    return Math.max(this.bursts.dispatchIdMax, this.#state.countedTotals.dispatchIdMaxOf(this.#name))
  }

  /** False: neither the group nor a tenant has a {@link isBudget budget}. @internal */
  get mayHaveBudget(): boolean {
    return this.#settings.tenants !== undefined || this.isBudget(null)
  }

  /**
   * Whether the rate of a tenant, or with null of the group, is a _budget_: it only limits the cost of a long period,
   * and does not space the starts.
   * @internal
   */
  isBudget(tenant: string | null): boolean {
    const rate = this.#rateOf(tenant)
    return isBudget(rate)
  }

  /** The `costPerJob` of a {@link isBudget budget}; 0: the rate is none. @internal */
  prepaymentOf(tenant: string | null): number {
    return this.isBudget(tenant) ? this.#rateOf(tenant)!.costPerJob! : 0
  }

  /** {@link RateLimiter.refund} for the rate of a tenant, or with null of the group. @internal */
  refundTo(tenant: string | null, ...what: Parameters<RateLimiter['refund']>): void {
    const rate = this.#rateOf(tenant)
    if (rate === undefined) return
    if (tenant !== null) this.ofTenants.refund(tenant, rate, this.#delivery.nowMs, ...what)
    else if (this.ofGroup.refund(...what) && isStored(rate)) this.bursts.note(null, this.ofGroup)
  }

  /** The rate of a tenant, or with null of the group, and what is used of it; undefined: it counts no cost. */
  budgetOf(tenant: string | null, nowMs: number): { readonly rate: Rate; readonly used: number } | undefined {
    const rate = this.#rateOf(tenant)
    if (rate?.costPerJob === undefined) return undefined
    const used = tenant === null ? this.ofGroup.usedAt(nowMs) : this.ofTenants.usedBy(tenant, rate, nowMs)
    return { rate, used: rounded(used) }
  }

  /** The starts that a tenant has used of its quota; undefined: its rate is no quota. @internal */
  startsOf(tenant: string, nowMs: number): number | undefined {
    const rate = this.#rateOf(tenant)
    return rate && isQuota(rate) ? this.ofTenants.usedBy(tenant, rate, nowMs) : undefined
  }

  /** Forgets what a tenant, or with null the group, has used of its rate. @returns that amount @internal */
  reset(tenant: string | null, nowMs: number): number {
    if (tenant !== null) return rounded(this.ofTenants.reset(tenant, this.#rateOf(tenant), nowMs))
    const used = rateOf(this.#settings) === undefined ? 0 : this.ofGroup.usedAt(nowMs)
    this.ofGroup.reset()
    return rounded(used)
  }

  /**
   * Gives the rates back what these messages took at `handedMs`. They are still in work, and never started. Budgets
   * are left to `JobCosts`.
   */
  refund(ranges: readonly number[], handedMs: number, tenants: TenantsInWork | undefined): void {
    this.#refund(this.#usageOf(ranges, handedMs, tenants))
  }

  /** Must be called when a member is cut off or silent, while it still holds its messages. @internal */
  handleLost(member: Member, tenants: TenantsInWork | undefined): void {
    if (member.memberId === undefined || (this.#settings.rate === undefined && this.ofTenants.size === 0)) return
    const sent = [...member.unstartedDispatches()].filter(
      ({ number, ranges }) => number >= member.sentFrom && ranges.length > 0,
    )
    if (sent.length === 0) return
    this.#inDoubt.set(
      member.memberId,
      new Map(sent.map(({ number, ranges, handedMs }) => [number, this.#usageOf(ranges, handedMs, tenants)])),
    )
    if (this.#inDoubt.size > GROUP_LOST_MEMBERS_MAX) this.#inDoubt.delete(this.#inDoubt.keys().next().value!)
  }

  /**
   * Gives the rates back what a returning member has not received.
   * @param lastDispatchId  see `JoinPacket.lastDispatchId`
   * @returns the tenants of these messages
   * @internal
   */
  handleJoined({ memberId }: Member, lastDispatchId: number = Number.POSITIVE_INFINITY): Set<string> {
    const missed = [...(this.#inDoubt.get(memberId!) ?? [])].flatMap(([number, usage]) =>
      number > lastDispatchId ? usage : [],
    )
    this.#inDoubt.delete(memberId!)
    for (const usage of missed) this.#refund(usage)
    return new Set(missed.flatMap(({ tenants }) => tenants))
  }

  #rateOf(tenant: string | null): Rate | undefined {
    const { rate, tenants } = this.#settings
    return tenant === null
      ? rate
      : tenants && limitsOf(tenants, this.#state.tenantLimits.ownOf(this.#name).get(tenant)).rate
  }

  #usageOf(ranges: readonly number[], handedMs: number, inWork: TenantsInWork | undefined): Usage {
    const offsets = this.ofTenants.size === 0 ? [] : [...offsetsOf(ranges)]
    return { handedMs, count: countOf(ranges), tenants: offsets.flatMap((offset) => inWork?.nameOf(offset) ?? []) }
  }

  #refund({ handedMs, count, tenants }: Usage): void {
    if (!this.isBudget(null)) this.refundTo(null, count, handedMs)
    for (const tenant of tenants) if (!this.isBudget(tenant)) this.refundTo(tenant, 1, handedMs)
  }
}

/** Sums of fractions are not exact. */
function rounded(used: number): number {
  return Math.max(0, Number(used.toFixed(6)))
}

function rateOf({ rate, ratePerSec }: GroupSettings): Rate | undefined {
  return rate ?? (ratePerSec > 0 ? { count: ratePerSec, perMs: 1000 } : undefined)
}
