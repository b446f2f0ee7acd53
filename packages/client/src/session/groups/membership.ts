import {
  ACK_RANGES_MAX,
  type CrashHint,
  type DeliveredRecords,
  GomqError,
  type GroupSettings,
  type GroupSettingsPart,
  type HandoutPacket,
  type JoinedPacket,
  type JoinPacket,
  type Offset,
  OffsetRanges,
  PacketType,
  type SettleOutcome,
  type StartPosition,
} from '@gomq/protocol'
import {
  type DescribedJob,
  diesOfInterruption,
  GROUP_NOUNS,
  isOfQueue,
  jobTraitsOf,
  type Nouns,
  nounsOf,
} from '@gomq/protocol/internal'
import { GROUP_AHEAD_MS, GROUP_QUEUED_MS_MAX, GROUP_SIGN_MS, GROUP_WAIT_MS_MAX, PROMOTED_EXACT_MS } from '../limits.js'
import type { TransactedMessage } from '../publishing/transacted-message.js'
import { HandoutTimes } from './handout-times.js'
import { HeldMessages } from './held-messages.js'
import { type Inbox, PlainInbox } from './inbox.js'
import { ProgressReports } from './progress-reports.js'
import {
  cancelledError,
  type NumberedHandout,
  type PackedResult,
  type SettleDetails,
  type Settlement,
  Settlements,
  UNBEGUN,
} from './settlements.js'
import { StartLine } from './start-line.js'
import { limitsOf, type Startable, type StartReport, StartReports } from './start-reports.js'
import { TenantShares } from './tenant-shares.js'
import { WorkSpeed } from './work-speed.js'

/** Largest length of a list of claims in JOIN. Each range of messages takes four integers. */
const CLAIMS_MAX = 4 * ACK_RANGES_MAX

/**
 * Beyond so many messages, a worker with tenants fetches half as far ahead. Such a speed is mostly that of a burst, and
 * the messages would wait for so long that they must go back.
 */
const STEADY_AHEAD_MAX = 500

/** What a consumer of a group asks for. */
export interface MembershipRequest {
  readonly group: string
  readonly settings: GroupSettingsPart
  readonly from: StartPosition
  /** How many messages the consumer may hold at a time: queued in the client, or with the program. */
  readonly heldMax: number
  /** How many bytes of messages may be on their way to the client or queued in it. */
  readonly bytesMax: number
  /** How the program takes messages; in a loop by default. */
  readonly consumer?: 'loop' | 'worker' | 'batchWorker'
  /** See `JoinPacket.kinds`. May be a getter, because a program can add kinds while its worker runs. */
  readonly kinds?: string[] | undefined
  /** See `JoinPacket.slots`. A program can change the concurrency while its worker runs. */
  readonly slots?: (() => number) | undefined
  /** See `JoinPacket.process`. */
  readonly process?: string | undefined
}

/** Events of a membership. */
export interface MembershipListener {
  /** A message has arrived, or the membership has ended. */
  handleReadable(): void
  /** The group has stopped handing out new messages (`isFull`), or has continued. `open` messages are not done. */
  handleWindow?(isFull: boolean, open: number): void
  /** Retention has removed messages in [from, to) before the group delivered them. */
  handleMissed?(from: Offset, to: Offset): void
  /** The group is new, and skips messages that were already stored. The first of them is at `offset`. */
  handlePassedOver?(offset: Offset): void
  /** See `JoinedPacket.hasMissedQos0`. */
  handleMissedQos0?(): void
  /** The client has joined, or the group may have other settings. */
  handleSettings?(settings: GroupSettings, setByWorkers: readonly string[]): void
}

/** Gets the jobs of a queue that have died without a worker. */
export type DeathListener = (jobs: readonly DescribedJob[]) => void

/** A message that the program is working on. */
export interface HeldMessage extends Startable {
  readonly handout: Handout
  readonly offset: Offset
  /** Set for a worker of a group with tenants. */
  readonly tenant?: string | undefined
  /** When the group takes the message back. The program may ask for more time. */
  deadlineMs: number
  isSettled: boolean
  /** Whether a transaction with an unknown outcome acknowledged the message on an earlier connection. */
  isInDoubt: boolean
  /** Why another consumer may have the message, although the program has not settled it. */
  lostBy: GomqError | undefined
  /** Set if the message was cancelled after the program had started on it. It must still be settled. */
  cancelledBy: GomqError | undefined
  /** Whether the broker has stored its failure, and has no room yet to store its death. */
  isDying?: boolean
  /** Called when `lostBy` or `cancelledBy` is set. */
  onLost: ((error: GomqError) => void) | undefined
  /** Called when the wait for the broker's permission to start has ended, in whatever way. */
  onAnswer: (() => void) | undefined
}

