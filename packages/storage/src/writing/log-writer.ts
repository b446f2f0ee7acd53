import {
  appendTimeMsOf,
  continuesUnit,
  errorMessage,
  GomqError,
  InvariantError,
  nextOffsetOf,
  type Offset,
  sealHeader,
} from '@gomq/protocol'
import { type Checkpoint, writeCheckpoint } from '../checkpoint.js'
import type { DirectoryLock, FileHandle } from '../file-system.js'
import { CHECKPOINT_INTERVAL_BYTES, SMALL_ROUND_BYTES_MAX, SYNCED_BATCHES_PER_TURN } from '../limits.js'
import type { LogContext } from '../log-options.js'
import { createSegment } from '../log-recovery.js'
import type { LogState } from '../log-state.js'
import { type TailCache, unpinned } from '../reading/tail-cache.js'
import { writeActiveIndex } from '../segment/active-index.js'
import type { IndexCache } from '../segment/index-cache.js'
import { writeIndex } from '../segment/index-file.js'
import { type Segment, segmentName } from '../segment/segment.js'
import { watched } from '../watched-files.js'
import { ActiveFileCheck } from './active-file-check.js'
import { FullDisk, isDiskFull, isOutOfSpace } from './full-disk.js'
import { Mutex } from './mutex.js'
import { type Round, RoundQueue } from './round-queue.js'
import { putSyncMarker } from './sync-marker.js'
import { ZeroedAhead } from './zeroed-ahead.js'

/**
 * The group commit. While one round is being written and synced, appended batches wait in a queue. The next round takes
 * all of them, or only a part if they have many bytes ({@link RoundQueue}). So one sync usually serves all batches that
 * arrived during the previous one.
 *
 *     append a   append b c d          append e
 *     |          |                     |
 *     [write a, sync]  [write b c d, sync]  [write e, sync]
 *             |      |            |       |         |     |
 *     written a   synced a        d       synced d  e     synced e
 *
 * A written batch is final: its bytes do not change any more, and a full disk cannot remove it. The other brokers of a
 * cluster get it while it is being synced here (docs/decisions/0026).
 *
 * The header of each batch gets the synced offset from the start of its round. Recovery uses it to recognise a torn
 * tail (docs/decisions/0001).
 */
export class LogWriter {
  readonly #context: LogContext
  /** A start on a full disk drops its run after the context was copied, so this reads the original. */
  readonly #runs: () => LogContext['runs']
  readonly #lock: DirectoryLock
  readonly #state: LogState
  readonly #tail: TailCache
  readonly #indexes: IndexCache
  /** The active segment's file. */
  #file: FileHandle
  #operationCount = 0
  readonly #fileCheck: ActiveFileCheck
  readonly #zeroed: ZeroedAhead
  readonly #full: FullDisk
  readonly #queue: RoundQueue = new RoundQueue()
  #rounds: Promise<void> | undefined
  /**
   * During a truncation: the future end of the log. Synced offsets are not reported meanwhile, because the batches may
   * be cut off.
   */
  #truncatingTo: Offset | undefined
  #reportedOffset: Offset
  #failure: GomqError | undefined
  #bytesSinceCheckpoint = 0
  #mustRoll = false
  /** Callers of {@link seal} that wait. */
  readonly #sealing: (() => void)[] = []
  /** Writes of index files run one after the other. */
  #indexWrites: Promise<void> = Promise.resolve()
  /** Writes of the checkpoint run one after the other. Rounds, cleaning and truncation all cause them. */
  readonly #checkpoints: Mutex = new Mutex()

