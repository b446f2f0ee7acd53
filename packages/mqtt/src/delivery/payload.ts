import { type DecodedRecord, encodeUtf8, packedText } from '@gomq/protocol'
import { isPacked } from '../mqtt5/message-properties.js'

/**
 * The value of a record as an MQTT client gets it: text and bytes unchanged, any other value as JSON, in the same form
 * as over HTTP.
 */
export function payloadOf({ value, headers }: DecodedRecord): Uint8Array {
  const text = headers !== null && isPacked(headers) ? packedText(value) : undefined
  return text === undefined ? value : encodeUtf8(text)
}
