import { DeliveredRecords, OUTCOMES, PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import type { HeldMessage, Membership } from '../../../src/session/groups/membership.js'
import { GROUP_WAIT_MS_MAX } from '../../../src/session/limits.js'
import { dispatchOf, joinedMembership, SETTINGS } from '../../harness/group-member.js'
import { batchAt } from '../../harness/scripted-broker.js'

function emit(membership: Membership, mayFetchAhead: boolean): void {
  const settings = { ...SETTINGS, tenants: { by: { topicLevel: 1 }, inWorkMax: 0 } }
  membership.handleJoined({ type: PacketType.JOINED, requestId: 0, subscriptionId: 1, settings, mayFetchAhead }, false)
}

function dispatch(membership: Membership, offset: number, tenant: string, nowMs = 0): void {
  const packet = dispatchOf(membership, offset + 1, 1, batchAt(offset, tenant, 'a'))
  membership.handleDispatch(packet, DeliveredRecords.ofBatch(packet.payload, crc32), nowMs)
}

/** A worker with two loops that has asked for messages, and got one of each of these tenants. */
function workerWith(mayFetchAhead: boolean, ...tenants: string[]): Membership {
  const membership = joinedMembership({ handleReadable() {} }, 'worker')
  emit(membership, mayFetchAhead)
  membership.handleReaders(2)
  membership.takeCredit()
  for (const [offset, tenant] of tenants.entries()) dispatch(membership, offset, tenant)
  return membership
}

const returned = (membership: Membership) =>
  membership.takeSettlements().flatMap(({ outcome, messages }) => (outcome.kind === 'unstarted' ? messages : []))

test('messages that were fetched ahead start in their order while that is fair', () => {
  const membership = workerWith(true, 'acme', 'globex', 'acme', 'acme')
  expect([0, 1, 2, 3].map(() => membership.advance(0)?.tenant)).toEqual(['acme', 'globex', 'acme', 'acme'])
  expect(membership.takeRecall()).toBe(false)
})

/** Starts the first message of `slow`, and starts and ends that of `quick`. @returns the first */
function overtake(membership: Membership): HeldMessage {
  const [slow, quick] = [membership.advance(0)!, membership.advance(0)!]
  expect([slow.tenant, quick.tenant]).toEqual(['slow', 'quick'])
  membership.settle(quick, OUTCOMES.done)
  return slow
}

test('a tenant with fewer running messages goes first, and each tenant keeps its order', () => {
  const membership = workerWith(true, 'a', 'a', 'a', 'b', 'b', 'c')
  expect([0, 1, 2, 3, 4, 5].map(() => membership.advance(0)?.offset)).toEqual([0, 3, 5, 1, 4, 2])
})

test('no message passes one of another priority', () => {
  const membership = workerWith(true, '$queues/q/$5/a', '$queues/q/$5/a', '$queues/q/$0/b')
  expect([0, 1, 2].map(() => membership.advance(0)?.tenant)).toEqual(['a', 'a', 'b'])
})

test('a slow tenant does not get the place of a quick one that has no more messages here: the broker chooses', () => {
  const membership = workerWith(true, 'slow', 'slow', 'quick')
  overtake(membership)
  expect([membership.advance(0), returned(membership), membership.takeRecall()]).toEqual([undefined, [2, 1, 2], true])
})

test('a slow tenant does not get the last place with a message that came behind all quick ones', () => {
  const membership = workerWith(true, 'slow', 'quick', 'quick', 'slow')
  overtake(membership)
  membership.settle(membership.advance(0)!, OUTCOMES.done)
  expect([membership.advance(0)?.offset, returned(membership)]).toEqual([undefined, [4, 3, 4]])
})

test('tenants of the same speed go on fetching ahead', () => {
  const tenants = [...'abbaabababaabb']
  const membership = workerWith(true)
  const running: HeldMessage[] = []
  for (const [offset, tenant] of tenants.entries()) {
    dispatch(membership, offset, tenant)
    if (running.push(membership.advance(0)!) === 2) membership.settle(running.shift()!, OUTCOMES.done)
  }
  expect(returned(membership)).toEqual([])
})

test('a tenant that was passed goes on when one of its messages has ended', () => {
  const membership = workerWith(true, 'slow', 'slow', 'slow', 'quick')
  membership.settle(overtake(membership), OUTCOMES.done)
  expect([0, 1].map(() => membership.advance(0)?.offset)).toEqual([1, 2])
})

function dispatchTurns(membership: Membership, offset: number, tenant: string, turns: number[]): void {
  const packet = dispatchOf(membership, offset + 1, 1, batchAt(offset, tenant, ...turns.map(String)))
  membership.handleDispatch({ ...packet, turns }, DeliveredRecords.ofBatch(packet.payload, crc32), 0)
}

test('messages start in their turns, and none before the packet of an earlier turn has come', () => {
  const membership = workerWith(false)
  dispatchTurns(membership, 10, 'a', [0, 2])
  expect([0, 1].map(() => membership.advance(0)?.offset)).toEqual([10, undefined])
  dispatchTurns(membership, 20, 'b', [3, 1])
  dispatchTurns(membership, 30, 'c', [1, 0])
  expect([0, 1, 2, 3, 4].map(() => membership.advance(0)?.offset)).toEqual([21, 11, 20, 31, 30])
})

test('if the first packets of a round have gone back, so do the others', () => {
  const membership = workerWith(false)
  dispatchTurns(membership, 10, 'a', [0, 2])
  membership.handleTick(GROUP_WAIT_MS_MAX)
  dispatchTurns(membership, 20, 'b', [1])
  expect([membership.advance(0), returned(membership)]).toEqual([undefined, [11, 10, 12, 21, 20, 21]])
})

test.each([
  [999, 2],
  [1000, 9],
])('%i ms after it would have been unfair, a quick worker with two free loops asks for %i messages', (nowMs, count) => {
  const membership = workerWith(true, 'slow', 'slow', 'quick')
  const first = overtake(membership)
  membership.advance(0)
  membership.handleRecalled()
  membership.handleTick(nowMs - 7)
  membership.settle(first, OUTCOMES.done)
  membership.handleTick(nowMs)
  expect(membership.takeCredit()?.messages).toBe(count)
})

test('a tenant whose messages were released no longer holds up another', () => {
  const membership = workerWith(true, 'globex')
  membership.handleTick(GROUP_WAIT_MS_MAX)
  membership.handleRecalled()
  membership.takeCredit()
  for (const offset of [1, 2]) dispatch(membership, offset, 'acme', GROUP_WAIT_MS_MAX)
  expect([0, 1].map(() => membership.advance(GROUP_WAIT_MS_MAX)?.tenant)).toEqual(['acme', 'acme'])
})

test('a message that has ended no longer counts against its tenant', () => {
  const membership = workerWith(true, 'acme', 'acme', 'globex')
  membership.settle(membership.advance(0)!, OUTCOMES.done)
  expect(membership.advance(0)?.tenant).toBe('acme')
})

test('the order of the broker stands if nothing was fetched ahead', () => {
  const membership = workerWith(false, 'acme', 'acme', 'globex')
  expect([0, 1].map(() => membership.advance(0)?.tenant)).toEqual(['acme', 'acme'])
})

test('a limit or a pause sends back what was fetched ahead, and takes back the credit', () => {
  const membership = workerWith(true, 'acme')
  emit(membership, false)
  expect([membership.advance(0), returned(membership), membership.takeRecall()]).toEqual([undefined, [1, 0, 1], true])
})

test.each<[string, (membership: Membership) => void]>([
  ['as unfair', (membership) => void [overtake(membership), membership.advance(0)]],
  ['after a wait', (membership) => membership.handleTick(GROUP_WAIT_MS_MAX)],
])('a message that was on its way does not start before those that were released %s', (_, release) => {
  const membership = workerWith(true)
  membership.handleReaders(8)
  membership.takeCredit()
  for (const [offset, tenant] of ['slow', 'slow', 'quick', 'slow'].entries()) dispatch(membership, offset, tenant)
  release(membership)
  expect([returned(membership).slice(-3), membership.takeRecall()]).toEqual([[4, 3, 4], true])
  dispatch(membership, 4, 'quick')
  expect([membership.advance(0)?.offset, returned(membership)]).toEqual([undefined, [5, 4, 5]])
  membership.handleRecalled()
  membership.takeCredit()
  dispatch(membership, 2, 'quick')
  expect(membership.advance(0)?.offset).toBe(2)
})

test('a message that has waited for 100 ms goes back, because another tenant may have its turn by now', () => {
  const membership = workerWith(true, 'acme', 'acme', 'acme')
  expect([60, 99, 100].map((nowMs) => membership.advance(nowMs)?.tenant)).toEqual(['acme', 'acme', undefined])
  expect(returned(membership)).toEqual([3, 2, 3])
})

test('a quick worker fetches ahead even if the broker takes long to answer', () => {
  const membership = workerWith(true)
  membership.handleTick(100)
  for (const offset of [0, 1, 2, 3]) dispatch(membership, offset, 'acme', 150)
  for (let left = 4; left > 0; left--) membership.settle(membership.advance(150)!, OUTCOMES.done)
  expect(membership.takeCredit()?.messages).toBe(membership.request.heldMax)
})

test('after a promotion a worker sends back what it has fetched ahead, and asks only for what it can start', () => {
  const membership = workerWith(true, 'acme', 'acme', 'acme', 'acme')
  for (let left = 3; left > 0; left--) membership.settle(membership.advance(0)!, OUTCOMES.done)
  membership.handlePromoted(0)
  expect([returned(membership), membership.takeRecall()]).toEqual([[4, 3, 4], true])
  membership.handleRecalled()
  membership.takeCredit()
  for (const offset of [3, 4]) dispatch(membership, offset, 'acme', 150)
  for (let left = 2; left > 0; left--) membership.settle(membership.advance(150)!, OUTCOMES.done)
  expect(membership.takeCredit()?.messages).toBe(2)
})

test.for([
  [40, 400],
  [80, 500],
  [200, 1_000],
] as const)('after %i messages in 5 ms, a worker fetches %i ahead', ([count, ahead]) => {
  const membership = joinedMembership({ handleReadable() {} }, 'worker', 8_192)
  emit(membership, true)
  membership.handleReaders(1)
  membership.takeCredit()
  for (let offset = 0; offset < count; offset++) {
    dispatch(membership, offset, 'acme')
    membership.settle(membership.advance(0)!, OUTCOMES.done)
  }
  membership.handleTick(5)
  expect(membership.takeCredit()?.messages).toBe(1 + ahead)
})
