import { baseOffsetOf, type CrashHint } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import type { FoundAgain } from '../group-reads.js'
import { BatchSlice } from './batch-slice.js'

/** What the group knows of the earlier deliveries of a message. */
export interface EarlierDeliveries {
  failuresOf(offset: number): number
  interruptionsOf(offset: number): number
  crashHintOf(offset: number): CrashHint | undefined
}

/**
 * Messages to dispatch again, because they have failed, or a member has released them or lost them. They are read
 * from the log again, the lowest offsets first.
 */
export class Redeliveries {
  readonly slices: BatchSlice[] = []
  count: number = 0
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  /** The offsets of the slices, and of messages that were taken from them since they were last empty. */
  #read: ScatteredOffsets | undefined
  readonly #earlier: EarlierDeliveries

  constructor(earlier: EarlierDeliveries) {
    this.#earlier = earlier
  }

  get isEmpty(): boolean {
    return this.count === 0 && this.unread.min === undefined
  }

  /** Whether an unread message comes before the next one that is read. */
  get isOutOfOrder(): boolean {
    return this.count > 0 && (this.unread.min ?? Number.POSITIVE_INFINITY) < this.slices[0]!.firstOffset
  }

  add(from: number, to: number): void {
    this.unread.add(from, to)
  }

  /**
   * Removes the messages in [from, to). The buffer stays if it has none of them: otherwise a caller that tries after
   * each read would make the group read for ever.
   * @returns those that were here, as half-open ranges
   * @internal
   */
  remove(from: number, to: number): number[] {
    if (this.#read?.within(from, to).length) this.release()
    const ranges = this.unread.within(from, to)
    this.unread.remove(from, to)
    return ranges
  }

  handleRead(found: readonly FoundAgain[]): void {
    if (this.count === 0) this.#read = undefined
    for (const { batch, topic, positions } of found)
      for (const [from, to] of pairsOf(positions)) this.#push(batch, topic, baseOffsetOf(batch), from, to)
  }

  /** Must be called when `count` messages were taken from the first slice. */
  handleTaken(count: number): void {
    this.count -= count
    if (this.slices[0]!.count === 0) this.slices.shift()
  }

  dropFirst(): void {
    this.count -= this.slices.shift()!.count
  }

  /** Drops the buffered messages. They are read again when a member can take them. */
  release(): void {
    for (const { offsets } of this.slices) for (const [from, to] of pairsOf(offsets)) this.unread.add(from, to)
    this.slices.length = 0
    this.count = 0
  }

  /** Adds one slice for each run of messages whose earlier deliveries went alike. */
  #push(batch: Uint8Array, topic: string, base: number, from: number, to: number): void {
    const earlier = this.#earlier
    this.#read ??= new ScatteredOffsets()
    this.#read.add(base + from, base + to)
    for (let start = from; start < to;) {
      const failures = earlier.failuresOf(base + start)
      const hint = earlier.crashHintOf(base + start)
      const interruptions = earlier.interruptionsOf(base + start)
      const isAlike = (at: number) =>
        earlier.failuresOf(at) === failures &&
        earlier.crashHintOf(at) === hint &&
        earlier.interruptionsOf(at) === interruptions
      let end = start + 1
      while (end < to && isAlike(base + end)) end++
      this.slices.push(new BatchSlice(batch, topic, [start, end], failures + 1, hint, interruptions))
      this.count += end - start
      start = end
    }
  }
}
