import type { CommittedState } from '@gomq/engine'
import type { Crc32, Offset } from '@gomq/protocol'
import type { FileSystem, Log } from '@gomq/storage'
import { replayLog, streamSnapshot } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'

/** Statistics of a recovery, for the log line. */
export interface RecoveredState {
  /** Start of the replay: the offset of the newest snapshot, or the start of the log. */
  readonly replayedFrom: Offset
  /** End of the replay, which is the offset of the state. */
  readonly replayedTo: Offset
  readonly snapshotEntries: number
  readonly replayedBatches: number
  readonly replayedBytes: number
  /** Milliseconds for reading the snapshot, and for the replay. */
  readonly snapshotMs: number
  readonly replayMs: number
}

/**
 * Brings an empty state up to the high watermark, from the newest valid snapshot and every batch after it. Nothing else
 * is needed, because the state depends only on the log. Everything in a snapshot has committed, so the high watermark
 * is raised to its end.
 */
export async function recoverState(source: {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  readonly log: Log
  /** Reads the batches to replay; the log itself by default. */
  readonly reader?: Pick<Log, 'read'>
  readonly state: CommittedState
  readonly brokerLog: BrokerLog
  /** Time of the monotonic clock. */
  nowMs(): number
}): Promise<RecoveredState> {
  const { fs, directory, crc32, log, state, brokerLog } = source
  const startedMs = source.nowMs()
  const onRejected = (path: string, reason: string) =>
    brokerLog.warn({ path, reason }, 'a snapshot is put aside; the log is replayed instead')
  let snapshotEntries = 0
  const snapshot = await streamSnapshot({ fs, directory, crc32, log, onRejected }, (entry) => {
    snapshotEntries += state.restore(entry)
  })
  const loadedMs = source.nowMs()
  const replayedFrom = snapshot?.beginOffset ?? log.logStartOffset
  let replayedBatches = 0
  let replayedBytes = 0
  if (snapshot !== undefined && snapshot.endOffset > log.highWatermark) log.setHighWatermark(snapshot.endOffset)
  const replayedTo = log.highWatermark
  const fold = (batch: Uint8Array): void => {
    state.replay(batch)
    replayedBatches++
    replayedBytes += batch.byteLength
  }
  await replayLog(source.reader ?? log, replayedFrom, replayedTo, fold)
  return {
    replayedFrom,
    replayedTo,
    snapshotEntries,
    replayedBatches,
    replayedBytes,
    snapshotMs: loadedMs - startedMs,
    replayMs: source.nowMs() - loadedMs,
  }
}
