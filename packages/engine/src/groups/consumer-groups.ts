import {
  type BeginPacket,
  type Charge,
  Compression,
  type CreditPacket,
  compressionOf,
  decodeOutcome,
  GomqError,
  isOfQueue,
  PacketType,
  type ProgressPacket,
  placeText,
  type SettlePacket,
  TopicCache,
  type UnsubscribePacket,
} from '@gomq/protocol'
import { mayWorkIn } from '../access/group-access.js'
import { Principal } from '../access/principal.js'
import { type Reply, recordsOf } from '../calls/reply.js'
import { Deadlines } from '../collections/deadlines.js'
import { TopicTrie } from '../collections/topic-trie.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { answerErrors } from '../context/late-errors.js'
import { ReadableBatches } from '../delivery/readable-batches.js'
import {
  ACKED_CURSOR_OFFSETS,
  DRAIN_GRACE_MS,
  GROUP_RETURN_MS,
  GROUPS_BUFFER_BYTES_MAX,
  GROUPS_PASSING_PER_TURN,
  READ_BYTES_MAX,
  SPARSE_READ_BYTES_MAX,
} from '../limits.js'
import type { LogReads } from '../log/log-reads.js'
import { keyAt, type MessageKey } from '../records/message-key.js'
import type { ControlRecord } from '../state/control-record.js'
import type { Group } from '../state/groups/groups.js'
import { SharedLosses } from './failures/shared-losses.js'
import { GroupCoordinator, type GroupCoordinatorPort } from './group-coordinator.js'
import type { GroupReadsPort } from './group-reads.js'
import { GroupRecords } from './group-records.js'
import type { Takeover } from './holders/inherited-members.js'
import { Idling } from './idling.js'
import { ClockEcho } from './members/clock-echo.js'
import type { Member } from './members/member.js'
import { Qos0Messages } from './qos0-messages.js'
import { RetentionLosses } from './retention-losses.js'
import { RecordBuffers } from './tenants/record-buffer.js'
import { WaitingResults } from './waiting-results.js'

/** Largest number of topics whose matching groups are cached. The cache is cleared when a group changes. */
const MATCHES_MAX = 10_000

const NO_GROUPS: readonly GroupCoordinator[] = []

/** A member with the group that it belongs to. */
export interface Membership {
  readonly member: Member
  readonly coordinator: GroupCoordinator
}

/**
 * The entry point of consumer groups. Knows the members of each connection and handles their packets.
 * {@link GroupCoordinator} decides which member gets which message.
 */
export class ConsumerGroups {
  readonly records: GroupRecords
  readonly losses: RetentionLosses
  readonly idling: Idling
  readonly waitingResults: WaitingResults
  /** @internal */
  readonly qos0: Qos0Messages = new Qos0Messages((name) => this.coordinatorOf(name))
  /** Number of erasures that have not committed. */
  pendingErasures = 0
  readonly #context: EngineContext
  readonly #port: GroupCoordinatorPort
  readonly #coordinators = new Map<string, GroupCoordinator>()
  /** By connection id, then by the subscription id that the client has chosen. */
  readonly #memberships = new Map<number, Map<number, Membership>>()
  /** Groups that have more to do than fits in one turn of the event loop. */
  readonly #turns = new Set<GroupCoordinator>()
  /** Requests for groups that are still loading their unfinished messages. Tried again in each turn. */
  #nextTurn: (() => void)[] = []
  /** Groups that may have more to dispatch at the end of this step. */
  readonly #marked = new Set<GroupCoordinator>()
  #isInStep = false
  #isDraining = false
  /** When a worker was last closing, in ms since the drain began. */
  #drainGraceFromMs = 0
  /** Names of the groups that have yet to move past messages that are not for them or are gone. */
  readonly #passing = new Set<string>()
  readonly #trie = new TopicTrie<GroupCoordinator>()
  readonly #matches = new TopicCache<readonly GroupCoordinator[]>(MATCHES_MAX)
  readonly #deadlines = new Deadlines<GroupCoordinator>()
  /** Groups that existed under an earlier leader. */
  readonly #inherited = new Set<string>()
  /** Includes all groups that do not know yet what their absent members may hold. */
  readonly #unsure = new Set<GroupCoordinator>()
  #takeover: Takeover = { atMs: 0, offset: 0, openMs: 0, returnUntilMs: 0 }
  readonly #reads: LogReads

