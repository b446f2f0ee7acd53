import { GomqError } from '@gomq/protocol'
import { type Fence, type FileHandle, type FileSystem, isSystemError } from './file-system.js'
import { putSyncMarker } from './writing/sync-marker.js'

/** A file system that supports fencing: it can remove directories. */
type FencedFiles = FileSystem & Required<Pick<FileSystem, 'removeDirectory'>>

/** Prefix of the name of each owner's staging directory; the owner's name follows. */
const STAGING_PREFIX = 'staging.'
/** A file in each staging directory. An owner opens it to check that its staging directory still exists. */
const HELD = 'held'

/**
 * A file system whose locks also stop an earlier owner that only seemed dead: its machine was frozen, its process
 * was stopped, or its volume did not answer. Such an owner may resume in the middle of a call, so a check before the
 * call cannot stop it.
 *
 * Therefore each owner creates, renames and removes files in its data directory only through a staging directory of its
 * own. It creates a new file there and renames it to its final path. It removes a file by renaming it into the staging
 * directory first. The next owner removes that staging directory before it reads anything. From then on all such calls
 * of the old owner fail, including calls in progress.
 *
 *     data/staging.4711.5e0c/log+00000000000000000000.index.tmp   rename ->   data/log/00000000000000000000.index
 *
 * The old owner can still write to files that it has open. If the old owner is not proven to be gone, the lock's
 * `isAlone` is false and the `sync-failed` marker is created, so that recovery copies the active segment into a new
 * file.
 *
 * Calls outside a locked directory are passed on unchanged, and so are calls in a subfolder that is on another volume.
 * A file system without `removeDirectory` is returned unchanged, too.
 *
 * @param inner  the file system to fence
 * @param held   directories that another thread of this process has already locked
 */
export function fencedFileSystem(inner: FileSystem, held: readonly Fence[] = []): FileSystem {
  if (!canFence(inner)) return inner
  const stagings = new Map<string, Staging>()
  for (const fence of held) stagings.set(fence.directory, new Staging(inner, fence))
  /** The staging directory through which changes of `path` go. */
  const stagingOf = (path: string): Staging | undefined => {
    for (const staging of stagings.values()) if (path.startsWith(`${staging.fence.directory}/`)) return staging
    return undefined
  }
  return {
    async open(path, mode) {
      if (mode === 'read') return inner.open(path, mode)
      return stagingOf(path)?.open(path, mode) ?? inner.open(path, mode)
    },
    async rename(from, to) {
      await (stagingOf(to)?.rename(from, to) ?? inner.rename(from, to))
    },
    async remove(path) {
      await (stagingOf(path)?.remove(path) ?? inner.remove(path))
    },
    ...(inner.link && { link: (from, to) => inner.link!(from, to) }),
    list: (directory) => inner.list(directory),
    makeDirectory: (directory) => inner.makeDirectory(directory),
    removeDirectory: (directory) => inner.removeDirectory(directory),
    syncDirectory: (directory) => inner.syncDirectory(directory),
    freeBytes: (directory) => inner.freeBytes(directory),
    async lock(directory, onLost) {
      const lock = await inner.lock(directory, onLost)
      try {
        const fence = { directory, staging: `${directory}/${STAGING_PREFIX}${lock.owner ?? 'owner'}` }
        await inner.makeDirectory(fence.staging)
        await (await inner.open(`${fence.staging}/${HELD}`, 'create')).close()
        // The lock is checked after the staging directory was created. So any broker that takes over later finds this
        // directory and removes it. That is why later checks only need to look for the directory.
        if ((await lock.isHeld?.()) === false) throw lockLost(directory)
        const staging = new Staging(inner, fence)
        const isAlone = await staging.dropOthers(lock.goneOwners ?? [])
        stagings.set(directory, staging)
        let isReleased = false
        return {
          isAlone,
          fence,
          get mayBeTaken() {
            return lock.mayBeTaken === true
          },
          confirm: (isForAck) => lock.confirm(isForAck),
          release: async () => {
            // If the lock was lost, the entry stays in `stagings`, so that later calls of this process continue to
            // fail.
            if (!isReleased && (await staging.end())) stagings.delete(directory)
            isReleased = true
            await lock.release()
          },
        }
      } catch (error) {
        await lock.release()
        throw error
      }
    },
  }
}

function canFence(fs: FileSystem): fs is FencedFiles {
  return fs.removeDirectory !== undefined
}

/** Changes files in a locked directory through the staging directory of its owner. */
class Staging {
  readonly fence: Fence
  readonly #inner: FencedFiles
  /** By folder of the locked directory: whether it is on another volume, so that files cannot be renamed into it. */
  readonly #elsewhere = new Map<string, Promise<boolean>>()

  constructor(inner: FencedFiles, fence: Fence) {
    this.#inner = inner
    this.fence = fence
  }

