import { PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import type { Connection } from '../../../../src/connections/connection.js'
import { DisconnectedMembers } from '../../../../src/groups/holders/disconnected-members.js'
import type { Roster } from '../../../../src/groups/holders/roster.js'
import { Member } from '../../../../src/groups/members/member.js'
import { GroupBench } from '../../../support/group-bench.js'

test('members that are away for too long are found, whichever members came back before', () => {
  const away = new DisconnectedMembers({ set: () => {} } as unknown as Roster)
  const connection = { clientId: 'c' } as Connection
  const packet = (memberId: number) => ({
    subscriptionId: 1,
    creditMessages: 1,
    creditBytes: 1,
    settings: {},
    member: memberId,
  })
  const [a, b, c] = [1, 2, 3].map((memberId) => new Member(connection, packet(memberId))) as [Member, Member, Member]
  away.add(a, 0, 1100, 0)
  away.add(b, 0, 1300, 0)
  away.add(c, 0, 1200, 0)
  expect(away.nextMs).toBe(1100)
  expect(away.take(1)).toBe(a)
  expect(away.take(1)).toBeUndefined()
  expect(away.takeDue(1100)).toEqual([])
  expect(away.nextMs).toBe(1200)
  expect(away.takeDue(1250)).toEqual([c])
  expect(away.nextMs).toBe(1300)
  expect(away.take(2)).toBe(b)
  expect(away.nextMs).toBe(Number.POSITIVE_INFINITY)
})

test('members that claim unrecorded messages after a crash all join, in whatever order reads end', () => {
  for (let seed = 1; seed <= 200; seed++) {
    const random = new SeededRandom(seed)
    const bench = new GroupBench({ groupReturnMs: 2000 })
    const filters = ['a', 'b', 'urgent']
    const settings = { filters, priorities: [0, 0, 9], orderBy: 'key' } as const
    bench.join(1, 'g', { member: 1, settings, messages: 0 })
    // After a change of topics, the claimed messages must be read.
    bench.join(2, 'g', { member: 2, settings: { filters: [...filters, 'more'] }, messages: 0 })
    for (let i = 0; i < 20; i++) bench.publishFrom(random.pick(filters), ['x'], { keys: [`k${random.below(8)}`] })
    for (const member of [1, 2]) bench.credit(member, 1 + random.below(6))
    while (bench.reads.length > 0) bench.answerRead()
    const claims = [bench.takeHanded(1), bench.takeHanded(2)]
    bench.crash()
    const ids = [3, 4, 5]
    for (const id of ids) bench.connect(id, `c${id}`)
    bench.sendJoin(5, 'g', { settings: {}, messages: random.below(3) })
    for (const [i, held] of claims.entries())
      bench.sendJoin(3 + i, 'g', { member: 1 + i, settings: {}, claims: held, messages: 0 })
    bench.engine.handleTick((bench.nowMs += random.pick([0, 2100])))
    for (let reads = 0; bench.reads.length > 0; reads++) {
      expect(reads, `seed ${seed}`).toBeLessThan(200)
      if (random.chance(0.5)) bench.reads.reverse()
      bench.answerRead()
      while (bench.wakes > 0) bench.wake()
    }
    for (const id of ids)
      expect(
        bench.take(id).map(({ type }) => type),
        `seed ${seed}`,
      ).toContain(PacketType.JOINED)
  }
})
