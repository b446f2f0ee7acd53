import type { FailedAttempt } from '@gomq/api'
import { partsOfProcess } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'

type Failures = ReturnType<Broker['listing']['failedOf']>

/** The failed attempts of a group's message, the oldest first. */
export function readFailures(broker: Broker, group: string, offset: number): Promise<Failures> {
  return broker.whileServing(
    commandAnswer<Failures>(broker, ({ jobQueries }, _, then) => jobQueries.failuresOf(group, offset, then)),
  )
}

/** A failed attempt, with as much as the requester may see. */
export function failureJson(
  { attempt, startedMs, atMs, clientId, process, error, details }: Failures[number],
  seesClient: boolean,
  seesDetails: boolean,
): FailedAttempt {
  return {
    attempt,
    ...(startedMs !== undefined && { startedAt: startedMs }),
    at: atMs,
    clientId: seesClient ? clientId : null,
    ...(seesClient && partsOfProcess(process)),
    error,
    ...(seesDetails && details && { details }),
  }
}
