import {
  CONTENT_TYPE_HEADER,
  CORRELATION_ID_HEADER,
  type DecodedRecord,
  decodeUtf8,
  encodeUtf8,
  GomqError,
  type Headers,
  isUtf8,
  jsonOf,
  MSGPACK_CONTENT_TYPE,
  RECORD_HEADERS_MAX,
  RECORD_OVERHEAD_BYTES_MAX,
  REPLY_TO_HEADER,
  type RecordInput,
  recordOverheadBytes,
} from '@gomq/protocol'
import { FieldWriter } from '../codec/field-writer.js'
import { fitsField, type Properties, type UserProperty, writeProperties } from '../codec/properties.js'

// Messages have the same keys and headers in every protocol. `docs/reference/mqtt-clients.md` has a table of the MQTT 5
// properties that correspond to them.

/** The user property that holds the key of the message. */
export const KEY_PROPERTY = 'gomq-key'

/** The user property that gives a client of a shared subscription the number of the attempt, from 1. */
const ATTEMPT_PROPERTY = 'gomq-attempt'

/**
 * Header that records the payload format of an MQTT 5 publisher. `text`: the publisher has marked the payload as text.
 * `bytes`: the payload must not be decoded as a GoMQ value, although its content type is msgpack.
 */
export const PAYLOAD_FORMAT_HEADER = 'payload-format'

/**
 * Header with all user properties as JSON. It is added if plain headers cannot represent them exactly: there are too
 * many, a name occurs twice or is reserved, or their order would be lost.
 */
const USER_PROPERTIES_HEADER = 'mqtt-user-properties'

const JSON_CONTENT_TYPE = 'application/json'

/** Headers with an MQTT 5 property of their own. */
const RESERVED: ReadonlySet<string> = new Set([
  CONTENT_TYPE_HEADER,
  REPLY_TO_HEADER,
  CORRELATION_ID_HEADER,
  PAYLOAD_FORMAT_HEADER,
  USER_PROPERTIES_HEADER,
])

/** Matches names that are integers. A JavaScript object lists these first, so headers would lose their order. */
const INDEX = /^\d+$/

/** Converts binary fields of MQTT to header values: valid UTF-8 becomes text. */
function textOrBytes(bytes: Uint8Array): string | Uint8Array {
  return isUtf8(bytes, 0, bytes.byteLength) ? decodeUtf8(bytes) : bytes
}

/**
 * Converts MQTT 5 properties to the key and headers of a record.
 * @throws GomqError LIMIT_EXCEEDED  key and headers are too large
 */
export function headersOf(properties: Properties): Pick<RecordInput, 'key' | 'headers'> {
  const { contentType, responseTopic, correlationData, payloadFormat, userProperties = [] } = properties
  const headers: Record<string, string | Uint8Array> = Object.create(null)
  if (contentType !== undefined) headers[CONTENT_TYPE_HEADER] = contentType
  if (responseTopic !== undefined) headers[REPLY_TO_HEADER] = responseTopic
  if (correlationData !== undefined) headers[CORRELATION_ID_HEADER] = textOrBytes(correlationData)
  if (payloadFormat === 1) headers[PAYLOAD_FORMAT_HEADER] = 'text'
  else if (contentType === MSGPACK_CONTENT_TYPE) headers[PAYLOAD_FORMAT_HEADER] = 'bytes'
  const key = addUserProperties(headers, userProperties)
  const hasHeaders = Object.keys(headers).length > 0
  const overhead = key === null && !hasHeaders ? 0 : recordOverheadBytes(key, headers)
  if (overhead > RECORD_OVERHEAD_BYTES_MAX)
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `the properties of the message have ${overhead} bytes; at most ${RECORD_OVERHEAD_BYTES_MAX} are allowed`,
    )
  return { key, headers: hasHeaders ? headers : null }
}

