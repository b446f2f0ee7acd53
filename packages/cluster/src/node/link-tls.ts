import type { Socket } from 'node:net'
import { createServer } from 'node:tls'
import type { TlsCredentials } from '@gomq/protocol'
import { openTls, TLS_VERSION_MIN } from '@gomq/protocol/node'

/** First byte of a TLS connection, which begins with a handshake record. */
const HANDSHAKE_RECORD = 0x16

/** TLS settings for connections between brokers. */
export interface LinkTls {
  /**
   * `only`: all links use TLS. `both`: links without TLS are accepted, too, and opened if the other broker does not
   * support TLS. Use it while the brokers of a cluster are being switched to TLS one after the other.
   */
  readonly mode: 'both' | 'only'
  /** Returns this broker's certificate and the trusted CA certificates; called for each link. */
  credentials(): TlsCredentials
}

/** Secures the links of one transport with TLS. */
export class LinkSecurity {
  readonly #tls: LinkTls
  readonly #timeoutMs: number
  /** Addresses at which the last attempt with TLS has failed. The next attempt is made without TLS. */
  readonly #plain = new Set<string>()

  constructor(tls: LinkTls, timeoutMs: number) {
    this.#tls = tls
    this.#timeoutMs = timeoutMs
  }

  /**
   * Whether the next link to the address should use TLS. If links without TLS are allowed, attempts alternate between
   * TLS and plain TCP until one succeeds.
   */
  isNextSecure(address: string): boolean {
    return !this.#plain.delete(address)
  }

  /** Opens a connection with TLS. @throws Error  from the system, the handshake or the check of the certificate */
  async open(address: string, host: string, port: number): Promise<Socket> {
    try {
      return await openTls({ host, port }, this.#tls.credentials(), AbortSignal.timeout(this.#timeoutMs))
    } catch (error) {
      if (this.#tls.mode === 'both' && (error as NodeJS.ErrnoException).code !== 'ECONNREFUSED')
        this.#plain.add(address)
      throw error
    }
  }

  /**
   * Handles an accepted connection.
   * @returns the socket to use, with or without TLS
   * @throws Error  the reason why the other end is refused
   */
  async accept(socket: Socket): Promise<Socket> {
    if ((await firstByteOf(socket, this.#timeoutMs)) === HANDSHAKE_RECORD) return this.#shakeHands(socket)
    if (this.#tls.mode === 'both') return socket
    throw new Error('the other end does not use TLS, but --replication-tls requires it')
  }

  #shakeHands(socket: Socket): Promise<Socket> {
    // This server never listens. It makes the handshake for a connection that is passed to it.
    const server = createServer({
      ...this.#tls.credentials(),
      minVersion: TLS_VERSION_MIN,
      handshakeTimeout: this.#timeoutMs,
    })
    return new Promise((resolve, reject) => {
      server.once('secureConnection', resolve)
      server.once('tlsClientError', reject)
      socket.once('close', () => reject(new Error('the other end closed within the TLS handshake')))
      server.emit('connection', socket)
    })
  }
}

/** Waits for the first byte, which can still be read from the socket afterwards. */
function firstByteOf(socket: Socket, timeoutMs: number): Promise<number> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error('the other end did not speak in time')), timeoutMs)
    socket.once('close', () => {
      clearTimeout(timer)
      reject(new Error('the other end closed before it spoke'))
    })
    socket.once('readable', () => {
      clearTimeout(timer)
      const chunk = socket.read() as Buffer | null
      if (chunk === null) return void socket.destroy()
      socket.unshift(chunk)
      resolve(chunk[0]!)
    })
  })
}
