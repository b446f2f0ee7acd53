import {
  CHILD_FAILURE_RULES,
  GROUP_ATTEMPTS_MAX,
  GROUP_INTERRUPTIONS_MAX,
  GROUP_PRIORITY_MAX,
  JOB_AFTER_MAX,
  JOB_KEEP_MS_MAX,
  JOB_KEEP_MS_MIN,
  JOB_KIND_BYTES_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_TIMEOUT_MS_MAX,
  type JobTraits,
  TENANT_BYTES_MAX,
  TRANSACTION_BATCHES_MAX,
} from '@gomq/protocol'
import {
  bodySchema,
  type Field,
  oneOf,
  parseFields,
  refuse,
  required,
  text,
  textFilter,
  wholeNumber,
} from '../field.js'
import type { Fields } from '../operation.js'
import { milliseconds } from './amount.js'
import { GROUP_SETTINGS_FIELDS, groupName, queueName, type SomeGroupSettings } from './group-fields.js'
import { type JobOwner, jobId, jobIds } from './job-choice.js'
import { mapJobs } from './job-list.js'
import { CONTENT_FIELDS, type MessageContent } from './message-fields.js'
import { DEDUPE_FIELDS, TOPIC_FIELDS } from './publish-fields.js'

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
  /** What the job does if one of `after` is dead or cancelled; `fail` by default. */
  readonly onChildFailure?: 'run' | 'wait' | 'fail' | undefined
  /** The id of the running job whose worker adds this one. A full broker keeps capacity for such jobs. */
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

/** A job for a queue or a group. */
export type AnyJob = Omit<NewQueueJob, 'queue'> & JobOwner & { readonly topic?: string | undefined }

/** {@link AnyJob} with its times still to be read. */
export type CheckedJob = Omit<AnyJob, 'delayMs' | 'deliverAt'> & {
  readonly delayMs?: unknown
  readonly deliverAt?: unknown
}

const { qos: _, topic, ...times } = TOPIC_FIELDS
const { default: __, ...retrySchema } = GROUP_SETTINGS_FIELDS.retry.schema

/** The options of a job that its topic holds. */
export const TRAIT_FIELDS: Fields<JobTraits> = {
  kind: text(JOB_KIND_BYTES_MAX, 'With `queue`: the kind of job.'),
  priority: wholeNumber(0, GROUP_PRIORITY_MAX, 'With `queue`: higher priorities run first; 0 by default.'),
  tenant: text(TENANT_BYTES_MAX, "With `queue`: the job's tenant, without `/`, `+` and `#`."),
  maxAttempts: wholeNumber(1, GROUP_ATTEMPTS_MAX, "With `queue`: replaces the queue's `maxAttempts` for this job."),
  maxInterruptions: wholeNumber(
    0,
    GROUP_INTERRUPTIONS_MAX,
    "With `queue`: replaces the queue's `maxInterruptions` for this job.",
  ),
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

/** The fields of a job to add. */
export const NEW_JOB_FIELDS: Fields<CheckedJob> = {
  queue: queueName('The queue, created if needed. Give this, or `group` and `topic`.'),
  group: groupName('The group that works on it.'),
  topic: { ...topic, isRequired: false, schema: { ...topic.schema, description: 'With `group`: a topic name.' } },
  ...TRAIT_FIELDS,
  ...times,
  ...CONTENT_FIELDS,
  ...DEDUPE_FIELDS,
  replace: oneOf(
    [true, false],
    'With `dedupeId`: this delayed job cancels the one with that id that still waits. With `unique`, in a queue: the waiting job with that name gets this payload; if it has started, this job runs after it.',
    false,
  ),
  unique: text(JOB_NAME_BYTES_MAX, 'The job is not enqueued if an unfinished job of the queue or group has this name.'),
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
    'If a job of `after` is dead or cancelled: `run` anyway, `wait` until it is retried or removed, or `fail` once the others have ended.',
    'fail',
  ),
  followUpOf: jobId(
    'The id of the running job whose worker enqueues this one. A full broker keeps room for such jobs, and may raise their priority.',
  ),
}

const { queue: _queue, group: _group, topic: _topic, ...JOB_FIELDS } = NEW_JOB_FIELDS

const { maxAttempts, maxInterruptions, retry, ackTimeoutMs, inWorkMax, rate, tenants, keep, deadLetterTopic, events } =
  GROUP_SETTINGS_FIELDS
const SETTING_FIELDS = {
  maxAttempts,
  maxInterruptions,
  retry,
  ackTimeoutMs,
  inWorkMax,
  rate,
  tenants,
  keep,
  deadLetterTopic,
  events,
}

/** The settings of a queue that a producer states. */
export interface WithQueueSettings {
  /** Settings of the queue. Each applies unless a worker, an operator or another producer has given it. */
  readonly settings?:
    | Pick<
        SomeGroupSettings,
        | 'maxAttempts'
        | 'maxInterruptions'
        | 'retry'
        | 'ackTimeoutMs'
        | 'inWorkMax'
        | 'rate'
        | 'tenants'
        | 'keep'
        | 'deadLetterTopic'
        | 'events'
      >
    | undefined
}

