import { performance } from 'node:perf_hooks'
import type { TopicInfo, TopicLevel } from '@gomq/api'
import { DELAYED_PREFIX, isOfQueue, RESULTS_PREFIX } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Handlers } from '../handler.js'
import { answerPage, nameOf, onlyIf, SmallestNames, smallestAbove } from '../listing-page.js'
import { LongWork } from '../long-work.js'
import { type FoundNames, PagedNames } from '../paged-names.js'
import { LiveTopicView } from './live-topic-view.js'
import { withRetained } from './retained-values.js'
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

/** Number of unwanted topics that are passed over in one step. */
const SKIPPED_AT_ONCE = 64

type TopicTest = (topic: string) => boolean

/** The topics that a list still needs. It is asked before all other checks, so it should be quick. */
interface TopicSearch {
  readonly wants: TopicTest
  /** Whether it may want a topic with this prefix, which ends with a slash. */
  readonly wantsBelow?: (prefix: string) => boolean
}

/** An order of names, as keys that are sorted by code units. */
interface NameOrder {
  keyOf(name: string): string
  nameOf(key: string): string
}

const PLAIN_ORDER: NameOrder = { keyOf: (name) => name, nameOf: (key) => key }

const lengthOf = (text: string): string => String.fromCharCode(text.length)

/** `cam2` comes before `cam10`: each number gets its length before it, and its count of leading zeros behind it. */
const NATURAL_ORDER: NameOrder = {
  keyOf: (name) => name.replace(/(0*)(\d+)/g, (_, zeros, digits) => `0${lengthOf(digits)}${digits}:${lengthOf(zeros)}`),
  nameOf: (key) => key.replace(/0.(\d+):(.)/gs, (_, digits, zeros) => '0'.repeat(zeros.charCodeAt(0)) + digits),
}

/** The lists of topics, and the tree of their names. */
export function topicListHandlers(
  broker: Broker,
  censuses: Censuses,
): Pick<Handlers, 'listTopics' | 'listTopicLevels' | 'listClientTopics'> {
  const paged = new PagedNames(() => findTopics(broker))
  return {
    listTopics: ({ contains = '', after, limit }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfTopic, async () => {
        const part = contains.toLowerCase()
        const isVisible = requester.topicTest()
        const topics = await paged.page(after, limit, (topic) => isVisible(topic) && topic.toLowerCase().includes(part))
        return topics.map((topic) => ({ topic, retainedOffset: broker.listing.retainedOffsetOf(topic) ?? null }))
      }),

    listClientTopics: ({ clientId, after, limit }, { requester, hold }) =>
      answerPage(limit, hold, cursorOfTopic, async (countMax) => {
        const liveTopics = new LiveTopicView(broker, requester)
        const own = onlyIf(liveTopics.names(), (topic) => liveTopics.hasPublisher(topic, clientId))
        const { keyOf, nameOf } = NATURAL_ORDER
        const found = await smallestAbove(keysOf(own), after && keyOf(after), countMax)
        return found.flatMap((key) => liveTopics.get(nameOf(key)) ?? [])
      }),

    listTopicLevels: ({ under = '', prefix = '', numbers, live, after, limit }, { requester, hold }) =>
      answerPage(limit, hold, nameOf, async (countMax) => {
        const census = numbers ? await censuses.recent() : undefined
        const order = live ? NATURAL_ORDER : PLAIN_ORDER
        const above = after === undefined ? undefined : order.keyOf(after) + HAS_LEVELS
        const smallest = new SmallestNames(above, 2 * countMax)
        const search = levelSearch(smallest, under, prefix, order)
        const { names } = await findTopics(broker, census, search)
        const liveTopics = live ? new LiveTopicView(broker, requester) : undefined
        const topics = [onlyIf(names, requester.topicTest()), onlyIf(liveTopics?.names() ?? [], search.wants)]
        const found = await smallest.among(
          Iterator.concat(...topics).map((topic) => (topic === undefined ? topic : markedLevel(topic, under, order))),
        )
        const levels = new Map<string, TopicLevel>()
        for (const each of found) {
          const name = order.nameOf(each.slice(0, -1))
          const level = levels.get(name) ?? { name, topic: under + name, isTopic: false, hasLevels: false }
          levels.set(name, { ...level, [each.endsWith(IS_TOPIC) ? 'isTopic' : 'hasLevels']: true })
        }
        const first = [...levels.values()].slice(0, countMax)
        const work = new LongWork()
        const counted = census ? await work.finish(withNumbers(first, under, { broker, census, requester })) : first
        if (liveTopics === undefined) return counted
        return withRetained(await work.finish(liveTopics.addTo(counted, under)), broker, requester)
      }),
  }
}

