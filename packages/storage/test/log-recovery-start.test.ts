import { nextOffsetOf } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { beforeEach, describe, expect, test } from 'vitest'
import type { FileSystem } from '../src/file-system.js'
import { encodeSealed } from '../src/format/sealed-record.js'
import type { SimDisk } from '../src/testing/sim-disk.js'
import { SYNC_FAILED_MARKER } from '../src/writing/sync-marker.js'
import { diskOf, filesOf, logFiles } from './support/disk-files.js'
import { faultyFiles } from './support/faulty-files.js'
import { appendBatches, basesFrom, contentsOf, described, storeBatches } from './support/log-contents.js'
import { ACTIVE, LARGE, openSimLog, simDisk } from './support/open-sim-log.js'
import { stampedBatch } from './support/stamped-batch.js'

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('a start', () => {
  test('works in an empty directory after a crash at any moment of the first start', async () => {
    for (let crashAt = 1; crashAt < 40; crashAt++) {
      const own = simDisk(crashAt)
      if (await own.crashDuring(() => openSimLog(own), crashAt)) break
      expect((await openSimLog(own)).log.logEndOffset).toBe(0)
      expect(crashAt).toBeLessThan(39)
    }
  })

  test('removes temporary files that a crash has left', async () => {
    await (await openSimLog(disk)).log.close()
    for (const name of ['00000000000000000000.log.tmp', '00000000000000000000.index.tmp', '7.tmp'])
      disk.put(`data/log/${name}`, new Uint8Array(10))
    disk.put('data/checkpoint.tmp', new Uint8Array(3))
    await openSimLog(disk)
    expect(await logFiles(disk, '.tmp')).toEqual([])
    expect(await disk.mount().list('data')).not.toContain('checkpoint.tmp')
  })

  test('after a failed sync writes the active segment again, and survives a crash in the middle of that', async () => {
    for (let crashAt = 1, isDone = false; !isDone; crashAt++) {
      const own = simDisk(crashAt)
      const { log, synced } = await openSimLog(own, LARGE)
      const batches = await storeBatches(log, 1)
      own.faults.syncsUntilError = 1
      batches.push(...(await storeBatches(log, 3)))
      own.faults.syncsUntilError = undefined
      await log.close()
      expect(await own.mount().list('data')).toContain('sync-failed')
      isDone = await own.crashDuring(() => openSimLog(own, LARGE), crashAt)
      if (isDone) {
        expect(await own.mount().list('data')).not.toContain('sync-failed')
        own.crash()
      }
      const recovered = await contentsOf((await openSimLog(own, LARGE)).log)
      expect(2 * recovered.length).toBeGreaterThanOrEqual(synced())
      expect(recovered).toEqual(batches.slice(0, recovered.length).map(described))
    }
  })

  test('whose own sync fails is remembered, so that everything acknowledged after the next start survives a crash', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      const own = simDisk(seed)
      let isKilled = false
      const fs = faultyFiles(own.mount(), (call, path) => {
        if (isKilled && call === 'sync' && path === ACTIVE) throw new Error('the process is gone')
      })
      const killed = await openSimLog(own, { ...LARGE, fs })
      await storeBatches(killed.log, 1)
      isKilled = true
      await storeBatches(killed.log, 3)
      await killed.log.close()
      await own.mount().remove('data/sync-failed')

      own.faults.syncsUntilError = 1
      await expect(openSimLog(own, LARGE)).rejects.toThrow('EIO')
      own.faults.syncsUntilError = undefined

      const { log, synced } = await openSimLog(own, LARGE)
      await storeBatches(log, 5)
      const acked = synced()
      expect(acked).toBe(log.logEndOffset)
      own.crash()
      expect((await openSimLog(own, LARGE)).log.logEndOffset).toBe(acked)
    }
  })

  test('writes what it finds to disk after a kill between a failed sync and its marker, so that a crash removes nothing acknowledged later', async () => {
    for (const zeroAheadBytes of [0, 1000]) {
      for (let seed = 1; seed <= 20; seed++) {
        const own = simDisk(seed)
        const options = { ...LARGE, zeroAheadBytes }
        const killed = await openSimLog(own, { ...options, fs: withoutMarker(own) })
        await storeBatches(killed.log, 1)
        own.faults.syncsUntilError = 1
        await storeBatches(killed.log, 3)
        await killed.log.close()
        own.faults.syncsUntilError = undefined
        expect(await own.mount().list('data')).not.toContain('sync-failed')

        const { log, synced } = await openSimLog(own, options)
        expect(log.logEndOffset).toBeGreaterThan(killed.synced())
        await storeBatches(log, 5)
        const acked = synced()
        expect(acked).toBe(log.logEndOffset)
        own.crash()
        expect((await openSimLog(own, options)).log.logEndOffset).toBe(acked)
      }
    }
  })

  test('repeats the truncation after a kill between a failed truncation and its marker, so that removed batches do not come back', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      const own = simDisk(seed)
      const fs = faultyFiles(withoutMarker(own), (call, path) => {
        if (call === 'truncate' && path === ACTIVE) own.faults.syncsUntilError = 1
      })
      const killed = await openSimLog(own, { ...LARGE, fs })
      own.faults.syncsUntilError = undefined
      const [first] = await storeBatches(killed.log, 6)
      await expect(killed.log.truncate(nextOffsetOf(first!))).rejects.toThrow('EIO')
      await killed.log.close()
      own.faults.syncsUntilError = undefined

      const { log } = await openSimLog(own, LARGE)
      const end = log.logEndOffset
      expect(end).toBe(nextOffsetOf(first!))
      await storeBatches(log, 1, { epoch: 7 })
      const acked = log.syncedOffset
      own.crash()
      expect((await openSimLog(own, LARGE)).log.logEndOffset).toBe(acked)
    }
  })

  test('after a kill writes the last round again, and nothing before it', async () => {
    const killed = await openSimLog(disk, LARGE)
    await storeBatches(killed.log, 10)
    const roundAt = disk.bytesOf(ACTIVE).byteLength
    await storeBatches(killed.log, 1)
    await storeBatches(killed.log, 2)
    disk.locks.clear()
    const bytes = disk.bytesOf(ACTIVE)
    const written: [position: number, bytes: number][] = []
    const fs = faultyFiles(disk.mount(), (call, path, [chunks, position]) => {
      if (call !== 'writev' || path !== ACTIVE) return
      written.push([position as number, Buffer.concat(chunks as Uint8Array[]).byteLength])
    })
    await openSimLog(disk, { ...LARGE, fs })
    expect(Buffer.compare(disk.bytesOf(ACTIVE), bytes)).toBe(0)
    const [[position, length]] = written as [[number, number]]
    expect(written).toHaveLength(1)
    expect(position).toBeGreaterThan(roundAt)
    expect(position + length).toBe(bytes.byteLength)
  })

  test('trusts the index of a sealed segment, even with a long list of epochs', async () => {
    const { log } = await openSimLog(disk, { segmentBytes: 300_000 })
    let epoch = 0
    while (log.epochStarts.length < 2_000) {
      await storeBatches(log, 1, { epoch: ++epoch })
    }
    const { epochStarts, sealedSegments } = log
    expect(sealedSegments[0]!.epochStarts.length).toBeGreaterThan(1_000)
    await log.close()
    const fs = faultyFiles(disk.mount(), (call, path) => {
      if (call === 'read' && path === sealedSegments[0]!.path) throw new Error('the segment is read')
    })
    expect((await openSimLog(disk, { segmentBytes: 300_000, fs })).log.epochStarts).toEqual(epochStarts)
  })

  test('builds an index again if it is missing, damaged or of another version', async () => {
    const { log } = await openSimLog(disk)
    const batches = appendBatches(log, 60)
    await log.close()
    const files = await filesOf(disk)
    const path = [...files.keys()].find((path) => path.endsWith('.index'))!
    for (const bytes of [
      encodeSealed(0x58514d47, 2, ['new'], crc32),
      new Uint8Array(0),
      files.get(path)!.subarray(0, 90),
    ]) {
      const own = diskOf(new Map([...files, [path, bytes]]))
      expect(await contentsOf((await openSimLog(own)).log)).toEqual(batches.map(described))
      expect(Buffer.compare(own.bytesOf(path), files.get(path)!)).toBe(0)
    }
  })

  test('never trusts an index that is older than its segment, whatever it contains', async () => {
    const other = simDisk(2)
    const { log: twin } = await openSimLog(other)
    appendBatches(twin, 60, { topic: 'a' })
    await twin.close()
    await (await openSimLog(disk)).log.close()
    const stale = [...(await filesOf(other))].filter(([path]) => path.endsWith('.index'))
    for (const [path, bytes] of stale) disk.put(path, bytes)
    const fs = faultyFiles(disk.mount(), (call, path) => {
      if (call === 'open' && path.endsWith('.index.tmp')) throw new Error('no index is written')
    })
    const { log } = await openSimLog(disk, { fs })
    appendBatches(log, 60, { topic: 'b' })
    await log.close()
    const next = await openSimLog(disk, { tailCacheBytes: 0 })
    next.log.setHighWatermark(next.log.syncedOffset)
    expect(stale.length).toBeGreaterThan(1)
    expect(await basesFrom(next.log, 0, { wants: (topic) => topic === 'b' })).toHaveLength(60)
  })

  test('accepts offsets far above 2^32', async () => {
    const base = 2 ** 52
    disk.put(`data/log/${String(base).padStart(20, '0')}.log`, new Uint8Array(0))
    const { log } = await openSimLog(disk)
    expect(log.logEndOffset).toBe(base)
    log.append(stampedBatch({ baseOffset: base, records: 3 }))
    await log.close()
    expect(await contentsOf((await openSimLog(disk)).log)).toMatchObject([[base, base + 3, expect.any(String)]])
  })
})

/** The disk of a process that is killed before it can write the `sync-failed` marker. */
function withoutMarker(disk: SimDisk): FileSystem {
  return faultyFiles(disk.mount(), (call, path) => {
    if (call === 'open' && path.endsWith(SYNC_FAILED_MARKER) && disk.faults.syncsUntilError !== undefined)
      throw new Error('the process is gone')
  })
}
