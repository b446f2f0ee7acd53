import { partsOfSessionKey } from '../state/sessions/session-key.js'
import type { Connection } from './connection.js'

/** Names a client in texts for people. */
export function clientNameOf({ clientId, remote }: Connection): string {
  const { user, clientId: id } = partsOfSessionKey(clientId)
  return `client ${id}${user === null ? '' : ` of ${user}`} at ${remote}`
}
