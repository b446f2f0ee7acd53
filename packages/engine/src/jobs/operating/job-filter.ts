import type { DecodedRecord, JobState } from '@gomq/protocol'
import { JOB_STATES, type JobSelection, jobTraitsOf } from '@gomq/protocol'
import type { JobChooser } from '../../job-table/sorted-jobs.js'
import { orderNameOf } from '../../records/message-key.js'
import type { JobAttributes } from '../../state/jobs/job.js'
import type { Jobs } from '../../state/jobs/jobs.js'
import { hashOfMessageKey } from '../../state/jobs/message-keys.js'

/** A selection of jobs, with the conditions that only the admin API has. A job must meet all. */
export interface JobFilter extends JobSelection {
  /** Only the jobs with a lower row id. */
  readonly before?: number | null | undefined
  readonly ids?: readonly string[] | undefined
  /** Whether a job with this error is wanted. One without an error is not. */
  readonly hasError?: ((...error: JobError) => boolean) | undefined
  /** Whether a job with this message is wanted. */
  readonly hasMessage?: ((record: DecodedRecord) => boolean) | undefined
}

/** The last error of a job. Its causes are one in each line, and only for users who may see the topic. */
export type JobError = [text: string, causes: string | null, topic: string]

/** What a change of jobs has done. */
export interface ChangedJobs {
  readonly count: number
  /** The `after` with which a change of many jobs goes on; null: it is complete. */
  readonly next: number | null
}

/** The part of a selection that says which jobs are meant. */
export type JobConditions = Pick<
  JobFilter,
  'states' | 'kind' | 'tenant' | 'sinceMs' | 'untilMs' | 'queues' | 'key' | 'hasMessage'
>

/** Every job meets these. */
export const NO_CONDITIONS: JobConditions = { states: [], kind: null, tenant: null }

/** The condition for which a job's message must be read; undefined: there is none. */
export function messageFilter({ key, hasMessage }: JobConditions): JobFilter['hasMessage'] {
  return key == null ? hasMessage : (record) => record.key === key && (hasMessage?.(record) ?? true)
}

/**
 * Returns a function that tells whether the stored job with a row id is allowed, has the kind, tenant and time, and may
 * have the key. Only {@link messageFilter} is sure of the key.
 */
export function jobChooser(
  jobs: Jobs,
  conditions: JobConditions,
  isAllowed: (attributes: JobAttributes) => boolean,
): JobChooser {
  const fits = rowChooser(jobs, conditions, isAllowed)
  if (conditions.key == null) return fits
  const hash = hashOfMessageKey(orderNameOf({}, '', conditions.key)!)
  return (rowId, attributes) => (jobs.orderKeys.get(rowId) ?? hash) === hash && fits(rowId, attributes)
}

function rowChooser(
  { rows }: Jobs,
  conditions: JobConditions,
  isAllowed: (attributes: JobAttributes) => boolean,
): JobChooser {
  const isWanted = attributeFilter(conditions, isAllowed)
  const [sinceMs, untilMs] = [conditions.sinceMs ?? 0, conditions.untilMs ?? Number.POSITIVE_INFINITY]
  if (sinceMs === 0 && untilMs === Number.POSITIVE_INFINITY) return (_, attributes) => isWanted(attributes)
  return (rowId, attributes) => {
    if (!isWanted(attributes)) return false
    const { atMs } = rows.stepAt(rows.rowOf(rowId))
    return sinceMs <= atMs && atMs < untilMs
  }
}

/** The states of a selection, in which none stands for all. */
export function statesOf({ states }: JobConditions): readonly JobState[] {
  return JOB_STATES.filter((state) => states.length === 0 || states.includes(state))
}

/**
 * Returns a function that tells whether jobs with some attributes are allowed, and have the filter's `kind` and
 * `tenant`.
 */
export function attributeFilter(
  filter: Pick<JobFilter, 'kind' | 'tenant'>,
  isAllowed: (attributes: JobAttributes) => boolean,
): (attributes: JobAttributes) => boolean {
  const decided = new Map<JobAttributes, boolean>()
  const decide = (attributes: JobAttributes) => {
    const traits = jobTraitsOf(attributes.topic)
    const fits = (name: 'kind' | 'tenant') => filter[name] === null || filter[name] === traits[name]
    return fits('kind') && fits('tenant') && isAllowed(attributes)
  }
  return (attributes) => {
    let isWanted = decided.get(attributes)
    if (isWanted === undefined) decided.set(attributes, (isWanted = decide(attributes)))
    return isWanted
  }
}
