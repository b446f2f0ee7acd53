import { GomqError, MESSAGE_BYTES_LIMIT, PacketType } from '@gomq/protocol'
import {
  clearInterval,
  clearTimeout,
  crc32,
  deflate,
  inflate,
  queueMicrotask,
  setImmediate,
  setInterval,
  setTimeout,
  systemRandom,
} from '@gomq/protocol/node'
import { ACKS_GATHER_MS, CLUSTER_PATIENCE_MS, PATIENCE_MS_DEFAULT } from '../session/limits.js'
import type { BrokerAnswer, BrokerRequest } from '../session/pending-requests.js'
import { extendedUntilMsOf } from '../session/publishing/producer.js'
import { ClientSession } from '../session/session.js'
import { abortError, withSignal } from './abort.js'
import { ClientClock } from './client-clock.js'
import { type ClientEvents, ClientListeners } from './client-events.js'
import type { Address } from './connecting/address.js'
import type { ResolvedConnectOptions } from './connecting/connect-options.js'
import { Link } from './connecting/link.js'
import { followUps } from './jobs/follow-ups.js'
import { warnOnce } from './options/option-rules.js'
import { PublishEncoder } from './publishing/publish-encoder.js'
import { AckFlusher } from './subscribing/ack-flusher.js'
import { after, atMost } from './timer.js'

/** Milliseconds between two checks of deadlines, and so the precision of timeouts. */
const TICK_MS = 100

/** If a tick is this late, in ms, a handler has blocked the event loop, or the process was stopped. */
const STILL_MS_MIN = 100

/**
 * Drives the session of a client: connects it, passes it packets and the time, flushes what it has to send, and closes
 * it. The public calls are in `client.ts`.
 */
export class ClientDriver {
  readonly clock: ClientClock = new ClientClock()
  readonly acks: AckFlusher = new AckFlusher(
    () => this.clock.nowMs(),
    () => this.flushSoon(),
  )
  readonly listeners: ClientListeners = new ClientListeners()
  readonly session: ClientSession
  readonly link: Link
  readonly encoder: PublishEncoder
  /** One promise for each request that waits for adds. `close` waits for their answers, too. */
  /** Called when a closing client is about to end, and still sends outcomes. */
  readonly beforeEnd: Set<() => void> = new Set()
  readonly #deferredRequests = new Set<Promise<unknown>>()
  #ticker: NodeJS.Timeout | undefined
  #tickMs = 0
  #gathering: NodeJS.Timeout | undefined
  #flushIsDue = false
  #hasWrites = false
  /** Whether the next call makes the first connection. */
  #isUnused = true
  #isFinished = false
  /** Whether the client has started to connect without {@link open}. */
  #isLazy = false
  #closing: Promise<void> | undefined
  #whenIdle: (() => void) | null = null
  #fatal: GomqError | null = null

  constructor(addresses: readonly Address[], options: ResolvedConnectOptions) {
    this.encoder = new PublishEncoder(options.publishTimeoutMs)
    this.session = new ClientSession({
      ...options,
      patienceMs: addresses.length > 1 ? CLUSTER_PATIENCE_MS : PATIENCE_MS_DEFAULT,
      // The fake `Date` of a test may stand at 0, and a batch may have been started before now.
      wallMs: (nowMs) => Math.max(0, this.clock.wallMs(nowMs)),
      agent: 'gomq-client-node',
      random: systemRandom,
      crc32,
      inflate,
      deflate: options.compression === 'deflate' ? deflate : undefined,
      outbox: {
        send: (packet) => this.link.send(packet),
        disconnect: (error, leader, isStale) => this.link.disconnect(error ?? closedError(), leader, isStale),
        connected: (connack) => {
          this.encoder.messageBytesMax = connack.messageBytesMax
          this.link.handleEstablished(connack.frameBytesMax)
          this.listeners.emit('connected', { clientId: connack.clientId, brokerId: connack.brokerId })
        },
        refused: (error) => this.listeners.emit('refused', error),
        expelled: (error) => {
          this.#fatal = error
          if (this.session.connack === undefined) return this.#handleFirstRefusal(error)
          // Pending requests fail with CLOSED, not with the broker's error, because they may have taken effect.
          const message = `the broker ended the connection (${error.code}) before it answered; the request may still have taken effect`
          void this.#finish(new GomqError('CLOSED', message, { cause: error }), error)
        },
      },
    })
    this.link = new Link(
      { ...options, addresses, random: systemRandom },
      {
        handleOpen: () => this.session.handleOpen(this.clock.nowMs()),
        handlePacket: (packet) => {
          if (packet.type === PacketType.DISPATCH && packet.isNearlyFull) followUps.handleNearlyFull()
          // A dispatch may be read before the first tick after a sleep, and would then look new.
          if (packet.type === PacketType.DISPATCH) this.#noteSleep(this.clock.nowMs())
          this.session.handlePacket(packet, this.clock.nowMs())
        },
        handleProgress: () => this.session.handleProgress(this.clock.nowMs()),
        handlePause: () => {
          // Sends batches now, so the broker is not idle while the program handles the answers that have just arrived.
          if (this.session.producer.isBacklogged) this.#flush(false)
          this.flushSoon()
        },
        handleBlocked: (isBlocked) => {
          this.session.handleBlocked(isBlocked)
          if (!isBlocked) this.flushSoon()
        },
        handleClosed: () => this.session.handleClosed(),
        handleLost: (error) => this.listeners.emit('disconnected', error),
        handleReconnecting: (attempt, delayMs) => this.listeners.emit('reconnecting', { attempt, delayMs }),
        isInHurry: () => this.session.isMember,
      },
    )
  }

