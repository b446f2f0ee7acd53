import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GroupBench, texts } from '../../support/group-bench.js'

test('a group gets the settings of the last program that joined, and keeps settings that this one does not name', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], maxAttempts: 3, inWorkMax: 7 } })
  bench.join(2, 'g', { settings: { filters: ['jobs/#'], maxAttempts: 5 } })
  expect(bench.take(2).at(-1)).toMatchObject({ type: PacketType.JOINED, settings: { maxAttempts: 5, inWorkMax: 7 } })
  // The old version reconnects.
  bench.join(3, 'g', { settings: {} })
  const { settings, history } = bench.engine.listing.group('g')!
  expect(settings.maxAttempts).toBe(5)
  expect(history).toMatchObject({ changedBy: 'client c2 at client-2', change: 'maxAttempts 3 -> 5' })
  bench.crash()
  expect(bench.engine.listing.group('g')!.history).toEqual(history)
})

test('a topic that only one version of a program names stays as long as that version has consumers', () => {
  const bench = new GroupBench()
  const topics = () => bench.engine.listing.group('g')!.settings.filters
  bench.join(1, 'g', { settings: { filters: ['jobs/a'] } })
  bench.join(2, 'g', { settings: { filters: ['jobs/a', 'jobs/b'] } })
  bench.publishFrom('jobs/b', ['b1'])
  // A process with the old version is started again.
  bench.join(3, 'g', { settings: { filters: ['jobs/a'] } })
  expect(topics()).toEqual(['jobs/a', 'jobs/b'])
  bench.publishFrom('jobs/b', ['b2'])
  expect([1, 2, 3].flatMap((member) => texts(bench.takeHanded(member))).sort()).toEqual(['b1', 'b2'])
  bench.sendLeave(2)
  bench.join(4, 'g', { settings: { filters: ['jobs/a'] } })
  expect(topics()).toEqual(['jobs/a'])
})

test('all consumers get messages of a topic that an operator has added, until the next deployment', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { member: 1, settings: { filters: ['jobs/a'] } })
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/a', 'jobs/b'] }, undefined, nowMs))
  bench.publishFrom('jobs/b', ['b1'])
  expect(texts(bench.takeHanded(1))).toEqual(['b1'])
  bench.crash()
  bench.join(2, 'g', { member: 1, settings: {}, filters: ['jobs/a'] })
  bench.publishFrom('jobs/b', ['b2'])
  expect(texts(bench.takeHanded(2)).sort()).toEqual(['b1', 'b2'])
  bench.sendLeave(2)
  bench.join(3, 'g', { settings: { filters: ['jobs/a'] } })
  expect(bench.engine.listing.group('g')!.settings.filters).toEqual(['jobs/a'])
})

test('after a restart of the broker, topics stay that only consumers name which have not returned yet', () => {
  const bench = new GroupBench({ groupReturnMs: 2000 })
  const topics = () => bench.engine.listing.group('g')!.settings.filters
  const join = (id: number, member: number, filters: string[], isNew: boolean) =>
    bench.join(id, 'g', { member, settings: isNew ? { filters } : {}, filters })
  join(1, 1, ['jobs/a', 'jobs/b'], true)
  bench.crash()
  join(2, 2, ['jobs/a'], true)
  bench.pass(500)
  join(3, 1, ['jobs/a', 'jobs/b'], false)
  bench.pass(2000)
  expect(topics()).toEqual(['jobs/a', 'jobs/b'])
  expect(bench.take(2).at(-1)).toMatchObject({ type: PacketType.JOINED })
  // These consumers do not return.
  bench.crash()
  join(4, 4, ['jobs/a'], true)
  bench.pass(1900)
  expect(topics()).toEqual(['jobs/a', 'jobs/b'])
  bench.pass(200)
  expect(topics()).toEqual(['jobs/a'])
  expect(bench.take(4).at(-1)).toMatchObject({ type: PacketType.JOINED })
  bench.publishFrom('jobs/a', ['a'])
  expect(texts(bench.takeHanded(4))).toEqual(['a'])
})

