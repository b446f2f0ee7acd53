import type { OffsetRanges } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { KEYS_AHEAD } from '../../limits.js'
import type { GroupReads } from '../group-reads.js'

/**
 * Brings the next messages of long key queues into the log's cache. A key frees one message at a time, so each would
 * otherwise wait for a disk read of its own. A _key queue_ has the offsets of a key's messages.
 */
export class KeyReadAhead {
  readonly #reads: Pick<GroupReads, 'warm'>
  readonly #readTo = new WeakMap<OffsetRanges, number>()
  /**
   * The key queues that have moved since the last read. They share the next one, as their messages are often
   * neighbours.
   */
  readonly #moved = new Set<OffsetRanges>()
  #batchBytes = Number.POSITIVE_INFINITY

  constructor(reads: Pick<GroupReads, 'warm'>) {
    this.#reads = reads
  }

  /** Called for each batch with keys. The next ones are assumed to have its size. */
  handleBatch(batch: Uint8Array): void {
    this.#batchBytes = batch.byteLength
  }

  /** Called when the first message of one of `keyCount` key queues has its turn. */
  handleTurn(keyQueue: OffsetRanges, keyCount: number): void {
    const { bytesMax, batchBytesMax, depthMin, depthMax } = KEYS_AHEAD
    const depth = Math.min(depthMax, Math.floor(bytesMax / keyCount / this.#batchBytes))
    if (this.#batchBytes > batchBytesMax || depth < depthMin) return
    const [readTo, soonTo] = [this.#readTo.get(keyQueue) ?? 0, keyQueue.after(depthMin)]
    if (keyQueue.firstFrom(Math.max(readTo, soonTo)) === undefined) return
    this.#moved.add(keyQueue)
    if (readTo >= soonTo) return
    const offsets = [...this.#moved].flatMap((moved) => this.#takeUnread(moved, depth))
    this.#moved.clear()
    this.#reads.warm(offsets, bytesMax)
  }

  #takeUnread(keyQueue: OffsetRanges, depth: number): number[] {
    const ranges = keyQueue.within(this.#readTo.get(keyQueue) ?? 0, keyQueue.after(depth))
    if (ranges.length > 0) this.#readTo.set(keyQueue, ranges.at(-1)!)
    return [...offsetsOf(ranges)]
  }
}
