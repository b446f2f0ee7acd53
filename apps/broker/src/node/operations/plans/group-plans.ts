import { isDeepStrictEqual } from 'node:util'
import type { Backlog, Consequence, PurgeResult } from '@gomq/api'
import { type GroupView, JobEffect } from '@gomq/engine'
import { type GroupSettings, isJobEnd, isOfQueue, JOB_STATES, type Offset, queueOf, topicMatches } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { groupBacklog } from '../groups/group-json.js'
import { countsOf, openCountOf } from '../jobs/queue-handlers.js'
import { LagCounter } from '../lag-counter.js'
import { LongWork } from '../long-work.js'
import type { Requester } from '../requester.js'
import { countAckedRemovals } from './acked-removals.js'
import { jobConsequences, NAMED_MAX, nothing, ofGroup } from './effect.js'
import { countRemoval } from './removal-count.js'

type PurgeCount = Required<Omit<PurgeResult, 'name' | 'dryRun'>>

/** What a purge of a group takes. */
export async function countPurge(broker: Broker, requester: Requester, view: GroupView): Promise<PurgeCount> {
  const { effect, ...counts } = await countUnfinished(broker, requester, view)
  return { ...counts, effect: [...effect, ...(await countReleased(broker, requester, view, broker.highWatermark))] }
}

/** What a seek skips and delivers. @param backlog  what the group has to read from `position` on */
export async function countSeek(
  broker: Broker,
  requester: Requester,
  view: GroupView,
  position: Offset,
  backlog: Backlog,
): Promise<Consequence[]> {
  const { name } = view
  const { isBack } = await broker.command(({ groups }) => groups.planSeek(name, position))
  const { effect } = await countRemoval(broker, requester, { of: 'group', name, before: position, isBack }, 'skipped')
  const dead = broker.listing.deadCountFrom(name, position)
  return [
    ...effect,
    ...(isBack ? [] : await countReleased(broker, requester, view, position)),
    { fate: 'removed', noun: 'dead letter', count: dead, ...ofGroup(name), reason: 'their messages start over' },
    isBack && backlog.lag === 0
      ? nothing('delivered', 'the messages of its topics from there on have been removed, or there were none')
      : deliveryOf(name, backlog),
  ]
}

/** What policies remove once a group has moved forward. @param position  undefined: the group is deleted */
async function countReleased(broker: Broker, requester: Requester, { name, settings }: GroupView, position?: number) {
  const { filters } = settings
  const change = { group: name, ...(position !== undefined && { added: { filters, position } }) }
  return isOfQueue(name) ? [] : await countAckedRemovals(broker, requester, filters, change)
}

async function countUnfinished(broker: Broker, requester: Requester, view: GroupView): Promise<PurgeCount> {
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
  const { effect } = await countUnfinished(broker, requester, view)
  if (!isOfQueue(group))
    return [
      ...effect,
      { fate: 'removed', noun: 'dead letter', count: view.dead, ...ofGroup(group) },
      ...(await countReleased(broker, requester, view)),
    ]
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
  const position = replays
    ? from
    : Math.min(broker.highWatermark, broker.listing.group(name)?.position ?? Number.POSITIVE_INFINITY)
  return [...effect, ...(await countAckedRemovals(broker, requester, added, { added: { filters: added, position } }))]
}

/** The consequence of a backlog that a group is given. */
function deliveryOf(name: string, { lag, isLagExact }: Backlog): Consequence {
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
