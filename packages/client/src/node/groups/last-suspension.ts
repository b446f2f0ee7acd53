import * as internal from '../member-keys.js'
import type { AttemptCalls } from './attempt-calls.js'

/** A number that differs after each suspension of a job. Undefined: it has not suspended, or the value is no job. */
export function lastSuspensionOf(job: unknown): number | undefined {
  return (Object(job)[internal.attempt] as AttemptCalls | undefined)?.traits.suspension
}
