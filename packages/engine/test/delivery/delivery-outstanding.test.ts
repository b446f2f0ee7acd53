import { OUTSTANDING_RANGES_MAX, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { connected } from '../support/engine-bench.js'

test('a subscriber that acknowledges nothing gets a limited number of separate ranges, and more when it acknowledges', () => {
  const bench = connected()
  bench.subscribe(1, 1, ['a'], { name: 'd' })
  for (let i = 0; i < OUTSTANDING_RANGES_MAX + 5; i++) {
    bench.publishFrom('a', [`${i}`])
    bench.publishFrom('other', ['between'])
  }
  const delivered = bench.takeDelivered(1)
  expect(delivered.length).toBe(OUTSTANDING_RANGES_MAX + 1)
  const ranges = [delivered[0]!.offset, delivered.at(-1)!.offset + 1]
  bench.request(1, { type: PacketType.ACK, requestId: 0, subscriptionId: 1, ranges })
  expect(bench.takeTexts(1)).toEqual([1, 2, 3, 4].map((i) => `${OUTSTANDING_RANGES_MAX + i}`))
})

test('a SUBSCRIBE is answered with an error if its subscription is removed before it has committed', () => {
  const bench = connected()
  const subscribed = bench.sendSubscribe(1, 1, ['a'], { name: 'd' })
  const forgotten = bench.requestId()
  bench.packet(1, { type: PacketType.UNSUBSCRIBE, requestId: forgotten, subscriptionId: 1, forget: true })
  bench.take(1)
  bench.commitAll()
  expect(bench.take(1)).toMatchObject([
    { type: PacketType.ERROR, requestId: subscribed, code: 'NO_SUCH_SUBSCRIPTION' },
    { type: PacketType.UNSUBACK, requestId: forgotten },
  ])
})

test('a stall is reported even if the acknowledgements arrive after the credit is used up', () => {
  const bench = connected()
  const count = 2 * OUTSTANDING_RANGES_MAX + 2_000
  bench.subscribe(1, 1, ['a'], { name: 'd', messages: count })
  for (let i = 0; i <= count; i += 1_000) bench.publishFrom('a', Array(1_000).fill('x'))
  const ranges = bench.takeDelivered(1).flatMap(({ offset }, i) => (i % 2 === 0 ? [offset, offset + 1] : []))
  expect([ranges.length, bench.stalls]).toEqual([count, []])
  while (ranges.length > 0)
    bench.request(1, { type: PacketType.ACK, requestId: 0, subscriptionId: 1, ranges: ranges.splice(0, 2_000) })
  expect(bench.stalls).toEqual(['d'])
})
