import { baseOffsetOf, type Offset } from '@gomq/protocol'

/** Memory for a batch besides its bytes: its view, and its entry in a map. */
const ENTRY_BYTES = 160

/**
 * Batches that were lately read from disk, by base offset. They are kept in two generations, and the older one is
 * dropped as a whole. So batches that share a buffer leave together.
 */
export class BatchCache {
  readonly #generationBytesMax: number
  #newer = new Map<Offset, Uint8Array>()
  #older = new Map<Offset, Uint8Array>()
  #newerBytes = 0

  constructor(bytesMax: number) {
    this.#generationBytesMax = bytesMax / 2
  }

  get(offset: Offset): Uint8Array | undefined {
    return this.#newer.get(offset) ?? this.#older.get(offset)
  }

  /** Whether so many batches, with so many bytes together, can be kept at the same time. */
  fits(count: number, bytes: number): boolean {
    return bytes + ENTRY_BYTES * count <= this.#generationBytesMax
  }

  /** @param bytes  the memory that the batches keep alive together */
  add(batches: readonly Uint8Array[], bytes: number): void {
    if (!this.fits(batches.length, bytes)) return
    if (!this.fits(batches.length, this.#newerBytes + bytes)) this.#age()
    this.#newerBytes += bytes + ENTRY_BYTES * batches.length
    for (const batch of batches) this.#newer.set(baseOffsetOf(batch), batch)
  }

  clear(): void {
    this.#age()
    this.#older.clear()
  }

  #age(): void {
    this.#older = this.#newer
    this.#newer = new Map()
    this.#newerBytes = 0
  }
}
