import type { OutgoingMessage } from '@gomq/client'
import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  DELAYED_PREFIX,
  decodeUtf8,
  errorMessage,
  groupOfQueue,
  isJobEnd,
  JOB_ID_PATTERN,
  jobTopicOf,
  parseJsonText,
  publishedTopicOf,
  qosOf,
  ttlMsOf,
} from '@gomq/protocol'
import { usageError } from '../output/exit.js'
import type { ExportedJob, FoundJob } from './exported-job.js'
import type { StoredRecord } from './stored-records.js'

/** Text is exported as it is. Binary data is exported as base64, so that no byte changes. */
type ExportedBytes = string | { readonly base64: string }

/** What a record of a message or a schedule contains. */
export interface ExportedContent {
  readonly key?: ExportedBytes
  readonly headers?: Readonly<Record<string, ExportedBytes>>
  readonly value: ExportedBytes
}

/**
 * A message in the form that `log export` writes, one per line. It has everything that `log import` needs to publish
 * the message again.
 */
export interface ExportedMessage extends ExportedContent {
  readonly topic: string
  readonly offset: number
  /** Set by the publisher; ms since 1970. */
  readonly timestamp: number
  readonly qos: 0 | 1 | 2
  readonly retain?: true
  /** Time from which the message is no longer delivered; ms since 1970. */
  readonly expiresAt?: number
  /** When a delayed message is due; ms since 1970. */
  readonly deliverAt?: number
  /** The time to live of a delayed message. It counts from the delivery, so there is no `expiresAt` yet. */
  readonly ttlMs?: number
  readonly job?: ExportedJob
  /** The job keeps its key and its `unique` name. */
  readonly exclusive?: true
  /** The checkpoint of the job, as msgpack. */
  readonly checkpoint?: ExportedBytes
  /** The records of the job's named steps, as msgpack. */
  readonly steps?: readonly ExportedBytes[]
  /** The job had ended before the export. If its `state` says otherwise, a user wants it to run again. */
  readonly hasEnded?: true | undefined
  /**
   * For a job: the ids of its log, where an import checks whether it has run. Missing or empty if the log is not known,
   * as in exports of 0.6.0, and in those that releases before 0.14.0 made of a named queue.
   */
  readonly notInto?: readonly string[] | undefined
}

/** A job to import, and where it came from. */
export interface ImportedJob extends ExportedJob {
  readonly origin: Pick<ExportedMessage, 'topic' | 'offset' | 'timestamp' | 'notInto' | 'hasEnded'>
  readonly reached: {
    readonly isExclusive: true | undefined
    readonly checkpoint: Uint8Array | undefined
    readonly steps: Uint8Array[] | undefined
  }
}

/**
 * @param deliverAt  given if the message is delayed
 * @throws GomqError  the text of the record is not UTF-8
 */
export function exportedMessage(
  batch: Uint8Array,
  record: StoredRecord,
  deliverAt?: number,
  { job, hasSuspended, isExclusive, steps }: Partial<FoundJob> = {},
  checkpoint?: Uint8Array,
): ExportedMessage {
  const { offset, timestamp } = record
  const ttlMs = hasSuspended ? 0 : ttlMsOf(batch)
  return {
    topic: job ? jobTopicOf(groupOfQueue(job.queue), job) : publishedTopicOf(batch),
    ...(job && { job }),
    ...(job && isJobEnd(job.state) && { hasEnded: true }),
    ...(isExclusive && { exclusive: true }),
    ...(checkpoint && { checkpoint: exported(checkpoint) }),
    ...(steps && { steps: steps.map(exported) }),
    offset,
    timestamp,
    qos: qosOf(batch) as 0 | 1 | 2,
    ...((attributesOf(batch) & Attribute.RETAIN) !== 0 && { retain: true }),
    ...(deliverAt !== undefined && { deliverAt }),
    ...(ttlMs > 0 &&
      (deliverAt === undefined || job?.state === 'queued' ? { expiresAt: appendTimeMsOf(batch) + ttlMs } : { ttlMs })),
    ...exportedContent(record),
  }
}

