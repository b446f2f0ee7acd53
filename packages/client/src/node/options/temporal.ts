import { GomqError } from '@gomq/protocol'

// The objects of `Temporal` are known by their tags, so a polyfill works too, and a program needs no types of Temporal.

/** A `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export interface TemporalTime {
  /** @ignore */
  readonly epochMilliseconds: number
}

/** A `Temporal.Duration` without years, months and weeks. A day has 24 hours. */
export interface TemporalDuration {
  /** @ignore */
  total(unit: 'milliseconds'): number
}

/** A point in time: a `Date`, milliseconds since 1970, a `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export type Time = Date | number | TemporalTime

/** Milliseconds, or a `Temporal.Duration` without years, months and weeks. */
export type Duration = number | TemporalDuration

/** Settings whose fields in milliseconds also take a `Temporal.Duration`. */
export type WithDurations<Settings> = DurationFields<Settings>

type DurationFields<Settings> = {
  readonly [Name in keyof Settings]: Name extends DurationName
    ? Settings[Name] | (NonNullable<Settings[Name]> extends readonly number[] ? readonly Duration[] : TemporalDuration)
    : Name extends GroupName
      ? DurationFields<Settings[Name]>
      : Settings[Name]
}

/** Options as {@link withoutTemporal} returns them. */
export type WithoutTemporal<Options> = {
  [Name in keyof Options]: Name extends DurationName | TimeName
    ? Converted<Options[Name]>
    : Name extends GroupName
      ? WithoutTemporal<Options[Name]>
      : Options[Name]
}

type Converted<Value> = Value extends TemporalDuration
  ? number
  : Value extends TemporalTime
    ? Date
    : Value extends readonly Duration[]
      ? readonly number[]
      : Value

const TIME_NAMES = ['deliverAt', 'startAt', 'endAt', 'since', 'until', 'timestamp', 'time'] as const

/** The options that have options of their own. Others, such as `value` and `headers`, hold the program's data. */
const GROUP_NAMES = [
  'retry',
  'rate',
  'keep',
  'done',
  'dead',
  'tenants',
  'from',
  'batch',
  'reconnect',
  'settings',
] as const

type DurationName = `${string}Ms` | 'ms'
type TimeName = (typeof TIME_NAMES)[number]
type GroupName = (typeof GROUP_NAMES)[number]

/**
 * Converts the times of `Temporal` among some options to dates, and its durations to milliseconds. Returns the options
 * themselves if they have none.
 *
 * @throws GomqError INVALID_ARGUMENT  a time has no zone, or a duration has no fixed length
 */
export function withoutTemporal<Options>(options: Options): WithoutTemporal<Options> {
  let read = options
  for (const name in options) {
    const value = options[name]
    if (typeof value !== 'object' || value === null) continue
    const plain = plainOption(name, value)
    // Options may be inherited.
    if (plain !== value) read = Object.setPrototypeOf({ ...read, [name]: plain }, Object.getPrototypeOf(options))
  }
  return read as WithoutTemporal<Options>
}

/**
 * Converts a `Temporal.Duration`, and rounds it up. Any other value is left for the caller to check.
 * @throws GomqError INVALID_ARGUMENT  it has no fixed length
 */
export function millisecondsOf<Other>(name: string, duration: TemporalDuration | Other): number | Other {
  if (tagOf(duration) !== 'Temporal.Duration') return duration as Other
  try {
    return Math.ceil((duration as TemporalDuration).total('milliseconds'))
  } catch (cause) {
    const advice = 'give days or smaller units, or add it to a Temporal.ZonedDateTime and give that time'
    throw new GomqError('INVALID_ARGUMENT', `${name} is ${duration}, which has no fixed length; ${advice}`, { cause })
  }
}

function plainOption(name: string, value: object): unknown {
  if (name === 'delaysMs' && Array.isArray(value) && !value.every(Number.isFinite))
    return value.map((each) => millisecondsOf(name, each))
  if (name === 'ms' || name.endsWith('Ms')) return millisecondsOf(name, value)
  if (TIME_NAMES.includes(name as TimeName)) return dateOf(name, value)
  // To walk through bytes that were given by mistake could take seconds.
  return GROUP_NAMES.includes(name as GroupName) && !(Symbol.iterator in value) ? withoutTemporal(value) : value
}

function dateOf(name: string, time: object): unknown {
  const tag = tagOf(time)
  if (tag === 'Temporal.Instant' || tag === 'Temporal.ZonedDateTime')
    return new Date((time as TemporalTime).epochMilliseconds)
  if (typeof tag !== 'string' || !tag.startsWith('Temporal.Plain')) return time
  throw new GomqError('INVALID_ARGUMENT', `${name} is a ${tag}, without a time zone; give a Temporal.ZonedDateTime`)
}

function tagOf(value: unknown): unknown {
  return (value as { readonly [Symbol.toStringTag]?: unknown } | null | undefined)?.[Symbol.toStringTag]
}
