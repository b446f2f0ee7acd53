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
   * Topics that the user may not publish to, read or administer, whatever other permissions allow. Missing: none.
   * `%c` cannot be used here.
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

/**
 * Begins the `secret` of a user who signs in at an OpenID provider. A hash of issuer and subject follows. No password
 * matches it, in older releases either.
 */
export const OIDC_SECRET_PREFIX = 'oidc$'

/** Whether a user with this `secret` signs in at an OpenID provider. */
export function isOidcSecret(secret: string | null | undefined): boolean {
  return secret?.startsWith(OIDC_SECRET_PREFIX) === true
}

/** Whether the user can log in with a password. */
export function hasPassword({ secret }: User): boolean {
  return secret !== null && secret !== ANONYMOUS.secret && !isOidcSecret(secret)
}

/** Begins the name of the token of each session of the console. */
export const CONSOLE_TOKEN_PREFIX = 'console '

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

/** One broker's copy of the users file, or of a password file. */
export interface FileVersion {
  /** For the users file, a hash of its bytes. For a password file, its path as the users file gives it. */
  readonly id: string
  /** When the file was last changed on that broker's machine, in ms since 1970. */
  readonly changedMs: number
}
