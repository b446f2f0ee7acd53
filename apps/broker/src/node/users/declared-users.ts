import type { FileVersion, User, UserChange } from '@gomq/engine'
import { isOidcSecret } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'
import type { BrokerLog } from '../../broker-log.js'
import type { Authentication } from '../../clients/authentication.js'
import { isPassword } from './secrets.js'
import { administratorsIn, type DeclaredUser, readUsersFile, type UsersFile, type UsersFileCopy } from './users-file.js'

/** Interval between checks whether this broker of a cluster has started to lead, and must apply the file. */
const CHECK_INTERVAL_MS = 250

const NAMES_PER_RECORD = 1_000

const LOCKED = 'users who were deleted from --users-file are locked'
const UNLOCKED = 'users who are back in --users-file are unlocked'

/** Options and dependencies of declared users. */
export interface DeclaredUsersOptions {
  readonly file: string
  /** Whether the broker is in no cluster, so that the file has no other copies. */
  readonly isAlone: boolean
  readonly broker: Broker
  readonly authentication: Authentication
  readonly log: BrokerLog
}

/**
 * Users and roles that a file declares. A broker creates or changes them as the file says when it begins to lead, and
 * when it reads the file again as the leader. The log notes which users the file has. A user who is deleted from it is
 * locked until the file has it again. Other users, and all roles, stay as they are.
 *
 * In a cluster the copy that was written last wins, so that a failover does not bring back access. The log notes the
 * version of the users file, and of the file behind each password. A leader does not apply an older copy.
 */
export class DeclaredUsers {
  readonly #options: DeclaredUsersOptions
  #declaration: UsersFileCopy
  /** The epoch in which the file was last applied. */
  #saidIn: number | undefined
  #isSaying = false
  /** The last epoch for which the timer has read the file. */
  #readIn: number | undefined
  #isReading = false
  readonly #timer: NodeJS.Timeout

  private constructor(options: DeclaredUsersOptions, declaration: UsersFileCopy) {
    this.#options = options
    this.#declaration = declaration
    this.#timer = setInterval(() => void this.#check().catch((error) => this.#report(error)), CHECK_INTERVAL_MS).unref()
  }

  /**
   * Reads the file, and applies it if this broker leads.
   * @throws GomqError CONFIG_INVALID  the file cannot be parsed, and nothing is applied; or one change is refused, and
   *   the changes before it stay
   */
  static async start(options: DeclaredUsersOptions): Promise<DeclaredUsers> {
    const declared = new DeclaredUsers(options, await readUsersFile(options.file))
    try {
      await declared.#say()
    } catch (error) {
      declared.close()
      throw new GomqError('CONFIG_INVALID', `--users-file ${options.file}: ${(error as Error).message}`, {
        cause: error,
      })
    }
    return declared
  }

  /** Whether the file declares users. Then there will be an administrator as soon as a broker leads. */
  get hasUsers(): boolean {
    return this.#declaration.users.length > 0
  }

  /** Whether the file declares this user, who may not have been created yet. */
  has(name: string): boolean {
    return this.#declaration.users.some((user) => user.name === name)
  }

  /** Whether the file declares this role, which may not have been created yet. */
  hasRole(name: string): boolean {
    return this.#declaration.roles.some((role) => role.name === name)
  }

  /** Reads and applies the file again. Errors are logged. If the file cannot be parsed, nothing changes. */
  async renew(): Promise<void> {
    try {
      this.#declaration = await readUsersFile(this.#options.file)
    } catch (error) {
      return this.#report(error as Error, 'nothing was changed')
    }
    this.#saidIn = undefined
    await this.#say().catch((error) => this.#report(error))
  }

