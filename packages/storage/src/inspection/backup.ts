import { type Crc32, GomqError, type Offset, type Random, randomIdentity } from '@gomq/protocol'
import { type Checkpoint, readCheckpoint, writeCheckpoint } from '../checkpoint.js'
import { unlessGone } from '../file-access.js'
import { type FileSystem, readFile } from '../file-system.js'
import { SegmentIndex } from '../format/segment-index.js'
import { readReplicaRecord } from '../replication/replica-record.js'
import { inspectSnapshot } from '../snapshot.js'
import { type BackupFile, type BackupManifest, writeManifest } from './backup-manifest.js'
import { type CopiedSegment, copySegment } from './backup-segment.js'
import { type DataFiles, listDataFiles, type SegmentFile } from './data-files.js'
import { createFile, sumFile } from './file-copy.js'
import type { OnProgress } from './finding.js'
import type { PreviousBackup } from './previous-backup.js'
import { findSegmentExtents, type SegmentExtent } from './segment-extents.js'
import { checkIsDataDirectory } from './verification.js'

/** Maximum attempts of a backup. A new attempt is needed only if a segment was cleaned during the previous one. */
const ATTEMPTS = 20

/** Options of a backup. */
export interface BackupOptions {
  readonly fs: FileSystem
  /** The data directory. A broker may be using it. */
  readonly directory: string
  /** A directory that is empty or does not exist. */
  readonly target: string
  readonly crc32: Crc32
  readonly random: Random
  readonly nowMs: number
  /** The previous backup. Segments that it already has are not copied again. */
  readonly previous?: PreviousBackup | undefined
  readonly onProgress?: OnProgress
}

/**
 * Copies a log while a broker may be writing to it. The copy has everything that was acknowledged before the call, and
 * perhaps more. Every batch is verified. The copy is a data directory with its own identity, plus a manifest, which is
 * written last.
 *
 *     snapshots first      then segments, the oldest first          then the checkpoint, the manifest last
 *     [70,000) [140,000)   [0..) [81,920..) ... active, up to its last complete batch
 *
 * Snapshots are copied first, so that the log reaches at least as far as they do. Meanwhile the cleaner may replace
 * segments or move the log's start. Then the changed files are copied again.
 *
 * @throws GomqError INVALID_ARGUMENT  there is no data directory, the target is not empty, or this broker is still
 *   receiving the log from its cluster
 * @throws GomqError CORRUPT_LOG       a batch is damaged; the target has no manifest then, so it cannot be mistaken for
 *   a backup
 */
export async function backUp(options: BackupOptions): Promise<BackupManifest> {
  const { fs, directory, target, crc32, random, nowMs } = options
  await checkIsDataDirectory(fs, directory)
  await checkIsEmpty(fs, target)
  const before = await readCheckpoint(fs, directory, crc32)
  const replica = await readReplicaRecord(fs, directory, crc32)
  if (before?.isEmptying === true || replica?.isFilling === true)
    throw new GomqError(
      'INVALID_ARGUMENT',
      `the log in ${directory} is still being copied from the other brokers of its cluster; back up one of them, or wait`,
    )
  for (const folder of [target, `${target}/log`, `${target}/snapshots`]) await fs.makeDirectory(folder)
  const storeId = randomIdentity(random).toString(36)
  const copy = new Copy(options, before?.syncedOffset ?? (0 as Offset))
  // This checkpoint says how far the log must reach, so a broker refuses to start on an interrupted backup.
  await writeCheckpoint(fs, target, { ...(before ?? NOTHING), storeId }, crc32)
  for (let attempt = 1; !(await copy.bringUpToDate()); attempt++)
    if (attempt === ATTEMPTS)
      throw new GomqError(
        'STORAGE_FAILED',
        `the log in ${directory} changed ${ATTEMPTS} times while it was copied; try again when the cleaner has less to do`,
      )
  const { logStartOffset, logEndOffset, epoch } = copy
  await writeCheckpoint(
    fs,
    target,
    { ...(copy.checkpoint ?? NOTHING), storeId, syncedOffset: logEndOffset, epoch, logStartOffset },
    crc32,
  )
  const files = [
    ...(await copy.finish()),
    { name: 'checkpoint', ...(await sumFile(fs, `${target}/checkpoint`, crc32)) },
  ]
  const manifest: BackupManifest = {
    storeId: before?.storeId ?? '',
    clusterUuid: replica?.clusterUuid ?? '',
    createdAtMs: nowMs,
    logStartOffset,
    logEndOffset,
    files,
  }
  await writeManifest(fs, target, manifest, crc32)
  return manifest
}

/**
 * The root of a new volume counts as empty.
 * @param ignored  more names that do not count
 * @throws GomqError INVALID_ARGUMENT  the directory is not empty
 */
export async function checkIsEmpty(fs: FileSystem, directory: string, ignored?: RegExp): Promise<void> {
  if ((await fs.list(directory)).some((name) => name !== 'lost+found' && !ignored?.test(name)))
    throw new GomqError('INVALID_ARGUMENT', `${directory} is not empty; name a new directory`)
}

const NOTHING: Checkpoint = {
  storeId: '',
  syncedOffset: 0 as Offset,
  epoch: 0 as Checkpoint['epoch'],
  logStartOffset: 0 as Offset,
}

/** The copy so far, and the files of the log from which it was made. */
class Copy {
  readonly #options: BackupOptions
  readonly #syncedOffset: Offset
  /**
   * By path relative to the backup's directory. Copies of sealed segments are reused; the active segment is copied
   * again each time.
   */
  readonly #files = new Map<string, BackupFile>()
  readonly #segments = new Map<string, CopiedSegment>()
  #current: readonly CopiedSegment[] = []
  #doneBytes = 0
  checkpoint: Checkpoint | undefined

