import type { Socket } from 'node:net'
import { type SecureContext, TLSSocket } from 'node:tls'
import { isDeepStrictEqual } from 'node:util'
import type { TlsCredentials } from '@gomq/protocol'
import { openTls, readFirstBytes, tlsContextOf, tlsStartOf } from '@gomq/protocol/node'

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
  #parsed: { readonly credentials: TlsCredentials; readonly context: SecureContext } | undefined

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
      const credentials = this.#tls.credentials()
      return await openTls(
        { host, port },
        credentials,
        AbortSignal.timeout(this.#timeoutMs),
        this.#contextOf(credentials),
      )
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
    const start = await readFirstBytes(socket, this.#timeoutMs, tlsStartOf)
    if (start === 'late') throw new Error('the other end did not speak in time')
    if (start === 'ended') throw new Error('the other end closed before it spoke')
    if (start.isTls) return this.#shakeHands(socket)
    if (this.#tls.mode === 'both') return socket
    throw new Error('the other end does not use TLS, but --replication-tls requires it')
  }

  #shakeHands(socket: Socket): Promise<Socket> {
    const secureContext = this.#contextOf(this.#tls.credentials())
    const secure = new TLSSocket(socket, { isServer: true, secureContext })
    const timer = setTimeout(() => secure.destroy(new Error('the TLS handshake took too long')), this.#timeoutMs)
    return new Promise<Socket>((resolve, reject) => {
      secure.once('secure', () => resolve(secure)).on('error', reject)
      secure.once('close', () => reject(new Error('the other end closed within the TLS handshake')))
    }).finally(() => clearTimeout(timer))
  }

  /** Each forwarded client has a link, so credentials are parsed only when they have changed. */
  #contextOf(credentials: TlsCredentials): SecureContext {
    if (this.#parsed === undefined || !isDeepStrictEqual(credentials, this.#parsed.credentials))
      this.#parsed = { credentials: { ...credentials }, context: tlsContextOf(credentials) }
    return this.#parsed.context
  }
}
