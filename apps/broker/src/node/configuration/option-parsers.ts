import { existsSync, readFileSync } from 'node:fs'
import { isIP } from 'node:net'
import { durationText, parseDuration, parseSize, sizeText } from '@gomq/api'
import {
  decodeFileText,
  decodePasswordFile,
  FEATURE_LEVEL_MAX,
  FEATURE_LEVEL_MIN,
  FEATURE_LEVEL_WRITTEN_MIN,
  GomqError,
  meansOff,
  meansOn,
  type Offset,
  releaseOfLevel,
  validateTopicFilter,
  withoutLineEnd,
} from '@gomq/protocol'
import { homePath } from '@gomq/protocol/node'

/**
 * Checks a value from any source, and converts it to the type of the option.
 * @param value  the value; a string has been stripped of surrounding white space and quotation marks
 * @param given  the value as it was written, for file names and secrets; by default `value`
 * @throws RefusedValue
 */
export type Schema<T> = (value: unknown, given?: unknown) => T

/** Why a value is refused. The message is printed after the option and its value: `tcp = "x" is not an address`. */
export class RefusedValue extends Error {}

/** An address to listen on. */
export interface Endpoint {
  /** Host name or address; IPv6 without brackets. */
  readonly host: string
  /** 0 to 65,535. With 0 the broker takes a free port. */
  readonly port: number
}

const HTTP_PORT = 8000

/**
 * A size: an integer number of bytes, or text such as `16MiB`. Units such as `MB` are refused, because they can mean
 * powers of 1000 or of 1024.
 */
export function sizeBytes(min: number, max: number): Schema<number> {
  return (value) => {
    const bytes = typeof value === 'number' ? value : parseSize(String(value))
    if (/\d\s*[kmgt]b?\s*$/i.test(String(value)))
      return refuse("has a unit that can count in 1000s or in 1024s; write KiB, MiB or GiB, as in '16MiB'")
    if (bytes === undefined || !Number.isSafeInteger(bytes)) {
      return refuse("is not a size; write a number with B, KiB, MiB, GiB or TiB, as in '16MiB'")
    }
    if (bytes < min || bytes > max) {
      return refuse(`is ${bytes} bytes; write a size from ${sizeText(min)} to ${sizeText(max)}`)
    }
    return bytes
  }
}

/** A size, or `auto`. For `auto` the value is undefined, and the broker chooses the size. */
export function sizeBytesOrAuto(min: number, max: number): Schema<number | undefined> {
  const size = sizeBytes(min, max)
  return (value) => {
    return value === 'auto' ? undefined : orElse("or 'auto'", () => size(value))
  }
}

/** A time: an integer number of milliseconds, or text such as `10s`. */
export function durationMs(min: number, max: number): Schema<number> {
  return (value) => {
    const timeMs = typeof value === 'number' ? value : parseDuration(String(value), 'ms')
    if (timeMs !== undefined && Number.isInteger(timeMs) && timeMs >= min && timeMs <= max) return timeMs
    return refuse(
      `is not an integer from ${min} to ${max}, or a time from ${durationText(min)} to ${durationText(max)}`,
    )
  }
}

/** Milliseconds from a time such as `400d`, or undefined for `forever`. A bare number could be meant as days. */
export const durationOrForever: Schema<number | undefined> = (value) => {
  if (value === 'forever') return undefined
  const timeMs = parseDuration(String(value))
  return timeMs !== undefined && timeMs >= 1000
    ? timeMs
    : refuse("is not a time of 1s or more with its unit, such as 400d, or 'forever'")
}

/** An integer from `min` to `max`, as a number or as text. */
export function integer(min: number, max: number): Schema<number> {
  return (value) => {
    const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value
    if (typeof number !== 'number' || !Number.isSafeInteger(number) || number < min || number > max) {
      return refuse(`is not an integer from ${min} to ${max}`)
    }
    return number
  }
}

/** A feature level that this version can write. To ignore a lower one would end the operator's way back in silence. */
export const featureLevel: Schema<number> = (value) => {
  const level = integer(FEATURE_LEVEL_MIN, FEATURE_LEVEL_MAX)(value)
  if (level >= FEATURE_LEVEL_WRITTEN_MIN) return level
  return refuse(
    `is too low: this version raises the log to level ${FEATURE_LEVEL_WRITTEN_MIN}, which releases before ${releaseOfLevel(FEATURE_LEVEL_WRITTEN_MIN)} cannot read; make a backup if you may go back to one, and remove the option`,
  )
}

/** The value of `--recover-at`: a position as `offset@epoch`; see `RecoveryWord`. */
export interface RecoverAt {
  readonly end: Offset
  readonly epoch: number | undefined
}

/** A {@link RecoverAt}, or an empty string. */
export const recoverAtOrNone: Schema<RecoverAt | undefined> = (value) => {
  if (value === '') return undefined
  const match = /^(\d{1,16})(?:@(\d{1,16}))?$/.exec(String(value))
  if (match === null)
    return refuse("is not an offset and an epoch; write them as the refusal shows them, as in '51200@7'")
  return { end: Number(match[1]) as Offset, epoch: match[2] === undefined ? undefined : Number(match[2]) }
}

