import { GomqError } from '@gomq/protocol'
import type { BrokerLog } from '../../broker-log.js'
import type { Endpoint } from '../configuration/option-parsers.js'
import type { OpenConnections } from './open-connections.js'
import { TcpListener, type TcpListenerOptions } from './tcp-listener.js'

/** An address for the clients of one protocol. */
export interface ClientAddress
  extends Pick<TcpListenerOptions, 'flag' | 'protocol' | 'isInside' | 'isPlain' | 'admin'> {
  /** Undefined: the address is off. */
  readonly endpoint: Endpoint | undefined
  /** Whether the broker starts without the address if it cannot be used. */
  readonly isOptional?: boolean
}

/** Options that all listeners share. */
export type ClientListenersOptions = Pick<
  TcpListenerOptions,
  'log' | 'secure' | 'accept' | 'connections' | 'loadBalancers'
>

/** The TCP listeners of all protocols. */
export class ClientListeners {
  readonly #connections: OpenConnections
  #listeners: readonly { readonly flag: string; readonly isOptional: boolean; readonly listener: TcpListener }[]
  readonly #log: BrokerLog

  constructor(options: ClientListenersOptions, addresses: readonly ClientAddress[]) {
    this.#connections = options.connections
    this.#log = options.log
    this.#listeners = addresses.flatMap(({ endpoint, isOptional = false, ...address }) => {
      if (endpoint === undefined) return []
      return [{ flag: address.flag, isOptional, listener: new TcpListener({ ...options, ...address, endpoint }) }]
    })
  }

  /**
   * Starts to listen at every address.
   * @throws GomqError UNAVAILABLE  an address that is not optional cannot be used
   */
  async listen(): Promise<void> {
    for (const { flag, isOptional, listener } of this.#listeners) {
      try {
        await listener.listen()
      } catch (error) {
        if (!isOptional) throw error
        this.#listeners = this.#listeners.filter((other) => other.listener !== listener)
        this.#log.warn({ reason: GomqError.from(error).message }, `the broker continues without --${flag}`)
      }
    }
  }

  /** The addresses that the listeners of an option are actually bound to. */
  endpoints(flag: string): Endpoint[] {
    return this.#listeners.filter((each) => each.flag === flag).map(({ listener }) => listener.endpoint)
  }

  /** Stops accepting connections; open ones stay. */
  close(): void {
    for (const { listener } of this.#listeners) listener.close()
  }

  destroyConnections(): void {
    this.#connections.destroy()
  }
}
