import { GomqError } from '@gomq/protocol'
import { type DirectoryLock, type FileHandle, isSystemError, readFile } from '../file-system.js'
import type { LogContext } from '../log-options.js'
import { movedToNewFile } from '../log-recovery.js'
import { REPLICA_RECORD } from '../replication/replica-record.js'
import { type Segment, segmentName } from '../segment/segment.js'

/**
 * Makes sure that the file of the active segment is where the next start looks for it. If the file was removed, or
 * another broker took over the directory, this process would not notice: its writes and syncs to the open file still
 * succeed, but the next start would not find them.
 */
export class ActiveFileCheck {
  readonly #context: LogContext
  readonly #lock: DirectoryLock
  readonly #forgetReaders: (path: string) => Promise<void>
  /**
   * Path of the file. If the lock has a staging directory, the path has the form `<staging>/../<file>`, so that the
   * check also fails if this process has lost its staging directory. Undefined if the file system cannot tell whether a
   * path names an open file.
   */
  #path: string | undefined

  /** @param forgetReaders  closes files that are open for reading under a path */
  constructor(context: LogContext, lock: DirectoryLock, forgetReaders: (path: string) => Promise<void>) {
    this.#context = context
    this.#lock = lock
    this.#forgetReaders = forgetReaders
  }

  /** Watches `file` instead of the previous file. `path` must name `file` at this moment. */
  watch(file: FileHandle, path: string): void {
    const { fence } = this.#lock
    const through = fence === undefined ? path : `${fence.staging}/..${path.slice(fence.directory.length)}`
    // Some volumes report a new inode number at each call, so that `sizeAt` never finds the file. The check is off
    // there.
    this.#path = file.sizeAt?.(through) === undefined ? undefined : through
  }

  /** Whether the file is in its place and is at least `bytes` long. */
  holds(file: FileHandle, bytes: number): boolean {
    if (this.#path === undefined) return true
    const found = file.sizeAt?.(this.#path)
    return found !== undefined && found >= bytes
  }

  /**
   * Creates the file at the segment's path again from the open file, which still has all bytes. A different file at
   * that path is renamed to `<name>.replaced`.
   *
   * @param writeCheckpoint  records how far the log was synced
   * @returns the new file, open for writing
   * @throws GomqError DATA_DIR_LOCKED  another broker has the directory, or the directory is gone
   * @throws GomqError STORAGE_FAILED   the open file was truncated, or was replaced while there is no fence
   */
  async restore(
    file: FileHandle,
    segment: Segment,
    bytes: number,
    writeCheckpoint: () => Promise<unknown>,
  ): Promise<FileHandle> {
    const { fs, directory, folder, onFileRestored } = this.#context
    const { path, baseOffset } = segment
    const foundBytes = await file.sizeBytes()
    if (foundBytes < bytes) {
      // The next start must not take the shorter log for the whole one. A broker of a cluster may start: its replica
      // record shows the loss, and the leader sends the records again (R25).
      if ((await readFile(fs, `${directory}/${REPLICA_RECORD}`)) === undefined) await writeCheckpoint()
      throw wasCut(path, foundBytes, bytes)
    }
    if (await this.#isTaken(path)) {
      // Without a fence this may be the file of a broker that has taken over.
      if (this.#lock.fence === undefined) throw wasReplaced(path)
      await fs.rename(path, `${path}.replaced`)
    }
    const restored = await movedToNewFile(fs, folder, segmentName(baseOffset), file, false)
    await this.#forgetReaders(path)
    this.watch(restored, path)
    onFileRestored(path)
    return restored
  }

  async #isTaken(path: string): Promise<boolean> {
    try {
      // Opened for writing, because this checks the lock, too.
      await (await this.#context.fs.open(path, 'write')).close()
      return true
    } catch (error) {
      if (isSystemError(error, 'ENOENT')) return false
      throw error
    }
  }
}

function wasCut(path: string, foundBytes: number, bytes: number): GomqError {
  return new GomqError(
    'STORAGE_FAILED',
    `${path} has ${foundBytes} bytes and had ${bytes}: another program has truncated it, and its data is lost; nothing more is acknowledged; keep other programs (log rotation, clean-up jobs) away from the data directory, and restore a backup or see 'gomqctl log verify'`,
  )
}

function wasReplaced(path: string): GomqError {
  return new GomqError(
    'STORAGE_FAILED',
    `${path} is no longer the file that this broker writes; nothing more is acknowledged`,
  )
}
