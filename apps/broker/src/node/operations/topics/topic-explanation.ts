import type { TopicExplanation } from '@gomq/api'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { LongWork } from '../long-work.js'
import { messageJson, withShortValue } from '../messages/message-json.js'
import { storedRecords } from '../messages/stored-records.js'
import type { Requester } from '../requester.js'
import { LiveTopicView } from './live-topic-view.js'
import { policyJson } from './policy-handlers.js'
import { ReaderSearch } from './reader-search.js'
import { retainedBatchOf } from './retained-values.js'

/** Characters of the retained value. */
const VALUE_LENGTH_MAX = 200

/** The operation that says who sends and gets the messages of a topic, and what becomes of them. */
export function topicExplanation(broker: Broker): Handlers['explainTopic'] {
  return async ({ topic, top }, { requester, hold }) => {
    const isLimited = !requester.isMonitor
    const seesStorage = !isLimited || requester.maySee(topic) || requester.mayPublish(topic)
    const routing = broker.listing.routing
    const { isDiskFull } = routing
    const liveTopics = new LiveTopicView(broker, requester)
    const nearTopics = await new LongWork().finish(liveTopics.near(topic, top))
    hold(JSON.stringify(nearTopics).length)
    return {
      topic,
      ...(await new ReaderSearch(broker, { requester, hold }, topic, top).run()),
      isLimited,
      ...(seesStorage && {
        storedQos: isDiskFull || topic.startsWith('$') ? [] : routing.storesQos0(topic) ? [0, 1, 2] : [1, 2],
      }),
      isDiskFull,
      ...policyOf(broker, requester, topic),
      ...(await retainedOf(broker, requester, topic)),
      ...(requester.mayRead(topic) && { live: liveTopics.get(topic) ?? null }),
      nearTopics,
    }
  }
}

function policyOf({ listing }: Broker, requester: Requester, topic: string): Pick<TopicExplanation, 'policy'> {
  const filter = listing.routing.policyFilterOf(topic)
  if (!requester.maySee(filter ?? topic)) return {}
  return { policy: filter === undefined ? null : policyJson(listing.policy(filter)!, requester) }
}

async function retainedOf(
  broker: Broker,
  requester: Requester,
  topic: string,
): Promise<Pick<TopicExplanation, 'retained'>> {
  const batch = await retainedBatchOf(broker, requester, topic)
  if (!batch) return batch === null ? { retained: null } : {}
  return { retained: withShortValue(messageJson(batch, storedRecords(batch), 0), VALUE_LENGTH_MAX) }
}
