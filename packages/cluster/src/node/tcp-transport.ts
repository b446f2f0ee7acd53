import { connect, createServer, type Server, type Socket } from 'node:net'
import { errorMessage, GomqError } from '@gomq/protocol'
import { CertificateError } from '@gomq/protocol/node'
import type { Link, LinkFailure, LinkHandler, Transport } from '../transport.js'
import { type ClientPurpose, type SharedSecret, shakeHands } from './handshake.js'
import { KEEP_ALIVE_MS, placeOf, STRANGERS_MAX } from './link-socket.js'
import { LinkSecurity, type LinkTls } from './link-tls.js'
import { TcpLink } from './tcp-link.js'

/** Default timeout for opening a connection, and for its handshake. */
const HANDSHAKE_TIMEOUT_MS = 3_000

/** Options of {@link TcpTransport}. */
export interface TcpTransportOptions extends SharedSecret {
  readonly listen: { readonly host: string; readonly port: number }
  /** Timeout for opening a connection, and for its handshake; 3 s by default. */
  readonly handshakeTimeoutMs?: number
  /** If set, links use TLS; otherwise they are not encrypted. */
  readonly tls?: LinkTls | undefined
  /** Called with the reason when a connection was refused or closed because of an error. */
  readonly onRefused?: (remote: string, reason: string) => void
}

/** Links between brokers over TCP, with a port of its own. */
export class TcpTransport implements Transport {
  readonly #options: TcpTransportOptions
  readonly #security: LinkSecurity | undefined
  readonly #sockets = new Set<Socket>()
  #strangers = 0
  #server: Server | undefined
  #isClosed = false
  readonly #takers = new Map<ClientPurpose, (socket: Socket) => void>()

  constructor(options: TcpTransportOptions) {
    this.#options = options
    this.#security = options.tls && new LinkSecurity(options.tls, this.#timeoutMs)
  }

  get #timeoutMs(): number {
    return this.#options.handshakeTimeoutMs ?? HANDSHAKE_TIMEOUT_MS
  }

  /** The actual port, if port 0 was requested. */
  get port(): number {
    const address = this.#server?.address()
    return typeof address === 'object' && address !== null ? address.port : 0
  }

  /** @throws GomqError CONFIG_INVALID  the server cannot listen on the address */
  listen(accept: (link: Link) => LinkHandler): Promise<void> {
    const { host, port } = this.#options.listen
    const server = createServer({ noDelay: true, pauseOnConnect: false }, (socket) => {
      if (this.#strangers >= STRANGERS_MAX) socket.destroy()
      else void this.#greet(socket, 'acceptor', accept).catch(() => undefined)
    })
    this.#server = server
    return new Promise((resolve, reject) => {
      server.once('error', (cause) =>
        reject(
          new GomqError(
            'CONFIG_INVALID',
            `cannot listen for the other brokers on ${host}:${port}: ${cause.message}; choose another --replication`,
            { cause },
          ),
        ),
      )
      server.listen({ port, host, exclusive: true }, resolve)
    })
  }

  open(address: string, accept: (link: Link) => LinkHandler, onFailed: (reason: LinkFailure) => void): () => void {
    const { host, port } = placeOf(address)
    if (this.#security?.isNextSecure(address)) return this.#openSecure(address, host, port, accept, onFailed)
    const socket = connect({ host, port, noDelay: true })
    let isAbandoned = false
    const fail = (reason: LinkFailure) => {
      clearTimeout(timer)
      if (isAbandoned) return
      isAbandoned = true
      socket.destroy()
      onFailed(reason)
    }
    const timer = setTimeout(() => fail('failed'), this.#timeoutMs)
    this.#sockets.add(socket)
    const onError = (error: NodeJS.ErrnoException) => fail(error.code === 'ECONNREFUSED' ? 'refused' : 'failed')
    socket.once('error', onError)
    socket.once('close', () => this.#sockets.delete(socket))
    socket.once('connect', () => {
      clearTimeout(timer)
      socket.off('error', onError)
      if (isAbandoned) return
      this.#greet(socket, 'opener', (link) => accept(link)).catch(() => fail('failed'))
    })
    return () => {
      isAbandoned = true
      clearTimeout(timer)
      socket.destroy()
    }
  }

  #openSecure(
    address: string,
    host: string,
    port: number,
    accept: (link: Link) => LinkHandler,
    onFailed: (reason: LinkFailure) => void,
  ): () => void {
    let isAbandoned = false
    let opened: Socket | undefined
    const open = async () => {
      opened = await this.#security!.open(address, host, port)
      if (isAbandoned || this.#isClosed) opened.destroy()
      else await this.#greet(opened, 'opener', accept)
    }
    open().catch((error: NodeJS.ErrnoException) => {
      if (isAbandoned) return
      if (error instanceof CertificateError) this.#options.onRefused?.(address, `it ${error.message}`)
      onFailed(error.code === 'ECONNREFUSED' ? 'refused' : 'failed')
    })
    return () => {
      isAbandoned = true
      opened?.destroy()
    }
  }

  /**
   * Accepts clients that other brokers forward to this one, each over a connection of its own ({@link ClientLinks}).
   * These brokers have proved that they know the secret. Before this is called, such connections are closed.
   *
   * @param take  gets the connection, and owns it. Its bytes wait until it has a listener for 'data'
   */
  takeClients(take: (socket: Socket) => void, purpose: ClientPurpose = 'client'): void {
    this.#takers.set(purpose, take)
  }

  /** Settles at the next tick of the process, when the links have written the messages that they collected. */
  flushed(): Promise<void> {
    return new Promise((resolve) => process.nextTick(resolve))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    const server = this.#server
    const closed = new Promise<void>((resolve) => (server?.listening ? server.close(() => resolve()) : resolve()))
    for (const socket of this.#sockets) socket.destroy()
    await closed
  }

  /** Tracks a socket until it or the transport closes. */
  #keep(socket: Socket): void {
    this.#sockets.add(socket)
    socket.on('error', () => undefined)
    socket.once('close', () => this.#sockets.delete(socket))
  }

  async #greet(connected: Socket, side: 'opener' | 'acceptor', accept: (link: Link) => LinkHandler): Promise<void> {
    let socket = connected
    const remote = `${socket.remoteAddress}:${socket.remotePort}`
    const refuse = (reason: string) => this.#options.onRefused?.(remote, reason)
    this.#keep(socket)
    this.#strangers++
    try {
      if (side === 'acceptor' && this.#security !== undefined) {
        socket = await this.#security.accept(connected)
        this.#keep(socket)
      }
      const purpose = await shakeHands(socket, side, this.#options, this.#timeoutMs)
      if (this.#isClosed || socket.destroyed) throw new Error('it was closed meanwhile')
      socket.setKeepAlive(true, KEEP_ALIVE_MS)
      if (purpose !== 'replication') {
        const take = this.#takers.get(purpose)
        if (take === undefined)
          throw new Error('it forwards a client, but this broker does not accept forwarded clients')
        return take(socket)
      }
      const link = new TcpLink(socket, remote, refuse)
      link.start(accept(link))
    } catch (error) {
      connected.destroy()
      socket.destroy()
      if (!this.#isClosed) refuse(errorMessage(error))
      throw error
    } finally {
      this.#strangers--
    }
  }
}
