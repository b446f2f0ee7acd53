import type { ReplicaLog } from '../replica-log.js'

/** A read-only view of a log's current offsets and epochs. Replication makes its decisions from these values. */
export type LogView = Pick<
  ReplicaLog,
  | 'storeId'
  | 'logStartOffset'
  | 'highWatermark'
  | 'syncedOffset'
  | 'writtenOffset'
  | 'logEndOffset'
  | 'epochStarts'
  | 'snapshotNeededFrom'
  | 'removedTombstones'
  | 'compaction'
>