/**
 * Whether the program may start on a message.
 *
 * - `now`: yes.
 * - `after a flush`: yes, but the report should be written to the socket first.
 * - `later`: not yet. Ask again when `onAnswer` is called.
 * - `never`: the message is no longer with this consumer.
 */
export type StartAnswer = 'now' | 'after a flush' | 'later' | 'never'

/** Messages that were handed out together. */
export interface Handout extends NumberedHandout {
  readonly membership: Membership
  readonly afterCrash: CrashHint | undefined
  readonly interruptions?: number
  readonly arrivedMs: number
  /** Whether the broker was nearly full when it sent the messages. */
  readonly isNearlyFull?: boolean
  /** Set in the copy for a job with a `maxAttempts` of its own. */
  readonly maxAttempts?: number | undefined
}

/**
 * One client's membership in a group, over any number of connections. When a connection ends, the program keeps the
 * messages that it works on, and the client claims them when it joins again. Messages should not wait in this client's
 * queue while another consumer is free to work on them. So the client asks for only as many as the program finishes
 * within {@link GROUP_AHEAD_MS}, and gives back those that wait for longer than {@link GROUP_WAIT_MS_MAX}.
 */
export class Membership {
  readonly id: number
  readonly request: MembershipRequest
  /** Whether the broker can pause a tenant or the group together with a postponed message. */
  canPause = false
  /** Whether it keeps the logs of jobs. */
  canLog = false
  /** Whether the broker lets a member take its credit back. */
  canResetCredit = false
  /** Identifies this member to the broker on all its connections. */
  readonly key: number
  readonly #nouns: Nouns
  readonly #listener: MembershipListener
  readonly #onDirty: (membership: Membership) => void
  readonly #settlements = new Settlements()
  readonly #startReports = new StartReports<HeldMessage>()
  readonly #handoutTimes = new HandoutTimes()
  readonly #startLine = new StartLine<HeldMessage>()
  readonly #tenantShares = new TenantShares<Handout>(() => this.#stopFetchingAhead())
  readonly #held = new HeldMessages<HeldMessage>((message, change) => {
    if (message.tenant !== undefined) this.#tenantShares.countRunning(message, change)
    if (change < 0 && message.start !== 'begun') this.#wakeNextInLine()
  })
  /** Messages that a transaction without an answer acknowledges. */
  readonly #inTransactions = new Set<HeldMessage>()
  /** Messages that a seek has taken while the program works on them. They keep their places until that work ends. */
  readonly #revoked = new Set<HeldMessage>()
  readonly #progressReports = new ProgressReports()
  readonly #plainInbox = new PlainInbox<Handout>()
  #inbox: Inbox<Handout> = this.#plainInbox
  #settings: GroupSettings | undefined
  /** Whether the broker keeps messages for a member whose connection is lost. */
  #brokerKeepsMessages = false
  #reportsStarts = false
  /** The latest time that this membership was told. */
  #nowMs = Number.NEGATIVE_INFINITY
  /** Messages and bytes that the broker may still send. */
  #grantedMessages = 0
  #grantedBytes = 0
  #onDemandUntilMs = Number.NEGATIVE_INFINITY
  /** Set while the credit is being taken back. */
  #creditReset: { isSent: boolean; readonly waiting: (() => void)[] } | undefined
  /** Whether the messages that arrive until then go back, because they would pass earlier ones that have. */
  #returnsArrivals = false
  /** Number of the broker's recalls that are obeyed and not confirmed. */
  #obeyedRecalls = 0
  /** Number of loops that wait for a message. */
  #waitingLoops = 0
  readonly #speed = new WorkSpeed()
  /** The result of the last {@link reviewSlots}. */
  #slots = 0
  /** See `JoinPacket.lastHandout`. */
  #lastHandout = 0
  #lastTickMs: number | undefined
  /** Since when a message has been waiting here without a loop that wants it. */
  #waitingSinceMs: number | undefined
  #onDeaths: DeathListener | undefined
  #isLeaving = false
  #end: GomqError | null | undefined

  constructor(
    { id, key }: { readonly id: number; readonly key: number },
    request: MembershipRequest,
    listener: MembershipListener,
    onDirty: (membership: Membership) => void,
  ) {
    this.id = id
    this.key = key
    this.#nouns = nounsOf(request.group)
    this.request = request
    this.#listener = listener
    this.#onDirty = onDirty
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
    return this.#held.count > 0 || this.#revoked.size > 0
  }

  /** How long the broker may keep this member's messages after a lost connection, in ms; 0 for an old broker. */
  get keptMs(): number {
    return this.#brokerKeepsMessages ? this.#settings!.ackTimeoutMs : 0
  }

  /** Whether the broker wants to know of each start. */
  get reportsStarts(): boolean {
    return this.#reportsStarts
  }

  /** Whether the broker can hand a message out later without counting the attempt. */
  get canPostpone(): boolean {
    return this.#brokerKeepsMessages
  }

  /** Whether unsent outcomes must reach the broker, and the broker would accept them on the next connection. */
  get outlivesConnection(): boolean {
    return this.#brokerKeepsMessages && this.#settlements.waiting.some(({ mustArrive }) => mustArrive)
  }

  /** Undefined: the program does not listen, so the broker tells another worker. */
  get onDeaths(): DeathListener | undefined {
    return this.#onDeaths
  }

  set onDeaths(listener: DeathListener | undefined) {
    this.#onDeaths = listener
    this.#markDirty()
  }

  get hasSettlements(): boolean {
    return !this.#settlements.isEmpty
  }

  /** A time that is not after the present. */
  get knownMs(): number {
    return this.#nowMs
  }

  /** The delivery with the message that {@link take} has moved to. */
  get records(): DeliveredRecords {
    return this.#inbox.current.records
  }

  /** Position of the current message in {@link records}. */
  get index(): number {
    return this.#inbox.current.index
  }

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
    const member = { member: this.key, ...(this.#settings && this.#claims()) }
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
      lastHandout: this.#lastHandout,
    }
  }

  /**
   * The worker's slots. If there are more than before, the messages that it has fetched ahead go back: see
   * `JoinPacket.keepsSlots`.
   *
   * @internal
   */
  reviewSlots(): number | undefined {
    const slots = this.request.slots?.()
    if (slots === undefined) return undefined
    const fetched = this.#grantedMessages + this.#inbox.messages
    const mayExceed = slots > this.#slots && fetched > 0 && fetched + this.#held.count > this.#slots
    this.#slots = slots
    if (mayExceed && this.canResetCredit) this.#stopFetchingAhead()
    return slots
  }

  /**
   * Called when the client has joined, or the group has changed.
   *
   * @param isNew  whether this is the first such packet on the connection
   */
  handleJoined(packet: JoinedPacket, isNew: boolean): void {
    const { settings, isKept, lost, revoked, passedOver, expectsBegin, mayFetchAhead } = packet
    // What workers have set after this one began is no remainder of an earlier deployment.
    this.#listener.handleSettings?.(settings as GroupSettings, (!this.#settings && packet.setByWorkers) || [])
    this.#settings = settings as GroupSettings
    const inbox = settings.tenants && this.request.consumer === 'worker' ? this.#tenantShares : this.#plainInbox
    if (inbox !== this.#inbox) this.#giveBackInbox()
    this.#inbox = inbox
    this.#tenantShares.isAllowed = mayFetchAhead === true && this.request.consumer === 'worker'
    if (!this.#tenantShares.isAllowed && this.#tenantShares.isAhead) this.#stopFetchingAhead()
    if (passedOver != null) this.#listener.handlePassedOver?.(passedOver)
    if (packet.hasMissedQos0) this.#listener.handleMissedQos0?.()
    if (isNew) {
      this.#lastHandout = 0
      this.#progressReports.handleJoined()
      this.#brokerKeepsMessages = isKept ?? false
      this.#reportsStarts = expectsBegin ?? false
      // Brokers of earlier releases give all of a member's messages to other consumers when its connection ends.
      if (!this.#brokerKeepsMessages) this.#loseAll(reassigned('the connection to the broker was lost', this.#nouns))
    }
    if (lost != null) {
      // The messages that wait here arrived before this packet, so they are lost too.
      this.#giveBackInbox()
      const why = isNew
        ? 'the connection to the broker was lost for too long'
        : `the ${this.#nouns.group} has taken it back`
      this.#loseAmong(this.#held.toArray(), lost, reassigned(why, this.#nouns))
      const offsets = rangesOf(lost)
      for (const message of this.#revoked) if (offsets.has(message.offset)) this.#revoked.delete(message)
    }
    if (revoked != null) this.#revoke(rangesOf(revoked))
    if (packet.recalled != null) {
      this.#obeyedRecalls++
      const offsets = rangesOf(packet.recalled)
      this.#giveBackUnbegun(({ offset }) => offsets.has(offset))
    }
    this.#markDirty()
  }

  /**
   * Called when messages that this member holds are cancelled. The program never gets those that it has not begun.
   *
   * @param cancelled  half-open ranges of offsets
   * @param asked      outcomes that were sent and not answered
   */
  handleCancelled(cancelled: readonly number[], asked: readonly Settlement[]): void {
    const offsets = rangesOf(cancelled)
    for (const settlement of [...asked, ...this.#settlements.waiting]) settlement.handleCancelled(offsets, this.#nouns)
    this.#giveBackInbox(offsets)
    for (const message of [...this.#held.toArray(), ...this.#inTransactions]) {
      if (message.cancelledBy !== undefined || !offsets.has(message.offset)) continue
      if (message.start === 'begun') {
        message.cancelledBy = cancelledError(this.#nouns)
        message.onLost?.(message.cancelledBy)
      } else {
        this.settle(message, 'done')
        message.onAnswer?.()
      }
    }
  }

  /**
   * Called when the connection is lost. The program continues with the messages that it has. Messages that wait here
   * are given back on the next connection, because a new leader cannot know that the program has not started on them.
   *
   * @param asked  outcomes that were sent and not answered
   */
  handleClosed(asked: readonly Settlement[]): void {
    this.#startReports.doubt()
    this.#handoutTimes.handleClosed()
    this.#giveBackUnbegun()
    this.#grantedBytes = this.#obeyedRecalls = 0
    this.handleRecalled()
    this.#settlements.handleClosed(asked)
    if (!this.#brokerKeepsMessages) this.#loseAll(reassigned('the connection to the broker was lost', this.#nouns))
  }

  /** Queues messages that have arrived. If the client is leaving the group, it gives them back. */
  handleHandout(packet: HandoutPacket, records: DeliveredRecords, nowMs: number): void {
    const { handout: number, attempt, afterCrash, interruptions, turns, isNearlyFull } = packet
    this.#lastHandout = Math.max(this.#lastHandout, number)
    const madeMs = this.#handoutTimes.earliestMsOf(packet, nowMs)
    if (madeMs !== undefined) this.#startReports.handleHandout(madeMs, nowMs)
    this.#grantedMessages = Math.max(0, this.#grantedMessages - records.count)
    // May fall below 0 after a message larger than the credit. The broker counts in the same way.
    this.#grantedBytes -= records.bytes
    if (this.#end !== undefined) return
    const handout: Handout = {
      membership: this,
      number,
      attempt,
      afterCrash: afterCrash ?? undefined,
      interruptions: interruptions ?? 0,
      arrivedMs: nowMs,
      isNearlyFull: isNearlyFull === true,
    }
    if (this.#inbox === this.#plainInbox) this.#plainInbox.push(handout, records)
    else if (!this.#tenantShares.push(handout, records, this.#settings!, turns)) return this.#giveBackInbox()
    if (this.#isLeaving || this.#returnsArrivals) return this.#giveBackInbox()
    this.#waitingSinceMs ??= nowMs
    this.#listener.handleReadable()
  }

  /** Called when follow-up jobs must run next in a full broker. Jobs that are fetched ahead would add more first. */
  handlePromoted(nowMs: number): void {
    if (!this.#isOnDemand) this.#stopFetchingAhead()
    this.#onDemandUntilMs = nowMs + PROMOTED_EXACT_MS
  }

  /** Called when the broker has answered a request of this member that was sent at `sentMs` or later. */
  handleAnswer(sentMs: number): void {
    this.#startReports.handleAnswer(sentMs)
  }

  /** Called when the machine may have slept. The clock of this client does not show for how long. */
  handleSlept(): void {
    this.#handoutTimes.handleSlept()
    this.#startReports.doubt()
  }

  /**
   * Called when the broker has answered a BEGIN.
   * @param late  half-open ranges of the messages that the member no longer has; null: none
   */
  handleBegun(
    { asked, isStored }: StartReport<HeldMessage>,
    late: readonly number[] | null,
    nowMs: number = this.#nowMs,
  ): void {
    this.#startReports.handleAllowed(nowMs)
    if (late !== null)
      this.#loseAmong(asked, late, reassigned(`the ${this.#nouns.group} has taken it back`, this.#nouns))
    const allowed = asked.filter(({ isSettled }) => !isSettled)
    for (const message of allowed) {
      message.start = 'allowed'
      message.isStartStored ||= isStored
    }
    for (const message of allowed) message.onAnswer?.()
  }

  handleMissed(from: Offset, to: Offset): void {
    this.#listener.handleMissed?.(from, to)
  }

  handleWindow(isFull: boolean, open: number): void {
    this.#listener.handleWindow?.(isFull, open)
  }

  handleReaders(count: number): void {
    this.#waitingLoops = count
    if (count > 0) this.#markDirty()
  }

  /**
   * Moves to the next message and gives it to a program that starts on it at once, without asking.
   *
   * @returns undefined if none waits
   */
  advance(nowMs: number): HeldMessage | undefined {
    const message = this.take(nowMs)
    if (message !== undefined) this.#markBegun(message, nowMs)
    return message
  }

  /** Whether {@link begin} would have to ask the broker about the next message. */
  mustAskForNext(nowMs: number): boolean {
    if (!this.#reportsStarts) return false
    const { next } = this.#plainInbox
    if (next === undefined) return false
    const { handout, records, index } = next
    return this.#startReports.mustAsk(handoutAt(handout, records, index), false, this.#settings!, nowMs)
  }

  /**
   * Moves to the next message. The program must not start on it before {@link begin} allows that.
   *
   * @returns undefined if none waits
   */
  take(nowMs: number): HeldMessage | undefined {
    this.#nowMs = nowMs
    this.reviewSlots()
    // Also checked here: after a handler has blocked the event loop, `take` runs before the next `handleTick`.
    if (this.#wasSuspended(nowMs) || (this.#tenantShares.isAhead && this.#mayHoldUpUrgent(nowMs))) this.#giveBackInbox()
    if (this.isOver || !this.#inbox.advance(nowMs)) return undefined
    const { handout, records, index, tenant } = this.#inbox.current
    this.#waitingSinceMs = this.#inbox.messages > 0 ? nowMs : undefined
    this.#speed.measure(nowMs)
    const message: HeldMessage = {
      handout: handoutAt(handout, records, index),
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
    this.#startLine.add(message)
    if (this.#wantsCredit) this.#markDirty()
    return message
  }

  /**
   * Called when the program is about to start on a message that it has taken. See {@link StartReports}.
   * @param nowMs  may be left out directly after {@link take}
   */
  begin(message: HeldMessage, nowMs: number = this.#nowMs): StartAnswer {
    const answer = this.prepare(message, nowMs)
    if (answer !== 'now') return answer
    if (this.#isWorker && !this.#startLine.hasTurn(message)) return 'later'
    if (!this.#markBegun(message, nowMs)) return 'now'
    // A message that may have ended a process is always reported first. So it counts if it does that again.
    if (message.handout.afterCrash !== undefined) return 'after a flush'
    return this.#startReports.takePromptReport(nowMs) ? 'after a flush' : 'now'
  }

  /** Like {@link begin}, but only gets the broker's permission. For messages that start together. @unstable */
  prepare(message: HeldMessage, nowMs: number): Exclude<StartAnswer, 'after a flush'> {
    this.#nowMs = nowMs
    if (message.isSettled || !this.#isStillOurs(message)) return 'never'
    if (message.start === 'asked') return 'later'
    if (
      !this.#reportsStarts ||
      !this.#startReports.mustAsk(message.handout, message.isStartStored, this.#settings!, nowMs)
    )
      return 'now'
    this.#startReports.ask(message)
    this.#markDirty()
    return 'later'
  }

  /** Gives back a message that the program has taken and will not start on, and the later ones with it. */
  putBack(message: HeldMessage): void {
    if (!message.isSettled) this.#giveBackTaken([message, ...this.#startLine.takeBehind(message)])
  }

  /** The number of recalls to confirm, after the outcomes and starts. @unstable */
  takeObeyedRecalls(): number {
    const count = this.#obeyedRecalls
    this.#obeyedRecalls = 0
    return count
  }

  /** Removes and returns the starts to report. They are sent after the outcomes. */
  takeStarts(): readonly StartReport<HeldMessage>[] {
    return this.#startReports.isEmpty ? [] : this.#startReports.take(this.#settings!, this.#held.count, this.#nowMs)
  }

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

  /** Returns the progress and the lines to send now. */
  takeProgress(nowMs: number): ReturnType<ProgressReports['take']> {
    return this.#progressReports.isEmpty ? [] : this.#progressReports.take(nowMs)
  }

  /**
   * Records the outcome of a message. Only the first outcome counts.
   *
   * @returns the settlement that will report it; undefined if the message is already settled or lost
   */
  settle(
    message: HeldMessage,
    outcome: SettleOutcome,
    details?: SettleDetails,
    result?: PackedResult,
  ): Settlement | undefined {
    if (message.lostBy !== undefined) this.#giveBackRevoked(message)
    if (message.isSettled) return undefined
    if (!this.#isStillOurs(message)) {
      message.isSettled = true
      return undefined
    }
    this.#held.settle(message)
    this.#speed.handleFinished()
    this.#markDirty()
    const settlement = this.#settlements.add(message.handout, message.offset, outcome, details, result)
    if (outcome === 'retry' || outcome === 'dead')
      settlement.onFinished(() => (message.isDying = rangesOf(settlement.dying).has(message.offset)))
    // The pause is for the messages that wait here, too.
    if (details?.pauses !== undefined)
      this.#giveBackUnbegun(
        ({ tenant }) => details.pauses === 'group' || (tenant !== undefined && tenant === message.tenant),
      )
    return settlement
  }

  /** Wraps the message so that a transaction can acknowledge it. */
  transacted(message: HeldMessage, result?: PackedResult): TransactedMessage {
    return {
      result,
      receiver: this,
      group: this.request.group,
      subscriptionId: this.id,
      handout: message.handout.number,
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
        if (message.cancelledBy !== undefined) this.settle(message, 'done')
      },
      // If the transaction is stored, the broker ignores what the client says later about the message.
      lose: () => {
        this.#inTransactions.delete(message)
        message.isInDoubt = true
        if (this.#isStillOurs(message)) this.#held.restore(message)
      },
    }
  }

  /** Removes and returns the outcomes to send, in order. */
  takeSettlements(): ReturnType<Settlements['take']> {
    return this.#settlements.take()
  }

  /** See {@link HandoutTimes.takeReading}. @unstable */
  takeReading(nowMs: number): number {
    return this.#handoutTimes.takeReading(nowMs)
  }

  /** Credit for the messages that the program will need soon; undefined if no CREDIT is to be sent. */
  takeCredit(): { readonly messages: number; readonly bytes: number } | undefined {
    if (!this.#wantsCredit) return this.#isReadingDue ? { messages: 0, bytes: 0 } : undefined
    const messages = Math.max(0, this.#wantedMessages())
    const bytes = Math.max(0, this.request.bytesMax - this.#grantedBytes - this.#inbox.bytes)
    this.#grantedMessages += messages
    this.#grantedBytes += bytes
    this.#tenantShares.isAhead ||= this.#settings?.tenants != null && !this.#isOnDemand
    return { messages, bytes }
  }

  /**
   * Takes the unused credit back, in a group from which nothing may be fetched ahead. Calls `then` when no more message
   * is on its way; at once in other groups.
   */
  recallCredit(then: () => void): void {
    if (!this.canResetCredit || !this.#isOnDemand || this.#grantedMessages === 0) return then()
    this.#creditReset ??= { isSent: false, waiting: [] }
    this.#creditReset.waiting.push(then)
    this.#markDirty()
  }

  /** Whether the credit is to be reset now. {@link handleRecalled} must be called when the broker has done that. */
  takeRecall(): boolean {
    if (this.#creditReset === undefined || this.#creditReset.isSent) return false
    this.#creditReset.isSent = true
    return true
  }

  handleRecalled(): void {
    const waiting = this.#creditReset?.waiting ?? []
    this.#creditReset = undefined
    this.#returnsArrivals = false
    this.#grantedMessages = 0
    if (this.#tenantShares.isAhead) this.#giveBackInbox()
    this.#tenantShares.isAhead = false
    for (const then of waiting) then()
    this.#markDirty()
  }

  /** Called about every 100 ms. */
  handleTick(nowMs: number): void {
    this.#nowMs = nowMs
    this.#speed.measure(nowMs)
    const ackTimeoutMs = this.#settings?.ackTimeoutMs ?? Number.POSITIVE_INFINITY
    const hasStoodStill = this.#wasSuspended(nowMs)
    this.#lastTickMs = nowMs
    this.#startReports.handleTick(nowMs)
    for (const message of this.#held.toArray()) {
      if (nowMs < message.deadlineMs) continue
      const lapse = `did not acknowledge it within ${ackTimeoutMs} ms`
      // Programs compare the stored reason, which is the same for a queue.
      this.settle(message, 'retry', { delayMs: null, reason: `the consumer ${lapse}` })
      lose(message, reassigned(`the ${this.#nouns.consumer} ${lapse}`, this.#nouns))
    }
    for (const message of this.#revoked) if (nowMs >= message.deadlineMs) this.#giveBackRevoked(message)
    const hasWaited = this.#waitingSinceMs !== undefined && nowMs - this.#waitingSinceMs >= GROUP_WAIT_MS_MAX
    if (hasWaited || hasStoodStill || this.#mayHoldUpUrgent(nowMs)) this.#giveBackInbox()
    if (this.#wantsCredit || this.#isReadingDue || !this.#startReports.isEmpty || !this.#progressReports.isEmpty)
      this.#markDirty()
  }

  /**
   * Stops taking messages and gives back those that wait here. The program may still settle the messages that it has.
   * Calling it again does nothing.
   */
  leave(): void {
    if (this.isOver) return
    this.#isLeaving = true
    this.#giveBackUnbegun()
    this.#listener.handleReadable()
  }

  /** Ends the membership; null is a normal end. Calling it again does nothing. */
  finish(error: GomqError | null): void {
    if (this.#end !== undefined) return
    this.handleClosed([])
    this.#loseAll(reassigned(`the ${this.#nouns.consumer} has left the ${this.#nouns.group}`, this.#nouns))
    this.#end = error
    this.#listener.handleReadable()
  }

  /** Marks a message as begun. @returns whether the broker is still to be told */
  #markBegun(message: HeldMessage, nowMs: number): boolean {
    const isReported = this.#reportsStarts && !message.isStartStored
    message.start = 'begun'
    message.onAnswer = undefined
    this.#wakeNextInLine()
    message.deadlineMs = nowMs + this.#settings!.ackTimeoutMs
    if (!isReported) return false
    if (this.#startReports.report(message) === 1) this.#markDirty()
    return true
  }

  /** Whether several loops begin messages side by side. Any other consumer keeps their order itself. */
  get #isWorker(): boolean {
    return (this.request.consumer ?? 'loop') !== 'loop'
  }

  /** Wakes the loop whose message has the turn now. */
  #wakeNextInLine(): void {
    const { first } = this.#startLine
    if (first !== undefined && first.start !== 'asked' && this.#isWorker) first.onAnswer?.()
  }

  /** Whether messages have waited here for so long that the group may have a more urgent one by now. */
  #mayHoldUpUrgent(nowMs: number): boolean {
    const { oldest } = this.#inbox
    const waitedMs = oldest === undefined ? 0 : nowMs - oldest.arrivedMs
    if (this.#tenantShares.isAhead) return waitedMs >= GROUP_WAIT_MS_MAX
    return waitedMs >= GROUP_QUEUED_MS_MAX && new Set(this.#settings?.priorities).size > 1
  }

  /** Whether this process was stopped for so long that the group may have given the waiting messages to others. */
  #wasSuspended(nowMs: number): boolean {
    if (this.#lastTickMs === undefined || this.#settings === undefined) return false
    // The broker's timeout starts at this client's last packet, which may be `GROUP_SIGN_MS` before the last tick.
    return nowMs - this.#lastTickMs >= Math.max(this.#settings.ackTimeoutMs - GROUP_SIGN_MS, GROUP_SIGN_MS)
  }

  get #isReadingDue(): boolean {
    return !this.isOver && this.#handoutTimes.isReadingDue(this.#nowMs)
  }

  get #wantsCredit(): boolean {
    // A large message may use up the credit for bytes while credit for messages is left. Then the broker sends nothing.
    const isShort = this.#grantedMessages > 0 && this.#grantedBytes <= 0 && this.#inbox.messages === 0
    return !this.isOver && (isShort || this.#wantedMessages() > 0)
  }

  /**
   * Whether no message is fetched ahead. With limits for tenants or a `rate`, a message that waited here would hold a
   * place of its tenant, or begin at another time than the rate says.
   */
  get #isOnDemand(): boolean {
    if (this.#settings?.rate != null || this.#nowMs < this.#onDemandUntilMs) return true
    return this.#settings?.tenants != null && !this.#tenantShares.mayFetchAhead(this.#nowMs)
  }

  #stopFetchingAhead(): void {
    this.#giveBackInbox()
    this.#resetCredit()
  }

  /** Takes the credit back, and returns the messages that are on their way. */
  #resetCredit(): void {
    this.#creditReset ??= { isSent: false, waiting: [] }
    this.#returnsArrivals = true
  }

  /**
   * How many messages to ask for: one for each waiting loop, and as many more as the program finishes while the new
   * messages are on their way.
   */
  #wantedMessages(): number {
    if (this.isOver || this.#settings === undefined || this.#creditReset !== undefined) return 0
    const isExact = this.#isOnDemand
    const soon = this.#speed.finishedWithin(GROUP_AHEAD_MS)
    const sure = this.#tenantShares.isAhead ? Math.min(soon, Math.max(STEADY_AHEAD_MAX, soon >> 1)) : soon
    const ahead = Math.max(sure, this.#speed.afterBurst(this.#nowMs))
    const target = this.#waitingLoops + (isExact ? 0 : ahead)
    const here = this.#grantedMessages + this.#inbox.messages
    const wanted = Math.min(target - here, this.request.heldMax - here - this.#held.count)
    // Avoids small requests: while messages are granted or queued, asks only for at least a quarter of the target.
    return here > 0 && 4 * wanted < target && !isExact ? 0 : wanted
  }

  /**
   * Gives back the messages that the program has not taken.
   * @param cancelled  these messages are done instead
   * @param followsOthers  whether earlier messages have just gone back
   */
  #giveBackInbox(cancelled?: OffsetRanges, followsOthers = false): void {
    const mayBePassed = (followsOthers || this.#inbox.messages > 0) && this.#grantedMessages > 0 && !this.isOver
    if (mayBePassed && (this.canResetCredit || this.#tenantShares.isAhead)) this.#resetCredit()
    this.#waitingSinceMs = undefined
    this.#inbox.drain((handout, offset) =>
      cancelled?.has(offset)
        ? this.#settlements.add(handout, offset, 'done')
        : this.#settlements.add(handout, offset, 'returned', UNBEGUN),
    )
    this.#markDirty()
  }

  /** @param isAffected  which of the messages go back that the program has taken; the others that wait here all do */
  #giveBackUnbegun(isAffected: (message: HeldMessage) => boolean = () => true): void {
    this.#giveBackTaken(this.#held.toArray().filter((message) => message.start !== 'begun' && isAffected(message)))
  }

  #giveBackTaken(taken: readonly HeldMessage[]): void {
    this.#giveBackInbox(undefined, taken.length > 0)
    for (const message of taken) {
      this.#held.settle(message)
      const settlement = this.#settlements.add(message.handout, message.offset, 'returned', UNBEGUN)
      settlement.takesBackStart ||= diesOfInterruption(message.handout, limitsOf(message.handout, this.#settings!))
    }
    // A loop would start the next message at once.
    for (const message of taken) message.onAnswer?.()
  }

  /** The program loses these messages. Those that it has begun are given back when it has finished with them. */
  #revoke(offsets: OffsetRanges): void {
    this.#giveBackInbox()
    const error = reassigned(`the ${this.#nouns.group} has taken it back`, this.#nouns)
    const { consumer = 'loop' } = this.request
    for (const message of this.#held.toArray()) {
      if (!offsets.has(message.offset)) continue
      this.#held.settle(message)
      this.#revoked.add(message)
      if (message.start !== 'begun') this.#giveBackRevoked(message)
      // A loop need not settle a message that it has lost.
      else if (consumer === 'loop' && message.deadlineMs === Number.POSITIVE_INFINITY)
        message.deadlineMs = this.#nowMs + this.#settings!.ackTimeoutMs
      lose(message, error)
    }
  }

  #giveBackRevoked(message: HeldMessage): void {
    if (!this.#revoked.delete(message)) return
    this.#settlements.add(message.handout, message.offset, 'returned')
    this.#markDirty()
  }

  /** Marks those of the messages as lost whose offsets are in the half-open ranges. */
  #loseAmong(messages: readonly HeldMessage[], lost: readonly number[], error: GomqError): void {
    const ranges = rangesOf(lost)
    for (const message of messages) {
      if (message.isSettled || !ranges.has(message.offset)) continue
      this.#held.settle(message)
      lose(message, error)
    }
  }

  /**
   * Builds the claims for JOIN: the messages that the program works on, and those whose outcome is not confirmed yet.
   */
  #claims(): Required<Pick<JoinPacket, 'claims' | 'givenUp' | 'done'>> {
    const claims: number[] = []
    const givenUp: number[] = []
    const done: number[] = []
    for (const { outcome, messages, attempts } of this.#settlements.waiting)
      for (const [i, attempt] of attempts.entries())
        (outcome === 'done' ? done : givenUp).push(
          ...[messages[3 * i]!, attempt, messages[3 * i + 1]!, messages[3 * i + 2]!],
        )
    // A seek has reset the attempts of these messages.
    for (const { handout, offset } of this.#revoked)
      if (claims.length < CLAIMS_MAX) claims.push(handout.number, 1, offset, offset + 1)
    for (const message of this.#held.toArray()) {
      const { handout, offset, isInDoubt } = message
      const list = isInDoubt ? done : claims
      const at = list.length - 4
      if (list[at] === handout.number && list[at + 3] === offset) list[at + 3] = offset + 1
      else if (list.length < CLAIMS_MAX) list.push(handout.number, handout.attempt, offset, offset + 1)
      else {
        this.#held.settle(message)
        lose(
          message,
          reassigned(`the ${this.#nouns.consumer} had too many of them when its connection was lost`, this.#nouns),
        )
      }
    }
    return { claims, givenUp: givenUp.slice(0, CLAIMS_MAX), done: done.slice(0, CLAIMS_MAX) }
  }

  /** Marks all held messages as lost, and fails all unsent outcomes. */
  #loseAll(error: GomqError): void {
    for (const settlement of this.#settlements.take()) settlement.finish(() => error)
    this.#revoked.clear()
    for (const message of this.#held.clear()) lose(message, error)
  }

  /** Whether the program can still settle the message. */
  #isStillOurs({ lostBy }: HeldMessage): boolean {
    return lostBy === undefined && this.#end === undefined
  }

  #markDirty(): void {
    this.#onDirty(this)
  }
}

/** @param flat  two numbers for each half-open range */
function rangesOf(flat: readonly number[]): OffsetRanges {
  const ranges = new OffsetRanges()
  for (let i = 0; i < flat.length; i += 2) ranges.add(flat[i]!, flat[i + 1]!)
  return ranges
}

function lose(message: HeldMessage, error: GomqError): void {
  message.lostBy = error
  message.onLost?.(message.lostBy)
  message.onAnswer?.()
}

/** The error for a message that another consumer has or will get. */
export function reassigned(why: string, { message, consumer }: Nouns = GROUP_NOUNS): GomqError {
  return new GomqError(
    'MESSAGE_REASSIGNED',
    `the ${message} is not with this ${consumer} any more: ${why}; it may be delivered to another one`,
  )
}

/** A handout as one of its messages sees it. */
function handoutAt(handout: Handout, records: DeliveredRecords, index: number): Handout {
  const { maxAttempts } = jobTraitsOf(records.topicAt(index))
  return maxAttempts === undefined ? handout : { ...handout, maxAttempts }
}
