import { type LogPosition, parseDuration, parsePosition, parseSize } from '@gomq/api'
import { type Compression, GomqError } from '@gomq/client'
import {
  groupOfQueue,
  meansOff,
  meansOn,
  queueInOption,
  SESSION_NEVER_EXPIRES,
  validateGroupName,
  validateTopicFilter,
  validateTopicName,
} from '@gomq/protocol'
import { InvalidArgumentError } from 'commander'
import { usageError } from '../output/exit.js'

/** Options of the connection and the session, which every command takes. */
export interface ConnectionFlags {
  readonly clientId?: string
  readonly username?: string
  readonly password?: string
  readonly passwordFile?: string
  /** Paths of PEM files: the CA certificates that sign brokers' certificates, the client's certificate, and its key. */
  readonly ca?: string
  readonly cert?: string
  readonly certKey?: string
  /** Seconds between keep-alive messages. */
  readonly keepAlive?: number
  /** True: the broker discards the client's session. False: it keeps the session with all subscriptions. */
  readonly cleanSession?: boolean
  /** Seconds that the broker keeps the session after the connection has ended. */
  readonly sessionExpiry?: number
  readonly compression?: Compression
  readonly willTopic?: string
  readonly willMessage?: string
  readonly willQos?: 0 | 1 | 2
  readonly willRetain?: boolean
}

/** How results are printed. */
export interface OutputOptions {
  readonly json: boolean
  readonly quiet: boolean
}

/** Options of every command. */
export interface GlobalOptions extends ConnectionFlags, OutputOptions {
  /** URLs of brokers, tried in turn; at least one. */
  readonly connect: readonly string[]
  /** URL of the broker's HTTP API, without a path. */
  readonly http: string
  /** Set if only this address names the broker. The other has a weaker source, and may be that of another broker. */
  readonly namedBy?: 'connect' | 'http'
  readonly topic: readonly string[]
  readonly qos: 0 | 1 | 2
  readonly retain: boolean
}

/** The default of `--connect`. */
export const DEFAULT_ADDRESS = '127.0.0.1:9000'

const ADDRESS = /^(?:(gomqs?):\/\/)?(\[[0-9a-fA-F:.]+\]|[^\s:/@[\]]+)(?::(\d{1,5}))?\/?$/

/** Parses addresses with commas between them into URLs. Each is `host`, `host:port`, `gomq://…` or `gomqs://…`. */
export function parseAddresses(text: string): readonly string[] {
  // Checked before the text is split, because a password may contain a comma.
  if (text.includes('@'))
    throw new InvalidArgumentError(
      `It holds a user; use host:port, such as ${DEFAULT_ADDRESS}, and name the user with --username and --password.`,
    )
  return text.split(',').map((each) => {
    const address = each.trim()
    const match = ADDRESS.exec(address)
    const port = match?.[3] === undefined ? 9000 : Number(match[3])
    if (match === null || port < 1 || port > 65_535 || /^\d+$/.test(address))
      throw new InvalidArgumentError(
        `${complaintOfAddress(address)}; use host:port, such as ${DEFAULT_ADDRESS}, with commas between several.`,
      )
    return `${match[1] ?? 'gomq'}://${match[2]}:${port}`
  })
}

function complaintOfAddress(address: string): string {
  if (address === '') return 'It is empty'
  const scheme = /^(\w+):\/\//.exec(address)?.[1]
  if (scheme === 'http' || scheme === 'https') return `'${address}' is for --http`
  return scheme === undefined || /^gomqs?$/.test(scheme)
    ? `'${address}' is not an address`
    : `'${address}' is for programs that speak ${scheme}`
}

/** The default of `--http`. */
export const DEFAULT_HTTP_ADDRESS = '127.0.0.1:8000'

