import { performance } from 'node:perf_hooks'
import { GomqError, type Packet, PacketType, type Random, type TlsCredentials } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import type { Waiter } from '../../session/waiter.js'
import type { Address } from './address.js'
import { Connection, type ConnectionHandler } from './connection.js'
import { Servers } from './servers.js'

/**
 * The reconnect backoff is reset only after a connection has lasted this many ms. So a client whose connections break
 * at once does not reconnect in a tight loop.
 */
const STABLE_MS = 1000

/** Milliseconds before the client asks a cluster without a leader again. An election takes seconds. */
const LEADERLESS_MS = 200

/** The longest reconnect delay, in ms, for a member of a group. A new leader holds messages back until it returns. */
const HURRY_MS = 500

/**
 * Milliseconds that a leader named by another broker has to answer. It may have crashed without the other broker
 * noticing yet.
 */
const LEADER_CONNECT_MS_MAX = 2_000

/** The same for a client that reconnects and has never reached a named leader. Its running jobs cannot wait long. */
const DOUBTFUL_CONNECT_MS_MAX = 500

/** Options of a link. */
export interface LinkOptions {
  /** The brokers, tried in turn. */
  readonly addresses: readonly Address[]
  /** Milliseconds to wait for one address to answer, and for a cluster to elect a leader. */
  readonly connectTimeoutMs: number
  /** Milliseconds for which the first connection is retried while no broker is ready. */
  readonly waitForBrokerMs: number
  readonly reconnectMinMs: number
  readonly reconnectMaxMs: number
  readonly random: Random
  /** For addresses with TLS. */
  readonly credentials: TlsCredentials
}

/** Network errors of a broker that has not started yet, or whose name is not known yet. */
const NETWORK_ERRORS: ReadonlySet<string> = new Set([
  ...['ECONNREFUSED', 'ECONNRESET', 'EPIPE', 'ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ENETDOWN'],
  ...['ENOTFOUND', 'EAI_AGAIN', 'EADDRNOTAVAIL'],
])

/** The shortest and the longest retry delay while a program waits for its broker to start, in ms. */
const FIRST_WAIT_MS = 50
const WAIT_MS_MAX = 1_000

/** Events of a link, and those of its current connection. After `handleOpen` the session must send CONNECT. */
export interface LinkHandler extends ConnectionHandler {
  /** The client was connected, and the connection is lost. */
  handleLost(error: GomqError): void
  /** There is no connection: an attempt failed, or the connection is lost. */
  handleClosed(): void
  handleReconnecting(attempt: number, delayMs: number): void
  /** Whether to reconnect quickly, because the broker reserves messages of a group for this client only briefly. */
  isInHurry(): boolean
}

/**
 * Keeps one connection to one of the brokers, and reconnects until it is closed. In a cluster it follows redirects to
 * the leader.
 */
export class Link {
  readonly #options: LinkOptions
  readonly #handler: LinkHandler
  readonly #servers: Servers
  #connection: Connection | null = null
  #address: Address | undefined
  #timer: NodeJS.Timeout | null = null
  #attempt: Waiter<void> | null = null
  #failures = 0
  /** Of the broker that named the leader last. */
  #clusterId: string | null | undefined
  #isClosed = false
  /** See {@link rest}. `soon`: the last attempt has not ended yet. */
  #rests: 'no' | 'soon' | 'yes' = 'no'
  #keepsProcessAlive = true
  #isEstablished = false
  #establishedMs = 0
  #closing: Promise<void> | undefined
  #onClosed: (() => void) | null = null

  constructor(options: LinkOptions, handler: LinkHandler) {
    this.#options = options
    this.#servers = new Servers(options.addresses, () => performance.now())
    this.#handler = handler
  }

  /** The address that is connected, or else the first given one. */
  get address(): Address {
    return this.#isEstablished ? this.#address! : this.#options.addresses[0]!
  }

