import { causesOf, fieldOf } from '../thrown-value.js'

/** Each attempt would get these refusals again, after it has repeated the step before the save. */
const PERMANENT_CODES: readonly unknown[] = ['INVALID_ARGUMENT', 'MESSAGE_TOO_LARGE']

const refusals = new WeakSet<object>()
const refusedJobs = new WeakSet<object>()

/** Whether no retry can mend this error of a save. */
export function isPermanent(error: unknown): boolean {
  return fieldOf(error, 'name') === 'GomqError' && PERMANENT_CODES.includes(fieldOf(error, 'code'))
}

/** Remembers that a save of the job was refused for good. */
export function markRefused(job: object, error: unknown): void {
  refusedJobs.add(job)
  refusals.add(error as object)
}

/** Whether a save of the job was refused for good, and its handler has thrown such a refusal, perhaps as a cause. */
export function diesOfRefusal(job: object, thrown: unknown): boolean {
  return refusedJobs.has(job) && [thrown, ...causesOf(thrown)].some((each) => refusals.has(each as object))
}
