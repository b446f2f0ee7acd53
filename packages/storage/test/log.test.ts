import { baseOffsetOf, GomqError, type Offset, offset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { beforeEach, describe, expect, test } from 'vitest'
import type { CountedOffsets } from '../src/format/segment-index.js'
import type { Log } from '../src/log.js'
import type { SimDisk } from '../src/testing/sim-disk.js'
import { logFiles } from './support/disk-files.js'
import { failingFiles, faultyFiles } from './support/faulty-files.js'
import {
  appendBatches,
  basesFrom,
  commitAll,
  contentsOf,
  described,
  storeBatches,
  storeSingly,
} from './support/log-contents.js'
import { openSimLog, settle, simDisk } from './support/open-sim-log.js'
import { stampedBatch } from './support/stamped-batch.js'

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('appending', () => {
  test('reports a batch as synced after one write and one sync, and then it survives a crash', async () => {
    const { log, synced } = await openSimLog(disk)
    const batches = appendBatches(log, 1)
    expect([log.logEndOffset, log.syncedOffset, synced()]).toEqual([2, 0, 0])
    await settle()
    expect([log.logEndOffset, log.syncedOffset, synced()]).toEqual([2, 2, 2])
    disk.crash()
    expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches.map(described))
  })

  test('shares one sync between all batches that were appended during the last round', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 1_000_000 })
    const before = disk.syncs
    appendBatches(log, 1)
    while (log.writtenOffset === 0) await Promise.resolve()
    expect(log.syncedOffset).toBe(0)
    await storeBatches(log, 50)
    expect(log.syncedOffset).toBe(102)
    expect(disk.syncs - before).toBe(2)
  })

  test('shares one sync between all batches of one turn of the event loop', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 1_000_000 })
    const before = disk.syncs
    appendBatches(log, 1)
    await storeBatches(log, 50)
    expect([log.syncedOffset, disk.syncs - before]).toEqual([102, 1])
  })

  test('reports synced offsets in order, up to the last batch', async () => {
    const reported: number[] = []
    const { log } = await openSimLog(disk, { onSynced: (offset) => reported.push(offset) })
    for (let i = 0; i < 20; i++) {
      await storeBatches(log, 3)
    }
    expect(reported).toEqual([...new Set(reported)].sort((a, b) => a - b))
    expect(reported.at(-1)).toBe(120)
  })

  test('refuses a batch with a wrong offset, time, epoch or length as an error of the caller', async () => {
    const { log } = await openSimLog(disk)
    appendBatches(log, 1, { appendTimeMs: 5000, epoch: 3 })
    const append = (options: Parameters<typeof stampedBatch>[0]) => () =>
      log.append(stampedBatch({ appendTimeMs: 5000, epoch: 3, ...options }))
    expect(append({ baseOffset: 3 })).toThrow('a batch at offset 3 cannot follow a log that ends at 2')
    expect(append({ baseOffset: 2, appendTimeMs: 4999 })).toThrow('append time goes back from 5000 to 4999')
    expect(append({ baseOffset: 2, epoch: 2 })).toThrow('the epoch goes back from 3 to 2')
    expect(() => log.append(stampedBatch({ baseOffset: 2 }).subarray(0, 120))).toThrow('has 120')
    expect(append({ baseOffset: 2 })).not.toThrow()
  })

  test('puts a batch that is larger than a segment into its own segment', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 500 })
    const batches = [...appendBatches(log, 1), ...appendBatches(log, 1, { valueBytes: 900 }), ...appendBatches(log, 1)]
    await settle()
    expect(await logFiles(disk, '.log')).toHaveLength(3)
    expect(await contentsOf(log)).toEqual(batches.map(described))
  })

  test('begins a new segment before the times no longer fit into the index, 49 days after the first batch', async () => {
    const { log } = await openSimLog(disk)
    const days = (n: number) => 1000 + n * 24 * 3600 * 1000
    for (const day of [0, 49, 50, 98, 100]) appendBatches(log, 1, { appendTimeMs: days(day) })
    await commitAll(log)
    const found = await Promise.all([0, 1, 49, 50, 51, 100, 101].map((day) => log.offsetForTime(days(day))))
    expect(found).toEqual([0, 2, 2, 4, 6, 8, 10])
  })

  test('copies a batch from a much larger buffer, but not one with its own buffer', async () => {
    const { log } = await openSimLog(disk)
    const large = new Uint8Array(100_000)
    const source = stampedBatch({ baseOffset: 0 })
    large.set(source)
    log.append(large.subarray(0, source.byteLength))
    const own = stampedBatch({ baseOffset: 1 })
    log.append(own)
    await settle()
    const { batches } = await log.read({ from: offset(0), to: offset(2), bytesMax: 10_000 })
    expect(batches[0]!.buffer.byteLength).toBe(source.byteLength)
    expect(batches[1]).toBe(own)
  })
})

