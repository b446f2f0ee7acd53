import {
  appendTimeMsOf,
  baseOffsetOf,
  GomqError,
  inheriting,
  isOfQueue,
  namedGroup,
  nounsOf,
  shortTenant,
  type TenantChange,
  type TenantInfo,
  tenantOf,
  topicOf,
  validateTenantChange,
  withZeroForNone,
} from '@gomq/protocol'
import { maySeeAllTenants, noSuchGroup } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import { type Reply, recordsOf } from '../../calls/reply.js'
import { Ranking } from '../../collections/ranking.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { QueuedOfTopic } from '../../job-table/job-port.js'
import { TENANT_OWN_LIMITS_MAX } from '../../limits.js'
import type { LogReads } from '../../log/log-reads.js'
import { resetRecordOf } from '../../state/groups/spent-rates.js'
import { NO_OWN_LIMITS, type OwnLimits, type TenantRecord } from '../../state/groups/tenant-limits.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import { sampleOffsets, type TenantView, tenantViews, withOutsideCauses, withoutMessages } from './tenant-views.js'
import { readVisible } from './visible-messages.js'

/** Finds the queued jobs of a queue. */
export type FindQueued = (group: string, then: (queued: readonly QueuedOfTopic[]) => void) => void

/** Lists the tenants of groups, changes the limits of single ones, and resets what was used of a rate. */
export class TenantCommands {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #reads: LogReads
  readonly #findQueued: FindQueued

  constructor(context: EngineContext, groups: ConsumerGroups, reads: LogReads, findQueued: FindQueued) {
    this.#context = context
    this.#groups = groups
    this.#reads = reads
    this.#findQueued = findQueued
  }

  /**
   * Finds the busiest tenants of a group: those with the most messages that are queued or in work.
   * @param only       the one tenant that is wanted
   * @param then       also gets the number of all wanted tenants
   * @param principal  learns no name from a message that it may not see; undefined: the broker itself
   * @throws GomqError NO_SUCH_GROUP; INVALID_ARGUMENT  the group has no tenants
   */
  list(
    name: string,
    only: string | undefined,
    countMax: number,
    then: (tenants: TenantInfo[], total: number) => void,
    isWanted: (tenant: Omit<TenantInfo, 'oldestAt'>) => boolean = () => true,
    principal?: Principal,
  ): void {
    this.#check(name)
    const rank = (all: Iterable<TenantView>) => {
      const kept = new Ranking<TenantView>()
      let total = 0
      for (const view of all) {
        if (!isWanted(view)) continue
        total++
        if (kept.count === countMax && loadOf(view) <= kept.lowest!) continue
        if (kept.count === countMax) kept.delete(kept.first!)
        kept.set(view, loadOf(view))
      }
      const busiest = kept.values.sort((a, b) => loadOf(b) - loadOf(a) || (a.name < b.name ? -1 : 1))
      const { state, delivery } = this.#context
      const [group, coordinator] = [state.groups.get(name), this.#groups.coordinatorOf(name)]
      const now = group && coordinator && { state, group, coordinator, nowMs: delivery.nowMs }
      const views = now ? withOutsideCauses(this.#context, now, busiest) : busiest
      const offsets = [...new Set(views.flatMap(({ oldestOffset }) => oldestOffset ?? []))]
      const any = () => true
      this.#reads.readEach(offsets, any, Number.POSITIVE_INFINITY, appendTimeMsOf, ({ kept: times }) =>
        then(
          views.map(({ oldestOffset = -1, ...view }) => ({ ...view, oldestAt: times.get(oldestOffset) ?? null })),
          total,
        ),
      )
    }
    const list = (coordinator: GroupCoordinator | undefined, jobs?: readonly QueuedOfTopic[]) => {
      if (coordinator === undefined) return rank([])
      const { state, delivery } = this.#context
      const views = tenantViews(state, coordinator, delivery.nowMs, only && shortTenant(only), jobs)
      if (principal === undefined || maySeeAllTenants(principal, state.groups.get(name)!)) rank(views)
      else this.#keepVisible(principal, coordinator, [...views].filter(isWanted), only !== undefined, rank)
    }
    if (this.#context.jobPort.of(name).rules.ownsMessages)
      this.#findQueued(name, (jobs) => this.#groups.whenReady(name, (coordinator) => list(coordinator, jobs)))
    else this.#groups.whenReady(name, (coordinator) => list(coordinator))
  }

  /**
   * Changes the limits of a tenant. They apply to its next message. `isPaused: false` also ends a pause that a consumer
   * has asked for.
   * @param onCommitted  called when the change has committed
   * @throws GomqError NO_SUCH_GROUP, INVALID_ARGUMENT, LIMIT_EXCEEDED
   */
  set(name: string, given: string, asked: TenantChange, nowMs: number, onCommitted?: Reply<number>): void {
    this.#check(name)
    const tenant = shortTenant(given)
    const known = this.#latest(name, tenant)
    const change = this.#withInherited(name, known, asked)
    validateTenantChange(change)
    const { inWorkMax = known.inWorkMax, rate = known.rate, isPaused = known.isPaused } = withZeroForNone(change)
    const own = this.#context.state.tenantLimits.ownOf(name)
    if (own.size >= TENANT_OWN_LIMITS_MAX && !own.has(tenant) && (inWorkMax !== null || rate !== null || isPaused))
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `${TENANT_OWN_LIMITS_MAX} tenants of the ${nounsOf(name).group} are paused or have limits of their own, the limit; give some the ${nounsOf(name).group}'s limits again`,
      )
    const records: TenantRecord[] = [{ kind: 'tenantLimits', name, tenant, inWorkMax, rate, isPaused }]
    if (change.isPaused === false) records.push(...this.#groups.records.endOfPause(name, tenant, nowMs))
    this.#context.queue.appendControl([...records, ...recordsOf(onCommitted, 1)], nowMs, () => {
      this.#groups.coordinatorOf(name)?.handleTenantChanged(tenant)
      this.#groups.afterRecall(name, onCommitted)?.(1)
    })
  }

