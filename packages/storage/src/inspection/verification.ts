import { type Crc32, GomqError, type Offset } from '@gomq/protocol'
import { type Checkpoint, readCheckpoint } from '../checkpoint.js'
import { unlessGone } from '../file-access.js'
import { type FileSystem, readFile } from '../file-system.js'
import { REPLICA_RECORD, readReplicaRecord } from '../replication/replica-record.js'
import { inspectSnapshot } from '../snapshot.js'
import { type DataFiles, listDataFiles, type SnapshotFile } from './data-files.js'
import type { Find, Finding, OnProgress } from './finding.js'
import { inspectSegments, type LogInspection } from './log-inspection.js'

/** Options of a check. */
export interface VerifyOptions {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  /**
   * Reads without locking the directory, while a broker may be using it. Damage at or above the checkpoint's synced
   * offset is not reported, because the broker may still be writing there.
   */
  readonly isLive?: boolean
  readonly onProgress?: OnProgress
}

/** The content of a data directory, and its problems. */
export interface Verification {
  readonly findings: readonly Finding[]
  /** Whether any finding is more than harmless. */
  readonly isDamaged: boolean
  readonly checkpoint: Checkpoint | undefined
  readonly segments: number
  readonly batches: number
  readonly records: number
  readonly bytes: number
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Number of snapshots that fit the log. */
  readonly snapshots: number
}

/** A snapshot, and the reason if it cannot be used. */
export interface InspectedSnapshot {
  readonly file: SnapshotFile
  readonly reason: string | undefined
  /** The offset that the log must reach; undefined for a damaged snapshot. */
  readonly endOffset: Offset | undefined
}

/** Everything that a check finds out, for a repair. */
export interface Inspection extends Verification {
  readonly files: DataFiles
  readonly isCheckpointDamaged: boolean
  /** Whether the broker is still copying the log from the others of its cluster. */
  readonly isFilling: boolean
  readonly log: LogInspection
  /** In the order of the files. */
  readonly inspectedSnapshots: readonly InspectedSnapshot[]
}

/**
 * Reads every file of a data directory and reports damage: which bytes are affected, which offsets are lost, and which
 * topics they had. Changes nothing. Memory is bounded for a log of any size, except that each snapshot is read into
 * memory whole, as at a start.
 *
 * @throws GomqError INVALID_ARGUMENT    there is no data directory
 * @throws GomqError DATA_DIR_LOCKED     a broker is using it, and `isLive` is not set
 * @throws GomqError UNSUPPORTED_FORMAT  another version wrote the files
 */
export async function verifyDirectory(options: VerifyOptions): Promise<Verification> {
  const { fs, directory } = options
  await checkIsDataDirectory(fs, directory)
  if (options.isLive === true) return inspectDirectory(options)
  const lock = await fs.lock(directory)
  try {
    return await inspectDirectory(options)
  } finally {
    await lock.release()
  }
}

/** @throws GomqError INVALID_ARGUMENT  the directory has no files of a broker */
export async function checkIsDataDirectory(fs: FileSystem, directory: string): Promise<void> {
  const { segments, hasCheckpoint } = await listDataFiles(fs, directory)
  if (segments.length === 0 && !hasCheckpoint)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `${directory} is not the data directory of a broker; use the directory that the broker has as --data-dir`,
    )
}

