import type { Offset } from '@gomq/protocol'
import { PRODUCER_WINDOW_BATCHES } from '../../limits.js'

/** Numbers stored for a batch: sequence of its first record, its base offset, and the offset after it. */
const FIELDS = 3
/** The capacity grows by a factor of four, but at most by this number of batches. */
const GROWTH = 4
const GROWTH_STEP = PRODUCER_WINDOW_BATCHES / 4

/**
 * The last {@link PRODUCER_WINDOW_BATCHES} committed batches of a producer, and all pending ones, oldest first. They
 * are stored as plain numbers, which take 24 bytes for a batch. Objects would take four times as much, and every
 * producer that has published for a while has a full window.
 */
export class ProducerWindow {
  #values: Float64Array
  /** Index of the oldest batch. */
  #start = 0
  #length = 0

  /** @param capacity  initial capacity in batches */
  constructor(capacity = 1) {
    this.#values = new Float64Array(FIELDS * capacity)
  }

  get length(): number {
    return this.#length
  }

  /** The memory for its batches. */
  get bytes(): number {
    return this.#values.byteLength
  }

  /** Sequence of the first record of batch `i`; -1 is the newest. For all methods with `i`, the batch must exist. */
  firstSequence(i: number): number {
    return this.#values[this.#at(i)]!
  }

  baseOffset(i: number): Offset {
    return this.#values[this.#at(i) + 1]! as Offset
  }

  /** The offset after the batch. The batch has committed if this is at or below the high watermark. */
  endOffset(i: number): number {
    return this.#values[this.#at(i) + 2]!
  }

  /** Sequence of the record that follows the newest batch, modulo 2^32. */
  get nextSequence(): number {
    return (this.firstSequence(-1) + this.endOffset(-1) - this.baseOffset(-1)) >>> 0
  }

  /** Index of the batch that begins with the sequence; -1 if it is not remembered. */
  indexOf(firstSequence: number): number {
    for (let i = this.#length - 1; i >= 0; i--) if (this.firstSequence(i) === firstSequence) return i
    return -1
  }

  /** Adds a batch after the newest one. */
  push(firstSequence: number, baseOffset: number, endOffset: number): void {
    if (FIELDS * (this.#start + this.#length) === this.#values.length) this.#grow()
    const at = FIELDS * (this.#start + this.#length++)
    this.#values[at] = firstSequence
    this.#values[at + 1] = baseOffset
    this.#values[at + 2] = endOffset
  }

  /** Forgets the oldest committed batches above the limit. */
  trim(highWatermark: number): void {
    while (this.#length > PRODUCER_WINDOW_BATCHES) {
      if (this.endOffset(PRODUCER_WINDOW_BATCHES) > highWatermark) return
      this.#start++
      this.#length--
    }
  }

  /** Forgets the batches that end above `toOffset`. */
  truncate(toOffset: number): void {
    while (this.#length > 0 && this.endOffset(-1) > toOffset) this.#length--
  }

  /** The last {@link PRODUCER_WINDOW_BATCHES} committed batches for a snapshot, as three numbers each. */
  committed(highWatermark: number): number[] {
    let end = this.#length
    while (end > 0 && this.endOffset(end - 1) > highWatermark) end--
    const from = Math.max(0, end - PRODUCER_WINDOW_BATCHES)
    return [...this.#values.subarray(FIELDS * (this.#start + from), FIELDS * (this.#start + end))]
  }

  #at(i: number): number {
    return FIELDS * (this.#start + (i < 0 ? this.#length + i : i))
  }

  /** Moves the batches to the front if there is enough free space; otherwise allocates a larger array. */
  #grow(): void {
    const { length } = this.#values
    const used = this.#values.subarray(FIELDS * this.#start, FIELDS * (this.#start + this.#length))
    if (this.#start >= GROWTH_STEP) this.#values.copyWithin(0, FIELDS * this.#start)
    else {
      const grown = new Float64Array(Math.min(GROWTH * length, length + FIELDS * GROWTH_STEP))
      grown.set(used)
      this.#values = grown
    }
    this.#start = 0
  }
}
