import { baseOffsetOf, Compression, compressionOf } from '@gomq/protocol'
import { diesOfFailure, retentionOf } from '@gomq/protocol/internal'
import type { HiddenRecords } from '../../access/letter-access.js'
import { countOf, filterRanges, offsetsOf, pairsOf, shifted } from '../../collections/flat-ranges.js'
import type { ReadableBatches } from '../../delivery/readable-batches.js'
import { BACKLOG_QUEUE_RANGES_MAX, GROUP_BACKLOGS_MAX, GROUP_ERRORS_MAX, JOB_BACKLOG_RANGES_MAX } from '../../limits.js'
import type { FailedDelivery } from '../../state/groups/failed-attempts.js'
import { deleteOffsets, type Group } from '../../state/groups/groups.js'
import {
  FIXED_DUE_MS,
  hasCrashed,
  isInterruption,
  isLease,
  isPostponement,
  isSpent,
  NO_CRASHES,
  type Wait,
  withInterruption,
} from '../../state/groups/waits.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'
import { type Floors, thinnedBounds } from '../../state/retention/policies.js'
import { Attempts } from '../failures/attempts.js'
import { CapacityWaits } from '../failures/capacity-waits.js'
import { attemptsCause, CAUSES, type Cause } from '../failures/causes.js'
import { DueTimes } from '../failures/due-times.js'
import { type Crash, type Failure, FailureQueue } from '../failures/failure-queue.js'
import { PendingDeadLetters } from '../failures/pending-dead-letters.js'
import { retryDelayMs } from '../failures/retry-delay.js'
import { RetryPolicy } from '../failures/retry-policy.js'
import type { Loss } from '../failures/shared-losses.js'
import type { TopicBatch } from '../group-reads.js'
import { InheritedLeases } from '../holders/inherited-leases.js'
import { type LeaseKind, Leases } from '../holders/leases.js'
import { RevokedMessages } from '../holders/revoked-messages.js'
import type { JobsOfGroup } from '../job-port.js'
import type { HeldByStart } from '../members/member.js'
import type { Demand } from '../tenants/aside-lanes.js'
import type { Pauses } from '../tenants/pauses.js'
import type { Round } from '../tenants/round.js'
import { TenantTurn } from '../tenants/tenant-queues.js'
import { BackOfQueue, RETURNS_TO_BACK } from './back-of-queue.js'
import { CrashSuspects, delayMsAfter, isDelayedAfterCrash } from './crash-suspects.js'
import { DeletedRetries } from './deleted-retries.js'
import { DeliveryChecks } from './delivery-checks.js'
import { MessageExpiry, type MessageExpiryPort } from './message-expiry.js'
import { MessageLocks, type MessageLocksPort } from './message-locks.js'
import { MessageProgress } from './message-progress.js'
import type { Need } from './need.js'
import { PendingProgress } from './pending-progress.js'
import { PriorityLevel } from './priority-level.js'
import { ReadyQueue, type ReadyQueuePort, type Source } from './ready-queue.js'
import { SetAside, type Wants } from './set-aside.js'

/** Most characters of an error text that the log keeps for a failed delivery. A dead letter has the whole text. */
const ERROR_LENGTH_MAX = 256

/** What the group gives the {@link ReadyQueue} through {@link MessageStates}. */
type ForReading = 'reads' | 'buffers' | 'readBytesMax' | 'bufferBytes' | 'backlogsFill'
type ForChoosing = 'settings' | 'topics' | 'rates' | 'isChanging' | 'isWindowFull'

/** What {@link MessageStates} needs from the group. */
export interface MessageStatesPort
  extends Pick<ReadyQueuePort, ForReading | ForChoosing>,
    Pick<MessageLocksPort, 'inheritedEnd' | 'isCrowded'>,
    MessageExpiryPort {
  readonly readable: ReadableBatches | undefined
  readonly pauses: Pauses
  /** See `InheritedMembers`. */
  readonly inheritedMembers: {
    readonly aheadMax: number
    isUnsure(nowMs: number): boolean
    areAwaited(nowMs: number): boolean
    runningAmong(count: number): number
  }
  /** See `SharedLosses.ofInherited`. */
  inheritedLoss(): Loss
  /** Most messages whose state changes in one turn of the event loop, or in one record. */
  readonly perTurn: number
  /** Whether a record, committed or pending, cancels a message in [from, to) for good. */
  hasCancelled(from: number, to: number): boolean
  /** Pauses a tenant, or with null the whole group. */
  pause(tenant: string | null, untilMs: number): void
  /** Must be called when there is something to record soon. */
  handleProgress(): void
  /**
   * Asks for a call of `handleTurn` in another turn of the event loop, because there is more to do than fits into this
   * one.
   */
  wake(): void
}

/**
 * The states of a group's messages, and every transition between them. A message is in exactly one state.
 *
 *          parked     set aside
 *            ^ |         ^ |
 *            | v         | v     take, claim                     finish
 *     new -> ready ----------------------------------> in work ----------> done
 *            ^ ^ ^                                      |   |               ^
 *            | | +---------------- giveBack ------------+   | fail          | cancel
 *            | |                                            v               |
 *            | +-------- takeDue, retryNow ------------- waiting -----------+
 *            |                                              | no attempt is left, or the message has expired
 *            |                     markDead                 v
 *            +--- revive --- dead <---------------------- dying
 *
 * - _new_: never handed out. In a _backlog_, if the group has read past it ({@link ReadyQueue.backlogs}).
 * - _ready_: the next free member gets it ({@link ready}).
 * - _parked_: it waits for another message with its key or `unique` name, or for a redriven child
 *   ({@link MessageLocks}).
 * - _set aside_: no member that is fit for it was free ({@link SetAside}).
 * - _in work_: a member holds it. After a moment it gets a lease ({@link Leases}). A message with a lease of an
 *   earlier leader is in work, too ({@link inherited}). So is one whose handler may still run after a seek
 *   ({@link revoked}).
 * - _held back_: an absent member of an earlier leader may have it, so it takes the locks of a message in work
 *   ({@link heldBack}).
 * - _waiting_: it has failed or was postponed, and has a due time ({@link DueTimes}).
 * - _at the back_: it is due, but has come back often, and waits for older jobs ({@link BackOfQueue}).
 * - _dying_: its dead letter is not written yet ({@link dying}).
 *
 * A cancelled message that is new, in work or dying is only marked, and so is one that a member of an earlier leader
 * may hold. It is done instead of its next step.
 *
 * A change of settings at most makes parked and set aside messages ready. Only a seek replaces this object.
 */
