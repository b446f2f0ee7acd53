import { offset } from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { createCleaner } from '../../src/cleaning/cleaner.js'
import { replicaLog } from '../../src/replication/replica-log.js'
import { many, offsetsOf, start, upTo } from '../support/cleanable-log.js'

describe('compaction', () => {
  test('continues in the next runs if the keys do not fit into memory', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(200, (i) => ({ key: `k${i % 100}` })))
    const cleaner = createCleaner({ fs: disk.mount(), crc32, keyBytesMax: 4000 })
    const end = log.sealedSegments.at(-1)!.endOffset
    const counts: number[] = []
    for (let turn = 0; turn < 4; turn++) {
      await cleaner.clean(log, rules({ isCompacted: true }), 1e9)
      counts.push((await offsetsOf(log)).filter((at) => at < end).length)
    }
    expect(counts[0]).toBe(end)
    expect(counts.at(-1)).toBeLessThan(end)
  })

  test('waits until as much was appended as the log contains, so that each byte is rewritten about once', async () => {
    const { disk, log, put, rules } = await start()
    const cleaner = createCleaner({ fs: disk.mount(), crc32 })
    const policy = () => rules({ isCompacted: true })
    let appended = 0
    let rewritten = 0
    for (let round = 0; round < 16; round++) {
      const before = log.logEndOffset
      await put(many(40, () => ({ key: `k${before % 7}${Math.floor(log.logEndOffset / 2)}` })))
      appended += 40 * 170
      rewritten += (await cleaner.clean(log, policy(), appended - rewritten)).rewrittenBytes
    }
    expect(rewritten).toBeLessThanOrEqual(2 * appended)
  })

  test('keeps a tombstone for its time, and removes it in a later pass than the last value that it hides', async () => {
    const { disk, log, put, rules } = await start()
    const cleaner = createCleaner({ fs: disk.mount(), crc32 })
    const clean = (nowMs: number, ...pinned: number[]) =>
      cleaner.clean(
        log,
        rules({ isCompacted: true, tombstoneMs: 5000 }, 0, { nowMs, pinned: Float64Array.from(pinned) }),
        1e9,
      )
    const left = async () => (await offsetsOf(log)).filter((at) => at < 20)
    // Values of ten keys, and their tombstones.
    await put(many(20, (i) => ({ key: `k${i % 10}`, value: i < 10 ? 'value' : '' })))
    await put(many(30, (i) => ({ key: `other${i}` })))
    await clean(2000, 3)
    await clean(2000, 3)
    expect(await left()).toEqual([3, ...upTo(20).slice(10)])
    await put(many(90, (i) => ({ key: `more${i}` })))
    await clean(9000, 3)
    expect(await left()).toEqual([3, 13])
    await put(many(180, (i) => ({ key: `yet more${i}` })))
    await clean(9000)
    await clean(9000)
    expect(await left()).toEqual([13])
    await put(many(400, (i) => ({ key: `even more${i}` })))
    await clean(14_000)
    expect(await left()).toEqual([])
  })

  test('replaces messages without a key only if the policy compacts by topic', async () => {
    const { disk, log, put, rules } = await start()
    const cleaner = createCleaner({ fs: disk.mount(), crc32 })
    const leftBy = async (isCompactedByTopic: boolean, nowMs: number) => {
      const policy = { isCompacted: true, isCompactedByTopic, tombstoneMs: 5000 }
      await cleaner.clean(log, rules(policy, 0, { nowMs, isScrub: true }), 1e9)
      return (await offsetsOf(log)).filter((at) => at < 6)
    }
    await put([{}, { topic: 'b' }, { key: 'k' }, {}, { topic: 'cleared' }, { topic: 'cleared', value: '' }])
    await put(many(30, (i) => ({ key: `other${i}` })))
    expect(await leftBy(false, 2000)).toEqual(upTo(6))
    expect(await leftBy(true, 2000)).toEqual([1, 2, 3, 5])
    await leftBy(true, 3000)
    expect(await leftBy(true, 20_000)).toEqual([1, 2, 3])
  })

  test('starts from the beginning if other topics are compacted', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(80, (i) => ({ topic: i % 2 === 0 ? 'a' : 'b', key: 'k' })))
    const end = log.sealedSegments.at(-1)!.endOffset
    const cleaner = createCleaner({ fs: disk.mount(), crc32 })
    await cleaner.clean(log, rules({ filter: 'a', isCompacted: true }), 1e9)
    await cleaner.clean(log, rules({ isCompacted: true }), 1e9)
    expect((await offsetsOf(log)).filter((at) => at < end)).toHaveLength(2)
  })

  test('treats equal keys of different topics as different', async () => {
    const { disk, log, put, rules } = await start()
    await put(many(40, (i) => ({ topic: i % 2 === 0 ? 'a' : 'b', key: 'k' })))
    await put(many(40, () => ({ topic: 'other' })))
    await createCleaner({ fs: disk.mount(), crc32 }).clean(log, rules({ isCompacted: true }), 1e9)
    expect((await offsetsOf(log)).filter((at) => at < 40)).toEqual([38, 39])
  })
})

