import type { Offset } from '@gomq/protocol'
import { PRODUCER_WINDOW_BATCHES } from '../../limits.js'

/** Numbers stored for a range: sequence of its first record, its base offset, and the offset after it. */
const FIELDS = 3
/** The capacity grows by a factor of four, but at most by this number of ranges. */
const GROWTH = 4
const GROWTH_STEP = PRODUCER_WINDOW_BATCHES / 4

/**
 * Where a producer's records are in the log: its last {@link PRODUCER_WINDOW_BATCHES} committed ranges, and all pending
 * ones, oldest first. Batches that directly follow each other in the log form one range, as those of a PUBLIST do.
 *
 * Ranges are stored as plain numbers, which take 24 bytes. Objects would take four times as much, and every producer
 * that has published for a while may have a full window.
 */
export class ProducerWindow {
  #values: Float64Array
  /** Index of the oldest range. */
  #start = 0
  #length = 0

  /** @param capacity  initial capacity in ranges */
  constructor(capacity = 1) {
    this.#values = new Float64Array(FIELDS * capacity)
  }

  get length(): number {
    return this.#length
  }

  /** The memory for its ranges. */
  get bytes(): number {
    return this.#values.byteLength
  }

  /** Sequence of the first record of range `i`; -1 is the newest. For all methods with `i`, the range must exist. */
  firstSequence(i: number): number {
    return this.#values[this.#at(i)]!
  }

  baseOffset(i: number): Offset {
    return this.#values[this.#at(i) + 1]! as Offset
  }

  /** The offset after the range. The range has committed if this is at or below the high watermark. */
  endOffset(i: number): number {
    return this.#values[this.#at(i) + 2]!
  }

  /** Sequence of the record that follows the newest range, modulo 2^32. */
  get nextSequence(): number {
    return (this.firstSequence(-1) + this.endOffset(-1) - this.baseOffset(-1)) >>> 0
  }

  /** Offset of the first of `count` records; undefined unless one range has them all. */
  offsetOf(firstSequence: number, count: number): Offset | undefined {
    for (let i = this.#length - 1; i >= 0; i--) {
      const offset = this.baseOffset(i) + ((firstSequence - this.firstSequence(i)) >>> 0)
      if (offset + count <= this.endOffset(i)) return offset as Offset
    }
    return undefined
  }

  /** Adds a batch after the newest one. */
  push(firstSequence: number, baseOffset: number, endOffset: number): void {
    if (FIELDS * (this.#start + this.#length) === this.#values.length) this.#grow()
    const at = FIELDS * (this.#start + this.#length++)
    this.#values[at] = firstSequence
    this.#values[at + 1] = baseOffset
    this.#values[at + 2] = endOffset
    // Two ranges always stay, because the second tells a client from an idempotency key.
    if (this.#length > 2) this.#joinWithNext(this.#length - 2)
    if (this.#length === 3) this.#joinWithNext(0)
  }

  /** Forgets the oldest committed ranges above the limit. */
  trim(highWatermark: number): void {
    while (this.#length > PRODUCER_WINDOW_BATCHES) {
      if (this.endOffset(PRODUCER_WINDOW_BATCHES) > highWatermark) return
      this.#start++
      this.#length--
    }
  }

  /** Forgets the records from `toOffset` on. */
  truncate(toOffset: number): void {
    while (this.#length > 0 && this.baseOffset(-1) >= toOffset) this.#length--
    if (this.#length > 0) this.#values[this.#at(-1) + 2] = Math.min(this.endOffset(-1), toOffset)
  }

  /** The last {@link PRODUCER_WINDOW_BATCHES} ranges of committed records for a snapshot, as three numbers each. */
  committed(highWatermark: number): number[] {
    let end = this.#length
    while (end > 0 && this.baseOffset(end - 1) >= highWatermark) end--
    if (end === 0) return []
    const from = Math.max(0, end - PRODUCER_WINDOW_BATCHES)
    const numbers = this.#values.subarray(this.#at(from), this.#at(end - 1) + 2)
    return [...numbers, Math.min(this.endOffset(end - 1), highWatermark)]
  }

  /** Makes one range of `i` and the next, if neither their offsets nor their sequences have a gap. */
  #joinWithNext(i: number): void {
    const count = (this.firstSequence(i + 1) - this.firstSequence(i)) >>> 0
    const end = this.endOffset(i)
    if (end !== this.baseOffset(i + 1) || end !== this.baseOffset(i) + count) return
    this.#values.copyWithin(this.#at(i) + 2, this.#at(i + 1) + 2, this.#at(this.#length--))
  }

  #at(i: number): number {
    return FIELDS * (this.#start + (i < 0 ? this.#length + i : i))
  }

  /** Moves the ranges to the front if there is enough free space; otherwise allocates a larger array. */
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