  /** The given addresses, after the one that is connected, which may be a leader that another broker has named. */
  get addresses(): readonly Address[] {
    return [...new Set([this.address, ...this.#options.addresses])]
  }

  /**
   * Connects for the first time. Tries each address once, and the leader that a broker names. If the cluster has no
   * leader, tries again for `connectTimeoutMs`; if no broker is ready, for `waitForBrokerMs`.
   *
   * @throws GomqError UNAVAILABLE, or why the broker refused the client
   */
  async connect(): Promise<void> {
    const startedMs = performance.now()
    const { connectTimeoutMs, waitForBrokerMs } = this.#options
    let failure: GomqError | undefined
    let isLeaderless = false
    let isPassing = true
    let hasDetoured = false
    let waitMs = FIRST_WAIT_MS
    for (let tries = 1; !this.#isClosed; tries++) {
      try {
        return await this.#tryNext()
      } catch (error) {
        failure = GomqError.from(error)
        isLeaderless ||= isWithoutLeader(failure)
        isPassing &&= endsByItself(failure)
      }
      if (!hasDetoured && this.#servers.unreachable !== undefined) {
        // Each address is asked once for a detour, even if the leader has used up the time.
        hasDetoured = true
        tries = 0
      }
      if (this.#servers.isRedirected || tries < this.#servers.count) continue
      tries = 0
      const tookMs = performance.now() - startedMs
      const mayWait = tookMs + waitMs <= waitForBrokerMs && isPassing
      if (!mayWait && (!isLeaderless || tookMs >= connectTimeoutMs)) break
      await new Promise((resolve) => setTimeout(resolve, isLeaderless ? LEADERLESS_MS : waitMs))
      isLeaderless = false
      waitMs = Math.min(2 * waitMs, WAIT_MS_MAX)
    }
    throw failure ?? new GomqError('CLOSED', 'the client is closed')
  }

  /** In place of {@link connect}: tries until the link is closed. @param onFailure  called if all addresses fail */
  start(onFailure: (error: GomqError) => void, tries = 1): void {
    this.#tryNext().catch((error: GomqError) => {
      const isRefused = error.code === 'AUTH_FAILED' || error.code === 'UNSUPPORTED_VERSION'
      const hasFailed = !this.#isClosed && this.#rests === 'no' && !isWithoutLeader(error) && !isRefused
      if (hasFailed && tries < this.#servers.count) return this.start(onFailure, tries + 1)
      if (hasFailed) onFailure(error)
      this.#scheduleReconnect(error)
    })
  }

  /** Makes no attempt after the current one, until {@link wake} is called. */
  rest(): void {
    this.#rests = 'soon'
  }

  /** Goes on connecting, with the usual backoff. */
  wake(): void {
    const hasStopped = this.#rests === 'yes'
    this.#rests = 'no'
    if (hasStopped) this.#scheduleReconnect()
  }

  /** Sets whether the link keeps the process alive, as it does by default. */
  keepProcessAlive(holds: boolean): void {
    this.#keepsProcessAlive = holds
    this.#timer?.[holds ? 'ref' : 'unref']()
    this.#connection?.keepProcessAlive(holds)
  }

  handleEstablished(frameBytesMax: number): void {
    if (this.#connection === null) return
    this.#connection.frameBytesMax = frameBytesMax
    this.#isEstablished = true
    this.#establishedMs = performance.now()
    this.#servers.handleEstablished()
    this.#settleAttempt()?.resolve()
  }

  send(packet: Packet): void {
    const { unreachable } = this.#servers
    this.#connection?.send(packet.type === PacketType.CONNECT ? { ...packet, unreachable } : packet)
  }

  /** See {@link Connection.write}. */
  write(): void {
    this.#connection?.write()
  }

  /**
   * Closes the connection after everything that was sent, and reconnects: to `leader`, if one is named.
   *
   * @param isStale  the client was silent, so there is no reason to avoid this broker
   */
  disconnect(error: GomqError, leader?: string, isStale: boolean = false): void {
    if (!this.#isEstablished && isWithoutLeader(error))
      this.#servers.handleDeclined(error.code === 'NOT_LEADER' && leader === undefined)
    this.#servers.handleLeader(leader)
    if (error.code !== 'KEEP_ALIVE_TIMEOUT') return this.#connection?.end(error)
    if (this.#address !== undefined && !isStale) this.#servers.handleSilent(this.#address)
    this.#connection?.destroy(error)
  }

  /** Closes the link permanently. Resolves when the socket is closed. Calling it again returns the same promise. */
  close(error: GomqError): Promise<void> {
    this.#closing ??= this.#close(error)
    return this.#closing
  }

  #close(error: GomqError): Promise<void> {
    this.#isClosed = true
    if (!this.#keepsProcessAlive) this.keepProcessAlive(true)
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    const connection = this.#connection
    if (connection === null) return Promise.resolve()
    return new Promise((resolve) => {
      this.#onClosed = resolve
      if (this.#attempt === null) connection.end(error)
      else connection.destroy(error)
    })
  }

  #tryNext(): Promise<void> {
    const { connectTimeoutMs } = this.#options
    const leaderMs = this.#servers.isDoubtful ? DOUBTFUL_CONNECT_MS_MAX : LEADER_CONNECT_MS_MAX
    const timeoutMs = this.#servers.isRedirected ? Math.min(connectTimeoutMs, leaderMs) : connectTimeoutMs
    const address = this.#servers.next()
    this.#address = address
    return new Promise((resolve, reject) => {
      this.#attempt = { resolve, reject }
      const handler = this.#handler
      const connection = new Connection(address, this.#options.credentials, {
        handleOpen: () => handler.handleOpen(),
        handlePacket: (packet) => this.#handlePacket(packet),
        handleProgress: () => handler.handleProgress(),
        handlePause: () => handler.handlePause(),
        handleBlocked: (isBlocked) => handler.handleBlocked(isBlocked),
        handleClosed: (error) => this.#handleClosed(error, address),
      })
      this.#connection = connection
      this.#timer = setTimeout(() => {
        this.#servers.handleSilent(address)
        const message = `${address.text} did not answer within ${timeoutMs} ms`
        connection.destroy(new GomqError('UNAVAILABLE', message, { subcode: 'NO_ANSWER' }))
      }, timeoutMs)
      if (!this.#keepsProcessAlive) this.keepProcessAlive(false)
    })
  }

  #handlePacket(packet: Packet): void {
    if (
      this.#servers.wasRedirected &&
      this.#clusterId &&
      (clusterIdOf(packet) ?? this.#clusterId) !== this.#clusterId
    ) {
      // Without this, the other broker would publish the client's will.
      this.send({ type: PacketType.DISCONNECT, code: null, message: '' })
      const message = `the leader advertises ${this.#address!.text}, but the broker there is not of its cluster`
      return this.#connection?.end(new GomqError('UNAVAILABLE', message))
    }
    if (packet.type === PacketType.DISCONNECT) this.#clusterId = packet.clusterId
    this.#handler.handlePacket(packet)
  }

  #handleClosed(error: GomqError, address: Address): void {
    const wasEstablished = this.#isEstablished
    this.#connection = null
    this.#isEstablished = false
    this.#handler.handleClosed()
    const unavailable =
      error.code === 'CONNECTION_LOST'
        ? new GomqError('UNAVAILABLE', `no broker at ${address.text}: ${error.message}`, { subcode: 'NO_ANSWER' })
        : error
    if (!wasEstablished && unavailable.code === 'UNAVAILABLE') this.#servers.handleUnreachable(address)
    // An error with a cause is not the answer of a broker.
    if (!wasEstablished && (unavailable.code === 'UNAVAILABLE' || error.cause !== undefined))
      this.#servers.handleFailed()
    this.#settleAttempt()?.reject(unavailable)
    this.#onClosed?.()
    if (!wasEstablished) return
    // If the connection breaks at once, the backoff continues to grow.
    if (performance.now() - this.#establishedMs >= STABLE_MS) this.#failures = 0
    this.#handler.handleLost(error)
    this.#scheduleReconnect(error)
  }

  #scheduleReconnect(failure?: GomqError): void {
    if (this.#rests === 'soon') this.#rests = 'yes'
    if (this.#isClosed || this.#rests === 'yes') return
    const { reconnectMinMs, reconnectMaxMs, random } = this.#options
    const rounds = Math.floor(this.#failures / this.#servers.count)
    let boundMs = Math.min(reconnectMaxMs, reconnectMinMs * 2 ** Math.min(rounds, 20))
    // The brokers are running and will elect a leader soon, so the delay stays short.
    if (failure !== undefined && isWithoutLeader(failure)) boundMs = Math.min(boundMs, LEADERLESS_MS)
    if (this.#servers.wasRedirected) boundMs = Math.min(boundMs, LEADERLESS_MS)
    if (this.#handler.isInHurry()) boundMs = Math.min(boundMs, HURRY_MS)
    if (this.#servers.isRedirected) boundMs = 0
    // Half of the delay is random, so that the clients of a restarted broker do not all reconnect at once.
    const delayMs = boundMs * (0.5 + random.next() / 2)
    this.#handler.handleReconnecting(++this.#failures, delayMs)
    this.#timer = setTimeout(() => {
      this.#tryNext().catch((error) => this.#scheduleReconnect(GomqError.from(error)))
    }, delayMs)
    if (!this.#keepsProcessAlive) this.keepProcessAlive(false)
  }

  #settleAttempt(): Waiter<void> | null {
    const attempt = this.#attempt
    if (attempt === null) return null
    this.#attempt = null
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.#timer = null
    return attempt
  }
}

/** The cluster of the broker that answers a CONNECT so. A broker without a cluster has an id for each start. */
function clusterIdOf(packet: Packet): string | null | undefined {
  if (packet.type === PacketType.CONNACK) return packet.logRuns?.at(-1)?.id
  return packet.type === PacketType.DISCONNECT ? packet.clusterId : undefined
}

/** Whether the broker is running, but is not the leader. */
function isWithoutLeader({ code }: GomqError): boolean {
  return code === 'NO_LEADER' || code === 'NOT_LEADER'
}

/**
 * Whether the failure goes away when a broker starts. Other failures need a corrected address, password or certificate.
 */
function endsByItself(error: GomqError): boolean {
  const { code } = (error.cause ?? {}) as { readonly code?: unknown }
  return error.retriable && (error.cause === undefined || (typeof code === 'string' && NETWORK_ERRORS.has(code)))
}
