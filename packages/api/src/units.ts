// The one grammar of durations, sizes and positions, for flags, the broker's configuration, HTTP and the console.
// The console bundles this file, so it imports nothing.

/** From the largest to the smallest: milliseconds, and the ways to write the unit. */
const DURATION_UNITS: readonly (readonly [ms: number, words: RegExp])[] = [
  [7 * 86_400_000, /^(w|weeks?)$/i],
  [86_400_000, /^(d|days?)$/i],
  [3_600_000, /^(h|hrs?|hours?)$/i],
  // `M` alone is not allowed, since it may mean a month.
  [60_000, /^(m|[Mm]in(ute)?s?|MIN)$/],
  [1000, /^(s|secs?|seconds?)$/i],
  [1, /^(ms|millis(econds?)?)$/i],
]

type Units = readonly (readonly [unit: string, factor: number])[]

const PRINTED_DURATIONS: Units = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1000],
  ['ms', 1],
]

const SIZES: Units = [
  ['TiB', 1024 ** 4],
  ['GiB', 1024 ** 3],
  ['MiB', 1024 ** 2],
  ['KiB', 1024],
  ['B', 1],
]

/**
 * Parses a duration such as `500ms`, `1.5h`, `7 days` or `1h30m` into milliseconds: numbers with a unit each, larger
 * units first. Returns undefined for other text, also for a number with a comma.
 * @param bareUnit  the unit of a number that has none; without it such a number is not a duration
 */
export function parseDuration(text: string, bareUnit: 'ms' | 's' | '' = ''): number | undefined {
  const whole = text.trim().replace(/^[\d.]+$/, `$&${bareUnit}`)
  let timeMs = 0
  let smallest = -1
  let end = 0
  for (const [part, number, word] of whole.matchAll(/\s*(\d+(?:\.\d+)?)\s*([a-z]+)/giy)) {
    const unit = DURATION_UNITS.findIndex(([, words]) => words.test(word!))
    if (unit <= smallest) return undefined
    smallest = unit
    timeMs += Number(number) * DURATION_UNITS[unit]![0]
    end += part.length
  }
  if (end === 0 || end < whole.length) return undefined
  // Removes the rounding error of products such as 1.1 * 86_400_000.
  return Number.isInteger(timeMs) ? timeMs : Math.round(timeMs * 1000) / 1000
}

/**
 * Parses a size such as `500MiB`, `1.5 GiB` or `4096` into bytes; `1.1GiB` is rounded to whole bytes. Returns undefined
 * for other text, also for units such as `MB`, which some people count in 1000s and others in 1024s.
 */
export function parseSize(text: string): number | undefined {
  const [, number, unit = '?'] = /^(\d{1,15}(?:\.\d{1,6})?)\s*([a-z]*)$/i.exec(text.trim()) ?? []
  const factor = SIZES.find(([name]) => name.toLowerCase() === (unit.toLowerCase() || 'b'))?.[1] ?? Number.NaN
  const bytes = factor === 1 ? Number(number) : Math.round(Number(number) * factor)
  return Number.isSafeInteger(bytes) ? bytes : undefined
}

/** A place in the log. `time` is in milliseconds since 1970. */
export type LogPosition = 'new' | 'earliest' | { readonly offset: number } | { readonly time: number }

/**
 * Parses `new`, `earliest`, an offset, a time of {@link parseMoment}, or how long before `nowMs`: `1h`, `2d ago`.
 * Returns undefined for other text, and for a time before 1970.
 */
export function parsePosition(text: string, nowMs: number): LogPosition | undefined {
  const place = text.trim()
  if (place === 'new' || place === 'earliest') return place
  if (/^\d{1,16}$/.test(place)) return Number.isSafeInteger(Number(place)) ? { offset: Number(place) } : undefined
  const time = parseMoment(place) ?? nowMs - (parseDuration(place.replace(/^-|\sago$/g, '')) ?? Number.NaN)
  return time >= 0 ? { time: Math.floor(time) } : undefined
}

const MOMENT =
  /^(\d{4})-(\d\d)-(\d\d)(?:[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?: ?(Z|[+-]\d\d(?::?\d\d)?))?)?$/i

type MomentParts = [year: number, month: number, day: number, hour: number, minute: number, second: number]

/**
 * Parses a date, or a date and time, of ISO 8601 into milliseconds since 1970: `2026-01-31`, `2026-01-31 12:00`,
 * `2026-01-31T12:00:00.250+01:00`. A time without a zone is in the time zone of this machine. Returns undefined for
 * other text, and for a date or time that does not exist, such as 30 February.
 */
export function parseMoment(text: string): number | undefined {
  const match = MOMENT.exec(text)
  if (match === null) return undefined
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map((part) => Number(part ?? 0)) as MomentParts
  const ms = Number((match[7] ?? '').slice(0, 3).padEnd(3, '0'))
  const utcMs = Date.UTC(year, month - 1, day, hour, minute, second, ms)
  // `Date` silently rolls month 13 or 30 February over to a later date.
  const isThere = new Date(utcMs).toISOString().startsWith(`${match[1]}-${match[2]}-${match[3]}T${match[4] ?? '00'}:`)
  if (!isThere || minute > 59 || second > 59) return undefined
  const zone = match[8]
  if (zone === undefined) return new Date(year, month - 1, day, hour, minute, second, ms).getTime()
  const aheadMinutes = Number(zone.slice(1, 3)) * 60 + Number(zone.slice(3).replace(':', ''))
  return utcMs - (zone.startsWith('-') ? -aheadMinutes : aheadMinutes) * 60_000
}

/** Milliseconds as `7d`, `90m` or `500ms`: in the largest unit that gives a whole number. */
export function durationText(ms: number): string {
  return ms === 0 ? '0' : inUnits(ms, PRINTED_DURATIONS)
}

/** Bytes as `1GiB` or `1536MiB`: in the largest unit that gives a whole number. */
export function sizeText(bytes: number): string {
  return bytes === 0 ? '0' : inUnits(bytes, SIZES)
}

function inUnits(value: number, units: Units): string {
  const [unit, factor] = units.find(([, each]) => value % each === 0) ?? units.at(-1)!
  return `${value / factor}${unit}`
}
