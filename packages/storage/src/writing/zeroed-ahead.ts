import type { FileHandle } from '../file-system.js'
import { SMALL_ROUND_BYTES_MAX } from '../limits.js'
import { isOutOfSpace } from './full-disk.js'

/**
 * Writes zeros after the log's end before the space is needed. A small round then overwrites blocks that the file
 * already has, and its sync writes only these blocks. If the file grew instead, each sync would also write to the file
 * system's journal (docs/decisions/0017).
 *
 * This pays only for small rounds, because each block is written twice: first with zeros, then with batches. A file
 * that is sealed or closed is truncated to the log's end; after a crash, recovery does this.
 */
export class ZeroedAhead {
  readonly #zeros: Uint8Array
  /** End of the synced zeros after the log's end, as a position in the file; 0 if there are none. */
  #endBytes = 0
  /** After the disk had no space for zeros, the next attempt waits until the log uses this many bytes of the file. */
  #retryBytes = 0

  /** @param aheadBytes  bytes of zeros written at once; 0 for none */
  constructor(aheadBytes: number) {
    this.#zeros = new Uint8Array(aheadBytes)
  }

  /**
   * Called when a round of `roundBytes` was synced and no batches wait. Writes more zeros if at most a sixteenth of
   * them is left. The log uses `usedBytes` of the file, which may grow to `bytesMax`.
   */
  async handleSynced(file: FileHandle, usedBytes: number, roundBytes: number, bytesMax: number): Promise<void> {
    const from = Math.max(this.#endBytes, usedBytes)
    const end = Math.min(usedBytes + this.#zeros.byteLength, bytesMax)
    if (usedBytes < this.#retryBytes) return
    if (roundBytes > SMALL_ROUND_BYTES_MAX || end <= from || 16 * (from - usedBytes) > this.#zeros.byteLength) return
    try {
      await file.writev([this.#zeros.subarray(0, end - from)], from)
    } catch (error) {
      if (!isOutOfSpace(error)) throw error
      // The zeros are removed, so that batches get the space that is left. The truncation is synced, because the
      // segment may be sealed next, and must then end with its last batch.
      await file.truncate(usedBytes)
      await file.sync()
      this.forget()
      this.#retryBytes = usedBytes + this.#zeros.byteLength
      return
    }
    await file.sync()
    this.#endBytes = end
  }

  /** Truncates the file to the `usedBytes` that the log uses, and syncs it. No write may be under way. */
  async trim(file: FileHandle, usedBytes: number): Promise<void> {
    if (this.#endBytes <= usedBytes) return this.forget()
    await file.truncate(usedBytes)
    await file.sync()
    this.forget()
  }

  /** Forgets the zeros. Called when the file was truncated, or when the log continues in another file. */
  forget(): void {
    this.#endBytes = 0
    this.#retryBytes = 0
  }
}