const cursorOfTopic = ({ topic }: Pick<TopicInfo, 'topic'>): string => topic

async function findTopics(
  broker: Broker,
  census?: Census,
  search: TopicSearch = { wants: () => true },
): Promise<FoundNames> {
  const endMs = performance.now() + LEARNING_MS_MAX
  const work = new LongWork()
  await broker.learnTopics(
    () => performance.now() > endMs,
    async () => {
      if (work.isPauseDue) await work.pause()
    },
  )
  return { names: topicNames(broker, census, search), isComplete: performance.now() <= endMs }
}

function* topicNames(
  broker: Broker,
  census: Census | undefined,
  { wants, wantsBelow }: TopicSearch,
): Generator<string | undefined> {
  const { listing } = broker
  // A topic whose messages count in the sums must be listed, even if they are delayed or only a group keeps them.
  for (const [stored, { messages }] of census?.topics ?? []) {
    const topic = publishedTopicOf(stored)
    yield messages > 0 && wants(topic) && !isInternal(topic) ? topic : undefined
  }
  for (const [topic] of listing.retained(wantsBelow)) yield wants(topic) ? topic : undefined
  const isGone = new Map<string, boolean>()
  let skipped = 0
  for (const topic of broker.knownTopics()) {
    if (!wants(topic)) {
      if (++skipped % SKIPPED_AT_ONCE === 0) yield undefined
      continue
    }
    // The index keeps the name of a topic until its segments are removed, even if the topic was deleted.
    const before = listing.ownFloorOf(topic)
    if (before > 0 && !isGone.has(topic)) isGone.set(topic, !broker.knowsTopicFrom(topic, before))
    const isOwn = topic.startsWith(DELAYED_PREFIX) || isInternal(topic)
    yield isOwn || isGone.get(topic) === true ? undefined : topic
  }
}

/** Results and the jobs of queues are reached through their jobs, not as topics. */
function isInternal(topic: string): boolean {
  return topic.startsWith(RESULTS_PREFIX) || isOfQueue(topic)
}

/** Wants the topics that could add a level to the page. */
function levelSearch(smallest: SmallestNames, under: string, prefix: string, order: NameOrder): TopicSearch {
  const start = under + prefix
  /** The last level that had nothing to add, up to its slash. Neighbouring topics often share it. */
  let passed: string | undefined
  const wants = (topic: string) => {
    if (!topic.startsWith(start) || (passed !== undefined && topic.startsWith(passed))) return false
    if (smallest.wants(markedLevel(topic, under, order))) return true
    const end = topic.indexOf('/', under.length)
    if (end >= 0) passed = topic.slice(0, end + 1)
    return false
  }
  return { wants, wantsBelow: (above) => start.startsWith(above) || wants(above) }
}

function markedLevel(topic: string, under: string, { keyOf }: NameOrder): string {
  const end = topic.indexOf('/', under.length)
  return end < 0 ? keyOf(topic.slice(under.length)) + IS_TOPIC : keyOf(topic.slice(under.length, end)) + HAS_LEVELS
}

function* keysOf(names: Iterable<string | undefined>): Generator<string | undefined> {
  for (const name of names) yield name && NATURAL_ORDER.keyOf(name)
}
