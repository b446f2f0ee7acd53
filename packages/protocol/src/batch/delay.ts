import { GomqError } from '../errors.js'
import { validateTopicName } from '../topics/topic-name.js'
import { Attribute, attributesOf, delayOf } from './header.js'

/** Prefix of the topics in which delayed messages wait. Clients cannot subscribe to them. */
export const DELAYED_PREFIX = '$delayed/'

/** The longest delay, in ms: ten years. A longer one is probably in the wrong unit. */
export const DELAY_MS_MAX: number = 3653 * 24 * 60 * 60 * 1000

/**
 * The `delay` of a batch has two meanings. Below this number, it counts ms from the append. From this number on, it is
 * a time in ms since 1970. The two cannot be confused: as a time this number is in the past (September 2001), and as a
 * duration it is above {@link DELAY_MS_MAX}.
 */
export const DELIVER_AT_MIN = 1e12

/** Whether the messages of a batch are delayed. */
export function isDelayed(batch: Uint8Array): boolean {
  return (attributesOf(batch) & Attribute.DELAYED) !== 0
}

/** The topic in which delayed messages for `topic` wait. */
export function delayedTopicOf(topic: string): string {
  return DELAYED_PREFIX + topic
}

/** The reverse of {@link delayedTopicOf}: the topic to which the messages are published when they are due. */
export function topicOfDelayed(delayedTopic: string): string {
  return delayedTopic.slice(DELAYED_PREFIX.length)
}

/**
 * When the messages of a delayed batch are due, ms since 1970.
 * @param nowMs  when the leader accepts the batch
 */
export function dueMsOf(batch: Uint8Array, nowMs: number): number {
  return endOfDelay(delayOf(batch), nowMs)
}

/** Like {@link dueMsOf}, for the `delay` itself. */
export function endOfDelay(delay: number, nowMs: number): number {
  return delay < DELIVER_AT_MIN ? nowMs + delay : delay
}

/**
 * Checks the topic of a delayed batch.
 * @throws GomqError INVALID_TOPIC, MALFORMED_BATCH
 */
export function checkDelayedTopic(topic: string): void {
  if (!topic.startsWith(DELAYED_PREFIX))
    throw new GomqError('MALFORMED_BATCH', `a delayed batch has a topic that does not begin with '${DELAYED_PREFIX}'`)
  validateTopicName(topicOfDelayed(topic))
}
