import type { Offset } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { createCleaner } from '../../src/cleaning/cleaner.js'
import { DamagedSegmentError, DamagedSegments } from '../../src/cleaning/damaged-segments.js'
import { type CopySource, readCopy, repairFromCopy } from '../../src/replication/segment-repair.js'
import { cleanSegments, keepOnly } from '../support/clean-segments.js'
import { many, offsetsOf, type Put, start } from '../support/cleanable-log.js'
import { coldLog, contentsOf } from '../support/log-contents.js'
import { openSimLog, simDisk } from '../support/open-sim-log.js'

/** A log with two sealed segments and the active one, each of three batches. */
async function copy() {
  const disk = simDisk()
  const log = await coldLog(disk, { openFilesMax: 0 }, 9)
  const segment = (at = 0) => log.parts.state.segments[at]!
  const source: CopySource = (from, bytesMax) => readCopy(log, from, bytesMax)
  return {
    disk,
    log,
    segment,
    source,
    whole: await contentsOf(log),
    flip: (batch: number, at = 0) =>
      disk.flipBit(segment(at).path, Math.floor(((batch + 0.5) * segment(at).summary.bytes) / 3), 0),
    /** Lets a read find the damage, and mends it. */
    async mend(sources: CopySource[], cleanableTo = 0) {
      await expect(contentsOf(log)).rejects.toThrow()
      return repairFromCopy(log, log.parts.damage.all[0]!.segment, sources, cleanableTo as Offset)
    },
    async afterCrash() {
      disk.crash()
      return contentsOf((await openSimLog(disk)).log)
    },
  }
}

test.each([0, 2])('R28: two logs that are damaged in different batches of segment %i mend each other', async (at) => {
  const [a, b] = [await copy(), await copy()]
  a.flip(0, at)
  a.flip(2, at)
  b.flip(1, at)
  expect([await a.mend([b.source]), await b.mend([a.source])]).toEqual([true, true])
  expect(a.log.parts.damage.all).toEqual([])
  expect([await a.afterCrash(), await b.afterCrash()]).toEqual([a.whole, a.whole])
})

test('R28: a file stays as it is until some broker has the damaged batch', async () => {
  const [a, b, c] = [await copy(), await copy(), await copy()]
  a.flip(1)
  b.flip(1)
  const bytes = a.disk.bytesOf(a.segment().path)
  const { log: behind } = await openSimLog(simDisk())
  expect(await a.mend([b.source, (...read) => readCopy(behind, ...read)], 18)).toBe(false)
  expect(a.disk.bytesOf(a.segment().path)).toEqual(bytes)
  expect([a, b].map(({ log }) => log.parts.damage.all.length)).toEqual([1, 1])
  expect(await a.mend([b.source, c.source])).toBe(true)
})

test('a batch that has not committed here is not replaced', async () => {
  const [a, b] = [await copy(), await copy()]
  await a.log.close()
  const { log } = await openSimLog(a.disk)
  const segment = log.parts.state.segments[0]!
  a.disk.flipBit(segment.path, 200, 0)
  expect(await repairFromCopy(log, segment, [b.source], 0 as Offset)).toBe(false)
})

test('a cleaned segment whose file is gone is written again', async () => {
  const [a, b] = [await copy(), await copy()]
  await cleanSegments(a.disk.mount(), a.log, 0, 1, keepOnly(0, 4))
  await a.disk.mount().remove(a.segment().path)
  expect(await a.mend([b.source])).toBe(true)
  expect(await a.afterCrash()).toEqual(a.whole.toSpliced(1, 1))
})

test('a batch that the others have cleaned away is dropped, but only when the segment may be cleaned', async () => {
  const [a, b, c] = [await copy(), await copy(), await copy()]
  await cleanSegments(b.disk.mount(), b.log, 0, 1, keepOnly(0))
  c.flip(1)
  expect(await c.mend([b.source, a.source], 6)).toBe(true)
  expect(await contentsOf(c.log)).toEqual(c.whole)
  a.flip(1)
  expect([await a.mend([b.source], 5), await a.mend([b.source], 6)]).toEqual([false, true])
  expect(a.log.tombstones.removed.to).toBe(6)
  expect(await a.afterCrash()).toEqual(a.whole.toSpliced(1, 1))
})

