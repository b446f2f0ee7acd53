import * as fs from 'node:fs'
import { performance } from 'node:perf_hooks'
import { STAT_INTERVAL_MS } from '../limits.js'

const TWO_BYTES = new Uint8Array(2)

/** The result of a `stat` that has found the file at its path. */
interface Found {
  readonly path: string
  /** The name of the open file in /proc; undefined on systems that have none. */
  readonly name: string | undefined
  readonly atMs: number
}

/**
 * Finds out whether a path still names an open file, and how long the file is.
 *
 * `stat` answers both, but makes the next sync slower: since Linux 6.13, the first write after a `stat` always changes
 * the file's timestamps, so the inode must be written, too. Therefore `stat` is called only every
 * {@link STAT_INTERVAL_MS}, or when a cheaper check, which reads no timestamps, shows a change.
 *
 * If a link or mount is switched to a complete copy of the directory, only the next `stat` notices it.
 */
export class FileWatch {
  readonly #fd: number
  /** Device and inode number, which identify the file; read when they are first needed. */
  #identity: fs.BigIntStats | undefined
  #found: Found | undefined
  /** The size that the file should have. A wrong value only causes a `stat`. */
  #sizeBytes = 0

  constructor(fd: number) {
    this.#fd = fd
  }

  /** Called when this process writes to the file, up to `endBytes`. */
  handleWrite(endBytes: number): void {
    this.#sizeBytes = Math.max(this.#sizeBytes, endBytes)
  }

  /** See `FileHandle.sizeAt`. */
  sizeAt(path: string): number | undefined {
    if (this.#isUnchanged(path)) return this.#sizeBytes
    this.#found = undefined
    // Read before the `stat`, so that a rename between the two calls is noticed next time.
    const name = this.#name()
    const stats = fs.statSync(path, { bigint: true, throwIfNoEntry: false })
    if (stats === undefined) return undefined
    this.#identity ??= fs.fstatSync(this.#fd, { bigint: true })
    if (stats.ino !== this.#identity.ino || stats.dev !== this.#identity.dev) return undefined
    this.#found = { path, name, atMs: performance.now() }
    return (this.#sizeBytes = Number(stats.size))
  }

  #isUnchanged(path: string): boolean {
    const found = this.#found
    if (found?.name === undefined || found.path !== path || this.#sizeBytes === 0) return false
    if (performance.now() - found.atMs >= STAT_INTERVAL_MS) return false
    // The name changes if the file or a directory above it is renamed, or if the file is removed or replaced.
    if (!fs.existsSync(path) || this.#name() !== found.name) return false
    try {
      // Asks for two bytes from the last byte on. Exactly one is read if the file has the expected size.
      return fs.readSync(this.#fd, TWO_BYTES, 0, 2, this.#sizeBytes - 1) === 1
    } catch {
      return false
    }
  }

  #name(): string | undefined {
    if (process.platform !== 'linux') return undefined
    try {
      return fs.readlinkSync(`/proc/self/fd/${this.#fd}`)
    } catch {
      return undefined
    }
  }
}
