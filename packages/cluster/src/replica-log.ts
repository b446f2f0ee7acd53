import type { Epoch, Offset } from '@gomq/protocol'

/** An epoch and the offset of its first record. */
export interface EpochStart {
  readonly epoch: Epoch
  readonly startOffset: Offset
}

/** A piece of the log for a follower. */
export interface LogPiece {
  /** Whole batches in order, and complete atomic units (R26) unless {@link cleaned} is set. */
  readonly batches: readonly Uint8Array[]
  /** Start offset of the next piece. */
  readonly nextOffset: Offset
  /**
   * Set if this part of the log was cleaned, so that offsets may be missing in `[from, endOffset)`. The follower stores
   * the whole range as one cleaned segment with these epochs. The next pieces up to `endOffset` belong to it, too.
   */
  readonly cleaned?: { readonly endOffset: Offset; readonly epochStarts: readonly EpochStart[] }
}

/** A cleaned stretch that is being received. It becomes part of the log only when {@link finish} has settled. */
export interface CleanedStretch {
  /** @throws GomqError DISK_FULL  there is no space; call {@link abandon} then */
  add(batch: Uint8Array): Promise<void>
  /**
   * Appends the stretch to the log durably. Control records below its end may be missing, so the state needs a snapshot
   * from there.
   * @throws GomqError DISK_FULL  there is no space; the log is unchanged
   */
  finish(): Promise<void>
  abandon(): Promise<void>
}

/**
 * The log as replication uses it. `@gomq/storage` has an implementation.
 *
 *     logStartOffset <= highWatermark <= syncedOffset <= writtenOffset <= logEndOffset
 */
export interface ReplicaLog {
  readonly storeId: string
  readonly logStartOffset: Offset
  readonly highWatermark: Offset
  readonly syncedOffset: Offset
  /**
   * Batches below this offset do not change any more. They will be synced, unless the process ends. A crash may remove
   * them.
   */
  readonly writtenOffset: Offset
  readonly logEndOffset: Offset
  /** Oldest first. */
  readonly epochStarts: readonly EpochStart[]
  /**
   * Control records below this offset may be missing, so the state can only be restored from a snapshot that begins
   * here or later.
   */
  readonly snapshotNeededFrom: Offset
  /** Compaction has removed tombstones below `to`; none by default. `version` changes with each removal. */
  readonly removedTombstones?: { readonly to: Offset; readonly version: number }
  /** Without it, other brokers do not wait for this log's compaction. */
  readonly compaction?: {
    /** Records below this offset have lost their older values. */
    readonly compactedTo: Offset
    /** Reports the lowest such offset of all in-sync copies; undefined if there is no news. */
    handleClusterCompacted(to: Offset | undefined): void
  }
  /** Appends a batch of the leader unchanged. It must follow the last one without a gap. */
  append(batch: Uint8Array): void
  /** The offset can only rise, up to `syncedOffset`. */
  setHighWatermark(offset: Offset): void
  /** Durably removes everything from `to` on. `to` must not be below the high watermark or inside an atomic unit. */
  truncate(to: Offset): Promise<void>
  /** Reads written batches from `from` on, for a follower. Cleaned ranges are marked. */
  readForMember(from: Offset, bytesMax: number): Promise<LogPiece>
  /**
   * Begins to receive the cleaned stretch `[logEndOffset, endOffset)`.
   * @throws GomqError DISK_FULL  there is no space
   */
  receiveCleaned(stretch: { endOffset: Offset; epochStarts: readonly EpochStart[] }): Promise<CleanedStretch>
  /**
   * Durably empties the log: it then begins and ends at `offset`, and control records below are gone. After a crash
   * there is either the old log or the new one. All records are lost, so the caller must make sure that this copy is
   * not in sync.
   */
  reset(offset: Offset): Promise<void>
}

/** A snapshot of the leader's state, open for sending to a follower. */
export interface SnapshotFile {
  readonly beginOffset: Offset
  readonly bytes: number
  read(position: number, length: number): Promise<Uint8Array>
  close(): Promise<void>
}

/** The snapshots of a log. */
export interface SnapshotStore {
  /** Opens the newest intact snapshot; undefined if there is none. */
  open(): Promise<SnapshotFile | undefined>
  /**
   * Verifies and stores a received snapshot, and removes all others. If it is rejected, nothing changes.
   * @throws GomqError CORRUPT_LOG  it was damaged in transit
   * @throws GomqError DISK_FULL    there is no space
   */
  install(beginOffset: Offset, chunks: AsyncIterable<Uint8Array>): Promise<void>
}

/** What a broker stores about its cluster, in a file of its own. It is not a record of the log. */
export interface ReplicaRecord {
  /** Empty until the broker belongs to a cluster. */
  readonly clusterUuid: string
  /** The greatest epoch that the broker has accepted, or in which it was elected (R3). */
  readonly epoch: Epoch
  /** Identity and latest known revision of the coordinator (R2). */
  readonly coordinatorId: string
  readonly coordinatorRevision: number
  /**
   * Whether the log is being filled, that is, copied anew from the leader. The broker has no usable state until the log
   * has reached the end of the snapshot that it received.
   */
  readonly isFilling: boolean
  /** A lower bound of the high watermark: everything below it is known to have committed (R24). */
  readonly highWatermark?: Offset
  /** The last mark that this copy has set, see {@link CopyMark}. */
  readonly mark?: { readonly count: number; readonly run: string }
  /**
   * Whether this copy lacks records that this broker had confirmed. It must not lead until a leader has sent them again
   * (R25).
   */
  readonly isBehind?: boolean
  /** A process may have promised not to stand for election for this many ms, and the next one must wait as long. */
  readonly promiseMs?: number | undefined
}

/** Stores the {@link ReplicaRecord}. */
export interface ReplicaRecordStore {
  /** Returns the last saved record; undefined on a new disk. @throws GomqError CORRUPT_LOG */
  load(): Promise<ReplicaRecord | undefined>
  /**
   * Replaces the record as a whole. When the promise settles, it survives a crash.
   * @throws GomqError DISK_FULL  there is no space; the old record is still there
   */
  save(record: ReplicaRecord): Promise<void>
}
