import {
  baseOffsetOf,
  batchBytesOf,
  type Crc32,
  type Deflate,
  HEADER_BYTES,
  type Inflate,
  isBatchIntact,
  isHeaderIntact,
  nextOffsetOf,
  type Offset,
  topicBytesOf,
} from '@gomq/protocol'
import { withFile } from '../file-access.js'
import type { FileHandle, FileSystem } from '../file-system.js'
import { CLEANED_MAGIC, decodeCleanedHead } from '../format/cleaned-head.js'
import { readSealed, SEALED_HEAD_BYTES } from '../format/sealed-record.js'
import { WALK_CHUNK_BYTES } from '../limits.js'
import { FileWindow } from '../segment/file-window.js'
import type { SegmentView } from '../segment/segment.js'
import { DamagedSegmentError } from './damaged-segments.js'

/** The dependencies of code that reads and writes segments for the cleaner. */
export interface WalkContext {
  readonly fs: FileSystem
  readonly crc32: Crc32
  readonly inflate?: Inflate | undefined
  readonly deflate?: Deflate | undefined
  /** Called after each read from disk; settles when the cleaner may continue. */
  readonly pause: () => Promise<void>
}

/**
 * Reads the batches of a sealed segment one after the other. It verifies each header, and reads the body of a large
 * batch only if the caller asks for it.
 *
 *     while ((head = await reader.head()) !== undefined) { ...; reader.advance() }
 */
export class BatchReader {
  readonly #segment: SegmentView
  readonly #window: FileWindow
  readonly #crc32: Crc32
  #at = 0
  #nextOffset: Offset
  #head: Uint8Array | undefined

  private constructor({ crc32, pause }: WalkContext, segment: SegmentView, file: FileHandle) {
    this.#segment = segment
    this.#window = new FileWindow(file, segment.bytes, WALK_CHUNK_BYTES, pause)
    this.#crc32 = crc32
    this.#nextOffset = segment.baseOffset
  }

  /** Opens the segment's file and calls `work` with a reader at the first batch. */
  static over<T>(context: WalkContext, segment: SegmentView, work: (reader: BatchReader) => Promise<T>): Promise<T> {
    return withFile(context.fs, segment.path, 'read', async (file) => {
      const reader = new BatchReader(context, segment, file)
      await reader.#start()
      return work(reader)
    })
  }

  /**
   * Returns header and topic of the current batch, with the header verified; undefined at the end of the segment. Valid
   * until {@link advance}.
   * @throws GomqError CORRUPT_LOG  there is no intact header, or its size or offsets do not fit this position
   */
  async head(): Promise<Uint8Array | undefined> {
    if (this.#head !== undefined) return this.#head
    const left = this.#segment.bytes - this.#at
    if (left <= 0) return undefined
    const header = await this.#window.view(this.#at, HEADER_BYTES)
    if (
      !isHeaderIntact(header, this.#crc32) ||
      batchBytesOf(header) > left ||
      baseOffsetOf(header) < this.#nextOffset ||
      nextOffsetOf(header) > this.#segment.endOffset
    )
      throw this.#corrupt()
    const bytes = HEADER_BYTES + topicBytesOf(header)
    const head = (await this.#window.view(this.#at, bytes)).subarray(0, bytes)
    if (head.byteLength < bytes) throw this.#corrupt()
    this.#head = head
    return head
  }

  /**
   * Returns the whole current batch, verified. Call {@link head} first. Valid until {@link advance}.
   * @throws GomqError CORRUPT_LOG  its checksum is wrong
   */
  async batch(): Promise<Uint8Array> {
    const bytes = batchBytesOf(this.#head!)
    const batch = (await this.#window.view(this.#at, bytes)).subarray(0, bytes)
    if (!isBatchIntact(batch, this.#crc32)) throw this.#corrupt()
    return batch
  }

  /** Moves to the next batch. Call {@link head} first. */
  advance(): void {
    this.#nextOffset = nextOffsetOf(this.#head!)
    this.#at += batchBytesOf(this.#head!)
    this.#head = undefined
  }

  /** Skips the `CleanedHead` record with which a cleaned segment begins. */
  async #start(): Promise<void> {
    if (this.#segment.generation === 0) return
    const record = readSealed(await this.#window.view(0, SEALED_HEAD_BYTES), CLEANED_MAGIC, this.#crc32)
    if (record === undefined) throw this.#corrupt()
    this.#at = decodeCleanedHead(record).headBytes
  }

  #corrupt(): Error {
    return new DamagedSegmentError(this.#segment, this.#at, this.#nextOffset)
  }
}
