import type { ClientFilter } from '@gomq/api'
import type { Requester } from '../requester.js'

interface Client {
  readonly clientId: string
  readonly user?: string | null
  readonly remote?: string
}

/** Makes the test of whether a list shows a client. Monitors see all clients, other users only their own. */
export function clientMatcher(requester: Requester, filter: ClientFilter): (client: Client) => boolean {
  const { isMonitor, user: own = null } = requester
  const text = filter.contains?.toLowerCase()
  return ({ clientId, user = null, remote }) =>
    (isMonitor || user === own) &&
    (filter.clientId === undefined || clientId === filter.clientId) &&
    (text === undefined || [clientId, user, remote].some((field) => field?.toLowerCase().includes(text)))
}
