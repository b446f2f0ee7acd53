import { GROUP_ATTEMPTS_MAX, GROUP_PRIORITY_MAX, TRANSACTION_BATCHES_MAX } from '@gomq/protocol'
import {
  CHILD_FAILURE_RULES,
  JOB_AFTER_MAX,
  JOB_KEEP_MS_MAX,
  JOB_KEEP_MS_MIN,
  JOB_KIND_BYTES_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_TIMEOUT_MS_MAX,
  JOB_WAIT_MS_MAX,
  type JobTraits,
  TENANT_BYTES_MAX,
} from '@gomq/protocol/internal'
import { bodySchema, digits, flag, oneOf, parseFields, refuse, required, text, wholeNumber } from '../field.js'
import type { Fields, Operation } from '../operation.js'
import { milliseconds } from '../parts/amount.js'
import { GROUP_SETTINGS_FIELDS, groupName, queueName } from '../parts/group-fields.js'
import {
  CHOICE_FIELDS,
  type FlowChoice,
  type JobChoice,
  type JobOwner,
  jobId,
  jobIds,
  VALUE_LENGTH,
  WITH_CHILDREN,
} from '../parts/job-choice.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import { mapJobs } from '../parts/job-list.js'
import { CONTENT_FIELDS, type MessageContent } from '../parts/message-fields.js'
import { DEDUPE_FIELDS, TOPIC_FIELDS } from '../parts/publish-fields.js'
import { boolean, count, list, nullable, object, optional, string } from '../shape.js'

/** A job to add, with the options of a published message. */
export interface NewJob extends MessageContent {
  readonly group: string
  readonly topic: string
  /** While a job of the group with this name has not ended, no second one is added. */
  readonly unique?: string | undefined
  /** With `waiting`, a job that runs does not hold its `unique` name; `open` by default. */
  readonly uniqueWhile?: 'open' | 'waiting' | undefined
  /** For how long the job and its result are kept after its end: an hour by default, or as its queue says. */
  readonly keepMs?: number | undefined
  /** The ids of the jobs that must end first. */
  readonly after?: readonly string[] | undefined
  /** Those of `after` that an add has answered with `isDuplicate`. They do not end with this job's flow. */
  readonly duplicates?: readonly string[] | undefined
  /** What the job does if one of `after` is dead or cancelled; `run` by default. */
  readonly onChildFailure?: 'run' | 'wait' | 'fail' | undefined
  /** The id of the running job whose worker adds this one. A full broker keeps room for such jobs. */
  readonly followUpOf?: string | undefined
  readonly ttlMs?: number | undefined
  readonly delayMs?: number | string | undefined
  readonly deliverAt?: number | string | undefined
  readonly dedupeId?: string | undefined
  readonly dedupeMs?: number | undefined
  readonly replace?: boolean | undefined
  readonly maxWaitMs?: number | undefined
}

/** A job to add to a queue. The first job makes the queue. */
export interface NewQueueJob extends Omit<NewJob, 'group' | 'topic'>, JobTraits {
  readonly queue: string
}

/** A job that is stored. */
export interface AddedJob {
  readonly id: string
  /** Whether `id` is that of an earlier job with the same `unique` or `dedupeId`. */
  readonly isDuplicate: boolean
  /** Set if the job has made a queue whose name seems mistyped. */
  readonly warning?: string
}

type AnyJob = Omit<NewQueueJob, 'queue'> & JobOwner & { readonly topic?: string | undefined }

type CheckedJob = Omit<AnyJob, 'delayMs' | 'deliverAt'> & { readonly delayMs?: unknown; readonly deliverAt?: unknown }

const { qos: _, topic, ...times } = TOPIC_FIELDS
const { default: __, ...retrySchema } = GROUP_SETTINGS_FIELDS.retry.schema

const TRAIT_FIELDS: Fields<JobTraits> = {
  kind: text(JOB_KIND_BYTES_MAX, 'With `queue`: the kind of job.'),
  priority: wholeNumber(0, GROUP_PRIORITY_MAX, 'With `queue`: higher priorities run first; 0 by default.'),
  tenant: text(TENANT_BYTES_MAX, "With `queue`: the job's tenant, without `/`, `+` and `#`."),
  maxAttempts: wholeNumber(1, GROUP_ATTEMPTS_MAX, "With `queue`: replaces the queue's `maxAttempts` for this job."),
  attemptTimeoutMs: wholeNumber(
    1,
    JOB_TIMEOUT_MS_MAX,
    'With `queue`: the time after which an attempt of this job fails.',
  ),
  retry: {
    ...GROUP_SETTINGS_FIELDS.retry,
    schema: { ...retrySchema, description: "With `queue`: replaces the queue's `retry` for this job." },
  },
}

