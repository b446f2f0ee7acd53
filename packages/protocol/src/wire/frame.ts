import { GomqError } from '../errors.js'
import { FRAME_GROWTH_BYTES_MIN } from '../limits.js'
import { concatBytes, plainBytes, readU32 } from './bytes.js'

/**
 * Chunks below this size are copied into a shared buffer while a frame is incomplete. So a peer that sends single bytes
 * does not cost one object for each byte.
 */
const SMALL_CHUNK_BYTES = 1024

/** Size of the buffers into which small chunks are copied. */
const JOINED_CHUNK_BYTES = 4 * SMALL_CHUNK_BYTES

/**
 * A frame is returned as a view only if the chunk's underlying buffer is at most this many times as large as the frame.
 * Smaller frames are copied. A view keeps the whole buffer in memory, so a frame occupies at most four times its size.
 */
const VIEW_SHARE_MIN = 4

/** Size of the length field at the start of each frame: a little-endian u32 with the number of bytes after it. */
export const FRAME_LENGTH_BYTES = 4

/**
 * Splits a byte stream into frames. A frame that fills a large part of one chunk's buffer is returned as a view; a
 * small frame is copied. A frame that spans several chunks is joined once, when its last byte has arrived. So no memory
 * is reserved for bytes that were only announced. Small chunks are merged while they wait.
 */
export class FrameSplitter {
  readonly #join: (parts: readonly Uint8Array[]) => Uint8Array
  #frameBytesMax: number
  #chunks: Uint8Array[] = []
  /** Read position in the first chunk. */
  #at = 0
  /** Number of bytes from `#at` to the end of the last chunk. */
  #buffered = 0
  /**
   * The buffer into which small chunks are copied; its first `#joinedBytes` bytes are the last chunk. Null if the last
   * chunk was not copied.
   */
  #joined: Uint8Array | null = null
  #joinedBytes = 0
  /** Number of buffered bytes when {@link takeGrowth} last returned true. */
  #grownTo = 0

  /**
   * @param frameBytesMax  largest frame, without its length field
   * @param join           joins several arrays into one
   */
  constructor(frameBytesMax: number, join: (parts: readonly Uint8Array[]) => Uint8Array = concatBytes) {
    this.#frameBytesMax = frameBytesMax
    this.#join = join
  }

  /** Sets the limit for the next frames. It is small before CONNECT. */
  set frameBytesMax(bytes: number) {
    this.#frameBytesMax = bytes
  }

  /** Number of bytes that wait for the rest of their frame. */
  get bufferedBytes(): number {
    return this.#buffered
  }

  /**
   * Whether the incomplete frame has grown by at least {@link FRAME_GROWTH_BYTES_MIN} since this last returned true.
   * Growth shows that the peer is alive before the frame is complete. Call it when {@link next} returns undefined.
   */
  takeGrowth(): boolean {
    // Fewer bytes than before mean that this is another frame.
    if (this.#buffered < this.#grownTo) this.#grownTo = 0
    if (this.#buffered - this.#grownTo < FRAME_GROWTH_BYTES_MIN) return false
    this.#grownTo = this.#buffered
    return true
  }

  /** Adds received bytes. The chunk must not be changed afterwards. Frames are returned as plain `Uint8Array`s. */
  push(chunk: Uint8Array): void {
    if (chunk.byteLength === 0) return
    if (this.#buffered > 0 && chunk.byteLength < SMALL_CHUNK_BYTES) this.#append(chunk)
    else {
      this.#chunks.push(plainBytes(chunk))
      this.#joined = null
    }
    this.#buffered += chunk.byteLength
  }

  /**
   * Returns the next complete frame without its length field, or undefined if more bytes are needed.
   * @throws GomqError FRAME_TOO_LARGE  thrown as soon as the length is known
   */
  next(): Uint8Array | undefined {
    if (this.#buffered < FRAME_LENGTH_BYTES) return undefined
    const length = this.#peekLength()
    if (length > this.#frameBytesMax) throw frameTooLarge(length, this.#frameBytesMax)
    if (this.#buffered < FRAME_LENGTH_BYTES + length) return undefined
    this.#skip(FRAME_LENGTH_BYTES)
    return this.#take(length)
  }

  #append(chunk: Uint8Array): void {
    if (this.#joined !== null && this.#joinedBytes + chunk.byteLength <= JOINED_CHUNK_BYTES) this.#chunks.pop()
    else {
      this.#joined = new Uint8Array(JOINED_CHUNK_BYTES)
      this.#joinedBytes = 0
    }
    // Frames that were already returned may be views of this buffer. Appending does not change their bytes.
    this.#joined.set(chunk, this.#joinedBytes)
    this.#joinedBytes += chunk.byteLength
    this.#chunks.push(this.#joined.subarray(0, this.#joinedBytes))
  }

  #peekLength(): number {
    const first = this.#chunks[0]!
    if (first.byteLength - this.#at >= FRAME_LENGTH_BYTES) return readU32(first, this.#at)
    const bytes = new Uint8Array(FRAME_LENGTH_BYTES)
    let at = this.#at
    let filled = 0
    for (const chunk of this.#chunks) {
      while (at < chunk.byteLength && filled < FRAME_LENGTH_BYTES) bytes[filled++] = chunk[at++]!
      at = 0
    }
    return readU32(bytes, 0)
  }

  #skip(count: number): void {
    this.#buffered -= count
    this.#at += count
    while (this.#chunks.length > 0 && this.#at >= this.#chunks[0]!.byteLength) {
      this.#at -= this.#chunks[0]!.byteLength
      this.#chunks.shift()
    }
  }

  #take(length: number): Uint8Array {
    const first = this.#chunks[0]
    if (first !== undefined && first.byteLength - this.#at >= length) {
      const view = first.subarray(this.#at, this.#at + length)
      const frame = length * VIEW_SHARE_MIN < first.buffer.byteLength ? view.slice() : view
      this.#skip(length)
      return frame
    }
    const parts: Uint8Array[] = []
    let missing = length
    let used = 0
    for (let at = this.#at; missing > 0; at = 0) {
      const chunk = this.#chunks[used]!
      const part = chunk.subarray(at, at + missing)
      parts.push(part)
      missing -= part.byteLength
      if (missing > 0 || at + part.byteLength === chunk.byteLength) used++
      if (missing === 0) this.#at = at + part.byteLength === chunk.byteLength ? 0 : at + part.byteLength
    }
    this.#chunks.splice(0, used)
    this.#buffered -= length
    return this.#join(parts)
  }
}

/** The error for a frame whose length field is above the limit. */
export function frameTooLarge(length: number, bytesMax: number): GomqError {
  return new GomqError(
    'FRAME_TOO_LARGE',
    `a frame announces ${length} bytes; the limit is ${bytesMax}; send less or raise the message size limit`,
  )
}
