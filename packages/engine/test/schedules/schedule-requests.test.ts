import { GomqError, type Packet, PacketType, type SchedreqPacket, type SchedrespPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { SCHEDULES_READ_PER_TURN } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

const NOTHING = { secret: 's', roles: [], publish: [], subscribe: [], administer: [] }

/** A bench with schedules for the topics `a` and `b`, and users who may either publish to one of them or read it. */
function benchWithUsers(): EngineBench {
  const bench = new EngineBench()
  bench.changeUsers(
    { kind: 'addUser', user: { ...NOTHING, name: 'root', publish: ['#'], administer: ['#'] } },
    { kind: 'addUser', user: { ...NOTHING, name: 'writer', publish: ['a'] } },
    { kind: 'addUser', user: { ...NOTHING, name: 'reader', subscribe: ['a'] } },
  )
  for (const [i, user] of ['root', 'writer', 'reader'].entries()) bench.connectAs(user, i, `c${i}`)
  for (const topic of ['b', 'a']) bench.packet(0, putting(`of ${topic}`, topic))
  bench.commitAll()
  for (const id of [0, 1, 2]) bench.take(id)
  return bench
}

function putting(name: string, topic: string): Packet {
  const message = batchOf(topic, ['m'])
  return { type: PacketType.SCHEDULE, requestId: 7, name, settings: { everyMs: 60_000 }, message }
}

/** The schedule names in the answer, or the error code. */
function ask(bench: EngineBench, connectionId: number, action: SchedreqPacket['action'], name = ''): unknown {
  bench.request(connectionId, { type: PacketType.SCHEDREQ, requestId: 8, action, name })
  const [answer] = bench.take(connectionId) as [Packet]
  if (answer.type === PacketType.ERROR) return answer.code
  return (answer as SchedrespPacket).schedules.map((schedule) => schedule.name)
}

test('a list contains the schedules of topics that the user may publish to or read, sorted by name', () => {
  const bench = benchWithUsers()
  expect(ask(bench, 0, 'list')).toEqual(['of a', 'of b'])
  expect(ask(bench, 0, 'list', 'of a')).toEqual(['of b'])
  expect(ask(bench, 1, 'list')).toEqual(['of a'])
  expect(ask(bench, 2, 'list')).toEqual(['of a'])
})

test('get does not tell a hidden schedule from a missing one', () => {
  const bench = benchWithUsers()
  const answers = ['of a', 'of b', 'of c'].map((name) => ask(bench, 2, 'get', name))
  expect(answers).toEqual([['of a'], 'NO_SUCH_SCHEDULE', 'NO_SUCH_SCHEDULE'])
})

test('lists pass hidden schedules in several turns, because a client of 0.13.0 stops at an empty page', () => {
  const bench = benchWithUsers()
  for (let i = 0; i < 3 * SCHEDULES_READ_PER_TURN; i++) bench.packet(0, putting(`hidden ${i}`, 'b'))
  bench.commitAll()
  for (const id of [1, 2]) bench.packet(id, { type: PacketType.SCHEDREQ, requestId: 8, action: 'list', name: '' })
  expect(bench.take(1)).toEqual([])
  bench.commitAll()
  for (const id of [1, 2]) expect(bench.take(id)).toMatchObject([{ schedules: [{ name: 'of a' }] }])
})

test.each(['pause', 'resume', 'run', 'remove'] as const)(
  '%s needs the permission to publish to the topic',
  (action) => {
    const bench = benchWithUsers()
    expect(ask(bench, 1, action, 'of b')).toBe('NOT_AUTHORIZED')
    expect(ask(bench, 2, action, 'of a')).toBe('NOT_AUTHORIZED')
    expect(ask(bench, 1, action, 'of a')).toEqual(['of a'])
    expect(ask(bench, 1, action, 'of c')).toBe('NO_SUCH_SCHEDULE')
  },
)

test('a schedule cannot be replaced by a user without the permission to its topic', () => {
  const bench = benchWithUsers()
  bench.packet(1, putting('of b', 'a'))
  expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
})

test('a schedule can be created twice and removed before anything has committed, and each request is answered', () => {
  const bench = new EngineBench()
  bench.connect(1, 'a')
  bench.take(1)
  const ask = (packet: object) => bench.packet(1, { requestId: bench.requestId(), name: 's', ...packet } as Packet)
  for (let i = 0; i < 2; i++)
    ask({ type: PacketType.SCHEDULE, settings: { everyMs: 60_000 }, message: batchOf('jobs', ['x']) })
  ask({ type: PacketType.SCHEDREQ, action: 'remove' })
  bench.commitAll()
  expect(bench.take(1).map((answer) => 'schedules' in answer && answer.schedules.length)).toEqual([1, 1, 1])
})

/** Puts the schedule `s` of the queue `a`. @returns the code of the refusal */
function putOfQueue(bench: EngineBench, connectionId: number, priority = 0): string | undefined {
  bench.take(connectionId)
  bench.request(connectionId, putting('s', `$queues/a/$${priority}`))
  return bench.take(connectionId).find((packet) => packet.type === PacketType.ERROR)?.code
}

test.each(['log', 'snapshot'])("a user who may only add reaches no other user's schedule; from the %s", (source) => {
  const bench = benchWithUsers()
  bench.changeUsers({ kind: 'addUser', user: { ...NOTHING, name: 'other', publish: ['a'] } })
  expect([putOfQueue(bench, 1), putOfQueue(bench, 0, 1)]).toEqual([undefined, undefined])
  if (source === 'snapshot') bench.takeSnapshot()
  bench.crash()
  bench.connectAs('writer', 5, 'writer')
  bench.connectAs('other', 6, 'other')
  expect(putOfQueue(bench, 6)).toBe('NOT_AUTHORIZED')
  for (const action of ['pause', 'resume', 'run', 'remove'] as const)
    expect(ask(bench, 6, action, 's')).toBe('NOT_AUTHORIZED')
  expect(putOfQueue(bench, 5)).toBeUndefined()
  expect([ask(bench, 5, 'list'), ask(bench, 6, 'list')]).toEqual([['of a', 's'], ['of a']])
})

test("a queue's schedule without an owner belongs to the next user who puts it unchanged", () => {
  const bench = benchWithUsers()
  const wanted = { name: 's', settings: { everyMs: 60_000 }, message: batchOf('$queues/a/$0', ['m']) }
  bench.engine.commands.schedules.put(wanted, undefined, () => undefined, bench.nowMs)
  expect(ask(bench, 1, 'pause', 's')).toEqual(['s'])
  expect([putOfQueue(bench, 0, 1), putOfQueue(bench, 1)]).toEqual([undefined, undefined])
  expect([putOfQueue(bench, 0), putOfQueue(bench, 1)]).toEqual([undefined, 'NOT_AUTHORIZED'])
})

test('a nearly full disk takes an unchanged schedule, and changes as far as it has spare bytes', () => {
  const bench = benchWithUsers()
  putOfQueue(bench, 1)
  bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'), 3 * batchOf('$queues/a/$0', ['m']).byteLength)
  expect([1, 2, 1].map((priority) => putOfQueue(bench, 1, priority))).toEqual([undefined, 'DISK_FULL', undefined])
})
