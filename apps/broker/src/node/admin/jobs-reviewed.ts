import type { Broker } from '../../broker.js'
import { commandAnswer } from './command-answer.js'

/**
 * Resolves when the jobs that purges, seeks and deletions have dropped are cancelled. The leader does that in portions.
 * Until then such a job would still hold its `unique` name, and a seek back would let it run.
 */
export function jobsReviewed(broker: Broker): Promise<void> {
  return broker.whileServing(commandAnswer<void>(broker, ({ whenJobsReviewed }, _, then) => whenJobsReviewed!(then)))
}
