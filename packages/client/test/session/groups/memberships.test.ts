import {
  decodePacket,
  encodeFrame,
  GomqError,
  OUTCOMES,
  PacketType,
  TRANSACTION_BATCHES_MAX,
  type TransactedPacket,
} from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { HeldMessage, Membership } from '../../../src/session/groups/membership.js'
import { dispatchOf, SETTINGS } from '../../harness/group-member.js'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { connectedPair, type SessionPair } from '../../harness/session-pair.js'

const NAMED = { filters: ['t'], maxAttempts: 3 }

/** A member of a group that has `count` messages. */
function working(count: number): { pair: SessionPair; held: HeldMessage[] } {
  const pair = connectedPair()
  const request = { group: 'g', settings: NAMED, from: { kind: 'new' }, heldMax: 10_000, bytesMax: 1_000_000 } as const
  const membership = pair.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), 1000)
  const { requestId } = pair.takeOnly(PacketType.JOIN)
  pair.receive({ type: PacketType.JOINED, requestId, subscriptionId: membership.id, settings: SETTINGS })
  pair.receive(dispatchOf(membership, 1, 1, batchAt(0, 't', ...Array<string>(count).fill('x'))))
  const held = Array.from({ length: count }, () => membership.advance(1000)!)
  pair.take()
  return { pair, held }
}

const transacted = (held: HeldMessage) => held.dispatch.membership.transacted(held)

test('a transaction can acknowledge all messages that a consumer may have, in a packet that the broker accepts', () => {
  const { pair, held } = working(10_000)
  const done = held.filter((_, i) => i % 2 === 0)
  pair.session.transact([], done.map(transacted), new Outcome<TransactedPacket>(), 1000)
  const packet = decodePacket(encodeFrame(pair.take()[0]!).subarray(4))
  if (packet.type !== PacketType.TRANSACT) expect.fail('no transaction was sent')
  const offsets = packet.acks.flatMap(({ messages }) => messages.filter((_, i) => i % 3 === 1))
  expect(offsets).toEqual(done.map(({ offset }) => offset))
})

test('a transaction with too many batches is refused, and its messages stay with the member', () => {
  const { pair, held } = working(1)
  const batches = Array<Uint8Array>(TRANSACTION_BATCHES_MAX + 1).fill(batchAt(0, 'a', 'x'))
  const outcome = new Outcome<TransactedPacket>()
  pair.session.transact(batches, held.map(transacted), outcome, 1000)
  expect(outcome.error?.code).toBe('LIMIT_EXCEEDED')
  expect([pair.take(), held[0]!.isSettled]).toEqual([[], false])
})

test('a transaction with a message of another client is refused, and both clients keep their messages', () => {
  const { pair, held } = working(1)
  const other = working(1)
  for (const isConnected of [true, false]) {
    if (!isConnected) pair.session.handleClosed()
    const outcome = new Outcome<TransactedPacket>()
    pair.session.transact([], other.held.map(transacted), outcome, 1000)
    expect(outcome.error?.code).toBe('INVALID_ARGUMENT')
    expect([pair.take(), held[0]!.isSettled, other.held[0]!.isSettled]).toEqual([[], false, false])
  }
})

test('a member that reconnects accepts the current settings of the group, and creates the group again if it was removed', () => {
  const { pair } = working(1)
  pair.reconnect()
  const join = pair.takeOnly(PacketType.JOIN)
  expect(join.settings).toEqual({})
  pair.refuse(join, 'NO_SUCH_GROUP')
  expect(pair.take()).toMatchObject([{ type: PacketType.JOIN, settings: NAMED }])
})

test('a member that closes with running work tells the broker', () => {
  const { pair, held } = working(1)
  const { membership } = held[0]!.dispatch
  const closing = expect.objectContaining({ type: PacketType.CREDIT, isClosing: true })
  membership.leave()
  pair.session.flush(1000)
  expect(pair.take()).toContainEqual(closing)
})

test('an outcome without an answer fails when the client is closed', () => {
  const { pair, held } = working(1)
  const codes: unknown[] = []
  const [{ dispatch, offset }] = held as [HeldMessage]
  dispatch.membership.settle(held[0]!, OUTCOMES.done)!.onFinished((answer) => codes.push(answer(offset)?.code))
  pair.session.flush(1000, true)
  pair.takeOnly(PacketType.SETTLE)
  pair.session.end(new GomqError('CLOSED', 'closed'), null)
  expect(codes).toEqual(['CLOSED'])
})

test('a member names the last dispatch that has arrived, until a join is answered', () => {
  const { pair } = working(1)
  const named = [false, true, false].map((isAnswered) => {
    pair.reconnect()
    const { requestId, subscriptionId, lastDispatchId } = pair.takeOnly(PacketType.JOIN)
    if (isAnswered) pair.receive({ type: PacketType.JOINED, requestId, subscriptionId, settings: SETTINGS })
    return lastDispatchId
  })
  expect(named).toEqual([1, 1, 0])
})

test('a worker names more slots before it uses them, and releases what it has fetched ahead', () => {
  const pair = connectedPair()
  let slots = 1
  const request = {
    group: 'g',
    settings: NAMED,
    from: { kind: 'new' },
    heldMax: 10,
    bytesMax: 1000,
    slots: () => slots,
  } as const
  const membership = pair.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), 1000)
  const { requestId, keepsSlots } = pair.takeOnly(PacketType.JOIN)
  pair.receive({ type: PacketType.JOINED, requestId, subscriptionId: membership.id, settings: SETTINGS })
  pair.receive(dispatchOf(membership, 1, 1, batchAt(0, 't', 'a', 'b')))
  expect([keepsSlots, membership.advance(1000)?.offset]).toEqual([true, 0])
  pair.take()
  slots = 2
  expect(membership.advance(1000)).toBeUndefined()
  pair.session.flush(1000)
  expect(pair.take()).toMatchObject([
    { slots: 2 },
    { resetId: expect.any(Number) },
    { outcome: 'returned', messages: [1, 1, 2] },
    { type: PacketType.BEGIN },
  ])
})

test('the members of a client share the starts that are reported with a write of their own', () => {
  const pair = connectedPair()
  const writes = ['g', 'h'].map((group) => {
    const request = { group, settings: NAMED, from: { kind: 'new' }, heldMax: 1000, bytesMax: 1_000_000 } as const
    const membership = pair.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), 1000)
    const { requestId } = pair.takeOnly(PacketType.JOIN)
    pair.receive({ type: PacketType.JOINED, requestId, subscriptionId: membership.id, settings: SETTINGS })
    membership.handleAnswer(1000)
    pair.receive(dispatchOf(membership, 1, 1, batchAt(0, 't', ...Array<string>(100).fill('x'))))
    const answers = Array.from({ length: 100 }, () => membership.begin(membership.take(1000)!))
    pair.take()
    return answers.filter((answer) => answer === 'after a flush').length
  })
  expect(writes).toEqual([100, 1])
})
