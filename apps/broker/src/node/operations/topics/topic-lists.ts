import { performance } from 'node:perf_hooks'
import type { TopicInfo, TopicLevel } from '@gomq/api/internal'
import { DELAYED_PREFIX, type Offset } from '@gomq/protocol'
import { isOfQueue, RESULTS_PREFIX } from '@gomq/protocol/internal'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { answerPage, nameOf, onlyIf, smallestAbove } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { type FoundNames, PagedNames } from '../paged-names.js'
import type { Requester } from '../requester.js'
import { type Census, type Censuses, publishedTopicOf } from './topic-census.js'
import { withNumbers } from './topic-level-counts.js'

/** Time that one request spends on finding topics in old parts of the log. The next request continues there. */
const LEARNING_MS_MAX = 1000

/**
 * While levels are sorted, one of these characters is appended to each level's name. It marks whether the level is a
 * topic or has levels below it. No topic name contains NUL, and both characters sort before all others. So a level that
 * is both has its two entries next to each other.
 */
const [IS_TOPIC, HAS_LEVELS] = ['\0', '\u0001']

/** The list of topics, and the tree of their names. */
export function topicListHandlers(
  broker: Broker,
  censuses: Censuses,
): Pick<Handlers, 'listTopics' | 'listTopicLevels'> {
  const paged = new PagedNames(() => findTopics(broker))
  return {
    listTopics: ({ contains = '', after, limit }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfTopic, async () => {
        const part = contains.toLowerCase()
        const isVisible = visibleTo(requester)
        const topics = await paged.page(after, limit, (topic) => isVisible(topic) && topic.toLowerCase().includes(part))
        return topics.map((topic) => ({ topic, retainedOffset: broker.listing.retainedOffsetOf(topic) ?? null }))
      }),

    listTopicLevels: ({ under = '', numbers, after, limit }, { requester, hold }) =>
      answerPage(limit, hold, nameOf, async (countMax) => {
        const census = numbers ? await censuses.recent() : undefined
        const { names } = await findTopics(broker, census)
        const marked = markedLevels(onlyIf(names, visibleTo(requester)), under)
        const found = await smallestAbove(marked, after === undefined ? undefined : after + HAS_LEVELS, 2 * countMax)
        const levels = new Map<string, TopicLevel>()
        for (const each of found) {
          const name = each.slice(0, -1)
          const level = levels.get(name) ?? { name, topic: under + name, isTopic: false, hasLevels: false }
          levels.set(name, { ...level, [each.endsWith(IS_TOPIC) ? 'isTopic' : 'hasLevels']: true })
        }
        const first = [...levels.values()].slice(0, countMax)
        if (census === undefined) return first
        return new LongWork().finish(withNumbers(first, under, { broker, census, requester }))
      }),
  }
}

const cursorOfTopic = ({ topic }: TopicInfo): string => topic

function visibleTo(requester: Requester): (topic: string) => boolean {
  const { isAdministrator } = requester
  return (topic) => isAdministrator || requester.maySee(topic)
}

async function findTopics(broker: Broker, census?: Census): Promise<FoundNames> {
  const endMs = performance.now() + LEARNING_MS_MAX
  const work = new LongWork()
  await broker.learnTopics(
    () => performance.now() > endMs,
    async () => {
      if (work.isPauseDue) await work.pause()
    },
  )
  return { names: topicNames(broker, census), isComplete: performance.now() <= endMs }
}

function* topicNames(broker: Broker, census: Census | undefined): Generator<string | undefined> {
  const { listing } = broker
  // A topic whose messages count in the sums must be listed, even if they are delayed or only a group keeps them.
  for (const [topic, { messages }] of census?.topics ?? [])
    yield messages > 0 && !isInternal(publishedTopicOf(topic)) ? publishedTopicOf(topic) : undefined
  for (const [topic] of listing.retained()) yield topic
  const isGone = new Map<string, boolean>()
  for (const topic of broker.knownTopics()) {
    // The index keeps the name of a topic until its segments are removed, even if the topic was deleted. Deleting
    // creates a policy for exactly that topic, so only topics with their own policy are checked.
    const before = listing.policy(topic)?.before ?? 0
    if (before > 0 && !isGone.has(topic)) isGone.set(topic, !broker.knowsTopicFrom(topic, before as Offset))
    const isOwn = topic.startsWith(DELAYED_PREFIX) || isInternal(topic)
    yield isOwn || isGone.get(topic) === true ? undefined : topic
  }
}

/** Results and the jobs of queues are reached through their jobs, not as topics. */
function isInternal(topic: string): boolean {
  return topic.startsWith(RESULTS_PREFIX) || isOfQueue(topic)
}

function* markedLevels(topics: Iterable<string | undefined>, under: string): Generator<string | undefined> {
  for (const topic of topics) {
    if (topic?.startsWith(under) !== true) {
      yield undefined
      continue
    }
    const end = topic.indexOf('/', under.length)
    yield end < 0 ? topic.slice(under.length) + IS_TOPIC : topic.slice(under.length, end) + HAS_LEVELS
  }
}
