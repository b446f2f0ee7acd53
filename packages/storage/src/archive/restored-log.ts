import {
  appendTimeMsOf,
  baseOffsetOf,
  type Crc32,
  type Epoch,
  epochOf,
  nextOffsetOf,
  type Offset,
  sealHeader,
  stampLeader,
} from '@gomq/protocol'
import { RESTORING, readCheckpoint, writeCheckpoint } from '../checkpoint.js'
import { emptyDirectory } from '../empty-directory.js'
import { type FileSystem, readFile, replaceFile } from '../file-system.js'
import { joinedEpochStarts } from '../format/epoch-start.js'
import { encodeSealed, readSealed, valueOfVersion } from '../format/sealed-record.js'
import { SegmentIndex } from '../format/segment-index.js'
import { checkIsEmpty } from '../inspection/backup.js'
import { SEGMENT_SPAN_MAX } from '../limits.js'
import { type CleanedRange, CleanedSegmentWriter } from '../segment/cleaned-segment-writer.js'
import { writeIndex } from '../segment/index-file.js'
import { segmentName } from '../segment/segment.js'
import { writeSkipped } from '../skipped-offsets.js'
import { type RestoreReceipt, writeReceipt } from './restore-receipt.js'

const PROGRESS_NAME = 'restoring'
const MAGIC = 0x50514d47 // "GMQP"
const VERSION = 1

/** What a restore leaves if it is killed before it has written a checkpoint. */
const BEFORE_CHECKPOINT = /^(LOCK|claim|staging)\.|^checkpoint\.tmp$/

/** The index of a segment holds times up to 49 days apart. */
const SEGMENT_SPAN_MS_MAX = 0xffff_ffff

/** The place of a restored log. */
export interface RestoreTarget {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  /** Size of the segments, each of which is gathered in memory; 32 MiB by default. */
  readonly segmentBytes?: number
}

/** How far a restore has come. All segments below `endOffset` are on the disk. */
export interface RestoreProgress {
  /** Names the log and the base. */
  readonly source: string
  readonly endOffset: Offset
  /** Append time of the last batch, and the highest epoch. */
  readonly timeMs: number
  readonly epoch: Epoch
}

/** @throws GomqError INVALID_ARGUMENT  the directory is neither empty nor that of an unfinished restore */
export async function checkIsFree({ fs, directory, crc32 }: RestoreTarget): Promise<void> {
  const checkpoint = await readCheckpoint(fs, directory, crc32).catch(() => undefined)
  if (checkpoint?.syncedOffset !== RESTORING) await checkIsEmpty(fs, directory, BEFORE_CHECKPOINT)
}

/** The progress of an interrupted restore; undefined if there is none. */
export async function readProgress({ fs, directory, crc32 }: RestoreTarget): Promise<RestoreProgress | undefined> {
  const bytes = await readFile(fs, `${directory}/${PROGRESS_NAME}`)
  const record = bytes && readSealed(bytes, MAGIC, crc32)
  if (record?.version !== VERSION) return undefined
  const [source, endOffset, timeMs, epoch] = valueOfVersion(record, VERSION, '') as [string, Offset, number, Epoch]
  return { source, endOffset, timeMs, epoch }
}

/** Writes the segments of a restore into a locked directory, and records the progress after each. */
export class RestoredLog {
  readonly #target: RestoreTarget
  readonly #folder: string
  #progress: RestoreProgress
  /** The batches of the next segment. */
  #batches: Uint8Array[] = []
  #bytes = 0

  private constructor(target: RestoreTarget, progress: RestoreProgress) {
    this.#target = target
    this.#folder = `${target.directory}/log`
    this.#progress = progress
  }

  /** Removes what an earlier attempt has left, and begins a log at `progress.endOffset`. */
  static async begin(target: RestoreTarget, progress: RestoreProgress): Promise<RestoredLog> {
    const { fs, directory, crc32 } = target
    const { endOffset: logStartOffset, epoch } = progress
    await writeCheckpoint(fs, directory, { storeId: '', syncedOffset: RESTORING, epoch, logStartOffset }, crc32)
    await fs.remove(`${directory}/${PROGRESS_NAME}`)
    await emptyDirectory(fs, directory)
    return new RestoredLog(target, progress)
  }

  /** Removes what was written after the recorded progress, and continues there. */
  static async resume(target: RestoreTarget, progress: RestoreProgress): Promise<RestoredLog> {
    const { fs, directory } = target
    for (const name of await fs.list(`${directory}/log`))
      if (Number.parseInt(name, 10) >= progress.endOffset) await fs.remove(`${directory}/log/${name}`)
    await fs.syncDirectory(`${directory}/log`)
    return new RestoredLog(target, progress)
  }

  get progress(): RestoreProgress {
    return this.#progress
  }

