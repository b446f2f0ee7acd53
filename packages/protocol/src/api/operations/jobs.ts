import {
  JOB_AFTER_MAX,
  JOB_ID_PATTERN,
  JOB_KEEP_MS_MAX,
  JOB_KEEP_MS_MIN,
  JOB_NAME_BYTES_MAX,
  JOB_WAIT_MS_MAX,
} from '../../packets/job.js'
import { digits, type Field, refuse, required, text } from '../field.js'
import type { Operation } from '../operation.js'
import { milliseconds } from '../parts/amount.js'
import { groupName } from '../parts/group-fields.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import { CONTENT_FIELDS, type MessageContent } from '../parts/message-fields.js'
import { DEDUPE_FIELDS, TOPIC_FIELDS } from '../parts/publish-fields.js'
import { boolean, count, list, nullable, object, string } from '../shape.js'

/** A job to add, with the options of a published message. */
export interface NewJob extends MessageContent {
  readonly group: string
  readonly topic: string
  /** While a job of the group with this name has not ended, no second one is added. */
  readonly unique?: string | undefined
  /** For how long the job and its result are kept after its end; an hour by default. */
  readonly keepMs?: number | undefined
  /** The ids of the jobs that must end first. */
  readonly after?: readonly string[] | undefined
  readonly ttlMs?: number | undefined
  readonly delayMs?: number | string | undefined
  readonly deliverAt?: number | string | undefined
  readonly dedupeId?: string | undefined
  readonly dedupeMs?: number | undefined
  readonly replace?: boolean | undefined
  readonly maxWaitMs?: number | undefined
}

/** A job that is stored. */
export interface AddedJob {
  readonly id: string
  /** Whether `id` is that of an earlier job with the same `unique` or `dedupeId`. */
  readonly isDuplicate: boolean
}

type CheckedJob = Omit<NewJob, 'delayMs' | 'deliverAt'> & { readonly delayMs?: unknown; readonly deliverAt?: unknown }

const { qos: _, ...target } = TOPIC_FIELDS

const after: Field<readonly string[]> = {
  schema: {
    type: 'array',
    items: { type: 'string' },
    maxItems: JOB_AFTER_MAX,
    description: 'The ids of the jobs that must end first.',
  },
  parse: (value, name) =>
    Array.isArray(value) &&
    value.length <= JOB_AFTER_MAX &&
    value.every((id) => typeof id === 'string' && JOB_ID_PATTERN.test(id))
      ? value
      : refuse(`${name} is not a list of at most ${JOB_AFTER_MAX} ids of jobs, each of 24 hexadecimal digits`),
}

export const addJob: Operation<NewJob, AddedJob, CheckedJob> = {
  method: 'POST',
  path: '/v1/jobs',
  right: 'publish',
  summary: 'Adds a job: a message for a group, with an id, a state and a result.',
  input: {
    group: required(groupName('The group that works on it.')),
    ...target,
    ...CONTENT_FIELDS,
    ...DEDUPE_FIELDS,
    unique: text(JOB_NAME_BYTES_MAX, 'While a job of the group with this name has not ended, no second one is added.'),
    keepMs: milliseconds(
      JOB_KEEP_MS_MIN,
      JOB_KEEP_MS_MAX,
      'Milliseconds that it is kept after its end; an hour by default.',
    ),
    after,
  },
  example: '{"group": ..., "topic": ..., "body": ...}',
  answer: {
    description: 'The job is safe.',
    shape: object<AddedJob>({
      id: string(),
      isDuplicate: boolean('Whether `id` is that of an earlier job with the same `unique` or `dedupeId`.'),
    }),
  },
  problems: [403, 404, 507],
}

/** Names a job: by its id, or by its group and its `unique` name. */
export interface JobChoice {
  readonly id?: string | undefined
  readonly group?: string | undefined
  readonly name?: string | undefined
}

const CHOICE = {
  id: text(JOB_NAME_BYTES_MAX, 'The id of the job.'),
  group: groupName('The group of the job; needed with `name`.'),
  name: text(JOB_NAME_BYTES_MAX, 'In place of `id`: the newest job of the group with this `unique` name.'),
}

export const getJob: Operation<JobChoice & { readonly waitMs?: number | undefined }, JobInfo> = {
  method: 'GET',
  path: '/v1/jobs',
  right: 'user',
  summary: 'The state, progress and result of a job that the user has added, or whose topic the user may read.',
  input: {
    ...CHOICE,
    waitMs: digits(0, JOB_WAIT_MS_MAX, 'Milliseconds to wait for the end of the job. Then it is answered as it is.'),
  },
  answer: { description: 'The job.', shape: JOB_SHAPE },
  problems: [403, 404],
}

export const cancelJob: Operation<JobChoice, { readonly isCancelled: boolean }> = {
  method: 'DELETE',
  path: '/v1/jobs',
  right: 'user',
  summary: 'Cancels a job that the user has added, or whose topic the user may administer.',
  input: CHOICE,
  answer: {
    description: 'The job has ended.',
    shape: object<{ readonly isCancelled: boolean }>({ isCancelled: boolean('False: it had ended before.') }),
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
  input: { ...CHOICE, from: digits(0, JOB_AFTER_MAX, 'The index of the first child; 0 by default.') },
  answer: {
    description: 'Some of the children.',
    shape: object<JobChildren>({
      children: list(nullable(JOB_SHAPE), 'In the order of `after`; null: it is no longer kept.'),
      next: nullable(count('The `from` of the next request; null after the last child.')),
    }),
  },
  problems: [403, 404],
}
