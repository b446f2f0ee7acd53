import { beforeEach, describe, expect, test } from 'vitest'
import type { SimDisk } from '../../src/testing/sim-disk.js'
import { logBytes } from '../support/disk-files.js'
import { faultyFiles, systemError } from '../support/faulty-files.js'
import { appendBatches, bytesOf, contentsOf, described, storeBatches, storeSingly } from '../support/log-contents.js'
import { ACTIVE, openSimLog, settle, simDisk } from '../support/open-sim-log.js'

const AHEAD = { segmentBytes: 20_000, zeroAheadBytes: 4096 }

let disk: SimDisk

beforeEach(() => {
  disk = simDisk(11)
})

function sizeOf(path: string): number {
  return disk.bytesOf(path).byteLength
}

describe('zeros after the end of the log', () => {
  test('are on disk after a small round, so that the next rounds do not change the size of the file', async () => {
    const { log } = await openSimLog(disk, AHEAD)
    const [batch] = await storeBatches(log, 1)
    const bytes = sizeOf(ACTIVE)
    expect(bytes).toBe(batch!.byteLength + 4096)
    for (let round = 0; round < 10; round++) {
      await storeBatches(log, 1)
      expect(sizeOf(ACTIVE)).toBe(bytes)
    }
  })

  test('are written again when a sixteenth is left, and never beyond the segment', async () => {
    const { log } = await openSimLog(disk, AHEAD)
    const sizes = new Set<number>()
    while (log.logEndOffset < 220) {
      await storeBatches(log, 1)
      sizes.add(sizeOf(ACTIVE))
    }
    expect(sizes.size).toBeGreaterThan(2)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(20_000)
  })

  test('are removed when the segment is sealed and when the log is closed, so a sealed segment contains only batches', async () => {
    const { log } = await openSimLog(disk, { ...AHEAD, segmentBytes: 2000 })
    const batches = appendBatches(log, 1)
    while (log.logEndOffset < 60) {
      batches.push(...(await storeBatches(log, 1)))
    }
    await log.close()
    expect(await logBytes(disk)).toBe(bytesOf(batches))
    const { log: again } = await openSimLog(disk, AHEAD)
    expect(await contentsOf(again)).toEqual(batches.map(described))
  })

  test('do not count as an incomplete end after a crash: every batch is there, and only zeros were removed', async () => {
    const { log } = await openSimLog(disk, AHEAD)
    const batches = await storeSingly(log, 5)
    disk.crash()
    const { log: recovered } = await openSimLog(disk, AHEAD)
    expect(await contentsOf(recovered)).toEqual(batches.map(described))
    expect(recovered.tornTail).toBeUndefined()
    expect(sizeOf(ACTIVE)).toBe(bytesOf(batches))
  })

  test('are removed by a truncation, and later batches survive a crash', async () => {
    const { log } = await openSimLog(disk, AHEAD)
    const batches = await storeBatches(log, 3)
    await log.truncate(log.logStartOffset)
    batches.splice(0, 3, ...appendBatches(log, 2))
    await settle()
    disk.crash()
    const { log: recovered } = await openSimLog(disk, AHEAD)
    expect(await contentsOf(recovered)).toEqual(batches.map(described))
  })

  test('are not written while a round waits, or if rounds are large', async () => {
    const { log } = await openSimLog(disk, { ...AHEAD, segmentBytes: 1_000_000 })
    const batches = await storeBatches(log, 400)
    expect(log.syncedOffset).toBe(log.logEndOffset)
    expect(sizeOf(ACTIVE)).toBe(bytesOf(batches))
  })

  test('are given up if there is no space for them, and the log continues', async () => {
    const zeros = 4096
    let refused = 0
    const fs = faultyFiles(disk.mount(), (call, path) => {
      if (call === 'writev' && path === ACTIVE && sizeOf(ACTIVE) > 0 && sizeOf(ACTIVE) < zeros && refused++ % 2 === 0)
        throw systemError('ENOSPC')
    })
    const { log, failure } = await openSimLog(disk, { ...AHEAD, fs })
    await storeBatches(log, 1)
    await storeBatches(log, 1)
    expect(refused).toBeGreaterThan(1)
    expect(failure()).toBeUndefined()
    expect(log.syncedOffset).toBe(log.logEndOffset)
  })

  test('are removed for good if there was no space for them, so a sealed segment is complete after a crash', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      disk = simDisk(seed)
      let isFull = false
      const fs = faultyFiles(disk.mount(), (call, path) => {
        if (call === 'truncate' && path === ACTIVE) isFull = false
      })
      const halfWritten: typeof fs = {
        ...fs,
        open: async (path, mode) => {
          const file = await fs.open(path, mode)
          const writev: typeof file.writev = async (chunks, position) => {
            await file.writev(chunks, position)
            if (isFull && path === ACTIVE && chunks[0]!.every((byte) => byte === 0)) throw systemError('ENOSPC')
          }
          return { ...file, writev }
        },
      }
      const { log } = await openSimLog(disk, { ...AHEAD, segmentBytes: 2000, fs: halfWritten })
      isFull = true
      const batches = await storeBatches(log, 1)
      expect(isFull).toBe(false)
      batches.push(...(await storeBatches(log, 1, { valueBytes: 1500 })))
      expect(log.sealedSegments.length).toBe(1)
      disk.crash()
      const { log: recovered } = await openSimLog(disk, AHEAD)
      expect(await contentsOf(recovered)).toEqual(batches.map(described))
    }
  })

  test('end the log if their sync fails: nothing is acknowledged after a failed sync', async () => {
    let syncs = 0
    const fs = faultyFiles(disk.mount(), (call, path) => {
      if (call === 'sync' && path === ACTIVE && ++syncs === 3) throw systemError('EIO')
    })
    const { log, failure } = await openSimLog(disk, { ...AHEAD, fs })
    await storeBatches(log, 1)
    expect(syncs).toBe(3)
    expect(failure()).toMatchObject({ code: 'STORAGE_FAILED' })
  })
})
