import { GomqError, SUBSCRIPTION_NAME_BYTES_MAX, utf8Bytes, validateTopicFilter } from '@gomq/protocol'
import { PREFETCH_BYTES_DEFAULT, PREFETCH_MESSAGES_DEFAULT } from '../../session/limits.js'
import type { SubscriptionRequest } from '../../session/subscribing/subscription-state.js'
import { checkOptions, refuse } from '../option-rules.js'
import { SUBSCRIBE_RULES, type SubscribeOptions, startPosition } from '../options.js'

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
  const list = typeof filters === 'string' ? [filters] : listOf(filters)
  if (list.length === 0) throw new GomqError('INVALID_ARGUMENT', 'a subscription needs at least one topic filter')
  for (const filter of list) {
    if (typeof filter !== 'string') refuse('a topic filter', filter, 'text')
    validateTopicFilter(filter)
  }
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

function listOf(filters: unknown): string[] {
  if (typeof filters !== 'object' || filters === null || !(Symbol.iterator in filters))
    refuse('filters', filters, 'a topic filter or an array of them')
  return [...(filters as Iterable<string>)]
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
