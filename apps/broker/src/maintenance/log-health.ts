import type { Outage, OwnCondition, WatchedLog } from '@gomq/cluster'
import { GomqError, type Offset } from '@gomq/protocol'
import type { Log, ReadRequest, ReadResult, SegmentDamage } from '@gomq/storage'
import { type CopySource, type Damage, readCopy, repairFromCopy, withIndexSpace, writeProgressOf } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import { DISK_STALL_MS, HEALTH_CHECK_MS, REPAIR_PAUSE_MS_MAX, REPAIR_WAIT_MS } from '../limits.js'
import type { Stats } from '../measuring/stats.js'
import type { Scheduler, Timer } from '../scheduler.js'
import type { DiskSpace } from './disk-space.js'
import { DiskWaits } from './disk-waits.js'
import { SyncTimes } from './sync-times.js'

/** Dependencies of {@link LogHealth}. */
export interface LogHealthOptions {
  readonly log: Log
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Whether the log waits for something that has its own report: space on the disk, or a file descriptor. */
  isExcused(): boolean
  readonly disk: Pick<
    DiskSpace,
    'space' | 'logBytes' | 'logBytesMax' | 'ownResultBytes' | 'handleFullFollower' | 'handleFollowersSpace'
  >
  /** Runs `work` between two cleanings, with the offset below which the log may be cleaned. */
  betweenCleanings<T>(work: (cleanableTo: Offset) => Promise<T>): Promise<T>
}

/**
 * Decides whether this broker can write and read its log (R28). Health checks, alerts, metrics and the cluster all ask
 * here. It also repairs damaged segments, with batches of other brokers.
 *
 *     no progress for 5 s, or a read finds damage -> fault -> a leader hands over -> repaired, or the disk answers
 */
export class LogHealth implements WatchedLog {
  readonly #options: LogHealthOptions
  readonly #parts: Log['parts']
  readonly #writes = new DiskWaits()
  readonly #reads = new DiskWaits()
  readonly #saves = new DiskWaits()
  readonly #syncs: SyncTimes
  #isSlow = false
  #saveProgress = () => ({ asked: 0, done: 0 })
  readonly #logged = new WeakSet<Damage>()
  /** The first check that has seen each damage. */
  readonly #foundMs = new WeakMap<Damage, number>()
  /** Reads that wait for the next attempt to repair the log, but no longer than `untilMs`. */
  readonly #waiting = new Set<{ readonly untilMs: number; retry(): void }>()
  /** The damage at which each read of a replay waits. */
  readonly #blockedReplays = new Map<ReadRequest, Damage>()
  /** Time counted in checks, so that a paused process does not blame its disk. */
  #nowMs = 0
  #timer: Timer | undefined
  /** Undefined without a cluster. */
  #sources: (() => readonly CopySource[]) | undefined
  #isRepairing = false
  #repairAtMs = 0
  #pauseMs = HEALTH_CHECK_MS

