import type { CommittedState } from '@gomq/engine'
import { type Crc32, GomqError, type Offset } from '@gomq/protocol'
import type { FileSystem, Log } from '@gomq/storage'
import { streamSnapshot } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import type { SnapshotWriter } from '../maintenance/snapshot-writer.js'
import type { LoadedState } from './roles.js'
import { type RecoveredState, recoverState } from './state-recovery.js'

/** Dependencies of a state loader. */
export interface StateLoaderOptions {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  readonly log: Log
  /** Reads the batches to replay; the log itself by default. */
  readonly reader?: Pick<Log, 'read'>
  readonly snapshots: SnapshotWriter
  readonly brokerLog: BrokerLog
  nowMs(): number
}

/** Fills empty states from a log and its snapshots. */
export class StateLoader {
  readonly #options: StateLoaderOptions
  #recovered: RecoveredState | undefined

  constructor(options: StateLoaderOptions) {
    this.#options = options
  }

  /** Statistics of the last recovery, for the log line. Returned only once. */
  takeRecovered(): RecoveredState | undefined {
    const recovered = this.#recovered
    this.#recovered = undefined
    return recovered
  }

  /**
   * Fills the state from the newest snapshot and the log, up to the high watermark.
   * @throws GomqError  the errors of `loadSnapshot` and `Log.read`
   */
  async recover(state: CommittedState): Promise<LoadedState> {
    const recovered = await recoverState({ ...this.#options, state })
    await this.#options.snapshots.check()
    this.#recovered = recovered
    return { appliedOffset: recovered.replayedTo, wholeFrom: 0 as Offset }
  }

  /**
   * Fills the state from the snapshot that the leader sent. Replays nothing: the log may not have arrived yet.
   * @throws GomqError CORRUPT_LOG  there is no snapshot
   */
  async loadInstalled(state: CommittedState): Promise<LoadedState> {
    const { log, snapshots } = this.#options
    const { logStartOffset, snapshotNeededFrom } = log
    const range = { logStartOffset, snapshotNeededFrom, logEndOffset: Number.MAX_SAFE_INTEGER as Offset }
    const snapshot = await streamSnapshot({ ...this.#options, log: range }, (entry) => state.restore(entry))
    if (snapshot === undefined) throw new GomqError('CORRUPT_LOG', 'the snapshot that was installed is gone')
    await snapshots.check()
    return { appliedOffset: snapshot.beginOffset, wholeFrom: snapshot.endOffset }
  }
}
