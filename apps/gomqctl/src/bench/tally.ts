const BYTES_MIN = 1024

/**
 * Tracks which messages of each producer have arrived, and counts duplicates. Uses one bit for each sequence number.
 */
export class Tally {
  readonly #bits: Uint8Array[]
  #seen = 0
  #doubled = 0

  constructor(producers: number) {
    this.#bits = Array.from({ length: producers }, () => new Uint8Array(BYTES_MIN))
  }

  /** Number of different messages that have arrived. */
  get seen(): number {
    return this.#seen
  }

  /** Number of repeated messages. A message that arrives three times counts as two. */
  get doubled(): number {
    return this.#doubled
  }

  /** Counts a message. Returns false if it had already arrived. */
  count(producer: number, sequence: number): boolean {
    let bits = this.#bits[producer]!
    const at = Math.floor(sequence / 8)
    if (at >= bits.length) {
      const longer = new Uint8Array(Math.max(at + 1, 2 * bits.length))
      longer.set(bits)
      this.#bits[producer] = bits = longer
    }
    const bit = 1 << (sequence % 8)
    if ((bits[at]! & bit) !== 0) {
      this.#doubled++
      return false
    }
    bits[at]! |= bit
    this.#seen++
    return true
  }

  /**
   * Number of messages of a producer that have not arrived.
   *
   * @param published  number of messages that the producer has published
   * @param excused    sequence numbers of failed publishes, which may arrive or not
   */
  missing(producer: number, published: number, excused: ReadonlySet<number>): number {
    const bits = this.#bits[producer]!
    let missing = 0
    for (let sequence = 0; sequence < published; sequence++)
      if (((bits[Math.floor(sequence / 8)] ?? 0) & (1 << (sequence % 8))) === 0 && !excused.has(sequence)) missing++
    return missing
  }
}