export class MessageStates {
  readonly capacityWaits: CapacityWaits = new CapacityWaits()
  readonly ready: ReadyQueue
  readonly dying: PendingDeadLetters
  readonly attempts: Attempts
  readonly jobs: JobsOfGroup
  readonly locks: MessageLocks
  readonly progress: MessageProgress
  readonly policy: RetryPolicy
  readonly leases: Leases
  readonly suspects: CrashSuspects
  readonly inherited: InheritedLeases = new InheritedLeases()
  readonly heldBack: InheritedLeases = new InheritedLeases()
  readonly revoked: RevokedMessages = new RevokedMessages()
  readonly #port: MessageStatesPort
  readonly #group: Group
  readonly #dueTimes = new DueTimes()
  /** The inherited leases whose time is over. They last while a member is awaited. */
  readonly #outlasting = new Set<number>()
  readonly #aside: SetAside
  readonly #back: BackOfQueue
  readonly #failed = new FailureQueue()
  readonly #pending = new PendingProgress()
  readonly #expiry: MessageExpiry
  readonly #checks: DeliveryChecks
  readonly #deleted: DeletedRetries
  /** The messages that wait as `returned` or `redriven`, so that they can be counted. The values are not used. */
  readonly #givenBack = new OffsetNumbers()
  /** How often handlers have released each job under this leader. The log does not count releases. */
  readonly #releases = new OffsetNumbers()
  /** Work on all unfinished messages that must end before anything is handed out. Each step takes one message. */
  readonly #loading: Generator<void>[] = []
  /** Whether more is to be done in {@link handleTurn}, because it did not fit into this turn. */
  #hasMore = false
  /** The floors of the policies when the backlogs were last compared with them. */
  #floors: Floors | undefined
  /** The log does not say which member had which message, so all that never return count as one crash. */
  #inheritedCrash: Crash | undefined

