import type { FailedAttempt } from '@gomq/protocol/api/internal'
import type { Broker } from '../../../broker.js'

/** A failed attempt, with as much as the requester may see. */
export function failureJson(
  { attempt, atMs, clientId, error, details }: ReturnType<Broker['listing']['failedOf']>[number],
  seesClient: boolean,
  seesDetails: boolean,
): FailedAttempt {
  return {
    attempt,
    at: atMs,
    clientId: seesClient ? clientId : null,
    error,
    ...(seesDetails && details && { details }),
  }
}