  constructor(options: LogHealthOptions) {
    this.#options = options
    this.#parts = options.log.parts
    const { fs, directory } = this.#parts.context
    const progress = () => ({ ...writeProgressOf(this.#parts), ...(options.isExcused() && { asked: 0 }) })
    this.#syncs = new SyncTimes({ fs, directory, scheduler: options.scheduler, progress })
  }

  get condition(): OwnCondition {
    const waitMs = Math.max(this.#writes.longestMs, this.#reads.longestMs)
    const { space, logBytes, logBytesMax, ownResultBytes } = this.#options.disk
    const needsRefill = [...this.#blockedReplays.values()].some((damage) => damage.isCleanedElsewhere)
    const measures = {
      space,
      logBytesMax,
      syncMs: this.#syncs.syncMs,
      ...(needsRefill && { needsRefill }),
      ...(Number.isFinite(ownResultBytes) && { resultSpaceBytes: Math.floor(ownResultBytes) }),
    }
    return { waitMs, stalledMs: this.#stalledMs, fault: this.#stall ?? this.#damage, measures, logBytes }
  }

  /** Set while writes hang. */
  get outage(): Outage | undefined {
    return this.#writes.currentMs < DISK_STALL_MS ? undefined : { publishes: 'waiting', reason: this.#stall! }
  }

  get stats(): { readonly damagedSegments: number; readonly isDiskStalled: number; readonly isDiskSlow: number } {
    return {
      damagedSegments: this.#parts.damage.all.length,
      isDiskStalled: Number(this.#stalledMs > 0),
      isDiskSlow: Number(this.#isSlow),
    } satisfies Stats
  }

  start(): void {
    this.#parts.damage.onFound = (damage) => this.#logOnce(damage)
    this.#checkLater()
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.#syncs.stop()
  }

  /** Called when the log begins a sync. A single broker does not time it, because it has no disk to compare with. */
  handleSyncing(): void {
    if (this.#sources !== undefined) this.#syncs.handleSyncing()
  }

  handleSlow(isSlow: boolean): void {
    if (isSlow === this.#isSlow) return
    this.#isSlow = isSlow
    const { brokerLog } = this.#options
    if (isSlow)
      brokerLog.warn({ syncMs: this.#syncs.syncMs }, 'the disk is much slower than those of the other brokers')
    else brokerLog.info({}, 'the disk no longer counts as slow')
  }

  handleFullFollower(id: string | undefined): void {
    this.#options.disk.handleFullFollower(id)
  }

  handleFollowersSpace(resultBytes: number): void {
    this.#options.disk.handleFollowersSpace(resultBytes)
  }

  withIndexSpace(write: () => Promise<void>): Promise<void> {
    return withIndexSpace(this.#parts, write)
  }

  mendFrom(sources: () => readonly CopySource[]): void {
    this.#sources = sources
  }

  watchSaves(progress: () => { asked: number; done: number }): void {
    this.#saveProgress = progress
  }

  readonly readCopy: CopySource = (from, bytesMax) => readCopy(this.#options.log, from, bytesMax)

  /** Called with what the cleaner has found. All other reads go through the log, which notes damage itself. */
  handleDamage({ file, message }: SegmentDamage): void {
    this.#parts.damage.add(file, message)
  }

  /**
   * Called when a read has failed. Settles when it should be tried again.
   * @param patienceMs  how long after finding the damage a reader still waits
   * @returns undefined if waiting is of no use
   */
  whenReadable(from: Offset, patienceMs: number = REPAIR_WAIT_MS): Promise<void> | undefined {
    const damage = this.#parts.damage.at(from)
    if (damage === undefined || this.#sources === undefined) return undefined
    const untilMs = (this.#foundMs.get(damage) ?? this.#nowMs) + patienceMs
    return untilMs <= this.#nowMs ? undefined : new Promise((retry) => this.#waiting.add({ untilMs, retry }))
  }

  /**
   * Like `Log.read`, but in a cluster it waits until damage is repaired. For the state, which can skip no batch.
   * @throws GomqError CLOSED  the log was emptied during the wait, so a new state replaces this one
   */
  async read(request: ReadRequest): Promise<ReadResult> {
    try {
      for (;;) {
        try {
          return await this.#options.log.read(request)
        } catch (error) {
          await this.#blockReplay(request, error)
        }
      }
    } finally {
      this.#blockedReplays.delete(request)
    }
  }

  /** Settles when the read should be tried again, and throws if waiting is of no use. */
  #blockReplay(request: ReadRequest, error: unknown): Promise<void> {
    const { damage, state } = this.#parts
    const before = this.#blockedReplays.get(request)
    if (before !== undefined && !state.segments.includes(before.segment))
      throw new GomqError('CLOSED', 'the log was emptied during its replay')
    const readable = this.whenReadable(request.from, Number.POSITIVE_INFINITY)
    if (readable === undefined) throw error
    this.#blockedReplays.set(request, damage.at(request.from)!)
    return readable
  }

  get #stalledMs(): number {
    const waitMs = Math.max(this.#writes.currentMs, this.#reads.currentMs, this.#saves.currentMs)
    return waitMs < DISK_STALL_MS ? 0 : waitMs
  }

  get #stall(): string | undefined {
    if (this.#stalledMs === 0) return undefined
    const work = this.#stalledMs === Math.max(this.#writes.currentMs, this.#saves.currentMs) ? 'write or sync' : 'read'
    return `the disk of ${this.#parts.context.directory} hangs: a ${work} of the log has waited for ${Math.floor(this.#stalledMs / 1000)} s; check the disk with 'dmesg' and 'iostat -x', and reattach or replace it`
  }

  get #damage(): string | undefined {
    const [damage] = this.#parts.damage.all
    return damage && this.#reasonOf(damage)
  }

  #reasonOf({ segment, reason }: Damage): string {
    if (this.#sources === undefined) return reason
    return `the log is damaged in ${segment.path}; the broker copies the damaged part from another one. If this lasts, see docs/operating/disks.md, "a damaged log"`
  }

  #logOnce(damage: Damage): void {
    if (this.#logged.has(damage)) return
    this.#logged.add(damage)
    const facts = { file: damage.segment.path, reason: this.#reasonOf(damage) }
    this.#options.brokerLog.error(facts, 'a segment of the log is damaged')
  }

  #checkLater(): void {
    this.#timer = this.#options.scheduler.schedule(HEALTH_CHECK_MS, () => {
      this.#checkLater()
      this.#nowMs += HEALTH_CHECK_MS
      this.#checkWaits()
      this.#syncs.check()
      this.#checkDamage()
    })
  }

  #checkWaits(): void {
    const { brokerLog, scheduler, isExcused } = this.#options
    const wasStalled = this.#stalledMs > 0
    const excuse = (scheduler.isMoved || isExcused()) && { asked: 0 }
    this.#writes.check({ ...writeProgressOf(this.#parts), ...excuse }, this.#nowMs)
    this.#reads.check({ ...this.#parts.coldReads.progress, ...excuse }, this.#nowMs)
    this.#saves.check({ ...this.#saveProgress(), ...excuse }, this.#nowMs)
    const reason = this.#stall
    if (reason !== undefined && !wasStalled) brokerLog.error({ reason }, 'the disk hangs')
    else if (reason === undefined && wasStalled) brokerLog.info({}, 'the disk answers again')
  }

  #checkDamage(): void {
    const { all } = this.#parts.damage
    this.#retryReads(all.length === 0 ? Number.POSITIVE_INFINITY : this.#nowMs)
    // New damage is repaired from the next check on. By then a leader has started to hand over.
    const known = all.filter((damage) => this.#foundMs.has(damage))
    if (known.length > 0 && !this.#isRepairing && this.#nowMs >= this.#repairAtMs) void this.#repair(known)
    for (const damage of all) {
      if (this.#foundMs.has(damage)) continue
      this.#foundMs.set(damage, this.#nowMs)
      // Damage from before the start is logged only now, when it is known whether other brokers can repair it.
      this.#logOnce(damage)
      this.#repairAtMs = this.#nowMs
      this.#pauseMs = HEALTH_CHECK_MS
    }
  }

  /** Without other brokers this only reads the segments again, which ends a fault that was not on the disk. */
  async #repair(damages: readonly Damage[]): Promise<void> {
    const { log, brokerLog, betweenCleanings } = this.#options
    this.#isRepairing = true
    for (const { segment } of damages) {
      const file = segment.path
      try {
        if (await betweenCleanings((cleanableTo) => repairFromCopy(log, segment, this.#sources?.() ?? [], cleanableTo)))
          brokerLog.info({ file }, 'a damaged segment is intact again')
      } catch (error) {
        if (this.#timer !== undefined)
          brokerLog.warn({ file, err: error }, 'a damaged segment could not be fixed; it is tried again')
      }
      if (this.#timer === undefined) return
    }
    this.#isRepairing = false
    this.#pauseMs = Math.min(REPAIR_PAUSE_MS_MAX, 2 * this.#pauseMs)
    this.#repairAtMs = this.#nowMs + this.#pauseMs
    this.#retryReads(Number.POSITIVE_INFINITY)
  }

  #retryReads(dueMs: number): void {
    for (const read of this.#waiting) {
      if (read.untilMs > dueMs) continue
      this.#waiting.delete(read)
      read.retry()
    }
  }
}
