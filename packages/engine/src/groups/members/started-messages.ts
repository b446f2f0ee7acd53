import { OffsetRanges } from '@gomq/protocol'
import { offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import { deleteOffsets } from '../../state/groups/groups.js'

/** The messages that a member's program has started on, for a member that reports this. */
export class StartedMessages {
  readonly #all = new OffsetRanges()
  /** Those without a lease. The first of them was started at `#unleasedSinceMs`. */
  readonly #unleased = new OffsetRanges()
  /** By offset, when the start was reported. */
  readonly #sinceMs = new Map<number, number>()
  #unleasedSinceMs = 0
  #renewMs = 0

  /** Ascending half-open ranges. */
  get ranges(): number[] {
    return this.#all.toArray()
  }

  has(offset: number): boolean {
    return this.#all.has(offset)
  }

  /** @param ranges  half-open ranges of messages that the member holds */
  add(ranges: readonly number[], nowMs: number): void {
    if (this.#unleased.isEmpty) this.#unleasedSinceMs = nowMs
    for (const offset of offsetsOf(ranges)) if (!this.#sinceMs.has(offset)) this.#sinceMs.set(offset, nowMs)
    for (let i = 0; i < ranges.length; i += 2) {
      this.#all.add(ranges[i]!, ranges[i + 1]!)
      this.#unleased.add(ranges[i]!, ranges[i + 1]!)
    }
  }

  /** @param ranges  half-open ranges of messages that the member no longer holds */
  remove(ranges: readonly number[]): void {
    if (this.#all.isEmpty) return
    for (let i = 0; i < ranges.length; i += 2) {
      this.#all.remove(ranges[i]!, ranges[i + 1]!)
      this.#unleased.remove(ranges[i]!, ranges[i + 1]!)
      deleteOffsets(this.#sinceMs, ranges[i]!, ranges[i + 1]!)
    }
  }

  /** How long these messages have run together. One that was too quick for a report of its start counts 0. */
  runMsOf(ranges: readonly number[], nowMs: number): number {
    let sum = 0
    if (this.#sinceMs.size > 0)
      for (const offset of offsetsOf(ranges)) sum += nowMs - (this.#sinceMs.get(offset) ?? nowMs)
    return sum
  }

  /** The messages in these half-open ranges that are not started. */
  missingIn(ranges: readonly number[]): number[] {
    return [...pairsOf(ranges)].flatMap(([from, to]) => this.#all.gaps(from, to))
  }

  clear(): void {
    this.#all.clear()
    this.#sinceMs.clear()
    this.#unleased.clear()
  }

  /** When {@link takeLongHeld} must be called; infinity: not before a message is added. */
  nextLeaseMs(afterMs: number): number {
    if (this.#all.isEmpty) return Number.POSITIVE_INFINITY
    return this.#unleased.isEmpty ? this.#renewMs : this.#unleasedSinceMs + afterMs
  }

  /**
   * The messages without a lease, once the first of them has run for `afterMs`. After each half of `ackTimeoutMs` all
   * messages, to renew their leases.
   * @returns half-open ranges
   */
  takeLongHeld(afterMs: number, ackTimeoutMs: number, nowMs: number): number[] {
    if (nowMs < this.nextLeaseMs(afterMs)) return []
    const isRenewal = nowMs >= this.#renewMs
    if (isRenewal) this.#renewMs = nowMs + ackTimeoutMs / 2
    const ranges = (isRenewal ? this.#all : this.#unleased).toArray()
    this.#unleased.clear()
    return ranges
  }
}