type Started = Awaited<ReturnType<typeof start>>

/** Scrubs with a new cleaner, and returns the remaining offsets of the topic `a`, which ends at `end`. */
async function scrub({ disk, log, rules }: Started, end: number, changed: Parameters<Started['rules']>[2] = {}) {
  const cleaner = createCleaner({ fs: disk.mount(), crc32, inflate, keyBytesMax: 2000 })
  const policy = { filter: 'a', isCompacted: true, tombstoneMs: 5000 }
  await cleaner.clean(log, rules(policy, 0, { isScrub: true, ...changed }), 1e9)
  return (await offsetsOf(log)).filter((at) => at < end)
}

const OTHERS = many(40, () => ({ topic: 'other' }))

describe('an old tombstone', () => {
  async function withoutValue(): Promise<Started> {
    const first = await start()
    await first.put([{ key: 'ann' }, { key: 'ann', value: '' }, ...OTHERS])
    expect(await scrub(first, 2, { nowMs: 100_000 })).toEqual([1])
    first.disk.crash()
    const second = await start(first.disk)
    expect(await scrub(second, 2, { nowMs: 101_000 })).toEqual([1])
    await second.log.close()
    return start(first.disk)
  }

  test('stays for its time after its value was removed, and the log remembers its removal over a crash', async () => {
    const started = await withoutValue()
    expect(await scrub(started, 2, { nowMs: 105_999 })).toEqual([1])
    expect(replicaLog(started.log).removedTombstones).toEqual({ to: 0, version: 0 })
    expect(await scrub(started, 2, { nowMs: 106_000 })).toEqual([])
    expect(replicaLog(started.log).removedTombstones).toEqual({ to: 2, version: 1 })
    started.disk.crash()
    expect((await start(started.disk)).log.tombstones.removed.to).toBe(2)
  })

  test('counts as missed by a copy that lacks its policy', async () => {
    const started = await withoutValue()
    const [rule] = started.rules({ filter: 'a', isCompacted: true, tombstoneMs: 5000 }).rules
    expect(await scrub(started, 2, { nowMs: 106_000, rules: [{ ...rule!, compactsSince: 30 }] })).toEqual([])
    expect(started.log.tombstones.removed.to).toBe(30)
  })

  test('stays for its time after the last broker has removed its value, also over a restart', async () => {
    const first = await withoutValue()
    replicaLog(first.log).compaction!.handleClusterCompacted(offset(1))
    for (const nowMs of [200_000, 300_000]) expect(await scrub(first, 2, { nowMs })).toEqual([1])
    await first.log.close()
    const second = await start(first.disk)
    second.log.tombstones.handleClusterCompacted()
    for (const nowMs of [400_000, 500_000]) expect(await scrub(second, 2, { nowMs })).toEqual([1])
    second.log.tombstones.handleClusterCompacted(offset(2))
    for (const nowMs of [600_000, 604_999]) expect(await scrub(second, 2, { nowMs })).toEqual([1])
    await second.log.close()
    const third = await start(first.disk)
    third.log.tombstones.handleClusterCompacted()
    expect(await scrub(third, 2, { nowMs: 605_000 })).toEqual([])
  })

  test('stays while another broker copies the log below it', async () => {
    const started = await withoutValue()
    await replicaLog(started.log).readForMember(offset(0), 1)
    expect(await scrub(started, 2)).toEqual([1])
    expect(await scrub(started, 2)).toEqual([])
  })
})

