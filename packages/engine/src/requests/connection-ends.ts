import { type DisconnectPacket, type ErrorCode, GomqError, OPERATOR_DISCONNECT, PacketType } from '@gomq/protocol'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { LeaderRole } from '../context/leader-role.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { OpenReads } from '../jobs/output/open-reads.js'
import type { SessionLifecycle } from '../sessions/session-lifecycle.js'
import type { Fences } from './fences.js'
import type { SubscribeHandler } from './subscribe-handler.js'

/** How a connection has ended. `stopped`: the broker stops or no longer leads; for the session this is like a crash. */
type ConnectionEnd = 'left' | 'lost' | 'stopped'

/** The parts that keep something for each connection. */
interface ConnectionUsers {
  readonly fences: Fences
  readonly openReads: OpenReads
  readonly subscribeHandler: SubscribeHandler
  readonly consumerGroups: ConsumerGroups
  readonly sessions: SessionLifecycle
}

/** Ends connections, for whatever reason. */
export class ConnectionEnds {
  readonly #context: EngineContext
  readonly #role: LeaderRole
  readonly #parts: ConnectionUsers

  constructor(context: EngineContext, role: LeaderRole, parts: ConnectionUsers) {
    this.#context = context
    this.#role = role
    this.#parts = parts
  }

  /** Tells the client why, and closes its connection. */
  disconnect(connection: Connection, code: ErrorCode, message: string, end: ConnectionEnd, nowMs: number): void {
    this.#close(connection, { type: PacketType.DISCONNECT, code, message }, end, nowMs)
  }

  /** See `Commands.disconnectClient`. */
  disconnectClient(sessionKey: string, nowMs: number): void {
    const connection = this.#context.connections.ofClient(sessionKey)
    if (connection?.state !== 'established' || connection.isShared)
      throw new GomqError('NO_SUCH_SUBSCRIPTION', 'no client with this id is connected; see the list of clients')
    this.#close(connection, OPERATOR_DISCONNECT, 'lost', nowMs)
  }

  #close(connection: Connection, packet: DisconnectPacket, end: ConnectionEnd, nowMs: number): void {
    this.#context.send(connection.id, packet)
    this.forget(connection, end, nowMs)
    this.#context.options.outbox.close(connection.id)
  }

  /** Removes what belongs to the connection, but does not close it. A second call does nothing. */
  forget(connection: Connection, end: ConnectionEnd, nowMs: number): void {
    if (!this.#context.connections.remove(connection)) return
    if (connection.state !== 'new' && !connection.isShared)
      this.#context.budget.connections.add(connection.identity.user, -1)
    const { fences, openReads, subscribeHandler, consumerGroups, sessions } = this.#parts
    fences.handleClosed(connection)
    openReads.handleClosed(connection)
    const isDeposed = this.#role.isDeposed
    if (isDeposed)
      for (const subscription of connection.subscriptions.values()) this.#context.delivery.detach(subscription)
    else subscribeHandler.handleClosed(connection, nowMs)
    if (!isDeposed) consumerGroups.handleClosed(connection, end, nowMs)
    if (end !== 'stopped') sessions.handleEnded(connection, end === 'left', nowMs)
  }
}
