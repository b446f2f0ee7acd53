import { randomUUID } from 'node:crypto'
import type { FinishedSignIn, StartedSignIn } from '@gomq/api'
import { CONSOLE_TOKEN_PREFIX, fitName, nameTaken } from '@gomq/engine'
import { type ErrorCode, GomqError } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import type { Configuration } from '../../configuration/configuration.js'
import { FailedAttempts } from '../failed-attempts.js'
import { generatedToken, secretOfSubject, secretOfToken } from '../secrets.js'
import { admissionOf, type Claims } from './claims.js'
import type { OpenIdProvider } from './openid-provider.js'

/** As long as a session that begins with a password. */
const SESSION_MS = 12 * 3_600_000

/** The engine's refusals of a name or a role count as failed logins too. */
const REFUSALS: readonly ErrorCode[] = ['AUTH_FAILED', 'USER_EXISTS', 'NO_SUCH_USER', 'INVALID_ARGUMENT']

/** Why nobody can sign in at a broker without users. */
export const NEEDS_ADMINISTRATOR =
  "single sign-on needs a broker with users; add an administrator first, with 'gomqctl users add NAME --admin'"

/** Turns a sign-in at the OpenID provider into a token of an ordinary user, whose groups give the roles. */
export class SingleSignOn {
  readonly #broker: Broker
  readonly #configuration: Configuration
  readonly #isDeclared: (name: string) => boolean
  /** Apart from those of passwords, which must work whatever the provider does. */
  readonly #failures = new FailedAttempts()
  #loaded: OpenIdProvider | undefined

  /**
   * @param configuration  has an issuer
   * @param isDeclared     whether the users file has this name
   */
  constructor(broker: Broker, configuration: Configuration, isDeclared: (name: string) => boolean) {
    this.#broker = broker
    this.#configuration = configuration
    this.#isDeclared = isDeclared
  }

  /** @throws GomqError AUTH_FAILED, UNAVAILABLE */
  async start(redirectUri: string): Promise<StartedSignIn> {
    return (await this.#provider()).start(redirectUri)
  }

  /**
   * @param remote  the browser's address, which is slowed down after many refusals
   * @throws GomqError AUTH_FAILED, UNAVAILABLE, or an error of `Broker.command`
   */
  async finish(returned: StartedSignIn, remote: string): Promise<FinishedSignIn> {
    const provider = await this.#provider()
    await this.#failures.turn(remote, 'failed sign-ins')
    try {
      return await this.#admit(await provider.finish(returned, this.#configuration))
    } catch (error) {
      if (!(error instanceof GomqError && REFUSALS.includes(error.code))) throw error
      this.#failures.add(remote)
      return refuse(error.message)
    }
  }

  async #admit(claims: Claims): Promise<FinishedSignIn> {
    const secret = secretOfSubject(claims.iss, claims.sub)
    const admission = admissionOf(claims, this.#configuration)
    if ('name' in admission) return this.#addSession(fitName(admission.name), secret, admission.roles)
    if (admission.hasNoRole)
      await this.#broker.command(({ users }, nowMs) => users.change({ kind: 'revokeTokens', secret }, nowMs))
    return refuse(admission.refusal)
  }

  #addSession(claimedName: string, secret: string, roles: readonly string[]): Promise<FinishedSignIn> {
    return this.#broker.command(({ users }, nowMs) => {
      const user = this.#userFor(claimedName, secret)
      const time = new Date(nowMs).toISOString().replaceAll(':', '.')
      const name = `${CONSOLE_TOKEN_PREFIX}${time} ${randomUUID().slice(0, 8)}`
      const token = generatedToken()
      const stored = { user, name, secret: secretOfToken(token), expiresAtMs: nowMs + SESSION_MS }
      users.change({ kind: 'signIn', secret, roles, token: stored }, nowMs)
      return { user, name, token }
    })
  }

  /** A renamed person keeps the first name. A second user would escape its denials, and leave its roles in force. */
  #userFor(claimedName: string, secret: string): string {
    const users = this.#broker.users!
    // The engine refuses the name of somebody else.
    if (users.get(claimedName) !== undefined) return claimedName
    if (this.#isDeclared(claimedName)) throw nameTaken(claimedName)
    for (const user of users.values()) if (user.secret === secret) return user.name
    return claimedName
  }

  /** Loads the library at the first sign-in. */
  async #provider(): Promise<OpenIdProvider> {
    if (this.#broker.users?.count === 0) refuse(NEEDS_ADMINISTRATOR)
    const {
      oidcIssuer,
      oidcClientId,
      oidcClientSecret: clientSecret,
      oidcScopes: scopes,
      oidcProxy: proxy,
    } = this.#configuration
    const { OpenIdProvider } = await import('./openid-provider.js')
    this.#loaded ??= new OpenIdProvider({ issuer: oidcIssuer!, clientId: oidcClientId!, clientSecret, scopes, proxy })
    return this.#loaded
  }
}

function refuse(message: string): never {
  throw new GomqError('AUTH_FAILED', message)
}