  constructor(port: MessageStatesPort, group: Group) {
    const { context, readable, reads } = port
    const { delivery } = context
    this.#port = port
    this.#group = group
    this.attempts = new Attempts(context.state, group, delivery.nowMs)
    this.jobs = context.jobPort.of(group.name)
    this.#aside = new SetAside(this.jobs)
    this.#back = new BackOfQueue(
      this.jobs,
      () => this.ready.tenantQueues,
      port.perTurn,
      (offset) => this.#urgentMsOf(offset),
    )
    this.policy = new RetryPolicy(port.settings, this.jobs, this.attempts, group)
    this.suspects = new CrashSuspects(this.attempts, this.policy)
    this.#expiry = new MessageExpiry(port, this.jobs)
    this.#checks = new DeliveryChecks(this, {
      ...port,
      group,
      expiry: this.#expiry,
      handleTaken: (from, to, isNew) => {
        this.leases.end(from, to, delivery.nowMs)
        deleteOffsets(this.#givenBack, from, to)
        if (isNew) this.#pending.open(from, to)
      },
      handleDue: (offset) => this.#handleDue(offset),
      giveUp: (offset, cause) => this.#giveUp(offset, cause),
    })
    const hasUnfinished = (topic: string) =>
      port.topics().levelOf(topic) >= 0 || port.topics().isAway(topic, delivery.nowMs)
    this.leases = new Leases({
      attempts: this.attempts,
      pending: this.#pending,
      perRecord: port.perTurn,
      handleEnded: (offset, wait) => this.#noteWait(offset, wait),
      handleProgress: () => port.handleProgress(),
    })
    this.#deleted = new DeletedRetries({
      reads,
      isDeleted: ({ topic, batch }) => context.state.isDeleted(topic, batch),
      handleDeleted: (offset) => {
        if (!this.#unschedule(offset)) return
        // The next step waits for the record of this one, so that no record grows with the number of messages.
        this.progress.waitsForRecord = true
        this.finish([offset, offset + 1])
      },
    })
    this.dying = new PendingDeadLetters(readable)
    this.ready = new ReadyQueue(
      {
        ...port,
        get highWatermark() {
          return delivery.highWatermark
        },
        queueRangesMax:
          context.options.limits.groupQueueRangesMax ??
          (this.jobs.rules.ownsMessages ? JOB_BACKLOG_RANGES_MAX : BACKLOG_QUEUE_RANGES_MAX),
        tenantsMax: context.options.limits.groupTenantsMax ?? GROUP_BACKLOGS_MAX,
        nowMs: () => delivery.nowMs,
        former: () => context.state.backlogs.formerOf(group.name),
        ownLimitsOf: (tenant) => context.state.tenantLimits.ownOf(group.name).get(tenant),
        pausedUntilMsOf: (tenant) => port.pauses.untilMsOf(tenant),
        handleRanked: (tenant) => this.#back.handleTenant(tenant),
        open: (batch) => (compressionOf(batch) === Compression.NONE ? batch : (readable?.of(batch) ?? batch)),
        waitsForRecord: () => this.progress.needsRecord(),
        handleKeyFilled: (name) => this.locks.handleBacklogFilled(name),
        handleInherited: (...range) => {
          const open = port.hasCancelled(...range)
            ? filterRanges(this.#checks.withoutAdopted(0, range), (offset) => !this.jobs.isObsolete(offset, true))
            : range
          for (const [from, to] of pairsOf(open)) {
            this.ready.addGivenBack(from, to)
            this.#pending.open(from, to)
            this.locks.lineUp(from, to)
          }
          port.roster.recordFirst()
        },
        unrecorded: () => ({
          count: port.inheritedMembers.isUnsure(delivery.nowMs) ? port.inheritedMembers.aheadMax : 0,
          end: port.inheritedEnd,
        }),
        hasUnfinished,
        isInherited: (offset) => this.#isInherited(offset),
        failuresOf: (offset) => this.attempts.failuresOf(offset),
        interruptionsOf: (offset) => this.attempts.interruptionsOf(offset),
        crashHintOf: (offset) => this.suspects.hintOf(offset),
        isKnown: (offset) => this.attempts.has(offset),
        isGone: (batch) => this.#expiry.isGone(batch),
        watch: (batch) => this.#expiry.watch(batch),
        isEnding: (batch) => this.#expiry.isEnding(batch, delivery.nowMs),
        endIfGone: (slice) => this.#checks.endIfGone(slice, delivery.nowMs),
        handleGone: (ranges) => this.finish(ranges),
        jobs: this.jobs,
      },
      group.positions,
      context.state.backlogs.of(group.name),
    )
    const parts = { ...port, group, ready: this.ready, attempts: this.attempts, jobs: this.jobs }
    this.locks = new MessageLocks({
      ...parts,
      hasUnfinished,
      handleReleased: (offset) => this.#handleReleased(offset),
    })
    this.progress = new MessageProgress({
      ...parts,
      pending: this.#pending,
      leases: this.leases,
      locks: this.locks,
      hasFailuresToNote: () => !this.#failed.isEmpty,
      resumeLater: () => this.#resumeLater(),
    })
    this.#loading.push(this.#recover())
    this.#setOrder([])
  }

  /** Whether the group is still loading its unfinished messages. Nothing is handed out until all are loaded. */
  get isLoading(): boolean {
    return this.#loading.length > 0
  }

  /** Called when a topic of the group was deleted. Its messages that wait for a retry are soon done. */
  handleTopicDeleted(): void {
    if (this.#group.waiting.size > 0) this.load(this.#deleted.load(this.#group))
  }

  /** When {@link takeDue} has something to do; undefined: nothing at the moment. */
  get nextDueMs(): number | undefined {
    return this.#hasMore || this.ready.isReadingGivenBack ? undefined : this.#dueTimes.nextMs
  }

  /**
   * Number of messages that the log lists as waiting for a retry, but that a member only gave back without a failure.
   */
  get givenBack(): number {
    return this.#givenBack.size
  }

  /** @param takesDue  false while members of an earlier leader may still claim messages that are due */
  handleTurn(nowMs: number, takesDue: boolean): void {
    this.#hasMore = false
    if (this.isLoading) return this.#loadMore()
    if (takesDue) this.takeDue(nowMs)
    if (!this.#failed.isEmpty) this.#noteFailed()
    this.leases.endSome(nowMs)
  }

  /** Adds work that must end before anything is handed out. Each step takes one message. */
  load(steps: Generator<void>): void {
    this.#loading.push(steps)
    this.#resumeLater()
  }

  /**
   * Called when the topics, priorities, tenants or order of the group have changed. It goes on from its positions in
   * the log, which must list all unfinished messages.
   * @param held  half-open ranges of the messages that members hold
   */
  restart(held: readonly number[]): void {
    const inWork = this.ready.tenantQueues?.inWork.ranges ?? held
    this.progress.handleRestart()
    this.ready.restart(this.#group.positions, undefined)
    for (const [from, to] of pairsOf(inWork)) this.ready.tenantQueues?.inWork.start(from, to)
    if (!this.#back.isEmpty) this.load(this.#back.refileAll())
    if (this.locks.isOrdered || this.#port.settings().orderBy !== 'none') this.#setOrder(held)
  }

  /** Begins or ends the order of keys. The messages of a topic that has returned get their places back. */
  #setOrder(held: readonly number[]): void {
    this.resumeAll()
    // No progress is recorded while a change is pending, so the group still lists what has ended meanwhile.
    this.#loading.push(...this.locks.setOrder(held, this.revoked.among(held), this.#pending.finished))
    this.#loadMore()
  }

  /** New -> ready or done, for a message that has left the backlog of its key. */
  #handleReleased(offset: number): void {
    this.#port.roster.handleTaken(1)
    this.#pending.open(offset, offset + 1)
    const { inheritedEnd, inheritedMembers, context } = this.#port
    const mayBeHeld = offset < inheritedEnd && inheritedMembers.areAwaited(context.delivery.nowMs)
    if (!this.jobs.isObsolete(offset, mayBeHeld)) return this.ready.addAgain(offset, offset + 1)
    if (++this.progress.obsoleteCount >= this.#port.perTurn) {
      this.locks.holdKeysUntilStored([offset, offset + 1])
      this.#port.wake()
    }
    this.finish([offset, offset + 1])
  }

  /**
   * Does what needs no free member. The keys must be read, and no change of the group may be pending.
   * @returns whether more messages may be ready now
   */
  readAhead(): boolean {
    const { ready } = this
    const { floors } = this.#port.context.state.policies
    if (floors !== this.#floors && ready.backlogs.table.size > 0) {
      ready.reader.review(thinnedBounds(floors, this.#port.settings().filters, this.#floors).to)
      this.#floors = floors
    }
    if (!this.progress.waitsForRecord) this.#deleted.read()
    const hasReleased = this.locks.releaseBacklogs()
    const hasTaken = ready.readAhead()
    this.progress.needsRecord()
    return hasReleased || hasTaken
  }

  /**
   * Ready -> in work, or parked. Removes the first messages from `source`, to hand them to a member: at least one, and
   * no more than fit into these limits.
   * @param hidden  the records that the member must not get. The group gives them up, so they can be redriven
   * @returns the messages that the member gets, as half-open ranges of record positions in the batch of the first slice
   */
  take(source: Source, messagesMax: number, bytesMax: number, hidden?: HiddenRecords): number[] {
    const slice = source.slices[0]!
    if (source instanceof TenantTurn) {
      const admit = (found: TopicBatch, index: number) =>
        this.#checks.admit(found, [index, index + 1], source.isNew, hidden).length > 0
      return shifted(this.ready.tenantQueues!.take(source, messagesMax, bytesMax, admit), -baseOffsetOf(slice.batch))
    }
    const taken = slice.take(messagesMax, bytesMax)
    source.handleTaken(countOf(taken))
    return this.#checks.admit(slice, taken, source instanceof PriorityLevel, hidden)
  }

  /**
   * Like {@link take}, for messages of tenants. Adds those of any batch with the same topic to the round.
   * @returns half-open ranges of offsets
   */
  takeRound(
    turn: TenantTurn,
    messagesMax: number,
    bytesMax: number,
    round: Round,
    maySee: (batch: Uint8Array) => boolean,
  ): number[] {
    const admit = (found: TopicBatch, index: number) => {
      const isAdmitted = this.#checks.admit(found, [index, index + 1], turn.isNew).length > 0
      if (isAdmitted) round.add(found, index)
      return isAdmitted
    }
    const isFit = (found: TopicBatch) =>
      found.topic === turn.slices[0].topic &&
      maySee(found.batch) &&
      !this.#port.roster.waitsForRecord(found.batch) &&
      !(turn.isNew ? this.#expiry.isGone(found) : this.#expiry.isEnding(found, this.#port.context.delivery.nowMs))
    return this.ready.tenantQueues!.take(turn, messagesMax, bytesMax, admit, isFit)
  }

  /** Tells their jobs that a member holds these messages, which it has not just reported as begun. */
  reportHeld({ begun, unbegun }: HeldByStart): void {
    this.jobs.handleBegun(begun, { attemptOf: (offset) => this.attempts.attemptOf(offset) })
    this.#reportReady(unbegun)
  }

  #reportReady(ranges: readonly number[]): void {
    this.jobs.handleWaiting(ranges, (offset) => this.attempts.failuresOf(offset))
  }

  /** Whether {@link take} may leave out messages of the batch. Then it is not handed out as a whole. */
  mayLeaveOut(batch: Uint8Array): boolean {
    return this.#checks.mayLeaveOut(batch)
  }

  isCancelled(offset: number): boolean {
    return this.#port.hasCancelled(offset, offset + 1)
  }

  /** Ready -> set aside, or parked. Takes the first messages of `source`, because no member is fit for them now. */
  setAside(source: Source, need: Need): void {
    const slice = source.slices[0]!
    const count = slice.countWhile(
      (offset) => this.jobs.kindAt(offset) === need.kind && this.suspects.limitOf(offset) === need.suspectLimit,
    )
    if ((this.locks.isOrdered || count < slice.count) && this.#port.readable) slice.open(this.#port.readable)
    const { batch, topic } = slice
    const all = Number.MAX_SAFE_INTEGER
    if (source instanceof TenantTurn) this.ready.tenantQueues!.skip(source)
    const taken =
      source instanceof TenantTurn
        ? this.#checks.admit(slice, slice.take(1, all), source.isNew)
        : this.take(source, count, all)
    const ranges = shifted(taken, baseOffsetOf(batch))
    if (ranges.length === 0) return
    const keepsTurn = source instanceof TenantTurn && this.#port.topics().levelOf(topic) >= 0
    if (keepsTurn) this.ready.tenantQueues!.setAside(source, need, ranges[0]!)
    else this.#aside.add(need, ranges)
    const holdsKeys = this.#port.topics().holdsKeys(topic, this.#port.context.delivery.nowMs)
    for (const [from, to] of pairsOf(ranges))
      if (holdsKeys) this.locks.leave(from, to)
      else this.locks.forget(from, to)
  }

  /** Set aside -> ready, when no other redelivery is ready. @returns whether any became ready */
  resumeAside(wants: Wants): boolean {
    return this.#aside.count > 0 && !this.ready.hasRedeliveries && this.#resume(wants)
  }

  /** Like {@link resumeAside}, at any time, for the jobs that the one at `offset` must not pass. */
  resumeBefore(offset: number, wants: Wants): boolean {
    return this.#aside.count > 0 && this.jobs.rules.ownsMessages && this.#resume(wants, offset)
  }

  /**
   * At the back -> ready, for the jobs whose turn has come.
   * @param next  the message that a member would get otherwise; undefined: there is none
   * @returns whether any became ready
   * @internal
   */
  advanceBack(demand: Demand, next?: number): boolean {
    if (this.#back.isEmpty) return false
    const { ready } = this
    if (next === undefined && (this.#port.reads.isAnyPending || ready.isReadingAhead || ready.hasRedeliveries))
      return false
    const offsets = [...this.#back.takeUrgent(this.#port.context.delivery.nowMs), ...this.#back.take(demand, next)]
    for (const offset of offsets) ready.addGivenBack(offset, offset + 1)
    return offsets.length > 0
  }

  /** @deprecated Does nothing: a place at the back does not depend on deliveries. */
  handleDelivered(_count: number): void {}

  /** @deprecated Does nothing: the group takes jobs from the back while it hands out. */
  resumeBack(_countMax: number, _isWanted: (kind: string | undefined) => boolean): boolean {
    return false
  }

  /** Number of a queue's jobs that are set aside, or held back: a new leader does that with all that were set aside. */
  get jobsAside(): number {
    if (!this.jobs.rules.ownsMessages) return 0
    return this.#aside.count + (this.ready.tenantQueues?.asideCount ?? 0) + this.heldBack.count
  }

  /** Whether the message is set aside, or waits for its tenant's turn to be handed out again. */
  isAside(offset: number): boolean {
    return this.#aside.has(offset) || this.ready.tenantQueues?.tenantOfAgain(offset) !== undefined
  }

  /** Moves a message that is ready, set aside or at the back to the priority that its job has now. */
  handlePriority(offset: number): void {
    this.#back.refile(offset)
    if (this.#aside.delete(offset)) this.ready.addGivenBack(offset, offset + 1)
    else this.ready.handlePriority(offset)
  }

  /** Set aside -> ready, for all messages. Those for which no member is fit are set aside again. */
  resumeAll(): void {
    this.#resume({ countOf: () => Number.POSITIVE_INFINITY, kinds: () => undefined })
  }

  /** Records a lease until `untilMs` for messages in work; see {@link Leases}. */
  lease(ranges: readonly number[], untilMs: number, kind: LeaseKind): void {
    this.leases.grant(this.revoked.without(ranges), untilMs, kind)
  }

  /**
   * In work -> ready, for the revoked ones among messages that a member no longer holds. Those that the group has not
   * reached again only leave their locks.
   * @returns the other messages
   */
  endRevoked(ranges: readonly number[]): readonly number[] {
    if (this.revoked.isEmpty) return ranges
    const others = this.revoked.without(ranges)
    const { reached, unreached } = this.revoked.take(ranges)
    for (const [from, to] of pairsOf(reached)) this.locks.leave(from, to)
    this.#reportReady([...reached, ...unreached])
    for (const [from, to] of pairsOf(reached)) this.ready.addAgain(from, to)
    for (const [from, to] of pairsOf(unreached)) this.#forget(from, to)
    return others
  }

  /** In work -> done. Also for messages that were taken out of another state. */
  finish(ranges: readonly number[]): void {
    for (let i = 0; i < ranges.length; i += 2) {
      const from = ranges[i]!
      const to = ranges[i + 1]!
      this.#pending.finish(from, to)
      this.leases.forget(from, to)
      deleteOffsets(this.#givenBack, from, to)
      this.#forget(from, to)
    }
    this.#port.handleProgress()
  }

  /** Lets a queue's workers be told later of the messages in [from, to) that are dying. @returns these, as ranges */
  abandonDying(from: number, to: number): number[] {
    const dying = this.jobs.rules.ownsMessages ? this.dying.unread.within(from, to) : []
    for (const offset of offsetsOf(dying)) this.#pending.abandon(offset)
    return dying
  }

  /** In work -> ready. The attempt does not count. */
  giveBack(ranges: readonly number[], nowMs: number): void {
    this.#release(ranges, nowMs)
    for (const [from, to] of pairsOf(ranges)) this.leases.end(from, to, nowMs)
  }

  /** @internal Ready -> at the back, for those of these just released jobs that come back too often. */
  countReleases(ranges: readonly number[], nowMs: number): void {
    for (const offset of offsetsOf(ranges)) {
      if (this.isCancelled(offset)) continue
      this.#releases.set(offset, (this.#releases.get(offset) ?? 0) + 1)
      if (this.#keepsComingBack(offset) && this.#takeOut(offset)) this.#back.add(offset, nowMs)
    }
  }

  /**
   * Like {@link giveBack}, but for a member that has left or is lost. The messages are ready at once. The member may
   * have held a million, so their leases end over several turns. No answer waits for these records.
   */
  takeBack(ranges: readonly number[], nowMs: number): void {
    this.#release(ranges, nowMs)
    this.leases.endSome(nowMs)
  }

  /**
   * In work -> waiting, ready or dying.
   * @param onNoted  called when the last of the failures is noted for the next record, or when {@link close} drops them
   */
  fail(given: readonly number[], failure: Failure, onNoted?: () => void): void {
    const ranges = this.endRevoked(given)
    if (!isInterruption(failure.reason)) for (const [from, to] of pairsOf(ranges)) this.suspects.remove(from, to)
    for (const [from, to] of pairsOf(ranges)) this.locks.leave(from, to)
    this.#failed.add(ranges, failure, onNoted)
    this.#noteFailed()
  }

  /** Waiting -> ready, or dying if no attempt is left. */
  takeDue(nowMs: number): void {
    // A stream of retries could keep the reads from ever reaching the messages that the group waits for.
    if (this.ready.isReadingGivenBack) return
    const due = this.#dueTimes.takeDue(nowMs, this.#port.perTurn)
    for (const offset of due)
      if (!this.inherited.has(offset)) this.#handleDue(offset)
      else if (this.#port.inheritedMembers.areAwaited(nowMs)) this.#outlasting.add(offset)
      else this.#endInherited(offset)
    if (due.length === this.#port.perTurn) this.#resumeLater()
  }

  /** Like {@link takeDue}, but before the due time and never at the back. Ignores messages that do not wait. */
  retryNow(offsets: readonly number[], nowMs: number): void {
    for (const offset of offsets) {
      if (this.#isInherited(offset) || !this.#unschedule(offset)) continue
      this.#port.roster.recordFirst([offset, offset + 1])
      const wait = this.attempts.waitOf(offset)!
      this.#noteWait(offset, wait.dueMs > nowMs ? { ...wait, dueMs: nowMs } : wait)
      this.#handleDue(offset)
      if (this.#back.delete(offset)) this.ready.addGivenBack(offset, offset + 1)
    }
    this.#port.handleProgress()
  }

  /** Waiting, ready, parked or set aside -> waiting, for a message that has failed. @returns false in other states */
  retryAt(offset: number, dueMs: number): boolean {
    const wait = this.attempts.waitOf(offset)
    if (wait === undefined || this.#isInherited(offset) || !this.#takeOut(offset)) return false
    this.leases.forget(offset, offset + 1)
    this.#port.roster.recordFirst([offset, offset + 1])
    this.#noteWait(offset, { ...wait, reason: isInterruption(wait.reason) ? wait.reason : 'retry', dueMs })
    if (dueMs > this.#port.context.delivery.nowMs) this.#dueTimes.add(offset, dueMs)
    else this.#handleDue(offset)
    this.#port.handleProgress()
    return true
  }

  /**
   * Waiting, ready, parked or set aside -> done.
   * @param marks  whether the caller marks another message as cancelled; by default all others are ignored
   * @param mayBeHeld  whether a member that has not come back yet may work on a message. Then it is marked if possible
   * @param by  who has asked for it
   * @returns the messages that are done, and those to mark
   */
  cancel(
    offsets: readonly number[],
    nowMs: number,
    by?: string,
    marks: (offset: number) => boolean = () => false,
    mayBeHeld: (offset: number) => boolean = () => false,
  ): { readonly done: number[]; readonly marked: number[] } {
    const [done, marked]: [number[], number[]] = [[], []]
    // All are taken out first, because a finished message makes the next one of its key ready.
    for (const offset of offsets)
      if (mayBeHeld(offset) && marks(offset)) marked.push(offset)
      else if (this.#takeOut(offset)) done.push(offset)
      else if (marks(offset)) marked.push(offset)
    for (const offset of [...done, ...marked]) this.jobs.handleCancelled(offset, 'asked', by)
    for (const offset of done) this.finish([offset, offset + 1])
    this.#noteCancelled([...done, ...marked], nowMs)
    if (marked.length > 0) this.#port.handleProgress()
    return { done, marked }
  }

  /**
   * Waiting, ready, parked or set aside -> in work. Gives a message back to a member that got it from an earlier
   * leader, or that was away for so long that the message was taken back.
   * @param attempt  the attempt that the member processes
   * @returns whether the message was free
   */
  claim(offset: number, attempt: number): boolean {
    const { attempts } = this
    this.leases.end(offset, offset + 1, this.#port.context.delivery.nowMs)
    const tenant = this.ready.tenantQueues?.tenantOfAgain(offset)
    // The member has seen `attempt - 1` failures. The log may count fewer, or one more if the message has a lease. So a
    // count of up to `attempt` is accepted.
    if (attempt < 1 || attempts.failuresOf(offset) > attempt || !this.#takeOut(offset)) return false
    this.locks.enter(offset)
    if (tenant !== undefined) this.ready.tenantQueues!.inWork.learn(offset, tenant.name)
    this.#givenBack.delete(offset)
    attempts.handleClaimed(offset, attempt)
    if (!attempts.hasCrashed(offset)) this.suspects.remove(offset, offset + 1)
    this.leases.handleClaimed(offset)
    return true
  }

  /**
   * -> in work, for messages whose handlers may still run after a seek.
   * @param held       half-open ranges of the cancelled ones that members hold
   * @param inherited  the cancelled ones of members that have not returned to this leader
   * @param revoked    the others
   * @param untilMs    the end of the leases of the cancelled ones
   */
  adopt(held: readonly number[], inherited: readonly number[], revoked: readonly number[], untilMs: number): void {
    this.revoked.add(revoked)
    for (const [from, to] of pairsOf([...held, ...inherited])) this.#pending.open(from, to)
    for (const offset of offsetsOf([...held, ...inherited, ...revoked])) {
      this.locks.lineUp(offset, offset + 1)
      this.locks.enter(offset)
    }
    for (const offset of offsetsOf(held)) this.attempts.hold(offset, this.jobs.attemptAt(offset) - 1, false)
    this.lease(held, untilMs, 'begun')
    for (const offset of offsetsOf(inherited)) {
      this.#noteWait(offset, {
        reason: 'running',
        failures: this.jobs.attemptAt(offset),
        dueMs: untilMs,
        ...NO_CRASHES,
      })
      this.#dueTimes.add(offset, untilMs)
      this.inherited.add(offset, true)
    }
  }

  /** Waiting, ready or parked -> held back. @returns whether the message was free */
  holdBack(offset: number): boolean {
    this.leases.end(offset, offset + 1, this.#port.context.delivery.nowMs)
    if (this.#isInherited(offset) || !this.#takeOut(offset)) return false
    this.heldBack.add(offset, false)
    this.locks.enter(offset)
    return true
  }

  /** Held back -> ready, waiting or done, for all messages. No attempt counts. Yields after each. */
  *freeHeldBack(): Generator<void> {
    for (const offset of this.#outlasting) {
      this.#outlasting.delete(offset)
      yield this.#dueTimes.add(offset, this.attempts.waitOf(offset)!.dueMs)
    }
    for (const offset of offsetsOf(this.heldBack.within(0))) {
      if (!this.#unschedule(offset)) continue
      const wait = this.attempts.waitOf(offset)
      this.locks.leave(offset, offset + 1)
      if (this.isCancelled(offset)) this.finish([offset, offset + 1])
      else if (wait && (wait.dueMs > this.#port.context.delivery.nowMs || isSpent(wait, this.policy.limitsOf(offset))))
        this.#dueTimes.add(offset, wait.dueMs, this.#keepsPlace(wait))
      else if (wait && this.#goesToBack(offset, wait)) this.#back.add(offset, wait.dueMs)
      else this.ready.addGivenBack(offset, offset + 1)
      yield
    }
  }

  /** -> dying, for a parent that a child has failed. Its message is in a topic that no priority level reads. */
  failByChild(offset: number): void {
    if (this.attempts.waitOf(offset)?.reason === 'dying') return
    this.#takeOut(offset)
    this.#giveUp(offset, this.jobs.childFailureAt(offset)!)
  }

  /** Dying -> dead. The dead letter is at `letterOffset`. */
  markDead(offset: number, letterOffset: number): void {
    this.jobs.handleDead(offset, this.attempts.failuresOf(offset), letterOffset)
    this.#pending.markDead(offset, letterOffset)
    this.locks.holdKeysUntilStored([offset, offset + 1])
    this.#forget(offset, offset + 1)
    this.#port.handleProgress()
  }

  /** Dead -> ready, as if the messages were new. */
  revive(offsets: readonly number[], isAlone = false): void {
    this.#port.context.jobPort.cancelCopies(this.#group.name, offsets)
    for (const offset of offsets) {
      // An earlier request has redriven this message, and its record has not committed yet.
      if (this.attempts.isRecent(offset)) continue
      if (!this.jobs.handleRevived(offset, isAlone)) {
        this.#pending.finish(offset, offset + 1)
        continue
      }
      this.#port.roster.recordFirst([offset, offset + 1])
      this.#noteWait(offset, { reason: 'redriven', failures: 0, dueMs: FIXED_DUE_MS.redriven, ...NO_CRASHES })
      this.ready.addAgain(offset, offset + 1)
      // It gets its place in its key back before a later message is handed out.
      this.locks.lineUp(offset, offset + 1)
    }
    this.#port.handleProgress()
  }

  /** Dead -> done. */
  discard(offsets: readonly number[], nowMs: number): void {
    // A message that is handed out again is no longer dead.
    const discarded = offsets.filter((offset) => !this.attempts.isRecent(offset))
    for (const offset of discarded) this.#pending.finish(offset, offset + 1)
    this.#noteCancelled(discarded, nowMs)
    this.#port.handleProgress()
  }

  /** Drops the failures that are not noted yet. Called after a seek, which forgets all retries. */
  close(): void {
    this.#failed.clear()
    this.#port.handleProgress()
  }

  /** Puts the messages that the log lists as unfinished into their states. Yields after each. */
  *#recover(): Generator<void> {
    const { open, waiting } = this.#group
    const crashedAgain: number[] = []
    for (const [from, to] of pairsOf(open.toArray())) yield this.ready.addGivenBack(from, to)
    for (const [offset] of waiting) {
      const wait = this.attempts.waitOf(offset)!
      const { reason, dueMs } = wait
      if (isDelayedAfterCrash(wait, this.#port.context.delivery.nowMs)) this.suspects.waiting.add(offset)
      const isFree =
        !isLease(reason) && !this.suspects.waiting.has(offset) && !isSpent(wait, this.policy.limitsOf(offset))
      if (reason === 'dying')
        this.dying.add(offset, this.jobs.childFailureAt(offset) ?? this.policy.lastCauseOf(offset))
      else if (isFree && (reason === 'returned' || reason === 'requeued')) this.ready.addGivenBack(offset, offset + 1)
      // Until the next tick, messages of a lower priority would pass it.
      else if (isFree && dueMs <= this.#port.context.delivery.nowMs) this.#handleDue(offset)
      else this.#dueTimes.add(offset, dueMs, this.#keepsPlace(wait))
      if (reason === 'returned' || reason === 'redriven') this.#givenBack.set(offset, 0)
      if (hasCrashed(wait)) this.suspects.add([offset, offset + 1], 'begun')
      if (isLease(reason)) {
        this.inherited.add(offset, reason === 'running')
        this.locks.enter(offset)
      }
      if (reason !== 'running' && wait.followsCrash && (reason === 'lost' || wait.interruptions > 1))
        crashedAgain.push(offset)
      yield
    }
    const crash = this.suspects.crashOf(crashedAgain, true)
    for (const offset of crashedAgain) yield this.suspects.halve(offset, crash)
  }

  #loadMore(): void {
    for (let left = this.#port.perTurn; left > 0 && this.isLoading; )
      if (this.#loading[0]!.next().done) this.#loading.shift()
      else left--
    if (this.isLoading || !this.#failed.isEmpty || this.leases.hasReleased) this.#resumeLater()
  }

  /** Whether a member that has not joined this leader has the message, or may have it. */
  #isInherited(offset: number): boolean {
    return this.inherited.has(offset) || this.heldBack.has(offset)
  }

  #resumeLater(): void {
    this.#hasMore = true
    this.#port.wake()
  }

  #resume(wants: Wants, before?: number): boolean {
    const ranges = this.#aside.take(wants, before)
    for (const [from, to] of pairsOf(ranges)) this.ready.addGivenBack(from, to)
    return ranges.length > 0
  }

  /** In work -> ready, dying or done. The member of an earlier leader has not returned before its lease ended. */
  #endInherited(offset: number): void {
    const isBegun = this.inherited.hasBegun(offset)
    if (isBegun && this.#inheritedCrash === undefined) {
      const loss = this.#port.inheritedLoss()
      this.#inheritedCrash = { ...loss, ...this.suspects.crashOf(offsetsOf(this.inherited.begun), loss.isShared) }
    }
    this.inherited.delete(offset)
    this.locks.leave(offset, offset + 1)
    if (this.finishIfCancelled(offset)) return
    const wait: Wait = { ...this.attempts.waitOf(offset)!, reason: isBegun ? 'lost' : 'requeued' }
    const atMs = this.#port.context.delivery.nowMs
    const next = isBegun ? this.suspects.handleCrash(offset, wait, this.#inheritedCrash!) : wait
    const isLast = isSpent(next, this.policy.limitsOf(offset))
    const delayMs = isBegun && !isLast ? delayMsAfter(this.#inheritedCrash!, wait) : 0
    this.#noteWait(offset, delayMs > 0 ? { ...next, dueMs: atMs + delayMs } : next)
    if (isBegun) {
      this.#noteFailure({
        offset,
        attempt: wait.failures,
        atMs,
        clientId: '',
        error: this.policy.worded(CAUSES.leaseEnded),
        isWithheld: false,
      })
      if (!isLast && !this.attempts.isResumed(offset, wait.failures))
        this.#pending.retrying.push([offset, wait.failures])
    }
    if (delayMs > 0) {
      this.#dueTimes.add(offset, atMs + delayMs)
      this.suspects.waiting.add(offset)
    } else this.#handleDue(offset, isBegun ? { cause: this.policy.worded(CAUSES.leaseEnded) } : undefined)
    this.#port.handleProgress()
  }

  /** @param cause  why its last attempt has failed; by default the recorded error */
  #handleDue(offset: number, cause?: Cause): void {
    this.suspects.waiting.delete(offset)
    const [wait, limits] = [this.attempts.waitOf(offset), this.policy.limitsOf(offset)]
    if (wait !== undefined && isSpent(wait, limits)) {
      const spent = { cause: attemptsCause(wait.failures, limits.maxAttempts) }
      this.#giveUp(offset, cause ?? this.policy.lastCauseOf(offset) ?? spent)
    } else if (wait !== undefined && this.#goesToBack(offset, wait)) this.#back.add(offset, wait.dueMs)
    else if (wait !== undefined && this.#keepsPlace(wait)) this.ready.addGivenBack(offset, offset + 1)
    else this.ready.addAgain(offset, offset + 1)
  }

  /** Whether a due message lets older jobs go first. One that has paused its queue or tenant does not. */
  #goesToBack(offset: number, { reason, dueMs }: Wait): boolean {
    const hasRun = reason === 'retry' || isPostponement(reason) || isInterruption(reason)
    if (!hasRun || !this.#keepsComingBack(offset)) return false
    const { pauses } = this.#port
    const pausedUntilMs = Math.max(pauses.untilMsOf(null), pauses.untilMsOf(this.jobs.traitsAt(offset)?.tenant ?? ''))
    return reason !== 'postponed' || dueMs > pausedUntilMs
  }

  #keepsComingBack(offset: number): boolean {
    if (!this.jobs.rules.ownsMessages) return false
    const stored = this.attempts.failuresOf(offset) + this.jobs.postponementsAt(offset)
    return stored + (this.#releases.get(offset) ?? 0) >= RETURNS_TO_BACK
  }

  /** When half of the job's own time to live has passed. Below `fromOffset`, that stands for the retention period. */
  #urgentMsOf(offset: number): number | undefined {
    const ttlMs = this.jobs.ttlMsAt(offset)
    if (ttlMs === 0 || offset < (retentionOf(this.#group.name, this.#port.settings().labels)?.fromOffset ?? 0))
      return undefined
    return (this.jobs.storedAt(offset)?.atMs ?? 0) + ttlMs / 2
  }

  /** Whether a message is postponed for no longer than a pause lasts. No later one may pass it when the pause ends. */
  #keepsPlace({ reason, dueMs }: Pick<Wait, 'reason' | 'dueMs'>): boolean {
    return reason === 'postponed' && dueMs <= this.#port.pauses.lastEndMs
  }

  /** @returns whether the message is cancelled, and so is done now */
  finishIfCancelled(offset: number): boolean {
    if (!this.isCancelled(offset)) return false
    this.finish([offset, offset + 1])
    return true
  }

  #release(ranges: readonly number[], nowMs: number): void {
    for (const [from, to] of pairsOf(this.endRevoked(ranges))) {
      this.locks.leave(from, to)
      this.ready.addGivenBack(from, to)
      this.leases.release(from, to)
      this.#reportReady([from, to])
      // A cancelled message would keep its key until its turn. It must, while an absent member may still work on it.
      if (!this.#port.hasCancelled(from, to) || this.#port.inheritedMembers.areAwaited(nowMs)) continue
      for (let offset = from; offset < to; offset++)
        if (this.isCancelled(offset) && this.#takeOut(offset)) this.finish([offset, offset + 1])
    }
  }

  /** Takes a message out of its state if it is waiting, ready, parked or set aside. @returns whether it was */
  #takeOut(offset: number): boolean {
    return (
      this.#unschedule(offset) ||
      this.ready.removeAgain(offset, offset + 1).length > 0 ||
      this.#aside.delete(offset) ||
      this.locks.unpark(offset)
    )
  }

  /** Removes a message from those that wait for a time, such as the end of a lease. @returns whether it was there */
  #unschedule(offset: number): boolean {
    if (this.#back.delete(offset)) return true
    const dueMs = this.attempts.waitOf(offset)?.dueMs
    const isKept = this.heldBack.has(offset) || this.#outlasting.delete(offset)
    if (!isKept && (dueMs === undefined || !this.#dueTimes.delete(offset, dueMs))) return false
    this.suspects.waiting.delete(offset)
    this.heldBack.delete(offset)
    this.inherited.delete(offset)
    return true
  }

  /** Forgets the messages in [from, to), which are done or dead. The next messages with their keys become ready. */
  #forget(from: number, to: number): void {
    this.attempts.finish(from, to)
    deleteOffsets(this.#releases, from, to)
    this.suspects.remove(from, to)
    this.locks.forget(from, to)
  }

  /**
   * Notes as many failures as fit into the next record. The rest are noted after that record is taken.
   */
  #noteFailed(): void {
    while (!this.progress.isRecordFull) {
      const next = this.#failed.take()
      if (next === undefined) break
      this.#fail(next.offset, next.failure)
    }
    this.#port.handleProgress()
  }

  #fail(offset: number, failure: Failure): void {
    // The error may quote the message, so it is not recorded.
    if (this.#port.context.state.erasures.has(offset)) return this.finish([offset, offset + 1])
    if (this.finishIfCancelled(offset)) return
    const [limits, interruptions] = [this.policy.limitsOf(offset), this.attempts.interruptionsOf(offset)]
    const isLast = diesOfFailure({ attempt: this.attempts.failuresOf(offset) + 1, interruptions }, limits)
    const { cause, details, letterCause, clientId, reason, isFinal, delayMs, atMs } = this.capacityWaits.review(
      failure,
      isLast,
    )
    const isPostponed = isPostponement(reason)
    const count = this.attempts.failuresOf(offset) + (isPostponed ? 0 : 1)
    const followsCrash = isInterruption(reason) && this.attempts.hasCrashed(offset)
    this.attempts.handleReleased(offset)
    this.leases.forget(offset, offset + 1)
    if (!isPostponed) {
      const isWithheld = letterCause !== undefined
      const error = cause.slice(0, ERROR_LENGTH_MAX)
      this.#noteFailure({ offset, attempt: count, atMs, clientId, error, isWithheld, ...(details && { details }) })
    }
    const ended = { reason, failures: count, dueMs: atMs, followsCrash, interruptions }
    const wait = failure.crash
      ? this.suspects.handleCrash(offset, ended, failure.crash)
      : withInterruption(ended, limits)
    if (isFinal || (isSpent(wait, limits) && !isPostponed))
      return this.#giveUp(offset, letterCause === undefined ? { cause, details } : { cause: letterCause }, wait)
    const retry = this.jobs.traitsAt(offset)?.retry ?? this.#port.settings().retry
    const askedMs = failure.crash ? delayMsAfter(failure.crash, ended) : delayMs
    const waitMs = askedMs ?? retryDelayMs(retry, count - interruptions, this.#port.context.options.random)
    const dueMs = atMs + waitMs
    if (failure.crash && waitMs > 0) this.suspects.waiting.add(offset)
    this.#noteWait(offset, { ...wait, dueMs })
    if (!isPostponed && !this.attempts.isResumed(offset, count)) this.#pending.retrying.push([offset, count])
    if (waitMs <= 0 && this.#goesToBack(offset, { ...wait, dueMs })) return this.#back.add(offset, dueMs)
    if (waitMs <= 0) return this.ready.addAgain(offset, offset + 1)
    this.#dueTimes.add(offset, dueMs, this.#keepsPlace({ reason, dueMs }))
  }

  #noteFailure(failed: FailedDelivery): void {
    this.#pending.fail(failed)
    if (this.#port.context.reserve.noRoom === undefined) this.jobs.handleFailed(failed)
  }

  #noteWait(offset: number, wait: Wait): void {
    this.attempts.set(offset, wait)
    this.#pending.wait(offset, wait)
    // A job stays as it is until its dead letter is stored, unless that must wait for room.
    if (wait.reason !== 'dying' || this.#port.context.reserve.letterBytes <= 0)
      this.jobs.handleWaiting([offset, offset + 1], () => wait.failures, wait.dueMs)
    if (wait.reason === 'returned' || wait.reason === 'redriven') this.#givenBack.set(offset, 0)
    else this.#givenBack.delete(offset)
  }

  /** Notes that an operator has given up these messages. The list of errors has the time of the last ones. */
  #noteCancelled(offsets: readonly number[], atMs: number): void {
    for (const offset of offsets) this.#pending.cancel(offset)
    for (const offset of this.jobs.rules.ownsMessages ? [] : offsets.slice(-GROUP_ERRORS_MAX))
      this.#pending.fail({ offset, attempt: 0, atMs, clientId: '', error: '', isWithheld: false, isCancelled: true })
  }

  /** Any state -> dying. It must have been taken out of that state. @param last  if an attempt has just ended */
  #giveUp(offset: number, cause: Cause, last?: Wait): void {
    const failures = last?.failures ?? this.attempts.failuresOf(offset)
    if (this.jobs.rules.ownsMessages && (last === undefined || isInterruption(last.reason)))
      this.#pending.abandon(offset)
    this.#noteWait(offset, { reason: 'dying', failures, dueMs: FIXED_DUE_MS.dying, ...NO_CRASHES })
    this.dying.add(offset, cause)
    // Nothing else may happen in the group that would write the dead letter.
    this.#port.wake()
    this.#port.handleProgress()
  }
}
