import { baseOffsetOf, bodyCrcOf, type Crc32, epochOf, type Inflate, NO_OFFSET, readableBatch } from '@gomq/protocol'

/**
 * Decompresses batches for clients that cannot. Caches the last batch, so that it is decompressed only once for all
 * subscribers when it commits, and only once for a slow client that gets it in parts. A batch has at most 1 MiB, so
 * this takes about 3 ms and 1 MiB of memory.
 */
export class ReadableBatches {
  readonly #inflate: Inflate
  readonly #crc32: Crc32
  #compressed: Uint8Array | null = null
  #readable: Uint8Array | null = null

  constructor(inflate: Inflate, crc32: Crc32) {
    this.#inflate = inflate
    this.#crc32 = crc32
  }

  /** The decompressed batch. If decompression fails, returns a batch whose records cannot be decoded. */
  of(batch: Uint8Array): Uint8Array {
    if (this.#compressed !== null && isSameBatch(batch, this.#compressed)) return this.#readable!
    const readable = readableBatch(batch, this.#inflate, this.#crc32)
    this.#readable = readable
    this.#compressed = batch
    return readable
  }
}

/** Compares header fields, because each read of the log returns a new copy of a batch. */
function isSameBatch(a: Uint8Array, b: Uint8Array): boolean {
  if (a === b) return true
  const offset = baseOffsetOf(a)
  return (
    offset !== NO_OFFSET &&
    offset === baseOffsetOf(b) &&
    epochOf(a) === epochOf(b) &&
    a.byteLength === b.byteLength &&
    bodyCrcOf(a) === bodyCrcOf(b)
  )
}
