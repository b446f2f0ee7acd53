import {
  baseOffsetOf,
  Compression,
  type CrashHint,
  compressionOf,
  recordCountOf,
  recordsBytesOf,
  recordsWithin,
} from '@gomq/protocol'
import { shifted } from '../../collections/flat-ranges.js'
import type { ReadableBatches } from '../../delivery/readable-batches.js'

/** The messages of one batch that are still to be dispatched, in order. The batch is never copied. */
export class BatchSlice {
  readonly topic: string
  /** The attempt that the next delivery will be; 1 for the first one. */
  readonly attempt: number
  /** Set if a member was lost with these messages. */
  readonly afterCrash: CrashHint | undefined
  /** How many of the earlier attempts count as interruptions. */
  readonly interruptions: number
  /** Bytes of memory that the slice keeps in use. */
  readonly heldBytes: number
  count: number = 0
  #batch: Uint8Array
  /** Half-open ranges of record positions, from {@link #at} on. */
  readonly #ranges: number[]
  #at = 0

  /** @param ranges  half-open ranges of record positions, ascending, not empty */
  constructor(
    batch: Uint8Array,
    topic: string,
    ranges: number[],
    attempt: number,
    afterCrash?: CrashHint,
    interruptions = 0,
  ) {
    this.#batch = batch
    this.topic = topic
    this.attempt = attempt
    this.afterCrash = afterCrash
    this.interruptions = interruptions
    this.heldBytes = batch.byteLength
    this.#ranges = ranges
    for (let i = 0; i < ranges.length; i += 2) this.count += ranges[i + 1]! - ranges[i]!
  }

  get batch(): Uint8Array {
    return this.#batch
  }

  /** Offset of the first message that is left. */
  get firstOffset(): number {
    return baseOffsetOf(this.#batch) + this.#ranges[this.#at]!
  }

  /** Size of the first message that is left. The batch must not be compressed. */
  get firstBytes(): number {
    const first = this.#ranges[this.#at]!
    return recordsBytesOf(this.#batch, first, first + 1)
  }

  /** The messages that are left, as half-open ranges of offsets. */
  get offsets(): number[] {
    return shifted(this.#ranges.slice(this.#at), baseOffsetOf(this.#batch))
  }

  /** Number of messages before the first one that is not fit, but at most `countMax`. */
  countWhile(isFit: (offset: number) => boolean, countMax: number = this.count): number {
    const base = baseOffsetOf(this.#batch)
    let count = 0
    for (let at = this.#at; at < this.#ranges.length; at += 2)
      for (let index = this.#ranges[at]!; index < this.#ranges[at + 1]!; index++, count++)
        if (count >= countMax || !isFit(base + index)) return count
    return count
  }

  /** Whether the whole batch is left and is within these limits. */
  isWholeWithin(messages: number, bytes: number): boolean {
    const count = recordCountOf(this.#batch)
    return this.count === count && count <= messages && recordsBytesOf(this.#batch, 0, count) <= bytes
  }

  /** Decompresses a compressed batch, so that parts of it can be taken. */
  open(readable: Pick<ReadableBatches, 'of'>): void {
    if (compressionOf(this.#batch) !== Compression.NONE) this.#batch = readable.of(this.#batch)
  }

  /**
   * Takes messages from the front: at least one, and no more than fit into these limits.
   * @returns half-open ranges of record positions
   */
  take(messages: number, bytes: number): number[] {
    const taken: number[] = []
    let count = 0
    let takenBytes = 0
    while (this.#at < this.#ranges.length && count < messages) {
      if (count > 0 && takenBytes + this.firstBytes > bytes) break
      const from = this.#ranges[this.#at]!
      const to = this.#ranges[this.#at + 1]!
      const fitting = Math.min(to - from, recordsWithin(this.#batch, from, messages - count, bytes - takenBytes))
      taken.push(from, from + fitting)
      count += fitting
      takenBytes += recordsBytesOf(this.#batch, from, from + fitting)
      if (from + fitting < to) {
        this.#ranges[this.#at] = from + fitting
        break
      }
      this.#at += 2
    }
    this.count -= count
    return taken
  }
}
