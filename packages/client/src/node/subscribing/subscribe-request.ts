import {
  FILTERS_PER_SUBSCRIBE_MAX,
  GomqError,
  SUBSCRIPTION_NAME_BYTES_MAX,
  utf8Bytes,
  validateTopicFilter,
} from '@gomq/protocol'
import { PREFETCH_BYTES_DEFAULT, PREFETCH_MESSAGES_DEFAULT } from '../../session/limits.js'
import type { SubscriptionRequest } from '../../session/subscribing/subscription-state.js'
import { checkOptions, listOf, refuse } from '../options/option-rules.js'
import { SUBSCRIBE_RULES, type SubscribeOptions, startPosition } from '../options/options.js'
import { warnOfWildcards } from './wildcard-warning.js'

/**
 * Checks the options, fills in the defaults, and builds the request for the broker.
 *
 * @param isAlwaysDurable  whether a subscription without a name gets one from its filters, see {@link nameOf}
 * @throws GomqError INVALID_FILTER, INVALID_ARGUMENT
 */
export function subscribeRequest(
  filters: string | readonly string[],
  given: SubscribeOptions,
  isAlwaysDurable: boolean,
): SubscriptionRequest {
  const list = filterList(filters)
  if (list.length === 0) throw new GomqError('INVALID_ARGUMENT', 'a subscription needs at least one topic filter')
  const options = checkOptions(given, SUBSCRIBE_RULES)
  const from = options.from ?? 'new'
  const name = options.name ?? (isAlwaysDurable ? nameOf(list) : null)
  if (name !== null) checkName(name)
  return {
    filters: list,
    qos: options.qos ?? 1,
    name,
    from: startPosition(from),
    retained: Boolean(options.retained ?? from === 'new'),
    prefetchMessages: options.prefetch?.messages ?? PREFETCH_MESSAGES_DEFAULT,
    prefetchBytes: options.prefetch?.bytes ?? PREFETCH_BYTES_DEFAULT,
    untilEnd: Boolean(options.untilEnd),
    gathersAcks: options.ack === 'auto',
  }
}

/** The topic filters that a program gave, as a list. @throws GomqError INVALID_FILTER, INVALID_ARGUMENT */
export function filterList(filters: string | readonly string[]): string[] {
  const list =
    typeof filters === 'string' ? [filters] : listOf('filters', filters, 'a topic filter or an array of them')
  if (list.length > FILTERS_PER_SUBSCRIBE_MAX)
    refuse('the number of topic filters', list.length, `at most ${FILTERS_PER_SUBSCRIBE_MAX}; use wildcards`)
  for (const filter of list) {
    if (typeof filter !== 'string') refuse('a topic filter', filter, 'text')
    validateTopicFilter(filter)
    warnOfWildcards(filter)
  }
  return list
}

/**
 * The sorted filters with spaces between them. A space inside a filter becomes `##`, which no valid filter contains, so
 * two different lists never get the same name.
 */
function nameOf(filters: readonly string[]): string {
  return filters
    .toSorted()
    .map((filter) => filter.replaceAll(' ', '##'))
    .join(' ')
}

function checkName(name: string): void {
  const bytes = utf8Bytes(name)
  if (bytes <= SUBSCRIPTION_NAME_BYTES_MAX) return
  const message = `the subscription's name has ${bytes} bytes; give it one of at most ${SUBSCRIPTION_NAME_BYTES_MAX}`
  throw new GomqError('INVALID_ARGUMENT', message)
}
