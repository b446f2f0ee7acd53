import {
  type DeathsPacket,
  DeliveredRecords,
  type DispatchPacket,
  type ErrorPacket,
  GomqError,
  isOfQueue,
  type JoinedPacket,
  type MissedPacket,
  nounsOf,
  OffsetRanges,
  PASSING_REFUSALS,
  PacketType,
  type SettledPacket,
  type WindowPacket,
} from '@gomq/protocol'
import { GROUP_LEAVING_MS_MAX, GROUP_PING_MS_MIN, GROUP_SIGN_MS } from '../limits.js'
import { earliestDeadlineMs, type SubscriptionsPort } from '../subscribing/subscriptions.js'
import type { Waiter } from '../waiter.js'
import { type HeldMessage, Membership } from './membership.js'
import type { MembershipListener, MembershipRequest } from './membership-request.js'
import { reassigned } from './message-losses.js'
import { PromptReports } from './prompt-reports.js'
import { type Settlement, settlePacket } from './settlements.js'
import type { StartReport } from './start-reports.js'

/** Ids of memberships begin here. Ids of subscriptions on the same connection begin at 1. */
const FIRST_ID = 0x8000_0000

/** What the memberships need from their session. */
export interface MembershipsPort extends SubscriptionsPort {
  /** Largest value of a message, and so of a result, in bytes. */
  readonly messageBytesMax: number
  nowMs(): number
  /** A random number that cannot be guessed. */
  nextMemberId(): number
  /** Ends the connection if the broker sends nothing within this time. */
  expectAnswer(withinMs: number): void
}

/** A membership that has not ended. */
interface Entry {
  readonly membership: Membership
  /** Whether the client has joined on this connection. */
  isOpen: boolean
  /** Set until the client has joined for the first time. */
  opening: { readonly waiter: Waiter<Membership>; readonly deadlineMs: number } | null
  leaving: { readonly waiters: Waiter<void>[]; readonly deadlineMs: number; isSent: boolean } | null
  /** When to tell the broker next that this client is still working. */
  nextSignMs: number
  /** Whether the client has asked on this connection for the jobs that die without a worker. */
  isListening: boolean
  /** The kinds that the client has last named to the broker; empty: all. */
  kinds?: readonly string[]
  /** The slots that the client has last named. */
  slots?: number | undefined
  /** Whether the client has said on this connection that the member is closing. */
  hasSaidClosing?: boolean
}

/** A request of this connection that has no answer. */
type Asked =
  | { readonly what: 'join'; readonly entry: Entry; readonly isNew: boolean; readonly sentMs: number }
  | { readonly what: 'leave'; readonly entry: Entry }
  | { readonly what: 'creditReset'; readonly entry: Entry }
  | { readonly what: 'settle'; readonly entry: Entry; readonly settlement: Settlement; readonly sentMs: number }
  | {
      readonly what: 'begin'
      readonly entry: Entry
      readonly report: StartReport<HeldMessage>
      readonly sentMs: number
    }

/** The groups of a session. Joins them on each connection, and reports the outcomes of their messages. */
export class Memberships {
  readonly #port: MembershipsPort
  readonly #entries = new Map<number, Entry>()
  readonly #asked = new Map<number, Asked>()
  readonly #dirty = new Set<Membership>()
  readonly #starts = new PromptReports()
  #nextId = FIRST_ID

  constructor(port: MembershipsPort) {
    this.#port = port
  }

