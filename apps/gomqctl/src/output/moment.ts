const DATE = /^(\d{4})-(\d\d)-(\d\d)/
const TIME = /[T ](\d\d):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?/
const ZONE = / ?(Z|[+-]\d\d(?::?\d\d)?)/
const MOMENT = new RegExp(`${DATE.source}(?:${TIME.source}(?:${ZONE.source})?)?$`, 'i')

/**
 * Parses a date, or a date and time, of ISO 8601 into milliseconds since 1970: `2026-01-31`, `2026-01-31 12:00`,
 * `2026-01-31T12:00:00.250+01:00`. A time without a zone is in the time zone of this machine. Returns undefined for
 * other text, and for a date or time that does not exist, such as 30 February.
 */
export function parseMoment(text: string): number | undefined {
  const match = MOMENT.exec(text)
  if (match === null) return undefined
  const [year, month, day, hour, minute, second] = match.slice(1, 7).map((part) => Number(part ?? 0)) as Fields
  const ms = Number((match[7] ?? '').slice(0, 3).padEnd(3, '0'))
  const utcMs = Date.UTC(year, month - 1, day, hour, minute, second, ms)
  // `Date` silently rolls month 13 or 30 February over to a later date.
  const isThere = new Date(utcMs).toISOString().startsWith(`${match[1]}-${match[2]}-${match[3]}T${match[4] ?? '00'}:`)
  if (!isThere || minute > 59 || second > 59) return undefined
  const zone = match[8]
  if (zone === undefined) return new Date(year, month - 1, day, hour, minute, second, ms).getTime()
  return utcMs - offsetMsOf(zone)
}

type Fields = [year: number, month: number, day: number, hour: number, minute: number, second: number]

/** Milliseconds that a zone such as `Z`, `+01:00` or `-0330` is ahead of UTC. */
function offsetMsOf(zone: string): number {
  if (/^z$/i.test(zone)) return 0
  const minutes = Number(zone.slice(1, 3)) * 60 + Number(zone.slice(3).replace(':', '') || 0)
  return (zone.startsWith('-') ? -minutes : minutes) * 60_000
}
