import {
  checkTimeUnit,
  GROUP_PRIORITY_MAX,
  JOB_CHECKPOINT_BYTES_MAX,
  JOB_KIND_BYTES_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_WAIT_MS_MAX,
  type JobState,
  KEY_FILTER_LENGTH_MAX,
  RECEIPT_LENGTH_MAX,
  STEP_NAME_LENGTH_MAX,
  TENANT_BYTES_MAX,
} from '@gomq/protocol'
import {
  anyValue,
  digits,
  type Field,
  flag,
  oneOf,
  refuse,
  refuseEmpty,
  text,
  textFilter,
  wholeNumber,
} from '../field.js'
import {
  type CheckedPage,
  type Listing,
  PAGE_BY_NAME,
  PAGE_BY_OFFSET,
  type Page,
  type PageInput,
  page,
  pageShapes,
} from '../listing.js'
import type { DryRunInput, Operation } from '../operation.js'
import { DRY_RUN } from '../parts/dry-run.js'
import { EFFECT, type WithEffect } from '../parts/effect.js'
import { ERROR_KIND_LENGTH_MAX } from '../parts/error-kind.js'
import { queueName } from '../parts/group-fields.js'
import {
  CHOICE_FIELDS,
  type FlowChoice,
  type JobChoice,
  type JobOwner,
  jobId,
  jobIds,
  OWNER_FIELDS,
  STATE,
  VALUE_LENGTH,
  WITH_CHILDREN,
} from '../parts/job-choice.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import { QUEUE_WAITS, type QueueWaitInfo } from '../parts/job-wait.js'
import type { MessageContent } from '../parts/message-fields.js'
import { CONTENT_FIELDS } from '../parts/message-fields.js'
import { type Planned, planned } from '../parts/planned.js'
import { TOPIC_FIELDS } from '../parts/publish-fields.js'
import { writtenOutput } from '../parts/written-output.js'
import { boolean, count, literal, object, optional, type Shape, type Shapes, series, string } from '../shape.js'

/** The number of jobs in each state. */
export type JobCounts = Readonly<Record<JobState, number>>

