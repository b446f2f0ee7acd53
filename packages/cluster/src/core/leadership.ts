import { type Epoch, invariant, type Offset } from '@gomq/protocol'
import type { ClusterView, LeaderKey, Replica } from '../cluster-view.js'
import { HANDOVER_AFTER_MS, LEASE_MARGIN_MS, TICK_MS } from '../limits.js'
import type { Outage, ReplicaMessage } from '../messages.js'
import type { LogPiece } from '../replica-log.js'
import { type Compaction, combined, compactionOf } from './compaction.js'
import {
  type DiskReport,
  hasBetterSuccessor,
  holdsUpCommits,
  isExhausted,
  majorityOf,
  type OwnCondition,
} from './disk-condition.js'
import { FollowerProgress } from './follower-progress.js'
import { copiesMin, InSyncSet } from './in-sync-set.js'
import { LagMarks } from './lag-marks.js'
import type { LastLeader } from './last-leader.js'
import type { LeaderLease } from './lease.js'
import type { LogView } from './log-view.js'
import { absentMembersOf, isTaken } from './members.js'
import { isTooOld } from './old-brokers.js'
import type { OwnDisk } from './own-disk.js'
import type { Emit, LinkId } from './ready.js'
import { includesReplica, isSameReplica } from './same-replica.js'

/** The parts of the replica that a leadership uses. */
export interface LeadershipContext {
  readonly self: Replica
  readonly log: LogView
  readonly lease: LeaderLease
  readonly disk: OwnDisk
  readonly lagMs: number
  /** The leader that this replica followed before. */
  readonly lastLeader: LastLeader
  readonly emit: Emit
  takeNumber(): number
  /** Called if this log lacks committed records: the broker was elected with an older copy of its data directory. */
  handleBehind(reason: string): void
}

/**
 * The work of a leader from its election to the end of its leadership. It copies its log to the followers, maintains
 * the in-sync set, and commits.
 */
export class Leadership {
  readonly epoch: Epoch
  /** Revision at which this broker was elected (R7). */
  readonly leaderRevision: number
  readonly inSync: InSyncSet
  readonly #context: LeadershipContext
  readonly #clusterUuid: string
  #replicas: number
  /**
   * End of the log at the election. Records of earlier leaders below it may have been acknowledged, even if they are
   * above this broker's high watermark (R11, R14).
   */
  readonly #electedEnd: Offset
  readonly #electedMs: number
  readonly #marks: LagMarks
  readonly #followers: Map<string, FollowerProgress> = new Map()
  #registered: readonly Replica[] = []
  #lastTickMs: number
  #awakeAtMs: number
  /** When this leader last had no better successor (R28). */
  #bestAtMs: number
  #resigning: 'no' | 'waiting' | 'asked' = 'no'
  /**
   * Set if a follower in sync has committed records that this log lacks. Then nothing commits, and no copy leaves the
   * in-sync set (R24).
   */
  #isUnfit = false
  /** Followers, which may be away now, are known or assumed to have removed tombstones below this offset (R21). */
  #tombstonesTo = 0

  constructor(context: LeadershipContext, key: LeaderKey, view: ClusterView, nowMs: number) {
    invariant(view.inSync !== undefined && view.cluster !== undefined, 'a leader of a cluster that has not formed')
    this.#context = context
    this.epoch = key.epoch
    this.leaderRevision = key.createRevision
    this.inSync = new InSyncSet(view.inSync)
    this.#clusterUuid = view.cluster.uuid
    this.#replicas = view.cluster.replicas
    this.#electedEnd = context.log.logEndOffset
    this.#electedMs = nowMs
    this.#marks = new LagMarks(context.lagMs, nowMs)
    this.#lastTickMs = nowMs
    this.#awakeAtMs = nowMs
    this.#bestAtMs = nowMs
  }

