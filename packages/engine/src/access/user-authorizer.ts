import { GomqError, nounsOf, ownerOfInbox, queueOf, queueOfEvents } from '@gomq/protocol'
import { type SignedUser, signedUserOf } from '../state/users/signed-user.js'
import { ANONYMOUS, MONITOR_ROLE, type Role, type User } from '../state/users/user.js'
import type { Users } from '../state/users/users.js'
import type { Authorizer, Credentials, Identity, Readable } from './authorizer.js'
import { ClientPermissions } from './client-permissions.js'
import { signedLoginRefusalOf, signedPermissionsOf, signedRemedyOf, signedRoleOf } from './signed-permissions.js'

/** The identity of clients inside the broker, whose requests were checked before. */
const OWN: Identity = { user: null }
/** The identity of all clients while there are no users. */
const ANYBODY: Identity = { user: null }

const NOBODY = 'there are users, and the client has not logged in; connect with a user name and its password'

/** A retriable error: the client reconnects, and learns which subscriptions it may not have. */
const PERMISSIONS_CHANGED = new GomqError(
  'CONNECTION_LOST',
  'the read permissions of the user have changed; connect again',
)

/** The refusal of a user who {@link Users.isLocked is locked}. */
export function lockedOut(name: string): GomqError {
  return new GomqError(
    'AUTH_FAILED',
    `the user ${JSON.stringify(name)} is locked, because it was deleted from --users-file; an operator can put it back`,
  )
}

/** A subscription as the client has requested it. */
export interface AskedSubscription {
  /** The topic filters in the request. */
  readonly asked: readonly string[]
  /** See `SessionSubscribePacket`. */
  readonly isPartial: boolean
  /** The part that the client may read; undefined: the subscription was refused. */
  readonly readable: Readable | undefined
}

/** The identity of an authenticated user, for a connection or for a single request. */
class KnownIdentity implements Identity {
  readonly user: string
  readonly clientId: string | null
  /** The user at the time of the login. */
  readonly #proved: User
  readonly #users: Users
  #version = -1
  #rolesVersion = -1
  /** Undefined: the user was removed, or is locked. */
  #account: User | undefined
  #permissions: ClientPermissions | undefined

  constructor(users: Users, proved: User, clientId: string | null) {
    this.user = proved.name
    this.clientId = clientId
    this.#users = users
    this.#proved = proved
  }

