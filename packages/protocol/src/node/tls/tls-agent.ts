import { Agent, type ClientRequestArgs } from 'node:http'
import type { Duplex } from 'node:stream'
import type { TlsCredentials } from '../../wire/tls-credentials.js'
import { openTls } from './tls-connection.js'

/**
 * Makes `request` of `node:http` use TLS. Each request has a connection of its own, and sends nothing if the server's
 * certificate is not accepted.
 */
export class TlsAgent extends Agent {
  readonly #credentials: () => TlsCredentials
  readonly #timeoutMs: number

  /**
   * @param credentials  called for each connection
   * @param timeoutMs    timeout of each handshake
   */
  constructor(credentials: () => TlsCredentials, timeoutMs: number) {
    super({ keepAlive: false })
    this.#credentials = credentials
    this.#timeoutMs = timeoutMs
  }

  override createConnection(
    { host, port }: ClientRequestArgs,
    callback: (error: Error | null, socket: Duplex) => void,
  ): Duplex {
    const signal = AbortSignal.timeout(this.#timeoutMs)
    openTls({ host: host ?? 'localhost', port: Number(port) }, this.#credentials(), signal).then(
      (socket) => callback(null, socket),
      (error: Error) => callback(error, undefined as never),
    )
    // The socket is passed to the callback.
    return undefined as never
  }
}
