import { printable, shellWord } from './format.js'
import type { Reporter } from './reporter.js'

/** Tells the user about filters with the wildcards of other brokers, `*` and `>`. Here these are plain characters. */
export function hintAtWildcards(filters: readonly string[], reporter: Reporter): void {
  for (const filter of filters) {
    const levels = filter.split('/')
    if (!levels.some(isForeign)) continue
    const meant = levels.map((level, at) => (isForeign(level) ? (at === levels.length - 1 ? '#' : '+') : level))
    reporter.report(
      printable(
        `gomqctl: ${shellWord(filter)} has no wildcard there: + stands for one level and # for all that follow, as in ${shellWord(meant.join('/'))}`,
      ),
    )
  }
}

function isForeign(level: string): boolean {
  return level.includes('*') || /(^|\.)>$/.test(level)
}
