import {
  completeGroupSettings,
  type GroupSettingsPart,
  groupOfQueue,
  JOB_TRAIT_NAMES,
  type JobTraits,
  jobTopicOf,
  type KeepSettings,
  queueNameWarning,
  type Rate,
  refuseZeroLimits,
  type TenantSettings,
  tenantLevelOf,
  withZeroForNone,
} from '@gomq/protocol'
import type { GroupOptions } from '../groups/group-options.js'
import type { Job, JobCommit } from '../jobs/job.js'
import { JOB_OPTION_NAMES, type JobOptions, jobRequest } from '../jobs/job-options.js'
import { checkNames } from '../options/option-names.js'
import { isRecord, listOf, refuse, warnOnce } from '../options/option-rules.js'
import type { Duration, WithDurations } from '../options/temporal.js'
import { checkValue } from '../typed/check-value.js'
import type { StandardSchema } from '../typed/standard-schema.js'
import type { WorkerOptions } from '../workers/worker.js'
import { checkKinds, type JobKinds, schemaOfKind } from './job-kinds.js'

/** The settings of a queue that mean the same for a group. */
type SharedSetting = 'ackTimeoutMs' | 'maxAttempts' | 'maxInterruptions' | 'retry' | 'inWorkMax'

/**
 * The settings of a queue. A worker applies them when it starts, and those that are left out stay as they are. A
 * producer gives `maxAttempts`, `retry` and `keep.done.ms` only to its own jobs, and overrules no worker or operator.
 */
export interface QueueOptions extends Pick<GroupOptions, SharedSetting> {
  /**
   * How many jobs start in any stretch of time, on all workers together, spread evenly: `{ count: 30, perMs: 60_000 }`.
   * With `costPerJob` it counts what handlers `charge`. By default, or with `false`, there is no limit.
   */
  readonly rate?: WithDurations<Rate> | false
  /**
   * Limits the number and the age of finished jobs: `{ done: { count: 1000 }, dead: { ms } }`. By default, or with
   * `false`, the queue keeps 100,000 done or cancelled jobs for a day, and all dead jobs. Each limit that is left out
   * stays as it is.
   */
  readonly keep?: WithDurations<KeepSettings> | false
  /** A topic that gets a copy of each dead job. By default there is none: the job itself stays in the queue. */
  readonly deadLetterTopic?: string
  /**
   * Gives the next free worker a job of the `tenant` that has the fewest running. `true` sets no limits, and `false`
   * ends the sharing.
   */
  readonly tenants?: WithDurations<Omit<TenantSettings, 'by'>> | boolean
  /** Whether the broker publishes the outcomes and the progress of its jobs, for `queue.events`. Off by default. */
  readonly events?: boolean
  /** Checks each value when it is added and when a worker gets it. A job that does not match is dead at once. */
  readonly schema?: StandardSchema
  /** In place of `schema`: the kinds of its jobs, each with a schema or with `jobKind<Value, Result>()`. */
  readonly kinds?: JobKinds
  /** @ignore  Has no effect: every queue is strict. */
  readonly strictCheckpoints?: boolean
}

/** Options of `queue.add`. */
export interface QueueJobOptions extends Omit<JobOptions, 'keepMs'>, WithDurations<JobTraits> {
  /** Jobs with the same key, such as an account's id, run one at a time. Those of one priority keep their order. */
  readonly key?: string | Uint8Array | null | undefined
  /** Milliseconds for which the job is `delayed`, by the broker's clock; at most ten years. It is stored at once. */
  readonly delayMs?: Duration | undefined
  /**
   * An id of 1 to 256 bytes in UTF-8. For `dedupeMs`, and while the first job with this id is delayed, `add` stores no
   * other and gives the first, with `isDuplicate`. Unlike with `unique`, that holds after the job has finished.
   */
  readonly dedupeId?: string | undefined
  /** Replaces `keep.done.ms` of the queue for this job: a second to 30 days. */
  readonly keepMs?: Duration | undefined
}

/** Options of `queue.prepare`. */
export type PrepareOptions = Omit<QueueJobOptions, 'after' | 'onChildFailure' | 'qos' | 'signal' | 'timeoutMs'>

/** Options of `queue.work`. */
export type QueueWorkerOptions = Pick<WorkerOptions, 'concurrency' | 'timeoutMs' | 'signal' | 'prefetch'>

/** A `Queue`, for the calls that add jobs to it in another way. */
export interface QueueOf<Result, Input> {
  readonly name: string
  readonly work: unknown
  add(value: Input): Promise<Job<Result, unknown, Input>>
}

