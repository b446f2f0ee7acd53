import { NAMES_LEARNED_AT_ONCE } from '../limits.js'
import type { LogState } from '../log-state.js'
import type { IndexCache } from '../segment/index-cache.js'
import type { Segment } from '../segment/segment.js'

/**
 * Names of the topics in segments whose indexes are on disk. They are read when a list of topics is first requested,
 * and then cached. When more than half of the segments that were read have been removed from the log, the cache is
 * cleared and filled again.
 */
export class ColdTopics {
  readonly #state: LogState
  readonly #indexes: IndexCache
  #names = new Set<string>()
  readonly #learned = new Set<Segment>()

  constructor(state: LogState, indexes: IndexCache) {
    this.#state = state
    this.#indexes = indexes
  }

  /** The names that are known so far, without duplicates. */
  names(): Iterable<string> {
    return this.#names
  }

  /**
   * Reads the names of the segments that were not read yet, newest first.
   * @param isOver  called after each segment; if it returns true, this call ends and the next call continues there
   * @param pause   called after every thousand names, to let other work run
   */
  async learn(isOver: () => boolean, pause: () => Promise<void>): Promise<void> {
    const segments = new Set(this.#state.segments)
    if ([...this.#learned].filter((segment) => segments.has(segment)).length < this.#learned.size / 2) {
      this.#learned.clear()
      this.#names = new Set()
    }
    for (const segment of [...segments].reverse()) {
      if (segment.index !== undefined || this.#learned.has(segment)) continue
      const { names } = await this.#indexes.peek(segment)
      const known = this.#names
      let count = 0
      for (const name of names) {
        if (name !== '') known.add(name)
        if (++count % NAMES_LEARNED_AT_ONCE === 0) await pause()
      }
      // Another call may have cleared the cache during a pause. Then the next call reads this segment again.
      if (known === this.#names) this.#learned.add(segment)
      if (isOver()) return
    }
  }
}
