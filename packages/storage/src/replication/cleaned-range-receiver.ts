import { GomqError, invariant, type Offset } from '@gomq/protocol'
import type { EpochStart } from '../format/epoch-start.js'
import type { Log } from '../log.js'
import type { LogParts } from '../log-parts.js'
import { createSegment } from '../log-recovery.js'
import { CleanedSegmentWriter } from '../segment/cleaned-segment-writer.js'
import { Segment, segmentName } from '../segment/segment.js'
import { isOutOfSpace, orDiskFull } from '../writing/full-disk.js'

/** Generation of a segment that was received and not cleaned here yet. Each cleaning adds one. */
const FIRST_GENERATION = 1
const IF_FULL = 'the part that was being received from another broker will be requested again'

/** The range of a cleaned stretch. It begins at the log's end. */
export interface StretchRange {
  readonly endOffset: Offset
  /** The epochs of the range. The first one begins at the start of the range, even if it began earlier. */
  readonly epochStarts: readonly EpochStart[]
}

/**
 * Receives a stretch: a cleaned range of another broker's log. The stretch is written to a temporary file, and becomes
 * part of the log only when {@link finish} succeeds.
 *
 *     before: 0.log [0..99]  100.log (active) [100..149]
 *     after:  0.log [0..99]  100.log [100..149]  150.1.log [150..299, cleaned]  300.log (active)
 */
export class CleanedStretch {
  readonly #log: Log
  readonly #directory: string
  readonly #writer: CleanedSegmentWriter
  readonly #baseOffset: Offset
  readonly #endOffset: Offset
  /** Set when {@link finish} or {@link abandon} was called; settles when that call has ended. */
  #ended: Promise<void> | undefined

  private constructor(
    log: Log,
    directory: string,
    writer: CleanedSegmentWriter,
    baseOffset: Offset,
    endOffset: Offset,
  ) {
    this.#log = log
    this.#directory = directory
    this.#writer = writer
    this.#baseOffset = baseOffset
    this.#endOffset = endOffset
  }

  /**
   * Begins to receive `[logEndOffset, endOffset)`. Only one stretch at a time.
   *
   * @throws GomqError  DISK_FULL: there is no space; the log stays usable
   * @throws Error      from the operating system, with its `code`; the log stays usable
   * @throws GomqError  CLOSED, or the error of `onFailure`
   */
  static async begin(log: Log, { endOffset, epochStarts }: StretchRange): Promise<CleanedStretch> {
    const { fs, directory, folder, crc32 } = log.parts.context
    const baseOffset = log.logEndOffset
    let last = { epoch: log.epochStarts.at(-1)?.epoch ?? 0, startOffset: baseOffset - 1 }
    for (const [i, start] of epochStarts.entries()) {
      const isBehind = start.epoch > last.epoch || (i === 0 && start.epoch === last.epoch)
      invariant(
        isBehind && start.startOffset > last.startOffset && start.startOffset < endOffset,
        `epoch ${start.epoch} from offset ${start.startOffset} on, in a stretch from ${baseOffset} to ${endOffset} behind epoch ${last.epoch}`,
      )
      last = start
    }
    const range = { baseOffset, endOffset, generation: FIRST_GENERATION, epochStarts }
    const writer = await orDiskFull(directory, IF_FULL, CleanedSegmentWriter.create(fs, folder, range, crc32))
    return new CleanedStretch(log, directory, writer, baseOffset, endOffset)
  }

  /**
   * Adds the next batch of the stretch. Its bytes are copied. The caller has verified both checksums. Await each call
   * before the next one. A batch that is out of order or out of range is a bug.
   *
   * @throws GomqError  DISK_FULL: there is no space; only {@link abandon} may follow
   * @throws Error      from the operating system, with its `code`; only {@link abandon} may follow
   */
  add(batch: Uint8Array): Promise<void> {
    return this.#orDiskFull(this.#writer.add(batch))
  }

