import { type Crc32, GomqError, type Offset, type Random, randomIdentity } from '@gomq/protocol'
import { readCheckpoint, writeCheckpoint } from '../checkpoint.js'
import { unlessGone } from '../file-access.js'
import type { FileSystem } from '../file-system.js'
import { offsetAfterLoss, skipOffsets } from '../skipped-offsets.js'
import { checkIsEmpty } from './backup.js'
import { type BackupFile, type BackupManifest, MANIFEST_NAME, readManifest } from './backup-manifest.js'
import { copyFile, type FileSum, sumFile } from './file-copy.js'
import type { OnProgress } from './finding.js'

/** Options of a restore. */
export interface RestoreOptions {
  readonly fs: FileSystem
  readonly backup: string
  /** The new data directory: empty, or not existing. */
  readonly directory: string
  readonly crc32: Crc32
  readonly random: Random
  /**
   * Current time, ms since 1970. If it is left out, the log continues a fixed number of offsets after the backup's end.
   */
  readonly nowMs?: number
  readonly onProgress?: OnProgress
}

/** The result of a restore, with the fields of the backup's manifest. */
export interface Restored extends BackupManifest {
  readonly manifest: BackupManifest
  /** Offset of the next message. It is above all offsets that the log may have used since the backup. */
  readonly nextOffset: Offset
}

/**
 * Creates a data directory from a backup, with a new identity, and verifies every file against the manifest. The log
 * continues above every offset that it may have used since the backup was made. A broker refuses to start on the
 * directory of an interrupted restore.
 *
 * @throws GomqError INVALID_ARGUMENT  the backup has no manifest, or the directory is not empty
 * @throws GomqError CORRUPT_LOG       the backup is damaged; the new directory is unusable then
 */
export async function restore(options: RestoreOptions): Promise<Restored> {
  const { fs, backup, directory, crc32, random, nowMs = 0 } = options
  const manifest = await readManifest(fs, backup, crc32)
  await checkIsEmpty(fs, directory)
  const checkpoint = await readCheckpoint(fs, backup, crc32)
  if (checkpoint === undefined) throw damaged(backup, 'checkpoint')
  const lock = await fs.lock(directory)
  try {
    // The checkpoint is written first. It says how far the log must reach, so no broker starts on a partial restore.
    const storeId = randomIdentity(random).toString(36)
    const { logEndOffset } = manifest
    const nextOffset = offsetAfterLoss(logEndOffset, nowMs)
    // The skipped offsets never had control records, so no snapshot is needed for them.
    const { runs: _, snapshotNeededFrom = 0 as Offset, ...known } = checkpoint
    // The backup's runs are dropped. Clients of a cluster never learn the runs of one member, so with these runs they
    // would take this log for a different one. The runs are not needed here, because no offset is used twice.
    await writeCheckpoint(fs, directory, { ...known, storeId, syncedOffset: nextOffset, snapshotNeededFrom }, crc32)
    for (const folder of ['log', 'snapshots']) await fs.makeDirectory(`${directory}/${folder}`)
    const onBytes = progressOf(manifest, options.onProgress)
    for (const file of manifest.files) {
      const from = `${backup}/${file.name}`
      const sum = await unlessGone(() =>
        file.name === 'checkpoint'
          ? sumFile(fs, from, crc32, onBytes)
          : copyFile(fs, from, `${directory}/${file.name}`, crc32, onBytes),
      )
      if (!isSame(sum, file)) throw damaged(backup, file.name)
    }
    for (const folder of ['log', 'snapshots']) await fs.syncDirectory(`${directory}/${folder}`)
    await skipOffsets(fs, `${directory}/log`, { from: logEndOffset, to: nextOffset }, crc32)
    return { ...manifest, manifest, nextOffset }
  } finally {
    await lock.release()
  }
}

/**
 * Reads all files of a backup and verifies them against the manifest.
 *
 * @throws GomqError INVALID_ARGUMENT  it has no manifest
 * @throws GomqError CORRUPT_LOG       a file has changed since it was written; the message names it
 */
export async function verifyBackup(options: {
  readonly fs: FileSystem
  readonly backup: string
  readonly crc32: Crc32
  readonly onProgress?: OnProgress
}): Promise<BackupManifest> {
  const { fs, backup, crc32 } = options
  const manifest = await readManifest(fs, backup, crc32)
  const onBytes = progressOf(manifest, options.onProgress)
  for (const file of manifest.files)
    if (!isSame(await unlessGone(() => sumFile(fs, `${backup}/${file.name}`, crc32, onBytes)), file))
      throw damaged(backup, file.name)
  return manifest
}

/**
 * Whether a directory is a backup on which no broker was ever started. A broker changes the files, and then the backup
 * cannot be restored any more.
 */
export async function isUnusedBackup(fs: FileSystem, directory: string, crc32: Crc32): Promise<boolean> {
  if (!(await fs.list(directory)).includes(MANIFEST_NAME)) return false
  const manifest = await readManifest(fs, directory, crc32).catch(() => undefined)
  const checkpoint = manifest?.files.find(({ name }) => name === 'checkpoint')
  if (checkpoint === undefined) return false
  return isSame(await unlessGone(() => sumFile(fs, `${directory}/checkpoint`, crc32)), checkpoint)
}

function progressOf({ files }: BackupManifest, onProgress: OnProgress | undefined): (bytes: number) => void {
  const total = files.reduce((sum, { bytes }) => sum + bytes, 0)
  let done = 0
  return (bytes) => onProgress?.((done += bytes), total)
}

function isSame(sum: FileSum | undefined, file: BackupFile): boolean {
  return sum !== undefined && sum.bytes === file.bytes && sum.crc === file.crc
}

function damaged(backup: string, name: string): GomqError {
  return new GomqError(
    'CORRUPT_LOG',
    `the backup ${backup} is damaged: ${name} has changed since it was written; use another backup`,
  )
}
