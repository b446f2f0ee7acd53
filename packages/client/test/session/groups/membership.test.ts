import { OUTCOMES } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { Membership } from '../../../src/session/groups/membership.js'
import { dispatch, joinedMembership } from '../../harness/group-member.js'

test("messages larger than a member's byte limit are delivered one after the other", () => {
  const membership = joinedMembership({ handleReadable() {} })
  membership.handleReaders(1)

  // The credit as the broker counts it.
  const credit = { messages: 0, bytes: 0 }
  for (let dispatchId = 1; dispatchId <= 5; dispatchId++) {
    const granted = membership.takeCredit()
    credit.messages += granted?.messages ?? 0
    credit.bytes += granted?.bytes ?? 0
    expect(credit.messages, `messages before dispatch ${dispatchId}`).toBeGreaterThan(0)
    expect(credit.bytes, `bytes before dispatch ${dispatchId}`).toBeGreaterThan(0)
    const records = dispatch(membership, dispatchId, ['x'.repeat(5000)])
    credit.messages -= 1
    credit.bytes -= records.bytes

    const message = membership.advance(0)
    membership.settle(message!, OUTCOMES.done)
  }
})

test('the worker of a queue sends its settings with every join, and insists on them only in the first', () => {
  const settings = { maxAttempts: 1 }
  const request = { group: '$queues/q', settings, from: { kind: 'new' }, heldMax: 10, bytesMax: 1000 } as const
  const membership = new Membership({ id: 1, memberId: 9 }, request, { handleReadable() {} }, () => {})
  const sent = [true, false].map((isNew) => membership.joinPacket(1, isNew))
  expect(sent.map((packet) => [packet.settings, packet.ownSettings])).toEqual([
    [settings, undefined],
    [{}, settings],
  ])
})
