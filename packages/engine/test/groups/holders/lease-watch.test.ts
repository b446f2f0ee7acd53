import { expect, test } from 'vitest'
import type { Connection } from '../../../src/connections/connection.js'
import { LeaseWatch } from '../../../src/groups/holders/lease-watch.js'
import { Member } from '../../../src/groups/members/member.js'
import { MemberSet } from '../../../src/groups/members/member-set.js'
import { LEASE_AFTER_MS } from '../../../src/limits.js'

/**
 * Lets a member receive a message ten times a second, and finish each at once.
 * @returns the messages that would be recorded in the log
 */
function workQuickly(memberId: number | null, ackTimeoutMs: number): number[] {
  const memberSet = new MemberSet()
  const connection = { isBlocked: false } as Connection
  const member = new Member(connection, {
    ...{ subscriptionId: 1, creditMessages: 1000, creditBytes: 1000, settings: {}, member: memberId },
  })
  memberSet.add(member)
  const leases = new LeaseWatch(memberSet, 5_000)
  const named: number[] = []
  for (let nowMs = 0; nowMs < 2000; nowMs += 100) {
    leases.check(ackTimeoutMs, nowMs, ({ started }) => named.push(...started))
    const dispatchId = memberSet.hold(member, [nowMs, nowMs + 1])
    leases.handleServed(member, nowMs)
    // If the member still remembered earlier dispatches, their lease would be due by now.
    expect(member.nextLeaseMs(LEASE_AFTER_MS)).toBeGreaterThan(nowMs)
    memberSet.release(member, dispatchId, [nowMs, nowMs + 1])
  }
  return named
}

test('finished messages are not remembered', () => {
  expect(workQuickly(7, 30_000)).toEqual([])
})

test('a member remembers nothing if its messages are never recorded in the log', () => {
  expect(workQuickly(7, 100)).toEqual([])
  expect(workQuickly(null, 30_000)).toEqual([])
})

test.each([10, 100])('of %i members, a look visits only those that hold messages and have not left', (count) => {
  const memberSet = new MemberSet()
  const leases = new LeaseWatch(memberSet, 5_000)
  for (let memberId = 0; memberId < count; memberId++) {
    const join = { subscriptionId: 1, creditMessages: 1, creditBytes: 1000, settings: {}, member: memberId }
    const member = new Member({ isBlocked: false } as Connection, join)
    memberSet.add(member)
    const dispatchId = memberSet.hold(member, [memberId, memberId + 1])
    leases.handleServed(member, 0)
    if (memberId === 1) memberSet.delete(member)
    if (memberId > 1) memberSet.release(member, dispatchId, [memberId, memberId + 1])
  }
  leases.check(30_000, leases.nextMs, () => undefined)
  const renewed: unknown[] = []
  leases.check(30_000, leases.nextMs, ({ started }) => renewed.push(started))
  expect(renewed).toEqual([[0, 1]])
})
