import type { FailureDetails, WorkerProcess } from '@gomq/protocol'
import { count, list, nullable, object, optional, type Shape, string } from '../shape.js'
import { FAILURE_DETAILS } from './failure-details.js'
import { PROCESS_SHAPES } from './worker-process.js'

/** An attempt that has failed. */
export interface FailedAttempt extends WorkerProcess {
  readonly attempt: number
  readonly startedAt?: number
  readonly at: number
  readonly clientId: string | null
  /** The first 256 characters. */
  readonly error: string
  readonly details?: FailureDetails
}

/** The shape of the failed attempts of a message or a job. */
export const FAILURES: Shape<readonly FailedAttempt[] | undefined> = optional(
  list(
    object<FailedAttempt>({
      attempt: count('How many times the message had been delivered, this time included.'),
      startedAt: optional(count('When the attempt of a job started, ms since 1970.')),
      at: count('When it failed, ms since 1970.'),
      clientId: nullable(string('Consumer that had it; null: you may not administer the topics of the group.')),
      ...PROCESS_SHAPES,
      error: string('The first 256 characters of the error.'),
      details: FAILURE_DETAILS,
    }),
    'Failed attempts, the oldest first, as far as the broker remembers them.',
  ),
)