describe('reading', () => {
  test('returns whole batches, from the one that contains the offset up to the high watermark', async () => {
    const { log } = await openSimLog(disk)
    await storeBatches(log, 30)
    log.setHighWatermark(offset(40))
    expect(await basesFrom(log, 13)).toEqual(Array.from({ length: 14 }, (_, i) => 12 + 2 * i))
    expect(await log.read({ from: offset(40), bytesMax: 1 })).toEqual({ batches: [], nextOffset: 40, isThinned: false })
  })

  test('returns at least one batch even if it exceeds the limit of bytes, and otherwise stays within it', async () => {
    for (const tailCacheBytes of [0, 1_000_000]) {
      const own = simDisk()
      const { log } = await openSimLog(own, { tailCacheBytes, segmentBytes: 1_000_000 })
      const [first] = await storeBatches(log, 20)
      log.setHighWatermark(log.syncedOffset)
      const count = async (bytesMax: number) => (await log.read({ from: offset(4), bytesMax })).batches.length
      expect([await count(1), await count(3 * first!.byteLength), await count(4 * first!.byteLength - 1)]).toEqual([
        1, 3, 3,
      ])
    }
  })

  test('with a filter returns only matching topics and no control batches, and advances over all others', async () => {
    for (const tailCacheBytes of [0, 1_000_000]) {
      const own = simDisk()
      const { log } = await openSimLog(own, { tailCacheBytes })
      for (let i = 0; i < 60; i++) appendBatches(log, 1, { topic: i % 10 === 0 ? 'rare' : 'often' })
      await commitAll(log)
      expect(await basesFrom(log, 0, { wants: (topic) => topic === 'rare' })).toEqual([0, 20, 40, 60, 80, 100])
      expect(await basesFrom(log, 0, { wants: () => false })).toEqual([])
    }
  })

  test('refuses an offset outside the log, and names the range', async () => {
    const { log } = await openSimLog(disk)
    await storeBatches(log, 2)
    log.setHighWatermark(offset(2))
    await expect(log.read({ from: offset(3), bytesMax: 1 })).rejects.toMatchObject({
      code: 'OFFSET_OUT_OF_RANGE',
      message: "offset 3 is outside the log, 0 to 2; start from one in it or from 'earliest'",
    })
    await expect(log.replay(offset(5), () => undefined)).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' })
    await expect(log.replay(-1 as Offset, () => undefined)).rejects.toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' })
  })

  test('returns nothing that a crash could still remove', async () => {
    const { log } = await openSimLog(disk)
    appendBatches(log, 3)
    const visited: number[] = []
    const replay = log.replay(offset(0), (batch) => visited.push(baseOffsetOf(batch)))
    expect(() => log.setHighWatermark(offset(6))).toThrow('invariant broken')
    await expect(log.read({ from: offset(0), to: offset(6), bytesMax: 1 })).rejects.toThrow('above what is on disk')
    await replay
    expect(visited).toEqual([])
  })

  test('refuses a batch whose bytes have changed on disk, and names it', async () => {
    const { log } = await openSimLog(disk, { tailCacheBytes: 0 })
    const [first] = await storeBatches(log, 10)
    log.setHighWatermark(log.syncedOffset)
    disk.flipBit('data/log/00000000000000000000.log', 3 * first!.byteLength + 110, 3)
    await expect(log.read({ from: offset(6), bytesMax: 1 })).rejects.toMatchObject({
      code: 'CORRUPT_BATCH',
      message: expect.stringMatching(
        new RegExp(`data/log/0{20}\\.log, at byte ${3 * first!.byteLength}, where offset 6 `),
      ),
    })
    expect(await basesFrom(log, 0, { to: 6 })).toEqual([0, 2, 4])
  })

  test('finds the first batch that was appended at or after a time, up to the high watermark', async () => {
    const { log } = await openSimLog(disk)
    expect(await log.offsetForTime(0)).toBe(0)
    for (let i = 0; i < 50; i++) appendBatches(log, 1, { appendTimeMs: 10_000 + 10 * i })
    await settle()
    log.setHighWatermark(offset(80))
    const found = await Promise.all(
      [0, 10_000, 10_001, 10_250, 10_399, 10_400, 99_999].map((t) => log.offsetForTime(t)),
    )
    expect(found).toEqual([0, 0, 2, 50, 80, 80, 80])
  })
})

