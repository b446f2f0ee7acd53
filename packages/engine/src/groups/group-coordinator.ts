import { continuesUnit, type GroupSettings, PacketType } from '@gomq/protocol'
import { bearsNoInterruption, GROUP_NOUNS, isOfQueue, START_PERMIT_MS } from '@gomq/protocol/internal'
import { mayRead } from '../access/authorizer.js'
import { countOf, offsetsOf, pairsOf } from '../collections/flat-ranges.js'
import type { Connection } from '../connections/connection.js'
import type { ReadableBatches } from '../delivery/readable-batches.js'
import type { EngineContext } from '../engine-context.js'
import {
  GROUP_AWAY_MS,
  GROUP_MESSAGES_PER_TURN,
  GROUP_STUCK_MS,
  leaseMsFor,
  SETTLE_DOUBT_MS,
  SPARSE_READ_BYTES_MAX,
  SUSPECT_POLL_MS,
} from '../limits.js'
import { tryFeatureLevel } from '../log/feature-gate.js'
import { type BacklogPlaces, changeBacklogs, TENANTS_LEVEL } from '../state/groups/group-backlogs.js'
import { GroupTopics } from '../state/groups/group-topics.js'
import type { Group } from '../state/groups/groups.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import { Cancellations, type PendingCancellations } from './cancellations.js'
import { Dispatcher } from './dispatcher.js'
import { CAUSES, type CauseText, silenceCause } from './failures/causes.js'
import { DeadLetterWriter } from './failures/dead-letter-writer.js'
import type { LostWork, SharedLosses } from './failures/shared-losses.js'
import { GroupMemory } from './group-memory.js'
import { GroupRates } from './group-rates.js'
import { GroupReads, type GroupReadsPort } from './group-reads.js'
import { Holders } from './holders/holders.js'
import type { Takeover } from './holders/inherited-members.js'
import { LeaseWatch } from './holders/lease-watch.js'
import { HttpLeases } from './http-workers/http-leases.js'
import type { HttpWorkersPort } from './http-workers/http-workers-port.js'
import { LongPolls } from './http-workers/long-polls.js'
import type { TakenChanges } from './job-port.js'
import type { HeldByStart, Member } from './members/member.js'
import { MemberChoice } from './members/member-choice.js'
import { MemberSet } from './members/member-set.js'
import { MemberWatch } from './members/member-watch.js'
import { Notices } from './members/notices.js'
import { PrefetchRecalls } from './members/prefetch-recalls.js'
import { MessageStates, type MessageStatesPort } from './messages/message-states.js'
import { type Need, needOf } from './messages/need.js'
import type { Wants } from './messages/set-aside.js'
import { OutcomeHandler } from './outcome-handler.js'
import { rangeSetOf } from './range-sets.js'
import { Pauses } from './tenants/pauses.js'
import type { RecordBuffers } from './tenants/record-buffer.js'
import { TenantTurn } from './tenants/tenant-queues.js'
import type { TenantBlock } from './tenants/tenant-scheduler.js'
import { CROWDED_RANGES, Window } from './window.js'

/** The functions and values that a group needs from its surroundings. */
export interface GroupCoordinatorPort {
  readonly cancellations: PendingCancellations
  readonly context: EngineContext
  readonly readable: ReadableBatches | undefined
  readonly read: GroupReadsPort['read']
  readonly warm: GroupReadsPort['warm']
  /** Bytes of new messages that one group may keep in memory for each priority. */
  readonly groupBufferBytesMax: number
  readonly buffers: RecordBuffers
  readonly sharedLosses: SharedLosses
  /** Called when the state of some messages has changed, so that the changes are recorded soon. */
  handleProgress(coordinator: GroupCoordinator): void
  /**
   * Whether a change or the removal of the group has not committed yet. Until then nothing is handed out, and nothing
   * becomes a dead letter.
   */
  isChanging(coordinator: GroupCoordinator): boolean
  /** Whether an erasure is pending. Until it has committed, no message is handed out. */
  isErasing(): boolean
  /**
   * Called when there is more to do than fits in this turn of the event loop. `handleTurn` must then be called in
   * another turn.
   */
  wake(coordinator: GroupCoordinator): void
  /** Asks for a call of `handOut` at the end of this step of the engine. */
  handOutLater(coordinator: GroupCoordinator): void
  /** Sets the time at which `handleTick` must be called; infinity: never. */
  schedule(coordinator: GroupCoordinator, nextMs: number): void
  /** Records all changes so far. */
  flush(nowMs: number): void
  /** Appends dead letters, and records in the same atomic unit that their messages are dead. */
  post(topic: string, letters: readonly Uint8Array[], nowMs: number, copies?: TakenChanges): void
}

/** Counts of a group since this broker became the leader, or since the group was created. */
export interface GroupCounts {
  /** Deliveries to members. */
  readonly handedOut: number
  /** Messages that members have reported as done. */
  readonly done: number
  /** Deliveries that failed, including the last one of each dead message. */
  readonly failed: number
  /** The value of `failed` when a message was last done. */
  readonly failedBeforeDone: number
  /** Messages that became dead letters. */
  readonly dead: number
  /** Total time for which members held the messages that are done, in ms. */
  readonly workMs: number
}

/** The counts of a group that has not handed anything out yet. */
export const NO_COUNTS: GroupCounts = { handedOut: 0, done: 0, failed: 0, failedBeforeDone: 0, dead: 0, workMs: 0 }