  /** The current permissions; undefined if the user was removed, is locked or has a new password. */
  get permissions(): ClientPermissions | undefined {
    const users = this.#users
    if (users.version === this.#version) return this.#permissions
    this.#version = users.version
    const account = users.unlocked(this.user)
    if (account === this.#account && users.rolesVersion === this.#rolesVersion && !this.#permissions?.dependsOnOthers)
      return this.#permissions
    this.#account = account
    this.#rolesVersion = users.rolesVersion
    const { secret } = this.#proved
    const isKnown = account !== undefined && (account.secret === secret || account.old?.secret === secret)
    this.#permissions = isKnown
      ? new ClientPermissions(users.permissionsOf(account), this, (level) => users.isFirstLevelTaken(level))
      : undefined
    return this.#permissions
  }

  hasRole(role: string): boolean {
    return this.permissions !== undefined && this.#account!.roles.includes(role)
  }

  get mayMonitor(): boolean {
    return this.hasRole(MONITOR_ROLE) || (this.permissions?.isAdministrator ?? false)
  }
}

/** The identity of a client with a signed token. Its user exists as long as {@link signedRoleOf} finds a role. */
class SignedIdentity implements Identity {
  readonly user: string
  readonly clientId: string | null
  readonly mayMonitor = false
  readonly #signed: SignedUser
  readonly #users: Users
  #role: Role | undefined
  #permissions: ClientPermissions | undefined

  constructor(users: Users, user: string, signed: SignedUser, clientId: string | null) {
    this.user = user
    this.clientId = clientId
    this.#signed = signed
    this.#users = users
  }

  /** The current permissions; undefined if the role was removed, or a stored user has taken the name. */
  get permissions(): ClientPermissions | undefined {
    const role = signedRoleOf(this.#users, this.#signed)
    if (role !== this.#role) this.#permissions = role && new ClientPermissions(signedPermissionsOf(role), this)
    this.#role = role
    return this.#permissions
  }

  /** A role may own groups, which a token does not get. */
  hasRole(): boolean {
    return false
  }
}

/** Decides by the permissions of the users in the log. While there are none, everything is allowed. */
export class UserAuthorizer implements Authorizer {
  readonly #users: Users
  /** The identity of clients without a user name. */
  readonly #anonymous: KnownIdentity

  constructor(users: Users) {
    this.#users = users
    this.#anonymous = new KnownIdentity(users, ANONYMOUS, null)
  }

  connect({ user, isOwn, clientId }: Credentials): Identity | GomqError {
    if (isOwn === true) return OWN
    if (this.#users.count === 0 || (user === undefined && this.#users.admitsAnonymous)) return ANYBODY
    if (user === undefined) return new GomqError('AUTH_FAILED', NOBODY)
    if (this.#users.isLocked(user)) return lockedOut(user)
    return (
      this.identify(user, clientId) ??
      new GomqError('AUTH_FAILED', signedLoginRefusalOf(this.#users, user) ?? 'the user was removed')
    )
  }

  ownerOf(user: string | null, clientId: string): Identity | undefined {
    return user === null ? ANYBODY : this.identify(user, clientId)
  }

  /**
   * The identity of a client that has authenticated as this user.
   * @param clientId  null: a request without a client id
   */
  identify(name: string, clientId: string | null): Identity | undefined {
    const signed = signedUserOf(name)
    if (signed) return signedRoleOf(this.#users, signed) && new SignedIdentity(this.#users, name, signed, clientId)
    const user = this.#users.unlocked(name)
    return user && new KnownIdentity(this.#users, user, clientId)
  }

  mayPublish(identity: Identity, topic: string): GomqError | undefined {
    if (this.#mayAll(identity)) return undefined
    return this.#permissionsOf(identity)?.mayPublish(topic) ? undefined : refusalOf(identity, 'publish to', topic)
  }

  isDenied(identity: Identity, topic: string): boolean {
    return !this.#mayAll(identity) && (this.#permissionsOf(identity)?.isDenied(topic) ?? true)
  }

  hasDenials(identity: Identity): boolean {
    return !this.#mayAll(identity) && (this.#permissionsOf(identity)?.hasDenials ?? true)
  }

  maySubscribe(identity: Identity, filter: string): GomqError | undefined {
    if (this.#mayAll(identity)) return undefined
    return this.#permissionsOf(identity)?.maySubscribe(filter) ? undefined : refusalOf(identity, 'subscribe to', filter)
  }

  readableOf(identity: Identity, filters: readonly string[], isPartial: boolean): Readable | GomqError {
    if (this.#mayAll(identity)) return { filters, denied: [] }
    const permissions = this.#permissionsOf(identity)
    const inboxOwner = identity instanceof SignedIdentity ? null : (identity.user ?? '')
    const parts: Readable[] = []
    for (const filter of filters) {
      const isOwnInbox = ownerOfInbox(filter) === inboxOwner && permissions?.isDenied(filter) === false
      const part = isOwnInbox ? { filters: [filter], denied: [] } : permissions?.readableOf(filter, isPartial)
      if (part === undefined) return refusalOf(identity, 'subscribe to', filter)
      parts.push(part)
    }
    if (parts.length === 1) return parts[0]!
    return { filters: parts.flatMap((part) => part.filters), denied: parts.flatMap((part) => part.denied) }
  }

  /** Checks whether the user may change policies and topics of the filter. */
  mayAdminister(identity: Identity, filter: string): GomqError | undefined {
    if (this.#mayAll(identity)) return undefined
    return this.#permissionsOf(identity)?.mayAdminister(filter) ? undefined : refusalOf(identity, 'administer', filter)
  }

  mayAdministerBroker(identity: Identity): GomqError | undefined {
    if (this.#mayAll(identity)) return undefined
    return this.#permissionsOf(identity)?.isAdministrator ? undefined : refusalOf(identity, 'administer', '#')
  }

  hasRole(identity: Identity, role: string): boolean {
    return this.#knownOf(identity).hasRole(role)
  }

  /** Checks whether the user may monitor the broker: its metrics, cluster, groups, sessions and subscriptions. */
  mayMonitor(identity: Identity): GomqError | undefined {
    if (this.#mayAll(identity) || this.#knownOf(identity).mayMonitor) return undefined
    return new GomqError(
      'NOT_AUTHORIZED',
      `${whoOf(identity.user)} may not see the status of the broker; an administrator can give it the role ${MONITOR_ROLE}`,
    )
  }

  /**
   * Why a client must be disconnected after a change of the users; undefined if it may stay.
   * @param filters  the filters of its groups
   */
  refusalToStay(identity: Identity, filters: Iterable<string>): GomqError | undefined {
    if (this.#mayAll(identity)) return undefined
    if (identity.user !== null && this.#users.isLocked(identity.user)) return lockedOut(identity.user)
    const permissions = this.#permissionsOf(identity)
    if (permissions === undefined && identity instanceof SignedIdentity)
      return new GomqError('AUTH_FAILED', signedLoginRefusalOf(this.#users, identity.user)!)
    if (permissions === undefined)
      return new GomqError(
        'AUTH_FAILED',
        identity instanceof KnownIdentity
          ? 'the user was removed, or its password was changed; connect with the new one'
          : NOBODY,
      )
    for (const filter of filters) if (!permissions.maySubscribe(filter)) return PERMISSIONS_CHANGED
    return undefined
  }

  /**
   * Why a client should reconnect after a change of the users: the part of its subscriptions that it may read has
   * changed.
   * @param subscriptions  its subscriptions, and those of its session that were refused
   */
  reasonToReturn(identity: Identity, subscriptions: Iterable<AskedSubscription>): GomqError | undefined {
    for (const { asked, isPartial, readable } of subscriptions) {
      const now = this.readableOf(identity, asked, isPartial)
      const isSame =
        now instanceof GomqError ? readable === undefined : JSON.stringify(now) === JSON.stringify(readable)
      if (!isSame) return PERMISSIONS_CHANGED
    }
    return undefined
  }

  #mayAll(identity: Identity): boolean {
    return identity === OWN || this.#users.count === 0
  }

  #permissionsOf(identity: Identity): ClientPermissions | undefined {
    return this.#knownOf(identity).permissions
  }

  #knownOf(identity: Identity): KnownIdentity | SignedIdentity {
    return identity instanceof KnownIdentity || identity instanceof SignedIdentity ? identity : this.#anonymous
  }
}

function refusalOf(identity: Identity, what: string, given: string): GomqError {
  const { user } = identity
  const filter = queueOf(given) ?? queueOfEvents(given) ?? given
  const shown = JSON.stringify(filter.length > 80 ? `${filter.slice(0, 80)}…` : filter)
  const who = whoOf(user)
  const taken = identity instanceof KnownIdentity ? identity.permissions?.takenLevel : undefined
  const signed = signedUserOf(user)
  const remedy =
    taken !== undefined && filter.split('/', 1)[0] === taken
      ? `%c does not stand for ${JSON.stringify(taken)}, because these ${nounsOf(given).topic}s belong to others; choose another client id, or put %c after a level of its own, as in clients/%c/#`
      : signed
        ? signedRemedyOf(signed)
        : 'an administrator can allow it with gomqctl users'
  return new GomqError(
    'NOT_AUTHORIZED',
    `${who} may not ${what} ${filter === given ? '' : 'the queue '}${shown}; ${remedy}`,
  )
}

function whoOf(user: Identity['user']): string {
  return user === null ? 'a client without a user' : `the user ${JSON.stringify(user)}`
}
