import { type GroupSettings, topicMatches } from '@gomq/protocol'
import { lanePriorities } from '../state/groups/groups.js'

/** Number of topics whose lane is cached. */
const REMEMBERED_MAX = 1024

/** Decides which topics belong to a group, and to which of its lanes. */
export class GroupTopics {
  readonly #filters: readonly string[]
  /** Lane of each filter. */
  readonly #lanes: readonly number[]
  readonly #deadLetterTopic: string
  readonly #remembered = new Map<string, number>()

  constructor(settings: GroupSettings) {
    const lanes = lanePriorities(settings)
    this.#filters = settings.filters
    this.#lanes = settings.priorities.map((priority) => lanes.indexOf(priority))
    this.#deadLetterTopic = settings.deadLetterTopic
  }

  /** The lane of a topic, 0 for the highest priority; -1: it is not for the group. */
  laneOf(topic: string): number {
    const known = this.#remembered.get(topic)
    if (known !== undefined) return known
    const lane = this.#search(topic)
    // A full cache is not cleared: with many topics, entries would be evicted before their next use, and that costs
    // more than searching.
    if (this.#remembered.size < REMEMBERED_MAX) this.#remembered.set(topic, lane)
    return lane
  }

  #search(topic: string): number {
    // A group never gets its own dead letters. Otherwise each one that fails would cause another, without end.
    if (topic === this.#deadLetterTopic) return -1
    let lane = -1
    for (let i = 0; i < this.#filters.length; i++)
      if ((lane === -1 || this.#lanes[i]! < lane) && topicMatches(this.#filters[i]!, topic)) lane = this.#lanes[i]!
    return lane
  }
}
