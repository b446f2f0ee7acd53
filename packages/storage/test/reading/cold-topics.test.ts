import { expect, test } from 'vitest'
import { appendBatches, storeBatches } from '../support/log-contents.js'
import { openSimLog, settle, simDisk } from '../support/open-sim-log.js'

test('topics that are only in old segments are read from disk, a part at a time', async () => {
  const { log } = await openSimLog(simDisk(), { segmentBytes: 500, indexCacheBytes: 1 })
  const topics = Array.from({ length: 20 }, (_, at) => `topic ${10 + at}`)
  for (const topic of topics) {
    await storeBatches(log, 3, { topic })
  }
  const known = () => [...new Set(log.knownTopics())].sort()
  expect(known().length).toBeLessThan(10)
  let calls = 0
  while (known().length < topics.length && calls++ < 100)
    await log.learnTopics(
      () => true,
      async () => {},
    )
  expect(known()).toEqual(topics)
  expect(calls).toBeGreaterThan(5)
  await log.close()
})

test('reading many topics lets other work run in between', async () => {
  const { log } = await openSimLog(simDisk(), { segmentBytes: 400_000, indexCacheBytes: 1 })
  for (let at = 0; at < 6_000; at++) appendBatches(log, 1, { topic: `topic ${at}` })
  await settle()
  let pauses = 0
  const pause = async () => {
    pauses++
  }
  await log.learnTopics(() => false, pause)
  expect(pauses).toBeGreaterThan(1)
  expect(new Set(log.knownTopics()).size).toBe(6_000)
  await log.close()
})
