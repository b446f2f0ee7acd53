import { editDistance } from '../text/edit-distance.js'
import { topicMatches } from './topic-name.js'

/**
 * Why a filter misses a topic that it probably means: letter case, an outer slash, another broker's wildcard, a space
 * around a level, dots in place of slashes, one misspelt level, or a missing last level.
 */
export type FilterMistake = 'case' | 'slash' | 'wildcard' | 'space' | 'dots' | 'typo' | 'short'

/** Shorter levels, such as `eu` and `es`, differ on purpose. Longer ones are ids, and costly to compare. */
const [WORD_LENGTH_MIN, WORD_LENGTH_MAX] = [4, 24]
/** From this length on, a level may have two mistyped letters. */
const LONG_WORD_LENGTH = 10

/** The combinations of mistakes, the surest first. */
const COMBINATIONS: readonly (readonly FilterMistake[])[] = [
  ['case'],
  ['slash'],
  ['wildcard'],
  ['space'],
  ['dots'],
  ['case', 'dots'],
  ['case', 'slash'],
  ['case', 'wildcard'],
  ['slash', 'wildcard'],
  ['case', 'slash', 'wildcard'],
  ['typo'],
  ['case', 'typo'],
  ['slash', 'typo'],
  ['short'],
]

/** For the mistakes that either side may have: a filter or a topic without the difference. */
const WITHOUT: { readonly [Mistake in FilterMistake]?: (text: string) => string } = {
  case: (text) => text.toLowerCase(),
  slash: (text) => text.replace(/^\/|\/$/g, ''),
  space: (text) =>
    text
      .split('/')
      .map((level) => level.trim())
      .join('/'),
  dots: (text) => text.replaceAll('.', '/'),
}

/** The fewest mistakes that explain why a filter does not match a topic; undefined if they cannot explain it. */
export function mistakesOf(filter: string, topic: string): readonly FilterMistake[] | undefined {
  const matchesDespite = (mistakes: readonly FilterMistake[]) => {
    const plain = (text: string) => mistakes.reduce((rest, mistake) => WITHOUT[mistake]?.(rest) ?? rest, text)
    if (mistakes.includes('short')) return !filter.endsWith('#') && topicMatches(`${filter}/+`, topic)
    if (mistakes.includes('typo')) return matchesDespiteTypo(plain(filter), plain(topic))
    if (!mistakes.includes('wildcard')) return topicMatches(plain(filter), plain(topic))
    return withOwnWildcards(filter) !== undefined && matchesElsewhere(plain(filter), plain(topic))
  }
  return COMBINATIONS.find(matchesDespite)
}

/** The filter with `+` and `#` in place of `*` and `>`, which are plain characters here; undefined if it has none. */
export function withOwnWildcards(filter: string): string | undefined {
  if (!/[*>]/.test(filter)) return undefined
  const levels = filter.split('/')
  if (!levels.some(isForeign)) return undefined
  return levels.map((level, at) => (isForeign(level) ? (at === levels.length - 1 ? '#' : '+') : level)).join('/')
}

/** Whether two different levels of a topic are probably the same word. */
export function isTypo(one: string, other: string): boolean {
  const length = Math.max(one.length, other.length)
  if (length < WORD_LENGTH_MIN || length > WORD_LENGTH_MAX) return false
  // `cam1` and `cam2` are two devices.
  if (one.replace(/\D/g, '') !== other.replace(/\D/g, '')) return false
  return editDistance(one, other) <= (length < LONG_WORD_LENGTH ? 1 : 2)
}

function matchesDespiteTypo(filter: string, topic: string): boolean {
  const [levels, names] = [filter.split('/'), topic.split('/')]
  const at = names.findIndex((name, i) => levels[i] !== name && levels[i] !== '+')
  if (levels[at] === undefined || !isTypo(levels[at], names[at]!)) return false
  return topicMatches(levels.with(at, names[at]!).join('/'), topic)
}

function isForeign(level: string): boolean {
  return level.includes('*') || /(^|\.)>$/.test(level)
}

/** Matches as other brokers may: dots also separate levels, and `*` may stand for a part of a level. */
function matchesElsewhere(filter: string, topic: string): boolean {
  const [levels, names] = [filter.split(/[./]/), topic.split(/[./]/)]
  const fits = (level: string, at: number) => {
    const parts = level.split('*')
    return parts.length === 1 || (names[at]?.startsWith(parts[0]!) && names[at].endsWith(parts.at(-1)!))
  }
  return levels.every(fits) && topicMatches(withOwnWildcards(levels.join('/'))!, names.join('/'))
}