/** @throws GomqError  the text of the record is not UTF-8 */
export function exportedContent({ key, value, isText, headers }: StoredRecord): ExportedContent {
  return {
    ...(key !== null && { key: exported(key) }),
    ...(headers !== null && {
      headers: Object.fromEntries(Object.entries(headers).map(([name, each]) => [name, exported(each)])),
    }),
    value: exported(isText ? decodeUtf8(value) : value),
  }
}

/**
 * Parses an exported line into a message to publish. Key, headers, times and bytes stay the same. A message that was
 * stored with QoS 0 is published with QoS 1, because the broker does not acknowledge QoS 0.
 * @returns undefined if the message has expired, or expires before it is due
 * @throws GomqError INVALID_ARGUMENT  the line is not an exported message
 */
export function importedMessage(
  line: string,
  nowMs: number,
): (OutgoingMessage & { readonly job?: ImportedJob }) | undefined {
  const message = parsed(line)
  const { topic, timestamp, qos, retain = false, expiresAt, deliverAt, ttlMs, checkpoint } = message
  if (topic.startsWith(DELAYED_PREFIX))
    throw usageError(
      'it is a delayed message without its time, as gomqctl 0.3.0 exported them; export again with this version',
    )
  const dueMs = Math.max(nowMs, deliverAt ?? 0)
  if (expiresAt !== undefined && expiresAt <= dueMs) return undefined
  return {
    topic,
    // As a number, a stored time that seems to be in seconds would be refused.
    timestamp: new Date(timestamp),
    qos: qos === 2 ? 2 : 1,
    retain,
    ...(deliverAt !== undefined && { deliverAt }),
    ...(ttlMs !== undefined && { ttlMs }),
    ...(expiresAt !== undefined && { ttlMs: expiresAt - dueMs }),
    ...importedContent(message),
    ...(message.job && {
      job: {
        ...message.job,
        origin: { topic, timestamp, offset: message.offset, notInto: message.notInto, hasEnded: message.hasEnded },
        reached: {
          isExclusive: message.exclusive === true || undefined,
          checkpoint: checkpoint === undefined ? undefined : Buffer.from(imported(checkpoint)),
          steps: message.steps?.map((step) => Buffer.from(imported(step))),
        },
      },
    }),
  }
}

/** The reverse of {@link exportedContent}. */
export function importedContent({
  key,
  headers,
  value,
}: ExportedContent): Pick<OutgoingMessage, 'key' | 'headers' | 'value'> {
  return {
    ...(key !== undefined && { key: imported(key) }),
    ...(headers !== undefined && {
      headers: Object.fromEntries(Object.entries(headers).map(([name, each]) => [name, imported(each)])),
    }),
    value: imported(value),
  }
}

function exported(value: string | Uint8Array): ExportedBytes {
  return typeof value === 'string' ? value : { base64: Buffer.from(value).toString('base64') }
}

function imported(value: ExportedBytes): string | Uint8Array {
  return typeof value === 'string' ? value : new Uint8Array(Buffer.from(value.base64, 'base64'))
}

function parsed(line: string): ExportedMessage {
  let message: ExportedMessage
  try {
    message = parseJsonText(line) as ExportedMessage
  } catch (error) {
    const why = errorMessage(error).replace('line 1, ', '')
    throw usageError(`it is not a message from 'gomqctl log export': it ${why}`)
  }
  try {
    const { topic, timestamp, key = '', headers = {}, checkpoint = '', steps = [], value } = message
    if (
      typeof topic === 'string' &&
      (message.job === undefined || JOB_ID_PATTERN.test(message.job.id)) &&
      (message.notInto === undefined || Array.isArray(message.notInto)) &&
      typeof timestamp === 'number' &&
      [key, value, checkpoint, ...steps, ...Object.values(headers)].every(isExported)
    )
      return message
  } catch {
    // The error is thrown below.
  }
  throw usageError("it is not a message from 'gomqctl log export'")
}

function isExported(value: unknown): value is ExportedBytes {
  return typeof value === 'string' || typeof (value as { base64?: unknown } | null)?.base64 === 'string'
}
