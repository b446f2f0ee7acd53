import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { connectedPair, DEAF, DURABLE } from '../../harness/session-pair.js'

function subscribed() {
  const pair = connectedPair()
  const { session } = pair
  const lags: number[] = []
  const listener = { ...DEAF, handleLag: (lagRecords: number) => void lags.push(lagRecords) }
  const state = session.subscribe(DURABLE, listener, new Outcome(), 1000)
  pair.suback(pair.takeOnly(PacketType.SUBSCRIBE))
  const asked = () => pair.takeAll(PacketType.LAGREQ)
  const answer = (requestId: number, position: number, highWatermark: number) =>
    pair.receive({ type: PacketType.LAGRESP, requestId, position, highWatermark })
  return { pair, session, state, lags, asked, answer }
}

test('without a listener for lag, the client does not ask for it', () => {
  const { session, asked } = subscribed()
  for (let nowMs = 1000; nowMs < 10_000; nowMs += 100) session.handleTick(nowMs)
  expect(asked()).toEqual([])
})

test('with a listener the client asks once a second, but not before the last answer has arrived', () => {
  const { session, asked, answer } = subscribed()
  session.watchLag(true, 1000)
  session.handleTick(1000)
  session.handleTick(2500)
  const [first, ...more] = asked()
  expect(more).toEqual([])
  answer(first!.requestId, 0, 0)
  session.handleTick(2600)
  expect(asked()).toEqual([])
  session.handleTick(3500)
  expect(asked().length).toBe(1)
  session.watchLag(false, 3500)
  session.handleTick(9000)
  expect(asked()).toEqual([])
})

test('the lag includes messages that wait in the client, and is reported when it changes', () => {
  const { pair, session, state, lags, asked, answer } = subscribed()
  session.watchLag(true, 1000)
  const ask = (nowMs: number, position: number, highWatermark: number) => {
    session.handleTick(nowMs)
    answer(asked()[0]!.requestId, position, highWatermark)
  }
  ask(1000, 0, 0)
  pair.deliver(batchAt(0, 't/a', 'x', 'y'))
  ask(2000, 2, 10)
  ask(3000, 2, 10)
  while (state.advance());
  ask(4000, 10, 10)
  expect(lags).toEqual([10, 0])
})

test('a lag request that was lost with its connection is repeated on the next one, and a refusal is ignored', () => {
  const { pair, session, asked } = subscribed()
  session.watchLag(true, 1000)
  session.handleTick(1000)
  pair.nowMs = 1500
  pair.reconnect()
  asked()
  session.handleTick(2000)
  pair.nowMs = 2000
  pair.refuse(asked()[0]!, 'NO_SUCH_SUBSCRIPTION')
  session.handleTick(3000)
  expect(asked().length).toBe(1)
})
