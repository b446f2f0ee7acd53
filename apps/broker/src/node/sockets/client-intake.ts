import type { Socket } from 'node:net'
import { performance } from 'node:perf_hooks'
import type { Duplex } from 'node:stream'
import { ADMIN_PREAMBLE, beginsWithAdminPreamble, GomqError } from '@gomq/protocol'
import { readFirstBytes } from '@gomq/protocol/node'
import { refuseClient } from '../../clients/refuse-client.js'
import { TimeSlicer } from '../../clients/time-slicer.js'
import type { Wire, WireHandler } from '../../clients/wire.js'
import { CONNECT_TIMEOUT_MS } from '../../limits.js'
import type { Protocol } from '../../protocols/protocol.js'
import { nextTurn } from '../clock/node-scheduler.js'
import { placeOf } from '../origin/client-origin.js'
import type { SocketProtocol } from '../tls/tls-handshake.js'
import type { OpenConnections } from './open-connections.js'
import { TcpWire } from './tcp-wire.js'

/** A scheduler that runs work in the next turn of the event loop. */
const LOOP = { nowMs: () => performance.now(), schedule: (_: number, run: () => void) => nextTurn(run) }

/** Options of an address for clients. */
export interface ClientIntakeOptions {
  readonly protocol: Protocol
  /** Whether the address is for the brokers' own network: see {@link Wire.isInside}. */
  readonly isInside?: boolean
  /** Whether this is the second address, without TLS, of a broker that uses TLS: see {@link Wire.isPlain}. */
  readonly isPlain?: boolean
  /** Counts the connections, together with those of the other addresses. */
  readonly connections: OpenConnections
  /** Adds TLS to the handling of connections; undefined: the broker uses no TLS. */
  secure?(protocol: SocketProtocol): (socket: Socket) => void
  accept(wire: Wire, protocol: Protocol): WireHandler
  /** Takes the connections that begin with the admin preamble, or rejects with the reason; only for native clients. */
  readonly admin?: { take(socket: Socket, isPlain: boolean): Promise<void> }
}

/**
 * Handles new connections, both those that this broker has accepted and those that another broker forwards. Counts
 * them, adds TLS, and passes the clients to the broker or tells them why they are refused.
 */
export class ClientIntake {
  readonly #options: ClientIntakeOptions
  readonly #begin: (socket: Socket) => void
  /**
   * One queue for the events of all sockets, which keeps their order. A client may reconnect as soon as its
   * connection has ended, and the broker must see the end first.
   */
  readonly #turns = new TimeSlicer(LOOP)
  /** For each socket of a WebSocket client, the stream that carries the client's bytes. */
  readonly #streams = new WeakMap<Socket, Duplex>()
  /** For each socket of a refused client, the reason. Kept until TLS is established and the client can be notified. */
  readonly #refusals = new WeakMap<Socket, GomqError>()

  constructor(options: ClientIntakeOptions) {
    this.#options = options
    const accept = (socket: Socket, connection = socket) => this.#sort(socket, this.#refusals.get(connection))
    const secured = options.isPlain === true ? undefined : options.secure
    this.#begin =
      secured?.({ name: options.protocol.name, accept, refuse: (socket, refusal) => this.#greet(socket, refusal) }) ??
      accept
  }

  /**
   * Handles a new connection. Closes it if the client's address is not known. Reading may begin in a later turn, so the
   * stream must not flow: see {@link readFirstBytes}.
   * @param stream  the stream that the client uses, if it speaks WebSocket on this connection
   */
  take(socket: Socket, stream: Duplex = socket): void {
    const place = placeOf(socket)
    if (place === undefined) {
      socket.destroy()
      return
    }
    const refusal = this.#options.connections.add(socket, place.address, this.#options.protocol.name)
    if (refusal !== undefined) this.#refusals.set(socket, refusal)
    if (stream !== socket) this.#streams.set(socket, stream)
    // Ignore socket errors: the client may disconnect while the connection waits in `#turns`.
    socket.on('error', () => undefined)
    this.#turns.run(() => {
      if (!stream.destroyed) this.#begin(socket)
    })
  }

  #sort(socket: Socket, refusal: GomqError | undefined): void {
    const { admin, isPlain = false } = this.#options
    if (admin === undefined || refusal !== undefined) return this.#greet(socket, refusal)
    const startedMs = performance.now()
    void readFirstBytes(socket, CONNECT_TIMEOUT_MS, preambleOf).then((start) => {
      if (start === 'ended') socket.destroy()
      else if (start !== 'late' && start.isHttp)
        admin.take(socket, isPlain).catch((error) => this.#greet(socket, GomqError.from(error)))
      else this.#greet(socket, undefined, Math.round(performance.now() - startedMs))
    })
  }

  #greet(socket: Socket, refusal: GomqError | undefined, waitedMs = 0): void {
    const { protocol, isInside, isPlain, accept } = this.#options
    const wire = new TcpWire(socket, { isInside, isPlain, waitedMs }, this.#streams.get(socket))
    const handler = refusal === undefined ? accept(wire, protocol) : refuseClient(wire, protocol, refusal, null)
    wire.start(handler, this.#turns)
  }
}

/** Whether a connection carries HTTP, and the length of its preamble; undefined: more bytes are needed to tell. */
function preambleOf(start: Uint8Array): { readonly isHttp: boolean; readonly byteLength: number } | undefined {
  const isHttp = beginsWithAdminPreamble(start)
  return isHttp === undefined ? undefined : { isHttp, byteLength: isHttp ? ADMIN_PREAMBLE.length : 0 }
}
