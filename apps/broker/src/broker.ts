// Import only types from `@gomq/cluster`: the cluster code is loaded on demand. Importing a value would bundle that
// code into this file's chunk, and the dynamic import would deadlock.

import type { ClusterStatus, Outage, Replication } from '@gomq/cluster'
import {
  type Commands,
  countSkipped,
  type Listing,
  type RetentionRules,
  retentionRulesOf,
  type StoredErasure,
  type Users,
} from '@gomq/engine'
import { GomqError, type Offset } from '@gomq/protocol'
import type { Log, ReadRequest, ReadResult } from '@gomq/storage'
import type { Archiver } from '@gomq/storage/archive'
import type { BrokerOptions } from './broker-options.js'
import type { BrokerState } from './broker-state.js'
import type { ClientHistory } from './clients/client-history.js'
import type { HistoryRecorder } from './clients/history-recorder.js'
import type { LocalPublisher } from './clients/local-publisher.js'
import type { LocalSubscriber, LocalSubscription, SubscriptionReader } from './clients/local-subscriber.js'
import { refuseClient } from './clients/refuse-client.js'
import type { Wire, WireHandler } from './clients/wire.js'
import { HostedLog } from './hosted-log.js'
import { LEAVING_TIMEOUT_MS } from './limits.js'
import type { DiskSpace } from './maintenance/disk-space.js'
import { OutageWatch } from './maintenance/outage-watch.js'
import type { PolicyDryRun } from './maintenance/policy-dry-run.js'
import type { ClientMeasures } from './measuring/client-measures.js'
import type { Histogram } from './measuring/histogram.js'
import { RefusalCounts } from './measuring/refusal-counts.js'
import { type Stats, statsOf } from './measuring/stats.js'
import { nativeProtocol } from './protocols/native/native-protocol.js'
import type { Protocol } from './protocols/protocol.js'
import type { LeaderRole } from './role/leader-role.js'
import type { Leader, Roles } from './role/roles.js'
import { atMost, monotonicMsOf } from './scheduler.js'

/** Interval at which {@link Broker.drain} checks the workers. */
const DRAIN_CHECK_INTERVAL_MS = 20

/** Life cycle of the broker from {@link Broker.open} to its end, whether it leads or not. */
type Phase = 'starting' | 'running' | 'stopping' | 'stopped' | 'failed'

/**
 * The broker. Sockets, files and clock are passed in, so that the program and the simulator run this same class. It
 * serves clients and tracks the life cycle of the process. `HostedLog` contains everything about its log, and `Roles`
 * everything that changes with leadership.
 *
 *     const broker = await Broker.open(options)     // recovers; clients may connect
 *     const handler = broker.accept(wire)           // for each client
 *     await broker.shutdown()
 */
export class Broker {
  readonly #options: BrokerOptions
  /** Counts while the broker has no engine. */
  readonly #refusals = new RefusalCounts()
  #phase: Phase = 'starting'
  readonly #hosted: HostedLog
  #outages: OutageWatch | undefined
  /** Settles the promise of {@link open}. Used only without a cluster. */
  #opening: { resolve(): void; reject(error: Error): void } | undefined

