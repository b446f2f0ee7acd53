import { oneOf, refuse, text } from '../field.js'
import { type Listing, NAME_LENGTH_MAX, PAGE_BY_NAME, page } from '../listing.js'
import type { Converted, Fields, NoInput, Operation } from '../operation.js'
import { type Access, readAccess } from '../parts/access-version.js'
import { type Amount, amount } from '../parts/amount.js'
import { PASSWORD_LENGTH_MIN, parsePassword } from '../parts/password.js'
import {
  accountName,
  PERMISSION_FIELDS,
  PERMISSIONS,
  type SomePermissions,
  type TopicPermissions,
} from '../parts/permissions.js'
import { type Planned, planned } from '../parts/planned.js'
import { boolean, count, list, literal, object, optional, string } from '../shape.js'
import { parseDuration } from '../units.js'

/** A user, without its password. */
export interface UserInfo extends TopicPermissions {
  readonly name: string
  /** `none`: the user `anonymous`, for clients that name no user. `oidc`: single sign-on. */
  readonly login: 'password' | 'generated' | 'certificate' | 'none' | 'oidc'
  /** Present if the user was deleted from the users file, and cannot log in. */
  readonly isLocked?: boolean
  readonly roles: readonly string[]
  /** Until when the previous password is still accepted, in milliseconds since 1970. */
  readonly oldPasswordUntil?: number
  /** The password that the broker made. It is shown only this once. */
  readonly password?: string
  /** Whether you may add, change and remove users; only in a list. */
  readonly mayChange?: boolean
  /** Whether the user may administer some topics, also by a role; only in a list. */
  readonly isManager?: boolean
}

const USER = object<UserInfo>({
  name: string(),
  login: literal(
    ['password', 'generated', 'certificate', 'none', 'oidc'],
    'none: the user `anonymous`, for clients that name no user. oidc: single sign-on.',
  ),
  isLocked: optional(boolean('Present if the user was deleted from `--users-file`, and cannot log in.')),
  roles: list(string()),
  ...PERMISSIONS,
  oldPasswordUntil: optional(
    count('Present while the previous password is still accepted: the time when that ends, ms since 1970.'),
  ),
  password: optional(string('The generated password; it is shown only this once.')),
  mayChange: optional(boolean('Whether you may add, change and remove users; only in a list.')),
  isManager: optional(
    boolean('Whether the user may administer some topics, directly or through a role; only in a list.'),
  ),
})

export const listUsers: Listing<NoInput, UserInfo> = {
  method: 'GET',
  path: '/v1/users',
  permission: 'user',
  summary: 'Users by name; users who are not administrators see only themselves.',
  input: PAGE_BY_NAME,
  answer: { description: 'A page of them.', shape: page(USER) },
}

/** What the caller may do with a topic. */
export interface OwnRights {
  readonly mayPublish: boolean
  readonly mayAdminister: boolean
  readonly mayMonitor: boolean
}

export const getOwnRights: Operation<{ readonly topic?: string | undefined }, OwnRights> = {
  method: 'GET',
  path: '/v1/users/rights',
  permission: 'user',
  summary: 'What you may do with a topic or a queue. The console hides the other actions.',
  input: {
    topic: text(NAME_LENGTH_MAX, 'The name of a topic or a queue. Without it, a permission for any one counts.'),
  },
  answer: {
    description: 'Your permissions, including those of your roles.',
    shape: object<OwnRights>({
      mayPublish: boolean('Whether you may publish, enqueue and edit payloads.'),
      mayAdminister: boolean('Whether you may administer it. For `#`: whether you are an administrator.'),
      mayMonitor: boolean('Whether you may monitor the broker.'),
    }),
  },
}

/** What can be set for a user. */
export interface UserSettings extends SomePermissions {
  readonly name: string
  /** `generated`: the broker makes a password, and shows it once. `certificate`: by a certificate with the name. */
  readonly login?: 'password' | 'generated' | 'certificate' | undefined
  /** At least 8 characters. */
  readonly password?: string | undefined
  readonly roles?: readonly string[] | undefined
}

const ROLES_MAX = 1000