  constructor(options: BackupOptions, syncedOffset: Offset) {
    this.#options = options
    this.#syncedOffset = syncedOffset
  }

  get logStartOffset(): Offset {
    return this.#current[0]!.baseOffset
  }
  get logEndOffset(): Offset {
    return this.#current.at(-1)!.endOffset
  }
  get epoch(): Checkpoint['epoch'] {
    return this.#current.reduce((epoch, segment) => Math.max(epoch, segment.epoch), 0) as Checkpoint['epoch']
  }

  /**
   * Copies what is still missing. Returns false if the log has changed meanwhile, so that the copied files do not fit
   * together.
   */
  async bringUpToDate(): Promise<boolean> {
    const { fs, directory, crc32 } = this.#options
    const begins = await this.#copySnapshots(await listDataFiles(fs, directory))
    const checkpoint = await readCheckpoint(fs, directory, crc32)
    const listed = await listDataFiles(fs, directory)
    if (listed.segments.length === 0) return false
    const { extents, totalBytes } = await findSegmentExtents({ fs, files: listed, checkpoint, crc32 })
    this.#current = []
    const current: CopiedSegment[] = []
    this.#doneBytes = 0
    for (const extent of extents) {
      const { file, isActive } = extent
      const known = isActive ? undefined : this.#segments.get(file.name)
      const copied = known ?? (await this.#copySegment(listed, extent, totalBytes))
      if (copied === undefined) return false
      const before = current.at(-1)
      if (before !== undefined && before.endOffset !== copied.baseOffset) return false
      current.push(copied)
      this.#files.set(file.name, { name: file.name, ...copied.sum })
      if (isActive) continue
      this.#segments.set(file.name, copied)
      if (known === undefined) await this.#copyIndex(file, copied)
    }
    this.#current = current
    this.checkpoint = await readCheckpoint(fs, directory, crc32)
    return this.#isComplete(begins)
  }

  /**
   * Copies a segment. Returns undefined if the segment is gone, or if reading failed while the list of segments
   * changed: such an error does not prove damage.
   */
  async #copySegment(listed: DataFiles, extent: SegmentExtent, totalBytes: number): Promise<CopiedSegment | undefined> {
    const { fs, directory, target, previous, onProgress } = this.#options
    const onBytes = (bytes: number) => {
      this.#doneBytes += bytes
      onProgress?.(Math.min(this.#doneBytes, totalBytes), totalBytes)
    }
    if (previous !== undefined) {
      // An earlier attempt may have hard-linked this file to the previous backup. Writing to it would change that
      // backup, too.
      await fs.remove(`${target}/${extent.file.name}`)
      const shared = await unlessGone(() => previous.share(extent, target))
      if (shared !== undefined) {
        onBytes(shared.sum.bytes)
        return shared
      }
    }
    try {
      return await unlessGone(() => copySegment(this.#options, extent, this.#syncedOffset, onBytes))
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      const namesOf = ({ segments }: DataFiles) => segments.map(({ name }) => name).join()
      if (namesOf(await listDataFiles(fs, directory)) === namesOf(listed)) throw error
      return undefined
    }
  }

  /** Removes files of earlier attempts, syncs the folders, and returns the files of the copy. */
  async finish(): Promise<BackupFile[]> {
    const { fs, target } = this.#options
    const kept = new Set(this.#current.flatMap(({ name }) => [name, name.replace(/\.log$/, '.index')]))
    for (const name of this.#files.keys())
      if (name.startsWith('log/') && !kept.has(name)) {
        await fs.remove(`${target}/${name}`)
        this.#files.delete(name)
      }
    for (const folder of ['log', 'snapshots']) await fs.syncDirectory(`${target}/${folder}`)
    return [...this.#files.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
  }

  /** Whether the copy has a snapshot from which the copied segments can be replayed. */
  #isComplete(begins: readonly Offset[]): boolean {
    const neededFrom = Math.max(this.logStartOffset, this.checkpoint?.snapshotNeededFrom ?? 0)
    return neededFrom === 0 || begins.some((begin) => begin >= neededFrom)
  }

  /** Copies the intact snapshots. Returns the begin offsets of all snapshots in the copy. */
  async #copySnapshots({ snapshots }: DataFiles): Promise<Offset[]> {
    const { fs, crc32 } = this.#options
    const begins: Offset[] = []
    const whole = { logStartOffset: 0 as Offset, logEndOffset: Number.POSITIVE_INFINITY as Offset }
    for (const { name, path, beginOffset } of snapshots) {
      if (!this.#files.has(name)) {
        const bytes = await unlessGone(() => readFile(fs, path))
        if (bytes === undefined) continue
        if (inspectSnapshot(bytes, name.slice('snapshots/'.length), whole, crc32).reason !== undefined) continue
        await this.#addFile(name, bytes)
      }
      begins.push(beginOffset)
    }
    return begins
  }

  /**
   * Copies an index, so that the first start need not scan the segment. An index that is missing or does not match its
   * segment is skipped; the start rebuilds it.
   */
  async #copyIndex({ indexPath, name }: SegmentFile, copied: CopiedSegment): Promise<void> {
    const { fs, crc32 } = this.#options
    const bytes = await readFile(fs, indexPath)
    const index = bytes && SegmentIndex.decode(bytes, crc32)
    if (index === undefined || index.endOffset !== copied.endOffset || index.bytes !== copied.sum.bytes) return
    await this.#addFile(name.replace(/\.log$/, '.index'), bytes!)
  }

  async #addFile(name: string, bytes: Uint8Array): Promise<void> {
    const { fs, crc32, target } = this.#options
    const sum = await createFile(fs, `${target}/${name}`, crc32, (writer) => writer.add(bytes))
    this.#files.set(name, { name, ...sum })
  }
}
