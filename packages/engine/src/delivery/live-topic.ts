import {
  baseOffsetOf,
  Compression,
  compressionOf,
  NO_OFFSET,
  readU32,
  recordCountOf,
  recordsStartOf,
  ttlMsOf,
} from '@gomq/protocol'
import { LIVE_PUBLISHERS_MAX, LIVE_RECORD_BYTES_MAX } from '../limits.js'

const MINUTE_MS = 60_000
const NO_BYTES = new Uint8Array(0)

/** A session key, and when its client last published to the topic, ms since 1970. */
interface Publisher {
  readonly key: string
  readonly lastMs: number
}

/** What the leader remembers of a recently used topic. It decodes no record, and keeps no reference to a batch. */
export class LiveTopic {
  readonly topic: string
  /** The publisher of its first message. */
  readonly addedBy: string
  /** When the last message came, ms since 1970. */
  lastMs: number
  /** Number of messages since the topic entered the table. */
  messages = 0
  /** Offset of the last message; `NO_OFFSET`: it is not stored. */
  offset: number = NO_OFFSET
  /** Whether the topic was used again since the table last considered replacing it. */
  isReused = false
  /** Kept apart from the earlier ones, which saves most publishes some cache misses. */
  #publisher: string
  #earlier: readonly Publisher[] = []
  #head = NO_BYTES
  /** Size of the whole last record; 0: it is compressed. */
  #recordBytes = 0
  #ttlMs = 0
  /** The minute of the last message, counted from 1970. */
  #minute = 0
  #inMinute = 0
  #inMinuteBefore = 0

  constructor(topic: string, batch: Uint8Array, publisher: string, nowMs: number) {
    this.topic = topic
    this.addedBy = publisher
    this.lastMs = nowMs
    this.#publisher = publisher
    this.handlePublished(batch, publisher, nowMs)
  }

  /** The last publishers, the most recent first. */
  get publishers(): Publisher[] {
    return [{ key: this.#publisher, lastMs: this.lastMs }, ...this.#earlier]
  }

  /** Messages in the last 60 seconds, estimated from the counts of two whole minutes. */
  perMinute(nowMs: number): number {
    if (nowMs - this.lastMs >= MINUTE_MS) return 0
    const minutes = nowMs / MINUTE_MS - this.#minute
    return Math.ceil(
      minutes < 1 ? this.#inMinute + this.#inMinuteBefore * (1 - minutes) : this.#inMinute * (2 - minutes),
    )
  }

  /** The first bytes of the last record, valid until the next publish. Undefined: it is compressed, or has expired. */
  lastRecord(nowMs: number): { readonly head: Uint8Array; readonly isWhole: boolean } | undefined {
    if (this.#recordBytes === 0 || (this.#ttlMs > 0 && nowMs >= this.lastMs + this.#ttlMs)) return undefined
    return { head: this.#head.subarray(0, this.#recordBytes), isWhole: this.#recordBytes <= LIVE_RECORD_BYTES_MAX }
  }

  handlePublished(batch: Uint8Array, publisher: string, nowMs: number): void {
    const count = recordCountOf(batch)
    const baseOffset = baseOffsetOf(batch)
    this.offset = baseOffset === NO_OFFSET ? NO_OFFSET : baseOffset + count - 1
    this.#ttlMs = ttlMsOf(batch)
    this.#count(count, nowMs)
    if (publisher !== this.#publisher) this.#changePublisher(publisher)
    this.lastMs = nowMs
    if (compressionOf(batch) === Compression.NONE) this.#copyLast(batch, count)
    else this.#recordBytes = 0
  }

  #count(count: number, nowMs: number): void {
    const minute = Math.floor(nowMs / MINUTE_MS)
    if (minute !== this.#minute) {
      this.#inMinuteBefore = minute === this.#minute + 1 ? this.#inMinute : 0
      this.#inMinute = 0
      this.#minute = minute
    }
    this.#inMinute += count
    this.messages += count
  }

  #changePublisher(next: string): void {
    const earlier = [{ key: this.#publisher, lastMs: this.lastMs }]
    for (const one of this.#earlier) if (one.key !== next && earlier.length < LIVE_PUBLISHERS_MAX - 1) earlier.push(one)
    this.#earlier = earlier
    this.#publisher = next
  }

  #copyLast(batch: Uint8Array, count: number): void {
    const records = recordsStartOf(batch)
    // The table before the records has the end of each.
    const start = count === 1 ? records : records + readU32(batch, records - 8)
    this.#recordBytes = batch.byteLength - start
    const bytes = Math.min(this.#recordBytes, LIVE_RECORD_BYTES_MAX)
    if (bytes > this.#head.byteLength) this.#head = new Uint8Array(Math.min(2 * bytes, LIVE_RECORD_BYTES_MAX))
    this.#head.set(batch.subarray(start, start + bytes))
  }
}
