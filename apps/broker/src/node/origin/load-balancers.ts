import { BlockList, isIPv6, type Server, type Socket } from 'node:net'
import type { RefusalRecorder } from '../sockets/refusal-recorder.js'
import { hasForwardedOrigin, originOf, remoteOf, setForwardedOrigin } from './client-origin.js'
import { readProxyHeader } from './read-proxy-header.js'

/**
 * The load balancers in front of this broker. Each of their connections begins with a header of the PROXY protocol,
 * which contains the address of the client.
 */
export class LoadBalancers {
  readonly #addresses = new BlockList()
  readonly #isEmpty: boolean
  readonly #record: RefusalRecorder

  /** @param networks  addresses, or networks such as `10.0.0.0/8` */
  constructor(networks: readonly string[], record: RefusalRecorder) {
    this.#isEmpty = networks.length === 0
    this.#record = record
    for (const network of networks) {
      const [address = '', prefix] = network.split('/')
      const family = isIPv6(address) ? 'ipv6' : 'ipv4'
      if (prefix === undefined) this.#addresses.addAddress(address, family)
      else this.#addresses.addSubnet(address, Number(prefix), family)
    }
  }

  /**
   * Reads the PROXY header from connections of load balancers before the server's own listeners get them. Other
   * connections are passed on unchanged, so a PROXY header from them is not accepted.
   * @param takesBrokers  whether other brokers connect here. The server must then refuse all others with `lacksHeader`
   */
  standBefore(server: Server, takesBrokers = false): void {
    if (this.#isEmpty) return
    const listeners = server.listeners('connection')
    server.removeAllListeners('connection')
    const pass = (socket: Socket) => {
      for (const listener of listeners) listener.call(server, socket)
    }
    server.on('connection', (socket: Socket) => {
      if (hasForwardedOrigin(socket) || !this.#has(socket)) return pass(socket)
      this.#learnOrigin(socket, takesBrokers).then(
        () => pass(socket),
        (error: Error) => {
          // A health check connects and closes without a byte.
          if (socket.bytesRead > 0)
            this.#record(remoteOf(socket), { code: 'PROTOCOL_ERROR', message: `--proxy-from: ${error.message}` })
          socket.destroy()
        },
      )
    })
  }

  #has({ remoteAddress = '' }: Socket): boolean {
    return this.#addresses.check(remoteAddress, isIPv6(remoteAddress) ? 'ipv6' : 'ipv4')
  }

  async #learnOrigin(socket: Socket, mayLack: boolean): Promise<void> {
    const own = originOf(socket)
    const forwarded = await readProxyHeader(socket, mayLack)
    // The certificate name in the header is ignored: the load balancer may trust other CAs than this broker does.
    if (forwarded !== undefined) setForwardedOrigin(socket, { ...forwarded, certificateName: undefined })
    else if (own !== undefined) setForwardedOrigin(socket, own)
  }
}
