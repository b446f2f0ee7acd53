import type { GomqError } from '@gomq/protocol'

/**
 * The file operations that storage needs, as a port. `@gomq/storage/node` implements it on the real disk. `SimDisk` of
 * `@gomq/storage/testing` loses what was not synced. Both pass one compliance suite. Paths use `/`. Errors are those of
 * the operating system, with its `code` (`ENOENT`, `ENOSPC`, `EIO`).
 */
export interface FileSystem {
  /**
   * Opens a file: `read` opens an existing file for reading only, `write` opens an existing file for reading and
   * writing, `create` creates or empties a file and opens it for both.
   * @throws ENOENT  `read` or `write`, and the file does not exist
   */
  open(path: string, mode: 'read' | 'write' | 'create'): Promise<FileHandle>
  /**
   * Renames a file and replaces an existing one. Open handles of the renamed file stay valid. The rename survives a
   * crash once both directories are synced.
   * @throws EXDEV  the two directories are on different volumes
   * @throws EPERM  the file that would be replaced is open, on Windows
   */
  rename(from: string, to: string): Promise<void>
  /**
   * Removes a file; does nothing if it does not exist. Open handles remain usable. The removal survives a crash once
   * the directory is synced.
   */
  remove(path: string): Promise<void>
  /**
   * Creates a hard link. It survives a crash once the directory is synced. Left out if the file system has no hard
   * links.
   * @throws EPERM, ENOTSUP, EMLINK, EXDEV hard links are not possible, in general or for this file
   */
  link?(from: string, to: string): Promise<void>
  /** Names in a directory, in any order; empty if the directory does not exist. */
  list(directory: string): Promise<string[]>
  /** Creates a directory and its parents, so that they survive a crash. Does nothing if the directory exists. */
  makeDirectory(directory: string): Promise<void>
  /**
   * Removes a directory and the files in it; does nothing if it does not exist. From then on no file can be created in
   * it or moved into or out of it: such calls fail with ENOENT, including calls that another process has already
   * started. Left out on systems that cannot remove a directory in this way; changes are not fenced there.
   */
  removeDirectory?(directory: string): Promise<void>
  /** Makes files created, renamed and removed in the directory so far survive a crash. */
  syncDirectory(directory: string): Promise<void>
  /**
   * Bytes that this process may still write on the disk of `directory`; `Infinity` if there is no bound. Other
   * processes may write too, so the answer holds only at that moment.
   * @throws ENOENT  the directory does not exist
   */
  freeBytes(directory: string): Promise<number>
  /**
   * Locks a directory until the lock is released or this process ends. Creates the directory if it does not exist.
   *
   * @param onLost  called at most once, when another process has taken the lock; all work under the lock must stop at
   *   once
   * @throws GomqError DATA_DIR_LOCKED  another process, or this one, holds the lock
   */
  lock(directory: string, onLost?: (error: GomqError) => void): Promise<DirectoryLock>
}

/** An open file. Calls may overlap; their order is undefined then. */
export interface FileHandle {
  /**
   * Fills `into` with the bytes from `position` on. Returns how many were read; fewer than asked only at the end of the
   * file.
   */
  read(into: Uint8Array, position: number): Promise<number>
  /**
   * Writes all chunks one after the other, starting at `position`. A gap before `position` reads as zeros. After a
   * rejection, any part of the chunks may have been written.
   *
   * @throws ENOSPC or EDQUOT  the disk or the quota is full
   * @throws EBADF   the file was opened for reading
   */
  writev(chunks: readonly Uint8Array[], position: number): Promise<void>
  /**
   * Makes content and size survive a crash (`fdatasync`). After a rejection, it is unknown which bytes written since
   * the last sync are on disk.
   * @throws EPERM  the file was opened for reading, on Windows
   */
  sync(): Promise<void>
  /**
   * Cuts or extends (with zeros) the file to `bytes`.
   * @throws EBADF or EINVAL the file was opened for reading
   */
  truncate(bytes: number): Promise<void>
  /** Current size of the file in bytes, including what was not synced. */
  sizeBytes(): Promise<number>
  /**
   * Size of the file in bytes if `path` still names this file; undefined if it names another file or none. Synchronous,
   * so that it can be called after each sync. Left out if no other program can replace a file.
   */
  sizeAt?(path: string): number | undefined
  /** Closes the file when the running calls have ended. The handle cannot be used afterwards. */
  close(): Promise<void>
}

