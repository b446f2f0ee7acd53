import { skipWildcardWarnings } from '@gomq/client/internal'
import { withOwnWildcards } from '@gomq/protocol'
import { printable, shellWord } from './format.js'
import type { Reporter } from './reporter.js'

/** Tells the user about filters with the wildcards of other brokers, `*` and `>`. Here these are plain characters. */
export function hintAtWildcards(filters: readonly string[], reporter: Reporter): void {
  for (const filter of filters) {
    const meant = withOwnWildcards(filter)
    if (meant === undefined) continue
    skipWildcardWarnings()
    reporter.report(
      printable(
        `gomqctl: ${shellWord(filter)} has no wildcard there: + stands for one level and # for all that follow, as in ${shellWord(meant)}`,
      ),
    )
  }
}
