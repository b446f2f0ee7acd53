import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { type ClientPurpose, type SharedSecret, shakeHands } from './handshake.js'
import { KEEP_ALIVE_MS, placeOf, STRANGERS_MAX } from './link-socket.js'
import { LinkSecurity, type LinkTls } from './link-tls.js'

/** Timeout for opening a connection, and for its handshake. */
const TIMEOUT_MS = 3_000

/**
 * Most connections that all followers together open at the same time. After a failover all clients arrive at once, and
 * they must leave space at the leader's replication port for brokers that want to replicate.
 */
const OPENING_MAX: number = STRANGERS_MAX * (3 / 4)

/** A follower's share of {@link OPENING_MAX} is never smaller. */
const SHARE_MIN = 4

/** Options of {@link ClientLinks}, the same as for a transport. */
export interface ClientLinksOptions extends SharedSecret {
  readonly tls?: LinkTls | undefined
  /**
   * Returns the number of brokers that may forward clients. They share the space for handshakes at the leader. Without
   * it, this broker opens four connections at a time.
   */
  readonly followers?: () => number
}

/** Opens connections to the leader. Each carries the bytes of one client that this broker forwards. */
export class ClientLinks {
  readonly #options: ClientLinksOptions
  readonly #security: LinkSecurity | undefined
  readonly #waiting: (() => void)[] = []
  #opening = 0
  /** Limit of `#opening`. It changes only while no connection is opening. */
  #share = SHARE_MIN

  constructor(options: ClientLinksOptions) {
    this.#options = options
    this.#security = options.tls && new LinkSecurity(options.tls, TIMEOUT_MS)
  }

  /**
   * Opens a connection. The other broker passes it to the callback of its `TcpTransport.takeClients`.
   * @param addressNow  returns the leader's replication address; called only when it is this connection's turn, which
   *   may take a while. If it throws, so does `open`
   * @returns the connection. Its bytes wait until it has a listener for 'data'
   * @throws Error  the other broker is unreachable, does not know the secret, or is of a release that accepts no
   *   forwarded clients
   */
  async open(addressNow: () => string, purpose: ClientPurpose = 'client'): Promise<Socket> {
    if (this.#opening === 0) this.#share = shareOf(this.#options.followers?.())
    if (this.#opening === this.#share) await new Promise<void>((resolve) => this.#waiting.push(resolve))
    else this.#opening++
    try {
      return await this.#open(addressNow(), purpose)
    } finally {
      const next = this.#waiting.shift()
      if (next === undefined) this.#opening--
      else next()
    }
  }

  async #open(address: string, purpose: ClientPurpose): Promise<Socket> {
    const { host, port } = placeOf(address)
    const socket = this.#security?.isNextSecure(address)
      ? await this.#security.open(address, host, port)
      : await openPlain(host, port)
    await shakeHands(socket, 'opener', this.#options, TIMEOUT_MS, purpose)
    socket.setNoDelay(true)
    socket.setKeepAlive(true, KEEP_ALIVE_MS)
    return socket
  }
}

function shareOf(followers = OPENING_MAX): number {
  return Math.max(SHARE_MIN, Math.floor(OPENING_MAX / Math.max(1, followers)))
}

async function openPlain(host: string, port: number): Promise<Socket> {
  const socket = connect({ host, port, noDelay: true })
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(TIMEOUT_MS) })
    return socket
  } catch (error) {
    socket.on('error', () => undefined).destroy()
    throw error
  }
}
