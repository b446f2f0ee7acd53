import { OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../../flat-ranges.js'

/**
 * Messages that were next in line when no member was fit for them, by topic. They count as handed out and given back,
 * so that they do not block others.
 */
export class SetAside {
  readonly #byTopic = new Map<string, OffsetRanges>()

  get isEmpty(): boolean {
    return this.#byTopic.size === 0
  }

  /** @param ranges  half-open ranges of offsets */
  add(topic: string, ranges: readonly number[]): void {
    let offsets = this.#byTopic.get(topic)
    if (offsets === undefined) this.#byTopic.set(topic, (offsets = new OffsetRanges()))
    for (const [from, to] of pairsOf(ranges)) offsets.add(from, to)
  }

  /**
   * Removes and returns the first messages of each topic, as many as `wantedOf` returns for the topic.
   * @returns half-open ranges of offsets
   */
  take(wantedOf: (topic: string) => number): number[] {
    const taken: number[] = []
    for (const [topic, offsets] of this.#byTopic) {
      let left = wantedOf(topic)
      for (const [from, end] of pairsOf(left > 0 ? offsets.toArray() : [])) {
        const to = Math.min(end, from + left)
        taken.push(from, to)
        offsets.remove(from, to)
        left -= to - from
        if (left === 0) break
      }
      if (offsets.isEmpty) this.#byTopic.delete(topic)
    }
    return taken
  }

  /** Removes a message. @returns whether it was here */
  delete(offset: number): boolean {
    for (const [topic, offsets] of this.#byTopic) {
      if (offsets.remove(offset, offset + 1) === 0) continue
      if (offsets.isEmpty) this.#byTopic.delete(topic)
      return true
    }
    return false
  }
}
