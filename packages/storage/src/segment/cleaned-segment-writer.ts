import { baseOffsetOf, type Crc32, epochOf, invariant, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { FileHandle, FileSystem } from '../file-system.js'
import { cleanedHeadBytes, encodeCleanedHead } from '../format/cleaned-head.js'
import type { EpochStart } from '../format/epoch-start.js'
import { SegmentIndex, type SegmentSummary } from '../format/segment-index.js'
import { CLEANED_WRITE_BYTES } from '../limits.js'
import { writeIndex } from './index-file.js'
import { indexName, segmentName } from './segment.js'

/** The range of a new cleaned segment, known before its batches are written. */
export interface CleanedRange {
  /** Base offset of the first segment that it replaces. */
  readonly baseOffset: Offset
  /** End offset of the last segment that it replaces. */
  readonly endOffset: Offset
  /** Higher than the generation of each segment that it replaces; at least 1. */
  readonly generation: number
  /** The joined epoch starts of the replaced segments, including epochs without remaining batches. */
  readonly epochStarts: readonly EpochStart[]
}

/** A cleaned segment whose file has its final name. Plain values, so that a worker can send it. */
export interface CleanedSegment {
  readonly path: string
  readonly generation: number
  readonly baseOffset: Offset
  readonly endOffset: Offset
  readonly summary: SegmentSummary
}

/**
 * Writes a cleaned segment next to the segments that it will replace. It does not use the live log, so it can run in
 * another thread.
 *
 *     create -> add, add, add -> finish    -> Log.replaceSegments
 *                             -> abandon
 *
 * The file has a temporary name until it is complete and synced; the next start removes a file that a crash left
 * incomplete. After `finish` the file is part of the log: the next start uses it in place of the segments that it
 * covers, even if {@link Log.replaceSegments} was not called. So the caller must call {@link abandon} if it does not
 * use the segment, and after any file system error.
 */
export class CleanedSegmentWriter {
  readonly #fs: FileSystem
  readonly #folder: string
  readonly #crc32: Crc32
  readonly #index: SegmentIndex
  readonly #headBytes: number
  readonly #name: string
  #file: FileHandle | undefined
  /** Batches that are not written yet. */
  #chunks: Uint8Array[] = []
  #chunkBytes = 0
  #writtenBytes: number

  private constructor(fs: FileSystem, folder: string, range: CleanedRange, crc32: Crc32, file: FileHandle) {
    this.#fs = fs
    this.#folder = folder
    this.#crc32 = crc32
    this.#headBytes = cleanedHeadBytes(range.epochStarts.length, crc32)
    this.#index = new SegmentIndex(range.baseOffset, { ...range, headBytes: this.#headBytes })
    this.#name = segmentName(range.baseOffset, range.generation)
    this.#file = file
    this.#writtenBytes = this.#headBytes
  }

  /**
   * Creates the file with a temporary name.
   *
   * @param folder  the folder of the segments, `log` in the data directory
   * @throws Error  from the operating system, with its `code`
   */
  static async create(
    fs: FileSystem,
    folder: string,
    range: CleanedRange,
    crc32: Crc32,
  ): Promise<CleanedSegmentWriter> {
    const { baseOffset, endOffset, generation } = range
    invariant(
      baseOffset < endOffset && Number.isSafeInteger(generation) && generation >= 1,
      `a cleaned segment from ${baseOffset} to ${endOffset} of generation ${generation}`,
    )
    const file = await fs.open(`${folder}/${segmentName(baseOffset, generation)}.tmp`, 'create')
    return new CleanedSegmentWriter(fs, folder, range, crc32, file)
  }

  /** Size of the file so far, including batches that are not written yet. */
  get bytes(): number {
    return this.#index.bytes
  }

  /**
   * Whether the batch can be added: its offset (2^32 from the base), its position (4 GiB) and its append time (49 days
   * from the first batch) must fit into the index. This is always true when a single segment is rewritten. A caller
   * that merges several segments must check their ranges first.
   */
  fits(batch: Uint8Array): boolean {
    return this.#index.follows(batch) && this.#index.fits(batch)
  }

  /**
   * Adds a batch. It must be inside the range and after the previous batch; there may be a gap. The bytes are copied,
   * and written when enough have been gathered. Await each call before the next one. A batch for which {@link fits} is
   * false is a bug.
   *
   * @throws Error  from the operating system, with its `code`; after that only {@link abandon} may be called
   */
  async add(batch: Uint8Array): Promise<void> {
    invariant(
      this.fits(batch),
      `a batch at offset ${baseOffsetOf(batch)} to ${nextOffsetOf(batch)} in a cleaned segment`,
    )
    const { epochStarts } = this.#index.summary
    invariant(
      epochStarts.some((start) => start.epoch === epochOf(batch)),
      `epoch ${epochOf(batch)} has no start`,
    )
    this.#index.add(batch)
    this.#chunks.push(Uint8Array.prototype.slice.call(batch))
    this.#chunkBytes += batch.byteLength
    if (this.#chunkBytes >= CLEANED_WRITE_BYTES) await this.#flush()
  }

  /**
   * Writes and syncs what was added so far, so that {@link finish} has little left to do.
   * @throws the errors of {@link add}
   */
  async sync(): Promise<void> {
    await this.#flush()
    await this.#file!.sync()
  }

  /**
   * Syncs the file, renames it to its final name, and writes its index. When the promise resolves, the segment survives
   * a crash, and so does the index if it could be written.
   *
   * @throws Error  from the operating system, with its `code`; call {@link abandon} then
   */
  async finish(): Promise<CleanedSegment> {
    const index = this.#index
    const { baseOffset, endOffset, generation, summary } = index
    const path = `${this.#folder}/${this.#name}`
    await this.#flush()
    const file = this.#file!
    await file.writev(
      [encodeCleanedHead({ ...summary, generation, batches: index.count, headBytes: this.#headBytes }, this.#crc32)],
      0,
    )
    await file.sync()
    await this.#close()
    // An earlier attempt may have left an index for this name. It must be gone before the segment appears.
    await this.#fs.remove(`${this.#folder}/${indexName(baseOffset, generation)}`)
    await this.#fs.syncDirectory(this.#folder)
    await this.#fs.rename(`${path}.tmp`, path)
    await this.#fs.syncDirectory(this.#folder)
    // If this fails, nothing is lost: the index is rebuilt when it is needed.
    await writeIndex(this.#fs, this.#folder, index, this.#crc32).catch(() => undefined)
    return { path, generation, baseOffset, endOffset, summary }
  }

  /**
   * Removes what was written. Also allowed after {@link finish}, as long as the log does not use the segment. Calling
   * it again does nothing.
   */
  async abandon(): Promise<void> {
    this.#chunks = []
    await this.#close()
    const { baseOffset, generation } = this.#index
    await this.#fs.remove(`${this.#folder}/${this.#name}.tmp`)
    await this.#fs.remove(`${this.#folder}/${indexName(baseOffset, generation)}`)
    await this.#fs.remove(`${this.#folder}/${this.#name}`)
    await this.#fs.syncDirectory(this.#folder)
  }

  async #flush(): Promise<void> {
    const chunks = this.#chunks
    const position = this.#writtenBytes
    this.#writtenBytes += this.#chunkBytes
    this.#chunks = []
    this.#chunkBytes = 0
    await this.#file!.writev(chunks, position)
  }

  async #close(): Promise<void> {
    const file = this.#file
    this.#file = undefined
    await file?.close()
  }
}
