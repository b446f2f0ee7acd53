import { CONTENT_TYPE_HEADER, isOfQueue, MSGPACK_CONTENT_TYPE } from '@gomq/protocol'
import { decodeJson } from '../../session/value-codec.js'
import type { Message } from '../subscribing/message.js'
import { messageOf } from '../thrown-value.js'
import { bufferOf } from './arriving-value.js'
import { isCoerced } from './coercion.js'
import type { SchemaResult, StandardSchema } from './standard-schema.js'

/** `cause` is set if the message cannot be decoded. */
type Reading<T> = SchemaResult<T> & { readonly cause?: unknown }

/** The option `payload` of a typed topic. */
export type PayloadForm = 'bytes' | 'text' | 'json'

const EMPTY_ADVICE =
  '; its payload is empty, as in a tombstone or a cleared retained value; to receive it as null, let the schema allow null'
const FORM_ADVICE = "; to say how payloads are read, give mq.topic the option payload: 'bytes', 'text' or 'json'"

/**
 * Validates a received value. If the schema refuses it, an empty payload is tried as null, and text as JSON. The value
 * itself goes first, because a schema may parse the text. A second reading that fits only by coercion does not count.
 * Jobs of queues are not tried again.
 *
 * @param form  the only way to read a payload that is not empty
 */
export async function readValue<T>(
  schema: StandardSchema<unknown, T>,
  message: Message,
  form?: PayloadForm,
): Promise<Reading<T>> {
  const standard = schema['~standard']
  let value: unknown
  let first: Reading<T> | undefined
  try {
    value = form === 'json' ? jsonOf(message) : form === 'bytes' ? bufferOf(message.bytes) : message[form ?? 'value']
  } catch (cause) {
    first = { issues: [], cause }
  }
  first ??= await standard.validate(value)
  if (form === 'json' && first.issues === undefined && (await isCoerced(schema, value, first.value)))
    return { issues: [{ message: 'null, a boolean or a list is not coerced into a value' }] }
  if (first.issues === undefined || isOfQueue(message.topic)) return first
  if ((form !== undefined || typeof value !== 'string') && !isEmpty(message)) return first
  try {
    const other = isEmpty(message) ? null : decodeJson(message.bytes)
    const second = await standard.validate(other)
    if (second.issues === undefined) return (await isCoerced(schema, other, second.value)) ? first : second
    // The issues of an object name its invalid field.
    return Object(other) === other ? second : first
  } catch {
    // The text is not JSON, or a transformation has expected text.
    return first
  }
}

/** What the error for a refused message says about its payload; empty if reading it is not the problem. */
export function payloadAdvice(message: Message, form: PayloadForm | undefined): string {
  if (isOfQueue(message.topic)) return ''
  if (isEmpty(message)) return EMPTY_ADVICE
  if (form !== undefined) return form === 'text' ? "; the value is read with payload: 'text'" : ''
  let value: unknown
  try {
    value = message.value
    if (typeof value !== 'string') return value instanceof Uint8Array ? FORM_ADVICE : ''
    if (!/^\s*[{[]/.test(value)) return FORM_ADVICE
    decodeJson(message.bytes)
    return ''
  } catch (error) {
    // The error names the cause already if the value cannot be decoded.
    return value === undefined
      ? ''
      : `; its payload is broken JSON (it ${messageOf((error as Error).cause)})${FORM_ADVICE}`
  }
}

/** A Node.js publisher sends its objects as msgpack. */
function jsonOf(message: Message): unknown {
  if (message.headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE) return message.value
  return decodeJson(message.bytes, "the value is read with payload: 'json'")
}

/** Whether the payload has no bytes. False if the message cannot be decoded. */
function isEmpty(message: Message): boolean {
  try {
    return message.bytes.length === 0
  } catch {
    return false
  }
}
