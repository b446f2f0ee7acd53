import {
  type ConnackPacket,
  CURRENT_FEATURES,
  DEFLATE_FEATURE,
  type Deflate,
  type ErrorCode,
  errorOfPacket,
  FILTERS_PER_SUBSCRIBE_DEFAULT,
  frameBytesMaxFor,
  GomqError,
  type LogRun,
  MESSAGE_BYTES_LIMIT,
  type Packet,
  PacketType,
  PUBLISH_HEAD_BYTES_MAX,
  partingOffset,
  randomIdentity,
} from '@gomq/protocol'
import { oldBrokerError } from './broker-version.js'
import { ConnectRequest, type ConnectRequestOptions } from './connect-request.js'
import { Membership } from './groups/membership.js'
import type { MembershipListener, MembershipRequest } from './groups/membership-request.js'
import { Memberships, type MembershipsPort } from './groups/memberships.js'
import { KeepAlive } from './keep-alive.js'
import { BYTES_BEFORE_ANSWER_MAX, LAG_INTERVAL_MS, PATIENCE_MS_DEFAULT } from './limits.js'
import { OpenCalls } from './open-calls.js'
import { type BrokerAnswer, type BrokerRequest, PendingRequests, type PendingRequestsPort } from './pending-requests.js'
import { Producer } from './publishing/producer.js'
import type { BatchTail, PublishAck } from './publishing/publish-batch.js'
import type { PublishRequest } from './publishing/publish-request.js'
import { SingleMessages } from './publishing/single-messages.js'
import type { TransactedMessage } from './publishing/transacted-message.js'
import {
  type Transacted,
  Transactions,
  type TransactionsPort,
  type TransactOptions,
} from './publishing/transactions.js'
import type { SessionOutbox } from './session-outbox.js'
import type { SubscriptionListener, SubscriptionRequest, SubscriptionState } from './subscribing/subscription-state.js'
import { Subscriptions } from './subscribing/subscriptions.js'
import type { Waiter } from './waiter.js'

/** Options of a session. */
export interface SessionOptions extends ConnectRequestOptions {
  readonly requestTimeoutMs: number
  /**
   * If the broker is silent for this long while something waits for it, the connection is dropped; 15,000 ms by
   * default.
   */
  readonly patienceMs?: number
  readonly bufferBytesMax: number
  readonly keepsOrder?: boolean
  /** The default timeout of publishes, see `ProducerPort`. */
  readonly patientTimeoutMs?: number | undefined
  /** Compresses batches, if the broker accepts that. Needs `inflate`. Without it nothing is compressed. */
  readonly deflate?: Deflate | undefined
  readonly outbox: SessionOutbox
  /** The time `nowMs` in milliseconds since 1970, an integer. Without it, `nowMs` itself counts from 1970. */
  readonly wallMs?: (nowMs: number) => number
}

/** After these refusals the client must not reconnect. */
const FATAL_CODES: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'SESSION_TAKEN_OVER',
  'AUTH_FAILED',
  'NOT_AUTHORIZED',
  'UNSUPPORTED_VERSION',
])

/**
 * The client's side of the protocol, over any number of connections. It has no clock and no IO: the driver passes the
 * time as `nowMs` and carries out what the outbox asks. After each call that may leave something to send, the driver
 * calls {@link flush} soon, for example in a microtask.
 */
export class ClientSession {
  readonly producer: Producer
  readonly #connectRequest: ConnectRequest
  readonly #outbox: SessionOutbox
  readonly #wallMs: (nowMs: number) => number
  readonly #keepAlive: KeepAlive
  readonly #subscriptions: Subscriptions
  readonly #memberships: Memberships
  readonly #transactions: Transactions
  readonly #requests: PendingRequests
  /** All subscriptions and memberships that this session has created. */
  readonly #receivers = new WeakSet<object>()
  #state: 'closed' | 'handshaking' | 'established' = 'closed'
  #isBlocked = false
  #lastRequestId = 0
  /** When to ask for the lag next; undefined if no listener wants it. */
  #lagDueMs: number | undefined
  #connack: ConnackPacket | undefined
  /** Runs of the broker's log, as the broker reported them last. */
  #logRuns: readonly LogRun[] = []
  #nowMs = 0
  /** Bytes of deliveries since the last answer to a publish. Counted only while a publish waits for its answer. */
  #bytesWithoutAnswer = 0
  /** Whether QoS 0 messages were sent on this connection since the last {@link askLastWord}. They get no answer. */
  #isUnheard = false
  #lastWord: { readonly requestId: number; done(): void } | undefined

