import { ScatteredOffsets } from '../../collections/scattered-offsets.js'

/** Messages that no member of this leader holds, and that wait for a member of an earlier leader. */
export class InheritedLeases {
  /** Number of messages. */
  count = 0
  readonly #all = new ScatteredOffsets()
  readonly #started = new ScatteredOffsets()

  /** The messages from an offset on, as ascending half-open ranges. */
  within(from: number): number[] {
    return this.#all.within(from, Number.POSITIVE_INFINITY)
  }

  /** The messages whose start was reported, as ascending half-open ranges. */
  get started(): number[] {
    return this.#started.within(0, Number.POSITIVE_INFINITY)
  }

  has(offset: number): boolean {
    return this.count > 0 && this.#all.has(offset)
  }

  /** Whether the member had reported the start of the message. */
  hasStarted(offset: number): boolean {
    return this.count > 0 && this.#started.has(offset)
  }

  add(offset: number, isStarted: boolean): void {
    if (!this.has(offset)) this.count++
    this.#all.add(offset, offset + 1)
    if (isStarted) this.#started.add(offset, offset + 1)
  }

  delete(offset: number): void {
    if (!this.has(offset)) return
    this.count--
    this.#all.remove(offset, offset + 1)
    this.#started.remove(offset, offset + 1)
  }
}
