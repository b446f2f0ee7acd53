import { GomqError, type Random, randomInteger } from '@gomq/protocol'
import type { DirectoryLock, FileHandle, FileSystem } from '../file-system.js'
import { SimFile } from './sim-file.js'

/** Faults that a test can set. */
export interface SimFaults {
  /**
   * The nth file sync from now (1 is the next) fails with EIO, and so does every later one. If undefined, none fails.
   */
  syncsUntilError?: number | undefined
  /** Capacity of the disk in bytes. A write that does not fit stores a part of its bytes and fails with ENOSPC. */
  bytesMax?: number | undefined
}

/** A change of a directory. A crash may undo it until the directory is synced. */
export type DirectoryChange =
  | { readonly kind: 'link'; readonly name: string; readonly file: SimFile }
  | { readonly kind: 'unlink'; readonly name: string }
  | { readonly kind: 'rename'; readonly from: string; readonly to: string; readonly file: SimFile }

/** A directory: its current files, the files that would certainly survive a crash, and the changes in between. */
export interface SimDirectory {
  seen: Map<string, SimFile>
  durable: Map<string, SimFile>
  changes: DirectoryChange[]
}

/**
 * A disk in memory that behaves as badly as a real one may. A crash loses any combination of unsynced changes: single
 * sectors of a write, the file's size, and each creation, renaming or removal.
 *
 * Like Windows, it does not replace a file that the calling process has open, and does not sync a file that was opened
 * for reading.
 *
 *     const disk = new SimDisk(random)
 *     const fs = disk.mount()   // use it, then
 *     disk.crash()              // `fs`, its handles and locks are dead; mount again
 */
export class SimDisk {
  readonly faults: SimFaults = {}
  /** Awaited before each operation, so that a simulator can delay it. */
  onOperation: () => Promise<void> | void = () => {}
  syncs: number = 0
  /** Number of handles that were opened since the last crash and not closed. */
  openHandles: number = 0
  readonly #random: Random
  readonly #directories: Map<string, SimDirectory> = new Map()
  /** The owner of each locked directory. Clearing the map means that all processes are gone. */
  readonly locks: Map<string, string> = new Map()
  /** Owners that lost their lock because they seemed dead, but may continue. */
  readonly #sleepers: Set<string> = new Set()
  /** All owners that each directory has had. */
  readonly #owners: Map<string, string[]> = new Map()
  readonly #removed: Set<string> = new Set()
  /** Number of crashes. Handles from before the last one are dead. */
  #life = 0

  constructor(random: Random) {
    this.#random = random
  }

  /**
   * Runs `work` and crashes at its operation number `at`, counted from 1. Ignores the error that this causes.
   * @returns true if `work` had fewer operations, so the disk did not crash
   */
  async crashDuring(work: () => Promise<unknown>, at: number): Promise<boolean> {
    let operations = 0
    this.onOperation = () => {
      if (++operations === at) this.crash()
    }
    await work().catch(() => undefined)
    this.onOperation = () => {}
    return operations < at
  }

