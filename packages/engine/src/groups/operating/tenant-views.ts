import type { TenantInfo } from '@gomq/protocol'
import { countsCost, isQuota, tenantOf } from '@gomq/protocol'
import { countOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { QueuedOfTopic } from '../../job-table/job-port.js'
import { tenantOfOrderName } from '../../records/message-key.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import { limitsOf } from '../tenants/tenant-scheduler.js'
import type { GroupNow } from './message-state.js'
import { MessageWaitReasons } from './message-wait-reasons.js'

/** A tenant of a group, as operators see it. */
export interface TenantView extends Omit<TenantInfo, 'oldestAt'> {
  /** The first of its queued messages; undefined: there are none. */
  readonly oldestOffset: number | undefined
}

/** Messages that wait: how many, and the first one. */
interface Queued {
  count: number
  first: number
}

/**
 * The tenants of a group that have messages, limits of their own, a pause or a used quota, in no order. Empty if the
 * group has no tenants. Reads the state while it is iterated.
 * @param only  the one tenant that is wanted, also if nothing is known about it
 * @param jobs  only for a queue. A backlog counts cancelled and removed jobs until their turn; these numbers do not
 */
export function* tenantViews(
  { tenantLimits }: Pick<CommittedState, 'tenantLimits'>,
  coordinator: GroupCoordinator,
  nowMs: number,
  only: string | undefined,
  jobs: readonly QueuedOfTopic[] | undefined,
): Generator<TenantView> {
  const settings = coordinator.settings.tenants
  const tenants = coordinator.messages.ready.tenantQueues?.tenants
  if (settings === undefined || tenants === undefined) return
  const own = tenantLimits.ownOf(coordinator.name)
  // For a queue all queued jobs; for another group only the messages that wait for their keys.
  const counted = new Map<string, Queued>()
  for (const [orderName, count, first] of jobs ? [] : coordinator.messages.locks.behindKeys()) {
    const name = tenantOfOrderName(settings, orderName)
    counted.set(name, add(counted.get(name), count, first))
  }
  for (const { topic, count, first } of jobs ?? []) {
    const name = tenantOf(settings.by, topic, null)
    counted.set(name, add(counted.get(name), count, first))
  }
  const paused = [...tenantLimits.pausesOf(coordinator.name)].flatMap(([name, untilMs]) =>
    untilMs > nowMs ? (name ?? []) : [],
  )
  const { rates } = coordinator
  const block = countsCost({ rate: coordinator.settings.rate }) ? coordinator.limits.blockingLimit : undefined
  const groupHeldMs = block?.reason === 'rate' ? block.untilMs : 0
  const showsUse = countsCost(settings) || (settings.rate !== undefined && isQuota(settings.rate))
  const spenders = only === undefined && showsUse ? rates.ofTenants.names() : []
  const names =
    only === undefined
      ? new Set([...tenants.names(), ...counted.keys(), ...own.keys(), ...paused, ...spenders])
      : [only]
  for (const name of names) {
    const tenant = tenants.get(name)
    let free: Queued | undefined
    for (const queue of [...(tenant?.queues ?? []), ...(tenant?.asleep ?? [])]) {
      if (queue.again) free = add(free, countOf(queue.again.toArray()), queue.again.min!)
      if (queue.backlog) free = add(free, queue.backlog.count, queue.backlog.from)
    }
    const all = jobs || free === undefined ? counted.get(name) : add(counted.get(name), free.count, free.first)
    const budget = rates.budgetOf(name, nowMs)
    const used = budget?.used ?? rates.startsOf(name, nowMs)
    const isIdle = all === undefined && !tenant?.inWork && !own.has(name) && !paused.includes(name) && !used
    if ((jobs || tenant === undefined) && isIdle && only === undefined) continue
    const ownMs = budget ? rates.ofTenants.nextMsOf(name, budget.rate, nowMs) : 0
    const nextMs = Math.ceil(Math.max(ownMs, all === undefined ? 0 : groupHeldMs))
    const limits = own.get(name)
    const { inWorkMax, rate, isPaused } = limitsOf(settings, limits)
    const pausedUntilMs = coordinator.pauses.untilMsOf(name)
    // Clients refuse an unknown reason, so a wait for the memory of a rate is listed as `rate`.
    const hold = (free && tenants.holdOf(tenant!)?.reason) ?? 'consumer'
    yield {
      name,
      inWork: tenant?.inWork ?? 0,
      queued: all?.count ?? 0,
      oldestOffset: all?.first,
      waitsFor: all === undefined ? null : free === undefined ? 'key' : hold === 'memory' ? 'rate' : hold,
      inWorkMax,
      rate: rate ?? null,
      isPaused,
      hasOwnLimits: limits !== undefined && (limits.inWorkMax !== null || limits.rate !== null),
      pausedUntil: pausedUntilMs > nowMs ? pausedUntilMs : null,
      ...(used !== undefined && { used }),
      ...(nextMs > Math.ceil(nowMs) && { heldUntil: nextMs }),
    }
  }
}

/** Adds `heldBy` to the views. It comes from the same reasons as the wait of a single job. */
export function withOutsideCauses(context: EngineContext, now: GroupNow, views: readonly TenantView[]): TenantView[] {
  const mayBeHeld = ({ waitsFor }: TenantView) => waitsFor === 'consumer' || waitsFor === 'key'
  const offsets = views.flatMap((view) => (mayBeHeld(view) ? view.oldestOffset! : []))
  const reasons = new MessageWaitReasons(context, now, offsets)
  return views.map((view) => {
    if (!mayBeHeld(view)) return view
    const traits = now.coordinator!.messages.jobs.traitsAt(view.oldestOffset!) ?? { tenant: view.name }
    const { reason, tenant } = reasons.causeOf(view.oldestOffset!, traits, false)
    const isOutside = reason === 'memory' || reason === 'disk' || (reason === 'rate' && tenant === undefined)
    return isOutside ? { ...view, heldBy: reason } : view
  })
}

/** Some offsets at which these tenants have messages: the first and the last that wait, and one in work. */
export function sampleOffsets(coordinator: GroupCoordinator, views: readonly TenantView[]): number[] {
  const queues = coordinator.messages.ready.tenantQueues
  const inWork = queues?.inWork.oneOfEach()
  return views.flatMap(({ name, oldestOffset }) => {
    const lasts = queues?.tenants.get(name)?.queues.map(({ backlog }) => backlog && backlog.to - 1) ?? []
    return [oldestOffset, inWork?.get(name), ...lasts].filter((offset) => offset !== undefined)
  })
}

/** A tenant as it looks if it has no messages. */
export function withoutMessages({ used, heldUntil, ...view }: TenantView): TenantView {
  return { ...view, inWork: 0, queued: 0, oldestOffset: undefined, waitsFor: null, pausedUntil: null }
}

function add(known: Queued | undefined, count: number, first: number): Queued {
  return { count: count + (known?.count ?? 0), first: Math.min(first, known?.first ?? first) }
}
