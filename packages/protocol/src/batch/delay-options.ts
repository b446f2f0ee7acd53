import { GROUP_NOUNS, type Nouns } from '../jobs/queue-words.js'
import { refuse } from '../refuse.js'
import { shown } from '../text/shown-value.js'
import { DELAY_MS_MAX, DELIVER_AT_MIN } from './delay.js'

/** When a message is to be delivered. Only one of the two may be set. */
export interface DelayOptions {
  /** Milliseconds from now, at most ten years. Measured by the broker's clock. */
  readonly delayMs?: number | null | undefined
  /**
   * The time of delivery: a Date, milliseconds since 1970, or ISO 8601 text with a time zone, such as
   * `2027-03-01T09:00:00+01:00`. A time in the past means now.
   */
  readonly deliverAt?: Date | number | string | null | undefined
}

/**
 * Matches date, time of day and time zone. A space may replace the T and may precede the time zone, because many
 * programs print times that way.
 */
const ISO_TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d(?::\d\d(?:[.,]\d+)?)?) ?(Z|UTC|GMT|[+-]\d\d(?::?\d\d)?)?$/i

/** The years 2001 to 2286 in seconds. As milliseconds they are some weeks of 1970, which no caller means. */
const [SECONDS_MIN, SECONDS_END] = [1e9, 1e10]

/** The years 2001 to 2096 in microseconds. The largest date and the largest integer, which mean "never", are above. */
const [MICROSECONDS_MIN, MICROSECONDS_END] = [1e15, 4e15]

/**
 * Converts the options to the delay that a batch stores, see `delayOf`. Returns undefined if the message is not
 * delayed.
 * @param nowMs  the publisher's time, ms since 1970
 * @throws GomqError INVALID_ARGUMENT  an option is not valid; the message says how to fix it
 */
export function delayFrom(options: DelayOptions, nowMs: number = DELIVER_AT_MIN): number | undefined {
  return delayFor(GROUP_NOUNS, options, nowMs)
}

/** {@link delayFrom} with these nouns in its errors. */
export function delayFor(
  { message }: Nouns,
  { delayMs, deliverAt }: DelayOptions,
  nowMs: number = DELIVER_AT_MIN,
): number | undefined {
  if ((delayMs ?? null) !== null && (deliverAt ?? null) !== null)
    refuse(`a ${message} has 'delayMs' or 'deliverAt', not both`)
  if ((deliverAt ?? null) !== null) {
    // A batch cannot store so early a time, but the fake clock of a test may begin in 1970.
    const atMs = deliverAt instanceof Date || typeof deliverAt === 'number' ? Number(deliverAt) : Number.NaN
    const isEarly = nowMs < DELIVER_AT_MIN && atMs < DELIVER_AT_MIN
    return isEarly ? delayFrom({ delayMs: Math.max(0, atMs - nowMs) }) : timeOf('deliverAt', deliverAt!)
  }
  if ((delayMs ?? null) === null) return undefined
  if (typeof delayMs !== 'number' || !(delayMs >= 0))
    refuse(`delayMs is ${shown(delayMs)}; it must be a number of milliseconds from 0`)
  if (delayMs > DELAY_MS_MAX)
    refuse(
      `delayMs is ${delayMs}, more than ${DELAY_MS_MAX} (ten years); it counts milliseconds from now${hintOf(delayMs)}`,
    )
  return delayMs === 0 ? undefined : Math.ceil(delayMs)
}

function hintOf(delayMs: number): string {
  return delayMs >= DELIVER_AT_MIN ? '; for a moment, use deliverAt' : ''
}

/** Reads the option `name` as ms since 1970. @throws GomqError INVALID_ARGUMENT */
export function timeOf(name: string, time: Date | number | string): number {
  if (typeof time === 'string') return timeOfText(name, time)
  const ms = time instanceof Date ? time.getTime() : time
  if (typeof ms !== 'number' || !Number.isFinite(ms))
    refuse(
      `${name} is ${shown(time)}; it must be a Date, milliseconds since 1970, or a time such as 2027-03-01T09:00:00Z`,
    )
  if (ms >= DELIVER_AT_MIN) {
    if (ms > Number.MAX_SAFE_INTEGER) refuse(`${name} is ${ms}; it counts milliseconds since 1970`)
    return checkTimeUnit(name, Math.ceil(ms))
  }
  // A number this small is probably in the wrong unit. A Date cannot be, so it is a real time in the past.
  if (time instanceof Date) return DELIVER_AT_MIN
  checkTimeUnit(name, ms)
  const year = new Date(Math.max(0, ms)).getUTCFullYear()
  refuse(`${name} is ${ms}, a moment of ${year}; it counts milliseconds since 1970${fromNowHint(name)}`)
}

/**
 * Returns a time in ms since 1970 that a user has given.
 * @throws GomqError INVALID_ARGUMENT  it is a date of our years in seconds or in microseconds
 */
export function checkTimeUnit(name: string, ms: number): number {
  const isSeconds = ms >= SECONDS_MIN && ms < SECONDS_END
  if (!isSeconds && !(ms >= MICROSECONDS_MIN && ms < MICROSECONDS_END)) return ms
  const [unit, meant] = isSeconds ? ['seconds', ms * 1000] : ['microseconds', Math.floor(ms / 1000)]
  refuse(`${name} is ${ms}, which seems to be in ${unit}; it counts milliseconds since 1970: ${meant}`)
}

function timeOfText(name: string, text: string): number {
  const [, day, time, zone] = ISO_TIME.exec(text.trim()) ?? []
  if (day === undefined || time === undefined) {
    const hint = /^\d+ ?[a-z]+$/i.test(text.trim()) ? fromNowHint(name) : ''
    refuse(`${name} is ${shown(text)}; write a time such as 2027-03-01T09:00:00Z or 2027-03-01T09:00:00+01:00${hint}`)
  }
  if (zone === undefined)
    refuse(`${name} is ${shown(text)}, without a time zone; add Z for UTC, or an offset such as +01:00`)
  // JavaScript turns 30 February into 2 March.
  const isDay = new Date(`${day}T00:00:00Z`).toJSON()?.startsWith(day) === true
  const offset = zone.replace(/^[a-z]+$/i, 'Z').replace(/^([+-]\d\d)$/, '$1:00')
  const ms = Date.parse(`${day}T${time.replace(',', '.')}${offset}`)
  if (!isDay || Number.isNaN(ms)) refuse(`${name} is ${shown(text)}, and there is no such day or time`)
  return Math.max(ms, DELIVER_AT_MIN)
}

function fromNowHint(name: string): string {
  return name === 'deliverAt' ? '; for a time from now, use delayMs' : ''
}
