import { type Crc32, type Epoch, equalBytes } from '@gomq/protocol'
import { sizeOf, unlessGone, withFile } from '../file-access.js'
import { type FileSystem, isSystemError, readFile } from '../file-system.js'
import { SegmentIndex } from '../format/segment-index.js'
import { BACKUP_END_BYTES } from '../limits.js'
import type { BackupFile, BackupManifest } from './backup-manifest.js'
import type { CopiedSegment } from './backup-segment.js'
import type { SegmentFile } from './data-files.js'
import { sumFile } from './file-copy.js'
import type { SegmentExtent } from './segment-extents.js'

/** Error codes of a file system that has no hard links, or allows no more for this file. */
const WITHOUT_LINKS = ['EPERM', 'EACCES', 'EINVAL', 'ENOSYS', 'ENOTSUP', 'EOPNOTSUPP', 'EMLINK', 'EXDEV']

/** An earlier backup of the same log. The next backup shares the unchanged segments with it. */
export class PreviousBackup {
  /** Segments of this backup that are missing or changed. The next backup copies them again. */
  readonly damaged: string[] = []
  readonly #fs: FileSystem
  readonly #crc32: Crc32
  readonly #directory: string
  readonly #files: ReadonlyMap<string, BackupFile>
  readonly #isRead: boolean
  readonly #shared = new Map<string, number>()

  /**
   * @param isRead  whether the content of each segment is compared with the manifest before it is shared. Otherwise
   *   only the size is compared.
   */
  constructor(
    { fs, crc32 }: { readonly fs: FileSystem; readonly crc32: Crc32 },
    directory: string,
    { files }: BackupManifest,
    isRead: boolean,
  ) {
    this.#fs = fs
    this.#crc32 = crc32
    this.#directory = directory
    this.#files = new Map(files.map((file) => [file.name, file]))
    this.#isRead = isRead
  }

  get sharedBytes(): number {
    return [...this.#shared.values()].reduce((sum, bytes) => sum + bytes, 0)
  }

  /**
   * Hard-links the file of a sealed segment into the next backup.
   * @returns undefined if the segment is missing here or differs, so that it must be copied
   */
  async share({ file, baseOffset, endOffset }: SegmentExtent, target: string): Promise<CopiedSegment | undefined> {
    const known = this.#files.get(file.name)
    if (known === undefined || endOffset === undefined || this.#fs.link === undefined) return undefined
    const index = await this.#indexOf(file)
    if (index?.endOffset !== endOffset || index.bytes !== known.bytes) return undefined
    const path = `${this.#directory}/${file.name}`
    if (!(await this.#isWhole(path, known))) {
      this.damaged.push(file.name)
      return undefined
    }
    if (!(await this.#endAlike(path, file.path, known.bytes))) return undefined
    try {
      await this.#fs.link(path, `${target}/${file.name}`)
    } catch (error) {
      if (WITHOUT_LINKS.some((code) => isSystemError(error, code))) return undefined
      throw error
    }
    this.#shared.set(file.name, known.bytes)
    const epoch = index.summary.epochStarts.at(-1)?.epoch ?? (0 as Epoch)
    const { bytes, crc } = known
    return { name: file.name, baseOffset, endOffset, epoch, sum: { bytes, crc } }
  }

  async #indexOf({ indexPath }: SegmentFile): Promise<SegmentIndex | undefined> {
    const bytes = await readFile(this.#fs, indexPath)
    return bytes && SegmentIndex.decode(bytes, this.#crc32)
  }

  async #isWhole(path: string, known: BackupFile): Promise<boolean> {
    if (!this.#isRead) return (await unlessGone(() => sizeOf(this.#fs, path))) === known.bytes
    const sum = await unlessGone(() => sumFile(this.#fs, path, this.#crc32))
    return sum?.bytes === known.bytes && sum.crc === known.crc
  }

  /**
   * Whether two files end with the same bytes. Equal names do not prove equal content: a member of a cluster can
   * truncate its log and continue with the batches of another leader. Those batches have another epoch, so the ends of
   * the files differ then.
   */
  async #endAlike(one: string, other: string, bytes: number): Promise<boolean> {
    const [end, otherEnd] = await Promise.all([one, other].map((path) => endOf(this.#fs, path, bytes)))
    return equalBytes(end!, otherEnd!)
  }
}

/** The last bytes of a file with this size. */
function endOf(fs: FileSystem, path: string, bytes: number): Promise<Uint8Array> {
  return withFile(fs, path, 'read', async (file) => {
    const end = new Uint8Array(Math.min(bytes, BACKUP_END_BYTES))
    return end.subarray(0, await file.read(end, bytes - end.byteLength))
  })
}
