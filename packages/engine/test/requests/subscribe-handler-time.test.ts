import { GomqError, type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { connected, EngineBench } from '../support/engine-bench.js'

const AT = { kind: 'time', timeMs: 5 } as const

/** Answers the oldest search by time. */
function answer(bench: EngineBench, result: { offset: number } | { error: unknown }): void {
  const { token } = bench.searches.shift()!
  bench.engine.handleOffset(token, result as { offset: Offset }, bench.nowMs)
}

describe('a subscription from a time', () => {
  test('begins at the offset that the log finds for that time', () => {
    const bench = connected()
    bench.publishFrom('a', ['1'])
    const offset = bench.logEnd
    bench.publishFrom('a', ['2'])
    bench.sendSubscribe(1, 1, ['a'], { from: AT })
    expect(bench.searches).toMatchObject([{ timeMs: 5 }])
    answer(bench, { offset })
    bench.commitAll()
    expect(bench.takeTexts(1)).toEqual(['2'])
  })

  test('fails if the search fails, and can be tried again', () => {
    const bench = connected()
    bench.take(1)
    const requestId = bench.sendSubscribe(1, 1, ['a'], { from: AT })
    answer(bench, { error: new GomqError('INTERNAL', 'the disk does not answer') })
    expect(bench.take(1)).toMatchObject([{ type: PacketType.ERROR, requestId, code: 'INTERNAL' }])
    bench.sendSubscribe(1, 1, ['a'])
    expect(bench.take(1)).toMatchObject([{ type: PacketType.SUBACK }, { type: PacketType.TAIL }])
  })

  test('is cancelled if the connection ends before the search', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { from: AT, name: 's' })
    bench.cut(1)
    bench.take(1)
    answer(bench, { offset: 0 })
    bench.commitAll()
    expect(bench.take(1)).toEqual([])
    expect(bench.engine.stats).toMatchObject({ subscriptions: 0, durableSubscriptions: 0 })
  })

  test('ignores an answer that comes too late', () => {
    const bench = new EngineBench()
    bench.engine.handleOffset(99, { offset: 0 as Offset }, bench.nowMs)
    expect(bench.engine.stats['subscriptions']).toBe(0)
  })

  test('is refused if its id was used for another subscription meanwhile', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { from: AT })
    bench.sendSubscribe(1, 1, ['b'])
    answer(bench, { offset: 0 })
    expect(bench.takeRefusal(1)).toBe('SUBSCRIPTION_IN_USE')
    expect(bench.engine.stats['subscriptions']).toBe(1)
  })

  test('resumes a durable subscription with its name if one was created meanwhile, and no unacknowledged message is lost', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { from: AT, name: 's' })
    bench.sendSubscribe(1, 2, ['a'], { name: 's' })
    bench.publishFrom('a', ['m'])
    expect(bench.takeTexts(1)).toEqual(['m'])
    bench.request(1, { type: PacketType.UNSUBSCRIBE, requestId: 70, subscriptionId: 2, forget: false })
    bench.take(1)
    answer(bench, { offset: bench.logEnd })
    bench.commitAll()
    expect(bench.takeTexts(1)).toEqual(['m'])
  })
})

describe('SUBSCRIBE to a durable subscription waits for unfinished records of its client', () => {
  test('and then continues exactly where the last connection has stopped', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { name: 's' })
    bench.publishFrom('a', ['1', '2'])
    const [first, second] = bench.takeDelivered(1)
    bench.packet(1, { type: PacketType.ACK, requestId: 5, subscriptionId: 1, ranges: [first!.offset, second!.offset] })
    bench.packet(1, { type: PacketType.UNSUBSCRIBE, requestId: 6, subscriptionId: 1, forget: false })
    bench.sendSubscribe(1, 2, ['a'], { name: 's' })
    expect(bench.take(1).map(({ type }) => type)).not.toContain(PacketType.SUBACK)
    bench.commitAll()
    expect(bench.takeTexts(1)).toEqual(['2'])
  })

  test('and then creates a subscription again that was removed', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['a'], { name: 's' })
    bench.publishFrom('a', ['1'])
    bench.take(1)
    bench.packet(1, { type: PacketType.UNSUBSCRIBE, requestId: 6, subscriptionId: 1, forget: true })
    bench.subscribe(1, 2, ['a'], { name: 's' })
    const packets = bench.take(1)
    expect(packets.map(({ type }) => type)).toEqual([PacketType.UNSUBACK, PacketType.SUBACK, PacketType.TAIL])
    expect(packets[1]).toMatchObject({ resumed: false })
  })

  test('and is cancelled if the connection ends meanwhile', () => {
    const bench = connected()
    bench.subscribe(1, 1, ['a'], { name: 's' })
    bench.packet(1, { type: PacketType.UNSUBSCRIBE, requestId: 6, subscriptionId: 1, forget: true })
    bench.sendSubscribe(1, 2, ['a'], { name: 's' })
    bench.lose(1)
    expect(bench.engine.stats).toMatchObject({ subscriptions: 0, durableSubscriptions: 0 })
  })
})
