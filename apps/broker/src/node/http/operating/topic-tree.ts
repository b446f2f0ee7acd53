import type { Requester } from '../access/requester.js'
import { text } from '../fields/field.js'
import type { HeldBytes } from '../fields/held-bytes.js'
import { type JsonSchema, objectSchema } from '../fields/json-schema.js'
import type { Route } from '../route.js'
import { LISTING_QUERY, smallestAbove } from './listing-page.js'
import { listingRoute } from './listing-route.js'

/** Length of the longest topic name. */
const NAME_LENGTH_MAX = 65_535
/**
 * While levels are sorted, one of these characters is appended to each level's name. It marks whether the level is a
 * topic or has levels below it. No topic name contains NUL, and both characters sort before all others. So a level that
 * is both has its two entries next to each other.
 */
const [IS_TOPIC, HAS_LEVELS] = ['\0', '\u0001']

const LEVEL_SCHEMA: JsonSchema = objectSchema({
  name: { type: 'string', description: 'The level, without slashes; it may be empty.' },
  topic: { type: 'string', description: 'The topic name that ends with this level.' },
  isTopic: { type: 'boolean', description: 'Whether there are messages of exactly this topic.' },
  hasLevels: {
    type: 'boolean',
    description: 'Whether there are topics below it: pass its `topic` and `/` as `under`.',
  },
})

const QUERY = {
  ...LISTING_QUERY,
  under: text(NAME_LENGTH_MAX, 'Beginning of the topic names, with the slash at its end; by default the first levels.'),
}

/**
 * `GET /v1/topics/tree?under=orders/`
 * @param topicsFor  the topics that a requester may see, and undefined for others; names may repeat
 */
export function topicTreeRoute(
  held: HeldBytes,
  topicsFor: (requester: Requester) => Promise<Iterable<string | undefined>>,
): Route {
  return listingRoute(held, {
    path: '/v1/topics/tree',
    summary: 'The next level of the topic names that begin with `under`, by name.',
    description: 'A page of levels.',
    schema: LEVEL_SCHEMA,
    query: QUERY,
    find: async ({ requester, under = '', after, countMax }) => {
      const marked = markedLevels(await topicsFor(requester), under)
      const found = await smallestAbove(marked, after === undefined ? undefined : after + HAS_LEVELS, 2 * countMax)
      const levels = new Map<string, { name: string; topic: string; isTopic: boolean; hasLevels: boolean }>()
      for (const each of found) {
        const name = each.slice(0, -1)
        const level = levels.get(name) ?? { name, topic: under + name, isTopic: false, hasLevels: false }
        levels.set(name, { ...level, [each.endsWith(IS_TOPIC) ? 'isTopic' : 'hasLevels']: true })
      }
      return [...levels.values()].slice(0, countMax)
    },
    placeOf: ({ name }) => name,
  })
}

function* markedLevels(topics: Iterable<string | undefined>, under: string): Generator<string | undefined> {
  for (const topic of topics) {
    if (topic?.startsWith(under) !== true) {
      yield undefined
      continue
    }
    const end = topic.indexOf('/', under.length)
    yield end < 0 ? topic.slice(under.length) + IS_TOPIC : topic.slice(under.length, end) + HAS_LEVELS
  }
}
