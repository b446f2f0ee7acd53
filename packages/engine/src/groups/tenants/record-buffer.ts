import { baseOffsetOf, excerptOf, recordCountOf, recordsBytesOf } from '@gomq/protocol'
import type { TopicBatch } from '../group-reads.js'

/** Memory besides the bytes: for each buffered record, and for each excerpt. */
const [RECORD_BYTES, EXCERPT_BYTES] = [96, 400]

/** The part of the memory that is planned with. The rest takes up what tenants use unevenly. */
const PLANNED_SHARE = 3 / 4

/** Some records of a batch. The others are empty. */
interface Excerpt extends TopicBatch {
  readonly indexes: readonly number[]
  readonly bytes: number
  /** Number of its records that are still in the buffer. */
  left: number
}

/** The memory that the buffers of all groups share. The oldest excerpts are evicted, whichever buffer has them. */
export class RecordBuffers {
  readonly bytesMax: number
  bytes = 0
  /** Number of buffers that are not empty. */
  usedCount = 0
  /** The buffer of each excerpt, the oldest excerpt first. */
  readonly excerpts: Map<Excerpt, RecordBuffer> = new Map()

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax
  }
}

/** The next messages of each tenant of a group. Tenants take turns, so a batch is needed a few records at a time. */
export class RecordBuffer {
  readonly #all: RecordBuffers
  readonly #byOffset = new Map<number, Excerpt>()

  /** `all` keeps a buffer with records after its group is gone, so a buffer must not refer to its group. */
  constructor(all: RecordBuffers) {
    this.#all = all
  }

  /** How many records of a batch like this one fit for each of so many tenants; at least one. */
  depthFor(tenants: number, batch: Uint8Array): number {
    const count = recordCountOf(batch)
    const recordBytes = (recordsBytesOf(batch, 0, count) + EXCERPT_BYTES) / count
    const { bytesMax, usedCount } = this.#all
    const bytes = (PLANNED_SHARE * bytesMax) / (usedCount || 1) / (tenants || 1)
    return Math.max(1, Math.floor(bytes / (recordBytes + RECORD_BYTES)))
  }

  /** A batch that has the record with this offset; undefined: it is not here. */
  find(offset: number): TopicBatch | undefined {
    return this.#byOffset.get(offset)
  }

  /** Drops the oldest records beyond the limit. It is called before {@link add}, so what a read brings is kept. */
  evictOldest(): void {
    if (this.#all.bytes <= this.#all.bytesMax) return
    for (const [excerpt, buffer] of this.#all.excerpts) {
      const base = baseOffsetOf(excerpt.batch)
      for (const index of excerpt.indexes) if (buffer.find(base + index) === excerpt) buffer.delete(base + index)
      if (this.#all.bytes <= this.#all.bytesMax) return
    }
  }

  /** @param indexes  ascending, and not empty: records of a batch without compression that are not here yet */
  add(whole: Uint8Array, topic: string, indexes: readonly number[]): void {
    const [batch, base] = [excerptOf(whole, indexes), baseOffsetOf(whole)]
    const bytes = batch.byteLength + EXCERPT_BYTES + RECORD_BYTES * indexes.length
    const excerpt = { batch, topic, indexes, bytes, left: indexes.length }
    if (this.#byOffset.size === 0) this.#all.usedCount++
    for (const index of indexes) this.#byOffset.set(base + index, excerpt)
    this.#all.excerpts.set(excerpt, this)
    this.#all.bytes += bytes
  }

  /** Does nothing if the record is not here. */
  delete(offset: number): void {
    const excerpt = this.#byOffset.get(offset)
    if (excerpt === undefined) return
    this.#byOffset.delete(offset)
    if (--excerpt.left > 0) return
    this.#all.excerpts.delete(excerpt)
    this.#all.bytes -= excerpt.bytes
    if (this.#byOffset.size === 0) this.#all.usedCount--
  }

  clear(): void {
    for (const offset of this.#byOffset.keys()) this.delete(offset)
  }
}
