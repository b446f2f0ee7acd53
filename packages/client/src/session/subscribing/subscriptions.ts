import {
  type AckPacket,
  type Crc32,
  DeliveredRecords,
  type DeliverPacket,
  type ErrorPacket,
  errorOfPacket,
  GomqError,
  type Inflate,
  type LagrespPacket,
  type MissedPacket,
  type Offset,
  PASSING_REFUSALS,
  type Packet,
  PacketType,
  type SubackPacket,
  type TailPacket,
  type UnsubackPacket,
  utf8Bytes,
} from '@gomq/protocol'
import { PACKET_OVERHEAD_BYTES } from '../limits.js'
import type { Waiter } from '../waiter.js'
import { type SubscriptionListener, type SubscriptionRequest, SubscriptionState } from './subscription-state.js'

/** What the subscriptions need from their session. */
export interface SubscriptionsPort {
  readonly crc32: Crc32
  /** Undefined: the broker sends nothing compressed. */
  readonly inflate: Inflate | undefined
  /** Milliseconds for opening and ending a subscription, reconnecting included. */
  readonly requestTimeoutMs: number
  readonly isEstablished: boolean
  /** Largest number of topic filters in a SUBSCRIBE on this connection. */
  readonly filtersMax: number
  /** Largest frame that the broker accepts on this connection, in bytes. */
  readonly frameBytesMax: number
  nextRequestId(): number
  send(packet: Packet): void
}

/** A subscription that has not ended. */
interface Entry {
  readonly state: SubscriptionState
  /**
   * Whether the broker has confirmed the subscription on this connection. Before that it may not know the id in an ACK,
   * CREDIT or UNSUBSCRIBE.
   */
  isOpen: boolean
  /** Set until the first SUBACK. */
  opening: { readonly waiter: Waiter<SubscriptionState>; readonly deadlineMs: number } | null
  leaving: { readonly waiters: Waiter<void>[]; forget: boolean; readonly deadlineMs: number; isSent: boolean } | null
}

/** A request of this connection that has no answer. */
interface Asked {
  readonly entry: Entry
  readonly what: 'subscribe' | 'unsubscribe' | 'ack' | 'lag'
}

/** Bytes that msgpack needs for the tag and length of a text at most. */
const MSGPACK_TEXT_BYTES = 5

/** The subscriptions of a session. Opens them on each connection, ends them, and passes deliveries on to them. */
export class Subscriptions {
  readonly #port: SubscriptionsPort
  readonly #entries = new Map<number, Entry>()
  readonly #asked = new Map<number, Asked>()
  readonly #dirty = new Set<SubscriptionState>()
  #lastId = 0

  constructor(port: SubscriptionsPort) {
    this.#port = port
  }

