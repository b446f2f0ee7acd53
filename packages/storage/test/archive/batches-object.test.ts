import { baseOffsetOf, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { batchesKey } from '../../src/archive/archive-keys.js'
import { listLogs, listObjects } from '../../src/archive/archive-listing.js'
import { encodeBatches, readBatches, readBlocks } from '../../src/archive/batches-object.js'
import { MemoryStore } from '../../src/archive/memory-store.js'
import { stampedBatch } from '../support/stamped-batch.js'

const KEY = batchesKey('x', { from: offset(0), to: offset(300), firstTimeMs: 1, lastTimeMs: 2, isThinned: false })

async function archived(topics: number) {
  const log = { store: new MemoryStore(), logId: 'x', crc32 }
  const batches = Array.from({ length: 300 }, (_, i) => stampedBatch({ baseOffset: i, topic: `t/${i % topics}` }))
  const bytes = encodeBatches(KEY, batches, crc32)
  await log.store.put(KEY, bytes)
  return { log, batches, bytes, object: (await listObjects(log, 299))[0]! }
}

test.each([3, 150])('an object with %i topics is read whole, or one topic of it', async (topics) => {
  const { log, batches, object } = await archived(topics)
  expect(await listLogs(log.store)).toEqual(['x'])
  expect(await listObjects(log, 300)).toEqual([])
  expect((await readBatches(log, KEY)).map((batch) => [...batch])).toEqual(batches.map((batch) => [...batch]))
  const some = await readBlocks(log, object, ({ topic }) => topic === 't/1')
  expect(some.map(baseOffsetOf)).toEqual(batches.map(baseOffsetOf).filter((at) => at % topics === 1))
})

test('an object that is changed, cut off or under another key is named as damaged', async () => {
  const { log, bytes, object } = await archived(3)
  const flipped = (at: number) => bytes.map((byte, i) => (i === at ? byte ^ 1 : byte))
  const other = encodeBatches('y', [], crc32)
  for (const bad of [flipped(9), flipped(bytes.length - 9), bytes.subarray(0, 900), bytes.subarray(0, 2), other]) {
    await log.store.put(KEY, bad)
    await expect(readBatches(log, KEY)).rejects.toThrow(/batches.* is damaged/)
    await expect(readBlocks(log, object, () => true)).rejects.toThrow(/batches.* is damaged/)
  }
})
