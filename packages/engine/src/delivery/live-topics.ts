import { isReplyTopic, LIVE_TOPICS_MAX } from '@gomq/protocol'
import { LIVE_LARGE_SHARE, LIVE_REPLACEMENTS_PER_SEC, LIVE_SPARED_MS, LIVE_TOPIC_LENGTH_MAX } from '../limits.js'
import { LiveTopic } from './live-topic.js'

/**
 * The topics to which clients have recently published, at any QoS. Nothing of it is stored, so it begins empty with
 * each leader. Private replies and the broker's own topics, which hold jobs and their output, are left out.
 *
 * In a full table, a new topic replaces one that was not used again (the CLOCK algorithm). Each publisher may replace
 * only a few topics a second, so a flood of new topics costs two lookups for each batch. A publisher of many topics
 * spares those of the small ones, so its flood hides no slow sensor.
 */
export class LiveTopics {
  readonly #topicsMax: number
  readonly #byName = new Map<string, LiveTopic>()
  /** Number of topics by {@link hashOf}. It rules out most new names much faster than the map does. */
  readonly #byHash = new Uint16Array(2 ** 16)
  #ring: LiveTopic[] = []
  #hand = 0
  /** Number of topics in the table by {@link LiveTopic.addedBy}. */
  readonly #added = new Map<string, number>()
  /** Number of topics that each publisher has replaced in {@link #second}. */
  readonly #replaced = new Map<string, number>()
  #second = 0

  constructor(topicsMax: number = LIVE_TOPICS_MAX) {
    this.#topicsMax = topicsMax
  }

  get(topic: string): LiveTopic | undefined {
    return this.#byName.get(topic)
  }

  /** A copy of the names, so that the caller can pause while it visits them. */
  names(): string[] {
    return [...this.#byName.keys()]
  }

  /**
   * Notes an accepted batch, after it was appended or stamped as unlogged.
   * @param publisher  a session key
   */
  handlePublished(batch: Uint8Array, topic: string, publisher: string, nowMs: number): void {
    if (topic.length > LIVE_TOPIC_LENGTH_MAX || topic.startsWith('$')) return
    const hash = hashOf(topic)
    const known = this.#byHash[hash] === 0 ? undefined : this.#byName.get(topic)
    if (known !== undefined) {
      known.isReused = true
      known.handlePublished(batch, publisher, nowMs)
      return
    }
    const isFull = this.#ring.length === this.#topicsMax
    if ((isFull && !this.#mayReplace(publisher, nowMs)) || isReplyTopic(topic)) return
    const added = new LiveTopic(topic, batch, publisher, nowMs)
    this.#ring[isFull ? this.#evictFor(publisher, nowMs) : this.#ring.length] = added
    this.#byName.set(topic, added)
    this.#byHash[hash]!++
    this.#added.set(publisher, (this.#added.get(publisher) ?? 0) + 1)
  }

  /** Forgets topics with their values and publishers, until they are used again. */
  forget(isForgotten: (topic: string) => boolean): void {
    for (const live of this.#ring) if (isForgotten(live.topic)) this.#remove(live)
    if (this.#byName.size < this.#ring.length) this.#ring = this.#ring.filter(({ topic }) => this.#byName.has(topic))
  }

  #mayReplace(publisher: string, nowMs: number): boolean {
    const second = Math.floor(nowMs / 1000)
    if (second !== this.#second) this.#replaced.clear()
    this.#second = second
    return (this.#replaced.get(publisher) ?? 0) < LIVE_REPLACEMENTS_PER_SEC
  }

  /** @returns the free place in the ring */
  #evictFor(publisher: string, nowMs: number): number {
    this.#replaced.set(publisher, (this.#replaced.get(publisher) ?? 0) + 1)
    const spares = this.#isLarge(publisher)
    for (;;) {
      const place = this.#hand
      const candidate = this.#ring[place]!
      this.#hand = (place + 1) % this.#topicsMax
      if (spares && !this.#isLarge(candidate.addedBy) && nowMs < candidate.lastMs + LIVE_SPARED_MS) continue
      if (!candidate.isReused) {
        this.#remove(candidate)
        return place
      }
      candidate.isReused = false
    }
  }

  #isLarge(publisher: string): boolean {
    return (this.#added.get(publisher) ?? 0) >= LIVE_LARGE_SHARE * this.#topicsMax
  }

  #remove({ topic, addedBy }: LiveTopic): void {
    this.#byName.delete(topic)
    this.#byHash[hashOf(topic)]!--
    const left = this.#added.get(addedBy)! - 1
    if (left === 0) this.#added.delete(addedBy)
    else this.#added.set(addedBy, left)
  }
}

/** 16 bits. A collision only costs a lookup. */
function hashOf(topic: string): number {
  let hash = 0
  for (let i = 0; i < topic.length; i++) hash = Math.imul(hash ^ topic.charCodeAt(i), 0x9e3779b1)
  return hash >>> 16
}
