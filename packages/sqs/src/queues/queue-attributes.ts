import type { SomeGroupSettings } from '@gomq/api'
import {
  GROUP_ACK_TIMEOUT_MS_MIN,
  GROUP_ATTEMPTS_MAX,
  type GroupSettings,
  parseRedrivePolicy,
  RETENTION_SEC,
} from '@gomq/protocol'
import { DELAY_SEC_MAX, MESSAGE_BYTES_MAX, VISIBILITY_SEC_MAX, WAIT_SEC_MAX } from '../limits.js'
import { SqsError, shortened } from '../sqs-error.js'
import { isFifo } from './addresses.js'
import { parseAllowPolicy } from './redrive-allow-policy.js'

/** Attributes of a queue by name. An empty text means that the queue has no such attribute. */
export type Attributes = Readonly<Record<string, string>>

/** Begins the labels that hold attributes. All other labels are tags. */
export const ATTRIBUTE_LABEL = 'sqs:'

interface Attribute {
  readonly byDefault: string
  /** The value in its usual form; undefined: it is not valid. */
  parse(text: string): string | undefined
  /** Why a value is not valid. */
  readonly rule: string
  /** Only FIFO queues have it. The value says how Amazon refuses it for other queues. */
  readonly ofFifo?: 'unknown' | 'explained'
  readonly isReadOnly?: true
}

const NO_POLICIES = 'GoMQ has no queue policies. Give permissions with gomqctl users and gomqctl roles'
const NO_ENCRYPTION = 'GoMQ does not encrypt stored messages. Encrypt the disk, or the bodies'
const TIMESTAMP: Attribute = { ...integer(0, Number.MAX_SAFE_INTEGER, 0), isReadOnly: true }

const ATTRIBUTES = new Map(
  Object.entries<Attribute>({
    DelaySeconds: integer(0, DELAY_SEC_MAX, 0),
    MaximumMessageSize: integer(1024, MESSAGE_BYTES_MAX, MESSAGE_BYTES_MAX),
    MessageRetentionPeriod: integer(RETENTION_SEC.min, RETENTION_SEC.max, RETENTION_SEC.byDefault),
    ReceiveMessageWaitTimeSeconds: integer(0, WAIT_SEC_MAX, 0),
    VisibilityTimeout: integer(0, VISIBILITY_SEC_MAX, 30),
    RedrivePolicy: {
      byDefault: '',
      parse: (text) => text && parseRedrivePolicy(text)?.text,
      rule: `Must be JSON with a deadLetterTargetArn, and a maxReceiveCount from 1 to ${GROUP_ATTEMPTS_MAX}`,
    },
    FifoQueue: { ...choice('true'), rule: 'Modifying queue type is not supported', ofFifo: 'unknown' },
    ContentBasedDeduplication: { ...choice('false', 'true'), ofFifo: 'unknown' },
    DeduplicationScope: { ...choice('queue', 'messageGroup'), ofFifo: 'explained' },
    FifoThroughputLimit: { ...choice('perQueue', 'perMessageGroupId'), ofFifo: 'explained' },
    Policy: { ...choice(''), rule: NO_POLICIES },
    RedriveAllowPolicy: {
      byDefault: '',
      parse: (text) => text && parseAllowPolicy(text)?.text,
      rule: 'Must be JSON with the redrivePermission allowAll or denyAll, or byQueue with 1 to 10 sourceQueueArns',
    },
    SqsManagedSseEnabled: {
      ...choice('false'),
      rule: `${NO_ENCRYPTION}. In the Terraform module terraform-aws-modules/sqs, set sqs_managed_sse_enabled and dlq_sqs_managed_sse_enabled to false`,
    },
    KmsMasterKeyId: { ...choice(''), rule: NO_ENCRYPTION },
    KmsDataKeyReusePeriodSeconds: { ...choice('', '300'), rule: NO_ENCRYPTION },
    CreatedTimestamp: TIMESTAMP,
    LastModifiedTimestamp: TIMESTAMP,
  }),
)

/** Checks the attributes that a client gives a queue. @throws SqsError */
export function checkedAttributes(queue: string, given: readonly [string, string][]): Attributes {
  const checked: Record<string, string> = {}
  for (const [name, text] of given) {
    const attribute = ATTRIBUTES.get(name)
    const refusal = isFifo(queue) ? undefined : attribute?.ofFifo
    if (attribute === undefined || attribute.isReadOnly || refusal === 'unknown') throw unknownAttribute(name)
    if (refusal === 'explained')
      throw new SqsError('InvalidAttributeName', `You can specify the ${name} only when FifoQueue is set to true.`)
    const value = attribute.parse(text)
    if (value === undefined)
      throw new SqsError('InvalidAttributeValue', `Invalid value for the parameter ${name}. Reason: ${attribute.rule}.`)
    checked[name] = value
  }
  return checked
}

/** All attributes that follow from settings. Labels can also be set over HTTP, so invalid ones are ignored. */
export function attributesOf(queue: string, { labels, ackTimeoutMs }: GroupSettings): Attributes {
  const attributes: Record<string, string> = {}
  for (const [name, { parse, byDefault, ofFifo }] of ATTRIBUTES)
    attributes[name] = ofFifo && !isFifo(queue) ? '' : (parse(labels?.[ATTRIBUTE_LABEL + name] ?? '') ?? byDefault)
  attributes['VisibilityTimeout'] = String(ackTimeoutMs > leaseMsOf(0) ? Math.ceil(ackTimeoutMs / 1000) : 0)
  return attributes
}

/**
 * The change of settings that gives a queue these attributes.
 * A dead job that has a copy is kept for the retention period.
 * @param known  what the queue has now
 */
export function settingsFor(
  { VisibilityTimeout: visibility, ...changed }: Attributes,
  known: { readonly retentionMs: number | undefined; readonly redrive?: object | undefined },
): SomeGroupSettings {
  const { RedrivePolicy: policy, MessageRetentionPeriod: retention } = changed
  const keepMs = retention ? 1000 * Number(retention) : policy ? known.retentionMs : undefined
  return {
    labels: Object.fromEntries(Object.entries(changed).map(([name, value]) => [ATTRIBUTE_LABEL + name, value || null])),
    ...(visibility && { ackTimeoutMs: leaseMsOf(Number(visibility)) }),
    ...(policy && { maxInterruptions: false }),
    ...((policy ?? known.redrive) && keepMs !== undefined && { keep: { dead: { ms: keepMs } } }),
  }
}

/** The value of an attribute that was never set. */
export function defaultOf(name: string): string {
  return ATTRIBUTES.get(name)!.byDefault
}

/** The lease for a visibility timeout. The shortest lease stands for 0. */
export function leaseMsOf(visibilitySec: number): number {
  return Math.max(1000 * visibilitySec, GROUP_ACK_TIMEOUT_MS_MIN)
}

/** The error for the name of an attribute. */
export function unknownAttribute(name: string): SqsError {
  return new SqsError('InvalidAttributeName', `Unknown Attribute ${shortened(name)}.`)
}

function integer(min: number, max: number, byDefault: number): Attribute {
  return {
    byDefault: String(byDefault),
    parse: (text) =>
      /^\d+$/.test(text) && Number(text) >= min && Number(text) <= max ? String(Number(text)) : undefined,
    rule: `Must be between ${min} and ${max}`,
  }
}

/** The first value is the default. */
function choice(...values: string[]): Attribute {
  return {
    byDefault: values[0]!,
    parse: (text) => values.find((value) => value.toLowerCase() === text.toLowerCase()),
    rule: `Must be ${values.join(' or ')}`,
  }
}
