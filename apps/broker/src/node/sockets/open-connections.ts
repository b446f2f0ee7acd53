import type { Socket } from 'node:net'
import { TABLE_RESERVE_SHARE } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import { isLoopback } from '../configuration/loopback.js'
import { remoteOf } from '../origin/client-origin.js'
import { refusalsMax } from './descriptor-budget.js'
import type { RefusalRecorder } from './refusal-recorder.js'

/** Limits for the number of connected clients. */
export interface ConnectionLimits {
  /** Largest number of connections of all listeners. */
  readonly connectionsMax: number
  /** Largest number of connections from one address, except loopback. */
  readonly connectionsPerAddressMax: number
  /** Number of links to the leader, for forwarded clients, that do not count towards `connectionsMax`. */
  readonly linksMax: number
}

/** The open connections of all TCP listeners. They share one set of limits, whatever their protocol. */
export class OpenConnections {
  readonly #limits: ConnectionLimits
  readonly #record: RefusalRecorder | undefined
  readonly #sockets = new Set<Socket>()
  /** Number of the sockets that are being refused. They take no place of the reserve. */
  #refused = 0
  #links = 0
  readonly #perAddress = new Map<string, number>()

  constructor(limits: ConnectionLimits, record?: RefusalRecorder) {
    this.#record = record
    this.#limits = limits
  }

  /**
   * Counts a connection until it closes. If too many are already being refused, the new one is cut at once.
   * @param address  the client's address
   * @returns why the client must be refused; undefined if it is accepted
   */
  add(socket: Socket, address: string, protocol?: string): GomqError | undefined {
    const { connectionsMax } = this.#limits
    const count = (this.#perAddress.get(address) ?? 0) + 1
    this.#perAddress.set(address, count)
    this.#sockets.add(socket)
    socket.once('close', () => this.#forget(socket, address))
    const refusal = this.#isBeyondReserve ? this.#full() : this.#refusalOf(address, count)
    if (refusal === undefined) return undefined
    this.#record?.(remoteOf(socket), refusal, protocol)
    this.#refused++
    socket.once('close', () => this.#refused--)
    // The reserve and the refused clients share the descriptors beyond the limit.
    if (this.#refused > refusalsMax(connectionsMax) - Math.floor(TABLE_RESERVE_SHARE * connectionsMax)) socket.destroy()
    return refusal
  }

  /**
   * Counts a connection to the leader until it closes.
   * @param remote  the address of the forwarded client
   * @returns why it must be closed; undefined if it may stay
   */
  addLink(socket: Socket, remote: string): GomqError | undefined {
    this.#links++
    socket.once('close', () => this.#links--)
    if (!this.#isBeyondReserve) return undefined
    const refusal = this.#full()
    this.#record?.(remote, refusal)
    return refusal
  }

  destroy(): void {
    for (const socket of this.#sockets) socket.destroy()
  }

  /** Number of connections that count towards the limit. */
  get #size(): number {
    return this.#sockets.size + Math.max(0, this.#links - this.#limits.linksMax)
  }

  /** A client within the reserve gets as far as its login. Then the engine knows its user, and decides. */
  get #isBeyondReserve(): boolean {
    return this.#size - this.#refused > this.#limits.connectionsMax * (1 + TABLE_RESERVE_SHARE)
  }

  #refusalOf(address: string, count: number): GomqError | undefined {
    const { connectionsPerAddressMax } = this.#limits
    if (count <= connectionsPerAddressMax || isLoopback(address)) return undefined
    return new GomqError(
      'LIMIT_EXCEEDED',
      `${connectionsPerAddressMax} connections from one address are the limit; raise --connections-per-address-max or close some`,
    )
  }

  #full(): GomqError {
    return new GomqError(
      'LIMIT_EXCEEDED',
      `the broker has ${this.#limits.connectionsMax} connections, its limit; raise --connections-max or try later`,
    )
  }

  #forget(socket: Socket, address: string): void {
    this.#sockets.delete(socket)
    const count = (this.#perAddress.get(address) ?? 1) - 1
    if (count === 0) this.#perAddress.delete(address)
    else this.#perAddress.set(address, count)
  }
}
