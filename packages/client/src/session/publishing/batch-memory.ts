/** Batches up to this size share their memory. */
const SHARED_BYTES_MAX = 4 * 1024

/** Blocks grow up to this size, so that a client that publishes little keeps little memory. */
const BLOCK_BYTES_MAX = 32 * 1024

/**
 * Cuts the memory of small batches from larger blocks, because an allocation costs as much as the rest of a small
 * batch. No byte is used twice. Batches are answered in order, so a block does not live much longer than each of them.
 */
export class BatchMemory {
  #block = new ArrayBuffer(0)
  #usedBytes = 0

  /** Returns zeroed bytes. */
  readonly allocate = (bytes: number): Uint8Array => {
    if (bytes > SHARED_BYTES_MAX) return new Uint8Array(bytes)
    if (this.#usedBytes + bytes > this.#block.byteLength) {
      this.#block = new ArrayBuffer(Math.min(BLOCK_BYTES_MAX, bytes + 2 * this.#block.byteLength))
      this.#usedBytes = 0
    }
    this.#usedBytes += bytes
    return new Uint8Array(this.#block, this.#usedBytes - bytes, bytes)
  }
}
