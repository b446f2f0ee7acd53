import { baseOffsetOf, epoch, offset } from '@gomq/protocol'
import { beforeEach, describe, expect, test } from 'vitest'
import type { SimDisk } from '../src/testing/sim-disk.js'
import { cleanSegments } from './support/clean-segments.js'
import { failingFiles } from './support/faulty-files.js'
import { appendBatches, basesFrom, contentsOf, described, storeBatches, storeSingly } from './support/log-contents.js'
import { openSimLog, settle, simDisk } from './support/open-sim-log.js'
import { stampedBatch } from './support/stamped-batch.js'

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('truncating a log', () => {
  test.each([0, 2, 38, 78, 80])('removes everything from offset %i on, for good', async (to) => {
    const { log } = await openSimLog(disk)
    const batches = await storeBatches(log, 40)
    await log.truncate(offset(to))
    expect([log.syncedOffset, log.logEndOffset]).toEqual([to, to])
    expect(await contentsOf(log)).toEqual(batches.slice(0, to / 2).map(described))
    disk.crash()
    const next = await openSimLog(disk)
    expect(await contentsOf(next.log)).toEqual(batches.slice(0, to / 2).map(described))
  })

  test('works across segments that were sealed before a restart', async () => {
    const first = await openSimLog(disk)
    const batches = appendBatches(first.log, 60)
    await first.log.close()
    const { log } = await openSimLog(disk)
    await log.truncate(offset(20))
    batches.splice(10, batches.length, ...appendBatches(log, 30, { topic: 'new' }))
    await settle()
    expect(await contentsOf(log)).toEqual(batches.map(described))
    await log.close()
    expect(disk.openHandles).toBe(0)
    expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches.map(described))
  })

  test('makes the log ignore the index of removed batches, even if later ones have the same offsets and sizes', async () => {
    const { log } = await openSimLog(disk, { tailCacheBytes: 0 })
    await storeBatches(log, 60, { topic: 'a' })
    await log.truncate(offset(2))
    await storeBatches(log, 59, { topic: 'b', epoch: 2 })
    disk.crash()
    const next = await openSimLog(disk, { tailCacheBytes: 0 })
    next.log.setHighWatermark(next.log.syncedOffset)
    expect(await basesFrom(next.log, 0, { wants: (topic) => topic === 'a' })).toEqual([0])
    expect(await basesFrom(next.log, 0, { wants: (topic) => topic === 'b' })).toHaveLength(59)
    expect(next.log.epochStarts).toEqual([
      { epoch: 1, startOffset: 0 },
      { epoch: 2, startOffset: 2 },
    ])
  })

  test('removes the old index even if the new one is never written', async () => {
    const { fs, fault } = failingFiles(disk, 'EIO', (call, path) => call === 'open' && path.endsWith('.index.tmp'))
    const { log } = await openSimLog(disk, { fs })
    await storeBatches(log, 60, { topic: 'a' })
    fault.isOn = true
    await log.truncate(offset(2))
    appendBatches(log, 59, { topic: 'b', epoch: 2 })
    await log.close()
    const next = await openSimLog(disk, { tailCacheBytes: 0 })
    next.log.setHighWatermark(next.log.syncedOffset)
    expect(await basesFrom(next.log, 0, { wants: (topic) => topic === 'b' })).toHaveLength(59)
  })

  test('removes waiting batches above the offset and writes those below, which are reported when it has ended', async () => {
    const { log, synced } = await openSimLog(disk)
    const batches = appendBatches(log, 10)
    await log.truncate(offset(6))
    expect(synced()).toBe(6)
    expect(await contentsOf(log)).toEqual(batches.slice(0, 3).map(described))
  })

  test('reports no removed batch as synced, even if its round is under way', async () => {
    const reported: number[] = []
    const { log } = await openSimLog(disk, { onSynced: (offset) => reported.push(offset) })
    appendBatches(log, 1)
    appendBatches(log, 5)
    await log.truncate(offset(0))
    expect(reported).toEqual([])
    await storeBatches(log, 1)
    expect(reported).toEqual([2])
  })

  test('allows earlier append times than those of removed batches, because the next leader has another clock', async () => {
    const { log } = await openSimLog(disk)
    appendBatches(log, 1, { appendTimeMs: 100 })
    await storeBatches(log, 1, { appendTimeMs: 900_000 })
    await log.truncate(offset(2))
    expect(log.lastAppendTimeMs).toBe(100)
    await storeBatches(log, 1, { appendTimeMs: 200, epoch: 2 })
    expect(log.syncedOffset).toBe(4)
  })

  test('is an error of the caller below the high watermark, above the end, inside a batch, twice at once, or during appends', async () => {
    const { log } = await openSimLog(disk)
    await storeBatches(log, 10)
    log.setHighWatermark(offset(4))
    expect(() => log.truncate(offset(2))).toThrow('outside high watermark 4 to log end 20')
    expect(() => log.truncate(offset(22))).toThrow('outside high watermark 4 to log end 20')
    const truncation = log.truncate(offset(10))
    expect(() => log.truncate(offset(8))).toThrow('already')
    expect(() => log.append(stampedBatch({ baseOffset: 20 }))).toThrow('while the log is being truncated')
    await truncation
    await expect(log.truncate(offset(7))).rejects.toThrow('offset 7 is inside a batch')
  })

  test('waits for reads under way, which are not disturbed, and later reads see the truncated log', async () => {
    const { log } = await openSimLog(disk, { tailCacheBytes: 0 })
    await storeBatches(log, 60)
    log.setHighWatermark(offset(30))
    await log.read({ from: offset(100), to: offset(120), bytesMax: 1 })
    let release = () => {}
    const gate = new Promise<void>((resolve) => (release = resolve))
    disk.onOperation = () => {
      disk.onOperation = () => undefined
      return gate
    }
    const underWay = log.read({ from: offset(100), to: offset(120), bytesMax: 1 })
    await settle()
    let isOver = false
    const truncation = log.truncate(offset(40)).then(() => {
      isOver = true
    })
    const below = Array.from({ length: 15 }, (_, i) => log.read({ from: offset(2 * i), bytesMax: 1 }))
    for (let i = 0; i < 20; i++) await settle()
    const later = log.read({ from: offset(102), to: offset(120), bytesMax: 1 }).catch((error) => error.code)
    expect(isOver).toBe(false)
    release()
    expect((await underWay).nextOffset).toBe(102)
    await truncation
    expect(await later).toBe('OFFSET_OUT_OF_RANGE')
    for (const [i, { batches, nextOffset }] of (await Promise.all(below)).entries())
      expect([batches.length, nextOffset]).toEqual([1, 2 * i + 2])
  })

  test('leaves a valid log with everything below the offset after a crash at any moment', async () => {
    for (let crashAt = 1, isDone = false; !isDone; crashAt++) {
      const own = simDisk(crashAt)
      const { log } = await openSimLog(own)
      const batches = appendBatches(log, 60)
      await log.close()
      const second = await openSimLog(own)
      second.log.setHighWatermark(offset(20))
      isDone = await own.crashDuring(() => second.log.truncate(offset(20)), crashAt)
      if (isDone) {
        expect(crashAt).toBeGreaterThan(20)
        own.crash()
      }
      const recovered = await contentsOf((await openSimLog(own)).log)
      expect(recovered.length).toBeGreaterThanOrEqual(10)
      expect(recovered).toEqual(batches.slice(0, recovered.length).map(described))
    }
  })
})

