import { randomUUID } from 'node:crypto'
import * as fs from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { GomqError } from '@gomq/protocol'
import { clearInterval, setInterval, sleep } from '@gomq/protocol/node'
import { lockLost } from '../fenced-file-system.js'
import { type DirectoryLock, isSystemError } from '../file-system.js'
import { type LockOwner, sightOf, thisOwner } from './lock-owner.js'
import { openSole } from './sole-file.js'
import { type Volume, volumeOf } from './volume.js'

/** Prefix of the names of claim files. */
const PREFIX = 'LOCK.'
/**
 * File that only one process at a time can open, on systems that support this. The name begins with `claim.`, so
 * `gomqctl log verify` does not report the file as unknown.
 */
const SOLE_FILE = 'claim.lock'
/** How often an owner touches its claim to show that it is alive. */
const TOUCH_INTERVAL_MS = 1_000
/**
 * For this long after a touch the claim is safe, because other processes remove a claim only after watching it for
 * {@link WATCH_MS}.
 */
const SAFE_MS = 3_000
/**
 * If the process of a claim cannot be checked from here, its claim is watched for this long. If it is not touched
 * meanwhile, the process counts as dead. On volumes that cache file times, it is watched for longer.
 */
const WATCH_MS = 4_000
/** How often watched claims are checked, and how often a process touches its own claim until it has the lock. */
const WATCH_INTERVAL_MS = 100
/** Number of attempts to take the lock while another claim is alive. The other process may be about to end. */
const ATTEMPTS = 5
/** How long a process waits for competing processes to withdraw their claims. */
const CONTEST_MS = 2_000

/**
 * Locks a directory. Node has no `flock`, so processes use claims: lock files with unique names. A process that finds
 * no living claim creates its own and checks again. It has the lock if there is still no other living claim. If several
 * processes try at once, the one with the lowest name stays, and the others withdraw.
 *
 * A claim is alive if its process is. A process in another pid namespace or on another machine cannot be checked; in
 * containers every broker may have pid 1. Without /proc, a process cannot be distinguished from a later one with the
 * same pid. So each owner touches its claim (sets the file's time) every second. A claim whose process cannot be
 * checked is watched for 4 seconds, and is dead if it is not touched. If an owner was paused for that long, its claim
 * may be removed. The owner is then notified through `onLost`. `fencedFileSystem` stops changes that the owner had
 * already started; for this, the lock reports which earlier owners are proven to be gone.
 *
 * macOS and Windows have files that only one process can open ({@link openSole}). There such a file refuses a second
 * process on the same machine at once, even while the first one is paused.
 */
export async function lockDirectory(directory: string, onLost?: (error: GomqError) => void): Promise<DirectoryLock> {
  const soleFile = await takeSoleFile(directory)
  try {
    const volume = await volumeOf(directory)
    const contest = new Contest(directory, volume, soleFile !== undefined && volume.isLocal)
    const madeMs = await contest.win()
    const { path, goneOwners } = contest
    return new ClaimLock({ directory, path, volume, goneOwners, soleFile }, madeMs, onLost)
  } catch (error) {
    await soleFile?.close()
    throw error
  }
}

/** @throws GomqError DATA_DIR_LOCKED  another process has the file open */
async function takeSoleFile(directory: string): Promise<fs.promises.FileHandle | undefined> {
  for (let attempt = 1; ; attempt++) {
    const file = await openSole(join(directory, SOLE_FILE))
    if (file !== 'taken') return file
    // A virus scanner may have the file open for a moment.
    if (attempt === ATTEMPTS) throw isLocked(directory, (await claimsIn(directory))[0]?.owner)
    await sleep(WATCH_INTERVAL_MS)
  }
}

/** Competes for the lock with a claim of its own. */
class Contest {
  readonly path: string
  /** Names of earlier owners that are proven to be gone. */
  readonly goneOwners: string[] = []
  readonly #directory: string
  readonly #name: string
  readonly #volume: Volume
  readonly #seesAll: boolean
  /** Claims that were touched while this process watched them. They count as alive until their files are removed. */
  readonly #touched: Set<string> = new Set()

