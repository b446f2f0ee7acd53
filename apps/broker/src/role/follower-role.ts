import type { CommittedState } from '@gomq/engine'
import { GomqError, invariant, type Offset } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { SnapshotState } from '../maintenance/snapshot-writer.js'

/** Bytes replayed at a time; other tasks run in between. */
const FOLD_BYTES = 256 * 1024

/** Options and dependencies of a follower role. */
export interface FollowerRoleOptions {
  readonly log: Pick<Log, 'read'>
  /** An empty state. */
  readonly state: CommittedState
  /**
   * Fills an empty state.
   * @returns `appliedOffset`: the log is applied up to here. `wholeFrom`: the state is consistent once the log is
   *   applied up to here. The two can differ, because a snapshot may contain changes that were made while it was
   *   written.
   */
  load(state: CommittedState): Promise<{ readonly appliedOffset: Offset; readonly wholeFrom: Offset }>
  /** Called after each part of the log that was replayed. */
  onFolded(bytes: number, batches: number): void
  /** Called if a stored batch cannot be read, or if the state cannot be loaded. */
  onFailure(error: Error): void
}

/**
 * The role of a broker that does not lead. It keeps the state up to date by replaying the log up to the high watermark.
 * So sessions, positions, known producers and all other state are ready when the broker begins to lead.
 */
export class FollowerRole implements SnapshotState {
  readonly state: CommittedState
  /** Settles when the state is loaded; rejects with the error given to `onFailure`. */
  readonly loaded: Promise<void>
  readonly #options: FollowerRoleOptions
  #appliedOffset = 0 as Offset
  #wholeFrom = Number.POSITIVE_INFINITY
  #isStopped = false
  #isLoaded = false
  /** The running replay, and the offset up to which it replays. */
  #folding: Promise<void>
  #target = 0
  /** Whether another replay is queued after the running one. */
  #isQueued = false

  constructor(options: FollowerRoleOptions) {
    this.#options = options
    this.state = options.state
    this.loaded = this.#load()
    this.#folding = this.#run(() => this.loaded)
  }

  /** The offset up to which the log is applied to the state; only meaningful once {@link isLoaded} is true. */
  get appliedOffset(): Offset {
    return this.#appliedOffset
  }

  /** Settles when the replays that were asked for have ended. */
  get folded(): Promise<void> {
    return this.#folding
  }

  get isLoaded(): boolean {
    return this.#isLoaded
  }

  /** Whether the state is consistent: it reflects exactly the log up to {@link appliedOffset}. */
  get isWhole(): boolean {
    return this.#isLoaded && this.#appliedOffset >= this.#wholeFrom
  }

  /** The entries of the state, for a snapshot. Reads the state while it is iterated. */
  snapshotEntries(): Iterable<Uint8Array> {
    return this.state.entries(Number.POSITIVE_INFINITY)
  }

  /** Starts to replay the newly committed records. */
  handleCommitted(highWatermark: Offset): void {
    void this.foldTo(highWatermark)
  }

  /** Replays the log up to `offset`, which must be on disk. Settles when that is done, or when the role was stopped. */
  foldTo(offset: Offset): Promise<void> {
    if (offset <= this.#target) return this.#folding
    this.#target = offset
    if (this.#isQueued) return this.#folding
    this.#isQueued = true
    const before = this.#folding
    this.#folding = this.#run(async () => {
      await before
      this.#isQueued = false
      await this.#fold()
    })
    return this.#folding
  }

  /** Stops replaying, because this state is no longer used, or the leader role continues with it. */
  stop(): void {
    this.#isStopped = true
  }

  async #load(): Promise<void> {
    const { appliedOffset, wholeFrom } = await this.#options.load(this.state)
    this.#appliedOffset = appliedOffset
    this.#wholeFrom = wholeFrom
    this.#isLoaded = true
  }

  async #fold(): Promise<void> {
    const { log, onFolded } = this.#options
    while (!this.#isStopped && this.#appliedOffset < this.#target) {
      const from = this.#appliedOffset
      const { batches, nextOffset } = await log.read({ from, to: this.#target as Offset, bytesMax: FOLD_BYTES })
      if (this.#isStopped) return
      invariant(nextOffset > from, `folding stands still at offset ${from}`)
      let bytes = 0
      for (const batch of batches) {
        this.state.replay(batch)
        bytes += batch.byteLength
      }
      this.#appliedOffset = nextOffset
      onFolded(bytes, batches.length)
    }
  }

  /** Errors after a stop are ignored, because the log may have been emptied meanwhile. */
  async #run(work: () => Promise<void>): Promise<void> {
    try {
      if (!this.#isStopped) await work()
    } catch (error) {
      if (this.#isStopped || (error instanceof GomqError && error.code === 'CLOSED')) return
      this.#isStopped = true
      this.#options.onFailure(error instanceof Error ? error : new Error(String(error)))
    }
  }
}
