import { nextOffsetOf, type Offset, partingOffset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { beforeEach, describe, expect, test } from 'vitest'
import type { LogOptions } from '../../src/log-options.js'
import type { SimDisk } from '../../src/testing/sim-disk.js'
import { logBytes, logFiles } from '../support/disk-files.js'
import { failingFiles, faultyFiles, fill, systemError } from '../support/faulty-files.js'
import { appendBatches, bytesOf, contentsOf, described, storeBatches } from '../support/log-contents.js'
import { openSimLog, type SimLog, settle, simDisk } from '../support/open-sim-log.js'

const SEEDS = process.env['GOMQ_LONG'] ? 400 : 40

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

/** A log that waits for disk space. The test ends its pauses. */
async function openWaiting(own: SimDisk, options: Partial<LogOptions> = {}) {
  const events: string[] = []
  const pauses: number[] = []
  let wake = () => {}
  const opened = await openSimLog(own, {
    pause: (ms) => {
      pauses.push(ms)
      return new Promise((resolve) => {
        wake = resolve
      })
    },
    onFull: (error) => events.push(error === undefined ? 'goes on' : `${error.code}: ${error.message}`),
    ...options,
  })
  /** Ends `count` pauses. */
  const pass = async (count = 1) => {
    for (let i = 0; i < count; i++) {
      wake()
      await settle()
    }
  }
  return { ...opened, events, pauses, pass }
}

describe('a log on a disk that fills', () => {
  test('waits, acknowledges nothing that has no space, and writes everything in order when there is space', async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const own = simDisk(seed)
      own.faults.bytesMax = 2_000 + 97 * seed
      const { log, synced, failure, events, pass } = await openWaiting(own)
      const batches: Uint8Array[] = []
      while (events.length === 0) {
        batches.push(...(await storeBatches(log, 1 + (seed % 4))))
      }
      batches.push(...appendBatches(log, 3))
      await pass(3)
      const acked = batches.filter((batch) => nextOffsetOf(batch) <= synced())
      expect(acked.length, `seed ${seed}`).toBeLessThan(batches.length)
      expect(await logBytes(own), 'the files end where the acknowledged ends').toBe(bytesOf(acked))
      expect(events, 'it is told once').toHaveLength(1)
      expect(await logFiles(own, '.tmp')).toEqual([])
      own.faults.bytesMax = undefined
      await pass()
      expect([failure(), synced()], `seed ${seed}`).toEqual([undefined, log.logEndOffset])
      expect(events).toEqual([expect.stringMatching(/^DISK_FULL: the disk of data is full/), 'goes on'])
      expect(await contentsOf(log)).toEqual(batches.map(described))
      own.crash()
      expect(await contentsOf((await openSimLog(own)).log), `seed ${seed}`).toEqual(batches.map(described))
    }
  })

  test('keeps everything acknowledged if the power fails while it waits', async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const own = simDisk(seed)
      const { log, synced, pass } = await openWaiting(own)
      const batches = await storeBatches(log, 1 + (seed % 30))
      fill(own, 37 * seed)
      batches.push(...appendBatches(log, 50))
      await pass(seed % 5)
      const acked = synced()
      own.crash()
      own.faults.bytesMax = undefined
      const next = await openSimLog(own)
      const contents = await contentsOf(next.log)
      expect(next.log.logEndOffset, `seed ${seed}`).toBeGreaterThanOrEqual(acked)
      expect(contents).toEqual(batches.slice(0, contents.length).map(described))
    }
  })

  test('retries after 50 ms, and then less and less often, up to once a second', async () => {
    const { log, pauses, pass } = await openWaiting(disk)
    fill(disk)
    await storeBatches(log, 1)
    await pass(7)
    expect(pauses).toEqual([50, 100, 200, 400, 800, 1000, 1000, 1000])
  })

  test('writes as many batches as fit, so that large ones do not delay a small one before them', async () => {
    const { log, synced, pass } = await openWaiting(disk)
    fill(disk)
    const [first] = appendBatches(log, 1)
    await storeBatches(log, 20)
    expect(synced()).toBe(0)
    fill(disk, first!.byteLength + 10)
    await pass()
    expect(synced()).toBe(2)
  })

  test('when it is opened, and gets space later, keeps its identity over a crash, so that clients do not take it for another log', async () => {
    const random = new SeededRandom(2)
    const { log: first } = await openSimLog(disk, { random })
    await storeBatches(first, 3)
    disk.crash()
    fill(disk)
    const { log, synced } = await openSimLog(disk, { random })
    const seen = log.runs
    fill(disk, 100_000)
    await storeBatches(log, 3)
    expect(synced()).toBe(12)
    disk.crash()
    const { log: next } = await openSimLog(disk, { random })
    expect(partingOffset(seen, next.runs)).toBeGreaterThanOrEqual(12)
  })

  test('when it is opened, writes only the runs that clients see to later checkpoints', async () => {
    const random = new SeededRandom(2)
    const { log: first } = await openSimLog(disk, { random })
    await storeBatches(first, 3)
    disk.crash()
    fill(disk)
    const { log } = await openSimLog(disk, { random })
    const seen = log.runs
    expect(seen, 'the previous run continues').toEqual(first.runs)
    fill(disk, 100_000)
    await storeBatches(log, 3)
    await log.close()
    const { log: next } = await openSimLog(disk, { random })
    expect(partingOffset(seen, next.runs)).toBe(12)
  })

  test('treats a quota like a full disk', async () => {
    const { fs, fault } = failingFiles(disk, 'EDQUOT', (call, path) => call === 'writev' && path.endsWith('.log'))
    const { log, synced, events, pass } = await openWaiting(disk, { fs })
    fault.isOn = true
    await storeBatches(log, 1)
    expect(events).toHaveLength(1)
    fault.isOn = false
    await pass()
    expect(synced()).toBe(2)
  })

  test('waits with a new segment if there is no space for its file', async () => {
    const { fs, fault } = failingFiles(disk, 'ENOSPC', (call, path) => call === 'open' && path.endsWith('.log'))
    const { log, synced, events, failure, pass } = await openWaiting(disk, { fs })
    fault.isOn = true
    const batches = await storeBatches(log, 60)
    await pass(2)
    expect(events).toHaveLength(1)
    expect(synced()).toBeLessThan(log.logEndOffset)
    expect(await logFiles(disk, '.log')).toHaveLength(1)
    fault.isOn = false
    await pass()
    expect([failure(), synced(), events.at(-1)]).toEqual([undefined, log.logEndOffset, 'goes on'])
    disk.crash()
    expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches.map(described))
  })

  test('has failed if a sync reports ENOSPC, because the state of the disk is then unknown', async () => {
    const { fs, fault } = failingFiles(disk, 'ENOSPC', (call) => call === 'sync')
    const { log, failure, events } = await openWaiting(disk, { fs })
    fault.isOn = true
    await storeBatches(log, 1)
    expect([failure(), events]).toMatchObject([{ code: 'STORAGE_FAILED' }, []])
  })

  test('has failed if the removal of an incomplete write cannot be synced', async () => {
    let isFull = false
    const fs = faultyFiles(disk.mount(), (call) => {
      if (isFull && call === 'writev') throw systemError('ENOSPC')
      if (isFull && call === 'sync') throw systemError('EIO')
    })
    const { log, failure } = await openWaiting(disk, { fs })
    isFull = true
    await storeBatches(log, 1)
    expect(failure()).toMatchObject({ code: 'STORAGE_FAILED' })
    expect(await disk.mount().list('data')).toContain('sync-failed')
  })

  test('can be opened with the existing checkpoint', async () => {
    const first = await openSimLog(disk)
    const batches = appendBatches(first.log, 5)
    await first.log.close()
    fill(disk)
    const { log } = await openWaiting(disk)
    expect(log.storeId).toBe(first.log.storeId)
    expect(await contentsOf(log)).toEqual(batches.map(described))
  })
})