/**
 * The staging directory of the owner of a locked directory (see `fencedFileSystem`). Plain values, so that they can be
 * sent to another thread.
 */
export interface Fence {
  /** The directory that is locked. */
  readonly directory: string
  /** The owner's staging directory inside `directory`. The next owner removes it first. */
  readonly staging: string
}

/** The lock of a directory. */
export interface DirectoryLock {
  /**
   * Unique name of this owner: no other owner ever has the same one. Left out if the file system does not distinguish
   * owners.
   */
  readonly owner?: string
  /** Names of earlier owners whose process is proven to be gone, so that they cannot write any more. */
  readonly goneOwners?: readonly string[]
  /**
   * Whether all earlier owners are proven to be gone. If not, one of them may be frozen in the middle of a write, so
   * the files that it had open must not be written any more. Left out if unknown.
   */
  readonly isAlone?: boolean
  /** Left out where changes are not fenced. */
  readonly fence?: Fence
  /**
   * Checks that this process still holds the lock. Returns undefined at once if no other process can have taken it. If
   * this process was paused for so long that another one may have taken the lock, it returns a promise that settles
   * when the answer is known; if the lock is lost, `onLost` is called before the promise settles.
   *
   * @param isForAck  true before an acknowledgement. Then the lock file is always checked if the volume is not local,
   *   because clocks and caches could hide that the lock is lost
   */
  confirm(isForAck?: boolean): Promise<void> | undefined
  /**
   * Whether this process was paused for so long that another one may have taken the lock. Stays true until a check of
   * the lock on the volume has finished. Cheap to read. Left out if the lock cannot be taken away.
   */
  readonly mayBeTaken?: boolean
  /** Checks on the volume whether this process still holds the lock. Left out if the lock cannot be taken away. */
  isHeld?(): Promise<boolean>
  /** Releases the lock. Calling it again does nothing. */
  release(): Promise<void>
}

/** Whether `error` is an error of the operating system with this code. */
export function isSystemError(error: unknown, code: string): boolean {
  return typeof error === 'object' && error !== null && 'code' in error && error.code === code
}

/** Reads a file from its start, at most `bytesMax` bytes. Returns undefined if the file does not exist. */
export async function readFile(
  fs: FileSystem,
  path: string,
  bytesMax: number = Number.POSITIVE_INFINITY,
): Promise<Uint8Array | undefined> {
  let file: FileHandle
  try {
    file = await fs.open(path, 'read')
  } catch (error) {
    if (isSystemError(error, 'ENOENT')) return undefined
    throw error
  }
  try {
    const bytes = new Uint8Array(Math.min(bytesMax, await file.sizeBytes()))
    const count = await file.read(bytes, 0)
    return bytes.subarray(0, count)
  } finally {
    await file.close()
  }
}

/**
 * Replaces a file as a whole: writes `<name>.tmp` beside it, syncs it, renames it, and syncs the directory. After a
 * crash either the old or the new file is there, and perhaps the temporary one. If the call fails, the old file is
 * still there, unless only the sync of the directory failed.
 */
export async function replaceFile(
  fs: FileSystem,
  directory: string,
  name: string,
  write: (file: FileHandle) => Promise<void>,
): Promise<void> {
  const temporary = `${directory}/${name}.tmp`
  try {
    const file = await fs.open(temporary, 'create')
    try {
      await write(file)
      await file.sync()
    } finally {
      await file.close()
    }
    await fs.rename(temporary, `${directory}/${name}`)
  } catch (error) {
    // On a full disk the incomplete file would occupy space that is needed.
    await fs.remove(temporary).catch(() => undefined)
    throw error
  }
  await fs.syncDirectory(directory)
}
