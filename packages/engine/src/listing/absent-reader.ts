import { filtersOverlap } from '@gomq/protocol'
import type { CommittedState } from '../state/committed-state.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'

/** A durable subscription without a connection, for which a policy keeps messages until they are acknowledged. */
export interface AbsentReader {
  readonly clientId: string
  readonly name: string
  /** The filter of the policy. */
  readonly policy: string
  /** When its last connection ended, ms since 1970. */
  readonly closedAtMs: number
}

/** Of the subscriptions that have been away since `closedByMs`, the one that is furthest behind; undefined: none. */
export function absentReaderOf(
  { policies, durables, sessions }: CommittedState,
  closedByMs: number,
): AbsentReader | undefined {
  const acked = [...policies.values()].filter(({ policy }) => policy.isAckedRemoved)
  let [found, lowest]: [AbsentReader | undefined, number] = [undefined, Number.POSITIVE_INFINITY]
  for (const { clientId, name, filters, position } of acked.length === 0 ? [] : durables.values()) {
    const closedAtMs = sessions.get(clientId)?.closedAtMs ?? Number.POSITIVE_INFINITY
    if (position >= lowest || closedAtMs > closedByMs) continue
    const policy = acked.find(({ filter }) => filters.some((own) => filtersOverlap(own, filter)))?.filter
    if (policy === undefined) continue
    found = { clientId: partsOfSessionKey(clientId).clientId, name, policy, closedAtMs }
    lowest = position
  }
  return found
}
