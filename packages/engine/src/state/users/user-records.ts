import type { RecordFormats } from '../feature.js'
import type { FileVersion, Role, Token, User } from './user.js'

/**
 * Control records of users, roles and tokens. Each record is complete, and replaces the earlier one with the same name.
 */
export type UserRecord =
  /** If the password hash has changed, the user's tokens are revoked. */
  | { readonly kind: 'user'; readonly user: User }
  /** Also removes the user's tokens. */
  | { readonly kind: 'removeUser'; readonly name: string }
  | { readonly kind: 'role'; readonly role: Role }
  | { readonly kind: 'removeRole'; readonly name: string }
  | { readonly kind: 'token'; readonly token: Token }
  /** These users are in the users file, or were deleted from it and are locked. Older versions skip it. */
  | { readonly kind: 'usersFile'; readonly names: readonly string[]; readonly isInFile: boolean }
  /** A cluster has applied this users file, or this file with a user's password. Older versions skip it. */
  | { readonly kind: 'appliedFile'; readonly user: string | null; readonly file: FileVersion }

/** The on-disk format of each {@link UserRecord}. */
export const USER_RECORDS: RecordFormats<UserRecord> = {
  user: {
    type: 20,
    toBody: ({ user }) => userFields(user),
    fromBody: ([name, secret, roles, publish, subscribe, administer, oldSecret, untilMs, ...more]) => {
      const old = (oldSecret ?? null) === null ? {} : { old: { secret: oldSecret, untilMs } }
      const [deny] = more as readonly (readonly string[])[]
      const denied = deny === undefined ? {} : { deny }
      return { kind: 'user', user: { name, secret, roles, publish, subscribe, administer, ...denied, ...old } }
    },
  },
  removeUser: {
    type: 21,
    toBody: ({ name }) => [name],
    fromBody: ([name]) => ({ kind: 'removeUser', name }),
  },
  role: {
    type: 22,
    toBody: ({ role }) => roleFields(role),
    fromBody: ([name, publish, subscribe, administer, deny]) => ({
      kind: 'role',
      role: { name, publish, subscribe, administer, ...(deny === undefined ? {} : { deny }) },
    }),
  },
  removeRole: {
    type: 23,
    toBody: ({ name }) => [name],
    fromBody: ([name]) => ({ kind: 'removeRole', name }),
  },
  usersFile: {
    type: 133,
    toBody: ({ names, isInFile }) => [names, isInFile],
    fromBody: ([names, isInFile]) => ({ kind: 'usersFile', names, isInFile }),
  },
  appliedFile: {
    type: 134,
    toBody: ({ user, file }) => [user, file.id, file.changedMs],
    fromBody: ([user, id, changedMs]) => ({ kind: 'appliedFile', user, file: { id, changedMs } }),
  },
  token: {
    type: 24,
    toBody: ({ token }) => tokenFields(token),
    fromBody: ([user, name, secret, expiresAtMs]) => ({ kind: 'token', token: { user, name, secret, expiresAtMs } }),
  },
}

/** The kinds of all records about users. */
export const USER_RECORD_KINDS = Object.keys(USER_RECORDS) as readonly UserRecord['kind'][]

function userFields({ name, secret, roles, publish, subscribe, administer, old, deny }: User): unknown[] {
  const fields = [name, secret, roles, publish, subscribe, administer]
  if (deny !== undefined) return [...fields, old?.secret ?? null, old?.untilMs ?? null, deny]
  return old === undefined ? fields : [...fields, old.secret, old.untilMs]
}

/** A role as a row. */
export function roleFields({ name, publish, subscribe, administer, deny }: Role): unknown[] {
  return [name, publish, subscribe, administer, ...(deny === undefined ? [] : [deny])]
}

/** A token as a row. */
export function tokenFields({ user, name, secret, expiresAtMs }: Token): unknown[] {
  return [user, name, secret, expiresAtMs]
}
