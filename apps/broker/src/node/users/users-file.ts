import { hash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { OPERATIONS, oneOf, parseFields, permissionsIn, refuse, text } from '@gomq/api'
import type { FileVersion, Role, User } from '@gomq/engine'
import { decodeFileText, GomqError, parseJsonFile } from '@gomq/protocol'
import { lastChangeMs } from './last-change.js'
import { passwordIn } from './password-file.js'

const { ifExists: _, ...ROLE_FIELDS } = OPERATIONS.setRole.input

const USER_ENTRY = {
  ...ROLE_FIELDS,
  roles: OPERATIONS.addUser.input.roles,
  passwordFile: text(
    4096,
    'File with the password. A relative path starts at the directory of the file that declares the user.',
  ),
  login: oneOf(['certificate'], 'The user logs in with a certificate that has the name, instead of a password.'),
}

const NO_PERMISSIONS = { publish: [], subscribe: [], administer: [], deny: [] }

/** A user in the file. */
export interface DeclaredUser extends Omit<User, 'secret'> {
  /** Null: the user logs in with a certificate. Undefined: the file does not set the password. */
  readonly password: string | null | undefined
  /** Set if the password is from a file. */
  readonly passwordFile: FileVersion | undefined
}

/** The content of a file of users. */
export interface UsersFile {
  readonly roles: readonly Role[]
  readonly users: readonly DeclaredUser[]
}

/** A file of users as one broker has read it. */
export interface UsersFileCopy extends UsersFile {
  readonly version: FileVersion
}

/**
 * Reads the file of `--users-file`.
 * @throws GomqError CONFIG_INVALID  names the user or role that cannot be used
 */
export async function readUsersFile(file: string): Promise<UsersFileCopy> {
  try {
    const [bytes, changedMs] = await readDated(file, (path) => readFile(path))
    const content = parseJsonFile(decodeFileText(bytes))
    if (!isObject(content)) return refuse('holds no object; write { "roles": [], "users": [] }')
    const unknown = Object.keys(content).find((key) => key !== 'roles' && key !== 'users')
    if (unknown !== undefined) return refuse(`holds ${JSON.stringify(unknown)}; it may hold "roles" and "users"`)
    return {
      version: { id: hash('sha256', bytes, 'base64url'), changedMs },
      roles: await entriesOf(content, 'role', (entry) => {
        const fields = parseFields(ROLE_FIELDS, entry, 'field')
        return { ...NO_PERMISSIONS, ...permissionsIn(fields), name: fields.name }
      }),
      users: await entriesOf(content, 'user', (entry) => declaredUser(entry, dirname(file))),
    }
  } catch (cause) {
    const { message } = cause as Error
    const reason =
      cause instanceof GomqError ? message : `cannot be read (${message}); name one that the broker may read`
    throw new GomqError('CONFIG_INVALID', `--users-file ${file} ${reason}`, { cause })
  }
}

/** The users who may administer everything, by themselves or through a role of the file. */
export function administratorsIn({ roles, users }: UsersFile): DeclaredUser[] {
  return users.filter((user) =>
    [user, ...roles.filter(({ name }) => user.roles.includes(name))].some(({ administer }) => administer.includes('#')),
  )
}

/**
 * Parses the roles or users in the file.
 * @throws GomqError  names the entry that cannot be used
 */
async function entriesOf<T extends { readonly name: string }>(
  content: Readonly<Record<string, unknown>>,
  what: 'role' | 'user',
  parse: (entry: Readonly<Record<string, unknown>>) => T | Promise<T>,
): Promise<readonly T[]> {
  const entries = content[`${what}s`] ?? []
  if (!Array.isArray(entries) || !entries.every(isObject))
    return refuse(`has no list in "${what}s"; write "${what}s": [{ "name": "..." }]`)
  const parsed = new Map<string, T>()
  for (const [i, entry] of entries.entries()) {
    const { name } = entry
    const which = typeof name === 'string' ? `the ${what} ${JSON.stringify(name)}` : `${what} ${i + 1}`
    try {
      const one = await parse(entry)
      if (parsed.has(one.name)) refuse('it is declared twice; merge the two entries')
      parsed.set(one.name, one)
    } catch (cause) {
      refuse(`cannot be used: ${which}: ${(cause as Error).message}`)
    }
  }
  return [...parsed.values()]
}

/** Whether a value of JSON is an object, and not a list. */
export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

async function declaredUser(entry: Readonly<Record<string, unknown>>, directory: string): Promise<DeclaredUser> {
  const { name, roles = [], passwordFile, login, ...fields } = parseFields(USER_ENTRY, entry, 'field')
  if (passwordFile !== undefined && login !== undefined) refuse('it has a passwordFile and a login; use one of the two')
  const user = { ...NO_PERMISSIONS, ...permissionsIn(fields), name, roles }
  if (passwordFile === undefined) return { ...user, password: login === undefined ? undefined : null, passwordFile }
  const [password, changedMs] = await readDated(resolve(directory, passwordFile), passwordIn)
  return { ...user, password, passwordFile: { id: passwordFile, changedMs } }
}

/** Reads a file, with the time of its last change. The time comes first, so old content never gets a later one. */
async function readDated<T>(
  file: string,
  read: (file: string) => Promise<T>,
): Promise<[content: T, changedMs: number]> {
  // `read` reports a file that is missing.
  const changedMs = await lastChangeMs(file).catch(() => 0)
  return [await read(file), changedMs]
}
