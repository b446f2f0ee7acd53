import { expect, test } from 'vitest'
import type { Broker } from '../../../../src/broker.js'
import { Census } from '../../../../src/node/operations/topics/topic-census.js'

/** The census of a log with one batch for each of `count` topics, whose names have 100 characters. */
async function censusOf(count: number, memoryMib: number): Promise<Census> {
  const same = (entry: number) => entry
  const next = (entry: number) => entry + 1
  const index = {
    ...{ count, endOffset: count, names: { count: count + 1, at: (topic: number) => `${topic}`.padEnd(100) } },
    ...{ entryFor: same, offsetAt: same, positionAt: same, timeAt: same, endAt: next, topicAt: next },
  }
  const keepers = { learnReaders: () => [].values(), ofTopic: () => ({}), ofBatch: () => [{}, 1] }
  const census = new Census({
    ...{ memoryBytes: memoryMib * 2 ** 20, logStartOffset: 0, highWatermark: count },
    ...{ listing: { keepers: () => keepers }, nowMs: () => 0, indexAt: async () => index },
  } as unknown as Broker)
  await census.take()
  return census
}

test.for([
  [15_000, 192, 12_582],
  [150_000, 192, 12_582],
  [15_000, 256, 15_000],
] as const)('of %i topics, a broker with %i MiB counts %i', async ([count, memoryMib, counted]) => {
  const { topics, isComplete } = await censusOf(count, memoryMib)
  expect([topics.size, isComplete]).toEqual([counted, counted === count])
})
