/**
 * Counts the bytes that were appended but are not yet committed, so that publishers can be paused when they are faster
 * than the disk.
 */
export class UnsyncedBytes {
  readonly #bytesMax: number
  /** End of the log after each append that is not yet committed, and the bytes of that append. */
  #ends: number[] = []
  #sizes: number[] = []
  /** Index of the first entry that is still counted. */
  #first = 0
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Whether publishers must wait. */
  get isOver(): boolean {
    return this.#bytes > this.#bytesMax
  }

  /**
   * Whether waiting publishers may continue. True only at half of the maximum or less, so that they do not stop and
   * start at each batch.
   */
  get isLow(): boolean {
    return this.#bytes <= this.#bytesMax / 2
  }

  /** Called when an append of `bytes` bytes has moved the log end to `endOffset`. */
  handleAppended(endOffset: number, bytes: number): void {
    this.#ends.push(endOffset)
    this.#sizes.push(bytes)
    this.#bytes += bytes
  }

  /** Called when everything below `syncedOffset` has committed. */
  handleSynced(syncedOffset: number): void {
    while (this.#first < this.#ends.length && this.#ends[this.#first]! <= syncedOffset) {
      this.#bytes -= this.#sizes[this.#first]!
      this.#first++
    }
    if (this.#first === this.#ends.length || this.#first > 4096) {
      this.#ends = this.#ends.slice(this.#first)
      this.#sizes = this.#sizes.slice(this.#first)
      this.#first = 0
    }
  }
}
