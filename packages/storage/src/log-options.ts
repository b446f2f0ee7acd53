import { type Crc32, type GomqError, invariant, type LogRun, type Offset, type Random } from '@gomq/protocol'
import type { FileSystem } from './file-system.js'
import {
  INDEX_CACHE_BYTES_DEFAULT,
  OPEN_FILES_MAX,
  SEGMENT_BYTES_DEFAULT,
  SEGMENT_BYTES_LIMIT,
  TAIL_CACHE_BYTES_DEFAULT,
  ZERO_AHEAD_BYTES_DEFAULT,
} from './limits.js'

/** Options of a log. */
export interface LogOptions {
  readonly fs: FileSystem
  /** The data directory; created if it does not exist. The segments are in its folder `log`. */
  readonly directory: string
  readonly crc32: Crc32
  /** Used to choose the identity of a new store. */
  readonly random: Random
  /**
   * Bytes after which a segment is sealed, from 1 byte to 2 GiB; 128 MiB by default. A larger batch gets a segment of
   * its own.
   */
  readonly segmentBytes?: number
  /** Bytes of the newest batches kept in memory, 0 or more; 32 MiB by default. */
  readonly tailCacheBytes?: number
  /** Bytes of indexes of sealed segments kept in memory, 0 or more; 64 MiB by default. */
  readonly indexCacheBytes?: number
  /** The active segment is sealed early when its index takes more bytes of memory than this; no limit by default. */
  readonly activeIndexBytesMax?: number
  /** Segment files kept open for readers, 0 or more; 64 by default. */
  readonly openFilesMax?: number
  /**
   * Bytes of zeros written after the log's end when the load is low. Small rounds sync faster if the file need not
   * grow. 0 for none; 128 KiB by default. The active segment's file is longer than the log by up to this number.
   */
  readonly zeroAheadBytes?: number
  /**
   * Awaited before a round, so that the round takes all batches that have already arrived. Should settle at the end of
   * the event loop's turn. By default it settles as soon as the current synchronous code has ended.
   */
  readonly gather?: (() => Promise<void>) | undefined
  /**
   * Called twice during recovery: when the sealed segments are open, and when the active segment is verified and
   * synced. For measurements.
   */
  onRecovered?(part: 'sealed' | 'active'): void
  /**
   * Called when everything below `writtenOffset` is in the file. A full disk can no longer lose these batches, but a
   * crash can. The sync begins when the returned promise has settled. Called before the `onSynced` of the same round.
   * Must not throw; a returned promise must not reject or take long.
   */
  onWritten?(writtenOffset: Offset): Promise<void> | void
  /**
   * Called after each round of the group commit, when everything below `syncedOffset` is on disk. The offset always
   * rises, except after a truncation. Must not throw.
   */
  onSynced(syncedOffset: Offset): void
  /**
   * Settles `ms` milliseconds later. If given, the log survives a full disk: appended batches wait and are written when
   * there is space. Without it, a full disk fails the log.
   */
  readonly pause?: (ms: number) => Promise<void>
  /**
   * Called with the error DISK_FULL when the disk is full and the log begins to wait for space, and with undefined when
   * the log continues. Must not throw.
   */
  onFull?(error: GomqError | undefined): void
  /**
   * Called when the log has rewritten the file of the active segment, because another program had removed or replaced
   * it. Nothing is lost. Must not throw.
   */
  onFileRestored?(path: string): void
  /**
   * Called when a write or sync has failed, or the lock was lost. The log will sync nothing more, and later appends,
   * reads and changes throw this error. Called at most once. The code is DISK_FULL if the disk was full and the log has
   * stopped waiting for space (the log is intact), DATA_DIR_LOCKED if the lock was lost, and STORAGE_FAILED for all
   * other causes.
   */
  onFailure(error: GomqError): void
}

/** The options with defaults filled in, for the parts of the log. */
export interface LogContext {
  readonly fs: FileSystem
  readonly directory: string
  /** The folder of the segments. */
  readonly folder: string
  readonly crc32: Crc32
  readonly storeId: string
  /** The newest runs of the log, as in the checkpoint. Changes only while the log is being opened. */
  runs: readonly LogRun[]
  readonly segmentBytes: number
  readonly tailCacheBytes: number
  readonly indexCacheBytes: number
  readonly activeIndexBytesMax?: number
  readonly openFilesMax: number
  readonly zeroAheadBytes: number
  readonly gather: () => Promise<void>
  readonly onWritten: (writtenOffset: Offset) => Promise<void> | void
  readonly onSynced: (syncedOffset: Offset) => void
  readonly pause: ((ms: number) => Promise<void>) | undefined
  readonly onFull: (error: GomqError | undefined) => void
  readonly onFileRestored: (path: string) => void
  readonly onFailure: (error: GomqError) => void
}

/** Fills in the defaults. */
export function contextOf(options: LogOptions, storeId: string, runs: readonly LogRun[]): LogContext {
  const segmentBytes = options.segmentBytes ?? SEGMENT_BYTES_DEFAULT
  invariant(
    segmentBytes >= 1 && segmentBytes <= SEGMENT_BYTES_LIMIT,
    `segmentBytes ${segmentBytes} is outside 1 to ${SEGMENT_BYTES_LIMIT}`,
  )
  return {
    fs: options.fs,
    directory: options.directory,
    folder: `${options.directory}/log`,
    crc32: options.crc32,
    storeId,
    runs,
    segmentBytes,
    tailCacheBytes: options.tailCacheBytes ?? TAIL_CACHE_BYTES_DEFAULT,
    indexCacheBytes: options.indexCacheBytes ?? INDEX_CACHE_BYTES_DEFAULT,
    ...(options.activeIndexBytesMax !== undefined && { activeIndexBytesMax: options.activeIndexBytesMax }),
    openFilesMax: options.openFilesMax ?? OPEN_FILES_MAX,
    zeroAheadBytes: options.zeroAheadBytes ?? ZERO_AHEAD_BYTES_DEFAULT,
    gather: options.gather ?? (() => Promise.resolve()),
    onWritten: (offset) => options.onWritten?.(offset),
    onSynced: (offset) => options.onSynced(offset),
    pause: options.pause,
    onFull: (error) => options.onFull?.(error),
    onFileRestored: (path) => options.onFileRestored?.(path),
    onFailure: (error) => options.onFailure(error),
  }
}
