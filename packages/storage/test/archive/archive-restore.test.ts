import { baseOffsetOf, type Epoch, type Offset } from '@gomq/protocol'
import { inflate } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { putBase } from '../../src/archive/archive-base.js'
import { type ArchiveRestoreOptions, restoreArchive } from '../../src/archive/archive-restore.js'
import { erasuresOf, putErasures } from '../../src/archive/archived-erasures.js'
import { readReceipt } from '../../src/archive/restore-receipt.js'
import { dumpLog } from '../../src/inspection/log-dump.js'
import { verifyDirectory } from '../../src/inspection/verification.js'
import { range, TestArchive } from '../support/archived-log.js'
import { locationOf, openSimLog, simDisk } from '../support/open-sim-log.js'
import { stampedBatch } from '../support/stamped-batch.js'

const PART = 'log/0/parts/1'

function restorer(log: TestArchive) {
  const disk = simDisk()
  const restore = (options: Partial<ArchiveRestoreOptions> = {}) =>
    restoreArchive({
      ...{ ...locationOf(disk), log, to: {}, inflate, random: new SeededRandom(1), nowMs: 0, segmentBytes: 5000 },
      recordErasures: () => expect.unreachable(),
      ...options,
    })
  /** The offsets in the directory, after it was verified and a log was opened on it. */
  const offsets = async () => {
    expect((await verifyDirectory(locationOf(disk))).findings).toEqual([])
    await (await openSimLog(disk)).log.close()
    const found: number[] = []
    for await (const piece of dumpLog(locationOf(disk)))
      found.push(piece.kind === 'batch' ? baseOffsetOf(piece.batch) : -1)
    return found
  }
  return { disk, restore, offsets }
}

/** Adds a base up to offset 30, whose segment has only the offsets 18 and 19 left of those below 20. */
async function addBase(log: TestArchive): Promise<void> {
  const [start, from, to, endOffset] = [0, 18, 20, 30] as [Offset, Offset, Offset, Offset]
  log.add(from, to, [], PART)
  const epochStarts = [{ epoch: 1 as Epoch, startOffset: start }]
  const parts = [{ key: PART, bytes: 1, from, to }]
  await putBase(log, {
    ...{ endOffset, timeMs: 1029, batchesFrom: to, storeId: 'log', createdAtMs: 1030 },
    ...{ logStartOffset: start, snapshotNeededFrom: start, snapshot: undefined },
    segments: [{ baseOffset: start, endOffset: to, generation: 1, epochStarts, parts }],
  })
}

test.each([
  [{ offset: 40 }, 0],
  [{ offset: 41 }, 1],
  [{ timeMs: 1040 }, 0],
  [{ timeMs: 1041 }, 1],
])('a restore to %o warns %i times that the archive ends earlier', async (to, count) => {
  const warnings: string[] = []
  await restorer(new TestArchive(40)).restore({ to, onWarning: (text) => warnings.push(text) })
  expect(warnings).toEqual(Array(count).fill(expect.stringContaining('offset 40')))
})

test('a log continues above the offsets of the other logs at its address', async () => {
  const log = new TestArchive(40)
  const first = await restorer(log).restore()
  const key = log.keyOf(first.nextOffset, first.nextOffset + 10).replace('log/', 'restored/')
  log.store.objects.set(key, new Uint8Array(1))
  expect((await restorer(log).restore()).nextOffset).toBeGreaterThan(first.nextOffset + 2 ** 32)
})

test('overlapping objects give each batch once, and the log continues above all used offsets', async () => {
  const log = new TestArchive(40)
  log.add(5, 23)
  const { restore, offsets } = restorer(log)
  const { nextOffset, ...restored } = await restore()
  expect(restored).toMatchObject({ logEndOffset: 40, timeMs: 1039 })
  expect(nextOffset).toBeGreaterThan(2 ** 32)
  expect(await offsets()).toEqual(range(0, 40))
  await expect(restore()).rejects.toThrow('data is not empty')
})

test.each([
  [{ offset: 20 }, 20],
  [{ timeMs: 1013 }, 13],
  [{ offset: 26 }, 24],
  [{ timeMs: 1026 }, 24],
  [{ offset: 27 }, 27],
  [{ timeMs: 5000 }, 40],
])('a restore to %o ends at %i, with whole atomic units', async (to, end) => {
  const { restore, offsets } = restorer(new TestArchive(40))
  await restore({ to })
  expect(await offsets()).toEqual(range(0, end))
})

