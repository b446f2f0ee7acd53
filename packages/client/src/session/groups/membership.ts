// A membership does no IO. `Memberships` passes the broker's packets to its `handle*` methods, and collects what is to
// be sent with `takeCredit`, `takeStarts` and so on. The program calls `take`, `begin` and `settle`.
//
//     the membership   joining -> joined <-> disconnected;  then leaving -> ended
//     a message        in the inbox -take-> taken -begin-> started -settle-> settled
//
// The client grants credit, and the broker uses it to send messages in numbered packets, the dispatches. An attempt
// counts from `begin`. Usually the client begins at once and reports that. It first asks the broker when it may have
// lost the message, or when a crash would make it a dead letter. A message can leave this path in five ways:
//
//     released   it has not started, and the client does not want it; no attempt counts
//     recalled     the same, at the broker's request
//     cancelled    its job was cancelled; if it has started, the program is told and must still settle it
//     revoked      a seek or a purge has taken it; no outcome counts, and it goes back when the work has ended
//     lost         its time has passed, or the client was away for too long; another consumer may have it
//
// The _program_ is the code that uses the membership. It takes messages in _loops_: a worker has one for each unit of
// its concurrency. The consumer type `'loop'` is not a worker, but an application that iterates over the messages.
// The _inbox_ holds the messages that have arrived and are not taken yet.

import {
  type CrashHint,
  type DeliveredRecords,
  type DispatchPacket,
  diesOfInterruption,
  type GomqError,
  type GroupSettings,
  isFailure,
  isOfQueue,
  type JoinedPacket,
  type JoinPacket,
  jobTraitsOf,
  type Nouns,
  nounsOf,
  type Offset,
  type OffsetRanges,
  OUTCOMES,
  type PackedResult,
  PacketType,
  type ReportedOutcome,
} from '@gomq/protocol'
import type { TransactedMessage } from '../publishing/transacted-message.js'
import { type Charged, ChargeReports } from './charge-reports.js'
import { claimsOf } from './claims.js'
import { DispatchTimes } from './dispatch-times.js'
import { HeldMessages } from './held-messages.js'
import type { DeathListener, MembershipListener, MembershipRequest } from './membership-request.js'
import { type Losable, MessageLosses, rangesOf } from './message-losses.js'
import { MessageStarts, type StartAnswer } from './message-starts.js'
import { Prefetch } from './prefetch.js'
import { ProgressReports } from './progress-reports.js'
import type { PromptReports } from './prompt-reports.js'
import { type NumberedDispatch, type Settlement, Settlements } from './settlements.js'
import { limitsOf, type StartReport, StartReports } from './start-reports.js'

/** A message that the program is working on. */
export interface HeldMessage extends Losable, Charged {
  readonly dispatch: Dispatch
  readonly offset: Offset
  /** Set for a worker of a group with tenants. */
  readonly tenant?: string | undefined
  /** Whether a transaction with an unknown outcome acknowledged the message on an earlier connection. */
  isInDoubt: boolean
  /** Whether the broker has stored its failure, and has no disk space yet to store its death. */
  isDying?: boolean
  /** The sequence behind the last write of output that the broker has confirmed. */
  written?: number
}

/** The outcome of a message that pauses its tenant or group. */
export type PausedOutcome = Extract<ReportedOutcome, { readonly kind: 'paused' }>

/** Messages that were dispatched together. */
export interface Dispatch extends NumberedDispatch {
  readonly membership: Membership
  /** Set if a consumer was lost while it had the messages. */
  readonly afterCrash: CrashHint | undefined
  /** How many earlier attempts do not count as failed. */
  readonly interruptions?: number
  /** By offset, how often each job was postponed; undefined: none was. */
  readonly postponements?: ReadonlyMap<number, number> | undefined
  /** By offset, see `DispatchPacket.suspensions`. */
  readonly suspensions?: ReadonlyMap<number, number> | undefined
  readonly arrivedMs: number
  /** Whether the broker was nearly full when it sent the messages. */
  readonly isNearlyFull?: boolean
  /** Set in the copy for a job with limits of its own. */
  readonly maxAttempts?: number | undefined
  readonly maxInterruptions?: number | undefined
}

