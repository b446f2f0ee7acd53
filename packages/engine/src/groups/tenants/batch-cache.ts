import { baseOffsetOf, nextOffsetOf } from '@gomq/protocol'
import { TENANT_CACHE_BYTES_MAX } from '../../limits.js'
import type { TopicBatch } from '../group-reads.js'

/** A run gets no further batch when it has this many bytes. Keeps the number of runs small. */
const RUN_BYTES = 32 * 1024

/** Batches in the order of the log. */
interface Run {
  readonly entries: { batch: Uint8Array; readonly topic: string }[]
  readonly from: number
  to: number
  bytes: number
}

/** The memory that the caches of all groups share. The oldest batches make room, whichever cache has them. */
export class BatchCaches {
  readonly bytesMax: number
  bytes = 0
  /** The cache of each run, the oldest run first. */
  readonly runs: Map<Run, BatchCache> = new Map()

  constructor(bytesMax: number) {
    this.bytesMax = bytesMax
  }
}

/** The batches that a group has seen last. Tenants take turns, so their messages leave a batch at different times. */
export class BatchCache {
  readonly #all: BatchCaches
  /** The oldest first. */
  readonly #runs: Run[] = []
  #bytes = 0

  /** `all` keeps a cache with batches after its group is gone, so a cache must not refer to its group. */
  constructor(all: BatchCaches) {
    this.#all = all
  }

  /** Adds batches, after it has dropped the oldest ones beyond the limits. So the new ones are always kept. */
  add(batches: readonly TopicBatch[]): void {
    const all = this.#all
    while (this.#bytes > TENANT_CACHE_BYTES_MAX) this.#dropOldest()
    while (all.bytes > all.bytesMax) all.runs.values().next().value!.#dropOldest()
    for (const { batch, topic } of batches) {
      const from = baseOffsetOf(batch)
      let run = this.#runs.at(-1)
      if (run === undefined || from < run.to || run.bytes >= RUN_BYTES) {
        this.#runs.push((run = { entries: [], from, to: from, bytes: 0 }))
        all.runs.set(run, this)
      }
      run.entries.push({ batch, topic })
      run.to = nextOffsetOf(batch)
      this.#count(run, batch.byteLength)
    }
  }

  /** The batch with this offset, without compression; undefined: it is not here. @param open  decompresses a batch */
  find(offset: number, open: (batch: Uint8Array) => Uint8Array): TopicBatch | undefined {
    for (let at = this.#runs.length - 1; at >= 0; at--) {
      const run = this.#runs[at]!
      if (offset < run.from || offset >= run.to) continue
      let [low, high] = [0, run.entries.length - 1]
      while (low < high) {
        const middle = (low + high + 1) >> 1
        if (baseOffsetOf(run.entries[middle]!.batch) <= offset) low = middle
        else high = middle - 1
      }
      const entry = run.entries[low]!
      if (offset >= nextOffsetOf(entry.batch)) continue
      const batch = open(entry.batch)
      this.#count(run, batch.byteLength - entry.batch.byteLength)
      entry.batch = batch
      return entry
    }
    return undefined
  }

  clear(): void {
    while (this.#runs.length > 0) this.#dropOldest()
  }

  #dropOldest(): void {
    const run = this.#runs.shift()!
    this.#count(run, -run.bytes)
    this.#all.runs.delete(run)
  }

  #count(run: Run, bytes: number): void {
    run.bytes += bytes
    this.#bytes += bytes
    this.#all.bytes += bytes
  }
}
