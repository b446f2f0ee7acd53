import { baseOffsetOf, nextOffsetOf, presentRanges, recordCountOf } from '@gomq/protocol'
import { pairsOf } from '../../flat-ranges.js'
import { GROUP_MESSAGES_PER_TURN } from '../../limits.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'
import { BatchSlice } from './batch-slice.js'

/**
 * Messages to hand out again, because they have failed, or a member has given them back or lost them. They are read
 * from the log again, the lowest offsets first.
 */
export class Redeliveries {
  readonly slices: BatchSlice[] = []
  count: number = 0
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  readonly #failuresOf: (offset: number) => number

  constructor(failuresOf: (offset: number) => number) {
    this.#failuresOf = failuresOf
  }

  get isEmpty(): boolean {
    return this.count === 0 && this.unread.min === undefined
  }

  /** Removes the offsets in [from, to) if they are not read yet. */
  remove(from: number, to: number): void {
    this.unread.remove(from, to)
  }

  add(from: number, to: number): void {
    this.unread.add(from, to)
  }

  /**
   * Handles the result of a read that covered [from, nextOffset). Messages that do not fit into one turn are read again
   * later.
   * @returns half-open ranges of the wanted offsets that are no longer in the log
   */
  handleRead(
    batches: readonly { readonly batch: Uint8Array; readonly topic: string }[],
    from: number,
    nextOffset: number,
  ): number[] {
    const end = this.unread.reach(from, nextOffset, GROUP_MESSAGES_PER_TURN)
    for (const { batch, topic } of batches) {
      const base = baseOffsetOf(batch)
      const wanted = this.unread.within(base, Math.min(base + recordCountOf(batch), nextOffsetOf(batch), end))
      for (let i = 0; i < wanted.length; i += 2) {
        for (const [first, to] of pairsOf(presentRanges(batch, wanted[i]! - base, wanted[i + 1]! - base))) {
          this.unread.remove(base + first, base + to)
          this.#push(batch, topic, base, first, to)
        }
      }
    }
    const gone = this.unread.within(from, end)
    this.unread.remove(from, end)
    return gone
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

  /** Adds one slice for each run of messages with the same number of failures. */
  #push(batch: Uint8Array, topic: string, base: number, from: number, to: number): void {
    for (let start = from; start < to; ) {
      const failures = this.#failuresOf(base + start)
      let end = start + 1
      while (end < to && this.#failuresOf(base + end) === failures) end++
      this.slices.push(new BatchSlice(batch, topic, [start, end], failures + 1))
      this.count += end - start
      start = end
    }
  }
}
