import {
  baseOffsetOf,
  batchBytesOf,
  type Crc32,
  type Deflate,
  HEADER_BYTES,
  type Inflate,
  isBatchIntact,
  isControl,
  isHeaderIntact,
  nextOffsetOf,
  type Offset,
  topicBytesOf,
  topicOf,
} from '@gomq/protocol'
import type { FileHandle, FileSystem } from '../file-system.js'
import { readFile } from '../file-system.js'
import { CLEANED_MAGIC, decodeCleanedHead } from '../format/cleaned-head.js'
import { readSealed, SEALED_HEAD_BYTES } from '../format/sealed-record.js'
import { SegmentIndex } from '../format/segment-index.js'
import { WALK_CHUNK_BYTES } from '../limits.js'
import { isUnreadable, unreadableReason } from '../reading/log-damage.js'
import { FileWindow } from '../segment/file-window.js'
import { folderOfSegment, indexName, type SegmentView } from '../segment/segment.js'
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
 * Reads the batches of a sealed segment one after the other. Damaged records are an error only if the caller asks for
 * them, so a dead batch can be removed despite them.
 *
 *     while ((head = await reader.head()) !== undefined) { ...; reader.advance() }
 */
export class BatchReader {
  readonly #segment: SegmentView
  readonly #window: FileWindow
  readonly #crc32: Crc32
  readonly #fs: FileSystem
  /** Read when the first damaged batch is found. */
  #index: SegmentIndex | undefined
  #at = 0
  #nextOffset: Offset
  #head: Uint8Array | undefined
  /** The batch of `#head`; undefined if it is damaged. */
  #batch: Uint8Array | undefined

  private constructor({ fs, crc32, pause }: WalkContext, segment: SegmentView, file: FileHandle) {
    this.#segment = segment
    this.#window = new FileWindow(file, segment.bytes, WALK_CHUNK_BYTES, pause)
    this.#crc32 = crc32
    this.#fs = fs
    this.#nextOffset = segment.baseOffset
  }

  /** Opens the segment's file and calls `work` with a reader at the first batch. */
  static async over<T>(
    context: WalkContext,
    segment: SegmentView,
    work: (reader: BatchReader) => Promise<T>,
  ): Promise<T> {
    const file = await context.fs
      .open(segment.path, 'read')
      .catch((error) => rethrow(error, segment, 0, segment.baseOffset))
    try {
      const reader = new BatchReader(context, segment, file)
      await reader.#start()
      return await work(reader)
    } finally {
      await file.close()
    }
  }

  /**
   * Returns header and topic of the current batch, both verified; undefined at the end of the segment. Valid
   * until {@link advance}.
   * @throws GomqError CORRUPT_LOG  there is no intact header and topic, or size or offsets do not fit this position
   */
  async head(): Promise<Uint8Array | undefined> {
    if (this.#head !== undefined) return this.#head
    const left = this.#segment.bytes - this.#at
    if (left <= 0) return undefined
    const header = this.#window.buffered(this.#at, HEADER_BYTES) ?? (await this.#view(HEADER_BYTES))
    if (
      !isHeaderIntact(header, this.#crc32) ||
      batchBytesOf(header) > left ||
      baseOffsetOf(header) < this.#nextOffset ||
      nextOffsetOf(header) > this.#segment.endOffset
    )
      throw this.#corrupt()
    const bytes = HEADER_BYTES + topicBytesOf(header)
    const batchBytes = batchBytesOf(header)
    const batch = this.#window.buffered(this.#at, batchBytes) ?? (await this.#view(batchBytes)).subarray(0, batchBytes)
    const head = batch.subarray(0, bytes)
    if (head.byteLength < bytes) throw this.#corrupt()
    // The topic decides whether the batch is live, and only the checksum of the body covers it.
    this.#batch = isBatchIntact(batch, this.#crc32) ? batch : undefined
    if (this.#batch === undefined && !isControl(head) && !(await this.#hasIndexedTopic(head))) throw this.#corrupt()
    this.#head = head
    return head
  }

  /**
   * Returns the whole current batch, verified. Call {@link head} first. Valid until {@link advance}.
   * @throws GomqError CORRUPT_LOG  its checksum is wrong
   */
  async batch(): Promise<Uint8Array> {
    if (this.#batch === undefined) throw this.#corrupt()
    return this.#batch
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
    const record = readSealed(await this.#view(SEALED_HEAD_BYTES), CLEANED_MAGIC, this.#crc32)
    if (record === undefined) throw this.#corrupt()
    this.#at = decodeCleanedHead(record).headBytes
  }

  /** Whether the index, which has a checksum of its own, confirms the topic of a damaged batch. */
  async #hasIndexedTopic(head: Uint8Array): Promise<boolean> {
    const segment = this.#segment
    try {
      if (this.#index === undefined) {
        const path = `${folderOfSegment(segment)}/${indexName(segment.baseOffset, segment.generation)}`
        const bytes = await readFile(this.#fs, path)
        this.#index = bytes && SegmentIndex.decode(bytes, this.#crc32)
      }
      const index = this.#index
      return index?.names.at(index.topicAt(index.entryFor(baseOffsetOf(head)))) === topicOf(head)
    } catch {
      // The index cannot be read, or the topic is not valid UTF-8 any more.
      return false
    }
  }

  #view(bytesMin: number): Promise<Uint8Array> {
    return this.#window
      .view(this.#at, bytesMin)
      .catch((error) => rethrow(error, this.#segment, this.#at, this.#nextOffset))
  }

  #corrupt(): Error {
    return new DamagedSegmentError(this.#segment, this.#at, this.#nextOffset)
  }
}

/** Throws an error of the system again; as damage if it says that bytes are lost. */
function rethrow(error: unknown, segment: SegmentView, byte: number, offset: Offset): never {
  if (!isUnreadable(error)) throw error
  throw new DamagedSegmentError(segment, byte, offset, unreadableReason(segment.path, error))
}
