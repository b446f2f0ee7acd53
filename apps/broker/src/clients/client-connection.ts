import { type EngineAnswer, type EngineRequest, type ErrorCode, GomqError, PacketType } from '@gomq/protocol'
import {
  CROWDED_OUTPUT_BYTES,
  JOB_COMMANDS_PER_TURN,
  PENDING_OUTPUT_BYTES_LOW,
  PENDING_OUTPUT_BYTES_MAX,
  RECEIVING_INTERVAL_MS,
  TURN_MS,
} from '../limits.js'
import { messageCountOf, type Traffic } from '../measuring/traffic.js'
import type { Translator } from '../protocols/protocol.js'
import { type LeaderAddress, leaderFor } from './leader-address.js'
import type { PartialFrames } from './partial-frames.js'
import { PauseReason, type Peer } from './peer.js'
import type { PendingOutput } from './pending-output.js'
import type { Wire, WireHandler } from './wire.js'
import { WireOutput } from './wire-output.js'

/** What a connection needs from the broker. Methods named `handle*` report events of the connection to the broker. */
export interface ConnectionHost {
  readonly partialFrames: PartialFrames
  readonly output: PendingOutput
  nowMs(): number
  /** Clock for durations: see `Scheduler`. */
  monotonicMs(): number
  /** Runs one input of the engine, then sends the answers. */
  step(run: () => void): void
  /** See `Engine.checksAhead`. */
  checksAhead(packet: EngineRequest, nowMs: number): Iterator<void> | undefined
  /** Handles a packet of the client, within a step. @param nowMs  the same for all packets of a chunk */
  handlePacket(connection: ClientConnection, packet: EngineRequest, nowMs: number): void
  /** A request of the connection was refused. The protocol may have no way to tell the client. */
  handleRefusal(connection: ClientConnection, refusal: Pick<GomqError, 'code' | 'message'>): void
  /**
   * The connection has output that did not come from the engine, such as the translator's own answer. Called within a
   * step.
   */
  handleDirty(connection: ClientConnection): void
  /** Called after each chunk. Pauses the connection if publishers must wait for the disk. */
  handleRead(connection: ClientConnection): void
  /** The connection has sent more than fits into this turn of the event loop. Pauses it until a later one. */
  handleTurnOver(connection: ClientConnection): void
  handleEstablished(connection: ClientConnection): void
  handleBlocked(connection: ClientConnection): void
  handleWritable(connection: ClientConnection): void
  /** The connection of an established client has ended without a DISCONNECT from either side. */
  handleGone(): void
  /** The connection has ended; the engine and the broker forget it. Called within a step. */
  handleOver(connection: ClientConnection, reason: ErrorCode | null, message: string): void
  /** The wire of the connection has closed as well. */
  handleWireClosed(connection: ClientConnection): void
}

const ALL_REASONS: number = Object.values(PauseReason).reduce<number>((all, reason) => all | reason, 0)

/**
 * A client on a wire, with limits for its input and output. The {@link Translator} of its protocol decodes its bytes.
 * An error here closes this connection with a reason and affects no other.
 */
export class ClientConnection implements Peer, WireHandler {
  readonly connectionId: number
  readonly traffic: Traffic
  /** When the connection began. This time and all others that this class stores are from the monotonic clock. */
  startedMs: number
  /** See `PeerFacts`. @internal */
  publishedMessages = 0
  /** See `PeerFacts`. @internal */
  deliveredMessages = 0
  readonly #wire: Wire
  readonly #host: ConnectionHost
  readonly #translator: Translator
  readonly #output: WireOutput
  #isOpen = true
  #isEstablished = false
  #clientId = ''
  #isBlocked = false
  #isOverLimit = false
  #pauseReasons = 0
  /** Whether the wire has closed. */
  #isGone = false
  /** Whether the translator may still contain requests that must wait. */
  #isPaused = false
  /** True during {@link takeWaiting}. */
  #isHurried = false
  /** A large packet that is checked over several turns. Later packets wait behind it. */
  #checking: { readonly packet: EngineRequest; readonly checks: Iterator<void> } | undefined
  /** When output was last sent, or when the unsent output last exceeded the limit. */
  #progressMs = 0
  /** When the client last sent something, or reading from it was last resumed. */
  #heardMs: number
  /** When the client last got a progress report for a large frame that it is sending. */
  #reportedMs = 0

