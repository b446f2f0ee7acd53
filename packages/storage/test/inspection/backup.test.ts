import { type Offset, partingOffset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import type { FileSystem } from '../../src/file-system.js'
import { backUp } from '../../src/inspection/backup.js'
import { readLogOrigin } from '../../src/inspection/log-origin.js'
import { planRepair } from '../../src/inspection/repair.js'
import { restore, verifyBackup } from '../../src/inspection/restore.js'
import { verifyDirectory } from '../../src/inspection/verification.js'
import { replicaRecordStore } from '../../src/replication/replica-record.js'
import { loadSnapshot } from '../../src/snapshot.js'
import { SimDisk } from '../../src/testing/sim-disk.js'
import { SMALL_SEGMENTS, segmentPaths, storedLog, withFlippedBit } from '../support/damaged-log.js'
import { diskOf, filesOf } from '../support/disk-files.js'
import { succeedsBeforeCrash } from '../support/faulty-files.js'
import { appendBatches, appendUnit, contentsOf, described, storeBatches } from '../support/log-contents.js'
import { openSimLog, settle, simDisk } from '../support/open-sim-log.js'

const random = new SeededRandom(5)
const backupOf = (fs: FileSystem, directory = 'data') =>
  backUp({ fs, directory, target: 'backup', crc32, random, nowMs: 1_700_000_000_000 })
/** 2026-03-01. By then a log can have used 5,000 offsets for each millisecond of the year. */
const RESTORED_MS = Date.UTC(2026, 2, 1)
const NEXT_OFFSET = 59 * 24 * 3600 * 1000 * 5000
const restoreOn = (fs: FileSystem, directory = 'restored', nowMs = RESTORED_MS, backup = 'backup') =>
  restore({ fs, backup, directory, crc32, random, nowMs })

describe('a backup', () => {
  test('of a stopped broker contains the whole log and the snapshots, and a log restored from it has a new identity', async () => {
    const { files, batches } = await storedLog()
    const disk = diskOf(files)
    const fs = disk.mount()
    const manifest = await backupOf(fs)
    expect(manifest).toMatchObject({ logStartOffset: 0, logEndOffset: 120, createdAtMs: 1_700_000_000_000 })
    // The index of the active segment is not copied: the first start on a copy reads that segment.
    const activeIndex = `${segmentPaths(files).at(-1)!.slice(5, -4)}.index`
    const copied = [...files.keys()].map((path) => path.slice(5)).filter((name) => name !== activeIndex)
    expect(manifest.files.map(({ name }) => name).sort()).toEqual(copied.sort())
    expect((await verifyDirectory({ fs, directory: 'backup', crc32 })).findings).toEqual([])
    expect(await restoreOn(fs)).toEqual({ ...manifest, manifest, nextOffset: NEXT_OFFSET })
    expect((await verifyDirectory({ fs, directory: 'restored', crc32 })).findings).toEqual([])
    const ids = new Set<string>()
    for (const directory of ['data', 'backup', 'restored']) {
      const { log } = await openSimLog(disk, { ...SMALL_SEGMENTS, directory })
      ids.add(log.storeId)
      expect(await contentsOf(log)).toEqual(batches.map(described))
      const snapshot = await loadSnapshot({ fs, directory, crc32, log })
      expect(snapshot?.beginOffset).toBe(60)
      await log.close()
    }
    expect(ids.size).toBe(3)
    expect(disk.openHandles).toBe(0)
  })

  test('has no replica record, nor has a log restored from it, because a copy is another replica; a log that is being filled is refused', async () => {
    const { files } = await storedLog()
    const disk = diskOf(files)
    const fs = disk.mount()
    const record = { clusterUuid: 'c', epoch: 3 as never, coordinatorId: 'e', coordinatorRevision: 7, isFilling: true }
    const store = replicaRecordStore({ fs, directory: 'data', crc32 })
    await store.save(record)
    await expect(backupOf(fs)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect((await verifyDirectory({ fs, directory: 'data', crc32 })).findings).toEqual([])
    await expect(planRepair({ fs, directory: 'data', crc32 })).rejects.toThrow('still being copied')
    await store.save({ ...record, isFilling: false })
    expect((await backupOf(fs)).files.map(({ name }) => name)).not.toContain('replica')
    const origin = await readLogOrigin(fs, 'data', crc32)
    expect(origin).toContain(record.clusterUuid)
    expect(await readLogOrigin(fs, 'backup', crc32)).toEqual(expect.arrayContaining(origin))
    await restoreOn(fs)
    expect(await fs.list('restored')).not.toContain('replica')
    expect((await verifyDirectory({ fs, directory: 'data', crc32 })).findings).toEqual([])
    disk.put('data/replica', disk.bytesOf('data/replica').fill(0, 20, 24))
    expect((await verifyDirectory({ fs, directory: 'data', crc32 })).findings).toMatchObject([
      { severity: 'damage', file: 'replica' },
    ])
  })

  test('of a running broker contains the log up to an offset, with everything acknowledged before the backup began', async () => {
    for (let seed = 1; seed <= 40; seed++) {
      const order = new SeededRandom(seed)
      const disk = new SimDisk(order)
      const { log, synced } = await openSimLog(disk, { ...SMALL_SEGMENTS, zeroAheadBytes: seed % 2 === 0 ? 1500 : 0 })
      const batches = await storeBatches(log, 1 + order.below(40))
      const acked = synced()
      let left = 60
      // Disk operations and appends alternate in a random order.
      disk.onOperation = async () => {
        await Promise.resolve()
        if (left > 0 && order.chance(0.3)) {
          left--
          batches.push(...appendBatches(log, 1 + order.below(3)))
        }
        for (let i = order.below(6); i > 0; i--) await Promise.resolve()
      }
      const fs = disk.mount()
      const { logEndOffset } = await backupOf(fs)
      expect(logEndOffset, `seed ${seed}`).toBeGreaterThanOrEqual(acked)
      disk.onOperation = () => {}
      await verifyBackup({ fs, backup: 'backup', crc32 })
      disk.crash()
      await restoreOn(disk.mount())
      const { log: restored } = await openSimLog(disk, { ...SMALL_SEGMENTS, directory: 'restored' })
      const contents = await contentsOf(restored)
      expect(contents, `seed ${seed}`).toEqual(batches.slice(0, contents.length).map(described))
      expect(restored.logEndOffset).toBe(NEXT_OFFSET)
      expect(restored.skippedOffsets).toEqual([{ from: logEndOffset, to: NEXT_OFFSET }])
      const ofCluster = [{ id: 'c', startOffset: 0 as Offset }]
      for (const seen of [ofCluster, log.runs])
        expect(partingOffset(seen, restored.runs), 'clients that live on stay').toBe(Number.POSITIVE_INFINITY)
    }
  })

  test('taken while an atomic unit is being written contains nothing of that unit', async () => {
    const disk = simDisk()
    const { log } = await openSimLog(disk)
    const before = appendUnit(log, 2)
    const unit = appendUnit(log, 3)
    await settle()
    const files = await filesOf(disk)
    const [path] = segmentPaths(files) as [string]
    const bytes = files.get(path)!
    for (const batch of unit.toReversed()) {
      files.set(path, bytes.subarray(0, files.get(path)!.byteLength - batch.byteLength))
      const copied = diskOf(files)
      expect(await backupOf(copied.mount())).toMatchObject({ logEndOffset: 4 })
      await restoreOn(copied.mount())
      const { log: restored } = await openSimLog(copied, { directory: 'restored' })
      expect(await contentsOf(restored)).toEqual(before.map(described))
    }
  })

  test('is refused if the log is damaged, with the position and what to do', async () => {
    const { files } = await storedLog()
    for (const path of [segmentPaths(files)[1]!, segmentPaths(files).at(-1)!]) {
      const fs = diskOf(withFlippedBit(files, path, 160)).mount()
      await expect(backupOf(fs)).rejects.toMatchObject({
        code: 'CORRUPT_LOG',
        message: expect.stringContaining(path),
      })
      await expect(restoreOn(fs)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    }
  })

  test('leaves out damaged snapshots, and damaged indexes, which are built again', async () => {
    const { files } = await storedLog()
    for (const path of [...files.keys()].filter((path) => /60\.snapshot|index$/.test(path))) {
      const disk = diskOf(withFlippedBit(files, path, 50))
      const { files: copied } = await backupOf(disk.mount())
      expect(copied.map(({ name }) => name)).not.toContain(path.slice(5))
      await restoreOn(disk.mount())
      const { log } = await openSimLog(disk, { ...SMALL_SEGMENTS, directory: 'restored' })
      expect(log.logEndOffset).toBe(NEXT_OFFSET)
    }
  })

  test('that was interrupted anywhere never counts as complete', async () => {
    const { files } = await storedLog()
    let isDone = false
    for (let operations = 1; !isDone; operations += 7) {
      const disk = diskOf(files)
      isDone = await succeedsBeforeCrash(disk, () => backupOf(disk.mount()), operations)
      const fs = disk.mount()
      if (isDone) expect(await restoreOn(fs)).toMatchObject({ manifest: { logEndOffset: 120 } })
      else {
        const whole = await restoreOn(fs).catch((error) => error.code)
        if (typeof whole === 'string') expect(['INVALID_ARGUMENT', 'CORRUPT_LOG']).toContain(whole)
        else expect(whole).toMatchObject({ manifest: { logEndOffset: 120 } })
      }
    }
  })

  test('survives a crash as soon as it is finished', async () => {
    const { files } = await storedLog()
    for (let i = 0; i < 10; i++) {
      const disk = diskOf(files)
      await backupOf(disk.mount())
      disk.crash()
      await verifyBackup({ fs: disk.mount(), backup: 'backup', crc32 })
    }
  })

  test('is made only from a data directory, and only into an empty one', async () => {
    const { files } = await storedLog()
    const fs = diskOf(new Map([...files, ['backup/x', new Uint8Array(1)]])).mount()
    await expect(backupOf(fs)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await expect(backupOf(fs, 'none')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })
})

describe('a restore', () => {
  async function backedUp(): Promise<SimDisk> {
    const disk = diskOf((await storedLog()).files)
    await backupOf(disk.mount())
    return disk
  }

  test('finds any flipped bit of the backup', async () => {
    const disk = await backedUp()
    const picks = new SeededRandom(9)
    const names = (await verifyBackup({ fs: disk.mount(), backup: 'backup', crc32 })).files.map(({ name }) => name)
    for (let i = 0; i < 60; i++) {
      const path = `backup/${picks.pick([...names, 'backup-manifest'])}`
      const position = picks.below(disk.bytesOf(path).byteLength)
      disk.flipBit(path, position, 3)
      const fs = disk.mount()
      await expect(verifyBackup({ fs, backup: 'backup', crc32 }), path).rejects.toMatchObject({ code: 'CORRUPT_LOG' })
      await expect(restoreOn(fs, `restored-${i}`), path).rejects.toMatchObject({ code: 'CORRUPT_LOG' })
      disk.flipBit(path, position, 3)
    }
  })

  test('that was interrupted anywhere leaves a directory that is refused, or a complete log', async () => {
    const disk = await backedUp()
    for (let operations = 1; operations < 400; operations += 5) {
      const directory = `restored-${operations}`
      const isDone = await succeedsBeforeCrash(disk, () => restoreOn(disk.mount(), directory), operations)
      const names = await disk.mount().list(directory)
      const outcome = await openSimLog(disk, { ...SMALL_SEGMENTS, directory }).then(
        ({ log }) => log.logEndOffset,
        (error) => error.code,
      )
      if (isDone || names.includes('checkpoint')) expect([NEXT_OFFSET, 'CORRUPT_LOG'], directory).toContain(outcome)
      if (isDone) return
    }
    throw new Error('the restore never came to its end')
  })

  test('uses no offset again that the log has used since the backup, however often the same backup is restored', async () => {
    const disk = await backedUp()
    let given = 120
    for (const [i, nowMs] of [RESTORED_MS, RESTORED_MS + 60_000, 0, 0].entries()) {
      // The last two restores use a backup of a restored log. Nothing was published to one of these logs.
      if (i >= 2)
        await backUp({ fs: disk.mount(), directory: `restored-${i - 1}`, target: `backup-${i}`, crc32, random, nowMs })
      const directory = `restored-${i}`
      const { nextOffset } = await restoreOn(disk.mount(), directory, nowMs, i < 2 ? 'backup' : `backup-${i}`)
      expect(nextOffset, directory).toBeGreaterThan(given)
      const { log } = await openSimLog(disk, { ...SMALL_SEGMENTS, directory })
      expect(log.logEndOffset).toBe(nextOffset)
      const before = (await contentsOf(log)).length
      if (i !== 1) appendBatches(log, 30)
      await settle()
      given = log.logEndOffset
      await log.close()
      const { log: again } = await openSimLog(disk, { ...SMALL_SEGMENTS, directory })
      expect(again.logEndOffset).toBe(given)
      expect((await contentsOf(again)).length).toBe(before + (i === 1 ? 0 : 30))
      await again.close()
      expect((await verifyDirectory({ fs: disk.mount(), directory, crc32 })).findings).toEqual([])
    }
  })

  test('writes only into an empty directory', async () => {
    const disk = await backedUp()
    await expect(restoreOn(disk.mount(), 'data')).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })
})
