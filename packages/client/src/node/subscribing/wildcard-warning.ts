import { shown, withOwnWildcards } from '@gomq/protocol'
import { warnOnce } from '../options/option-rules.js'

let isSkipped = false

/** Warns once of each filter that has a wildcard of other brokers. */
export function warnOfWildcards(filter: string): void {
  if (isSkipped || withOwnWildcards(filter) === undefined) return
  const message = `the topic filter ${shown(filter)} has * or >, which match only themselves; the wildcards are + for one level and # for all that follow, as in 'orders/+/paid' and 'orders/#'`
  warnOnce(message, message)
}

/** For a program that tells its user of such filters in its own way. */
export function skipWildcardWarnings(): void {
  isSkipped = true
}
