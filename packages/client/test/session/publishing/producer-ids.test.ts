import { DEDUPE_MS_MAX, GomqError, PacketType, producerIdOf, recordCountOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { BUFFER_SHARE } from '../../../src/session/limits.js'
import type { PublishAck } from '../../../src/session/publishing/publish-batch.js'
import { message, Outcome } from '../../harness/messages.js'
import { connectedPair } from '../../harness/session-pair.js'

const NEW = { features: ['dedupe', 'batch-ids', 'calls'] }
const OLD = { features: ['dedupe'] }
const STORED = { epoch: 1, durability: 'synced' }

function connected(broker: typeof NEW) {
  const pair = connectedPair(broker)
  /** Without an id, the message is a plain one. */
  const publish = (dedupeId?: string, isReplacing = false, text = 'x') => {
    const outcome = new Outcome<PublishAck>()
    const dedupe = dedupeId === undefined ? undefined : { dedupeId, dedupeMs: 60_000, isReplacing }
    pair.session.publish({ ...message('t', text), dedupe }, outcome, pair.nowMs)
    return outcome
  }
  const flush = () => void pair.session.flush(pair.nowMs)
  return { pair, publish, flush }
}

test('messages with ids share a batch, and each gets its own outcome', () => {
  const { pair, publish, flush } = connected(NEW)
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

test('a transaction without acknowledgements is sent again only to a broker that remembers its answer', () => {
  for (const broker of [NEW, OLD]) {
    const pair = connectedPair({ features: ['groups', ...NEW.features] })
    const outcome = new Outcome<unknown>()
    pair.session.transact([], [], outcome, pair.nowMs)
    const { call } = pair.takeOnly(PacketType.TRANSACT)
    pair.reconnect({ features: ['groups', ...broker.features] })
    pair.session.flush(pair.nowMs)
    expect(pair.take()).toMatchObject(broker === NEW ? [{ call: { ...call, heldMs: 1 } }] : [])
    expect(outcome.error?.code).toBe(broker === NEW ? undefined : 'OUTCOME_UNKNOWN')
  }
})

test('a transaction takes its options by name, or one by one as released', () => {
  const pair = connectedPair({ features: ['groups', 'jobs', ...NEW.features] })
  const options = { ids: [null], jobs: [null, null], fence: 7 }
  pair.session.transact([], [], new Outcome<unknown>(), pair.nowMs, options)
  pair.session.transact([], [], new Outcome<unknown>(), pair.nowMs, options.ids, options.jobs, undefined, 7)
  pair.session.transact([], [], new Outcome<unknown>(), pair.nowMs, undefined, undefined, undefined, 8)
  expect(pair.take()).toMatchObject([options, options, { fence: 8 }])
})

describe.each([
  ['this version', NEW],
  ['0.3.0', OLD],
])('with a broker of %s', (_, broker) => {
  test('messages with ids use buffer space until they are answered', () => {
    const { pair, publish, flush } = connected(broker)
    const { producer } = pair.session
    for (let i = 0; i < 200; i++) publish(`${i}`, false, 'x'.repeat(1000))
    flush()
    expect(producer.hasBufferSpace(BUFFER_SHARE)).toBe(false)
    const type = broker === NEW ? PacketType.PUBACK : PacketType.PUBIDACK
    for (const { requestId } of pair.take() as { requestId: number }[])
      pair.receive({ type, requestId, baseOffset: 1, offset: 1, ...STORED })
    expect([producer.bufferedBytes, pair.session.isIdle]).toEqual([0, true])
  })

  test.each([false, true])('a message with an id fails if no broker answers (client closed: %s)', (isClosed) => {
    const { pair, publish, flush } = connected(broker)
    const outcomes = [publish('a'), publish(), publish('b')]
    flush()
    pair.session.handleClosed()
    if (isClosed) pair.session.end(new GomqError('CLOSED', 'closed'), null)
    else pair.session.handleTick(pair.nowMs + 3_600_000)
    expect(outcomes.map(({ error }) => error?.code)).toEqual(Array(3).fill(isClosed ? 'CLOSED' : 'TIMEOUT'))
  })
})

test('a broker of 0.3.0 gets each message by itself, when the batches before it are stored', () => {
  const { pair, publish, flush } = connected(OLD)
  for (const id of [undefined, 'a', 'b', undefined]) publish(id)
  flush()
  const { requestId } = pair.takeOnly(PacketType.PUBLISH)
  pair.receive({ type: PacketType.PUBACK, requestId, baseOffset: 1, ...STORED })
  flush()
  expect(pair.sent).toMatchObject([{ dedupeId: 'a' }, { dedupeId: 'b' }, { type: PacketType.PUBLISH }])
  const batches = pair.takeAll(PacketType.PUBID).map(({ batch }) => [recordCountOf(batch), producerIdOf(batch)])
  expect(batches).toEqual([
    [1, 0],
    [1, 0],
  ])
})

test('if a broker of 0.3.0 takes over, it gets unanswered messages with the call ids that the log has, in order', () => {
  const { pair, publish, flush } = connected(NEW)
  for (const id of ['a', 'b', undefined]) publish(id)
  flush()
  const { callId } = pair.takeAll(PacketType.PUBIDS)[0]!.ids
  pair.reconnect(OLD)
  pair.refuse(pair.takeOnly(PacketType.PUBLISH), 'OUT_OF_SEQUENCE')
  flush()
  expect(pair.take()).toMatchObject([{ callId }, { callId: callId + 1 }, { type: PacketType.PUBLISH }])
})

test('of several messages that replace each other, a broker of 0.3.0 gets only the last again', () => {
  const { pair, publish, flush } = connected(OLD)
  publish('x', true)
  publish('x', true)
  flush()
  const [, last] = pair.takeAll(PacketType.PUBID)
  pair.reconnect(OLD)
  expect(pair.takeAll(PacketType.PUBID).map(({ callId }) => callId)).toEqual([last!.callId])
})

test('a debounce that a broker of 0.3.0 would deliver early is refused', () => {
  const { pair, flush } = connected(OLD)
  const outcome = new Outcome<PublishAck>()
  const dedupe = { dedupeId: 'x', dedupeMs: DEDUPE_MS_MAX, isReplacing: true }
  pair.session.publish({ ...message('$delayed/t', 'x'), dedupe, delay: 2 * DEDUPE_MS_MAX }, outcome, pair.nowMs)
  flush()
  expect([outcome.error?.code, pair.take(), pair.session.producer.bufferedBytes]).toEqual([
    'UNSUPPORTED_FEATURE',
    [],
    0,
  ])
})
