import type { RequiredPermission } from '@gomq/api'
import { allowAll, type Identity, type Permission, Principal, type UserAuthorizer } from '@gomq/engine'
import { GomqError, invariant } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'

/** Permissions that the route itself must check, since only it knows the topics. */
const ASKED_BY_ROUTE: ReadonlySet<RequiredPermission> = new Set<RequiredPermission>([
  'publish',
  'subscribe',
  'manage',
  'login',
])

/** Interval between checks of a stream's token. */
const RECHECK_INTERVAL_MS = 500

/** The identity of all requests while there are no users. */
const ANYBODY: Identity = { user: null }

/** The refusal of a change of users, roles or tokens by `anonymous`, even if it administers `#`. */
export function anonymousChange(): GomqError {
  return new GomqError(
    'AUTH_FAILED',
    'only users may change users, roles, passwords and tokens; send a user name and its password',
  )
}

/** A permission to a topic or filter. */
export type Grant = readonly [permission: Permission, filter: string]

/** The user who makes an admin request. Remembers its checks, because permissions can change during a request. */
export class Requester extends Principal {
  readonly #authorizer: UserAuthorizer | undefined
  readonly #identity: Identity
  #hasAsked = false
  /** Repeats the last permission check. Returns the error, or undefined if the requester is still allowed. */
  #refusal: () => GomqError | undefined
  #onGranted: ((grant: Grant) => void) | undefined
  readonly #recheck: (() => Promise<string> | undefined) | undefined

  /**
   * @param authorizer  undefined: everything is allowed
   * @param recheck     rejects if the requester's token is no longer valid; undefined without a token, because the
   *   engine itself notices changes of users and passwords
   */
  constructor(authorizer?: UserAuthorizer, identity: Identity = ANYBODY, recheck?: () => Promise<string> | undefined) {
    super(authorizer ?? allowAll, identity)
    this.#authorizer = authorizer
    this.#identity = identity
    this.#recheck = recheck
    this.#refusal = () => this.#refusalToStay()
  }

  /**
   * Checks at intervals, while an answer is streamed, that the requester's token is still valid.
   * @returns a function that stops the checks
   */
  whileKnown(onUnknown: (error: GomqError) => void): () => void {
    if (this.#recheck === undefined) return () => undefined
    const poll = () => this.#recheck!()?.catch((error: unknown) => onUnknown(GomqError.from(error)))
    const timer = setInterval(() => void poll(), RECHECK_INTERVAL_MS).unref()
    return () => clearInterval(timer)
  }

  /** {@link maySee} for a list of many topics. An administrator also sees those that `#` does not match. */
  topicTest(): (topic: string) => boolean {
    if (!this.isAdministrator) return (topic) => this.maySee(topic)
    return this.hasDenials ? (topic) => !this.isDenied(topic) : () => true
  }

  /** @throws GomqError NOT_AUTHORIZED  the requester may not subscribe to the filter */
  subscribes(filter: string): void {
    this.demand(() => {
      const readable = this.#authorizer?.readableOf(this.#identity, [filter], false)
      return readable instanceof GomqError ? readable : undefined
    })
  }

  /**
   * Checks that the requester may see and remove what belongs to `user`. Only that user and administrators may.
   * @throws GomqError NOT_AUTHORIZED  the requester is neither
   */
  managesUser(user: string | null): void {
    const isOwn = user !== null && user === this.user
    this.demand(() => (isOwn ? this.#refusalToStay() : this.refusalOf('administer', '#')))
  }

  /**
   * For a request whose permissions are checked for each of its items. @throws GomqError AUTH_FAILED, NOT_AUTHORIZED
   */
  staysKnown(): void {
    this.demand(() => this.#refusalToStay())
  }

  /**
   * Repeats the last check. Receiving a slow body or hashing a password takes time, in which the permissions or the
   * password may have changed.
   * @throws GomqError AUTH_FAILED, NOT_AUTHORIZED
   */
  askAgain(): void {
    super.demand(this.#refusal)
  }

  /**
   * Asserts that the route has checked its permission. Called after every run of a route, so a route that forgets the
   * check fails in any of its tests.
   */
  checkAsked(permission: RequiredPermission): void {
    invariant(
      this.#hasAsked || !ASKED_BY_ROUTE.has(permission),
      `a route that needs the permission '${permission}' has not asked for it`,
    )
  }

  /** Notes the permissions that are used from now on. @returns a function that lists them */
  noteGrants(): () => Grant[] {
    const grants = new Map<string, Grant>()
    this.#onGranted = (grant) => grants.set(grant.join(' '), grant)
    return () => [...grants.values()]
  }

  override refusalOf(permission: Permission, filter: string): GomqError | undefined {
    const refusal = super.refusalOf(permission, filter)
    if (refusal === undefined) this.#onGranted?.([permission, filter])
    return refusal
  }

  protected override demand(refusal: () => GomqError | undefined): void {
    this.#hasAsked = true
    this.#refusal = refusal
    this.askAgain()
  }

  #refusalToStay(): GomqError | undefined {
    return this.#authorizer?.refusalToStay(this.#identity, [])
  }
}
