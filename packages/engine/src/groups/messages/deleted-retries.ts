import { offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import { KEYS_READ_BYTES_MAX } from '../../limits.js'
import type { Group } from '../../state/groups/groups.js'
import { type GroupReads, IN_ALL_TOPICS, rangesIn, type TopicBatch } from '../group-reads.js'

/** What {@link DeletedRetries} needs from the group. */
export interface DeletedRetriesPort {
  readonly reads: GroupReads
  isDeleted(batch: TopicBatch): boolean
  /** Called for a message that was waiting when its topic was deleted. */
  handleDeleted(offset: number): void
}

/**
 * Finds the messages of a deleted topic among those that wait for a retry. Otherwise they would be counted, and hold up
 * their keys, until they are due. Only the log knows their topics.
 */
export class DeletedRetries {
  readonly #port: DeletedRetriesPort
  readonly #unread = new ScatteredOffsets()

  constructor(port: DeletedRetriesPort) {
    this.#port = port
  }

  /** Adds the waiting messages of the group. Yields after each. */
  *load({ waiting }: Group): Generator<void> {
    for (const [offset] of waiting) yield this.#unread.add(offset, offset + 1)
  }

  /** Begins the next read, if one is needed and none is pending. */
  read(): void {
    if (this.#unread.count === 0) return
    this.#port.reads.readAgain(this.#unread, KEYS_READ_BYTES_MAX, IN_ALL_TOPICS, (found, missing) => {
      const deleted = rangesIn(found.filter(this.#port.isDeleted))
      // The cleaner may have removed some of them already.
      for (const offset of offsetsOf([...missing, ...deleted])) this.#port.handleDeleted(offset)
    })
  }
}
