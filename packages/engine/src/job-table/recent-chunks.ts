import { RECENT_CHUNKS_BYTES } from '../limits.js'

/** Memory for an entry besides its bytes. */
const ENTRY_BYTES = 200

/** The newest chunks of all jobs, by offset. The older half goes at once when the newer half is full. */
export class RecentChunks {
  #newer = new Map<number, Uint8Array>()
  #older = new Map<number, Uint8Array>()
  #newerBytes = 0

  get(offset: number): Uint8Array | undefined {
    return this.#newer.get(offset) ?? this.#older.get(offset)
  }

  add(offset: number, chunk: Uint8Array): void {
    const bytes = ENTRY_BYTES + chunk.byteLength
    if (bytes > RECENT_CHUNKS_BYTES / 2) return
    if (this.#newerBytes + bytes > RECENT_CHUNKS_BYTES / 2)
      [this.#older, this.#newer, this.#newerBytes] = [this.#newer, new Map(), 0]
    this.#newer.set(offset, chunk)
    this.#newerBytes += bytes
  }
}
