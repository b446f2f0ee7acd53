import { baseOffsetOf, nextOffsetOf, type Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { readCheckpoint } from '../../../src/checkpoint.js'
import { planRepair, repairDirectory } from '../../../src/inspection/repair.js'
import type { RepairPlan } from '../../../src/inspection/repair-plan.js'
import { verifyDirectory } from '../../../src/inspection/verification.js'
import type { Log } from '../../../src/log.js'
import { offsetAfterLoss } from '../../../src/skipped-offsets.js'
import { loadSnapshot } from '../../../src/snapshot.js'
import type { SimDisk } from '../../../src/testing/sim-disk.js'
import { baseOfSegment, SMALL_SEGMENTS, segmentPaths, storedLog, withFlippedBit } from '../../support/damaged-log.js'
import { diskOf, filesOf } from '../../support/disk-files.js'
import { succeedsBeforeCrash } from '../../support/faulty-files.js'
import { contentsOf, described, storeBatches } from '../../support/log-contents.js'
import { locationOf, openSimLog } from '../../support/open-sim-log.js'

const random = new SeededRandom(3)
const NOW_MS = Date.UTC(2026, 10, 24, 19, 10, 47)
const planOn = (disk: SimDisk) => planRepair({ ...locationOf(disk), nowMs: NOW_MS })
const repairOn = (disk: SimDisk): Promise<RepairPlan> => repairDirectory({ ...locationOf(disk), random, nowMs: NOW_MS })
const open = (disk: SimDisk) => openSimLog(disk, { ...SMALL_SEGMENTS, random })

/** The batches without those in the lost ranges. */
function without(batches: readonly Uint8Array[], lost: readonly (readonly [number, number | null])[]) {
  return batches
    .filter((batch) =>
      lost.every(([from, to]) => nextOffsetOf(batch) <= from || (to !== null && baseOffsetOf(batch) >= to)),
    )
    .map(described)
}

/** The batches whose bytes are all unchanged. */
function undamaged(files: Map<string, Uint8Array>, damaged: Map<string, Uint8Array>, batches: readonly Uint8Array[]) {
  const kept: Uint8Array[] = []
  for (const path of segmentPaths(files)) {
    const first = baseOfSegment(path) / 2
    const bytes = Buffer.from(damaged.get(path) ?? [])
    const whole = files.get(path)!
    for (let at = 0, i = first; at < whole.byteLength; at += batches[i++]!.byteLength) {
      const end = at + batches[i]!.byteLength
      if (bytes.subarray(at, end).equals(whole.subarray(at, end))) kept.push(batches[i]!)
    }
  }
  return kept.map(described)
}

const lostIn = ({ losses }: RepairPlan) => losses.flatMap(({ offsets }) => (offsets === undefined ? [] : [offsets]))

/** Checks that the log returns no wrong data, and can be appended to. */
async function expectToGoOn(log: Log): Promise<void> {
  const before = await contentsOf(log)
  const end = log.logEndOffset
  await storeBatches(log, 3)
  expect(log.syncedOffset).toBe(end + 6)
  expect((await contentsOf(log)).slice(0, before.length)).toEqual(before)
}

describe('a repair', () => {
  test('keeps everything before and after damage in the middle, and its plan changes nothing', async () => {
    const { files, batches } = await storedLog()
    for (const path of [segmentPaths(files)[1]!, segmentPaths(files).at(-1)!]) {
      const damaged = withFlippedBit(files, path, 180, 1)
      const disk = diskOf(damaged)
      const plan = await planOn(disk)
      expect(await filesOf(disk)).toEqual(damaged)
      expect(plan).toMatchObject({ isNewIdentity: true, logStartOffset: 0, logEndOffset: 120 })
      expect(lostIn(plan)).toHaveLength(1)
      expect(plan.consequences.join()).toContain('never delivered')
      expect(await repairOn(disk)).toEqual(plan)
      expect((await verifyDirectory(locationOf(disk))).isDamaged).toBe(false)
      const { log } = await open(disk)
      expect(await contentsOf(log)).toEqual(without(batches, lostIn(plan)))
      expect(log.logEndOffset).toBe(120)
      await expectToGoOn(log)
      await log.close()
      const [name] = path.split('/').slice(-1)
      expect(disk.bytesOf(`data/repaired-20261124T191047Z/${name}`)).toEqual(damaged.get(path))
      const again = await open(disk)
      await expectToGoOn(again.log)
      expect(disk.openHandles).toBeGreaterThan(0)
    }
  })

  test('gives the log a new identity if something is lost, but not if only indexes and snapshots are built again', async () => {
    const { files } = await storedLog()
    const idOf = async (disk: SimDisk) => {
      const { log } = await open(disk)
      await log.close()
      return log.storeId
    }
    const before = await idOf(diskOf(files))
    const lost = diskOf(withFlippedBit(files, segmentPaths(files)[0]!, 180))
    await repairOn(lost)
    expect(await idOf(lost)).not.toBe(before)
    for (const path of [...files.keys()].filter((path) => /index$|snapshot$/.test(path))) {
      const disk = diskOf(withFlippedBit(files, path, 60))
      const plan = await repairOn(disk)
      expect(plan).toMatchObject({ isNewIdentity: false, losses: [] })
      expect(plan.steps).toHaveLength(1)
      expect((await verifyDirectory(locationOf(disk))).findings).toEqual([])
      expect(await idOf(disk)).toBe(before)
    }
  })

  test('does nothing to an undamaged log', async () => {
    for (const isClosed of [true, false]) {
      const { files } = await storedLog(isClosed)
      const disk = diskOf(files)
      expect(await repairOn(disk)).toMatchObject({ steps: [], losses: [], consequences: [] })
      expect(await filesOf(disk)).toEqual(files)
    }
  })

  test('does nothing to an empty log without a segment, because the next start makes one', async () => {
    const disk = diskOf(new Map())
    const { log } = await open(disk)
    await log.close()
    const files = new Map([...(await filesOf(disk))].filter(([path]) => !path.endsWith('.log')))
    const bare = diskOf(files)
    expect(await repairOn(bare)).toMatchObject({ steps: [], losses: [], logEndOffset: 0 })
    expect(await filesOf(bare)).toEqual(files)
    await expectToGoOn((await open(bare)).log)
  })

  test('of a log without its end continues above every offset that may have been used, and the snapshots fit', async () => {
    const { files, batches } = await storedLog()
    const last = segmentPaths(files).at(-1)!
    const cut = files.get(last)!.subarray(0, 400)
    const nextOffset = offsetAfterLoss(120 as Offset, NOW_MS)
    for (const damaged of [
      new Map([...files, [last, cut]]),
      new Map([...files, [last, new Uint8Array(0)]]),
      new Map([...files].filter(([path]) => path !== last)),
      withFlippedBit(files, last, files.get(last)!.byteLength - 10),
      withFlippedBit(files, 'data/checkpoint', 20),
    ]) {
      const disk = diskOf(damaged)
      const plan = await repairOn(disk)
      const { log } = await open(disk)
      expect([plan.logEndOffset, log.logEndOffset]).toEqual([nextOffset, nextOffset])
      const left = await contentsOf(log)
      expect(left).toEqual(batches.slice(0, left.length).map(described))
      expect(left.length).toBeGreaterThan(30)
      const passed = log.skippedOffsets
      expect(passed).toEqual([{ from: expect.any(Number), to: nextOffset }])
      expect(passed[0]!.from).toBeLessThanOrEqual(120)
      expect(plan.consequences.join()).toContain('not used again')
      const snapshot = await loadSnapshot({ ...locationOf(disk), log })
      expect(snapshot?.beginOffset).toBe(60)
      await expectToGoOn(log)
    }
  })

  test('skips offsets again that an earlier restore or repair has skipped', async () => {
    const { files, batches } = await storedLog()
    const disk = diskOf(withFlippedBit(files, 'data/checkpoint', 20))
    await repairOn(disk)
    const { log } = await open(disk)
    const { logEndOffset, skippedOffsets } = log
    await log.close()
    const repaired = await filesOf(disk)
    const [passing] = [...repaired.keys()].filter((path) => path.endsWith('00120.1.log'))
    const again = diskOf(new Map([...repaired].filter(([path]) => path !== passing)))
    await repairOn(again)
    const reopened = await open(again)
    expect(reopened.log).toMatchObject({ logEndOffset, skippedOffsets })
    expect(await contentsOf(reopened.log)).toEqual(batches.map(described))
  })

  test('keeps the runs of the log, by which clients recognize it', async () => {
    const { files } = await storedLog()
    const before = await readCheckpoint(diskOf(files).mount(), 'data', crc32)
    const disk = diskOf(withFlippedBit(files, segmentPaths(files)[0]!, 180))
    await repairOn(disk)
    expect(before?.runs).toHaveLength(1)
    expect(await readCheckpoint(disk.mount(), 'data', crc32)).toMatchObject({ runs: before!.runs })
  })

  test('leaves a gap in place of a missing segment', async () => {
    const { files, batches } = await storedLog()
    const [, , path, next] = segmentPaths(files)

    const disk = diskOf(new Map([...files].filter(([each]) => each !== path)))
    await repairOn(disk)
    const { log } = await open(disk)
    expect(await contentsOf(log)).toEqual(without(batches, [[baseOfSegment(path!), baseOfSegment(next!)]]))
  })

  test('keeps a copy of a damaged checkpoint, and trusts the log', async () => {
    const { files, batches } = await storedLog()
    const disk = diskOf(withFlippedBit(files, 'data/checkpoint', 20))
    const plan = await repairOn(disk)
    expect(plan.consequences.join()).toContain('it is unknown whether')
    expect(disk.bytesOf('data/repaired-20261124T191047Z/checkpoint').byteLength).toBeGreaterThan(10)
    const { log } = await open(disk)
    expect(await contentsOf(log)).toEqual(batches.map(described))
  })

  test('that cannot be decided is refused with what to do, and changes nothing', async () => {
    const { files } = await storedLog()
    const paths = segmentPaths(files)
    const refused = async (damaged: Map<string, Uint8Array>, message: RegExp) => {
      const disk = diskOf(damaged)
      await expect(repairOn(disk)).rejects.toMatchObject({
        code: 'CORRUPT_LOG',
        message: expect.stringMatching(message),
      })
      expect(await filesOf(disk)).toEqual(damaged)
      expect(disk.openHandles).toBe(0)
    }
    await refused(new Map([...files].filter(([path]) => !path.endsWith('.log'))), /segments are gone; restore/)
    const noState = new Map([...files].filter(([path]) => path !== paths[0] && !path.endsWith('.snapshot')))
    await refused(noState, /no snapshot has the state at offset 30/)
    const twice = new Map(files)
    twice.set('data/log/00000000000000000000.3.log', new Uint8Array(900))
    await refused(twice, /has the same offsets as another segment/)
  })
})

describe('after any damage', () => {
  const runs = process.env['GOMQ_LONG'] ? 3000 : 150

  test(`a repair makes a log that can be opened and contains exactly the undamaged batches (${runs} damages)`, async () => {
    const { files, batches } = await storedLog()
    const picks = new SeededRandom(21)
    let repaired = 0
    for (let i = 0; i < runs; i++) {
      const damaged = new Map(files)
      for (let n = 1 + picks.below(3); n > 0; n--) damage(damaged, picks)
      const disk = diskOf(damaged)
      const plan = await repairOn(disk).catch((error) => {
        expect(error.code, `run ${i}`).toBe('CORRUPT_LOG')
        expect(error.message).toMatch(/restore|move/)
        return undefined
      })
      if (plan === undefined) continue
      repaired++
      const { log } = await open(disk)
      expect(await contentsOf(log), `run ${i}`).toEqual(undamaged(files, damaged, batches))
      expect(log.logEndOffset).toBeGreaterThanOrEqual(plan.logEndOffset)
      await loadSnapshot({ ...locationOf(disk), log })
      await expectToGoOn(log)
      await log.close()
      expect((await verifyDirectory(locationOf(disk))).isDamaged).toBe(false)
    }
    expect(repaired).toBeGreaterThan(runs / 2)
  })

  test('a repair that is interrupted anywhere and repeated has the same result as one without interruption', async () => {
    const { files, batches } = await storedLog()
    const picks = new SeededRandom(8)
    for (let i = 0; i < runs / 10; i++) {
      const damaged = new Map(files)
      for (let n = 1 + picks.below(2); n > 0; n--) damage(damaged, picks)
      const whole = diskOf(damaged)
      const plan = await repairOn(whole).catch(() => undefined)
      if (plan === undefined) continue
      const expected = undamaged(files, damaged, batches)
      for (let operations = 1 + picks.below(12); ; operations += 1 + picks.below(25)) {
        const disk = diskOf(damaged)
        const isDone = await succeedsBeforeCrash(disk, () => repairOn(disk), operations)
        // After an interrupted repair the log must refuse to start, or must be complete.
        const half = await filesOf(disk)
        const started = await openSimLog(diskOf(half), { ...SMALL_SEGMENTS, random }).catch((error) => error.code)
        if (typeof started === 'string') expect(started).toBe('CORRUPT_LOG')
        else {
          const contents = await contentsOf(started.log).catch((error) => error.code)
          if (contents !== 'CORRUPT_BATCH') expect(contents, `run ${i}, ${operations} operations`).toEqual(expected)
        }
        if (!isDone) await repairOn(disk)
        const { log } = await open(disk)
        expect(await contentsOf(log), `run ${i}, ${operations} operations`).toEqual(expected)
        if (isDone) break
      }
    }
  })
})

/** Damages a file: flips a bit, clears a page, cuts the end, or removes the file. */
function damage(files: Map<string, Uint8Array>, picks: SeededRandom): void {
  const path = picks.pick([...files.keys()])
  const bytes = files.get(path)!.slice()
  const at = picks.below(Math.max(1, bytes.byteLength))
  const kind = picks.below(4)
  if (bytes.byteLength === 0 || kind === 0) {
    files.delete(path)
    return
  }
  if (kind === 1) bytes[at]! ^= 1 << picks.below(8)
  else if (kind === 2) bytes.fill(0, at, at + 300)
  files.set(path, kind === 3 ? bytes.subarray(0, at) : bytes)
}
