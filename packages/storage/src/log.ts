import {
  appendTimeMsOf,
  baseOffsetOf,
  batchBytesOf,
  type Epoch,
  epochOf,
  GomqError,
  InvariantError,
  invariant,
  type LogRun,
  lastOffsetDeltaOf,
  type Offset,
  recordCountOf,
} from '@gomq/protocol'
import type { Checkpoint } from './checkpoint.js'
import type { TombstoneHistory } from './cleaning/tombstone-history.js'
import type { EpochEnd } from './epoch-starts.js'
import type { DirectoryLock, Fence } from './file-system.js'
import type { EpochStart } from './format/epoch-start.js'
import type { CountedOffsets, IndexedBatches, WantedOffsets } from './format/segment-index.js'
import { BATCH_CACHE_SHARE, COLD_READS_MAX } from './limits.js'
import { advanceStart, replaceSegments, requireSnapshotFrom } from './log-cleaning.js'
import type { LogContext } from './log-options.js'
import type { LogParts } from './log-parts.js'
import type { RecoveredLog, TornTail } from './log-recovery.js'
import { LogState } from './log-state.js'
import { truncateLog } from './log-truncation.js'
import { BatchCache } from './reading/batch-cache.js'
import { ColdReads } from './reading/cold-reads.js'
import { ColdTopics } from './reading/cold-topics.js'
import { LogDamage } from './reading/log-damage.js'
import { LogReader, type ReadRequest, type ReadResult } from './reading/log-reader.js'
import { replayLog } from './reading/log-replay.js'
import { TailCache } from './reading/tail-cache.js'
import type { CleanedSegment } from './segment/cleaned-segment-writer.js'
import { IndexCache } from './segment/index-cache.js'
import { loadIndex } from './segment/index-file.js'
import type { SegmentView } from './segment/segment.js'
import { SegmentFiles } from './segment/segment-files.js'
import { type SkippedOffsets, skippedOffsetsOf } from './skipped-offsets.js'
import { watched } from './watched-files.js'
import { LogWriter } from './writing/log-writer.js'
import { Mutex } from './writing/mutex.js'

/** Which records {@link Log.countFrom} counts. By default `to` is the high watermark. */
export type CountRequest = Omit<WantedOffsets, 'to'> & { readonly to?: Offset }

/**
 * The commit log: record batches in the order of their offsets, in segment files of one data directory. Opened by
 * `openLog`.
 *
 *     logStartOffset <= highWatermark <= syncedOffset <= writtenOffset <= logEndOffset
 *
 * There is one appender and any number of readers. The log interprets only header and topic of a batch, never its
 * records.
 */
export class Log {
  readonly #lock: DirectoryLock
  readonly #parts: LogParts
  readonly #state: LogState
  readonly #writer: LogWriter
  readonly #coldTopics: ColdTopics
  readonly #tornTail: TornTail | undefined
  /** Set while a truncation or a similar change runs. Nothing may be appended then. */
  #rebuilding: Promise<void> | undefined
  /** Runs changes to the segments one at a time. */
  readonly #changes: Mutex = new Mutex()
  #isHurried = false
  #closing: Promise<void> | undefined

