import { type Crc32, GomqError } from '@gomq/protocol'
import { readCheckpoint } from '../checkpoint.js'
import { sizeOf, unlessGone } from '../file-access.js'
import { type FileSystem, isSystemError } from '../file-system.js'
import { isOutOfSpace } from '../writing/full-disk.js'
import { type BackupOptions, backUp } from './backup.js'
import { type BackupManifest, MANIFEST_NAME, readManifest } from './backup-manifest.js'
import { PreviousBackup } from './previous-backup.js'
import { verifyBackup } from './restore.js'

/** Name of a backup in a series: the time at which it began, as in `2026-01-31T030000Z`. */
const IN_SERIES = /^\d{4}-\d\d-\d\dT\d{6}Z$/

/** A backup that {@link listBackups} has found. */
export interface ListedBackup {
  /** Name of its folder. */
  readonly name: string
  /** Undefined if the manifest is missing or cannot be read. */
  readonly manifest: BackupManifest | undefined
  /** Why the backup cannot be restored; undefined if all files exist with their original size. */
  readonly problem: string | undefined
}

const INTERRUPTED = 'it was interrupted; the next backup removes it'

/** Options for a series of backups and for the next one. */
export interface SeriesOptions extends Omit<BackupOptions, 'target' | 'previous'> {
  /** Directory of the series. It is created if it does not exist. */
  readonly series: string
  /** Number of backups of the log that are kept, including the new one. */
  readonly keep: number
  /**
   * Whether all data is read and checked: segments of the previous backup before they are shared, and the new backup at
   * the end.
   */
  readonly isVerified: boolean
}

/** The result of {@link backUpNext}. */
export interface SeriesBackup {
  readonly directory: string
  readonly manifest: BackupManifest
  /** Bytes that the new backup shares with the previous backup. */
  readonly sharedBytes: number
  /** Segments that were damaged in the previous backup. */
  readonly damaged: readonly string[]
  /** Name of the previous backup; undefined if this log had none. */
  readonly previous: string | undefined
  /** Names of the old backups that were removed. */
  readonly removed: readonly string[]
}

/**
 * Makes the next backup of a series, in a folder that is named after the time. Only new segments are copied; the others
 * are hard links to the previous backup. Each backup is complete on its own, so any backup can be removed. Finally
 * removes the oldest backups.
 *
 * @throws GomqError DATA_DIR_LOCKED   another backup is being made there
 * @throws GomqError INVALID_ARGUMENT  the directory is itself a backup
 * @throws GomqError                   as {@link backUp}; the earlier backups are unchanged, and the new one is removed
 */
export async function backUpNext(options: SeriesOptions): Promise<SeriesBackup> {
  const { fs, directory, series, keep, isVerified, crc32, nowMs, onProgress } = options
  return await locked(fs, series, async () => {
    const { storeId } = (await readCheckpoint(fs, directory, crc32)) ?? {}
    const names = await fs.list(series)
    if (names.includes(MANIFEST_NAME))
      throw new GomqError('INVALID_ARGUMENT', `${series} is itself a backup; name the directory above it`)
    const listed = await listBackups(fs, series, crc32)
    // A crash interrupted the creation or removal of these backups. No other process works on them, because the series
    // is locked.
    for (const { name, problem } of listed) if (problem === INTERRUPTED) await remove(fs, `${series}/${name}`)
    const last = listed.findLast(({ name, manifest }) => IN_SERIES.test(name) && manifest?.storeId === storeId)
    const previous = last && new PreviousBackup(options, `${series}/${last.name}`, last.manifest!, isVerified)
    const name = nextName(nowMs, new Set(names))
    const target = `${series}/${name}`
    let manifest: BackupManifest
    try {
      manifest = await backUp({ ...options, target, previous })
      if (isVerified) await verifyBackup({ fs, backup: target, crc32, ...(onProgress && { onProgress }) })
    } catch (error) {
      await remove(fs, target).catch(() => undefined)
      throw isOutOfSpace(error) ? diskFull(series, error) : error
    }
    return {
      directory: target,
      manifest,
      sharedBytes: previous?.sharedBytes ?? 0,
      damaged: previous?.damaged ?? [],
      previous: last?.name,
      removed: await removeBeyond(fs, series, keep, crc32),
    }
  })
}

