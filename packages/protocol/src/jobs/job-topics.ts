import { DELAYED_PREFIX, topicOfDelayed } from '../batch/delay.js'
import { BoundedMap } from '../bounded-map.js'
import { GomqError } from '../errors.js'
import { GROUP_ATTEMPTS_MAX, GROUP_PRIORITY_MAX } from '../limits.js'
import type { RetryDelays } from '../settings/group-setting-table.js'
import { validateRetry } from '../settings/group-settings.js'
import { checkWhole } from '../settings/setting-checks.js'
import { TENANT_BYTES_MAX } from '../settings/tenants.js'
import { shown } from '../text/shown-value.js'
import { isOfQueue, QUEUES_PREFIX } from '../topics/queue-names.js'
import { isUnicode, utf8Bytes } from '../wire/utf8.js'

/** Longest `kind` of a job, in bytes of UTF-8. */
export const JOB_KIND_BYTES_MAX = 128

/** Most kinds that a worker names to the broker. */
export const WORKER_KINDS_MAX = 1_000

/** Longest `attemptTimeoutMs` of a job: a day. */
export const JOB_TIMEOUT_MS_MAX = 86_400_000

/** How a job differs from its queue. */
export interface JobTraits {
  /** What sort of job it is, such as `welcome`, for its handler and for lists: text of up to 128 bytes. */
  readonly kind?: string | undefined
  /** 0 (default) to 9. Jobs with a higher priority go first. */
  readonly priority?: number | undefined
  /** Whose job it is: text of up to 256 bytes, without `/`, `+` and `#`. See the option `tenants` of the queue. */
  readonly tenant?: string | undefined
  /** Replaces the `maxAttempts` of the queue for this job. */
  readonly maxAttempts?: number | undefined
  /** Replaces the `retry` of the queue for this job. */
  readonly retry?: RetryDelays | undefined
  /** Milliseconds after which an attempt of this job fails: up to a day. Replaces the `timeoutMs` of its worker. */
  readonly attemptTimeoutMs?: number | undefined
}

const NO_TRAITS: JobTraits = {}
const KNOWN = new BoundedMap<string, JobTraits>(4_096)
/** The group of each topic that was found valid. */
const VALID = new BoundedMap<string, string>(4_096)

/**
 * The long topic of a queue's job: its traits as one text. Rows, packets, schedules and outboxes have the traits in
 * this form, and only this file reads it. Empty levels at the end are left out.
 *
 *     $queues/emails/$0                                no traits
 *     $queues/emails/$9/acme/welcome/3/1000..60000     priority, tenant, kind, maxAttempts, retry
 *     $queues/emails/$0////500,5000                    retry: { delaysMs: [500, 5000] }
 *     $queues/emails/$0/////30000                      attemptTimeoutMs
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function jobTopicOf(group: string, traits: JobTraits): string {
  const { kind, priority, tenant, maxAttempts, retry, attemptTimeoutMs } = traits
  if ((kind ?? priority ?? tenant ?? maxAttempts ?? retry ?? attemptTimeoutMs) == null) return `${group}/$0`
  if (priority != null) checkWhole("the job's priority", priority, 0, GROUP_PRIORITY_MAX, '; a higher one goes first')
  if (maxAttempts != null) checkWhole("the job's maxAttempts", maxAttempts, 1, GROUP_ATTEMPTS_MAX)
  if (retry != null) validateRetry(retry, 'job')
  if (attemptTimeoutMs != null) checkWhole("the job's attemptTimeoutMs", attemptTimeoutMs, 1, JOB_TIMEOUT_MS_MAX)
  if ((maxAttempts ?? retry ?? attemptTimeoutMs) == null && isPlain(kind) && isPlain(tenant))
    return `${group}/$${priority ?? 0}${kind ? `/${tenant ?? ''}/${kind}` : tenant ? `/${tenant}` : ''}`
  if (kind != null) checkText('kind', kind, JOB_KIND_BYTES_MAX)
  if (tenant != null) checkText('tenant', tenant, TENANT_BYTES_MAX)
  if (/[/+#]/.test(tenant ?? ''))
    refuse('tenant', tenant, "text without '/', '+' and '#'; pass it through encodeURIComponent")
  const delays = retry && ('delaysMs' in retry ? retry.delaysMs.join() : `${retry.firstMs}..${retry.maxMs}`)
  const escaped = kind?.replace(/[%/+#]/g, encodeURIComponent)
  const levels = [`$${priority ?? 0}`, tenant, escaped, maxAttempts, delays, attemptTimeoutMs]
  while (levels.at(-1) == null) levels.pop()
  return `${group}/${levels.join('/')}`
}

/** A long topic up to its priority, also below `$delayed/`. Jobs that have it in common can share a batch. */
export function shortTopicOf(topic: string): string {
  return topic.slice(0, topic.indexOf('/$', topic.indexOf(QUEUES_PREFIX)) + '/$0'.length)
}

