import type { Crc32, Offset } from '@gomq/protocol'
import { type FileSystem, keptSnapshots, removeRejectedSnapshots, writeSnapshot } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import type { Scheduler } from '../scheduler.js'

/** A state from which a snapshot can be written. */
export interface SnapshotState {
  /** The offset up to which the log is applied to the state. */
  readonly appliedOffset: Offset
  /** All committed entries. Reads the state while it is iterated. */
  snapshotEntries(): Iterable<Uint8Array>
}

/** Options and dependencies of the writer. */
export interface SnapshotWriterOptions {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  /** The current state; undefined while there is none that can be written. */
  state(): SnapshotState | undefined
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Bytes of log between two snapshots. */
  readonly intervalBytes: number
}

/**
 * The time of a replay grows with its batches more than with its bytes. So a snapshot is also due after one batch for
 * each KiB of the interval, but not sooner than after this many, which take about a second to replay.
 */
const BATCHES_MIN = 250_000

/**
 * A batch is replayed in the time in which about 128 bytes of a snapshot are restored. So with a large state, batches
 * make a snapshot due only when their replay takes twice as long as restoring the snapshot.
 */
const SNAPSHOT_BYTES_PER_BATCH = 64

/** Ends the writing of a snapshot whose state is no longer used. */
class Abandoned extends Error {}

/**
 * Writes a snapshot of the broker's state each time that the log has grown by `intervalBytes` or by many small batches,
 * so that a start has little to replay. The broker continues to serve meanwhile. A recovery replays the log from the
 * offset at which the snapshot began.
 */
export class SnapshotWriter {
  readonly #options: SnapshotWriterOptions
  #bytesSince = 0
  #batchesSince = 0
  #writing: Promise<void> | undefined
  #newestBytes = 0
  #newestBeginOffset = 0 as Offset
  #olderBeginOffset = 0 as Offset
  /** Incremented when the broker's state was replaced. */
  #generation = 0
  /** Number of callers that want no snapshot to be written now. */
  #quiet = 0
  #isHurried = false

  constructor(options: SnapshotWriterOptions) {
    this.#options = options
  }

  /** Bytes appended since the last snapshot began. */
  get bytesSince(): number {
    return this.#bytesSince
  }

  /** Bytes of the newest snapshot on disk at the last {@link check}; 0 if there is none. */
  get newestBytes(): number {
    return this.#newestBytes
  }

  /** Begin offset of the newest snapshot; 0 if there is none. */
  get newestBeginOffset(): Offset {
    return this.#newestBeginOffset
  }

  /**
   * Begin offset of the older of the two newest snapshots; 0 if there are fewer than two. Control records below it are
   * no longer needed, even if one of the two snapshots is lost.
   */
  get olderBeginOffset(): Offset {
    return this.#olderBeginOffset
  }

  /** Reads the sizes and begin offsets of the snapshots on disk. */
  async check(): Promise<void> {
    const kept = await keptSnapshots(this.#options.fs, this.#options.directory)
    this.#newestBytes = kept.at(-1)?.bytes ?? 0
    this.#newestBeginOffset = kept.at(-1)?.beginOffset ?? (0 as Offset)
    this.#olderBeginOffset = kept.at(-2)?.beginOffset ?? (0 as Offset)
  }

  /** Counts what was appended. Begins a snapshot if one is due and none is being written. */
  handleAppended(bytes: number, batches: number): void {
    const { intervalBytes } = this.#options
    this.#bytesSince += bytes
    this.#batchesSince += batches
    const batchesMax = Math.max(BATCHES_MIN, intervalBytes / 1024, this.#newestBytes / SNAPSHOT_BYTES_PER_BATCH)
    if (this.#bytesSince >= intervalBytes || this.#batchesSince >= batchesMax) this.begin()
  }

  /**
   * Begins a snapshot now, unless one is being written, {@link quietly} is running, or there is no state. If the
   * snapshot fails, the error is logged, and the next one is written after the next interval. Nothing is lost, because
   * the log still has everything.
   */
  begin(): void {
    this.#begin(false)
  }

  /**
   * Replaces all snapshots by two new ones, even if the log does not grow meanwhile. {@link olderBeginOffset} tells
   * whether that has worked.
   */
  async replaceAll(): Promise<void> {
    await this.renew()
    this.#begin(this.#options.state()?.appliedOffset === this.#newestBeginOffset)
    await this.idle()
    await removeRejectedSnapshots(this.#options)
  }

  #begin(isSpare: boolean): void {
    const state = this.#options.state()
    if (this.#writing !== undefined || this.#quiet > 0 || state === undefined) return
    this.#bytesSince = 0
    this.#batchesSince = 0
    this.#writing = this.#write(state, isSpare).finally(() => {
      this.#writing = undefined
    })
  }

  /** Writes a new snapshot, after any that is being written. Settles when it is written, or has failed. */
  async renew(): Promise<void> {
    await this.idle()
    this.begin()
    await this.idle()
  }

  /** Aborts the snapshot that is being written, because the broker's state was replaced. */
  abandon(): void {
    this.#generation++
  }

  /** Aborts the snapshot that is being written, and begins none until `work` has settled. */
  async quietly<T>(work: () => Promise<T>): Promise<T> {
    this.abandon()
    this.#quiet++
    try {
      await this.idle()
      return await work()
    } finally {
      this.#quiet--
    }
  }

  /**
   * Writes the current snapshot and all later ones without pauses. For the shutdown: no clients are left that pauses
   * would help.
   */
  hurry(): void {
    this.#isHurried = true
  }

  /** Settles when no snapshot is being written. */
  async idle(): Promise<void> {
    await this.#writing
  }

  async #write(state: SnapshotState, isSpare: boolean): Promise<void> {
    const { fs, directory, crc32, scheduler, brokerLog } = this.#options
    const beginOffset = state.appliedOffset
    const generation = this.#generation
    const check = (): void => {
      if (generation !== this.#generation) throw new Abandoned('this broker no longer uses that state')
    }
    try {
      await writeSnapshot({
        fs,
        directory,
        crc32,
        beginOffset,
        isSpare,
        endOffset: () => {
          check()
          return state.appliedOffset
        },
        entries: checked(state.snapshotEntries(), check),
        nowMs: () => scheduler.nowMs(),
        pause: () => new Promise((resolve) => (this.#isHurried ? resolve() : scheduler.schedule(0, resolve))),
      })
      await this.check()
      brokerLog.debug({ beginOffset }, 'a snapshot of the state was written')
    } catch (error) {
      if (error instanceof Abandoned) return brokerLog.debug({ beginOffset }, 'a snapshot of the state was abandoned')
      brokerLog.error(
        { err: error, beginOffset },
        'a snapshot of the state could not be written; the next start replays more',
      )
    }
  }
}

/** Yields the entries, and calls `check` before each. */
function* checked(entries: Iterable<Uint8Array>, check: () => void): Generator<Uint8Array> {
  for (const entry of entries) {
    check()
    yield entry
  }
}
