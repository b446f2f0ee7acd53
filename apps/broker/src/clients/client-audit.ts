import { OPERATIONS, requestOf } from '@gomq/api'
import { type Outbox, partsOfSessionKey } from '@gomq/engine'
import { type DisconnectPacket, type ErrorCode, type ErrorPacket, type GomqError, PacketType } from '@gomq/protocol'
import { isAudited, logChange } from '../audited-change.js'
import type { BrokerLog } from '../broker-log.js'
import { printable } from '../printable.js'
import type { ClientConnection } from './client-connection.js'
import { changedCountOf, operationOf } from './packet-operations.js'
import type { Peer } from './peer.js'

/** The user name and client id that a client gives, and its address. */
interface Claim {
  readonly remote: string
  readonly user?: string
  readonly clientId?: string
}

/** With these codes the broker disconnects all clients at once, and logs why elsewhere. */
const OF_ALL_CLIENTS: ReadonlySet<ErrorCode> = new Set(['SHUTTING_DOWN', 'NOT_LEADER'])

/**
 * Logs which clients connect to a broker with users, what they change, which requests are refused, and why the broker
 * disconnects a client. Never logs a password.
 */
export class ClientAudit {
  readonly #log: BrokerLog
  readonly #pacedLog: BrokerLog
  readonly #claims = new WeakMap<object, Claim>()
  /** Address and id of clients that connected while there were no users. No line was logged when they connected. */
  readonly #unclaimed = new WeakMap<object, Claim>()
  /** Clients for which a refused request was logged already. */
  readonly #refused = new WeakSet<object>()
  /** The text of the refusal that {@link handleEnded} has just logged. */
  #loggedReason: string | undefined
  /** Codes of the refusals already logged by {@link handleSilentRefusal}. */
  readonly #unreported = new WeakMap<object, Set<ErrorCode>>()

  /** @param pacedLog  rate-limited log for refusals, because a client can cause any number of them */
  constructor(log: BrokerLog, pacedLog: BrokerLog) {
    this.#log = log
    this.#pacedLog = pacedLog
  }

  /** Remembers what the client says about itself, before it is authenticated. */
  handleClaim(connection: ClientConnection, user: string | undefined, clientId: string | null): void {
    this.#claims.set(connection, {
      remote: connection.remote,
      ...(user !== undefined && { user: printable(user) }),
      ...(clientId !== null && { clientId: printable(clientId) }),
    })
  }

  /** Logs that the client was accepted, if the broker has users. */
  handleConnected(connection: ClientConnection): void {
    const claim = this.#claims.get(connection)
    if (claim !== undefined) this.#log.info({ audit: 'connected', ...claim }, 'a client connected')
    else this.#unclaimed.set(connection, { remote: connection.remote, clientId: printable(connection.clientId) })
  }

  /** Logs a request that stands for an admin operation, with the line that the operation has over HTTP. */
  handleEnded(...[sender, packet, error, answer]: Parameters<NonNullable<Outbox['requestEnded']>>): void {
    const [name, input] = operationOf(packet) ?? []
    if (name === undefined) return
    const operation = OPERATIONS[name]
    // A JOIN that is refused may have asked for no change.
    const isRefusal = error?.code === 'NOT_AUTHORIZED' && packet.type !== PacketType.JOIN
    if (error === undefined ? !isAudited(operation) : !isRefusal) return
    const { method, url } = requestOf(operation, input!)
    const who = {
      ...(sender.user !== undefined && { user: printable(sender.user) }),
      clientId: printable(partsOfSessionKey(sender.clientId).clientId),
      remote: sender.remote,
      request: `${method} ${printable(url)}`,
    }
    const isOfJobs = packet.type === PacketType.QUEUEREQ || packet.type === PacketType.JOBREQ
    const count = name === 'setGroup' || name === 'deleteGroup' ? undefined : changedCountOf(answer)
    if (error === undefined) return logChange(this.#log, who, { group: isOfJobs && packet.group, ...input }, { count })
    this.#loggedReason = error.message
    this.#pacedLog.info(
      { audit: 'refused', ...who, code: error.code, reason: printable(error.message) },
      'a request was refused',
    )
  }

  /**
   * Logs why the engine refuses a request or disconnects a client, because many clients do not get the reason. Only the
   * first refused request of a connection is logged, so that a client cannot fill the log.
   */
  handleRefusal(peer: Peer, { type, code, message }: ErrorPacket | DisconnectPacket): void {
    const isLogged = this.#loggedReason === message
    this.#loggedReason = undefined
    if (isLogged) return
    const claim = this.#claims.get(peer)
    const why = { code, reason: printable(message) }
    if (claim !== undefined && (code === 'NOT_AUTHORIZED' || code === 'AUTH_FAILED')) {
      if (type === PacketType.ERROR && this.#refused.has(peer)) return
      this.#refused.add(peer)
      this.#pacedLog.info({ audit: 'refused', ...claim, ...why }, 'a client was refused')
    } else if (type === PacketType.DISCONNECT && code !== null && !OF_ALL_CLIENTS.has(code)) {
      const who = claim ?? this.#unclaimed.get(peer)
      if (who !== undefined) this.#pacedLog.info({ ...who, ...why }, 'the broker disconnected a client')
    }
  }

  /**
   * Logs a refused message or subscription when the protocol does not tell the client why, or its clients ignore the
   * reason. Each code is logged once per connection.
   */
  handleSilentRefusal(connection: ClientConnection, { code, message }: Pick<GomqError, 'code' | 'message'>): void {
    const claim = this.#claims.get(connection)
    // {@link handleRefusal} has already logged this refusal.
    if (claim !== undefined && code === 'NOT_AUTHORIZED') return
    const codes = this.#unreported.get(connection) ?? new Set()
    if (codes.has(code)) return
    this.#unreported.set(connection, codes.add(code))
    const who = claim ?? { remote: connection.remote, clientId: printable(connection.clientId) }
    this.#pacedLog.warn({ ...who, code, reason: printable(message) }, 'a request of a client was refused')
  }

  /** Fields for the log line that says why a connection was refused. */
  refusalOf(connection: ClientConnection): object {
    const claim = this.#claims.get(connection)
    return claim === undefined ? {} : { audit: 'refused', ...claim }
  }
}
