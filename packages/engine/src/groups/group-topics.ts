import { type GroupSettings, topicMatches } from '@gomq/protocol'
import { priorityLevels } from '../state/groups/groups.js'

/** Number of topics whose level is cached. */
const REMEMBERED_MAX = 1024

/** Decides which topics belong to a group, and to which of its levels. */
export class GroupTopics {
  readonly #filters: readonly string[]
  /** PriorityLevel of each filter. */
  readonly #levels: readonly number[]
  readonly #deadLetterTopic: string
  readonly #remembered = new Map<string, number>()

  constructor(settings: GroupSettings) {
    const levels = priorityLevels(settings)
    this.#filters = settings.filters
    this.#levels = settings.priorities.map((priority) => levels.indexOf(priority))
    this.#deadLetterTopic = settings.deadLetterTopic
  }

  /** The level of a topic, 0 for the highest priority; -1: it is not for the group. */
  levelOf(topic: string): number {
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
