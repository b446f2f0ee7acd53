import type { Commands, CommittedState, DiskCredit } from '@gomq/engine'
import { tableLimitsOf } from '@gomq/engine'
import { type Epoch, GomqError, type LogRun, type Offset, type ReadableLevel } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { BrokerOptions } from '../broker-options.js'
import { EngineDriver, type EngineDriverOptions } from '../clients/engine-driver.js'
import type { LeaderAddress } from '../clients/leader-address.js'
import type { LocalPublisher } from '../clients/local-publisher.js'
import type { SnapshotState } from '../maintenance/snapshot-writer.js'
import { memoryPlan } from '../memory-plan.js'
import type { Scheduler, Timer } from '../scheduler.js'
import { SyncWaiters } from './sync-waiters.js'

/** Interval at which the publisher inside the broker shows the engine that it is alive. */
const LOCAL_PING_INTERVAL_MS = 60_000

/** Options and dependencies of a leader role. */
export interface LeaderRoleOptions extends EngineDriverOptions {
  readonly engine: EngineDriverOptions['engine'] & { readonly state: CommittedState }
  readonly log: Log
  readonly scheduler: Scheduler
}

/**
 * Everything that a broker has only while it leads in one epoch: the engine and its clients. It cannot be used again
 * after its end.
 */
export class LeaderRole implements SnapshotState {
  readonly driver: EngineDriver
  readonly #log: Log
  readonly #scheduler: Scheduler
  readonly #state: CommittedState
  readonly #waiters = new SyncWaiters()
  #committedOffset = 0
  #localPublisher: LocalPublisher | undefined
  #pingTimer: Timer | undefined
  #end: Error | undefined
  /** For each command that has not run or not answered yet, the function that rejects its promise. */
  readonly #commands = new Set<(error: Error) => void>()

  constructor(options: LeaderRoleOptions) {
    this.driver = new EngineDriver(options)
    this.#log = options.log
    this.#scheduler = options.scheduler
    this.#state = options.engine.state
    this.#committedOffset = options.log.highWatermark
  }

  /** Whether clients are accepted. If true, the log has committed up to and including the epoch's first records. */
  get isServing(): boolean {
    return this.#localPublisher !== undefined && this.#end === undefined
  }

  /** The publisher inside the broker, for HTTP; undefined until the broker serves. */
  get localPublisher(): LocalPublisher | undefined {
    return this.#localPublisher
  }

  get appliedOffset(): Offset {
    return this.driver.engine.highWatermark
  }

  snapshotEntries(): Iterable<Uint8Array> {
    return this.driver.engine.snapshotEntries()
  }

  /** Undefined while the state contains records that may not have committed. */
  get committedState(): CommittedState | undefined {
    return this.driver.engine.isLeading ? this.#state : undefined
  }

  /**
   * Writes the first records of the epoch. Settles when they have committed; then clients can be accepted.
   * @throws GomqError  the role has ended first
   */
  begin(): Promise<void> {
    return this.#append(() => this.driver.engine.start(this.#scheduler.nowMs()))
  }

