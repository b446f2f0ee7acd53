import type { BrokerAddresses, ReplicationHandler } from '@gomq/cluster'
import type { CommittedState, Users } from '@gomq/engine'
import { type Epoch, GomqError, invariant, type Offset } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import { type LeaderAddress, leaderAddressOf } from '../clients/leader-address.js'
import type { SnapshotState, SnapshotWriter } from '../maintenance/snapshot-writer.js'
import { FollowerRole } from './follower-role.js'
import type { LeaderRole } from './leader-role.js'
import { SyncWaiters } from './sync-waiters.js'

/** The broker that leads, as far as this one knows. */
export interface Leader {
  readonly id: string
  readonly addresses: BrokerAddresses
  readonly epoch: Epoch
}

/** Result of loading a state. */
export interface LoadedState {
  readonly appliedOffset: Offset
  /** The state is consistent once the log is applied up to this offset. */
  readonly wholeFrom: Offset
}

/** Options and dependencies of the roles. */
export interface RolesOptions {
  readonly log: Log
  /** Reads the batches to replay; the log itself by default. */
  readonly reader?: Pick<Log, 'read'>
  readonly snapshots: SnapshotWriter
  /** Whether the log was emptied to be copied from the leader. There is no state until the snapshot arrives. */
  readonly isFilling: boolean
  /** Undefined until this broker has joined a cluster. */
  clusterId(): string | undefined
  /** Creates an empty state. */
  makeState(): CommittedState
  /** Fills an empty state from the newest snapshot and the log. */
  recover(state: CommittedState): Promise<LoadedState>
  /** Fills an empty state from a snapshot that the leader sent. The log after it may not have arrived yet. */
  loadInstalled(state: CommittedState): Promise<LoadedState>
  /** Creates the leader role of an epoch, with a state that contains the whole log. */
  makeLeaderRole(epoch: Epoch, state: CommittedState): LeaderRole
  /** Called when the first records of the epoch have committed. */
  onServing(leaderRole: LeaderRole): void
  /** Called with the numbers of bytes and batches that were replayed. */
  onFolded(bytes: number, batches: number): void
  onFailure(error: Error): void
}

/**
 * Switches a broker between its roles as the replication says: a follower that replays committed records, or the leader
 * of an epoch. Only the log is kept from one role to the next.
 *
 *     follower role --handleLeading--> replays the rest of the log --> leader role --first records committed--> serves
 *         ^                                                        |
 *         +---- new state, from snapshot and log <--handleFollowing-+
 */
export class Roles implements ReplicationHandler {
  readonly #options: RolesOptions
  readonly #syncWaiters = new SyncWaiters()
  #followerRole: FollowerRole | undefined
  #leaderRole: LeaderRole | undefined
  /** Set while this broker prepares to lead. The state then contains records that may not have committed. */
  #promotion: { isOver: boolean } | undefined
  #leader: Leader | undefined
  /** Whether the log was emptied, so that there is no state until a snapshot arrives. */
  #isFilling: boolean
  #isWithoutLease = false
  #isStopping = false
  #leaderships = 0

  constructor(options: RolesOptions) {
    this.#options = options
    this.#isFilling = options.isFilling
    this.#follow(options.isFilling ? awaitSnapshot : (state) => options.recover(state))
  }

  /** The leader role, if this broker leads, even if it does not serve yet. */
  get leaderRole(): LeaderRole | undefined {
    return this.#leaderRole
  }

  /** The broker that leads, if it is another one and known. */
  get leader(): Leader | undefined {
    return this.#leader
  }

  /** Whether clients are accepted now. */
  get isServing(): boolean {
    return this.#leaderRole?.isServing === true && !this.#isWithoutLease
  }

  get isSuspended(): boolean {
    return this.#isWithoutLease
  }

  /** Whether this broker follows and has loaded the committed state. */
  get isFollowing(): boolean {
    return this.#followerRole?.isLoaded === true && this.#promotion === undefined
  }

  /** How many times this broker has started to lead. */
  get leaderships(): number {
    return this.#leaderships
  }

