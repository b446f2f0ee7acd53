import { DeliveredRecords, PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import type { Membership } from '../../../src/session/groups/membership.js'
import { GROUP_WAIT_MS_MAX } from '../../../src/session/limits.js'
import { handoutOf, joinedMembership, SETTINGS } from '../../harness/group-member.js'
import { batchAt } from '../../harness/scripted-broker.js'

function tell(membership: Membership, mayFetchAhead: boolean): void {
  const settings = { ...SETTINGS, tenants: { by: { topicLevel: 1 }, inWorkMax: 0 } }
  membership.handleJoined({ type: PacketType.JOINED, requestId: 0, subscriptionId: 1, settings, mayFetchAhead }, false)
}

function handOut(membership: Membership, offset: number, tenant: string, nowMs = 0): void {
  const packet = handoutOf(membership, offset + 1, 1, batchAt(offset, tenant, 'a'))
  membership.handleHandout(packet, DeliveredRecords.ofBatch(packet.payload, crc32), nowMs)
}

/** A worker with two loops that has asked for messages, and got one of each of these tenants. */
function workerWith(mayFetchAhead: boolean, ...tenants: string[]): Membership {
  const membership = joinedMembership({ handleReadable() {} }, 'worker')
  tell(membership, mayFetchAhead)
  membership.handleReaders(2)
  membership.takeCredit()
  for (const [offset, tenant] of tenants.entries()) handOut(membership, offset, tenant)
  return membership
}

const returned = (membership: Membership) =>
  membership.takeSettlements().flatMap(({ outcome, messages }) => (outcome === 'returned' ? messages : []))

test('messages that were fetched ahead start in their order while that is fair', () => {
  const membership = workerWith(true, 'acme', 'globex', 'acme', 'acme')
  expect([0, 1, 2, 3].map(() => membership.advance(0)?.tenant)).toEqual(['acme', 'globex', 'acme', 'acme'])
  expect(membership.takeRecall()).toBe(false)
})

test('a tenant gets no second place while one without any waits: the messages go back to the broker', () => {
  const membership = workerWith(true, 'slow', 'slow', 'quick')
  expect([0, 1].map(() => membership.advance(0)?.tenant)).toEqual(['slow', undefined])
  expect(returned(membership)).toEqual([2, 1, 2, 3, 2, 3])
  expect(membership.takeRecall()).toBe(true)
})

test.each([
  [999, 2],
  [1000, 9],
])('%i ms after it would have been unfair, a quick worker with two free loops asks for %i messages', (nowMs, count) => {
  const membership = workerWith(true, 'slow', 'slow', 'quick')
  const first = membership.advance(0)!
  membership.advance(0)
  membership.handleRecalled()
  membership.handleTick(nowMs - 7)
  membership.settle(first, 'done')
  membership.handleTick(nowMs)
  expect(membership.takeCredit()?.messages).toBe(count)
})

test('a tenant whose messages were given back no longer holds up another', () => {
  const membership = workerWith(true, 'globex')
  membership.handleTick(GROUP_WAIT_MS_MAX)
  membership.handleRecalled()
  membership.takeCredit()
  for (const offset of [1, 2]) handOut(membership, offset, 'acme', GROUP_WAIT_MS_MAX)
  expect([0, 1].map(() => membership.advance(GROUP_WAIT_MS_MAX)?.tenant)).toEqual(['acme', 'acme'])
})

test('a message that has ended no longer counts against its tenant', () => {
  const membership = workerWith(true, 'acme', 'acme', 'globex')
  membership.settle(membership.advance(0)!, 'done')
  expect(membership.advance(0)?.tenant).toBe('acme')
})

test('the order of the broker stands if nothing was fetched ahead', () => {
  const membership = workerWith(false, 'acme', 'acme', 'globex')
  expect([0, 1].map(() => membership.advance(0)?.tenant)).toEqual(['acme', 'acme'])
})

test('a limit or a pause sends back what was fetched ahead, and takes back the credit', () => {
  const membership = workerWith(true, 'acme')
  tell(membership, false)
  expect([membership.advance(0), returned(membership), membership.takeRecall()]).toEqual([undefined, [1, 0, 1], true])
})

test.each<[string, (membership: Membership) => void]>([
  ['as unfair', (membership) => void [membership.advance(0), membership.advance(0)]],
  ['after a wait', (membership) => membership.handleTick(GROUP_WAIT_MS_MAX)],
])('a message that was on its way does not start before those that were given back %s', (_, giveBack) => {
  const membership = workerWith(true)
  membership.handleReaders(8)
  membership.takeCredit()
  for (const [offset, tenant] of ['slow', 'slow', 'quick'].entries()) handOut(membership, offset, tenant)
  giveBack(membership)
  expect([returned(membership).slice(-3), membership.takeRecall()]).toEqual([[3, 2, 3], true])
  handOut(membership, 3, 'quick')
  expect([membership.advance(0)?.offset, returned(membership)]).toEqual([undefined, [4, 3, 4]])
  membership.handleRecalled()
  membership.takeCredit()
  handOut(membership, 2, 'quick')
  expect(membership.advance(0)?.offset).toBe(2)
})

test('a message that has waited for 100 ms goes back, because another tenant may have its turn by now', () => {
  const membership = workerWith(true, 'acme', 'acme', 'acme')
  expect([60, 99, 100].map((nowMs) => membership.advance(nowMs)?.tenant)).toEqual(['acme', 'acme', undefined])
  expect(returned(membership)).toEqual([3, 2, 3])
})