  async open(path: string, mode: 'write' | 'create'): Promise<FileHandle> {
    if (mode === 'write') {
      const file = await this.#inner.open(path, mode)
      // The lock is checked after opening. If it is still held, any later owner will replace the file by a copy, so
      // writes through this handle cannot damage that owner's log.
      await this.#checkLocked().catch(async (error) => {
        await file.close()
        throw error
      })
      return file
    }
    if (await this.#isElsewhere(path)) return this.#inner.open(path, mode)
    const staged = this.#stagedAs(path)
    const file = await this.#held(this.#inner.open(staged, mode))
    try {
      if (!isTemporary(path)) await this.#held(this.#inner.rename(staged, path))
      return file
    } catch (error) {
      await file.close()
      throw error
    }
  }

  async rename(from: string, to: string): Promise<void> {
    if (await this.#isElsewhere(to)) return this.#inner.rename(from, to)
    const staged = this.#stagedAs(from)
    if (!isTemporary(from)) await this.#held(this.#inner.rename(from, staged))
    await this.#held(this.#inner.rename(staged, to))
  }

  async remove(path: string): Promise<void> {
    if (await this.#isElsewhere(path)) return this.#inner.remove(path)
    const staged = this.#stagedAs(path)
    try {
      await this.#held(this.#inner.rename(path, staged))
    } catch (error) {
      if (!isSystemError(error, 'ENOENT')) throw error
      if (!isTemporary(path)) return
    }
    await this.#inner.remove(staged)
  }

  /**
   * Removes the staging directories of all earlier owners, so that they can no longer change files.
   * @param gone  names of the owners that are proven to be gone
   * @returns whether all earlier owners are proven to be gone
   */
  async dropOthers(gone: readonly string[]): Promise<boolean> {
    const { directory, staging } = this.fence
    const names = (await this.#inner.list(directory)).filter((name) => name.startsWith(STAGING_PREFIX))
    const others = names.filter((name) => `${directory}/${name}` !== staging)
    const isAlone = gone.length > 0 && others.every((name) => gone.includes(name.slice(STAGING_PREFIX.length)))
    // An earlier owner may still write to the active segment, so recovery must copy the segment to a new file. The
    // marker tells this to the next start, in case this process ends before the copy is made.
    if (others.length > 0 && !isAlone) await putSyncMarker(this.#inner, directory)
    for (const name of others) {
      // If this process was paused, `name` may belong to a broker that has taken over since, and must stay. Moving its
      // `held` file first is the check: after a takeover the rename fails, because our own staging directory is gone.
      await this.#held(this.#inner.rename(`${directory}/${name}/${HELD}`, `${staging}/dropped`)).catch((error) => {
        if (!isSystemError(error, 'ENOENT')) throw error
      })
      await this.#inner.removeDirectory(`${directory}/${name}`)
    }
    return isAlone
  }

  /**
   * Removes the staging directory of this owner.
   * @returns whether it was still there, which means that no other broker has taken over
   */
  async end(): Promise<boolean> {
    try {
      await this.#checkLocked()
      await this.#inner.removeDirectory(this.fence.staging)
      return true
    } catch {
      return false
    }
  }

  #stagedAs(path: string): string {
    return `${this.fence.staging}/${path.slice(this.fence.directory.length + 1).replaceAll('/', '+')}`
  }

  /** Awaits a call. After ENOENT, checks whether the staging directory is gone, which means that the lock is lost. */
  async #held<T>(call: Promise<T>): Promise<T> {
    try {
      return await call
    } catch (error) {
      if (isSystemError(error, 'ENOENT')) await this.#checkLocked()
      throw error
    }
  }

  async #checkLocked(): Promise<void> {
    const { directory, staging } = this.fence
    try {
      await (await this.#inner.open(`${staging}/${HELD}`, 'read')).close()
    } catch (cause) {
      if (!isSystemError(cause, 'ENOENT')) throw cause
      throw lockLost(directory, cause)
    }
  }

  /**
   * Whether the folder of `path` is on another volume. Files there cannot be fenced by renaming, so the lock is only
   * checked before each change.
   */
  async #isElsewhere(path: string): Promise<boolean> {
    const folder = path.slice(0, path.lastIndexOf('/'))
    if (folder === this.fence.directory) return false
    let known = this.#elsewhere.get(folder)
    if (known === undefined) {
      known = this.#probe(folder)
      this.#elsewhere.set(folder, known)
      known.catch(() => this.#elsewhere.delete(folder))
    }
    const isElsewhere = await known
    if (isElsewhere) await this.#checkLocked()
    return isElsewhere
  }

  async #probe(folder: string): Promise<boolean> {
    const path = `${folder}/probe.tmp`
    const staged = this.#stagedAs(path)
    await this.#held(this.#inner.open(staged, 'create').then((file) => file.close()))
    try {
      await this.#held(this.#inner.rename(staged, path))
    } catch (error) {
      if (!isSystemError(error, 'EXDEV')) throw error
      await this.#inner.remove(staged)
      return true
    }
    await this.#inner.remove(path)
    return false
  }
}

/** The error of a broker whose data directory was taken over by another one, or removed. */
export function lockLost(directory: string, cause?: unknown): GomqError {
  return new GomqError(
    'DATA_DIR_LOCKED',
    `the lock of ${directory} is gone: another broker took the directory over while this one was paused, or the directory was removed, renamed or unmounted; this broker stops and acknowledges nothing more`,
    { cause },
  )
}

/** Temporary files stay in the staging directory until they are renamed to their final name. */
function isTemporary(path: string): boolean {
  return path.endsWith('.tmp')
}
