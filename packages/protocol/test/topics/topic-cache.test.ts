import { expect, test } from 'vitest'
import { TopicCache, TopicCaches } from '../../src/topics/topic-cache.js'

test.each([
  [20, 100],
  [1280, 10],
])('a cache for 100 topics keeps, of those with %i characters, %i at a time', (length, fitting) => {
  const cache = new TopicCache<number>(100)
  const topics = Array.from({ length: 2 * fitting }, (_, i) => `${i}/`.padEnd(length, 'x'))
  for (const [i, topic] of topics.entries()) cache.add(topic, i)
  expect(topics.map((topic) => cache.get(topic))).toEqual(topics.map((_, i) => (i < fitting ? undefined : i)))
})

test('the caches of many clients are apart, and share one limit', () => {
  const caches = new TopicCaches<number>(100, 100_000)
  const clients = Array.from({ length: 52 }, () => ({}))
  const topics = Array.from({ length: 10 }, (_, i) => `topic/${i}`)
  for (const [i, client] of clients.entries()) for (const topic of topics) caches.add(client, topic, i)
  const kept = () => clients.flatMap((client) => caches.get(client, 'topic/3') ?? [])
  expect(kept()).toEqual([50, 51])
  caches.clear(clients[50]!)
  expect(kept()).toEqual([51])
})
