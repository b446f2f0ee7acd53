import { JOB_KIND_BYTES_MAX } from '../../job-topics.js'
import { JOB_STATES, type JobState } from '../../packets/job.js'
import { TENANT_BYTES_MAX } from '../../tenants.js'
import { type Field, oneOf, refuse, required, text } from '../field.js'
import { type Listing, PAGE_BY_NAME, PAGE_BY_OFFSET, page } from '../listing.js'
import type { NoInput, Operation } from '../operation.js'
import { CHOICE_FIELDS, type JobChoice, type JobOwner, OWNER_FIELDS } from '../parts/job-choice.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import { boolean, count, literal, object, type Shape, string } from '../shape.js'

/** The number of jobs in each state. */
export type JobCounts = Readonly<Record<JobState, number>>

const COUNTS: Shape<JobCounts> = object<JobCounts>({
  delayed: count('Jobs that wait for their time.'),
  blocked: count('Jobs that wait for other jobs.'),
  queued: count('Jobs that wait for a worker.'),
  inWork: count('Jobs that run.'),
  retrying: count('Jobs that have failed, and will run again.'),
  done: count('Jobs that are done, and still kept.'),
  dead: count('Jobs that have failed for good, and are still kept.'),
  cancelled: count('Jobs that were cancelled, and are still kept.'),
})

/** A queue with its counts. */
export interface QueueInfo {
  readonly name: string
  /** The name under which the operations on groups pause, change and delete it. */
  readonly group: string
  readonly isPaused: boolean
  /** Number of its workers. */
  readonly workers: number
  readonly counts: JobCounts
}

export const listQueues: Listing<NoInput, QueueInfo> = {
  method: 'GET',
  path: '/v1/queues',
  right: 'user',
  summary: 'The queues by name, with their workers and the number of jobs in each state.',
  input: PAGE_BY_NAME,
  answer: {
    description: 'A page of queues.',
    shape: page(
      object<QueueInfo>({
        name: string(),
        group: string('The name under which the routes of groups pause, change and delete it.'),
        isPaused: boolean('Whether its workers get no jobs, also if one of them has asked for the pause.'),
        workers: count('Workers that are connected. One over HTTP counts while it waits or has jobs.'),
        counts: COUNTS,
      }),
    ),
  },
}

export const countJobs: Operation<JobOwner, JobCounts> = {
  method: 'GET',
  path: '/v1/jobs/counts',
  right: 'user',
  summary: 'The exact number of jobs in each state, of a queue or a group that the user may read or add to.',
  input: OWNER_FIELDS,
  answer: { description: 'The counts. A queue that does not exist has no jobs.', shape: COUNTS },
  problems: [403, 404],
}

/** Some jobs of a queue or a group. */
export interface JobQuery extends JobOwner {
  /** Only jobs in one of these states. */
  readonly states?: readonly JobState[] | undefined
  readonly kind?: string | undefined
  readonly tenant?: string | undefined
}

const states: Field<readonly JobState[]> = {
  schema: { type: 'array', items: { enum: JOB_STATES }, description: 'Only jobs in one of these states.' },
  parse: (value, name) => {
    const given = [value].flat() as JobState[]
    return given.every((state) => JOB_STATES.includes(state))
      ? [...new Set(given)]
      : refuse(`${name} holds an unknown state; the states are ${JOB_STATES.join(', ')}`)
  },
}

const QUERY_FIELDS = {
  ...OWNER_FIELDS,
  states,
  kind: text(JOB_KIND_BYTES_MAX, 'Only jobs of this kind.'),
  tenant: text(TENANT_BYTES_MAX, 'Only jobs of this tenant.'),
}

export const listJobs: Listing<JobQuery & { readonly order?: 'oldest' | 'newest' | undefined }, JobInfo, number> = {
  method: 'GET',
  path: '/v1/jobs/list',
  right: 'user',
  summary: 'The jobs of a queue or a group that the user has added or may read.',
  input: {
    ...QUERY_FIELDS,
    order: oneOf(['oldest', 'newest'], 'Which come first, by when they were added.', 'oldest'),
    ...PAGE_BY_OFFSET,
  },
  answer: { description: 'A page of jobs. It may be short or empty although more follow.', shape: page(JOB_SHAPE) },
  problems: [403, 404],
}

type JobChange = Operation<JobChoice, { readonly isChanged: true }>

const jobChange = (path: string, summary: string): JobChange => ({
  method: 'PUT',
  path,
  right: 'user',
  summary: `${summary} The user must have added it, or be allowed to administer it.`,
  input: CHOICE_FIELDS,
  example: '{"id": ...}',
  answer: {
    description: 'The change is safe.',
    shape: object<{ readonly isChanged: true }>({ isChanged: literal([true]) }),
  },
  problems: [403, 404, 409, 507],
})

export const retryJob: JobChange = jobChange('/v1/jobs/retry', 'Opens a dead job again, with all its attempts.')

export const runJob: JobChange = jobChange('/v1/jobs/run', 'Ends the wait of a delayed or retrying job.')

export const removeJob: JobChange = jobChange('/v1/jobs/remove', 'Removes a job that is not running, with its result.')

export const removeJobs: Operation<JobQuery & { readonly states: readonly JobState[] }, { readonly removed: number }> =
  {
    method: 'PUT',
    path: '/v1/jobs/remove-all',
    right: 'user',
    summary: 'Removes the jobs in some states that the user has added or may administer. Running jobs stay.',
    input: { ...QUERY_FIELDS, states: required(states) },
    example: '{"queue": ..., "states": ["done", "dead"]}',
    answer: {
      description: 'The removal is safe.',
      shape: object<{ readonly removed: number }>({ removed: count('Number of removed jobs.') }),
    },
    problems: [403, 404, 507],
  }
