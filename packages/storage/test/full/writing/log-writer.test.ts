import { GomqError, nextOffsetOf, type Offset, offset } from '@gomq/protocol'
import { beforeEach, describe, expect, test } from 'vitest'
import { writeSnapshot } from '../../../src/snapshot.js'
import type { SimDisk } from '../../../src/testing/sim-disk.js'
import { logBytes, logFiles } from '../../support/disk-files.js'
import { faultyFiles, systemError } from '../../support/faulty-files.js'
import { appendBatches, appendUnit, bytesOf, contentsOf, described, storeBatches } from '../../support/log-contents.js'
import { ACTIVE, locationOf, openSimLog, settle, simDisk } from '../../support/open-sim-log.js'
import { stampedBatch } from '../../support/stamped-batch.js'

const SYNCS = process.env['GOMQ_LONG'] ? 120 : 40

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('a sync that fails', () => {
  test(`number 1 to ${SYNCS}: nothing is acknowledged afterwards, and the next start is correct, also after a power failure`, async () => {
    let failed = 0
    for (let k = 1; k <= SYNCS; k++) {
      const own = simDisk(k)
      const reported: number[] = []
      const { log } = await openSimLog(own, {
        onSynced: (offset) => {
          expect(own.faults.syncsUntilError, 'nothing is acknowledged after the failure').not.toBe(-1)
          reported.push(offset)
        },
        onFailure: () => {
          own.faults.syncsUntilError = -1
        },
      })
      own.faults.syncsUntilError = k
      const batches: Uint8Array[] = []
      while (own.faults.syncsUntilError > 0 && batches.length < 200) {
        batches.push(...(await storeBatches(log, 1 + (k % 3))))
      }
      failed++
      expect(() => log.append(stampedBatch({ baseOffset: log.logEndOffset }))).toThrow('nothing more is acknowledged')
      await expect(log.read({ from: 0 as Offset, bytesMax: 1 })).rejects.toMatchObject({ code: 'STORAGE_FAILED' })
      await log.close()
      own.faults.syncsUntilError = undefined
      const next = await openSimLog(own)
      const recovered = await contentsOf(next.log)
      expect(next.log.syncedOffset).toBeGreaterThanOrEqual(reported.at(-1) ?? 0)
      expect(recovered).toEqual(batches.slice(0, recovered.length).map(described))
      // Recovery has synced the data that was only in the page cache, so a crash now loses nothing.
      own.crash()
      expect(await contentsOf((await openSimLog(own)).log)).toEqual(recovered)
    }
    expect(failed).toBe(SYNCS)
  })

  test('while the log is closed: everything acknowledged after the next start survives a power failure', async () => {
    let failed = 0
    for (let k = 1; k <= 6; k++) {
      const own = simDisk(k)
      const { log } = await openSimLog(own, { zeroAheadBytes: 4_096, segmentBytes: 16_384 })
      const batches = await storeBatches(log, 3)
      own.faults.syncsUntilError = k
      await log.close().catch(() => failed++)
      own.faults.syncsUntilError = undefined
      const next = await openSimLog(own)
      batches.push(...(await storeBatches(next.log, 3)))
      expect(next.synced()).toBe(nextOffsetOf(batches.at(-1)!))
      own.crash()
      expect(await contentsOf((await openSimLog(own)).log)).toEqual(batches.map(described))
    }
    expect(failed).toBeGreaterThan(1)
  })

  test('is reported once, as STORAGE_FAILED with its cause', async () => {
    const failures: Error[] = []
    const { log } = await openSimLog(disk, { onFailure: (error) => failures.push(error) })
    disk.faults.syncsUntilError = 1
    await storeBatches(log, 5)
    expect(failures).toMatchObject([{ code: 'STORAGE_FAILED', cause: { code: 'EIO' } }])
    expect(failures[0]!.message).toMatch(/^writing the log in data failed: EIO/)
  })
})