/** A boolean, or one of the texts `true`, `1`, `yes`, `false`, `0`, `no`. */
export const boolean: Schema<boolean> = (value) => {
  const text = String(value).toLowerCase()
  if (text === 'true' || text === '1' || text === 'yes') return true
  if (text === 'false' || text === '0' || text === 'no') return false
  return refuse("is neither 'true' nor 'false'")
}

/** Text of 1 to 256 characters without control characters. */
export const name: Schema<string> = (value) => {
  if (typeof value !== 'string' || value.length === 0 || value.length > 256 || /\p{Cc}/u.test(value)) {
    return refuse('is not a text of 1 to 256 characters without control characters')
  }
  return value
}

/** A {@link name}, or an empty string. */
export const nameOrNone: Schema<string | undefined> = (value) => (value === '' ? undefined : name(value))

/**
 * A path. A path with control characters must exist, because such characters are usually a mistake: in TOML, the `\t`
 * of `"C:\temp"` is a tab.
 */
export const path: Schema<string> = (value, given = value) => {
  if (typeof given !== 'string' || value === '' || given.includes('\0')) {
    return refuse('is not a path; write the name of a directory')
  }
  const found = homePath(given)
  if (/\p{Cc}/u.test(found) && !existsSync(found))
    return refuse(
      "holds a control character, such as the tab that \\t stands for; write / or \\\\ for each \\, or put the path between '' in the file",
    )
  return found
}

/** A path, or an empty string. */
export const pathOrNone: Schema<string | undefined> = (value, given) => (value === '' ? undefined : path(value, given))

/** `host:port`, with IPv6 addresses in brackets. */
export const endpoint: Schema<Endpoint> = (value) => {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:/[\]\s]+)):(\d{1,5})$/.exec(typeof value === 'string' ? value : '')
  const host = match?.[1] ?? match?.[2]
  const port = Number(match?.[3])
  if (host === undefined || port > 65_535 || (match?.[1] !== undefined && isIP(host) !== 6)) {
    return refuse("is not an address; write host:port, as in '127.0.0.1:9000' or '[::1]:9000'")
  }
  return { host, port }
}

/** An address for HTTP, as `host:port`, `http://host:port/`, or `host` for port 8000. */
const httpEndpoint: Schema<Endpoint> = (value) => {
  const address = String(value).replace(/^http:\/\/|\/$/gi, '')
  const isWhole = /:\d+$/.test(address.replace(/^\[.*\]/, '')) || /^\d*$/.test(address) || meansOn(address)
  return endpoint(isWhole ? address : `${address}:${HTTP_PORT}`)
}

/** An address, or an empty string. */
export const endpointOrNone: Schema<Endpoint | undefined> = (value) => (value === '' ? undefined : endpoint(value))

/** Comma-separated addresses, or an empty string. */
export const endpoints: Schema<readonly Endpoint[]> = (value) => entriesOf(value).map((entry) => endpoint(entry))

/** An address that the broker may start without. */
export interface OptionalEndpoint extends Endpoint {
  /** Whether the address is the default that `auto` stands for. If it is in use, the broker starts without it. */
  readonly isAuto: boolean
}

/** The usual address of an MQTT broker on this machine. */
const MQTT_ENDPOINT: Endpoint = { host: '127.0.0.1', port: 1883 }

/** An address for MQTT, `off`, or `auto`: the usual address, if it is free. */
export const mqttEndpoint: Schema<OptionalEndpoint | undefined> = (value) => {
  const word = String(value)
  if (meansOff(word)) return undefined
  if (word.toLowerCase() === 'auto') return { ...MQTT_ENDPOINT, isAuto: true }
  return { ...orElse("'auto' or 'off'", () => endpoint(value)), isAuto: false }
}

/** Addresses of etcd: comma-separated http or https URLs, or an empty string. */
export const urls: Schema<readonly string[]> = (value) => {
  const given = entriesOf(value)
  if (given.some((entry) => !/^https?:\/\/[^\s/]+\/?$/.test(entry)))
    return refuse("is not a list of URLs; write them as in 'http://127.0.0.1:2379,http://127.0.0.1:2479'")
  if (given.some((entry) => entry.includes('@')))
    return refuse('holds a user of etcd; leave it out, and name it with --etcd-user and --etcd-password')
  return given.map((entry) => entry.replace(/\/$/, ''))
}

/** A name that can be part of an etcd key: 1 to 64 letters, digits, dots, hyphens and underscores. */
export const identifier: Schema<string> = (value) => {
  if (typeof value !== 'string' || !/^[A-Za-z0-9._-]{1,64}$/.test(value))
    return refuse('is not a name of 1 to 64 letters, digits, dots, hyphens and underscores')
  return value
}

/**
 * A secret that brokers share, or `@` and the file that holds it. The result is empty if there is none. It has
 * none of the surrounding line ends and white space that editors may add.
 */
