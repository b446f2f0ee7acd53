import {
  Attribute,
  attributesOf,
  BatchBuilder,
  Compression,
  type Crc32,
  compressionOf,
  type DecodedRecord,
  decodeRecord,
  GomqError,
  type Headers,
  isOfQueue,
  JOB_HEADER,
  NO_PRODUCER,
  nounsOf,
  RECORD_HEADERS_MAX,
  recordCountOf,
  recordsStartOf,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import { SCHEDULE_MESSAGE_BYTES_MAX } from '../limits.js'

/** Names of the headers that are added to the message of a run. */
export const SCHEDULE_HEADERS = {
  name: 'schedule-name',
  /** When the run was due, as an ISO date. */
  time: 'schedule-time',
  /** If the run replaces missed runs: when the first of them was due. Otherwise missing. */
  missedSince: 'schedule-missed-since',
} as const

const HEADERS_MAX = RECORD_HEADERS_MAX - Object.keys(SCHEDULE_HEADERS).length

/** A run for which a message is made. Times are in ms since 1970. */
export interface Run {
  readonly name: string
  readonly dueMs: number
  /** Due time of the first run that this run replaces; equal to `dueMs` if it replaces none. */
  readonly firstMs: number
  /** Only for the schedule of a queue: the id of the run's job. */
  readonly jobId?: string | undefined
}

/**
 * The form in which a schedule stores a message. Equal messages have equal bytes.
 * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED  the message cannot be used in a schedule
 */
export function scheduledMessage(batch: Uint8Array, crc32: Crc32): Uint8Array {
  const attributes = attributesOf(batch)
  const topic = topicOf(batch)
  const subject = `the ${nounsOf(topic).message} of a schedule`
  if (recordCountOf(batch) !== 1 || compressionOf(batch) !== Compression.NONE)
    throw new GomqError('INVALID_ARGUMENT', 'a schedule must have one message, not compressed')
  if (attributes & Attribute.RETAIN)
    throw new GomqError('INVALID_ARGUMENT', `${subject} cannot be retained; leave out retain`)
  if ((attributes & Attribute.QOS_MASK) === 0)
    throw new GomqError('INVALID_ARGUMENT', `${subject} must be stored; use QoS 1 or 2`)
  if (batch.byteLength > SCHEDULE_MESSAGE_BYTES_MAX)
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `${subject} has ${batch.byteLength} bytes with its ${isOfQueue(topic) ? 'options' : 'topic'} and headers, and ${SCHEDULE_MESSAGE_BYTES_MAX} is the limit; send a reference to the data`,
    )
  const record = recordOf(batch)
  const headers = Object.keys(record.headers ?? {}).length
  const headersMax = HEADERS_MAX - Number(isOfQueue(topic))
  if (headers > headersMax)
    throw new GomqError('LIMIT_EXCEEDED', `${subject} has ${headers} headers, and ${headersMax} is the limit`)
  return pack(batch, record, 0, crc32)
}

/**
 * The message of a run. If it has no key, it gets the schedule's name as its key, so that groups can keep the order.
 * A job does not, because its queue would let all later runs wait for its retries.
 */
export function messageOfRun(
  message: Uint8Array,
  { name, dueMs, firstMs, jobId }: Run,
  nowMs: number,
  crc32: Crc32,
): Uint8Array {
  const record = recordOf(message)
  const headers: Headers = {
    ...record.headers,
    [SCHEDULE_HEADERS.name]: name,
    [SCHEDULE_HEADERS.time]: new Date(dueMs).toISOString(),
    ...(firstMs < dueMs && { [SCHEDULE_HEADERS.missedSince]: new Date(firstMs).toISOString() }),
    ...(jobId !== undefined && { [JOB_HEADER]: jobId }),
  }
  const key = record.key ?? (jobId === undefined ? name : null)
  return pack(message, { ...record, key, headers }, nowMs, crc32, `${name}@${dueMs}`)
}

/** The only record of a schedule's message. */
export function recordOf(batch: Uint8Array): DecodedRecord {
  return decodeRecord(batch, recordsStartOf(batch), batch.byteLength)
}

function pack(
  batch: Uint8Array,
  record: DecodedRecord,
  baseTimestampMs: number,
  crc32: Crc32,
  origin?: string,
): Uint8Array {
  const { key, value, isText, headers } = record
  const attributes = (attributesOf(batch) & Attribute.QOS_MASK) | (key === null ? 0 : Attribute.KEYED)
  const builder = new BatchBuilder(topicOf(batch), attributes, ttlMsOf(batch))
  builder.append({ timestampDeltaMs: 0, key, value, isText, headers, origin })
  return builder.finish({ baseTimestampMs, ...NO_PRODUCER }, crc32)
}
