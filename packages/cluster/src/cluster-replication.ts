import {
  FEATURE_LEVEL_MAX,
  GomqError,
  type Offset,
  type Random,
  type ReadableLevel,
  randomInteger,
} from '@gomq/protocol'
import type { Clock, ScheduledCall } from './clock.js'
import { bootstrapCluster, type ClusterBootstrap } from './cluster-bootstrap.js'
import { type ClusterRecovery, recoverCluster } from './cluster-recovery.js'
import { statusOf } from './cluster-status.js'
import type { BrokerAddresses, ClusterView } from './cluster-view.js'
import { CompactionReports } from './compaction-reports.js'
import type { Coordinator } from './coordinator.js'
import { CoordinatorPoller } from './coordinator-poller.js'
import { answerFetch, copySources, type WatchedLog } from './copy-fetch.js'
import { compactionOf } from './core/compaction.js'
import { tooOldError, tooOldWarning } from './core/old-brokers.js'
import type { LinkId, Ready } from './core/ready.js'
import { Replica } from './core/replica.js'
import { leftInSyncSet } from './leaving.js'
import { RETRY_MS, TICK_MS } from './limits.js'
import { isOutOfSpace, isRefused, type LogChange, LogChanges } from './log-changes.js'
import type { Outage, ReplicaMessage } from './messages.js'
import { type OutageFacts, outageOf } from './outage.js'
import { probe } from './probe.js'
import { readableLevelOf } from './readable-level.js'
import type { ReplicaLog, ReplicaRecord, ReplicaRecordStore, SnapshotStore } from './replica-log.js'
import type { ClusterStatus, ReplicaRole, Replication, ReplicationHandler } from './replication.js'
import { SnapshotSending } from './snapshot-transfer.js'
import type { Link, LinkHandler, Transport } from './transport.js'

/** Options of {@link ClusterReplication}. */
export interface ClusterReplicationOptions {
  /** Id of this broker, unique in the cluster and the same after a restart. */
  readonly id: string
  readonly addresses: BrokerAddresses
  /** Version of the software. */
  readonly version: string
  /** The highest feature level that this broker can read; `FEATURE_LEVEL_MAX` by default. */
  readonly featureLevelMax?: number | undefined
  /** The level of the log is not raised above this one. The broker still reads a log that has a higher level. */
  readonly featureLevelHeld?: number | undefined
  /** Number of brokers in the cluster. Used only when the cluster is formed. */
  readonly replicas: number
  /** Start time of the process, ms since 1970. Only shown to operators. */
  readonly startedAtMs?: number
  /** Duration of the lease, in ms. */
  readonly leaseMs: number
  /** How long a member may lag before it leaves the in-sync set, in ms. */
  readonly lagMs: number
  readonly coordinator: Coordinator
  readonly transport: Transport
  readonly log: ReplicaLog
  readonly snapshots: SnapshotStore
  readonly records: ReplicaRecordStore
  /** Set if an operator has decided that the cluster continues with this copy, see `recoverCluster`. */
  readonly recovery?: ClusterRecovery | undefined
  /** Set if only one broker may begin the cluster, see `bootstrapCluster`. */
  readonly bootstrap?: ClusterBootstrap | undefined
  /** Returns why this broker cannot accept publishes if it leads, regardless of the other brokers. */
  ownOutage?(): Outage | undefined
  /** Without it, a disk that hangs or is damaged causes no handover, and is not repaired. */
  readonly health?: WatchedLog | undefined
  /** Reports a problem for the operator; the broker continues. */
  onWarning?(reason: string): void
  readonly clock: Clock
  readonly random: Random
  readonly handler: ReplicationHandler
  /** Offset up to which the broker's state has applied the log; 0 if there is no state. */
  appliedOffset(): Offset
  /** The last request for a scrub that this broker has carried out; 0, the default: none. */
  scrubbedTo?(): number
  /** Compacts the log below `offset`, because other copies have removed tombstones there. */
  compactUpTo?: ((offset: Offset) => Promise<void>) | undefined
}