  constructor(context: LogContext, lock: DirectoryLock, recovered: RecoveredLog, checkpoint?: Checkpoint) {
    const { folder, crc32 } = context
    this.#lock = lock
    this.#tornTail = recovered.tornTail
    const state = new LogState(recovered.segments, checkpoint)
    const tail = new TailCache(context.tailCacheBytes)
    const cache = new BatchCache(context.tailCacheBytes * BATCH_CACHE_SHARE)
    const coldReads = new ColdReads(COLD_READS_MAX, () => cache.clear())
    const fs = watched(context.fs, (operation) => coldReads.watch(operation))
    const files = new SegmentFiles(fs, context.openFilesMax)
    const damage = new LogDamage(state)
    const indexes = new IndexCache(context.indexCacheBytes, (segment) =>
      files
        .use(segment.path, (file) => loadIndex(fs, folder, segment, file, crc32))
        .catch((error) => damage.rethrow(segment, error)),
    )
    const forgetReaders = (path: string) => coldReads.alone(() => files.forget(path))
    const writer = new LogWriter(context, lock, state, tail, indexes, recovered.activeFile, forgetReaders)
    this.#state = state
    this.#writer = writer
    this.#coldTopics = new ColdTopics(state, indexes)
    const shared = { state, tail, indexes, files, coldReads, damage }
    const reader = new LogReader({ ...shared, cache, crc32, checkAlive: () => this.#checkAlive() })
    this.#parts = { ...shared, context, writer, reader }
  }

  /**
   * Identity of this copy of the log, chosen at random when the directory was created: 1 to 11 characters, 0-9 and a-z.
   */
  get storeId(): string {
    return this.#parts.context.storeId
  }
  /** The newest runs of the log, oldest first. Opening the log begins a new run, unless the disk is full. */
  get runs(): readonly LogRun[] {
    return this.#parts.context.runs
  }
  /**
   * The staging directory through which this owner changes files, for a cleaner in another thread. Undefined if changes
   * are not fenced.
   */
  get fence(): Fence | undefined {
    return this.#lock.fence
  }
  /**
   * Whether this process was paused for so long that another broker may have taken over the directory. Stays true until
   * this process knows whether it still owns the directory.
   */
  get mayBeTaken(): boolean {
    return this.#lock.mayBeTaken === true
  }
  /** First offset that can be read. */
  get logStartOffset(): Offset {
    return this.#state.logStartOffset
  }
  /**
   * The offset after the last committed record. By default, reads stop here. Only {@link setHighWatermark} and a reset
   * of the whole log change it.
   */
  get highWatermark(): Offset {
    return this.#state.highWatermark
  }
  /** Everything below this offset survives a crash. */
  get syncedOffset(): Offset {
    return this.#state.syncedOffset
  }
  /** Everything below this offset is in the file and its sync has started. It may be sent to other brokers. */
  get writtenOffset(): Offset {
    return this.#state.writtenOffset
  }
  /** Offset that the next batch gets. */
  get logEndOffset(): Offset {
    return this.#state.logEndOffset
  }
  /** Append time of the last batch, ms since 1970; 0 if the log is empty. Append times never decrease. */
  get lastAppendTimeMs(): number {
    return this.#state.lastAppendTimeMs
  }
  /** Every epoch that has records in the log, synced or not, with its first offset; oldest first. */
  get epochStarts(): readonly EpochStart[] {
    return this.#state.epochs.all
  }
  /**
   * The unacknowledged bytes that recovery cut off the end of the log. Undefined if there were none, as after an
   * orderly stop.
   */
  get tornTail(): TornTail | undefined {
    return this.#tornTail
  }
  /** Bytes of all segments. */
  get bytes(): number {
    return this.#state.segments.reduce((sum, { index, summary }) => sum + (index ?? summary).bytes, 0)
  }
  /** All segments except the active one, oldest first. */
  get sealedSegments(): readonly SegmentView[] {
    return this.#state.segments.slice(0, -1).map((segment) => segment.view)
  }
  /**
   * Control records below this offset may have been cleaned away, so the state can only be restored from a snapshot
   * that begins here or later. 0 if none were.
   */
  get snapshotNeededFrom(): Offset {
    return this.#state.snapshotNeededFrom
  }
  /** What compaction has removed. The cleaner adds to it, and {@link requireSnapshotFrom} stores it. */
  get tombstones(): TombstoneHistory {
    return this.#state.tombstones
  }

  /** Offset ranges that the log skipped, because an earlier copy of this log may have used them; oldest first. */
  get skippedOffsets(): readonly SkippedOffsets[] {
    return skippedOffsetsOf(this.#state.segments)
  }

  /**
   * Reads the topic names of old segments from their indexes on disk, for {@link knownTopics}.
   * @param isOver  called after each segment; if it returns true, this call ends and the next call continues there
   * @param pause   called after every thousand names, to let other work run
   */
  learnTopics(isOver: () => boolean, pause: () => Promise<void>): Promise<void> {
    return this.#coldTopics.learn(isOver, pause)
  }

  /**
   * Iterates over the topic names in the loaded indexes, and over the names from {@link learnTopics}, in no particular
   * order. A name may occur several times, and its batches may all have been removed. The log may change during the
   * iteration.
   */
  *knownTopics(): Generator<string> {
    yield* this.#coldTopics.names()
    for (const { index } of this.#state.segments)
      if (index !== undefined) for (const name of index.names) if (name !== '') yield name
  }

  /**
   * Topic, offsets, size and time of the batches in the segment that has `offset`, or in the first segment if the log
   * begins later. Reads at most an index, and does not keep it. The active segment's batches may not have committed.
   * @throws GomqError CORRUPT_LOG  the index is damaged, and so is its segment
   */
  indexAt(offset: Offset): Promise<IndexedBatches> {
    return this.#parts.coldReads.run(() => {
      this.#checkAlive()
      return this.#parts.indexes.peek(this.#state.segmentFor(Math.max(offset, this.logStartOffset) as Offset))
    })
  }

  /** Whether a loaded index has a batch of the topic from `offset` on. */
  knowsTopicFrom(topic: string, offset: Offset): boolean {
    return this.#state.segments.some(({ index }) => index?.holdsFrom(topic, offset) === true)
  }

  /**
   * Counts the committed records of some topics, and finds when the oldest of them was appended. The count is only a
   * lower bound if it reaches `countMax` or `stepsMax`, if an index is not loaded, or if cleaning may have removed
   * records from a batch. Yields regularly, so that the caller can let other work run.
   */
  *countFrom(request: CountRequest): Generator<void, CountedOffsets> {
    const to = Math.min(request.to ?? this.highWatermark, this.highWatermark) as Offset
    let [count, steps, isExact] = [0, 0, true]
    let oldestMs: number | undefined
    for (const { index, baseOffset, endOffset } of [...this.#state.segments]) {
      if (baseOffset > to) break
      if (endOffset <= request.from) continue
      const stepsMax = request.stepsMax - steps
      const counted = index && stepsMax > 0 ? yield* index.countOffsets({ ...request, to, stepsMax }) : undefined
      if (isExact) oldestMs ??= counted?.oldestMs
      isExact &&= counted?.isExact ?? false
      count += counted?.count ?? 0
      // Each segment costs one step, even if it has no wanted batches.
      steps += 1 + (counted?.steps ?? 0)
      if (count < request.countMax) continue
      isExact = false
      break
    }
    return { count, isExact, oldestMs, steps }
  }

  /**
   * A lower bound of the append times from `offset` on, ms since 1970. It is the time of the batch at `offset`, or the
   * time of the segment's first batch if the index is not loaded.
   */
  timeBefore(offset: Offset): number {
    const segment = this.#state.segments.find(({ endOffset }) => endOffset > offset)
    if (segment === undefined) return this.lastAppendTimeMs
    const { index, summary } = segment
    const entry = index?.entryFor(offset) ?? 0
    return index !== undefined && entry < index.count ? index.timeAt(entry) : summary.firstTimeMs
  }

  /**
   * Writes the checkpoint after recovery. On a full disk the old one stays, or the call fails if `isNeeded`.
   */
  async start(isNeeded: boolean): Promise<void> {
    if (isNeeded) return this.#writer.checkpoint()
    if (await this.#writer.checkpointUnlessDiskFull()) return
    // The new run is not on disk, so the next start would not know it. A client that had seen this run would then
    // conclude that the log was rolled back. So the previous run continues.
    const { context } = this.#parts
    context.runs = context.runs.slice(0, -1)
  }

  /** Called when another process has taken over the directory. Nothing is acknowledged from now on. */
  handleLockLost(error: GomqError): void {
    void this.#writer.fail(error)
  }

  /**
   * Appends a batch and returns at once. `onSynced` reports when the batch is on disk, in the order of appends. A
   * leader calls `stampLeader` on the batch first; a member appends the leader's batches unchanged.
   *
   * From now on the bytes belong to the log. The log shares them with readers. It also writes two header fields that
   * differ on each broker: the synced offset and the header checksum. If the batch is a small part of a much larger
   * buffer, the log copies it. To avoid the copy when neighbouring batches fill the same buffer, pass `sharesBuffer`.
   * The log does not limit how many bytes wait for the disk. The caller can watch `logEndOffset - syncedOffset`, or
   * count bytes.
   *
   * All batches of an atomic unit (`continuesUnit`) must be appended synchronously, without a pause in between. They
   * are written and synced in one round, so that a crash keeps all of them or none.
   *
   * A batch that breaks the order of the log is a bug and throws InvariantError: its base offset must be
   * `logEndOffset`, and append time and epoch must not decrease. With `isFromLeader`, an earlier time begins a new
   * segment instead: the leader may have cleaned the batches with later times from its own log.
   *
   * @throws GomqError CLOSED  the log is closed, or is closing
   * @throws GomqError         the error of `onFailure`, if the log has failed
   */
  append(batch: Uint8Array, sharesBuffer: boolean = false, isFromLeader: boolean = false): void {
    this.#checkAlive()
    invariant(this.#rebuilding === undefined, 'a batch was appended while the log is being truncated')
    if (batchBytesOf(batch) !== batch.byteLength)
      invariant(false, `a batch of ${batchBytesOf(batch)} bytes has ${batch.byteLength}`)
    if (baseOffsetOf(batch) !== this.logEndOffset)
      invariant(false, `a batch at offset ${baseOffsetOf(batch)} cannot follow a log that ends at ${this.logEndOffset}`)
    if (!isFromLeader && appendTimeMsOf(batch) < this.lastAppendTimeMs)
      invariant(false, `append time goes back from ${this.lastAppendTimeMs} to ${appendTimeMsOf(batch)}`)
    if (epochOf(batch) < this.#state.epochs.last)
      invariant(false, `the epoch goes back from ${this.#state.epochs.last} to ${epochOf(batch)}`)
    // To distinguish a torn tail from damage, recovery computes how many offsets fit into the bytes of the tail
    // (segment-scan.ts). That works only if each offset has a record.
    invariant(lastOffsetDeltaOf(batch) === recordCountOf(batch) - 1, 'a sparse batch cannot be appended')
    this.#writer.append(batch, sharesBuffer)
  }

  /** Makes the next batch begin a new segment, so that the batches in the current one can be cleaned. */
  sealSoon(): void {
    this.#writer.sealSoon()
  }

  /**
   * Seals the active segment now, unless it is empty, so that its batches can be cleaned. Does nothing if the disk is
   * full or the log is being truncated; {@link sealedSegments} tells.
   * @throws GomqError CLOSED, or the error of `onFailure`
   */
  async seal(): Promise<void> {
    this.#checkAlive()
    if (this.#rebuilding === undefined) await this.#writer.seal()
  }

  /**
   * Commits everything below `offset`. The high watermark can only rise, up to `syncedOffset`; anything else throws
   * InvariantError.
   *
   * @param offset  must be the start of an atomic unit or the end of the log. The synced offset of any broker is always
   *   such an offset
   */
  setHighWatermark(offset: Offset): void {
    this.#state.handleCommitted(offset)
  }

  /**
   * Reads whole batches from `from` up to, not including, `to` (the high watermark by default).
   *
   * The first batch may begin before `from`; the caller then skips its first records. At least one wanted batch is
   * returned even if it alone exceeds `bytesMax`, so that a reader always advances (KIP-74). A read from disk covers at
   * most one segment. A call may return no batches although more follow, so continue at `nextOffset` until it equals
   * `to`.
   *
   *     log: [0..9][10..19][20..24]   high watermark 20
   *     read({ from: 12, bytesMax: 1 }) -> [10..19], nextOffset 20
   *
   * New batches come from memory, without waiting. Older ones are read from disk and verified, by few readers at a
   * time. A `to` above `syncedOffset` is a bug and throws InvariantError, because a crash could remove these batches
   * again.
   *
   * @throws GomqError OFFSET_OUT_OF_RANGE  `from` is below the log's start or above `to`; the message names the range
   * @throws GomqError CORRUPT_BATCH        a stored batch fails its checksum; the message names file, byte and offset
   * @throws GomqError CLOSED, or the error of `onFailure`
   */
  read(request: ReadRequest): Promise<ReadResult> {
    return this.#parts.reader.read(request)
  }

  /**
   * Calls `visit` with every batch from `from` up to `to`, including control batches and batches that have not
   * committed. Recovery uses this to rebuild the state. The memory of a batch is reused after the visit, so copy what
   * you keep.
   *
   * @param from  `logStartOffset <= from <= to`; if it is inside a batch, that batch is visited first
   * @param to    the start of a batch, or `syncedOffset` (the default); never above `syncedOffset`
   * @throws the errors of {@link read}, after all earlier batches were visited
   */
  replay(from: Offset, visit: (batch: Uint8Array) => void, to: Offset = this.syncedOffset): Promise<void> {
    return replayLog(this, from, to, visit)
  }

  /**
   * Returns the offset of the first batch that was appended at `timeMs` (ms since 1970) or later. Returns the high
   * watermark if there is no such batch, or if it has not committed.
   *
   * @throws GomqError CORRUPT_LOG  an index is damaged, and so is its segment
   */
  async offsetForTime(timeMs: number): Promise<Offset> {
    this.#checkAlive()
    return this.#parts.reader.offsetForTime(timeMs)
  }

  /**
   * The greatest epoch at or below `epoch` that has records in this log, and the offset where they end. A member sends
   * this to the leader, to find where their logs diverge (R13 of docs/internals/replication.md, KIP-279). Undefined if
   * all epochs here are greater, or the log is empty.
   *
   *     epochs: 1 from 0, 2 from 40, 5 from 70; log end 90
   *     epochEnd(4) -> { epoch: 2, endOffset: 70 }
   */
  epochEnd(epoch: Epoch): EpochEnd | undefined {
    return this.#state.epochs.endOf(epoch, this.logEndOffset)
  }

  /**
   * Permanently removes everything from `to` on. When the promise resolves, the log ends at `to` and all of it is
   * synced; a crash cannot bring back what was removed. Batches below `to` that still wait for the disk are written
   * first; if the disk is full for more than 2 s, the log fails. Until the promise settles nothing may be appended, and
   * `onSynced` is not called. Reads below `to` wait or continue.
   *
   * `to` must be between high watermark and log end, and must be the end of the log or the start of an atomic unit.
   * Anything else, and a second call before the first has settled, is a bug and throws InvariantError.
   *
   * @throws GomqError the error of `onFailure`, if truncating failed; the log has failed then
   */
  truncate(to: Offset): Promise<void> {
    this.#checkAlive()
    invariant(
      to >= this.highWatermark && to <= this.logEndOffset,
      `truncating to ${to}, outside high watermark ${this.highWatermark} to log end ${this.logEndOffset}`,
    )
    return this.rebuild(to, async (parts) => {
      if (to < this.syncedOffset) await truncateLog(parts, to)
      else this.#state.handleTruncated(to)
    })
  }

  /**
   * Runs `work` while nothing else changes the log or reads it from disk. First, queued batches below `endOffset` are
   * written and the other queued batches are dropped. Nothing may be appended until the promise settles. If `work`
   * fails with anything but an InvariantError, the log has failed. Only one call at a time.
   */
  rebuild(endOffset: Offset, work: (parts: LogParts) => Promise<void>): Promise<void> {
    this.#checkAlive()
    invariant(this.#rebuilding === undefined, 'the log is being truncated already')
    this.#rebuilding = this.#rebuild(endOffset, work).finally(() => void (this.#rebuilding = undefined))
    return this.#rebuilding
  }

  get parts(): LogParts {
    this.#checkAlive()
    return this.#parts
  }

  /**
   * Replaces sealed segments by a cleaned one that covers exactly their range, and removes their files. Readers can
   * continue meanwhile; each gets either the old batches or the new ones. When the promise resolves, a crash cannot
   * bring back the old segments.
   *
   * It is a bug, and throws InvariantError, if the range does not consist of whole sealed segments below the high
   * watermark, if the new generation is not above the old ones, or if the epoch starts differ. The log stays usable
   * then.
   *
   * @throws GomqError CORRUPT_LOG  the head of the file is damaged; the log stays usable
   * @throws GomqError DISK_FULL    an earlier move of the log's start failed, and there is no space for the checkpoint
   *   that must be written first
   * @throws GomqError CLOSED       also if the log was closed while this change was waiting; the next start uses the
   *   cleaned segment anyway
   * @throws GomqError              the error of `onFailure`, if a file could not be removed; the log has failed then
   */
  replaceSegments(cleaned: CleanedSegment): Promise<void> {
    return this.#change((parts) => replaceSegments(parts, cleaned))
  }

  /**
   * Moves the log's start up to `to` and removes the segments below. Reads below `to` then fail with
   * OFFSET_OUT_OF_RANGE. Does nothing if `to` is not above the log's start. `to` must be the base offset of a segment
   * and not above the high watermark; anything else is a bug.
   *
   * @throws GomqError DISK_FULL  there is no space for the checkpoint: the log's start has not moved; call again when
   *   there is space
   * @throws GomqError            CLOSED, or the error of `onFailure`
   */
  advanceStart(to: Offset): Promise<void> {
    return this.#change((parts) => advanceStart(parts, to))
  }

  /**
   * Allows cleaning to remove control records below `offset`, once the promise resolves. Later starts then refuse to
   * run without a snapshot that begins there or later. The offset only rises; a lower one changes nothing. An offset
   * above `syncedOffset` is a bug.
   *
   * @throws the errors of {@link advanceStart}
   */
  requireSnapshotFrom(offset: Offset): Promise<void> {
    return this.#change((parts) => requireSnapshotFrom(parts, offset))
  }

  /**
   * Checks that the file of the active segment is still where the next start will look for it. If another program has
   * removed it, the log writes it again. Every write checks this too, so this call is needed only while the log is
   * idle. Returns at once.
   */
  lookAfterFiles(): void {
    if (this.#rebuilding === undefined && this.#closing === undefined) this.#writer.look()
  }

  /**
   * Limits how long the log waits for space on a full disk from now on: 2 s in total. After that the log fails with
   * DISK_FULL, and batches that were not reported as synced are not stored. Used when the broker stops. Calling it
   * again does nothing.
   */
  hurry(): void {
    this.#isHurried = true
    this.#writer.hurry()
  }

  /**
   * Closes the log: appended batches are written and reported, running reads end, and the lock is released. Later
   * appends, reads and changes throw CLOSED; calling `close` again returns the same promise. If the log has failed, or
   * the disk is full for more than 2 s, only files and lock are released.
   *
   * @throws Error  the last checkpoint could not be written; the log is closed anyway, and nothing synced is lost
   */
  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  async #change(work: (parts: LogParts) => Promise<void>): Promise<void> {
    this.#checkAlive()
    await this.#changes.take(async () => {
      this.#checkAlive()
      await work(this.#parts).catch((error) => this.#writer.failUnlessRefused(error))
    })
  }

  async #rebuild(endOffset: Offset, work: (parts: LogParts) => Promise<void>): Promise<void> {
    this.#writer.beginTruncation(endOffset)
    this.#writer.hurry()
    await this.#writer.idle()
    try {
      if (this.#writer.failure !== undefined) throw this.#writer.failure
      await this.#changes.take(() => this.#parts.coldReads.alone(() => work(this.#parts)))
    } catch (error) {
      if (!(error instanceof InvariantError)) await this.#writer.fail(error)
      throw this.#writer.failure ?? error
    }
    this.#writer.endTruncation()
    if (!this.#isHurried) this.#writer.relax()
  }

  async #close(): Promise<void> {
    this.hurry()
    const { files, coldReads } = this.#parts
    await this.#rebuilding?.catch(() => undefined)
    this.#writer.look()
    await this.#writer.idle()
    try {
      await this.#changes.take(() =>
        coldReads.alone(async () => {
          await files.close()
          try {
            if (this.#writer.failure === undefined) await this.#writer.checkpoint()
          } finally {
            await this.#writer.close()
          }
        }),
      )
    } finally {
      await this.#lock.release()
    }
  }

  #checkAlive(): void {
    if (this.#writer.failure !== undefined) throw this.#writer.failure
    if (this.#closing !== undefined) throw new GomqError('CLOSED', 'the log is closed')
  }
}
