import { JOB_AFTER_MAX, JOB_WAIT_MS_MAX } from '@gomq/protocol'
import { digits, flag, required } from '../field.js'
import type { Operation } from '../operation.js'
import { queueName } from '../parts/group-fields.js'
import { CHOICE_FIELDS, type FlowChoice, type JobChoice, VALUE_LENGTH, WITH_CHILDREN } from '../parts/job-choice.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import {
  type AnyJob,
  type CheckedChild,
  type CheckedJob,
  NEW_JOB_FIELDS,
  NEW_JOBS,
  type NewQueueJob,
  OWN_CHILDREN,
  OWN_ID,
  OWNER,
  QUEUE_SETTINGS,
  type WithChildren,
  type WithId,
  type WithOwner,
  type WithQueueSettings,
} from '../parts/new-job.js'
import { type Planned, planned } from '../parts/planned.js'
import { boolean, count, list, nullable, object, optional, string } from '../shape.js'

/** A job that is stored. */
export interface AddedJob {
  readonly id: string
  /** Whether `id` is that of an earlier job with the same `id`, `unique` or `dedupeId`. */
  readonly isDuplicate: boolean
  /** Set if the job has made a queue whose name seems mistyped. */
  readonly warning?: string
}

/** What only a single job has. */
interface SingleJob<Child> extends WithQueueSettings, WithChildren<Child>, WithId, WithOwner {}

export const addJob: Operation<
  AnyJob & SingleJob<Omit<NewQueueJob, 'followUpOf'>>,
  AddedJob,
  CheckedJob & SingleJob<CheckedChild>
> = {
  method: 'POST',
  path: '/v1/jobs',
  jobValuesIn: 'request',
  permission: 'publish',
  summary: 'Enqueues a job in a queue or a group: a message with an id, a state and a result.',
  input: {
    ...NEW_JOB_FIELDS,
    settings: QUEUE_SETTINGS,
    id: OWN_ID,
    owner: OWNER,
    children: OWN_CHILDREN,
  },
  example: '{"queue": ..., "body": ...}',
  answer: {
    description: 'The job is stored durably.',
    shape: object<AddedJob>({
      id: string(),
      isDuplicate: boolean('Whether `id` is that of an earlier job with the same `id`, `unique` or `dedupeId`.'),
      warning: optional(string('Set if the job created a queue whose name seems mistyped.')),
    }),
  },
  problems: [403, 404, 507],
}

/** Jobs to add to one queue. */
export interface NewJobs<Job = Omit<NewQueueJob, 'queue'>> extends WithQueueSettings, WithOwner {
  readonly queue: string
  /** 1 to 1,000 jobs. */
  readonly jobs: readonly Job[]
}

export const addJobs: Operation<NewJobs, { readonly jobs: readonly AddedJob[] }, NewJobs<CheckedJob & WithId>> = {
  method: 'POST',
  path: '/v1/jobs/add-all',
  jobValuesIn: 'request',
  permission: 'publish',
  summary: 'Enqueues many jobs atomically. The error for a malformed job begins with its index, as `jobs[0]`.',
  input: {
    queue: required(queueName('The queue, created if needed.')),
    jobs: required(NEW_JOBS),
    settings: QUEUE_SETTINGS,
    owner: OWNER,
  },
  example: '{"queue": ..., "jobs": [{"body": ...}]}',
  answer: {
    description: 'The jobs are stored durably.',
    shape: object({ jobs: list(addJob.answer.shape, 'In the order of the request.') }),
  },
  problems: [403, 404, 507],
}

export const getJob: Operation<
  JobChoice & {
    readonly waitMs?: number | undefined
    readonly valueLength?: number | undefined
    readonly raw?: boolean | undefined
  },
  JobInfo
> = {
  method: 'GET',
  path: '/v1/jobs',
  jobValuesIn: 'answer',
  permission: 'user',
  summary:
    'The state, payload, progress and result of a job that the user has enqueued, or whose topic the user may read.',
  input: {
    ...CHOICE_FIELDS,
    waitMs: digits(
      0,
      JOB_WAIT_MS_MAX,
      'Milliseconds to wait for the job to finish before returning its current state. A wait is refused if the job is done, but its result could not be stored.',
    ),
    valueLength: VALUE_LENGTH,
    raw: flag('Returns a payload that is not text in base64, so that a copy keeps its types.'),
  },
  answer: { description: 'The job.', shape: JOB_SHAPE },
  problems: [403, 404, 413],
}

export const cancelJob: Planned<FlowChoice, { readonly isCancelled: boolean }> = planned<
  FlowChoice,
  { readonly isCancelled: boolean }
>({
  method: 'DELETE',
  path: '/v1/jobs',
  permission: 'user',
  summary: 'Cancels a job that the user has enqueued, or whose topic the user may administer.',
  input: { ...CHOICE_FIELDS, children: flag(WITH_CHILDREN) },
  answer: {
    description: 'The job has finished.',
    shape: object<{ readonly isCancelled: boolean }>({
      isCancelled: boolean('False if the job had already finished, and with `children` its descendants too.'),
    }),
  },
  problems: [403, 404],
})

/** Some of the jobs for which a job waits. */
export interface JobChildren {
  /** In the order of `after`; null stands for one that is no longer kept. */
  readonly children: readonly (JobInfo | null)[]
  /** The `from` of the next request; null after the last child. */
  readonly next: number | null
}

/** Which children to read. */
type ChildrenChoice = JobChoice & { readonly from?: number | undefined; readonly partial?: boolean | undefined }

export const getJobChildren: Operation<ChildrenChoice, JobChildren> = {
  method: 'GET',
  path: '/v1/jobs/children',
  jobValuesIn: 'answer',
  permission: 'user',
  summary: 'The jobs in the `after` of a job, with their results. It is refused if the result of one was not stored.',
  input: {
    ...CHOICE_FIELDS,
    from: digits(0, JOB_AFTER_MAX, 'The index of the first child; 0 by default.'),
    partial: flag('Lists a child whose result was not stored too. It is `done`, and has a `code`.'),
  },
  answer: {
    description: 'Some of the children.',
    shape: object<JobChildren>({
      children: list(nullable(JOB_SHAPE), 'In the order of `after`; null: it is no longer kept.'),
      next: nullable(count('The `from` of the next request; null after the last child.')),
    }),
  },
  problems: [403, 404],
}
