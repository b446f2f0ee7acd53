import { askBroker, queryOf } from '../connecting/broker-http.js'
import type { ListEntry } from '../connecting/broker-lists.js'
import { readPassword } from '../connecting/connection-options.js'
import { askPassword } from '../connecting/password-prompt.js'
import { usageError } from '../output/exit.js'
import { printable } from '../output/format.js'
import { Notes } from '../output/notes.js'
import { print } from '../output/output.js'
import type { GlobalOptions } from '../program/options.js'

/**
 * Topic filters that a user or a role may use. A field that is not given keeps its value, or is empty for a new user or
 * role. False clears the field.
 */
export interface Grants {
  readonly publish?: readonly string[] | false
  readonly subscribe?: readonly string[] | false
  readonly administer?: readonly string[] | false
  readonly deny?: readonly string[] | false
  /** Roles, for users only. */
  readonly role?: readonly string[] | false
}

/** How a user logs in. Without any option, gomqctl prompts for a password. */
export interface LoginOptions {
  readonly newPasswordFile?: string
  readonly generate?: boolean
  readonly certificate?: boolean
}

/** Options for a new user. */
export interface AddOptions extends Grants, LoginOptions {
  readonly admin?: boolean
  /** Whether clients without a user name may still connect as before. */
  readonly keepAnonymous?: boolean
}

/** A command on users, roles and tokens. */
export type UserRequest =
  | {
      readonly action: 'add'
      readonly name: string
      readonly options: AddOptions
    }
  | {
      readonly action: 'set'
      readonly name: string
      readonly options: Grants & { readonly admin?: boolean }
    }
  | {
      readonly action: 'passwd'
      readonly name: string
      /** `keepOld`: milliseconds for which the old password is still accepted. */
      readonly options: LoginOptions & { readonly keepOld?: number }
    }
  | { readonly action: 'remove'; readonly name: string }
  | { readonly action: 'setRole'; readonly name: string; readonly options: Grants }
  | { readonly action: 'removeRole'; readonly name: string }
  | {
      readonly action: 'addToken'
      readonly name: string
      /** `expires`: milliseconds from now. */
      readonly options: { readonly user?: string; readonly expires?: number }
    }
  | { readonly action: 'revokeToken'; readonly name: string; readonly user: string | undefined }

/**
 * Changes users, roles and tokens through the broker's HTTP API. A password or token that the broker generates is
 * printed on standard output.
 */
export async function users(request: UserRequest, globals: GlobalOptions): Promise<void> {
  const notes = new Notes(process.stderr, globals.quiet)
  const { name } = request
  const answer = await ask(request, globals)
  const made = answer['password'] ?? answer['token']
  notes.report(printable(doneText(request, answer)))
  if (request.action === 'add' && globals.username === undefined)
    notes.hint(
      request.options.keepAnonymous === true
        ? "clients without a user can connect until you remove the user anonymous; 'gomqctl users anonymous' lists them"
        : `from now on every client must log in: gomqctl --username ${printable(name)} ...`,
    )
  if (made === undefined && !globals.json) return
  await print(`${globals.json ? JSON.stringify(answer) : String(made)}\n`)
}

async function ask(request: UserRequest, globals: GlobalOptions): Promise<ListEntry> {
  const { name } = request
  const send = async (method: 'POST' | 'PUT', path: string, body: object) =>
    (await askBroker(globals, path, { method, body: { name, ...body } })) as ListEntry
  const remove = async (path: string, user?: string) =>
    (await askBroker(globals, `${path}?${queryOf({ name, user })}`, { method: 'DELETE' })) as ListEntry
  switch (request.action) {
    case 'add':
      return send('POST', '/v1/users', {
        ...grantsOf(request.options),
        ...(await loginOf(name, request.options)),
        ...(request.options.keepAnonymous && { keepAnonymous: true }),
      })
    case 'set':
      return send('PUT', '/v1/users', grantsOf(request.options))
    case 'passwd':
      return send('PUT', '/v1/users', {
        ...(await loginOf(name, request.options)),
        ...(request.options.keepOld && { keepOldFor: request.options.keepOld }),
      })
    case 'remove':
      return remove('/v1/users')
    case 'setRole':
      return send('PUT', '/v1/roles', grantsOf(request.options))
    case 'removeRole':
      return remove('/v1/roles')
    case 'addToken': {
      const { user, expires } = request.options
      return send('POST', '/v1/tokens', {
        ...(user !== undefined && { user }),
        ...(expires && { lifetimeMs: expires }),
      })
    }
    case 'revokeToken':
      return remove('/v1/tokens', request.user)
  }
}

/** The permissions as the body of the HTTP request. */
export function grantsOf(options: Grants & { readonly admin?: boolean }): Record<string, readonly string[]> {
  const all = options.admin === true ? ['#'] : undefined
  const { publish = all, subscribe = all, administer = all, deny, role } = options
  const given = Object.entries({ publish, subscribe, administer, deny, roles: role })
  return Object.fromEntries(given.flatMap(([name, value]) => (value === undefined ? [] : [[name, value || []]])))
}

async function loginOf(name: string, options: LoginOptions): Promise<Record<string, string>> {
  const { newPasswordFile, generate = false, certificate = false } = options
  if ([newPasswordFile !== undefined, generate, certificate].filter(Boolean).length > 1)
    throw usageError('use one of --new-password-file, --generate and --certificate')
  if (generate) return { login: 'generated' }
  if (certificate) return { login: 'certificate' }
  return { password: newPasswordFile === undefined ? await askPassword(name) : readPassword(newPasswordFile) }
}

function doneText({ action, name }: UserRequest, answer: ListEntry): string {
  switch (action) {
    case 'add':
      return `the user ${name} is added`
    case 'set':
      return `the permissions of ${name} are changed`
    case 'passwd':
      return `the password of ${name} is changed`
    case 'remove':
      return `the user ${name} is removed`
    case 'setRole':
      return `the role ${name} is set`
    case 'removeRole':
      return `the role ${name} is removed`
    case 'addToken':
      return `the token ${name} is made; any program that has it can act as ${String(answer['user'])}, and it is shown only this once`
    case 'revokeToken':
      return `the token ${name} is revoked`
  }
}
