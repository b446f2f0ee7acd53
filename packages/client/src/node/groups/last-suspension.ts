import * as internal from '../member-keys.js'
import type { Attempt } from './attempt.js'

/** A number that differs after each suspension of a job. Undefined: it has not suspended, or the value is no job. */
export function lastSuspensionOf(job: unknown): number | undefined {
  return (Object(job)[internal.attempt] as Attempt | undefined)?.traits.suspension
}
