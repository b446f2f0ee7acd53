import { baseOffsetOf, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { putBase } from '../../../src/archive/archive-base.js'
import { folderPrefix, numbersName } from '../../../src/archive/archive-keys.js'
import { searchLog } from '../../../src/archive/archive-search.js'
import { addErasures, erasuresOf, readErasures } from '../../../src/archive/archived-erasures.js'
import { readBatches } from '../../../src/archive/batches-object.js'
import { ARCHIVE_LIMITS, type ArchiveSource } from '../../../src/archive/writing/archive-source.js'
import { purgeLog, unpurgedIn } from '../../../src/archive/writing/log-purge.js'
import { range, TestArchive } from '../../support/archived-log.js'

const PART = `${folderPrefix('log', 'parts')}${numbersName(1, 1, 0)}`

/** A log that has the offsets 0 to 9 only in the part of a base, and 10 to 29 in objects. */
async function logWithBase(): Promise<TestArchive> {
  const log = new TestArchive(30)
  log.remove(0, 10)
  log.add(0, 10, [], PART)
  const [start, end] = [offset(0), offset(10)]
  const parts = [{ key: PART, from: start, to: end, bytes: log.store.objects.get(PART)!.byteLength }]
  await putBase(log, {
    ...{ endOffset: end, timeMs: 1009, batchesFrom: end, createdAtMs: 1, storeId: 'log', snapshot: undefined },
    ...{ logStartOffset: start, snapshotNeededFrom: start },
    segments: [{ baseOffset: start, endOffset: end, generation: 1, epochStarts: [], parts }],
  })
  return log
}

const purge = (log: TestArchive, erasedAt: number, ranges: number[]) =>
  purgeLog({ crc32, limits: ARCHIVE_LIMITS } as ArchiveSource, log, erasuresOf(erasedAt, ranges), () => undefined)

const offsetsIn = async (log: TestArchive, key: string) => (await readBatches(log, key)).map(baseOffsetOf)

test('a search reads what only the part of a base has', async () => {
  const offsets: number[] = []
  const search = { wantsTopic: () => true, wantsRange: () => true, onProblem: expect.unreachable }
  for await (const batch of searchLog(await logWithBase(), 30, search)) offsets.push(baseOffsetOf(batch))
  expect(offsets.sort((a, b) => a - b)).toEqual(range(0, 30))
})

test('a purge takes erased messages out of objects and the parts of bases, also below an earlier erasure', async () => {
  const log = await logWithBase()
  expect(await purge(log, 28, [20, 21])).toEqual([])
  expect(await purge(log, 30, [9, 11, 20, 21])).toEqual([])
  expect(await offsetsIn(log, PART)).toEqual(range(0, 9))
  expect(await offsetsIn(log, log.keyOf(10, 20))).toEqual(range(11, 20))
  expect(await offsetsIn(log, log.keyOf(20, 30))).toEqual(range(21, 30))
})

test('a purge names a damaged part each time, and purges it when it is mended', async () => {
  const log = await logWithBase()
  log.damage(PART)
  for (const _ of [1, 2]) expect(await purge(log, 30, [9, 11])).toEqual([expect.stringContaining(PART)])
  expect(await offsetsIn(log, log.keyOf(10, 20))).toEqual(range(11, 20))
  log.damage(PART)
  expect(await purge(log, 30, [9, 11])).toEqual([])
  expect(await offsetsIn(log, PART)).toEqual(range(0, 9))
})

test('the log of another broker is named while it has an erased message', async () => {
  const log = await logWithBase()
  expect(await unpurgedIn(log, erasuresOf(30, [9, 10]))).toEqual([expect.stringContaining('the log log')])
  await purge(log, 30, [9, 10])
  expect(await unpurgedIn(log, erasuresOf(30, [9, 10]))).toEqual([])
})

test('the newest list has the erasures of a restored broker, and the later ones of the original', async () => {
  const log = new TestArchive(30)
  await addErasures(log, erasuresOf(1e10, [1, 2]))
  await addErasures(log, erasuresOf(30, [5, 6]))
  expect([...(await readErasures(log)).offsets.toArray()]).toEqual([1, 2, 5, 6])
})
