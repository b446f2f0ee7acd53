import { type Offset, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { SubscriptionState } from '../../../src/session/subscribing/subscription-state.js'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { connectedPair, DEAF, DURABLE, drain } from '../../harness/session-pair.js'

function opened(isAnswered = true, init: Partial<typeof DURABLE> = {}) {
  const pair = connectedPair()
  const { session } = pair
  const status = new Outcome<SubscriptionState>()
  const state = session.subscribe({ ...DURABLE, ...init }, DEAF, status, 1000)
  const asked = pair.takeOnly(PacketType.SUBSCRIBE)
  const suback = () => pair.suback(asked)
  const unsuback = () => {
    const { requestId } = pair.takeOnly(PacketType.UNSUBSCRIBE)
    pair.receive({ type: PacketType.UNSUBACK, requestId })
  }
  if (isAnswered) suback()
  const leave = (forget = false) => {
    const outcome = new Outcome<void>()
    session.unsubscribe(state, forget, outcome, 1000)
    return outcome
  }
  const deliver = () => {
    pair.deliver(batchAt(0, 't/a', 'x', 'y'))
    return drain(state)
  }
  const types = () => pair.take().map((packet) => packet.type)
  return { pair, session, status, state, asked, suback, unsuback, leave, deliver, types }
}

describe('closing a subscription', () => {
  test('waits for earlier acknowledgements', () => {
    const { session, state, leave, deliver, unsuback, pair, types } = opened()
    deliver()
    const ack = state.ack(0 as Offset)!
    const left = leave()
    expect(types()).toEqual([PacketType.ACK])
    pair.receive({ type: PacketType.ACKED, requestId: ack.requestId })
    expect(ack.outcome).toBe(null)
    expect(left.isSettled).toBe(false)
    unsuback()
    expect([left.value, state.end, session.isIdle]).toEqual([true, null, true])
  })

  test('a second time meanwhile waits for the same end, and sends one UNSUBSCRIBE', () => {
    const { leave, unsuback } = opened()
    const outcomes = [leave(), leave()]
    unsuback()
    expect(outcomes.map((each) => each.value)).toEqual([true, true])
    expect([leave().value, leave(true).error?.code]).toEqual([true, 'CLOSED'])
  })

  test('before it was confirmed rejects its subscribe call', () => {
    const { leave, pair, status, suback, unsuback } = opened(false)
    const left = leave()
    expect(pair.take(), 'the broker may not know it yet').toEqual([])
    suback()
    unsuback()
    expect([status.error?.code, left.value]).toEqual(['CLOSED', true])
  })

  test('succeeds if the broker does not know it', () => {
    const { leave, pair } = opened()
    const left = leave()
    pair.refuse(pair.takeOnly(PacketType.UNSUBSCRIBE), 'NO_SUCH_SUBSCRIPTION')
    expect(left.value).toBe(true)
  })

  test('without a connection is done at once, unless the broker must forget the subscription', () => {
    const plain = opened()
    plain.session.handleClosed()
    expect(plain.leave().value).toBe(true)
    const forgotten = opened()
    forgotten.session.handleClosed()
    const left = forgotten.leave(true)
    expect(left.isSettled).toBe(false)
    forgotten.pair.connect()
    expect(forgotten.types()).toEqual([PacketType.SUBSCRIBE])
    forgotten.suback()
    expect(forgotten.types()).toEqual([PacketType.UNSUBSCRIBE])
    forgotten.session.handleTick(11_000)
    expect(left.error?.code).toBe('TIMEOUT')
  })
})

describe('opening a subscription', () => {
  test('fails after its deadline, and removes the subscription if the broker has it', () => {
    const { session, status, suback, types } = opened(false)
    session.handleTick(10_999)
    expect(status.isSettled).toBe(false)
    // The client sends a ping while it waits.
    expect(types()).toEqual([PacketType.PINGREQ])
    session.handleTick(11_000)
    expect([status.error?.code, types()]).toEqual(['TIMEOUT', [PacketType.UNSUBSCRIBE]])
    suback()
    expect(types()).toEqual([PacketType.UNSUBSCRIBE])
  })

  test('fails with the reason if it is refused', () => {
    const { pair, status, asked, state } = opened(false)
    pair.refuse(asked, 'LIMIT_EXCEEDED')
    expect([status.error?.code, state.end?.code]).toEqual(['LIMIT_EXCEEDED', 'LIMIT_EXCEEDED'])
  })

  test('is repeated on the next connection if the broker was stopping', () => {
    const { pair, status, asked, types } = opened(false)
    pair.refuse(asked, 'SHUTTING_DOWN')
    pair.reconnect()
    expect([status.isSettled, types()]).toEqual([false, [PacketType.SUBSCRIBE]])
  })

  test('again after a reconnect ends the iteration with the reason if it is refused', () => {
    const { pair, state } = opened()
    pair.reconnect()
    pair.refuse(pair.takeOnly(PacketType.SUBSCRIBE), 'OFFSET_OUT_OF_RANGE')
    expect(state.end?.code).toBe('OFFSET_OUT_OF_RANGE')
  })
})

test('on another connection acknowledgements, credit and closing wait until the subscription is confirmed there', () => {
  const { session, state, deliver, suback, types, pair, leave } = opened()
  const flush = () => session.flush(1000)
  deliver()
  state.ack(0 as Offset)
  flush()
  expect(types()).toEqual([PacketType.ACK])
  pair.reconnect()
  state.ack(1 as Offset)
  deliver()
  flush()
  expect(types(), 'the broker may carry out SUBSCRIBE later').toEqual([PacketType.SUBSCRIBE])
  leave(true)
  expect(types()).toEqual([])
  suback()
  expect(types()).toEqual([PacketType.ACK])
})

test('credit for messages that were consumed before the subscription is confirmed again is sent afterwards', () => {
  const { session, state, pair, suback, types } = opened()
  pair.deliver(batchAt(0, 't/a', ...'abcdef'))
  pair.reconnect()
  expect(drain(state)).toHaveLength(6)
  session.flush(1000)
  expect(types()).toEqual([PacketType.SUBSCRIBE])
  suback()
  expect(types()).toEqual([PacketType.CREDIT])
})

describe('acknowledgements that may be delayed', () => {
  const gathering = () => opened(true, { gathersAcks: true })

  test('wait for their time, and are then sent together', () => {
    const { session, state, deliver, pair, types } = gathering()
    deliver()
    state.ack(0 as Offset)
    expect(session.flush(1000, false)).toBe(true)
    state.ack(1 as Offset)
    expect([session.flush(1000, false), types()]).toEqual([true, []])
    expect(session.flush(1005, true)).toBe(false)
    expect(pair.take()).toMatchObject([{ type: PacketType.ACK, ranges: [0, 2] }])
    expect(session.flush(1010, false), 'nothing more waits').toBe(false)
  })

  test('delay neither credit nor another subscription', () => {
    const { session, state, types, pair } = gathering()
    pair.deliver(batchAt(0, 't/a', ...'abcdef'))
    const other = session.subscribe(DURABLE, DEAF, new Outcome<SubscriptionState>(), 1000)
    pair.suback(pair.takeOnly(PacketType.SUBSCRIBE))
    pair.deliver(batchAt(0, 't/a', 'x'), other.id)
    expect(drain(state)).toHaveLength(6)
    drain(other)
    state.ack(0 as Offset)
    other.ack(0 as Offset)
    expect(session.flush(1000, false)).toBe(true)
    expect(types().sort()).toEqual([PacketType.ACK, PacketType.CREDIT].sort())
  })

  test('are sent at once when the subscription is closed, and when it is confirmed on another connection', () => {
    const left = gathering()
    left.deliver()
    left.state.ack(0 as Offset)
    left.session.flush(1000, false)
    left.leave()
    expect(left.types()).toEqual([PacketType.ACK])

    const lost = gathering()
    lost.deliver()
    lost.state.ack(0 as Offset)
    lost.session.flush(1000, false)
    lost.pair.reconnect()
    lost.types()
    lost.suback()
    expect(lost.types()).toEqual([PacketType.ACK])
  })

  test('wait for the answer to earlier ones, and then for their time again', () => {
    const { session, state, deliver, pair, types } = gathering()
    deliver()
    state.ack(0 as Offset)
    session.flush(1000, true)
    const first = pair.takeOnly(PacketType.ACK)
    state.ack(1 as Offset)
    expect([session.flush(1000, true), types()]).toEqual([false, []])
    pair.receive({ type: PacketType.ACKED, requestId: first.requestId })
    expect([session.flush(1001, false), types()]).toEqual([true, []])
    session.flush(1006, true)
    expect(types()).toEqual([PacketType.ACK])
  })
})

describe('a subscription for which the broker would close the connection', () => {
  const many = { filters: Array.from({ length: 65 }, (_, i) => `t/${i}`) }

  test('fails without being sent if it has too many filters', () => {
    const outcome = (filtersMax?: number) => {
      const pair = connectedPair({ filtersMax })
      const status = new Outcome<SubscriptionState>()
      pair.session.subscribe({ ...DURABLE, ...many }, DEAF, status, 1000)
      return [pair.take().length, status.error?.code]
    }
    expect(outcome()).toEqual([0, 'LIMIT_EXCEEDED'])
    expect(outcome(1000)).toEqual([1, undefined])
  })

  test('ends if another broker accepts fewer filters', () => {
    const pair = connectedPair({ filtersMax: 1000 })
    const state = pair.session.subscribe({ ...DURABLE, ...many }, DEAF, new Outcome<SubscriptionState>(), 1000)
    pair.take()
    pair.reconnect()
    expect([pair.take().length, state.end?.code]).toEqual([0, 'LIMIT_EXCEEDED'])
  })

  test('is not sent again: the first one without an answer fails, and the later ones are opened', () => {
    const pair = connectedPair()
    const [first, second] = [new Outcome<SubscriptionState>(), new Outcome<SubscriptionState>()]
    for (const outcome of [first, second]) pair.session.subscribe({ ...DURABLE, name: null }, DEAF, outcome, 1000)
    pair.session.handlePacket({ type: PacketType.DISCONNECT, code: 'MALFORMED_FRAME', message: 'no' }, 1000)
    pair.session.handleClosed()
    expect([first.error?.code, second.error?.code]).toEqual(['MALFORMED_FRAME', undefined])
    pair.take()
    pair.connect()
    expect(pair.take().map((packet) => packet.type)).toEqual([PacketType.SUBSCRIBE])
  })
})