test('the cleaner takes up a segment again when it is mended', async () => {
  const [a, b] = [await copy(), await copy()]
  const damaged = new DamagedSegments()
  a.flip(0)
  await damaged.until(() => Promise.reject(new DamagedSegmentError(a.segment().view, 0, 0 as Offset)))
  damaged.keep(a.log.sealedSegments)
  expect(damaged.damages).toHaveLength(1)
  await a.mend([b.source])
  damaged.keep(a.log.sealedSegments)
  expect(damaged.damages).toEqual([])
})

/** Two logs with these batches. Only the other one has compacted the topic `a`, and removed its tombstones. */
async function behindCompaction(batches: Put[][]) {
  const [own, other] = [await start(), await start()]
  for (const { put } of [own, other]) for (const batch of [...batches, ...FILLER]) await put(batch, batch.length)
  const cleaner = createCleaner({ fs: other.disk.mount(), crc32, inflate })
  const policy = { filter: 'a', isCompacted: true, tombstoneMs: 1 }
  for (const nowMs of [1e6, 2e6, 3e6])
    await cleaner.clean(other.log, other.rules(policy, 0, { nowMs, isScrub: true }), 1e9)
  const { state, indexes } = own.log.parts
  const source: CopySource = (...read) => readCopy(other.log, ...read)
  return {
    ...own,
    source,
    kept: await offsetsOf(other.log),
    async flip(offset: number) {
      const segment = state.segmentFor(offset as Offset)
      const index = await indexes.get(segment)
      own.disk.flipBit(segment.path, index.positionAt(index.entryFor(offset as Offset) + 1) - 1, 0)
    },
    mend: (offset: number, from = source) =>
      repairFromCopy(own.log, state.segmentFor(offset as Offset), [from], own.log.highWatermark),
  }
}

const FILLER = many(30, () => ({ topic: 'b' })).map((put) => [put])
/** The tombstone has the offset 34. */
const DELETION = [
  [{ key: 'deleted' }, { key: 'live' }],
  ...FILLER,
  [{ key: 'also live' }],
  [{ key: 'deleted' }],
  [{ key: 'deleted', value: '' }],
]

test('R28: a damaged tombstone that the others have removed takes its older values with it', async () => {
  const { log, kept, flip, mend, source } = await behindCompaction(DELETION)
  expect([0, 1, 32, 33, 34].filter((offset) => kept.includes(offset))).toEqual([1, 32])
  await flip(34)
  expect(await mend(34, async (from, bytesMax) => (from === 0 ? undefined : source(from, bytesMax)))).toBe(false)
  expect(await mend(34)).toBe(true)
  expect(await offsetsOf(log)).toEqual(kept)
})

test('damage that is found among those older values is reported, and mended first', async () => {
  const { log, kept, flip, mend } = await behindCompaction(DELETION)
  await flip(5)
  await flip(34)
  expect(await mend(34)).toBe(false)
  expect(log.parts.damage.at(5 as Offset)).toBeDefined()
  expect([await mend(5), await mend(34)]).toEqual([true, true])
  expect(await offsetsOf(log)).toEqual(kept)
})

test.each([false, true])(
  'a compressed batch is mended from its larger, compacted copy; in a cleaned segment: %s',
  async (isCleaned) => {
    const batch = many(10, (i) => ({ key: `k${i % 9}`, value: 'x'.repeat(150), isCompressed: true }))
    const { disk, log, kept, flip, mend } = await behindCompaction([batch])
    if (isCleaned) await cleanSegments(disk.mount(), log, 0, 1, () => true)
    await flip(0)
    expect(await mend(0)).toBe(true)
    expect(await offsetsOf(log)).toEqual(kept)
  },
)