test('a log knows how far it is compacted, over a restart, until other topics are compacted', async () => {
  const first = await start()
  await first.put([{ key: 'ann' }, ...OTHERS])
  await scrub(first, 1)
  await first.log.close()
  const { disk, log, rules } = await start(first.disk)
  const withoutPass = async (filter: string) => {
    await createCleaner({ fs: disk.mount(), crc32 }).clean(log, rules({ filter, isCompacted: true }), 0)
    return log.tombstones.compactedTo
  }
  const end = log.sealedSegments.at(-1)!.endOffset
  expect([await withoutPass('a'), await withoutPass('#'), await withoutPass('unused')]).toEqual([end, 0, end])
  log.tombstones.handleScrubbed(offset(end + 1))
  expect(await withoutPass('unused')).toBe(end + 1)
})

test('an erased message takes the older values of its key along, and counts as a removed tombstone', async () => {
  const started = await start()
  await started.put([{ key: 'ann' }, ...many(60, (i) => ({ key: `k${i >> 1}` })), { key: 'ann' }, ...OTHERS])
  const left = await scrub(started, 62, { erased: Float64Array.of(61, 62) })
  expect(left).toEqual(upTo(30).map((i) => 2 * i + 2))
  expect(started.log.tombstones.removed.to).toBe(62)
})

test('compressed batches are compacted, but do not grow on a nearly full disk', async () => {
  const started = await start()
  const value = 'text '.repeat(200)
  await started.put(
    many(15, (i) => ({ key: `k${i % 5}`, value, isCompressed: true })),
    5,
  )
  await started.put(
    [
      { key: 'k0', value: '', isCompressed: true },
      { key: 'k1', value: value + value },
    ],
    2,
  )
  await started.put(OTHERS)
  expect(await scrub(started, 17, { isScrub: false, isDiskLow: true })).toEqual([10, 11, 12, 13, 14, 15, 16])
  expect(await scrub(started, 17, { nowMs: 2e6 })).toEqual([12, 13, 14, 15, 16])
  await scrub(started, 17, { nowMs: 2e6 })
  expect(await scrub(started, 17, { nowMs: 3e6 })).toEqual([12, 13, 14, 16])
})

test('a cleaner forgets the segments of a log that was emptied', async () => {
  const { disk, log, put, rules } = await start()
  const cleaner = createCleaner({ fs: disk.mount(), crc32 })
  for (const topic of ['b', 'a']) {
    await replicaLog(log).reset(offset(0))
    await put([...many(10, () => ({ topic, key: 'k' })), ...OTHERS])
    await cleaner.clean(log, rules({ filter: 'a', isCompacted: true }), 1e9)
  }
  expect((await offsetsOf(log))[0]).toBe(9)
})

describe.for([false, true])('a tombstone with a TTL (compressed: %s)', (isCompressed) => {
  /** Offset 0 is the old value. Its tombstone shares a batch with a value of another key. */
  async function deleted(): Promise<Started> {
    const started = await start()
    await started.put([{ key: 'ann' }])
    const tombstone = { key: 'ann', value: '', ttlMs: 10, isCompressed }
    await started.put([tombstone, { key: 'bob', value: 'text '.repeat(600) }], 2)
    await started.put(OTHERS)
    return started
  }

  test('deletes its key after it has expired, and stays as long as any tombstone', async () => {
    const started = await deleted()
    expect(await scrub(started, 3)).toEqual([1])
    expect(await scrub(started, 3)).toEqual([1])
    expect(await scrub(started, 3, { nowMs: 2e6 })).toEqual([])
    expect(started.log.tombstones.removed.to).toBe(2)
  })

  test('does not keep the expired values of its batch from a scrub', async () => {
    const { disk, log, rules } = await deleted()
    const cleaner = createCleaner({ fs: disk.mount(), crc32, inflate })
    const left = async (nowMs: number, ...pinned: number[]) => {
      const changed = { isScrub: true, nowMs, pinned: Float64Array.from(pinned) }
      await cleaner.clean(log, rules({ isCompacted: true }, 0, changed), 1e9)
      return (await offsetsOf(log)).filter((at) => at < 3)
    }
    expect(await left(2000)).toEqual([1, 2])
    expect(await left(100_000, 2)).toEqual([1, 2])
    expect(await left(100_000)).toEqual([1])
  })
})