/**
 * Connects one broker to its cluster. It makes no decisions: it passes inputs to the `Replica`, and executes the
 * actions that the replica returns, in order.
 *
 * The inputs are the coordinator's answers, messages from the transport, `onSynced` of the log, and the clock.
 */
export class ClusterReplication implements Replication {
  readonly #options: ClusterReplicationOptions
  readonly #changes: LogChanges
  readonly #sending: SnapshotSending
  readonly #compaction: CompactionReports
  readonly #links: Map<LinkId, Link> = new Map()
  /** For each link that is still being opened, the function that cancels the attempt. */
  readonly #opening: Map<LinkId, () => void> = new Map()
  /** What the member at each link has said of its scrubs. The replica core does not need it. */
  readonly #scrubbedTo: Map<LinkId, number> = new Map()
  /** Undefined until the {@link ReplicaRecord} is loaded. */
  #replica: Replica | undefined
  #rounds: CoordinatorPoller | undefined
  #tick: ScheduledCall | undefined
  /** Why this broker has not started the cluster with its log yet. */
  #bootstrapWait: string | undefined
  /** The warning about brokers that are too old, once it is logged. */
  #tooOldWarning: string | undefined
  #isPumping = false
  #isOver = false
  #resigned: (() => void) | undefined
  #abortCompaction: (() => void) | undefined

  constructor(options: ClusterReplicationOptions) {
    this.#options = options
    this.#changes = new LogChanges(options.log, options.snapshots, options.handler)
    this.#sending = new SnapshotSending(options.snapshots)
    this.#compaction = new CompactionReports(options.log, (link, message) => this.#links.get(link)?.send(message))
  }

  get role(): ReplicaRole {
    return this.#replica?.role ?? 'joining'
  }

  /** The cluster as this broker sees it. */
  get status(): ClusterStatus {
    const { addresses, version, startedAtMs, coordinator } = this.#options
    const status = statusOf(
      { ...this.#outageFacts, addresses, version, ...this.#levels, startedAtMs, scrubbedTo: this.#scrubbedTo },
      this.#nowMs(),
    )
    return { ...status, etcd: coordinator.health }
  }

  get #outageFacts(): OutageFacts {
    const { id, replicas, log, coordinator, ownOutage } = this.#options
    const failedSinceMs = this.#rounds?.failedSinceMs
    return {
      id,
      replicas,
      log,
      replica: this.#replica,
      coordinatorError: coordinator.error,
      coordinatorFailedMs: failedSinceMs === undefined ? undefined : this.#nowMs() - failedSinceMs,
      ownOutage: ownOutage?.(),
      bootstrapId: this.#options.bootstrap?.id,
      bootstrapWait: this.#bootstrapWait,
    }
  }

  /** The highest feature level that all known brokers of the cluster can read. */
  get readableLevel(): ReadableLevel {
    const { id, version } = this.#options
    return readableLevelOf(this.#replica?.view, { id, version, ...this.#levels })
  }

  /**
   * Joins the cluster. When the promise settles, this broker accepts links from other brokers; it registers with the
   * coordinator only after that. Links that arrive before the replica is ready are closed.
   */
  async start(): Promise<void> {
    await this.#options.transport.listen((link) => this.#accept(link))
    this.#join().catch((error) => this.#fail(error))
  }

  /**
   * Called when more of the log was written. Members get the new batches while this broker syncs them. The promise
   * settles when the batches have been sent, if the log could read them from memory. It does not wait for a read from
   * disk.
   */
  handleWritten(): Promise<void> | void {
    if (this.#replica?.leadership === undefined) return
    this.#input((replica) => replica.leadership?.handleWritten())
    return this.#options.transport.flushed?.()
  }

  handleSynced(_syncedOffset: Offset): void {
    this.#input((replica, nowMs) => replica.handleSynced(nowMs))
  }

  /** Whether this broker is the leader and its lease is valid at this moment (R17). */
  mayAcknowledge(): boolean {
    return this.#replica?.mayAcknowledge(this.#nowMs()) ?? false
  }

  /**
   * Resigns as leader. Settles when this broker no longer leads. If the members do not confirm within `timeoutMs`,
   * the promise settles at the timeout and the broker continues to lead. Settles at once if this broker does not lead.
   */
  async resign(timeoutMs: number): Promise<void> {
    if (this.#replica?.leadership === undefined) return
    await new Promise<void>((resolve) => {
      const timer = this.#options.clock.schedule(timeoutMs, () => {
        this.#input((replica) => replica.leadership?.stay())
        resolve()
      })
      this.#resigned = () => {
        timer.cancel()
        resolve()
      }
      this.#input((replica, nowMs) => replica.resign(nowMs))
    })
    this.#resigned = undefined
  }