  /** Counts of the engine or, if this broker does not lead, of the state. */
  get stats(): Readonly<Record<string, number>> {
    const driver = this.#leaderRole?.driver
    if (driver !== undefined) return { ...driver.engine.stats, ...driver.measures.stats }
    return this.#followerRole?.state.stats ?? {}
  }

  /** The users, as far as the log was read; undefined while there is no state. */
  get users(): Users | undefined {
    if (this.#leaderRole !== undefined) return this.#leaderRole.driver.engine.users
    return this.#followerRole?.isLoaded ? this.#followerRole.state.users : undefined
  }

  /**
   * The first offset that is not yet applied to the state. Control records from there on are still needed. While the
   * state is loading it is the begin offset of the newest snapshot, or 0 if the log was emptied.
   */
  get appliedOffset(): Offset {
    if (this.#leaderRole !== undefined) return this.#leaderRole.appliedOffset
    if (this.#followerRole?.isLoaded) return this.#followerRole.appliedOffset
    if (this.#isFilling) return 0 as Offset
    return this.#options.snapshots.newestBeginOffset
  }

  /** The state for a snapshot; undefined if none can be written now. */
  snapshotState(): SnapshotState | undefined {
    if (this.#leaderRole !== undefined) return this.#leaderRole.driver.engine.isLeading ? this.#leaderRole : undefined
    return this.#promotion === undefined && this.#followerRole?.isWhole ? this.#followerRole : undefined
  }

  /** The committed state; undefined while it is incomplete, or contains records that may not have committed. */
  get committedState(): CommittedState | undefined {
    if (this.#leaderRole !== undefined) return this.#leaderRole.committedState
    return this.#promotion === undefined && this.#followerRole?.isWhole ? this.#followerRole.state : undefined
  }

  /**
   * The entries of the state at the log end. They include records that may not have committed, because an operator has
   * decided to keep them. Only called during a recovery of the cluster, before this broker leads or follows.
   */
  async wholeState(): Promise<Iterable<Uint8Array>> {
    const followerRole = this.#followerRole
    invariant(followerRole !== undefined, 'a broker that leads has committed what it has')
    await followerRole.foldTo(this.#options.log.logEndOffset)
    return followerRole.snapshotEntries()
  }

  /** Why no client is accepted now. */
  refusal(): GomqError {
    if (this.#isWithoutLease)
      return new GomqError(
        'NO_LEADER',
        'the broker that leads cannot reach etcd, which may have elected another leader; try again in a moment',
      )
    // A broker may be elected all the same: it takes no clients until a majority follows it.
    if (this.#leader === undefined)
      return new GomqError('NO_LEADER', 'no leader takes clients at the moment; connect again in a moment')
    const { outside, inside } = this.leaderAddress!
    const places = inside === outside ? outside : `${outside}, or at ${inside} from the brokers' own network`
    return new GomqError('NOT_LEADER', `broker ${this.#leader.id} leads; connect to it at ${places}`)
  }

  /** Addresses of the broker that leads, to send with {@link refusal}; null if it is not known. */
  get leaderAddress(): LeaderAddress | null {
    if (this.#leader === undefined) return null
    return { ...leaderAddressOf(this.#leader.addresses), clusterId: this.#options.clusterId() }
  }

  /**
   * Settles when the state is loaded, or at once if the log was emptied and waits for a snapshot.
   * @throws GomqError  the errors of `loadSnapshot` and `Log.read`
   */
  async loaded(): Promise<void> {
    if (!this.#isFilling) await this.#followerRole?.loaded
  }

  /** Settles when a follower has applied what has committed so far. */
  async applied(): Promise<void> {
    await this.#followerRole?.folded
  }

  handleLeading(epoch: Epoch): void {
    const followerRole = this.#followerRole
    if (this.#isStopping || followerRole === undefined) return
    this.#leader = undefined
    this.#isWithoutLease = false
    this.#leaderships++
    this.#options.snapshots.abandon()
    const promotion = { isOver: false }
    this.#promotion = promotion
    this.#lead(epoch, followerRole, promotion).catch((error: Error) => this.#options.onFailure(error))
  }

  handleFollowing(leader: Leader | undefined): void {
    this.#leader = leader
    this.#isWithoutLease = false
    if (this.#leaderRole === undefined && this.#promotion === undefined) return
    const leaderRole = this.#leaderRole
    if (!this.#isStopping) this.#leaderRole = undefined
    leaderRole?.end(this.refusal(), this.leaderAddress)
    if (!this.#isStopping) this.#begin((state) => this.#options.recover(state))
  }

  handleTruncated(to: Offset): void {
    const { log } = this.#options
    const followerRole = this.#followerRole
    if (followerRole === undefined) return
    if (log.logStartOffset === to && log.logEndOffset === to) {
      // The log was emptied. The state is still valid if the log was applied exactly up to `to`.
      if (followerRole.isLoaded && followerRole.appliedOffset === to) return
      this.#isFilling = to > 0
      this.#begin(to === 0 ? startEmpty : awaitSnapshot)
    } else if (followerRole.isLoaded && followerRole.appliedOffset > to)
      this.#begin((state) => this.#options.recover(state))
  }

  handleSnapshotInstalled(): void {
    this.#isFilling = false
    if (!this.#isStopping) this.#begin((state) => this.#options.loadInstalled(state))
  }

  handleCommitted(highWatermark: Offset): void {
    if (this.#leaderRole !== undefined) this.#leaderRole.handleCommitted(highWatermark)
    else this.#followerRole?.handleCommitted(highWatermark)
  }

  handleSuspended(isSuspended: boolean): void {
    this.#isWithoutLease = isSuspended
    this.#leaderRole?.driver.handleSuspended(isSuspended)
  }

  handleFailure(error: Error): void {
    this.#options.onFailure(error)
  }

  /** Called when the log is on disk up to this offset. */
  handleSynced(syncedOffset: Offset): void {
    this.#syncWaiters.handleSynced(syncedOffset)
  }

  /** Called when the broker stops. No new role begins after this. */
  stop(): void {
    this.#isStopping = true
    this.#cancelPromotion()
  }

  /** Ends the current role, because the log was closed or is about to be. */
  end(): void {
    this.stop()
    this.#followerRole?.stop()
    this.#syncWaiters.fail(new GomqError('CLOSED', 'the broker has stopped'))
  }

  async #lead(epoch: Epoch, followerRole: FollowerRole, promotion: { isOver: boolean }): Promise<void> {
    const { log, makeLeaderRole, onServing } = this.#options
    try {
      const end = log.logEndOffset
      if (log.syncedOffset < end) await this.#syncWaiters.wait(end)
      await followerRole.foldTo(end)
      if (promotion.isOver) return
      this.#promotion = undefined
      followerRole.stop()
      this.#followerRole = undefined
      const leaderRole = makeLeaderRole(epoch, followerRole.state)
      this.#leaderRole = leaderRole
      if (this.#isWithoutLease) leaderRole.driver.handleSuspended(true)
      await leaderRole.begin()
      if (this.#leaderRole === leaderRole && !this.#isStopping) onServing(leaderRole)
    } catch (error) {
      // The leader role, or the preparation for it, has ended early.
      if (promotion.isOver || isEndOfLeading(error) || this.#isStopping) return
      throw error
    }
  }

  #begin(load: (state: CommittedState) => Promise<LoadedState>): void {
    this.#cancelPromotion()
    this.#followerRole?.stop()
    this.#options.snapshots.abandon()
    this.#follow(load)
  }

  #follow(load: (state: CommittedState) => Promise<LoadedState>): void {
    const { log, reader = log, makeState, onFolded, onFailure } = this.#options
    this.#followerRole = new FollowerRole({ log: reader, state: makeState(), load, onFolded, onFailure })
    this.#followerRole.handleCommitted(log.highWatermark)
  }

  #cancelPromotion(): void {
    if (this.#promotion !== undefined) this.#promotion.isOver = true
    this.#promotion = undefined
  }
}

async function startEmpty(): Promise<LoadedState> {
  return { appliedOffset: 0 as Offset, wholeFrom: 0 as Offset }
}

function awaitSnapshot(): Promise<LoadedState> {
  return new Promise(() => undefined)
}

function isEndOfLeading(error: unknown): boolean {
  return error instanceof GomqError && (error.code === 'NOT_LEADER' || error.code === 'NO_LEADER')
}
