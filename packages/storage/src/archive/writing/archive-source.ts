import type { Crc32, Inflate, Offset, Random } from '@gomq/protocol'
import type { Log } from '../../log.js'
import type { SnapshotTransfer } from '../../replication/snapshot-store.js'
import type { ErasureCodecs } from '../archived-erasures.js'
import type { ObjectStore } from '../object-store.js'
import type { Schedule } from './repeated-work.js'

/** Sizes and periods of the archive. Tests make them small. */
export interface ArchiveLimits {
  /** An upload ends with the first atomic unit that reaches this size. It bounds the memory. */
  readonly objectBytes: number
  /** Objects below a quarter of this size are joined, up to this size. */
  readonly joinedBytes: number
  /** Time between two rounds of joining and removing, and between two signs of life. */
  readonly upkeepMs: number
  /** Time between two checks that the store still has what a restore needs, while the log grows. */
  readonly checkMs: number
  /** Time after which a log that has changed gets a new base. */
  readonly baseMs: number
  /** It gets one earlier when this much was copied since the last, and more than twice the log on the disk. */
  readonly baseBytes: number
}

/** The limits of a real broker. */
export const ARCHIVE_LIMITS: ArchiveLimits = {
  objectBytes: 8 * 1024 * 1024,
  joinedBytes: 16 * 1024 * 1024,
  upkeepMs: 3_600_000,
  checkMs: 20_000,
  baseMs: 86_400_000,
  baseBytes: 1024 * 1024 * 1024,
}

/** What has committed, as of one moment. */
export interface Committed {
  /** The offset up to which the log is applied to the state. No atomic unit crosses it. */
  readonly offset: Offset
  /** The offset after the last record of an erasure, and all erased offsets as half-open ranges. */
  readonly erasures: { readonly erasedAt: number; readonly ranges: ArrayLike<number> }
}

/** The broker whose log is archived, and where to. */
export interface ArchiveSource {
  readonly log: Log
  readonly snapshots: Pick<SnapshotTransfer, 'open'>
  readonly store: ObjectStore
  readonly brokerId: string
  readonly crc32: Crc32
  readonly inflate?: Inflate | undefined
  readonly redact?: ErasureCodecs['redact']
  /** Returns an entry of a snapshot without what it quotes of erased messages; the entry itself if nothing. */
  readonly redactEntry?: ((entry: Uint8Array, isErased: (offset: number) => boolean) => Uint8Array) | undefined
  readonly schedule: Schedule
  readonly random: Random
  /** Milliseconds for which history stays in the archive; undefined: for ever. */
  readonly keepMs: number | undefined
  readonly limits: ArchiveLimits
  /** The identity of the cluster, empty while it is unknown; undefined for a single broker. */
  clusterId(): string | undefined
  /** Undefined while the broker has no state. */
  committed(): Committed | undefined
  /** Ms since 1970, from the clock that sets append times. */
  nowMs(): number
  /** The log for the operator. */
  readonly notes: Readonly<Record<'info' | 'warn', (fields: object, message: string) => void>>
}

/** The end of the last cleaned segment, or the log's start. From there on the log has every batch. */
export function wholeFrom(log: Log): Offset {
  return log.sealedSegments.findLast(({ generation }) => generation > 0)?.endOffset ?? log.logStartOffset
}
