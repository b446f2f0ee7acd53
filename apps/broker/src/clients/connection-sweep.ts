import { CONNECT_TIMEOUT_MS, OUTPUT_STALL_MS } from '../limits.js'
import type { ClientConnection } from './client-connection.js'
import type { PendingOutput } from './pending-output.js'

/**
 * Checks two connection deadlines that the engine does not check: the CONNECT must be complete in time, and the client
 * must read its output.
 */
export class ConnectionSweep {
  readonly #awaitingConnect = new Set<ClientConnection>()
  readonly #blocked = new Set<ClientConnection>()

  handleOpened(connection: ClientConnection): void {
    this.#awaitingConnect.add(connection)
  }

  /** The CONNECT is complete. The time until its answer, such as for checking a password, is the broker's. */
  handleConnect(connection: ClientConnection): void {
    this.#awaitingConnect.delete(connection)
  }

  handleBlocked(connection: ClientConnection): void {
    this.#blocked.add(connection)
  }

  handleWritable(connection: ClientConnection): void {
    this.#blocked.delete(connection)
  }

  handleOver(connection: ClientConnection): void {
    this.#awaitingConnect.delete(connection)
    this.#blocked.delete(connection)
  }

  get isWatching(): boolean {
    return this.#awaitingConnect.size > 0 || this.#blocked.size > 0
  }

  /**
   * Closes the connections whose deadline has passed.
   * @param nowMs  on the monotonic clock, like the times of the connections
   */
  sweep(nowMs: number, output: PendingOutput): void {
    for (const connection of [...this.#awaitingConnect]) {
      if (nowMs < connection.startedMs + CONNECT_TIMEOUT_MS || connection.hasUnhandled) continue
      connection.refuse(
        'CONNECT_TIMEOUT',
        `no complete CONNECT within ${CONNECT_TIMEOUT_MS / 1000} s; send it as soon as the connection is open`,
      )
    }
    for (const connection of [...this.#blocked]) {
      connection.unblockIfWritable()
      if (nowMs < connection.progressMs + OUTPUT_STALL_MS) continue
      // Below its own limit, a client is closed only if another client needs the memory.
      if (!connection.isOverLimit && !output.isInTheWay) continue
      connection.refuse(
        'SLOW_CONSUMER',
        `${connection.pendingBytes} bytes were not read and none moved for ${OUTPUT_STALL_MS / 1000} s; read faster, or ask for less credit`,
      )
      if (output.isCrowded) connection.destroy()
    }
  }
}