/**
 * Assumed size of a message if nothing is known about it. Determines how much is read for each message that a member
 * can take.
 */
const MESSAGE_BYTES_USUAL = 1024

/** A batch stays whole for a member if it has at most this many times the member's share of the available messages. */
const WHOLE_SHARE_MAX = 1.25

/**
 * Decides which member of a group works on which messages. This state is not stored: each leader builds it from the
 * committed group. {@link MessageStates} has the state of each message.
 */
export class GroupCoordinator {
  readonly name: string
  readonly counts: { -readonly [K in keyof GroupCounts]: number } = { ...NO_COUNTS }
  /** When the last member left, moved forward by the time in which no broker has led since. */
  emptySinceMs: number
  readonly holders: Holders
  readonly rates: GroupRates
  readonly notices: Notices
  readonly recalls: PrefetchRecalls
  readonly outcomeHandler: OutcomeHandler
  readonly pauses: Pauses
  /** The messages that workers have taken over HTTP. */
  readonly httpLeases: HttpLeases
  /** The HTTP requests that wait for messages. */
  readonly longPolls: LongPolls
  readonly memory: GroupMemory
  readonly #port: GroupCoordinatorPort
  #group: Group
  #settings: GroupSettings
  #isPaused: boolean
  #stuckSoughtMs = Number.NEGATIVE_INFINITY
  #topics: GroupTopics
  /** When the messages of a topic that has left stop holding up their keys; infinity: never. */
  #keysFreeMs: number
  /** Until this time an earlier leader may have handed out messages; minus infinity: there was none. */
  readonly inheritedMs: number
  readonly #messagesPort: MessageStatesPort
  #messages: MessageStates
  readonly #memberSet: MemberSet = new MemberSet((connection, limit) => this.#doSuspectsWait(connection, limit))
  /** When the suspects that another group holds up are offered again. */
  #suspectsPollMs = Number.POSITIVE_INFINITY
  readonly #memberChoice = new MemberChoice({
    memberSet: this.#memberSet,
    group: () => this.#group,
    topics: () => this.#topics,
  })
  readonly #memberWatch: MemberWatch
  readonly #leaseWatch: LeaseWatch
  readonly #dispatcher: Dispatcher
  readonly #deadLetterWriter: DeadLetterWriter
  readonly #window: Window
  readonly #reads: GroupReads
  readonly #cancellations: Cancellations

  /** @param inherited  undefined: the group had no earlier leader */
  constructor(port: GroupCoordinatorPort, group: Group, nowMs: number, takeover: Takeover | undefined) {
    const { context, readable } = port
    this.#port = port
    this.name = group.name
    this.memory = new GroupMemory(context.budget.groupWork)
    this.emptySinceMs = nowMs
    this.#group = group
    this.#settings = group.settings
    this.#isPaused = group.isPaused
    this.#topics = new GroupTopics(group)
    this.#keysFreeMs = this.#topics.keysFreeMsAfter(nowMs)
    this.inheritedMs = takeover?.atMs ?? Number.NEGATIVE_INFINITY
    const needRecord = () => {
      port.handleProgress(this)
      port.wake(this)
    }
    this.rates = new GroupRates(context, group, this.inheritedMs, this.memory, needRecord)
    this.#window = new Window(context.options.limits.groupOpenRangesMax)
    this.pauses = new Pauses(context, group.name)
    this.#memberWatch = new MemberWatch(context, this.#memberSet, (atMs) => this.holders.hasHttpWorkers(atMs))
    const perTurn = context.options.limits.groupMessagesPerTurn ?? GROUP_MESSAGES_PER_TURN
    this.#leaseWatch = new LeaseWatch(this.#memberSet, perTurn)
    const messages = () => this.#messages
    const handOutLater = () => port.handOutLater(this)
    const parts = { context, memberSet: this.#memberSet, leases: this.#leaseWatch, messages, needRecord, handOutLater }
    this.holders = new Holders({ ...parts, group: () => this.#group, httpLeases: () => this.httpLeases }, takeover)
    this.#dispatcher = new Dispatcher(
      // Unlogged messages have the handout 0, and no rate counts them.
      { send: (to, packet) => context.send(to, packet, packet.handout === 0 ? undefined : this.rates.charge()) },
      context.authorizer,
      readable,
      this.#memberSet,
      context.jobPort.isNearlyFull,
    )
    this.#reads = new GroupReads({
      read: port.read,
      warm: port.warm,
      handleTaken: handOutLater,
      handleFailed: (error) => {
        const { code, message } = error
        this.longPolls.fail(error, context.delivery.nowMs)
        // If this broker no longer leads, the connections are already closed.
        for (const { connection } of [...this.members])
          if (context.connections.get(connection.id) !== undefined)
            context.disconnect(connection, code, message, context.delivery.nowMs)
      },
    })
    const shared = { context, name: group.name, reads: this.#reads, settings: () => this.#settings }
    this.notices = new Notices(context, group.name, shared.settings, () => this.#mayFetchAhead)
    this.recalls = new PrefetchRecalls({
      notices: this.notices,
      members: this.members,
      disconnected: () => this.holders.disconnected.members,
      nowMs: () => context.delivery.nowMs,
      inheritedUntilMs: () =>
        this.holders.inheritedMembers.areAwaited(context.delivery.nowMs) ? this.inheritedMs + START_PERMIT_MS : 0,
      emptyRequest: (member) => this.longPolls.empty(member, context.delivery.nowMs),
    })
    this.#cancellations = new Cancellations(context, group.name, this.notices, port.cancellations)
    this.#deadLetterWriter = new DeadLetterWriter({
      ...shared,
      wants: (topic) => this.wants(topic),
      isChanging: () => port.isChanging(this),
      flush: port.flush,
      post: port.post,
      handleDead: (count) => {
        this.counts.dead += count
        this.outcomeHandler.reviewFailed()
      },
    })
    this.#messagesPort = {
      ...shared,
      readable,
      perTurn,
      rates: this.rates.ofTenants,
      pauses: this.pauses,
      roster: this.holders.roster,
      inheritedMembers: this.holders.inheritedMembers,
      inheritedLoss: () => port.sharedLosses.ofInherited(this.name),
      pause: (tenant, untilMs) => this.#pause(tenant, untilMs),
      isChanging: () => port.isChanging(this),
      isCrowded: () => this.#isCrowded(),
      backlogsFill: () => this.#backlogsFill(),
      buffers: port.buffers,
      readBytesMax: () => port.groupBufferBytesMax,
      topics: () => this.#topics,
      mayRead: (topic) =>
        this.wants(topic) ||
        [...this.members].every(({ connection }) => mayRead(context.authorizer, connection.identity, [topic])),
      inheritedEnd: takeover?.offset ?? 0,
      hasCancelled: (from, to) => this.#cancellations.within(from, to).length > 0,
      isWindowFull: () => this.#checkWindow(),
      bufferBytes: () => this.#bufferBytes,
      handleProgress: () => port.handleProgress(this),
      wake: () => port.wake(this),
    }
    this.#messages = new MessageStates(this.#messagesPort, group)
    const ofMembers = { ...shared, messages, memberSet: this.#memberSet, counts: this.counts }
    this.outcomeHandler = new OutcomeHandler({
      ...ofMembers,
      leases: this.#leaseWatch,
      cancellations: this.#cancellations,
      recalls: this.recalls,
      rates: this.rates,
      pauseGroup: (untilMs) => this.#pause(null, untilMs),
      flush: port.flush,
    })
    const httpPort: HttpWorkersPort = {
      ...ofMembers,
      outcomeHandler: this.outcomeHandler,
      wants: (topic) => this.wants(topic),
      isChanging: () => port.isChanging(this),
      isSearching: (atMs) =>
        this.#reads.isAnyPending ||
        this.#messages.ready.isReadingAhead ||
        this.#messages.isLoading ||
        port.isChanging(this) ||
        this.holders.inheritedMembers.isUnsure(atMs),
      recordFirst: (offset) => this.holders.roster.recordFirst([offset, offset + 1]),
      handleProgress: () => port.handleProgress(this),
      handleLeft: (httpWorker, atMs) => {
        this.emptySinceMs = atMs
        this.holders.recentHttpWorkers.handleLeft(httpWorker, atMs)
      },
      hasSlotFor: (offset) => this.#hasSlotFor(offset, context.delivery.nowMs),
      wake: () => port.wake(this),
    }
    this.httpLeases = new HttpLeases(httpPort)
    this.longPolls = new LongPolls(httpPort, this.httpLeases)
  }

  /** Whether the group has no member, and no worker holds a message that it has taken over HTTP. */
  get isIdle(): boolean {
    return this.members.size === 0 && this.httpLeases.isEmpty
  }

  get settings(): GroupSettings {
    return this.#settings
  }

  get members(): ReadonlySet<Member> {
    return this.#memberSet.members
  }

  get messages(): MessageStates {
    return this.#messages
  }

  /** Whether nothing new is handed out, because too many messages are unfinished. */
  get isWindowFull(): boolean {
    return this.#window.isFull
  }

  /** The position of each level. Everything below it was handed out, or is not for the group. */
  get positions(): number[] {
    return this.#messages.ready.positions
  }

  /** How far the group has handed out messages above its positions; undefined: it has no backlogs. */
  get backlogPlaces(): BacklogPlaces | undefined {
    return this.#messages.progress.backlogPlaces
  }

  /**
   * Cancels messages. Those that wait in the group are done at once. The next record marks the others.
   * @param marks  which of the other messages are cancelled; all by default
   * @param by  who has asked for it
   * @returns how many are cancelled
   */
  cancel(
    offsets: readonly number[],
    nowMs: number,
    marks: (offset: number) => boolean = () => true,
    by?: string,
  ): number {
    const { done, marked } = this.#messages.cancel(
      offsets,
      nowMs,
      by,
      marks,
      (offset) => this.holders.of(offset).kind !== 'none',
    )
    this.#cancellations.add(marked, this.members)
    this.#port.handOutLater(this)
    return done.length + marked.length
  }

  wants(topic: string): boolean {
    return this.#topics.levelOf(topic) >= 0
  }

  /** Hands out retries that are due, and takes back the messages of members that have been silent for too long. */
  handleTick(nowMs: number): void {
    const { ackTimeoutMs } = this.#settings
    // Absent members may still claim messages that are due, even after their last attempt.
    if (!this.holders.inheritedMembers.isUnsure(nowMs)) this.#messages.takeDue(nowMs)
    if (nowMs >= this.holders.inheritedMembers.returnUntilMs) this.httpLeases.lapse(nowMs)
    this.#suspectsPollMs = Number.POSITIVE_INFINITY
    this.rates.ofTenants.handleTick(nowMs)
    this.#backlogsFill()
    this.#messages.ready.tenantQueues?.tenants.handleTick()
    if (nowMs >= this.#keysFreeMs) {
      this.#keysFreeMs = this.#topics.keysFreeMsAfter(nowMs)
      if (this.#messages.locks.isOrdered) this.#messages.resumeAll()
    }
    for (const member of this.holders.disconnected.takeDue(nowMs)) this.#takeBack(member, CAUSES.notBack, nowMs)
    this.#memberWatch.look(ackTimeoutMs, nowMs, (member, silentMs) => {
      this.rates.handleLost(member, this.#messages.ready.tenantQueues?.inWork)
      this.notices.sendRanges(member, 'lost', this.#takeBack(member, silenceCause(silentMs), nowMs))
    })
    this.#leaseWatch.look(ackTimeoutMs, nowMs, (held) => this.#lease(held, leaseMsFor(ackTimeoutMs), nowMs))
    this.#port.handOutLater(this)
  }

  /** Called when the limits or the pause of a tenant have changed. */
  handleTenantChanged(name: string, mustRecall = true): void {
    const tenants = this.#messages.ready.tenantQueues?.tenants
    const tenant = tenants?.get(name)
    if (tenant !== undefined) tenants!.review(tenant)
    if (mustRecall)
      this.recalls.recall((offset) => this.#messages.ready.tenantQueues?.inWork.mayBeOf(name, offset) ?? false)
    this.notices.reviewFetching(this.members)
    this.#port.handOutLater(this)
  }

  handleTurn(nowMs: number): void {
    this.#messages.handleTurn(nowMs, !this.holders.inheritedMembers.isUnsure(nowMs))
    this.#port.handOutLater(this)
  }

  /** The connection of the member with this key; undefined: there is none. */
  connectionOf(key: number | null | undefined): Connection | undefined {
    return this.#memberSet.withKey(key)?.connection
  }

  /** Whether members of an earlier leader may still return. If so, `again` is called later. */
  waitsForReturn(nowMs: number, again: () => void): boolean {
    if (!this.holders.claims.waitsForReturn(nowMs, again)) return false
    this.#port.schedule(this, this.#nextDeadlineMs(nowMs))
    return true
  }

  /**
   * Adds a member whose client already has the answer to JOIN.
   * @param lost  half-open ranges of lost messages that did not fit into that answer
   * @param lastHandout  see `JoinPacket.lastHandout`
   */
  join(member: Member, lost: readonly number[], lastHandout?: number): void {
    for (const tenant of this.rates.handleJoined(member, lastHandout)) this.handleTenantChanged(tenant, false)
    this.notices.sendRanges(member, 'lost', lost)
    this.notices.sendRanges(member, 'revoked', this.#messages.revoked.among(member.held))
    this.#cancellations.tell(member, [...member.held, ...member.answered])
    this.#messages.reportHeld(member.heldByStart)
    if (member.key !== undefined) this.#messages.ready.tenantQueues?.inWork.reviewInherited()
    member.boundRunning(countOf(member.heldByStart.begun))
    this.holders.roster.add(member)
    this.#memberSet.add(member)
    if (member.reportsStarts) this.#port.sharedLosses.handleJoined(member.connection, member.id, this.name)
    this.#memberChoice.handleJoined(member)
    if (this.#window.isFull) this.#tellWindow(member)
    this.#port.handOutLater(this)
  }

  /** Called when the member can take more messages: it has new credit, or its connection is no longer blocked. */
  handleWritable(member: Member): void {
    this.#memberSet.update(member)
    this.holders.roster.expect(member.creditMessages * this.#memberSet.readyCount)
    this.#port.handOutLater(this)
  }

  /**
   * Removes a member. Its messages go to others.
   *
   * - `left`: it gave its messages back. Those that it had begun and that bear no interruption are dead.
   * - `lost`: its connection ended without a DISCONNECT. A member with a key keeps its messages for a while, because
   *   its process may still be running.
   * - `stopped`: this broker stops. A member with a key keeps its messages for `ackTimeoutMs`, also with the next
   *   leader.
   */
  leave(member: Member, end: 'left' | 'lost' | 'stopped', nowMs: number): void {
    if (!this.#memberSet.delete(member)) return
    this.#memberChoice.handleLeft(member)
    this.holders.roster.set(member.key, undefined)
    // A member cannot return a handout that was still on its way, or waited for its charge.
    if (end === 'left')
      for (const { ranges, handedMs } of member.unbegunHandouts())
        this.rates.refund(ranges, handedMs, this.#messages.ready.tenantQueues?.inWork)
    else this.rates.handleLost(member, this.#messages.ready.tenantQueues?.inWork)
    const isLost = end === 'lost' && (member.heldCount > 0 || member.isSilent)
    this.holders.lastLost = isLost ? { clientId: member.connection.clientId, process: member.process } : undefined
    const { ackTimeoutMs } = this.#settings
    const runsOnce = (offset: number) => bearsNoInterruption(this.#messages.policy.limitsOf(offset))
    // A member that has settled messages recently is kept, too. It may not have received the answer, and may report
    // them again.
    const isInDoubt = nowMs - member.settledMs < SETTLE_DOUBT_MS
    const isKept =
      member.key !== undefined && (member.heldCount > 0 || isInDoubt || this.#messages.jobs.waitsFor(member.key))
    if (end === 'lost' && isKept)
      this.holders.disconnected.add(member, this.#memberWatch.silentMsOf(member, nowMs), ackTimeoutMs, nowMs)
    else if (end === 'lost') this.#takeBack(member, CAUSES.disconnected, nowMs)
    else if (end === 'stopped' && isKept) {
      this.#lease(member.heldByStart, ackTimeoutMs, nowMs)
      this.holders.disconnected.keep(member, nowMs + ackTimeoutMs, nowMs)
    } else if (member.reportsStarts && [...offsetsOf(member.heldByStart.begun)].some(runsOnce))
      this.#takeBack(member, CAUSES.left, nowMs)
    else this.#messages.takeBack(this.#memberSet.releaseAll(member), nowMs)
    if (end === 'left') this.#port.sharedLosses.handleLeft(member.connection, member.id)
    if (this.members.size === 0) {
      this.emptySinceMs = nowMs
      // Frees the buffered messages: no member needs them now, and there may be many groups.
      this.#messages.ready.forgetRead()
    }
    this.#port.handOutLater(this)
  }

  /**
   * Buffers a committed batch of a topic that the group {@link wants}. {@link handOut} hands it out together with the
   * other batches of the commit.
   */
  handleCommitted(batch: Uint8Array, topic: string, nowMs: number): void {
    const level = this.#messages.ready.levelFor(topic)
    if (this.members.size === 0 && this.#settings.tenants === undefined) return level.fallBehind(batch)
    const bytesMax = this.#port.groupBufferBytesMax
    // The rows of jobs come with the last batch of their atomic unit.
    if (level.isFull(bytesMax) && !continuesUnit(batch)) this.handOut(nowMs)
    // A batch beyond the group's share is read when a member can take it. Tenants are sorted without a member.
    const isTooLarge = batch.byteLength > bytesMax && this.#settings.tenants === undefined
    if (isTooLarge && this.#memberSet.next === undefined) level.fallBehind(batch)
    else level.handleCommitted(batch, topic, bytesMax)
  }

  /**
   * Hands out a QoS 0 batch of a topic that the group {@link wants} to one MQTT subscriber, round robin.
   * @returns whether one was ready; otherwise the batch is lost
   */
  handleUnlogged(batch: Uint8Array): boolean {
    return !this.#isPaused && this.#dispatcher.giveUnlogged(batch)
  }

  /**
   * Called when the settings or the position of the group have changed.
   * @param hasMoved  whether the group has another position, so that members lose their messages
   */
  handleChanged(group: Group, hasMoved: boolean): void {
    this.#port.handOutLater(this)
    this.#group = group
    const mustRecall =
      (group.isPaused && !this.#isPaused) || limitsTextOf(this.#settings) !== limitsTextOf(group.settings)
    const mustRestart = changeBacklogs(this.#settings, group.settings)
    this.#settings = group.settings
    this.#isPaused = group.isPaused
    this.#topics = new GroupTopics(group)
    this.#keysFreeMs = Math.min(this.#keysFreeMs, this.#topics.keysFreeMsAfter(this.#port.context.delivery.nowMs))
    this.rates.handleSettings(group.settings)
    this.#memberChoice.handleChanged()
    for (const member of this.members) member.servedMs = this.#port.context.delivery.nowMs
    const areTold = this.notices.reviewFetching(this.members)
    if (mustRecall) this.recalls.recall()
    if (hasMoved) return this.#handleMoved()
    if (!areTold) for (const member of this.members) this.notices.send(member)
    if (mustRestart) return this.#messages.restart(this.holders.held.toArray())
    this.#messages.ready.handleSettings()
  }

  /**
   * Members lose their messages. But a handler may still run, so its message keeps the place of its key, its name and
   * its tenant, if its member will report the end: the message is cancelled, or is revoked.
   */
  #handleMoved(): void {
    const cancelledOf = (lists: readonly (readonly number[])[]) =>
      rangeSetOf([...pairsOf(lists.flat())].flatMap(([from, to]) => this.#cancellations.within(from, to)))
    const told = [...this.members, ...this.holders.disconnected.members].filter(({ reportsStarts }) => reportsStarts)
    const kept = cancelledOf(told.map(({ heldByStart }) => heldByStart.begun))
    const inherited = cancelledOf([this.#messages.inherited.leased.begun])
    this.holders.claims.handleMoved()
    const revoked = [this.httpLeases.handleMoved()]
    for (const member of [...this.members, ...this.holders.disconnected.members]) {
      const { returnsRevoked } = member
      const taken = returnsRevoked ? member.revokeAll(kept) : this.#memberSet.takeBack(member, kept)
      if (returnsRevoked) revoked.push(taken)
      if (this.members.has(member)) this.notices.sendRanges(member, returnsRevoked ? 'revoked' : 'lost', taken)
    }
    this.longPolls.handleMoved()
    this.#reads.forget()
    this.#messages.close()
    this.#messages = new MessageStates(this.#messagesPort, this.#group)
    const untilMs = this.#port.context.delivery.nowMs + leaseMsFor(this.#settings.ackTimeoutMs)
    this.#messages.adopt(kept.toArray(), inherited.toArray(), revoked.flat(), untilMs)
  }

  /** Tells the other groups what this one takes of their memory. Call it when its committed state has changed. */
  noteMemory(): void {
    this.memory.fillOfUnfinished(this.#openRanges, this.#group.waiting.size)
    this.#backlogsFill()
  }

  /** Hands out as many messages as members have credit for. A second call at once finds nothing more to do. */
  handOut(nowMs: number): void {
    // The window is checked even if no member can take messages now, because its state is shown to people and reported
    // to members.
    if (this.#window.isFull) this.#checkWindow()
    this.#serveMembers(nowMs)
    this.#dispatcher.endRounds(this.#messages.jobs)
    this.review(nowMs)
  }

  /** Replaces {@link handOut} after an input that has freed neither a message nor a member. */
  review(nowMs: number): void {
    // The end of a catch-up is recorded at once, because a broker that knows no floors would repeat it.
    if (this.#topics.isBehind(this.#group.positions) && !this.#topics.isBehind(this.positions))
      this.#port.handleProgress(this)
    if (this.outcomeHandler.reviewFailed()) this.#port.handleProgress(this)
    this.longPolls.look(nowMs)
    this.recalls.review(nowMs)
    this.#port.schedule(this, this.#nextDeadlineMs(nowMs))
  }

  #serveMembers(nowMs: number): void {
    if (this.#settings.tenants !== undefined) this.#reviewFetched(nowMs)
    const messages = this.#messages
    if (messages.isLoading || this.#port.isChanging(this)) return
    this.holders.inheritedMembers.review(this.#group, messages, this.holders.roster, this.#port.context.delivery)
    if (messages.isLoading || !messages.locks.readKeys()) return
    this.holders.claims.runWaiting()
    // A member that has just joined may have changed the group, or claimed messages.
    if (this.#port.isChanging(this) || messages.isLoading || !messages.locks.readKeys()) return
    messages.readAhead()
    if (this.holders.inheritedMembers.isUnsure(nowMs)) return
    // A pause may end between two ticks, and the message that asked for it goes first.
    const { nextDueMs = Number.POSITIVE_INFINITY } = messages
    if (nextDueMs <= Math.min(nowMs, this.pauses.lastEndMs)) messages.takeDue(nowMs)
    this.#deadLetterWriter.resume(messages)
    if (this.#isPaused || nowMs < this.#resumesMs || this.#port.isErasing()) return
    const wants: Wants = {
      countOf: (need) => this.#memberChoice.wantedOf(need, nowMs),
      kinds: (countMax) => this.#memberChoice.readyKinds(countMax),
    }
    const takes = (need: Need) => this.#memberChoice.nextFor(need, nowMs) !== undefined
    messages.resumeAside(wants)
    // Number of members that have not received their share of the available messages yet.
    let turns = 0
    for (;;) {
      const first = this.#memberSet.next
      const quota = Math.min(this.rates.ofGroup.leftAt(nowMs), this.#slotsLeft)
      if (first === undefined || quota < 1) return
      const { readyCount } = this.#memberSet
      const free = Math.min(quota, first.roomAt(nowMs) + readyCount - 1)
      const demand = { room: free, takes, kinds: wants.kinds }
      const source = messages.ready.next(demand)
      if (source === undefined) {
        // The redeliveries that kept these messages aside may have ended in this loop, and no event would follow.
        if (messages.resumeAside(wants)) continue
        // This loop may have freed keys, or made room for more tenants.
        if (!messages.readAhead() && !messages.advanceBack(demand)) return
        continue
      }
      const { batch, count, firstOffset } = source.slices[0]!
      const { room } = this.holders.roster
      if (room < 1 || this.holders.roster.waitsForRecord(batch)) return
      const need = needOf(source.slices[0]!, messages.jobs, messages.suspects)
      const member = this.#memberChoice.nextFor(need, nowMs)
      if (member === undefined) {
        messages.setAside(source, need)
        continue
      }
      if (messages.resumeBefore(firstOffset, wants) || messages.advanceBack(demand, firstOffset)) continue
      if (turns === 0 || turns > readyCount) turns = readyCount
      const share = Math.ceil(source.count / turns--)
      // Splitting a batch costs more than sending it. So a batch that is not much larger than the share stays whole.
      const fitting = count <= WHOLE_SHARE_MAX * share ? count : share
      // The number of messages that tenants may get is not known ahead, so several members take turns.
      const wanted = source instanceof TenantTurn ? (readyCount > 1 ? 1 : source.count) : fitting
      const given = this.#dispatcher.give(member, messages, source, Math.min(quota, wanted, room), nowMs)
      this.#leaseWatch.handleServed(member, nowMs)
      this.counts.handedOut += given
      this.rates.take(given, nowMs)
    }
  }

  /**
   * Whether a member is free for a message that is new or ready, and nothing holds the message back. That is never so
   * at rest. For tests and the simulator.
   */
  couldHandOut(topic: string, offset: number, nowMs: number): boolean {
    const messages = this.#messages
    const { tenants } = this.#settings
    if (this.#isPaused || nowMs < this.#resumesMs || this.holders.inheritedMembers.areAwaited(nowMs)) return false
    if (this.#window.isFull || this.rates.ofGroup.leftAt(nowMs) < 1 || this.#slotsLeft < 1) return false
    // Only the log knows the key and the tenant of the message. So any other message may be the one that it waits for.
    if (messages.locks.isOrdered && (this.holders.inWork > 0 || this.#group.waiting.size > 0)) return false
    const known = tenants && messages.ready.tenantQueues!.tenants
    if (known && [...known.values()].some((tenant) => known.holdOf(tenant) !== undefined)) return false
    const need = { topic, kind: messages.jobs.kindAt(offset), suspectLimit: messages.suspects.limitOf(offset) }
    return !messages.locks.otherJobOf(offset) && this.#memberChoice.nextFor(need, nowMs) !== undefined
  }

  /** Whether the message is a suspect of a crash, and the ready members of its kind have too many others. */
  waitsForSuspects(offset: number, kind: string): boolean {
    const limit = this.#messages.suspects.limitOf(offset)
    const isFit = (member: Member) => member.hasKind(kind) && this.#memberSet.roomForSuspects(member, limit) > 0
    return limit !== undefined && this.#memberSet.nextAmong(isFit) === undefined
  }

  /** What runs on a connection; without one, what members of earlier leaders were running. @internal */
  lostWorkOf(connection: Connection | undefined): LostWork {
    const { suspects, inherited } = this.#messages
    return suspects.lostWorkOf(offsetsOf(connection ? this.#memberSet.begunOn(connection) : inherited.leased.begun))
  }

  /** See `HeldSuspects.holdUp`. @internal */
  holdUp(connection: Connection, limit: number): boolean {
    return this.#memberSet.holdUp(connection, limit, this.#port.context.delivery.nowMs)
  }

  #doSuspectsWait(connection: Connection, limit: number): boolean {
    const { waiting, haveCrashedAgain } = this.#messages.suspects
    if (waiting.size > 0) return true
    if (!haveCrashedAgain || !this.#port.sharedLosses.isHeldUp(this.name, connection, limit)) return false
    this.#suspectsPollMs = Math.min(this.#suspectsPollMs, this.#port.context.delivery.nowMs + SUSPECT_POLL_MS)
    return true
  }

  /** See {@link MemberWatch.isFrozen}. */
  isFrozen(member: Member, nowMs: number): boolean {
    return this.#memberWatch.isFrozen(member, nowMs)
  }

  /** The limit or rate of the whole group that lets no message out now. */
  get blockingLimit(): TenantBlock | undefined {
    const { nowMs } = this.#port.context.delivery
    if (this.#slotsLeft < 1) return { reason: 'limit', untilMs: Number.POSITIVE_INFINITY }
    const untilMs = Math.max(
      this.rates.restedMs,
      this.rates.ofGroup.leftAt(nowMs) < 1 ? this.rates.ofGroup.nextMsFrom(nowMs) : 0,
    )
    return untilMs > nowMs ? { reason: 'rate', untilMs } : undefined
  }

  #hasSlotFor(offset: number, nowMs: number): boolean {
    const { inWorkMax, tenants } = this.#settings
    // Members of an earlier leader may still claim any place.
    if (this.holders.inheritedMembers.areAwaited(nowMs))
      return !inWorkMax && tenants === undefined && !this.#messages.locks.isOrdered
    return this.#slotsLeft > 0 && (this.holders.inWork === 0 || this.#messages.locks.hasSlotFor(offset))
  }

  /** How many more messages `inWorkMax` allows. */
  get #slotsLeft(): number {
    return (this.#settings.inWorkMax || Number.POSITIVE_INFINITY) - this.holders.slotsInUse
  }

  /** Nothing is handed out before this time: a consumer has paused the group, or its rate may be used up. */
  get #resumesMs(): number {
    return Math.max(this.pauses.untilMsOf(null), this.rates.restedMs)
  }

  #reviewFetched(nowMs: number): void {
    this.notices.reviewFetching(this.members)
    if (Math.abs(nowMs - this.#stuckSoughtMs) < GROUP_STUCK_MS) return
    this.#stuckSoughtMs = nowMs
    const stuck = [...this.members, ...this.holders.disconnected.members].flatMap((each) => [
      ...each.unbegunSince(nowMs - GROUP_STUCK_MS),
    ])
    this.#messages.ready.tenantQueues?.inWork.setStuck(stuck)
  }

  /** A message that waits in a worker would hold a place under a limit, or begin during a pause. */
  get #mayFetchAhead(): boolean {
    const { tenants, inWorkMax, rate, ratePerSec } = this.#settings
    if (tenants === undefined || tenants.inWorkMax || tenants.rate) return false
    if (inWorkMax || rate || ratePerSec || this.#isPaused) return false
    const { state, delivery } = this.#port.context
    return this.pauses.lastEndMs <= delivery.nowMs && state.tenantLimits.ownOf(this.name).size === 0
  }

  #pause(tenant: string | null, untilMs: number): void {
    const { context } = this.#port
    const isStored = tryFeatureLevel(context, TENANTS_LEVEL, 'a pause', context.delivery.nowMs)
    const wasPaused = this.pauses.untilMsOf(tenant) > context.delivery.nowMs
    this.pauses.add(tenant, Math.ceil(untilMs), isStored)
    this.#port.handleProgress(this)
    if (tenant !== null) return this.handleTenantChanged(tenant, !wasPaused)
    this.notices.reviewFetching(this.members)
    if (!wasPaused) this.recalls.recall()
  }

  #backlogsFill(): number {
    return this.memory.fillOfBacklogs(this.#messages.ready.backlogs.table)
  }

  #isCrowded(): boolean {
    const { context } = this.#port
    const rangesMin = context.options.limits.groupCrowdedRanges ?? CROWDED_RANGES
    if (this.#openRanges < rangesMin || this.#backlogsFill() >= 1) return false
    if (context.queue.featureLevel >= TENANTS_LEVEL) return true
    if (![...this.members].some(({ connection }) => connection.knowsJobs)) return false
    return tryFeatureLevel(context, TENANTS_LEVEL, 'the backlog of a key', context.delivery.nowMs)
  }

  /**
   * Number of separate ranges of unfinished messages that count for the window. Jobs that are set aside do not, or a
   * kind without a worker would stop the others. The limit on jobs bounds them.
   */
  get #openRanges(): number {
    return Math.max(0, this.#group.open.count + this.#messages.progress.openRanges - this.#messages.jobsAside)
  }

  #nextDeadlineMs(nowMs: number): number {
    let nextMs = Math.min(
      (this.holders.inheritedMembers.isUnsure(nowMs) ? undefined : this.#messages.nextDueMs) ??
        Number.POSITIVE_INFINITY,
      this.holders.inheritedMembers.nextMs(nowMs),
      this.#memberWatch.nextMs,
      this.#leaseWatch.nextMs,
      this.longPolls.nextMs,
      this.recalls.nextMs,
      Math.max(this.httpLeases.nextMs, this.holders.inheritedMembers.returnUntilMs),
      this.#keysFreeMs,
      this.#suspectsPollMs,
      this.rates.ofTenants.nextMs ?? Number.POSITIVE_INFINITY,
      this.#messages.ready.tenantQueues?.tenants.nextMs ?? Number.POSITIVE_INFINITY,
      nowMs < this.#resumesMs ? this.#resumesMs : Number.POSITIVE_INFINITY,
      this.holders.disconnected.nextMs,
      nowMs < this.holders.inheritedMembers.returnUntilMs
        ? this.holders.inheritedMembers.returnUntilMs
        : Number.POSITIVE_INFINITY,
    )
    if (this.members.size > 0 && this.rates.ofGroup.leftAt(nowMs) < 1)
      nextMs = Math.min(nextMs, this.rates.ofGroup.nextMsFrom(nowMs))
    const { idleExpirySec } = this.#settings
    if (this.isIdle && idleExpirySec > 0) nextMs = Math.min(nextMs, this.emptySinceMs + 1000 * idleExpirySec)
    return nextMs
  }

  /**
   * Records leases. The report of a start may be on its way, so the other messages get one too. Theirs is short,
   * because the member may never have got them.
   */
  #lease({ begun, unbegun }: HeldByStart, forMs: number, nowMs: number): void {
    this.#messages.lease(begun, nowMs + forMs, 'begun')
    this.#messages.lease(unbegun, nowMs + Math.min(forMs, GROUP_AWAY_MS), 'unbegun')
  }

  /**
   * Takes all messages from a lost member. Messages that it had started count as failed; messages that only waited in
   * its client do not.
   * @returns all its messages, as ascending half-open ranges
   */
  #takeBack(member: Member, cause: CauseText, nowMs: number): readonly number[] {
    const loss = member.reportsStarts ? this.#port.sharedLosses.of(this.name, member.connection) : undefined
    const { begun, waiting, all } = this.#memberSet.lose(member)
    if (this.members.has(member)) this.holders.roster.add(member)
    else this.holders.roster.set(member.key, undefined)
    if (member.key !== undefined) this.holders.roster.recordFirst(all)
    const { remote } = member.connection
    const { clientId } = partsOfSessionKey(member.connection.clientId)
    const messages = countOf(all)
    const error = this.#messages.policy.worded(cause)
    const lost = { clientId, remote, cause: cause(GROUP_NOUNS), messages }
    this.#port.context.options.outbox.consumerLost?.(
      this.name,
      isOfQueue(this.name) ? { ...lost, jobError: error } : lost,
    )
    this.counts.failed += countOf(begun)
    this.#messages.jobs.handleLeft(begun)
    const { suspects } = this.#messages
    if (member.reportsStarts) suspects.add(waiting, 'unknown')
    // The started messages get no backoff, because the cause of this failure may affect only this member.
    this.#messages.fail(begun, {
      cause: error,
      clientId,
      reason: 'lost',
      crash: loss && { ...loss, ...suspects.crashOf(offsetsOf(begun), loss.isShared) },
      isFinal: false,
      delayMs: 0,
      atMs: nowMs,
    })
    this.#messages.takeBack(waiting, nowMs)
    return all
  }

  /** Bytes of new messages to read ahead: about as much as members can take now. */
  get #bufferBytes(): number {
    const messages = this.#memberSet.readyCount * (this.#memberSet.next?.creditMessages ?? 0)
    return Math.min(Math.max(messages * MESSAGE_BYTES_USUAL, SPARSE_READ_BYTES_MAX), this.#port.groupBufferBytesMax)
  }

  /**
   * Updates the window, and notifies the members if its state has changed.
   * @returns whether the window is full, so that no new messages are handed out
   */
  #checkWindow(): boolean {
    // The log lists messages with a lease as waiting, so those in work are counted apart.
    const ranges = Math.max(this.#openRanges, this.#memberSet.inWorkRanges)
    const waiting = this.#group.waiting.size
    if (this.#window.update(ranges, waiting, this.memory.fillOfUnfinished(ranges, waiting)))
      for (const member of this.members) this.#tellWindow(member)
    return this.#window.isFull
  }

  #tellWindow({ connection, id, isRequest }: Member): void {
    if (isRequest) return
    const open = Math.min(this.holders.inWork + this.#group.waiting.size, 0xffff_ffff)
    const { outbox } = this.#port.context.options
    outbox.send(connection.id, { type: PacketType.WINDOW, subscriptionId: id, isFull: this.#window.isFull, open })
  }
}

/** Equal for settings that let the same number of messages start. */
function limitsTextOf({ inWorkMax, ratePerSec, rate, tenants }: GroupSettings): string {
  const rates = [rate, tenants?.rate].map((each) => [each?.count, each?.perMs, each?.burst])
  return String([inWorkMax, ratePerSec, tenants?.inWorkMax, rates])
}
