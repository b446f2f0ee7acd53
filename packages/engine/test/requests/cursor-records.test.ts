import { PacketType, SessionPacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { offsetsOf } from '../../src/collections/flat-ranges.js'
import { DurableSubscriptions } from '../../src/state/sessions/durable-subscriptions.js'
import { EngineBench } from '../support/engine-bench.js'

/** A durable subscriber that has received `count` messages, each between those of another topic. */
function backlog(count: number) {
  const bench = new EngineBench()
  const subscribe = () => {
    bench.connect(1, 'c')
    bench.subscribe(1, 1, ['a'], { name: 's', messages: 10_000 })
  }
  const receive = (more: number) => {
    for (let i = 0; i < more; i++) for (const topic of ['a', 'b']) bench.publishFrom(topic, ['m'])
    return bench.takeDelivered(1).map(({ offset }) => offset)
  }
  const ack = (offsets: readonly number[]) => {
    for (const offset of offsets) {
      bench.packet(1, { type: PacketType.ACK, requestId: 0, subscriptionId: 1, ranges: [offset, offset + 1] })
      bench.commitAll()
    }
  }
  subscribe()
  return { bench, subscribe, receive, ack, offsets: receive(count) }
}

const unackedIn = (durables: DurableSubscriptions) => [...offsetsOf(durables.get('c', 's')!.unacked)]

/** The table of a broker whose release has skipped the changes among the first `count` control records. */
function afterSkipping(bench: EngineBench, count = Number.POSITIVE_INFINITY): DurableSubscriptions {
  const durables = new DurableSubscriptions()
  for (const [i, record] of bench.controlRecords().entries())
    if (record.kind === 'subscription' || record.kind === 'cursor' || (record.kind === 'cursorChange' && i >= count))
      durables.apply(record, i)
  return durables
}

const scattered = (offsets: number[]) => offsets.map((_, i) => offsets[(i * 37) % offsets.length]!)

test.each([
  ['oldest first', (offsets: number[]) => offsets],
  ['newest first', (offsets: number[]) => offsets.toReversed()],
  ['scattered', scattered],
])('acknowledgements write few bytes in a short and in a long backlog: %s', (_, order) => {
  for (const count of [200, 1000]) {
    const { bench, ack, offsets } = backlog(count)
    const { length } = bench.log
    ack(order(offsets).slice(0, count / 2))
    const bytes = bench.log.slice(length).reduce((sum, batch) => sum + batch.byteLength, 0)
    expect(bytes / (count / 2)).toBeLessThan(200)
  }
})

test('a crash keeps the position and exactly the unacknowledged messages, also with a snapshot among the changes', () => {
  const { bench, subscribe, receive, ack, offsets } = backlog(200)
  const open = new Set(offsets)
  for (const [i, offset] of scattered(offsets).slice(0, 30).entries()) {
    if (i === 10) bench.snapshot()
    for (const next of receive(1)) open.add(next)
    ack([offset])
    open.delete(offset)
  }
  expect(bench.controlRecords().at(-1)?.kind).toBe('cursorChange')
  const [position, { bytes }] = [bench.logEnd - 1, bench.state.durables]
  bench.crash()
  expect(bench.state.durables.get('c', 's')?.position).toBe(position)
  expect(bench.state.durables.bytes).toBe(bytes)
  subscribe()
  while (bench.reads.length > 0) bench.answerRead()
  expect(bench.takeDelivered(1).map(({ offset }) => offset)).toEqual([...open])
})

test('acknowledgements are kept after the options have changed in place', () => {
  const { bench, ack, offsets } = backlog(100)
  ack(offsets.slice(0, 2))
  const change = { type: SessionPacketType.CHANGE_SUBSCRIPTION, requestId: 9, subscriptionId: 1, qos: 1, options: 1 }
  bench.engine.handlePacket(1, change, bench.nowMs)
  ack(offsets.slice(2, 5))
  expect(unackedIn(bench.state.durables)).toEqual(offsets.slice(5))
})

test('a cursor is stored whole before its changes outnumber its open messages, and when the subscriber leaves', () => {
  const { bench, ack, offsets } = backlog(300)
  ack(offsets.slice(0, 200))
  expect(unackedIn(afterSkipping(bench)).length).toBeGreaterThan(100)
  expect(unackedIn(afterSkipping(bench)).length).toBeLessThan(200)
  bench.leave(1)
  expect(unackedIn(afterSkipping(bench))).toEqual(offsets.slice(200))
})

test('a broker that has skipped a change before its upgrade passes no unacknowledged message', () => {
  const { bench, receive, ack, offsets } = backlog(100)
  ack(offsets.slice(0, 1))
  const [late] = receive(1)
  ack(offsets.slice(1, 2))
  const skipped = bench.controlRecords().length
  ack(offsets.slice(2, 3))
  expect(afterSkipping(bench, skipped).get('c', 's')?.position).toBeLessThanOrEqual(late!)
})
