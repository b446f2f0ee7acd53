import { type Crc32, type Epoch, GomqError, type Offset } from '@gomq/protocol'
import { type FileSystem, readFile, replaceFile } from '../file-system.js'
import { encodeSealed, optionalElements, readSealed, valueOfVersion } from '../format/sealed-record.js'
import { orDiskFull } from '../writing/full-disk.js'

/** Name of the file with the {@link ReplicaRecord}. */
export const REPLICA_RECORD = 'replica'
const MAGIC = 0x52514d47 // "GMQR"
const VERSION = 1

/** What a broker remembers about its cluster, besides its log. */
export interface ReplicaRecord {
  /** Empty until the broker belongs to a cluster. */
  readonly clusterUuid: string
  /** The greatest epoch that the broker has accepted, or in which it was elected. */
  readonly epoch: Epoch
  /** Identity of the coordinator's own cluster (etcd). */
  readonly coordinatorId: string
  /** The greatest revision of the coordinator that the broker has seen. */
  readonly coordinatorRevision: number
  /**
   * The log was emptied and is being copied from another broker. The broker's state is not usable until the log reaches
   * the end offset of the received snapshot.
   */
  readonly isFilling: boolean
  /** A lower bound of the high watermark. Left out until something has committed. */
  readonly highWatermark?: Offset
  /**
   * The last mark (a counter in the coordinator) set for this directory, and the process that set it. An older copy of
   * the directory is recognised by its older mark.
   */
  readonly mark?: { readonly count: number; readonly run: string }
  /**
   * This copy lacks records that this broker had confirmed, and has not received them again yet. Left out otherwise.
   */
  readonly isBehind?: boolean
  /** A process may have promised not to stand for election for this many ms, and the next one must wait as long. */
  readonly promiseMs?: number | undefined
}

/** The record as stored. Unset elements at the end are left out; an unset element before a set one is null. */
type Elements = [
  string,
  Epoch,
  string,
  number,
  boolean,
  (Offset | null)?,
  (number | null)?,
  (string | null)?,
  (boolean | null)?,
  number?,
]

/** Stores the {@link ReplicaRecord}. */
export interface ReplicaRecordFile {
  /**
   * Returns the last saved record; undefined on a new disk.
   * @throws GomqError CORRUPT_LOG         the file is damaged; a crash cannot cause this, because it is replaced whole
   * @throws GomqError UNSUPPORTED_FORMAT  another version wrote it
   */
  load(): Promise<ReplicaRecord | undefined>
  /**
   * Replaces the record as a whole. When the promise resolves, it survives a crash. Await each call before the next
   * one.
   * @throws GomqError DISK_FULL  there is no space; the old record is still there
   */
  save(record: ReplicaRecord): Promise<void>
}

/**
 * Returns the store for the replica record of a data directory. The caller has locked the directory by opening the log.
 */
export function replicaRecordStore(location: {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
}): ReplicaRecordFile {
  const { fs, directory, crc32 } = location
  return {
    load: () => readReplicaRecord(fs, directory, crc32),
    save: ({
      clusterUuid,
      epoch,
      coordinatorId,
      coordinatorRevision,
      isFilling,
      highWatermark,
      mark,
      isBehind,
      promiseMs,
    }) => {
      const more = optionalElements([highWatermark, mark?.count, mark?.run, isBehind === true || undefined, promiseMs])
      const value = [clusterUuid, epoch, coordinatorId, coordinatorRevision, isFilling]
      const bytes = encodeSealed(MAGIC, VERSION, [...value, ...more], crc32)
      return orDiskFull(
        directory,
        'the broker cannot save its promises to the cluster until there is room',
        replaceFile(fs, directory, REPLICA_RECORD, (file) => file.writev([bytes], 0)),
      )
    },
  }
}

/** See {@link ReplicaRecordFile.load}. */
export async function readReplicaRecord(
  fs: FileSystem,
  directory: string,
  crc32: Crc32,
): Promise<ReplicaRecord | undefined> {
  const path = `${directory}/${REPLICA_RECORD}`
  const bytes = await readFile(fs, path)
  if (bytes === undefined) return undefined
  const record = readSealed(bytes, MAGIC, crc32)
  if (record === undefined || record.bytes !== bytes.byteLength)
    throw new GomqError(
      'CORRUPT_LOG',
      `${path} is damaged, so it is unknown which epoch this broker has promised to follow; empty the data directory ${directory}, and the broker copies the log from the others of its cluster`,
    )
  const value = valueOfVersion(record, VERSION, 'the replica record') as Elements
  const [
    clusterUuid,
    epoch,
    coordinatorId,
    coordinatorRevision,
    isFilling,
    highWatermark,
    count,
    run,
    isBehind,
    promiseMs,
  ] = value
  return {
    clusterUuid,
    epoch,
    coordinatorId,
    coordinatorRevision,
    isFilling,
    ...(typeof highWatermark === 'number' && { highWatermark }),
    ...(typeof count === 'number' && { mark: { count, run: run ?? '' } }),
    ...(isBehind === true && { isBehind }),
    ...(typeof promiseMs === 'number' && { promiseMs }),
  }
}