  /** All other known brokers. */
  get members(): ReadonlyMap<string, FollowerProgress> {
    return this.#followers
  }
  /** The compaction of the in-sync set, as far as its followers have reported it. */
  get compaction(): Compaction | undefined {
    const own = compactionOf(this.#context.log)
    if (own === undefined) return undefined
    // Other policies lower `compactedTo`, and no copy could reach the old offset then.
    const known = combined(own, { ...own, tombstonesTo: Math.min(own.compactedTo, this.#tombstonesTo) as Offset })
    return this.inSync.union().reduce((all, each) => combined(all, this.#progressOf(each)?.compaction), known)
  }
  /** Whether a record of this epoch has committed, and with it everything below (R14). */
  get hasCommitted(): boolean {
    return this.#context.log.highWatermark > this.#electedEnd
  }
  /** Whether this broker is resigning as leader. */
  get isResigning(): boolean {
    return this.#resigning !== 'no'
  }

  /** Whether no other broker can be elected at `nowMs`: the lease is valid (R17), or all have promised (R29). */
  isSafe(nowMs: number): boolean {
    return this.#context.lease.isValid(nowMs) || (this.inSync.members.length > 1 && this.unpromised(nowMs).length === 0)
  }

  /** The other copies that could be elected, and have not promised to wait (R29). */
  unpromised(nowMs: number): readonly Replica[] {
    const others = this.inSync.union().filter((replica) => !isSameReplica(replica, this.#context.self))
    return others.filter((replica) => nowMs >= (this.#progressOf(replica)?.promisedUntilMs ?? nowMs))
  }

  /** Handles a view in which this broker still leads. */
  handleView(view: ClusterView, nowMs: number): void {
    this.inSync.handleKey(view.inSync!)
    this.#replicas = view.cluster!.replicas
    this.#registered = view.brokers
    this.#linkToMembers(view, nowMs)
    if (this.inSync.members.some((replica) => !includesReplica(view.brokers, replica))) this.#review(nowMs)
    this.advance(nowMs)
  }

  /**
   * Checks lag, sends heartbeats, and reopens links that are silent or closed.
   * @param outage  why no publish can commit; sent to the followers
   */
  handleTick(nowMs: number, outage?: Outage): void {
    // If this process was paused, the silence of the followers proves nothing.
    const isLate = nowMs - this.#lastTickMs > 4 * TICK_MS
    this.#lastTickMs = nowMs
    this.#marks.handleTick(this.#context.log.syncedOffset, nowMs)
    for (const follower of this.#followers.values()) {
      if (isLate) follower.heardAtMs = nowMs
      if (follower.state === 'closed') this.#openLink(follower)
      else if (follower.isSilent(this.#context.lagMs, nowMs)) follower.close()
      follower.beat(outage)
      // Nothing commits beside a follower that lags and cannot be removed, so the leader must not seem to work.
      if (this.#context.lease.isOverdue(nowMs) && !this.isLagging(follower.replica, nowMs))
        follower.askPromise(Math.floor(nowMs - this.#electedMs))
    }
    if (isLate) this.#awakeAtMs = nowMs
    else if (this.#isUnfit || this.#isOutOfTouch(nowMs)) this.resignNow()
    const again = this.inSync.takeUnsettled()
    if (again !== undefined) this.#ask(again)
    this.#review(nowMs)
    this.advance(nowMs)
  }

  /** Compares the disks at each tick, and resigns as leader if another broker would serve better (R28). */
  handleCondition(own: OwnCondition, nowMs: number): void {
    const { disk: ownDisk, lease, lagMs } = this.#context
    const majority = copiesMin(this.#replicas)
    const others = [...this.#followers.values()]
      .filter((follower) => follower.isLinked && nowMs - follower.heardAtMs <= lagMs)
      .map(({ replica, disk, report, hasConfirmed, isBehind }) => ({
        disk,
        report,
        mayLead:
          hasConfirmed &&
          includesReplica(this.#registered, replica) &&
          includesReplica(this.inSync.members, replica) &&
          // A leader whose reads hang cannot send its log, so sound followers lag too.
          ((own.stalledMs > 0 && !isBehind) || !this.isLagging(replica, nowMs)),
      }))
    ownDisk.majority = majorityOf([{ disk: own, report: ownDisk.report }, ...others], majority)
    // Without the coordinator no successor can be elected.
    if (!lease.isValid(nowMs) || !hasBetterSuccessor(own, ownDisk.report, others, majority)) this.#bestAtMs = nowMs
    else if (own.fault !== undefined || nowMs - this.#bestAtMs >= HANDOVER_AFTER_MS) this.resignNow()
    const hasCopies = own.fault === undefined && !this.#isUnfit && this.#intactCopies >= majority
    for (const follower of this.#followers.values()) {
      const mayEmpty = hasCopies && !this.#counts(follower) && nowMs - follower.heardAtMs <= lagMs
      follower.refillIfFits(mayEmpty ? own.logBytes : undefined, nowMs)
    }
  }

  /**
   * The id of a full follower that cannot leave the in-sync set. Publishes must then be refused, or it could not store
   * the policy that frees its disk (R28).
   */
  fullFollowerId(nowMs: number): string | undefined {
    const leaving = this.#context.lease.isValid(nowMs) ? this.#spared(nowMs) : []
    return [...this.#followers.values()]
      .filter((follower) => isExhausted(follower.report) && follower.isLinked && this.#counts(follower))
      .find(({ replica }) => !includesReplica(leaving, replica))?.replica.id
  }

  /** Bytes of results for which enough followers have reported space, so that a majority could store them. */
  get followersResultBytes(): number {
    const spaces = [...this.#followers.values()]
      .filter((follower) => follower.isLinked && this.#counts(follower))
      .map(({ report }) => report?.resultSpaceBytes ?? Number.POSITIVE_INFINITY)
    return spaces.sort((a, b) => b - a)[copiesMin(this.#replicas) - 2] ?? Number.POSITIVE_INFINITY
  }

  /** Sends followers the batches that were just written here and are still being synced. */
  handleWritten(): void {
    for (const follower of this.#followers.values()) follower.readOn()
  }

  handleSynced(nowMs: number): void {
    this.advance(nowMs)
  }

  /** Sends `hello` over a link that has just opened. */
  handleLinkOpened(link: LinkId, nowMs: number): void {
    const { id, storeId } = this.#context.self
    const { epoch } = this
    const hello = { kind: 'hello', clusterUuid: this.#clusterUuid, id, storeId, epoch } as const
    this.#followerOf(link)?.handleOpened(hello, nowMs)
  }

  /** Called when a follower refuses to follow. The next tick tries again. */
  handleRefusal(link: LinkId, reason: string): void {
    const follower = this.#followerOf(link)
    if (follower !== undefined) follower.refusal = reason
    follower?.close()
  }

  /** Called when a link has closed or could not be opened. The next tick opens it again. */
  handleLinkClosed(link: LinkId): void {
    this.#followerOf(link)?.close()
  }

  /**
   * Called when a follower's port refuses connections, which means that its process has ended. The follower leaves the
   * in-sync set without waiting for the lag limit.
   */
  handleLinkRefused(link: LinkId, nowMs: number): void {
    this.#followerOf(link)?.handleGone()
    this.#review(nowMs)
    this.advance(nowMs)
  }

  handleMessage(link: LinkId, message: ReplicaMessage, nowMs: number): void {
    const follower = this.#followerOf(link)
    if (follower === undefined) return
    if (message.kind === 'promise') {
      follower.promisedUntilMs = this.#electedMs + message.askedMs + message.forMs - LEASE_MARGIN_MS
    } else if (message.kind === 'disk') {
      follower.report = message
      // Otherwise only an answer counts, which shows that the link works in both directions.
      if (message.isBusy) follower.heardAtMs = nowMs
      const { majority } = this.#context.disk
      if (majority !== undefined) follower.send({ kind: 'majorityDisks', ...majority })
      if (isExhausted(message)) this.#review(nowMs)
    } else if (message.kind === 'synced') {
      follower.disk = message.disk
      follower.compaction = message.compaction
      if (message.compaction?.tombstonesTo && includesReplica(this.inSync.members, follower.replica))
        this.#tombstonesTo = Math.max(this.#tombstonesTo, message.compaction.tombstonesTo)
      if (follower.state === 'greeting' || !follower.handleSynced(message.offset, nowMs)) return
      this.#marks.handleSynced(follower.replica, follower.syncedOffset)
      this.#review(nowMs)
      this.advance(nowMs)
    } else if (
      message.kind === 'welcome' &&
      follower.state === 'greeting' &&
      isSameReplica(message, follower.replica)
    ) {
      follower.heardAtMs = nowMs
      const isInSync = includesReplica(this.inSync.union(), follower.replica)
      const lack = isInSync ? follower.lackOf(message, isInSync) : undefined
      if (lack !== undefined) {
        this.#isUnfit = true
        this.#context.handleBehind(lack)
        return this.resignNow()
      }
      const reason = follower.handleWelcome(message, isInSync, this.compaction?.tombstonesTo)
      if (follower.isBehind) this.#review(nowMs)
      if (reason === undefined) return
      follower.send({ kind: 'refuse', epoch: this.epoch, reason })
      follower.close()
      // Otherwise the message is unexpected, or is not from the registered copy. A later view or link resolves this.
    } else follower.close()
  }

  handleLogRead(link: LinkId, piece: LogPiece): void {
    const follower = this.#followerOf(link)
    if (follower?.handleLogRead(piece) === false) follower.close()
  }

  /** Called when the newest snapshot was opened for a follower; `snapshot` is undefined if there is none. */
  handleSnapshotOpened(link: LinkId, snapshot: { beginOffset: Offset; bytes: number } | undefined): void {
    const follower = this.#followerOf(link)
    if (follower?.handleSnapshotOpened(snapshot) === false) follower.close()
  }

  handleSnapshotRead(link: LinkId, bytes: Uint8Array): void {
    this.#followerOf(link)?.handleSnapshotRead(bytes)
  }

  /** Called when a request to change the in-sync set has ended without a settled outcome. */
  handleUnsettled(token: number): void {
    this.inSync.handleUnsettled(token)
  }

  /**
   * Resigns as leader as soon as all copies that count for commits have the whole log. Calling it again does nothing.
   */
  resign(): void {
    if (this.#resigning === 'no') this.#resigning = 'waiting'
    this.#resignIfReady()
  }

  /**
   * Continues to lead, because the followers did not confirm in time. Has no effect once the removal of the leader's
   * key was requested.
   */
  stay(): void {
    if (this.#resigning === 'waiting') this.#resigning = 'no'
  }

  /**
   * Resigns as leader without waiting for followers. Publishes that they have not confirmed were never acknowledged.
   */
  resignNow(): void {
    if (this.#resigning === 'asked') return
    this.#resigning = 'asked'
    this.#context.emit({ kind: 'removeLeader', leaderRevision: this.leaderRevision })
  }

  /** Called when it is unknown whether the leader's key was removed. The removal will be requested again. */
  handleNotRemoved(): void {
    this.#resigning = 'waiting'
  }

  /** Notifies the in-sync followers that the leader's key was removed, so that they can start an election. */
  handOver(): void {
    for (const follower of this.#followers.values())
      if (includesReplica(this.inSync.members, follower.replica)) follower.send({ kind: 'handover' })
  }

  /** Closes the links to all followers when the leadership has ended. */
  close(): void {
    for (const follower of this.#followers.values()) follower.close()
    this.#followers.clear()
  }

  /**
   * Commits the records that are synced on all copies that count for commits (R5, R8), including this one (R4). The
   * leader must be safe at this moment (R17). Nothing commits before the first record of this epoch does; then
   * everything below commits with it (R14).
   */
  advance(nowMs: number): void {
    const { log, emit } = this.#context
    if (this.isSafe(nowMs) && this.#isHeldByEnough && !this.#isUnfit) {
      const point = this.inSync.commitPoint((replica) => this.syncedOf(replica))
      if (point > log.highWatermark && point > this.#electedEnd && log.epochStarts.at(-1)?.epoch === this.epoch)
        emit({ kind: 'commit', offset: point })
    }
    this.#resignIfReady()
  }

  /** Offset up to which a copy has confirmed in this epoch that it has synced the log; 0 if none. */
  syncedOf(replica: Replica): Offset {
    if (isSameReplica(replica, this.#context.self)) return this.#context.log.syncedOffset
    return this.#progressOf(replica)?.syncedOffset ?? (0 as Offset)
  }

  /** Whether a copy has been unreachable or behind for longer than the limit, or its process has ended. */
  isLagging(replica: Replica, nowMs: number): boolean {
    if (isSameReplica(replica, this.#context.self)) return false
    const follower = this.#progressOf(replica)
    // There is no `follower` if the broker has no known address, or has registered with another disk. Either way, this
    // copy is gone.
    if (follower === undefined || follower.isGone || this.#hasLeft(replica)) return true
    if (follower.isBehind && !follower.isCaughtUp(this.#floor)) return true
    return nowMs - this.#sinceOf(follower) > this.#context.lagMs
  }

  /**
   * The copies that confirm records and are in sync or about to join. Nothing commits unless they are a majority (R6).
   */
  confirming(nowMs: number): readonly Replica[] {
    const inSync = this.inSync.members.filter((replica) => !this.isLagging(replica, nowMs))
    return [...inSync, ...this.#caughtUp(nowMs)]
  }

  /**
   * Whether a follower has closed its link and given up its registration, as it does when it stops. One of the two is
   * not enough: a link may break, and a follower that has only lost etcd still confirms.
   */
  #hasLeft(replica: Replica): boolean {
    return this.#progressOf(replica)?.isLinked === false && !includesReplica(this.#registered, replica)
  }

  /** Copies outside the in-sync set that may join it (R11). */
  #caughtUp(nowMs: number): readonly Replica[] {
    const floor = this.#floor
    return [...this.#followers.values()]
      .filter((follower) => !includesReplica(this.inSync.members, follower.replica))
      .filter((follower) => follower.isCaughtUp(floor) && !this.isLagging(follower.replica, nowMs))
      .filter((follower) => !this.#compactsFirst(follower, nowMs))
      .map((follower) => follower.replica)
  }

  /**
   * Whether a copy must remove deleted values before it joins, and so may lead (R21). It does not wait if nothing can
   * commit without it, because only committed records are compacted.
   */
  #compactsFirst({ compaction }: FollowerProgress, nowMs: number): boolean {
    if (compaction === undefined || compaction.compactedTo >= (this.compaction?.tombstonesTo ?? 0)) return false
    return this.inSync.members.filter((replica) => !this.isLagging(replica, nowMs)).length >= copiesMin(this.#replicas)
  }

  /**
   * The followers that stay out of the in-sync set, because a majority can commit without them (R28). If not all can,
   * the slow ones stay in first, and then those that need a refill.
   */
  #spared(nowMs: number): readonly Replica[] {
    const those = (is: (report: DiskReport | undefined) => boolean) =>
      [...this.#followers.values()].filter(({ report }) => is(report)).map(({ replica }) => replica)
    // Only in-sync copies serve repairs, so a copy stays while the others may need its intact batches.
    const intact = () => this.confirming(nowMs).filter((each) => this.#progressOf(each)?.disk?.fault === undefined)
    const stuck = those((report) => report?.needsRefill === true && intact().length >= copiesMin(this.#replicas))
    const full = those(isExhausted)
    for (const weak of [[...those(holdsUpCommits), ...stuck], [...full, ...stuck], full]) {
      if (weak.length === 0) break
      const sound = this.confirming(nowMs).filter((replica) => !includesReplica(weak, replica))
      if (sound.length >= copiesMin(this.#replicas)) return weak
    }
    return []
  }

  /** Whether a follower counts for commits (R8). */
  #counts({ replica }: FollowerProgress): boolean {
    return includesReplica(this.inSync.union(), replica)
  }

  /** The number of in-sync copies, running or not, that are not known to be replaced, outdated or damaged. */
  get #intactCopies(): number {
    return this.inSync.members.filter((replica) => {
      const follower = this.#followers.get(replica.id)
      if (follower === undefined) return true
      const isOutdated = follower.isBehind && !follower.isCaughtUp(this.#floor)
      return isSameReplica(follower.replica, replica) && !isOutdated && follower.disk?.fault === undefined
    }).length
  }

  /** Pauses full followers, and requests a change of the in-sync set if one is needed and none is in progress. */
  #review(nowMs: number): void {
    const { self, lease } = this.#context
    const spared = this.#spared(nowMs)
    for (const follower of this.#followers.values())
      follower.setPaused(
        isExhausted(follower.report) && includesReplica(spared, follower.replica) && !this.#counts(follower),
      )
    if (this.#resigning === 'asked' || this.#isUnfit || !lease.isValid(nowMs)) return
    const members = this.inSync.propose({
      leader: self,
      replicas: this.#replicas,
      caughtUp: this.#caughtUp(nowMs).filter((replica) => !includesReplica(spared, replica)),
      isLagging: (replica) => this.isLagging(replica, nowMs) || includesReplica(spared, replica),
      syncedOf: (replica) => this.syncedOf(replica),
    })
    if (members === undefined) return
    // An absent copy may have removed any tombstone that the others have compacted. So a copy that joins compacts too.
    if (members.length < this.#replicas && members.some((replica) => !includesReplica(this.inSync.members, replica)))
      this.#tombstonesTo = Math.max(this.#tombstonesTo, this.compaction?.compactedTo ?? 0)
    this.#ask(members)
  }

  /** Offset that a copy must have reached to join the in-sync set (R11). */
  get #floor(): Offset {
    return Math.max(this.#context.log.highWatermark, this.#electedEnd) as Offset
  }

  #ask(members: readonly Replica[]): void {
    const token = this.#context.takeNumber()
    this.inSync.handleAsked(members, token)
    this.#context.emit({
      kind: 'changeInSync',
      token,
      epoch: this.epoch,
      members,
      leaderRevision: this.leaderRevision,
      inSyncRevision: this.inSync.modRevision,
    })
  }

  #resignIfReady(): void {
    if (this.#resigning !== 'waiting') return
    const end = this.#context.log.logEndOffset
    if (this.inSync.commitPoint((replica) => this.syncedOf(replica)) >= end) this.resignNow()
  }

  #linkToMembers(view: ClusterView, nowMs: number): void {
    // Without an address, a broker that is too old never gets in sync, so it cannot become the leader.
    for (const broker of view.brokers)
      this.#linkTo(broker, isTooOld(broker) ? undefined : broker.addresses.replication, nowMs)
    // A broker without a lease may only have lost the coordinator.
    for (const { id, mark } of absentMembersOf(view))
      if (mark?.address !== undefined && !this.#followers.has(id) && !isTaken(view, mark.address))
        this.#linkTo(mark, mark.address, nowMs)
    // A broker at the address of an absent one would get two links, and drop each for the other.
    for (const [id, follower] of this.#followers)
      if (!includesReplica(view.brokers, follower.replica) && isTaken(view, follower.address)) {
        follower.close()
        this.#followers.delete(id)
      }
  }

  #linkTo({ id, storeId }: Replica, address: string | undefined, nowMs: number): void {
    if (id === this.#context.self.id) return
    const replica = { id, storeId }
    let follower = this.#followers.get(replica.id)
    if (follower?.replica.storeId !== replica.storeId) {
      follower?.close()
      const { log, emit, lastLeader } = this.#context
      follower = new FollowerProgress(replica, log, emit, lastLeader.heardAtMs(replica, nowMs))
      this.#followers.set(replica.id, follower)
    }
    if (follower.address !== address) follower.close()
    follower.address = address
    this.#openLink(follower)
  }

  #openLink(follower: FollowerProgress): void {
    if (follower.state === 'closed' && follower.address !== undefined) follower.open(this.#context.takeNumber())
  }

  /**
   * Since when a copy has lagged: the time of its last message, or the last time at which it was caught up, whichever
   * is earlier.
   */
  #sinceOf(follower: FollowerProgress): number {
    return Math.min(follower.heardAtMs, this.#marks.levelAtMs(follower.replica))
  }

  /**
   * Whether this leader should resign: it reaches too few copies to commit anything, and another in-sync copy seems to
   * be alive (it is registered, and its port does not refuse connections). That copy may reach more brokers.
   */
  #isOutOfTouch(nowMs: number): boolean {
    const { self, lease, lagMs } = this.#context
    // Without the coordinator it would resign only when that returns, perhaps long after the followers have.
    if (!lease.isValid(nowMs) || nowMs - this.#awakeAtMs <= lagMs) return false
    // Copies that are not in sync count, too: they may soon replace one that does not answer.
    const inTouch = [...this.#followers.values()].filter(({ heardAtMs }) => nowMs - heardAtMs <= lagMs)
    if (1 + inTouch.length >= copiesMin(this.#replicas)) return false
    const others = this.inSync.members.filter((replica) => !isSameReplica(replica, self))
    return others.some(
      (replica) => includesReplica(this.#registered, replica) && this.#progressOf(replica)?.isGone === false,
    )
  }

  /** Whether the in-sync set is a majority, as commits require (R6). After a recovery it has only one follower. */
  get #isHeldByEnough(): boolean {
    return this.inSync.members.length >= copiesMin(this.#replicas)
  }

  #progressOf(replica: Replica): FollowerProgress | undefined {
    const follower = this.#followers.get(replica.id)
    return follower?.replica.storeId === replica.storeId ? follower : undefined
  }

  #followerOf(link: LinkId): FollowerProgress | undefined {
    for (const follower of this.#followers.values()) if (follower.link === link) return follower
    return undefined
  }
}