  close(): void {
    clearInterval(this.#timer)
  }

  /** A new leader reads the file again, because it may have changed since the last reload. */
  async #check(): Promise<void> {
    const { broker, file } = this.#options
    const { epoch } = broker.cluster
    if (this.#isReading || broker.state !== 'serving' || this.#saidIn === epoch) return
    if (this.#readIn !== epoch) {
      const before = this.#declaration
      this.#readIn = epoch
      this.#isReading = true
      const read = await readUsersFile(file).catch((error) => this.#report(error, 'it is applied as it was last read'))
      this.#isReading = false
      if (read && this.#declaration === before) this.#declaration = read
    }
    await this.#say()
  }

  /** Logs why the file could not be applied. Retriable errors are not logged, because the broker tries again. */
  #report(error: Error, effect = 'changes before the error stay, and the rest were not made'): void {
    if (error instanceof GomqError && error.retriable) return
    this.#options.log.warn({ reason: error.message }, `the users in --users-file cannot be applied; ${effect}`)
  }

  async #say(): Promise<void> {
    const { broker } = this.#options
    const { epoch } = broker.cluster
    if (this.#isSaying || broker.state !== 'serving' || this.#saidIn === epoch) return
    this.#saidIn = undefined
    this.#isSaying = true
    const declaration = this.#declaration
    try {
      if (await this.#adopt(declaration.version)) await this.#apply(this.#withoutOidcUsers(declaration))
      this.#saidIn = epoch
    } catch (error) {
      // No other retry in this epoch: it would fail in the same way, and hashing passwords is slow.
      if (!(error instanceof GomqError && error.retriable)) this.#saidIn = epoch
      throw error
    } finally {
      this.#isSaying = false
      // The file was read again meanwhile. The timer applies the new content.
      if (this.#declaration !== declaration) this.#saidIn = undefined
    }
  }

  /**
   * Notes the file's version before anything is changed, so that an older copy cannot undo a half-applied file either.
   * @returns false if the cluster has applied a newer file
   */
  async #adopt(file: FileVersion): Promise<boolean> {
    const { broker, isAlone, log } = this.#options
    const applied = broker.users!.appliedFile(null)
    if (isAlone || applied?.id === file.id) return true
    if (applied !== undefined && file.changedMs < applied.changedMs) {
      log.warn(
        timesOf(file, applied),
        '--users-file is not applied, because it is older than the one that the cluster has applied; give this broker the current file, or touch this one, and reload it',
      )
      return false
    }
    await this.#change({ kind: 'appliedFile', user: null, file })
    return true
  }

  async #apply(file: UsersFile): Promise<void> {
    const { broker, log } = this.#options
    const known = broker.users!
    const names = new Set(file.users.map(({ name }) => name))
    // Locking comes first, so that no mistake in the file prevents it. Unlocking waits for the new passwords.
    const deleted = known.declared().filter((name) => !names.has(name))
    await this.#note(deleted, false)
    let count = 0
    for await (const change of this.#changes(file)) {
      await this.#change(change).catch((cause: GomqError) => {
        throw new GomqError(cause.code, `${nameOf(change)}: ${cause.message}`, { cause })
      })
      count++
    }
    await this.#note([...names.difference(new Set(known.declared()))], true)
    const otherUsers = known.count - file.users.length
    const outcome =
      otherUsers === 0
        ? 'users and roles are as --users-file says'
        : '--users-file is applied, and other users exist too'
    if (count > 0) log.info({ changes: count, otherUsers }, outcome)
  }