/** The field `settings` of a request that adds jobs. The engine checks its values. */
export const QUEUE_SETTINGS: Field<NonNullable<WithQueueSettings['settings']>> = {
  schema: {
    type: 'object',
    description: `Settings of the queue, as in \`PUT /v1/groups\`: ${Object.keys(SETTING_FIELDS)
      .map((name) => `\`${name}\``)
      .join(
        ', ',
      )}. They are a producer's: \`maxAttempts\`, \`retry\` and \`keep.done.ms\` apply only to its own jobs, and none overrules a worker or an operator.`,
  },
  parse: (value, name) =>
    typeof value === 'object' && value !== null && !Array.isArray(value)
      ? (parseFields(SETTING_FIELDS, value as Record<string, unknown>, 'field') as SomeGroupSettings)
      : refuse(`${name} is not a JSON object; send {"maxAttempts": ...}`),
}

/** A list of jobs to add. @param purpose  ends the first sentence of the description */
function newJobs<Job>(fields: Fields<Job>, countMin: number, purpose: string, advice: string): Field<readonly Job[]> {
  const counts = `${countMin} to ${TRANSACTION_BATCHES_MAX} jobs`
  const jobOf = (job: unknown) =>
    typeof job === 'object' && job !== null && !Array.isArray(job)
      ? (parseFields(fields, job as Record<string, unknown>, 'field') as Job)
      : refuse('it is not a JSON object; send {"body": ...}')
  return {
    schema: {
      type: 'array',
      minItems: countMin,
      maxItems: TRANSACTION_BATCHES_MAX,
      items: bodySchema(fields),
      description: `${counts}${purpose}, each with the fields of \`POST /v1/jobs\`. The size limit of one job applies to their total.`,
    },
    parse: (value, name) =>
      Array.isArray(value) && value.length >= countMin && value.length <= TRANSACTION_BATCHES_MAX
        ? mapJobs(value, jobOf, name)
        : refuse(`${name} is not a list of ${counts}; ${advice}`),
  }
}

/** A new job whose id the client may choose. */
export interface WithId {
  readonly id?: string | undefined
}

/** The field of {@link WithId}. */
export const OWN_ID: Field<string> = jobId(
  "The job's id: 24 random hexadecimal digits in lower case. While the queue keeps a job with this id, no second one is added. The id of another queue's job is refused. By default the broker chooses it.",
)

/** A request that may be sent by another user than its author, as from an outbox. */
export interface WithOwner {
  readonly owner?: string | undefined
}

/** The field of {@link WithOwner}. */
export const OWNER: Field<string> = textFilter(
  128,
  "The user to whom the new jobs belong: a name, or `token:` and the SHA-256 of one of the user's tokens in base64url. For another user you also need the permission to subscribe to the queues, or to administer them. By default, and if the token is revoked, they are yours.",
)

/** The jobs of one queue. */
export const NEW_JOBS: Field<readonly (Omit<CheckedJob, 'queue' | 'group' | 'topic'> & WithId)[]> = newJobs<
  Omit<CheckedJob, 'queue' | 'group' | 'topic'> & WithId
>({ ...JOB_FIELDS, id: OWN_ID }, 1, '', 'send more in several requests')

const { followUpOf: _followUpOf, ...CHILD_FIELDS } = JOB_FIELDS

/** A child that is added while its parent suspends. */
export type CheckedChild = Omit<CheckedJob, 'group' | 'topic' | 'followUpOf'>

/** The new children of a suspension. */
export const NEW_CHILDREN: Field<readonly CheckedChild[]> = newJobs<CheckedChild>(
  { queue: required(queueName('The queue, created if needed.')), ...CHILD_FIELDS },
  0,
  ' that are enqueued in the same step, and follow `after` as children',
  'for more, let each child split its own part',
)

/** The jobs that a request adds together with their parent. */
export interface WithChildren<Child> {
  /** They follow `after` as children. If the parent is a duplicate, they are skipped too. */
  readonly children?: readonly (Child & WithQueueSettings)[] | undefined
}

/** The field of {@link WithChildren}. */
export const OWN_CHILDREN: Field<readonly (CheckedChild & WithQueueSettings)[]> = newJobs<
  CheckedChild & WithQueueSettings
>(
  { queue: required(queueName('The queue, created if needed.')), ...CHILD_FIELDS, settings: QUEUE_SETTINGS },
  0,
  ' that are enqueued in the same step, unless this job is a duplicate, and follow `after` as children',
  'for more, let each child split its own part',
)

/** A child of a call. */
export type CalledChild = CheckedChild & WithQueueSettings & WithId

/** The fields of {@link CalledChild}. */
export const CALLED_FIELDS: Fields<CalledChild> = {
  queue: required(queueName('The queue, created if needed.')),
  ...CHILD_FIELDS,
  settings: QUEUE_SETTINGS,
  id: jobId('A random id that the worker has chosen, so that `notify` can name this job.'),
}
