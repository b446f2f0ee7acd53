// Import only types: the cluster code is loaded on demand. Importing a value would bundle that code into this file's
// chunk, and the dynamic import would deadlock.

import type { ClusterStatus, Replication } from '@gomq/cluster'
import { type Commands, CommittedState } from '@gomq/engine'
import { type Epoch, FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN, GomqError, type LogRun, type Offset } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { Archiver } from '@gomq/storage/archive'
import type { BrokerOptions, ReplicationParts } from './broker-options.js'
import { ARCHIVE_FINISH_MS, LEAVE_IN_SYNC_MS, SHUTDOWN_SNAPSHOT_BYTES } from './limits.js'
import { archiverOf, archiveStats } from './maintenance/archiving.js'
import { CleaningScheduler } from './maintenance/cleaning-scheduler.js'
import { DiskSpace } from './maintenance/disk-space.js'
import { LogHealth } from './maintenance/log-health.js'
import { SnapshotWriter } from './maintenance/snapshot-writer.js'
import { Histogram, LATENCY_BOUNDS } from './measuring/histogram.js'
import type { Stats } from './measuring/stats.js'
import { memoryPlan } from './memory-plan.js'
import { type OpenedLog, openBrokerLog } from './opened-log.js'
import { clusterStats } from './role/cluster-stats.js'
import { type LeaderRole, makeLeaderRole } from './role/leader-role.js'
import { endLeaderRole } from './role/leader-role-end.js'
import { Roles } from './role/roles.js'
import { skipOffsets as skipOffsetsOf } from './role/skip-offsets.js'
import { SoloReplication } from './role/solo-replication.js'
import { StateLoader } from './role/state-loader.js'
import type { RecoveredState } from './role/state-recovery.js'
import { atMost, monotonicMsOf } from './scheduler.js'

/** Events that a hosted log reports to its broker. */
export interface HostedLogEvents {
  /** The broker leads this log, and accepts clients. */
  onServing(): void
  /**
   * The broker can no longer give its guarantees for this log. May be called repeatedly, and before the log is open.
   */
  onFailure(error: Error): void
}

/**
 * A log with everything that belongs to it: its files and their disk space, the state computed from it, its
 * replication, the broker's role in it, its snapshots and its cleaning.
 */
export class HostedLog {
  readonly #options: BrokerOptions
  readonly #events: HostedLogEvents
  #log!: Log
  #roles!: Roles
  #replication!: Replication
  #snapshots!: SnapshotWriter
  #disk!: DiskSpace
  #health!: LogHealth
  #cleaning: CleaningScheduler | undefined
  #archiver: Archiver | undefined
  #loader!: StateLoader
  #times: OpenedLog['times'] | undefined
  /** Seconds that the disk takes to sync what was written to the log. */
  readonly syncSeconds: Histogram = new Histogram(LATENCY_BOUNDS)
  /** When the current sync began, on the monotonic clock; undefined: none is under way. */
  #syncingMs: number | undefined
  /** The highest feature level that was logged for the operator. */
  #loggedLevel = FEATURE_LEVEL_MIN
  #hasFailed = false

  constructor(options: BrokerOptions, events: HostedLogEvents) {
    this.#options = options
    this.#events = events
  }

  get log(): Log {
    return this.#log
  }

  get roles(): Roles {
    return this.#roles
  }

  get replication(): Replication {
    return this.#replication
  }

  get disk(): DiskSpace {
    return this.#disk
  }

  get health(): LogHealth {
    return this.#health
  }

  /** Undefined if this broker never removes anything. */
  get cleaning(): CleaningScheduler | undefined {
    return this.#cleaning
  }

  /** Undefined if the log is not archived. */
  get archiver(): Archiver | undefined {
    return this.#archiver
  }

  /** The highest feature level of a log that this broker can read. */
  get featureLevelMax(): number {
    return this.#options.featureLevelMax ?? FEATURE_LEVEL_MAX
  }

  /** The highest feature level to which this broker lets the log be raised. */
  get #featureLevelAllowed(): number {
    return Math.min(this.featureLevelMax, this.#options.featureLevelHeld ?? this.featureLevelMax)
  }

