import { baseOffsetOf, OffsetRanges, presentRanges, recordCountOf } from '@gomq/protocol'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import { offsetsOf, pairsOf } from '../../flat-ranges.js'
import { GROUP_MESSAGES_PER_TURN } from '../../limits.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'
import type { TopicBatch } from '../group-reads.js'
import type { KeyOrder } from './key-order.js'

/** The result of a read of messages whose keys were unknown. */
export interface KeyClaims {
  /** Half-open ranges of messages that wait for an earlier one with the same key. */
  readonly parked: readonly number[]
  /** Offsets of the other messages. */
  readonly free: readonly number[]
}

/**
 * Messages that were unfinished when this leader began, and whose keys it does not know yet. They are read in order
 * before anything is handed out. For each key, the first message continues and the others wait for it.
 */
export class UnclaimedKeys {
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  readonly #readable: ReadableBatches | undefined

  constructor(readable: ReadableBatches | undefined) {
    this.#readable = readable
  }

  add(from: number, to: number): void {
    this.unread.add(from, to)
  }

  /**
   * Handles the result of a read that covered [from, nextOffset). Messages that do not fit into one turn are read again
   * later.
   */
  take(batches: readonly TopicBatch[], from: number, nextOffset: number, keyOrder: KeyOrder): KeyClaims {
    const parked = new OffsetRanges()
    const reach = this.unread.reach(from, nextOffset, GROUP_MESSAGES_PER_TURN)
    for (const { batch } of batches) {
      const base = baseOffsetOf(batch)
      const readable = this.#readable?.of(batch) ?? batch
      for (const [first, end] of pairsOf(this.unread.within(base, Math.min(base + recordCountOf(batch), reach)))) {
        const present = presentRanges(readable, first - base, end - base)
        const admitted = new OffsetRanges()
        for (const [at, to] of pairsOf(keyOrder.admit(readable, present))) admitted.add(base + at, base + to)
        for (const [at, to] of pairsOf(present))
          for (const [waiting, waitingTo] of pairsOf(admitted.gaps(base + at, base + to)))
            parked.add(waiting, waitingTo)
      }
    }
    const free: number[] = []
    for (const offset of offsetsOf(this.unread.within(from, reach))) if (!parked.has(offset)) free.push(offset)
    this.unread.remove(from, reach)
    return { parked: parked.toArray(), free }
  }
}
