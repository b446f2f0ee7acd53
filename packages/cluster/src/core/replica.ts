import { type Epoch, GomqError, invariant, type Offset } from '@gomq/protocol'
import type { ClusterView, Replica as Copy } from '../cluster-view.js'
import type { WriteOutcome } from '../coordinator.js'
import { TICK_MS } from '../limits.js'
import type { Outage, ReplicaMessage } from '../messages.js'
import type { ReplicaRecord } from '../replica-log.js'
import type { ReplicaRole } from '../replication.js'
import type { LinkFailure } from '../transport.js'
import { AnnouncedLeader } from './announced-leader.js'
import { Candidacy } from './candidacy.js'
import { isExhausted, type OwnCondition } from './disk-condition.js'
import { formationOf, isOwnKey, mismatchOf } from './election.js'
import { ElectionPromise } from './election-promise.js'
import { Follower } from './follower.js'
import { LastLeader } from './last-leader.js'
import { LeaderProbe } from './leader-probe.js'
import { Leadership } from './leadership.js'
import { LeaderLease } from './lease.js'
import type { LogView } from './log-view.js'
import { OwnDisk } from './own-disk.js'
import type { KnownLeader, LinkId, Ready } from './ready.js'
import { RecordKeeper } from './record-keeper.js'
import { includesReplica, isSameReplica } from './same-replica.js'
import { CopyMarks } from './stale-copy-marks.js'

/** Options of a replica. */
export interface ReplicaOptions {
  /** Id of the broker. */
  readonly id: string
  /** Number of brokers if this broker forms a new cluster. */
  readonly replicas: number
  /** The only broker that may form the cluster; undefined: any broker. */
  readonly bootstrapId?: string | undefined
  /** How long a follower may lag before it leaves the in-sync set, in ms. */
  readonly lagMs: number
  /** How long a broker does not stand for election after it has resigned or given a promise, in ms. */
  readonly restMs: number
  /** Unique identity of this process. */
  readonly run: string
  /** Offset up to which the broker's state has applied the log. */
  appliedOffset(): Offset
}

/**
 * Makes all decisions of one broker in a cluster. It is pure and synchronous. The driver calls the `handle*` methods,
 * with the time of a monotonic clock in ms. After each call it executes the actions from {@link takeReady}, in order.
 * The replica reads offsets and epochs of the log, but changes nothing itself.
 *
 * The comments refer to the rules R1 to R29 in docs/internals/replication.md.
 *
 * This class joins three parts: `Leadership` does the work of a leader, `Follower` does the work of a follower, and
 * `Candidacy` runs the election.
 */
export class Replica {
  readonly self: Copy
  readonly lease: LeaderLease = new LeaderLease()
  readonly disk: OwnDisk = new OwnDisk()
  readonly records: RecordKeeper
  readonly #options: ReplicaOptions
  readonly #log: LogView
  readonly #follower: Follower
  readonly #candidacy: Candidacy
  readonly #promise: ElectionPromise
  readonly #copies: CopyMarks
  /** The last leader that this copy has refused to follow, because that leader lacks committed records. */
  #refused: { readonly epoch: Epoch; readonly warning: string } | undefined
  readonly #probe: LeaderProbe
  readonly #lastLeader = new LastLeader()
  readonly #announced: AnnouncedLeader
  #ready: Ready[] = []
  #numbers = 0
  #view: ClusterView | undefined
  #leadership: Leadership | undefined
  #isWithoutLease = false
  #leaseId: string | undefined
  #isForming = false
  #removing: number | undefined
  #isOver = false
  readonly #links: Set<LinkId> = new Set()
  /** When the leader was last told that a large message is still arriving. */
  #progressMs = Number.NEGATIVE_INFINITY

