import { type JobSelection, jobTraitsOf } from '@gomq/protocol/internal'
import type { JobKind } from '../../state/jobs/job.js'

/** A selection of jobs, with the conditions that only the admin API has. A job must meet all. */
export interface JobFilter extends JobSelection {
  /** Only the jobs with a lower key. */
  readonly before?: number | null | undefined
  readonly ids?: readonly string[] | undefined
  /** Whether a job with this error is wanted. One without an error is not. */
  readonly hasError?: ((error: string) => boolean) | undefined
}

/** Returns a function that tells whether jobs of a kind are allowed, and have the filter's `kind` and `tenant`. */
export function kindChooser(
  filter: Pick<JobFilter, 'kind' | 'tenant'>,
  isAllowed: (kind: JobKind) => boolean,
): (kind: JobKind) => boolean {
  const decided = new Map<JobKind, boolean>()
  const decide = (kind: JobKind) => {
    const traits = jobTraitsOf(kind.topic)
    const fits = (name: 'kind' | 'tenant') => filter[name] === null || filter[name] === traits[name]
    return fits('kind') && fits('tenant') && isAllowed(kind)
  }
  return (kind) => {
    let isWanted = decided.get(kind)
    if (isWanted === undefined) decided.set(kind, (isWanted = decide(kind)))
    return isWanted
  }
}
