import { type FileHandle, type FileSystem, isSystemError } from './file-system.js'

/** Opens a file for the time of `work`, and closes it even if `work` fails. */
export async function withFile<T>(
  fs: FileSystem,
  path: string,
  mode: 'read' | 'write' | 'create',
  work: (file: FileHandle) => Promise<T>,
): Promise<T> {
  const file = await fs.open(path, mode)
  try {
    return await work(file)
  } finally {
    await file.close()
  }
}

/** Size of a file in bytes. */
export function sizeOf(fs: FileSystem, path: string): Promise<number> {
  return withFile(fs, path, 'read', (file) => file.sizeBytes())
}

/** Runs `work`. Returns undefined if it fails because a file does not exist. */
export async function unlessGone<T>(work: () => Promise<T>): Promise<T | undefined> {
  try {
    return await work()
  } catch (error) {
    if (isSystemError(error, 'ENOENT')) return undefined
    throw error
  }
}