  private constructor(options: BrokerOptions) {
    this.#options = options
    this.#hosted = new HostedLog(options, {
      onServing: () => this.#opening?.resolve(),
      onFailure: (error) => this.#fail(error),
    })
  }

  /**
   * Opens the log and recovers the state. Without a cluster the broker begins a new epoch: when the promise settles,
   * the epoch's first record is on disk and clients may be accepted. In a cluster the broker joins: when the promise
   * settles, the other brokers can reach it, and {@link state} says what it does.
   *
   * @throws GomqError DATA_DIR_LOCKED, CORRUPT_LOG, UNSUPPORTED_FORMAT, STORAGE_FAILED; CONFIG_INVALID for the
   *   replication address
   */
  static async open(options: BrokerOptions): Promise<Broker> {
    const broker = new Broker(options)
    await broker.#open()
    return broker
  }

  get state(): BrokerState {
    if (this.#phase !== 'running') return this.#phase === 'starting' ? 'recovering' : this.#phase
    if (this.#roles.isServing) return 'serving'
    if (this.#roles.isSuspended) return 'suspended'
    return this.#roles.isFollowing ? 'following' : 'recovering'
  }

  get id(): string {
    return this.#options.brokerId
  }

  /** The broker that leads, if it is another one and known. */
  get leader(): Leader | undefined {
    return this.#roles.leader
  }

  /** The cluster as this broker knows it. Without a cluster it consists of this broker only. */
  get cluster(): ClusterStatus {
    return this.#replication.status
  }

  /**
   * Changes the number of brokers that keep the log.
   * @throws GomqError  the errors of {@link Replication.resize}
   */
  resizeCluster(replicas: number): Promise<void> {
    return this.#replication.resize(replicas)
  }

  /** Why publishes to this broker cannot be stored at the moment; undefined if they can. */
  get outage(): Outage | undefined {
    if (this.#phase === 'running') return this.cluster.outage
    return { publishes: 'refused', reason: `the broker is ${this.state} and takes no clients` }
  }

  /** Why this broker cannot write or read its log, and what to do; undefined if it can. */
  get logFault(): string | undefined {
    return this.#hosted.health.condition.fault
  }

  /**
   * Whether clients should stay away because of {@link logFault}. A leader with a damaged log that could not
   * hand over is still the best place for them.
   */
  get isUnfit(): boolean {
    const { fault, stalledMs } = this.#hosted.health.condition
    return stalledMs > 0 || (fault !== undefined && this.state !== 'serving')
  }

  /**
   * Whether this broker is still copying the log, and fewer than `replicas` brokers are in sync. Until it has caught
   * up, the loss of one more broker could stop publishes.
   */
  get isBehind(): boolean {
    const { brokers, replicas } = this.cluster
    const present = brokers.filter(({ role }) => role !== 'gone')
    const isCopying = present.some(({ id, isInSync }) => id === this.id && !isInSync)
    return isCopying && present.filter(({ isInSync }) => isInSync).length < replicas
  }

  /** The highest feature level of a log that this broker can read. */
  get featureLevelMax(): number {
    return this.#hosted.featureLevelMax
  }

  /** The feature level of the log, as far as the broker has read it; undefined while there is no state. */
  get featureLevel(): number | undefined {
    return statsOf(this.#roles).featureLevel
  }

  /** Whether answers to calls from before this broker began to lead may be forgotten. */
  get hasLostAnswers(): boolean {
    return this.#roles.committedState?.hasLostAnswers === true
  }

  /**
   * Whether the log was never opened before. Starts of the first release of GoMQ do not count, because that release did
   * not record them.
   */
  get isFirstStart(): boolean {
    return this.#log.runs.length < 2
  }

  get logStartOffset(): Offset {
    return this.#log.logStartOffset
  }

  /** End offset of the committed records, exclusive. */
  get highWatermark(): Offset {
    return this.#log.highWatermark
  }

  /** Current counts: connections, subscriptions, ... */
  get stats(): Readonly<Record<string, number>> {
    return {
      ...this.#hosted.stats,
      ...this.#options.machineStats?.(),
      isWriteOutage: Number(this.outage !== undefined),
    } satisfies Stats
  }

  /**
   * Metrics of the clients: traffic by protocol, refusals and lost connections by reason. Undefined if the broker does
   * not lead.
   */
  get clientMeasures(): ClientMeasures | undefined {
    return this.#roles.leaderRole?.driver.measures
  }

  /** Seconds that the disk takes to sync what was written to the log. */
  get syncSeconds(): Histogram {
    return this.#hosted.syncSeconds
  }

  /** Bytes of the log on this disk. */
  get logBytes(): number {
    return this.#log.bytes
  }

  /** Free space of the disk, and whether publishes are refused because it is too low. */
  get disk(): Pick<DiskSpace, 'diskFullError' | 'isFull'> {
    return this.#hosted.disk
  }

  /**
   * The client inside the broker that publishes for HTTP requests. If this broker does not lead, or is not sure that it
   * leads, the getter throws at once and does not wait.
   * @throws GomqError NOT_LEADER  another broker leads
   * @throws GomqError NO_LEADER   no broker leads, or this one must first ask etcd whether it still leads
   */
  get localPublisher(): LocalPublisher {
    const localPublisher = this.#roles.leaderRole?.localPublisher
    if (localPublisher === undefined || this.#roles.isSuspended) throw this.#roles.refusal()
    return localPublisher
  }

  /**
   * Lists of topics, sessions and clients, to show to operators.
   * @throws GomqError NOT_LEADER, NO_LEADER  the broker does not lead
   */
  get listing(): Listing {
    return this.#leaderRole().driver.engine.listing
  }

  /** @internal */
  get clientHistory(): ClientHistory {
    return this.#leaderRole().driver.recorder.history
  }

  /** The refusals in the broker's current role. @internal */
  get refusals(): RefusalCounts {
    return this.clientMeasures?.refusalCounts ?? this.#refusals
  }

  /** Undefined unless this broker leads. @internal */
  get historyRecorder(): HistoryRecorder | undefined {
    return this.#roles.leaderRole?.driver.recorder
  }

  /** The users, as far as this broker has read the log; undefined while it has no state. */
  get users(): Users | undefined {
    return this.#roles.users
  }

  /** Returns `offset`, unless it is in a range that a restored log has skipped. Then returns the end of that range. */
  passSkipped(offset: number): number {
    return this.#log.skippedOffsets.find(({ from, to }) => from <= offset && offset < to)?.to ?? offset
  }

  /** The same for the end of a range that is read backwards. */
  passSkippedBackwards(end: number): number {
    return this.#log.skippedOffsets.find(({ from, to }) => from < end && end <= to)?.from ?? end
  }

  /** Number of committed offsets in the log, without the skipped ones. */
  get usedOffsets(): number {
    const { logStartOffset: from, highWatermark: to } = this
    return to - from - countSkipped(this.#log.skippedOffsets, from, to)
  }

  /** The memory of the process; undefined: there is no limit. */
  get memoryBytes(): number | undefined {
    return this.#options.memoryBytes
  }

  /** Finds the names of topics in old parts of the log, for {@link knownTopics}; see `Log.learnTopics`. */
  learnTopics(...request: Parameters<Log['learnTopics']>): Promise<void> {
    return this.#log.learnTopics(...request)
  }

  /** What the index knows about the batches of one segment; see `Log.indexAt`. */
  indexAt(offset: Offset): ReturnType<Log['indexAt']> {
    return this.#log.indexAt(offset)
  }

  /** Names of topics in the log, possibly with duplicates. Reads the log's indexes during the iteration. */
  knownTopics(): Iterable<string> {
    return this.#log.knownTopics()
  }

  /**
   * Subscribes with a client inside the broker. `reader` gets the events, some of them before this method returns.
   * @param user  the user whose permissions apply; undefined: no particular user
   * @throws GomqError NOT_LEADER, NO_LEADER  the broker does not lead
   */
  openLocalSubscriber(
    name: string,
    subscription: LocalSubscription,
    reader: SubscriptionReader,
    user?: string,
  ): LocalSubscriber {
    return this.#leaderRole().driver.openLocalSubscriber(name, subscription, reader, user)
  }

  nowMs(): number {
    return this.#options.scheduler.nowMs()
  }

  /**
   * Must be called when the ports are open. Starts the period in which members of consumer groups may reconnect after a
   * restart.
   */
  handleListening(): void {
    const driver = this.#roles.leaderRole?.driver
    driver?.step(() => driver.engine.handleListening(this.nowMs()))
  }

  /**
   * Accepts a new client, and returns the handler for the wire's events. If the broker is not serving, it refuses the
   * client and names the leader.
   */
  accept(wire: Wire, protocol: Protocol = nativeProtocol()): WireHandler {
    if (this.state === 'serving') return this.#leaderRole().driver.accept(wire, protocol)
    return refuseClient(wire, protocol, this.#refusal(), this.#roles.leaderAddress)
  }

  /**
   * Publishes a status message of the broker to a topic below `$SYS/`, if it leads. The message is not stored in the
   * log.
   * @param isRetained  whether clients that subscribe later get it, too
   */
  publishStatus(topic: string, text: string, isRetained: boolean = false): void {
    if (this.state === 'serving') this.#leaderRole().driver.publishStatus(topic, text, isRetained)
  }

  /**
   * Runs a command at the leader. Settles with its result when it has committed.
   *
   *     await broker.command(({ policies }, nowMs) => policies.put(policy, nowMs))
   *
   * @param run  called once, in a step of the engine; it must not wait
   * @throws GomqError  the error of the command; SHUTTING_DOWN, NOT_LEADER or NO_LEADER if the broker does not serve,
   *   or stops serving meanwhile. If it stops meanwhile, the command may have been carried out
   */
  async command<T>(run: (commands: Commands, nowMs: number) => T): Promise<T> {
    return await this.#serving().command(run)
  }

  /** Settles as `answer` does, or fails like {@link command} if the broker stops serving first. */
  whileServing<T>(answer: Promise<T>): Promise<T> {
    return this.#roles.leaderRole?.whileLeading(answer) ?? answer
  }

  /**
   * The rules by which the cleaner finds messages to remove.
   * @throws GomqError NOT_LEADER, NO_LEADER  the broker has no state at the moment
   */
  retentionRules(): RetentionRules {
    const { committedState } = this.#roles
    if (committedState === undefined) throw this.#roles.refusal()
    return retentionRulesOf(committedState)
  }

  /** Computes what a policy would remove; undefined if this broker never removes anything. */
  get policyDryRun(): PolicyDryRun | undefined {
    return this.#hosted.cleaning?.dryRun
  }

  /** Whether the log's indexes in memory contain a batch of the topic at or after `offset`. */
  knowsTopicFrom(topic: string, offset: Offset): boolean {
    return this.#log.knowsTopicFrom(topic, offset)
  }

  /** Counts committed records; see `Log.countFrom`. */
  countFrom(...request: Parameters<Log['countFrom']>): ReturnType<Log['countFrom']> {
    return this.#log.countFrom(...request)
  }

  /** Lower bound of the append times from `offset` on; see `Log.timeBefore`. */
  timeBefore(offset: Offset): number {
    return this.#log.timeBefore(offset)
  }

  /** Offset of the first batch that was appended at or after a time; see `Log.offsetForTime`. */
  offsetForTime(timeMs: number): Promise<Offset> {
    return this.#log.offsetForTime(timeMs)
  }

  /** Reads committed batches, without erased messages; see `Log.read`. */
  async read(request: ReadRequest): Promise<ReadResult> {
    const before = this.#roles.committedState
    const result = await this.#log.read(request)
    return (this.#roles.committedState ?? before)?.erasures.hiddenIn(result, this.#options) ?? result
  }

  /** The erasures that are under way, and the last ones that have ended. */
  get storedErasures(): readonly StoredErasure[] {
    return this.#roles.committedState?.erasureTasks.all ?? []
  }

  /** Whether the message at this offset was erased. */
  isErased(offset: number): boolean {
    return this.#roles.committedState?.erasures.has(offset) === true
  }

  /**
   * Asks all brokers to get the removed messages out of their files now. Settles when the request has committed.
   * @throws GomqError  the errors of {@link command}; UNSUPPORTED_FEATURE
   */
  async scrub(): Promise<void> {
    await this.command(({ erasing }, nowMs) => erasing.scrub(nowMs))
    this.#hosted.cleaning?.handleApplied()
    this.#hosted.archiver?.purge()
  }

  /** The last request for a scrub, and the last that this broker has carried out; offsets, or 0 for none. */
  get scrubs(): { readonly requestAt: number; readonly scrubbedTo: number } {
    const requestAt = this.#roles.committedState?.erasures.scrubAt ?? 0
    return { requestAt, scrubbedTo: this.#hosted.cleaning?.scrubs.scrubbedTo ?? 0 }
  }

  /** Undefined if the log is not archived. */
  get archive(): Pick<Archiver, 'progress' | 'search' | 'foreignLogs' | 'purgeNow'> | undefined {
    return this.#hosted.archiver
  }

  /** The log for the operator. */
  get brokerLog(): BrokerOptions['log'] {
    return this.#options.log
  }

  /**
   * Dispatches no more work, and waits up to `timeoutMs` for workers that are closing, or soon begin to. Call
   * {@link shutdown} next. Does nothing in a cluster, where the next leader takes the workers' outcomes.
   */
  async drain(timeoutMs: number): Promise<void> {
    const { scheduler, cluster, log } = this.#options
    if (cluster !== undefined) return
    const startedMs = monotonicMsOf(scheduler)
    while (this.state === 'serving') {
      const waitedMs = monotonicMsOf(scheduler) - startedMs
      if (!this.#leaderRole().driver.engine.drain(waitedMs, this.nowMs())) return
      if (waitedMs >= timeoutMs)
        return log.warn(
          { timeoutMs },
          'workers have not finished in time, so their jobs may run again; stop them first',
        )
      await new Promise<void>((resolve) => scheduler.schedule(DRAIN_CHECK_INTERVAL_MS, resolve))
    }
  }

  /**
   * Shuts down gracefully: stops reading from clients, waits until everything they sent is committed and acknowledged,
   * disconnects them, hands leadership over, waits until the wires have closed, and closes the log. New clients are
   * refused. Calling it again, or after a failure, does nothing.
   *
   * @throws GomqError DISK_FULL  the disk was full and stayed so for 2 s. Messages that were not acknowledged are not
   *   stored, and the broker has failed.
   */
  async shutdown(): Promise<void> {
    if (this.#phase !== 'running') return
    this.#phase = 'stopping'
    this.#outages?.stop()
    await this.#hosted.close()
    this.#phase = 'stopped'
  }

  /**
   * Ends at once, like a crash of the process: clients are not notified, nothing more is acknowledged, and the
   * directory is unlocked.
   */
  async crash(): Promise<void> {
    if (this.#phase !== 'running') return
    this.#phase = 'failed'
    this.#outages?.stop()
    await this.#hosted.crash()
  }

  async #open(): Promise<void> {
    const { scheduler, log: brokerLog, cluster } = this.#options
    await this.#hosted.open()
    if (cluster === undefined) await this.#started()
    await this.#hosted.startMaintenance()
    this.#phase = 'running'
    this.#outages = new OutageWatch({ scheduler, brokerLog, outage: () => this.outage })
    this.#outages.start()
    if (cluster !== undefined) await this.#replication.start().catch((error) => this.#failStart(error))
  }

  async #failStart(error: unknown): Promise<never> {
    await this.crash()
    throw error
  }

  /** Starts to lead without a cluster, and waits until the broker serves. */
  #started(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#opening = { resolve, reject }
      this.#replication.start().catch(reject)
    })
  }

  get #log(): Log {
    return this.#hosted.log
  }

  get #roles(): Roles {
    return this.#hosted.roles
  }

  get #replication(): Replication {
    return this.#hosted.replication
  }

  #leaderRole(): LeaderRole {
    const { leaderRole } = this.#roles
    if (leaderRole === undefined || this.#phase === 'starting') throw this.#roles.refusal()
    return leaderRole
  }

  #serving(): LeaderRole {
    if (this.state !== 'serving') throw this.#refusal()
    return this.#leaderRole()
  }

  /** The error for clients and commands while the broker does not serve. */
  #refusal(): GomqError {
    if (this.#phase === 'running') return this.#roles.refusal()
    return new GomqError('SHUTTING_DOWN', `the broker is ${this.state}; connect again later`)
  }

  #fail(error: Error): void {
    if (this.#phase === 'failed') return
    this.#phase = 'failed'
    this.#outages?.stop()
    const code = error instanceof GomqError ? error.code : 'INTERNAL'
    this.#hosted.fail(new GomqError(code, 'the broker has failed and stops; its log says why'), error)
    this.#opening?.reject(error)
    const notify = (): void => this.#options.onFailure(error)
    if (this.#options.cluster === undefined || this.#replication === undefined) notify()
    else void atMost(this.#options.scheduler, LEAVING_TIMEOUT_MS, this.#replication.stop()).then(notify)
  }
}

/** Recent disconnects and refusals. @throws GomqError NOT_LEADER, NO_LEADER  the broker does not lead */
export function clientHistoryOf(broker: Broker): ClientHistory {
  return broker.clientHistory
}

/** Adds a connection that the engine never saw to the metrics, and to the history that only a leader keeps. */
export function recordRefusal(
  broker: Broker,
  remote: string,
  { code, message }: Pick<GomqError, 'code' | 'message'>,
  protocol: string,
): void {
  broker.historyRecorder?.handleTurnedAway(protocol, remote, code, message)
  broker.refusals.add(code)
}

/** The refusals in the broker's current role, by error code. */
export function refusalsOf(broker: Broker): ReadonlyMap<string, number> {
  return broker.refusals
}
