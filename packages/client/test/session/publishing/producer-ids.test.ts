import { GomqError, PacketType, producerIdOf, recordCountOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { BUFFER_SHARE } from '../../../src/session/limits.js'
import type { PublishAck } from '../../../src/session/publishing/publish-batch.js'
import { message, Outcome } from '../../harness/messages.js'
import { connectedPair } from '../../harness/session-pair.js'

const STORED = { epoch: 1, durability: 'synced' }

function connected() {
  const pair = connectedPair()
  /** Without an id, the message is a plain one. */
  const publish = (dedupeId?: string, isReplacing = false, text = 'x') => {
    const outcome = new Outcome<PublishAck>()
    const dedupe = dedupeId === undefined ? undefined : { dedupeId, dedupeMs: 60_000, isReplacing }
    pair.session.publish({ ...message('t', text), dedupe }, outcome, pair.nowMs)
    return outcome
  }
  const flush = () => void pair.session.flush(pair.nowMs)
  /** The broker refuses the batches with ids at a limit, so the client sends their messages one by one. */
  const split = () => {
    for (const packet of pair.takeAll(PacketType.PUBIDS)) pair.refuse(packet, 'LIMIT_EXCEEDED')
    flush()
  }
  return { pair, publish, flush, split }
}

test('messages with ids share a batch, and each gets its own outcome', () => {
  const { pair, publish, flush } = connected()
  const outcomes = ['a', 'b', 'c', 'd', 'e'].map((id) => publish(id))
  flush()
  const { requestId, ids } = pair.takeOnly(PacketType.PUBIDS)
  expect(ids.ids).toEqual(['a', 'b', 'c', 'd', 'e'])
  pair.receive({ type: PacketType.PUBACK, requestId, baseOffset: 50, ...STORED, duplicates: [1, 2, 7, 4, 1, 50] })
  expect(outcomes.map(({ value }) => `${value?.offset} ${value?.isDuplicate}`)).toEqual([
    '50 false',
    '7 true',
    '8 true',
    '51 false',
    '50 true',
  ])
})

test('a transaction without acknowledgements is sent again as the same call', () => {
  const pair = connectedPair()
  const outcome = new Outcome<unknown>()
  pair.session.transact([], [], outcome, pair.nowMs)
  const { call } = pair.takeOnly(PacketType.TRANSACT)
  pair.reconnect()
  pair.session.flush(pair.nowMs)
  expect([pair.take(), outcome.error]).toMatchObject([[{ call: { ...call, heldMs: 1 } }], undefined])
})

describe.each([
  ['in a batch', false],
  ['one by one', true],
])('sent %s', (_, isSplit) => {
  test('messages with ids use buffer space until they are answered', () => {
    const { pair, publish, flush, split } = connected()
    const { producer } = pair.session
    for (let i = 0; i < 200; i++) publish(`${i}`, false, 'x'.repeat(1000))
    flush()
    if (isSplit) split()
    expect(producer.hasBufferSpace(BUFFER_SHARE)).toBe(false)
    const type = isSplit ? PacketType.PUBIDACK : PacketType.PUBACK
    for (const { requestId } of pair.take() as { requestId: number }[])
      pair.receive({ type, requestId, baseOffset: 1, offset: 1, ...STORED })
    expect([producer.bufferedBytes, pair.session.isIdle]).toEqual([0, true])
  })

  test.each([false, true])('a message with an id fails if no broker answers (client closed: %s)', (isClosed) => {
    const { pair, publish, flush, split } = connected()
    const outcomes = [publish('a'), publish('b')]
    flush()
    if (isSplit) split()
    outcomes.push(publish())
    flush()
    pair.session.handleClosed()
    if (isClosed) pair.session.end(new GomqError('CLOSED', 'closed'), null)
    else pair.session.handleTick(pair.nowMs + 3_600_000)
    expect(outcomes.map(({ error }) => error?.code)).toEqual(Array(3).fill(isClosed ? 'CLOSED' : 'TIMEOUT'))
  })
})

test('after a refusal at a limit each message is sent by itself, with the call id that it had in its batch', () => {
  const { pair, publish, flush } = connected()
  for (const id of ['a', 'b']) publish(id)
  flush()
  const refused = pair.takeOnly(PacketType.PUBIDS)
  pair.refuse(refused, 'LIMIT_EXCEEDED')
  flush()
  const { callId } = refused.ids
  expect(pair.sent).toMatchObject([
    { dedupeId: 'a', callId },
    { dedupeId: 'b', callId: callId + 1 },
  ])
  const batches = pair.takeAll(PacketType.PUBID).map(({ batch }) => [recordCountOf(batch), producerIdOf(batch)])
  expect(batches).toEqual([
    [1, 0],
    [1, 0],
  ])
})

test('of several single messages that replace each other, only the last is sent again', () => {
  const { pair, publish, flush, split } = connected()
  publish('x', true)
  publish('x', true)
  flush()
  split()
  const [, last] = pair.takeAll(PacketType.PUBID)
  pair.reconnect()
  expect(pair.takeAll(PacketType.PUBID).map(({ callId }) => callId)).toEqual([last!.callId])
})
