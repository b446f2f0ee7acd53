import type { ClientEvent } from '@gomq/api'
import { ROLE_REMOVED, signedUserOf } from '@gomq/engine'
import {
  type DisconnectPacket,
  type ErrorCode,
  type ErrorPacket,
  type GomqError,
  OPERATOR_DISCONNECT,
  PacketType,
} from '@gomq/protocol'
import { ClientHistory } from './client-history.js'
import type { Peer } from './peer.js'

const REASONS: { readonly [Code in ErrorCode]?: ClientEvent['reason'] } = {
  KEEP_ALIVE_TIMEOUT: 'keep-alive',
  SESSION_TAKEN_OVER: 'same-id',
  SLOW_CONSUMER: 'slow',
  AUTH_FAILED: 'password',
  NOT_AUTHORIZED: 'permission',
}

/** What is known about the client of an open connection. */
interface Client {
  readonly protocol: string
  readonly remote: string
  readonly openedMs: number
  /** Empty: it has given none. */
  clientId: string
  user: string | undefined
  isAuthenticated: boolean
}

/** Turns the events of connections into the history of their clients. Only the first cause of an end counts. */
export class HistoryRecorder {
  readonly history: ClientHistory
  readonly #clients = new Map<Peer, Client>()
  readonly #nowMs: () => number

  constructor(nowMs: () => number, historyBytes?: number) {
    this.history = new ClientHistory(historyBytes)
    this.#nowMs = nowMs
  }

  handleOpened(peer: Peer, protocol: string, remote: string): void {
    this.#clients.set(peer, {
      protocol,
      remote,
      openedMs: this.#nowMs(),
      clientId: '',
      user: undefined,
      isAuthenticated: false,
    })
  }

  /** A listener has refused a connection, before its client could name itself. */
  handleTurnedAway(protocol: string, remote: string, code: ErrorCode, message: string): void {
    const event = {
      clientId: '',
      protocol,
      remote,
      kind: 'connection-refused',
      reason: 'error',
      code,
      message,
    } as const
    this.history.add(event, false, this.#nowMs())
  }

  /** More is known about the client. */
  handleIdentity(peer: Peer, known: Partial<Client>): void {
    const client = this.#clients.get(peer)
    if (client === undefined) return
    Object.assign(client, known)
    if (known.isAuthenticated) this.history.handleConnected(client)
  }

  /** The engine refuses a request or ends the connection. Most errors of requests are ordinary answers. */
  handleRefusal(peer: Peer, packet: ErrorPacket | DisconnectPacket): void {
    const { type, code, message } = packet
    if (packet === OPERATOR_DISCONNECT) {
      this.#add(peer, 'disconnected', 'operator', null, message)
      this.#clients.delete(peer)
    } else if (type === PacketType.DISCONNECT) this.handleOver(peer, code, message)
    else if (code === 'NOT_AUTHORIZED') this.#add(peer, 'request-refused', 'permission', code, message)
    // The refusal of QoS 0 messages answers no request, so their publisher may never notice it.
    else if (packet.requestId === 0) this.#add(peer, 'request-refused', 'error', code, message)
  }

  /** A message or subscription of an MQTT client was refused. {@link handleRefusal} has noted a missing permission. */
  handleSilentRefusal(peer: Peer, { code, message }: Pick<GomqError, 'code' | 'message'>): void {
    if (code !== 'NOT_AUTHORIZED') this.#add(peer, 'request-refused', 'error', code, message)
  }

  /** The client has sent DISCONNECT. */
  handleDisconnect(peer: Peer, { code, asksForWill }: DisconnectPacket & { readonly asksForWill?: boolean }): void {
    if (!peer.isEstablished) return
    if (code !== null && !asksForWill)
      this.#add(peer, 'disconnected', 'error', code, `the client has sent DISCONNECT with ${code}`)
    else if (this.#clients.get(peer)?.clientId)
      this.#add(peer, 'disconnected', 'closed', null, 'the client has sent DISCONNECT')
    this.#clients.delete(peer)
  }

  /**
   * The connection has ended. One that ends before CONNACK without an error, as a health check does, is left out.
   * @param reason  missing: it follows from the code
   */
  handleOver(peer: Peer, code: ErrorCode | null, message: string, reason?: ClientEvent['reason']): void {
    const kind = peer.isEstablished ? 'disconnected' : 'connection-refused'
    if (code !== null) this.#add(peer, kind, reason ?? this.#reasonOf(peer, code, message), code, message)
    else if (peer.isEstablished) this.#add(peer, kind, 'lost', null, 'the connection ended without DISCONNECT')
    this.#clients.delete(peer)
  }

  #reasonOf(peer: Peer, code: ErrorCode, message: string): ClientEvent['reason'] {
    // The engine knows no tokens. It refuses the login of their user if the role is gone or the name is taken.
    if (code === 'AUTH_FAILED' && signedUserOf(this.#clients.get(peer)?.user))
      return message === ROLE_REMOVED ? 'token-role' : 'token'
    return REASONS[code] ?? 'error'
  }

  #add(
    peer: Peer,
    kind: ClientEvent['kind'],
    reason: ClientEvent['reason'],
    code: ErrorCode | null,
    message: string,
  ): void {
    const client = this.#clients.get(peer)
    if (client === undefined) return
    const { clientId, user, protocol, remote, openedMs, isAuthenticated } = client
    const event = { clientId, ...(user !== undefined && { user }), protocol, remote, kind, reason, code, message }
    const nowMs = this.#nowMs()
    // A device connects again long before the broker gives up its silent connection.
    const endedMs = kind === 'request-refused' ? undefined : nowMs - (reason === 'keep-alive' ? peer.silentMs : 0)
    this.history.add(event, isAuthenticated, nowMs, { id: peer.connectionId, openedMs, endedMs })
  }
}