/**
 * Removes the oldest backups of a series. Keeps `keep` backups for each store id. So if a broker starts again with an
 * empty disk, its new backups do not replace the backups of its old log.
 * @returns the names of the removed backups
 * @throws GomqError DATA_DIR_LOCKED  a backup is being made there
 */
export async function removeOldBackups(fs: FileSystem, series: string, keep: number, crc32: Crc32): Promise<string[]> {
  // Locking would create the directory.
  if ((await fs.list(series)).length === 0) return []
  return locked(fs, series, () => removeBeyond(fs, series, keep, crc32))
}

/** Lists the backups in the folders of a directory, oldest first. Backups without a manifest come last. */
export async function listBackups(fs: FileSystem, directory: string, crc32: Crc32): Promise<ListedBackup[]> {
  const found: ListedBackup[] = []
  for (const name of (await fs.list(directory)).sort()) {
    const path = `${directory}/${name}`
    try {
      const manifest = await readManifest(fs, path, crc32)
      const problem = await problemOf(fs, path, manifest)
      found.push({ name, manifest, problem })
    } catch (error) {
      // The entry is a file, not a folder.
      if (isSystemError(error, 'ENOTDIR')) continue
      if (!(error instanceof GomqError)) throw error
      const isNone = error.code === 'INVALID_ARGUMENT'
      if (!isNone) found.push({ name, manifest: undefined, problem: 'its manifest is damaged, or of a newer version' })
      else if (IN_SERIES.test(name)) found.push({ name, manifest: undefined, problem: INTERRUPTED })
    }
  }
  const timeOf = ({ manifest }: ListedBackup) => manifest?.createdAtMs ?? Number.MAX_SAFE_INTEGER
  return found.sort((a, b) => timeOf(a) - timeOf(b))
}

async function problemOf(fs: FileSystem, directory: string, { files }: BackupManifest): Promise<string | undefined> {
  for (const { name, bytes } of files) {
    const now = await unlessGone(() => sizeOf(fs, `${directory}/${name}`))
    if (now === undefined) return `${name} is missing`
    if (now !== bytes) return `${name} has ${now} bytes, and had ${bytes}`
  }
  return undefined
}

/**
 * Removes the oldest backups, and keeps `keep` complete ones of each log.
 * @returns the names of the removed backups
 */
async function removeBeyond(fs: FileSystem, series: string, keep: number, crc32: Crc32): Promise<string[]> {
  const kept = new Map<string, number>()
  const removed: string[] = []
  for (const { name, manifest, problem } of (await listBackups(fs, series, crc32)).reverse()) {
    if (manifest === undefined || !IN_SERIES.test(name)) continue
    const count = kept.get(manifest.storeId) ?? 0
    if (count >= keep) {
      await remove(fs, `${series}/${name}`)
      removed.push(name)
    } else if (problem === undefined) kept.set(manifest.storeId, count + 1)
  }
  return removed.reverse()
}

/** Removes a backup, its manifest first, so that files that a crash leaves do not count as a backup. */
async function remove(fs: FileSystem, backup: string): Promise<void> {
  await fs.remove(`${backup}/${MANIFEST_NAME}`)
  await fs.syncDirectory(backup)
  await fs.removeDirectory?.(backup)
}

/** Names a backup after the current time, to the second. If that name is taken, uses the next free second. */
function nextName(nowMs: number, taken: ReadonlySet<string>): string {
  const name = new Date(nowMs)
    .toISOString()
    .replace(/\.\d+/, '')
    .replaceAll(/(?<=T.*):/g, '')
  return taken.has(name) ? nextName(nowMs + 1000, taken) : name
}

async function locked<T>(fs: FileSystem, series: string, work: () => Promise<T>): Promise<T> {
  const lock = await fs.lock(series).catch((error: unknown) => {
    if (!(error instanceof GomqError && error.code === 'DATA_DIR_LOCKED')) throw error
    const message = `another process makes or removes backups in ${series}; try again when it has ended`
    throw new GomqError('DATA_DIR_LOCKED', message, { cause: error })
  })
  try {
    return await work()
  } finally {
    await lock.release()
  }
}

function diskFull(series: string, cause: unknown): GomqError {
  return new GomqError(
    'DISK_FULL',
    `the disk of ${series} has no room for another backup; the earlier ones are as they were. Use a larger disk, or remove old ones with gomqctl log backups ${series} --keep`,
    { cause },
  )
}