  /**
   * Simulates a power failure: some of the unsynced state is lost, and all open handles are dead.
   * @returns number of lost sectors and size changes
   */
  crash(): number {
    this.#life++
    this.locks.clear()
    this.#sleepers.clear()
    this.openHandles = 0
    this.faults.syncsUntilError = undefined
    const files = new Set<SimFile>()
    for (const directory of this.#directories.values()) {
      for (const change of directory.changes) if (this.#random.next() < 0.5) apply(directory.durable, change)
      directory.changes = []
      directory.seen = new Map(directory.durable)
      for (const file of directory.seen.values()) files.add(file)
    }
    let lost = 0
    for (const file of files) lost += file.crash(this.#random)
    return lost
  }

  /** Creates another disk with everything that is certainly on this one: a snapshot of the volume. */
  copy(random: Random): SimDisk {
    const copy = new SimDisk(random)
    // The copy has the staging directories of earlier owners, so later owners must not reuse their names.
    for (const [path, owners] of this.#owners) copy.#owners.set(path, [...owners])
    for (const [path, { durable }] of this.#directories) {
      const directory = copy.directory(path)
      for (const [name, file] of durable) directory.durable.set(name, file.copy())
      directory.seen = new Map(directory.durable)
    }
    return copy
  }

  flipBit(path: string, position: number, bit: number): void {
    this.#find(path).flipBit(position, bit)
  }

  bytesOf(path: string): Uint8Array {
    return this.#find(path).bytes.slice()
  }

  /** Creates a file that survives a crash. */
  put(path: string, bytes: Uint8Array): void {
    const [directory, name] = this.place(path)
    const file = new SimFile()
    file.write(bytes, 0)
    file.sync()
    directory.seen.set(name, file)
    directory.durable.set(name, file)
  }

  /**
   * Takes the lock from the owner of a directory, as if the owner were frozen and seemed dead. Later writes of the
   * frozen owner still reach the disk.
   */
  takeLock(directory: string): void {
    const owner = this.locks.get(directory)
    if (owner !== undefined) this.#sleepers.add(owner)
    this.locks.delete(directory)
  }

  /** Returns the disk as a file system. It is usable until the next crash. */
  mount(): FileSystem {
    return new SimFileSystem(this, this.#life)
  }

  checkAlive(life: number): void {
    if (life !== this.#life) throw systemError('EBADF', 'the machine has crashed since this file was opened')
  }

  countSync(): void {
    this.syncs++
    const { syncsUntilError } = this.faults
    if (syncsUntilError === undefined) return
    if (syncsUntilError <= 1) throw systemError('EIO', 'input/output error')
    this.faults.syncsUntilError = syncsUntilError - 1
  }

  /** Size of `file` if the path leads to it. */
  sizeAt(path: string, file: SimFile): number | undefined {
    try {
      return this.#find(path) === file ? file.bytes.byteLength : undefined
    } catch {
      return undefined
    }
  }

  freeBytes(): number {
    if (this.faults.bytesMax === undefined) return Number.POSITIVE_INFINITY
    let used = 0
    for (const directory of this.#directories.values())
      for (const file of directory.seen.values()) used += file.bytes.byteLength
    return Math.max(0, this.faults.bytesMax - used)
  }

  /** A random length from 0 to `bytes`, for writes that stop halfway. */
  cut(bytes: number): number {
    return randomInteger(this.#random, 0, bytes + 1)
  }

  /** Registers a new owner of a directory, and returns the earlier owners that are certainly gone. */
  own(directory: string): { owner: string; goneOwners: string[]; isAlone: boolean } {
    const before = this.#owners.get(directory) ?? []
    const owner = `${this.#owners.size}-${before.length}`
    this.#owners.set(directory, [...before, owner])
    this.locks.set(directory, owner)
    const goneOwners = before.filter((each) => !this.#sleepers.has(each))
    return { owner, goneOwners, isAlone: goneOwners.length === before.length }
  }

  removeDirectory(path: string): void {
    this.#removed.add(path)
    this.#directories.delete(path)
  }

  /** Names of the files in a directory and of its staging directories. */
  list(path: string): string[] {
    const below = [...this.#directories.keys()].filter((each) => each.startsWith(`${path}/`))
    const names = below.map((each) => each.slice(path.length + 1)).filter((name) => /^staging\.[^/]+$/.test(name))
    return [...(this.#directories.get(path)?.seen.keys() ?? []), ...names]
  }

  #find(path: string): SimFile {
    const [directory, name] = this.place(path)
    const file = directory.seen.get(name)
    if (file === undefined) throw systemError('ENOENT', `no such file: ${path}`)
    return file
  }

  /** Directory and name of a path. */
  place(path: string): [SimDirectory, string] {
    const slash = path.lastIndexOf('/')
    return [this.directory(path.slice(0, Math.max(0, slash))), path.slice(slash + 1)]
  }

  /** Returns a directory and creates it if necessary. A removed directory cannot be used again. */
  directory(path: string): SimDirectory {
    const up = path.indexOf('/../')
    if (up !== -1) {
      this.directory(path.slice(0, up))
      return this.directory(path.slice(0, path.lastIndexOf('/', up - 1)) + path.slice(up + 3))
    }
    if (this.#removed.has(path)) throw systemError('ENOENT', `no such directory: ${path}`)
    let directory = this.#directories.get(path)
    if (directory === undefined)
      this.#directories.set(path, (directory = { seen: new Map(), durable: new Map(), changes: [] }))
    return directory
  }
}

/** The file system until the next crash. */
class SimFileSystem implements FileSystem {
  readonly #disk: SimDisk
  readonly #life: number
  readonly #open: Map<SimFile, number> = new Map()

  constructor(disk: SimDisk, life: number) {
    this.#disk = disk
    this.#life = life
  }

  async open(path: string, mode: 'read' | 'write' | 'create'): Promise<FileHandle> {
    await this.#begin()
    this.#checkAlive()
    const [directory, name] = this.#disk.place(path)
    let file = directory.seen.get(name)
    if (mode === 'create') {
      if (file === undefined) {
        file = new SimFile()
        directory.seen.set(name, file)
        directory.changes.push({ kind: 'link', name, file })
      } else file.truncate(0)
    }
    if (file === undefined) throw systemError('ENOENT', `no such file: ${path}`)
    const opened = file
    this.#open.set(opened, (this.#open.get(opened) ?? 0) + 1)
    return new SimFileHandle(this.#disk, opened, this.#life, mode !== 'read', () => {
      const others = this.#open.get(opened)! - 1
      if (others > 0) this.#open.set(opened, others)
      else this.#open.delete(opened)
    })
  }

  async rename(from: string, to: string): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    const [directory, name] = this.#disk.place(from)
    const [other, target] = this.#disk.place(to)
    const file = directory.seen.get(name)
    if (file === undefined) throw systemError('ENOENT', `no such file: ${from}`)
    const replaced = other.seen.get(target)
    if (replaced !== undefined && replaced !== file && this.#open.has(replaced))
      throw systemError('EPERM', `Windows replaces no open file: ${to}`)
    if (other === directory) return record(directory, { kind: 'rename', from: name, to: target, file })
    record(other, { kind: 'link', name: target, file })
    record(directory, { kind: 'unlink', name })
  }

  async remove(path: string): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    const [directory, name] = this.#disk.place(path)
    if (!directory.seen.delete(name)) return
    directory.changes.push({ kind: 'unlink', name })
  }

  async list(path: string): Promise<string[]> {
    await this.#begin()
    this.#checkAlive()
    return this.#disk.list(path)
  }

  async makeDirectory(path: string): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    this.#disk.directory(path)
  }

  async removeDirectory(path: string): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    this.#disk.removeDirectory(path)
  }

  async syncDirectory(path: string): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    const directory = this.#disk.directory(path)
    directory.durable = new Map(directory.seen)
    directory.changes = []
  }

  async freeBytes(): Promise<number> {
    await this.#begin()
    this.#checkAlive()
    return this.#disk.freeBytes()
  }

  async lock(path: string): Promise<DirectoryLock> {
    await this.#begin()
    this.#checkAlive()
    const { locks } = this.#disk
    if (locks.has(path)) {
      throw new GomqError('DATA_DIR_LOCKED', `the data directory ${path} is in use; stop the other broker`)
    }
    const owner = this.#disk.own(path)
    let isHeld = true
    return {
      ...owner,
      // The clock of a frozen owner stopped, too, so it does not notice at once that it has lost the lock.
      confirm: () => undefined,
      isHeld: async () => {
        await this.#begin()
        this.#checkAlive()
        return locks.get(path) === owner.owner
      },
      release: async () => {
        await this.#begin()
        this.#checkAlive()
        if (isHeld && locks.get(path) === owner.owner) locks.delete(path)
        isHeld = false
      },
    }
  }

  #begin(): Promise<void> | void {
    this.#disk.checkAlive(this.#life)
    return this.#disk.onOperation()
  }

  /** Called right before an operation takes effect, because the machine may have crashed while it waited. */
  #checkAlive(): void {
    this.#disk.checkAlive(this.#life)
  }
}

class SimFileHandle implements FileHandle {
  readonly #disk: SimDisk
  readonly #file: SimFile
  readonly #life: number
  readonly #isWritable: boolean
  readonly #onClosed: () => void
  #isFailed = false
  #isClosed = false

  constructor(disk: SimDisk, file: SimFile, life: number, isWritable: boolean, onClosed: () => void) {
    this.#disk = disk
    this.#file = file
    this.#life = life
    this.#isWritable = isWritable
    this.#onClosed = onClosed
    disk.openHandles++
  }

  async read(into: Uint8Array, position: number): Promise<number> {
    await this.#begin()
    this.#checkAlive()
    const bytes = this.#file.bytes.subarray(position, position + into.byteLength)
    into.set(bytes)
    return bytes.byteLength
  }

  async writev(chunks: readonly Uint8Array[], position: number): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    this.#checkWritable()
    let at = position
    for (const chunk of chunks) {
      const growth = Math.max(0, at + chunk.byteLength - this.#file.bytes.byteLength)
      if (growth > this.#disk.freeBytes()) {
        this.#file.write(chunk.subarray(0, this.#disk.cut(chunk.byteLength)), at)
        throw systemError('ENOSPC', 'no space left on device')
      }
      this.#file.write(chunk, at)
      at += chunk.byteLength
    }
  }

  async sync(): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    if (!this.#isWritable) throw systemError('EPERM', 'the file was opened for reading')
    if (!this.#isFailed) {
      try {
        this.#disk.countSync()
      } catch (error) {
        // The kernel marks the pages as clean and reports success from then on, although nothing reached the disk.
        this.#isFailed = true
        this.#file.dropUnsynced()
        throw error
      }
    }
    if (!this.#isFailed) this.#file.sync()
  }

  async truncate(bytes: number): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    this.#checkWritable()
    this.#file.truncate(bytes)
  }

  async sizeBytes(): Promise<number> {
    await this.#begin()
    this.#checkAlive()
    return this.#file.bytes.byteLength
  }

  sizeAt(path: string): number | undefined {
    this.#disk.checkAlive(this.#life)
    return this.#disk.sizeAt(path, this.#file)
  }

  async close(): Promise<void> {
    await this.#begin()
    this.#checkAlive()
    this.#isClosed = true
    this.#onClosed()
    this.#disk.openHandles--
  }

  #begin(): Promise<void> | void {
    this.#disk.checkAlive(this.#life)
    return this.#disk.onOperation()
  }

  /** Called right before an operation takes effect, because the machine may have crashed while it waited. */
  #checkAlive(): void {
    this.#disk.checkAlive(this.#life)
    if (this.#isClosed) throw systemError('EBADF', 'the file is closed')
  }

  #checkWritable(): void {
    if (!this.#isWritable) throw systemError('EBADF', 'the file was opened for reading')
  }
}

function record(directory: SimDirectory, change: DirectoryChange): void {
  apply(directory.seen, change)
  directory.changes.push(change)
}

function apply(names: Map<string, SimFile>, change: DirectoryChange): void {
  if (change.kind === 'unlink') names.delete(change.name)
  else if (change.kind === 'link') names.set(change.name, change.file)
  else {
    if (names.get(change.from) === change.file) names.delete(change.from)
    names.set(change.to, change.file)
  }
}

function systemError(code: string, message: string): Error {
  return Object.assign(new Error(`${code}: ${message}`), { code })
}