  /** Whether nothing waits for an answer or must be sent, except credit. */
  get isIdle(): boolean {
    for (const { membership, opening, leaving } of this.#entries.values())
      if (opening !== null || leaving !== null || membership.hasSettlements) return false
    return this.#asked.size === 0
  }

  /** Whether the program works on messages, or outcomes are not sent yet. */
  get isWorking(): boolean {
    return [...this.#entries.values()].some(({ membership }) => membership.isWorking || membership.hasSettlements)
  }

  get isEmpty(): boolean {
    return this.#entries.size === 0
  }

  /** Whether the membership lasts, and the client has not joined the group on this connection yet. */
  isJoining(membership: Membership): boolean {
    return this.#entries.get(membership.id)?.isOpen === false
  }

  /**
   * Joins a group. `waiter` gets the membership when the broker has answered, or else the error. The membership
   * survives reconnects.
   */
  join(
    request: MembershipRequest,
    listener: MembershipListener,
    waiter: Waiter<Membership>,
    nowMs: number,
  ): Membership {
    const names = { id: this.#nextId++, memberId: this.#port.nextMemberId() }
    const membership = new Membership({ ...names, starts: this.#starts }, request, listener, (each) =>
      this.#dirty.add(each),
    )
    const opening = { waiter, deadlineMs: nowMs + this.#port.requestTimeoutMs }
    const entry: Entry = { membership, isOpen: false, opening, leaving: null, nextSignMs: 0, isListening: false }
    this.#entries.set(membership.id, entry)
    membership.handleTick(nowMs)
    if (this.#port.isEstablished) this.#sendJoin(entry)
    return membership
  }

  /**
   * Leaves a group. Releases waiting messages at once, and finishes when the broker has stored the outcomes that the
   * program reported. Messages without an outcome go to other consumers. Calling it again is safe.
   *
   * If the broker is unreachable, unsent outcomes wait as long as the broker may keep the messages (`ackTimeoutMs`),
   * but not longer than {@link GROUP_LEAVING_MS_MAX}. Otherwise finished work would be done again.
   */
  leave(membership: Membership, waiter: Waiter<void>, nowMs: number): void {
    const entry = this.#entries.get(membership.id)
    if (entry === undefined) return waiter.resolve()
    membership.leave()
    const sent = this.#sentBy(entry)
    const hasResults = membership.outlivesConnection || sent.some(({ mustArrive }) => mustArrive)
    const keptMs = hasResults ? Math.min(membership.keptMs, GROUP_LEAVING_MS_MAX) : 0
    const deadlineMs = nowMs + Math.max(this.#port.requestTimeoutMs, keptMs)
    entry.leaving ??= { waiters: [], deadlineMs, isSent: false }
    entry.leaving.waiters.push(waiter)
    if (!this.#port.isEstablished) {
      if (!membership.outlivesConnection) this.#end(entry, null)
      return
    }
    this.#sendSettlements(entry)
    this.#sendLeave(entry)
  }

  /** Takes no more messages in any group, and releases those that the program has not started. */
  stopAll(): void {
    for (const { membership } of [...this.#entries.values()]) membership.leave()
  }

  /** Must be called before a transaction finishes jobs, because the broker then ignores their lines and charges. */
  flushProgress(): void {
    for (const membership of this.#dirty) if (this.#entries.get(membership.id)?.isOpen) this.#sendProgress(membership)
  }

  /** Sends progress, outcomes, starts and credit. */
  flush(): void {
    if (this.#dirty.size === 0) return
    const dirty = [...this.#dirty]
    this.#dirty.clear()
    for (const membership of dirty) {
      const entry = this.#entries.get(membership.id)
      if (entry === undefined || !entry.isOpen) continue
      if (membership.isOver) this.#sendClosing(entry)
      else this.#sendChangedSlots(entry)
      // This comes early, or the messages that go back would be dispatched again for the old credit.
      if (membership.takeRecall()) this.#sendCreditReset(entry)
      this.#sendSettlements(entry)
      this.#sendStarts(entry)
      if (membership.onDeaths !== undefined && !entry.isListening && !membership.isOver) this.#askForDeaths(entry, true)
      const recalls = membership.takeObeyedRecalls()
      if (recalls > 0)
        this.#port.send({ type: PacketType.CREDIT, subscriptionId: membership.id, messages: 0, bytes: 0, recalls })
      this.#sendCredit(membership)
    }
  }

  /** Joins all groups again after the client has connected. */
  handleConnected(): void {
    for (const entry of [...this.#entries.values()]) this.#sendJoin(entry)
  }

  /** Called when the connection is lost. Outcomes without an answer are sent again on the next one. */
  handleClosed(): void {
    const entries = [...this.#entries.values()].map((entry) => ({ entry, sent: this.#sentBy(entry) }))
    this.#asked.clear()
    for (const { entry, sent } of entries) {
      const { membership, leaving } = entry
      entry.isOpen = entry.isListening = false
      entry.nextSignMs = 0
      membership.handleClosed(sent)
      if (leaving !== null && (leaving.isSent || !membership.outlivesConnection)) this.#end(entry, null)
    }
  }

  handleJoined(packet: JoinedPacket): void {
    const { requestId, subscriptionId } = packet
    const asked = this.#asked.get(requestId)
    const isNew = this.#asked.delete(requestId)
    const entry = this.#entries.get(subscriptionId)
    if (entry === undefined) {
      if (isNew) this.#sendFarewell(subscriptionId)
      return
    }
    entry.isOpen = true
    entry.hasSaidClosing = false
    entry.nextSignMs = 0
    entry.membership.handleJoined(packet, isNew)
    // A transaction that has waited for this join may be sent before the next flush.
    this.#sendCharges(entry.membership)
    if (packet.cancelled != null) entry.membership.handleCancelled(packet.cancelled, this.#sentBy(entry))
    if (asked?.what === 'join') entry.membership.handleAnswer(asked.sentMs)
    if (entry.membership.isOver) this.#sendClosing(entry)
    if (entry.leaving !== null) this.#sendSettlements(entry)
    this.#sendLeave(entry)
    if (entry.leaving !== null) return
    const { opening } = entry
    entry.opening = null
    opening?.waiter.resolve(entry.membership)
  }

  /** @throws GomqError MALFORMED_BATCH, UNSUPPORTED_FEATURE */
  handleDispatch(packet: DispatchPacket, nowMs: number): void {
    const { crc32, inflate } = this.#port
    const records = DeliveredRecords.ofPacket(packet, crc32, inflate)
    this.#entries.get(packet.subscriptionId)?.membership.handleDispatch(packet, records, nowMs)
  }

  handleDeaths({ subscriptionId, jobs }: DeathsPacket): void {
    const entry = this.#entries.get(subscriptionId)
    if (entry === undefined) return
    const { onDeaths, isOver } = entry.membership
    if (!isOver) onDeaths?.(jobs)
    this.#askForDeaths(entry, !isOver && onDeaths !== undefined)
  }

  handleMissed({ subscriptionId, from, to }: MissedPacket): void {
    this.#entries.get(subscriptionId)?.membership.handleMissed(from, to)
  }

  handleWindow({ subscriptionId, isFull, open }: WindowPacket): void {
    this.#entries.get(subscriptionId)?.membership.handleWindow(isFull, open)
  }

  /** Called when the machine may have slept. */
  handleSlept(): void {
    for (const { membership } of this.#entries.values()) membership.handleSlept()
  }

  /** Called when the broker has answered SETTLE, BEGIN or a reset of the credit. Ignores unknown ids. */
  handleSettled({ requestId, late, dying }: SettledPacket): void {
    const asked = this.#asked.get(requestId)
    if (asked?.what !== 'settle' && asked?.what !== 'begin' && asked?.what !== 'creditReset') return
    this.#asked.delete(requestId)
    if (asked.what === 'creditReset') return asked.entry.membership.handleRecalled()
    asked.entry.membership.handleAnswer(asked.sentMs)
    if (asked.what === 'begin') return asked.entry.membership.handleStarted(asked.report, late, this.#port.nowMs())
    const error =
      late === null ? null : reassigned('its time limit passed', nounsOf(asked.entry.membership.request.group))
    const ranges = new OffsetRanges()
    for (let i = 0; i < (late?.length ?? 0); i += 2) ranges.add(late![i]!, late![i + 1]!)
    asked.settlement.finish((offset) => (error !== null && ranges.has(offset) ? error : null), dying ?? [])
    this.#sendLeave(asked.entry)
  }

  /**
   * Called when the broker answers an UNSUBSCRIBE.
   *
   * @returns whether this class sent the request
   */
  handleLeft(requestId: number): boolean {
    const asked = this.#asked.get(requestId)
    if (asked === undefined) return false
    this.#asked.delete(requestId)
    this.#end(asked.entry, null)
    return true
  }

  /**
   * Called when the broker has refused a request.
   *
   * @returns whether this class sent the request
   */
  handleRefused({ requestId, code, message }: ErrorPacket): boolean {
    const asked = this.#asked.get(requestId)
    if (asked === undefined) return false
    // The broker will close the connection. The request stays pending, and is sent again on the next connection.
    if (PASSING_REFUSALS.has(code)) return true
    this.#asked.delete(requestId)
    const error = new GomqError(code, message)
    // The broker had no space for the results, and has waited with this answer until it has.
    if (asked.what === 'settle' && code === 'DISK_FULL') this.#sendSettlement(asked.entry, asked.settlement)
    else if (asked.what === 'settle') {
      asked.settlement.finish(() => error)
      this.#sendLeave(asked.entry)
    } else if (asked.what === 'creditReset') asked.entry.membership.handleRecalled()
    else if (asked.what === 'begin') {
      for (const held of asked.report.asked) asked.entry.membership.requeue(held)
    } else if (asked.what === 'join' && !asked.isNew && code === 'NO_SUCH_GROUP') {
      // The group was removed while it had no consumer. The client creates it again, unless it takes no more messages.
      if (!asked.entry.membership.isOver) this.#sendJoin(asked.entry, true)
      else this.#end(asked.entry, null)
    } else this.#end(asked.entry, asked.what === 'join' ? error : null)
    return true
  }

  handleTick(nowMs: number): void {
    for (const entry of [...this.#entries.values()]) {
      const { membership, opening, leaving } = entry
      membership.handleTick(nowMs)
      if (entry.isOpen && !membership.isOver) {
        this.#sendChangedKinds(entry)
        this.#sendChangedSlots(entry)
      }
      if (leaving !== null && nowMs >= leaving.deadlineMs) this.#end(entry, null)
      else if (opening !== null && nowMs >= opening.deadlineMs)
        this.#end(entry, new GomqError('TIMEOUT', `the broker did not answer within ${this.#port.requestTimeoutMs} ms`))
      else if (membership.isWorking && entry.isOpen && nowMs >= entry.nextSignMs) {
        // Sends a ping, because the group requeues the messages of a silent member.
        const { ackTimeoutMs } = membership.settings!
        entry.nextSignMs = nowMs + Math.min(GROUP_SIGN_MS, ackTimeoutMs / 4)
        this.#port.send({ type: PacketType.PINGREQ, requestId: this.#port.nextRequestId() })
        this.#port.expectAnswer(Math.max(GROUP_PING_MS_MIN, ackTimeoutMs / 2))
      }
    }
  }

  /** The earliest deadline of a request; undefined if none waits. */
  nextDeadlineMs(): number | undefined {
    return earliestDeadlineMs(this.#entries.values())
  }

  /** Ends all memberships. Their loops end with `reason`, or normally if it is null. */
  endAll(reason: GomqError | null): void {
    const unanswered = () =>
      new GomqError('CLOSED', 'the client was closed before the broker had confirmed the outcome')
    for (const asked of this.#asked.values()) if (asked.what === 'settle') asked.settlement.finish(unanswered)
    for (const entry of [...this.#entries.values()]) this.#end(entry, reason)
  }

  #sendJoin(entry: Entry, isNew: boolean = entry.membership.settings === undefined): void {
    const requestId = this.#port.nextRequestId()
    this.#asked.set(requestId, { what: 'join', entry, isNew, sentMs: entry.membership.knownMs })
    const packet = entry.membership.joinPacket(requestId, isNew)
    entry.kinds = packet.kinds ?? []
    entry.slots = packet.slots ?? undefined
    this.#port.send(packet)
  }

  #sendCredit(membership: Membership): void {
    const credit = membership.takeCredit()
    if (credit === undefined) return
    const clockMs = membership.takeReading(this.#port.nowMs())
    this.#port.send({ type: PacketType.CREDIT, subscriptionId: membership.id, ...credit, clockMs })
  }

  #sendChangedKinds(entry: Entry): void {
    const { membership, kinds: named } = entry
    const kinds = membership.request.kinds ?? []
    if (kinds.length === named?.length && kinds.every((kind, i) => kind === named[i])) return
    entry.kinds = kinds
    this.#port.send({ type: PacketType.CREDIT, subscriptionId: membership.id, messages: 0, bytes: 0, kinds })
  }

  #sendChangedSlots(entry: Entry): void {
    const slots = entry.membership.reviewSlots()
    if (slots === entry.slots) return
    entry.slots = slots
    this.#port.send({ type: PacketType.CREDIT, subscriptionId: entry.membership.id, messages: 0, bytes: 0, slots })
  }

  /** Lets a broker that stops at the same time wait for the outcomes of the running work. */
  #sendClosing(entry: Entry): void {
    const { id: subscriptionId, isWorking } = entry.membership
    if (entry.hasSaidClosing || entry.leaving !== null || !isWorking) return
    entry.hasSaidClosing = true
    this.#port.send({ type: PacketType.CREDIT, subscriptionId, messages: 0, bytes: 0, isClosing: true })
  }

  #sendCharges(membership: Membership): void {
    for (const report of membership.takeCharges())
      this.#port.send({ type: PacketType.PROGRESS, subscriptionId: membership.id, ...report })
  }

  #sendProgress(membership: Membership): void {
    this.#sendCharges(membership)
    for (const report of membership.takeProgress(this.#port.nowMs()))
      this.#port.send({ type: PacketType.PROGRESS, subscriptionId: membership.id, ...report })
  }

  #sendSettlements(entry: Entry): void {
    if (entry.isOpen) this.#sendProgress(entry.membership)
    const { membership } = entry
    if (!entry.isOpen) return
    for (const settlement of membership.takeSettlements()) this.#sendSettlement(entry, settlement)
  }

  #sendSettlement(entry: Entry, settlement: Settlement): void {
    const [{ membership }, requestId] = [entry, this.#port.nextRequestId()]
    this.#asked.set(requestId, { what: 'settle', entry, settlement, sentMs: membership.knownMs })
    this.#port.send(settlePacket(settlement, membership.id, requestId, this.#port.messageBytesMax))
  }

  #sendStarts(entry: Entry): void {
    const { membership } = entry
    for (const report of membership.takeStarts()) {
      const { messages, isStored, asked } = report
      const requestId = asked.length === 0 ? 0 : this.#port.nextRequestId()
      if (requestId !== 0) this.#asked.set(requestId, { what: 'begin', entry, report, sentMs: membership.knownMs })
      this.#port.send({ type: PacketType.BEGIN, requestId, subscriptionId: membership.id, messages, isStored })
    }
  }

  #askForDeaths(entry: Entry, isListening: boolean): void {
    const { id: subscriptionId, request } = entry.membership
    entry.isListening = isListening
    if (isOfQueue(request.group)) this.#port.send({ type: PacketType.DEATHREQ, subscriptionId, isListening })
  }

  #sendCreditReset(entry: Entry): void {
    const resetId = this.#port.nextRequestId()
    this.#asked.set(resetId, { what: 'creditReset', entry })
    this.#port.send({ type: PacketType.CREDIT, subscriptionId: entry.membership.id, messages: 0, bytes: 0, resetId })
  }

  /** Outcomes that were sent on this connection and have no answer. */
  #sentBy(entry: Entry): Settlement[] {
    return [...this.#asked.values()].flatMap((each) =>
      each.what === 'settle' && each.entry === entry ? each.settlement : [],
    )
  }

  /** If the member is leaving, sends UNSUBSCRIBE once the broker has answered all outcomes that were sent. */
  #sendLeave(entry: Entry): void {
    const { leaving, membership } = entry
    if (leaving === null || leaving.isSent || !entry.isOpen) return
    if (this.#asked.values().some((each) => each.what === 'settle' && each.entry === entry)) return
    leaving.isSent = true
    // The broker gives a quota back what the member has not started.
    this.#sendStarts(entry)
    const requestId = this.#port.nextRequestId()
    this.#asked.set(requestId, { what: 'leave', entry })
    this.#port.send({ type: PacketType.UNSUBSCRIBE, requestId, subscriptionId: membership.id, forget: false })
  }

  /** Leaves a group that the program gave up before the broker had answered. */
  #sendFarewell(subscriptionId: number): void {
    const requestId = this.#port.nextRequestId()
    this.#port.send({ type: PacketType.UNSUBSCRIBE, requestId, subscriptionId, forget: false })
  }

  #end(entry: Entry, error: GomqError | null): void {
    const { membership, opening, leaving } = entry
    if (!this.#entries.delete(membership.id)) return
    this.#dirty.delete(membership)
    membership.finish(error)
    for (const waiter of leaving?.waiters ?? []) waiter.resolve()
    const { consumer, group } = nounsOf(membership.request.group)
    opening?.waiter.reject(error ?? new GomqError('CLOSED', `the ${consumer} left the ${group} before it had joined`))
  }
}
