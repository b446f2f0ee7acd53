import type { TopicLevel, TopicNumbers } from '@gomq/api'
import { isFor, maySeeGroup, maySeeReader } from '@gomq/engine'
import { filtersOverlap } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Requester } from '../requester.js'
import { type Census, type CountedTopic, publishedTopicOf } from './topic-census.js'

/** Number of policies and of groups that an entry names. */
const NAMES_MAX = 5

type Sums = { -readonly [Name in keyof TopicNumbers]-?: TopicNumbers[Name] }

/** A group or a subscription. */
interface Reader {
  readonly group?: string
  readonly isDurable: boolean
  readonly filters: readonly string[]
  wants(topic: string): boolean
}

/**
 * Adds their numbers to levels below `under`. Only topics and readers that the requester may see are counted. Yields
 * often, so that the caller can let other work run.
 */
export function* withNumbers(
  levels: readonly TopicLevel[],
  under: string,
  { broker, census, requester }: { readonly broker: Broker; readonly census: Census; readonly requester: Requester },
): Generator<void, TopicLevel[]> {
  const isVisible = requester.topicTest()
  const none = (): Sums => ({
    topics: 0,
    messages: 0,
    isExact: census.isComplete,
    bytes: 0,
    perMinute: 0,
    lastAt: null,
    policies: [],
    unlimitedTopics: 0,
    readers: 0,
    consumers: 0,
    groups: [],
  })
  const byName = new Map(levels.map((level) => [level.name, { level, own: none(), below: none() }]))

  let step = 0
  for (const [stored, counted] of census.topics) {
    if (++step % 64 === 0) yield
    const topic = publishedTopicOf(stored)
    if (!topic.startsWith(under)) continue
    const end = topic.indexOf('/', under.length)
    const sums = byName.get(topic.slice(under.length, end < 0 ? undefined : end))?.[end < 0 ? 'own' : 'below']
    if (sums === undefined || !isVisible(topic)) continue
    for (const { bytes } of counted.shares) sums.bytes += bytes
    if (topic !== stored) continue
    addTopic(sums, counted)
    const { keeper } = counted.keeping
    if (keeper.kind !== 'policy') sums.unlimitedTopics++
    else if (isNew(sums.policies, keeper.name) && requester.maySee(keeper.name))
      sums.policies = [...sums.policies, keeper.name]
  }

  const depth = under.split('/').length - 1
  for (const reader of readersOf(broker, requester)) {
    yield
    if (reader === undefined) continue
    const filters = reader.filters.filter((filter) => filtersOverlap(filter, `${under}#`) || under === '')
    const names = new Set(filters.map((filter) => filter.split('/')[depth] ?? '#'))
    for (const name of names.has('#') || names.has('+') ? byName.keys() : names) {
      const found = byName.get(name)
      if (found === undefined) continue
      const { topic } = found.level
      if (found.level.isTopic && reader.wants(topic)) addReader(found.own, reader)
      if (filters.some((filter) => filtersOverlap(filter, `${topic}/+/#`))) addReader(found.below, reader)
      if (filters.length > 1) yield
    }
  }
  return [...byName.values()].map(({ level, own, below }) => ({
    ...level,
    ...(level.isTopic && { own }),
    ...(level.hasLevels && { below }),
  }))
}

/** The readers that the explanation of a topic visits, and undefined for each that the requester may not see. */
function* readersOf({ listing }: Broker, requester: Requester): Generator<Reader | undefined> {
  for (const group of listing.groupNames()) {
    const { filters, deadLetterTopic } = listing.settingsOf(group)!
    const wants = (topic: string) => topic !== deadLetterTopic && isFor(topic, filters)
    yield maySeeGroup(requester, filters) ? { group, isDurable: true, filters, wants } : undefined
  }
  for (const owner of listing.routing.subscriptions()) {
    const { name, filters, readable, wants } = owner
    yield maySeeReader(requester, { filters, owner })
      ? { isDurable: name !== null, filters: readable, wants }
      : undefined
  }
}

function addTopic(sums: Sums, { messages, isExact, perMinute, lastMs }: CountedTopic): void {
  sums.topics++
  sums.messages += messages
  sums.isExact &&= isExact
  sums.perMinute += perMinute
  if (lastMs > (sums.lastAt ?? 0)) sums.lastAt = lastMs
}

function addReader(sums: Sums, { group, isDurable }: Reader): void {
  sums.readers++
  if (isDurable) sums.consumers++
  if (group !== undefined && isNew(sums.groups, group)) sums.groups = [...sums.groups, group]
}

/** Whether the list lacks the name, and has space for it. */
function isNew(names: readonly string[], name: string): boolean {
  return names.length < NAMES_MAX && !names.includes(name)
}
