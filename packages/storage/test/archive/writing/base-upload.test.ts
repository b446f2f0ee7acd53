import { baseOffsetOf } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { erasuresOf } from '../../../src/archive/archived-erasures.js'
import { MemoryStore } from '../../../src/archive/memory-store.js'
import type { ArchiveSource } from '../../../src/archive/writing/archive-source.js'
import { BaseUpload } from '../../../src/archive/writing/base-upload.js'
import type { LogCopy } from '../../../src/archive/writing/log-copy.js'
import { createCleaner } from '../../../src/cleaning/cleaner.js'
import { snapshotStore } from '../../../src/replication/snapshot-store.js'
import { writeSnapshot } from '../../../src/snapshot.js'
import { many, offsetsOf, start } from '../../support/cleanable-log.js'
import { locationOf } from '../../support/open-sim-log.js'

test('a base has no value whose tombstone was removed during a slow upload', async () => {
  const { disk, log, put, rules } = await start()
  await put([{ key: 'ann' }, ...many(40), { key: 'ann', value: '' }, ...many(60, () => ({ control: true }))])
  const beginOffset = log.highWatermark
  await writeSnapshot({ ...locationOf(disk), beginOffset, endOffset: () => beginOffset, entries: [] })
  const cleaner = createCleaner({ fs: disk.mount(), crc32, segmentBytes: 2500 })
  await cleaner.clean(log, rules({}), 1e9)
  const scrub = () => cleaner.clean(log, rules({ isCompacted: true, tombstoneMs: 0 }, 0, { isScrub: true }), 1e9)
  const stored = new Map<string, number[]>()
  const copy = {
    archived: { logId: 'log' },
    erasures: erasuresOf(0, []),
    checkGoesOn: () => undefined,
    async put(key: string, batches: Uint8Array[]) {
      stored.set(key, batches.map(baseOffsetOf))
      if (stored.size > 1) return 1
      await scrub()
      expect(await offsetsOf(log)).toContain(41)
      await scrub()
      return 1
    },
  }
  const source = {
    ...{ log, crc32, store: new MemoryStore(), snapshots: snapshotStore(locationOf(disk)) },
    ...{ limits: { objectBytes: 1e6 }, random: new SeededRandom(1), nowMs: () => 0 },
  }
  const { segments } = await new BaseUpload(source as unknown as ArchiveSource, copy as unknown as LogCopy, []).run()
  const offsets = segments.flatMap(({ parts }) => parts.flatMap(({ key }) => stored.get(key)!))
  expect([0, 1, 41].filter((at) => offsets.includes(at))).toEqual([1])
})
