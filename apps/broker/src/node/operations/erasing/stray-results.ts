import { resultsIn } from '@gomq/engine'
import { isControl, OffsetRanges, RESULTS_PREFIX, topicOf } from '@gomq/protocol'
import { messagesOf } from './history-reader.js'

/**
 * Finds the results in the archive to which no job leads. A base has those that the cleaner had not yet removed. Nobody
 * can read them, and nothing tells whose they were, so every erasure takes them.
 */
export class StrayResults {
  readonly #unclaimed = new Set<number>()
  readonly #claimed = new OffsetRanges()

  get offsets(): number[] {
    return [...this.#unclaimed].filter((offset) => !this.#claimed.has(offset))
  }

  /** The record of a job's end follows its result, unless the cleaner has removed it. */
  handleBatch(batch: Uint8Array): void {
    if (isControl(batch)) {
      if (this.#unclaimed.size > 0) for (const offset of resultsIn(batch, () => true)) this.#unclaimed.delete(offset)
    } else if (topicOf(batch).startsWith(RESULTS_PREFIX))
      for (const { offset } of messagesOf(batch)) this.#unclaimed.add(offset)
  }

  /** Called with the result of a job in a snapshot. */
  claim(offset: number | undefined): void {
    if (offset !== undefined) this.#claimed.add(offset, offset + 1)
  }
}
