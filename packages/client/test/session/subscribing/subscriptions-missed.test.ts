import { type Offset, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { DEAF, DURABLE, drain, SessionPair } from '../../harness/session-pair.js'

function subscribed(init: Partial<typeof DURABLE> = {}) {
  const pair = new SessionPair()
  const { session } = pair
  const reported: number[][] = []
  const listener = { ...DEAF, handleMissed: (from: Offset, to: Offset) => void reported.push([from, to]) }
  const state = session.subscribe({ ...DURABLE, ...init }, listener, new Outcome(), 1000)
  const missed = (from: number, to: number, subscriptionId = 1) =>
    pair.receive({ type: PacketType.MISSED, subscriptionId, from, to })
  const deliver = (offset: number, ...values: string[]) => pair.deliver(batchAt(offset, 't/a', ...values))
  /** Connects and answers SUBSCRIBE. @returns the SUBSCRIBE packet */
  const connect = (startOffset: number) => {
    pair.reconnect()
    const packet = pair.takeOnly(PacketType.SUBSCRIBE)
    pair.suback(packet, startOffset)
    return packet
  }
  connect(0)
  return { session, state, reported, missed, deliver, connect }
}

test('a range that retention removed is reported, and later messages are delivered', () => {
  const { state, reported, missed, deliver } = subscribed()
  deliver(0, 'a')
  missed(1, 40)
  deliver(40, 'b')
  expect(reported).toEqual([[1, 40]])
  expect(drain(state)).toEqual([
    [0, 'a'],
    [40, 'b'],
  ])
})

test('a missed range is reported once, and the next connection continues after it', () => {
  const { reported, missed, connect } = subscribed({ name: null })
  missed(0, 40)
  expect(connect(0).from).toEqual({ kind: 'offset', offset: 40 })
  missed(0, 40)
  expect(reported).toEqual([[0, 40]])
  missed(20, 50)
  expect(reported).toEqual([
    [0, 40],
    [40, 50],
  ])
})

test('messages that were delivered before do not count as missed, even if the broker no longer has them', () => {
  const { state, reported, missed, deliver, connect } = subscribed()
  deliver(0, 'a', 'b', 'c')
  drain(state)
  connect(3)
  missed(0, 2)
  expect(reported).toEqual([])
  missed(1, 10)
  expect(reported).toEqual([[3, 10]])
})

test('a message in a missed range is delivered if it arrives after all', () => {
  const { state, missed, deliver, connect } = subscribed()
  missed(0, 40)
  connect(0)
  deliver(10, 'kept again')
  expect(drain(state)).toEqual([[10, 'kept again']])
})

test('a closed or unknown subscription gets no report', () => {
  const { session, state, reported, missed } = subscribed()
  missed(0, 10, 7)
  session.unsubscribe(state, false, new Outcome(), 1000)
  missed(0, 10)
  expect(reported).toEqual([])
})
