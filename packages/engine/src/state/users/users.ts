import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { StateRows } from '../state-rows.js'
import { ANONYMOUS, type FileVersion, hasPassword, type Permissions, type Role, type Token, type User } from './user.js'
import { roleFields, tokenFields, USER_RECORDS, type UserRecord } from './user-records.js'

/** A value with the offset of the record that last changed it. */
interface Entry<T> {
  readonly value: T
  readonly changedAt: number
}

/**
 * The committed users, roles and tokens. Control records that are older than the last change of an entry are ignored,
 * so that a part of the log may be applied twice. The objects returned by {@link get} never change; after a change
 * there is a new object.
 */
export class Users implements Feature {
  readonly records: RecordFormats<UserRecord> = USER_RECORDS
  /** A text that may be null is stored as a list with one element or none. */
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 30,
      entries: () => rowsOf(this.#users, withListOfSecret, isFree),
      restore: (rows) => this.#restoreUser(rows, permissionsIn),
    },
    {
      kind: 34,
      entries: () => rowsOf(this.#users, withListOfSecret, isLimited),
      restore: (rows) => this.#restoreUser(rows, limitedPermissionsIn),
    },
    {
      kind: 31,
      entries: () => rowsOf(this.#roles, roleFields, isFree),
      restore: (rows) => this.#putRole({ name: rows.text(), ...permissionsIn(rows) }, rows.number()),
    },
    {
      kind: 35,
      entries: () => rowsOf(this.#roles, roleFields, isLimited),
      restore: (rows) => this.#putRole({ name: rows.text(), ...limitedPermissionsIn(rows) }, rows.number()),
    },
    {
      kind: 33,
      entries: () => this.#secretChangedAt,
      restore: (rows) => this.#secretChangedAt.set(rows.text(), rows.number()),
    },
    {
      kind: 32,
      entries: () => rowsOf(this.#tokens, tokenWithListOfSecret),
      restore: (rows) => this.#restoreToken(rows),
    },
    {
      kind: 133,
      isSkippable: true,
      entries: () => Array.from(this.#isInFile, ([name, isInFile]) => [name, Number(isInFile)]),
      restore: (rows) => this.#isInFile.set(rows.text(), rows.number() === 1),
    },
    {
      kind: 134,
      isSkippable: true,
      entries: () =>
        Array.from(this.#appliedFiles, ([user, { id, changedMs }]) => [user === null ? [] : [user], id, changedMs]),
      restore: (rows) => this.#appliedFiles.set(rows.texts()[0] ?? null, { id: rows.text(), changedMs: rows.number() }),
    },
  ]
  readonly #isInFile = new Map<string, boolean>()
  readonly #appliedFiles = new Map<string | null, FileVersion>()
  readonly #users = new Map<string, Entry<User>>()
  readonly #roles = new Map<string, Entry<Role>>()
  /** By user and name of the token. */
  readonly #tokens = new Map<string, Entry<Token>>()
  readonly #tokensBySecret = new Map<string, Token>()
  /**
   * By user, the offset of the last record that changed the password hash. Older tokens stay revoked, even if their
   * records are applied again.
   */
  readonly #secretChangedAt = new Map<string, number>()
  /** First levels of the filters of all users and roles, with the number of filters for each. */
  readonly #firstLevels = new Map<string, number>()
  /** The same, without the filters that only allow reading. */
  readonly #ownedLevels = new Map<string, number>()
  #version = 0
  #rolesVersion = 0

  /** Number of users. While it is 0, clients need no user. */
  get count(): number {
    return this.#users.size
  }

  /** Number of users, roles and tokens together. */
  get size(): number {
    return this.#users.size + this.#roles.size + this.#tokens.size
  }

  /** Incremented with every change. */
  get version(): number {
    return this.#version
  }

  /** Incremented with every change of a role. */
  get rolesVersion(): number {
    return this.#rolesVersion
  }

  get(name: string): User | undefined {
    return this.#users.get(name)?.value
  }

  /** Whether the user was deleted from the users file. It keeps its tokens and sessions, but cannot use them. */
  isLocked(name: string): boolean {
    return this.#isInFile.get(name) === false
  }

  /** The user, unless it {@link isLocked is locked}. */
  unlocked(name: string): User | undefined {
    return this.isLocked(name) ? undefined : this.get(name)
  }

  /** Whether clients without a user name are accepted: see {@link ANONYMOUS}. */
  get admitsAnonymous(): boolean {
    return this.unlocked(ANONYMOUS.name)?.secret === ANONYMOUS.secret
  }

  /** The names of the users that the users file had when it was last applied. */
  declared(): string[] {
    return [...this.#isInFile.keys()].filter((name) => this.#isInFile.get(name))
  }

  /** The file from which a cluster last took this user's password; for null, the users file that it last applied. */
  appliedFile(user: string | null): FileVersion | undefined {
    return this.#appliedFiles.get(user)
  }

  role(name: string): Role | undefined {
    return this.#roles.get(name)?.value
  }

  token(user: string, name: string): Token | undefined {
    return this.#tokens.get(keyOf(user, name))?.value
  }

  /** The token with this hash; it may have expired. */
  tokenBySecret(secret: string): Token | undefined {
    return this.#tokensBySecret.get(secret)
  }

  /** All users. Reads the state while it is iterated. */
  *values(): Generator<User> {
    for (const { value } of this.#users.values()) yield value
  }

  /** All roles. Reads the state while it is iterated. */
  *roles(): Generator<Role> {
    for (const { value } of this.#roles.values()) yield value
  }

  /** All tokens. Reads the state while it is iterated. */
  *tokens(): Generator<Token> {
    for (const { value } of this.#tokens.values()) yield value
  }

  /** The permissions of the user, including those of its roles. @param roleOf  the stored roles by default */
  permissionsOf(
    { roles, publish, subscribe, administer, deny = [] }: User,
    roleOf: (name: string) => Role | undefined = (name) => this.role(name),
  ): Permissions {
    const given = roles.flatMap((name) => roleOf(name) ?? [])
    return {
      publish: [...publish, ...given.flatMap((role) => role.publish)],
      subscribe: [...subscribe, ...given.flatMap((role) => role.subscribe)],
      administer: [...administer, ...given.flatMap((role) => role.administer)],
      deny: [...deny, ...given.flatMap((role) => role.deny ?? [])],
    }
  }

  /** Whether a filter of any user or role has this first level, literally or through `%u`. */
  namesFirstLevel(level: string): boolean {
    return this.#firstLevels.has(level) || this.#isLevelOfUser(level)
  }

  /**
   * Whether the topics with this first level belong to others, so that no client id stands for it: to a user who may
   * publish to them or administer them, to the user of that name, or to the broker. Readers do not own a level, because
   * the topics of a device are there to be read.
   */
  isFirstLevelTaken(level: string): boolean {
    return level === 'dead' || this.#ownedLevels.has(level) || this.#isLevelOfUser(level)
  }

  #isLevelOfUser(level: string): boolean {
    return this.#firstLevels.has('%u') && this.#users.has(level)
  }

  /** Whether there is a user with a password who may administer everything, and is not locked. */
  get hasAdministrator(): boolean {
    for (const user of this.values())
      if (hasPassword(user) && !this.isLocked(user.name) && this.permissionsOf(user).administer.includes('#'))
        return true
    return false
  }

  apply(record: UserRecord, offset: number): void {
    if (record.kind === 'user') this.#putUser(record.user, offset)
    else if (record.kind === 'role') this.#putRole(record.role, offset)
    else if (record.kind === 'token') this.#putToken(record.token, offset)
    else if (record.kind === 'appliedFile') this.#appliedFiles.set(record.user, record.file)
    else if (record.kind === 'usersFile') {
      for (const name of record.names) if (this.#users.has(name)) this.#isInFile.set(name, record.isInFile)
      this.#version++
    } else if (record.kind === 'removeRole') {
      if (this.#remove(this.#roles, record.name, offset)) this.#rolesVersion++
    } else if (record.kind === 'removeUser') {
      if (this.#remove(this.#users, record.name, offset)) this.#secretChangedAt.delete(record.name)
      this.#isInFile.delete(record.name)
      this.#appliedFiles.delete(record.name)
      this.#removeTokens(record.name, offset)
    }
  }

  #restoreUser(rows: StateRows, permissionsOf: (rows: StateRows) => Permissions): void {
    const name = rows.text()
    const [secret = null, oldSecret, untilMs] = rows.texts()
    const old = oldSecret === undefined ? {} : { old: { secret: oldSecret, untilMs: Number(untilMs) } }
    const roles = rows.texts()
    this.#put(this.#users, name, { name, secret, roles, ...permissionsOf(rows), ...old }, rows.number())
  }

  #restoreToken(rows: StateRows): void {
    const [user, name, [secret = null]] = [rows.text(), rows.text(), rows.texts()]
    const expiresAtMs = rows.numberOrNull()
    this.#putToken({ user, name, secret, expiresAtMs }, rows.number())
  }

  /** A copy of all users, roles and tokens, which can be changed independently. */
  copy(): Users {
    const copy = new Users()
    for (const [name, entry] of this.#users) copy.#users.set(name, entry)
    for (const [name, entry] of this.#roles) copy.#roles.set(name, entry)
    for (const [name, isInFile] of this.#isInFile) copy.#isInFile.set(name, isInFile)
    for (const [user, file] of this.#appliedFiles) copy.#appliedFiles.set(user, file)
    for (const [key, entry] of this.#tokens) copy.#tokens.set(key, entry)
    for (const [secret, token] of this.#tokensBySecret) copy.#tokensBySecret.set(secret, token)
    for (const [name, offset] of this.#secretChangedAt) copy.#secretChangedAt.set(name, offset)
    for (const [level, count] of this.#firstLevels) copy.#firstLevels.set(level, count)
    for (const [level, count] of this.#ownedLevels) copy.#ownedLevels.set(level, count)
    return copy
  }

  #putUser(user: User, offset: number): void {
    const known = this.get(user.name)
    if (!this.#put(this.#users, user.name, user, offset)) return
    // A new password revokes the user's tokens, because someone who knew the old one may have made them.
    if (known === undefined || known.secret === user.secret) return
    this.#secretChangedAt.set(user.name, offset)
    this.#removeTokens(user.name, offset)
  }

  /** Removes the tokens that a user had at this offset. */
  #removeTokens(of: string, offset: number): void {
    for (const { user, name } of this.tokens())
      if (user === of) this.#putToken({ user, name, secret: null, expiresAtMs: null }, offset)
  }

  #putRole(role: Role, offset: number): void {
    if (this.#put(this.#roles, role.name, role, offset)) this.#rolesVersion++
  }

  #putToken(token: Token, offset: number): void {
    if (offset < (this.#secretChangedAt.get(token.user) ?? 0)) return
    const key = keyOf(token.user, token.name)
    const known = this.#tokens.get(key)
    const isChanged =
      token.secret === null ? this.#remove(this.#tokens, key, offset) : this.#put(this.#tokens, key, token, offset)
    if (!isChanged) return
    if (known !== undefined) this.#tokensBySecret.delete(known.value.secret!)
    if (token.secret !== null) this.#tokensBySecret.set(token.secret, token)
  }

  /** @returns false if a newer value is known */
  #put<T extends object>(entries: Map<string, Entry<T>>, key: string, value: T, offset: number): boolean {
    const known = entries.get(key)
    if ((known?.changedAt ?? -1) >= offset) return false
    if (known !== undefined) this.#countFirstLevels(known.value, -1)
    this.#countFirstLevels(value, 1)
    entries.set(key, { value, changedAt: offset })
    this.#version++
    return true
  }

  #remove<T extends object>(entries: Map<string, Entry<T>>, key: string, offset: number): boolean {
    const known = entries.get(key)
    if (known === undefined || known.changedAt >= offset) return false
    this.#countFirstLevels(known.value, -1)
    entries.delete(key)
    this.#version++
    return true
  }

  /** @param by  1 for an added value, -1 for a removed one */
  #countFirstLevels(value: object | Permissions, by: 1 | -1): void {
    if (!('publish' in value)) return
    const owning = [...value.publish, ...value.administer]
    countFirstLevels(this.#ownedLevels, owning, by)
    countFirstLevels(this.#firstLevels, [...owning, ...value.subscribe], by)
  }
}

function countFirstLevels(counts: Map<string, number>, filters: readonly string[], by: 1 | -1): void {
  for (const filter of filters) {
    const [level] = filter.split('/', 1) as [string]
    const count = (counts.get(level) ?? 0) + by
    if (count === 0) counts.delete(level)
    else counts.set(level, count)
  }
}

function keyOf(user: string, name: string): string {
  return `${user}\0${name}`
}

function* rowsOf<T>(
  entries: ReadonlyMap<string, Entry<T>>,
  fieldsOf: (value: T) => unknown[],
  isWanted: (value: T) => boolean = () => true,
): Generator<unknown[]> {
  for (const { value, changedAt } of entries.values()) if (isWanted(value)) yield [...fieldsOf(value), changedAt]
}

function isLimited({ deny }: Permissions): boolean {
  return deny !== undefined
}

function isFree(holder: Permissions): boolean {
  return !isLimited(holder)
}

/** A user as a row, with the password hashes in a list. Older releases read only the first text of that list. */
function withListOfSecret({ name, secret, roles, publish, subscribe, administer, old, deny }: User): unknown[] {
  const secrets = secret === null ? [] : [secret, ...(old === undefined ? [] : [old.secret, String(old.untilMs)])]
  return [name, secrets, roles, publish, subscribe, administer, ...(deny === undefined ? [] : [deny])]
}

function tokenWithListOfSecret(token: Token): unknown[] {
  const [user, name, secret, expiresAtMs] = tokenFields(token)
  return [user, name, secret === null ? [] : [secret], expiresAtMs]
}

function permissionsIn(rows: StateRows): Permissions {
  return { publish: rows.texts(), subscribe: rows.texts(), administer: rows.texts() }
}

function limitedPermissionsIn(rows: StateRows): Permissions {
  return { ...permissionsIn(rows), deny: rows.texts() }
}
