import { errorMessage, GomqError, type Offset } from '@gomq/protocol'
import { Mutex } from '../../writing/mutex.js'
import { listLogs, listObjects } from '../archive-listing.js'
import { type ArchiveSearch, searchLog } from '../archive-search.js'
import { ArchiveMaintenance } from './archive-maintenance.js'
import { ARCHIVE_LIMITS, type ArchiveLimits, type ArchiveSource, wholeFrom } from './archive-source.js'
import { earlierLogs } from './earlier-logs.js'
import { LogCopy } from './log-copy.js'
import { newestLog } from './log-identity.js'
import { RepeatedWork } from './repeated-work.js'

/** A follower asks how far the archive is once in so many intervals. */
const FOLLOWER_INTERVALS = 12

/** Options and dependencies of an {@link Archiver}. */
export interface ArchiverOptions extends Omit<ArchiveSource, 'limits'> {
  /** Milliseconds from the start of one upload to the start of the next, unless half an object is waiting. */
  readonly intervalMs: number
  readonly limits?: Partial<ArchiveLimits> | undefined
  /** The epoch in which this broker leads; undefined if it does not, or is not sure. */
  leadingEpoch(): number | undefined
}

/** The log of another broker at the same address. */
interface ForeignLog {
  readonly logId: string
  search(search: ArchiveSearch): AsyncGenerator<Uint8Array, void>
}

/** How far the archive is. A field is undefined while this broker does not know it. */
export interface ArchiveProgress {
  readonly address: string
  readonly logId: string | undefined
  /** A restore gets everything below this offset, and everything that was acknowledged up to this time. */
  readonly archivedTo: Offset | undefined
  readonly archivedAtMs: number | undefined
  /** Age of the oldest committed batch that a restore does not get; 0 if there is none. */
  readonly lagMs: number | undefined
  /** The earliest moment that the newest base restores. */
  readonly baseAtMs: number | undefined
  readonly bytes: number | undefined
  /** Why the last attempt failed; undefined if it has not. */
  readonly error: string | undefined
  /** Counts since the broker started. A gap is a range that was cleaned before it was copied. */
  readonly failures: number
  readonly gaps: number
}

/** What belongs to one time as the leader. */
interface Term {
  readonly epoch: number
  readonly beganAtMs: number
  readonly mutex: Mutex
  copy?: LogCopy
  upkeep?: ArchiveMaintenance
  /** The last moment up to which all batches are copied, and the last of these that a restore reaches. */
  copied?: { readonly offset: Offset; readonly atMs: number }
  archived?: { readonly offset: Offset; readonly atMs: number }
  hasGap?: boolean
}

/**
 * Copies the committed log to an object store while this broker leads. Nothing waits for it but the cleaner, which
 * reads {@link copiedTo}. It does at most two things at a time: copying new batches, and the maintenance.
 */
export class Archiver {
  readonly #options: ArchiverOptions
  readonly #source: ArchiveSource
  readonly #copying: RepeatedWork
  readonly #maintain: RepeatedWork
  readonly #maintenanceMutex = new Mutex()
  #term: Term | undefined
  /** End of the archive, as this broker saw it as a follower. */
  #seenTo = 0 as Offset
  #nextCheckMs = 0
  #grownBytes = 0
  readonly #errors: Record<'copying' | 'upkeep', string | undefined> = { copying: undefined, upkeep: undefined }
  #failures = 0
  #gaps = 0
  #isPurgeWanted = false
  #isStopped = false

  constructor(options: ArchiverOptions) {
    const { keepMs = Number.POSITIVE_INFINITY, schedule } = options
    const { upkeepMs, baseMs, ...sizes } = { ...ARCHIVE_LIMITS, ...options.limits }
    // Objects go only when a newer base has replaced them, so a short history needs frequent bases.
    const limits = { ...sizes, upkeepMs: Math.min(upkeepMs, keepMs / 4), baseMs: Math.min(baseMs, keepMs / 2) }
    this.#options = options
    this.#source = { ...options, limits }
    this.#copying = new RepeatedWork(schedule, () => this.#reported('copying', this.#copy()))
    this.#maintain = new RepeatedWork(schedule, () => this.#reported('upkeep', this.#keepUp()))
  }

  /** The archive needs nothing below this offset from the log, as far as this broker knows. */
  get copiedTo(): Offset {
    return this.#term?.copy?.nextOffset ?? this.#seenTo
  }