  /** A tenant's new rate counts cost if the rate that it replaces, or that of all tenants, does. */
  #withInherited(name: string, known: OwnLimits, change: TenantChange): TenantChange {
    if (!change.rate) return change
    const ofAll = this.#groups.records.latest(name)?.settings.tenants?.rate
    const replaced = known.rate && known.rate.costPerJob !== undefined ? known.rate : ofAll
    return { ...change, rate: inheriting(change.rate, replaced) }
  }

  /**
   * Forgets what a tenant, or with null the group itself, has used of its rate. Running attempts count only what they
   * charge from now on.
   * @param reply  gets the amount that was used, when the reset has committed
   * @throws GomqError NO_SUCH_GROUP, INVALID_ARGUMENT
   */
  resetUsed(name: string, given: string | null, reply: Reply<number | GomqError>): void {
    if (given !== null) this.#check(name)
    const tenant = given === null ? null : shortTenant(given)
    this.#groups.whenReady(name, (coordinator) => {
      if (coordinator === undefined) return reply(noSuchGroup(name))
      const { queue, delivery } = this.#context
      coordinator.costs.handleReset(tenant)
      // The charges so far come before the reset in the log.
      this.#groups.records.dirty.add(coordinator)
      this.#groups.records.flush(delivery.nowMs)
      const cleared = coordinator.rates.reset(tenant, delivery.nowMs)
      queue.appendControl([...recordsOf(reply, cleared), resetRecordOf(name, tenant)], delivery.nowMs, () =>
        reply(cleared),
      )
      if (tenant === null) this.#groups.dispatchLater(coordinator)
      else coordinator.handleTenantChanged(tenant, false)
    })
  }

  /**
   * Keeps the tenants whose names the user can read in one of their messages. Another tenant is shown without messages
   * if the user has named it, or could change the limits that it has.
   */
  #keepVisible(
    principal: Principal,
    coordinator: GroupCoordinator,
    views: readonly TenantView[],
    isNamed: boolean,
    then: (views: TenantView[]) => void,
  ): void {
    const { tenants, filters } = coordinator.settings
    const mayChange = principal.mayManage(filters)
    const isKnown = (view: TenantView) => isNamed || (mayChange && (view.hasOwnLimits || view.isPaused))
    const nameAt = (batch: Uint8Array, index: number) =>
      tenantOf(
        tenants!.by,
        coordinator.messages.jobs.topicAt(baseOffsetOf(batch) + index, topicOf(batch)),
        this.#groups.keyAt(batch, index),
      )
    readVisible(this.#reads, principal, sampleOffsets(coordinator, views), nameAt, (names) =>
      then(views.flatMap((view) => (names.has(view.name) ? view : isKnown(view) ? withoutMessages(view) : []))),
    )
  }

  /** The limits of a tenant when all pending records have committed. */
  #latest(name: string, tenant: string): OwnLimits {
    const { state, queue } = this.#context
    let limits = state.tenantLimits.ownOf(name).get(tenant) ?? NO_OWN_LIMITS
    for (const record of queue.records.named(name))
      if (record.kind === 'tenantLimits' && record.tenant === tenant) limits = record
    return limits
  }

  #check(name: string): void {
    const group = this.#groups.records.latest(name)
    if (group === undefined) throw noSuchGroup(name)
    if (group.settings.tenants === undefined)
      throw new GomqError(
        'INVALID_ARGUMENT',
        `${namedGroup(name)} has no tenants; give it the setting tenants first, such as ${isOfQueue(name) ? '{ tenants: true }, or --tenants on in gomqctl' : "{ by: 'key' }"}`,
      )
  }
}

/** The used share of a budget decides only among tenants with equally many messages. */
function loadOf({ queued, inWork, rate, used }: TenantView): number {
  return queued + inWork + (used ? used / (used + rate!.count) : 0)
}
