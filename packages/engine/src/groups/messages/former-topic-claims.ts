import { baseOffsetOf, nextOffsetOf } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import { SPARSE_READ_BYTES_MAX } from '../../limits.js'
import type { GroupTopics } from '../../state/groups/group-topics.js'
import type { GroupReads } from '../group-reads.js'

/**
 * Finds the claimed messages whose topic has left the group before their dispatch was recorded. The positions pass such
 * a message, but it is not done: it is above the floor of its topic, so the group dispatches it when the topic returns.
 */
export class FormerTopicClaims {
  readonly #searched = new ScatteredOffsets()
  readonly #found = new ScatteredOffsets()

  /** Whether {@link search} has found the message. */
  has(offset: number): boolean {
    return this.#found.has(offset)
  }

  /**
   * @param claimed  half-open ranges, ascending
   * @param purpose  of the read
   * @returns whether it is finished; if not, call it again when a read has ended
   */
  search(claimed: readonly number[], topics: GroupTopics, reads: GroupReads, purpose: object): boolean {
    const from = topics.hasFormer ? this.#firstUnsearched(claimed) : undefined
    if (from === undefined) return true
    const hasLeft = (topic: string) => topics.leftAtMsOf(topic) !== undefined
    reads.read(purpose, from, SPARSE_READ_BYTES_MAX, hasLeft, (batches, nextOffset) => {
      for (const { batch, topic } of batches) {
        const first = topics.firstNewFrom(topic, baseOffsetOf(batch))
        if (first < nextOffsetOf(batch)) this.#found.add(first, nextOffsetOf(batch))
      }
      this.#searched.add(from, nextOffset)
    })
    return false
  }

  #firstUnsearched(claimed: readonly number[]): number | undefined {
    for (const [from, to] of pairsOf(claimed)) {
      let first = from
      for (const [searched, end] of pairsOf(this.#searched.within(from, to))) if (searched === first) first = end
      if (first < to) return first
    }
    return undefined
  }
}
