import type { GroupMessage } from '../../src/node/groups/group-message.js'
import * as internal from '../../src/node/member-keys.js'

/** What the broker says about an attempt; by default the first of three. */
export interface AttemptFacts {
  readonly attempt?: number
  readonly maxAttempts?: number
  readonly maxInterruptions?: number
  readonly isNearlyFull?: boolean
}

/** A job that has only its value and the facts of its attempt. */
export function attemptedJob<T>(value: T, facts: AttemptFacts = {}): GroupMessage<T> {
  const { attempt = 1, isNearlyFull, ...limits } = facts
  const dispatch = { attempt, isNearlyFull, membership: { settings: { maxAttempts: 3, ...limits } } }
  return { value, attempt, [internal.attempt]: { held: { dispatch } } } as unknown as GroupMessage<T>
}