test('a consumer that waits to join creates the group again if it is removed meanwhile', () => {
  const bench = new GroupBench({ groupReturnMs: 2000 })
  bench.join(1, 'g', { member: 1, settings: { filters: ['jobs/a', 'jobs/b'] } })
  bench.crash()
  bench.join(2, 'g', { member: 2, settings: { filters: ['jobs/a'] } })
  bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
  expect(bench.take(2).at(-1)).toMatchObject({ type: PacketType.JOINED, settings: { filters: ['jobs/a'] } })
})

test('a consumer gets no topic that its program does not name, and does not delay the others', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/a'] } })
  bench.join(2, 'g', { settings: { filters: ['jobs/a', 'jobs/b'] }, messages: 0 })
  for (let i = 0; i < 3; i++) {
    bench.publishFrom('jobs/b', [`b${i}`])
    bench.publishFrom('jobs/a', [`a${i}`])
  }
  const old = bench.takeHanded(1)
  expect(texts(old)).toEqual(['a0', 'a1', 'a2'])
  expect(bench.engine.listing.group('g')).toMatchObject({ inWork: 3, waiting: 0, lag: 3 })
  bench.credit(2, 2)
  bench.commitAll()
  expect(texts(bench.takeHanded(2))).toEqual(['b0', 'b1'])
  // The new version is away for a while, and no message of its topic is lost.
  bench.sendSettle(1, old)
  bench.sendLeave(2)
  bench.publishFrom('jobs/b', ['b3'])
  expect(bench.takeHanded(1)).toEqual([])
  bench.crash()
  bench.join(3, 'g', { settings: {}, filters: ['jobs/a'] })
  expect(bench.takeHanded(3)).toEqual([])
  bench.join(4, 'g', { settings: { filters: ['jobs/a', 'jobs/b'] } })
  bench.pass(10)
  expect(texts(bench.takeHanded(4)).sort()).toEqual(['b0', 'b1', 'b2', 'b3'])
})

test('if priorities have different positions, new topics neither skip nor repeat messages', () => {
  const bench = new GroupBench()
  bench.publishFrom('slow', ['s1', 's2', 's3'])
  bench.publishFrom('fast', ['f1', 'f2'])
  bench.join(1, 'g', { settings: { filters: ['slow', 'fast'], priorities: [0, 9] }, messages: 3 })
  const first = bench.takeHanded(1)
  expect(texts(first)).toEqual(['f1', 'f2', 's1'])
  bench.publishFrom('fast', ['f3'])
  bench.join(2, 'g', { settings: { filters: ['slow', 'fast', 'more'] } })
  const { settings, history } = bench.engine.listing.group('g')!
  expect([settings.filters, settings.priorities]).toEqual([
    ['slow', 'fast', 'more'],
    [0, 9, 0],
  ])
  expect(history!.change).toContain('filters')
  bench.publishFrom('more', ['m1'])
  bench.pass(10)
  expect(texts(bench.takeHanded(2)).sort()).toEqual(['f3', 'm1', 's2', 's3'])
  bench.settle(1, first)
  expect(bench.takeSettled(1).at(-1)).toMatchObject({ late: null })
  bench.crash()
  bench.join(3, 'g', { settings: {} })
  bench.pass(10)
  expect(texts(bench.takeHanded(3)).sort()).toEqual(['f3', 'm1', 's2', 's3'])
})

test('two versions that join at the same time are both accepted, and the settings are those of the last one', () => {
  const bench = new GroupBench()
  bench.join(1, 'g')
  for (const member of [2, 3]) {
    bench.connect(member, `c${member}`)
    bench.sendJoin(member, 'g', { settings: { maxAttempts: member } })
  }
  bench.commitAll()
  for (const member of [2, 3]) expect(bench.take(member).at(-1)).toMatchObject({ type: PacketType.JOINED })
  expect(bench.engine.listing.group('g')!.settings.maxAttempts).toBe(3)
})