describe('closing', () => {
  test('writes and reports everything appended, closes every file, and lets another process open the log', async () => {
    const { log, synced } = await openSimLog(disk)
    const batches = appendBatches(log, 40)
    await log.close()
    expect([synced(), disk.openHandles]).toEqual([80, 0])
    const next = await openSimLog(disk)
    expect(await contentsOf(next.log)).toEqual(batches.map(described))
  })

  test('a second time does nothing, and every later call throws CLOSED', async () => {
    const { log } = await openSimLog(disk)
    appendBatches(log, 1)
    const closing = log.close()
    expect(log.close()).toBe(closing)
    expect(() => log.append(stampedBatch({ baseOffset: 2 }))).toThrow('the log is closed')
    await closing
    await expect(log.read({ from: offset(0), bytesMax: 1 })).rejects.toMatchObject({ code: 'CLOSED' })
    await expect(log.offsetForTime(0)).rejects.toMatchObject({ code: 'CLOSED' })
    expect(() => log.truncate(offset(0))).toThrow('the log is closed')
  })

  test('lets reads under way end, makes waiting ones throw CLOSED, and no read uses a closed file', async () => {
    const { log } = await openSimLog(disk, { tailCacheBytes: 0 })
    await storeBatches(log, 60)
    log.setHighWatermark(log.syncedOffset)
    const reads = Array.from({ length: 10 }, (_, i) => log.read({ from: offset(4 * i), bytesMax: 1 }))
    const outcomes = Promise.allSettled(reads)
    await log.close()
    for (const [i, outcome] of (await outcomes).entries()) {
      if (outcome.status === 'fulfilled') expect(baseOffsetOf(outcome.value.batches[0]!)).toBe(4 * i)
      else expect(outcome.reason).toMatchObject({ code: 'CLOSED' })
    }
    expect(disk.openHandles).toBe(0)
  })

  test('reports if there is no space for the last checkpoint, and still releases the lock', async () => {
    const { fs, fault } = failingFiles(disk, 'ENOSPC', (call, path) => call === 'writev' && path.includes('checkpoint'))
    const { log } = await openSimLog(disk, { fs })
    await storeBatches(log, 1)
    fault.isOn = true
    await expect(log.close()).rejects.toMatchObject({ code: 'DISK_FULL', cause: { code: 'ENOSPC' } })
    expect((await openSimLog(disk)).log.logEndOffset).toBe(2)
  })
})

