import { topicMatches } from './topic-name.js'

/** Why a filter misses a topic that it probably means: letter case, an outer slash, or another broker's wildcard. */
export type FilterMistake = 'case' | 'slash' | 'wildcard'

/** Every combination of mistakes, the smallest first. */
const COMBINATIONS: readonly (readonly FilterMistake[])[] = [
  ['case'],
  ['slash'],
  ['wildcard'],
  ['case', 'slash'],
  ['case', 'wildcard'],
  ['slash', 'wildcard'],
  ['case', 'slash', 'wildcard'],
]

/** The fewest mistakes that explain why a filter does not match a topic; undefined if they cannot explain it. */
export function mistakesOf(filter: string, topic: string): readonly FilterMistake[] | undefined {
  const matchesDespite = (mistakes: readonly FilterMistake[]) => {
    const plain = (text: string) => {
      const rest = mistakes.includes('slash') ? text.replace(/^\/|\/$/g, '') : text
      return mistakes.includes('case') ? rest.toLowerCase() : rest
    }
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
