import { BoundedMap } from './bounded-map.js'
import { GomqError } from './errors.js'
import type { RetryDelays } from './group-setting-table.js'
import { validateRetry } from './group-settings.js'
import { GROUP_ATTEMPTS_MAX, GROUP_PRIORITY_MAX } from './limits.js'
import { isOfQueue } from './queue-names.js'
import { checkWhole } from './setting-checks.js'
import { shown } from './shown-value.js'
import { TENANT_BYTES_MAX } from './tenants.js'
import { isUnicode, utf8Bytes } from './utf8.js'

/** Longest `kind` of a job, in bytes of UTF-8. */
export const JOB_KIND_BYTES_MAX = 128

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
}

const NO_TRAITS: JobTraits = {}
const KNOWN = new BoundedMap<string, JobTraits>(4_096)

/**
 * The topic of a queue's job. It holds the job's traits, so that the broker knows them without opening a batch, and
 * they pass through delays, schedules and outboxes. Empty levels at the end are left out.
 *
 *     $queues/emails/$0                                no traits
 *     $queues/emails/$9/acme/welcome/3/1000..60000     priority, tenant, kind, maxAttempts, retry
 *     $queues/emails/$0////500,5000                    retry: { delaysMs: [500, 5000] }
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function jobTopicOf(group: string, { kind, priority, tenant, maxAttempts, retry }: JobTraits): string {
  if ((kind ?? priority ?? tenant ?? maxAttempts ?? retry) == null) return `${group}/$0`
  if (priority != null) checkWhole("the job's priority", priority, 0, GROUP_PRIORITY_MAX, '; a higher one goes first')
  if (maxAttempts != null) checkWhole("the job's maxAttempts", maxAttempts, 1, GROUP_ATTEMPTS_MAX)
  if (retry != null) validateRetry(retry)
  if (kind != null) checkText('kind', kind, JOB_KIND_BYTES_MAX)
  if (tenant != null) checkText('tenant', tenant, TENANT_BYTES_MAX)
  if (/[/+#]/.test(tenant ?? ''))
    refuse('tenant', tenant, "text without '/', '+' and '#'; pass it through encodeURIComponent")
  const delays = retry && ('delaysMs' in retry ? retry.delaysMs.join() : `${retry.firstMs}..${retry.maxMs}`)
  const levels = [`$${priority ?? 0}`, tenant, kind?.replace(/[%/+#]/g, encodeURIComponent), maxAttempts, delays]
  while (levels.at(-1) == null) levels.pop()
  return `${group}/${levels.join('/')}`
}

/** The traits in a topic that {@link jobTopicOf} has made; none for any other topic. */
export function jobTraitsOf(topic: string): JobTraits {
  if (!isOfQueue(topic)) return NO_TRAITS
  let traits = KNOWN.get(topic)
  if (traits === undefined) KNOWN.set(topic, (traits = parse(topic)))
  return traits
}

/** @throws GomqError INVALID_ARGUMENT  {@link jobTopicOf} does not make this topic for the group */
export function validateJobTopic(group: string, topic: string): void {
  if (isOfQueue(group) && jobTopicOf(group, jobTraitsOf(topic)) === topic) return
  throw new GomqError(
    'INVALID_ARGUMENT',
    `${shown(topic)} is no topic for a job of ${shown(group)}; add the job to its queue, which chooses the topic`,
  )
}

function parse(topic: string): JobTraits {
  const [priority, tenant, kind, maxAttempts, retry] = topic.slice(topic.indexOf('/$') + 2).split('/')
  return {
    priority: Number(priority),
    tenant: tenant || undefined,
    kind: kind ? kind.replace(/%(25|2F|2B|23)/g, (escaped) => decodeURIComponent(escaped)) : undefined,
    maxAttempts: maxAttempts ? Number(maxAttempts) : undefined,
    retry: retry ? retryOf(retry) : undefined,
  }
}

function retryOf(text: string): RetryDelays {
  const [firstMs, maxMs] = text.split('..').map(Number)
  return maxMs === undefined ? { delaysMs: text.split(',').map(Number) } : { firstMs: firstMs!, maxMs }
}

function checkText(name: string, value: string, bytesMax: number): void {
  const isText = typeof value === 'string' && isUnicode(value) && /^\P{Cc}+$/u.test(value)
  if (!isText || utf8Bytes(value) > bytesMax) refuse(name, value, `text of 1 to ${bytesMax} bytes in one line`)
}

function refuse(name: string, value: unknown, expected: string): never {
  throw new GomqError('INVALID_ARGUMENT', `the job's ${name} is ${shown(value)}; it must be ${expected}`)
}