describe('the directory', () => {
  test('can be used by one log at a time', async () => {
    const { log } = await openSimLog(disk)
    await expect(openSimLog(disk)).rejects.toMatchObject({ code: 'DATA_DIR_LOCKED' })
    await log.close()
    await openSimLog(disk)
  })

  test('has neither a lock nor open files after a failed start', async () => {
    const { log } = await openSimLog(disk)
    appendBatches(log, 40)
    await log.close()
    disk.flipBit('data/checkpoint', 20, 1)
    await expect(openSimLog(disk)).rejects.toMatchObject({ code: 'CORRUPT_LOG' })
    expect(disk.openHandles).toBe(0)
    disk.flipBit('data/checkpoint', 20, 1)
    await openSimLog(disk)
  })

  test('stops the log if its lock is taken away', async () => {
    let lose: (error: Error) => void = () => undefined
    const fs = disk.mount()
    const { log, failure, synced } = await openSimLog(disk, {
      fs: {
        ...faultyFiles(fs, () => undefined),
        lock: (directory, onLost) => {
          lose = onLost as typeof lose
          return fs.lock(directory)
        },
      },
    })
    appendBatches(log, 1)
    lose(new GomqError('DATA_DIR_LOCKED', 'taken'))
    await settle()
    expect([synced(), failure()]).toMatchObject([0, { code: 'DATA_DIR_LOCKED' }])
    expect(() => log.append(stampedBatch({ baseOffset: 2 }))).toThrow('taken')
  })

  describe('after its process was suspended and the lock may have been taken away', () => {
    /** @param confirm  handles the log's nth call of `lock.confirm`; it may call `lose` */
    async function opened(confirm: (check: number, lose: () => void) => Promise<void> | undefined) {
      const fs = disk.mount()
      let requests = 0
      const sim = await openSimLog(disk, {
        fs: {
          ...faultyFiles(fs, () => undefined),
          lock: async (directory, onLost) => ({
            ...(await fs.lock(directory)),
            confirm: () => confirm(++requests, () => onLost?.(new GomqError('DATA_DIR_LOCKED', 'taken'))),
          }),
        },
      })
      return {
        ...sim,
        requests: () => requests,
        bytes: () => disk.bytesOf('data/log/00000000000000000000.log').byteLength,
      }
    }

    test('gets no write before the log knows that it still has the lock', async () => {
      let answer: () => void = () => undefined
      const held = await opened((n) => (n === 1 ? new Promise<void>((resolve) => (answer = resolve)) : undefined))
      await storeBatches(held.log, 1)
      expect([held.bytes(), held.synced()]).toEqual([0, 0])
      answer()
      await settle()
      expect([held.synced(), held.requests()]).toEqual([2, 2])
    })

    test('gets no write if the lock was taken away', async () => {
      const lost = await opened(async (_, lose) => lose())
      await storeBatches(lost.log, 1)
      expect([lost.bytes(), lost.synced(), lost.failure()]).toMatchObject([0, 0, { code: 'DATA_DIR_LOCKED' }])
    })

    test('holds no acknowledged batch if the lock was taken away while the disk was busy', async () => {
      const lost = await opened((n, lose) => (n === 1 ? undefined : Promise.resolve().then(lose)))
      await storeBatches(lost.log, 1)
      expect(lost.bytes()).toBeGreaterThan(0)
      expect([lost.synced(), lost.failure()]).toMatchObject([0, { code: 'DATA_DIR_LOCKED' }])
    })

    test('continues in its segment if the waiting batches were truncated meanwhile', async () => {
      let answer: () => void = () => undefined
      const { log } = await opened((n) => (n === 1 ? new Promise<void>((resolve) => (answer = resolve)) : undefined))
      await storeBatches(log, 1)
      const truncated = log.truncate(0 as Offset)
      answer()
      await truncated
      expect([log.sealedSegments.length, log.logEndOffset]).toEqual([0, 0])
      await storeBatches(log, 1)
      expect(log.syncedOffset).toBe(2)
    })
  })

  test('has an identity that restarts do not change', async () => {
    const { log } = await openSimLog(disk)
    await log.close()
    const next = await openSimLog(disk, { random: new SeededRandom(9) })
    expect(next.log.storeId).toBe(log.storeId)
  })

  test('has few open files, however many segments there are', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 300, tailCacheBytes: 0 })
    await storeSingly(log, 150)
    log.setHighWatermark(log.syncedOffset)
    expect(await basesFrom(log, 0)).toHaveLength(150)
    expect((await disk.mount().list('data/log')).length).toBeGreaterThan(140)
    expect(disk.openHandles).toBeLessThanOrEqual(70)
    await log.close()
    const next = await openSimLog(disk)
    expect(disk.openHandles).toBe(1)
    await next.log.close()
  })
})

