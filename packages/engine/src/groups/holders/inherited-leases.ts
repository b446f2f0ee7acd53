import { ScatteredOffsets } from '../../collections/scattered-offsets.js'

/** Messages that no member of this leader holds, and that wait for a member of an earlier leader. */
export class InheritedLeases {
  /** Number of messages. */
  count = 0
  readonly #all = new ScatteredOffsets()
  readonly #begun = new ScatteredOffsets()

  /** The messages from an offset on, as ascending half-open ranges. */
  within(from: number): number[] {
    return this.#all.within(from, Number.POSITIVE_INFINITY)
  }

  /** The messages whose start was reported, as ascending half-open ranges. */
  get begun(): number[] {
    return this.#begun.within(0, Number.POSITIVE_INFINITY)
  }

  has(offset: number): boolean {
    return this.count > 0 && this.#all.has(offset)
  }

  /** Whether the member had reported the start of the message. */
  hasBegun(offset: number): boolean {
    return this.count > 0 && this.#begun.has(offset)
  }

  add(offset: number, isBegun: boolean): void {
    if (!this.has(offset)) this.count++
    this.#all.add(offset, offset + 1)
    if (isBegun) this.#begun.add(offset, offset + 1)
  }

  delete(offset: number): void {
    if (!this.has(offset)) return
    this.count--
    this.#all.remove(offset, offset + 1)
    this.#begun.remove(offset, offset + 1)
  }
}
