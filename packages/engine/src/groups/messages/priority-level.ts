import { baseOffsetOf, nextOffsetOf, presentRanges } from '@gomq/protocol'
import { BatchSlice } from './batch-slice.js'
import type { Redeliveries } from './redeliveries.js'

/**
 * The messages of one priority that no member has got yet. The level buffers what it reads from the log. When it has
 * read everything, it is tailing: it buffers batches as they commit. If the buffer gets full, the level goes back to
 * reading.
 *
 *     dispatched | slices | to be read        tailing: nothing is to be read
 *                ^position  ^nextOffset
 */
export class PriorityLevel {
  readonly slices: BatchSlice[] = []
  /** Messages of this priority or of a lower one to dispatch again. Reading them shows which it is. */
  readonly redeliveries: Redeliveries
  /** Number of messages in the slices. */
  count: number = 0
  /** The log was searched up to this offset. Out of date while {@link isTailing} is set. */
  nextOffset: number
  /** Whether everything that has committed was searched. */
  isTailing: boolean = false
  /** The first waiting message, as a group without members has last read it. An erasure drops it with the buffer. */
  first: { readonly offset: number; mayBeGone(): boolean } | undefined
  #bytes = 0
  /** The log may have messages of this level up to here that are not buffered. */
  #unreadTo: number

  constructor(position: number, highWatermark: number, redeliveries: Redeliveries) {
    this.nextOffset = position
    this.#unreadTo = highWatermark
    this.redeliveries = redeliveries
  }

  /** Whether messages of this level may be waiting in the log, so that lower levels must wait for a read. */
  get isBehind(): boolean {
    return !this.isTailing && this.nextOffset < this.#unreadTo
  }

  /** Whether the level has nothing to dispatch, and nothing to read. */
  get isIdle(): boolean {
    return this.count === 0 && this.isTailing && this.redeliveries.isEmpty
  }

  /** Whether the buffer is less than half full, so that more should be read. */
  isLow(bytesMax: number): boolean {
    return this.#bytes < bytesMax / 2
  }

  /** Whether the buffer is full. Messages that commit meanwhile are read later. */
  isFull(bytesMax: number): boolean {
    return this.#bytes >= bytesMax
  }

  /** The offset below which every message was dispatched, or is not for the level. */
  positionAt(highWatermark: number): number {
    return this.slices[0]?.firstOffset ?? (this.isTailing ? highWatermark : this.nextOffset)
  }

  /** Buffers a committed batch, if the level is tailing and has capacity. */
  handleCommitted(batch: Uint8Array, topic: string, bytesMax: number): void {
    if (this.isFull(bytesMax) || !this.isTailing) this.fallBehind(batch)
    else this.#push(batch, topic, presentRanges(batch))
  }

  /** Stops tailing at a committed batch that is not buffered. The batch is read when a member can take it. */
  fallBehind(batch: Uint8Array): void {
    this.#unreadTo = nextOffsetOf(batch)
    if (!this.isTailing) return
    this.isTailing = false
    this.nextOffset = baseOffsetOf(batch)
  }

  /** Buffers a batch that was read. @param ranges  its new messages, as half-open ranges of record positions */
  add(batch: Uint8Array, topic: string, ranges: number[]): void {
    this.#push(batch, topic, ranges)
    this.nextOffset = Math.max(this.nextOffset, nextOffsetOf(batch))
  }

  /** Records that the log was searched up to `nextOffset`. */
  advance(nextOffset: number, highWatermark: number): void {
    this.nextOffset = Math.max(this.nextOffset, nextOffset)
    this.isTailing = this.nextOffset >= highWatermark
  }

  /** Must be called when `count` messages were taken from the first slice. */
  handleTaken(count: number): void {
    this.count -= count
    if (this.slices[0]!.count === 0) this.dropFirst()
  }

  dropFirst(): void {
    const first = this.slices.shift()!
    this.count -= first.count
    this.#bytes -= first.heldBytes
  }

  /** Drops the buffer. Its messages are read again when a member can take them. */
  release(highWatermark: number): void {
    this.nextOffset = this.positionAt(highWatermark)
    if (this.slices.length > 0) this.#unreadTo = highWatermark
    this.isTailing &&= this.slices.length === 0
    this.first = undefined
    this.slices.length = 0
    this.count = 0
    this.#bytes = 0
  }

  #push(batch: Uint8Array, topic: string, ranges: number[]): void {
    if (ranges.length === 0) return
    const slice = new BatchSlice(batch, topic, ranges, 1)
    this.slices.push(slice)
    this.count += slice.count
    this.#bytes += slice.heldBytes
  }
}
