import type { FileHandle } from '../file-system.js'
import { SCAN_CHUNK_BYTES } from '../limits.js'

/** Reads a file of any size through a sliding buffer. */
export class FileWindow {
  readonly file: FileHandle
  /** Size of the file when the window was created, or less. Anything beyond is ignored. */
  readonly fileBytes: number
  readonly #chunkBytes: number
  readonly #onRead: () => Promise<void> | undefined
  #chunk = new Uint8Array(0)
  #chunkAt = 0

  /**
   * @param chunkBytes  minimum size of one read; 4 MiB by default
   * @param onRead      called after each read; the window waits for the returned promise
   */
  constructor(
    file: FileHandle,
    fileBytes: number,
    chunkBytes: number = SCAN_CHUNK_BYTES,
    onRead: () => Promise<void> | undefined = () => undefined,
  ) {
    this.file = file
    this.fileBytes = fileBytes
    this.#chunkBytes = chunkBytes
    this.#onRead = onRead
  }

  /**
   * Returns the file's bytes from `at` on: at least `bytesMin`, unless the file ends earlier. Earlier results stay
   * valid.
   */
  async view(at: number, bytesMin: number): Promise<Uint8Array> {
    if (!this.#has(at, bytesMin)) {
      const larger = new Uint8Array(Math.max(0, Math.min(this.fileBytes - at, Math.max(this.#chunkBytes, bytesMin))))
      this.#chunk = larger.subarray(0, await this.file.read(larger, at))
      this.#chunkAt = at
      await this.#onRead()
    }
    return this.#chunk.subarray(at - this.#chunkAt)
  }

  /** Up to `bytes` from `at` on, if no read is needed. It spares each small batch the cost of a promise. */
  buffered(at: number, bytes: number): Uint8Array | undefined {
    const from = at - this.#chunkAt
    return this.#has(at, bytes) ? this.#chunk.subarray(from, from + bytes) : undefined
  }

  /** Makes the next view read the file again, because it may have changed. */
  forget(): void {
    this.#chunk = new Uint8Array(0)
  }

  #has(at: number, bytes: number): boolean {
    return at >= this.#chunkAt && Math.min(at + bytes, this.fileBytes) <= this.#chunkAt + this.#chunk.byteLength
  }
}
