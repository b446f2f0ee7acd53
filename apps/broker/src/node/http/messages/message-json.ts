import {
  Attribute,
  attributesOf,
  CONTENT_TYPE_HEADER,
  type DecodedRecord,
  type DeliveredRecords,
  decodeUtf8,
  GomqError,
  type Headers,
  jsonOf,
  MSGPACK_CONTENT_TYPE,
  ttlMsOf,
  unpackValue,
} from '@gomq/protocol'
import { type JsonSchema, objectSchema } from '../fields/json-schema.js'

/** A stored message as HTTP returns it. */
export interface MessageJson {
  readonly offset: number
  /** The producer's time, in milliseconds since 1970. */
  readonly timestamp: number
  /** Text, a JSON value or base64; see `encoding`. Null if the record cannot be decoded. */
  readonly value: unknown
  readonly encoding: 'text' | 'json' | 'base64' | 'bad'
  /** Length of the whole value as text. Present only if {@link value} was truncated. */
  readonly length?: number
  readonly key?: string
  /** Values that are not text are in base64. */
  readonly headers?: Readonly<Record<string, string>>
  readonly qos: number
  readonly retain: boolean
  /** Milliseconds after the append until the message expires; missing: never. */
  readonly ttlMs?: number
}

/** Schema of {@link MessageJson}. */
export const MESSAGE_SCHEMA: JsonSchema = objectSchema(
  {
    offset: {
      type: 'integer',
      minimum: -1,
      description: 'Offset in the log; -1 for QoS 0 without retain, which is not stored.',
    },
    qos: { enum: [0, 1, 2] },
    retain: { type: 'boolean' },
    ttlMs: { type: 'integer', minimum: 1, description: 'After this many ms it is no longer shown; missing: never.' },
    timestamp: { type: 'integer', description: "The producer's time, ms since 1970." },
    value: {
      description:
        'As `encoding` says; null if the record cannot be decoded. What JSON has no type for is text: dates in ISO 8601, bytes in base64, integers beyond 2^53 with all their digits, NaN and Infinity.',
    },
    encoding: { enum: ['text', 'json', 'base64', 'bad'] },
    length: {
      type: 'integer',
      description:
        'Present if the value was longer than `valueLength`: the characters of the whole value as text, of which `value` is the beginning.',
    },
    key: { type: 'string', description: 'Text, or bytes in base64; missing: none.' },
    headers: {
      type: 'object',
      additionalProperties: { type: 'string' },
      description: 'Text, or bytes in base64; missing: none.',
    },
  },
  ['ttlMs', 'length', 'key', 'headers'],
)

/**
 * The message at `index` of a batch. A message that cannot be decoded is marked as such, and does not hide the others.
 * @param batch  the batch, or its header
 */
export function messageJson(batch: Uint8Array, records: DeliveredRecords, index: number): MessageJson {
  const attributes = attributesOf(batch)
  const ttlMs = ttlMsOf(batch)
  const common = {
    offset: records.offsetAt(index),
    qos: attributes & Attribute.QOS_MASK,
    retain: (attributes & Attribute.RETAIN) !== 0,
    ...(ttlMs === 0 ? {} : { ttlMs }),
  }
  try {
    const record = records.record(index)
    return {
      ...common,
      timestamp: records.baseTimestampMs + record.timestampDeltaMs,
      ...valueJson(record),
      ...(record.key === null ? {} : { key: textOrBase64(record.key) }),
      ...(record.headers === null ? {} : { headers: headersJson(record.headers) }),
    }
  } catch (error) {
    if (!(error instanceof GomqError) || error.code !== 'BAD_RECORD') throw error
    return { ...common, timestamp: records.baseTimestampMs, value: null, encoding: 'bad' }
  }
}

/** Truncates the message's value to `lengthMax` characters. */
export function withShortValue(message: MessageJson, lengthMax: number): MessageJson {
  const { value, encoding } = message
  const text = encoding === 'json' ? JSON.stringify(value) : String(value)
  return text.length <= lengthMax ? message : { ...message, value: text.slice(0, lengthMax), length: text.length }
}

function valueJson(record: DecodedRecord): Pick<MessageJson, 'value' | 'encoding'> {
  if (record.headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE) {
    try {
      return { value: jsonOf(unpackValue(record.value)), encoding: 'json' }
    } catch {
      return { value: base64(record.value), encoding: 'base64' }
    }
  }
  try {
    return { value: decodeUtf8(record.value), encoding: 'text' }
  } catch {
    return { value: base64(record.value), encoding: 'base64' }
  }
}

function headersJson(headers: Headers): Record<string, string> {
  const json: Record<string, string> = Object.create(null)
  for (const name of Object.keys(headers)) json[name] = textOrBase64(headers[name]!)
  return json
}

/** Text as it is, bytes in base64. */
export function textOrBase64(value: string | Uint8Array): string {
  return typeof value === 'string' ? value : base64(value)
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')
}
