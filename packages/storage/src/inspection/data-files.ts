import type { Offset } from '@gomq/protocol'
import type { FileSystem } from '../file-system.js'
import { REPLICA_RECORD } from '../replication/replica-record.js'
import { segmentFromName } from '../segment/segment.js'
import { isSnapshotName } from '../snapshot.js'
import { SYNC_FAILED_MARKER } from '../writing/sync-marker.js'

/** A segment file, described by its name. */
export interface SegmentFile {
  /** Path relative to the data directory: `log/00000000000000000000.log`. */
  readonly name: string
  readonly path: string
  readonly baseOffset: Offset
  /**
   * 0 if the segment was never cleaned. Of two segments that cover the same offsets, the one with the higher generation
   * is valid.
   */
  readonly generation: number
  /** Path of its index file, which may not exist. */
  readonly indexPath: string
}

/** A snapshot file. */
export interface SnapshotFile {
  /** Path relative to the data directory: `snapshots/00000000000000000000.snapshot`. */
  readonly name: string
  readonly path: string
  readonly beginOffset: Offset
}

/** The files of a data directory, by their names alone. */
export interface DataFiles {
  /** Sorted by base offset, then by generation. */
  readonly segments: readonly SegmentFile[]
  /** Paths of the index files, relative to the data directory. */
  readonly indexes: readonly string[]
  /** Oldest first. */
  readonly snapshots: readonly SnapshotFile[]
  readonly hasCheckpoint: boolean
  readonly hasSyncMarker: boolean
  /** Whether the directory has a replica record, as the brokers of a cluster do. */
  readonly hasReplicaRecord: boolean
  /** Temporary files of interrupted writes, rejected snapshots, and folders of earlier repairs. */
  readonly leftovers: readonly string[]
  /** Files that no known version of the broker creates. */
  readonly strangers: readonly string[]
}

/** Parses the name of a file in the log's folder. Returns undefined if it is not a segment. */
export function segmentFileOf(directory: string, name: string): SegmentFile | undefined {
  const found = segmentFromName(name)
  if (found === undefined) return undefined
  return {
    name: `log/${name}`,
    path: `${directory}/log/${name}`,
    ...found,
    indexPath: `${directory}/log/${name.replace(/\.log$/, '.index')}`,
  }
}

/** Lists and classifies the files of a data directory without opening them. */
export async function listDataFiles(fs: FileSystem, directory: string): Promise<DataFiles> {
  const segments: SegmentFile[] = []
  const indexes: string[] = []
  const snapshots: SnapshotFile[] = []
  const leftovers: string[] = []
  const strangers: string[] = []
  let hasCheckpoint = false
  let hasSyncMarker = false
  let hasReplicaRecord = false
  for (const name of await fs.list(directory)) {
    if (name === 'checkpoint') hasCheckpoint = true
    else if (name === SYNC_FAILED_MARKER) hasSyncMarker = true
    else if (name === REPLICA_RECORD) hasReplicaRecord = true
    else if (/\.tmp$|^repaired-/.test(name)) leftovers.push(name)
    else if (!/^(log|snapshots|backup-manifest|restored|lost\+found|(LOCK|claim|staging)\..*)$/.test(name))
      strangers.push(name)
  }
  for (const name of await fs.list(`${directory}/log`)) {
    const segment = segmentFileOf(directory, name)
    if (segment !== undefined) segments.push(segment)
    else if (/^\d{20}(\.[1-9]\d{0,8})?\.index$/.test(name)) indexes.push(`log/${name}`)
    else (name.endsWith('.tmp') ? leftovers : strangers).push(`log/${name}`)
  }
  for (const name of await fs.list(`${directory}/snapshots`)) {
    if (isSnapshotName(name))
      snapshots.push({
        name: `snapshots/${name}`,
        path: `${directory}/snapshots/${name}`,
        beginOffset: Number.parseInt(name, 10) as Offset,
      })
    else (/\.(tmp|rejected)$/.test(name) ? leftovers : strangers).push(`snapshots/${name}`)
  }
  return {
    segments: segments.sort((a, b) => a.baseOffset - b.baseOffset || a.generation - b.generation),
    indexes: indexes.sort(),
    snapshots: snapshots.sort((a, b) => a.beginOffset - b.beginOffset),
    hasCheckpoint,
    hasSyncMarker,
    hasReplicaRecord,
    leftovers: leftovers.sort(),
    strangers: strangers.sort(),
  }
}
