import { isDelayed, recordCountOf, topicMatches, topicOf, topicOfDelayed } from '@gomq/protocol'

/** Number of topics whose matching filters are cached, so that the filters are not compared for each batch. */
const TOPICS_KNOWN_MAX = 10_000

/** Messages and bytes published to the topics of a filter. */
export interface TopicCount {
  messages: number
  bytes: number
}

/** Counts published messages by the topic filters that the configuration names. */
export class TopicCounts {
  readonly counts: ReadonlyMap<string, TopicCount>
  readonly #known = new Map<string, readonly TopicCount[]>()

  constructor(filters: readonly string[]) {
    this.counts = new Map(filters.map((filter) => [filter, { messages: 0, bytes: 0 }]))
  }

  /** Counts a published batch for each filter that matches its topic. */
  handlePublished(batch: Uint8Array): void {
    if (this.counts.size === 0) return
    for (const count of this.#countsOf(topicOf(batch), isDelayed(batch))) {
      count.messages += recordCountOf(batch)
      count.bytes += batch.byteLength
    }
  }

  #countsOf(name: string, isOfDelayed: boolean): readonly TopicCount[] {
    let counts = this.#known.get(name)
    if (counts === undefined) {
      const topic = isOfDelayed ? topicOfDelayed(name) : name
      counts = [...this.counts].flatMap(([filter, count]) => (topicMatches(filter, topic) ? [count] : []))
      if (this.#known.size === TOPICS_KNOWN_MAX) this.#known.clear()
      this.#known.set(name, counts)
    }
    return counts
  }
}
