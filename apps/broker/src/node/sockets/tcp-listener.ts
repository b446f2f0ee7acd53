import { once } from 'node:events'
import { type AddressInfo, createServer, type Server } from 'node:net'
import type { BrokerLog } from '../../broker-log.js'
import type { Endpoint } from '../configuration/option-parsers.js'
import type { LoadBalancers } from '../origin/load-balancers.js'
import { ClientIntake, type ClientIntakeOptions } from './client-intake.js'
import { listenOn } from './listen-on.js'

/** Idle time after which the operating system checks whether the client still exists. */
const TCP_KEEP_ALIVE_MS = 60_000

/**
 * Connections that the operating system holds until the broker accepts them. This is enough for many clients that
 * reconnect at once.
 */
const BACKLOG = 4096

/** Options of a listener. */
export interface TcpListenerOptions extends ClientIntakeOptions {
  /** The option that sets the address, for error messages. */
  readonly flag: string
  readonly endpoint: Endpoint
  /** Load balancers whose connections begin with a PROXY header. */
  readonly loadBalancers: LoadBalancers
  readonly log: BrokerLog
}

/** Accepts the clients of one protocol at one TCP address. */
export class TcpListener {
  readonly #options: TcpListenerOptions
  readonly #server: Server

  constructor(options: TcpListenerOptions) {
    this.#options = options
    this.#server = createServer({
      noDelay: true,
      keepAlive: true,
      keepAliveInitialDelay: TCP_KEEP_ALIVE_MS,
      allowHalfOpen: true,
    })
    const intake = new ClientIntake(options)
    this.#server.on('connection', (socket) => intake.take(socket))
    options.loadBalancers.standBefore(this.#server)
  }

  /** Starts to listen. @throws GomqError UNAVAILABLE  the address cannot be used */
  async listen(): Promise<void> {
    const { flag, endpoint, log } = this.#options
    const server = this.#server
    await listenOn(flag, endpoint, async () => {
      // Under `node:cluster`, the brokers of all processes would otherwise share one port.
      server.listen({ ...endpoint, exclusive: true, backlog: BACKLOG })
      await once(server, 'listening')
    })
    server.on('error', (error) => log.error({ err: error }, 'the TCP listener has an error'))
  }

  /** The address that the listener is bound to. */
  get endpoint(): Endpoint {
    const { address, port } = this.#server.address() as AddressInfo
    return { host: address, port }
  }

  /** Stops accepting connections; open ones stay. */
  close(): void {
    this.#server.close()
  }
}
