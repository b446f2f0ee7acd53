import type { KeepLimit, KeepSettings } from '@gomq/protocol'
import { durationText, parseDuration } from '../units.js'

/** The setting `keep` as people write it: `done=1000,done=1h,dead=7d`, where a number is a count; or `none`. */
export function keepText(keep: KeepSettings | false | undefined): string {
  const parts = (Object.entries(keep || {}) as [string, KeepLimit][]).flatMap(([end, { count, ms }]) =>
    [count, ms === 0 ? '0s' : ms && durationText(ms)].flatMap((limit) =>
      limit === undefined ? [] : `${end}=${limit}`,
    ),
  )
  return parts.join(',') || 'none'
}

/** The reverse of {@link keepText}. Undefined: the text is something else. Ranges are not checked. */
export function parseKeep(text: string): KeepSettings | false | undefined {
  if (text.trim() === 'none') return false
  const keep: Record<string, KeepLimit> = {}
  for (const part of text.split(',')) {
    const [, end, limit = ''] = /^\s*(done|dead)\s*=\s*(.*\S)\s*$/.exec(part) ?? []
    const [name, value] = /^\d{1,15}$/.test(limit) ? ['count', Number(limit)] : ['ms', parseDuration(limit)]
    if (end === undefined || value === undefined) return undefined
    keep[end] = { ...keep[end], [name]: value }
  }
  return keep
}