const HTTP_ADDRESS = /^(?:(https?):\/\/)?(\[[0-9a-fA-F:.]+\]|[^\s:/@?#[\]]+)(?::(\d{1,5}))?\/?$/

/** The value of `--http` if the broker has no HTTP API, or picks its own port (port 0). */
export const NO_HTTP = 'off'

/**
 * Parses `host`, `host:port`, `http://…` or `https://…` without path into a URL. The broker reads the same environment
 * variable, where it may be `off` or have port 0. No client can connect to those, so they become {@link NO_HTTP}, which
 * is an error only for commands that need HTTP.
 */
export function parseHttpAddress(text: string): string {
  if (meansOff(text) || /[^:]:0$/.test(text)) return NO_HTTP
  const match = HTTP_ADDRESS.exec(text)
  const scheme = match?.[1] ?? 'http'
  const port = match?.[3] === undefined ? (scheme === 'https' ? 443 : 8000) : Number(match[3])
  const url = `${scheme}://${match?.[2]}:${port}`
  if (match === null || port < 1 || port > 65_535 || /^\d+$/.test(text) || meansOn(text) || !URL.canParse(url))
    throw new InvalidArgumentError(`Use host:port, such as ${DEFAULT_HTTP_ADDRESS}.`)
  return url
}

/** The address without `gomq://`, as people write it. */
export function withoutScheme(url: string): string {
  return url.replace(/^gomq:\/\//, '')
}

/** The topic name for a command that takes exactly one. @throws GomqError INVALID_ARGUMENT */
export function oneTopic(options: Pick<GlobalOptions, 'topic'>, command: string = 'pub'): string {
  const [topic, ...more] = options.topic
  if (topic === undefined) throw usageError('no topic is given; name one with --topic or GOMQ_TOPIC')
  if (more.length > 0)
    throw usageError(`${command} takes one topic, but ${more.length + 1} are given; run it once for each topic`)
  const complaint = complaintOf(validateTopicName, topic)
  if (complaint !== undefined) throw usageError(complaint)
  return topic
}

/**
 * Checks a topic filter and adds it to the previous ones. Topic names are valid filters; a command that needs a name
 * checks that itself.
 */
export function parseTopicFilter(text: string, previous: readonly string[] = []): string[] {
  const complaint = complaintOf(validateTopicFilter, text)
  if (complaint !== undefined) throw new InvalidArgumentError(complaint)
  return [...previous, text]
}

/** Checks a topic name. */
export function parseTopicName(text: string): string {
  const complaint = complaintOf(validateTopicName, text)
  if (complaint !== undefined) throw new InvalidArgumentError(complaint)
  return text
}

/** Checks the name of a group. */
export function parseGroupName(text: string): string {
  const complaint = complaintOf(validateGroupName, text)
  if (complaint !== undefined) throw new InvalidArgumentError(complaint)
  return text
}

/** Checks the name of a queue. */
export function parseQueueName(text: string): string {
  const name = queueInOption(text)
  const complaint = complaintOf(groupOfQueue, name)
  if (complaint !== undefined) throw new InvalidArgumentError(complaint)
  return name
}

/** Why the protocol refuses a topic or a name; undefined if it is valid. */
function complaintOf(check: (topic: string) => void, topic: string): string | undefined {
  try {
    check(topic)
    return undefined
  } catch (error) {
    if (error instanceof GomqError) return error.message
    throw error
  }
}

/** Parses a QoS: 0, 1 or 2. */
export function parseQos(text: string): 0 | 1 | 2 {
  if (text === '0') return 0
  if (text === '1') return 1
  if (text === '2') return 2
  throw new InvalidArgumentError('Use 0, 1 or 2.')
}

/** Parses a switch: 0, 1, true or false. */
export function parseFlag(text: string): boolean {
  if (text === '1' || text === 'true') return true
  if (text === '0' || text === 'false') return false
  throw new InvalidArgumentError('Use 0 or 1.')
}

/** Parses a positive whole number. */
export function parseCount(text: string): number {
  if (/^[1-9]\d{0,14}$/.test(text)) return Number(text)
  throw new InvalidArgumentError('Use a whole number from 1.')
}

/** Parses the seconds between keep-alive messages, 0 (an hour) to 65,535. */
export function parseKeepAlive(text: string): number {
  if (/^\d{1,5}$/.test(text) && Number(text) <= 65_535) return Number(text)
  throw new InvalidArgumentError('Use seconds, 0 to 65535.')
}

/** The longest delay of a Node.js timer. With a longer one it fires at once. */
const TIMER_MS_MAX = 0x7fff_ffff

/** Parses a time to wait, such as `500ms`, `10s`, `2m` or `1h`, up to 596 hours. */
export function parseDurationMs(text: string): number {
  const timeMs = timeMsOf(text, '500ms, 10s, 2m or 1h')
  if (timeMs > TIMER_MS_MAX) throw new InvalidArgumentError('Use at most 596h.')
  return timeMs
}

/** Parses a session expiry such as `0`, `3600s`, `12h`, `7d` or `never` into seconds, up to 4,294,967,295. */
export function parseSessionExpiry(text: string): number {
  if (text === 'never') return SESSION_NEVER_EXPIRES
  const seconds = timeMsOf(text, '3600s, 12h or 7d') / 1000
  if (seconds > SESSION_NEVER_EXPIRES) throw new InvalidArgumentError('Use at most 49710d.')
  if (!Number.isInteger(seconds)) throw new InvalidArgumentError('Use whole seconds.')
  return seconds
}

/** The longest time to live: a hundred years. */
const TTL_MS_MAX: number = 36_500 * 86_400_000

/** Parses a message's time to live, such as `500ms`, `12h` or `7d`, into milliseconds: 1 ms to 36,500 days. */
export function parseTtlMs(text: string): number {
  return longMs(text, '; without --ttl a message does not expire')
}

/** Parses a time with a unit, such as `12h` or `7d`, into milliseconds: 1 ms to 36,500 days. */
export function parseAgeMs(text: string): number {
  return longMs(text, '')
}

/** Parses a time that may be zero, such as `0`, `12h` or `7d`, into milliseconds: 0 to 36,500 days. */
export function parseAgeOrZeroMs(text: string): number {
  return /^0+$/.test(text) ? 0 : parseAgeMs(text)
}

/** Parses a time that may exceed the longest timer, because this program starts no timer for it. */
function longMs(text: string, advice: string): number {
  const timeMs = timeMsOf(text, '500ms, 10s, 2m, 1h or 7d')
  if (timeMs > TTL_MS_MAX) throw new InvalidArgumentError('Use at most 36500d.')
  if (!Number.isInteger(timeMs) || timeMs === 0)
    throw new InvalidArgumentError(`Use whole milliseconds, at least 1ms${advice}.`)
  return timeMs
}

/** Only 0 needs no unit. @param examples  shown in the error, such as `12h or 7d` */
function timeMsOf(text: string, examples: string): number {
  const timeMs = /^0+$/.test(text) ? 0 : parseDuration(text)
  if (timeMs !== undefined) return timeMs
  const bare = text.trim()
  if (parseDuration(bare, 's') !== undefined)
    throw new InvalidArgumentError(`A time needs a unit: ${bare}s, ${bare}m, ${bare}h or ${bare}d?`)
  throw new InvalidArgumentError(/\d,\d/.test(text) ? WITHOUT_COMMAS : `Use a number with a unit: ${examples}.`)
}

const WITHOUT_COMMAS = 'Write a number without commas, and a point before decimals.'

/** Parses a size of at least 1 byte: `500MiB`, `1.5 GiB`, or a number of bytes. */
export function parseSizeBytes(text: string): number {
  const bytes = parseSize(text) ?? 0
  if (bytes > 0) return bytes
  const [, number, unit] = /^\s*([\d.]+)\s*([kmgt]b?)\s*$/i.exec(text) ?? []
  if (unit !== undefined)
    throw new InvalidArgumentError(
      `Use ${number}${unit[0]!.toUpperCase()}iB, or bytes; ${unit} can count in 1000s or in 1024s.`,
    )
  throw new InvalidArgumentError(/\d,\d/.test(text) ? WITHOUT_COMMAS : 'Use a size with a unit: 500MiB or 1GiB.')
}

/** Checks one topic filter. */
export function parseFilter(text: string): string {
  return parseTopicFilter(text)[0]!
}

/** Parses the start of a subscription: `new`, `earliest`, an offset, a time, or how long ago (`1h`, `2d ago`). */
export function parseFrom(text: string, _previous?: unknown, nowMs: number = Date.now()): LogPosition {
  const position = parsePosition(text, nowMs)
  if (position !== undefined) return position
  throw new InvalidArgumentError(
    `${/^\s*\d{4}-\d\d-\d\d/.test(text) ? 'There is no such date or time. ' : ''}Use 'new', 'earliest', an offset such as 42, ` +
      'a time such as 2026-01-31T12:00:00Z, or how long ago, such as 1h.',
  )
}

/** A position in a log: an offset, or the first message stored at or after a time. */
export interface LogPoint {
  readonly offset?: number
  /** ms since 1970. */
  readonly timeMs?: number
}

/** Parses an offset or a time, in the forms of {@link parseFrom}. */
export function parseLogPoint(text: string): LogPoint {
  const place = parseFrom(text)
  if (typeof place === 'string')
    throw new InvalidArgumentError('Use an offset such as 42, or a time such as 2026-01-31T12:00:00Z.')
  return 'offset' in place ? { offset: place.offset } : { timeMs: place.time }
}

/** Parses an offset: a whole number from 0. */
export function parseOffset(text: string): number {
  if (/^\d{1,16}$/.test(text) && Number.isSafeInteger(Number(text))) return Number(text)
  throw new InvalidArgumentError('Use an offset, a whole number from 0.')
}

/** Adds `name=value` to the previous headers. */
export function parseHeader(
  text: string,
  headers: Record<string, string> = Object.create(null) as Record<string, string>,
): Record<string, string> {
  const at = text.indexOf('=')
  if (at <= 0) throw new InvalidArgumentError('Use name=value.')
  headers[text.slice(0, at)] = text.slice(at + 1)
  return headers
}

/** Help for an argument that {@link parseFrom} parses. */
export const FROM_HELP = "'new', 'earliest', an offset, a time such as 2026-01-31T12:00:00Z, or 1h: an hour ago"

/** Makes a parser for an argument with several values from the parser of one value. */
export function parseEach<T>(parse: (text: string) => T): (text: string, before?: readonly T[]) => T[] {
  return (text, before = []) => [...before, parse(text)]
}

/** Parses the name of a queue into that of its group. */
export function parseQueueGroup(text: string): string {
  return groupOfQueue(parseQueueName(text))
}
