import { GomqError, type Message } from '@gomq/client'
import { CONTENT_TYPE_HEADER, jsonOf, MSGPACK_CONTENT_TYPE, shellWord as quoted } from '@gomq/protocol'

/** How messages are printed; see {@link formatMessage}. */
export type Format = 'text' | 'raw' | 'json' | 'screen'

/** The printed fields of a message, which was delivered or read from the files of a log. */
export type PrintableMessage = Pick<Message, 'topic' | 'offset' | 'timestamp' | 'key' | 'value' | 'bytes' | 'headers'>

const LINE_FEED = new Uint8Array([0x0a])
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

/** Published bytes that the user has asked for. They are the only output that is not {@link cleaned}. */
export interface Verbatim {
  readonly verbatim: Uint8Array
}

/**
 * What to print for a message.
 * - `text`: its {@link payloadOf} and a line feed.
 * - `raw`: only the published bytes.
 * - `screen`: for a person, with control characters escaped. With `withTopic` the topic comes before the value.
 */
export function formatMessage(message: PrintableMessage, format: Format, withTopic = false): string | Verbatim {
  if (format === 'raw') return { verbatim: message.bytes }
  if (format === 'text') return { verbatim: Buffer.concat([payloadOf(message), LINE_FEED]) }
  if (format === 'json') return `${JSON.stringify(toJson(message))}\n`
  const topic = withTopic ? `${printable(message.topic)}  ` : ''
  return `${topic}${cleaned(valueText(message), 'person')}\n`
}

/** JSON if a msgpack value was published, otherwise the published bytes. */
export function payloadOf(message: PrintableMessage): Uint8Array {
  return isPacked(message) ? Buffer.from(valueText(message)) : message.bytes
}

/** A message as an object for JSON, with `value` for text and msgpack values, and `valueBase64` for other bytes. */
export function toJson(message: PrintableMessage): Record<string, unknown> {
  const value = contentOf(message)
  return {
    topic: message.topic,
    offset: message.offset,
    timestamp: timeText(message.timestamp),
    ...(message.key !== null && { key: asText(message.key) }),
    ...(value instanceof Uint8Array ? { valueBase64: base64(value) } : { value: jsonOf(value) }),
    ...(message.headers !== null && Object.keys(message.headers).length > 0 && { headers: headersToJson(message) }),
  }
}

/** A message as the fields of a table row: control characters escaped, and at most `width` characters of the value. */
export function toRow(
  message: PrintableMessage,
  width: number,
): [offset: string, time: string, topic: string, key: string, value: string] {
  return [
    String(message.offset),
    timeText(message.timestamp),
    printable(message.topic),
    message.key === null ? '' : printable(asText(message.key)),
    shorten(printable(valueText(message)), width),
  ]
}

/** ISO 8601. Publishers may set any timestamp, so one beyond the range of dates is printed as milliseconds. */
export function timeText(timeMs: number): string {
  const time = new Date(timeMs)
  return Number.isNaN(time.getTime()) ? String(timeMs) : time.toISOString()
}

/** Whether a msgpack value was published, not text or bytes. */
function isPacked({ headers }: PrintableMessage): boolean {
  return headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE
}

/** The published text or msgpack value, or the bytes if they are not text. */
function contentOf(message: PrintableMessage): unknown {
  let value: unknown
  try {
    value = message.value
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    value = message.bytes
  }
  return value instanceof Uint8Array ? (decoded(value) ?? value) : value
}

function valueText(message: PrintableMessage): string {
  const value = contentOf(message)
  if (typeof value === 'string') return value
  return value instanceof Uint8Array ? `base64:${base64(value)}` : JSON.stringify(jsonOf(value))
}

function headersToJson(message: PrintableMessage): Record<string, string> {
  const headers: Record<string, string> = Object.create(null) as Record<string, string>
  for (const [name, value] of Object.entries(message.headers ?? {})) headers[name] = asText(value)
  return headers
}

function asText(value: string | Uint8Array): string {
  return typeof value === 'string' ? value : (decoded(value) ?? `base64:${base64(value)}`)
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('base64')
}

function decoded(bytes: Uint8Array): string | undefined {
  try {
    return utf8.decode(bytes)
  } catch {
    return undefined
  }
}

const ESCAPES: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' }
/** Control characters, and characters that change the direction of text or break a line. */
const UNPRINTABLE = /[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu
const UNPRINTABLE_IN_LINES = /(?![\n\t])[\p{Cc}\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/gu
const BELOW_SPACE_IN_LINES = /[^\n\t -\uffff]/g

/** Text in one line, with characters escaped that would move the cursor or hide text. */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, escaped)
}

/** A {@link printable} text, quoted for a shell if necessary. */
export function shellWord(text: string): string {
  return quoted(printable(text))
}

/** Like {@link printable}, but keeps line feeds and tabs. JSON keeps its value, and for a program also its bytes. */
export function cleaned(text: string, reader: 'person' | 'program'): string {
  return text.replace(reader === 'person' ? UNPRINTABLE_IN_LINES : BELOW_SPACE_IN_LINES, escaped)
}

function escaped(character: string): string {
  return ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

function shorten(text: string, width: number): string {
  if (text.length <= width) return text
  const end = width - 1
  const isInsidePair = (text.charCodeAt(end - 1) & 0xfc00) === 0xd800
  return `${text.slice(0, isInsidePair ? end - 1 : end)}…`
}
