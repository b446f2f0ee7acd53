import { InvalidArgumentError } from 'commander'

/** Units from the largest to the smallest, each with the ways to write it. */
const UNITS: readonly (readonly [ms: number, words: RegExp])[] = [
  [7 * 86_400_000, /^(w|weeks?)$/i],
  [86_400_000, /^(d|days?)$/i],
  [3_600_000, /^(h|hrs?|hours?)$/i],
  // `M` alone is not allowed, since it may mean a month.
  [60_000, /^(m|[Mm]in(ute)?s?|MIN)$/],
  [1000, /^(s|secs?|seconds?)$/i],
  [1, /^(ms|millis(econds?)?|milliseconds?)$/i],
]

const BARE = /^\s*(\d+(?:\.\d+)?)\s*$/

const PART = /\s*(\d+(?:\.\d+)?)\s*([a-z]+)/giy

/**
 * Parses a time such as `500ms`, `1.5h`, `2 days` or `1h30m` into milliseconds: numbers with a unit each, larger units
 * first. A number without a unit is refused, because it could mean seconds, minutes or days.
 *
 * @param examples  shown in the error, such as `12h or 7d`
 * @throws InvalidArgumentError  it is not a time
 */
export function parseDuration(text: string, examples: string): number {
  const bare = BARE.exec(text)?.[1]
  if (bare !== undefined)
    throw new InvalidArgumentError(`A time needs a unit: ${bare}s, ${bare}m, ${bare}h or ${bare}d?`)
  if (/\d,\d/.test(text)) throw new InvalidArgumentError('Write a number without commas, and a point before decimals.')
  const timeMs = sumOf(text)
  if (timeMs === undefined) throw new InvalidArgumentError(`Use a number with a unit: ${examples}.`)
  return timeMs
}

/**
 * Like {@link parseDuration}, but a number without a unit means seconds. This is for options of the first release,
 * because existing scripts give them no unit. Help and documentation show units.
 */
export function parseDurationOrSeconds(text: string, examples: string): number {
  return parseDuration(text.replace(BARE, '$1s'), examples)
}

function sumOf(text: string): number | undefined {
  let timeMs = 0
  let smallest = -1
  let end = 0
  for (const match of text.matchAll(PART)) {
    const unit = UNITS.findIndex(([, words]) => words.test(match[2]!))
    if (unit <= smallest) return undefined
    smallest = unit
    timeMs += Number(match[1]) * UNITS[unit]![0]
    end = match.index + match[0].length
  }
  // Removes the rounding error of products such as 1.1 * 86_400_000.
  return end > 0 && text.slice(end).trim() === '' ? Math.round(timeMs * 1000) / 1000 : undefined
}