  get progress(): ArchiveProgress {
    const { store, log, nowMs } = this.#source
    const term = this.#term
    const archivedTo = term?.copy?.restorableTo
    // A restore no longer gets so far if objects were lost.
    const archivedAtMs = term?.archived && (archivedTo ?? -1) >= term.archived.offset ? term.archived.atMs : undefined
    const behindSinceMs =
      archivedTo === undefined ? term?.beganAtMs : Math.max(log.timeBefore(archivedTo), archivedAtMs ?? 0)
    const isLevel = archivedTo !== undefined && archivedTo >= log.highWatermark
    return {
      address: store.address,
      logId: term?.copy?.archived.logId,
      archivedTo,
      archivedAtMs,
      lagMs: behindSinceMs === undefined ? undefined : isLevel ? 0 : Math.max(0, nowMs() - behindSinceMs),
      baseAtMs: term?.copy?.base?.timeMs,
      bytes: term?.copy?.storedBytes,
      error: this.#errors.copying ?? this.#errors.upkeep,
      failures: this.#failures,
      gaps: this.#gaps,
    }
  }

  /** Copies what has committed soon; a follower asks how far the archive is. The first call starts the archiver. */
  hurry(): void {
    this.#nextCheckMs = 0
    this.#copying.wake()
  }

  /** Gets the bytes of erased messages out of the archive as soon as possible. */
  purge(): void {
    this.#isPurgeWanted = true
    this.#copying.wake()
  }