  /**
   * Appends the stretch to the log. When the promise resolves, the log ends where the stretch ends, all of it is
   * synced, and `onSynced` was called. After a crash the log has either the whole stretch or nothing of it. Nothing may
   * be appended to the log between {@link begin} and the end of this call.
   *
   * @throws GomqError  DISK_FULL: there is no space; the log stays usable without the stretch, which is removed
   * @throws GomqError  CLOSED, or the error of `onFailure`
   */
  finish(): Promise<void> {
    invariant(this.#ended === undefined, 'a stretch was finished or abandoned before')
    this.#ended = this.#orDiskFull(this.#finishExclusively())
    return this.#ended
  }

  /**
   * Removes the received batches; the log does not change. If {@link finish} was called before, only waits until
   * `finish` has ended. Calling it again does nothing.
   */
  abandon(): Promise<void> {
    this.#ended = this.#ended === undefined ? this.#writer.abandon() : this.#ended.catch(() => undefined)
    return this.#ended
  }

  #orDiskFull<T>(operation: Promise<T>): Promise<T> {
    return orDiskFull(this.#directory, IF_FULL, operation)
  }

  async #finishExclusively(): Promise<void> {
    const log = this.#log
    await this.#writer.sync().catch(async (error) => {
      await this.#writer.abandon()
      throw error
    })
    let refusal: unknown
    await log.rebuild(log.logEndOffset, async (parts) => {
      invariant(
        log.logEndOffset === this.#baseOffset,
        `the log ends at ${log.logEndOffset}, and the stretch begins at ${this.#baseOffset}`,
      )
      refusal = await this.#finish(parts)
    })
    if (refusal !== undefined) throw refusal
  }

  /** Adds the stretch to the log. If the disk is full, returns the error and does not throw it. */
  async #finish(parts: LogParts): Promise<unknown> {
    const { context, state, tail, files, writer } = parts
    const { fs, folder } = context
    const sealed = state.active
    const isEmpty = sealed.baseOffset === sealed.endOffset
    const placed = await this.#place(parts)
    if ('refusal' in placed) return placed.refusal
    const { cleaned, active } = placed
    await writer.reopen(active.path)
    state.handleReceived(cleaned, active)
    // The tail cache must have no gaps, and the stretch is not in it, so the cache is emptied.
    tail.truncate(0 as Offset)
    if (isEmpty) {
      await files.forget(sealed.path)
      await fs.remove(sealed.path)
      await fs.syncDirectory(folder)
    } else writer.writeIndexOf(sealed)
    await writer.checkpointUnlessDiskFull()
    return undefined
  }

  /**
   * Creates the final files of the cleaned segment and of the active segment after it. First writes `receivingTo` to
   * the checkpoint, so that a start after a crash between the two accepts a log that ends with the cleaned segment.
   */
  async #place({ context, writer }: LogParts): Promise<{ cleaned: Segment; active: Segment } | { refusal: unknown }> {
    const { fs, folder } = context
    try {
      await writer.trim()
      await writer.checkpoint({ receivingTo: this.#endOffset })
      const { path, summary, generation } = await this.#writer.finish()
      const { file, segment: active } = await createSegment(fs, folder, this.#endOffset)
      await file.close()
      return { cleaned: new Segment(path, { summary }, generation), active }
    } catch (error) {
      const isRefused = isOutOfSpace(error) || (error instanceof GomqError && error.code === 'DISK_FULL')
      if (!isRefused) throw error
      await this.#undo(context)
      return { refusal: error }
    }
  }

  /**
   * Undoes {@link #place}. The new active segment is removed before the cleaned one. In the other order, a crash would
   * leave a gap, and the log would count as damaged.
   */
  async #undo({ fs, folder }: LogParts['context']): Promise<void> {
    await fs.remove(`${folder}/${segmentName(this.#endOffset)}`)
    await fs.syncDirectory(folder)
    await this.#writer.abandon()
  }
}
