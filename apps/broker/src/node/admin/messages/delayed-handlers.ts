import { baseOffsetOf, delayedTopicOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { DelayedInfo } from '@gomq/protocol/api/internal'
import type { Broker } from '../../../broker.js'
import { givenBy } from '../given-by.js'
import type { Handlers } from '../handler.js'
import { answerPage, placeOfOffset } from '../listing-page.js'
import { storedChange } from '../stored-change.js'
import { jobIdAt } from './job-address.js'

/** Bytes of one read: many small messages. */
const READ_BYTES = 256 * 1024

/** The operations on delayed messages. Each needs the right to publish to the topic. */
export function delayedHandlers(broker: Broker): Pick<Handlers, 'listDelayed' | 'cancelDelayed' | 'deliverDelayed'> {
  const settle =
    (isCancelled: boolean): Handlers['cancelDelayed'] =>
    async ({ topic, offset }, caller) => {
      const { requester, memory } = caller
      requester.publishes(topic)
      const { answer } = await storedChange(
        broker,
        memory,
        (count: number) => ({ answer: { count } }),
        ({ delayed }, nowMs, reply) => delayed.settle(topic, [offset], isCancelled, givenBy(caller, reply), nowMs),
      )
      return answer
    }
  return {
    listDelayed: ({ topic, after = -1, limit }, { requester, hold }) => {
      requester.publishes(topic)
      return answerPage(limit, hold, placeOfOffset, (countMax) =>
        find(broker, delayedTopicOf(topic), after + 1, countMax),
      )
    },
    cancelDelayed: settle(true),
    deliverDelayed: settle(false),
  }
}

/** Up to `countMax` delayed messages of a topic that still wait, from offset `from` on. */
async function find(broker: Broker, topic: string, from: number, countMax: number) {
  const found: DelayedInfo[] = []
  const wants = (name: string) => name === topic
  for (let at = Math.max(from, broker.logStartOffset); at < broker.highWatermark && found.length < countMax; ) {
    const read = await broker.read({ from: at as Offset, bytesMax: READ_BYTES, wants, filters: [topic] })
    for (const batch of read.batches)
      for (let offset = Math.max(at, baseOffsetOf(batch)); offset < nextOffsetOf(batch); offset++) {
        const deliverAt = broker.listing.delayedUntil(offset)
        if (deliverAt !== undefined && found.length < countMax)
          found.push({ offset, deliverAt, ...jobIdAt(broker, offset) })
      }
    at = read.nextOffset
  }
  return found
}
