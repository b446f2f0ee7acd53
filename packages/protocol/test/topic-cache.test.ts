import { expect, test } from 'vitest'
import { TopicCache } from '../src/topic-cache.js'

test.each([
  [20, 100],
  [1280, 10],
])('a cache for 100 topics keeps, of those with %i characters, %i at a time', (length, fitting) => {
  const cache = new TopicCache<number>(100)
  const topics = Array.from({ length: 2 * fitting }, (_, i) => `${i}/`.padEnd(length, 'x'))
  for (const [i, topic] of topics.entries()) cache.add(topic, i)
  expect(topics.map((topic) => cache.get(topic))).toEqual(topics.map((_, i) => (i < fitting ? undefined : i)))
})