/**
 * One client's membership in a group, over any number of connections. When a connection ends, the program keeps the
 * messages that it works on, and the client claims them when it joins again.
 */
export class Membership {
  readonly id: number
  readonly request: MembershipRequest
  /** Identifies this member to the broker on all its connections. */
  readonly memberId: number
  /** The words for errors: "job" and "queue", or "message" and "group". */
  readonly #nouns: Nouns
  readonly #listener: MembershipListener
  readonly #onDirty: (membership: Membership) => void

  // Where the messages are
  /** The credit and the inbox. */
  readonly #prefetch: Prefetch<Dispatch>
  /** Messages that are taken or started, and not settled. */
  readonly #held = new HeldMessages<HeldMessage>((message, change) => {
    this.#prefetch.countHeld(message, change)
    if (change < 0 && message.start !== 'started') this.#starts.wakeNext()
  })
  /** Messages that a transaction without an answer acknowledges. */
  readonly #inTransactions = new Set<HeldMessage>()
  /** Decides when a taken message may start. */
  readonly #starts: MessageStarts<HeldMessage>
  /** The messages that are cancelled, revoked or lost. */
  readonly #losses: MessageLosses<HeldMessage>

  // What waits to be sent
  readonly #settlements = new Settlements()
  readonly #startReports: StartReports<HeldMessage>
  readonly #progressReports = new ProgressReports()
  readonly #chargeReports = new ChargeReports()
  /** Number of the broker's recalls that are obeyed and not confirmed. */
  #obeyedRecalls = 0

  // What the broker has said
  #settings: GroupSettings | undefined
  /** Number of the last dispatch that has arrived since the client last joined; 0: none. */
  #lastDispatchId = 0
  /** Reports how old a dispatch is. A fresh one proves that the broker still counts on this member. */
  readonly #dispatchTimes = new DispatchTimes()

  #nowMs = Number.NEGATIVE_INFINITY
  #onDeaths: DeathListener | undefined
  #isLeaving = false
  #end: GomqError | null | undefined

  constructor(
    { id, memberId, starts }: { readonly id: number; readonly memberId: number; readonly starts?: PromptReports },
    request: MembershipRequest,
    listener: MembershipListener,
    onDirty: (membership: Membership) => void,
  ) {
    this.id = id
    this.memberId = memberId
    this.#nouns = nounsOf(request.group)
    this.request = request
    this.#listener = listener
    this.#startReports = new StartReports(starts)
    this.#onDirty = onDirty
    this.#prefetch = new Prefetch(this, this.#held, this.#settlements, () => this.#markDirty())
    const isLoop = (request.consumer ?? 'loop') === 'loop'
    const common = { isLoop, settings: () => this.#settings!, markDirty: () => this.#markDirty() }
    this.#starts = new MessageStarts(this.#startReports, {
      ...common,
      isStillOurs: (message) => this.#isStillOurs(message),
    })
    this.#losses = new MessageLosses({
      ...common,
      nouns: this.#nouns,
      held: this.#held,
      inTransactions: this.#inTransactions,
      settlements: this.#settlements,
      releaseInbox: (offsets) => this.#prefetch.release(offsets),
      settle: (message, outcome) => void this.settle(message, outcome),
    })
  }

  /** The settings of the group; undefined until the client has joined. */
  get settings(): GroupSettings | undefined {
    return this.#settings
  }

  /** Undefined while the membership lasts, null after a normal end, or else the error that ended it. */
  get end(): GomqError | null | undefined {
    return this.#end
  }

  /** Whether the program gets no more messages. */
  get isOver(): boolean {
    return this.#isLeaving || this.#end !== undefined
  }

  /** Whether the program is working on messages, so that the broker must hear from this client regularly. */
  get isWorking(): boolean {
    return this.#held.count > 0 || this.#losses.revoked.size > 0
  }

  /** How long the broker may keep this member's messages after a lost connection, in ms; 0 before it has joined. */
  get keptMs(): number {
    return this.#settings?.ackTimeoutMs ?? 0
  }

  /** Undefined: the program does not listen, so the broker tells another worker. */
  get onDeaths(): DeathListener | undefined {
    return this.#onDeaths
  }

  set onDeaths(listener: DeathListener | undefined) {
    this.#onDeaths = listener
    this.#markDirty()
  }

  /** The latest time that this membership was given. The present may be later. */
  get knownMs(): number {
    return this.#nowMs
  }

  // 1. Joining

  /**
   * The packet that joins the group.
   *
   * @param isNew  whether to send the settings that the program gave. A client that reconnects accepts the group's
   *   settings as they are, because an operator may have changed them
   */
  joinPacket(requestId: number, isNew: boolean): JoinPacket {
    const { group, from } = this.request
    const settings = isNew ? this.request.settings : {}
    const filters = isNew || !this.request.settings.filters ? null : [...this.request.settings.filters]
    // The client grants credit when a loop asks for a message.
    const credit = { creditMessages: 0, creditBytes: 0 }
    const member = { member: this.memberId, ...(this.#settings && this.#claims()) }
    return {
      type: PacketType.JOIN,
      requestId,
      subscriptionId: this.id,
      group,
      settings,
      from,
      ...credit,
      ...member,
      filters,
      // Like a loop, a batch worker collects messages before it settles any.
      consumer: this.request.consumer === 'worker' ? 'worker' : 'loop',
      returnsRevoked: true,
      kinds: this.request.kinds,
      ownSettings: !isNew && isOfQueue(group) ? this.request.settings : undefined,
      process: this.request.process,
      answersRecalls: true,
      slots: this.reviewSlots(),
      keepsSlots: true,
      lastDispatchId: this.#lastDispatchId,
      repeatsResults: true,
    }
  }

  #claims(): ReturnType<typeof claimsOf> {
    return claimsOf(this.#settlements.waiting, this.#losses.revoked, this.#held.toArray(), (message) =>
      this.#losses.lose(message, `the ${this.#nouns.consumer} had too many of them when its connection was lost`),
    )
  }

  /**
   * Called when the client has joined, or the group has changed.
   *
   * @param isNew  whether this is the first such packet on the connection
   */
  handleJoined(packet: JoinedPacket, isNew: boolean): void {
    const { settings, lost, revoked, passedOver, mayFetchAhead } = packet
    // Only at the first join can the settings of other workers be left over from an earlier deployment.
    this.#listener.handleSettings?.(settings as GroupSettings, (!this.#settings && packet.setByWorkers) || [])
    this.#settings = settings as GroupSettings
    this.#prefetch.handleSettings(this.#settings, mayFetchAhead === true)
    if (passedOver != null) this.#listener.handlePassedOver?.(passedOver)
    if (packet.hasMissedQos0) this.#listener.handleMissedQos0?.()
    if (isNew) {
      this.#lastDispatchId = 0
      this.#progressReports.handleJoined()
      const settled = this.#settlements.waiting.flatMap(({ charged }) => charged)
      this.#chargeReports.sendAgain([...this.#held.toArray(), ...this.#losses.revoked, ...settled])
    }
    if (lost != null) this.#losses.handleLost(lost, isNew)
    if (revoked != null) this.#losses.handleRevoked(revoked, this.#nowMs)
    if (packet.recalled != null) this.#obeyRecall(rangesOf(packet.recalled))
    this.#markDirty()
  }

  handleMissed(from: Offset, to: Offset): void {
    this.#listener.handleMissed?.(from, to)
  }

  handleWindow(isFull: boolean, open: number): void {
    this.#listener.handleWindow?.(isFull, open)
  }

  // 2. Fetching: credit goes out, and messages arrive in the inbox

  /** Called when another number of loops waits for a message. */
  handleReaders(count: number): void {
    this.#prefetch.waitingLoops = count
    if (count > 0) this.#markDirty()
  }

  /** Credit for the messages that the program will need soon; undefined if no CREDIT is to be sent. */
  takeCredit(): { readonly messages: number; readonly bytes: number } | undefined {
    if (this.#prefetch.wantsCredit) return this.#prefetch.grantCredit()
    // An empty CREDIT carries a new reading of the clock.
    return this.#isClockReadingDue ? { messages: 0, bytes: 0 } : undefined
  }

  /** The time to put into a CREDIT. Dispatches repeat it, which shows their age. */
  takeReading(nowMs: number): number {
    return this.#dispatchTimes.takeReading(nowMs)
  }

  get #isClockReadingDue(): boolean {
    return !this.isOver && this.#dispatchTimes.isReadingDue(this.#nowMs)
  }

  /** Queues messages that have arrived. If the client is leaving the group, it releases them. */
  handleDispatch(packet: DispatchPacket, records: DeliveredRecords, nowMs: number): void {
    const { dispatchId: number, attempt, afterCrash, interruptions, turns, isNearlyFull } = packet
    this.#lastDispatchId = Math.max(this.#lastDispatchId, number)
    const madeMs = this.#dispatchTimes.earliestMsOf(packet, nowMs)
    if (madeMs !== undefined) this.#startReports.handleDispatch(madeMs, nowMs)
    if (madeMs !== undefined && this.#startReports.takeOverdue(madeMs, nowMs)) this.#prefetch.handleOverdue()
    this.#prefetch.useCredit(records)
    if (this.#end !== undefined) return
    const dispatch: Dispatch = {
      membership: this,
      number,
      attempt,
      afterCrash: afterCrash ?? undefined,
      interruptions: interruptions ?? 0,
      postponements: packet.postponements ? mapOfPairs(packet.postponements) : undefined,
      suspensions: packet.suspensions ? mapOfPairs(packet.suspensions) : undefined,
      arrivedMs: nowMs,
      isNearlyFull: isNearlyFull === true,
    }
    if (this.#prefetch.add(dispatch, records, turns)) this.#listener.handleReadable()
  }

  /**
   * How many messages the worker can run at a time. If that has risen, the messages that it has fetched ahead go back,
   * because the broker relied on the lower number when it sent them.
   *
   * @internal
   */
  reviewSlots(): number | undefined {
    return this.#prefetch.reviewSlots()
  }

  /**
   * Called when a full broker wants the jobs that handlers have added to run next. Stops fetching ahead for a while,
   * because fetched jobs would run first and add more.
   */
  handlePromoted(nowMs: number): void {
    this.#prefetch.handlePromoted(nowMs)
  }

  /**
   * Takes the unused credit back, in a group from which nothing may be fetched ahead. Calls `then` when no more message
   * is on its way; at once in other groups.
   */
  recallCredit(then: () => void): void {
    this.#prefetch.resetUnusedCredit(then)
  }

  /** Whether the credit is to be reset now. {@link handleRecalled} must be called when the broker has done that. */
  takeRecall(): boolean {
    return this.#prefetch.takeReset()
  }

  /** Called when the broker has reset the credit. */
  handleRecalled(): void {
    this.#prefetch.handleReset()
  }

  // 3. Taking and beginning a message

  /**
   * Moves to the next message. The program must not start on it before {@link begin} allows that.
   *
   * @returns undefined if none waits
   */
  take(nowMs: number): HeldMessage | undefined {
    this.#nowMs = nowMs
    const arrived = this.#prefetch.take(nowMs)
    if (arrived === undefined) return undefined
    const { dispatch, records, index, tenant } = arrived
    const message: HeldMessage = {
      dispatch: dispatchAt(dispatch, records, index),
      offset: records.offsetAt(index),
      tenant,
      deadlineMs: Number.POSITIVE_INFINITY,
      isSettled: false,
      isInDoubt: false,
      lostBy: undefined,
      cancelledBy: undefined,
      onLost: undefined,
      start: 'taken',
      isStartStored: false,
      onAnswer: undefined,
    }
    this.#held.add(message)
    this.#starts.add(message)
    if (this.#prefetch.wantsCredit) this.#markDirty()
    return message
  }

  /** The delivery with the message that {@link take} has moved to. */
  get records(): DeliveredRecords {
    return this.#prefetch.current.records
  }

  /** Position of the current message in {@link records}. */
  get index(): number {
    return this.#prefetch.current.index
  }

  /**
   * Called when the program is about to start on a message that it has taken. See {@link MessageStarts}.
   * @param nowMs  may be left out directly after {@link take}
   */
  begin(message: HeldMessage, nowMs: number = this.#nowMs): StartAnswer {
    this.#nowMs = nowMs
    return this.#starts.begin(message, nowMs)
  }

  /** Like {@link begin}, but only gets the broker's permission. For messages that start together. */
  prepare(message: HeldMessage, nowMs: number): Exclude<StartAnswer, 'after a flush'> {
    this.#nowMs = nowMs
    return this.#starts.prepare(message, nowMs)
  }

  /** Whether {@link begin} would have to ask the broker about the next message. */
  mustAskForNext(nowMs: number): boolean {
    const { next } = this.#prefetch
    if (next === undefined) return false
    const { dispatch, records, index } = next
    return this.#startReports.mustAsk(dispatchAt(dispatch, records, index), false, this.#settings!, nowMs)
  }

  /**
   * Moves to the next message and gives it to a program that starts on it at once, without asking.
   *
   * @returns undefined if none waits
   */
  advance(nowMs: number): HeldMessage | undefined {
    const message = this.take(nowMs)
    if (message !== undefined) this.#starts.markStarted(message, nowMs)
    return message
  }

  /** Removes and returns the starts to report. They are sent after the outcomes. */
  takeStarts(): readonly StartReport<HeldMessage>[] {
    return this.#startReports.isEmpty ? [] : this.#startReports.take(this.#settings!, this.#held.count, this.#nowMs)
  }

  /**
   * Called when the broker has answered a BEGIN.
   * @param late  half-open ranges of the messages that the member no longer has; null: none
   */
  handleStarted(
    { asked, isStored }: StartReport<HeldMessage>,
    late: readonly number[] | null,
    nowMs: number = this.#nowMs,
  ): void {
    this.#startReports.handleAllowed(nowMs, asked)
    if (late !== null) this.#losses.handleRequeued(asked, late)
    this.#starts.allow(asked, isStored)
  }

  /** Called when the broker has answered a request of this member that was sent at `sentMs` or later. */
  handleAnswer(sentMs: number): void {
    this.#startReports.handleAnswer(sentMs)
  }

  /** Called when the machine may have slept. The clock of this client does not show for how long. */
  handleSlept(): void {
    this.#dispatchTimes.handleSlept()
    this.#startReports.doubt()
  }

  // 4. Working on a message, and settling it

  /**
   * Records the progress of a job. Does nothing if the program no longer works on it.
   *
   * @returns whether to write to the socket now, because the program may keep the event loop from running
   */
  progress(message: HeldMessage, value: Uint8Array, nowMs: number): boolean {
    if (message.isSettled || message.cancelledBy !== undefined || !this.#isStillOurs(message)) return false
    this.#markDirty()
    return this.#progressReports.set(message, value, nowMs)
  }

  /** Adds a line to the log of a job. Does nothing if the program no longer works on it. */
  log(message: HeldMessage, line: string): void {
    if (message.isSettled || !this.#isStillOurs(message)) return
    this.#markDirty()
    this.#progressReports.addLine(message, line)
  }

  /**
   * Adds to the cost of an attempt. That works while the broker holds the message for this member, so also after an
   * outcome that is not sent yet.
   *
   * @returns false if it is too late
   */
  charge(message: HeldMessage, cost: number): boolean {
    if (message.isSettled && !this.#losses.revoked.has(message)) {
      const settlement = this.#settlements.waiting.findLast((each) => each.has(message))
      if (settlement === undefined) return false
      if (message.cost === undefined) settlement.charged.push(message)
    }
    this.#chargeReports.add(message, cost)
    this.#markDirty()
    return true
  }

  /** Removes and returns the charges to send. */
  takeCharges(): ReturnType<ChargeReports['take']> {
    return this.#chargeReports.take()
  }

  /** Returns the progress and the lines to send now. */
  takeProgress(nowMs: number): ReturnType<ProgressReports['take']> {
    return this.#progressReports.isEmpty ? [] : this.#progressReports.take(nowMs)
  }

  /**
   * Records the outcome of a message. Only the first outcome counts.
   *
   * @returns the settlement that will report it; undefined if the message is already settled or lost
   */
  settle(message: HeldMessage, outcome: ReportedOutcome, result?: PackedResult): Settlement | undefined {
    if (message.lostBy !== undefined) this.#losses.releaseRevoked(message)
    if (message.isSettled) return undefined
    if (!this.#isStillOurs(message)) {
      message.isSettled = true
      return undefined
    }
    this.#held.settle(message)
    this.#prefetch.handleFinished()
    this.#markDirty()
    const settlement = this.#settlements.add(message.dispatch, message.offset, outcome, result)
    if (message.cost !== undefined) settlement.charged.push(message)
    if (outcome.kind === 'done' && message.written !== undefined)
      settlement.written.push(message.offset, message.written)
    if (isFailure(outcome))
      settlement.onFinished(() => (message.isDying = rangesOf(settlement.dying).has(message.offset)))
    if (outcome.kind === 'paused' && !outcome.hasStarted) this.#releasePaused(message, outcome)
    return settlement
  }

  /** Begins a pause while the program keeps its message. The outcome follows with {@link settle}. */
  pause(message: HeldMessage, outcome: PausedOutcome): Settlement {
    const settlement = this.#settlements.addPause(message, outcome)
    this.#releasePaused(message, outcome)
    // The messages that are on their way were dispatched before the pause.
    this.#prefetch.release(undefined, true)
    return settlement
  }

  #releasePaused({ tenant: paused }: HeldMessage, { whole }: PausedOutcome): void {
    this.#releaseUnstarted(({ tenant }) => whole === 'group' || (tenant !== undefined && tenant === paused))
  }

  /** Wraps the message so that a transaction can acknowledge it. */
  transacted(message: HeldMessage, result?: PackedResult): TransactedMessage {
    return {
      result,
      receiver: this,
      group: this.request.group,
      subscriptionId: this.id,
      dispatchId: message.dispatch.number,
      offset: message.offset,
      keptMs: this.keptMs,
      reserve: () => {
        if (message.isSettled || !this.#isStillOurs(message)) return false
        this.#held.settle(message)
        this.#inTransactions.add(message)
        return true
      },
      finish: () => void this.#inTransactions.delete(message),
      restore: () => {
        this.#inTransactions.delete(message)
        if (this.#isStillOurs(message)) this.#held.restore(message)
        // The program has finished its work, and has no reason to settle a cancelled message again.
        if (message.cancelledBy !== undefined) this.settle(message, OUTCOMES.done)
      },
      // If the transaction is stored, the broker ignores what the client says later about the message.
      lose: () => {
        this.#inTransactions.delete(message)
        message.isInDoubt = true
        if (this.#isStillOurs(message)) this.#held.restore(message)
      },
    }
  }

  get hasSettlements(): boolean {
    return !this.#settlements.isEmpty
  }

  /** Whether unsent outcomes must reach the broker, and the broker would accept them on the next connection. */
  get outlivesConnection(): boolean {
    return this.#settlements.waiting.some(({ mustArrive }) => mustArrive)
  }

  /** Removes and returns the outcomes to send, in order. */
  takeSettlements(): ReturnType<Settlements['take']> {
    return this.#settlements.take()
  }

  /** Whether the program can still settle the message. */
  #isStillOurs({ lostBy }: HeldMessage): boolean {
    return lostBy === undefined && this.#end === undefined
  }

  // 5. Messages that go back unstarted, or are cancelled

  /** Releases a message that the program has taken and will not start on, and the later ones with it. */
  requeue(message: HeldMessage): void {
    if (!message.isSettled) this.#releaseTaken([message, ...this.#starts.takeBehind(message)])
  }

  /** The broker wants these messages back, unless the program has started them. */
  #obeyRecall(offsets: OffsetRanges): void {
    this.#obeyedRecalls++
    this.#releaseUnstarted(({ offset }) => offsets.has(offset))
  }

  /** The number of recalls to confirm, after the outcomes and starts. */
  takeObeyedRecalls(): number {
    const count = this.#obeyedRecalls
    this.#obeyedRecalls = 0
    return count
  }

  /** Releases the whole inbox, and the affected messages that are taken and not started. */
  #releaseUnstarted(isAffected: (message: HeldMessage) => boolean = () => true): void {
    this.#releaseTaken(this.#held.toArray().filter((message) => message.start !== 'started' && isAffected(message)))
  }

  /** Releases taken messages without counting an attempt. The inbox goes too, or its messages would overtake them. */
  #releaseTaken(taken: readonly HeldMessage[]): void {
    this.#prefetch.release(undefined, taken.length > 0)
    for (const message of taken) {
      this.#held.settle(message)
      const settlement = this.#settlements.add(message.dispatch, message.offset, OUTCOMES.unstarted)
      settlement.withdrawsStart ||= diesOfInterruption(message.dispatch, limitsOf(message.dispatch, this.#settings!))
    }
    // A loop would start the next message at once.
    for (const message of taken) message.onAnswer?.()
  }

  /**
   * Called when messages that this member holds are cancelled.
   *
   * @param cancelled  half-open ranges of offsets
   * @param asked      outcomes that were sent and not answered
   */
  handleCancelled(cancelled: readonly number[], asked: readonly Settlement[]): void {
    this.#losses.handleCancelled(cancelled, asked)
  }

  // 6. Time, a lost connection, and leaving

  /** Called about every 100 ms. */
  handleTick(nowMs: number): void {
    this.#nowMs = nowMs
    const wasFrozen = this.#prefetch.handleTick(nowMs)
    this.#startReports.handleTick(nowMs)
    this.#losses.enforceDeadlines(nowMs)
    if (this.#startReports.awaitsPermit) this.#prefetch.handleHeldUp(nowMs)
    if (wasFrozen || this.#prefetch.hasWaitedTooLong(nowMs)) this.#prefetch.release()
    const hasReports = !this.#startReports.isEmpty || !this.#progressReports.isEmpty
    if (this.#prefetch.wantsCredit || this.#isClockReadingDue || hasReports) this.#markDirty()
  }

  /**
   * Called when the connection is lost. The program continues with the messages that it has. Messages in the inbox
   * are released on the next connection, because a new leader cannot know that the program has not started on them.
   *
   * @param asked  outcomes that were sent and not answered
   */
  handleClosed(asked: readonly Settlement[]): void {
    this.#startReports.doubt()
    this.#dispatchTimes.handleClosed()
    this.#releaseUnstarted()
    this.#obeyedRecalls = 0
    this.#prefetch.handleClosed()
    this.#settlements.handleClosed(asked)
  }

  /**
   * Stops taking messages and releases those in the inbox. The program may still settle the messages that it has.
   * Calling it again does nothing.
   */
  leave(): void {
    if (this.isOver) return
    this.#isLeaving = true
    this.#releaseUnstarted()
    if (this.isWorking) this.#markDirty()
    this.#listener.handleReadable()
  }

  /** Ends the membership; null is a normal end. Calling it again does nothing. */
  finish(error: GomqError | null): void {
    if (this.#end !== undefined) return
    this.handleClosed([])
    this.#losses.loseAll(`the ${this.#nouns.consumer} has left the ${this.#nouns.group}`)
    this.#end = error
    this.#listener.handleReadable()
  }

  /** Tells the session that there may be something to send. */
  #markDirty(): void {
    this.#onDirty(this)
  }
}

/** The dispatch for one of its messages: a copy, if that job has limits of its own. */
function dispatchAt(dispatch: Dispatch, records: DeliveredRecords, index: number): Dispatch {
  const { maxAttempts, maxInterruptions } = jobTraitsOf(records.topicAt(index))
  return (maxAttempts ?? maxInterruptions) === undefined ? dispatch : { ...dispatch, maxAttempts, maxInterruptions }
}

function mapOfPairs(pairs: readonly number[]): Map<number, number> {
  const map = new Map<number, number>()
  for (let i = 0; i < pairs.length; i += 2) map.set(pairs[i]!, pairs[i + 1]!)
  return map
}
