import { baseOffsetOf, nextOffsetOf } from '@gomq/protocol'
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

/** The batches that a group has seen last. Tenants take turns, so their messages leave a batch at different times. */
export class BatchCache {
  readonly #open: (batch: Uint8Array) => Uint8Array
  /** The oldest first. */
  #runs: Run[] = []
  #bytes = 0

  /** @param open  decompresses a batch */
  constructor(open: (batch: Uint8Array) => Uint8Array) {
    this.#open = open
  }

  /** Adds batches, after it has dropped the oldest ones beyond `bytesMax`. So the new ones are always kept. */
  add(batches: readonly TopicBatch[], bytesMax: number): void {
    while (this.#bytes > bytesMax) this.#bytes -= this.#runs.shift()!.bytes
    for (const { batch, topic } of batches) {
      const from = baseOffsetOf(batch)
      let run = this.#runs.at(-1)
      if (run === undefined || from < run.to || run.bytes >= RUN_BYTES)
        this.#runs.push((run = { entries: [], from, to: from, bytes: 0 }))
      run.entries.push({ batch, topic })
      run.to = nextOffsetOf(batch)
      run.bytes += batch.byteLength
      this.#bytes += batch.byteLength
    }
  }

  /** The batch with this offset, without compression; undefined: it is not here. */
  find(offset: number): TopicBatch | undefined {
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
      const batch = this.#open(entry.batch)
      run.bytes += batch.byteLength - entry.batch.byteLength
      this.#bytes += batch.byteLength - entry.batch.byteLength
      entry.batch = batch
      return entry
    }
    return undefined
  }

  clear(): void {
    this.#runs = []
    this.#bytes = 0
  }
}