  /**
   * Copies the log, and gets the bytes of all erased messages out of the archive.
   * @returns a text for each place that it could not reach
   * @throws the errors of the store
   */
  async purgeNow(): Promise<string[]> {
    const term = await this.#levelTerm()
    return this.#maintenanceMutex.take(async () => [
      ...(await term.upkeep!.purge()),
      ...(await term.upkeep!.purgeVersions()),
    ])
  }

  /**
   * Reads archived batches for an erasure: from the part of the log that was cleaned, and from earlier logs.
   * @throws the errors of the store
   */
  async *search(search: ArchiveSearch): AsyncGenerator<Uint8Array, void> {
    const { archived } = (await this.#levelTerm()).copy!
    const cleanedTo = wholeFrom(this.#source.log)
    if (cleanedTo > 0 && search.wantsRange(0, cleanedTo)) yield* searchLog(archived, cleanedTo, search)
    const { logs, problems } = await earlierLogs(this.#source, archived)
    for (const problem of problems) search.onProblem(problem)
    for (const log of logs) yield* searchLog(log, Number.POSITIVE_INFINITY, search)
  }

  /**
   * The logs at the address that an erasure must not change, each with a function that reads it.
   * @throws the errors of the store
   */
  async foreignLogs(): Promise<ForeignLog[]> {
    const { archived } = (await this.#levelTerm()).copy!
    const own = [archived, ...(await earlierLogs(this.#source, archived)).logs].map(({ logId }) => logId)
    return (await listLogs(archived.store))
      .filter((logId) => !own.includes(logId))
      .map((logId) => ({
        logId,
        search: (search) => searchLog({ ...archived, logId }, Number.POSITIVE_INFINITY, search),
      }))
  }

  /**
   * Counts appended bytes. Half an object is copied at once, while its batches are still in memory. The other half is
   * space for what commits meanwhile, which would else become a small object.
   */
  handleAppended(bytes: number): void {
    this.#grownBytes += bytes
    if (this.#grownBytes >= this.#source.limits.objectBytes / 2 && this.#term !== undefined) this.#copying.wake()
  }

  /**
   * Copies the rest of the log, if this broker was the leader; for a shutdown. Never rejects. It waits as long as the
   * store does, so the caller must limit the time, and call {@link stop}.
   */
  async finish(): Promise<void> {
    const term = this.#term
    this.#copying.stop()
    this.#maintain.stop()
    if (term === undefined) return
    const rest = async () => {
      await this.#copyTo(term, this.#source.committed()?.offset ?? (0 as Offset))
      await this.#maintenanceMutex.take(async () => term.upkeep!.lacksBase && term.upkeep!.makeBase())
    }
    await this.#reported('copying', rest()).catch(() => undefined)
  }

  /** Tells the operator if the disk has what the archive lacks; for a shutdown. */
  warnIfBehind(): void {
    const { log, notes } = this.#source
    const { archivedTo = 0 } = this.progress
    if (this.#term !== undefined && archivedTo < log.highWatermark)
      notes.warn(
        { archivedTo, highWatermark: log.highWatermark },
        'the broker stops before the archive has all messages; keep its disk, the next leader copies the rest',
      )
  }

  /** Ends at once, and closes the store. */
  stop(): void {
    this.#isStopped = true
    this.#copying.stop()
    this.#maintain.stop()
    this.#endTerm()
    this.#source.store.close()
  }

  /** The current term, when all that has committed is copied. */
  async #levelTerm(): Promise<Term> {
    const { leadingEpoch, committed, nowMs } = this.#options
    const [epoch, offset] = [leadingEpoch(), committed()?.offset]
    if (epoch === undefined || offset === undefined || this.#isStopped)
      throw new GomqError('NO_LEADER', 'this broker no longer writes the archive')
    if (this.#term?.epoch !== epoch) this.#endTerm()
    const term = (this.#term ??= { epoch, beganAtMs: nowMs(), mutex: new Mutex() })
    await this.#copyTo(term, offset)
    return term
  }

  async #copy(): Promise<number> {
    const { leadingEpoch, intervalMs, committed, nowMs } = this.#options
    const [epoch, atMs, offset] = [leadingEpoch(), nowMs(), committed()?.offset]
    if (this.#term?.epoch !== epoch) this.#endTerm()
    if (epoch === undefined || offset === undefined) return this.#check().then(() => intervalMs)
    const term = (this.#term ??= { epoch, beganAtMs: atMs, mutex: new Mutex() })
    const isPurgeWanted = this.#isPurgeWanted
    this.#grownBytes = 0
    await this.#copyTo(term, offset)
    // More may be acknowledged in the same millisecond.
    term.copied = { offset, atMs: atMs - 1 }
    this.#settle(term)
    if (isPurgeWanted) {
      this.#isPurgeWanted = false
      term.upkeep!.hurry()
    }
    this.#maintain.wake()
    return Math.min(intervalMs, atMs + intervalMs - nowMs())
  }

  #copyTo(term: Term, offset: Offset): Promise<void> {
    return term.mutex.take(async () => {
      if (term.copy === undefined) {
        term.copy = await LogCopy.open(this.#source)
        term.upkeep = new ArchiveMaintenance(this.#source, term.copy, (to) => this.#copyTo(term, to))
        if (this.#term !== term) term.copy.end()
      }
      while (await term.copy.copyNext(offset)) this.#errors.copying &&= this.#recovered()
    })
  }

  async #keepUp(): Promise<number> {
    const term = this.#term
    if (term?.copied !== undefined) {
      await this.#maintenanceMutex.take(() => term.upkeep!.run())
      this.#settle(term)
    }
    return this.#source.limits.upkeepMs
  }

  /** Notes how far a restore gets now. */
  #settle(term: Term): void {
    const { copy, upkeep, copied } = term as Required<Term>
    if ((copy.restorableTo ?? -1) >= copied.offset) term.archived = copied
    const hasGap = copy.base !== undefined && upkeep.lacksBase
    if (hasGap && term.hasGap !== true) {
      this.#gaps++
      this.#source.notes.warn(
        { from: copy.replayableTo(copy.base!.batchesFrom) },
        'the archive has a gap: the log was cleaned before it was copied, or an object is lost; a new base is made, and the moments in between cannot be restored',
      )
    }
    term.hasGap = hasGap
  }

  /** As a follower, finds out how far the leader has copied the log. */
  async #check(): Promise<void> {
    const { log, nowMs, clusterId, intervalMs } = this.#options
    if (!clusterId() || log.highWatermark <= this.#seenTo || nowMs() < this.#nextCheckMs) return
    const objects = await listObjects(await newestLog(this.#source), this.#seenTo)
    this.#seenTo = objects.at(-1)?.to ?? this.#seenTo
    this.#nextCheckMs = nowMs() + FOLLOWER_INTERVALS * intervalMs
  }

  #endTerm(): void {
    this.#seenTo = this.copiedTo
    this.#term?.copy?.end()
    this.#term = undefined
  }

  /** Logs when the work begins to fail, when its reason changes, and when it works again. */
  async #reported<T>(kind: 'copying' | 'upkeep', work: Promise<T>): Promise<T> {
    try {
      const result = await work
      this.#errors[kind] &&= this.#recovered()
      return result
    } catch (error) {
      if (this.#isStopped || (error instanceof GomqError && error.code === 'CLOSED')) throw error
      const reason = errorMessage(error)
      this.#failures++
      if (reason !== this.#errors[kind])
        this.#source.notes.warn({ reason }, 'the archive cannot be written; the broker serves, and tries again')
      this.#errors[kind] = reason
      throw error
    }
  }

  #recovered(): undefined {
    this.#source.notes.info({}, 'the archive works again')
  }
}