export const secret: Schema<string> = (value, given = value) => {
  const text = String(given)
  const bytes = text.startsWith('@') ? inFile(text, (content) => content) : Buffer.from(text)
  return meantSecret(bytes) || bytes.toString().replace(/\r?\n$/, '')
}

/** A {@link secret} that must withstand guessing offline; undefined if there is none. */
export const longSecret: Schema<string | undefined> = (value, given) => {
  const text = secret(value, given)
  return text === '' || text.length >= 16
    ? text || undefined
    : refuse('has fewer than 16 characters; make one with openssl rand -hex 32')
}

/** The secret in a text file; undefined for random bytes, which are used as they are. */
function meantSecret(bytes: Uint8Array): string | undefined {
  try {
    return decodeFileText(bytes).replace(/\r\n?/g, '\n').trim()
  } catch {
    return undefined
  }
}

/** A password, or `@` and the file that holds it. Line ends that an editor adds are removed. */
export const password: Schema<string> = (value, given = value) => {
  const text = String(given)
  return text.startsWith('@') ? inFile(text, decodePasswordFile) : withoutLineEnd(text)
}

/** Reads the file named after `@`, and decodes it with `decode`. */
function inFile<T>(text: string, decode: (bytes: Buffer) => T): T {
  try {
    return decode(readFileSync(homePath(text.slice(1))))
  } catch (cause) {
    const { message } = cause as Error
    return refuse(
      cause instanceof GomqError
        ? `names a file that ${message}`
        : `cannot be read (${message}); name a file that exists`,
    )
  }
}

/** An address for HTTP, or `off`. */
export const httpEndpointOrOff: Schema<Endpoint | undefined> = (value) =>
  meansOff(String(value)) ? undefined : orElse("or 'off'", () => httpEndpoint(value))

/** Host names: an array, or a comma-separated string. */
export const hostNames: Schema<readonly string[]> = (value) => {
  const cleaned = entriesOf(value).map((entry) => entry.toLowerCase())
  if (cleaned.some((entry) => !/^[a-z0-9._-]{1,253}$/.test(entry))) {
    return refuse("is not a list of host names; write names without ports, as in 'gomq,broker.example'")
  }
  return cleaned
}

/** Largest number of topic filters, since each adds metrics. */
const TOPIC_FILTERS_MAX = 50

/** Topic filters: an array, or a comma-separated string. */
export const topicFilters: Schema<readonly string[]> = (value) => {
  const given = entriesOf(value)
  if (given.length > TOPIC_FILTERS_MAX)
    return refuse(`has ${given.length} topic filters; at most ${TOPIC_FILTERS_MAX} are possible`)
  for (const filter of given)
    try {
      validateTopicFilter(filter)
    } catch (error) {
      return refuse(`is not a list of topic filters: ${(error as Error).message}`)
    }
  return [...new Set(given)]
}

/** Origins of web pages, as browsers send them: an array, or a comma-separated string. */
export const origins: Schema<readonly string[]> = (value) => {
  const given = entriesOf(value).map((entry) => entry.toLowerCase())
  if (!given.every((entry) => URL.canParse(entry) && new URL(entry).origin === entry))
    return refuse("is not a list of origins; write them as in 'https://app.example,http://localhost:3000'")
  return given
}

/** IP addresses and networks such as `10.0.0.0/8`: an array, or a comma-separated string. */
export const networks: Schema<readonly string[]> = (value) => {
  const given = entriesOf(value)
  const isNetwork = (entry: string) => {
    const [address = '', prefix = '0', ...rest] = entry.split('/')
    const bits = { 4: 32, 6: 128 }[isIP(address)]
    return bits !== undefined && /^\d{1,3}$/.test(prefix) && Number(prefix) <= bits && rest.length === 0
  }
  if (!given.every(isNetwork)) return refuse("is not a list of IP addresses; write them as in '10.0.0.7,10.1.0.0/16'")
  return given
}

/** One of `names`, in upper or lower case. */
export function oneOf<T extends string>(...names: T[]): Schema<T> {
  return (value) => {
    const known = names.find((candidate) => candidate === String(value).trim().toLowerCase())
    return known ?? refuse(`is not one of ${names.join(', ')}`)
  }
}

/** `host:port`, in the form used in URLs. */
export function formatEndpoint({ host, port }: Endpoint): string {
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`
}

/** The entries of a list: an array, or a comma-separated string. */
export function entriesOf(value: unknown): string[] {
  const entries: readonly unknown[] = Array.isArray(value) ? value : String(value).split(',')
  return entries.map((entry) => String(entry).trim()).filter((entry) => entry !== '')
}

/** Runs `check`. If it refuses the value, appends `words`, the keywords that are also allowed, to the message. */
function orElse<T>(words: string, check: () => T): T {
  try {
    return check()
  } catch (error) {
    if (!(error instanceof RefusedValue)) throw error
    return refuse(`${error.message}, ${words}`)
  }
}

/** Throws a {@link RefusedValue}. */
export function refuse(message: string): never {
  throw new RefusedValue(message)
}