  constructor(options: SessionOptions) {
    this.#connectRequest = new ConnectRequest(options)
    this.#outbox = options.outbox
    this.#wallMs = options.wallMs ?? ((nowMs) => nowMs)
    this.#keepAlive = new KeepAlive(options.patienceMs ?? PATIENCE_MS_DEFAULT)
    const isEstablished = () => this.#state === 'established'
    const connackOf = () => this.#connack
    const calls = new OpenCalls(options.random)
    const port: MembershipsPort & TransactionsPort & PendingRequestsPort = {
      crc32: options.crc32,
      inflate: options.inflate,
      requestTimeoutMs: options.requestTimeoutMs,
      nextRequestId: this.#nextRequestId,
      nowMs: () => this.#nowMs,
      openCall: () => calls.open(),
      nextMemberId: () => randomIdentity(options.random),
      send: (packet) => this.#send(packet),
      expectAnswer: (withinMs) => this.#keepAlive.expect(this.#nowMs + withinMs),
      holdInOrder: (topics, onDue) => this.producer.holdInOrder(topics, onDue),
      isReceiver: (receiver) => this.#receivers.has(receiver),
      isJoining: (receiver) => receiver instanceof Membership && this.#memberships.isJoining(receiver),
      get isEstablished() {
        return isEstablished()
      },
      get filtersMax() {
        return connackOf()?.filtersMax ?? FILTERS_PER_SUBSCRIBE_DEFAULT
      },
      get frameBytesMax() {
        return frameBytesMaxFor(connackOf()?.messageBytesMax ?? MESSAGE_BYTES_LIMIT)
      },
      get bulkBytesMax() {
        return connackOf()?.bulkBytesMax ?? undefined
      },
      get messageBytesMax() {
        return connackOf()?.messageBytesMax ?? MESSAGE_BYTES_LIMIT
      },
    }
    this.#subscriptions = new Subscriptions(port)
    this.#memberships = new Memberships(port)
    this.#transactions = new Transactions(port)
    this.#requests = new PendingRequests(port)
    const singles = new SingleMessages({
      crc32: options.crc32,
      ask: (request, waiter, timeoutMs) => this.#requests.ask(request, waiter, this.#nowMs, timeoutMs),
    })
    this.producer = new Producer({
      calls,
      nowMs: port.nowMs,
      singles,
      random: options.random,
      crc32: options.crc32,
      deflate: options.deflate,
      inflate: options.inflate,
      bufferBytesMax: options.bufferBytesMax,
      keepsOrder: options.keepsOrder === true,
      patientTimeoutMs: options.patientTimeoutMs,
      wallMs: this.#wallMs,
      nextRequestId: this.#nextRequestId,
      send: (packet) => {
        if (packet.type === PacketType.PUBLISH && packet.requestId === 0) this.#isUnheard = true
        this.#send(packet)
      },
      // A message with QoS 0 is sent only once, so publishes wait until a stale connection is replaced.
      isWritable: () => this.#state === 'established' && !this.#isBlocked && !this.#keepAlive.isStale(this.#nowMs),
    })
  }

  get isEstablished(): boolean {
    return this.#state === 'established'
  }

  get connack(): ConnackPacket | undefined {
    return this.#connack
  }

  /** Whether nothing waits for the broker: publishes, acknowledgements or requests. */
  get isIdle(): boolean {
    return [this.producer, this.#subscriptions, this.#memberships, this.#transactions, this.#requests].every(
      (part) => part.isIdle,
    )
  }