  /** Whether nothing waits for an answer or must be sent, except credit. */
  get isIdle(): boolean {
    for (const { state, opening, leaving } of this.#entries.values())
      if (opening !== null || leaving !== null || !state.isAckIdle) return false
    return true
  }

  states(): SubscriptionState[] {
    return [...this.#entries.values()].map((entry) => entry.state)
  }

  /**
   * Opens a subscription. `waiter` gets it when the broker has confirmed it, or else the error. The subscription
   * survives reconnects.
   */
  subscribe(
    request: SubscriptionRequest,
    listener: SubscriptionListener,
    waiter: Waiter<SubscriptionState>,
    nowMs: number,
  ): SubscriptionState {
    const state = new SubscriptionState(++this.#lastId, request, listener, (each) => this.#dirty.add(each))
    const opening = { waiter, deadlineMs: nowMs + this.#port.requestTimeoutMs }
    const entry: Entry = { state, isOpen: false, opening, leaving: null }
    this.#entries.set(state.id, entry)
    if (this.#port.isEstablished) this.#sendSubscribe(entry)
    return state
  }

  /**
   * Ends a subscription when the broker has its acknowledgements. The program gets no more messages from now on. A
   * durable subscription keeps its cursor unless `forget` is true. Without a connection, and with nothing to tell the
   * broker, it ends at once. Calling it again is safe, but `forget` fails for a durable subscription that has already
   * ended.
   */
  unsubscribe(state: SubscriptionState, forget: boolean, waiter: Waiter<void>, nowMs: number): void {
    const entry = this.#entries.get(state.id)
    if (entry === undefined || (forget && entry.leaving?.isSent && !entry.leaving.forget)) {
      if (forget && state.request.name !== null) waiter.reject(endedError(state.request.name))
      else waiter.resolve()
      return
    }
    state.leave()
    if (entry.leaving === null) {
      const deadlineMs = nowMs + this.#port.requestTimeoutMs
      entry.leaving = { waiters: [waiter], forget, deadlineMs, isSent: false }
    } else {
      entry.leaving.waiters.push(waiter)
      entry.leaving.forget ||= forget
    }
    if (this.#port.isEstablished) {
      this.#sendAcks(entry)
      this.#sendUnsubscribe(entry)
    } else this.#endUnattached(entry)
  }

  /**
   * Sends acknowledgements and credit.
   *
   * @param isAckTime  whether to send acknowledgements that could still wait for others
   * @returns whether some acknowledgements still wait
   */
  flush(isAckTime: boolean): boolean {
    if (this.#dirty.size === 0) return false
    const dirty = [...this.#dirty]
    this.#dirty.clear()
    for (const state of dirty) {
      const entry = this.#entries.get(state.id)
      if (entry === undefined) continue
      if (isAckTime || !state.isGathering) this.#sendAcks(entry)
      else this.#dirty.add(state)
      this.#sendCredit(entry)
    }
    return this.#dirty.size > 0
  }

  /**
   * Called with the offset at which the broker's log diverges from the log that the subscriptions have read. Infinity
   * means that it is the same log.
   */
  handleLogParted(offset: number): void {
    if (offset === Number.POSITIVE_INFINITY) return
    for (const { state } of this.#entries.values()) state.handleLogParted(offset as Offset)
  }

  /** Opens all subscriptions again after the client has connected. */
  handleConnected(): void {
    for (const entry of [...this.#entries.values()]) this.#sendSubscribe(entry)
  }

  /**
   * Called when the broker closes the connection because it could not read a packet. The broker reads packets in order,
   * so the first subscription without an answer may be the reason. That subscription fails, so that the next connection
   * is not lost too.
   */
  handleUnreadable(error: GomqError): void {
    for (const { entry, what } of this.#asked.values())
      if (what === 'subscribe' && entry.opening !== null) return this.#end(entry, error)
  }

  /** Called when the connection is lost. Forgets the requests sent on it. */
  handleClosed(): void {
    this.#asked.clear()
    for (const entry of [...this.#entries.values()]) {
      entry.isOpen = false
      if (entry.leaving === null) continue
      entry.leaving.isSent = false
      this.#endUnattached(entry)
    }
  }

  /** Called when the broker has confirmed a subscription. Sends the packets that waited for that. */
  handleSuback(packet: SubackPacket): void {
    this.#asked.delete(packet.requestId)
    const entry = this.#entries.get(packet.subscriptionId)
    if (entry === undefined) {
      // The program gave the subscription up before the broker had opened it.
      return this.#sendFarewell(packet.subscriptionId)
    }
    entry.state.handleSuback(packet)
    entry.isOpen = true
    this.#send(entry, entry.state.repeatAcks(this.#port.nextRequestId))
    this.#sendAcks(entry)
    this.#sendCredit(entry)
    this.#sendUnsubscribe(entry)
    // The subscription is about to end, and `#end` will reject a caller that waits for it to open.
    if (entry.leaving !== null) return
    const { opening } = entry
    entry.opening = null
    opening?.waiter.resolve(entry.state)
  }

  handleUnsuback(packet: UnsubackPacket): void {
    const asked = this.#take(packet.requestId)
    if (asked !== undefined) this.#end(asked.entry, null)
  }

  /** @throws GomqError MALFORMED_BATCH, UNSUPPORTED_FEATURE */
  handleDeliver(packet: DeliverPacket): void {
    const entry = this.#entries.get(packet.subscriptionId)
    // The subscription has ended here, but the broker was still sending.
    if (entry === undefined) return
    const { crc32, inflate } = this.#port
    entry.state.handleDeliver(DeliveredRecords.ofPacket(packet, crc32, inflate))
  }

  handleTail(packet: TailPacket): void {
    this.#entries.get(packet.subscriptionId)?.state.handleTail(packet.offset)
  }

  handleMissed(packet: MissedPacket): void {
    this.#entries.get(packet.subscriptionId)?.state.handleMissed(packet.from, packet.to)
  }

  /** Asks the broker for the lag of each subscription, unless an earlier request for it is unanswered. */
  askLag(): void {
    if (!this.#port.isEstablished) return
    const waiting = new Set<Entry>()
    for (const { entry, what } of this.#asked.values()) if (what === 'lag') waiting.add(entry)
    for (const entry of this.#entries.values()) {
      if (entry.opening !== null || entry.leaving !== null || waiting.has(entry)) continue
      const requestId = this.#port.nextRequestId()
      this.#asked.set(requestId, { entry, what: 'lag' })
      this.#port.send({ type: PacketType.LAGREQ, requestId, subscriptionId: entry.state.id })
    }
  }

  /** Handles the broker's answer to {@link askLag}. Ignores unknown ids. */
  handleLag(packet: LagrespPacket): void {
    this.#take(packet.requestId)?.entry.state.handleLag(packet.position, packet.highWatermark)
  }

  /** Called when the broker has stored acknowledgements. Ignores unknown ids. */
  handleAcked(requestId: number): void {
    const asked = this.#take(requestId)
    if (asked === undefined) return
    asked.entry.state.handleAckAnswer(requestId, null)
    this.#afterAcks(asked.entry)
  }

  /** Called when the broker has refused a request. Ignores unknown ids. */
  handleRefused(packet: ErrorPacket): void {
    const asked = this.#take(packet.requestId)
    if (asked === undefined || PASSING_REFUSALS.has(packet.code)) return
    const { entry, what } = asked
    const error = errorOfPacket(packet)
    if (what === 'subscribe') this.#end(entry, error)
    else if (what === 'unsubscribe') this.#end(entry, null, packet.code === 'NO_SUCH_SUBSCRIPTION' ? null : error)
    else if (what === 'ack') {
      entry.state.handleAckAnswer(packet.requestId, error)
      this.#afterAcks(entry)
    }
  }

  handleTick(nowMs: number): void {
    for (const entry of [...this.#entries.values()]) {
      const { state, opening, leaving } = entry
      if (leaving !== null && nowMs >= leaving.deadlineMs) this.#end(entry, null, this.#timeoutError('unsubscribe'))
      else if (opening !== null && leaving === null && nowMs >= opening.deadlineMs) {
        this.#end(entry, this.#timeoutError('subscribe'))
        // The broker may have opened the subscription already, or may still do so.
        if (this.#port.isEstablished) this.#sendFarewell(state.id)
      }
    }
  }

  /** The earliest deadline; undefined if nothing waits. */
  nextDeadlineMs(): number | undefined {
    return earliestDeadlineMs(this.#entries.values())
  }

  /**
   * Ends all subscriptions. Loops end with `reason`, or normally if it is null; everything else that waits fails with
   * `error`.
   */
  endAll(error: GomqError, reason: GomqError | null): void {
    this.#asked.clear()
    for (const entry of [...this.#entries.values()]) this.#end(entry, reason, reason ?? error, error)
  }

  #sendSubscribe(entry: Entry): void {
    const refusal = this.#whyNotSent(entry.state.request)
    if (refusal !== undefined) return this.#end(entry, new GomqError('LIMIT_EXCEEDED', refusal))
    const requestId = this.#port.nextRequestId()
    this.#asked.set(requestId, { entry, what: 'subscribe' })
    this.#port.send(entry.state.subscribePacket(requestId))
  }

  /** Returns the reason if the request exceeds a limit. The broker would close the connection for such a request. */
  #whyNotSent({ filters, name }: SubscriptionRequest): string | undefined {
    const { filtersMax, frameBytesMax } = this.#port
    const advice = 'use wildcards, or several subscriptions'
    if (filters.length > filtersMax)
      return `the subscription has ${filters.length} topic filters; the broker takes at most ${filtersMax}; ${advice}`
    let bytes = PACKET_OVERHEAD_BYTES + (name === null ? 0 : utf8Bytes(name))
    for (const filter of filters) bytes += MSGPACK_TEXT_BYTES + utf8Bytes(filter)
    if (bytes <= frameBytesMax) return undefined
    return `the topic filters of the subscription have ${bytes} bytes; the broker takes at most ${frameBytesMax}; ${advice}`
  }

  /** Sends UNSUBSCRIBE when the broker has all acknowledgements. */
  #sendUnsubscribe(entry: Entry): void {
    const { state, leaving } = entry
    if (!entry.isOpen || leaving === null || leaving.isSent || !state.isAckIdle) return
    leaving.isSent = true
    const requestId = this.#port.nextRequestId()
    this.#asked.set(requestId, { entry, what: 'unsubscribe' })
    this.#port.send({ type: PacketType.UNSUBSCRIBE, requestId, subscriptionId: state.id, forget: leaving.forget })
  }

  #sendFarewell(subscriptionId: number): void {
    const requestId = this.#port.nextRequestId()
    this.#port.send({ type: PacketType.UNSUBSCRIBE, requestId, subscriptionId, forget: false })
  }

  #sendCredit(entry: Entry): void {
    if (!entry.isOpen) return
    const credit = entry.state.takeCredit()
    if (credit !== undefined) this.#port.send(credit)
  }

  #sendAcks(entry: Entry): void {
    if (entry.isOpen) this.#send(entry, entry.state.takeAcks(this.#port.nextRequestId))
  }

  #send(entry: Entry, acks: readonly AckPacket[]): void {
    for (const packet of acks) {
      if (packet.requestId !== 0) this.#asked.set(packet.requestId, { entry, what: 'ack' })
      this.#port.send(packet)
    }
  }

  /** For a subscription that is ending: sends its remaining acknowledgements, or UNSUBSCRIBE if there are none. */
  #afterAcks(entry: Entry): void {
    if (entry.leaving === null || !this.#port.isEstablished) return
    this.#sendAcks(entry)
    this.#sendUnsubscribe(entry)
  }

  /**
   * Finishes an unsubscribe without a connection, unless the broker still needs acknowledgements or `forget`. The
   * broker has already ended the subscription with the connection.
   */
  #endUnattached(entry: Entry): void {
    if (entry.leaving !== null && !entry.leaving.forget && entry.state.isAckIdle) this.#end(entry, null)
  }

  /**
   * @param error    ends the loops, and goes to the caller who waits for the subscription to open
   * @param outcome  goes to callers who wait for its end
   * @param unacked  goes to acknowledgements without an answer
   */
  #end(
    entry: Entry,
    error: GomqError | null,
    outcome: GomqError | null = error,
    unacked = error ?? closedError(),
  ): void {
    const { state, opening, leaving } = entry
    this.#entries.delete(state.id)
    this.#dirty.delete(state)
    for (const [requestId, asked] of this.#asked) if (asked.entry === entry) this.#asked.delete(requestId)
    entry.opening = null
    entry.leaving = null
    state.finish(error, unacked)
    opening?.waiter.reject(error ?? outcome ?? closedError())
    for (const waiter of leaving?.waiters ?? []) {
      if (outcome === null) waiter.resolve()
      else waiter.reject(outcome)
    }
  }

  #take(requestId: number): Asked | undefined {
    const asked = this.#asked.get(requestId)
    this.#asked.delete(requestId)
    return asked
  }

  #timeoutError(what: string): GomqError {
    return new GomqError('TIMEOUT', `the broker did not answer the ${what} within ${this.#port.requestTimeoutMs} ms`)
  }
}

/** The earliest deadline of the requests to open or to leave; undefined if none waits. */
export function earliestDeadlineMs(
  entries: Iterable<{
    readonly opening: { readonly deadlineMs: number } | null
    readonly leaving: { readonly deadlineMs: number } | null
  }>,
): number | undefined {
  let earliest: number | undefined
  for (const { opening, leaving } of entries) {
    const deadlineMs = leaving?.deadlineMs ?? opening?.deadlineMs
    if (deadlineMs !== undefined && (earliest === undefined || deadlineMs < earliest)) earliest = deadlineMs
  }
  return earliest
}

function closedError(): GomqError {
  return new GomqError('CLOSED', 'the subscription was closed before the broker had answered')
}

function endedError(name: string): GomqError {
  const what = `the subscription '${name}' has ended in this client, which can no longer ask the broker to remove it`
  return new GomqError('CLOSED', `${what}; subscribe with its name again and unsubscribe with forget`)
}
