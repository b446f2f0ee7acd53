import { offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { describe, expect, test, vi } from 'vitest'
import { createCleaner } from '../../src/cleaning/cleaner.js'
import { rewriteSegments } from '../../src/cleaning/rewriting.js'
import { type CleaningRules, RuleBook } from '../../src/cleaning/rules.js'
import type { FileSystem } from '../../src/file-system.js'
import { many, offsetsOf, SEGMENT_BYTES, start, upTo } from '../support/cleanable-log.js'
import { faultyFiles, systemError } from '../support/faulty-files.js'
import { simDisk } from '../support/open-sim-log.js'

describe('a run of the cleaner', () => {
  test('drops the first segments if they contain nothing that must stay, and writes no segment for that', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(100))
    const third = log.sealedSegments[2]!
    const written: string[] = []
    const fs = faultyFiles(disk.mount(), (call, path) => {
      if (call === 'writev') written.push(path)
    })
    const result = await createCleaner({ fs, crc32 }).clean(log, rules({}, third.baseOffset + 1), 0)
    expect(result).toMatchObject({ segmentsDropped: 2, segmentsRewritten: 0, rewrittenBytes: 0 })
    expect([log.logStartOffset, result.logStartOffset]).toEqual([third.baseOffset, third.baseOffset])
    expect(written).toEqual([])
  })

  test('stops dropping at a pinned message, and merges what is left after it', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(100))
    const end = log.sealedSegments.at(-1)!.endOffset
    const pinned = Float64Array.of(20)
    const cleaner = createCleaner({ fs: disk.mount(), crc32, segmentBytes: SEGMENT_BYTES })
    const result = await cleaner.clean(log, rules({}, 100, { pinned }), 0)
    expect(result.segmentsDropped).toBeGreaterThan(0)
    expect(log.logStartOffset).toBeLessThanOrEqual(20)
    expect(await offsetsOf(log)).toEqual([20, ...upTo(100).slice(end)])
    // The remaining records were merged into one segment.
    expect(log.sealedSegments).toHaveLength(1)
  })

  test('frees nearly all space if one of twenty messages in each batch is pinned', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(2000), 20)
    const end = log.sealedSegments.at(-1)!.endOffset
    const sealedBytes = () => log.sealedSegments.reduce((sum, { bytes }) => sum + bytes, 0)
    const before = sealedBytes()
    const pinned = Float64Array.from(upTo(2000).filter((at) => at % 20 === 7))
    const cleaner = createCleaner({ fs: disk.mount(), crc32, segmentBytes: SEGMENT_BYTES })
    // The second cleaning reads what the first one has written, and changes nothing.
    for (const isFirst of [true, false]) {
      const { rewrittenBytes } = await cleaner.clean(log, rules({}, 2000, { pinned }), 1e9)
      expect(rewrittenBytes > 0).toBe(isFirst)
      expect((await offsetsOf(log)).filter((at) => at < end)).toEqual([...pinned].filter((at) => at < end))
      expect(sealedBytes()).toBeLessThan(before / 4)
    }
  })

  test('removes messages that are no longer pinned, and those that have expired since the last run', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(60))
    await put(many(60, () => ({ ttlMs: 100_000 })))
    const end = log.sealedSegments.at(-1)!.endOffset
    const cleaner = createCleaner({ fs: disk.mount(), crc32, segmentBytes: 1 })
    const left = async (nowMs: number, ...pinned: number[]) => {
      await cleaner.clean(log, rules({}, 60, { nowMs, pinned: Float64Array.from(pinned) }), 1e9)
      // Leaves out the segment that has both expiring and other records.
      return (await offsetsOf(log)).filter((at) => at < end && (at < 40 || at >= 75))
    }
    const expiring = upTo(end).slice(75)
    // The second cleaning reads what the first one has written.
    for (let turn = 0; turn < 2; turn++) expect(await left(1000, 7, 9)).toEqual([7, 9, ...expiring])
    expect(await left(1000)).toEqual(expiring)
    // A batch is removed a minute after it expired: the first one at 1075 + 100,000 + 60,000.
    expect(await left(161_074)).toEqual(expiring)
    expect(await left(500_000)).toEqual([])
    expect(log.logStartOffset).toBe(end)
  })

  test('stores on disk which snapshot is needed before it removes the first control record', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(60, (i) => ({ control: i % 3 > 0 })))
    const requires = vi.spyOn(log, 'requireSnapshotFrom')
    const removals = [vi.spyOn(log, 'replaceSegments'), vi.spyOn(log, 'advanceStart')]
    const files = faultyFiles(disk.mount(), (call) => {
      if (call === 'writev' && log.snapshotNeededFrom !== 50) throw new Error('written too early')
    })
    await createCleaner({ fs: files, crc32 }).clean(log, rules({}, 0, { cleanableTo: offset(50) }), 1e9)
    expect(requires).toHaveBeenNthCalledWith(1, 50)
    expect(log.replaceSegments).toHaveBeenCalled()
    const firstRemoval = Math.min(...removals.flatMap(({ mock }) => mock.invocationCallOrder))
    expect(requires.mock.invocationCallOrder[0]).toBeLessThan(firstRemoval)
    expect((await offsetsOf(log)).filter((at) => at >= 50)).toEqual(upTo(60).slice(50))
  })

  test('rewrites what the budget allows, first the segments that free most, and always those that are nearly empty', async () => {
    const { disk, log, put, rules } = await start()
    // Four segments of 15 batches, with a live share of 100 %, 40 %, 20 % and 0 %.
    await put(many(60, (i) => ({ topic: i % 15 < [15, 6, 3, 0][Math.floor(i / 15)]! ? 'lives' : 'dies' })))
    await put(many(15))
    const some = rules({ filter: 'dies' }, 75)
    const cleaner = createCleaner({ fs: disk.mount(), crc32, segmentBytes: 1 })
    const sizes = log.sealedSegments.map(({ endOffset, baseOffset }) => endOffset - baseOffset)
    expect(sizes.slice(0, 3)).toEqual([15, 15, 15])
    const generations = () => log.sealedSegments.slice(0, 4).map(({ generation }) => generation)
    await cleaner.clean(log, some, 0)
    expect(generations()).toEqual([0, 0, 0, 1])
    await cleaner.clean(log, some, 700)
    expect(generations()).toEqual([0, 0, 1, 1])
    await cleaner.clean(log, some, 2000)
    expect(generations()).toEqual([0, 1, 1, 1])
    // Everything must stay, so a rewrite would gain nothing.
    expect(await cleaner.clean(log, some, 1e9)).toMatchObject({ rewrittenBytes: 0 })
  })

  test('has nothing to do if the last run has removed everything', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(200, (i) => ({ key: `k${i % 7}`, control: i % 4 === 0 })))
    const cleaner = createCleaner({ fs: disk.mount(), crc32, segmentBytes: SEGMENT_BYTES })
    const policy = rules({ isCompacted: true })
    expect((await cleaner.clean(log, policy, 1e9)).rewrittenBytes).toBeGreaterThan(0)
    await cleaner.clean(log, policy, 1e9)
    const again = await cleaner.clean(log, policy, 1e9)
    expect(again).toMatchObject({ removedBytes: 0, rewrittenBytes: 0, segmentsDropped: 0, segmentsRewritten: 0 })
  })

  test("fails on a full disk with the system's error and leaves no file, and still does what needs no space", async () => {
    const { disk, log, put, rules } = await start()
    await put(many(100))
    let fails = true
    const fs = faultyFiles(disk.mount(), (call) => {
      if (fails && call === 'writev') throw systemError('ENOSPC')
    })
    const cleaner = createCleaner({ fs, crc32, segmentBytes: SEGMENT_BYTES })
    const before = [...(await disk.mount().list('data/log'))].sort()
    const policy = rules({}, 100, { pinned: Float64Array.of(20) })
    await expect(cleaner.clean(log, policy, 1e9)).rejects.toMatchObject({ code: 'ENOSPC' })
    const after = await disk.mount().list('data/log')
    expect(before).toEqual(expect.arrayContaining(after))
    expect(after.length).toBeLessThan(before.length)
    expect(log.logStartOffset).toBeGreaterThan(0)
    fails = false
    await cleaner.clean(log, policy, 1e9)
    expect((await offsetsOf(log))[0]).toBe(20)
  })

  test('removes a cleaned segment that the log does not accept', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(100))
    vi.spyOn(log, 'replaceSegments').mockRejectedValue(new Error('no'))
    const cleaner = createCleaner({ fs: disk.mount(), crc32 })
    await expect(cleaner.clean(log, rules({}, 100, { pinned: Float64Array.of(20) }), 1e9)).rejects.toThrow('no')
    expect((await disk.mount().list('data/log')).filter((name) => name.includes('.1.'))).toEqual([])
  })

  test('removes segments that an interrupted cleaner has written and not handed over, so that the log can be opened again', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(100, (i) => ({ topic: i < 30 ? 'b' : 'a' })))
    const ofA = rules({ filter: 'a' }, 90, { pinned: Float64Array.of(50) })
    const context = { fs: disk.mount(), crc32, pause: () => Promise.resolve() }
    await rewriteSegments(context, log.sealedSegments.slice(0, 3), new RuleBook(ofA))
    await createCleaner({ fs: disk.mount(), crc32, segmentBytes: SEGMENT_BYTES }).clean(log, ofA, 1e9)
    const there = await offsetsOf(log)
    await log.close()
    expect(await offsetsOf((await start(disk)).log)).toEqual(there)
  })

  test('that is interrupted at any disk operation, and then by a crash, leaves everything that must stay, and the next run does the rest', async () => {
    let isOver = false
    let breaks = 0
    for (let nth = 1; !isOver; nth++) {
      const { disk, log, put, rules } = await start(simDisk(nth))
      await put(many(60, (i) => ({ key: `k${i % 5}`, topic: i % 2 === 0 ? 'c' : 'd' })))
      const policy: CleaningRules = {
        ...rules({ filter: 'c', isCompacted: true }),
        rules: [...rules({ filter: 'c', isCompacted: true }).rules, ...rules({ filter: 'd' }, 40).rules],
      }
      const lives = (at: number) => (at % 2 === 0 ? at >= 50 : at >= 40)
      let calls = 0
      const broken: FileSystem = faultyFiles(disk.mount(), () => {
        if (++calls >= nth) throw systemError('EIO')
      })
      isOver = await createCleaner({ fs: broken, crc32 })
        .clean(log, policy, 1e9)
        .then(
          ({ damages }) => damages.length === 0,
          () => false,
        )
      if (!isOver) breaks++
      const end = log.sealedSegments.at(-1)!.endOffset
      disk.crash()
      const next = await start(disk)
      const there = await offsetsOf(next.log)
      for (const at of upTo(60)) if (lives(at)) expect(there).toContain(at)
      await createCleaner({ fs: disk.mount(), crc32 }).clean(next.log, policy, 1e9)
      const left = (await offsetsOf(next.log)).filter((at) => at % 2 === 0 && at < end)
      // The last value of each key below the active segment.
      expect(left).toHaveLength(5)
      await next.log.close()
    }
    expect(breaks).toBeGreaterThan(20)
  })
})
