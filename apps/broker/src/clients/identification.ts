import {
  type ConnectPacket,
  decodePlainCredentials,
  GomqError,
  PLAIN_METHOD,
  type PlainCredentials,
} from '@gomq/protocol'
import type { Authentication } from './authentication.js'
import type { ClientAudit } from './client-audit.js'
import type { ClientConnection } from './client-connection.js'
import type { EngineHost } from './engine-host.js'
import type { HistoryRecorder } from './history-recorder.js'

/** Authenticates clients before the engine gets their CONNECT. */
export class Identification {
  readonly #host: EngineHost
  readonly #authentication: Authentication | undefined
  readonly #audit: ClientAudit
  readonly #recorder: HistoryRecorder
  /** Connections whose password, token or certificate is being checked. */
  readonly #unproved = new Set<ClientConnection>()

  constructor(
    host: EngineHost,
    authentication: Authentication | undefined,
    audit: ClientAudit,
    recorder: HistoryRecorder,
  ) {
    this.#host = host
    this.#authentication = authentication
    this.#audit = audit
    this.#recorder = recorder
  }

  /** @throws GomqError PROTOCOL_ERROR  the client has sent a packet before its authentication has ended */
  checkProved(connection: ClientConnection, { type }: { readonly type: number }): void {
    if (this.#unproved.has(connection))
      throw new GomqError('PROTOCOL_ERROR', `a packet of type ${type} came before CONNACK`)
  }

  /**
   * Authenticates the client, then passes its CONNECT to the engine. If the check fails later, closes the connection.
   * @throws GomqError AUTH_FAILED  the client is refused at once
   */
  handleConnect(connection: ClientConnection, packet: ConnectPacket, nowMs: number): void {
    const { remote, certificateName, connectionId } = connection
    const { engine } = this.#host
    const { users } = engine
    this.#recorder.handleIdentity(connection, { clientId: packet.clientId ?? '' })
    // Without users, credentials are ignored and not parsed.
    const credentials = users.count === 0 ? null : credentialsOf(packet)
    const claimed = credentials?.username ?? certificateName
    if (users.count > 0) this.#audit.handleClaim(connection, claimed, packet.clientId)
    // An unknown name may be a password in the wrong field.
    if (claimed !== undefined && users.get(claimed)) this.#recorder.handleIdentity(connection, { user: claimed })
    const proof = this.#authentication?.identify(users, { credentials, certificateName, remote })
    const admit = (user: string | undefined, atMs: number) => {
      this.#recorder.handleIdentity(connection, { user, isAuthenticated: true })
      if (user !== undefined) engine.handleProved(connectionId, user)
      engine.handlePacket(connectionId, packet, atMs)
    }
    if (proof === undefined) return admit(undefined, nowMs)
    this.#unproved.add(connection)
    const settle = (run: () => void) =>
      this.#host.step(() => {
        if (this.#unproved.delete(connection)) run()
      })
    proof.then(
      (user) => settle(() => admit(user, this.#host.nowMs())),
      (error: unknown) => {
        const { code, message } = GomqError.from(error)
        settle(() => connection.refuse(code, message))
      },
    )
  }

  /** Called when the connection has ended. The result of a check that is still running will be ignored. */
  handleOver(connection: ClientConnection): void {
    this.#unproved.delete(connection)
  }
}

/**
 * User name and password in CONNECT.
 * @throws GomqError AUTH_FAILED  the authentication method is unknown
 */
function credentialsOf({ authMethod, authData }: ConnectPacket): PlainCredentials | null {
  if (authMethod === null) return null
  if (authMethod !== PLAIN_METHOD || authData === null)
    throw new GomqError(
      'AUTH_FAILED',
      'the client uses an authentication method that the broker does not know; use a password',
    )
  return decodePlainCredentials(authData)
}
