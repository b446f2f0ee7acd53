import { GROUP_PRIORITY_MAX, isOfQueue, shortTopicOf, topicMatches } from '@gomq/protocol'
import { GROUP_AWAY_KEYS_MS, GROUP_TOPIC_AWAY_MS } from '../../limits.js'
import type { Group } from './groups.js'
import { floorOf, formerFilters, highestFloor, priorityLevels } from './topic-periods.js'

/** Number of topics whose level is cached. */
const REMEMBERED_MAX = 1024

const ZERO = '0'.charCodeAt(0)

/** By the settings of a group: its topics, and the periods for which they hold. */
const KNOWN = new WeakMap<Group['settings'], { readonly periods: Group['periods']; readonly topics: GroupTopics }>()

/** The topics of a group as it is now. They are made once for each change, because they are asked for each job. */
export function topicsOf({ settings, periods }: Pick<Group, 'settings' | 'periods'>): GroupTopics {
  const known = KNOWN.get(settings)
  if (known?.periods === periods) return known.topics
  const topics = new GroupTopics({ settings, periods })
  KNOWN.set(settings, { periods, topics })
  return topics
}

/** Decides which topics belong to a group, to which of its priority levels, and from which offset on. */
export class GroupTopics {
  readonly #filters: readonly string[]
  /** PriorityLevel of each filter. */
  readonly #levels: readonly number[]
  readonly #deadLetterTopic: string
  readonly #periods: Group['periods']
  readonly #highestFloor: number
  readonly #former: ReturnType<typeof formerFilters>
  /** For a queue: what its topics have before their priority. */
  readonly #queueStart: string | undefined
  readonly #remembered = new Map<string, number>()

  constructor({ settings, periods }: Pick<Group, 'settings' | 'periods'>) {
    this.#periods = periods
    this.#highestFloor = highestFloor(periods)
    this.#former = formerFilters(periods)
    const levels = priorityLevels(settings)
    this.#filters = settings.filters
    const [first = ''] = settings.filters
    this.#queueStart = isOfQueue(first) ? shortTopicOf(first).slice(0, -1) : undefined
    this.#levels = settings.priorities.map((priority) => levels.indexOf(priority))
    this.#deadLetterTopic = settings.deadLetterTopic
  }

  /** Whether some topics have left the group. */
  get hasFormer(): boolean {
    return this.#former.size > 0
  }

  hasFilter(filter: string): boolean {
    return this.#filters.includes(filter)
  }

  /** The filters of some priority levels. They match every topic of these levels. */
  filtersOf(isWanted: (level: number) => boolean): string[] {
    return this.#filters.filter((_, i) => isWanted(this.#levels[i]!))
  }

  /** The first offset from `offset` on at which a message of the topic can be new to the group. */
  firstNewFrom(topic: string, offset: number): number {
    return offset >= this.#highestFloor ? offset : Math.max(offset, floorOf(this.#periods, topic))
  }

  /** Whether the topic has left the group, and the group still keeps its unfinished messages for its return. */
  isAway(topic: string, nowMs: number): boolean {
    return this.#hasLeftAfter(topic, nowMs - GROUP_TOPIC_AWAY_MS)
  }

  /** Whether later messages with the same keys wait for the unfinished messages of the topic. */
  holdsKeys(topic: string, nowMs: number): boolean {
    return this.levelOf(topic) >= 0 || this.#hasLeftAfter(topic, nowMs - GROUP_AWAY_KEYS_MS)
  }

  /** The next time after `nowMs` at which {@link holdsKeys} changes for some topic; infinity: never. */
  keysFreeMsAfter(nowMs: number): number {
    const ends = [...this.#former.values()].map(({ period }) => period.endedAtMs + GROUP_AWAY_KEYS_MS)
    return Math.min(...ends.filter((endMs) => endMs > nowMs))
  }

  /** When the topic has left the group, ms since 1970; undefined: the group has it, or is not known to have had it. */
  leftAtMsOf(topic: string): number | undefined {
    if (this.#former.size === 0 || topic === this.#deadLetterTopic || this.levelOf(topic) >= 0) return undefined
    let leftAtMs: number | undefined
    for (const [filter, { period }] of this.#former)
      if (topicMatches(filter, topic)) leftAtMs = Math.max(leftAtMs ?? 0, period.endedAtMs)
    return leftAtMs
  }

  #hasLeftAfter(topic: string, sinceMs: number): boolean {
    return (this.leftAtMsOf(topic) ?? sinceMs) > sinceMs
  }

  /** The level of a topic, 0 for the highest priority; -1: it is not for the group. */
  levelOf(topic: string): number {
    // A queue may have a topic for each job. `startsWith` is slower, as it compares one character at a time.
    const priority = this.#queueStart === undefined ? Number.NaN : topic.charCodeAt(this.#queueStart.length) - ZERO
    if (priority >= 0 && priority <= GROUP_PRIORITY_MAX && topic.indexOf(this.#queueStart!) === 0)
      return GROUP_PRIORITY_MAX - priority
    const known = this.#remembered.get(topic)
    if (known !== undefined) return known
    const level = this.#search(topic)
    // A full cache is not cleared: with many topics, entries would be evicted before their next use, and that costs
    // more than searching.
    if (this.#remembered.size < REMEMBERED_MAX) this.#remembered.set(topic, level)
    return level
  }

  #search(topic: string): number {
    // A group never gets its own dead letters. Otherwise each one that fails would cause another, without end.
    if (topic === this.#deadLetterTopic) return -1
    let level = -1
    for (let i = 0; i < this.#filters.length; i++)
      if ((level === -1 || this.#levels[i]! < level) && topicMatches(this.#filters[i]!, topic)) level = this.#levels[i]!
    return level
  }
}
