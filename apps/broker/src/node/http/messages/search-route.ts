import type { Offset } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { requesterOf } from '../access/requester.js'
import { digits, flag, text, topicFilter } from '../fields/field.js'
import type { HeldBytes } from '../fields/held-bytes.js'
import { countSchema, type JsonSchema, objectSchema } from '../fields/json-schema.js'
import { parseQuery } from '../fields/query.js'
import type { Route } from '../route.js'
import { MessageSearch } from './message-search.js'

const LIMIT_DEFAULT = 50
const LIMIT_MAX = 1000
const TIMEOUT_MS_DEFAULT = 2000
const TIMEOUT_MS_MAX = 20_000
/** Largest number of characters in the text to search for. */
const TEXT_LENGTH_MAX = 1000
/** Approximate size of a found message in the answer, besides its topic and key. */
const FOUND_BYTES = 500

const QUERY = {
  topic: topicFilter('Only messages of the topics that match this filter; `#` by default.'),
  text: text(
    TEXT_LENGTH_MAX,
    'Text in the value, the key or a header, in upper or lower case. Of a value, the first MiB is searched.',
  ),
  key: text(TEXT_LENGTH_MAX, 'The whole key; bytes in base64.'),
  header: text(TEXT_LENGTH_MAX, 'A header, as `name` or `name=value`.'),
  offset: digits(0, Number.MAX_SAFE_INTEGER, 'The offset, if you do not know the topic.'),
  delayed: flag('Whether to find only delayed messages that wait.'),
  before: digits(0, Number.MAX_SAFE_INTEGER, 'Searches below this offset: `next` of the answer before.'),
  limit: digits(1, LIMIT_MAX, 'Ends after this many messages.', LIMIT_DEFAULT),
  timeoutMs: digits(1, TIMEOUT_MS_MAX, 'Ends after this time.', TIMEOUT_MS_DEFAULT),
}

const FOUND_SCHEMA: JsonSchema = objectSchema({
  topic: { type: 'string' },
  offset: countSchema('Offset in the log.'),
  storedAt: countSchema("The broker's time, ms since 1970."),
  deliverAt: { type: ['integer', 'null'], description: 'When a delayed message is delivered, ms since 1970.' },
  key: { type: ['string', 'null'], description: 'Text, or bytes in base64; null: none.' },
  preview: {
    type: ['string', 'null'],
    description: 'A part of the value, with the text that was found; null: the value is not text.',
  },
  bytes: countSchema('Size of the value.'),
})

const SCHEMA: JsonSchema = objectSchema(
  {
    items: { type: 'array', items: FOUND_SCHEMA },
    since: {
      type: 'integer',
      description: 'All messages that were stored since then are searched, ms since 1970. Missing: all were searched.',
    },
    next: {
      type: 'integer',
      description: 'Pass it as `before` to continue the search. Missing: all messages were searched.',
    },
  },
  ['since', 'next'],
)

/** `GET /v1/messages/search?text=order-7` */
export function searchRoute(broker: Broker, held: HeldBytes): Route {
  const search = new MessageSearch(broker)
  return {
    method: 'GET',
    paths: ['/v1/messages/search'],
    right: 'user',
    summary: 'Stored messages that contain a text, key or header, the newest first. Says how far it has searched.',
    query: QUERY,
    answers: { 200: { description: 'The messages that were found, in topics that you may read.', schema: SCHEMA } },
    handle: async (request) => {
      const query = parseQuery(request, QUERY)
      const requester = requesterOf(request)
      const { topic = '#', limit = LIMIT_DEFAULT, timeoutMs = TIMEOUT_MS_DEFAULT } = query
      held.hold(request.raw, limit * FOUND_BYTES)
      const mayRead = (name: string) => requester.mayRead(name)
      const { items, next } = await search.run({
        ...query,
        isDelayed: query.delayed ?? false,
        topic,
        limit,
        timeoutMs,
        mayRead,
      })
      return next === undefined ? { items } : { items, since: broker.timeBefore(next as Offset), next }
    },
  }
}
