import { SESSION_UNTIL_EVICTED } from '@gomq/protocol'
import { SESSION_DORMANT_SEC } from '../limits.js'
import type { CommittedState } from '../state/committed-state.js'
import type { Session } from '../state/sessions/sessions.js'

/** Every release begins the names of the subscriptions of MQTT sessions with this. */
const MQTT_NAME_START = 'mqtt:'

/** Whether the client has a durable subscription of the native protocol. */
export function isNative({ durables }: CommittedState, clientId: string): boolean {
  return [...durables.ofClient(clientId)].some(({ name }) => !name.startsWith(MQTT_NAME_START))
}

/** When a session becomes dormant; infinite: it is connected, expires before, or a program has stated its expiry. */
export function dormantAtMs(state: CommittedState, { clientId, closedAtMs, expirySec }: Session): number {
  if (closedAtMs === null || expirySec <= SESSION_DORMANT_SEC) return Number.POSITIVE_INFINITY
  const mayRest = expirySec === SESSION_UNTIL_EVICTED || !isNative(state, clientId)
  return mayRest ? closedAtMs + 1000 * SESSION_DORMANT_SEC : Number.POSITIVE_INFINITY
}

/**
 * Whether a client has been away for so long that it may never return. Its session stays, but must not fill the table
 * of sessions: it frees space for new ones.
 */
export function isDormant(state: CommittedState, clientId: string, nowMs: number): boolean {
  const session = state.sessions.get(clientId)
  return session !== undefined && dormantAtMs(state, session) <= nowMs
}
