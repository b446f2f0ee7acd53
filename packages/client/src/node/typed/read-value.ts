import { isOfQueue } from '@gomq/protocol/internal'
import { decodeJson } from '../../session/value-codec.js'
import type { Message } from '../subscribing/message.js'
import { isCoerced } from './coercion.js'
import type { SchemaResult, StandardSchema } from './standard-schema.js'

/** `cause` is set if the message cannot be decoded. */
type Reading<T> = SchemaResult<T> & { readonly cause?: unknown }

/**
 * Validates a received value. If the schema refuses it, an empty payload is tried as null, and text as JSON. The value
 * itself goes first, because a schema may parse the text. A second reading that fits only by coercion does not count.
 * Jobs of queues are not tried again.
 */
export async function readValue<T>(schema: StandardSchema<unknown, T>, message: Message): Promise<Reading<T>> {
  const standard = schema['~standard']
  let value: unknown
  let first: Reading<T> | undefined
  try {
    value = message.value
  } catch (cause) {
    first = { issues: [], cause }
  }
  first ??= await standard.validate(value)
  if (first.issues === undefined || isOfQueue(message.topic)) return first
  if (typeof value !== 'string' && !isEmpty(message)) return first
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

/** Whether the payload has no bytes. False if the message cannot be decoded. */
export function isEmpty(message: Message): boolean {
  try {
    return message.bytes.length === 0
  } catch {
    return false
  }
}