test('the same topics in another order change nothing', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['a', 'b'], priorities: [0, 1] } })
  const group = bench.engine.listing.group('g')!
  bench.join(2, 'g', { settings: { filters: ['b', 'a'], priorities: [1, 0] } })
  expect(bench.engine.listing.group('g')).toMatchObject({ settings: group.settings, history: group.history })
})

test('invalid settings are refused, and the group stays unchanged', () => {
  const bench = new GroupBench()
  bench.join(1, 'g')
  const { settings } = bench.engine.listing.group('g')!
  bench.join(2, 'g', { settings: { maxAttempts: 0 } })
  expect(bench.take(2).at(-1)).toMatchObject({ type: PacketType.ERROR, code: 'INVALID_ARGUMENT' })
  expect(bench.engine.listing.group('g')!.settings).toEqual(settings)
})

test('if the order changes, consumers keep their messages, and no message is skipped', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { messages: 2 })
  bench.connect(9, 'publisher')
  bench.publish(9, 'jobs/a', ['a', 'b', 'c'], { keys: ['k', 'l', 'l'] })
  const held = bench.takeHanded(1)
  expect(texts(held)).toEqual(['a', 'b'])
  bench.sendSettle(1, [held[0]!], 'retry', { delayMs: 1000 })
  bench.join(2, 'g', { settings: { orderBy: 'key' } })
  bench.pass(500)
  // 'b' has the key of 'c', and is in work.
  expect(bench.takeHanded(2)).toEqual([])
  bench.settle(1, [held[1]!])
  expect(bench.takeSettled(1).at(-1)).toMatchObject({ late: null })
  expect(texts(bench.takeHanded(2))).toEqual(['c'])
  bench.join(3, 'g', { settings: { orderBy: 'none' } })
  bench.pass(1000)
  expect([2, 3].flatMap((member) => texts(bench.takeHanded(member)))).toEqual(['a'])
})

test('a member is told if a topic that it adds begins after stored messages, and not if a topic returns', () => {
  const bench = new GroupBench()
  const reportsOf = (connectionId: number, filters: string[]) => {
    bench.join(connectionId, 'g', { settings: { filters }, from: { kind: 'new' } })
    const reported = bench.take(connectionId).flatMap((packet) => ('passedOver' in packet && packet.passedOver) || [])
    bench.leave(connectionId)
    return reported
  }
  bench.publishFrom('other', ['x'])
  bench.publishFrom('jobs/b', ['b'])
  expect(reportsOf(1, ['jobs/a'])).toEqual([])
  expect(reportsOf(2, ['jobs/a', 'jobs/c'])).toEqual([])
  expect(reportsOf(3, ['jobs/a', 'jobs/b'])).toEqual([bench.stored('jobs/b')[0]!.offset])
  expect(reportsOf(4, ['jobs/a'])).toEqual([])
  bench.publishFrom('jobs/b', ['c'])
  expect(reportsOf(5, ['jobs/#'])).toEqual([])
})

test('a group that begins after stored messages of its topics reports that', () => {
  const bench = new GroupBench()
  bench.publishFrom('other', ['x'])
  bench.publishFrom('jobs/a', ['a'])
  const { offset } = bench.stored('jobs/a')[0]!
  const passedOver = (group: string, from: object) => {
    bench.join(group.charCodeAt(0), group, { from: from as never })
    return bench.engine.listing.group(group)!.history!.passedOver
  }
  expect(passedOver('n', { kind: 'new' })).toBe(offset)
  expect(passedOver('e', { kind: 'earliest' })).toBeNull()
  bench.command(({ groups }, nowMs) => groups.put('o', { filters: ['jobs/#'], passedOver: offset }, undefined, nowMs))
  expect(bench.engine.listing.group('o')!.history!.passedOver).toBe(offset)
  bench.command(({ groups }, nowMs) => groups.seek('o', 0 as never, nowMs))
  expect(bench.engine.listing.group('o')!.history!.passedOver).toBeNull()
  bench.publishFrom('jobs/a', ['b'])
  expect(texts(bench.takeHanded('n'.charCodeAt(0)))).toEqual(['b'])
})