const COUNTS: Shape<JobCounts> = object<JobCounts>({
  delayed: count('Jobs that are not due yet.'),
  blocked: count('Jobs that wait for other jobs.'),
  queued: count('Jobs that wait for a worker.'),
  inWork: count('Running jobs.'),
  retrying: count('Jobs that have failed, and will run again.'),
  done: count('Jobs that are done, and still kept.'),
  dead: count('Jobs that have failed permanently, and are still kept.'),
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
  /** A queue's open jobs by reason. Due jobs come first, and among them the longest wait. */
  readonly waits?: readonly QueueWaitInfo[]
  /** Its attempts of the last five minutes, in steps of ten seconds. Only on request, and if the queue has charts. */
  readonly recent?: Readonly<Record<'donePerSec' | 'failedPerSec', readonly (number | null)[]>> | undefined
  /** Whether you may pause it, and change all its jobs. */
  readonly mayChange: boolean
}

export const listQueues: Listing<{ readonly recent?: boolean | undefined }, QueueInfo> = {
  method: 'GET',
  path: '/v1/queues',
  permission: 'user',
  summary: 'The queues by name, with their workers and the number of jobs in each state.',
  input: { ...PAGE_BY_NAME, recent: flag('Whether to add the rates of the last five minutes.') },
  answer: {
    description: 'A page of queues.',
    shape: page(
      object<QueueInfo>({
        name: string(),
        group: string("The queue's name in the group routes, which pause, change and delete it."),
        isPaused: boolean('Whether an operator or a worker has paused the queue.'),
        workers: count('Connected workers. An HTTP worker counts while it polls or holds jobs.'),
        counts: COUNTS,
        waits: QUEUE_WAITS,
        recent: optional(
          object<NonNullable<QueueInfo['recent']>>(
            { donePerSec: series('Jobs that were done.'), failedPerSec: series('Attempts that failed.') },
            'In steps of ten seconds, oldest first. Only the 200 queues with charts have it.',
          ),
        ),
        mayChange: boolean('Whether you may pause it, and change all its jobs.'),
      }),
    ),
  },
}

/** Names the children of a job, in place of a queue or a group. */
export interface JobParent {
  /** The id of the job. */
  readonly parent?: string | undefined
}

const parent = textFilter(JOB_NAME_BYTES_MAX, 'Selects the children of the job with this id, instead of a `queue`.')

/** Some jobs of a queue or a group. Without either, a list or a count covers all queues. */
export interface JobQuery extends JobOwner {
  /** Only jobs in one of these states. */
  readonly states?: readonly JobState[] | undefined
  readonly kind?: string | undefined
  readonly tenant?: string | undefined
  /** Only jobs that finished, or were last added or queued, at or after this time: ms since 1970, or ISO 8601. */
  readonly since?: number | string | undefined
  /** The same, before this time. */
  readonly until?: number | string | undefined
  /** Text in the job's error or its causes, in upper or lower case. */
  readonly error?: string | undefined
  /** The `kind` of a cause of dead letters: the whole error, with `#` for the parts that change. */
  readonly errorKind?: string | undefined
  /** Text in the job's payload, in upper or lower case. `order 7` also finds `order-7` and `"order": 7`. */
  readonly payload?: string | undefined
  /** The job's whole key; bytes in base64. */
  readonly key?: string | undefined
}

const states: Field<readonly JobState[]> = {
  schema: { type: 'array', items: STATE.schema, minItems: 1, description: 'Only jobs in one of these states.' },
  parse: (value, name) =>
    [value].flat().length === 0
      ? refuseEmpty(name)
      : [...new Set([value].flat().map((each) => STATE.parse(each, name)))],
}

function time(relation: string): Field<number | string> {
  const forms = 'ms since 1970, or a time with its zone such as 2027-03-01T09:00:00Z'
  return {
    schema: {
      type: ['string', 'integer'],
      description: `Only jobs that finished, or were last enqueued or queued again, ${relation} this time: ${forms}.`,
    },
    parse: (value, name) => {
      const given = typeof value === 'number' || typeof value === 'string' ? String(value) : ''
      const timeMs = /^\d{1,15}$/.test(given)
        ? Number(given)
        : /^\d{4}-.*T.*(Z|[+-]\d\d:\d\d)$/.test(given)
          ? Date.parse(given)
          : -1
      return timeMs >= 0 ? checkTimeUnit(name, timeMs) : refuse(`${name} must be ${forms}`)
    },
  }
}

const FILTER_FIELDS = {
  ...OWNER_FIELDS,
  queue: queueName('The queue. By default all queues that the user may see.'),
  states,
  kind: textFilter(JOB_KIND_BYTES_MAX, 'Only jobs of this kind.'),
  tenant: textFilter(TENANT_BYTES_MAX, 'Only jobs of this tenant.'),
  key: textFilter(KEY_FILTER_LENGTH_MAX, 'Only jobs with exactly this key; bytes in base64.'),
  since: time('at or after'),
  until: time('before'),
}

/** The jobs to count. */
export interface JobCounting extends Omit<JobQuery, 'error' | 'errorKind' | 'payload'>, JobParent {
  /** First waits until none of these jobs is open, at most for so many milliseconds. */
  readonly waitMs?: number | undefined
  /** For an autoscaler: `queued` counts only the due jobs that another worker could start. */
  readonly startable?: boolean | undefined
}

export const countJobs: Operation<JobCounting, JobCounts> = {
  method: 'GET',
  path: '/v1/jobs/counts',
  permission: 'user',
  summary:
    "Exact job counts by state, for all queues, one queue, a group or a job's children. Users who may read or enqueue get the totals; by kind, tenant, key or time they count the jobs that they may list. Monitors count all, but not by kind, tenant or key.",
  input: {
    ...FILTER_FIELDS,
    parent,
    waitMs: digits(0, JOB_WAIT_MS_MAX, 'Milliseconds to wait for all these jobs to finish before counting them.'),
    startable: flag(
      'For an autoscaler, with only a `queue`: `queued` counts the due jobs that wait for a worker, and none that a pause, limit, rate or key holds.',
    ),
  },
  answer: { description: 'The counts. A queue that does not exist has no jobs.', shape: COUNTS },
  problems: [403, 404],
}

const QUERY_FIELDS = {
  ...FILTER_FIELDS,
  payload: textFilter(
    ERROR_KIND_LENGTH_MAX,
    'Only jobs with this text in the first MiB of their payload, ignoring case. `order 7` also finds `order-7`.',
  ),
  error: textFilter(ERROR_KIND_LENGTH_MAX, 'Only jobs with this text in their error or its causes, ignoring case.'),
  errorKind: text(ERROR_KIND_LENGTH_MAX, 'Only jobs whose error has this `kind` of `GET /v1/groups/dead/causes`.'),
}

/** The jobs of a list, and how they are shown. */
export interface JobListing extends JobQuery, JobParent {
  /** Only the job with this id. */
  readonly id?: string | undefined
  readonly order?: 'oldest' | 'newest' | undefined
  /** The time that `order` goes by; `added` by default. `ended` needs `states`, which must be final. */
  readonly sortBy?: 'added' | 'ended' | undefined
  /** How many jobs to leave out at the start. */
  readonly skip?: number | undefined
  /** Longer values and results are cut to this many characters. */
  readonly valueLength?: number | undefined
}

/** A page of jobs. */
export interface JobsPage extends Page<JobInfo> {
  /** About how many jobs this request has searched for an error, a key or a payload. */
  readonly searched?: number
}

export const listJobs: Operation<
  JobListing & PageInput<number | string>,
  JobsPage,
  JobListing & CheckedPage<number | string>
> = {
  method: 'GET',
  path: '/v1/jobs/list',
  jobValuesIn: 'answer',
  permission: 'user',
  summary:
    'The jobs of all queues, of one queue or group, or the children of a job, that the user has enqueued or may read.',
  input: {
    ...QUERY_FIELDS,
    id: jobId('Only the job with this id.'),
    parent,
    order: oneOf(
      ['oldest', 'newest'],
      'Sort order. Children are always sorted by state, unfinished ones first.',
      'oldest',
    ),
    sortBy: oneOf(
      ['added', 'ended'],
      'The time that `order` goes by. `ended` needs `states`, which must be final.',
      'added',
    ),
    skip: digits(
      0,
      Number.MAX_SAFE_INTEGER,
      'How many jobs to leave out before the first page. Not together with `payload`, `key`, `error` or `errorKind`.',
    ),
    valueLength: VALUE_LENGTH,
    ...PAGE_BY_OFFSET,
    after: {
      schema: {
        type: 'integer',
        minimum: 0,
        description: '`next` of the page before. Jobs that were enqueued after the first page are left out.',
      },
      parse: (text, name) =>
        typeof text === 'string' && /^\d{1,50}$/.test(text)
          ? text
          : refuse(`the query parameter ${name} is not the next of a page`),
    },
  },
  answer: {
    description: 'A page of jobs. It may be short or empty although more follow.',
    shape: object<JobsPage>({
      ...pageShapes(JOB_SHAPE),
      searched: optional(count('About how many jobs this request has searched for an error, a key or a payload.')),
    }),
  },
  problems: [403, 404],
}

type JobChange = Operation<JobChoice, { readonly isChanged: true }>

const jobChange = (path: string, summary: string): JobChange => ({
  method: 'PUT',
  path,
  permission: 'user',
  summary: `${summary} The user must have enqueued it, or be allowed to administer it.`,
  input: CHOICE_FIELDS,
  example: '{"id": ...}',
  answer: {
    description: 'The change is stored durably.',
    shape: object<{ readonly isChanged: true }>({ isChanged: literal([true]) }),
  },
  problems: [403, 404, 409, 507],
})

type RetryChoice = JobChoice & {
  readonly clearCheckpoint?: boolean | undefined
  readonly fromStep?: string | undefined
}

export const retryJob: Planned<RetryChoice, { readonly isChanged: true }> = planned<
  RetryChoice,
  { readonly isChanged: true }
>({
  ...jobChange('/v1/jobs/retry', 'Retries a dead job with its dead children, and resets their attempts.'),
  input: {
    ...CHOICE_FIELDS,
    clearCheckpoint: oneOf(
      [true, false],
      'Removes its checkpoint and steps, so that it starts from the beginning.',
      false,
    ),
    fromStep: text(STEP_NAME_LENGTH_MAX, 'Discards the step of this name and all later ones, so that they run again.'),
  },
})

export const runJob: JobChange = jobChange('/v1/jobs/run', 'Runs a delayed or retrying job now.')

export const removeJob: Planned<FlowChoice, { readonly isChanged: true }> = planned<
  FlowChoice,
  { readonly isChanged: true }
>({
  ...jobChange('/v1/jobs/remove', 'Removes a job that is not running, with its result.'),
  input: { ...CHOICE_FIELDS, children: oneOf([true, false], WITH_CHILDREN, false) },
})

/** A change of a queue's job. What is left out stays as it is. */
export interface JobUpdateInput extends Partial<Pick<MessageContent, 'body' | 'encoding' | 'headers'>> {
  readonly delayMs?: number | string | undefined
  readonly deliverAt?: number | string | undefined
  readonly priority?: number | undefined
  /** For a running job: the receipt of its worker, which may change only the body or the checkpoint. */
  readonly receipt?: string | undefined
  /** With `receipt`: any JSON value, which later attempts get beside the payload. */
  readonly checkpoint?: unknown
  /** With `receipt`: the `sequence` from the answer to the last write of output. */
  readonly sequence?: number | undefined
}

export const updateJob: Operation<JobChoice & JobUpdateInput, { readonly isChanged: true }> = {
  ...jobChange('/v1/jobs/update', 'Changes the payload, due time or priority of a waiting or dead job of a queue.'),
  jobValuesIn: 'request',
  input: {
    ...CHOICE_FIELDS,
    body: { ...CONTENT_FIELDS.body, isRequired: false },
    encoding: CONTENT_FIELDS.encoding,
    headers: {
      ...CONTENT_FIELDS.headers,
      schema: {
        ...CONTENT_FIELDS.headers.schema,
        description: 'Only the `content-type` of msgpack, for such a body in base64. The other headers stay.',
      },
    },
    delayMs: TOPIC_FIELDS.delayMs as Field<number | string>,
    deliverAt: TOPIC_FIELDS.deliverAt as Field<number | string>,
    priority: wholeNumber(0, GROUP_PRIORITY_MAX, 'Higher priorities run first.'),
    receipt: text(
      RECEIPT_LENGTH_MAX,
      'From `POST /v1/groups/take`. With it, a worker stores the `checkpoint` or the `body` of its running job.',
    ),
    checkpoint: anyValue(
      `With \`receipt\`: any JSON value of up to ${JOB_CHECKPOINT_BYTES_MAX} bytes, which later attempts get.`,
    ),
    sequence: writtenOutput,
  },
  example: '{"id": ..., "body": ...}',
}

/** Most ids in one request. */
const IDS_MAX = 1000

/** The jobs that a change is for. They meet all conditions. */
export interface JobsToChange extends JobQuery, DryRunInput {
  /** In place of `queue` or `group`. */
  readonly allQueues?: boolean | undefined
  readonly ids?: readonly string[] | undefined
  /** The `before` of a dry run. Jobs that were added after it are left alone. */
  readonly before?: number | undefined
}

/** How many jobs a change has affected, or would affect. */
export type JobsChanged<Count extends string> = { readonly [_ in Count]: number } & WithEffect & {
    /** The jobs that were added below this offset were looked at. */
    readonly before: number
    readonly dryRun?: true
  }

const CHANGED = {
  before: count("Pass a dry run's `before` to the real request, to exclude jobs enqueued in between."),
  effect: EFFECT,
  dryRun: DRY_RUN,
}

function bulkChange<Answer>(path: string, summary: string, shapes: Shapes<Answer>) {
  return {
    method: 'PUT',
    path,
    permission: 'user',
    summary: `${summary} It skips jobs in other states, and those that the user has not enqueued and may not administer.`,
    input: {
      ...QUERY_FIELDS,
      queue: queueName('The queue. Give this, `group` or `allQueues`.'),
      allQueues: oneOf([true, false], 'Changes the matching jobs of all queues.', false),
      ids: jobIds(IDS_MAX, 'Only the jobs with these ids.'),
      before: wholeNumber(0, Number.MAX_SAFE_INTEGER, 'Only jobs that were enqueued below this offset.'),
      dryRun: flag('Only counts the jobs, and changes nothing.'),
    },
    example: '{"queue": ..., "states": ["dead"], "kind": ...}',
    answer: { description: 'The number affected. The change is stored durably.', shape: object<Answer>(shapes) },
    problems: [403, 404, 507],
  } as const
}

export const retryJobs: Operation<JobsToChange, JobsChanged<'retried'>> = bulkChange<JobsChanged<'retried'>>(
  '/v1/jobs/retry-all',
  'Retries the matching dead jobs with their dead children, and resets their attempts.',
  {
    retried: count('Jobs that are retried, or would be. Children in other queues count only in `effect`.'),
    ...CHANGED,
  },
)

export const runJobs: Operation<JobsToChange, JobsChanged<'hurried'>> = bulkChange<JobsChanged<'hurried'>>(
  '/v1/jobs/run-all',
  'Runs the matching delayed and retrying jobs now.',
  { hurried: count('Jobs that are promoted to run now, or would be.'), ...CHANGED },
)

export const cancelJobs: Operation<JobsToChange, JobsChanged<'cancelled'>> = bulkChange<JobsChanged<'cancelled'>>(
  '/v1/jobs/cancel-all',
  'Cancels the unfinished jobs that match, even running ones. It needs `states` or `ids`.',
  { cancelled: count('Jobs that are cancelled, or would be.'), ...CHANGED },
)

export const removeJobs: Operation<JobsToChange, JobsChanged<'removed'>> = bulkChange<JobsChanged<'removed'>>(
  '/v1/jobs/remove-all',
  'Removes the jobs that match, with their results. It needs `states` or `ids`. Running jobs stay.',
  { removed: count('Jobs that are removed, or would be.'), ...CHANGED },
)
