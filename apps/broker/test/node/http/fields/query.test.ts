import { topicFilters } from '@gomq/api'
import type { FastifyRequest } from 'fastify'
import { expect, test } from 'vitest'
import { parseQuery } from '../../../../src/node/http/fields/query.js'

const filtersOf = (query: string) => {
  const params = new URLSearchParams(query)
  const request = { url: `/v1/subscribe?${query}`, query: { topic: params.getAll('topic') } }
  return parseQuery(request as unknown as FastifyRequest, { topic: topicFilters(64, '') }).topic
}

test.each(['topic=a/+', 'topic=+', 'topic=+/a', 'topic=a/+/b', 'topic=x&topic=a/+', 'topic=a%2F+%2Fb', 'topic=+&x=1'])(
  '%s is refused: its wildcard would be a space, and no message would ever match',
  (query) => {
    expect(() => filtersOf(query)).toThrow('write the wildcard as %2B')
  },
)

test.each([
  ['topic=a/%2B', ['a/+']],
  ['topic=a/%2B/b&topic=c', ['a/+/b', 'c']],
  ['topic=a+b', ['a b']],
  ['topic=a+/+b', ['a / b']],
  ['topic=a/%20/b', ['a/ /b']],
])('%s is %j', (query, filters) => {
  expect(filtersOf(query)).toEqual(filters)
})
