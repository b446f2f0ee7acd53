import { type Epoch, epoch, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { beforeEach, describe, expect, test } from 'vitest'
import { readCheckpoint } from '../src/checkpoint.js'
import { loadSnapshot } from '../src/snapshot.js'
import type { SimDisk } from '../src/testing/sim-disk.js'
import { cleanSegments, writeCleaned } from './support/clean-segments.js'
import { diskOf, emptySnapshotAt, filesOf, logFiles } from './support/disk-files.js'
import { failingFiles, faultyFiles, systemError } from './support/faulty-files.js'
import { appendBatches, basesFrom, coldLog, contentsOf, storeBatches } from './support/log-contents.js'
import { COLD, locationOf, openSimLog, simDisk } from './support/open-sim-log.js'

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('moving the start of a log', () => {
  test('removes all segments below for good; readers below get an error, and readers above still see everything', async () => {
    const log = await coldLog(disk)
    await cleanSegments(disk.mount(), log, 0, 2, () => false)
    expect(log.sealedSegments.map((view) => view.endOffset)).toEqual([12, 18, 24, 30, 36, 42])
    await log.advanceStart(offset(18))
    expect([log.logStartOffset, log.logEndOffset]).toEqual([18, 48])
    await expect(log.read({ from: offset(17), bytesMax: 1 })).rejects.toMatchObject({
      code: 'OFFSET_OUT_OF_RANGE',
      message: expect.stringContaining('outside the log, 18 to 48'),
    })
    expect((await basesFrom(log, 18))[0]).toBe(18)
    expect((await logFiles(disk))[0]).toMatch(/^0*18\.index$/)
    disk.crash()
    const next = await openSimLog(disk, COLD)
    expect([next.log.logStartOffset, (await contentsOf(next.log)).length]).toEqual([18, 15])
  })

  test('to an offset below the current start changes nothing, and to the inside of a segment or above committed records is an error of the caller', async () => {
    const log = await coldLog(disk)
    await log.advanceStart(offset(12))
    for (const to of [0, 3, 12]) await log.advanceStart(offset(to))
    expect(log.logStartOffset).toBe(12)
    await expect(log.advanceStart(offset(20))).rejects.toThrow('where no segment begins')
    await expect(log.advanceStart(offset(48))).rejects.toThrow('where no segment begins')
    const own = simDisk(2)
    const { log: uncommitted } = await openSimLog(own, COLD)
    await storeBatches(uncommitted, 20)
    const { endOffset } = uncommitted.sealedSegments[0]!
    await expect(uncommitted.advanceStart(endOffset)).rejects.toThrow('nothing is committed')
    expect(await basesFrom(log, 12)).toHaveLength(18)
  })

  test('up to the active segment works, and the log keeps its epoch, even if it is empty', async () => {
    const log = await coldLog(disk)
    await log.advanceStart(offset(42))
    expect(log.epochStarts).toEqual([{ epoch: 4, startOffset: 42 }])
    await storeBatches(log, 2, { valueBytes: 100, epoch: 5 })
    expect(await basesFrom(log, 42)).toEqual([42, 44, 46])
    await log.close()

    const own = simDisk()
    const { fs, fault } = failingFiles(own, 'EIO', (call, path) => call === 'writev' && path.endsWith('.log'))
    const emptied = await coldLog(own, { fs })
    fault.isOn = true
    // The next batch begins a new segment, but its write fails, so the segment stays empty.
    await storeBatches(emptied, 1, { valueBytes: 900, epoch: 7 })
    await emptied.close()
    const { log: next } = await openSimLog(own, COLD)
    next.setHighWatermark(next.syncedOffset)
    const to = next.sealedSegments.at(-1)!.endOffset
    expect(to).toBe(next.logEndOffset)
    await next.advanceStart(to)
    const known = next.epochStarts
    expect(known).toEqual([{ epoch: 4, startOffset: 48 }])
    own.crash()
    const { log: last } = await openSimLog(own, COLD)
    expect([last.epochStarts, last.logStartOffset, last.logEndOffset]).toEqual([known, 48, 48])
    expect(() => appendBatches(last, 1, { epoch: 3 })).toThrow('the epoch goes back from 4 to 3')
  })

  test('keeps the epochs from the new start on, before and after a restart', async () => {
    const log = await coldLog(disk)
    await log.advanceStart(offset(30))
    const expected = [
      { epoch: 3, startOffset: 30 },
      { epoch: 4, startOffset: 42 },
    ]
    expect(log.epochStarts).toEqual(expected)
    expect([log.epochEnd(epoch(2)), log.epochEnd(epoch(3))]).toEqual([undefined, { epoch: 3, endOffset: 42 }])
    await log.close()
    expect((await openSimLog(disk, COLD)).log.epochStarts).toEqual(expected)
  })

  test('leaves everything unchanged if there is no space for the checkpoint, and the log continues', async () => {
    const { fs, fault } = failingFiles(disk, 'ENOSPC', (call, path) => call === 'writev' && path.includes('checkpoint'))
    const log = await coldLog(disk, { fs })
    const before = await logFiles(disk)
    fault.isOn = true
    await expect(log.advanceStart(offset(12))).rejects.toMatchObject({ code: 'DISK_FULL' })
    await expect(log.requireSnapshotFrom(offset(12))).rejects.toMatchObject({ code: 'DISK_FULL' })
    expect([log.logStartOffset, await logFiles(disk)]).toEqual([0, before])
    expect(await basesFrom(log, 0)).toHaveLength(24)
    fault.isOn = false
    await log.advanceStart(offset(6))
    expect(log.logStartOffset).toBe(6)
  })

  test.each([false, true])(
    'that failed for lack of space does not keep later segments from being merged across that offset (renamed: %s)',
    async (isRenamed) => {
      let isFull = false
      const own = faultyFiles(disk.mount(), (call, path) => {
        if (isFull && !isRenamed && call === 'writev' && path.includes('checkpoint')) throw systemError('ENOSPC')
      })
      // The checkpoint is replaced, but the directory sync fails. The next checkpoint must restore the old start.
      const syncDirectory = async (path: string) => {
        if (isFull) throw systemError('ENOSPC')
        await own.syncDirectory(path)
      }
      const log = await coldLog(disk, { fs: { ...own, syncDirectory } })
      isFull = true
      await expect(log.advanceStart(offset(12))).rejects.toMatchObject({ code: 'DISK_FULL' })
      const { cleaned } = await writeCleaned(disk.mount(), log, log.sealedSegments.slice(1, 3), () => true)
      await expect(log.replaceSegments(cleaned)).rejects.toMatchObject({ code: 'DISK_FULL' })
      isFull = false
      await log.replaceSegments(cleaned)
      const before = await contentsOf(log)
      disk.crash()
      const next = await openSimLog(disk, COLD)
      expect([next.log.logStartOffset, await contentsOf(next.log)]).toEqual([0, before])
    },
  )

  test('leaves the log with the old start or the new one after a crash at any moment, and nothing below', async () => {
    const starts = new Set<number>()
    for (let crashAt = 1, isDone = false; !isDone; crashAt++) {
      for (let seed = 1; seed <= 4; seed++) {
        const own = simDisk(10 * crashAt + seed)
        const log = await coldLog(own)
        await cleanSegments(own.mount(), log, 1, 3, () => false)
        const before = await contentsOf(log)
        isDone = await own.crashDuring(() => log.advanceStart(offset(24)), crashAt)
        if (isDone) own.crash()
        const { log: next } = await openSimLog(own, COLD)
        starts.add(next.logStartOffset)
        expect([0, 24]).toContain(next.logStartOffset)
        expect(await contentsOf(next)).toEqual(before.filter(([base]) => base >= next.logStartOffset))
        const bases = (await logFiles(own)).map((name) => Number(name.slice(0, 20)))
        expect(Math.min(...bases)).toBe(next.logStartOffset)
      }
    }
    expect([...starts].sort()).toEqual([0, 24])
  })

  test('stops the log if a file cannot be removed, and the next start finishes the removal', async () => {
    let isFailing = false
    const fs = disk.mount()
    const log = await coldLog(disk, {
      fs: {
        ...faultyFiles(fs, () => undefined),
        remove: async (path) => {
          if (isFailing && path.endsWith('.log')) throw systemError('EIO')
          await fs.remove(path)
        },
      },
    })
    isFailing = true
    await expect(log.advanceStart(offset(12))).rejects.toMatchObject({ code: 'STORAGE_FAILED' })
    await expect(log.read({ from: offset(20), bytesMax: 1 })).rejects.toMatchObject({ code: 'STORAGE_FAILED' })
    await log.close()
    expect((await logFiles(disk))[0]).toMatch(/^0*\.log$/)
    expect((await openSimLog(disk, COLD)).log.logStartOffset).toBe(12)
    expect((await logFiles(disk))[0]).toMatch(/^0*12\.index$/)
  })

  test('may leave any part of the old files, which the next start removes, while a missing first segment is refused', async () => {
    const log = await coldLog(disk)
    await log.close()
    const files = await filesOf(disk)
    const segments = [...files.keys()].filter((path) => path.endsWith('.log')).sort()
    await openSimLog(disk, COLD).then(({ log }) => {
      log.setHighWatermark(log.syncedOffset)
      return log.advanceStart(offset(24)).then(() => log.close())
    })
    const after = await filesOf(disk)
    for (let left = 0; left < 16; left++) {
      const some = segments.slice(0, 4).filter((_, i) => left & (1 << i))
      const own = diskOf(new Map([...after, ...some.map((path) => [path, files.get(path)!] as const)]))
      expect((await openSimLog(own, COLD)).log.logStartOffset).toBe(24)
      // All files except the index that closing the log leaves for the start.
      expect((await filesOf(own)).size).toBe(after.size - 1)
    }
    const broken = diskOf(new Map([...after].filter(([path]) => path !== segments[4])))
    await expect(openSimLog(broken, COLD)).rejects.toThrow(
      'begins at offset 30, and its checkpoint says that it begins at 24',
    )
  })

  test('ends before the log is closed, and is refused afterwards', async () => {
    const log = await coldLog(disk)
    const moved = log.advanceStart(offset(12))
    const late = log.advanceStart(offset(24)).catch((error) => error.code)
    const closed = log.close()
    await expect(log.advanceStart(offset(24))).rejects.toMatchObject({ code: 'CLOSED' })
    await moved.catch(() => undefined)
    await closed
    expect(await late).toBe('CLOSED')
    expect(disk.openHandles).toBe(0)
    expect([0, 12]).toContain((await openSimLog(disk, COLD)).log.logStartOffset)
  })
})

describe('the snapshot that a log needs after cleaning', () => {
  test('must begin at or above an offset, which every later start enforces and which only rises', async () => {
    const log = await coldLog(disk)
    expect(log.snapshotNeededFrom).toBe(0)
    await emptySnapshotAt(disk, 10)
    await emptySnapshotAt(disk, 20)
    await log.requireSnapshotFrom(offset(20))
    await log.requireSnapshotFrom(offset(10))
    expect(log.snapshotNeededFrom).toBe(20)
    disk.crash()
    const { log: next } = await openSimLog(disk, COLD)
    expect(next.snapshotNeededFrom).toBe(20)
    expect((await loadSnapshot({ ...locationOf(disk), log: next }))?.beginOffset).toBe(20)
    await disk.mount().remove('data/snapshots/00000000000000000020.snapshot')
    const rejected: string[] = []
    await expect(
      loadSnapshot({ ...locationOf(disk), log: next, onRejected: (_, reason) => rejected.push(reason) }),
    ).rejects.toMatchObject({ code: 'CORRUPT_LOG', message: expect.stringContaining('cleaned away up to offset 20') })
    expect(rejected).toEqual(['it begins at offset 10 and control records were cleaned away up to 20'])
    await expect(next.requireSnapshotFrom(offset(50))).rejects.toThrow('above what is on disk')
  })

  test('is also known from a cleaned segment, even without the checkpoint', async () => {
    const log = await coldLog(disk)
    await cleanSegments(disk.mount(), log, 0, 3, () => false)
    expect(log.snapshotNeededFrom).toBe(18)
    await log.close()
    await disk.mount().remove('data/checkpoint')
    const { log: next } = await openSimLog(disk, COLD)
    expect(next.snapshotNeededFrom).toBe(18)
    await expect(loadSnapshot({ ...locationOf(disk), log: next })).rejects.toMatchObject({ code: 'CORRUPT_LOG' })
    await emptySnapshotAt(disk, 18)
    expect((await loadSnapshot({ ...locationOf(disk), log: next }))?.beginOffset).toBe(18)
  })

  test('is not mentioned in the checkpoint if none is needed, so that older versions can read it', async () => {
    const log = await coldLog(disk)
    expect(await readCheckpoint(disk.mount(), 'data', crc32)).not.toHaveProperty('snapshotNeededFrom')
    await log.requireSnapshotFrom(offset(6))
    expect(await readCheckpoint(disk.mount(), 'data', crc32)).toMatchObject({
      snapshotNeededFrom: 6,
      epoch: 4 as Epoch,
    })
  })
})
