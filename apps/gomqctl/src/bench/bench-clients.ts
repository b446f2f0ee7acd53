import { type ConnectOptions, connect, type GomqClient } from '@gomq/client'
import { explainConnectFailure } from '../connecting/connection.js'
import { connectOptionsOf } from '../connecting/connection-options.js'
import type { Reporter } from '../output/reporter.js'
import type { ConnectionFlags, GlobalOptions } from '../program/options.js'

/** Timeout for closing a connection. Messages that are not acknowledged by then stay unacknowledged. */
const CLOSE_TIMEOUT_MS = 2000

/** The connections of a benchmark, one for each producer and consumer. They are closed when this object is disposed. */
export class BenchClients implements AsyncDisposable {
  reconnects = 0
  readonly #addresses: readonly string[]
  readonly #options: ConnectOptions
  readonly #reporter: Reporter
  readonly #opened: Promise<GomqClient>[] = []
  readonly #lost = new Set<GomqClient>()
  /** Clients that are being closed. The end of their connection is expected. */
  readonly #leaving = new Set<GomqClient>()

  /** @throws GomqError INVALID_ARGUMENT  the options contradict each other */
  constructor(globals: GlobalOptions, reporter: Reporter) {
    this.#addresses = globals.connect
    this.#options = connectOptionsOf(withoutSessionAndWill(globals))
    this.#reporter = reporter
  }

  /**
   * Opens another connection.
   * @param own  options for this connection only, such as its client id
   * @throws GomqError UNAVAILABLE  no broker answers; the message says what to do
   */
  open(own: ConnectOptions = {}): Promise<GomqClient> {
    const opening = this.#open(own)
    this.#opened.push(opening)
    return opening
  }

  /**
   * Closes a client and makes the broker remove everything that it stores for the client id.
   * @throws GomqError  the broker does not answer; it removes the data when the session expires
   */
  async discard(mq: GomqClient): Promise<void> {
    const { clientId } = mq
    await this.#close(mq)
    await this.#close(await this.open({ clientId, cleanSession: true }))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const outcomes = await Promise.allSettled(this.#opened)
    await Promise.all(outcomes.map((each) => (each.status === 'fulfilled' ? this.#close(each.value) : undefined)))
  }

  #close(mq: GomqClient): Promise<void> {
    this.#leaving.add(mq)
    return mq.close({ timeoutMs: CLOSE_TIMEOUT_MS })
  }

  async #open(own: ConnectOptions): Promise<GomqClient> {
    const mq = await connect(this.#addresses, { ...this.#options, ...own }).catch((error: unknown) => {
      throw explainConnectFailure(error, this.#addresses)
    })
    mq.on('disconnected', ({ message }) => {
      if (this.#leaving.has(mq)) return
      if (this.#lost.size === 0)
        this.#reporter.warn(`the connection is lost (${message.replaceAll('gomq://', '')}); trying to connect again`)
      this.#lost.add(mq)
    })
    mq.on('connected', () => {
      this.reconnects++
      if (this.#lost.delete(mq) && this.#lost.size === 0) this.#reporter.warn('connected again')
    })
    // The broker's refusal arrives after publishes with QoS 0 have already succeeded.
    mq.on('refused', ({ message }) => this.#reporter.warn(`the broker refuses messages: ${message}`))
    return mq
  }
}

/**
 * The connection options without those that belong to one client: several connections cannot share a session or a will.
 */
function withoutSessionAndWill(globals: GlobalOptions): ConnectionFlags {
  const { username, password, passwordFile, ca, cert, certKey, keepAlive, compression } = globals
  return {
    ...(username !== undefined && { username }),
    ...(password !== undefined && { password }),
    ...(passwordFile !== undefined && { passwordFile }),
    ...(ca !== undefined && { ca }),
    ...(cert !== undefined && { cert }),
    ...(certKey !== undefined && { certKey }),
    ...(keepAlive !== undefined && { keepAlive }),
    ...(compression !== undefined && { compression }),
  }
}
