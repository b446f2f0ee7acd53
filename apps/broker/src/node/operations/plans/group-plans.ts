import { isDeepStrictEqual } from 'node:util'
import type { Backlog, Consequence, PurgeResult } from '@gomq/api'
import { type GroupView, JobEffect } from '@gomq/engine'
import { type GroupSettings, isJobEnd, isOfQueue, JOB_STATES, type Offset, queueOf, topicMatches } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { groupBacklog } from '../groups/group-json.js'
import { firstStoredOf } from '../groups/group-start.js'
import { countsOf, openCountOf } from '../jobs/queue-handlers.js'
import { LagCounter } from '../lag-counter.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { ackedRemovals } from './acked-removals.js'
import { jobConsequences, NAMED_MAX, ofGroup } from './effect.js'
import { countRemoval } from './removal-count.js'

/** What a purge of a group takes. */
export async function countPurge(
  broker: Broker,
  requester: Requester,
  view: GroupView,
): Promise<Required<Omit<PurgeResult, 'name' | 'dryRun'>>> {
  const { name: group } = view
  const queue = queueOf(group) ?? null
  const result = (count: number, running: number, isExact: boolean, effect: readonly Consequence[]) => ({
    ...{ purged: count, isExact, effect },
    unfinished: count === 0 ? [] : [{ group, queue, count, running }],
  })
  if (queue !== null) {
    const counts = await countsOf(broker, requester, { group })
    const parents = new JobEffect(requester, true)
    await new LongWork().finish(broker.listing.endJobsOf(group, parents))
    const open = JOB_STATES.filter((state) => !isJobEnd(state))
    const cancelled = open.map((state) => ({ fate: 'cancelled' as const, group, state, count: counts[state] }))
    return result(openCountOf(counts), counts.inWork, true, jobConsequences([...cancelled, ...parents.consequences]))
  }
  const { unfinished, isExact, effect } = await countRemoval(broker, requester, { of: 'group', name: group }, 'skipped')
  if (isExact) return result(unfinished[0]?.count ?? 0, unfinished[0]?.running ?? 0, true, effect)
  // The index of the log counts faster, but may include messages that were cancelled.
  const { lag } = await groupBacklog(view, new LagCounter(broker))
  const count = lag + view.waiting + view.inWork + (view.unpublishedJobs ?? 0)
  return result(count, broker.listing.runningIn(group), false, [
    { ...effect[0]!, count, bound: 'up to' },
    ...effect.slice(1),
  ])
}

/** What goes with a group, or with a queue. */
export async function countDeletion(broker: Broker, requester: Requester, view: GroupView): Promise<Consequence[]> {
  const { name: group } = view
  const { effect } = await countPurge(broker, requester, view)
  if (!isOfQueue(group))
    return [...effect, { fate: 'removed', noun: 'dead letter', count: view.dead, ...ofGroup(group) }]
  const counts = await countsOf(broker, requester, { group })
  const ended = JOB_STATES.filter(isJobEnd).map((state) => ({
    fate: 'removed' as const,
    group,
    state,
    count: counts[state],
  }))
  const { count, names } = broker.listing.schedulesOfQueue(group)
  return [
    ...effect.map((each) => (each.fate === 'cancelled' ? { ...each, fate: 'removed' as const } : each)),
    ...jobConsequences(ended),
    { fate: 'removed', noun: 'schedule', count, names: names.take(NAMED_MAX).toArray() },
  ]
}

/**
 * What new settings do to a group: its topics come and go, it gets another owner, or expires, and `keep` drops more.
 * @param from  where new topics begin; undefined: at the end of the log
 */
export async function countNewSettings(
  broker: Broker,
  requester: Requester,
  name: string,
  settings: GroupSettings,
  from: Offset | undefined,
): Promise<Consequence[]> {
  const old = broker.listing.settingsOf(name)
  const effect = isOfQueue(name) ? [] : await countNewTopics(broker, requester, name, settings.filters, from)
  if (old === undefined) return effect
  const { owner, idleExpirySec, keep } = settings
  if (owner !== old.owner) {
    const users = { noun: 'user', count: 0, bound: 'at least' } as const
    const reason = `the owner changes from ${old.owner ?? 'none'} to ${owner ?? 'none'}`
    if (old.owner !== undefined) effect.push({ fate: 'allowed', ...users, reason })
    if (owner !== undefined) effect.push({ fate: 'denied', ...users, reason })
  }
  const view = broker.listing.group(name)
  if (
    idleExpirySec > 0 &&
    idleExpirySec < (old.idleExpirySec || Number.POSITIVE_INFINITY) &&
    view?.members.length === 0
  ) {
    const reason = `the group is deleted after ${idleExpirySec} s without a consumer`
    effect.push(...(await countDeletion(broker, requester, view)).map((each) => ({ reason, ...each })))
  }
  return isDeepStrictEqual(old.keep, keep) ? effect : [...effect, ...(await countSurplus(broker, name, keep))]
}

async function countNewTopics(
  broker: Broker,
  requester: Requester,
  name: string,
  filters: readonly string[],
  from: Offset | undefined,
): Promise<Consequence[]> {
  const old = broker.listing.filtersOf(name)
  const added = filters.filter((filter) => !old?.includes(filter))
  const effect: Consequence[] = []
  if (old?.some((had) => !filters.includes(had)))
    effect.push(...(await countRemoval(broker, requester, { of: 'filters', name, filters }, 'skipped')).effect)
  // An existing group reads the stored messages of a new topic only from the start of the log.
  const replays = from !== undefined && (old === undefined || from <= broker.logStartOffset)
  if (replays && added.length > 0) {
    const wants = (topic: string) => added.some((filter) => topicMatches(filter, topic))
    const places = [{ position: from, filters: added, wants }]
    effect.push(deliveryOf(name, await new LagCounter(broker).backlogOf(places, broker.highWatermark - from)))
  }
  // A policy that waits for acknowledgements removes nothing until its topics have a reader.
  const removals = replays && from <= broker.logStartOffset ? [] : ackedRemovals(broker, requester, added)
  if (removals.length > 0 && (await firstStoredOf(broker, added)) !== null) effect.push(...removals)
  return effect
}

/** The consequence of a backlog that a group is given. */
export function deliveryOf(name: string, { lag, isLagExact }: Backlog): Consequence {
  return { fate: 'delivered', noun: 'message', count: lag, ...(!isLagExact && { bound: 'up to' }), ...ofGroup(name) }
}

async function countSurplus(broker: Broker, name: string, keep: GroupSettings['keep']): Promise<Consequence[]> {
  const deadMs = keep?.dead?.ms
  const oldBefore = deadMs === undefined ? 0 : await broker.offsetForTime(Math.max(0, broker.nowMs() - deadMs))
  const { dead, ended } = await new LongWork().finish(broker.listing.surplusOf(name, keep, oldBefore))
  const removed = { fate: 'removed', ...ofGroup(name) } as const
  return [
    { ...removed, ...deadOf(name), count: dead },
    { ...removed, noun: 'job', state: 'finished', count: ended },
  ]
}

/** What the dead messages of a group are called. */
export function deadOf(group: string): Pick<Consequence, 'noun' | 'state'> {
  return isOfQueue(group) ? { noun: 'job', state: 'dead' } : { noun: 'dead letter' }
}
