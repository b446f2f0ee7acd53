/** Topic filters for each kind of permission. In them `%u` stands for the user's name, and `%c` for the client id. */
export interface Permissions {
  readonly publish: readonly string[]
  readonly subscribe: readonly string[]
  /**
   * The user may change policies and delete topics of these filters. With `#` the user may do everything that an
   * operator does.
   */
  readonly administer: readonly string[]
  /**
   * Topics that the user may neither publish to nor read, whatever other permissions allow. Missing: none. `%c` cannot
   * be used here.
   */
  readonly deny?: readonly string[]
}

/** A person or program that may connect. */
export interface User extends Permissions {
  /** Does not contain `+`, `#`, `/`, `:` or control characters. */
  readonly name: string
  /** The hash of the password; null: the user logs in with a certificate that has this name. */
  readonly secret: string | null
  /** Names of roles. Roles that do not exist are ignored. */
  readonly roles: readonly string[]
  /** The previous password hash, while it is still accepted; otherwise missing. */
  readonly old?: OldSecret
}

/** A replaced password hash that is still accepted for a while. */
export interface OldSecret {
  readonly secret: string
  /** Milliseconds since 1970. */
  readonly untilMs: number
}

/**
 * The user whose permissions apply to clients without a user name. Without this user, such clients are refused as soon
 * as any user exists. So an operator can add users to a running broker, and remove this one when all clients have user
 * names.
 */
export const ANONYMOUS: User = {
  name: 'anonymous',
  // No password matches this hash, and older releases refuse such a login.
  secret: 'anonymous',
  roles: [],
  publish: ['#'],
  subscribe: ['#'],
  administer: ['#'],
}

/** A built-in role that allows a user to monitor the broker, and nothing else. */
export const MONITOR_ROLE = 'monitor'

/** Permissions that several users share. */
export interface Role extends Permissions {
  readonly name: string
}

/** A token, with which HTTP requests have the permissions of a user. */
export interface Token {
  readonly user: string
  /** Unique among the tokens of the user. */
  readonly name: string
  /** The hash by which the token is found; null: it was revoked. */
  readonly secret: string | null
  /** Milliseconds since 1970; null: it does not expire. */
  readonly expiresAtMs: number | null
}
