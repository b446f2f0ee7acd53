import { type Offset, topicMatches } from '@gomq/protocol'
import { isWithin } from '../../flat-ranges.js'
import type { CommittedState } from '../../state/committed-state.js'
import { type Group, UNKNOWN_TIME } from '../../state/groups/groups.js'
import { firstNewIn } from '../backlogs/first-new.js'
import { GroupTopics } from '../group-topics.js'
import type { GroupWork } from '../group-work.js'
import type { MessageKey } from '../messages/message-key.js'
import { type MessageInWork, type MessageWaiting, messagesInWork, messagesWaiting } from './message-views.js'

interface BehindKey {
  /** The earlier message with the same key for which this one waits. */
  readonly waitsFor?: number
}

/** The state of a message in a group. */
export type MessageStanding =
  /** The group began after the message, or was moved past it. */
  | { readonly state: 'passedOver' }
  /** The group has not reached the message yet. */
  | ({ readonly state: 'ahead' } & BehindKey)
  | ({ readonly state: 'inWork' } & Omit<MessageInWork, 'offset'>)
  /** The message has failed and waits for a retry. */
  | ({ readonly state: 'waiting' } & Omit<MessageWaiting, 'offset'>)
  /** A consumer has given the message back, or was lost. The next free consumer gets it. */
  | ({ readonly state: 'returned' } & BehindKey)
  | { readonly state: 'dead' }
  /** An operator has cancelled the message, or a seek has dropped it unfinished. Then the time is null. */
  | { readonly state: 'cancelled'; readonly atMs: number | null }
  /** A policy has removed the message before the group delivered it. */
  | { readonly state: 'missed' }
  | { readonly state: 'done' }

/**
 * The state of the message at `offset` in a group; undefined if its topic is not for the group.
 * @param work  undefined: this leader has not created it yet
 * @param key   of the message. If it is not known, a message that is done may seem to be ahead
 */
export function messageStanding(
  state: Pick<CommittedState, 'missed' | 'policies' | 'cancelled' | 'backlogs'>,
  group: Group,
  work: GroupWork | undefined,
  topic: string,
  offset: Offset,
  key?: MessageKey,
): MessageStanding | undefined {
  const { missed, policies, cancelled } = state
  if (group.dead.has(offset)) return { state: 'dead' }
  if (cancelled.of(group.name)?.has(offset))
    return {
      state: 'cancelled',
      atMs: group.failed.of(offset).findLast(({ isCancelled }) => isCancelled)?.atMs ?? null,
    }
  const waitsFor = key === undefined ? undefined : work?.messages.blockerOf(topic, key, offset)
  const behindKey = waitsFor !== undefined && { waitsFor }
  const [inWork] = messagesInWork(work, offset, 1)
  if (inWork?.offset === offset) return { state: 'inWork', ...inWork }
  const [waiting] = messagesWaiting(group, work, offset, 1)
  if (waiting?.offset === offset) return { state: 'waiting', ...waiting }
  if (group.open.has(offset) || group.waiting.has(offset) || work?.messages.isUnrecorded(offset))
    return { state: 'returned', ...behindKey }
  const topics = new GroupTopics(group)
  const level = topics.levelOf(topic)
  if (level === -1) return undefined
  const isMissed = missed.get(group.name)?.spans.some(([filter, its, from, to]) => {
    if (its !== level || offset >= to || offset < topics.firstNewFrom(topic, from)) return false
    return policies.get(filter) === undefined ? topicMatches(filter, topic) : policies.for(topic)?.filter === filter
  })
  if (offset >= firstNewIn(state, group, work)(topic, key))
    return isMissed && offset < policies.floorOf(topic) ? { state: 'missed' } : { state: 'ahead', ...behindKey }
  const hadOtherTopics = group.formerTopics.find(([to]) => offset < to)?.[1].every((each) => !topicMatches(each, topic))
  if (hadOtherTopics || isWithin(group.skipped, offset)) return { state: 'passedOver' }
  const last = group.failed.of(offset).at(-1)
  if (isMissed && last === undefined) return { state: 'missed' }
  return last?.isCancelled
    ? { state: 'cancelled', atMs: last.atMs === UNKNOWN_TIME ? null : last.atMs }
    : { state: 'done' }
}
