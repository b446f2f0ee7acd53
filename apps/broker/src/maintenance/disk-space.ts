import type { DiskMeasures, Outage } from '@gomq/cluster'
import type { DiskCredit } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import type { FileSystem } from '@gomq/storage'
import type { BrokerLog } from '../broker-log.js'
import {
  DISK_ALLOWANCE_SHARE,
  DISK_CHECK_INTERVAL_MS,
  DISK_CLEANER_SHARE,
  DISK_RESULTS_LEFT_SHARE,
  DISK_RESUME_SHARE,
  DISK_TRANSIENT_RESERVES,
  FOLLOWER_OVERDRAFT_BYTES_MAX,
} from '../limits.js'
import { knownStats } from '../measuring/stats.js'
import { monotonicMsOf, type Scheduler, type Timer } from '../scheduler.js'
import { DiskForecast } from './disk-forecast.js'
import type { TransientPressure } from './transient-pressure.js'

const MIB: number = 1024 * 1024
const WHAT_TO_DO = 'free some space there, and publish again'

/** Options and dependencies of the disk check. */
export interface DiskSpaceOptions {
  readonly fs: FileSystem
  readonly directory: string
  readonly scheduler: Scheduler
  readonly brokerLog: BrokerLog
  /** Free bytes that publishes must not use. Called at each check, because snapshots grow. */
  reserveBytes(): number
  /** Appended bytes that may not be on the disk yet; none by default. They do not count as free. */
  unsyncedBytes?(): number
  /** Whether another broker may take the publishes that this one refuses. @internal */
  readonly isInCluster?: boolean
  /** Size of the log, for the forecast and for a cluster. Without it there is no forecast. */
  logBytes?(): number
  /** Called when publishes must be refused with this error from now on; undefined: they are accepted again. */
  onDiskSpace(diskFullError: GomqError | undefined): void
  /** Called about once a second, so that other checks of the files need no timer. */
  readonly onCheck?: () => void
}

/**
 * Checks the free space of the data directory and keeps a reserve. If less is free, publishes are refused.
 * Acknowledgements, control records, snapshots and the cleaner, which may free space again, can still use the reserve.
 *
 *     free:   |.......... publishes ..........|.. a little more to resume ..|.. reserve: acknowledgements, cleaner ..| 0
 *                                                                           refused from here              log waits here
 *
 * It checks about once a second, and also as soon as the bytes written since the last check have used up the space
 * above the reserve, or half of the reserve.
 */
export class DiskSpace {
  readonly #options: DiskSpaceOptions
  readonly #forecast = new DiskForecast()
  /** Free bytes at the last check; undefined before the first check, and if the system does not report them. */
  #freeBytes: number | undefined
  #reserveBytes = 0
  #logBytes = 0
  /** Appended bytes that {@link #freeBytes} does not count yet. */
  #writtenBytes = 0
  /** All bytes that were ever appended, and those of them that were committed at the last two ticks of a cluster. */
  #appendedBytes = 0
  #committedBytes: readonly [older: number, newer: number] = [0, 0]
  /** The value of {@link #appendedBytes} up to which results fit on the followers. */
  #followersEndBytes = Number.POSITIVE_INFINITY
  #isChecking = false
  #isUnknown = false
  #isLow = false
  /** Whether a write has failed, or only the cleaner's share was free, since the disk was last above its reserve. */
  #hasRunOut = false
  #stalled: GomqError | undefined
  #fullFollowerId: string | undefined
  #timer: Timer | undefined
  #isStopped = false

  constructor(options: DiskSpaceOptions) {
    this.#options = options
  }

