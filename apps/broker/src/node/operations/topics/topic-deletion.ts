import { baseOffsetOf, delayedTopicOf, GomqError, isOfQueue, nextOffsetOf, type Offset, topicOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { givenBy } from '../given-by.js'
import { type Handlers, StatusError } from '../handler.js'
import { withEffect } from '../plans/effect.js'
import { countRemoval } from '../plans/removal-count.js'
import { storedChange } from '../stored-change.js'

/** Bytes read at a time while looking for a message of a topic. */
const SEARCH_BYTES = 64 * 1024

/** Removes all stored messages of a topic. */
export function topicDeletion(broker: Broker): Handlers['deleteTopic'] {
  return async ({ topic, dryRun: isDry }, caller) => {
    const { requester, memory } = caller
    requester.manages(topic)
    if (isOfQueue(topic))
      throw new GomqError('INVALID_ARGUMENT', 'this topic belongs to a queue; remove its jobs, or delete the queue')
    if (!(await hasMessages(broker, topic))) {
      const forgets = !isDry && broker.listing.routing.liveTopics.get(topic) !== undefined
      if (forgets) await broker.command(({ liveTopics }) => liveTopics.forget((live) => live === topic))
      const nothing = `nothing is stored for the topic ${JSON.stringify(topic.slice(0, 80))}`
      throw new StatusError(404, 'INVALID_ARGUMENT', forgets ? `${nothing}; its last value is now forgotten` : nothing)
    }
    const {
      effect,
      bytes,
      spared: _,
      ...lost
    } = await countRemoval(broker, requester, { of: 'topic', name: topic }, 'lost')
    if (isDry) return withEffect({ topic, before: broker.highWatermark, deadBytes: bytes, ...lost }, effect, true)
    const { answer } = await storedChange(
      broker,
      memory,
      (before: number) => ({ answer: withEffect({ topic, before }, effect) }),
      ({ policies }, nowMs, reply) => policies.deleteTopic(topic, nowMs, givenBy(caller, reply)),
    )
    return answer
  }
}

/**
 * Whether the topic has a stored message that can still be delivered, now or after its delay. This includes messages
 * that only a consumer group still holds.
 */
async function hasMessages(broker: Broker, topic: string): Promise<boolean> {
  if (broker.listing.retainedOffsetOf(topic) !== undefined) return true
  const end = broker.highWatermark
  const filters = [topic, delayedTopicOf(topic)]
  const wants = (candidate: string) => filters.includes(candidate)
  const isHeld = (batch: Uint8Array) =>
    topicOf(batch) === topic ? !broker.listing.isDeleted(topic, batch) : isDelayed(broker, batch)
  for (let from = 0; from < end;) {
    // Retention may move the start of the log during this loop.
    const start = Math.max(from, broker.logStartOffset) as Offset
    const { batches, nextOffset } = await broker.read({ from: start, bytesMax: SEARCH_BYTES, wants, filters })
    if (batches.some(isHeld)) return true
    from = nextOffset
  }
  return false
}

/** Whether a message of the batch is still delayed. */
function isDelayed(broker: Broker, batch: Uint8Array): boolean {
  for (let offset: number = baseOffsetOf(batch); offset < nextOffsetOf(batch); offset++)
    if (broker.listing.delayedUntil(offset) !== undefined) return true
  return false
}