  /** Changes the number of brokers that keep the log; see {@link Replication.resize}. */
  async resize(replicas: number): Promise<void> {
    const { leadership, view } = this.#replica ?? {}
    if (leadership === undefined || view?.cluster === undefined)
      throw new GomqError('NO_LEADER', 'this broker does not lead the cluster; try again in a moment')
    const whole = leadership.confirming(this.#nowMs()).map(({ id }) => id)
    if (replicas > view.cluster.replicas && whole.length < replicas)
      throw new GomqError(
        'INVALID_ARGUMENT',
        `the cluster cannot have ${replicas} replicas yet: only ${whole.join(', ')} have the whole log; start more brokers, and wait until they have copied it`,
      )
    const { leaderRevision } = leadership
    const outcome = await this.#rounds!.resize({ cluster: { ...view.cluster, replicas }, leaderRevision })
    if (outcome === 'refused') throw new GomqError('NO_LEADER', 'another broker leads now; try again')
    if (outcome === 'unknown')
      throw new GomqError('COORDINATOR_UNAVAILABLE', 'etcd did not say whether the number has changed; try again')
  }

  /**
   * Leaves the cluster: closes the links, revokes the lease, and stops listening. The port closes last, because other
   * brokers conclude from a closed port that the process has ended. Calling it again does nothing.
   * @param leaveMs  see {@link Replication.stop}
   */
  async stop(leaveMs: number = 0): Promise<void> {
    if (this.#isOver) return
    this.#input((replica, nowMs) => replica.leave(nowMs))
    await this.#end(leaveMs)
  }

  async #join(): Promise<void> {
    const { id, replicas, lagMs, leaseMs, log, records, coordinator, clock } = this.#options
    if (this.#isOver) return
    await this.#recover()
    await this.#bootstrap()
    const record = await records.load()
    if (this.#isOver) return
    const { appliedOffset } = this.#options
    const run = this.#newUuid()
    const bootstrapId = this.#options.bootstrap?.id
    const replica = new Replica({ id, replicas, bootstrapId, lagMs, restMs: leaseMs, run, appliedOffset }, log, record)
    this.#replica = replica
    this.#options.health?.mendFrom(() =>
      this.#isOver ? [] : copySources(replica.view, replica.self, this.#options.transport, clock),
    )
    this.#options.health?.watchSaves(() => {
      const done = replica.records.saves
      return { done, asked: done + Number(replica.isWaitingForSave) }
    })
    this.#rounds = new CoordinatorPoller({
      coordinator,
      clock,
      replica,
      leaseMs,
      registration: () => ({
        ...replica.self,
        addresses: this.#options.addresses,
        version: this.#options.version,
        ...this.#levels,
        startedAtMs: this.#options.startedAtMs,
        isEmpty: replica.isEmpty,
      }),
      newUuid: () => this.#newUuid(),
      pump: () => this.#pump(),
      onView: (view, isFirst) => this.#checkVersions(view, isFirst),
    })
    this.#rounds.start()
    this.#tick = clock.schedule(TICK_MS, () => this.#handleTick())
  }

  #checkVersions(view: ClusterView, isStarting: boolean): void {
    const { id, onWarning } = this.#options
    const error = tooOldError(view, id, isStarting)
    if (error !== undefined) return this.#fail(error)
    const warning = tooOldWarning(view, id)
    if (warning !== undefined && warning !== this.#tooOldWarning) onWarning?.(warning)
    this.#tooOldWarning = warning
  }

  /** The feature levels as the broker registers them. */
  get #levels(): { readonly featureLevelMax: number; readonly featureLevelReadable?: number } {
    const { featureLevelMax: readable = FEATURE_LEVEL_MAX, featureLevelHeld: held = readable } = this.#options
    return held < readable ? { featureLevelMax: held, featureLevelReadable: readable } : { featureLevelMax: readable }
  }

  async #recover(): Promise<void> {
    const { recovery } = this.#options
    if (recovery === undefined) return
    const skipOffsets = recovery.skipOffsets.bind(recovery)
    const newUuid = () => this.#newUuid()
    recovery.onDone(
      await recoverCluster({ ...this.#options, ...this.#levels, word: recovery.word, skipOffsets, newUuid }),
    )
  }

  async #bootstrap(): Promise<void> {
    const { bootstrap } = this.#options
    while (bootstrap !== undefined && !this.#isOver) {
      this.#bootstrapWait = await bootstrapCluster(
        { ...this.#options, ...this.#levels, newUuid: () => this.#newUuid() },
        bootstrap,
      )
      if (this.#bootstrapWait === undefined) return
      await this.#pause()
    }
  }

  async #end(leaveMs: number = 0): Promise<void> {
    this.#isOver = true
    this.#tick?.cancel()
    this.#resigned?.()
    for (const abort of this.#opening.values()) abort()
    this.#opening.clear()
    for (const link of [...this.#links.values()]) link.close()
    await this.#rounds?.stop()
    await this.#sending.closeAll()
    await this.#changes.abandon().catch(() => undefined)
    const { coordinator, transport, clock } = this.#options
    await transport.close()
    if (leaveMs > 0 && this.#replica !== undefined) await leftInSyncSet(this.#replica.self, coordinator, clock, leaveMs)
    await coordinator.close()
  }

  #handleTick(): void {
    if (this.#isOver) return
    this.#tick = this.#options.clock.schedule(TICK_MS, () => this.#handleTick())
    const { health } = this.#options
    if (health !== undefined) this.#input((replica, nowMs) => replica.handleCondition(health.condition, nowMs))
    if (health?.condition.measures?.needsRefill) this.#abortCompaction?.()
    health?.handleSlow?.(this.#replica?.disk.report?.isSlow === true)
    health?.handleFullFollower?.(this.#replica?.leadership?.fullFollowerId(this.#nowMs()))
    health?.handleFollowersSpace?.(this.#replica?.leadership?.followersResultBytes ?? Number.POSITIVE_INFINITY)
    this.#input((replica, nowMs) => replica.handleTick(nowMs, outageOf(this.#outageFacts, nowMs)))
    this.#input((replica) => this.#compaction.handleTick(replica))
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs()
  }

  /** Passes an input to the replica, then executes its actions. */
  #input(hear: (replica: Replica, nowMs: number) => void): void {
    if (this.#replica === undefined || this.#isOver) return
    try {
      hear(this.#replica, this.#nowMs())
    } catch (error) {
      return this.#fail(error)
    }
    this.#pump()
  }

  /** Executes the replica's actions in order. Inputs that arise meanwhile are handled afterwards. */
  #pump(): void {
    if (this.#isPumping || this.#replica === undefined) return
    this.#isPumping = true
    try {
      for (let ready = this.#replica.takeReady(); ready.length > 0; ready = this.#replica.takeReady())
        for (const item of ready) if (!this.#isOver) this.#carryOut(item)
    } catch (error) {
      this.#fail(error)
    } finally {
      this.#isPumping = false
    }
    if (this.#replica.leadership === undefined) this.#resigned?.()
  }

  #carryOut(item: Ready): void {
    const { log, handler } = this.#options
    switch (item.kind) {
      case 'persist':
        return this.#await(this.#save(item.record), (replica, _, nowMs) => replica.handlePersisted(nowMs))
      case 'form':
        return this.#await(this.#rounds!.form(item))
      case 'campaign':
        return this.#await(this.#rounds!.campaign(item))
      case 'changeInSync':
        return this.#await(this.#rounds!.changeInSync(item))
      case 'markCopy':
        return this.#await(this.#rounds!.markCopy(item))
      case 'removeLeader':
        return this.#await(this.#rounds!.removeLeader(item.leaderRevision))
      case 'readView':
        return this.#rounds!.readView()
      case 'dropLease':
        return this.#await(this.#rounds!.dropLease(item.leaseId))
      case 'probe':
        return probe(this.#options.transport, item.address, (result) =>
          this.#input((replica, nowMs) => replica.handleProbed(item.leaderRevision, result, nowMs)),
        )
      case 'openLink':
        return this.#open(item.link, item.address)
      case 'closeLink':
        this.#opening.get(item.link)?.()
        this.#opening.delete(item.link)
        return this.#links.get(item.link)?.close()
      case 'send':
        return this.#links.get(item.link)?.send(this.#withReports(item.message))
      case 'readLog':
        return this.#readFor(item.link, log.readForMember(item.from, item.bytesMax), (replica, piece) =>
          replica.leadership?.handleLogRead(item.link, piece),
        )
      case 'openSnapshot':
        return this.#readFor(item.link, this.#sending.open(item.link), (replica, file) =>
          replica.leadership?.handleSnapshotOpened(item.link, file),
        )
      case 'readSnapshot':
        return this.#readFor(item.link, this.#sending.read(item.link, item.position, item.length), (replica, bytes) => {
          if (bytes !== undefined) replica.leadership?.handleSnapshotRead(item.link, bytes)
        })
      case 'closeSnapshot':
        return this.#await(this.#sending.close(item.link))
      case 'append':
        return log.append(item.batch)
      case 'beginSnapshot':
        return this.#changes.beginSnapshot(item.beginOffset, () => this.#input((replica) => replica.handleChunkTaken()))
      case 'addChunk':
        return this.#changes.addChunk(item.bytes)
      case 'compact':
        return this.#await(this.#compactToFollow(item.to), (replica, isDone, nowMs) =>
          replica.handleLogChanged(isDone, nowMs),
        )
      case 'commit':
        if (item.offset <= log.highWatermark) return
        log.setHighWatermark(item.offset)
        return handler.handleCommitted(item.offset)
      case 'lead':
        return handler.handleLeading(item.epoch)
      case 'follow':
        return handler.handleFollowing(item.leader)
      case 'suspend':
        return handler.handleSuspended(item.isSuspended)
      case 'warn':
        return this.#options.onWarning?.(item.reason)
      case 'fail':
        return this.#fail(item.error)
      default:
        return this.#await(this.#change(item), (replica, isDone, nowMs) => replica.handleLogChanged(isDone, nowMs))
    }
  }

  /**
   * Saves the replica record. On a full disk it retries until there is space, because other actions wait for the save.
   */
  async #save(record: ReplicaRecord): Promise<void> {
    const { records, health } = this.#options
    const save = () => records.save(record)
    while (!this.#isOver) {
      try {
        return await (this.#replica!.needsSaveToReturn && health?.withIndexSpace ? health.withIndexSpace(save) : save())
      } catch (error) {
        if (!isOutOfSpace(error)) throw error
        await this.#pause()
      }
    }
  }

  /**
   * @returns whether the change was made; false if the disk was full or the data was damaged, which leaves the log
   *   unchanged
   */
  async #change(change: LogChange): Promise<boolean> {
    try {
      await this.#changes.carryOut(change)
      return true
    } catch (error) {
      if (!isRefused(change, error)) throw error
      await this.#changes.abandon()
      await this.#pause()
      return false
    }
  }

  /** Gives up with false if the compaction waits for a replay that cannot go on. A busy follower gets no refill. */
  #compactToFollow(offset: Offset): Promise<boolean> {
    return new Promise((resolve, reject) => {
      this.#abortCompaction = () => resolve(false)
      this.#compactUpTo(offset).then(() => resolve(true), reject)
    })
  }

  async #compactUpTo(offset: Offset): Promise<void> {
    await this.#options.compactUpTo?.(offset)
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => this.#options.clock.schedule(RETRY_MS, resolve))
  }

  /** Awaits an operation. If it fails, replication fails. */
  #await<T>(work: Promise<T>, then?: (replica: Replica, result: T, nowMs: number) => void): void {
    work.then(
      (result) => {
        if (then !== undefined) this.#input((replica, nowMs) => then(replica, result, nowMs))
      },
      (error) => this.#fail(error),
    )
  }

  /** Awaits a read for a member. If it fails, only the link to this member is closed. */
  #readFor<T>(link: LinkId, work: Promise<T>, then: (replica: Replica, result: T) => void): void {
    work.then(
      (result) => this.#input((replica) => then(replica, result)),
      () => this.#input((replica) => replica.leadership?.handleLinkClosed(link)),
    )
  }

  /** Adds to a confirmation what the leader should know of this broker's scrubs, compaction and disk. */
  #withReports(message: ReplicaMessage): ReplicaMessage {
    if (message.kind !== 'synced') return message
    const compaction = compactionOf(this.#options.log)
    if (compaction !== undefined) message = { ...message, compaction }
    const scrubbedTo = this.#options.scrubbedTo?.() ?? 0
    const { waitMs = 0, fault } = this.#options.health?.condition ?? {}
    if (waitMs > 0 || fault !== undefined) return { ...message, scrubbedTo, disk: { waitMs, fault } }
    return scrubbedTo > 0 ? { ...message, scrubbedTo } : message
  }

  #accept(link: Link): LinkHandler {
    if (this.#replica === undefined || this.#isOver) {
      link.close()
      return { handleMessage: () => undefined, handleDrained: () => undefined, handleClosed: () => undefined }
    }
    return this.#handlerOf(this.#replica.acceptLink(), link)
  }

  #open(id: LinkId, address: string): void {
    const abort = this.#options.transport.open(
      address,
      (link) => {
        this.#opening.delete(id)
        const handler = this.#handlerOf(id, link)
        this.#input((replica, nowMs) => replica.handleLinkOpened(id, nowMs))
        return handler
      },
      (failure) => {
        this.#opening.delete(id)
        const reason = failure === 'refused' ? failure : undefined
        this.#input((replica, nowMs) => replica.handleLinkClosed(id, nowMs, reason))
      },
    )
    this.#opening.set(id, abort)
  }

  #handlerOf(id: LinkId, link: Link): LinkHandler {
    this.#links.set(id, link)
    return {
      handleMessage: (message) => {
        if (message.kind === 'fetch') {
          const { log, health } = this.#options
          const { clusterUuid, isFilling } = this.#replica!.records.current
          // A log that is being filled may start above live batches, which would pass for removed ones.
          if (isFilling) return link.close()
          return this.#await(answerFetch(link, message, { clusterUuid, storeId: log.storeId }, health))
        }
        if (message.kind === 'compacted') {
          this.#options.log.compaction?.handleClusterCompacted(message.compactedTo)
          return this.#await(this.#compactUpTo(message.tombstonesTo))
        }
        if (message.kind === 'synced') this.#scrubbedTo.set(id, message.scrubbedTo ?? 0)
        this.#input((replica, nowMs) => replica.handleMessage(id, message, nowMs))
      },
      handleProgress: () => this.#input((replica, nowMs) => replica.handleProgress(id, nowMs)),
      handleDrained: () => undefined,
      handleClosed: () => {
        this.#links.delete(id)
        this.#scrubbedTo.delete(id)
        this.#compaction.handleClosed(id)
        this.#input((replica, nowMs) => replica.handleLinkClosed(id, nowMs))
      },
    }
  }

  #fail(error: unknown): void {
    if (this.#isOver) return
    const reason = GomqError.from(error)
    this.#replica?.fail(reason)
    this.#isOver = true
    this.#options.handler.handleFailure(reason)
    this.#end().catch(() => undefined)
  }

  #newUuid(): string {
    const part = () => randomInteger(this.#options.random, 0, 0x1_0000_0000).toString(16).padStart(8, '0')
    return part() + part() + part() + part()
  }
}