test('a start that must write without space is refused with DISK_FULL, and a later one finds everything', async () => {
  const first = await openSimLog(disk)
  const batches = appendBatches(first.log, 5)
  await first.log.close()
  disk.put('data/sync-failed', new Uint8Array(0))
  fill(disk, 10)
  await expect(openSimLog(disk)).rejects.toMatchObject({ code: 'DISK_FULL', cause: { code: 'ENOSPC' } })
  disk.faults.bytesMax = undefined
  expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches.map(described))
})

describe('stopping a log that waits for space', () => {
  const stuck = async (count = 1) => {
    const opened = await openWaiting(disk, {
      pause: (ms) => {
        pausedMs += ms
        return Promise.resolve()
      },
    })
    let pausedMs = 0
    const batches = await storeBatches(opened.log, 5)
    const hurried: SimLog & { batches: Uint8Array[]; pausedMs: () => number } = {
      ...opened,
      batches,
      pausedMs: () => pausedMs,
    }
    opened.log.hurry()
    fill(disk)
    pausedMs = 0
    appendBatches(opened.log, count)
    return hurried
  }

  test('takes at most 2 s: the log has then failed with DISK_FULL, and everything acknowledged is there', async () => {
    const { log, batches, failure, pausedMs } = await stuck()
    await log.close()
    expect(pausedMs()).toBe(2000)
    expect(failure()).toMatchObject({ code: 'DISK_FULL', cause: { code: 'ENOSPC' } })
    expect(failure()!.message).toContain('make room and start again')
    expect(await disk.mount().list('data')).not.toContain('sync-failed')
    disk.faults.bytesMax = undefined
    expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches.map(described))
  })

  test('writes everything if there is space by then', async () => {
    const { log, failure, synced } = await stuck(3)
    disk.faults.bytesMax = undefined
    await log.close()
    expect([failure(), synced()]).toEqual([undefined, 16])
  })

  test('by a truncation that cannot be written fails with DISK_FULL', async () => {
    const { log, failure } = await stuck(3)
    await expect(log.truncate(12 as Offset)).rejects.toMatchObject({ code: 'DISK_FULL' })
    expect(failure()).toMatchObject({ code: 'DISK_FULL' })
    await log.close()
  })

  test('by a truncation that removes the waiting batches needs no space', async () => {
    const { log, synced, events, pass } = await openWaiting(disk)
    const batches = await storeBatches(log, 5)
    fill(disk)
    await storeBatches(log, 3)
    const truncated = log.truncate(10 as Offset)
    await pass(2)
    await truncated
    expect(events.at(-1)).toBe('goes on')
    disk.faults.bytesMax = undefined
    batches.push(...(await storeBatches(log, 2)))
    expect([synced(), log.logEndOffset]).toEqual([14, 14])
    expect(await contentsOf(log)).toEqual(batches.map(described))
  })
})