  /** Whether the program or the broker has ended the client. */
  get isClosed(): boolean {
    return this.#closing !== undefined
  }

  /** Whether {@link flushSoon} has scheduled a flush. */
  get isFlushDue(): boolean {
    return this.#flushIsDue
  }

  /** Set if the broker has refused the first connection, so that nothing was ever sent. */
  get loginRefusal(): GomqError | null {
    return this.session.connack === undefined ? this.#fatal : null
  }

  /** Makes the first connection. If that fails, the client is closed. */
  async open(signal: AbortSignal | undefined): Promise<void> {
    this.#isUnused = false
    try {
      if (signal?.aborted) throw abortError(signal, 'connect')
      await withSignal(this.link.connect(), signal, 'connect', () => void this.#finish(closedError(), null))
      this.#startTicks()
    } catch (error) {
      void this.#finish(closedError(), null)
      throw this.#fatal ?? error
    }
  }

  /** Whether the client is connected. An unused one begins to connect, without keeping the process alive. */
  checkConnected(): boolean {
    if (this.#isUnused && this.#closing === undefined) this.#connectLazily(false)
    return this.session.isEstablished
  }

  /** Called before each call that needs the broker. @throws GomqError  the client has ended */
  assertOpen(): void {
    if (this.#fatal !== null) throw this.#fatal
    if (this.#closing !== undefined) throw closedError()
    if (this.#isUnused) this.#connectLazily(true)
  }

  /** Adds a listener. @returns a function that removes it */
  on<E extends keyof ClientEvents>(event: E, listener: ClientEvents[E]): () => void {
    const remove = this.listeners.add(event, listener)
    this.#watchLag()
    return () => {
      remove()
      this.#watchLag()
    }
  }

  /** Sends a request. @param adding  earlier adds that its answer should include */
  async request(
    request: BrokerRequest,
    timeoutMs: number,
    adding: Promise<unknown> | undefined,
  ): Promise<BrokerAnswer> {
    // A handler that still runs may save, as it may settle. A refusal would fail its attempt.
    if (!('holder' in request)) this.assertOpen()
    const bytes = ('update' in request && request.update?.value?.bytes.byteLength) || 0
    const { messageBytesMax } = this.encoder
    // The broker would close the connection for a frame that is too large.
    if (bytes > messageBytesMax)
      throw new GomqError('MESSAGE_TOO_LARGE', `the value has ${bytes} bytes; the limit is ${messageBytesMax}`)
    const leftMs = adding === undefined ? timeoutMs : await this.#waitForAdds(adding, timeoutMs)
    if (this.#isFinished) throw closedError()
    // A first sign-in may have been refused meanwhile.
    if (this.#isUnused) this.#connectLazily(true)
    return new Promise((resolve, reject) => {
      this.session.request(request, { resolve, reject }, this.clock.nowMs(), leftMs)
      if ('output' in request) this.#flushWritesLater()
    })
  }

  /** Schedules a microtask that sends everything that is waiting by then. */
  flushSoon(): void {
    if (this.#flushIsDue) return
    this.#flushIsDue = true
    queueMicrotask(() => {
      this.#flushIsDue = false
      // `close` waits for acknowledgements, so they must be sent without delay.
      this.#flush(this.#closing !== undefined)
      if (this.#whenIdle !== null && this.session.isIdle) this.#whenIdle()
    })
  }

  /** Writes to the socket at once, because a handler may block the event loop next. */
  flushNow(): void {
    this.#flush(false)
    this.link.write()
  }

  /**
   * Waits up to `timeoutMs` for pending calls, and disconnects. Calling it again returns the same promise.
   * @param isDefault  whether the time is extended with that of the publishes
   */
  close(timeoutMs: number, isDefault = false): Promise<void> {
    return (this.#closing ??= this.#drain(timeoutMs, isDefault))
  }

  /** Calls wait for this connection as for any later one. Their timeouts would not tell what is wrong. */
  #connectLazily(isForCall: boolean): void {
    this.#isUnused = !isForCall
    this.link.keepProcessAlive(isForCall)
    if (this.#isLazy) return this.link.wake()
    this.#isLazy = true
    // The broker checks its own limit, which the client does not know yet.
    this.encoder.messageBytesMax = MESSAGE_BYTES_LIMIT
    this.#startTicks()
    this.link.start(({ message }) => warnOnce(message, `${message}; the client keeps trying, and its calls wait`))
  }

  /** Uses only half of the time, so that slow adds cannot make a request fail. @returns the ms that are left */
  async #waitForAdds(adding: Promise<unknown>, timeoutMs: number): Promise<number> {
    const sinceMs = this.clock.nowMs()
    const held = atMost(timeoutMs / 2, adding)
    this.#deferredRequests.add(held)
    await held
    this.#deferredRequests.delete(held)
    return Math.ceil(timeoutMs - Math.min(this.clock.nowMs() - sinceMs, timeoutMs / 2))
  }

  /** Each job writes in a callback of its own, so a microtask would find only one write. */
  #flushWritesLater(): void {
    if (this.#hasWrites) return
    this.#hasWrites = true
    setImmediate(() => {
      this.#hasWrites = false
      this.flushSoon()
    })
  }

  #flush(isAckTime: boolean): void {
    const isGathering = this.session.flush(this.clock.nowMs(), isAckTime)
    if (!isGathering || this.#gathering !== undefined) return
    this.#gathering = setTimeout(() => {
      this.#gathering = undefined
      this.#flush(true)
    }, ACKS_GATHER_MS)
  }

  #watchLag(): void {
    this.session.watchLag(this.listeners.has('lag'), this.clock.nowMs())
  }

  #startTicks(): void {
    this.#tickMs = this.clock.nowMs()
    // A connection keeps the process alive; the timer need not.
    this.#ticker = setInterval(() => this.#tick(), TICK_MS).unref()
  }

  #tick(): void {
    const nowMs = this.clock.nowMs()
    const stillMs = nowMs - this.#tickMs - TICK_MS
    this.#tickMs = nowMs
    if (stillMs >= STILL_MS_MIN) this.session.handleStoodStill(stillMs)
    // After the machine has slept, the connection may be dead although the socket reported nothing.
    this.#noteSleep(nowMs)
    this.session.handleTick(nowMs)
    this.flushSoon()
  }

  #noteSleep(nowMs: number): void {
    const wallMs = this.clock.wallMs(nowMs)
    if (this.clock.check()) this.session.handleSlept(nowMs, this.clock.wallMs(nowMs) - wallMs)
  }

  async #drain(timeoutMs: number, isDefault: boolean): Promise<void> {
    let stopTimer!: () => void
    const timeUp = new Promise<void>((resolve) => {
      const endOrExtend = () => {
        const leftMs = isDefault ? extendedUntilMsOf(this.session.producer) - this.clock.nowMs() : 0
        if (leftMs > 0) stopTimer = after(leftMs, endOrExtend)
        else resolve()
      }
      stopTimer = after(timeoutMs, endOrExtend)
    })
    // A job that began now could not finish, and its attempt would count.
    this.session.stopGroups()
    this.#flush(true)
    const idle = async () => {
      if (!this.session.isIdle && this.#fatal === null)
        await Promise.race([timeUp, new Promise<void>((resolve) => (this.#whenIdle = resolve))])
    }
    await idle()
    if (this.#deferredRequests.size > 0) await Promise.race([timeUp, Promise.all(this.#deferredRequests)])
    const lastWord = new Promise<void>((resolve) => this.session.askLastWord(resolve, this.clock.nowMs()))
    await Promise.race([timeUp, lastWord])
    for (const run of this.beforeEnd) run()
    // A handler that was still running may have settled a message.
    await idle()
    stopTimer()
    await this.#finish(closedError(), null)
  }

  /** The calls that wait fail. A shared client tries again for the next call, because a module may have exported it. */
  #handleFirstRefusal(error: GomqError): void {
    if (!this.#isLazy || this.#closing !== undefined) return void this.#finish(error, error)
    // A health check has no other way to tell why.
    if (this.#isUnused) warnOnce(error.message, error.message)
    this.link.rest()
    this.session.end(error, error)
    this.#fatal = null
    this.#isUnused = true
  }

  /** Ends the session and closes the connection. Calling it again does nothing. */
  #finish(error: GomqError, reason: GomqError | null): Promise<void> {
    this.#closing ??= Promise.resolve()
    this.#isFinished = true
    clearInterval(this.#ticker)
    clearTimeout(this.#gathering)
    this.session.end(error, reason)
    this.#whenIdle?.()
    return this.link.close(error)
  }
}

function closedError(): GomqError {
  return new GomqError('CLOSED', 'the client is closed; connect again')
}