  /** Current counts. The free bytes are left out if they are unknown or unlimited, and the forecast too. */
  get stats(): Readonly<Record<string, number>> {
    const diskLastsSec = this.#forecast.secondsFor((this.#freeBytes ?? Number.NaN) - this.#reserveBytes)
    return knownStats({
      diskFreeBytes: Number.isFinite(this.#freeBytes) ? this.#freeBytes : undefined,
      diskLastsSec,
      diskReserveBytes: this.#reserveBytes,
      isDiskLow: Number(this.#isLow),
      isDiskFull: Number(this.#stalled !== undefined),
    })
  }

  /** Why publishes are refused; undefined if they are not. */
  get diskFullError(): GomqError | undefined {
    if (this.#stalled !== undefined) return new GomqError('DISK_FULL', `the disk of the broker is full; ${WHAT_TO_DO}`)
    if (this.#isLow) return this.#lowError()
    if (this.#fullFollowerId === undefined) return undefined
    return new GomqError(
      'DISK_FULL',
      `the disk of broker ${this.#fullFollowerId} is full, and the cluster cannot commit without it; ${WHAT_TO_DO}`,
    )
  }

  /**
   * Bytes that delayed messages may use while publishes are refused, as of the last check. They are stored again when
   * they are due, and only then can consumers and the cleaner free their space.
   */
  get spareBytes(): number {
    if (this.#stalled !== undefined || this.#fullFollowerId !== undefined) return 0
    return Math.max(0, (this.#freeBytes ?? 0) - this.#cleanerBytes)
  }

  /**
   * What results and output may use while publishes are refused, as of the last check. The overdraft is compared with
   * what was taken of it, so it ends at a third of the space that was free.
   * @internal
   */
  get credit(): DiskCredit {
    const freeBytes = this.#stalled === undefined ? (this.#freeBytes ?? 0) : 0
    const overdraftBytes = Math.min(freeBytes, this.#reserveBytes) / 2
    if (this.#fullFollowerId !== undefined)
      return { allowanceBytes: 0, overdraftBytes: Math.min(overdraftBytes / 4, FOLLOWER_OVERDRAFT_BYTES_MAX) }
    const allowanceBytes = Math.max(0, freeBytes - (1 - DISK_ALLOWANCE_SHARE) * this.#reserveBytes)
    const spareMissingBytes = Math.max(0, this.#cleanerBytes - freeBytes)
    return { allowanceBytes, overdraftBytes, missingBytes: this.#resumeBytes - freeBytes, spareMissingBytes }
  }

  /** Bytes that the results of running jobs may still take. It counts every append, because many jobs end at once. */
  get resultSpaceBytes(): number {
    if (this.#fullFollowerId !== undefined) return 0
    return Math.max(0, Math.min(this.ownResultBytes, this.#followersEndBytes - this.#appendedBytes))
  }

  /** The same for this disk alone. @internal */
  get ownResultBytes(): number {
    if (this.#stalled !== undefined) return 0
    return Math.max(0, this.#freeNowBytes - DISK_RESULTS_LEFT_SHARE * this.#reserveBytes)
  }

  /** It counts every append, too. */
  get transientPressure(): TransientPressure {
    const isRefusing = this.#isLow || this.#stalled !== undefined || this.#fullFollowerId !== undefined
    if (isRefusing || this.#freeNowBytes < DISK_TRANSIENT_RESERVES.short * this.#reserveBytes) return 'short'
    return this.#freeNowBytes < DISK_TRANSIENT_RESERVES.tight * this.#reserveBytes ? 'tight' : 'none'
  }

  /** {@link diskFullError} as an outage. */
  get outage(): Outage | undefined {
    const { diskFullError } = this
    return diskFullError && { publishes: 'refused', reason: diskFullError.message }
  }

  /** Whether the log itself waits for disk space, so that nothing at all is written. */
  get isFull(): boolean {
    return this.#stalled !== undefined
  }

  /** The level by which a cluster compares its disks. @internal */
  get space(): DiskMeasures['space'] {
    if (this.#hasRunOut) return 'none'
    if (this.#isLow) return 'low'
    return (this.#freeBytes ?? Number.POSITIVE_INFINITY) < this.#resumeBytes ? 'tight' : 'ample'
  }

  /** Size of the log at the last check. @internal */
  get logBytes(): number {
    return this.#logBytes
  }

  /** The largest log beside which the space would be ample again; undefined unless it has run out. @internal */
  get logBytesMax(): number | undefined {
    if (!this.#hasRunOut) return undefined
    // A write that fails above the reserve has hit a quota, so the free space is of no use.
    const freeBytes = this.#isLow ? (this.#freeBytes ?? 0) : 0
    return Math.max(0, this.#logBytes + freeBytes - this.#resumeBytes)
  }

  /** Makes the first check, and then further ones until {@link stop}. */
  async start(): Promise<void> {
    await this.#check()
    this.#checkLater()
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  /** Counts appended bytes, and checks the disk at once if they may have changed the level of its space. */
  handleAppended(bytes: number): void {
    this.#writtenBytes += bytes
    this.#appendedBytes += bytes
    if (this.#freeBytes === undefined || this.#hasRunOut || this.#isChecking) return
    if (this.#freeBytes - this.#writtenBytes < (this.#isLow ? this.#cleanerBytes : this.#reserveBytes))
      void this.#check()
  }

  /** Called with an error when the log starts to wait for disk space, and with undefined when it continues. */
  handleFull(error: GomqError | undefined): void {
    const { directory, brokerLog } = this.#options
    this.#stalled = error
    this.#hasRunOut ||= this.isFull
    if (error === undefined) brokerLog.info({ directory }, 'the disk has room again: what waited is stored')
    else brokerLog.error({ directory, reason: error.message }, 'the disk is full: nothing is stored until it has room')
    this.#notify()
    void this.#check()
  }

  /** Refuses publishes while commits need the follower `id`, whose disk is full. @internal */
  handleFullFollower(id: string | undefined): void {
    if (id === this.#fullFollowerId) return
    this.#fullFollowerId = id
    this.#notify()
  }

  /** Called at each tick of a cluster. The followers' reports may lack what was committed since two ticks. @internal */
  handleFollowersSpace(resultBytes: number): void {
    const [older, newer] = this.#committedBytes
    this.#followersEndBytes = older + resultBytes
    this.#committedBytes = [newer, this.#appendedBytes - (this.#options.unsyncedBytes?.() ?? 0)]
  }

  async #check(): Promise<void> {
    if (this.#isChecking || this.#isStopped) return
    this.#isChecking = true
    const { fs, directory, brokerLog, reserveBytes, unsyncedBytes } = this.#options
    const countedBytes = this.#writtenBytes
    try {
      const comingBytes = unsyncedBytes?.() ?? 0
      this.#freeBytes = Math.max(0, (await fs.freeBytes(directory)) - comingBytes)
    } catch (error) {
      this.#freeBytes = undefined
      if (!this.#isUnknown)
        brokerLog.warn({ err: error, directory }, 'the free space of the disk is not known; no reserve is kept')
      this.#isUnknown = true
    }
    this.#writtenBytes -= countedBytes
    this.#isChecking = false
    if (this.#isStopped) return
    this.#reserveBytes = reserveBytes()
    this.#logBytes = this.#options.logBytes?.() ?? 0
    this.#judge()
  }

  #judge(): void {
    const { directory, brokerLog } = this.#options
    const freeBytes = this.#freeBytes ?? Number.POSITIVE_INFINITY
    const wasLow = this.#isLow
    this.#isLow = freeBytes < (wasLow ? this.#resumeBytes : this.#reserveBytes)
    this.#hasRunOut &&= this.#isLow || this.isFull
    this.#hasRunOut ||= freeBytes < this.#cleanerBytes
    if (!this.#isLow && !wasLow) return
    this.#notify()
    if (this.#isLow === wasLow) return
    const fields = { directory, freeBytes: this.#freeBytes, reserveBytes: this.#reserveBytes }
    const effect = this.#options.isInCluster ? 'this broker takes no publishes as a leader' : 'publishes are refused'
    if (this.#isLow) brokerLog.error(fields, `the disk is nearly full: ${effect} until there is room`)
    else brokerLog.info(fields, 'the disk has room again: publishes are taken')
  }

  #notify(): void {
    this.#options.onDiskSpace(this.diskFullError)
  }

  /**
   * Publishes are accepted again when this many bytes are free. It is a little above the reserve, so that they are not
   * refused again at once.
   */
  get #resumeBytes(): number {
    return Math.ceil(this.#reserveBytes * (1 + DISK_RESUME_SHARE))
  }

  get #freeNowBytes(): number {
    return (this.#freeBytes ?? Number.POSITIVE_INFINITY) - this.#writtenBytes
  }

  get #cleanerBytes(): number {
    return DISK_CLEANER_SHARE * this.#reserveBytes
  }

  #lowError(): GomqError {
    const free = Math.floor((this.#freeBytes ?? 0) / MIB)
    const resume = Math.ceil(this.#resumeBytes / MIB)
    return new GomqError(
      'DISK_FULL',
      `the disk of the broker is nearly full: it has ${free} MiB free, and publishes are accepted again from ${resume} MiB on; ` +
        `free ${resume - free} MiB there, or lower --disk-reserve-bytes`,
    )
  }

  #checkLater(): void {
    if (this.#isStopped) return
    this.#timer = this.#options.scheduler.schedule(DISK_CHECK_INTERVAL_MS, () => {
      const { onCheck, logBytes, scheduler } = this.#options
      onCheck?.()
      if (logBytes !== undefined) this.#forecast.handleTick(logBytes, monotonicMsOf(scheduler))
      void this.#check().then(() => this.#checkLater())
    })
  }
}