const USER_FIELDS: Fields<UserSettings> = {
  name: accountName('Name of the user.'),
  login: oneOf(
    ['password', 'generated', 'certificate'],
    "How the user logs in: with a chosen password, a generated one that is shown once, or a certificate in the user's name.",
  ),
  password: {
    schema: {
      type: 'string',
      minLength: PASSWORD_LENGTH_MIN,
      description: 'The password; generated if omitted.',
    },
    parse: parsePassword,
  },
  roles: {
    schema: {
      type: 'array',
      items: { type: 'string' },
      description: 'Names of roles, whose permissions the user has too.',
    },
    parse: (value, name) =>
      Array.isArray(value) && value.length <= ROLES_MAX && value.every((each) => typeof each === 'string')
        ? value
        : refuse(`${name} is not a list of at most ${ROLES_MAX} names`),
  },
  ...PERMISSION_FIELDS,
}

/** A user to add. Without `login` and `password` the broker makes a password. */
export interface NewUser extends UserSettings {
  /** In place of a password: its hash from a password file of Mosquitto. */
  readonly mosquittoHash?: string | undefined
  /** For the first user: whether clients without a user may still connect. */
  readonly keepAnonymous?: boolean | undefined
}

export const addUser: Operation<NewUser, UserInfo> = {
  method: 'POST',
  path: '/v1/users',
  permission: 'users',
  summary:
    "Adds a user. The first one must be an administrator, and is added from the leader's machine. From then on every client must log in.",
  input: {
    ...USER_FIELDS,
    mosquittoHash: text(
      1024,
      'Instead of a password: its hash from a password file of Mosquitto, such as `$7$101$<salt>$<hash>`.',
    ),
    keepAnonymous: oneOf(
      [true, false],
      'Also adds the user `anonymous`, so that clients can still connect without logging in.',
      false,
    ),
  },
  example: '{"name": ...}',
  answer: { description: 'The user, with the password if it was generated.', shape: USER },
  problems: [409, 507],
}

/** A change of a user. What it leaves out stays as it is. */
export interface UserUpdate extends UserSettings {
  /** How long the previous password is still accepted: milliseconds, or a duration such as `'24h'`. */
  readonly keepOldFor?: Amount | undefined
  /** The user as you have read it. The change is refused if its permissions or roles have changed since. */
  readonly ifUnchanged?: Access | null | undefined
}

export const changeUser: Planned<UserUpdate, UserInfo, Converted<UserUpdate, 'keepOldFor'>> = planned<
  UserUpdate,
  UserInfo,
  Converted<UserUpdate, 'keepOldFor'>
>({
  method: 'PUT',
  path: '/v1/users',
  permission: 'login',
  summary:
    "Changes the given fields of a user. Users may change their own passwords. Clients that used the old one are disconnected, and the user's tokens are revoked.",
  input: {
    ...USER_FIELDS,
    keepOldFor: amount(
      1,
      parseDuration,
      "a duration such as '24h', or milliseconds",
      'Time for which the previous password is still accepted after a change.',
    ),
    ifUnchanged: readAccess(
      'The user as you have read it. The change is refused if its permissions or roles have changed since.',
    ),
  },
  example: '{"name": ...}',
  answer: { description: 'The user, with the password if it was generated.', shape: USER },
  problems: [404, 409, 507],
})

export const deleteUser: Planned<{ readonly name: string }, UserInfo> = planned<{ readonly name: string }, UserInfo>({
  method: 'DELETE',
  path: '/v1/users',
  permission: 'users',
  summary: 'Removes a user with its tokens and sessions. Its clients are disconnected.',
  input: { name: accountName('The name.') },
  answer: { description: 'The user as it was.', shape: USER },
  problems: [404, 507],
})

/** A client that is connected without a user. */
export interface AnonymousClient {
  readonly clientId: string
  /** Its address. */
  readonly remote: string
}

export const listAnonymousClients: Listing<NoInput, AnonymousClient> = {
  method: 'GET',
  path: '/v1/users/anonymous',
  permission: 'administer',
  summary:
    "Connected anonymous native and MQTT clients, by address. Anonymous HTTP requests appear in the broker's log.",
  input: PAGE_BY_NAME,
  answer: {
    description: 'A page of them.',
    shape: page(object<AnonymousClient>({ clientId: string(), remote: string('Remote address.') })),
  },
}