  /** @param forgetReaders  closes files that are open for reading under a path */
  constructor(
    context: LogContext,
    lock: DirectoryLock,
    state: LogState,
    tail: TailCache,
    indexes: IndexCache,
    file: FileHandle,
    forgetReaders: (path: string) => Promise<void>,
  ) {
    const count = () => this.#operationCount++
    const watch = (operation: Promise<unknown>) => void operation.then(count, count)
    this.#context = { ...context, fs: watched(context.fs, watch) }
    this.#runs = () => context.runs
    this.#lock = lock
    this.#state = state
    this.#tail = tail
    this.#indexes = indexes
    this.#file = watched(file, watch)
    this.#fileCheck = new ActiveFileCheck(context, lock, forgetReaders)
    this.#fileCheck.watch(file, state.active.path)
    this.#zeroed = new ZeroedAhead(context.zeroAheadBytes)
    this.#full = new FullDisk(context)
    this.#reportedOffset = state.syncedOffset
  }

  /** How many of its operations on files have ended. @internal */
  get operationCount(): number {
    return this.#operationCount
  }

  get failure(): GomqError | undefined {
    return this.#failure
  }

  /**
   * Queues a batch for the next round. If the batch is a small part of a much larger buffer, it is copied, so that the
   * buffer can be freed. With `sharesBuffer` it is not copied, because the neighbouring batches use the same buffer.
   */
  append(batch: Uint8Array, sharesBuffer: boolean): void {
    this.#queue.push(sharesBuffer ? batch : unpinned(batch))
    this.#state.handleAppended(batch)
    this.#rounds ??= this.#run()
  }

