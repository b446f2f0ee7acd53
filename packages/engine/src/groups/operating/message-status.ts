import { laneOf, type Offset, topicMatches } from '@gomq/protocol'
import { isWithin } from '../../collections/flat-ranges.js'
import type { JobPort } from '../../job-table/job-port.js'
import type { MessageKey } from '../../records/message-key.js'
import { topicsOf } from '../../state/groups/group-topics.js'
import { firstNewIn } from '../backlogs/first-new.js'
import { type GroupNow, messageState } from './message-state.js'
import { consumerOf, type MessageInWork, type MessageWaiting, retryOf } from './message-views.js'

interface BehindKey {
  /** The earlier message with the same key for which this one waits. */
  readonly waitsFor?: number
  /** The job waits for a running one with its `unique` name, or for a child that was redriven. */
  readonly waitsForJob?: 'name' | 'child'
}

/** The state of a message in a group. */
export type MessageStatus =
  /** The group began after the message, or was moved past it. */
  | { readonly state: 'passedOver' }
  /** The group has not reached the message yet. */
  | ({ readonly state: 'ahead' } & BehindKey)
  | ({ readonly state: 'inWork' } & Omit<MessageInWork, 'offset'>)
  /** The message has failed and waits for a retry. */
  | ({ readonly state: 'waiting' } & Omit<MessageWaiting, 'offset'>)
  /** A consumer has released the message, or was lost. The next free consumer gets it. */
  | ({ readonly state: 'returned' } & BehindKey)
  | { readonly state: 'dead' }
  /** A job whose dead letter was discarded. That does not change its end. */
  | { readonly state: 'dead'; readonly isDiscarded: true; readonly attempts: number; readonly atMs: number }
  /** The message or its job was cancelled, or a seek has dropped it unfinished. Null: the time is not known. */
  | { readonly state: 'cancelled'; readonly atMs: number | null }
  /** A policy has removed the message before the group delivered it. */
  | { readonly state: 'missed' }
  /** The message is done or cancelled. The group has had so many cancellations since that it cannot tell which. */
  | { readonly state: 'unknown' }
  | { readonly state: 'done' }

/**
 * The state of the message at `offset` in a group; undefined if its topic is not for the group.
 * @param key  of the message. If it is not known, a message that is done may seem to be ahead
 */
export function messageStatus(
  jobs: JobPort,
  now: GroupNow,
  topic: string,
  offset: Offset,
  key?: MessageKey,
): MessageStatus | undefined {
  const { state, group, coordinator, nowMs } = now
  const { missed, policies } = state
  if (group.dead.has(offset)) return { state: 'dead' }
  if (state.completions.has(offset) && laneOf(topic) === group.name) return { state: 'done' }
  const job = jobs.of(group.name).storedAt(offset)
  if (job?.stage === 'cancelled') return job.isMissed ? { state: 'missed' } : { state: 'cancelled', atMs: job.atMs }
  const barred = state.cancelled.of(group.name)
  const cancelled = () => {
    const note = group.failed.of(offset).findLast(({ isCancelled }) => isCancelled)
    return { state: 'cancelled', atMs: note?.atMs || null } as const
  }
  if (barred?.has(offset)) return cancelled()
  const locks = coordinator?.messages.locks
  const waitsFor =
    key === undefined ? undefined : (locks?.keyHolderOf(offset, offset) ?? locks?.blockerOf(topic, key, offset))
  const waitsForJob = job && locks?.otherJobOf(offset)
  const behindKey = waitsFor !== undefined ? { waitsFor } : waitsForJob && { waitsForJob }
  const unfinished = messageState(now, offset)
  if (unfinished?.state === 'inWork') {
    const sinceMs = unfinished.member?.heldFrom(offset, 1)[0]?.sinceMs ?? Math.max(0, coordinator?.inheritedMs ?? 0)
    return { state: 'inWork', sinceMs: sinceMs || nowMs, ...consumerOf(unfinished) }
  }
  if (unfinished?.state === 'waiting') return { state: 'waiting', ...retryOf(now, offset, unfinished) }
  if (unfinished !== undefined) return { state: 'returned', ...behindKey }
  const topics = topicsOf(group)
  const level = topics.levelOf(topic)
  if (level === -1) return undefined
  const isMissed = missed.get(group.name)?.spans.some(([filter, its, from, to]) => {
    if (its !== level || offset >= to || offset < topics.firstNewFrom(topic, from)) return false
    return policies.get(filter) === undefined ? topicMatches(filter, topic) : policies.for(topic)?.filter === filter
  })
  if (offset >= firstNewIn(state, group, coordinator)(topic, key))
    return isMissed && offset < policies.floorOf(topic) ? { state: 'missed' } : { state: 'ahead', ...behindKey }
  const hadOtherTopics = group.formerTopics.find(([to]) => offset < to)?.[1].every((each) => !topicMatches(each, topic))
  if (job?.stage === 'dead') return { state: 'dead', isDiscarded: true, attempts: job.attempt, atMs: job.atMs }
  if (group.cancelled.has(offset)) return cancelled()
  // A job runs although its group began after it.
  if (job?.stage === 'done') return { state: 'done' }
  if (hadOtherTopics || isWithin(group.skipped, offset)) return { state: 'passedOver' }
  if (isMissed && group.failed.of(offset).length === 0) return { state: 'missed' }
  const forgottenBelow = Math.max(group.cancelled.forgottenBelow, barred?.forgottenBelow ?? 0)
  return { state: offset < forgottenBelow ? 'unknown' : 'done' }
}
