/** Finds missing and duplicated messages, in any order of arrival, by counting per slot (see `values.ts`). */
export class Tally {
  readonly #counts: Uint32Array
  #messages = 0

  constructor(slots: number) {
    this.#counts = new Uint32Array(slots)
  }

  /** Counts a message. Throws a RangeError if `slot` is out of range. */
  add(slot: number): void {
    if (slot >= this.#counts.length) throw new RangeError(`a message says that it is of slot ${slot}; it is not ours`)
    this.#counts[slot]!++
    this.#messages++
  }

  /** Number of messages, including duplicates. */
  get messages(): number {
    return this.#messages
  }

  /** Number of messages of each slot. */
  get counts(): number[] {
    return [...this.#counts]
  }

  /** Adds the counts of another tally. */
  merge(counts: readonly number[]): void {
    for (const [slot, count] of counts.entries()) {
      this.#counts[slot]! += count
      this.#messages += count
    }
  }

  /** Compares the counts with the messages 0 to `sent - 1`, each of which should have arrived once. */
  audit(sent: number): { readonly lost: number; readonly duplicated: number } {
    const slots = this.#counts.length
    let [lost, duplicated] = [0, 0]
    for (const [slot, count] of this.#counts.entries()) {
      const expected = Math.ceil(Math.max(0, sent - slot) / slots)
      if (count < expected) lost += expected - count
      else duplicated += count - expected
    }
    return { lost, duplicated }
  }
}
