import { GomqError, type Offset, type StartPosition, validateTopicFilter } from '@gomq/protocol'

/** Prefix of subscriptions that begin with stored messages. Clients cannot publish to such topics. */
const REPLAY_START = '$replay/'

const UNIT_MS: Readonly<Record<string, number>> = { s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** Removes the prefix `$replay/<from>/` from a filter, if it has one. */
export function topicFilterOf(filter: string): string {
  if (!filter.startsWith(REPLAY_START)) return filter
  return filter.slice(filter.indexOf('/', REPLAY_START.length) + 1)
}

/**
 * Where a new subscription begins. `$replay/` is followed by `earliest`, an offset, an age (`90s`, `10m`, `1h`, `7d`),
 * or a time (`2026-01-31T12:00:00Z`).
 * @throws GomqError INVALID_FILTER  the start has another form, or no filter follows it
 */
export function startOf(filter: string, nowMs: number): StartPosition {
  if (!filter.startsWith(REPLAY_START)) return { kind: 'new' }
  const end = filter.indexOf('/', REPLAY_START.length)
  const from = filter.slice(REPLAY_START.length, end < 0 ? undefined : end)
  validateTopicFilter(end < 0 ? '' : filter.slice(end + 1))
  if (from === 'earliest') return { kind: 'earliest' }
  const number = /^\d{1,15}$/.test(from) ? Number(from) : undefined
  if (number !== undefined) return { kind: 'offset', offset: number as Offset }
  const [, count, unit] = /^(\d{1,9})([smhd])$/.exec(from) ?? []
  const timeMs = unit === undefined ? timeOf(from) : Math.max(nowMs - Number(count) * UNIT_MS[unit]!, 0)
  if (timeMs >= 0) return { kind: 'time', timeMs }
  throw new GomqError(
    'INVALID_FILTER',
    `${JSON.stringify(from.slice(0, 80))} is not a position to replay from; use 'earliest', an offset, 10m for the last ten minutes, or a time such as 2026-01-31T12:00:00Z`,
  )
}

/** Parses an ISO 8601 time in UTC (ending in `Z`) to ms since 1970. Returns NaN for any other text. */
function timeOf(text: string): number {
  return /^\d{4}-\d\d-\d\dT\d\d:\d\d(:\d\d(\.\d{1,3})?)?Z$/.test(text) ? Date.parse(text) : Number.NaN
}