  constructor(context: EngineContext, reads: LogReads) {
    this.#reads = reads
    this.#context = context
    const { inflate, crc32 } = context.options
    this.records = new GroupRecords(context, this)
    this.losses = new RetentionLosses(context, this)
    this.idling = new Idling(context, this)
    this.waitingResults = new WaitingResults(
      context,
      (membership) => this.membershipOf(membership.member.connection, membership.member.id) === membership,
    )
    // A read for a deleted group may finish after a new group with the same name was created.
    const isThere = (coordinator: GroupCoordinator) => this.#coordinators.get(coordinator.name) === coordinator
    const { groupsBufferBytesMax = GROUPS_BUFFER_BYTES_MAX } = context.options.limits
    const shareOfBuffer = () => groupsBufferBytesMax / this.#coordinators.size
    this.#port = {
      context,
      cancellations: this.records.cancellations,
      readable: inflate && new ReadableBatches(inflate, crc32),
      read: this.read,
      warm: (offsets, bytesMax) => this.#reads.readEach(offsets, Boolean, bytesMax, Boolean, () => undefined),
      get groupBufferBytesMax() {
        return Math.min(Math.max(shareOfBuffer(), SPARSE_READ_BYTES_MAX), READ_BYTES_MAX)
      },
      sharedLosses: new SharedLosses({
        names: () => this.#coordinators.keys(),
        lostWorkOf: (name, connection) => this.#coordinators.get(name)?.isolation.lostWorkOf(connection),
        holdUp: (name, connection, limit) => this.#coordinators.get(name)?.isolation.holdUp(connection, limit) ?? false,
      }),
      buffers: new RecordBuffers(context.options.limits.tenantsBufferBytesMax ?? groupsBufferBytesMax / 2),
      handleProgress: (coordinator) => {
        if (isThere(coordinator)) this.records.dirty.add(coordinator)
      },
      wake: (coordinator) => {
        this.#turns.add(coordinator)
        context.turns.wake()
      },
      dispatchLater: (coordinator) => this.dispatchLater(coordinator),
      isDraining: () => this.#isDraining,
      isErasing: () => this.pendingErasures > 0,
      isChanging: (coordinator) => this.records.changing.has(coordinator.name) || !isThere(coordinator),
      schedule: (coordinator, nextMs) => {
        if (nextMs === Number.POSITIVE_INFINITY || !isThere(coordinator)) this.#deadlines.delete(coordinator)
        else this.#deadlines.set(coordinator, nextMs)
      },
      flush: (nowMs) => this.records.flush(nowMs),
      post: (topic, letters, nowMs, copies) =>
        // The dead letters and the progress record form one atomic unit. Otherwise a crash between them could lose a
        // message, or cause a second dead letter for it.
        void this.records.write(
          [...letters.map((batch) => ({ batch, topic })), ...(copies?.batches ?? [])],
          nowMs,
          copies?.handleCommitted,
          copies?.records,
        ),
    }
  }

  /** When {@link handleTick} must be called next; undefined: not before another input. */
  get nextDeadlineMs(): number | undefined {
    return this.#deadlines.nextMs
  }

  /** The {@link GroupCoordinator} of a group; undefined: this leader has not created it yet, see {@link begin}. */
  coordinatorOf(name: string): GroupCoordinator | undefined {
    return this.#coordinators.get(name)
  }

  /** Creates the {@link GroupCoordinator} of a group that {@link coordinatorOf} does not find. */
  begin(group: Group, nowMs: number): GroupCoordinator {
    const coordinator = new GroupCoordinator(
      this.#port,
      group,
      nowMs,
      this.#inherited.has(group.name) ? this.#takeover : undefined,
    )
    if (coordinator.holders.inheritedMembers.isUnsure(nowMs)) this.#unsure.add(coordinator)
    coordinator.emptySinceMs -= this.#context.state.idleGroups.idleMsOf(group.name)
    this.#coordinators.set(group.name, coordinator)
    coordinator.window.noteMemory()
    for (const filter of group.settings.filters) this.#trie.add(filter, coordinator)
    this.#matches.clear()
    return coordinator
  }

  /**
   * The group's {@link GroupCoordinator}, if its messages can be changed now. `coordinator` is undefined if there is no
   * such group. Undefined: a change of the group is pending, or it is loading.
   */
  ifReady(name: string, nowMs: number): { readonly coordinator: GroupCoordinator | undefined } | undefined {
    if (this.records.changing.has(name)) return undefined
    const group = this.#context.state.groups.get(name)
    const coordinator = group && (this.#coordinators.get(name) ?? this.begin(group, nowMs))
    return coordinator?.messages.isLoading ? undefined : { coordinator }
  }

  /** Calls `run` as soon as the group is {@link ifReady ready}, perhaps at once. */
  whenReady(name: string, run: (coordinator: GroupCoordinator | undefined) => void): void {
    const again = () => this.whenReady(name, run)
    const ready = this.ifReady(name, this.#context.delivery.nowMs)
    if (ready !== undefined) run(ready.coordinator)
    else if (!this.records.defers(name, again)) this.#nextTurn.push(again)
  }

  /**
   * Like {@link whenReady}, but the members of an earlier leader first get their time to come back. Only they know
   * which messages they hold and have started.
   */
  whenMembersAreKnown(name: string, run: (coordinator: GroupCoordinator | undefined) => void): void {
    this.whenReady(name, (coordinator) => {
      if (!coordinator?.waitsForReturn(this.#context.delivery.nowMs, () => this.whenMembersAreKnown(name, run)))
        run(coordinator)
    })
  }

  /** The reply to a change that may pause or limit a group. After it no worker begins what it had fetched ahead. */
  afterRecall<Result>(name: string, reply: Reply<Result> | undefined): Reply<Result> | undefined {
    if (reply === undefined) return undefined
    const later = (result: Result) => {
      const coordinator = this.#coordinators.get(name)
      if (coordinator === undefined) reply(result)
      else if (this.#context.state.groups.get(name)?.isPaused) this.afterAllRecalls(name, () => reply(result))
      else coordinator.recalls.whenOver(() => reply(result))
    }
    return Object.assign(later, reply)
  }

  /** For a repeated change, which recalls nothing. An earlier leader may not have finished the first one's recall. */
  afterAllRecalls(name: string, then: () => void): void {
    const coordinator = this.#coordinators.get(name)
    if (coordinator === undefined) return then()
    coordinator.recalls.recall(() => false)
    coordinator.recalls.whenOver(then)
    this.dispatchLater(coordinator)
  }

  /** The key of a stored message. */
  keyAt(batch: Uint8Array, index: number): MessageKey {
    return keyAt(compressionOf(batch) === Compression.NONE ? batch : (this.#port.readable?.of(batch) ?? batch), index)
  }

  /** Lets {@link endStep} serve the group. A command that runs outside a step gets one in the next turn. */
  dispatchLater(coordinator: GroupCoordinator): void {
    this.#marked.add(coordinator)
    if (!this.#isInStep) this.#context.turns.wake()
  }

  /** Called before each input of the engine. */
  beginStep(): void {
    this.#isInStep = true
  }

  /**
   * Called after each input of the engine. Dispatches what the input has freed, and records what it has changed. Other
   * code only marks a group, so members get whole batches where possible, and never see half of a change.
   */
  endStep(nowMs: number): void {
    // A group that is marked meanwhile is visited again.
    for (const coordinator of this.#marked) {
      this.#marked.delete(coordinator)
      coordinator.dispatch(nowMs)
    }
    this.#isInStep = false
    if (this.#context.jobPort.changes.isFullWith()) this.records.flush(nowMs)
    else this.records.flushIfIdle(nowMs)
  }

  /**
   * Lets the answers to producers leave before their messages are dispatched. Their next requests then arrive before
   * the workers' reports, and the broker handles these during the sync. A member gets all its packets in one write.
   */
  answerProducers(): void {
    if (this.#marked.size > 0) this.#context.options.outbox.flushEarly?.((id) => !this.#memberships.has(id))
  }

  /** The member with this subscription id on the connection, and its group; undefined: there is none. */
  membershipOf(connection: Connection, subscriptionId: number): Membership | undefined {
    return this.#memberships.get(connection.id)?.get(subscriptionId)
  }

  enroll({ id }: Connection, subscriptionId: number, membership: Membership): void {
    const memberships = this.#memberships.get(id)
    if (memberships === undefined) this.#memberships.set(id, new Map([[subscriptionId, membership]]))
    else memberships.set(subscriptionId, membership)
  }

  /** Called when this broker becomes the leader. */
  start(nowMs: number): void {
    this.#takeover = { ...this.#takeover, atMs: nowMs, offset: this.#context.delivery.highWatermark }
    this.handleListening(nowMs)
    for (const group of this.#context.state.groups.values()) {
      this.#inherited.add(group.name)
      this.qos0.handleGroup(group.name, group)
      this.#watch(group, nowMs)
    }
  }

  /**
   * Called when the broker has opened its ports. Members that joined under an earlier leader could not return before,
   * so their time to return starts again.
   */
  handleListening(nowMs: number): void {
    this.#takeover.openMs = nowMs
    this.#takeover.returnUntilMs = nowMs + (this.#context.options.limits.groupReturnMs ?? GROUP_RETURN_MS)
  }

  /** Whether members of an earlier leader may still return, perhaps with messages that no record lists. */
  awaitsMembers(nowMs: number): boolean {
    for (const coordinator of this.#unsure) {
      if (coordinator.holders.inheritedMembers.isUnsure(nowMs)) return true
      this.#unsure.delete(coordinator)
    }
    return this.#inherited.size > 0 && nowMs < this.#takeover.returnUntilMs
  }

  /** Handles BEGIN and SETTLE. @throws GomqError NO_SUCH_SUBSCRIPTION, INVALID_ARGUMENT */
  report(connection: Connection, packet: BeginPacket | SettlePacket, nowMs: number): void {
    const membership = this.membershipOf(connection, packet.subscriptionId)
    if (membership === undefined)
      throw new GomqError('NO_SUCH_SUBSCRIPTION', `the connection has no subscription ${packet.subscriptionId}`)
    const again = () => this.report(connection, packet, this.#context.delivery.nowMs)
    if (this.#waits(membership.coordinator, connection, packet.requestId, again)) return
    const isDone = packet.type === PacketType.SETTLE && packet.outcome === 'done'
    if (isDone && this.waitingResults.defers(membership, packet, nowMs)) return
    const { member, coordinator } = membership
    const canWait = packet.type === PacketType.SETTLE && this.#canWait(coordinator, packet)
    if (packet.type === PacketType.BEGIN) coordinator.outcomeHandler.begin(member, packet, nowMs)
    else {
      if (this.#context.jobPort.changes.isFullWith(packet.results)) this.records.flush(nowMs)
      coordinator.outcomeHandler.settle(member, decodeOutcome(packet), packet, nowMs)
    }
    if (packet.type === PacketType.SETTLE || packet.isStored) this.records.dirty.add(coordinator)
    const isAwaited = coordinator.messages.locks.holdsKeys || this.#context.jobPort.changes.areAwaited
    if (canWait && !isAwaited) this.records.putOff(coordinator)
    // A slot stands idle until the start is stored. The record can still join the round of the outcome before it.
    if (packet.type === PacketType.BEGIN && packet.isStored) this.records.flush(nowMs)
    if (packet.type === PacketType.BEGIN && member.startsAlone) coordinator.handleWritable(member)
    else if (packet.type === PacketType.BEGIN) coordinator.review(nowMs)
    else this.dispatchLater(coordinator)
  }

  /** Handles the charge in a PROGRESS. */
  charge(connection: Connection, { subscriptionId, offset }: ProgressPacket, charge: Charge): void {
    const membership = this.membershipOf(connection, subscriptionId)
    membership?.coordinator.charge(membership.member, offset, charge)
  }

  /** Handles CREDIT. @returns whether the packet was for a membership */
  credit(connection: Connection, packet: CreditPacket): boolean {
    const { subscriptionId, messages, bytes, resetId, recalls, kinds, clockMs, slots } = packet
    const membership = this.membershipOf(connection, subscriptionId)
    if (membership === undefined) return false
    const { member, coordinator } = membership
    if (resetId != null) {
      member.creditMessages = 0
      this.#context.send(connection.id, { type: PacketType.SETTLED, requestId: resetId, late: null })
    }
    if (packet.isClosing) member.isClosing = true
    member.recalls.answered += recalls ?? 0
    if (kinds != null) member.kinds = kinds.length === 0 ? undefined : new Set(kinds)
    if (slots != null) coordinator.holders.handleSlots(member, slots)
    if (clockMs != null) member.clock = new ClockEcho(this.#context, clockMs)
    member.addCredit(messages, bytes)
    coordinator.handleWritable(member)
    return true
  }

  /**
   * Handles UNSUBSCRIBE. Other members get the messages that this one has not settled.
   * @returns whether the packet was for a membership
   */
  leave(connection: Connection, packet: UnsubscribePacket, nowMs: number): boolean {
    const { subscriptionId, requestId } = packet
    const membership = this.membershipOf(connection, subscriptionId)
    if (membership === undefined) return false
    // The member's earlier SETTLE packets must be handled first.
    const again = () => void this.leave(connection, packet, this.#context.delivery.nowMs)
    if (this.#waits(membership.coordinator, connection, requestId, again)) return true
    this.#memberships.get(connection.id)!.delete(subscriptionId)
    membership.coordinator.leave(membership.member, 'left', nowMs)
    this.records.flushIfUrgent(nowMs)
    const answer = () => this.#context.send(connection.id, { type: PacketType.UNSUBACK, requestId })
    // Until the roster has it, a next leader would hold messages back for the member.
    if (membership.member.memberId === undefined) answer()
    else this.#context.queue.whenCommitted(answer)
    return true
  }

  /** Milliseconds for which a connection may be silent because its client processes messages; 0 if it holds none. */
  silenceMsMax({ id }: Connection): number {
    let silenceMs = 0
    for (const { member, coordinator } of this.#memberships.get(id)?.values() ?? [])
      if (member.heldCount > 0 && !member.isSubscriber)
        silenceMs = Math.max(silenceMs, coordinator.settings.ackTimeoutMs)
    return silenceMs
  }

  /** Number of messages that the connection holds for groups with jobs. */
  jobsHeldBy({ id }: Connection): number {
    let count = 0
    for (const { member, coordinator } of this.#memberships.get(id)?.values() ?? [])
      if (this.#context.jobPort.of(coordinator.name).counts !== undefined) count += member.heldCount
    return count
  }

  /** Topic filters of all groups that the connection is a member of. */
  *filtersOf({ id }: Connection): Generator<string> {
    for (const { coordinator } of this.#memberships.get(id)?.values() ?? []) yield* coordinator.settings.filters
  }

  /**
   * Called when permissions have changed. Ends the memberships and the waiting takes that have lost their permission.
   */
  handlePermissionsChanged(nowMs: number): void {
    for (const coordinator of [...this.#coordinators.values()]) this.#dismiss(coordinator, nowMs)
  }

  /** Must be called when a connection has ended. @param end  see `Departure` */
  handleClosed(connection: Connection, end: 'left' | 'lost' | 'stopped', nowMs: number): void {
    const memberships = this.#memberships.get(connection.id)
    if (memberships === undefined) return
    this.#memberships.delete(connection.id)
    for (const { member, coordinator } of memberships.values()) coordinator.leave(member, end, nowMs)
  }

  handleWritable(connection: Connection): void {
    for (const { member, coordinator } of this.#memberships.get(connection.id)?.values() ?? [])
      coordinator.handleWritable(member)
  }

  /** Passes a committed batch to its groups. They dispatch it in {@link endStep}. */
  handleCommitted(batch: Uint8Array, topic: string, nowMs: number): void {
    for (const coordinator of this.#matching(topic)) {
      coordinator.handleCommitted(batch, topic, nowMs)
      this.dispatchLater(coordinator)
    }
  }

  /** Called when the progress record of the group has committed. The window may have capacity for new messages now. */
  handleWritten(coordinator: GroupCoordinator): void {
    coordinator.rates.bursts.handleWritten(this.#context.delivery.nowMs)
    coordinator.holders.roster.handleWritten()
    coordinator.window.noteMemory()
    if (coordinator.window.isFull) this.dispatchLater(coordinator)
  }

  /** Called when records that create, change or delete the group have committed. */
  handleChanged(name: string, records: readonly ControlRecord[]): void {
    const coordinator = this.#coordinators.get(name)
    const { state, delivery } = this.#context
    const { nowMs } = delivery
    const group = state.groups.get(name)
    this.qos0.handleGroup(name, group)
    for (const record of records) if (record.kind === 'formerFloor') this.handleRemoved([record.floor.filter])
    const hasMoved = records.some(({ kind }) => kind === 'seekGroup')
    if (coordinator === undefined) {
      // Members of an earlier leader may still return and claim messages from before the seek.
      if (group !== undefined && hasMoved && this.#inherited.has(name))
        this.begin(group, nowMs).holders.claims.handleMoved()
      if (group !== undefined) this.#watch(group, nowMs)
      return
    }
    for (const filter of coordinator.settings.filters) this.#trie.remove(filter, coordinator)
    if (group === undefined) {
      // Only a group without members can be deleted.
      this.#coordinators.delete(name)
      coordinator.memory.release()
      this.#inherited.delete(name)
      this.#unsure.delete(coordinator)
      this.#deadlines.delete(coordinator)
      this.records.dirty.delete(coordinator)
      // Clients that wait to rejoin get an error, or create the group again.
      coordinator.holders.claims.runWaiting()
      coordinator.recalls.review(Number.POSITIVE_INFINITY)
    } else {
      coordinator.handleChanged(group, hasMoved)
      if (records.some((record) => record.kind === 'seekGroup' && record.isReset))
        coordinator.httpLeases.endAllRevoked()
      coordinator.window.noteMemory()
      for (const filter of coordinator.settings.filters) this.#trie.add(filter, coordinator)
      this.#dismiss(coordinator, nowMs)
      this.losses.notify(name)
    }
    this.#matches.clear()
  }

  /** Called when floors of policies have risen. @param deleted  the topics that were deleted with that */
  handleRemoved(deleted: readonly string[]): void {
    for (const topic of deleted)
      for (const coordinator of this.#matching(topic)) coordinator.messages.handleTopicDeleted()
    for (const coordinator of this.#coordinators.values())
      if (coordinator.messages.ready.backlogs.table.size > 0) this.dispatchLater(coordinator)
  }

  /** Called when the disk has space for all that handlers store. */
  retryRefused(): void {
    for (const { messages } of this.#coordinators.values()) messages.commands.retryRefused()
  }

  /** Called when the disk has space for dead letters again. */
  handleDiskSpace(): void {
    for (const coordinator of this.#coordinators.values())
      if (coordinator.messages.dying.unread.count > 0) this.#port.wake(coordinator)
  }

  /** Dispatches a batch that is not stored. */
  handleUnlogged(batch: Uint8Array, topic: string): void {
    this.qos0.handleUnlogged(batch, topic)
  }

  /** Whether a group of this topic has a connected member. @internal */
  hasMemberFor(topic: string): boolean {
    return this.#matching(topic).some(({ members }) => members.size > 0)
  }

  /** The groups of this topic that have a {@link GroupCoordinator}, each once. @internal */
  coordinatorsFor(topic: string): GroupCoordinator[] {
    return [...new Set(this.#matching(topic))]
  }

  /** Reads committed batches of the wanted topics. */
  readonly read: GroupReadsPort['read'] = (from, bytesMax, wants, then, filters, offsets) =>
    this.#reads.readMatching(
      from,
      bytesMax,
      filters,
      wants,
      (stored) => this.#context.jobPort.withNewValues(from, stored, then),
      offsets,
    )

  /** See {@link LogReads.findOffset}. */
  findOffset(...given: Parameters<LogReads['findOffset']>): void {
    this.#reads.findOffset(...given)
  }

  /** Handles retries that are due, silent consumers, and groups that have expired. */
  handleTick(nowMs: number): void {
    for (
      let coordinator = this.#deadlines.takeDue(nowMs);
      coordinator !== undefined;
      coordinator = this.#deadlines.takeDue(nowMs)
    ) {
      // The group sets its next deadline when the change has committed. A deadline that is set now could be due at once
      // again.
      if (this.records.changing.has(coordinator.name)) continue
      const { idleExpirySec } = coordinator.settings
      if (coordinator.isIdle && idleExpirySec > 0 && nowMs >= coordinator.emptySinceMs + 1000 * idleExpirySec)
        this.records.change(coordinator.name, [{ kind: 'forgetGroup', name: coordinator.name }], nowMs)
      else coordinator.handleTick(nowMs)
    }
  }

  /** See `Engine.handleStall`. @internal */
  handleStall(lostMs: number, nowMs: number): void {
    this.#takeover.openMs = Math.min(nowMs, this.#takeover.openMs + lostMs)
    if (this.#takeover.returnUntilMs > nowMs - lostMs) this.#takeover.returnUntilMs += lostMs
    for (const { holders, httpLeases } of this.#coordinators.values()) {
      holders.disconnected.handleStall(lostMs, nowMs)
      httpLeases.handleStall(lostMs)
    }
  }

  /** See `Engine.drain`. @internal */
  drain(waitedMs: number, nowMs: number): boolean {
    this.#isDraining = true
    const members = [...this.#coordinators.values()].flatMap((coordinator) => [...coordinator.members])
    const isFinishing = ({ isClosing, heldCount, settledMs }: Member) =>
      isClosing && (heldCount > 0 || nowMs - settledMs < DRAIN_GRACE_MS)
    if (members.some(isFinishing)) {
      // A process may close its workers in turn, so the next one gets a grace period of its own.
      this.#drainGraceFromMs = waitedMs
      return true
    }
    const isBusy = ({ isSubscriber, isRequest, heldCount }: Member) => heldCount > 0 && !isSubscriber && !isRequest
    return waitedMs - this.#drainGraceFromMs < DRAIN_GRACE_MS && members.some(isBusy)
  }

  /** Records all progress, because the broker stops. */
  shutdown(nowMs: number): void {
    for (const { messages, holders } of this.#coordinators.values()) {
      messages.leases.end(0, Number.POSITIVE_INFINITY, nowMs)
      holders.roster.handleStopping()
    }
    this.records.flush(nowMs)
  }

  /** Called in another turn of the event loop. Continues the work of one group. */
  handleWake(nowMs: number): void {
    this.#passSome(nowMs)
    const [coordinator] = this.#turns
    if (coordinator === undefined) return
    this.#turns.delete(coordinator)
    if (this.#coordinators.get(coordinator.name) === coordinator) coordinator.handleTurn(nowMs)
    for (const run of this.#nextTurn.splice(0)) run()
    if (this.#turns.size > 0) this.#context.turns.wake()
  }

  /**
   * Records the messages that members hold, and the position of each group whose stored position is far out of date.
   * This is needed because retention only considers what is in the log.
   */
  keepWork(nowMs: number): void {
    const { state, delivery } = this.#context
    const offsetsMax = ACKED_CURSOR_OFFSETS + 2 * state.groups.count
    for (const group of state.groups.values()) {
      const position = Math.min(...group.positions)
      const coordinator = this.#coordinators.get(group.name)
      // A group without members still moves past messages that are not for it or are gone.
      if (coordinator ? coordinator.members.size === 0 : delivery.highWatermark - position > offsetsMax)
        this.#passing.add(group.name)
      if (coordinator === undefined) continue
      const isFar = Math.min(...coordinator.positions) - position > offsetsMax
      if (isFar || coordinator.messages.progress.openRanges > 0) this.records.dirty.add(coordinator)
    }
    this.#passSome(nowMs)
    this.records.flush(nowMs)
  }

  #passSome(nowMs: number): void {
    let left = GROUPS_PASSING_PER_TURN
    for (const name of this.#passing) {
      if (left-- === 0) return this.#context.turns.wake()
      this.#passing.delete(name)
      const group = this.#context.state.groups.get(name)
      const coordinator = group && (this.#coordinators.get(name) ?? this.begin(group, nowMs))
      if (coordinator?.members.size === 0) coordinator.messages.ready.passGone()
    }
  }

  /**
   * Redrives or discards dead messages, or retries or cancels waiting messages.
   * @param onCommitted  called when the change has committed
   */
  changeMessages(
    group: Group,
    change: 'revive' | 'discard' | 'retryNow' | 'cancel',
    offsets: readonly number[],
    nowMs: number,
    onCommitted?: Reply<number>,
  ): void {
    this.whenReady(group.name, (coordinator) => {
      const changed = this.#context.state.groups.get(group.name)
      const messages = change === 'revive' || change === 'discard' ? changed?.dead : changed?.waiting
      const left = offsets.filter((offset) => messages?.has(offset) && !coordinator?.holders.of(offset).isInherited)
      const atMs = Math.max(nowMs, this.#context.delivery.nowMs)
      if (coordinator === undefined) return onCommitted?.(0)
      if (change === 'revive') coordinator.messages.commands.revive(left)
      else coordinator.messages.commands[change](left, atMs, onCommitted?.by)
      if (change !== 'discard') this.dispatchLater(coordinator)
      const remembered = left.length === 0 ? [] : recordsOf(onCommitted, left.length)
      if (remembered.length > 0) this.records.write([], atMs, undefined, remembered)
      else this.records.flush(atMs)
      if (onCommitted !== undefined) this.#context.queue.whenCommitted(() => onCommitted(left.length))
    })
  }

  /** Drops everything, because this broker no longer leads. */
  clear(): void {
    this.records.clear()
    this.#marked.clear()
    this.#memberships.clear()
    this.#coordinators.clear()
    this.#turns.clear()
    this.#passing.clear()
    this.#nextTurn = []
    this.#matches.clear()
  }

  /**
   * Whether a request must wait for a pending change of the group. If so, `again` is called afterwards, unless the
   * connection has ended.
   */
  #waits({ name }: GroupCoordinator, connection: Connection, requestId: number, again: () => void): boolean {
    return this.records.defers(name, () => answerErrors(this.#context, connection.id, requestId, again))
  }

  /** Whether nothing waits for the record of an outcome: no program, no caller of a job, and no other message. */
  #canWait(coordinator: GroupCoordinator, { canWait, outcome }: SettlePacket): boolean {
    if (!canWait || outcome !== 'done' || coordinator.window.isFull) return false
    return !this.records.isUrgent && this.#context.budget.waits.count === 0
  }

  /** Disconnects the members that may no longer work in the group. */
  #dismiss({ name, settings, members, longPolls }: GroupCoordinator, nowMs: number): void {
    const { authorizer, disconnect } = this.#context
    longPolls.dismiss(nowMs)
    for (const { connection, isRequest } of [...members]) {
      if (isRequest || mayWorkIn(new Principal(authorizer, connection.identity), { name, settings })) continue
      // A retriable error: the client reconnects, and then learns that it may not join.
      const change = isOfQueue(name) ? `${placeText(name)} has` : `group ${JSON.stringify(name)} has other topics or`
      const message = `the ${change} another owner now, and the client may not work in it; connect again`
      disconnect(connection, 'CONNECTION_LOST', message, nowMs)
    }
  }

  /**
   * Creates the {@link GroupCoordinator} of a group that can expire, or has leases, absent members or tenants.
   */
  #watch(group: Group, nowMs: number): void {
    // The messages without a reason are from an older broker, and may have leases.
    const hasLeases = group.reasons.leaseCount > 0 || group.reasons.size < group.waiting.size
    const { idleExpirySec, tenants } = group.settings
    const hasMembers = Boolean(this.#context.state.rosters.of(group.name)?.members.size)
    if (idleExpirySec > 0 || hasLeases || hasMembers || tenants !== undefined)
      this.dispatchLater(this.#coordinators.get(group.name) ?? this.begin(group, nowMs))
  }

  #matching(topic: string): readonly GroupCoordinator[] {
    if (this.#trie.isEmpty) return NO_GROUPS
    let coordinators = this.#matches.get(topic)
    if (coordinators === undefined) {
      coordinators = [...this.#trie.match(topic)].filter((coordinator) => coordinator.wants(topic))
      this.#matches.add(topic, coordinators)
    }
    return coordinators
  }
}
