import type { SeededRandom } from '@gomq/protocol/testing'
import type { DirectoryLock, FileHandle, FileSystem } from '@gomq/storage'

/** The clock of a process. */
export interface Sleeper {
  /** Whether the process was paused while its clock ran. */
  readonly hasSlept: boolean
  sleep(delayMs: number): Promise<void>
}

/** How long operations of a disk take. */
export interface DiskPace {
  syncMsMax: number
  /** Each sync of a file or directory takes this much longer. */
  throttleMs?: number
  /** A lasting failure: these operations do not return, or bits flip. */
  failure?: 'sync' | 'write' | 'read' | 'rot' | undefined
  /** A planted bug: syncs do nothing. */
  readonly ignoresSyncs: boolean
}

/** The file system of one process. Operations take virtual time, and never complete after {@link kill}. */
export class FaultyFileSystem implements FileSystem {
  readonly #inner: FileSystem
  readonly #clock: Sleeper
  readonly #random: SeededRandom
  readonly #pace: DiskPace
  #isDead = false

  constructor(inner: FileSystem, clock: Sleeper, random: SeededRandom, pace: DiskPace) {
    this.#inner = inner
    this.#clock = clock
    this.#random = random
    this.#pace = pace
  }

  /** Marks the process as dead. Its pending operations are never carried out. */
  kill(): void {
    this.#isDead = true
  }

  async open(path: string, mode: 'read' | 'write' | 'create'): Promise<FileHandle> {
    const file = await this.#after(0, () => this.#inner.open(path, mode))
    return {
      read: (into, position) => this.#after(1, () => file.read(into, position), 'read'),
      writev: (chunks, position) => this.#after(1, () => file.writev(chunks, position), 'write'),
      sync: () =>
        this.#throttled(() =>
          this.#after(this.#pace.syncMsMax, () => (this.#pace.ignoresSyncs ? Promise.resolve() : file.sync()), 'sync'),
        ),
      truncate: (bytes) => this.#after(0, () => file.truncate(bytes)),
      sizeBytes: () => this.#after(0, () => file.sizeBytes()),
      sizeAt: (path) => file.sizeAt!(path),
      close: () => this.#after(0, () => file.close()),
    }
  }

  rename(from: string, to: string): Promise<void> {
    return this.#after(1, () => this.#inner.rename(from, to))
  }

  remove(path: string): Promise<void> {
    return this.#after(1, () => this.#inner.remove(path))
  }

  list(path: string): Promise<string[]> {
    return this.#after(0, () => this.#inner.list(path))
  }

  makeDirectory(path: string): Promise<void> {
    return this.#after(0, () => this.#inner.makeDirectory(path))
  }

  removeDirectory(path: string): Promise<void> {
    return this.#after(1, () => this.#inner.removeDirectory!(path))
  }

  syncDirectory(path: string): Promise<void> {
    return this.#throttled(() => this.#after(1, () => this.#inner.syncDirectory(path)))
  }

  freeBytes(path: string): Promise<number> {
    return this.#after(1, () => this.#inner.freeBytes(path))
  }

  async lock(path: string): Promise<DirectoryLock> {
    const lock = await this.#after(0, () => this.#inner.lock(path))
    const clock = this.#clock
    return {
      ...lock,
      // Without a cluster, a broker is paused only so that another process can take its lock. The simulator ends the
      // paused broker before it would check the lock on disk, so this value stays true.
      get mayBeTaken() {
        return clock.hasSlept
      },
    }
  }

  #throttled(sync: () => Promise<void>): Promise<void> {
    const { throttleMs } = this.#pace
    return throttleMs ? this.#clock.sleep(throttleMs).then(sync) : sync()
  }

  async #after<T>(delayMsMax: number, operate: () => Promise<T>, kind?: DiskPace['failure']): Promise<T> {
    if (delayMsMax > 0) await this.#clock.sleep(this.#random.below(delayMsMax + 1))
    while (kind !== undefined && kind === this.#pace.failure) await this.#clock.sleep(500)
    if (this.#isDead) return new Promise<T>(() => undefined)
    return operate()
  }
}