/**
 * The long topic of a follow-up job that must run before the backlog, also below `$delayed/`. It gets one priority more
 * than the running job, so that a tree of jobs runs depth first.
 */
export function promotedTopicOf(topic: string, runningPriority: number): string {
  const at = shortTopicOf(topic).length - 1
  const least = Math.min(runningPriority + 1, GROUP_PRIORITY_MAX)
  return `${topic.slice(0, at)}${Math.max(Number(topic[at]), least)}${topic.slice(at + 1)}`
}

/** The traits in a topic that {@link jobTopicOf} has made; none for any other topic. */
export function jobTraitsOf(topic: string): JobTraits {
  if (!isOfQueue(topic)) return NO_TRAITS
  let traits = KNOWN.get(topic)
  if (traits === undefined) KNOWN.set(topic, (traits = parse(topic)))
  return traits
}

/** Whether the jobs of a topic, also below `$delayed/`, have an `attemptTimeoutMs`. That needs feature level 6. */
export function hasTimeLimit(topic: string): boolean {
  return jobTraitsOf(topic.startsWith(DELAYED_PREFIX) ? topicOfDelayed(topic) : topic).attemptTimeoutMs !== undefined
}

/** @throws GomqError INVALID_ARGUMENT  {@link jobTopicOf} does not make this topic for the group */
export function validateJobTopic(group: string, topic: string): void {
  if (VALID.get(topic) === group) return
  if (isOfQueue(group) && jobTopicOf(group, jobTraitsOf(topic)) === topic) return void VALID.set(topic, group)
  throw new GomqError(
    'INVALID_ARGUMENT',
    `${shown(topic)} is no topic for a job of ${shown(group)}; add the job to its queue, which chooses the topic`,
  )
}

function parse(topic: string): JobTraits {
  const [priority, tenant, kind, maxAttempts, retry, timeoutMs] = topic.slice(topic.indexOf('/$') + 2).split('/')
  return {
    priority: Number(priority),
    tenant: tenant || undefined,
    kind: kind ? kind.replace(/%(25|2F|2B|23)/g, (escaped) => decodeURIComponent(escaped)) : undefined,
    maxAttempts: maxAttempts ? Number(maxAttempts) : undefined,
    retry: retry ? retryOf(retry) : undefined,
    attemptTimeoutMs: timeoutMs ? Number(timeoutMs) : undefined,
  }
}

function retryOf(text: string): RetryDelays {
  const [firstMs, maxMs] = text.split('..').map(Number)
  return maxMs === undefined ? { delaysMs: text.split(',').map(Number) } : { firstMs: firstMs!, maxMs }
}

/** Whether a kind or a tenant is missing, or is valid as it is. Most are, and this is quick to see. */
function isPlain(text: string | undefined): boolean {
  return text === undefined || (typeof text === 'string' && /^[\w.:-]{1,128}$/.test(text))
}

function checkText(name: string, value: string, bytesMax: number): void {
  const isText = typeof value === 'string' && isUnicode(value) && /^\P{Cc}+$/u.test(value)
  if (!isText || utf8Bytes(value) > bytesMax) refuse(name, value, `text of 1 to ${bytesMax} bytes in one line`)
}

function refuse(name: string, value: unknown, expected: string): never {
  throw new GomqError('INVALID_ARGUMENT', `the job's ${name} is ${shown(value)}; it must be ${expected}`)
}
