import { ATOMIC_UNIT_BYTES_MAX, BATCH_RECORDS_MAX, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { batchOf } from '../../support/client-batch.js'
import { GroupBench } from '../../support/group-bench.js'

/**
 * Client `c`, connection 1, has the durable subscription `s` to `a` and has received two messages. Also returns their
 * offsets.
 */
function withMessages() {
  const bench = new GroupBench()
  bench.connect(1, 'c')
  bench.subscribe(1, 1, ['a'], { name: 's' })
  for (const text of ['m0', 'm1']) bench.publishFrom('a', [text])
  const offsets = bench.takeDelivered(1).map(({ offset }) => offset)
  const transact = (acked: readonly number[], subscriptionId = 1) =>
    bench.packet(1, {
      type: PacketType.TRANSACT,
      requestId: 77,
      acks: [{ subscriptionId, messages: acked.flatMap((offset) => [offset, offset + 1]) }],
      batches: [batchOf('x', ['of x']), batchOf('y', ['of y'])],
    })
  const comeAgain = () => {
    bench.crash()
    bench.connect(2, 'c')
    bench.subscribe(2, 1, ['a'], { name: 's' })
    return bench.takeTexts(2)
  }
  return { bench, offsets, transact, comeAgain }
}

describe('a transaction that acknowledges a message of a durable subscription', () => {
  test('stores the new message and the acknowledgement together, so the old message does not come again', () => {
    const { bench, offsets, transact, comeAgain } = withMessages()
    transact([offsets[0]!])
    expect(bench.take(1)).toEqual([])
    bench.commitAll()
    expect(bench.take(1)).toMatchObject([{ type: PacketType.TRANSACTED, requestId: 77 }])
    expect(bench.stored('x')).toMatchObject([{ text: 'of x' }])
    expect(comeAgain()).toEqual(['m1'])
  })

  test('stores nothing if it has not committed before a crash', () => {
    const { bench, offsets, transact, comeAgain } = withMessages()
    transact(offsets)
    expect(comeAgain()).toEqual(['m0', 'm1'])
    expect(bench.stored('x')).toEqual([])
  })

  test('is refused as a whole if a message was acknowledged before', () => {
    const { bench, offsets, transact, comeAgain } = withMessages()
    const ranges = [offsets[0]!, offsets[0]! + 1]
    bench.packet(1, { type: PacketType.ACK, requestId: 0, subscriptionId: 1, ranges })
    transact(offsets)
    bench.commitAll()
    expect(bench.takeRefusal(1)).toBe('MESSAGE_REASSIGNED')
    expect(bench.stored('x')).toEqual([])
    expect(comeAgain()).toEqual(['m1'])
  })

  test('can have nearly the maximal size, however many separate messages are not acknowledged', () => {
    const bench = new GroupBench({ messageBytesMax: ATOMIC_UNIT_BYTES_MAX })
    bench.connect(1, 'c')
    const subscriptions = Array.from({ length: 12 }, (_, i) => i + 1)
    for (const id of subscriptions) bench.sendSubscribe(1, id, ['a'], { name: `s${id}` })
    bench.commitAll()
    // So many messages that their offsets take five bytes in a record. Of the last ones, every second is acknowledged.
    const values = Array.from({ length: BATCH_RECORDS_MAX }, () => '')
    for (let i = 0; i < 2; i++) bench.publishFrom('a', values)
    const [first, last] = [bench.highWatermark - 20_000, bench.highWatermark]
    const ranges = [0, first]
    for (let offset = first; offset < last; offset += 2) ranges.push(offset, offset + 1)
    for (const id of subscriptions) bench.packet(1, { type: PacketType.ACK, requestId: 0, subscriptionId: id, ranges })
    bench.commitAll()
    bench.take(1)

    const half = 'x'.repeat(ATOMIC_UNIT_BYTES_MAX / 2 - 600_000)
    const acks = subscriptions.map((subscriptionId) => ({ subscriptionId, messages: [last - 1, last] }))
    const batches = [batchOf('x', [half]), batchOf('y', [half])]
    bench.request(1, { type: PacketType.TRANSACT, requestId: 77, acks, batches })
    expect(bench.take(1)).toMatchObject([{ type: PacketType.TRANSACTED, requestId: 77 }])
    bench.crash()
    bench.connect(2, 'c')
    bench.subscribe(2, 1, ['a'], { name: 's1' })
    expect(bench.takeDelivered(2).map(({ offset }) => offset)).toEqual(
      ranges.slice(3, -1).filter((_, i) => i % 2 === 0),
    )
  })

  test('is refused for a subscription that stores no acknowledgements', () => {
    const { bench, offsets, transact } = withMessages()
    bench.subscribe(1, 2, ['a'])
    bench.take(1)
    transact(offsets, 2)
    expect(bench.takeRefusal(1)).toBe('INVALID_ARGUMENT')
  })
})
