/**
 * Memory that successive reads reuse. Allocating new memory for each read would cost as much as reading and verifying
 * the batches.
 */
export class ReadBuffer {
  readonly #bytesMax: number
  #bytes = new Uint8Array(0)
  #used = 0
  #wanted = 0

  /** @param bytesMax  maximum size of the buffer; it starts empty and grows to the size that the reads need */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /**
   * Returns memory for `bytes` bytes, with arbitrary content. Allocates new memory if the buffer has too little left.
   */
  take(bytes: number): Uint8Array {
    this.#wanted += bytes
    if (this.#used + bytes > this.#bytes.byteLength) return new Uint8Array(bytes)
    this.#used += bytes
    return this.#bytes.subarray(this.#used - bytes, this.#used)
  }

  /** Makes the memory available again. The caller must no longer use memory from earlier calls of {@link take}. */
  reset(): void {
    const wanted = Math.min(this.#wanted, this.#bytesMax)
    if (wanted > this.#bytes.byteLength) this.#bytes = new Uint8Array(Math.min(2 * wanted, this.#bytesMax))
    this.#used = 0
    this.#wanted = 0
  }
}
