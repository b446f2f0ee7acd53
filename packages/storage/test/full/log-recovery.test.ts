import { GomqError, type Offset } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { beforeEach, describe, expect, test } from 'vitest'
import { loadSnapshot } from '../../src/snapshot.js'
import type { SimDisk } from '../../src/testing/sim-disk.js'
import { SMALL_SEGMENTS, segmentPaths, storedLog, withFlippedBit } from '../support/damaged-log.js'
import { diskOf, filesOf } from '../support/disk-files.js'
import { faultyFiles } from '../support/faulty-files.js'
import { bytesOf, contentsOf, described, storeBatches, storeSingly } from '../support/log-contents.js'
import { ACTIVE, LARGE, locationOf, openSimLog, simDisk } from '../support/open-sim-log.js'

const FLIPS = process.env['GOMQ_LONG'] ? 10_000 : 1_500

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

/**
 * Ten acknowledged batches, and a round of three that is not acknowledged: its bytes were written, but the sync has not
 * returned.
 */
async function logWithUnsyncedRound(): Promise<{
  files: Map<string, Uint8Array>
  batches: Uint8Array[]
  acked: number
}> {
  let isDead = false
  const fs = faultyFiles(disk.mount(), (call, path) => {
    if (isDead && call === 'sync' && path === ACTIVE) throw new Error('the process is gone')
  })
  const { log, synced } = await openSimLog(disk, { ...LARGE, fs })
  const batches = await storeSingly(log, 10)
  const acked = synced()
  isDead = true
  // The first batch is alone in its round, which succeeds. The others share the next round, which fails.
  batches.push(...(await storeBatches(log, 3)))
  const files = await filesOf(disk)
  files.delete('data/sync-failed')
  return { files, batches, acked }
}

describe('an incomplete end of the log', () => {
  test('is removed wherever the file ends in the last three batches: the log ends after a whole batch, and only unacknowledged ones are gone', async () => {
    const { log } = await openSimLog(disk, LARGE)
    const batches = await storeBatches(log, 12)
    disk.crash()
    const files = await filesOf(disk)
    const whole = files.get(ACTIVE)!
    const ends = batches.map((_, i) => bytesOf(batches.slice(0, i + 1)))
    expect(whole.byteLength).toBe(ends.at(-1))
    const random = new SeededRandom(3)
    let cuts = 0
    for (let cut = ends[8]!; cut <= whole.byteLength; cut++) {
      const tails = [0, 1 + random.below(4096)].flatMap((length) => [
        new Uint8Array(length),
        Uint8Array.from({ length }, () => random.below(256)),
      ])
      for (const tail of tails) {
        const own = diskOf(new Map([...files, [ACTIVE, Buffer.concat([whole.subarray(0, cut), tail])]]))
        const { log: recovered } = await openSimLog(own, LARGE)
        const kept = ends.filter((end) => end <= cut).length
        expect(recovered.logEndOffset, `cut at ${cut}`).toBe(2 * kept)
        expect(await contentsOf(recovered)).toEqual(batches.slice(0, kept).map(described))
        const torn =
          Buffer.concat([whole.subarray(ends[kept - 1] ?? 0, cut), tail]).findLastIndex((byte) => byte !== 0) + 1
        expect(recovered.tornTail?.bytes ?? 0).toBe(torn)
        expect(own.bytesOf(ACTIVE).byteLength).toBe(ends[kept - 1])
        cuts++
      }
    }
    console.log(`torn tails: ${cuts} cuts`)
  })

  test('keeps everything acknowledged, and the rest of an unsynced round up to its first gap', async () => {
    const { files, batches, acked } = await logWithUnsyncedRound()
    expect(acked).toBe(20)
    const whole = files.get(ACTIVE)!
    const start = bytesOf(batches.slice(0, 10))
    expect(whole.byteLength).toBeGreaterThan(start)
    for (let hole = start; hole < whole.byteLength; hole += 7) {
      const torn = whole.slice()
      torn.fill(0, hole, Math.min(hole + 64, torn.byteLength))
      const { log } = await openSimLog(diskOf(new Map([...files, [ACTIVE, torn]])), LARGE)
      expect(log.logEndOffset).toBeGreaterThanOrEqual(acked)
      const recovered = await contentsOf(log)
      expect(recovered).toEqual(batches.slice(0, recovered.length).map(described))
      const isZero = torn.subarray(bytesOf(batches.slice(0, recovered.length))).every((byte) => byte === 0)
      expect(log.tornTail?.path).toBe(isZero ? undefined : ACTIVE)
    }
  })

  test('is recognized even if a message in it contains a batch of another log', async () => {
    const { log } = await openSimLog(disk, LARGE)
    await storeBatches(log, 5)
    disk.crash()
    const files = await filesOf(disk)
    const { log: other } = await openSimLog(simDisk(), LARGE)
    await storeBatches(other, 500)
    const foreign: Uint8Array[] = []
    await other.replay(0 as Offset, (batch) => foreign.push(batch.slice()))
    const torn = Buffer.concat([files.get(ACTIVE)!, new Uint8Array(50), foreign.at(-1)!, foreign.at(-2)!])
    const { log: recovered } = await openSimLog(diskOf(new Map([...files, [ACTIVE, torn]])), LARGE)
    expect(recovered.logEndOffset).toBe(10)
  })

  test('is removed and synced before the log can be read', async () => {
    const { files } = await logWithUnsyncedRound()
    const own = diskOf(files)
    const { log } = await openSimLog(own, LARGE)
    const recovered = await contentsOf(log)
    for (let i = 0; i < 5; i++) {
      own.crash()
      expect(await contentsOf((await openSimLog(own, LARGE)).log)).toEqual(recovered)
    }
  })
})

