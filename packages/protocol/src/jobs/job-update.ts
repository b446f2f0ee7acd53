import type { DelayOptions } from '../batch/delay-options.js'
import { delayFor } from '../batch/delay-options.js'
import { CONTENT_TYPE_HEADER, type DecodedRecord, MSGPACK_CONTENT_TYPE, type RecordInput } from '../batch/record.js'
import type { JobUpdate } from '../packets/queue.js'
import { encodeUtf8 } from '../wire/utf8.js'
import { jobTopicOf } from './job-topics.js'
import { QUEUE_NOUNS } from './queue-words.js'

/**
 * The change of a job, from the options of a call.
 * @param content  the new value as it is encoded for a message without headers of its own
 * @throws GomqError INVALID_ARGUMENT
 */
export function jobUpdateOf(
  content: Pick<RecordInput, 'value' | 'headers'> | undefined,
  time: DelayOptions,
  priority: number | undefined,
): JobUpdate {
  // Refuses a priority that no job can have.
  jobTopicOf('', { priority })
  const delay = (time.delayMs ?? time.deliverAt) == null ? null : (delayFor(QUEUE_NOUNS, time) ?? 0)
  return { value: content === undefined ? null : valueIn(content), delay, priority: priority ?? null }
}

/** The record of a job with a new value. It keeps its key and its own headers. */
export function updatedRecord(
  record: DecodedRecord,
  { bytes, format }: NonNullable<JobUpdate['value']>,
): DecodedRecord {
  const headers = { ...record.headers }
  if (format === 'msgpack') headers[CONTENT_TYPE_HEADER] = MSGPACK_CONTENT_TYPE
  else if (headers[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE) delete headers[CONTENT_TYPE_HEADER]
  return { ...record, value: bytes, isText: format === 'text', headers }
}

function valueIn({ value, headers }: Pick<RecordInput, 'value' | 'headers'>): JobUpdate['value'] {
  if (typeof value === 'string') return { bytes: encodeUtf8(value), format: 'text' }
  return { bytes: value, format: headers === null ? 'bytes' : 'msgpack' }
}