  /** Opens the publisher inside the broker. Clients are accepted from now on. */
  openLocalPublisher(): void {
    if (this.#end !== undefined) return
    this.#localPublisher = this.driver.openLocalPublisher('http')
    this.#pingLocalPublisher()
  }

  handleCommitted(highWatermark: Offset): void {
    this.driver.handleCommitted(highWatermark)
    this.driver.step(() => {
      this.#committedOffset = highWatermark
      this.#waiters.handleSynced(highWatermark)
    })
  }

  /** See `Engine.handleDiskSpace`. */
  handleDiskSpace(diskFullError: GomqError | undefined, spareBytes: number, credit?: DiskCredit): void {
    this.driver.step(() => this.driver.engine.handleDiskSpace(diskFullError, spareBytes, credit))
  }

  /** See `Engine.handleLogStart`. */
  handleLogStart(offset: Offset): void {
    this.driver.step(() => this.driver.engine.handleLogStart(offset))
  }

  /**
   * Runs a command in the engine. Settles with its result when everything that it has appended has committed.
   * @throws GomqError  the engine has refused the command, or the role has ended first
   */
  command<T>(run: (commands: Commands, nowMs: number) => T): Promise<T> {
    return this.#append(() => {
      const nowMs = this.#scheduler.nowMs()
      return this.driver.engine.command(nowMs, (commands) => run(commands, nowMs))
    })
  }

  /**
   * Settles as `answer` does. The engine drops the callbacks of commands that wait when the role ends.
   * @throws GomqError  the role has ended first
   */
  whileLeading<T>(answer: Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#commands.add(reject)
      void answer.then(resolve, reject).finally(() => this.#commands.delete(reject))
    })
  }

  /**
   * Settles when everything below `offset` has committed.
   * @throws GomqError  the role has ended first
   */
  async committed(offset: Offset): Promise<void> {
    if (this.#end !== undefined) throw this.#end
    if (this.#committedOffset < offset) await this.#waiters.wait(offset)
  }

  /** Makes the publisher inside the broker refuse new messages. Messages already in the engine are still answered. */
  stopTaking(): void {
    this.#localPublisher?.stopTaking()
  }

  /** Closes the publisher inside the broker. Acknowledgements for clients still go out. */
  closeLocalPublisher(): void {
    this.#pingTimer?.cancel()
    this.#localPublisher?.close()
  }

  /**
   * Ends the role: disconnects every client, and acknowledges nothing that has not committed. Calling it again does
   * nothing.
   * @param refusal    the error for the clients
   * @param leader  addresses of the broker that leads
   * @param error   the error for callers inside the broker that wait for a command or a commit
   */
  end(refusal: GomqError, leader: LeaderAddress | null, error: Error = refusal): void {
    if (this.#end !== undefined) return
    this.#finish(error)
    this.driver.abandon(refusal.code, refusal.message, leader)
  }

  /** Ends the role without notifying the clients, as if the process had died. */
  crash(error: Error): void {
    if (this.#end !== undefined) return
    this.#finish(error)
    this.driver.stop()
    this.#localPublisher?.close()
  }

  #finish(error: Error): void {
    this.#end = error
    this.#pingTimer?.cancel()
    this.#waiters.fail(error)
    for (const reject of this.#commands) reject(error)
    this.#commands.clear()
  }

  /** Runs something that makes the engine append records, and waits until these have committed. */
  async #append<T>(run: () => T): Promise<T> {
    if (this.#end !== undefined) throw this.#end
    const { answer, endOffset } = await new Promise<{ answer: T; endOffset: Offset }>((resolve, reject) => {
      this.#commands.add(reject)
      this.driver.step(() => {
        this.#commands.delete(reject)
        try {
          resolve({ answer: run(), endOffset: this.#log.logEndOffset })
        } catch (error) {
          // The engine has refused the command, which is not a bug.
          if (!(error instanceof GomqError)) throw error
          reject(error)
        }
      })
    })
    await this.committed(endOffset)
    return answer
  }

  #pingLocalPublisher(): void {
    this.#pingTimer = this.#scheduler.schedule(LOCAL_PING_INTERVAL_MS, () => {
      this.#localPublisher?.ping()
      this.#pingLocalPublisher()
    })
  }
}

/** Creates the leader role of an epoch, with a state that contains the whole log. */
export function makeLeaderRole(
  options: BrokerOptions,
  log: Log,
  epoch: Epoch,
  state: CommittedState,
  events: Pick<LeaderRoleOptions, 'onAppended' | 'disk' | 'mayAcknowledge' | 'onFailure' | 'whenReadable'> & {
    readableLevel(): ReadableLevel
  },
  logRuns: readonly LogRun[],
): LeaderRole {
  const { brokerId, brokerVersion, crc32, inflate, random, messageBytesMax, jobOutputBytesMax, authorizer } = options
  const { scheduler, log: brokerLog, unsyncedBytesMax, cluster, authentication, countedTopics } = options
  const { subscriptionsPerClientMax } = options
  const memory = memoryPlan(options.memoryBytes)
  const tables = {
    ...tableLimitsOf(options),
    budgetBytes: memory.budgetBytes,
    tenantsBufferBytesMax: memory.tenantsBufferBytesMax,
    groupsBufferBytesMax: memory.groupsBufferBytesMax,
  }
  const { logStartOffset, logEndOffset, skippedOffsets, lastAppendTimeMs } = log
  // A scrub may have removed the newest batches here. A follower that still has them accepts no earlier time.
  const isEndCleaned = cluster !== undefined && logEndOffset > 0 && log.snapshotNeededFrom >= logEndOffset
  const engine: LeaderRoleOptions['engine'] = {
    brokerId,
    brokerVersion,
    epoch,
    crc32,
    ...(inflate !== undefined && { inflate }),
    random,
    nextRun: options.nextRun,
    readCron: options.readCron,
    // In a cluster, a worker survives the end of its broker's leadership.
    isLocalMember: cluster === undefined ? options.isLocalMember : undefined,
    isClockMoved: scheduler.isMoved,
    limits: { messageBytesMax, jobOutputBytesMax, subscriptionsPerClientMax, ...tables, ...options.groupLimits },
    durability: cluster === undefined ? 'synced' : 'replicated',
    logStartOffset,
    logEndOffset,
    skippedOffsets,
    lastAppendTimeMs,
    ...(isEndCleaned && { appendTimeMsMin: scheduler.nowMs() }),
    logRuns,
    state,
    readableLevel: () => events.readableLevel(),
    ...(authorizer !== undefined && { authorizer }),
  }
  return new LeaderRole({
    ...events,
    engine,
    log,
    scheduler,
    brokerLog,
    authentication,
    unsyncedBytesMax,
    memory,
    countedTopics,
  })
}
