import { baseOffsetOf, presentRanges, recordCountOf } from '@gomq/protocol'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import { offsetsOf, pairsOf } from '../../flat-ranges.js'
import { GROUP_MESSAGES_PER_TURN } from '../../limits.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'
import type { Group } from '../../state/groups/groups.js'
import type { TopicBatch } from '../group-reads.js'

/**
 * Messages that were unfinished when this leader began or `orderBy` changed, and whose keys are not known yet. They are
 * read in order before anything is handed out.
 */
export class UnknownKeys {
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  readonly #readable: ReadableBatches | undefined
  /** Messages that were finished before {@link load} ended. The committed group may still list them. */
  #finished: ScatteredOffsets | undefined = new ScatteredOffsets()

  constructor(readable: ReadableBatches | undefined) {
    this.#readable = readable
  }

  /** Adds the unfinished messages of the group, except those that are dying. Yields after each. */
  *load({ open, waiting }: Group, isDying: (offset: number) => boolean): Generator<void> {
    for (const [from, to] of pairsOf(open.toArray())) yield this.unread.add(from, to)
    for (const [offset] of waiting) yield isDying(offset) ? undefined : this.unread.add(offset, offset + 1)
    for (const [from, to] of pairsOf(this.#finished!.toArray())) this.unread.remove(from, to)
    this.#finished = undefined
  }

  /** Called when the messages in [from, to) are done or dead. */
  finish(from: number, to: number): void {
    this.unread.remove(from, to)
    this.#finished?.add(from, to)
  }

  /**
   * Handles the result of a read that covered [from, nextOffset). Messages that do not fit into one turn are read again
   * later.
   * @param learn  gets each message, in a batch that is not compressed
   */
  take(
    batches: readonly TopicBatch[],
    from: number,
    nextOffset: number,
    learn: (batch: Uint8Array, index: number) => void,
  ): void {
    const reach = this.unread.reach(from, nextOffset, GROUP_MESSAGES_PER_TURN)
    for (const { batch } of batches) {
      const base = baseOffsetOf(batch)
      const readable = this.#readable?.of(batch) ?? batch
      for (const [first, end] of pairsOf(this.unread.within(base, Math.min(base + recordCountOf(batch), reach))))
        for (const index of offsetsOf(presentRanges(readable, first - base, end - base))) learn(readable, index)
    }
    this.unread.remove(from, reach)
  }
}