  constructor(connectionId: number, wire: Wire, translator: Translator, traffic: Traffic, host: ConnectionHost) {
    this.connectionId = connectionId
    this.traffic = traffic
    this.#wire = wire
    this.#translator = translator
    this.#host = host
    this.#output = new WireOutput(host.output)
    this.#heardMs = host.monotonicMs()
    this.startedMs = this.#heardMs - (wire.waitedMs ?? 0)
  }

  get remote(): string {
    return this.#wire.remote
  }

  /** Name in the client's certificate, if it has one. */
  get certificateName(): string | undefined {
    return this.#wire.certificateName
  }

  /** Whether the client has completed CONNECT. */
  get isEstablished(): boolean {
    return this.#isEstablished
  }

  /** Empty until {@link isEstablished}. */
  get clientId(): string {
    return this.#clientId
  }

  /** Whether bytes of the client have arrived and wait for a later turn of the event loop. */
  get hasUnhandled(): boolean {
    return this.#wire.hasUnhandled === true
  }

  /** Whether the broker still takes packets of the client. */
  get isOpen(): boolean {
    return this.#isOpen
  }

  /** When output was last sent; only meaningful while the connection is blocked. */
  get progressMs(): number {
    return this.#progressMs
  }

  /** Whether the connection is blocked by its own limit, and not only because the output of all is crowded. */
  get isOverLimit(): boolean {
    return this.#isOverLimit
  }

  /** Bytes that were written to the wire and not sent yet. Their number grows if the client does not read. */
  get pendingBytes(): number {
    return this.#wire.pendingBytes
  }

  /** When the client last sent something, or reading from it was last resumed. */
  get heardMs(): number {
    return this.#heardMs
  }

  /**
   * Milliseconds since the client last sent something; 0 while the broker does not read from it, or has not yet handled
   * the bytes that it has read.
   */
  get silentMs(): number {
    return this.#pauseReasons === 0 && !this.hasUnhandled ? this.#host.monotonicMs() - this.#heardMs : 0
  }

  /** See `PeerFacts`. @internal */
  unackedOffsets(): ReadonlyMap<number, readonly number[]> | undefined {
    return this.#translator.unackedOffsets?.()
  }

  /** See `PeerFacts`. @internal */
  get ackedMs(): number {
    return this.#translator.ackedMs ?? 0
  }

  /** The broker did not run for `lostMs`. That time counts toward none of this connection's timeouts. @internal */
  handleStall(lostMs: number): void {
    const nowMs = this.#host.monotonicMs()
    this.startedMs = Math.min(nowMs, this.startedMs + lostMs)
    this.#heardMs = Math.min(nowMs, this.#heardMs + lostMs)
    this.#progressMs = Math.min(nowMs, this.#progressMs + lostMs)
  }