describe('damage', () => {
  test(`of ${FLIPS} flipped bits in segments, indexes, snapshots and the checkpoint is found and named or harmless, and never makes the log return wrong data or lose its end`, async () => {
    const { files, batches } = await storedLog()
    const expected = batches.map(described)
    const random = new SeededRandom(7)
    const paths = [...files.keys()]
    const counts: Record<string, number> = { harmless: 0 }
    for (let i = 0; i < FLIPS; i++) {
      const path = random.pick(paths)
      const position = random.below(files.get(path)!.byteLength)
      const own = diskOf(withFlippedBit(files, path, position, random.below(8)))
      const what = `bit flipped in ${path} at byte ${position}`
      try {
        const { log } = await openSimLog(own, SMALL_SEGMENTS)
        const rejected: string[] = []
        const snapshot = await loadSnapshot({ ...locationOf(own), log, onRejected: (path) => rejected.push(path) })
        if (path.endsWith('60.snapshot')) {
          expect(rejected, what).toEqual([path])
          counts['snapshot'] = (counts['snapshot'] ?? 0) + 1
        }
        expect(
          snapshot!.entries.map((entry) => entry[0]),
          what,
        ).toEqual([1, 2, 3])
        expect(await contentsOf(log), what).toEqual(expected)
        expect(path, what).not.toMatch(/\.log$|checkpoint$/)
        counts['harmless']!++
      } catch (error) {
        if (!(error instanceof GomqError)) throw error
        expect(['CORRUPT_LOG', 'CORRUPT_BATCH'], what).toContain(error.code)
        expect(error.message, what).toContain(path)
        if (path.endsWith('.log')) {
          const at = Number(/at byte (\d+), where offset (\d+) /.exec(error.message)?.[1])
          expect(position, what).toBeGreaterThanOrEqual(at)
          expect(position - at, what).toBeLessThan(batches[0]!.byteLength + 10)
        }
        counts[error.code] = (counts[error.code] ?? 0) + 1
      }
    }
    expect(counts['CORRUPT_LOG']).toBeGreaterThan(0)
    expect(counts['CORRUPT_BATCH']).toBeGreaterThan(0)
    console.log(`flipped bits: ${JSON.stringify(counts)}`)
  })

  test('in the active segment with later rounds after it is not treated as an incomplete end, and the error names file, byte and offset', async () => {
    const { log } = await openSimLog(disk, LARGE)
    const batches = await storeSingly(log, 10)
    disk.crash()
    disk.flipBit(ACTIVE, 4 * batches[0]!.byteLength + 150, 2)
    await expect(openSimLog(disk, LARGE)).rejects.toMatchObject({
      code: 'CORRUPT_LOG',
      message: expect.stringContaining(`${ACTIVE}, at byte ${4 * batches[0]!.byteLength}, where offset 8 should begin`),
    })
    expect(disk.bytesOf(ACTIVE).byteLength, 'nothing is cut').toBe(10 * batches[0]!.byteLength)
  })

  test.each<[string, (files: Map<string, Uint8Array>, segments: string[]) => unknown, RegExp]>([
    [
      'an old copy of the last segment',
      (files, segments) => files.set(segments.at(-1)!, new Uint8Array(0)),
      /ends at offset \d+, and its checkpoint says that it was complete up to 120/,
    ],
    ['a last segment that is gone', (files, segments) => files.delete(segments.at(-1)!), /complete up to 120/],
    [
      'a first segment that is gone',
      (files) => files.delete(ACTIVE),
      /begins at offset \d+, and its checkpoint says that it begins at 0/,
    ],
    [
      'a middle segment that is gone',
      (files, segments) => files.delete(segments[1]!),
      /at byte \d+, where offset \d+ should begin/,
    ],
    ['all segments gone', (files, segments) => segments.map((path) => files.delete(path)), /has no segment/],
  ])('%s is noticed', async (_, damage, message) => {
    const { files } = await storedLog()
    damage(files, segmentPaths(files))
    const own = diskOf(files)
    await expect(openSimLog(own, SMALL_SEGMENTS)).rejects.toMatchObject({
      code: 'CORRUPT_LOG',
      message: expect.stringMatching(message),
    })
    expect(own.openHandles).toBe(0)
  })

  test('can be cut off by hand at the byte that the error names, after which the log has everything before it and continues', async () => {
    const { files, batches } = await storedLog()
    const paths = segmentPaths(files)
    const damaged = withFlippedBit(files, paths[1]!, 200, 2)
    damaged.delete(paths[1]!.replace('.log', '.index'))
    const { message } = (await openSimLog(diskOf(damaged), SMALL_SEGMENTS).catch((error) => error)) as GomqError
    const [, path, byte, base] = /damaged: (\S+), at byte (\d+), where offset (\d+)/.exec(message)!
    files.set(path!, files.get(path!)!.subarray(0, Number(byte)))
    for (const later of paths.slice(2)) files.delete(later)
    files.delete('data/checkpoint')
    const own = diskOf(files)
    const { log } = await openSimLog(own, SMALL_SEGMENTS)
    expect(log.logEndOffset).toBe(Number(base))
    const rejected: string[] = []
    const snapshot = await loadSnapshot({ ...locationOf(own), log, onRejected: (path) => rejected.push(path) })
    expect([snapshot?.beginOffset, rejected]).toEqual([20, ['data/snapshots/00000000000000000060.snapshot']])
    await storeBatches(log, 30)
    expect(await contentsOf(log)).toHaveLength(Number(base) / 2 + 30)
    expect((await contentsOf(log)).slice(0, Number(base) / 2)).toEqual(
      batches.slice(0, Number(base) / 2).map(described),
    )
  })
})
