import type { Broker } from '../../../broker.js'
import { SERIES, type StatsHistory } from '../../../measuring/stats-history.js'
import { digits, oneOf } from '../fields/field.js'
import { type JsonSchema, objectSchema } from '../fields/json-schema.js'
import { parseQuery } from '../fields/query.js'
import type { Route } from '../route.js'

const QUERY = {
  last: oneOf(
    ['15m', '24h'],
    'The last quarter of an hour, in steps of two seconds, or the last day, in minutes that have ended.',
    '15m',
  ),
  after: digits(0, Number.MAX_SAFE_INTEGER, 'Only what is later than this time: the last one of `times` you have.', 0),
}

const series: Record<string, JsonSchema> = {}
for (const [name, { description }] of Object.entries(SERIES))
  series[name] = { type: 'array', items: { type: ['number', 'null'], minimum: 0 }, description }

const SCHEMA = objectSchema({
  id: { type: 'string', description: 'Of the broker that answers: each has a history of its own.' },
  times: {
    type: 'array',
    items: { type: 'integer' },
    description:
      'When the broker measured, ms since 1970; oldest first. The history starts again when the broker starts.',
  },
  series: {
    ...objectSchema(series),
    description:
      'For each of `times` a value; null: not known, such as rates while another broker led. For a minute it is the mean, or the worst value: the most connections and the longest delays, the least free space.',
  },
})

/** `GET /v1/stats`: the load of the broker during the last day. */
export function statsRoute(broker: Broker, history: StatsHistory): Route {
  return {
    method: 'GET',
    paths: ['/v1/stats'],
    right: 'monitor',
    summary: 'Rates, lag and resources of the last quarter of an hour, or of the last day.',
    query: QUERY,
    answers: { 200: { description: 'The values over time.', schema: SCHEMA } },
    handle: (request) => {
      const { last, after = 0 } = parseQuery(request, QUERY)
      const part = last === '24h' ? history.minutesAfter(after) : history.samplesAfter(after)
      return { id: broker.id, ...part }
    },
  }
}
