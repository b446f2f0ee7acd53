import type { FileHandle, FileSystem } from '../../src/file-system.js'
import type { SimDisk } from '../../src/testing/sim-disk.js'

/**
 * The same file system, but `before` is called before each call with its arguments. `before` may delay the call, or
 * throw to make it fail.
 */
export function faultyFiles(
  fs: FileSystem,
  before: (call: keyof FileHandle | 'open', path: string, args: readonly unknown[]) => void | Promise<void>,
): FileSystem {
  return {
    open: async (path, mode) => {
      await before('open', path, [mode])
      const file = await fs.open(path, mode)
      const asked =
        <A extends unknown[], R>(call: keyof FileHandle, run: (...args: A) => Promise<R>) =>
        async (...args: A): Promise<R> => {
          await before(call, path, args)
          return run(...args)
        }
      return {
        read: asked('read', (into: Uint8Array, position: number) => file.read(into, position)),
        writev: asked('writev', (chunks: readonly Uint8Array[], position: number) => file.writev(chunks, position)),
        sync: asked('sync', () => file.sync()),
        truncate: asked('truncate', (bytes: number) => file.truncate(bytes)),
        sizeBytes: () => file.sizeBytes(),
        sizeAt: (path) => file.sizeAt!(path),
        close: () => file.close(),
      }
    },
    rename: (from, to) => fs.rename(from, to),
    remove: (path) => fs.remove(path),
    list: (directory) => fs.list(directory),
    makeDirectory: (directory) => fs.makeDirectory(directory),
    removeDirectory: (directory) => fs.removeDirectory!(directory),
    syncDirectory: (directory) => fs.syncDirectory(directory),
    ...(fs.link && { link: (from, to) => fs.link!(from, to) }),
    freeBytes: (directory) => fs.freeBytes(directory),
    lock: (directory, onLost) => fs.lock(directory, onLost),
  }
}

/** An error as the operating system would throw it. */
export function systemError(code: string): Error {
  return Object.assign(new Error(`${code}: injected`), { code })
}

/** A file system on `disk`. While `fault.isOn` is set, the calls that match `fails` throw `code`. */
export function failingFiles(
  disk: SimDisk,
  code: string,
  fails: (call: keyof FileHandle | 'open', path: string) => boolean,
): { fs: FileSystem; fault: { isOn: boolean } } {
  const fault = { isOn: false }
  const fs = faultyFiles(disk.mount(), (call, path) => {
    if (fault.isOn && fails(call, path)) throw systemError(code)
  })
  return { fs, fault }
}

/** Leaves only `freeBytes` free on the disk. */
export function fill(disk: SimDisk, freeBytes = 0): void {
  disk.faults.bytesMax = Number.MAX_SAFE_INTEGER
  disk.faults.bytesMax -= disk.freeBytes() - freeBytes
}

/** Crashes the disk at its operation number `at`, and returns whether `work` has succeeded all the same. */
export async function succeedsBeforeCrash(disk: SimDisk, work: () => Promise<unknown>, at: number): Promise<boolean> {
  let isDone = false
  await disk.crashDuring(() => work().then(() => (isDone = true)), at)
  return isDone
}
