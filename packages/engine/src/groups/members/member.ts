import type { JobHolder } from '@gomq/protocol'
import { OffsetRanges, type SessionJoinPacket, topicMatches } from '@gomq/protocol'
import { offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import type { Connection } from '../../connections/connection.js'
import { LEASE_AFTER_MS_MAX } from '../../limits.js'
import { deliveryTo } from '../holders/deliveries.js'
import { rangeSetOf } from '../range-sets.js'
import type { ClockEcho } from './clock-echo.js'
import { HeldMessages } from './held-messages.js'
import { HeldSuspects } from './held-suspects.js'
import { Pace } from './pace.js'
import { StartedMessages } from './started-messages.js'

/** Number of times that the group has taken a member's messages which the member remembers. */
const LOSSES_MAX = 8

/** Held messages as half-open ranges. All messages of a member that reports no starts count as started. */
export interface HeldByStart {
  readonly started: readonly number[]
  readonly unstarted: readonly number[]
}

/** What a member is made from. An HTTP request has only the required fields. */
type MemberJoin = Partial<SessionJoinPacket> & Pick<SessionJoinPacket, 'subscriptionId' | 'settings' | Credit>
type Credit = 'creditMessages' | 'creditBytes'

/** A member of a group. If its client sends an id, it stays the same member on later connections. */
export class Member {
  connection: Connection
  /** Number that the client chose. Identifies the membership on its connection. */
  readonly id: number
  /** Identifies the membership on all connections of the client; undefined: the membership ends with its connection. */
  readonly memberId: number | undefined
  /**
   * Topic filters that the client asked for when it joined; undefined: it sent none, so the member accepts all topics
   * of the group.
   */
  readonly filters: readonly string[] | undefined
  /** The kinds of jobs that the member has handlers for; undefined: it takes all. */
  kinds: ReadonlySet<string> | undefined
  /** Whether the member is an MQTT subscriber. It sends nothing while it works, and also gets unlogged messages. */
  readonly isSubscriber: boolean
  /** Whether the member is an HTTP request, to which no packet can be sent. */
  readonly isRequest: boolean = false
  /** Whether the member reports the end of its work on a message that a seek has taken from it. */
  readonly returnsRevoked: boolean
  /** See `JoinPacket.answersRecalls`. */
  readonly answersRecalls: boolean
  /** See `JoinPacket.repeatsResults`. */
  readonly repeatsResults: boolean
  /** The numbers of recalls so far. */
  readonly recalls = { asked: 0, answered: 0 }
  /** Undefined: the member has not reported its clock. */
  clock: ClockEcho | undefined
  /** See `JoinPacket.process`. */
  readonly process: string | undefined
  /** See `JoinPacket.slots`. */
  slots: number | undefined
  /** See `RosterEntry.slots`. @internal */
  runningMax: number = 0
  /** Undefined: only its credit limits the member. */
  readonly pace: Pace | undefined
  /**
   * Messages that the member got from an earlier leader and abandoned. That leader may not have learned of this, so the
   * member reports them again.
   */
  readonly abandoned: readonly Claim[]
  creditMessages: number
  creditBytes: number
  /**
   * Whether the member lost its messages because it was silent for too long. It gets no new ones until its client sends
   * a packet.
   */
  isSilent: boolean = false
  /** See `CreditPacket.isClosing`. @internal */
  isClosing: boolean = false
  /** False while the log does not list a member with an id as connected. It gets no messages meanwhile. */
  isStored: boolean = true
  /** See `RosterEntry`. */
  firstDispatchId: number = 0
  /** The value of {@link heldRanges} that `MemberSet` has counted. */
  countedRanges: number = 0
  /** Orders the members by when they last got messages. `MemberSet` sets it from a counter. */
  servedTurn: number = 0
  /**
   * When the member last got messages, in ms. Its silence counts from this time or from its client's last packet,
   * whichever is later.
   */
  servedMs: number = 0
  /** When the member last waited for space for its results. It need not send anything meanwhile. */
  excusedMs: number = 0
  /** When the member last settled messages, in ms. */
  settledMs: number = Number.NEGATIVE_INFINITY
  /** Undefined until the member gets a suspect of a crash. */
  suspects: HeldSuspects | undefined
  /** See {@link startAlone}. */
  #alone: number | undefined
  /** The dispatches below this number are from an earlier connection. */
  readonly claimedBelow: number
  /** The first dispatch that is sent on the current connection. @internal */
  sentFrom: number
  readonly #keepsSlots: boolean
  readonly #consumer: SessionJoinPacket['consumer']
  /** Undefined: the member does not report its starts. */
  readonly #started: StartedMessages | undefined
  #held = new HeldMessages()
  #nextDispatchId: number
  /**
   * The dispatch of the last settled message, and the offset after that message. Members process messages in order, so
   * the member has started all earlier messages. Only needed if the member does not report its starts.
   */
  #startedTo = { dispatchId: 0, offset: 0 }
  /** The messages that the group has taken from the member, the latest last. Its client may not know that yet. */
  readonly #lost: HeldMessages[] = []
  /** Messages settled on an earlier connection. That connection may have ended before the answer arrived. */
  #answered = new HeldMessages()
  /** See {@link isAnswerSure}. */
  #sureFrom = 0
  /**
   * A dispatch id. The messages of this dispatch and of all earlier ones have leases in the log. Later dispatches have
   * no lease yet; `#served` records when they were dispatched.
   */
  #leasedTo = 0
  readonly #served: { dispatchId: number; readonly atMs: number }[] = []
  #renewMs = 0

  /** @param dispatchIdMax  its dispatches get higher numbers */
  constructor(connection: Connection, join: MemberJoin, dispatchIdMax = 0) {
    this.connection = connection
    this.id = join.subscriptionId
    this.memberId = join.member ?? undefined
    this.isSubscriber = join.isSubscriber ?? false
    this.returnsRevoked = join.returnsRevoked ?? false
    this.answersRecalls = join.answersRecalls ?? false
    this.repeatsResults = join.repeatsResults ?? false
    this.process = join.process ?? undefined
    this.slots = join.slots ?? undefined
    this.#keepsSlots = join.keepsSlots ?? false
    this.pace = join.isPaced ? new Pace() : undefined
    this.filters = join.filters ?? join.settings.filters ?? undefined
    this.kinds = join.kinds ? new Set(join.kinds) : undefined
    this.abandoned = [...claimsOf(join.abandoned)]
    this.creditMessages = join.creditMessages
    this.creditBytes = join.creditBytes
    this.#consumer = join.consumer
    this.#started = join.consumer == null ? undefined : new StartedMessages()
    this.#nextDispatchId = dispatchIdMax + 1
    // A number that the client still knows from an earlier leader must not name other messages.
    for (const [dispatchId] of claimsOf(join.claims, join.abandoned, join.done))
      this.#nextDispatchId = Math.max(this.#nextDispatchId, dispatchId + 1)
    this.claimedBelow = this.sentFrom = this.#nextDispatchId
  }

  /** For a subscriber that holds messages: when it last got or acknowledged one, ms since 1970. @internal */
  get stalledMs(): number | undefined {
    return this.isSubscriber && this.heldCount > 0 ? Math.max(this.servedMs, this.settledMs) : undefined
  }

  /** Whether the member can get messages now. */
  get isReady(): boolean {
    if (!this.isStored) return false
    if (this.#alone !== undefined && this.has(this.#alone) && (this.isRequest || !this.hasStarted(this.#alone)))
      return false
    if (this.suspects?.isOneAlone || (this.pace !== undefined && this.heldCount >= this.pace.heldMax)) return false
    return this.isReceptive
  }

  /** Whether the member can get unlogged messages now, which it does not hold. */
  get isReceptive(): boolean {
    return this.creditMessages > 0 && this.creditBytes > 0 && !this.isSilent && !this.connection.isBlocked
  }

  /** How many messages a member that {@link isReady} can get now. */
  freeSlotsAt(nowMs: number): number {
    if (this.pace === undefined) return this.creditMessages
    if (this.heldCount === 0) this.pace.handleIdle(nowMs)
    return Math.min(this.creditMessages, this.pace.heldMax - this.heldCount)
  }

  /** Whether the member sends BEGIN. */
  get reportsStarts(): boolean {
    return this.#started !== undefined
  }

  /** Whether the member understands `DispatchPacket.turns`. */
  get takesRounds(): boolean {
    return this.#consumer === 'worker' && this.connection.isNative
  }

  /** Whether the limit of a suspect applies. A loop may wait for more messages before it settles any. */
  separatesSuspects(isLastAttempt: boolean): boolean {
    return this.#consumer === 'worker' || (this.#consumer === 'loop' && isLastAttempt)
  }

  /** Must be called before the member gets suspects that it separates from others. */
  handleSuspects(ranges: readonly number[], limit: number): void {
    this.suspects ??= new HeldSuspects()
    this.suspects.add(ranges, limit)
  }

  /** Whether the member's program accepts the topic. */
  takes(topic: string): boolean {
    return this.filters === undefined || this.filters.some((filter) => topicMatches(filter, topic))
  }

  /** @param kind  see `JobsOfGroup.kindAt` */
  hasKind(kind: string | undefined): boolean {
    return kind === undefined || this.kinds === undefined || this.kinds.has(kind)
  }

  /**
   * Sets {@link runningMax}.
   * @param running  how many messages may be running now. After a lower concurrency, they can exceed the slots
   * @returns whether it has changed
   * @internal
   */
  boundRunning(running: number): boolean {
    const before = this.runningMax
    this.runningMax = this.#keepsSlots && this.slots ? Math.max(this.slots, running) : 0
    return this.runningMax !== before
  }

  addCredit(messages: number, bytes: number): void {
    this.creditMessages = Math.min(this.creditMessages + messages, 0xffff_ffff)
    this.creditBytes = Math.min(this.creditBytes + bytes, 0xffff_ffff)
  }

  /** Number of messages that the member holds and has not settled. */
  get heldCount(): number {
    return this.#held.count
  }

  /** The held messages, as ascending half-open ranges. */
  get held(): number[] {
    return this.#held.rangesFrom(0)
  }

  get heldByStart(): HeldByStart {
    const { held } = this
    return { started: this.#started?.ranges ?? held, unstarted: this.#started?.missingIn(held) ?? [] }
  }

  /** For each dispatch of this leader, the messages that the member has not started, if it reports its starts. */
  *unstartedDispatches(): Generator<{
    /** @internal */
    readonly number: number
    readonly ranges: number[]
    readonly handedMs: number
  }> {
    if (this.#started === undefined) return
    for (const { number, offsets, handedMs = this.servedMs } of this.#held)
      if (number >= this.claimedBelow) yield { number, ranges: this.#started.missingIn(offsets.toArray()), handedMs }
  }

  /** The messages that the member got before this time and has not started, if it reports its starts. */
  *unstartedSince(timeMs: number): Generator<number> {
    if (this.#started === undefined) return
    for (const { offsets, handedMs = this.servedMs } of this.#held)
      if (handedMs < timeMs) yield* offsetsOf(this.#started.missingIn(offsets.toArray()))
  }

  /** Whether the member holds the message. */
  has(offset: number): boolean {
    return this.#held.has(offset)
  }

  /** Whether the program has started on the message, as in {@link heldByStart}. */
  hasStarted(offset: number): boolean {
    return this.#started?.has(offset) ?? this.has(offset)
  }

  /** Number of separate ranges of held messages. */
  get heldRanges(): number {
    return this.#held.rangeCount
  }

  /** The first `countMax` held messages from an offset on, with the time at which the member got each. */
  heldFrom(from: number, countMax: number): { readonly offset: number; readonly sinceMs: number }[] {
    let count = 0
    let end = from
    for (const offset of offsetsOf(this.#held.rangesFrom(from))) {
      if (count === countMax) break
      count++
      end = offset + 1
    }
    const found: { offset: number; sinceMs: number }[] = []
    for (const { offsets, handedMs = this.servedMs } of this.#held) {
      if (found.length === count) break
      if ((offsets.firstFrom(from) ?? end) >= end) continue
      for (const offset of offsetsOf(offsets.within(from, end))) found.push({ offset, sinceMs: handedMs })
    }
    return found
  }

  /** When the member got its oldest unsettled message, in ms; undefined: it holds none. */
  get heldSinceMs(): number | undefined {
    for (const { handedMs } of this.#held) if (handedMs !== undefined) return handedMs
    return this.heldCount === 0 ? undefined : this.servedMs
  }

  /** How long the program has worked on these messages together; undefined: it does not report its starts. */
  runMsOf(ranges: readonly number[], nowMs: number): number | undefined {
    return this.#started?.runMsOf(ranges, nowMs)
  }

  /** When the member got a dispatch that it has not fully settled, in ms. */
  handedMsOf(dispatchId: number): number {
    return this.#held.get(dispatchId)?.handedMs ?? this.servedMs
  }

  /**
   * Records that the member gets messages.
   * @param ranges   half-open ranges, at least one
   * @param dispatchId  the number of their dispatch, if it is not sent yet or is one of an earlier leader
   * @returns the number of the dispatch
   */
  hold(ranges: readonly number[], dispatchId: number = this.#nextDispatchId): number {
    this.#alone = undefined
    this.#held.add(dispatchId, ranges)
    this.#nextDispatchId = Math.max(this.#nextDispatchId, dispatchId + 1)
    return dispatchId
  }

  /** @internal The member gets nothing more until it has started this message, so that no other shares its batch. */
  startAlone(offset: number): void {
    this.#alone = offset
  }

  /** @internal Whether the last message that it got was one for {@link startAlone}. */
  get startsAlone(): boolean {
    return this.#alone !== undefined
  }

  /** Whether the member holds all messages in [from, to) of a dispatch. */
  holds(dispatchId: number, from: number, to: number): boolean {
    const ranges = this.heldWithin(dispatchId, from, to)
    return ranges.length === 2 && ranges[0] === from && ranges[1] === to
  }

  /** Removes the messages in [from, to) of a dispatch. @returns those that the member held, as half-open ranges */
  release(dispatchId: number, from: number, to: number): number[] {
    const ranges = this.#held.remove(dispatchId, from, to)
    this.#started?.remove(ranges)
    this.suspects?.remove(ranges)
    return ranges
  }

  /** The messages in [from, to) of a dispatch that the member holds, as half-open ranges. */
  heldWithin(dispatchId: number, from: number, to: number): number[] {
    return this.#held.get(dispatchId)?.offsets.within(from, to) ?? []
  }

  /** Names the delivery of a dispatch to every leader; undefined: the member cannot claim its messages. @internal */
  deliveryOf(dispatchId: number): JobHolder | undefined {
    return this.memberId === undefined ? undefined : deliveryTo(this, dispatchId)
  }

  /**
   * Records what the attempt at a message has cost so far.
   * @returns the total before; undefined: that was no lower, or the member does not hold the message in this dispatch
   * @internal
   */
  raiseCost(dispatchId: number, offset: number, total: number): number | undefined {
    const held = this.#held.get(dispatchId)
    const before = held?.costs?.get(offset) ?? 0
    if (held === undefined || !held.offsets.has(offset) || total <= before) return undefined
    held.costs ??= new Map()
    held.costs.set(offset, total)
    return before
  }

  /** Records that the program starts on the messages in [from, to) of a dispatch. @returns the held ones */
  begin(dispatchId: number, from: number, to: number, nowMs: number): number[] {
    const ranges = this.heldWithin(dispatchId, from, to)
    this.#started?.add(ranges, nowMs)
    return ranges
  }

  /**
   * Records that the member has processed these messages of a dispatch.
   * @param ranges  half-open ranges of messages that it held
   */
  handleProcessed(dispatchId: number, ranges: readonly number[]): void {
    const { dispatchId: last, offset: lastOffset } = this.#startedTo
    const offset = ranges.at(-1)
    if (offset !== undefined && (dispatchId > last || (dispatchId === last && offset > lastOffset)))
      this.#startedTo = { dispatchId, offset }
  }

  /**
   * Takes all messages from a lost member.
   * @returns three lists of half-open ranges. `started`: the messages that the program had started on. `waiting`: the
   *   other messages, which were only queued in its client. `all`: both lists together, ascending
   */
  lose(): { readonly started: number[]; readonly waiting: number[]; readonly all: number[] } {
    const started = this.#started?.ranges ?? this.#guessStarted()
    const all = this.forgetAll()
    this.firstDispatchId = this.#nextDispatchId
    return { started, waiting: rangeSetOf(all, started).toArray(), all }
  }

  /** Takes all messages from a member that abandons them. @returns half-open ranges, ascending */
  releaseAll(): number[] {
    const ranges = this.held
    this.#held = new HeldMessages()
    this.#started?.clear()
    this.suspects = undefined
    return ranges
  }

  /**
   * Takes all messages from the member before its client knows.
   * @param kept  those that it keeps, if it holds them
   * @returns half-open ranges, ascending
   */
  forgetAll(kept?: OffsetRanges): number[] {
    if (this.heldCount === 0) return []
    if (kept === undefined || kept.isEmpty) {
      this.handleLost(this.#held)
      return this.releaseAll()
    }
    return this.#loseAll(kept, (dispatchId, from, to) => this.release(dispatchId, from, to))
  }

  /**
   * Like {@link forgetAll}, but the member holds the messages until it returns them.
   * @returns half-open ranges, ascending
   */
  revokeAll(kept: OffsetRanges): number[] {
    return this.#loseAll(kept, (_, from, to) => [from, to])
  }

  /** Remembers messages that the member has lost, so that a later claim does not count as a repeated report. */
  handleLost(messages: HeldMessages): void {
    if (this.#lost.push(messages) <= LOSSES_MAX) return
    for (const { number } of this.#lost.shift()!) this.#sureFrom = Math.max(this.#sureFrom, number + 1)
  }

  /**
   * Called when the client has joined again on another connection. The member keeps the messages that it claims.
   * @returns `free`: messages that it held and does not claim; `lost`: messages that it claims but that were taken from
   *   it
   */
  handleReturn(
    connection: Connection,
    {
      creditMessages,
      creditBytes,
      claims,
      abandoned,
      done,
      slots,
    }: Omit<MemberJoin, 'subscriptionId' | 'settings' | 'keepsSlots' | 'lastDispatchId'>,
    nowMs: number,
  ): { readonly free: number[]; readonly lost: number[] } {
    this.connection = connection
    this.creditMessages = creditMessages
    this.creditBytes = creditBytes
    this.slots = slots ?? undefined
    this.sentFrom = this.#nextDispatchId
    this.isSilent = false
    // A client releases what it has not started when its connection ends.
    this.recalls.answered = this.recalls.asked
    const claimed = new Map<number, OffsetRanges>()
    const lost = new OffsetRanges()
    this.#answered = new HeldMessages()
    for (const [dispatchId, , from, to] of claimsOf(claims, done, abandoned)) {
      const ranges = claimed.get(dispatchId) ?? new OffsetRanges()
      ranges.add(from, to)
      claimed.set(dispatchId, ranges)
    }
    for (const [dispatchId, ranges] of claimed) {
      // A claimed message that is no longer held was either settled by the member or taken from it.
      const settled = rangeSetOf(ranges.toArray(), this.#held.get(dispatchId)?.offsets.toArray())
      for (const taken of this.#lost)
        for (const [from, to] of pairsOf(taken.get(dispatchId)?.offsets.toArray() ?? [])) {
          for (const [at, end] of pairsOf(settled.within(from, to))) lost.add(at, end)
          settled.remove(from, to)
        }
      if (!settled.isEmpty) this.#answered.add(dispatchId, settled.toArray())
    }
    // The report of a start may have been lost with the connection.
    for (const [dispatchId, , from, to] of claimsOf(claims, done)) this.begin(dispatchId, from, to, nowMs)
    const free: number[] = []
    for (const { number: dispatchId, offsets } of [...this.#held])
      for (const [from, to] of pairsOf(rangeSetOf(offsets.toArray(), claimed.get(dispatchId)?.toArray()).toArray()))
        for (const bound of this.release(dispatchId, from, to)) free.push(bound)
    // The client knows lost messages by their offsets alone, and may have got one of them again in a later dispatch.
    if (!lost.isEmpty) for (const [from, to] of pairsOf(this.held)) lost.remove(from, to)
    return { free, lost: lost.toArray() }
  }

  /** Called after messages were dispatched to the member. */
  handleServed(nowMs: number): void {
    this.servedMs = nowMs
    // The member may have got nothing, if all messages wait for earlier ones with the same key.
    const dispatchId = this.#nextDispatchId - 1
    const newest = this.#held.get(dispatchId)
    if (newest !== undefined) newest.handedMs ??= nowMs
    // A member without an id cannot claim its messages after a crash, so the log need not record them.
    if (this.memberId === undefined) return
    const last = this.#served.at(-1)
    // If this dispatch comes soon after the last entry of `#served`, it is added to that entry. It then has that
    // entry's earlier time, so its lease starts slightly early.
    if (last !== undefined && nowMs - last.atMs < LEASE_AFTER_MS_MAX / 4) last.dispatchId = dispatchId
    else this.#served.push({ dispatchId, atMs: nowMs })
  }

  /** When {@link takeLongHeld} will return something; infinity: not before something changes. */
  nextLeaseMs(afterMs: number): number {
    if (this.heldCount === 0) return Number.POSITIVE_INFINITY
    const newMs = (this.#served[0]?.atMs ?? Number.POSITIVE_INFINITY) + afterMs
    return Math.min(
      this.#leasedTo === 0 ? newMs : Math.min(newMs, this.#renewMs),
      this.#started?.nextLeaseMs(afterMs) ?? newMs,
    )
  }

  /**
   * Returns the messages that need a lease in the log, because the member has held them for `afterMs`. Returns all
   * leased messages again after each half of `ackTimeoutMs`, to renew their leases.
   * @param rangesMax  no further dispatch is added once there are this many ranges
   */
  takeLongHeld(afterMs: number, ackTimeoutMs: number, rangesMax: number, nowMs: number): HeldByStart {
    let leasedTo = this.#leasedTo
    while (this.#served.length > 0 && this.#served[0]!.atMs <= nowMs - afterMs)
      leasedTo = this.#served.shift()!.dispatchId
    const isRenewal = leasedTo > 0 && nowMs >= this.#renewMs
    if (isRenewal) this.#renewMs = nowMs + ackTimeoutMs / 2
    const ranges: number[] = []
    for (const { offsets } of this.#held.between(isRenewal ? 0 : this.#leasedTo, leasedTo)) {
      if (ranges.length >= 2 * rangesMax) break
      for (const bound of offsets.toArray()) ranges.push(bound)
    }
    this.#leasedTo = leasedTo
    if (this.#started === undefined) return { started: ranges, unstarted: [] }
    return {
      started: this.#started.takeLongHeld(afterMs, ackTimeoutMs, nowMs),
      unstarted: this.#started.missingIn(ranges),
    }
  }

  /** Records that a message was done before this broker became the leader. The member may report it again. */
  handleAnswered(dispatchId: number, offset: number): void {
    this.#sureFrom = Math.max(this.#sureFrom, dispatchId + 1)
    if (!this.#answered.get(dispatchId)?.offsets.has(offset)) this.#answered.add(dispatchId, [offset, offset + 1])
  }

  /**
   * The messages in [from, to) of a dispatch that the member settled before its last connection ended. It may report
   * them again.
   */
  answeredWithin(dispatchId: number, from: number, to: number): number[] {
    return this.#answered.get(dispatchId)?.offsets.within(from, to) ?? []
  }

  /** All messages that {@link answeredWithin} finds, as ascending half-open ranges. */
  get answered(): number[] {
    return this.#answered.rangesFrom(0)
  }

  /**
   * Whether it is certain that this member has settled the messages which {@link answeredWithin} returns for a
   * dispatch. False if another member may have settled them, for example under an earlier leader.
   */
  isAnswerSure(dispatchId: number): boolean {
    return dispatchId >= this.#sureFrom
  }

  #loseAll(kept: OffsetRanges, take: (dispatchId: number, from: number, to: number) => number[]): number[] {
    const lost = new HeldMessages()
    for (const { number, offsets } of [...this.#held])
      for (const [from, to] of pairsOf(offsets.toArray()))
        for (const [at, end] of pairsOf(kept.gaps(from, to))) lost.add(number, take(number, at, end))
    if (lost.count > 0) this.handleLost(lost)
    return lost.rangesFrom(0)
  }

  /**
   * The messages that a member without reports has probably started on: those before the last one that it settled, and
   * the next one. So a message that crashes its consumer every time eventually becomes a dead letter.
   */
  #guessStarted(): number[] {
    const started: number[] = []
    for (const { number: dispatchId, offsets: held } of this.#held) {
      const before = dispatchId < this.#startedTo.dispatchId
      const border = before
        ? Number.POSITIVE_INFINITY
        : dispatchId === this.#startedTo.dispatchId
          ? this.#startedTo.offset
          : 0
      for (const bound of held.within(0, border)) started.push(bound)
      const next = held.firstFrom(border)
      if (next !== undefined) return [...started, next, next + 1]
    }
    return started
  }
}

/** A range of messages that a member claims in JOIN. */
export type Claim = readonly [dispatchId: number, attempt: number, from: number, to: number]

/** Splits the lists of claims in JOIN. */
export function* claimsOf(...lists: (readonly number[] | null | undefined)[]): Generator<Claim> {
  const claims = lists.flatMap((list) => list ?? [])
  for (let i = 0; i < claims.length; i += 4) yield [claims[i]!, claims[i + 1]!, claims[i + 2]!, claims[i + 3]!]
}
