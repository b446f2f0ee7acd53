import { durationText } from '@gomq/api'

const WORDS: Readonly<Record<string, string>> = { d: 'day', h: 'hour', m: 'minute', s: 'second', ms: 'millisecond' }

/** Milliseconds as `7 days`, `1 hour`, `90 minutes`. */
export function durationWords(ms: number): string {
  return durationText(ms).replace(
    /^(.*?)([a-z]+)$/,
    (_, count, unit) => `${count} ${WORDS[unit]}${count === '1' ? '' : 's'}`,
  )
}

/** `1 message`, `12 messages`. */
export function messagesText(count: number): string {
  return count === 1 ? '1 message' : `${count} messages`
}

/** A time span in its two largest units: `3d 4h`, `5m 1s`, `0s`. */
export function roundDurationText(ms: number): string {
  const seconds = Math.floor(ms / 1000)
  const parts = [
    [Math.floor(seconds / 86_400), 'd'],
    [Math.floor(seconds / 3600) % 24, 'h'],
    [Math.floor(seconds / 60) % 60, 'm'],
    [seconds % 60, 's'],
  ] as const
  const first = parts.findIndex(([count]) => count > 0)
  const shown = first < 0 ? parts.slice(-1) : parts.slice(first, first + 2)
  return shown.map(([count, unit]) => `${count}${unit}`).join(' ')
}

/** How far a time is from now: `in 3h 4m`, `5s ago`. */
export function distanceText(timeMs: number, nowMs: number): string {
  const distance = roundDurationText(Math.abs(nowMs - timeMs))
  return timeMs > nowMs ? `in ${distance}` : `${distance} ago`
}

/** Like {@link roundDurationText}, but in milliseconds below a second. */
export function shortDurationText(ms: number): string {
  return ms < 1000 ? `${ms}ms` : roundDurationText(ms)
}
