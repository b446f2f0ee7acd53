import type { ClientEvent } from '@gomq/api'
import type { Users } from '@gomq/engine'
import { hasToken } from '../printable.js'
import type { Scheduler } from '../scheduler.js'
import type { ClientConnection } from './client-connection.js'
import type { EngineHost } from './engine-host.js'
import { TimeSlicer } from './time-slicer.js'

/** A client that gives this user name logs in with a token, whatever its password looks like. */
const TOKEN_USER_NAME = 'jwt'

/**
 * Estimate of the work that follows a close in later turns. Without it, that work would pile up before other clients.
 */
const CLOSING_MS = 0.9

/** Why a signed token is refused, or no longer holds. The message never quotes the token. */
export interface TokenFault {
  readonly reason: Extract<ClientEvent['reason'], 'expired' | `token${string}`>
  readonly message: string
}

/** A login with a signed token. */
export interface SignedLogin {
  /** `role:subject` */
  readonly user: string
  /** Undefined while the token holds. */
  fault(): TokenFault | undefined
}

/** Verifies the JSON Web Tokens that applications sign. It reads the machine's clock, as the log's may be ahead. */
export interface TokenVerifier {
  /** Never rejects. */
  verify(users: Users, token: string): Promise<SignedLogin | TokenFault>
}

/**
 * Whether a client means to log in with a signed token. A damaged or misplaced token counts too, because its client
 * must be refused, and not become `anonymous`. The login of a stored user never counts.
 * @param name  the user name, or else the name in the client's certificate
 * @param others  the password, and the client id if there is one
 */
export function isSignedLogin(users: Users, name: string | undefined, ...others: string[]): boolean {
  if (name !== undefined && users.get(name) !== undefined) return false
  return name === TOKEN_USER_NAME || [name ?? '', ...others].some(hasToken)
}

/** The connections that have logged in with a signed token. Closes each when its token no longer holds. */
export class SignedLogins {
  readonly #host: EngineHost
  /** Thousands of tokens may expire in one second. */
  readonly #turns: TimeSlicer
  readonly #onWatching: () => void
  readonly #logins = new Map<ClientConnection, SignedLogin>()
  readonly #faults = new WeakMap<ClientConnection, TokenFault>()

  /** @param onWatching  called when {@link isWatching} may have become true */
  constructor(host: EngineHost, scheduler: Scheduler, onWatching: () => void) {
    this.#onWatching = onWatching
    this.#host = host
    this.#turns = new TimeSlicer(scheduler)
  }

  get isWatching(): boolean {
    return this.#logins.size > 0
  }

  add(connection: ClientConnection, login: SignedLogin): void {
    this.#logins.set(connection, login)
    this.#onWatching()
  }

  /** Closes the connection. Called within a step. */
  refuse(connection: ClientConnection, fault: TokenFault): void {
    this.#faults.set(connection, fault)
    connection.refuse('AUTH_FAILED', fault.message)
  }

  /** Called when a connection has ended. @returns the reason, if that was its token */
  handleOver(connection: ClientConnection): TokenFault['reason'] | undefined {
    this.#logins.delete(connection)
    return this.#faults.get(connection)?.reason
  }

  /** Must be called outside a step, so that the time of each close is measured. */
  sweep(): void {
    for (const [connection, login] of this.#logins) {
      const fault = login.fault()
      if (fault === undefined) continue
      this.#logins.delete(connection)
      this.#turns.run(() => {
        this.#turns.charge(CLOSING_MS)
        this.#host.step(() => this.refuse(connection, fault))
      })
    }
  }

  stop(): void {
    this.#turns.stop()
  }
}
