import { Buffer } from 'node:buffer'
import { plainBytes } from '@gomq/protocol'

/**
 * Parts up to this size, in bytes, are copied into one write. Copying them is cheaper than a separate write, which
 * takes a microsecond.
 */
const JOINED_PART_BYTES_MAX = 4 * 1024

/**
 * Collects the bytes sent in one turn of the event loop into few writes. Small parts that follow each other are joined;
 * larger ones are written without a copy.
 */
export class WriteCoalescer {
  #writes: Uint8Array[] = []
  /** Small parts after the last write. */
  #small: Uint8Array[] = []
  #bytes = 0

  get bytes(): number {
    return this.#bytes
  }

  /** Adds bytes, which must not change until they are written. */
  add(part: Uint8Array): void {
    this.#bytes += part.byteLength
    if (part.byteLength <= JOINED_PART_BYTES_MAX) this.#small.push(part)
    else {
      this.#join()
      this.#writes.push(part)
    }
  }

  /** Removes and returns the writes, in order. */
  take(): readonly Uint8Array[] {
    this.#join()
    const writes = this.#writes
    this.#writes = []
    this.#bytes = 0
    return writes
  }

  #join(): void {
    if (this.#small.length === 0) return
    // Node.js takes small buffers from a pool, which is cheaper than an allocation.
    this.#writes.push(this.#small.length === 1 ? this.#small[0]! : plainBytes(Buffer.concat(this.#small)))
    this.#small = []
  }
}
