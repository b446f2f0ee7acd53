import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { createCleaner } from '../../src/cleaning/cleaner.js'
import { replicaLog } from '../../src/replication/replica-log.js'
import { many, offsetsOf, start } from '../support/cleanable-log.js'
import { stampedBatch } from '../support/stamped-batch.js'

test('a follower stores and cleans the batches of a leader whose clock is behind its log', async () => {
  const first = await start()
  await first.put([...many(5, () => ({ control: true })), {}])
  for (const [i, appendTimeMs] of [2000, 500].entries())
    replicaLog(first.log).append(stampedBatch({ baseOffset: 6 + i, appendTimeMs, epoch: 1 + i }))
  await first.put([])
  expect(first.log.lastAppendTimeMs).toBe(2000)
  first.disk.crash()

  const { disk, log, put, rules } = await start(first.disk)
  replicaLog(log).append(stampedBatch({ baseOffset: 8, appendTimeMs: 501, epoch: 2 }))
  await put([])
  await log.seal()
  await createCleaner({ fs: disk.mount(), crc32 }).clean(log, rules({}), 1e9)
  expect(await offsetsOf(log)).toEqual([5, 6, 7, 8])
})
