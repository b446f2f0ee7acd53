import { afterEach, expect, test, vi } from 'vitest'
import type { Connection } from '../../../src/connection.js'
import { Member } from '../../../src/groups/members/member.js'
import { Roster } from '../../../src/groups/members/roster.js'

const MEMBERS = 10_000

afterEach(() => void vi.restoreAllMocks())

function rosterOf(count: number, credit: number): { roster: Roster; members: Member[] } {
  const roster = new Roster()
  const members = Array.from({ length: count }, (_, i) => {
    const connection = { id: i, isBlocked: false } as Connection
    return new Member(connection, { subscriptionId: 1, creditMessages: credit, creditBytes: 1000, settings: {} })
  })
  for (const member of members) roster.add(member)
  return { roster, members }
}

/** Gives a message to the next member. @returns that member */
function serve(roster: Roster, offset: number): Member | undefined {
  const member = roster.next
  if (member === undefined) return undefined
  member.creditMessages--
  roster.hold(member, [offset, offset + 1])
  return member
}

test('the next member is the one with the fewest messages, and of several the one that has waited longest', () => {
  const { roster, members } = rosterOf(3, 100)
  const [a, b, c] = members as [Member, Member, Member]
  expect([0, 1, 2, 3].map((offset) => serve(roster, offset))).toEqual([a, b, c, a])
  // All members are quick and have finished their messages, so they take turns.
  for (const member of members) roster.releaseAll(member)
  expect([4, 5, 6].map((offset) => serve(roster, offset))).toEqual([b, c, a])
  roster.release(c, 2, 5, 6)
  expect(serve(roster, 7)).toBe(c)
  expect(roster.inWork).toBe(3)
})

test('a member without credit, or with a full connection, is skipped until it can accept more', () => {
  const { roster, members } = rosterOf(2, 1)
  const [a, b] = members as [Member, Member]
  Object.assign(b.connection, { isBlocked: true })
  expect([serve(roster, 0), serve(roster, 1)]).toEqual([a, undefined])
  Object.assign(b.connection, { isBlocked: false })
  roster.update(b)
  expect(serve(roster, 1)).toBe(b)
  a.addCredit(1, 0)
  roster.update(a)
  expect(serve(roster, 2)).toBe(a)
  roster.delete(a)
  a.addCredit(1, 0)
  roster.update(a)
  expect(roster.next).toBeUndefined()
})

test('choosing a member does not need a look at all of ten thousand', () => {
  const { roster } = rosterOf(MEMBERS, 100)
  const looks = vi.spyOn(Member.prototype, 'isReady', 'get')
  for (let offset = 0; offset < MEMBERS; offset++) {
    const member = serve(roster, offset)!
    roster.release(member, 1, offset, offset + 1)
  }
  expect(looks.mock.calls.length).toBeLessThanOrEqual(3 * MEMBERS)
})