export const addJob: Operation<AnyJob, AddedJob, CheckedJob> = {
  method: 'POST',
  path: '/v1/jobs',
  right: 'publish',
  summary: 'Enqueues a job in a queue or a group: a message with an id, a state and a result.',
  input: {
    queue: queueName('The queue, created if needed. Give this, or `group` and `topic`.'),
    group: groupName('The group that works on it.'),
    topic: { ...topic, isRequired: false, schema: { ...topic.schema, description: 'With `group`: a topic name.' } },
    ...TRAIT_FIELDS,
    ...times,
    ...CONTENT_FIELDS,
    ...DEDUPE_FIELDS,
    unique: text(
      JOB_NAME_BYTES_MAX,
      'The job is not enqueued if an unfinished job of the queue or group has this name.',
    ),
    uniqueWhile: oneOf(['open', 'waiting'], 'With `waiting`, a job releases its `unique` name when it starts.', 'open'),
    keepMs: milliseconds(
      JOB_KEEP_MS_MIN,
      JOB_KEEP_MS_MAX,
      "Milliseconds to keep the finished job and its result; by default the queue's setting, or an hour in a group. In a group, the payload stays in the log.",
    ),
    after: jobIds(JOB_AFTER_MAX, 'The ids of the jobs that must finish first.'),
    duplicates: jobIds(
      JOB_AFTER_MAX,
      "The ids in `after` that were only answered with `isDuplicate`. Cancelling or removing this job's flow spares them.",
    ),
    onChildFailure: oneOf(
      CHILD_FAILURE_RULES,
      'If a job of `after` is dead or cancelled: `run` anyway, `wait` until it is retried or removed, or `fail`.',
      'run',
    ),
    followUpOf: jobId(
      'The id of the running job whose worker enqueues this one. A full broker keeps room for such jobs, and may raise their priority.',
    ),
  },
  example: '{"queue": ..., "body": ...}',
  answer: {
    description: 'The job is stored durably.',
    shape: object<AddedJob>({
      id: string(),
      isDuplicate: boolean('Whether `id` is that of an earlier job with the same `unique` or `dedupeId`.'),
      warning: optional(string('Set if the job created a queue whose name seems mistyped.')),
    }),
  },
  problems: [403, 404, 507],
}

/** Jobs to add to one queue. */
export interface NewJobs<Job = Omit<NewQueueJob, 'queue'>> {
  readonly queue: string
  /** 1 to 1,000 jobs. */
  readonly jobs: readonly Job[]
}

const { queue: _queue, group: _group, topic: _topic, ...JOB_FIELDS } = addJob.input

export const addJobs: Operation<NewJobs, { readonly jobs: readonly AddedJob[] }, NewJobs<CheckedJob>> = {
  method: 'POST',
  path: '/v1/jobs/add-all',
  right: 'publish',
  summary: 'Enqueues many jobs atomically. The error for a malformed job begins with its index, as `jobs[0]`.',
  input: {
    queue: required(queueName('The queue, created if needed.')),
    jobs: required({
      schema: {
        type: 'array',
        minItems: 1,
        maxItems: TRANSACTION_BATCHES_MAX,
        items: bodySchema(JOB_FIELDS),
        description: `1 to ${TRANSACTION_BATCHES_MAX} jobs, each with the fields of \`POST /v1/jobs\`. The size limit of one job applies to their total.`,
      },
      parse: (value, name) =>
        Array.isArray(value) && value.length > 0 && value.length <= TRANSACTION_BATCHES_MAX
          ? mapJobs(value, (job) =>
              typeof job === 'object' && job !== null && !Array.isArray(job)
                ? parseFields(JOB_FIELDS, job, 'field')
                : refuse('it is not a JSON object; send {"body": ...}'),
            )
          : refuse(`${name} is not a list of 1 to ${TRANSACTION_BATCHES_MAX} jobs; send more in several requests`),
    }),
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
  right: 'user',
  summary:
    'The state, payload, progress and result of a job that the user has enqueued, or whose topic the user may read.',
  input: {
    ...CHOICE_FIELDS,
    waitMs: digits(
      0,
      JOB_WAIT_MS_MAX,
      'Milliseconds to wait for the job to finish before returning its current state.',
    ),
    valueLength: VALUE_LENGTH,
    raw: flag('Returns a payload that is not text in base64, so that a copy keeps its types.'),
  },
  answer: { description: 'The job.', shape: JOB_SHAPE },
  problems: [403, 404],
}

export const cancelJob: Operation<FlowChoice, { readonly isCancelled: boolean }> = {
  method: 'DELETE',
  path: '/v1/jobs',
  right: 'user',
  summary: 'Cancels a job that the user has enqueued, or whose topic the user may administer.',
  input: { ...CHOICE_FIELDS, children: flag(WITH_CHILDREN) },
  answer: {
    description: 'The job has finished.',
    shape: object<{ readonly isCancelled: boolean }>({
      isCancelled: boolean('False if the job had already finished, and with `children` its descendants too.'),
    }),
  },
  problems: [403, 404],
}

/** Some of the jobs for which a job waits. */
export interface JobChildren {
  /** In the order of `after`; null stands for one that is no longer kept. */
  readonly children: readonly (JobInfo | null)[]
  /** The `from` of the next request; null after the last child. */
  readonly next: number | null
}

export const getJobChildren: Operation<JobChoice & { readonly from?: number | undefined }, JobChildren> = {
  method: 'GET',
  path: '/v1/jobs/children',
  right: 'user',
  summary: 'The jobs in the `after` of a job, with their results.',
  input: { ...CHOICE_FIELDS, from: digits(0, JOB_AFTER_MAX, 'The index of the first child; 0 by default.') },
  answer: {
    description: 'Some of the children.',
    shape: object<JobChildren>({
      children: list(nullable(JOB_SHAPE), 'In the order of `after`; null: it is no longer kept.'),
      next: nullable(count('The `from` of the next request; null after the last child.')),
    }),
  },
  problems: [403, 404],
}