  /** Checks that the active segment's file is in its place, and restores it if not. Every round does this, too. */
  look(): void {
    if (this.#failure === undefined) this.#rounds ??= this.#run()
  }

  /** Settles when nothing is queued and no write is under way. Also settles if the log has failed. */
  async idle(): Promise<void> {
    while (this.#rounds !== undefined) await this.#rounds
    await this.#indexWrites
  }

  /** Drops queued batches that end above `to`. Nothing is reported as synced until {@link endTruncation}. */
  beginTruncation(to: Offset): void {
    this.#truncatingTo = to
    this.#dropTruncated()
  }

  /** Ends a truncation, and reports batches that were synced meanwhile and are still in the log. */
  endTruncation(): void {
    this.#truncatingTo = undefined
    this.#reportedOffset = Math.min(this.#reportedOffset, this.#state.syncedOffset) as Offset
    this.#report()
  }

  /**
   * Limits how long the writer waits for space on a full disk. When that time is over, the log fails with DISK_FULL.
   * Calling it again changes nothing.
   */
  hurry(): void {
    this.#full.hurry()
  }

  /** Removes the limit of {@link hurry}. */
  relax(): void {
    this.#full.relax()
  }

  /**
   * Writes to the file `path` from now on, because its segment has become the active one. No round may be under way.
   */
  async reopen(path: string): Promise<void> {
    await this.#file.close()
    this.#file = await this.#context.fs.open(path, 'write')
    this.#fileCheck.watch(this.#file, path)
    this.#zeroed.forget()
  }

  /** Truncates the active segment's file and syncs it. No round may be under way. */
  async cut(bytes: number): Promise<void> {
    await this.#file.truncate(bytes)
    await this.#file.sync()
    this.#zeroed.forget()
  }

  /**
   * Removes the zeros after the log's end and syncs the file, before the active segment is sealed. No round may be
   * under way.
   */
  trim(): Promise<void> {
    return this.#zeroed.trim(this.#file, this.#state.active.index!.bytes)
  }

  /**
   * Writes the index of a segment that was just sealed, while further rounds run. If it fails, nothing is lost: the
   * index is rebuilt when it is needed.
   */
  writeIndexOf(sealed: Segment): void {
    const { fs, folder, crc32 } = this.#context
    const index = sealed.index!
    this.#indexWrites = this.#indexWrites
      .then(() => writeIndex(fs, folder, index, crc32))
      .catch(() => undefined)
      .then(() => this.#indexes.add(sealed))
  }

  /** Settles when no index of a sealed segment is being written. */
  get indexWrites(): Promise<void> {
    return this.#indexWrites
  }

  /**
   * Writes a checkpoint with the current state, after earlier checkpoint writes have ended.
   * @param announced  values that differ from the state, such as a lower synced offset before a truncation
   * @throws GomqError DISK_FULL  there is no space; the old checkpoint is still there
   */
  checkpoint(announced: Partial<Checkpoint> = {}): Promise<void> {
    return this.#checkpoints.take(() => this.#full.needSpace(this.#writeCheckpoint(announced)))
  }

  /**
   * Writes a checkpoint unless the disk is full. The old checkpoint may stay, because its values are still true as
   * lower bounds.
   * @returns whether it was written
   */
  async checkpointUnlessDiskFull(): Promise<boolean> {
    try {
      await this.checkpoint()
      return true
    } catch (error) {
      if (!isDiskFull(error)) throw error
      return false
    }
  }

  /** Stops the writer for good because of an error, and reports it. Calling it again does nothing. */
  async fail(cause: unknown): Promise<void> {
    if (this.#failure !== undefined) return
    const error = this.#failureFor(cause)
    this.#failure = error
    this.#queue.keep(() => false)
    if (error.code === 'STORAGE_FAILED') await this.#leaveMarker()
    this.#context.onFailure(error)
  }

  /**
   * Handles an error from a change to the log, and always throws. The log continues if the cause is a bug of the
   * caller, a rejected file or a full disk. Any other error makes the log fail before this method throws.
   */
  async failUnlessRefused(error: unknown): Promise<never> {
    const isRefused = error instanceof GomqError && error.code !== 'STORAGE_FAILED'
    if (isRefused || error instanceof InvariantError || isOutOfSpace(error)) throw error
    await this.fail(error)
    throw this.#failure ?? error
  }

  /**
   * Closes the file and writes its index for the next start. Nothing may be under way, and the checkpoint must have
   * been written.
   */
  async close(): Promise<void> {
    const { fs, folder, crc32 } = this.#context
    const index = this.#state.active.index!
    try {
      if (this.#failure === undefined) await this.#zeroed.trim(this.#file, index.bytes)
    } catch (error) {
      // The file may have been truncated and not synced. Then size and pages on disk may differ from what the next
      // start reads.
      await this.#leaveMarker()
      throw error
    } finally {
      await this.#file.close()
    }
    if (this.#failure === undefined) await writeActiveIndex(fs, folder, index, crc32)
  }

  /** Makes the next batch begin a new segment, unless the active one is empty. */
  sealSoon(): void {
    this.#mustRoll = true
  }

  /** Seals the active segment, unless it is empty. Settles when that is done, or was given up on a full disk. */
  seal(): Promise<void> {
    if (this.#failure !== undefined) return Promise.resolve()
    const sealed = new Promise<void>((resolve) => this.#sealing.push(resolve))
    this.look()
    return sealed
  }

  async #run(): Promise<void> {
    try {
      await this.#gather()
      while (this.#queue.length + this.#sealing.length > 0 && this.#failure === undefined) {
        if (this.#sealing.length > 0) {
          await this.#sealNow()
          continue
        }
        const round = await this.#next()
        // Let the event loop run between small rounds. A commit may append further batches, such as the next delayed
        // messages. On a quick disk a small round ends in the turn in which it begins. So without this wait, no client
        // would be served until the last of these batches is written.
        if (round !== undefined && round.bytes <= SMALL_ROUND_BYTES_MAX && this.#queue.length > 0) await this.#gather()
      }
      this.#full.handleWritten(true)
    } catch (error) {
      await this.fail(error)
    } finally {
      this.#rounds = undefined
      this.#endSealing()
    }
  }

  async #sealNow(): Promise<void> {
    try {
      await this.#lock.confirm()
      if (this.#failure === undefined && this.#state.active.index!.bytes > 0) await this.#roll()
    } catch (error) {
      if (!isDiskFull(error)) throw error
      // The new segment's file may exist already, so no more may be written to the old one.
      this.#mustRoll = true
    }
    this.#endSealing()
  }

  #endSealing(): void {
    for (const resolve of this.#sealing.splice(0)) resolve()
  }

  /** Waits for further batches of this turn of the event loop, and checks the file before the next round. */
  async #gather(): Promise<void> {
    // All batches that arrive in the same turn, from any socket, are in one round. Otherwise the first one would get a
    // round of its own. If nothing is queued, `#run` only checks the file. It must still await once, so that its caller
    // sets `#rounds` before `#run` clears it.
    await (this.#queue.length > 0 ? this.#context.gather() : Promise.resolve())
    // The file is checked before the write: if another program has truncated it, writing would leave a gap. And a
    // directory that was moved away must stay as it is.
    const restored = this.#keptFileCheck()
    if (restored !== undefined) await restored
  }

  /**
   * Writes one round, or begins a new segment for it. On a full disk it makes one attempt and waits until the next one
   * is due.
   * @returns the round, if one was written
   */
  async #next(): Promise<Round | undefined> {
    try {
      // The lock is checked first, because a broker that has taken over may have written after this log's end. The
      // queue is checked afterwards, because a truncation may empty it during the wait.
      const confirmed = this.#lock.confirm()
      if (confirmed !== undefined) await confirmed
      if (this.#failure !== undefined || this.#queue.length === 0) return undefined
      const round = this.#takeRound()
      if (round === undefined) await this.#roll()
      else await this.#commit(round)
      return round
    } catch (error) {
      if (!isDiskFull(error)) throw error
      if (this.#failure === undefined) await this.#full.wait(error)
      return undefined
    }
  }

  /** Takes the next round from the queue. Returns undefined if its first unit belongs into a new segment. */
  #takeRound(): Round | undefined {
    const index = this.#state.active.index!
    const { segmentBytes, activeIndexBytesMax = Number.POSITIVE_INFINITY } = this.#context
    if ((this.#mustRoll || index.memoryBytes > activeIndexBytesMax) && index.bytes > 0) return undefined
    let timeMs = 0
    return this.#queue.take(this.#full.roundBytesMax, (last, first, before, after) => {
      // The index knows only the times of earlier rounds.
      if (appendTimeMsOf(last) < timeMs) return false
      timeMs = appendTimeMsOf(last)
      const isFirst = index.bytes + before === 0
      return (isFirst || index.bytes + after <= segmentBytes) && index.fits(last, first)
    })
  }

  async #commit(round: Round): Promise<void> {
    const { batches, bytes } = round
    const { crc32, segmentBytes } = this.#context
    const index = this.#state.active.index!
    for (const batch of batches) sealHeader(batch, this.#state.syncedOffset, crc32)
    await this.#write(round, index.bytes)
    for (const batch of batches) {
      index.add(batch)
      this.#tail.add(batch)
    }
    this.#state.handleWritten(index.endOffset)
    // Called before the sync, so that the batches are sent to other members while the disk syncs. Calling it after
    // `sync()` would be too late: on a quick disk, that call blocks until the sync is over.
    if (this.#truncatingTo === undefined && this.#failure === undefined) await this.#context.onWritten(index.endOffset)
    await this.#file.sync()
    this.#full.handleWritten(this.#queue.length === 0)
    for (let reported = 0; reported < batches.length;) {
      if (reported > 0) await this.#context.gather()
      // The lock may have been lost while the disk was busy or this process was paused. Then none of these batches may
      // be acknowledged.
      const confirmed = this.#lock.confirm(true)
      if (confirmed !== undefined) await confirmed
      // `confirm` relies on clocks, which may not show that the machine was frozen. So the file is checked too: a
      // broker that has taken over the directory has replaced it.
      const restored = this.#keptFileCheck()
      if (restored !== undefined) await restored
      if (this.#failure !== undefined) return
      reported = Math.min(reported + SYNCED_BATCHES_PER_TURN, batches.length)
      while (continuesUnit(batches[reported - 1]!)) reported++
      this.#state.handleSynced(nextOffsetOf(batches[reported - 1]!))
      this.#report()
    }
    this.#bytesSinceCheckpoint += bytes
    if (this.#bytesSinceCheckpoint >= CHECKPOINT_INTERVAL_BYTES) await this.checkpointUnlessDiskFull()
    if (this.#queue.length === 0) await this.#zeroed.handleSynced(this.#file, index.bytes, bytes, segmentBytes)
  }

  /**
   * Writes a round. If the disk is full, removes the part that was written, so that the file ends with the last
   * complete round, and puts the round back into the queue.
   */
  async #write(round: Round, position: number): Promise<void> {
    try {
      await this.#full.needSpace(this.#file.writev(round.batches, position))
    } catch (error) {
      if (!isDiskFull(error)) throw error
      await this.cut(position)
      if (this.#failure === undefined) this.#queue.requeue(round)
      this.#dropTruncated()
      throw error
    }
  }

  /** Seals the active segment and begins a new one. The old segment's index is written while further rounds run. */
  async #roll(): Promise<void> {
    const { fs, folder } = this.#context
    const sealed = this.#state.active
    const restored = this.#keptFileCheck()
    if (restored !== undefined) await restored
    await this.trim()
    await this.#full.needSpace(this.#createFile(`${folder}/${segmentName(sealed.endOffset)}`))
    const created = await createSegment(fs, folder, sealed.endOffset)
    await this.#file.close()
    this.#file = created.file
    this.#fileCheck.watch(created.file, created.segment.path)
    this.#state.handleRolled(created.segment)
    this.#mustRoll = false
    this.writeIndexOf(sealed)
    await this.checkpointUnlessDiskFull()
  }

  /**
   * Checks that the active segment's file is in its place. Returns undefined if it is; otherwise a promise that settles
   * when the file was restored. A batch may not be acknowledged in a file that the next start would not find.
   */
  #keptFileCheck(): Promise<void> | undefined {
    const { active } = this.#state
    const { bytes } = active.index!
    if (this.#fileCheck.holds(this.#file, bytes)) return undefined
    return this.#fileCheck
      .restore(this.#file, active, bytes, () => this.checkpointUnlessDiskFull())
      .then((file) => {
        this.#file = file
        this.#zeroed.forget()
      })
  }

  async #writeCheckpoint(announced: Partial<Checkpoint>): Promise<void> {
    const { fs, directory, crc32, storeId } = this.#context
    const { syncedOffset, epochs, promisedStartOffset: logStartOffset, promisedSnapshotNeed } = this.#state
    this.#bytesSinceCheckpoint = 0
    const checkpoint = {
      storeId,
      runs: this.#runs(),
      syncedOffset,
      epoch: epochs.last,
      logStartOffset,
      ...(promisedSnapshotNeed !== undefined && {
        snapshotNeededFrom: promisedSnapshotNeed,
        tombstones: this.#state.tombstones.stored,
      }),
      ...announced,
    }
    await writeCheckpoint(fs, directory, checkpoint, crc32)
  }

  /**
   * Creates the next segment's file before `createSegment` syncs it. So a full disk is reported here, and is not
   * mistaken for a failed sync.
   */
  async #createFile(path: string): Promise<void> {
    const file = await this.#context.fs.open(path, 'create')
    await file.close()
  }

  #dropTruncated(): void {
    const to = this.#truncatingTo
    if (to !== undefined) this.#queue.keep((batch) => nextOffsetOf(batch) <= to)
  }

  #report(): void {
    const { syncedOffset } = this.#state
    if (this.#truncatingTo !== undefined || syncedOffset === this.#reportedOffset) return
    this.#reportedOffset = syncedOffset
    this.#context.onSynced(syncedOffset)
  }

  #failureFor(cause: unknown): GomqError {
    if (cause instanceof GomqError) return cause
    if (cause instanceof InvariantError) return new GomqError('INTERNAL', cause.message, { cause })
    return new GomqError(
      'STORAGE_FAILED',
      `writing the log in ${this.#context.directory} failed: ${errorMessage(cause)}; nothing more is acknowledged; fix the disk and start again`,
      { cause },
    )
  }

  async #leaveMarker(): Promise<void> {
    const { fs, directory } = this.#context
    try {
      await putSyncMarker(fs, directory)
    } catch {
      // The disk is failing, but the marker is at least in the page cache. That is enough: the marker is only needed
      // while the page cache still holds the log's unsynced pages.
    }
  }
}
