import { GomqError, isReplyTopic } from '@gomq/protocol'
import { type SignedUser, signedUserOf } from '../state/users/signed-user.js'
import type { Users } from '../state/users/users.js'
import { isForeignAddress } from './foreign-address.js'
import type { Principal } from './principal.js'
import { isOwnTopic } from './signed-permissions.js'

/**
 * The error if a message asks for replies on a topic to which its sender has no permission. A service that replies may
 * have more permissions than the sender, and would publish there on its behalf. This cannot wait for the reply, because
 * the broker cannot tell a reply from other messages of the service.
 * @param replyTo  the header `reply-to`
 */
export function refusalToAsk(principal: Principal, replyTo: string, users: Users): GomqError | undefined {
  const signed = signedUserOf(principal.user)
  const isOwn = signed
    ? principal.maySee(replyTo) && isOfSubject(signed, replyTo, users)
    : isReplyTopic(replyTo) || principal.maySee(replyTo)
  if (isOwn || isForeignAddress(replyTo, users)) return undefined
  const refusal = principal.refusalOf('publish', replyTo)
  if (refusal === undefined) return undefined
  return new GomqError(
    refusal.code,
    `the message asks for an answer on a topic for which its sender has no rights: ${refusal.message}`,
  )
}

/** Strangers get tokens, so it is not enough that they may read the topic, or have guessed its name. */
function isOfSubject(signed: SignedUser, topic: string, users: Users): boolean {
  const role = users.role(signed.role)
  return role !== undefined && isOwnTopic(role, signed, topic)
}