  constructor(options: ReplicaOptions, log: LogView, record: ReplicaRecord | undefined) {
    this.#options = options
    this.#log = log
    this.self = { id: options.id, storeId: log.storeId }
    const emit = (ready: Ready) => void this.#ready.push(ready)
    this.records = new RecordKeeper(record, emit)
    this.#promise = new ElectionPromise(this.records)
    this.#probe = new LeaderProbe(emit)
    this.#announced = new AnnouncedLeader(emit)
    const { self, records } = this
    const { appliedOffset, run } = options
    const copies = new CopyMarks({ self, log, records, emit, run })
    this.#copies = copies
    const onRefused = (epoch: Epoch, reason: string) => this.#handleRefusing(epoch, reason)
    this.#follower = new Follower({ self, log, records, emit, copies, appliedOffset, onRefused })
    this.#candidacy = new Candidacy({ self, log, records, emit, copies, takeNumber: () => ++this.#numbers })
    // The log does not store its high watermark, but the replica record does (R24).
    const { highWatermark = 0, isFilling = false } = record ?? {}
    if (!isFilling && highWatermark > log.highWatermark && highWatermark <= log.syncedOffset)
      emit({ kind: 'commit', offset: highWatermark as Offset })
  }

  get role(): ReplicaRole {
    if (this.#leadership !== undefined) return this.#isWithoutLease ? 'suspended' : 'leader'
    return this.#view?.cluster === undefined ? 'joining' : 'member'
  }
  /** Whether this broker can neither follow nor lead before its replica record is saved. It writes no log meanwhile. */
  get isWaitingForSave(): boolean {
    return !this.records.isSettled && !this.isFollowing && this.#leadership === undefined
  }
  /** Whether this copy is out of sync, and cannot be refilled before its replica record is saved (R28). */
  get needsSaveToReturn(): boolean {
    const isOut = this.#view?.inSync !== undefined && !includesReplica(this.#view.inSync.members, this.self)
    return this.records.current.isFilling || (isOut && this.isWaitingForSave)
  }
  /** The greatest epoch that this broker has accepted, or in which it was elected. */
  get epoch(): Epoch {
    return this.records.current.epoch
  }
  /** The newest view of the coordinator; undefined before the first one. */
  get view(): ClusterView | undefined {
    return this.#view
  }
  /** The other broker that leads; undefined if none is known. An outdated view may still name this one. */
  get otherLeader(): (KnownLeader & Copy) | undefined {
    const leader = this.#view && this.#lastLeader.newestOf(this.#view)
    return leader === undefined || isSameReplica(leader, this.self) ? undefined : leader
  }
  /** The current leadership; undefined if this broker does not lead. */
  get leadership(): Leadership | undefined {
    return this.#leadership
  }
  /**
   * A problem of this copy, as text for the operator: it is an older copy of the data directory, or it refuses to
   * follow the current leader. Undefined if all is well.
   */
  get problem(): string | undefined {
    const leader = this.#view?.leader
    const refused = leader !== undefined && leader.epoch === this.#refused?.epoch ? this.#refused.warning : undefined
    return refused ?? this.#copies.problem
  }
  /** Whether this broker follows a leader, and the two have agreed where this log continues or begins anew. */
  get isFollowing(): boolean {
    return this.#follower.isFollowing
  }
  /** Whether the disk is changing the log as a leader has asked. */
  get isChangingLog(): boolean {
    return this.#follower.isBusy
  }
  /** Whether this copy removes deleted values before it follows. */
  get isCompacting(): boolean {
    return this.#follower.isCompacting
  }
  /** Why no publish can commit, according to the leader. */
  get reportedOutage(): Outage | undefined {
    return this.#follower.leaderOutage
  }
  /** Whether this log has never had any records and belongs to no cluster. */
  get isEmpty(): boolean {
    return this.#log.logEndOffset === 0 && this.records.current.clusterUuid === ''
  }
  /** Whether this replica has failed or has left the cluster. */
  get isOver(): boolean {
    return this.#isOver
  }

  /** Returns the actions to execute now, in order. Each is returned once. */
  takeReady(): Ready[] {
    const ready = this.#ready
    this.#ready = []
    return ready
  }

  /** Whether publishes may be acknowledged at `nowMs`: this broker leads, and no other can (R17, R29). */
  mayAcknowledge(nowMs: number): boolean {
    return this.#leadership !== undefined && !this.#isWithoutLease && this.#leadership.isSafe(nowMs)
  }

  /**
   * Called about every 250 ms.
   * @param outage  why no publish can commit; a leader reports it to its followers
   */
  handleTick(nowMs: number, outage?: Outage): void {
    if (this.#isOver) return
    this.#checkLease(nowMs)
    this.#lastLeader.handleTick(nowMs)
    this.#promise.handleTick(nowMs)
    this.#leadership?.handleTick(nowMs, outage)
    this.#probe.proceed(this.#view?.leader)
    this.#proceed(nowMs)
  }

  /** Called at each tick. A broker with a failing, full or slow disk leads only if no other broker does (R28). */
  handleCondition(own: OwnCondition, nowMs: number): void {
    if (this.#isOver) return
    const { disk } = this
    disk.handleTick(own.measures)
    if ((own.fault !== undefined || disk.isWorse) && this.#view?.leader !== undefined)
      this.#candidacy.rest(nowMs + this.#options.restMs)
    if (own.fault !== undefined) this.#follower.handleFault()
    if (disk.report !== undefined) this.#follower.reportDisk(disk.report)
    this.#leadership?.handleCondition(own, nowMs)
  }

  /**
   * Called when a lease was granted or renewed for `grantedMs` by a request that was sent at `sentMs`. Call
   * {@link handleView} with the view of the same round next.
   */
  handleLease(leaseId: string, sentMs: number, grantedMs: number): void {
    if (this.#isOver) return
    this.#leaseId = leaseId
    this.lease.handleRenewed(sentMs, grantedMs)
  }

  /** Called when the lease, and all data stored under it, no longer exists. */
  handleLeaseLost(leaseId: string, nowMs: number): void {
    if (this.#isOver || this.#leaseId !== leaseId) return
    this.#leaseId = undefined
    this.lease.handleLost()
    if (this.#leadership !== undefined) this.#stepDown(nowMs)
  }

  /** Handles a view of the coordinator. Views that are older than the current one are ignored. */
  handleView(view: ClusterView, nowMs: number, isOfRound: boolean = false): void {
    if (isOfRound) this.lease.handleRound(nowMs)
    if (this.#isOver || view.revision < (this.#view?.revision ?? 0)) return
    const mismatch = mismatchOf(this.records.current, this.#log, view)
    if (mismatch !== undefined) return this.fail(new GomqError('CONFIG_INVALID', mismatch))
    this.#view = view
    this.#adopt(view)
    const superseded = view.cluster && this.#copies.handleView(view)
    if (superseded !== undefined) return this.fail(superseded)
    if (this.#leadership !== undefined) {
      if (view.leader?.createRevision !== this.#leadership.leaderRevision) this.#stepDown(nowMs)
      else {
        if (isOfRound) this.lease.handleKeySeen()
        this.#checkLease(nowMs)
        this.#leadership.handleView(view, nowMs)
      }
    }
    this.#proceed(nowMs)
  }

  /**
   * Fails because the coordinator has returned a view that is older than `floor`, a revision that was known when the
   * view was requested (R2).
   */
  handleWentBack(revision: number, floor: number): void {
    this.fail(
      new GomqError(
        'CONFIG_INVALID',
        `the coordinator went back from revision ${floor} to ${revision}: etcd was wiped or restored; see docs/operating/cluster.md, "recover"`,
      ),
    )
  }

  /** Called when the replica record was saved. */
  handlePersisted(nowMs: number): void {
    this.records.handlePersisted()
    this.#follower.handlePersisted()
    this.#proceed(nowMs)
  }

  /** Called when the attempt to form the cluster has ended. The next view may cause another one. */
  handleFormOutcome(outcome: WriteOutcome, nowMs: number): void {
    this.#isForming = false
    if (outcome.kind !== 'unknown') this.handleView(outcome.view, nowMs)
  }

  /**
   * Called when the request for leadership has ended. An `unclear` outcome has a view that was read afterwards (R1).
   */
  handleCampaignOutcome(
    token: number,
    outcome: { kind: 'done' | 'refused' | 'unclear'; view: ClusterView },
    nowMs: number,
  ): void {
    const won = this.#candidacy.handleOutcome(token, outcome, this.#leaseId)
    if (won === undefined || this.#isOver) return this.handleView(outcome.view, nowMs)
    if (outcome.view.revision >= (this.#view?.revision ?? 0)) this.#view = outcome.view
    this.#adopt(outcome.view)
    if (this.#view?.leader?.createRevision === won.createRevision) this.#lead(won, this.#view, nowMs)
    this.#proceed(nowMs)
  }

  handleInSyncOutcome(token: number, outcome: WriteOutcome, nowMs: number): void {
    if (outcome.kind !== 'unknown') this.handleView(outcome.view, nowMs)
    this.#leadership?.handleUnsettled(token)
  }

  /** Called when a request to set this copy's mark has ended. */
  handleMarkOutcome(outcome: WriteOutcome, nowMs: number): void {
    if (outcome.kind !== 'unknown') this.handleView(outcome.view, nowMs)
    this.#copies.handleOutcome(outcome.kind !== 'unknown', nowMs)
    this.#proceed(nowMs)
  }

  handleRemoveOutcome(leaderRevision: number, outcome: WriteOutcome, nowMs: number): void {
    if (this.#removing === leaderRevision) this.#removing = undefined
    if (outcome.kind === 'done' && this.#leadership?.leaderRevision === leaderRevision) this.#leadership.handOver()
    if (outcome.kind !== 'unknown') return this.handleView(outcome.view, nowMs)
    if (this.#leadership?.leaderRevision === leaderRevision) this.#leadership.handleNotRemoved()
    this.#ready.push({ kind: 'readView' })
  }

  /** Handles the result of a probe. `refused` means that the leader's process has ended, so its key can be removed. */
  handleProbed(leaderRevision: number, result: LinkFailure | 'open', nowMs: number): void {
    const hasEnded = this.#probe.handleProbed(result)
    if (hasEnded && this.#view?.leader?.createRevision === leaderRevision) {
      if (this.#view.leader.epoch === this.epoch) this.#promise.end()
      this.#removeLeader(leaderRevision)
    }
    this.#proceed(nowMs)
  }

  /** Returns the id for a link that another broker has opened. That broker sends the first message. */
  acceptLink(): LinkId {
    const link = ++this.#numbers
    this.#links.add(link)
    return link
  }

  handleLinkOpened(link: LinkId, nowMs: number): void {
    this.#leadership?.handleLinkOpened(link, nowMs)
  }

  /** Called when a link has closed or could not be opened. `reason` is `refused` if no process listens there. */
  handleLinkClosed(link: LinkId, nowMs: number, reason?: 'refused'): void {
    this.#links.delete(link)
    if (reason === 'refused') this.#leadership?.handleLinkRefused(link, nowMs)
    else this.#leadership?.handleLinkClosed(link)
    if (link !== this.#follower.link) return
    this.#follower.leave()
    const leader = this.#view?.leader
    if (leader !== undefined && leader.epoch === this.epoch && leader.id !== this.self.id && !this.#isOver)
      this.#probe.suspect(leader)
    this.#proceed(nowMs)
  }

  handleMessage(link: LinkId, message: ReplicaMessage, nowMs: number): void {
    if (this.#isOver) return
    this.#checkLease(nowMs)
    if (link === this.#follower.link) this.#lastLeader.handleMessage(nowMs)
    if (message.kind === 'hello' && this.#links.has(link)) this.#handleHello(link, message, nowMs)
    else if (link === this.#follower.link && message.kind === 'majorityDisks') this.disk.majority = message
    else if (link === this.#follower.link) this.#handleFromLeader(link, message, nowMs)
    else if (this.#links.has(link)) this.#ready.push({ kind: 'closeLink', link })
    else if (message.kind === 'refuse') this.#handleRefused(link, message, nowMs)
    else this.#leadership?.handleMessage(link, message, nowMs)
    this.#proceed(nowMs)
  }

  /**
   * Called when more of a large message has arrived. The leader's heartbeats are queued after that message, so the
   * progress counts as a heartbeat.
   */
  handleProgress(link: LinkId, nowMs: number): void {
    if (this.#isOver || link !== this.#follower.link || nowMs - this.#progressMs < TICK_MS) return
    this.#progressMs = nowMs
    this.#lastLeader.handleMessage(nowMs)
    this.#follower.handleProgress()
  }

  /**
   * Called when a change of the log or a snapshot has ended. If `isDone` is false, the change failed and the log is
   * unchanged.
   */
  handleLogChanged(isDone: boolean, nowMs: number): void {
    if (isDone) this.#follower.handleLogChanged()
    else this.#follower.handleLogUnchanged()
    this.#proceed(nowMs)
  }

  handleChunkTaken(): void {
    this.#follower.handleChunkTaken()
  }

  handleSynced(nowMs: number): void {
    if (this.#isOver) return
    this.#checkLease(nowMs)
    if (this.#leadership !== undefined) this.#leadership.handleSynced(nowMs)
    else this.#follower.handleSynced()
  }

  /**
   * Resigns as leader as soon as all followers in sync have the whole log. This broker does not try to lead again for
   * a while.
   */
  resign(nowMs: number): void {
    this.#candidacy.rest(nowMs + this.#options.restMs)
    this.#leadership?.resign()
  }

  /** Leaves the cluster permanently. */
  leave(nowMs: number): void {
    if (this.#isOver) return
    if (this.#leadership !== undefined) this.#stepDown(nowMs)
    this.#follower.leave()
    this.#isOver = true
  }

  /** Stops permanently because of an error. */
  fail(error: Error): void {
    if (this.#isOver) return
    this.#isOver = true
    this.#leadership?.close()
    this.#leadership = undefined
    this.#follower.leave()
    this.#ready.push({ kind: 'fail', error })
  }

  #handleFromLeader(link: LinkId, message: ReplicaMessage, nowMs: number): void {
    if (message.kind === 'handover') this.#promise.end()
    if (message.kind !== 'askPromise') return this.#follower.handleMessage(message)
    const forMs = this.#options.restMs
    // A follower that reaches the coordinator makes a better leader, with which the cluster can fail over.
    if (this.lease.isOverdue(nowMs) && this.#promise.give(forMs, nowMs))
      this.#ready.push({ kind: 'send', link, message: { kind: 'promise', askedMs: message.askedMs, forMs } })
  }

  /** Refuses leaders with a lower epoch. A higher epoch is saved on disk before anything else is answered (R3). */
  #handleHello(link: LinkId, hello: Extract<ReplicaMessage, { kind: 'hello' }>, nowMs: number): void {
    const { clusterUuid, epoch } = this.records.current
    // The coordinator has not been read yet, so this broker does not know its cluster and cannot answer. The leader
    // tries again.
    if (clusterUuid === '') return void this.#ready.push({ kind: 'closeLink', link })
    const isStranger = hello.clusterUuid !== clusterUuid
    if (isStranger || hello.epoch < epoch || (hello.epoch === epoch && this.#leadership !== undefined)) {
      const reason = isStranger ? `another cluster, ${clusterUuid}` : `epoch ${hello.epoch} is over, ${epoch} is known`
      this.#ready.push({ kind: 'send', link, message: { kind: 'refuse', epoch, reason } }, { kind: 'closeLink', link })
      return
    }
    if (hello.epoch > epoch) {
      this.records.update({ epoch: hello.epoch })
      this.#promise.end()
    }
    if (this.#leadership !== undefined) this.#stepDown(nowMs)
    this.#probe.clear()
    this.disk.majority = undefined
    this.#lastLeader.handleHello(hello, nowMs)
    this.#follower.follow(link, hello.epoch)
    // Otherwise each new leader would send records until the next tick.
    if (isExhausted(this.disk.report)) this.#follower.reportDisk(this.disk.report!)
  }

  /**
   * Called when a follower refuses to follow. If the follower knows a higher epoch, this leadership is over. A leader
   * that cannot reach the coordinator learns this only here.
   */
  #handleRefused(link: LinkId, { epoch, reason }: { epoch: Epoch; reason: string }, nowMs: number): void {
    this.#leadership?.handleRefusal(link, reason)
    if (this.#leadership === undefined || epoch <= this.#leadership.epoch) return
    if (this.lease.isValid(nowMs)) this.#ready.push({ kind: 'readView' })
    else this.#stepDown(nowMs)
  }

  /**
   * Called when this copy has refused to follow a leader that lacks committed records (R24). If this copy is in sync,
   * that leader was elected with an older copy of its data directory. Its key is removed, so that a broker with all
   * records can lead. If this copy is not in sync, an operator may have recovered the cluster from the leader's copy.
   */
  #handleRefusing(epoch: Epoch, reason: string): void {
    const leader = this.#view?.leader
    const inSync = includesReplica(this.#view?.inSync?.members ?? [], this.self)
    const warning = refusalOf(leader?.id ?? 'the leader', reason, inSync)
    // The leader tries again and again, but one warning is enough.
    if (this.#refused?.epoch !== epoch) this.#ready.push({ kind: 'warn', reason: warning })
    this.#refused = { epoch, warning }
    if (inSync && this.records.current.isBehind !== true && leader?.epoch === epoch)
      this.#removeLeader(leader.createRevision)
  }

  /** Saves the cluster's identity and the coordinator's revision in the replica record. */
  #adopt(view: ClusterView): void {
    const { current } = this.records
    if (view.cluster === undefined) return
    if (current.clusterUuid !== view.cluster.uuid)
      this.records.update({ clusterUuid: view.cluster.uuid, coordinatorId: view.coordinatorId })
    this.records.handleView(view)
  }

  /** Takes all steps that have become possible. */
  #proceed(nowMs: number): void {
    const view = this.#view
    if (this.#isOver || view === undefined) return
    this.#copies.proceed(nowMs)
    if (this.#leadership === undefined) {
      const { replicas, bootstrapId } = this.#options
      const members = this.#isForming || !this.isEmpty ? undefined : formationOf(view, this.self, replicas, bootstrapId)
      if (members !== undefined) {
        this.#isForming = true
        this.#ready.push({ kind: 'form', replicas, members })
      }
      // This broker is listed as the leader but does not know it: the answer to its request was lost, or the process
      // was restarted.
      if (isOwnKey(view, this.self) && !this.#candidacy.isUnderWay) this.#removeLeader(view.leader!.createRevision)
      else if (
        !this.#follower.isBusy &&
        !this.#promise.binds(nowMs) &&
        this.#candidacy.proceed(view, this.#leaseId, nowMs)
      )
        this.#follower.fence(this.epoch)
    }
    this.#announce()
  }

  #lead(key: NonNullable<ClusterView['leader']>, view: ClusterView, nowMs: number): void {
    // This broker accepted a later leader before the answer to its own election arrived (R3).
    if (this.epoch !== key.epoch) return this.#removeLeader(key.createRevision)
    invariant(!this.#follower.isBusy, 'a log that is being changed cannot lead')
    this.#follower.leave()
    this.lease.handleKeySeen()
    const emit = (ready: Ready) => void this.#ready.push(ready)
    const own = {
      self: this.self,
      log: this.#log,
      lease: this.lease,
      disk: this.disk,
      lastLeader: this.#lastLeader,
      emit,
    }
    const handleBehind = (reason: string) => this.#copies.handleBehind(reason)
    const context = { ...own, lagMs: this.#options.lagMs, takeNumber: () => ++this.#numbers, handleBehind }
    this.#leadership = new Leadership(context, key, view, nowMs)
    this.#isWithoutLease = false
    this.#announced.handleLead()
    this.#ready.push({ kind: 'lead', epoch: key.epoch })
    this.#checkLease(nowMs)
    this.#leadership.handleView(view, nowMs)
  }

  #stepDown(nowMs: number): void {
    const wasResigning = this.#leadership?.isResigning === true
    this.#leadership?.close()
    this.#leadership = undefined
    this.#isWithoutLease = false
    if (wasResigning) this.#candidacy.rest(nowMs + this.#options.restMs)
    this.#announced.handleStepDown()
    this.#announce()
  }

  /** Halts or resumes the leadership according to the lease and the followers' promises (R18). */
  #checkLease(nowMs: number): void {
    if (this.#leadership === undefined || this.#isWithoutLease !== this.#leadership.isSafe(nowMs)) return
    this.#isWithoutLease = !this.#isWithoutLease
    this.#ready.push({ kind: 'suspend', isSuspended: this.#isWithoutLease })
    if (!this.#isWithoutLease) this.#leadership.advance(nowMs)
  }

  #removeLeader(leaderRevision: number): void {
    if (this.#removing !== undefined) return
    this.#removing = leaderRevision
    this.#ready.push({ kind: 'removeLeader', leaderRevision })
  }

  /** Reports the current leader to the broker, if it has changed. */
  #announce(): void {
    if (this.#leadership === undefined && this.#view?.cluster !== undefined) this.#announced.announce(this.otherLeader)
  }
}

/** The message to the operator about a leader that this copy does not follow. */
function refusalOf(leaderId: string, reason: string, isInSync: boolean): string {
  const what = `${leaderId} leads and is not followed: ${reason}; nothing was changed here`
  return isInSync
    ? `${what}. ${leaderId} has an older copy of its data directory, and is made to step down`
    : `${what}. Was the cluster recovered from the copy of ${leaderId}? Then start this broker with an empty data directory. If not, stop ${leaderId}, and see docs/operating/backup.md, "in a cluster"`
}