describe('a full disk', () => {
  test('fails with DISK_FULL, removes the incomplete write, and a start with free space continues', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const own = simDisk(seed)
      own.faults.bytesMax = 3_000 + 97 * seed
      const { log, synced, failure } = await openSimLog(own)
      const batches: Uint8Array[] = []
      while (failure() === undefined) {
        batches.push(...(await storeBatches(log, 1 + (seed % 4))))
      }
      expect(failure()).toMatchObject({ code: 'DISK_FULL', cause: { code: 'ENOSPC' } })
      expect(failure()!.message).toContain('make room and start again')

      const acked = batches.filter((batch) => nextOffsetOf(batch) <= synced())
      const bytes = await logBytes(own)
      expect(bytes, 'the files end where the acknowledged ends').toBe(bytesOf(acked))
      expect(await own.mount().list('data')).not.toContain('sync-failed')
      await log.close()
      own.faults.bytesMax = undefined
      const next = await openSimLog(own)
      expect(await contentsOf(next.log)).toEqual(acked.map(described))
      await storeBatches(next.log, 1)
      expect(next.log.syncedOffset).toBe(synced() + 2)
    }
  })

  test('with space for batches, but not for a checkpoint or an index, does not stop the log', async () => {
    const fs = faultyFiles(disk.mount(), (call, path) => {
      if (isFull && call === 'writev' && !path.endsWith('.log')) throw systemError('ENOSPC')
    })
    let isFull = false
    const { log, failure } = await openSimLog(disk, { fs })
    isFull = true
    const batches = await storeBatches(log, 60)
    expect([log.syncedOffset, failure()]).toEqual([120, undefined])
    expect((await disk.mount().list('data')).filter((name) => name.endsWith('.tmp'))).toEqual([])
    disk.crash()
    expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches.map(described))
  })
})

describe('a crash', () => {
  test('at every operation of a program that appends, rolls, truncates, writes snapshots and closes leaves everything acknowledged', async () => {
    const seeds = process.env['GOMQ_LONG'] ? 20 : 2
    let crashes = 0
    for (let seed = 1; seed <= seeds; seed++) {
      for (let crashAt = 1; ; crashAt++) {
        const own = simDisk(1000 * seed + crashAt)
        const done = await crashingProgram(own, crashAt)
        if (done) break
        crashes++
      }
    }
    expect(crashes).toBeGreaterThan(seeds * 150)
    console.log(`crash at every operation: ${crashes} crash points`)
  })
})

/** Runs the program and crashes at operation number `crashAt`. Returns whether the program had ended before. */
async function crashingProgram(disk: SimDisk, crashAt: number): Promise<boolean> {
  const appended = new Set<string>()
  let acked = 0
  let operations = 0
  disk.onOperation = () => {
    if (++operations === crashAt) disk.crash()
  }
  const append = (log: Parameters<typeof appendBatches>[0], count: number, epoch: number) => {
    for (const batch of appendBatches(log, count, { epoch })) appended.add(JSON.stringify(described(batch)))
  }
  try {
    const options = {
      onSynced: (offset: Offset) => {
        acked = offset
      },
      onFailure: () => undefined,
    }
    const first = await openSimLog(disk, options)
    append(first.log, 30, 1)
    await settle()
    append(first.log, 20, 2)
    await first.log.close()
    const second = await openSimLog(disk, options)
    second.log.setHighWatermark(40 as Offset)
    await writeSnapshot({
      ...locationOf(disk),
      beginOffset: offset(40),
      endOffset: () => offset(40),
      entries: [new Uint8Array(700)],
    })
    acked = Math.min(acked, 60)
    await second.log.truncate(60 as Offset)
    append(second.log, 30, 3)
    await second.log.close()
  } catch {
    // The machine has crashed.
  }
  const isDone = operations < crashAt
  disk.onOperation = () => undefined
  if (isDone) disk.crash()
  const { log } = await openSimLog(disk)
  expect(log.logEndOffset, `crash at ${crashAt}`).toBeGreaterThanOrEqual(acked)
  for (const batch of await contentsOf(log))
    expect(appended.has(JSON.stringify(batch)), `crash at ${crashAt}`).toBe(true)
  await log.close()
  return isDone
}

test('an index that could not be written is built and written by the next start', async () => {
  const fs = faultyFiles(disk.mount(), (call, path) => {
    if (call === 'open' && path.includes('.index')) throw systemError('EIO')
  })
  const { log, failure } = await openSimLog(disk, { fs })
  const batches = appendBatches(log, 60)
  await log.close()
  expect(failure()).toBeUndefined()
  expect(await logFiles(disk, '.index')).toEqual([])
  const next = await openSimLog(disk)
  expect(await contentsOf(next.log)).toEqual(batches.map(described))
  expect(await logFiles(disk, '.index')).not.toEqual([])
  expect(disk.bytesOf(ACTIVE).byteLength).toBeGreaterThan(0)
})

test('a round contains everything appended until `gather` resolves, with one sync for all of it', async () => {
  let gathered: () => void = () => undefined
  const gather = () => new Promise<void>((resolve) => (gathered = resolve))
  const { log, synced } = await openSimLog(disk, { gather })
  const before = disk.syncs
  await storeBatches(log, 1)
  await storeBatches(log, 1)
  expect([disk.syncs - before, synced()]).toEqual([0, 0])
  gathered()
  await settle()
  expect([disk.syncs - before, synced()]).toEqual([1, 4])
  await log.close()
})

