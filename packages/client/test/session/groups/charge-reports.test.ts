import { COST_MAX, OUTCOMES, PacketType, type TransactedPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { Membership } from '../../../src/session/groups/membership.js'
import { dispatchOf, SETTINGS } from '../../harness/group-member.js'
import { Outcome } from '../../harness/messages.js'
import { batchAt } from '../../harness/scripted-broker.js'
import { connectedPair } from '../../harness/session-pair.js'

/** A member that works on three messages. */
function working() {
  const pair = connectedPair()
  const request = { group: 'g', settings: {}, from: { kind: 'new' }, heldMax: 10, bytesMax: 1_000_000 } as const
  const member = pair.session.join(request, { handleReadable() {} }, new Outcome<Membership>(), 1000)
  const answerJoin = () => {
    const { requestId } = pair.takeOnly(PacketType.JOIN)
    pair.receive({ type: PacketType.JOINED, requestId, subscriptionId: member.id, settings: SETTINGS })
  }
  answerJoin()
  pair.receive(dispatchOf(member, 1, 1, batchAt(0, 't', 'a', 'b', 'c')))
  const [a, b, c] = [member.advance(1000)!, member.advance(1000)!, member.advance(1000)!]
  const sent = () => {
    pair.session.flush(1000)
    return pair.take().flatMap((packet) => {
      if (packet.type === PacketType.PROGRESS) return `${packet.offset} costs ${packet.charge!.total}`
      return packet.type === PacketType.SETTLE ? 'outcome' : packet.type === PacketType.TRANSACT ? 'transaction' : []
    })
  }
  const rejoin = () => {
    pair.reconnect()
    answerJoin()
  }
  return { pair, member, a, b, c, sent, rejoin }
}

test('the charges of one turn are sent as one total, which has a limit', () => {
  const { member, a, b, sent } = working()
  for (const cost of [1, 2.5]) member.charge(a, cost)
  for (const cost of [1e308, 1e308]) member.charge(b, cost)
  expect([sent(), sent()]).toEqual([['0 costs 3.5', `1 costs ${COST_MAX}`], []])
  member.charge(a, 1)
  expect(sent()).toEqual(['0 costs 4.5'])
})

test('a charge counts until the outcome is sent, and goes before it', () => {
  const { member, a, b, sent, rejoin } = working()
  member.settle(b, OUTCOMES.done)
  sent()
  member.settle(a, { kind: 'retry', delayMs: null, reason: null })
  expect([member.charge(a, 5), member.charge(b, 5), sent()]).toEqual([true, false, ['0 costs 5', 'outcome']])
  expect([member.charge(a, 5), sent()]).toEqual([false, []])
  rejoin()
  expect(sent()).toEqual(['0 costs 5', 'outcome', 'outcome'])
})

test('a new connection gets each total before the outcomes and transactions that have no answer', () => {
  const { pair, member, a, b, c, sent, rejoin } = working()
  for (const message of [a, b, c]) member.charge(message, 7)
  member.settle(a, OUTCOMES.done)
  pair.session.transact([], [member.transacted(b)], new Outcome<TransactedPacket>(), 1000)
  expect(sent().slice(0, 3)).toEqual(['0 costs 7', '1 costs 7', '2 costs 7'])
  rejoin()
  const again = sent()
  expect([again.slice(0, 3).sort(), again.slice(3)]).toEqual([
    ['0 costs 7', '1 costs 7', '2 costs 7'],
    ['outcome', 'transaction'],
  ])
})
