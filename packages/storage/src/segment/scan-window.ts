import type { FileHandle } from '../file-system.js'
import { SCAN_CARRY_BYTES, SCAN_CHUNK_BYTES } from '../limits.js'

/** The next chunk of the file, being read into a buffer that has space for carried bytes in front of it. */
interface NextChunk {
  readonly buffer: Uint8Array
  readonly count: Promise<number>
}

/**
 * Reads a file once from start to end with two buffers: while the caller uses one, the disk fills the other.
 *
 *     file      ....[ in use          |at  ][ next                ]....
 *     buffers       [carry][chunk          ]
 *                                     [carry][chunk               ]     unused bytes are copied in front of the next chunk
 */
export class ScanWindow {
  readonly #file: FileHandle
  /** Size of the file; anything beyond it is ignored. */
  readonly fileBytes: number
  /** Space in front of a chunk for carried bytes. */
  readonly #carryBytes: number
  #view: Uint8Array = new Uint8Array(0)
  #viewAt = 0
  #next: NextChunk | undefined
  /** The buffer in use, if it is one of the two. */
  #used: Uint8Array | undefined
  #free: Uint8Array | undefined

  constructor(file: FileHandle, fileBytes: number) {
    this.#file = file
    this.fileBytes = fileBytes
    this.#carryBytes = Math.min(SCAN_CARRY_BYTES, fileBytes)
  }

  /**
   * Returns the file's bytes from `at` on: at least `bytesMin`, unless the file ends earlier. `at` must never decrease.
   * The result is valid until the next call.
   */
  async view(at: number, bytesMin: number): Promise<Uint8Array> {
    const end = this.#viewAt + this.#view.byteLength
    const wantedEnd = Math.min(at + bytesMin, this.fileBytes)
    if (wantedEnd > end) await this.#move(at, wantedEnd - at)
    return this.#view.subarray(at - this.#viewAt)
  }

  /** Settles when no read is under way, so that the file can be closed. */
  async end(): Promise<void> {
    await this.#next?.count.catch(() => undefined)
  }

  async #move(at: number, bytesMin: number): Promise<void> {
    const end = Math.max(at, this.#viewAt + this.#view.byteLength)
    const carried = this.#view.subarray(at - this.#viewAt)
    const { buffer, count } = this.#next ?? this.#read(end)
    const bytes = await count
    const used = this.#used
    if (carried.byteLength <= this.#carryBytes && bytesMin <= carried.byteLength + bytes) {
      const from = this.#carryBytes - carried.byteLength
      buffer.set(carried, from)
      this.#view = buffer.subarray(from, this.#carryBytes + bytes)
      this.#used = buffer
    } else {
      // A batch that is larger than a chunk gets memory of its own.
      const larger = new Uint8Array(Math.min(this.fileBytes - at, Math.max(SCAN_CHUNK_BYTES, bytesMin)))
      this.#view = larger.subarray(0, await this.#file.read(larger, at))
      this.#used = undefined
      this.#free = buffer
    }
    this.#viewAt = at
    this.#free = used ?? this.#free
    this.#next = undefined
    const nextAt = at + this.#view.byteLength
    if (nextAt < this.fileBytes && this.#view.byteLength > 0) this.#next = this.#read(nextAt)
  }

  #read(at: number): NextChunk {
    const bytes = Math.min(SCAN_CHUNK_BYTES, this.fileBytes - at)
    const buffer = this.#free ?? new Uint8Array(this.#carryBytes + Math.min(SCAN_CHUNK_BYTES, this.fileBytes))
    this.#free = undefined
    const count = this.#file.read(buffer.subarray(this.#carryBytes, this.#carryBytes + bytes), at)
    // The error is reported when the next chunk is used.
    count.catch(() => undefined)
    return { buffer, count }
  }
}