test.each([0, 1, 2, 3, 4, 5, 6])(
  'a batch that a round causes after %i microtasks waits for the next turn',
  async (microtasks) => {
    const mutex: (() => void)[] = []
    const gather = () => new Promise<void>((resolve) => mutex.push(resolve))
    let left = 3
    const onSynced = async () => {
      for (let i = 0; i < microtasks; i++) await undefined
      if (left-- > 0) appendBatches(log, 1)
    }
    const { log } = await openSimLog(disk, { gather, onSynced })
    const before = disk.syncs
    appendBatches(log, 1)
    for (let turn = 1; turn <= 4; turn++) {
      await settle()
      expect([disk.syncs - before, mutex.length]).toEqual([turn - 1, turn])
      mutex.at(-1)!()
    }
    await log.close()
  },
)

test('a write is reported before its sync begins, and the sync waits for what the listener returns', async () => {
  const order: string[] = []
  const fs = faultyFiles(disk.mount(), (call, path) => {
    if (path === ACTIVE && call === 'sync') order.push('sync')
  })
  let sent: () => void = () => undefined
  const onWritten = (offset: number) => {
    order.push(`written ${offset}`)
    return new Promise<void>((resolve) => (sent = resolve))
  }
  const { log, synced } = await openSimLog(disk, { fs, onWritten })
  order.length = 0
  await storeBatches(log, 1)
  expect(order).toEqual(['written 2'])
  sent()
  await settle()
  expect([order, synced()]).toEqual([['written 2', 'sync'], 2])
  await log.close()
})

/** A log whose writer waits between two rounds: the first commit has appended an atomic unit and a batch. */
async function betweenRounds() {
  const mutex: (() => void)[] = []
  const reported: number[] = []
  const batches: Uint8Array[] = []
  const onSynced = (offset: number) => {
    reported.push(offset)
    if (reported.length === 1) batches.push(...appendUnit(log, 3), ...appendBatches(log, 1))
  }
  const gather = () => new Promise<void>((resolve) => mutex.push(resolve))
  const { log } = await openSimLog(disk, { gather, onSynced })
  const first = await storeBatches(log, 1)
  mutex.shift()!()
  await settle()
  batches.unshift(...first)
  const goOn = async () => {
    for (; mutex.length > 0; await settle()) mutex.shift()!()
  }
  return { log, batches, reported, goOn }
}

test.each([2, 8, 10])('a log can be truncated to %i between two rounds', async (to) => {
  const { log, batches, reported, goOn } = await betweenRounds()
  const cut = log.truncate(to as Offset)
  await settle()
  await goOn()
  await cut
  expect([log.logEndOffset, log.syncedOffset, Math.max(...reported) <= to]).toEqual([to, to, true])
  expect(await contentsOf(log)).toEqual(batches.filter((batch) => nextOffsetOf(batch) <= to).map(described))
})

test('nothing is written after another broker has taken the directory between two rounds', async () => {
  const { log, reported, goOn } = await betweenRounds()
  log.handleLockLost(new GomqError('DATA_DIR_LOCKED', 'taken'))
  const before = disk.syncs
  await settle()
  await goOn()
  expect([reported, disk.syncs - before]).toEqual([[2], 0])
})

test('very many batches are synced at once and reported in several turns, never inside an atomic unit', async () => {
  const reported: number[] = []
  const onSynced = (offset: number) => void reported.push(offset)
  const { log } = await openSimLog(disk, { segmentBytes: 10_000_000, onSynced })
  const before = disk.syncs
  const batches = [...appendBatches(log, 999), ...appendUnit(log, 1500), ...appendBatches(log, 1)]
  for (let i = 0; i < 100; i++) await settle()
  expect([reported, disk.syncs - before]).toEqual([[2 * 2499, 5000], 1])
  expect(await contentsOf(log)).toEqual(batches.map(described))
})

test('a new segment begins when the index of the active one has filled its memory', async () => {
  const segmentsWith = async (activeIndexBytesMax: number) => {
    const own = simDisk()
    const { log } = await openSimLog(own, { segmentBytes: 10_000_000, activeIndexBytesMax })
    for (let i = 0; i < 20; i++) {
      appendBatches(log, 1, { topic: `${i}`.padEnd(20_000, 'x') })
      await settle()
    }
    return (await logFiles(own, '.log')).length
  }
  expect([await segmentsWith(10_000_000), await segmentsWith(190_000)]).toEqual([1, 4])
})