  get #waitingFiles(): number {
    const stats: Stats = this.#options.machineStats?.() ?? {}
    return stats.waitingFiles ?? 0
  }

  get stats(): Readonly<Record<string, number>> {
    const { logStartOffset, highWatermark } = this.#log
    return {
      ...this.#roles.stats,
      ...this.#disk.stats,
      ...this.#health.stats,
      ...this.#cleaning?.stats,
      ...this.#cleaning?.scrubs.stats,
      ...(this.#archiver && archiveStats(this.#archiver)),
      ...(this.#options.cluster !== undefined && clusterStats(this.#replication.status, this.#log, this.#roles)),
      logStartOffset,
      highWatermark,
    } satisfies Stats
  }

  /**
   * Opens the files and recovers the state. Creates the replication, but does not start it.
   * @throws GomqError DATA_DIR_LOCKED, CORRUPT_LOG, UNSUPPORTED_FORMAT, STORAGE_FAILED
   */
  async open(): Promise<void> {
    const { fs, directory, crc32, scheduler, segmentBytes, log: brokerLog, cluster, brokerId } = this.#options
    this.#disk = new DiskSpace({
      fs,
      directory,
      scheduler,
      brokerLog,
      reserveBytes: () => this.#options.diskReserveBytes ?? 2 * (segmentBytes + this.#snapshots.newestBytes),
      unsyncedBytes: () => this.#roles?.leaderRole?.driver.unsyncedBytes ?? 0,
      isInCluster: cluster !== undefined,
      logBytes: () => this.#log.bytes,
      onDiskSpace: (diskFullError) => {
        if (diskFullError === undefined) this.#cleaning?.handleDiskSpace()
        this.#roles?.leaderRole?.handleDiskSpace(diskFullError, this.#disk.spareBytes, this.#disk.credit)
      },
      onCheck: () => {
        this.#log.lookAfterFiles()
        this.#cleaning?.reviewPressure()
      },
    })
    const { log, times } = await openBrokerLog(this.#options, {
      onWritten: () => this.#handleWritten(),
      onSynced: (offset) => this.#handleSynced(offset),
      onFull: (error) => {
        this.#disk.handleFull(error)
        this.#cleaning?.handleFull(error !== undefined)
      },
      onFailure: (error) => this.#events.onFailure(error),
    })
    this.#log = log
    this.#times = times
    const health = new LogHealth({
      log,
      scheduler,
      brokerLog,
      isExcused: () => this.#disk.isFull || this.#waitingFiles > 0,
      disk: this.#disk,
      betweenCleanings: (work) => this.#cleaning?.alone(() => work(this.#cleaning!.cleanableTo)) ?? work(0 as Offset),
    })
    this.#health = health
    const intervalBytes = this.#options.snapshotIntervalBytes
    const state = () => this.#roles.snapshotState()
    const snapshots = new SnapshotWriter({ fs, directory, crc32, scheduler, brokerLog, intervalBytes, state })
    this.#snapshots = snapshots
    const nowMs = () => monotonicMsOf(scheduler)
    this.#loader = new StateLoader({ fs, directory, crc32, log, reader: health, snapshots, brokerLog, nowMs })
    const roles = this.#makeRoles()
    this.#roles = roles
    await roles.loaded()
    const quietly: ReplicationParts['quietly'] = (work) => this.#quietly(work)
    const skipOffsets = (epoch: Epoch, isLossless?: boolean) =>
      quietly(() =>
        skipOffsetsOf({ fs, directory, crc32, log, roles, nowMs: scheduler.nowMs() }, epoch, isLossless),
      ).then(() => snapshots.check())
    const ownOutage = () => health.outage ?? this.#disk.outage
    const parts = { log, handler: roles, appliedOffset: () => roles.appliedOffset, ownOutage, quietly, skipOffsets }
    const levels = { featureLevelMax: this.featureLevelMax, featureLevelAllowed: this.#featureLevelAllowed }
    const about = { brokerId, version: this.#options.brokerVersion, ...levels, startedAtMs: scheduler.nowMs() }
    this.#replication =
      cluster?.replicate({
        ...parts,
        health,
        scrubbedTo: () => this.#cleaning?.scrubs.scrubbedTo ?? 0,
        compactUpTo: (offset) => roles.applied().then(() => this.#cleaning?.compactUpTo(offset)),
      }) ?? new SoloReplication({ ...parts, ...about })
    // Without a cluster, the recovery is logged when the broker serves.
    if (cluster !== undefined) this.#countRecovered()
  }

  /** Starts the checks of the disk, the archiving and the cleaning. */
  async startMaintenance(): Promise<void> {
    await this.#disk.start()
    this.#health.start()
    this.#archiver = archiverOf(this.#options, this.#log, this.#roles, this.#replication)
    this.#archiver?.hurry()
    const { cleaner, scheduler, log: brokerLog, cleanIntervalMs: intervalMs, segmentBytes } = this.#options
    if (cleaner === undefined) return
    this.#cleaning = new CleaningScheduler({
      cleaner,
      scheduler,
      brokerLog,
      intervalMs,
      segmentBytes,
      log: this.#log,
      snapshots: this.#snapshots,
      archive: this.#archiver,
      scrubWithinMs: this.#options.scrubWithinMs,
      appliedOffset: () => this.#roles.appliedOffset,
      committedState: () => this.#roles.committedState,
      mayRaiseFloors: () => this.#roles.isServing,
      policies: (run) => this.#command(({ policies }, nowMs) => run(policies, nowMs)),
      handleLogStart: (offset) => this.#roles.leaderRole?.handleLogStart(offset),
      onDamage: (damage) => this.#health.handleDamage(damage),
      isDiskLow: () => this.#disk.diskFullError !== undefined,
      spareBytes: () => this.#disk.spareBytes,
      transientPressure: () => this.#disk.transientPressure,
      moveOn: async () =>
        this.#roles.isServing ? this.#command(({ policies }, nowMs) => policies.moveOn(nowMs)) : undefined,
    })
    this.#cleaning.start()
  }

  /**
   * Shuts down gracefully, as described at `Broker.shutdown`.
   * @throws GomqError DISK_FULL, STORAGE_FAILED  messages that were not acknowledged are not stored, and the log has
   *   failed
   */
  async close(): Promise<void> {
    const { scheduler, cluster } = this.#options
    this.#log.hurry()
    this.#health.stop()
    const cleaned = this.#cleaning?.stop()
    // The cleaning may be waiting for a commit. Without a majority, only the end of the leader role ends that wait.
    if (cluster === undefined) await cleaned
    this.#roles.stop()
    const { leaderRole } = this.#roles
    if (leaderRole !== undefined)
      await endLeaderRole(leaderRole, this.#replication, this.#log, scheduler, cluster === undefined)
    await cleaned
    if (this.#hasFailed) throw new GomqError('STORAGE_FAILED', 'the broker has failed')
    await this.#replication.stop(LEAVE_IN_SYNC_MS)
    if (this.#archiver !== undefined) await atMost(scheduler, ARCHIVE_FINISH_MS, this.#archiver.finish())
    this.#archiver?.warnIfBehind()
    this.#archiver?.stop()
    this.#snapshots.hurry()
    if (this.#snapshots.bytesSince >= SHUTDOWN_SNAPSHOT_BYTES) this.#snapshots.begin()
    await this.#snapshots.idle()
    this.#disk.stop()
    // After a pause of the process, commands wait until the lock is confirmed. They must not wait for ever.
    this.#roles.leaderRole?.end(new GomqError('SHUTTING_DOWN', 'the broker has stopped'), null)
    this.#roles.end()
    await this.#log.close()
  }

  /** Ends at once, like a crash of the process. */
  async crash(): Promise<void> {
    this.#hasFailed = true
    this.#disk.stop()
    this.#health.stop()
    this.#archiver?.stop()
    const cleaned = this.#cleaning?.stop()
    // The cleaning may be waiting for an engine command. This call rejects the command, so that `cleaned` settles.
    this.#roles.leaderRole?.crash(new GomqError('STORAGE_FAILED', 'the broker has failed'))
    this.#roles.end()
    await Promise.all([cleaned, this.#replication.stop()])
    // If the disk has crashed as well, the log cannot be closed and need not be.
    await this.#log.close().catch(() => undefined)
  }

  /**
   * Called when the log has failed. Stops acknowledging, and disconnects the clients.
   * @param refusal  the error for the clients
   */
  fail(refusal: GomqError, error: Error): void {
    this.#hasFailed = true
    this.#disk?.stop()
    this.#health?.stop()
    this.#archiver?.stop()
    void this.#cleaning?.stop()
    this.#roles?.leaderRole?.end(refusal, null, error)
    this.#roles?.end()
  }

  #command<T>(run: (commands: Commands, nowMs: number) => T): Promise<T> {
    const { isServing, leaderRole } = this.#roles
    return isServing && leaderRole !== undefined ? leaderRole.command(run) : Promise.reject(this.#roles.refusal())
  }

  #quietly<T>(work: () => Promise<T>): Promise<T> {
    const alone = () => {
      this.#cleaning?.scrubs.handleReplaced()
      return this.#snapshots.quietly(work)
    }
    return this.#cleaning?.alone(alone) ?? alone()
  }

  #makeRoles(): Roles {
    return new Roles({
      log: this.#log,
      reader: this.#health,
      snapshots: this.#snapshots,
      isFilling: this.#options.cluster?.isFilling ?? false,
      clusterId: () => this.#replication.status.clusterUuid || undefined,
      makeState: () => this.#makeState(),
      recover: (state) => this.#loader.recover(state),
      loadInstalled: (state) => this.#loader.loadInstalled(state),
      makeLeaderRole: (epoch, state) => this.#makeLeaderRole(epoch, state),
      onServing: (leaderRole) => this.#handleServing(leaderRole),
      onFolded: (bytes, batches) => {
        this.#handleGrown(bytes, batches)
        this.#cleaning?.handleApplied()
      },
      onFailure: (error) => {
        // Until the replication is created, `open` is still running and throws the error itself.
        if (this.#replication !== undefined) this.#events.onFailure(error)
      },
    })
  }

  #makeState(): CommittedState {
    const { scheduler } = this.#options
    const state: CommittedState = new CommittedState({
      featureLevelMax: this.featureLevelMax,
      dedupeKey: this.#options.dedupeKey,
      notesBytesMax: this.#options.notesBytesMax ?? memoryPlan(this.#options.memoryBytes).notesBytesMax,
      wake: () => void scheduler.schedule(0, () => state.handleTurn()),
      onFeatureLevel: (featureLevel, release) => {
        if (featureLevel <= this.#loggedLevel) return
        this.#loggedLevel = featureLevel
        this.#options.log.info({ featureLevel, release }, `the log has feature level ${featureLevel}`)
        if (featureLevel > this.#featureLevelAllowed)
          this.#options.log.warn(
            { featureLevel, featureLevelHeld: this.#featureLevelAllowed },
            'the log is above --feature-level-max already, and a level never goes down; it is held where it is',
          )
      },
    })
    return state
  }

  #makeLeaderRole(epoch: Epoch, state: CommittedState): LeaderRole {
    const events = {
      onAppended: (bytes: number) => this.#handleGrown(bytes, 1),
      disk: this.#disk,
      whenReadable: (from: Offset) => this.#health.whenReadable(from),
      mayAcknowledge: () => this.#replication.mayAcknowledge(),
      onFailure: (error: unknown) => this.#events.onFailure(error instanceof Error ? error : new Error(String(error))),
      readableLevel: () => this.#replication.readableLevel,
    }
    const logRuns =
      this.#options.cluster === undefined ? this.#log.runs : clusterRuns(this.#replication.status, this.#log)
    return makeLeaderRole(this.#options, this.#log, epoch, state, events, logRuns)
  }

  #handleServing(leaderRole: LeaderRole): void {
    const recovered = this.#countRecovered()
    const { diskFullError, spareBytes, credit } = this.#disk
    if (diskFullError !== undefined) leaderRole.handleDiskSpace(diskFullError, spareBytes, credit)
    leaderRole.openLocalPublisher()
    const { storeId, highWatermark } = this.#log
    const { epoch } = this.#replication.status
    if (this.#options.cluster !== undefined) this.#options.log.info({ epoch, highWatermark }, 'this broker leads')
    else this.#options.log.info({ storeId, epoch, highWatermark, ...this.#times, ...recovered }, 'the log is recovered')
    this.#archiver?.hurry()
    this.#events.onServing()
  }

  /**
   * Counts the replayed bytes towards the next snapshot. Otherwise a broker that never runs for long would write none,
   * and replay more at each start.
   */
  #countRecovered(): RecoveredState | undefined {
    const recovered = this.#loader.takeRecovered()
    if (recovered !== undefined) this.#snapshots.handleAppended(recovered.replayedBytes, recovered.replayedBatches)
    return recovered
  }

  #handleGrown(bytes: number, batches: number): void {
    this.#snapshots.handleAppended(bytes, batches)
    this.#disk.handleAppended(bytes)
    this.#cleaning?.handleAppended(bytes)
    this.#archiver?.handleAppended(bytes)
  }

  #handleWritten(): Promise<void> | void {
    const begin = (): void => {
      this.#syncingMs = monotonicMsOf(this.#options.scheduler)
      this.#health?.handleSyncing()
    }
    const sent = this.#replication?.handleWritten()
    return sent === undefined ? begin() : sent.then(begin)
  }

  #handleSynced(offset: Offset): void {
    if (this.#syncingMs !== undefined)
      this.syncSeconds.observe((monotonicMsOf(this.#options.scheduler) - this.#syncingMs) / 1000)
    this.#syncingMs = undefined
    if (this.#hasFailed) return
    this.#options.scheduler.notBefore?.(this.#log?.lastAppendTimeMs ?? 0)
    this.#replication?.handleSynced(offset)
    this.#roles?.handleSynced(offset)
  }
}

/**
 * The runs of a cluster's log, by which clients recognize the log. There is only one run, and it never ends: a cluster
 * loses no committed records, even if a disk is lost. If the cluster began with the log of a single broker, it has
 * skipped some offsets after that log's end. The run then starts after the skipped offsets, so that the clients of the
 * single broker keep their positions.
 */
function clusterRuns({ clusterUuid }: ClusterStatus, { skippedOffsets }: Log): LogRun[] {
  return clusterUuid === '' ? [] : [{ id: clusterUuid, startOffset: skippedOffsets[0]?.to ?? (0 as Offset) }]
}
