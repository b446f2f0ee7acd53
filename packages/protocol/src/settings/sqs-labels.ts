import { GROUP_ATTEMPTS_MAX } from '../limits.js'
import { isOfQueue, QUEUES_PREFIX } from '../topics/queue-names.js'
import type { GroupSettings } from './group-setting-table.js'
import type { LabelChanges, Labels } from './labels.js'

/** The labels that are rules of a queue, for all its workers (docs/decisions/0079). */
const REDRIVE = 'sqs:RedrivePolicy'
const RETENTION = 'sqs:MessageRetentionPeriod'
/** Only a queue that SQS has made has it. */
const CREATED = 'sqs:CreatedTimestamp'
/** See {@link QueueRetention.fromOffset}. */
const RETENTION_FROM = 'sqs:RetentionFromOffset'
/** See {@link QueueRetention.ttlMs}. */
const RETENTION_AS_TTL = 'sqs:RetentionAsTtl'

/** The retention period of a queue in seconds, as at Amazon. */
export const RETENTION_SEC = { min: 60, max: 1_209_600, byDefault: 345_600 } as const

/** For how long the jobs of a queue may wait. */
export interface QueueRetention {
  readonly ms: number
  /** The jobs below this offset expire only by their own `ttlMs`, as in release 0.7.0. */
  readonly fromOffset: number
  /** Set in a queue of 0.7.0 until its period changes. Only SQS messages and copies expire there, by this `ttlMs`. */
  readonly ttlMs?: number
}

/** Where the dead jobs of a queue are copied to, and after how many attempts. */
export interface RedrivePolicy {
  readonly target: string
  readonly maxReceiveCount: number
  /** The attribute, in the same form for all equal policies. */
  readonly text: string
}

/** Undefined: the text is not the ARN of a queue. */
export function nameInArn(arn: string): string | undefined {
  return /^arn:[\w-]{1,32}:sqs:[\w-]{0,32}:\d{0,12}:(?=.{1,200}$)([\w.-]+(?:\/[\w.-]+){0,15})$/.exec(arn)?.[1]
}

/** Undefined: the text is no valid policy. */
export function parseRedrivePolicy(text: string): RedrivePolicy | undefined {
  try {
    const { deadLetterTargetArn, maxReceiveCount: count = 10 } = JSON.parse(text)
    const [target, maxReceiveCount] = [nameInArn(deadLetterTargetArn), Number(count)]
    if (target === undefined || !/^[1-9]\d*$/.test(count) || maxReceiveCount > GROUP_ATTEMPTS_MAX) return undefined
    return { target, maxReceiveCount, text: JSON.stringify({ deadLetterTargetArn, maxReceiveCount }) }
  } catch {
    return undefined
  }
}

/** The policy in the labels of a group. SQS lets a queue be its own target, which counts as no policy. */
export function redrivePolicyOf(group: string, labels: LabelChanges | null | undefined): RedrivePolicy | undefined {
  const policy = labels?.[REDRIVE] && isOfQueue(group) ? parseRedrivePolicy(labels[REDRIVE]) : undefined
  return policy && QUEUES_PREFIX + policy.target !== group ? policy : undefined
}

/** Undefined: SQS has not made the queue, and no period is set. */
export function retentionOf(group: string, labels: Labels | undefined): QueueRetention | undefined {
  if (labels === undefined || !isOfQueue(group)) return undefined
  const sec = Number(labels[RETENTION])
  const isSet = Number.isInteger(sec) && sec >= RETENTION_SEC.min && sec <= RETENTION_SEC.max
  if (!isSet && labels[CREATED] === undefined) return undefined
  const ms = 1000 * (isSet ? sec : RETENTION_SEC.byDefault)
  if (labels[RETENTION_AS_TTL] || !labels[RETENTION_FROM])
    return { ms, fromOffset: Number.POSITIVE_INFINITY, ttlMs: ms }
  return { ms, fromOffset: Number(labels[RETENTION_FROM]) }
}

/** What follows from a change of settings. `maxReceiveCount` and `maxAttempts` are one limit: each sets the other. */
export function impliedByLabels(
  group: string,
  { labels, maxAttempts }: { readonly labels?: LabelChanges; readonly maxAttempts?: number },
  known: Labels | undefined,
): { labels?: LabelChanges; maxAttempts?: number } {
  const after = Object.fromEntries(Object.entries({ ...known, ...labels }).filter(([, text]) => text)) as Labels
  const policy = redrivePolicyOf(group, after)
  const implied: ReturnType<typeof impliedByLabels> = {}
  const [oldMs, newMs] = [known, after].map((each) => retentionOf(group, each)?.ms)
  if (newMs !== oldMs) implied.labels = oldMs ? { [RETENTION_AS_TTL]: null } : { [RETENTION_FROM]: '0' }
  if (policy && labels?.[REDRIVE]) implied.maxAttempts = policy.maxReceiveCount
  else if (policy && typeof maxAttempts === 'number') {
    const text = JSON.stringify({ ...JSON.parse(policy.text), maxReceiveCount: maxAttempts })
    implied.labels = { ...implied.labels, [REDRIVE]: text }
  } else if (!policy && after[CREATED] && redrivePolicyOf(group, known))
    implied.maxAttempts = maxAttempts ?? GROUP_ATTEMPTS_MAX
  return implied
}

/**
 * The change that a queue of release 0.7.0 needs, whose labels only SQS clients obeyed; undefined: none.
 * @param logEndOffset  all jobs so far are below it
 */
export function upgradeOfLabels(
  group: string,
  { labels, maxAttempts }: GroupSettings,
  logEndOffset: number,
): Partial<GroupSettings> | undefined {
  const receives = redrivePolicyOf(group, labels)?.maxReceiveCount ?? maxAttempts
  const lacksStart = retentionOf(group, labels) !== undefined && labels![RETENTION_FROM] === undefined
  if (receives === maxAttempts && !lacksStart) return undefined
  return {
    maxAttempts: Math.min(receives, maxAttempts),
    ...(lacksStart && { labels: { [RETENTION_FROM]: String(logEndOffset), [RETENTION_AS_TTL]: 'true' } }),
  }
}
