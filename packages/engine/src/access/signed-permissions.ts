import { commonFilter } from '@gomq/protocol'
import { type SignedUser, signedUserOf } from '../state/users/signed-user.js'
import type { Permissions, Role } from '../state/users/user.js'
import type { Users } from '../state/users/users.js'

/** Why the user of a token cannot log in, or stay, if its role is gone. */
export const ROLE_REMOVED = 'the role of the token was removed; add it again with gomqctl roles set'

const NAME_TAKEN =
  'the claim sub of the token is the name of a stored user; sign another sub, or give the key a "namespace"'

/** The role of a token's user. It has none while its subject is a stored user's name, because both fill `%u`. */
export function signedRoleOf(users: Users, { role, subject }: SignedUser): Role | undefined {
  return users.get(subject) === undefined ? users.role(role) : undefined
}

/** Why {@link signedRoleOf} finds no role for this user; undefined if the name is not that of a token's user. */
export function signedLoginRefusalOf(users: Users, name: string): string | undefined {
  const signed = signedUserOf(name)
  return signed && (users.role(signed.role) === undefined ? ROLE_REMOVED : NAME_TAKEN)
}

/** Ends the message of a refusal. */
export function signedRemedyOf({ role }: SignedUser): string {
  return `a token gets the plain topics of its role, except by filters that begin with %u or have %c without a %u in an earlier level; see gomqctl roles set ${role}`
}

/** What a token gets of its role. */
export function signedPermissionsOf({ publish, subscribe, deny = [] }: Role): Permissions {
  return { publish: publish.filter(isGranted), subscribe: subscribe.filter(isGranted), administer: [], deny }
}

/** Whether the role lets this subject in particular read the topic, as `replies/%u/#` does and `replies/#` does not. */
export function isOwnTopic({ subscribe }: Role, { subject }: SignedUser, topic: string): boolean {
  return subscribe.some(
    (filter) =>
      filter.includes('%u') &&
      isGranted(filter) &&
      commonFilter(filter.replace(/[^/]*%c[^/]*/g, '+').replaceAll('%u', subject), topic) !== undefined,
  )
}

/**
 * Anybody may be able to sign up under the name `orders`, so a subject must not choose the first level. A client
 * chooses its id freely, so the id may only choose among the subject's own topics.
 */
function isGranted(filter: string): boolean {
  const levels = filter.split('/')
  const ofClient = levels.findIndex((level) => level.includes('%c'))
  const ofSubject = levels.findIndex((level) => level.includes('%u'))
  return ofSubject !== 0 && (ofClient < 0 || (ofSubject > 0 && ofSubject < ofClient))
}
