import type { Permissions } from '@gomq/engine'
import { CREDENTIAL_BYTES_MAX, utf8Bytes } from '@gomq/protocol'
import {
  type Field,
  oneOf,
  type Parsed,
  type RequiredField,
  refuse,
  required,
  text,
  topicFilters,
} from '../fields/field.js'
import { amount, durationMs } from './policy-request.js'

/** Longest name that a request may contain. The engine does the other checks of a name. */
const NAME_LENGTH_MAX = 1024
const FILTERS_MAX = 1000
const PASSWORD_LENGTH_MIN = 8

const permission = (description: string): Field<string[]> =>
  topicFilters(FILTERS_MAX, `${description} \`%u\` stands for the user's name and \`%c\` for the client id.`)

const PERMISSIONS: {
  readonly publish: Field<string[]>
  readonly subscribe: Field<string[]>
  readonly administer: Field<string[]>
  readonly deny: Field<string[]>
} = {
  publish: permission('Topic filters that may be published to.'),
  subscribe: permission('Topic filters that may be read.'),
  administer: permission('Topic filters whose policies and topics may be changed; `#` makes an administrator.'),
  deny: topicFilters(
    FILTERS_MAX,
    "Topic filters that may be neither published to nor read, whatever else allows it. `%u` stands for the user's name.",
  ),
}

const password: Field<string> = {
  schema: {
    type: 'string',
    minLength: PASSWORD_LENGTH_MIN,
    description: 'The password. Left out: the broker makes one.',
  },
  parse: (value) => {
    if (typeof value !== 'string' || value.includes('\0')) return refuse('password is not text without NUL')
    if (value.length < PASSWORD_LENGTH_MIN || utf8Bytes(value) > CREDENTIAL_BYTES_MAX)
      return refuse(
        `password must have at least ${PASSWORD_LENGTH_MIN} characters and at most ${CREDENTIAL_BYTES_MAX} bytes`,
      )
    // White space around a password in a file is ignored, so such a password could not be read from a file.
    if (value.trim() !== value) return refuse('password begins or ends with a space; leave it out')
    return value
  },
}

/** A name in a request. */
export const nameField = (description: string): RequiredField<string> => required(text(NAME_LENGTH_MAX, description))

const names: Field<string[]> = {
  schema: {
    type: 'array',
    items: { type: 'string' },
    description: 'Names of roles, whose permissions the user has too.',
  },
  parse: (value, name) =>
    Array.isArray(value) && value.length <= FILTERS_MAX && value.every((each) => typeof each === 'string')
      ? (value as string[])
      : refuse(`${name} is not a list of at most ${FILTERS_MAX} names`),
}

/** The fields of a user in a JSON body. */
export const USER_FIELDS: {
  readonly name: RequiredField<string>
  readonly login: Field<'password' | 'generated' | 'certificate'>
  readonly password: Field<string>
  readonly roles: Field<string[]>
} & typeof PERMISSIONS = {
  name: nameField('Name of the user.'),
  login: oneOf(
    ['password', 'generated', 'certificate'],
    'How the user logs in: by a password of its own, by one that the broker makes and shows only once, or by a certificate with the name.',
  ),
  password,
  roles: names,
  ...PERMISSIONS,
}

/** The fields of a new user in a JSON body. */
export const NEW_USER_FIELDS: typeof USER_FIELDS & {
  readonly mosquittoHash: Field<string>
  readonly keepAnonymous: Field<boolean>
} = {
  ...USER_FIELDS,
  mosquittoHash: text(
    1024,
    'In place of a password: its hash from a password file of Mosquitto, such as `$7$101$<salt>$<hash>`.',
  ),
  keepAnonymous: oneOf(
    [true, false],
    'Whether clients without a user may still connect. They may until the user `anonymous` is removed, which is added with this one.',
    false,
  ),
}

/** The fields of a change of a user in a JSON body. */
export const USER_CHANGE_FIELDS: typeof USER_FIELDS & { readonly keepOldFor: Field<number | null> } = {
  ...USER_FIELDS,
  keepOldFor: amount(
    1,
    durationMs,
    "a duration such as '24h', or milliseconds",
    'Time for which the previous password is still accepted after a change.',
  ),
}

/** The fields of a role in a JSON body. */
export const ROLE_FIELDS: { readonly name: RequiredField<string> } & typeof PERMISSIONS = {
  name: nameField('Name of the role.'),
  ...PERMISSIONS,
}

/** The fields of a token in a JSON body. */
export const TOKEN_FIELDS: {
  readonly name: RequiredField<string>
  readonly user: Field<string>
  readonly lifetimeMs: Field<number | null>
} = {
  name: nameField('What the token is for; it is revoked by this name.'),
  user: { ...text(NAME_LENGTH_MAX, 'The user whose rights the token has; by default the user that makes it.') },
  lifetimeMs: amount(1, durationMs, "a duration such as '90d', or milliseconds", 'Time after which the token expires.'),
}

/** The permissions that were given in the request. */
export function permissionsIn(given: Parsed<typeof PERMISSIONS>): Partial<Permissions> {
  const { publish, subscribe, administer, deny } = given
  return {
    ...(publish && { publish }),
    ...(subscribe && { subscribe }),
    ...(administer && { administer }),
    ...(deny && { deny }),
  }
}
