/** With these, one absent hash in 2,000 is taken to be present. */
const BYTES_PER_HASH = 2
const PROBES = 10

/** A smaller filter would have more false positives, because probes coincide. */
const BYTES_MIN = 32

/** A fixed set of 32-bit hashes, with false positives but no false negatives (Bloom, 1970). */
export class BloomFilter {
  readonly #bits: Uint8Array

  constructor(hashes: ReadonlySet<number>) {
    this.#bits = new Uint8Array(Math.max(BYTES_MIN, BYTES_PER_HASH * hashes.size))
    for (const hash of hashes)
      for (let probe = 0; probe < PROBES; probe++) {
        const bit = this.#bitOf(hash, probe)
        this.#bits[bit >>> 3]! |= 1 << (bit & 7)
      }
  }

  get memoryBytes(): number {
    return this.#bits.length
  }

  mayHave(hash: number): boolean {
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = this.#bitOf(hash, probe)
      if ((this.#bits[bit >>> 3]! & (1 << (bit & 7))) === 0) return false
    }
    return true
  }

  #bitOf(hash: number, probe: number): number {
    const mixed = Math.imul(hash ^ (hash >>> 16) ^ Math.imul(probe, 0x9e3779b9), 0x85ebca6b)
    return (Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35) >>> 2) % (8 * this.#bits.length)
  }
}