test('a restore takes the newest base before its moment, and an older one if that is damaged', async () => {
  const log = new TestArchive(40)
  await addBase(log)
  const restored = async (options: Partial<ArchiveRestoreOptions>) => {
    const { restore, offsets } = restorer(log)
    await restore(options)
    return offsets()
  }
  expect(await restored({ to: { timeMs: 1030 } })).toEqual(range(18, 30))
  expect(await restored({ to: { timeMs: 1029 } })).toEqual(range(0, 29))
  log.damage(PART)
  const warnings: string[] = []
  expect(await restored({ onWarning: (text) => warnings.push(text) })).toEqual(range(0, 40))
  expect(warnings).toEqual([expect.stringContaining(PART)])
  log.remove(0, 10)
  await expect(restored({})).rejects.toThrow(`${PART} in memory is damaged; no earlier moment`)
  await expect(restored({ to: { offset: 15 } })).rejects.toThrow('the earliest is --to 30')
})

test.each<[string, (log: TestArchive) => void, RegExp]>([
  ['missing', (log) => log.remove(20, 30), /offsets 20 to 30 are missing/],
  ['damaged', (log) => log.damage(log.keyOf(20, 30)), /0020-.* is damaged/],
  ['incomplete', (log) => log.add(20, 30, [28]), /0020-.* lacks batches/],
  ['thinned', (log) => [log.remove(20, 30), log.add(20, 30, [], log.keyOf(20, 30, true))], /20 to 30 are missing/],
])('an object that is %s is named, and the moment before it can be restored', async (_, spoil, text) => {
  const log = new TestArchive(40)
  spoil(log)
  const { restore, offsets } = restorer(log)
  await expect(restore()).rejects.toThrow(text)
  await expect(restore({ to: { timeMs: 1020 } })).rejects.toThrow('add --to 20 ')
  await restore({ to: { offset: 20 } })
  expect(await offsets()).toEqual(range(0, 20))
})

test('no broker starts on an interrupted restore, and the next restore fetches only the rest', async () => {
  const log = new TestArchive(100)
  const { disk, restore, offsets } = restorer(log)
  const onProgress = (done: number, total: number) => void (done > 0.75 * total && expect.unreachable('stop'))
  await expect(restore({ onProgress })).rejects.toThrow('stop')
  await expect(openSimLog(disk)).rejects.toThrow('has not finished')
  log.store.counts.get = 0
  expect((await restore()).resumedAt).toBeGreaterThan(70)
  expect(log.store.counts.get).toBe(3)
  expect(await offsets()).toEqual(range(0, 100))
})

test('a restore into a new volume that fails at any rename is finished by the next one, and only then has a receipt', async () => {
  for (let failing = 1, isDone = false; !isDone; failing++) {
    const { disk, restore, offsets } = restorer(new TestArchive(20))
    const place = locationOf(disk)
    await place.fs.makeDirectory(`${place.directory}/lost+found`)
    let renames = 0
    const isAlive = () => renames < failing
    const killed = () => Promise.reject(new Error('killed'))
    // A killed process removes no temporary file.
    const fs = new Proxy(place.fs, {
      get: (target, name: keyof typeof place.fs) => {
        if (name === 'rename') renames++
        const member = target[name]
        return typeof member !== 'function' ? member : isAlive() ? member.bind(target) : killed
      },
    })
    const first = await restore({ fs }).catch(() => undefined)
    isDone = first !== undefined
    if (!isDone) expect(await readReceipt(place)).toBeUndefined()
    const { resumedAt: _, ...restored } = first ?? (await restore())
    expect(await offsets()).toEqual(range(0, 20))
    expect(await readReceipt(place)).toMatchObject({ ...restored, logId: 'log' })
    if (isDone) expect(failing).toBeGreaterThan(5)
  }
})

test('an interrupted restore begins again for a moment that it has passed', async () => {
  const log = new TestArchive(40)
  log.damage(log.keyOf(30, 40))
  const { restore, offsets } = restorer(log)
  await expect(restore()).rejects.toThrow('damaged')
  await restore({ to: { timeMs: 1008 } })
  expect(await offsets()).toEqual(range(0, 8))
})

test('objects that the broker joins during a restore are read from the joined one', async () => {
  const log = new TestArchive(400)
  const { restore, offsets } = restorer(log)
  await restore({
    onProgress() {
      log.add(200, 420)
      for (let from = 200; from < 400; from += 10) log.remove(from, from + 10)
    },
  })
  expect(await offsets()).toEqual(range(0, 400))
})

test('erased messages stay out, also at a moment before the erasure, and the state is told', async () => {
  const log = new TestArchive(40)
  log.add(10, 20, [19])
  await putErasures(log, erasuresOf(38, [0, 1, 7, 9, 19, 20, 35, 36]))
  const { restore, offsets } = restorer(log)
  const { nextOffset } = await restore({
    to: { offset: 30 },
    async recordErasures(ranges) {
      expect(ranges).toEqual([0, 1, 7, 9, 19, 20])
      return [stampedBatch({ baseOffset: 0 })]
    },
  })
  expect(await offsets()).toEqual([...range(1, 7), ...range(9, 19), ...range(20, 30), nextOffset - 1])
})
