import { Buffer } from 'node:buffer'
import { FRAME_GROWTH_BYTES_MIN, FRAME_LENGTH_BYTES, frameTooLarge, plainBytes, readU32 } from '@gomq/protocol'

/** All sockets read into this buffer. Its bytes are copied out before the next read. */
const scratch = new Uint8Array(64 * 1024)

const NO_BYTES = new Uint8Array(0)

/**
 * Splits a broker's byte stream into frames, each in a buffer of its own. The socket reads a large frame directly into
 * that buffer. Unlike `FrameSplitter`, this reserves memory for bytes that were only announced, so it is not for a
 * broker.
 */
export class FrameReader {
  /** Largest frame, without its length field. */
  frameBytesMax: number
  /** The last chunk, and the position of its first byte that was not taken yet. */
  #chunk: Uint8Array = NO_BYTES
  #at = 0
  readonly #lengthField = new Uint8Array(FRAME_LENGTH_BYTES)
  /** What is being filled: the length field or a frame. */
  #target: Uint8Array = this.#lengthField
  #filledBytes = 0
  /** `#filledBytes` when {@link takeGrowth} last returned true for this frame. */
  #grownTo = 0

  constructor(frameBytesMax: number) {
    this.frameBytesMax = frameBytesMax
  }

  /** Where the socket should put the next bytes. A frame's short rest shares one read with the frames behind it. */
  space(): Uint8Array {
    const missing = this.#target.byteLength - this.#filledBytes
    return missing < scratch.byteLength ? scratch : this.#target.subarray(this.#filledBytes)
  }

  /** Adds received bytes, in {@link space} or elsewhere. Call {@link next} for all frames before the next read. */
  push(chunk: Uint8Array): void {
    if (chunk.buffer === this.#target.buffer) this.#filledBytes += chunk.byteLength
    else this.#chunk = plainBytes(chunk)
  }

  /**
   * Returns the next complete frame without its length field, or undefined if more bytes are needed.
   * @throws GomqError FRAME_TOO_LARGE  thrown as soon as the length is known
   */
  next(): Uint8Array | undefined {
    if (this.#target === this.#lengthField) {
      while (this.#filledBytes < FRAME_LENGTH_BYTES && this.#at < this.#chunk.byteLength)
        this.#lengthField[this.#filledBytes++] = this.#chunk[this.#at++]!
      if (this.#filledBytes < FRAME_LENGTH_BYTES) return this.#endChunk()
      const length = readU32(this.#lengthField, 0)
      if (length > this.frameBytesMax) throw frameTooLarge(length, this.frameBytesMax)
      this.#filledBytes = this.#grownTo = 0
      if (this.#at + length <= this.#chunk.byteLength) return this.#chunk.slice(this.#at, this.#skip(length))
      this.#target = new Uint8Array(Buffer.allocUnsafeSlow(length).buffer, 0, length)
    }
    const frame = this.#target
    const bytes = Math.min(frame.byteLength - this.#filledBytes, this.#chunk.byteLength - this.#at)
    frame.set(this.#chunk.subarray(this.#at, this.#skip(bytes)), this.#filledBytes)
    this.#filledBytes += bytes
    if (this.#filledBytes < frame.byteLength) return this.#endChunk()
    this.#target = this.#lengthField
    this.#filledBytes = 0
    return frame
  }

  /** See `FrameSplitter.takeGrowth`. */
  takeGrowth(): boolean {
    if (this.#filledBytes - this.#grownTo < FRAME_GROWTH_BYTES_MIN) return false
    this.#grownTo = this.#filledBytes
    return true
  }

  /** @returns the new position */
  #skip(bytes: number): number {
    this.#at += bytes
    return this.#at
  }

  #endChunk(): undefined {
    this.#chunk = NO_BYTES
    this.#at = 0
  }
}