  /** A name that a sign-in has taken must not prevent a start: only a running broker can remove its user. */
  #withoutOidcUsers({ roles, users }: UsersFile): UsersFile {
    const { broker, log } = this.#options
    const isTaken = ({ name }: DeclaredUser) => isOidcSecret(broker.users!.get(name)?.secret)
    const taken = users.filter(isTaken).map(({ name }) => name)
    if (taken.length > 0)
      log.warn(
        { users: taken },
        "--users-file names users of single sign-on, and these entries are skipped; choose other names, or run 'gomqctl users remove' and reload the file",
      )
    return { roles, users: users.filter((user) => !isTaken(user)) }
  }

  /** Notes whether the file has these users, and logs those whom this locks or unlocks. */
  async #note(all: readonly string[], isInFile: boolean): Promise<void> {
    const { broker, log } = this.#options
    for (let at = 0; at < all.length; at += NAMES_PER_RECORD) {
      const names = all.slice(at, at + NAMES_PER_RECORD)
      const users = names.filter((name) => broker.users!.isLocked(name) === isInFile)
      await this.#change({ kind: 'usersFile', names, isInFile })
      if (users.length > 0) log.info({ count: users.length, users }, isInFile ? UNLOCKED : LOCKED)
    }
  }

  async #change(change: UserChange): Promise<void> {
    await this.#options.broker.command(({ users }, nowMs) => users.change(change, nowMs))
  }

  /** Whether the user's password is from a newer copy of its file than this broker has. */
  #hasNewerPassword({ name, passwordFile }: DeclaredUser): boolean {
    const { broker, isAlone, log } = this.#options
    const applied = broker.users!.appliedFile(name)
    if (isAlone || passwordFile === undefined || applied?.id !== passwordFile.id) return false
    if (passwordFile.changedMs >= applied.changedMs) return false
    log.warn(
      { user: name, ...timesOf(passwordFile, applied) },
      'a password file is not applied, because it is older than the one that the cluster has applied; give this broker the current file, or touch this one, and reload it',
    )
    return true
  }

  /**
   * Yields the changes that make the broker match the file. Roles are first, because they need no hashing.
   * Administrators are next, because the first user must be an administrator.
   */
  async *#changes({ roles, users }: UsersFile): AsyncGenerator<DeclaredChange> {
    const { broker, authentication, isAlone } = this.#options
    const known = broker.users!
    for (const role of roles) if (!isSame(known.role(role.name), role)) yield { kind: 'putRole', role }
    for (const user of new Set([...administratorsIn({ roles, users }), ...users])) {
      const { password, passwordFile: file, ...fields } = user
      const before = known.get(user.name)
      const isKept =
        before !== undefined &&
        (password === undefined ||
          (password === null ? before.secret === null : await isPassword(password, before.secret ?? '')) ||
          this.#hasNewerPassword(user))
      if (!isKept && password === undefined)
        throw new GomqError(
          'CONFIG_INVALID',
          `the user ${JSON.stringify(user.name)} is new, and needs a "passwordFile" or "login": "certificate"`,
        )
      const secret = isKept ? before.secret : password == null ? null : await authentication.secretOf(password)
      const wanted: User = { ...fields, secret }
      const passwordFile = isKept || isAlone ? undefined : file
      if (before === undefined) yield { kind: 'addUser', user: wanted, isInFile: true, passwordFile }
      else if (!isSame(before, wanted)) yield { kind: 'changeUser', name: user.name, fields: wanted, passwordFile }
      // A command may have set the password before its file got it. An older copy must not undo that either.
      if (!isAlone && file !== undefined && file.changedMs > (known.appliedFile(user.name)?.changedMs ?? 0))
        await this.#change({ kind: 'appliedFile', user: user.name, file })
    }
  }
}

type DeclaredChange = Extract<UserChange, { readonly kind: 'putRole' | 'addUser' | 'changeUser' }>

function nameOf(change: DeclaredChange): string {
  if (change.kind === 'putRole') return `the role ${JSON.stringify(change.role.name)}`
  return `the user ${JSON.stringify(change.kind === 'addUser' ? change.user.name : change.name)}`
}

function timesOf(own: FileVersion, applied: FileVersion): { changedAt: string; appliedChangedAt: string } {
  return {
    changedAt: new Date(own.changedMs).toISOString(),
    appliedChangedAt: new Date(applied.changedMs).toISOString(),
  }
}

/** Whether nothing has to change. An empty list and a missing one are the same. */
function isSame<T extends object>(known: T | undefined, wanted: T): boolean {
  const textOf = (value: unknown) => JSON.stringify(value ?? [])
  const keys = Object.keys(wanted) as (keyof T)[]
  return known !== undefined && keys.every((key) => textOf(known[key]) === textOf(wanted[key]))
}
