import { topicOf, topicOfDelayed } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { jobIdAt } from '../jobs/job-address.js'
import { StoredBatches } from './stored-batches.js'

/** Number of messages that are looked at. Each may cost a read, since only its batch has its topic. */
const MESSAGES_MAX = 100

/** Lists the delayed messages that are due first. */
export function nextDelayed(broker: Broker): Handlers['getNextDelayed'] {
  return async (_input, { requester }) => {
    const { listing } = broker
    const batches = new StoredBatches(broker)
    const items: { topic: string; offset: number; deliverAt: number }[] = []
    for (const offset of listing.nextDelayed(MESSAGES_MAX)) {
      const batch = await batches.storedAt(offset)
      const deliverAt = listing.delayedUntil(offset)
      if (batch === undefined || deliverAt === undefined) continue
      const topic = listing.topicAt(offset, topicOfDelayed(topicOf(batch)))
      if (requester.mayRead(topic) && !listing.isDeleted(topic, batch))
        items.push({ topic, offset, deliverAt, ...jobIdAt(broker, offset) })
    }
    return { items }
  }
}
