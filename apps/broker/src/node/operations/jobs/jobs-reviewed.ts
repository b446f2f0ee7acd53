import type { OperationName } from '@gomq/api'
import type { Broker } from '../../../broker.js'
import { commandAnswer } from '../command-answer.js'

/** The operations that drop jobs. They are answered after {@link jobsReviewed}, also if the answer is a stored one. */
export const DROPPING_JOBS: ReadonlySet<OperationName> = new Set<OperationName>([
  'purgeGroup',
  'seekGroup',
  'deleteGroup',
  'deleteTopic',
])

/**
 * Resolves when the jobs that purges, seeks and deletions have dropped are cancelled. The leader does that in portions.
 * Until then such a job would still hold its `unique` name, and a seek back would let it run.
 */
export function jobsReviewed(broker: Broker): Promise<void> {
  return broker.whileServing(commandAnswer<void>(broker, ({ whenJobsReviewed }, _, then) => whenJobsReviewed(then)))
}
