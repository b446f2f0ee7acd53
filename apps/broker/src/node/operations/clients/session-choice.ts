import { partsOfSessionKey, sessionKeyOf } from '@gomq/engine'
import { GomqError } from '@gomq/protocol'
import type { Requester } from '../requester.js'

/**
 * Returns the key of the session or subscriptions of a client id.
 * @param keys  keys of all sessions or subscriptions
 * @param user  if undefined: the requester if it has the client id, otherwise the only user who has it
 * @throws GomqError NOT_AUTHORIZED    `user` is another user, and the requester is not an administrator
 * @throws GomqError INVALID_ARGUMENT  several users have the client id
 */
export function chooseSession(
  keys: Iterable<string>,
  clientId: string,
  user: string | undefined,
  requester: Requester,
): string {
  if (user !== undefined) {
    requester.managesUser(user)
    return sessionKeyOf(user, clientId)
  }
  // Only an administrator may learn which client ids other users have.
  const own = sessionKeyOf(requester.user ?? null, clientId)
  if (!requester.isAdministrator) {
    requester.managesUser(requester.user ?? null)
    return own
  }
  requester.managesUser(null)
  const found = [...keys].filter((key) => partsOfSessionKey(key).clientId === clientId)
  if (found.includes(own)) return own
  if (found.length > 1) throw ambiguousClientId(found.length)
  return found[0] ?? clientId
}

/** The error for a client id that this many users have. */
export function ambiguousClientId(count: number): GomqError {
  return new GomqError('INVALID_ARGUMENT', `${count} users have this client id; say which with the parameter user`)
}
