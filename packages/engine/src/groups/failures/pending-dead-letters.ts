import { baseOffsetOf, recordsBytesOf } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import { DEAD_LETTERS_AT_ONCE, READ_BYTES_MAX } from '../../limits.js'
import { CAUSES, type Cause } from '../../records/causes.js'
import type { DeadMessage } from '../../records/dead-letter.js'
import type { FoundAgain } from '../group-reads.js'

/** Messages that get no further attempt. They are read from the log again and become dead letters. */
export class PendingDeadLetters {
  /** Offsets that are not read yet. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  /** Why each message was dead-lettered. May be unknown for the messages of an earlier leader. */
  readonly #causes = new Map<number, Cause>()
  readonly #readable: ReadableBatches | undefined

  constructor(readable: ReadableBatches | undefined) {
    this.#readable = readable
  }

  /** @param cause  why the message was dead-lettered, if this is known */
  add(offset: number, cause: Cause | undefined): void {
    this.unread.add(offset, offset + 1)
    if (cause !== undefined) this.#causes.set(offset, cause)
  }

  /**
   * The first of these messages, as many as fit into one atomic unit. The others are read again later.
   * @param failuresOf  how often the delivery of a message has failed
   */
  take(found: readonly FoundAgain[], failuresOf: (offset: number) => number): DeadMessage[] {
    const dead: DeadMessage[] = []
    let bytes = 0
    // A large message is written alone. Together with others it may not fit into one atomic unit.
    const isFull = () => dead.length === DEAD_LETTERS_AT_ONCE || (dead.length > 0 && bytes > READ_BYTES_MAX)
    for (const { batch: stored, topic, positions } of found) {
      const batch = isFull() ? stored : (this.#readable?.of(stored) ?? stored)
      for (const index of offsetsOf(positions)) {
        const offset = baseOffsetOf(batch) + index
        if (!isFull()) bytes += recordsBytesOf(batch, index, index + 1)
        if (isFull()) this.add(offset, undefined)
        else {
          const cause = this.#causes.get(offset) ?? { cause: CAUSES.forgotten }
          dead.push({ batch, topic, index, attempts: failuresOf(offset), ...cause })
          this.#causes.delete(offset)
        }
      }
    }
    return dead
  }
}