/** @returns the key of the message */
function addUserProperties(
  headers: Record<string, string | Uint8Array>,
  userProperties: readonly UserProperty[],
): string | null {
  const own = Object.keys(headers).length
  const key = userProperties[0]?.[0] === KEY_PROPERTY ? userProperties[0][1] : null
  const rest = key === null ? userProperties : userProperties.slice(1)
  const names = new Set(rest.map(([name]) => name))
  const fits = own + names.size < RECORD_HEADERS_MAX
  const isOdd = (name: string) => RESERVED.has(name) || name === KEY_PROPERTY || INDEX.test(name)
  const isExact = fits && names.size === rest.length && !rest.some(([name]) => isOdd(name))
  if (!isExact) headers[USER_PROPERTIES_HEADER] = JSON.stringify(userProperties)
  // If there is space, the properties also become plain headers. The JSON header, if set, has the complete list.
  if (fits) for (const [name, value] of rest) if (!RESERVED.has(name)) headers[name] = value
  return key
}

/**
 * Encodes the properties of a message, without their length prefix.
 * @param isJson   whether MQTT clients get the record's value as JSON
 * @param attempt  for a message of a group. It replaces an attempt that the publisher has passed on
 */
export function propertiesOf(record: DecodedRecord, isJson: boolean, attempt?: number): Uint8Array {
  const fields = new FieldWriter()
  const properties = toProperties(record, isJson)
  if (attempt === undefined) writeProperties(fields, properties)
  else {
    const others = properties.userProperties!.filter(([name]) => name !== ATTEMPT_PROPERTY)
    writeProperties(fields, { ...properties, userProperties: [...others, [ATTEMPT_PROPERTY, String(attempt)]] })
  }
  return fields.take()
}

function toProperties({ key, headers }: DecodedRecord, isJson: boolean): Properties {
  const userProperties: UserProperty[] = []
  if (key !== null) addProperty(userProperties, KEY_PROPERTY, key)
  if (headers === null) return { userProperties }
  const contentType = headers[CONTENT_TYPE_HEADER]
  const format = headers[PAYLOAD_FORMAT_HEADER]
  const replyTo = headers[REPLY_TO_HEADER]
  const correlationId = headers[CORRELATION_ID_HEADER]
  const listed = listedProperties(headers)
  const hasResponseTopic = typeof replyTo === 'string' && !/[+#]/.test(replyTo) && replyTo !== '' && fitsField(replyTo)
  if (listed === undefined)
    for (const name of Object.keys(headers)) if (!RESERVED.has(name)) addProperty(userProperties, name, headers[name]!)
  return {
    ...((isJson || format === 'text') && { payloadFormat: 1 }),
    ...(typeof contentType === 'string' &&
      fitsField(contentType) && { contentType: isJson ? JSON_CONTENT_TYPE : contentType }),
    ...(hasResponseTopic && { responseTopic: replyTo }),
    ...(correlationId !== undefined && correlationData(correlationId)),
    userProperties: listed ?? userProperties,
  }
}

/** Whether the value is a msgpack-encoded GoMQ value, which MQTT clients get as JSON. */
export function isPacked(headers: Headers): boolean {
  return headers[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE && headers[PAYLOAD_FORMAT_HEADER] === undefined
}

function correlationData(value: string | Uint8Array): Pick<Properties, 'correlationData'> {
  const bytes = typeof value === 'string' ? encodeUtf8(value) : value
  return bytes.byteLength > 0xffff ? {} : { correlationData: bytes }
}

/**
 * Adds a header as a user property. Bytes are encoded in base64, as over HTTP. A header that does not fit into MQTT
 * fields is left out.
 */
function addProperty(userProperties: UserProperty[], name: string, value: string | Uint8Array): void {
  const text = jsonOf(value) as string
  if (fitsField(name) && fitsField(text)) userProperties.push([name, text])
}

/**
 * The user properties from the JSON header, as the publisher sent them. Undefined if that header is missing or invalid;
 * then the plain headers are the user properties.
 */
function listedProperties(headers: Headers): readonly UserProperty[] | undefined {
  const list = headers[USER_PROPERTIES_HEADER]
  if (typeof list !== 'string') return undefined
  try {
    const parsed: unknown = JSON.parse(list)
    return Array.isArray(parsed) && parsed.every(isUserProperty) ? parsed : undefined
  } catch {
    // The header was not written by this code.
    return undefined
  }
}

function isUserProperty(value: unknown): value is UserProperty {
  return (
    Array.isArray(value) && value.length === 2 && value.every((text) => typeof text === 'string' && fitsField(text))
  )
}
