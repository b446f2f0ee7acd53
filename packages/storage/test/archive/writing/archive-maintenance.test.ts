import { offset, topicOf } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { erasuresOf } from '../../../src/archive/archived-erasures.js'
import { MemoryStore } from '../../../src/archive/memory-store.js'
import { ArchiveMaintenance } from '../../../src/archive/writing/archive-maintenance.js'
import type { ArchiveSource } from '../../../src/archive/writing/archive-source.js'
import type { LogCopy } from '../../../src/archive/writing/log-copy.js'
import { rewriteSegments } from '../../../src/cleaning/rewriting.js'
import { RuleBook } from '../../../src/cleaning/rules.js'
import { replicaLog } from '../../../src/replication/replica-log.js'
import { snapshotStore } from '../../../src/replication/snapshot-store.js'
import { writeSnapshot } from '../../../src/snapshot.js'
import { start } from '../../support/cleanable-log.js'
import { locationOf } from '../../support/open-sim-log.js'
import { stampedBatch } from '../../support/stamped-batch.js'

test('a base reuses the segments of the last one, unless another leader has rebuilt the log', async () => {
  const { disk, log, put, rules } = await start()
  const context = { fs: disk.mount(), crc32, pause: async () => undefined }
  const store = new MemoryStore()
  const uploaded: string[] = []
  const copy = {
    ...{ archived: { store, logId: 'log', crc32 }, erasures: erasuresOf(0, []) },
    ...{ checkGoesOn: () => undefined, replayableTo: () => log.highWatermark },
    async put(key: string, batches: Uint8Array[]) {
      uploaded.push(...batches.map((batch) => topicOf(batch)))
      await store.put(key, Uint8Array.of(0))
      return 1
    },
  }
  const source = {
    ...{ log, crc32, store, snapshots: snapshotStore(locationOf(disk)), notes: { info: () => undefined } },
    ...{ limits: { objectBytes: 1e6 }, random: new SeededRandom(1), nowMs: () => 0 },
  }
  const upkeep = new ArchiveMaintenance(source as unknown as ArchiveSource, copy as unknown as LogCopy, async () => {})
  const addCleanedSegment = async (topic: string, epoch: number) => {
    log.append(stampedBatch({ baseOffset: log.logEndOffset, topic, epoch }))
    await put([])
    await log.seal()
    const book = new RuleBook(rules({}))
    await log.requireSnapshotFrom(log.highWatermark)
    await log.replaceSegments(await rewriteSegments(context, log.sealedSegments.slice(-1), book))
  }
  const topicsOfNextUpload = async () => {
    const beginOffset = log.highWatermark
    await writeSnapshot({ ...locationOf(disk), beginOffset, endOffset: () => beginOffset, entries: [] })
    await upkeep.makeBase()
    return uploaded.splice(0)
  }

  await addCleanedSegment('a', 1)
  expect(await topicsOfNextUpload()).toEqual(['a'])
  await addCleanedSegment('b', 1)
  log.tombstones.handleTombstonesRemoved(log.highWatermark)
  expect(await topicsOfNextUpload(), 'its own compaction').toEqual(['b'])
  await addCleanedSegment('c', 2)
  expect(await topicsOfNextUpload(), 'only a new leader').toEqual(['c'])

  await replicaLog(log).reset(offset(0))
  for (const epoch of [1, 1, 2, 3]) await addCleanedSegment('rebuilt', epoch)
  log.tombstones.handleCleanedElsewhere(offset(0), log.highWatermark)
  expect(await topicsOfNextUpload()).toEqual(Array(4).fill('rebuilt'))
})