  handleBytes(chunk: Uint8Array): void {
    // A stopping broker would store a late publish, but no longer acknowledge it.
    if (!this.#isOpen || (this.#pauseReasons & PauseReason.STOPPING) !== 0) return
    this.#host.step(() => this.#take(chunk))
  }

  handleProgress(): void {
    this.#output.handleSent(this.#wire.pendingBytes)
    if (!this.#isBlocked) return
    this.#progressMs = this.#host.monotonicMs()
    if (this.#wire.pendingBytes <= PENDING_OUTPUT_BYTES_LOW) this.#isOverLimit = false
    this.unblockIfWritable()
  }

  handleClosed(): void {
    this.#isBlocked = false
    this.#isGone = true
    this.#output.handleSent(0)
    this.resume(PauseReason.SUBSCRIBER)
    if (this.#isOpen && this.#isEstablished) this.#host.handleGone()
    if (this.#isOpen) this.#host.step(() => this.#finish(null, 'the client is gone'))
    this.#host.handleWireClosed(this)
  }

  send(packet: EngineAnswer): void {
    if (packet.type === PacketType.CONNACK) {
      this.#isEstablished = true
      this.#clientId = packet.clientId
      this.#host.handleEstablished(this)
    }
    this.deliveredMessages += messageCountOf(packet)
    this.#translator.add(packet)
  }

  close(): void {
    if (this.#isOpen) this.#finish(null, 'closed by the broker')
  }

  /** Tells the client why it is refused, and closes the connection. Called within a step. */
  refuse(code: ErrorCode, message: string): void {
    if (!this.#isOpen) return
    this.#translator.refuse(code, message, null)
    this.#finish(code, message)
  }

  flush(): void {
    const chunks = this.#translator.take()
    // Even a quick client has not read the new chunks yet.
    const isBehind = this.#output.bytes > CROWDED_OUTPUT_BYTES && this.#host.output.isCrowded
    if (chunks.length > 0) this.#wire.write(chunks)
    this.#output.handleWritten(chunks, this.#isGone ? 0 : this.#wire.pendingBytes)
    for (const chunk of chunks) this.traffic.sentBytes += chunk.byteLength
    this.#sendRefusal()
    if (!this.#isOpen) this.#wire.end()
    else if (!this.#isOverLimit && this.#wire.pendingBytes > PENDING_OUTPUT_BYTES_MAX) {
      this.#isOverLimit = true
      this.#progressMs = this.#host.monotonicMs()
      this.block()
    } else if (isBehind) this.block()
    if (this.#translator.hasRequests) this.#host.step(() => this.#takeRequests(false))
  }

  /** Stops deliveries and reading until the client has read its output, if it has any. Called within a step. */
  block(): void {
    if (this.#isBlocked || !this.#isOpen || this.#output.bytes === 0) return
    this.#isBlocked = true
    this.#progressMs = this.#host.monotonicMs()
    this.pause(PauseReason.OUTPUT)
    this.#host.handleBlocked(this)
  }

  /** Ends a block whose reason has passed. */
  unblockIfWritable(): void {
    if (!this.#isBlocked || this.#isOverLimit || (this.#host.output.isCrowded && this.#output.bytes > 0)) return
    this.#isBlocked = false
    this.resume(PauseReason.OUTPUT)
    if (this.#isOpen) this.#host.step(() => this.#host.handleWritable(this))
  }

  /**
   * Reports to the client that its large request is arriving. The client's other requests wait behind the large one and
   * get no answer. Without the report, the client could not know that the broker is alive. Called within a step.
   */
  sendReceiving(): void {
    if (!this.#isEstablished) return
    this.#reportedMs = this.#host.monotonicMs()
    this.#translator.addReceiving()
    this.#host.handleDirty(this)
  }

  /** Closes the wire at once, and drops the output that the client has not read. */
  destroy(): void {
    this.#wire.destroy()
    this.#output.handleSent(0)
  }

  pause(reason: number): void {
    if (this.#pauseReasons === 0) this.#wire.pause()
    this.#pauseReasons |= reason
  }

  resume(reason: number): void {
    if (this.#pauseReasons === 0) return
    this.#pauseReasons &= ~reason
    if (this.#isPaused && !this.#mustWait) this.#host.step(() => this.#takeRequests(false))
    if (this.#pauseReasons !== 0) return
    this.#heardMs = this.#host.monotonicMs()
    this.#wire.resume()
  }

  /** Takes the requests that wait for a later turn now. Called within a step. */
  takeWaiting(): void {
    this.#isHurried = true
    this.#takeRequests(false)
    this.#isHurried = false
  }

  abandon(code: ErrorCode, message: string, leader: LeaderAddress | null): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    this.resume(ALL_REASONS)
    this.#translator.take()
    this.#translator.refuse(code, message, leaderFor(this.#wire, leader), leader?.clusterId)
    this.flush()
  }

  /**
   * Whether further requests must wait until subscribers have caught up, or for a later turn. After the wire has
   * closed, the remaining requests are taken at once.
   */
  get #mustWait(): boolean {
    const reasons = PauseReason.SUBSCRIBER | (this.#isHurried ? 0 : PauseReason.TURN)
    return !this.#isGone && (this.#pauseReasons & reasons) !== 0
  }

  #take(chunk: Uint8Array): void {
    this.traffic.receivedBytes += chunk.byteLength
    this.#translator.push(chunk, this.#host.nowMs())
    this.#takeRequests(true)
    if (this.#isOpen) this.#host.handleRead(this)
  }

  /** @param isHeard  whether new bytes have come from the client, which show that it is alive */
  #takeRequests(isHeard: boolean): void {
    if (!this.#isOpen) return
    const translator = this.#translator
    try {
      const nowMs = this.#host.nowMs()
      const beganMs = this.#host.monotonicMs()
      let isNews = isHeard
      let commands = 0
      for (;;) {
        this.#isPaused = this.#mustWait
        if (this.#isPaused) return
        const packet = this.#checking?.packet ?? translator.next()
        if (packet === undefined) break
        if (isNews) this.#heardMs = beganMs
        isNews = false
        if (!this.#checkSome(packet, nowMs)) continue
        this.#host.handlePacket(this, packet, nowMs)
        if (!this.#isOpen) return
        const hasManyCommands = isJobCommand(packet) && ++commands === JOB_COMMANDS_PER_TURN
        const mayYield = isOfConsumer(packet) && translator.bufferedBytes > 0
        const hasTakenLong = mayYield && this.#host.monotonicMs() - beganMs >= TURN_MS
        if (hasManyCommands || hasTakenLong) this.#host.handleTurnOver(this)
      }
      if (translator.hasOutput) this.#host.handleDirty(this)
      this.#sendRefusal()
      this.#host.partialFrames.count(this, translator.bufferedBytes)
      if (translator.takeGrowth()) this.#handleGrowth()
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      this.refuse(error.code, error.message)
    }
  }

  /** Runs this turn's part of the checks of a packet. @returns whether none are left */
  #checkSome(packet: EngineRequest, nowMs: number): boolean {
    const checks = this.#checking?.checks ?? this.#host.checksAhead(packet, nowMs)
    this.#checking = undefined
    if (checks === undefined || checks.next().done) return true
    this.#checking = { packet, checks }
    this.#handleGrowth()
    this.#host.handleTurnOver(this)
    return false
  }

  #sendRefusal(): void {
    const refusal = this.#translator.takeRefusal?.()
    if (refusal !== undefined) this.#host.handleRefusal(this, refusal)
  }

  /** Must be called when more of a large request has arrived, or is checked. */
  #handleGrowth(): void {
    this.#heardMs = this.#host.monotonicMs()
    if (this.#heardMs - this.#reportedMs >= RECEIVING_INTERVAL_MS) this.sendReceiving()
  }

  #finish(reason: ErrorCode | null, message: string): void {
    this.#isOpen = false
    this.#host.partialFrames.count(this, 0)
    // Continue to read, and drop everything: if a socket is closed with unread bytes, the client may not get the
    // reason.
    this.resume(ALL_REASONS)
    this.#host.handleOver(this, reason, message)
  }
}

/** These packets are tiny, but each may read the log or write records of its own. */
function isJobCommand(packet: EngineRequest): boolean {
  return packet.type === PacketType.QUEUEREQ || (packet.type === PacketType.JOBREQ && packet.action === 'cancel')
}

/** These packets are tiny, but a JOIN may create a group, and the others may each concern a thousand jobs. */
function isOfConsumer({ type }: EngineRequest): boolean {
  return type === PacketType.JOIN || type === PacketType.BEGIN || type === PacketType.SETTLE
}
