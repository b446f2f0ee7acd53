import {
  bytesOf,
  CONTENT_TYPE_HEADER,
  decodeMessageText,
  decodeUtf8,
  GomqError,
  type Headers,
  MSGPACK_CONTENT_TYPE,
  MSGPACK_HEADERS,
  packedText,
  packValue,
  parseJson,
  parseJsonText,
  unpackValue,
} from '@gomq/protocol'

/** A value and its headers as a record stores them. */
export interface EncodedValue {
  readonly value: string | Uint8Array
  readonly headers: Headers | null
}

/** What a program can do with a value that cannot be decoded. */
export const WAY_OUT = 'read message.bytes instead, or skip the message with message.ack()'

/**
 * Encodes a value for a record. Text and bytes stay as they are; other values become msgpack with a `content-type`
 * header. Refuses values that `decodeValue` could not restore.
 *
 * @param bytesMax  largest msgpack value
 * @throws GomqError INVALID_ARGUMENT   the value cannot be published; the error names the invalid part
 * @throws GomqError MESSAGE_TOO_LARGE  the msgpack value has more than `bytesMax` bytes
 */
export function encodeValue(value: unknown, headers: Headers | null, bytesMax: number): EncodedValue {
  if (typeof value === 'string') {
    if (value.isWellFormed()) return { value, headers: withoutMsgpackType(headers) }
    throw new GomqError(
      'INVALID_ARGUMENT',
      'value contains half a surrogate pair, which is not valid Unicode; call toWellFormed() on text that you cut',
    )
  }
  const bytes = bytesOf(value)
  if (bytes !== undefined) return { value: bytes, headers }
  const packed = packValue(value, { bytesMax })
  if (headers === null) return { value: packed, headers: MSGPACK_HEADERS }
  return { value: packed, headers: { ...headers, [CONTENT_TYPE_HEADER]: MSGPACK_CONTENT_TYPE } }
}

/** A program may pass on the headers of a message that held an object. Their content type is wrong for text. */
function withoutMsgpackType(headers: Headers | null): Headers | null {
  if (headers?.[CONTENT_TYPE_HEADER] !== MSGPACK_CONTENT_TYPE) return headers
  const { [CONTENT_TYPE_HEADER]: _, ...others } = headers
  return Object.keys(others).length === 0 ? null : others
}

/** Like `decodeValue`, as text. A value that is neither text nor bytes becomes JSON. */
export function decodeAsText(bytes: Uint8Array, isText: boolean, headers: Headers | null): string {
  const isPacked = !isText && headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE
  return (isPacked ? packedText(bytes) : undefined) ?? decodeText(bytes)
}

/** Matches `application/json` and types such as `application/cloudevents+json`, also with parameters. */
const JSON_TYPE = /^\s*application\/([^\s;]+\+)?json\s*(;|$)/i

/** Whether the publisher has given the message a content type of JSON. */
export function isJson(headers: Headers | null): boolean {
  const type = headers?.[CONTENT_TYPE_HEADER]
  return typeof type === 'string' && JSON_TYPE.test(type)
}

/**
 * Parses JSON into the same value that `decodeValue` returns for a published object.
 *
 * @param expectedBy  why JSON is expected, for the error
 * @throws GomqError BAD_RECORD  the bytes are not valid JSON
 */
export function decodeJson(bytes: Uint8Array, expectedBy = 'the value has a content type of JSON'): unknown {
  try {
    return unpackValue(packValue(parseJson(decodeMessageText(bytes), parseJsonText)))
  } catch (cause) {
    const why = GomqError.from(cause).message
    throw new GomqError('BAD_RECORD', `${expectedBy}, but ${why}; ${WAY_OUT}`, { cause })
  }
}

/**
 * Decodes UTF-8 text.
 *
 * @throws GomqError BAD_RECORD  the bytes are not valid UTF-8
 */
export function decodeText(bytes: Uint8Array): string {
  try {
    return decodeUtf8(bytes)
  } catch (cause) {
    throw new GomqError('BAD_RECORD', `the value is not valid UTF-8; ${WAY_OUT}`, { cause })
  }
}