  /** @param seesAll  whether every process that can write to the directory can be checked from here */
  constructor(directory: string, volume: Volume, seesAll: boolean) {
    this.#name = `${PREFIX}${process.pid}.${randomUUID().slice(0, 8)}`
    this.path = join(directory, this.#name)
    this.#directory = directory
    this.#volume = volume
    this.#seesAll = seesAll
  }

  /**
   * Settles when this process has the lock.
   * @returns a time at or before the creation of the claim
   * @throws GomqError DATA_DIR_LOCKED  another process has the lock
   */
  async win(): Promise<number> {
    const touching = setInterval(() => {
      const now = new Date()
      fs.promises.utimes(this.path, now, now).catch(() => undefined)
    }, WATCH_INTERVAL_MS)
    try {
      let madeMs: number | undefined
      for (let attempt = 1; ; attempt++) {
        const [first] = await this.#livingClaims()
        if (first === undefined) {
          // Only a check made after this process created its claim is certain to see all other claims.
          if (madeMs !== undefined) return madeMs
          madeMs = performance.now()
          await putClaim(this.path)
          continue
        }
        const isOver = madeMs === undefined ? attempt >= ATTEMPTS : performance.now() - madeMs > CONTEST_MS
        if (isOver) throw isLocked(this.#directory, first.owner)
        if (madeMs !== undefined && first.name < this.#name) {
          madeMs = undefined
          await fs.promises.rm(this.path, { force: true })
        }
        await sleep(5 + Math.random() * 20 * attempt)
      }
    } catch (error) {
      await fs.promises.rm(this.path, { force: true })
      throw error
    } finally {
      clearInterval(touching)
    }
  }

  /**
   * Other living claims, sorted by name. The list may be incomplete, but it is empty only if there are none. Removes
   * the claims of dead processes.
   */
  async #livingClaims(): Promise<Claim[]> {
    const living: Claim[] = []
    const unseen: Claim[] = []
    for (const claim of await claimsIn(this.#directory)) {
      if (claim.name === this.#name) continue
      const sight = claim.owner === undefined ? 'absent' : sightOf(claim.owner)
      if (sight === 'living' || this.#touched.has(claim.name)) living.push(claim)
      else if (sight === 'unseen') unseen.push(claim)
      else {
        if (sight === 'gone' || (this.#seesAll && claim.owner !== undefined)) this.goneOwners.push(ownerOf(claim.name))
        await fs.promises.rm(join(this.#directory, claim.name), { force: true })
      }
    }
    return living.length > 0 ? living : this.#watch(unseen)
  }

  /**
   * Watches claims until one is touched, or until all have been untouched for so long that their owners count as dead.
   */
  async #watch(claims: readonly Claim[]): Promise<Claim[]> {
    const paths = claims.map(({ name }) => join(this.#directory, name))
    const before = await Promise.all(paths.map(touchedAtMs))
    for (let waitedMs = 0; waitedMs < WATCH_MS + this.#volume.cachedMs; waitedMs += WATCH_INTERVAL_MS) {
      if (before.every((ms) => ms === undefined)) return []
      await sleep(WATCH_INTERVAL_MS)
      const now = await Promise.all(paths.map(touchedAtMs))
      const touched = claims.filter((_, i) => now[i] !== undefined && now[i] !== before[i])
      for (const { name } of touched) this.#touched.add(name)
      if (touched.length > 0) return touched
      for (const [i, ms] of now.entries()) before[i] = ms
    }
    for (const path of paths) await fs.promises.rm(path, { force: true })
    return []
  }
}

interface WonClaim {
  readonly directory: string
  readonly path: string
  readonly volume: Volume
  readonly goneOwners: readonly string[]
  readonly soleFile: fs.promises.FileHandle | undefined
}

class ClaimLock implements DirectoryLock {
  readonly #claim: WonClaim
  readonly #onLost: ((error: GomqError) => void) | undefined
  readonly #timer: NodeJS.Timeout
  /**
   * Start of the last successful touch, by the monotonic clock and by the wall clock. Only the monotonic clock stops
   * while the machine is frozen.
   */
  #touchedMs: number
  #touchedWallMs: number = Date.now()
  /**
   * The last time at which this process was sure to hold the lock: it had not been paused, or had checked its claim.
   */
  #awakeMs: number = performance.now()
  #awakeWallMs: number = Date.now()
  /** The lock was released or lost. Results of a touch that is still running are then ignored. */
  #isOver = false
  #isReleased = false

  /** @param madeMs  a time at or before the creation of the claim */
  constructor(claim: WonClaim, madeMs: number, onLost: ((error: GomqError) => void) | undefined) {
    this.#claim = claim
    this.#onLost = onLost
    this.#touchedMs = madeMs
    this.#timer = setInterval(() => {
      if (isRecent(this.#awakeMs, this.#awakeWallMs)) this.#handleAwake(performance.now(), Date.now())
      void this.#touch()
    }, TOUCH_INTERVAL_MS)
    this.#timer.unref()
  }

  get owner(): string {
    return ownerOf(basename(this.#claim.path))
  }

  get goneOwners(): readonly string[] {
    return this.#claim.goneOwners
  }

  confirm(isForAck: boolean = false): Promise<void> | undefined {
    const isFresh = isRecent(this.#touchedMs, this.#touchedWallMs)
    // On a volume that is not local, removed files may still be visible, and a paused virtual machine cannot tell from
    // its clocks that time has passed. So the claim is checked on the file server before each acknowledgement.
    return isFresh && (this.#claim.volume.isLocal || !isForAck) ? undefined : this.#touch()
  }

  get mayBeTaken(): boolean {
    if (isRecent(this.#awakeMs, this.#awakeWallMs)) return false
    void this.#touch()
    return true
  }

  async isHeld(): Promise<boolean> {
    await this.#touch()
    return !this.#isOver
  }

  async release(): Promise<void> {
    clearInterval(this.#timer)
    const isFirst = !this.#isReleased
    this.#isReleased = true
    this.#isOver = true
    await fs.promises.rm(this.#claim.path, { force: true })
    if (isFirst) await this.#claim.soleFile?.close()
  }

  async #touch(): Promise<void> {
    const startedMs = performance.now()
    const startedWallMs = Date.now()
    try {
      await fs.promises.utimes(this.#claim.path, new Date(), new Date())
      if (startedMs >= this.#touchedMs) {
        this.#touchedMs = startedMs
        this.#touchedWallMs = startedWallMs
      }
    } catch (touchError) {
      // A volume that refuses the touch may still show that the claim exists. If it does not, the doubt stays.
      const error = isGone(touchError)
        ? touchError
        : await fs.promises.stat(this.#claim.path).then(
            () => undefined,
            (error: unknown) => error,
          )
      if (isGone(error)) this.#handleLost(error)
      if (error !== undefined) return
    }
    this.#handleAwake(startedMs, startedWallMs)
  }

  #handleAwake(atMs: number, atWallMs: number): void {
    if (atMs < this.#awakeMs) return
    this.#awakeMs = atMs
    this.#awakeWallMs = atWallMs
  }

  #handleLost(cause: unknown): void {
    if (this.#isOver) return
    this.#isOver = true
    clearInterval(this.#timer)
    this.#onLost?.(lockLost(this.#claim.directory, cause))
  }
}

function isGone(error: unknown): boolean {
  return ['ENOENT', 'ENOTDIR', 'ESTALE'].some((code) => isSystemError(error, code))
}

/** Whether less than {@link SAFE_MS} have passed since the given time, by both clocks. */
function isRecent(atMs: number, atWallMs: number): boolean {
  return performance.now() - atMs < SAFE_MS && Math.abs(Date.now() - atWallMs) < SAFE_MS
}

function ownerOf(name: string): string {
  return name.slice(PREFIX.length)
}

/** Creates a claim. Written under another name first, so that it never appears without its content. */
async function putClaim(path: string): Promise<void> {
  const { pid, startTime, world } = thisOwner()
  const temporary = join(dirname(path), `claim.${ownerOf(basename(path))}`)
  await fs.promises.writeFile(temporary, `${pid} ${startTime || '-'} ${world || '-'}\n`, { mode: 0o600 })
  await fs.promises.rename(temporary, path)
}

interface Claim {
  readonly name: string
  /** Undefined if the file cannot be parsed. */
  readonly owner: LockOwner | undefined
}

/** Sorted by name. */
async function claimsIn(directory: string): Promise<Claim[]> {
  const names = (await fs.promises.readdir(directory)).filter((name) => name.startsWith(PREFIX)).sort()
  const read = async (name: string) => ({
    name,
    owner: parseOwner(await readClaim(join(directory, name))),
  })
  return Promise.all(names.map(read))
}

/** Content of a claim; empty if the file no longer exists. */
async function readClaim(path: string): Promise<string> {
  try {
    return await fs.promises.readFile(path, 'utf8')
  } catch (error) {
    if (isSystemError(error, 'ENOENT')) return ''
    throw error
  }
}

function isLocked(directory: string, owner: LockOwner | undefined): GomqError {
  return new GomqError(
    'DATA_DIR_LOCKED',
    `the data directory ${directory} is used by ${owner === undefined ? 'another process' : `process ${owner.pid}`}; stop it or choose another --data-dir`,
  )
}

/** Opens the file before reading its time: only then does an NFS client ask the server for the current one. */
async function touchedAtMs(path: string): Promise<number | undefined> {
  try {
    const file = await fs.promises.open(path, 'r')
    try {
      return (await file.stat()).mtimeMs
    } finally {
      await file.close()
    }
  } catch (error) {
    if (isSystemError(error, 'ENOENT')) return undefined
    throw error
  }
}

function parseOwner(text: string): LockOwner | undefined {
  const match = /^(\d+) (\S+) (\S+)\n$/.exec(text)
  if (match === null) return undefined
  const known = (word: string) => (word === '-' ? '' : word)
  return { pid: Number(match[1]), startTime: known(match[2]!), world: known(match[3]!) }
}
