import { afterEach, expect, test, vi } from 'vitest'
import type { Connection } from '../../../src/connections/connection.js'
import { Member } from '../../../src/groups/members/member.js'
import { MemberSet } from '../../../src/groups/members/member-set.js'

const MEMBERS = 10_000

afterEach(() => void vi.restoreAllMocks())

function rosterOf(count: number, credit: number): { memberSet: MemberSet; members: Member[] } {
  const memberSet = new MemberSet()
  const members = Array.from({ length: count }, (_, i) => {
    const connection = { id: i, isBlocked: false } as Connection
    return new Member(connection, { subscriptionId: 1, creditMessages: credit, creditBytes: 1000, settings: {} })
  })
  for (const member of members) memberSet.add(member)
  return { memberSet, members }
}

/** Gives a message to the next member. @returns that member */
function serve(memberSet: MemberSet, offset: number): Member | undefined {
  const member = memberSet.next
  if (member === undefined) return undefined
  member.creditMessages--
  memberSet.hold(member, [offset, offset + 1])
  return member
}

test('the next member is the one with the fewest messages, and of several the one that has waited longest', () => {
  const { memberSet, members } = rosterOf(3, 100)
  const [a, b, c] = members as [Member, Member, Member]
  expect([0, 1, 2, 3].map((offset) => serve(memberSet, offset))).toEqual([a, b, c, a])
  // All members are quick and have finished their messages, so they take turns.
  for (const member of members) memberSet.releaseAll(member)
  expect([4, 5, 6].map((offset) => serve(memberSet, offset))).toEqual([b, c, a])
  memberSet.release(c, 2, [5, 6])
  expect(serve(memberSet, 7)).toBe(c)
  expect(memberSet.inWork).toBe(3)
})

test('a member without credit, or with a full connection, is skipped until it can accept more', () => {
  const { memberSet, members } = rosterOf(2, 1)
  const [a, b] = members as [Member, Member]
  Object.assign(b.connection, { isBlocked: true })
  expect([serve(memberSet, 0), serve(memberSet, 1)]).toEqual([a, undefined])
  Object.assign(b.connection, { isBlocked: false })
  memberSet.update(b)
  expect(serve(memberSet, 1)).toBe(b)
  a.addCredit(1, 0)
  memberSet.update(a)
  expect(serve(memberSet, 2)).toBe(a)
  memberSet.delete(a)
  a.addCredit(1, 0)
  memberSet.update(a)
  expect(memberSet.next).toBeUndefined()
})

test('choosing a member does not need a look at all of ten thousand', () => {
  const { memberSet } = rosterOf(MEMBERS, 100)
  const looks = vi.spyOn(Member.prototype, 'isReady', 'get')
  for (let offset = 0; offset < MEMBERS; offset++) {
    const member = serve(memberSet, offset)!
    memberSet.release(member, 1, [offset, offset + 1])
  }
  expect(looks.mock.calls.length).toBeLessThanOrEqual(3 * MEMBERS)
})
