import { baseOffsetOf, continuesUnit, nextOffsetOf, offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { beforeEach, describe, expect, test } from 'vitest'
import { readCheckpoint, writeCheckpoint } from '../../src/checkpoint.js'
import { replicaLog } from '../../src/replication/replica-log.js'
import type { SimDisk } from '../../src/testing/sim-disk.js'
import { cleanSegments, keepOnly } from '../support/clean-segments.js'
import { diskOf, filesOf } from '../support/disk-files.js'
import { faultyFiles, fill, systemError } from '../support/faulty-files.js'
import { appendBatches, appendUnit, bytesOf, contentsOf, described, storeBatches } from '../support/log-contents.js'
import { ACTIVE, LARGE, openSimLog, settle, simDisk } from '../support/open-sim-log.js'

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('a start after a crash', () => {
  test('keeps all of an atomic unit or nothing, wherever the file ends, and the log can be appended to', async () => {
    const { log } = await openSimLog(disk, LARGE)
    const before = appendBatches(log, 2)
    const unit = appendUnit(log, 4)
    await settle()
    disk.crash()
    const files = await filesOf(disk)
    const whole = files.get(ACTIVE)!
    const start = bytesOf(before)
    expect(whole.byteLength).toBe(start + bytesOf(unit))
    // The only checkpoint was written before the appends, so a shorter file does not count as a loss.
    for (let cut = start; cut <= whole.byteLength; cut++) {
      for (const zeros of [0, 1000]) {
        const torn = Buffer.concat([whole.subarray(0, cut), new Uint8Array(zeros)])
        const own = diskOf(new Map([...files, [ACTIVE, torn]]))
        const { log: recovered } = await openSimLog(own, LARGE)
        const kept = cut === whole.byteLength ? [...before, ...unit] : before
        expect(recovered.logEndOffset, `cut at ${cut}`).toBe(2 * kept.length)
        expect(own.bytesOf(ACTIVE).byteLength).toBe(bytesOf(kept))
        expect(recovered.tornTail === undefined).toBe(cut === start || cut === whole.byteLength)
        if (cut % 50 > 0) continue
        const more = appendUnit(recovered, 2)
        await settle()
        own.crash()
        const { log: next } = await openSimLog(own, LARGE)
        expect(await contentsOf(next)).toEqual([...kept, ...more].map(described))
      }
    }
  })

  test('removes the rest of a unit if an earlier part of it is missing', async () => {
    const { log } = await openSimLog(disk, LARGE)
    const before = await storeBatches(log, 2)
    const unit = appendUnit(log, 4)
    await settle()
    disk.crash()
    const files = await filesOf(disk)
    for (let hole = 0; hole < unit.length; hole++) {
      const torn = files.get(ACTIVE)!.slice()
      const at = bytesOf([...before, ...unit.slice(0, hole)])
      torn.fill(0, at + 60, at + 70)
      const { log: recovered } = await openSimLog(diskOf(new Map([...files, [ACTIVE, torn]])), LARGE)
      expect(await contentsOf(recovered)).toEqual(before.map(described))
    }
  })

  test('is refused if a unit is damaged that was synced before: it is not removed', async () => {
    const { log } = await openSimLog(disk, LARGE)
    const unit = appendUnit(log, 3)
    await settle()
    await storeBatches(log, 1)
    disk.crash()
    const files = await filesOf(disk)
    const damaged = files.get(ACTIVE)!.slice()
    damaged[bytesOf(unit) - 1]! ^= 1
    await expect(openSimLog(diskOf(new Map([...files, [ACTIVE, damaged]])), LARGE)).rejects.toMatchObject({
      code: 'CORRUPT_LOG',
    })
  })

  test.each(['crashed', 'closed'])(
    'cuts a part of a unit that an earlier version has kept, and %s with',
    async (end) => {
      const { log } = await openSimLog(disk, LARGE)
      const before = await storeBatches(log, 2)
      const unit = appendUnit(log, 3)
      await log.close()
      const files = await filesOf(disk)
      const part = files.get(ACTIVE)!.subarray(0, bytesOf([...before, ...unit.slice(0, 2)]))
      const own = diskOf(new Map([...files, [ACTIVE, part]]))
      const checkpoint = (await readCheckpoint(own.mount(), 'data', crc32))!
      await writeCheckpoint(own.mount(), 'data', { ...checkpoint, syncedOffset: offset(8) }, crc32)
      if (end === 'closed') {
        // A version without atomic units writes the same index as for a log of single batches.
        const plain = simDisk()
        const { log: other } = await openSimLog(plain, LARGE)
        appendBatches(other, 4)
        await other.close()
        for (const [path, bytes] of await filesOf(plain)) if (path.endsWith('.index')) own.put(path, bytes)
      }
      for (let starts = 0; starts < 2; starts++) {
        const { log: recovered } = await openSimLog(own, LARGE)
        expect(await contentsOf(recovered)).toEqual(before.map(described))
        own.crash()
      }
    },
  )
})

describe('an atomic unit', () => {
  test('is written and synced in one round, however much waits', async () => {
    const reported: number[] = []
    const onWritten = (end: number) => void reported.push(end)
    const { log } = await openSimLog(disk, {
      segmentBytes: 100_000_000,
      onWritten,
      onSynced: (end) => reported.push(end),
    })
    const ends = new Set<number>()
    for (const count of [3, 1, 30, 2]) {
      appendUnit(log, count, { valueBytes: 50_000 })
      ends.add(log.logEndOffset)
    }
    await settle()
    expect(reported.at(-1)).toBe(72)
    expect(reported.filter((end) => !ends.has(end))).toEqual([])
    expect(new Set(reported).size, 'not all in one').toBeGreaterThan(1)
  })

  test('is in one segment, even if it is larger than a segment', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 1000 })
    const batches: Uint8Array[] = []
    for (const count of [1, 3, 2, 9, 1, 1, 4]) {
      batches.push(...appendUnit(log, count, { valueBytes: 60 }))
      await settle()
    }
    const bases = log.sealedSegments.map(({ endOffset }) => endOffset)
    expect(bases.length).toBeGreaterThan(3)
    for (const base of bases) {
      const last = batches.find((batch) => nextOffsetOf(batch) === base)!
      expect(continuesUnit(last), `a segment ends at ${base}`).toBe(false)
    }
    disk.crash()
    expect(await contentsOf((await openSimLog(disk, { segmentBytes: 1000 })).log)).toEqual(batches.map(described))
  })

  test('waits as a whole for disk space, and nothing of it is visible before all of it is written', async () => {
    for (let freeBytes = 0; freeBytes < 1200; freeBytes += 37) {
      const own = simDisk()
      let wake = () => {}
      const pause = () => new Promise<void>((resolve) => (wake = resolve))
      const { log, synced } = await openSimLog(own, { ...LARGE, pause })
      const before = await storeBatches(log, 1)
      fill(own, freeBytes)
      const unit = appendUnit(log, 8)
      expect(bytesOf(unit)).toBeGreaterThan(1200)
      for (let tries = 0; tries < 3; tries++) {
        await settle()
        expect([synced(), own.bytesOf(ACTIVE).byteLength]).toEqual([2, bytesOf(before)])
        wake()
      }
      own.faults.bytesMax = undefined
      wake()
      await settle()
      wake()
      await settle()
      expect(synced()).toBe(18)
      expect(await contentsOf(log)).toEqual([...before, ...unit].map(described))
    }
  })

  test('is gone after the next start if writing it has failed in the middle', async () => {
    const fs = faultyFiles(disk.mount(), async (call, path, [chunks]) => {
      if (call !== 'writev' || path !== ACTIVE || (chunks as Uint8Array[]).length < 3) return
      const file = await disk.mount().open(path, 'write')
      await file.writev((chunks as Uint8Array[]).slice(0, 2), await file.sizeBytes())
      await file.sync()
      throw systemError('EIO')
    })
    const { log, failure } = await openSimLog(disk, { ...LARGE, fs })
    const before = await storeBatches(log, 1)
    appendUnit(log, 3)
    await settle()
    expect(failure()).toMatchObject({ code: 'STORAGE_FAILED' })
    expect(disk.bytesOf(ACTIVE).byteLength).toBeGreaterThan(bytesOf(before))
    await log.close()
    expect(await contentsOf((await openSimLog(disk, LARGE)).log)).toEqual(before.map(described))
  })

  test('cannot be split by a truncation: that is an error of the caller, and nothing changes', async () => {
    const { log, failure } = await openSimLog(disk)
    appendBatches(log, 2)
    appendUnit(log, 3)
    await storeBatches(log, 1)
    for (const to of [6, 8])
      await expect(log.truncate(offset(to))).rejects.toThrow(`offset ${to} is inside an atomic unit that begins at 4`)
    expect([failure(), log.logEndOffset]).toEqual([undefined, 12])
    await log.truncate(offset(10))
    await log.truncate(offset(4))
    expect(log.logEndOffset).toBe(4)
  })

  test('is sent to a member as a whole, from memory and from disk', async () => {
    for (const tailCacheBytes of [0, 1_000_000]) {
      const own = simDisk()
      const { log } = await openSimLog(own, { ...LARGE, tailCacheBytes })
      const ends: number[] = []
      for (const count of [1, 1, 5, 2, 1, 3]) {
        appendUnit(log, count)
        ends.push(log.logEndOffset)
      }
      await settle()
      for (const bytesMax of [1, 300, 600, 900, 100_000]) {
        const seen: number[] = []
        for (let at = offset(0); at < log.logEndOffset;) {
          const { batches, nextOffset } = await replicaLog(log).readForMember(at, bytesMax)
          expect(baseOffsetOf(batches[0]!)).toBe(at)
          expect(nextOffsetOf(batches.at(-1)!)).toBe(nextOffset)
          seen.push((at = nextOffset))
        }
        expect(ends).toEqual(expect.arrayContaining(seen))
        if (bytesMax === 1) expect(seen).toEqual(ends)
        if (bytesMax === 100_000) expect(seen).toHaveLength(1)
      }
    }
  })

  test('can be read, recovered and sent after a cleaner has removed some of its batches', async () => {
    const options = { segmentBytes: 1400, tailCacheBytes: 0 }
    for (const kept of [[2, 4], [6], [4, 12], [2, 4, 6, 8, 10, 12], []]) {
      const own = simDisk()
      const { log } = await openSimLog(own, options)
      appendBatches(log, 1)
      appendUnit(log, 4)
      appendUnit(log, 2)
      await settle()
      const rest = appendUnit(log, 9)
      await settle()
      expect(log.sealedSegments.map(({ endOffset }) => endOffset)).toEqual([14])
      log.setHighWatermark(offset(14))
      await cleanSegments(own.mount(), log, 0, 1, keepOnly(...kept))
      const bases = [...kept, ...rest.map(baseOffsetOf)]
      expect((await contentsOf(log)).map(([base]) => base)).toEqual(bases)
      own.crash()
      const { log: next } = await openSimLog(own, options)
      expect((await contentsOf(next)).map(([base]) => base)).toEqual(bases)
      const sent: number[] = []
      for (let at = offset(0); at < next.logEndOffset;) {
        const { batches, nextOffset } = await replicaLog(next).readForMember(at, 1)
        sent.push(...batches.map(baseOffsetOf))
        at = nextOffset
      }
      expect(sent).toEqual(bases)
    }
  })
})