describe('truncating a log with cleaned segments', () => {
  async function cleanedLog(own: SimDisk) {
    const { log } = await openSimLog(own, { segmentBytes: 1000 })
    await storeSingly(log, 24, () => ({ valueBytes: 100 }))
    const committed = offset(18)
    log.setHighWatermark(committed)
    await cleanSegments(own.mount(), log, 1, 3, (batch) => baseOffsetOf(batch) === 8)
    return log
  }

  test('removes everything after them, and at their end leaves an empty segment in which the log continues', async () => {
    for (const to of [18, 20, 24, 30, 48]) {
      const own = simDisk()
      const log = await cleanedLog(own)
      await log.truncate(offset(to))
      await storeBatches(log, 6, { epoch: 2 })
      own.crash()
      const next = await openSimLog(own, { segmentBytes: 1000 })
      const bases = [0, 2, 4, 8]
      for (let base = 18; base < to + 12; base += 2) bases.push(base)
      expect((await contentsOf(next.log)).map(([base]) => base)).toEqual(bases)
      expect(next.log.epochStarts).toEqual([
        { epoch: 1, startOffset: 0 },
        { epoch: 2, startOffset: to },
      ])
    }
  })

  test('below their end is an error of the caller, because they have committed, even if the reopened log does not know it', async () => {
    await (await cleanedLog(disk)).close()
    const { log, failure } = await openSimLog(disk, { segmentBytes: 1000 })
    await expect(log.truncate(offset(12))).rejects.toThrow('offset 12 is below what was cleaned, to 18')
    expect(failure()).toBeUndefined()
  })

  test('leaves a valid log with everything below the offset after a crash at any moment', async () => {
    for (let crashAt = 1, isDone = false; !isDone; crashAt++) {
      const own = simDisk(crashAt)
      const log = await cleanedLog(own)
      const before = await contentsOf(log)
      isDone = await own.crashDuring(() => log.truncate(offset(18)), crashAt)
      if (isDone) own.crash()
      const { log: next } = await openSimLog(own, { segmentBytes: 1000 })
      expect(next.logEndOffset).toBeGreaterThanOrEqual(18)
      const found = await contentsOf(next)
      expect(found).toEqual(before.slice(0, found.length))
      expect(found.length).toBeGreaterThanOrEqual(4)
    }
  })
})

