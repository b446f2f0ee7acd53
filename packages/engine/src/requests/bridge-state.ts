import { partsOfSessionKey } from '../state/sessions/session-key.js'

/**
 * Whether the topic is `$SYS/broker/connection/<client id>/state` with the client's own id. The client may publish
 * there regardless of its permissions, although the topic begins with `$`. A Mosquitto bridge reports its connection
 * state there, and could not connect otherwise.
 * @param sessionKey  the client's session key
 */
export function isBridgeState(topic: string, sessionKey: string): boolean {
  return topic.startsWith('$') && topic === `$SYS/broker/connection/${partsOfSessionKey(sessionKey).clientId}/state`
}
