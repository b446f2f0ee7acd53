import { expect, test } from 'vitest'
import type { Connection } from '../../../src/connection.js'
import type { EngineContext } from '../../../src/engine-context.js'
import { AwayMembers } from '../../../src/groups/members/away-members.js'
import { LeaseWatch } from '../../../src/groups/members/lease-watch.js'
import { Member } from '../../../src/groups/members/member.js'
import { MemberSet } from '../../../src/groups/members/member-set.js'
import type { MessageStates } from '../../../src/groups/messages/message-states.js'

test('members that are away for too long are found, whichever members came back before', () => {
  const context = { delivery: { highWatermark: 0 } } as EngineContext
  const memberSet = new MemberSet()
  const messages = { giveBack: () => {} } as unknown as MessageStates
  const away = new AwayMembers(context, memberSet, new LeaseWatch(memberSet, 5_000), () => messages, 0)
  const connection = {} as Connection
  const packet = (key: number) => ({ subscriptionId: 1, creditMessages: 1, creditBytes: 1, settings: {}, member: key })
  const [a, b, c] = [1, 2, 3].map((key) => new Member(connection, packet(key))) as [Member, Member, Member]
  const admit = (key: number) => away.admit(connection, packet(key) as Parameters<AwayMembers['admit']>[1], 0).member
  away.add(a, 0, 1100, 0)
  away.add(b, 0, 1300, 0)
  away.add(c, 0, 1200, 0)
  expect(away.nextMs).toBe(1100)
  expect(admit(1)).toBe(a)
  expect(admit(1)).not.toBe(a)
  expect(away.takeDue(1100)).toEqual([])
  expect(away.nextMs).toBe(1200)
  expect(away.takeDue(1250)).toEqual([c])
  expect(away.nextMs).toBe(1300)
  expect(admit(2)).toBe(b)
  expect(away.nextMs).toBe(Number.POSITIVE_INFINITY)
})