describe('counting', () => {
  test('returns the number of records of some topics from an offset on, and when the oldest of them was appended', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 500, indexCacheBytes: 1_000_000 })
    for (const topic of ['a', 'b', 'a', 'b', 'b', 'a']) appendBatches(log, 1, { topic })
    await settle()
    log.setHighWatermark(offset(10))
    const counted = (from: number, topic: string, floor = 0) => countIn(log, { from, filters: [topic], floor })
    expect(counted(0, 'b')).toMatchObject({ count: 6, isExact: true, oldestMs: 1002 })
    expect(counted(3, 'b')).toMatchObject({ count: 5, isExact: true, oldestMs: 1002 })
    expect(counted(3, 'a')).toMatchObject({ count: 2, isExact: true, oldestMs: 1004 })
    expect(counted(6, 'a')).toMatchObject({ count: 0, isExact: true, oldestMs: undefined })
    expect(counted(0, 'b', 8), 'those that a floor has passed do not count').toMatchObject({ count: 2 })
    expect(counted(0, '#')).toMatchObject({ count: 10, isExact: true, oldestMs: 1000 })
    expect(countIn(log, { filters: ['b'], countMax: 1 })).toMatchObject({ isExact: false, oldestMs: 1002 })
    for (const at of [0, 3, 7, 12]) expect(log.timeBefore(offset(at))).toBeLessThanOrEqual(1000 + at)
    expect(log.timeBefore(offset(6))).toBe(1006)
  })

  test('leaves out expired records', async () => {
    const { log } = await openSimLog(disk)
    for (const ttlMs of [0, 100, 5000]) appendBatches(log, 1, { topic: 'a', ttlMs })
    await commitAll(log)
    const all = countIn(log, { nowMs: 1000 }).count
    const later = countIn(log, { nowMs: 3000 }).count
    expect([all, later]).toEqual([log.logEndOffset, log.logEndOffset - 2])
  })

  test('returns a lower bound if it needs too many steps or an index from disk', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 500, indexCacheBytes: 0 })
    for (let i = 0; i < 12; i++) appendBatches(log, 1, { topic: 'a' })
    await commitAll(log)
    const end = log.logEndOffset
    const ofNewest = countIn(log, {})
    expect(ofNewest.isExact).toBe(false)
    expect(ofNewest.count).toBeGreaterThan(0)
    expect(ofNewest.count).toBeLessThan(end)
    const from = end - ofNewest.count
    expect(countIn(log, { from })).toMatchObject({ count: ofNewest.count, isExact: true })
    expect(countIn(log, { from, stepsMax: 1 })).toMatchObject({ isExact: false })
  })

  test('pauses again and again', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 10_000_000 })
    for (let i = 0; i < 5_000; i++) appendBatches(log, 1, { topic: `a/${i}` })
    await commitAll(log)
    const count = log.countFrom({ ...WANTED, from: offset(0), stepsMax: 10_000 })
    let pauses = 0
    while (count.next().done !== true) pauses++
    expect(pauses).toBeGreaterThan(5)
  })
})

const WANTED = { filters: ['#'], floorOf: () => 0, countMax: Number.POSITIVE_INFINITY, stepsMax: 1000, nowMs: 2000 }

/** Runs `countFrom` to its end without pausing. */
function countIn(log: Log, request: { from?: number; floor?: number } & Partial<typeof WANTED>): CountedOffsets {
  const { from = 0, floor = 0, ...others } = request
  const count = log.countFrom({ ...WANTED, ...others, from: offset(from), floorOf: () => floor })
  for (;;) {
    const { done, value } = count.next()
    if (done === true) return value
  }
}
