import * as fs from 'node:fs'

/**
 * Flags of open(2) for a file that only one process can have open at a time:
 * - macOS: O_EXLOCK and O_NONBLOCK, the lock of flock(2)
 * - Windows: libuv's UV_FS_O_EXLOCK, a file that is not shared with other processes
 *
 * Linux has no such flag.
 */
const SOLE: Partial<Record<NodeJS.Platform, number>> = { darwin: 0x20 | 0x4, win32: 0x1000_0000 }
/** Error codes if another process has the file open, on macOS and on Windows. */
const TAKEN = /^(EAGAIN|EBUSY)$/

/**
 * Opens a file so that no other process can open it in this way until it is closed. Creates the file if it does not
 * exist.
 * @returns `taken` if another process has it open; undefined if the system or the volume does not support this
 */
export async function openSole(path: string): Promise<fs.promises.FileHandle | 'taken' | undefined> {
  const sole = SOLE[process.platform]
  if (sole === undefined) return undefined
  const { O_CREAT, O_RDWR } = fs.constants
  try {
    return await fs.promises.open(path, O_CREAT | O_RDWR | sole)
  } catch (error) {
    return TAKEN.test((error as NodeJS.ErrnoException).code ?? '') ? 'taken' : undefined
  }
}
