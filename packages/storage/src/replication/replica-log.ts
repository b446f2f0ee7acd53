import type { Offset } from '@gomq/protocol'
import type { RemovedTombstones, TombstoneHistory } from '../cleaning/tombstone-history.js'
import type { EpochStart } from '../format/epoch-start.js'
import type { Log } from '../log.js'
import { CleanedStretch, type StretchRange } from './cleaned-range-receiver.js'
import { type MemberPiece, readForMember } from './follower-read.js'
import { resetLog } from './log-reset.js'

/** The log as replication uses it: a leader reads it for other brokers, and a follower changes its own copy. */
export interface ReplicatedLog {
  readonly storeId: string
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly syncedOffset: Offset
  /** Everything below this offset is final and in the file. It is synced, or being synced. */
  readonly writtenOffset: Offset
  readonly logEndOffset: Offset
  /** Oldest first. */
  readonly epochStarts: readonly EpochStart[]
  /**
   * Control records below this offset may have been cleaned away, so the state can only be restored from a snapshot
   * that begins here or later.
   */
  readonly snapshotNeededFrom: Offset
  readonly removedTombstones?: RemovedTombstones
  readonly compaction?: Pick<TombstoneHistory, 'compactedTo' | 'handleClusterCompacted'>
  /**
   * Appends a batch from a leader, see `Log.append`. The caller has verified both checksums. The log replaces the
   * synced offset in the header by its own. The batch is not copied, because the rest of its buffer consists of batches
   * that are appended as well.
   */
  append(batch: Uint8Array): void
  /** See `Log.setHighWatermark`. */
  setHighWatermark(offset: Offset): void
  /** See `Log.truncate`. */
  truncate(to: Offset): Promise<void>
  /** See {@link readForMember}. */
  readForMember(from: Offset, bytesMax: number): Promise<MemberPiece>
  /**
   * Begins to receive the cleaned stretch `[logEndOffset, endOffset)`, see {@link CleanedStretch}. This method,
   * {@link truncate} and {@link reset} abandon an unfinished earlier stretch.
   */
  receiveCleaned(stretch: StretchRange): Promise<CleanedStretch>
  /**
   * Permanently empties the log: it then begins and ends at `offset`, without snapshots. Its identity stays. After a
   * crash there is either the old log or the new one. Batches that wait for the disk are dropped. No appends, cleaning
   * or writing of snapshots may run meanwhile.
   *
   * @throws GomqError the error of `onFailure`, if this failed; the log has failed then
   */
  reset(offset: Offset): Promise<void>
}

/** Creates the view of a log for replication. Call it once for each log. */
export function replicaLog(log: Log): ReplicatedLog {
  let receiving: CleanedStretch | undefined
  return {
    get storeId() {
      return log.storeId
    },
    get logStartOffset() {
      return log.logStartOffset
    },
    get highWatermark() {
      return log.highWatermark
    },
    get syncedOffset() {
      return log.syncedOffset
    },
    get writtenOffset() {
      return log.writtenOffset
    },
    get logEndOffset() {
      return log.logEndOffset
    },
    get epochStarts() {
      return log.epochStarts
    },
    get snapshotNeededFrom() {
      return log.snapshotNeededFrom
    },
    get removedTombstones() {
      return log.tombstones.removed
    },
    get compaction() {
      return log.tombstones
    },
    append: (batch) => log.append(batch, true, true),
    setHighWatermark: (offset) => log.setHighWatermark(offset),
    truncate: async (to) => {
      await receiving?.abandon()
      await log.truncate(to)
    },
    readForMember: (from, bytesMax) => readForMember(log, from, bytesMax),
    receiveCleaned: async (stretch) => {
      await receiving?.abandon()
      receiving = await CleanedStretch.begin(log, stretch)
      return receiving
    },
    reset: async (offset) => {
      await receiving?.abandon()
      await log.rebuild(log.syncedOffset, (parts) => resetLog(parts, offset))
    },
  }
}