  /** Sends CONNECT. Called when the socket is open. */
  handleOpen(nowMs: number): void {
    this.#nowMs = nowMs
    this.#state = 'handshaking'
    this.#isBlocked = false
    this.#keepAlive.start(0, nowMs)
    this.#send(this.#connectRequest.packet(this.#nextRequestId(), this.#wallMs(nowMs)))
  }

  /** Called when the connection is lost. Everything without an answer is sent again on the next one. */
  handleClosed(): void {
    this.#state = 'closed'
    this.#isUnheard = false
    this.#endLastWord()
    this.#subscriptions.handleClosed()
    this.#memberships.handleClosed()
    this.#transactions.handleClosed(this.#nowMs)
  }

  /** Called when the connection stops accepting packets (`true`), or accepts them again. */
  handleBlocked(isBlocked: boolean): void {
    this.#isBlocked = isBlocked
  }

  /**
   * Called when a packet has arrived.
   *
   * @throws GomqError  the packet breaks the protocol; the driver must close the connection
   */
  handlePacket(packet: Packet, nowMs: number): void {
    this.#nowMs = nowMs
    this.#keepAlive.heard(nowMs)
    if (this.#state === 'handshaking') this.#handleHandshake(packet)
    else if (this.#state === 'established') this.#handleEstablished(packet)
  }

  /** Called when another part of a large packet has arrived. The broker is alive, although no packet is complete. */
  handleProgress(nowMs: number): void {
    this.#keepAlive.heard(nowMs)
    // The answers to publishes wait behind this packet, so their timeouts are extended. The limit keeps many large
    // packets in a row from extending them forever.
    if (this.#bytesWithoutAnswer <= BYTES_BEFORE_ANSWER_MAX) this.producer.handleWaiting(nowMs)
  }

  /** See {@link Producer.publish}. */
  publish(request: PublishRequest, waiter: Waiter<PublishAck>, nowMs: number): boolean {
    this.#nowMs = nowMs
    return this.producer.publish(request, waiter, nowMs)
  }

  /** See {@link Producer.publishToTail}. */
  publishToTail<Tail extends BatchTail>(request: PublishRequest, newTail: () => Tail, nowMs: number): Tail | undefined {
    this.#nowMs = nowMs
    return this.producer.publishToTail(request, newTail, nowMs)
  }

  /** See {@link Subscriptions.subscribe}. */
  subscribe(
    request: SubscriptionRequest,
    listener: SubscriptionListener,
    waiter: Waiter<SubscriptionState>,
    nowMs: number,
  ): SubscriptionState {
    this.#nowMs = nowMs
    const state = this.#subscriptions.subscribe(request, listener, waiter, nowMs)
    this.#receivers.add(state)
    return state
  }

  /** See {@link Subscriptions.unsubscribe}. */
  unsubscribe(subscription: SubscriptionState, forget: boolean, waiter: Waiter<void>, nowMs: number): void {
    this.#nowMs = nowMs
    this.#subscriptions.unsubscribe(subscription, forget, waiter, nowMs)
  }

  /** See {@link Memberships.join}. */
  join(
    request: MembershipRequest,
    listener: MembershipListener,
    waiter: Waiter<Membership>,
    nowMs: number,
  ): Membership {
    this.#nowMs = nowMs
    const membership = this.#memberships.join(request, listener, waiter, nowMs)
    this.#receivers.add(membership)
    return membership
  }

  /** See {@link Transactions.canPipeline}. */
  get canPipeline(): boolean {
    return this.#transactions.canPipeline
  }

  /** See {@link Transactions.transact}. */
  transact(
    batches: readonly Uint8Array[],
    done: readonly TransactedMessage[],
    waiter: Waiter<Transacted>,
    nowMs: number,
    options?: TransactOptions,
  ): void {
    this.#nowMs = nowMs
    if (done.length > 0) this.#memberships.flushProgress()
    this.#transactions.transact(batches, done, waiter, nowMs, options)
  }

  /** See {@link PendingRequests.ask}. */
  request(request: BrokerRequest, waiter: Waiter<BrokerAnswer>, nowMs: number, timeoutMs?: number): void {
    this.#nowMs = nowMs
    this.#requests.ask(request, waiter, nowMs, timeoutMs)
  }

  /** See {@link Memberships.leave}. */
  leave(membership: Membership, waiter: Waiter<void>, nowMs: number): void {
    this.#nowMs = nowMs
    this.#memberships.leave(membership, waiter, nowMs)
  }

  /** See {@link Memberships.stopAll}. */
  stopGroups(): void {
    this.#memberships.stopAll()
  }

  /**
   * Sends publishes, writes of output, acknowledgements and credit that wait.
   *
   * @param isAckTime  whether to send acknowledgements that could still wait for others. After a call with false, call
   *   it with true {@link ACKS_GATHER_MS} later
   * @returns whether some acknowledgements still wait
   */
  flush(nowMs: number, isAckTime = true): boolean {
    this.#nowMs = nowMs
    if (this.#state !== 'established') return false
    this.#requests.flush()
    this.producer.flush()
    this.#memberships.flush()
    this.#transactions.flush()
    return this.#subscriptions.flush(isAckTime)
  }

  /**
   * Calls `done` when the broker has read all QoS 0 messages and has reported any that it refuses. These messages get
   * no answer, so the client sends a ping after them and waits for its answer. Also calls `done` when the connection
   * ends, and at once if there is nothing to wait for.
   */
  askLastWord(done: () => void, nowMs: number): void {
    this.#nowMs = nowMs
    if (!this.#isUnheard || this.#state !== 'established') return done()
    this.#isUnheard = false
    this.#lastWord = { requestId: this.#nextRequestId(), done }
    this.#send({ type: PacketType.PINGREQ, requestId: this.#lastWord.requestId })
  }

  /** Called when the machine may have slept for `sleptMs`, so the connection may be dead. Makes a ping due at once. */
  handleSlept(nowMs: number, sleptMs: number = 0): void {
    this.#nowMs = nowMs
    this.#keepAlive.doubt(nowMs, sleptMs)
    this.#memberships.handleSlept()
  }

  /** Called after this process was paused for `ms`. Packets from the broker may be waiting to be read. */
  handleStoodStill(ms: number): void {
    this.#keepAlive.handleStoodStill(ms)
  }

  /** Whether the program works on messages that the broker keeps for this client during a reconnect. */
  get isWorking(): boolean {
    return this.#memberships.isWorking
  }

  /** Whether the client is in a group, so that a new leader waits for it. */
  get isMember(): boolean {
    return !this.#memberships.isEmpty
  }

  /** Rejects calls that have timed out, sends a ping if one is due, and drops a dead connection. */
  handleTick(nowMs: number): void {
    this.#nowMs = nowMs
    this.producer.handleTick(nowMs)
    this.#subscriptions.handleTick(nowMs)
    this.#memberships.handleTick(nowMs)
    this.#requests.handleTick(nowMs)
    this.#transactions.handleTick(nowMs)
    if (this.#state !== 'established') return
    if (this.#lagDueMs !== undefined && nowMs >= this.#lagDueMs) {
      this.#lagDueMs = nowMs + LAG_INTERVAL_MS
      this.#subscriptions.askLag()
    }
    const isIdle = this.#requests.isEmpty && this.isIdle && this.#lastWord === undefined
    const due = this.#keepAlive.handleTick(nowMs, isIdle)
    if (due === 'ping') this.#send({ type: PacketType.PINGREQ, requestId: this.#nextRequestId() })
    if (due === 'stale') {
      const message = 'this process was paused for longer than the broker keeps a silent connection'
      this.#outbox.disconnect(new GomqError('KEEP_ALIVE_TIMEOUT', message), undefined, true)
    }
    if (due === 'dead') {
      const message = `the broker sent nothing for ${Math.round(this.#keepAlive.silenceMs(nowMs))} ms`
      this.#outbox.disconnect(new GomqError('KEEP_ALIVE_TIMEOUT', message))
    }
  }

  /** When to call {@link handleTick}; undefined if nothing waits. */
  nextDeadlineMs(): number | undefined {
    const deadlines = [
      this.producer.nextDeadlineMs(),
      this.#subscriptions.nextDeadlineMs(),
      this.#memberships.nextDeadlineMs(),
      this.#requests.nextDeadlineMs(),
      this.#transactions.nextDeadlineMs(),
      this.#state === 'established' ? this.#keepAlive.nextDeadlineMs() : undefined,
      this.#state === 'established' ? this.#lagDueMs : undefined,
    ].filter((deadline) => deadline !== undefined)
    return deadlines.length === 0 ? undefined : Math.min(...deadlines)
  }

  /** Sets whether the session asks for the lag of its subscriptions, once a second. */
  watchLag(isWatched: boolean, nowMs: number): void {
    if (isWatched !== (this.#lagDueMs !== undefined)) this.#lagDueMs = isWatched ? nowMs : undefined
  }

  subscriptions(): SubscriptionState[] {
    return this.#subscriptions.states()
  }

  /**
   * Ends the session. Everything that waits fails with `error`; subscriptions end with `reason`, or normally if it is
   * null.
   */
  end(error: GomqError, reason: GomqError | null): void {
    if (this.#state === 'established') this.#send({ type: PacketType.DISCONNECT, code: null, message: '' })
    this.#outbox.disconnect(reason)
    this.#state = 'closed'
    this.#endLastWord()
    this.producer.abandon(error)
    this.#subscriptions.endAll(error, reason)
    this.#memberships.endAll(reason)
    this.#requests.endAll(error)
    this.#transactions.endAll()
  }

  #handleHandshake(packet: Packet): void {
    if (packet.type === PacketType.CONNACK) {
      if (!CURRENT_FEATURES.every((feature) => packet.features.includes(feature))) return this.#leaveOldBroker(packet)
      this.#connack = packet
      this.#state = 'established'
      this.#connectRequest.handleEstablished()
      this.#keepAlive.start(packet.keepAliveSec, this.#nowMs)
      const logRuns = packet.logRuns ?? []
      this.#subscriptions.handleLogParted(partingOffset(this.#logRuns, logRuns))
      this.#logRuns = logRuns
      this.#subscriptions.handleConnected()
      this.#memberships.handleConnected()
      this.#requests.handleConnected(this.#nowMs)
      const batchBytesMax = frameBytesMaxFor(packet.messageBytesMax) - PUBLISH_HEAD_BYTES_MAX
      this.producer.handleConnected(packet.inflightBatchesMax, packet.features.includes(DEFLATE_FEATURE), batchBytesMax)
      // Last, because the listener may call the session.
      this.#outbox.connected(packet)
    } else if (packet.type === PacketType.PINGREQ) {
      // The broker checks that this connection is alive before it replaces the client's other connection.
      this.#send({ type: PacketType.PINGRESP, requestId: packet.requestId })
    } else if (packet.type === PacketType.ERROR || packet.type === PacketType.DISCONNECT) {
      const leader = packet.type === PacketType.DISCONNECT ? packet.leader : null
      this.#handleGoodbye(packet.code ?? 'UNAVAILABLE', packet.message, leader)
    } else throw unexpected(packet)
  }

  /** Only the leader accepts a client, so no other address would do better. */
  #leaveOldBroker({ brokerVersion }: ConnackPacket): void {
    // Without this, the broker would publish the client's will.
    this.#send({ type: PacketType.DISCONNECT, code: null, message: '' })
    this.#state = 'closed'
    this.#outbox.expelled(oldBrokerError('native', 'the broker', brokerVersion))
  }

  #handleEstablished(packet: Packet): void {
    switch (packet.type) {
      case PacketType.DELIVER:
        this.#bytesWithoutAnswer = this.producer.isIdle ? 0 : this.#bytesWithoutAnswer + packet.payload.byteLength
        return this.#subscriptions.handleDeliver(packet)
      case PacketType.PUBACK:
        this.#bytesWithoutAnswer = 0
        return this.producer.handlePuback(packet)
      case PacketType.ACKED:
        return this.#subscriptions.handleAcked(packet.requestId)
      case PacketType.SUBACK:
        return this.#subscriptions.handleSuback(packet)
      case PacketType.JOINED:
        return this.#memberships.handleJoined(packet)
      case PacketType.DISPATCH:
        return this.#memberships.handleDispatch(packet, this.#nowMs)
      case PacketType.LISTRESP:
      case PacketType.RETRYRESP:
      case PacketType.TENANTRESP:
      case PacketType.SCHEDRESP:
      case PacketType.PUBIDACK:
      case PacketType.JOBRESP:
      case PacketType.QUEUERESP:
      case PacketType.FENCERESP:
      case PacketType.INTERESTRESP:
        return this.#requests.handleAnswer(packet)
      case PacketType.WRITTEN:
        return this.#requests.handleWritten(packet)
      case PacketType.PAGES:
        return this.#requests.handlePages(packet)
      case PacketType.TRANSACTED:
        return this.#transactions.handleTransacted(packet)
      case PacketType.SETTLED:
        return this.#memberships.handleSettled(packet)
      case PacketType.DEATHS:
        return this.#memberships.handleDeaths(packet)
      case PacketType.WINDOW:
        return this.#memberships.handleWindow(packet)
      case PacketType.UNSUBACK:
        if (this.#memberships.handleLeft(packet.requestId)) return
        return this.#subscriptions.handleUnsuback(packet)
      case PacketType.TAIL:
        return this.#subscriptions.handleTail(packet)
      case PacketType.MISSED:
        this.#memberships.handleMissed(packet)
        return this.#subscriptions.handleMissed(packet)
      case PacketType.LAGRESP:
        return this.#subscriptions.handleLag(packet)
      case PacketType.PINGRESP:
        // Request id 0 answers no ping. It means that the broker is receiving a large frame.
        if (packet.requestId === 0) this.producer.handleWaiting(this.#nowMs)
        else if (packet.requestId === this.#lastWord?.requestId) this.#endLastWord()
        return
      case PacketType.PINGREQ:
        return this.#send({ type: PacketType.PINGRESP, requestId: packet.requestId })
      case PacketType.ERROR:
        if (packet.requestId === 0) return this.#outbox.refused?.(errorOfPacket(packet))
        if (this.producer.handleRefused(packet, this.#nowMs) || this.#memberships.handleRefused(packet)) return
        if (this.#transactions.handleRefused(packet.requestId, errorOfPacket(packet))) return
        if (this.#requests.handleRefused(packet.requestId, errorOfPacket(packet))) return
        this.#subscriptions.handleRefused(packet)
        return
      case PacketType.DISCONNECT:
        return this.#handleGoodbye(packet.code ?? 'CONNECTION_LOST', packet.message, packet.leader)
      default:
        throw unexpected(packet)
    }
  }

  #handleGoodbye(code: ErrorCode, message: string, leader: string | null | undefined): void {
    const error = new GomqError(code, message === '' ? 'the broker closed the connection' : message)
    this.#state = 'closed'
    if (code === 'MALFORMED_FRAME' || code === 'FRAME_TOO_LARGE') this.#subscriptions.handleUnreadable(error)
    if (FATAL_CODES.has(code)) this.#outbox.expelled(error)
    else this.#outbox.disconnect(error, leader ?? undefined)
  }

  #endLastWord(): void {
    const lastWord = this.#lastWord
    this.#lastWord = undefined
    lastWord?.done()
  }

  #send(packet: Packet): void {
    this.#requests.flush()
    this.#keepAlive.sent(this.#nowMs)
    this.#outbox.send(packet)
  }

  readonly #nextRequestId = (): number => {
    this.#lastRequestId = this.#lastRequestId >= 0xffff_ffff ? 1 : this.#lastRequestId + 1
    return this.#lastRequestId
  }
}

function unexpected(packet: Packet): GomqError {
  return new GomqError('PROTOCOL_ERROR', `the broker sent packet type ${packet.type}, which is not allowed here`)
}
