import { baseOffsetOf, isHole, recordCountOf, recordsBytesOf } from '@gomq/protocol'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import { offsetsOf } from '../../flat-ranges.js'
import { DEAD_LETTERS_AT_ONCE, GROUP_MESSAGES_PER_TURN, READ_BYTES_MAX } from '../../limits.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'
import type { TopicBatch } from '../group-reads.js'
import { CAUSES, type Cause } from './causes.js'
import type { DeadMessage } from './dead-letter.js'

/** The result of a read of {@link PendingDeadLetters}. */
export interface DeadLetterRead {
  /** Messages that become dead letters now, in one atomic unit. */
  readonly dead: readonly DeadMessage[]
  /** Half-open ranges of offsets that are no longer in the log, so that they cannot become letters. */
  readonly gone: readonly number[]
}

/** Messages that a group has given up. They are read from the log again and become dead letters. */
export class PendingDeadLetters {
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  /** Why each message was given up. May be unknown for the messages of an earlier leader. */
  readonly #causes = new Map<number, Cause>()
  readonly #readable: ReadableBatches | undefined

  constructor(readable: ReadableBatches | undefined) {
    this.#readable = readable
  }

  /** @param cause  why the message was given up, if this is known */
  add(offset: number, cause: Cause | undefined): void {
    this.unread.add(offset, offset + 1)
    if (cause !== undefined) this.#causes.set(offset, cause)
  }

  /**
   * Handles the result of a read that covered [from, nextOffset). Messages that do not fit into one turn are read again
   * later.
   * @param failuresOf  how often the delivery of a message has failed
   */
  take(
    batches: readonly TopicBatch[],
    from: number,
    nextOffset: number,
    failuresOf: (offset: number) => number,
  ): DeadLetterRead {
    const dead: DeadMessage[] = []
    let bytes = 0
    let end = this.unread.reach(from, nextOffset, GROUP_MESSAGES_PER_TURN)
    for (const message of this.#messagesIn(batches, failuresOf)) {
      const offset = baseOffsetOf(message.batch) + message.index
      const messageBytes = recordsBytesOf(message.batch, message.index, message.index + 1)
      // A large message is written alone. Together with others it may not fit into one atomic unit.
      if (dead.length === DEAD_LETTERS_AT_ONCE || (dead.length > 0 && bytes + messageBytes > READ_BYTES_MAX)) {
        end = Math.min(end, offset)
        break
      }
      dead.push(message)
      bytes += messageBytes
      this.unread.remove(offset, offset + 1)
      this.#causes.delete(offset)
    }
    const gone = this.unread.within(from, end)
    this.unread.remove(from, end)
    return { dead, gone }
  }

  *#messagesIn(batches: readonly TopicBatch[], failuresOf: (offset: number) => number): Generator<DeadMessage> {
    for (const { batch, topic } of batches) {
      const base = baseOffsetOf(batch)
      const readable = this.#readable?.of(batch) ?? batch
      for (const offset of offsetsOf(this.unread.within(base, base + recordCountOf(batch)))) {
        const index = offset - base
        if (isHole(readable, index)) continue
        const attempts = failuresOf(offset)
        const cause = this.#causes.get(offset) ?? { cause: CAUSES.forgotten }
        yield { batch: readable, topic, index, attempts, ...cause }
      }
    }
  }
}
