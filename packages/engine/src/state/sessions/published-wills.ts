import { BoundedMap, baseOffsetOf, producerIdOf } from '@gomq/protocol'

/** Number of wills that are remembered. A broker never loses so many connections at a time. */
const WILLS_MAX = 100_000

/**
 * The most recently published wills, by producer id. Each will has its own producer id, which no other batch uses.
 *
 * If a broker fails before it has recorded that a will was published, the next leader tries to publish the will again.
 * This class lets that leader recognise the duplicate. The leader tries right after its start, so remembering the most
 * recent wills is enough.
 */
export class PublishedWills {
  /** Offsets of the wills, in the order of the log. */
  readonly #offsets: Map<number, number> = new BoundedMap(WILLS_MAX)

  /** The offset of the will of a producer; undefined if no published will is known. */
  offsetOf(producerId: number): number | undefined {
    return this.#offsets.get(producerId)
  }

  /** Records a will that is in the log. Does nothing if it is known. */
  apply(will: Uint8Array): void {
    this.add(producerIdOf(will), baseOffsetOf(will))
  }

  add(producerId: number, offset: number): void {
    if (this.#offsets.has(producerId)) return
    this.#offsets.set(producerId, offset)
  }

  /** Removes the wills from `toOffset` on, after the log was truncated there. */
  truncate(toOffset: number): void {
    for (const [producerId, offset] of this.#offsets) if (offset >= toOffset) this.#offsets.delete(producerId)
  }

  /** The committed wills. Reads the state while it is iterated. */
  *entries(highWatermark: number): Generator<[producerId: number, offset: number]> {
    for (const entry of this.#offsets) if (entry[1] < highWatermark) yield entry
  }
}