/** A queue whose options are checked. */
export interface QueueTarget {
  readonly name: string
  readonly group: string
  /** Null: the program names none. */
  readonly settings: GroupSettingsPart | null
  readonly schema: StandardSchema | undefined
  readonly kinds?: JobKinds | undefined
}

const STORED_NAMES = [
  'ackTimeoutMs',
  'maxAttempts',
  'maxInterruptions',
  'retry',
  'inWorkMax',
  'rate',
  'keep',
  'deadLetterTopic',
  'tenants',
  'events',
]
const QUEUE_NAMES = [...STORED_NAMES, 'schema', 'kinds', 'strictCheckpoints']
const ADD_NAMES = [...JOB_TRAIT_NAMES, ...JOB_OPTION_NAMES]

/** @throws GomqError INVALID_ARGUMENT, INVALID_TOPIC */
export function queueTarget(name: string, options: QueueOptions): QueueTarget {
  const group = groupOfQueue(name)
  const warning = queueNameWarning(name)
  if (warning !== undefined) warnOnce(warning, warning)
  if (Object(options)['~standard'] !== undefined) refuse('the last argument', 'a schema', 'options: write { schema }')
  const { schema, kinds, strictCheckpoints: _, tenants, ...rest } = checkNames('queue', options, QUEUE_NAMES)
  if (schema != null && typeof schema['~standard']?.validate !== 'function')
    refuse('schema', schema, 'one of zod, valibot or any library with Standard Schema')
  if (kinds != null) checkKinds(kinds)
  if (kinds != null && schema != null) refuse('schema', schema, 'none beside kinds: each kind has its own')
  if (tenants != null && typeof tenants !== 'boolean' && (!isRecord(tenants) || 'by' in tenants))
    refuse('tenants', tenants, 'true, or limits such as { inWorkMax: 5 }; each job names its own tenant')
  const by = { topicLevel: tenantLevelOf(group) }
  const settings = withZeroForNone({ ...rest, tenants: tenants && { ...(tenants === true ? {} : tenants), by } })
  completeGroupSettings(group, settings)
  const isEmpty = Object.values(settings).every((value) => value == null)
  return {
    name,
    group,
    settings: isEmpty ? null : settings,
    schema: schema ?? undefined,
    kinds: kinds ?? undefined,
  }
}

/** The settings of `queue.set`. @throws GomqError INVALID_ARGUMENT, INVALID_TOPIC */
export function changedSettings(
  name: string,
  given: QueueOptions & { readonly pin?: boolean },
): GroupSettingsPart | null {
  const { pin, ...settings } = checkNames('set', given, [...STORED_NAMES, 'pin'])
  if (typeof (pin ?? false) !== 'boolean') refuse('pin', pin, 'true or false')
  refuseZeroLimits('queue', { ...settings, tenants: settings.tenants !== true && settings.tenants })
  return queueTarget(name, settings).settings
}

/**
 * Checks the options of a queue's job, as `jobRequest` does, and finds its topic.
 * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED, NO_SUCH_JOB
 */
export function queueJobRequest(
  queue: Pick<QueueTarget, 'group' | 'settings'>,
  given: QueueJobOptions,
  commit?: JobCommit,
): ReturnType<typeof jobRequest> & { readonly topic: string } {
  const topic = jobTopicOf(queue.group, checkNames('add', given, ADD_NAMES))
  const { job, options } = jobRequest(queue.group, given, commit, queue)
  return { topic, options, job }
}

/** The value and the unchecked options of each job that `addAll` got. @throws GomqError INVALID_ARGUMENT */
export function newJobsIn<Value>(
  jobs: Iterable<QueueJobOptions & { readonly value: Value }>,
): { readonly value: Value; readonly options: QueueJobOptions }[] {
  return listOf('the jobs', jobs, 'an array of jobs, such as [{ value }]').map((job, i) => {
    if (!('value' in Object(job))) refuse(`the job at index ${i}`, job, 'an object such as { value, delayMs }')
    const { value, ...options } = job
    return { value, options }
  })
}

/**
 * Checks the kind and the value of a new job. Returns a promise only if the schema is async.
 * @throws GomqError INVALID_ARGUMENT
 */
export function checkJob(
  { name, schema, kinds }: QueueTarget,
  value: unknown,
  options: Pick<JobTraits, 'kind'>,
): Promise<void> | undefined {
  const own = kinds === undefined ? schema : schemaOfKind(kinds, options.kind)
  return own && checkValue(name, own, value)
}
