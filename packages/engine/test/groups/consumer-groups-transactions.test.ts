import { GomqError, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { batchOf } from '../support/client-batch.js'
import { GroupBench, type Handed } from '../support/group-bench.js'

/** A member that has received `a` and `b`. */
function working(): { bench: GroupBench; handed: Handed[] } {
  const bench = new GroupBench()
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', ['a', 'b'])
  return { bench, handed: bench.takeHanded(1) }
}

function transact(
  bench: GroupBench,
  done: readonly Handed[],
  topics: readonly string[],
  connectionId = 1,
  isRepeated = false,
): void {
  bench.packet(connectionId, {
    isRepeated,
    type: PacketType.TRANSACT,
    requestId: 77,
    acks: [{ subscriptionId: 1, messages: done.flatMap(({ dispatchId, offset }) => [dispatchId, offset, offset + 1]) }],
    batches: topics.map((topic) => batchOf(topic, [`of ${topic}`])),
  })
}

describe('a transaction', () => {
  test('stores new messages together with the acknowledgement of those that they were made from', () => {
    const { bench, handed } = working()
    transact(bench, [handed[0]!], ['x', 'y'])
    expect(bench.take(1)).toEqual([])
    bench.commitAll()
    expect(bench.take(1)).toMatchObject([
      { type: PacketType.TRANSACTED, requestId: 77, baseOffsets: [expect.any(Number), expect.any(Number)] },
    ])
    expect(bench.stored('x')).toMatchObject([{ text: 'of x' }])
    expect(bench.engine.listing.group('g')).toMatchObject({ counts: { done: 1 } })
    bench.crash()
    bench.join(2, 'g')
    expect(bench.takeHanded(2).map(({ text }) => text)).toEqual(['b'])
  })

  test('that only acknowledges is answered when that is stored', () => {
    const { bench, handed } = working()
    transact(bench, [handed[0]!], [])
    expect(bench.take(1)).toEqual([])
    bench.commitAll()
    expect(bench.take(1)).toMatchObject([{ type: PacketType.TRANSACTED }])
  })

  test('that had not committed before a crash stores nothing, and its messages are delivered again', () => {
    const { bench, handed } = working()
    transact(bench, handed, ['x', 'y'])
    bench.crash()
    expect(bench.stored('x')).toEqual([])
    bench.join(2, 'g')
    expect(bench.takeHanded(2).map(({ text }) => text)).toEqual(['a', 'b'])
  })

  test.each(['waits already', 'comes meanwhile'])(
    'commits before the next message of its key, which %s, is dispatched',
    (when) => {
      const bench = new GroupBench()
      bench.join(1, 'g', { settings: { filters: ['jobs/#'], orderBy: 'key' } })
      bench.publishFrom('jobs/a', ['a1'], { keys: ['a'] })
      const handed = bench.takeHanded(1)
      bench.connect(2, 'publisher')
      bench.packet(2, { type: PacketType.PUBLISH, requestId: 1, batch: batchOf('jobs/a', ['a2'], { keys: ['a'] }) })
      const published = bench.log.length
      if (when === 'waits already') bench.commitAll()
      transact(bench, handed, ['x'])
      if (when === 'comes meanwhile') bench.commit(published)
      while (bench.reads.length > 0) bench.answerRead()
      expect(bench.takeHanded(1), 'after a crash its transaction could be stored first').toEqual([])
      bench.commitAll()
      expect(bench.takeHanded(1).map(({ text }) => text)).toEqual(['a2'])
    },
  )

  test('of a consumer that has lost one of the messages is refused as a whole', () => {
    const { bench, handed } = working()
    bench.settle(1, [handed[1]!], 'returned')
    bench.take(1)
    transact(bench, handed, ['x'])
    bench.commitAll()
    expect(bench.takeRefusal(1)).toBe('MESSAGE_REASSIGNED')
    expect(bench.stored('x')).toEqual([])
    expect(bench.engine.listing.group('g')).toMatchObject({ inWork: 2 })
  })

  test('with a message that may not be published stores no message', () => {
    const { bench, handed } = working()
    transact(bench, handed, ['x', '$broker'])
    bench.commitAll()
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect(bench.stored('x')).toEqual([])
  })

  test('without messages is refused, even if it names a consumer', () => {
    const { bench } = working()
    transact(bench, [], [])
    expect(bench.takeRefusal(1)).toBe('INVALID_ARGUMENT')
    bench.publishFrom('jobs/a', ['c'])
    expect(bench.takeHanded(1).map(({ text }) => text)).toEqual(['c'])
  })
})

describe('a transaction whose connection was lost before its answer', () => {
  /** A member with a key joins again on connection 3. `isStored`: its transaction for its only message was stored. */
  function doubted({ isStored = false, hasCrashed = false, isDiskFull = false }) {
    const bench = new GroupBench()
    bench.join(1, 'g', { member: 4711 })
    bench.publishFrom('jobs/a', ['a'])
    const handed = bench.takeHanded(1)
    if (isStored) transact(bench, handed, ['x'])
    if (!hasCrashed) bench.cut(1)
    bench.commitAll()
    if (hasCrashed) bench.crash()
    bench.join(3, 'g', { member: 4711, claims: [], done: handed })
    bench.take(3)
    if (isDiskFull) bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'the disk is full'))
    transact(bench, handed, ['x'], 3, true)
    bench.commitAll()
    return bench
  }

  test.each([false, true])('is confirmed if it is stored, and not stored again (full disk: %s)', (isDiskFull) => {
    const bench = doubted({ isStored: true, isDiskFull })
    expect(bench.take(3)).toMatchObject([{ type: PacketType.TRANSACTED, requestId: 77, baseOffsets: [-1] }])
    expect(bench.stored('x')).toHaveLength(1)
  })

  test.each([true, false])('is stored now if it was not (the broker has crashed: %s)', (hasCrashed) => {
    const bench = doubted({ isStored: false, hasCrashed })
    expect(bench.take(3)).toMatchObject([{ type: PacketType.TRANSACTED, baseOffsets: [expect.any(Number)] }])
    expect(bench.stored('x')).toHaveLength(1)
  })

  test('stays unknown if its messages were done before the broker crashed', () => {
    const bench = doubted({ isStored: true, hasCrashed: true })
    expect(bench.takeRefusal(3)).toBe('OUTCOME_UNKNOWN')
    expect(bench.stored('x')).toHaveLength(1)
  })
})