describe('the offset at which two logs differ', () => {
  test('can be found by a member that asks the leader for the end of one epoch after another', async () => {
    const { log } = await openSimLog(disk)
    expect(log.epochEnd(epoch(7))).toBeUndefined()
    for (const [number, count] of [
      [1, 20],
      [2, 15],
      [5, 10],
    ] as const)
      await storeBatches(log, count, { epoch: number })
    expect([0, 1, 2, 3, 4, 5, 9].map((number) => log.epochEnd(epoch(number)))).toEqual([
      undefined,
      { epoch: 1, endOffset: 40 },
      { epoch: 2, endOffset: 70 },
      { epoch: 2, endOffset: 70 },
      { epoch: 2, endOffset: 70 },
      { epoch: 5, endOffset: 90 },
      { epoch: 5, endOffset: 90 },
    ])
    disk.crash()
    const next = await openSimLog(disk)
    expect(next.log.epochStarts).toEqual(log.epochStarts)
    await next.log.truncate(offset(70))
    expect(next.log.epochStarts.map((start) => start.epoch)).toEqual([1, 2])
  })

  test("does not depend on the disks: a member keeps the leader's stamps, and seals the batches for its own disk", async () => {
    const leader = await openSimLog(disk)
    await storeBatches(leader.log, 20, { epoch: 4 })
    const own = simDisk(2)
    const member = await openSimLog(own)
    await leader.log.replay(offset(0), (batch) => member.log.append(batch.slice()))
    await settle()
    member.log.setHighWatermark(offset(10))
    expect([member.log.highWatermark, member.log.logEndOffset]).toEqual([10, 40])
    expect(await contentsOf(member.log)).toEqual(await contentsOf(leader.log))
    expect(member.log.epochStarts).toEqual([{ epoch: 4, startOffset: 0 }])
    own.crash()
    expect((await openSimLog(own)).log.logEndOffset).toBe(40)
  })
})