/** Runs the check. The caller holds the lock, unless `isLive` is set. */
export async function inspectDirectory(options: VerifyOptions): Promise<Inspection> {
  const { fs, directory, crc32, isLive = false } = options
  const findings: Finding[] = []
  const find: Find = (severity, file, what, more = {}) => {
    const nothing = { bytes: undefined, offsets: undefined, batches: undefined, topics: undefined }
    findings.push({ ...nothing, ...more, severity, file, what })
  }
  let checkpoint: Checkpoint | undefined
  let isCheckpointDamaged = false
  try {
    checkpoint = await readCheckpoint(fs, directory, crc32)
  } catch (error) {
    if (!(error instanceof GomqError) || error.code !== 'CORRUPT_LOG') throw error
    isCheckpointDamaged = true
    find('damage', 'checkpoint', 'it is damaged, so it is unknown whether the log is complete')
  }
  const listed = await listDataFiles(fs, directory)
  const files = checkpoint?.isEmptying === true ? emptied(listed) : listed
  const isFilling = await inspectRecord(options, find)
  if (checkpoint === undefined && !isCheckpointDamaged)
    find('harmless', 'checkpoint', 'it is missing; the next start accepts the log as it is and gives it a new identity')
  const log = await inspectSegments({ ...options, files, checkpoint, find })
  const inspectedSnapshots: InspectedSnapshot[] = []
  const snapshotNeededFrom = checkpoint?.snapshotNeededFrom ?? (0 as Offset)
  for (const file of files.snapshots) {
    const { name, path } = file
    const bytes = await unlessGone(() => readFile(fs, path))
    if (bytes === undefined) continue
    const { reason, isDamaged, endOffset } = inspectSnapshot(
      bytes,
      name.slice('snapshots/'.length),
      { ...log, snapshotNeededFrom },
      crc32,
    )
    inspectedSnapshots.push({ file, reason, endOffset })
    // While the log still grows, an intact snapshot may end beyond it, such as one received from another broker.
    if (reason === undefined || ((isLive || isFilling) && !isDamaged)) continue
    find(isDamaged ? 'repairable' : 'harmless', name, `${reason}; the next start renames it and does not use it`)
  }
  const snapshots = inspectedSnapshots.filter(({ reason }) => reason === undefined).length
  const neededFrom = Math.max(log.logStartOffset, snapshotNeededFrom)
  if (snapshots === 0 && neededFrom > 0)
    find(
      isFilling ? 'harmless' : 'damage',
      'snapshots',
      `none has the state at offset ${neededFrom} or later, and the log below that offset is not complete`,
    )
  if (files.hasSyncMarker && !isLive)
    find(
      'harmless',
      'sync-failed',
      'a sync failed or did not return; the next start copies the active segment into a new file',
    )
  if (!isLive)
    for (const name of files.leftovers)
      find(
        'harmless',
        name,
        name.endsWith('.tmp') ? 'a temporary file that a crash left' : 'kept by an earlier start or repair',
      )
  for (const name of files.strangers) find('harmless', name, 'not a file of a broker')
  return {
    findings,
    isDamaged: findings.some(({ severity }) => severity !== 'harmless'),
    checkpoint,
    segments: log.segments.length,
    batches: sum(log.segments.map(({ batches }) => batches)),
    records: sum(log.segments.map(({ records }) => records)),
    bytes: sum(log.segments.map(({ fileBytes }) => fileBytes)),
    logStartOffset: log.logStartOffset,
    logEndOffset: log.logEndOffset,
    snapshots,
    files,
    isCheckpointDamaged,
    isFilling,
    log,
    inspectedSnapshots,
  }
}

/** Whether the replica record says that this broker is still copying the log from others. Reports a damaged record. */
async function inspectRecord({ fs, directory, crc32 }: VerifyOptions, find: Find): Promise<boolean> {
  try {
    return (await readReplicaRecord(fs, directory, crc32))?.isFilling === true
  } catch (error) {
    if (!(error instanceof GomqError) || error.code !== 'CORRUPT_LOG') throw error
    find(
      'damage',
      REPLICA_RECORD,
      'it is damaged; empty this data directory, and the broker copies the log from the others of its cluster',
    )
    return false
  }
}

/** For a log that is being emptied: the remaining files count as leftovers. */
function emptied(files: DataFiles): DataFiles {
  const { segments, indexes, snapshots, leftovers } = files
  const left = [...segments.map(({ name }) => name), ...indexes, ...snapshots.map(({ name }) => name)]
  return { ...files, segments: [], indexes: [], snapshots: [], leftovers: [...leftovers, ...left].sort() }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0)
}