  /** Writes the next segment as a cleaned one. */
  async addCleaned(range: CleanedRange, pieces: AsyncIterable<readonly Uint8Array[]> | Uint8Array[][]): Promise<void> {
    const writer = await CleanedSegmentWriter.create(this.#target.fs, this.#folder, range, this.#target.crc32)
    try {
      for await (const batches of pieces) for (const batch of batches) await writer.add(batch)
      await this.#record((await writer.finish()).summary)
    } catch (error) {
      // If only the record failed, it may still be on the disk, and the segment must stay.
      if (this.#progress.endOffset < range.endOffset) await writer.abandon().catch(() => undefined)
      throw error
    }
  }

  /** Whether {@link seal} must be called before this unit is added. */
  isFullFor(unit: readonly Uint8Array[]): boolean {
    const [first, last] = [this.#batches[0], this.#batches.at(-1)]
    if (first === undefined || last === undefined) return false
    return (
      this.#bytes >= (this.#target.segmentBytes ?? 32 * 1024 * 1024) ||
      appendTimeMsOf(unit[0]!) < appendTimeMsOf(last) ||
      appendTimeMsOf(unit.at(-1)!) - appendTimeMsOf(first) > SEGMENT_SPAN_MS_MAX ||
      nextOffsetOf(unit.at(-1)!) - this.#progress.endOffset > SEGMENT_SPAN_MAX
    )
  }

  /** Adds an atomic unit to the next segment. */
  add(unit: readonly Uint8Array[]): void {
    for (const batch of unit) {
      this.#batches.push(batch)
      this.#bytes += batch.byteLength
    }
  }

  /**
   * Writes the added batches as the segment that ends at `endOffset`.
   * @param hasHoles  whether messages were erased in it, which only a cleaned segment allows
   */
  async seal(endOffset: Offset, hasHoles: boolean): Promise<void> {
    const { fs, crc32 } = this.#target
    const [batches, baseOffset] = [this.#batches, this.#progress.endOffset]
    if (endOffset === baseOffset) return
    this.#batches = []
    this.#bytes = 0
    if (hasHoles) {
      const starts = batches.map((batch) => ({ epoch: epochOf(batch), startOffset: baseOffsetOf(batch) }))
      const range = { baseOffset, endOffset, generation: 1, epochStarts: joinedEpochStarts([starts]) }
      return this.addCleaned(range, [batches])
    }
    const index = new SegmentIndex(baseOffset)
    for (const batch of batches) index.add(batch)
    await replaceFile(fs, this.#folder, segmentName(baseOffset), (file) => file.writev(batches, 0))
    await writeIndex(fs, this.#folder, index, crc32)
    await this.#record(index.summary)
  }

  /**
   * Makes the log continue at `nextOffset`, and allows a broker to start on it. Returns the end of the log.
   * @param closing  control batches without a place in the log yet, which are appended there
   */
  async finish(
    checkpoint: { storeId: string; logStartOffset: Offset; snapshotNeededFrom: Offset },
    nextOffset: Offset,
    closing: readonly Uint8Array[],
    request: Pick<RestoreReceipt, 'address' | 'logId' | 'to'>,
  ): Promise<Offset> {
    const { fs, directory, crc32 } = this.#target
    const { endOffset, epoch, timeMs } = this.#progress
    let syncedOffset = nextOffset
    for (const batch of closing) {
      stampLeader(batch, syncedOffset, epoch, timeMs)
      sealHeader(batch, nextOffset, crc32)
      syncedOffset = nextOffsetOf(batch)
    }
    await writeSkipped(fs, this.#folder, { from: endOffset, to: nextOffset }, crc32)
    await replaceFile(fs, this.#folder, segmentName(nextOffset), (file) => file.writev(closing, 0))
    await writeReceipt(this.#target, {
      ...request,
      ...checkpoint,
      logEndOffset: endOffset,
      timeMs,
      nextOffset: syncedOffset,
    })
    await writeCheckpoint(fs, directory, { ...checkpoint, syncedOffset, epoch }, crc32)
    await fs.remove(`${directory}/${PROGRESS_NAME}`)
    return syncedOffset
  }

  #record({ endOffset, lastTimeMs, epochStarts }: SegmentIndex['summary']): Promise<void> {
    const { fs, directory, crc32 } = this.#target
    const { source } = this.#progress
    const timeMs = Math.max(this.#progress.timeMs, lastTimeMs)
    const epoch = Math.max(this.#progress.epoch, epochStarts.at(-1)?.epoch ?? 0) as Epoch
    this.#progress = { source, endOffset, timeMs, epoch }
    const record = encodeSealed(MAGIC, VERSION, [source, endOffset, timeMs, epoch], crc32)
    return replaceFile(fs, directory, PROGRESS_NAME, (file) => file.writev([record], 0))
  }
}
