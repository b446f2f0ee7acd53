import type { Offset } from '@gomq/protocol'
import { PRODUCER_WINDOW_BATCHES } from '../../limits.js'

/** Numbers stored for a range: sequence of its first record, its base offset, and the offset after it. */
const FIELDS = 3
/** The capacity grows by a factor of four, but at most by this number of ranges. */
const GROWTH = 4
const GROWTH_STEP = PRODUCER_WINDOW_BATCHES / 4

/**
 * Where a producer's records are in the log, as ranges of offsets, oldest first.
 *
 * Each pending batch and each of the last {@link PRODUCER_WINDOW_BATCHES} committed ones is a range of its own, because
 * snapshots store a window in that form. A batch that directly follows another in the log may have shared its place
 * in a PUBLIST. For each such batch the window keeps one older range, and joins these:
 *
 *     older              recent            pending
 *     [0..31] [40..69]   [70] [71] [80]    [81] [90]
 *
 * Ranges are stored as plain numbers, which take 24 bytes. Objects would take four times as much, and every producer
 * that has published for a while may have a full window.
 */
export class ProducerWindow {
  #values: Float64Array
  /** Index of the oldest range. */
  #start = 0
  #length = 0
  /** Number of ranges before the recent batches. */
  #olderCount = 0
  /** Number of recent batches that directly follow another; undefined until {@link trim} has counted them. */
  #followingCount: number | undefined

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
  }

  /** Joins or forgets the oldest committed batches above the limit. */
  trim(highWatermark: number): void {
    for (;;) {
      const first = this.#olderCount
      const next = first + PRODUCER_WINDOW_BATCHES
      if (next >= this.#length || this.endOffset(next) > highWatermark) return
      this.#followingCount ??= this.#countFollowing(first, next)
      if (this.#follows(next)) this.#followingCount++
      if (this.#follows(first)) {
        this.#followingCount--
        // The older ranges move up, and the last of them gets the end of this batch.
        this.#values.copyWithin(this.#at(1), this.#at(0), this.#at(first) - 1)
        this.#dropOldest()
      } else this.#olderCount++
      for (; this.#olderCount > this.#followingCount; this.#olderCount--) this.#dropOldest()
    }
  }

  /** Forgets the records from `toOffset` on. */
  truncate(toOffset: number): void {
    this.#olderCount = 0
    this.#followingCount = undefined
    while (this.#length > 0 && this.baseOffset(-1) >= toOffset) this.#length--
    if (this.#length > 0) this.#values[this.#at(-1) + 2] = Math.min(this.endOffset(-1), toOffset)
  }

  /** The ranges of committed records for a snapshot, as three numbers each. */
  committed(highWatermark: number): number[] {
    this.trim(highWatermark)
    let end = this.#length
    while (end > 0 && this.baseOffset(end - 1) >= highWatermark) end--
    if (end === 0) return []
    const numbers = this.#values.subarray(this.#at(0), this.#at(end - 1) + 2)
    return [...numbers, Math.min(this.endOffset(end - 1), highWatermark)]
  }

  /** Whether range `i` continues the one before, both in the log and in the sequence. */
  #follows(i: number): boolean {
    if (i === 0 || this.baseOffset(i) !== this.endOffset(i - 1)) return false
    return (this.firstSequence(i) - this.firstSequence(i - 1)) >>> 0 === this.baseOffset(i) - this.baseOffset(i - 1)
  }

  #countFollowing(from: number, to: number): number {
    let count = 0
    for (let i = from; i < to; i++) if (this.#follows(i)) count++
    return count
  }

  #dropOldest(): void {
    this.#start++
    this.#length--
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
