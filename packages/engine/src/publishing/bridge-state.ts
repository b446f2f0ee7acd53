import { partsOfSessionKey } from '../state/sessions/session-key.js'
import { signedUserOf } from '../state/users/signed-user.js'

/**
 * Whether the topic is `$SYS/broker/connection/<client id>/state` with the client's own id. The client may publish
 * there regardless of its permissions, although the topic begins with `$`. A Mosquitto bridge reports its connection
 * state there, and could not connect otherwise. A signed token gets only the topics of its role.
 * @param sessionKey  the client's session key
 */
export function isBridgeState(topic: string, sessionKey: string): boolean {
  if (!topic.startsWith('$')) return false
  const { user, clientId } = partsOfSessionKey(sessionKey)
  return topic === `$SYS/broker/connection/${clientId}/state` && signedUserOf(user) === undefined
}
