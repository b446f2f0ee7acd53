import {
  DEFLATE_FEATURE,
  type EngineAnswer,
  type ErrorCode,
  type Packet,
  PacketType,
  SessionPacketType,
} from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { User } from '../../src/state/users/user.js'
import { USER_RECORD_KINDS, type UserRecord } from '../../src/state/users/user-records.js'
import { Users } from '../../src/state/users/users.js'
import type { UserChange } from '../../src/users/user-commands.js'
import { batchOf } from '../support/client-batch.js'
import { connected, EngineBench, restoredFrom } from '../support/engine-bench.js'
import { GroupBench } from '../support/group-bench.js'

const add = (name: string, fields: Partial<User> = {}): UserChange => ({
  kind: 'addUser',
  user: { name, secret: `of ${name}`, roles: [], publish: [], subscribe: [], administer: [], ...fields },
})
const ROOT = add('root', { publish: ['#'], subscribe: ['#'], administer: ['#'] })

function benchWith(...changes: UserChange[]): EngineBench {
  const bench = new EngineBench()
  bench.changeUsers(ROOT, ...changes)
  return bench
}

/** The user `root` publishes a message, and everything commits. */
function publishAsRoot(bench: EngineBench, topic: string, text: string, retain = false): void {
  const id = 1000 + bench.log.length
  bench.connectAs('root', id, 'root')
  bench.publish(id, topic, [text], { retain })
  bench.sendLeave(id)
}

/** The error code if the change is refused. */
function refusalOf(bench: EngineBench, change: UserChange): ErrorCode | undefined {
  const batches = bench.log.length
  try {
    bench.engine.commands.users.change(change, bench.nowMs)
  } catch (error) {
    expect(bench.log, 'nothing changes').toHaveLength(batches)
    return (error as { code: ErrorCode }).code
  }
  return undefined
}

describe('users', () => {
  test('exist after a crash', () => {
    const bench = benchWith(add('ann', { subscribe: ['a'] }))
    bench.crash()
    bench.connectAs('ann', 1, 'c')
    expect(bench.takeConnack(1)).toMatchObject({ clientId: 'c' })
  })

  test('close the broker to clients without a user, also to connected ones', () => {
    const bench = connected()
    expect(bench.takeConnack(1)).toBeDefined()
    bench.changeUsers(ROOT)
    expect(bench.takeRefusal(1)).toBe('AUTH_FAILED')
    bench.connect(2, 'c')
    expect(bench.takeRefusal(2)).toBe('AUTH_FAILED')
    // The broker's own connections stay open: they check the permissions for each request.
    bench.engine.handleOpen(3, { remote: 'http', isOwn: true }, bench.nowMs)
  })

  test('can be added while clients without a user continue, until the user anonymous is removed', () => {
    const bench = connected()
    expect(bench.takeConnack(1)).toBeDefined()
    bench.changeUsers({ ...ROOT, keepsAnonymous: true } as UserChange)
    expect(bench.closed.size).toBe(0)
    bench.connect(2, 'd')
    expect(bench.takeConnack(2)).toBeDefined()
    expect([...bench.engine.listing.anonymousClients()].map(({ clientId }) => clientId)).toEqual(['c', 'd'])
    bench.crash()
    expect(refusalOf(bench, { kind: 'removeUser', name: 'root' })).toBe('INVALID_ARGUMENT')
    bench.connect(3, 'e')
    expect(bench.takeConnack(3)).toBeDefined()
    bench.changeUsers({ kind: 'removeUser', name: 'anonymous' })
    expect(bench.takeRefusal(3)).toBe('AUTH_FAILED')
    bench.connect(4, 'f')
    expect(bench.takeRefusal(4)).toBe('AUTH_FAILED')
  })

  test('must reconnect when they may read the topics of a kept subscription again, and then get it back', () => {
    const bench = benchWith(add('ann', { subscribe: ['a/#'] }))
    const connect = (id: number) => {
      bench.connectAs('ann', id, 'c')
      expect(bench.takeConnack(id)).toBeDefined()
      bench.subscribe(id, 1, ['a/#'], { name: 'kept' })
    }
    const allow = (filter: string) =>
      bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { subscribe: [filter] } })
    connect(1)
    allow('b')
    expect(bench.takeRefusal(1)).toBe('CONNECTION_LOST')
    connect(2)
    expect(bench.takeRefusal(2)).toBe('NOT_AUTHORIZED')
    allow('c')
    expect(bench.takeRefusal(2)).toBeUndefined()
    allow('a/#')
    expect(bench.takeRefusal(2)).toBe('CONNECTION_LOST')
  })

  test('must reconnect after a refused subscription becomes allowed, if their protocol subscribes only after connecting', () => {
    const bench = benchWith(add('ann', { subscribe: ['b'] }))
    for (const [id, isPartial] of [
      [1, true],
      [2, false],
    ] as const) {
      bench.connectAs('ann', id, `c${id}`)
      bench.sendSubscribe(id, 1, ['a/#'], { isPartial })
      expect(bench.takeRefusal(id)).toBe('NOT_AUTHORIZED')
    }
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { subscribe: ['a/1'] } })
    expect([bench.takeRefusal(1), bench.takeRefusal(2)]).toEqual(['CONNECTION_LOST', undefined])
  })

  test('read everything except for what is denied to them or their roles, also after a crash and from a snapshot', () => {
    const bench = new EngineBench()
    const role = { name: 'staff', publish: [], subscribe: ['#'], administer: [], deny: ['pay/#'] }
    bench.changeUsers(ROOT, { kind: 'putRole', role }, add('ann', { roles: ['staff'], deny: ['keys/%u'] }))
    const texts = () => {
      const id = 10 + bench.log.length
      bench.connectAs('ann', id, 'c')
      bench.subscribe(id, 1, ['#'], { from: { kind: 'earliest' } })
      for (const topic of ['pay/ann', 'keys/ann', 'keys/bob', 'news']) publishAsRoot(bench, topic, `to ${topic}`)
      const heard = bench.takeTexts(id)
      bench.sendLeave(id)
      return heard
    }
    expect(texts()).toEqual(['to keys/bob', 'to news'])
    bench.crash()
    expect(texts().slice(2)).toEqual(['to keys/bob', 'to news'])
    const restored = restoredFrom(bench.engine.snapshotEntries())
    const all = (users: Users) => [...users.values(), ...users.roles()].toSorted((a, b) => (a.name < b.name ? -1 : 1))
    expect(all(restored.users)).toEqual(all(bench.engine.users))
  })

  test('can get the allowed part of a subscription, and more when their permissions grow', () => {
    const bench = benchWith(add('ann', { subscribe: ['a/#'] }))
    const subscribe = (id: number) => {
      bench.connectAs('ann', id, 'c')
      bench.request(id, {
        type: PacketType.SUBSCRIBE,
        requestId: bench.requestId(),
        subscriptionId: 1,
        filters: ['#'],
        qos: 1,
        name: 'all',
        from: { kind: 'new' },
        creditMessages: 100,
        creditBytes: 10_000,
        retained: true,
        isPartial: true,
      } as Packet)
    }
    publishAsRoot(bench, 'a/old', 'retained a', true)
    publishAsRoot(bench, 'b/old', 'retained b', true)
    subscribe(1)
    for (const topic of ['a/1', 'b/1']) publishAsRoot(bench, topic, topic)
    expect(bench.takeTexts(1)).toEqual(['retained a', 'a/1'])
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { subscribe: ['a/#', 'b/#'], deny: ['a/2'] } })
    expect(bench.takeRefusal(1)).toBe('CONNECTION_LOST')
    subscribe(2)
    bench.takeTexts(2)
    for (const topic of ['a/2', 'b/2']) publishAsRoot(bench, topic, topic)
    expect(bench.takeTexts(2)).toEqual(['b/2'])
    expect(bench.engine.listing.subscriptionsOf('ann\0c').map(({ filters }) => filters)).toEqual([['#']])
  })

  test('cannot be changed so that no administrator is left, or with names that exist already or do not exist', () => {
    const bench = new EngineBench()
    expect(refusalOf(bench, add('ann'))).toBe('INVALID_ARGUMENT')
    expect(refusalOf(bench, add('ann', { administer: ['#'], secret: null }))).toBe('INVALID_ARGUMENT')
    bench.changeUsers(ROOT)
    expect(refusalOf(bench, add('root'))).toBe('USER_EXISTS')
    expect(refusalOf(bench, { kind: 'removeUser', name: 'root' })).toBe('INVALID_ARGUMENT')
    expect(refusalOf(bench, { kind: 'changeUser', name: 'root', fields: { administer: [] } })).toBe('INVALID_ARGUMENT')
    expect(refusalOf(bench, { kind: 'changeUser', name: 'ann', fields: {} })).toBe('NO_SUCH_USER')
    expect(refusalOf(bench, { kind: 'removeRole', name: 'ann' })).toBe('NO_SUCH_USER')
    expect(refusalOf(bench, add('ann', { subscribe: ['a/#/b'] }))).toBe('INVALID_FILTER')
    for (const name of ['', 'a/b', '+', '#', 'a:b', '%u', ' a', 'a\0', 'x'.repeat(129)])
      expect(refusalOf(bench, add(name)), name).toBe('INVALID_ARGUMENT')
  })

  test('count before their change has committed, so two administrators cannot remove each other at the same time', () => {
    const bench = benchWith(add('ann', { administer: ['#'] }))
    bench.engine.commands.users.change({ kind: 'removeUser', name: 'ann' }, bench.nowMs)
    expect(refusalOf(bench, { kind: 'removeUser', name: 'root' })).toBe('INVALID_ARGUMENT')
    expect(refusalOf(bench, { kind: 'removeUser', name: 'ann' })).toBe('NO_SUCH_USER')
  })

  test('can be administrators through a role, which then cannot be removed', () => {
    const role: UserChange = {
      kind: 'putRole',
      role: { name: 'operators', publish: [], subscribe: [], administer: ['#'] },
    }
    const bench = benchWith(role, add('ann', { roles: ['operators'] }))
    bench.changeUsers({ kind: 'removeUser', name: 'root' })
    expect(refusalOf(bench, { kind: 'removeRole', name: 'operators' })).toBe('INVALID_ARGUMENT')
  })
})

test('a user can only get existing roles, and a role that was removed later prevents no other change', () => {
  const role: UserChange = { kind: 'putRole', role: { name: 'device', publish: ['a'], subscribe: [], administer: [] } }
  const bench = benchWith(role)
  expect(refusalOf(bench, add('ann', { roles: ['devcie'] }))).toBe('NO_SUCH_USER')
  bench.changeUsers(add('ann', { roles: ['device', 'monitor'] }), { kind: 'removeRole', name: 'device' })
  bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: ['b'] } })
  expect(refusalOf(bench, { kind: 'changeUser', name: 'ann', fields: { roles: ['device'] } })).toBe('NO_SUCH_USER')
})

describe('tokens', () => {
  const token = (name: string): UserChange => ({
    kind: 'addToken',
    token: { user: 'ann', name, secret: `of ${name}`, expiresAtMs: null },
  })
  const change = (fields: Partial<User>): UserChange => ({ kind: 'changeUser', name: 'ann', fields })
  /** Whether the user has the token, according to the log from its start. */
  const hasToken = (bench: EngineBench) => {
    const users = new Users()
    for (const [offset, record] of bench.controlRecords().entries())
      if (USER_RECORD_KINDS.some((kind) => kind === record.kind)) users.apply(record as UserRecord, offset)
    return users.tokenBySecret('of ci') !== undefined
  }

  test('expire with the password of their user, and not with other changes', () => {
    const bench = benchWith(add('ann'), token('ci'))
    bench.changeUsers(change({ publish: ['a'] }))
    expect(hasToken(bench)).toBe(true)
    bench.changeUsers(change({ secret: 'new' }))
    expect(hasToken(bench)).toBe(false)
    bench.changeUsers(token('ci'))
    expect(hasToken(bench)).toBe(true)
  })

  test('cannot be created with an old password while a new one is being stored', () => {
    const bench = benchWith(add('ann'))
    bench.engine.commands.users.change(change({ secret: 'new' }), bench.nowMs, 'root')
    for (const late of [token('ci'), change({ secret: 'old' })])
      expect(() => bench.engine.commands.users.change(late, bench.nowMs, 'ann')).toThrow('is being changed')
    bench.commitAll()
    bench.engine.commands.users.change(token('ci'), bench.nowMs, 'ann')
  })
})

describe('a change applies to connected clients', () => {
  const reads = (...subscribe: string[]) => ({ subscribe })

  test('a removed user is disconnected at once, and nothing is kept for it', () => {
    const bench = benchWith(add('ann', reads('a')), add('bob', reads('a')))
    for (const [at, user] of ['ann', 'bob'].entries()) {
      bench.connectAs(user, at + 1, 'c')
      bench.sendSubscribe(at + 1, 1, ['a'], { name: 's' })
      bench.connectAs(user, at + 11, 'away')
      bench.subscribe(at + 11, 1, ['a'], { name: 's' })
      bench.cut(at + 11)
    }
    bench.commitAll()
    bench.changeUsers({ kind: 'removeUser', name: 'ann' })
    bench.commitAll()
    expect(bench.takeRefusal(1)).toBe('AUTH_FAILED')
    expect(bench.takeRefusal(2)).toBe(undefined)
    expect(bench.engine.stats).toMatchObject({ sessions: 2, durableSubscriptions: 2, connections: 1 })
  })

  test('a new password disconnects clients that used the old one', () => {
    const bench = benchWith(add('ann'))
    bench.connectAs('ann', 1, 'c')
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: ['a'] } })
    expect(bench.closed.size).toBe(0)
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { secret: 'new' } })
    expect(bench.takeRefusal(1)).toBe('AUTH_FAILED')
  })

  test('an old password that stays valid keeps its clients connected, until the next change', () => {
    const bench = benchWith(add('ann', { subscribe: ['a'] }))
    bench.connectAs('ann', 1, 'c')
    expect(bench.takeConnack(1)).toBeDefined()
    const change = (secret: string, oldUntilMs?: number): UserChange => ({
      ...{ kind: 'changeUser', name: 'ann', fields: { secret } },
      ...(oldUntilMs !== undefined && { oldUntilMs }),
    })
    bench.changeUsers(change('new', 5000))
    expect(bench.closed.size).toBe(0)
    const old = { secret: 'of ann', untilMs: 5000 }
    expect(bench.engine.users.get('ann')).toMatchObject({ secret: 'new', old })
    const restored = restoredFrom(bench.engine.snapshotEntries())
    expect(restored.users.get('ann')).toEqual(bench.engine.users.get('ann'))
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: ['b'] } })
    expect(bench.engine.users.get('ann')!.old).toEqual(old)
    bench.changeUsers(change('newest'))
    expect(bench.engine.users.get('ann')!.old).toBeUndefined()
    expect(bench.takeRefusal(1)).toBe('AUTH_FAILED')
  })

  test('a message can ask for replies only in topics where its sender has permissions, or where clients expect replies', () => {
    const bench = benchWith(add('ann', { publish: ['q', 'mine'], subscribe: ['answers/#'] }))
    bench.connectAs('ann', 1, 'c', { features: [DEFLATE_FEATURE] })
    const ask = (replyTo: string, isCompressed = false) => {
      const requestId = bench.publish(1, 'q', ['x', 'y'], { headers: { a: 'b', 'reply-to': replyTo }, isCompressed })
      const isAnswer = (packet: Packet) => 'requestId' in packet && packet.requestId === requestId
      const answer = bench.sent.get(1)?.find(isAnswer)
      return answer?.type === PacketType.ERROR ? answer.code : answer?.type
    }
    for (const topic of ['answers/1', 'mine', 'reply/f81d']) expect(ask(topic), topic).toBe(PacketType.PUBACK)
    for (const topic of ['secret', 'reply/a/b', 'cmd/stop <a@b.c>', '$SYS/x'])
      expect(ask(topic), topic).toBe('NOT_AUTHORIZED')
    expect([ask('mine', true), ask('secret', true)]).toEqual([PacketType.PUBACK, 'NOT_AUTHORIZED'])
    const addresses = [
      'bob@example.com',
      'Ann <a@b.c>',
      '"Sales/EU" <a@b.c>',
      'a@b.c, d@e.f',
      'https://example.com/done',
      '+49 30 1234',
      '',
    ]
    for (const address of addresses) expect(ask(address), address).toBe(PacketType.PUBACK)
    // An address that a permission names is a topic.
    bench.changeUsers(add('bob', { subscribe: ['bob@example.com/#'] }))
    expect(ask('bob@example.com')).toBe('NOT_AUTHORIZED')
  })

  test.each(['the user', 'its role'])('a permission that is withdrawn from %s can no longer be used', (from) => {
    const role = (publish: string[], subscribe: string[]): UserChange => ({
      kind: 'putRole',
      role: { name: 'r', publish, subscribe, administer: [] },
    })
    const own = (publish: string[], subscribe: string[]): UserChange => ({
      kind: 'changeUser',
      name: 'ann',
      fields: { publish, subscribe },
    })
    const give = from === 'the user' ? own : role
    const bench = benchWith(role([], []), add('ann', { roles: ['r'] }), give(['a'], ['a']))
    bench.connectAs('ann', 1, 'c')
    bench.sendSubscribe(1, 1, ['a'])
    bench.publish(1, 'a', ['m'])
    expect(bench.take(1).filter(({ type }) => type === PacketType.ERROR)).toEqual([])

    bench.changeUsers(give([], ['a']))
    bench.sendPublish(1, 'a', ['m'])
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect(bench.closed.size).toBe(0)
    // The client reconnects by itself and learns which subscription is no longer allowed.
    bench.changeUsers(give([], []))
    expect(bench.takeRefusal(1)).toBe('CONNECTION_LOST')
    bench.connectAs('ann', 2, 'c')
    bench.sendSubscribe(2, 1, ['a'])
    expect(bench.takeRefusal(2)).toBe('NOT_AUTHORIZED')
  })
})

test('a client gains nothing through %c/# by choosing the topics of others as its id, and loses nothing to readers', () => {
  const own = ['%c/#']
  const bench = benchWith(add('fleet', { publish: own, subscribe: own }))
  const mayPublish = (clientId: string, user = 'fleet') => {
    bench.connectAs(user, 1, clientId)
    bench.publish(1, `${clientId}/state`, ['m'])
    const isRefused = bench.take(1).some(({ type }) => type === PacketType.ERROR)
    bench.cut(1)
    return !isRefused
  }
  expect(mayPublish('hr')).toBe(true)
  bench.connectAs('fleet', 2, 'hr')
  bench.subscribe(2, 1, ['hr/#'])
  bench.changeUsers(add('dashboard', { subscribe: ['hr/#', 'd7/#'] }))
  expect(bench.closed.has(2)).toBe(false)
  expect([mayPublish('d7'), mayPublish('dead')]).toEqual([true, false])
  bench.changeUsers(add('ann', { publish: ['hr/#'] }))
  expect(bench.takeRefusal(2)).toBe('CONNECTION_LOST')
  expect([mayPublish('hr'), mayPublish('d7'), mayPublish('ann')]).toEqual([false, true, true])
  // With %u, every user has topics of their own name. Unlike a client id, a user's name cannot be chosen by the client.
  bench.changeUsers({ kind: 'putRole', role: { name: 'r', publish: ['%u/#'], subscribe: [], administer: [] } })
  expect([mayPublish('ann'), mayPublish('fleet')]).toEqual([false, true])
  bench.changeUsers({ kind: 'removeUser', name: 'ann' })
  expect([mayPublish('hr'), mayPublish('ann')]).toEqual([true, true])
})

describe('members of a group read only allowed topics', () => {
  const putGroup = (bench: GroupBench, filter: string) => {
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: [filter] }, undefined, nowMs))
  }
  const benchWithMember = () => {
    const bench = new GroupBench()
    bench.changeUsers(ROOT, add('ann', { subscribe: ['jobs/#'] }))
    bench.connectAs('root', 9, null)
    bench.connectAs('ann', 1, 'c', { features: ['deflate'] })
    bench.sendJoin(1, 'g')
    bench.commitAll()
    return bench
  }

  test('members whose right is withdrawn get no further messages', () => {
    const bench = benchWithMember()
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: ['x'] } })
    expect(bench.closed.size).toBe(0)
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { subscribe: [] } })
    expect(bench.takeRefusal(1)).toBe('CONNECTION_LOST')
  })

  test('members give their reasons in dead letters, but not in a topic of others or a denied one', () => {
    const bench = benchWithMember()
    const fail = (reason: string) => {
      bench.publish(9, 'jobs/a', ['m'])
      bench.settle(1, bench.takeHanded(1), 'dead', { reason })
    }
    fail('only subscribes')
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { deny: ['dead/#'] } })
    fail('denied')
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { deny: [] } })
    const payroll = { filters: ['hr/#'], deadLetterTopic: 'dead/g' }
    bench.command(({ groups }, nowMs) => groups.put('payroll', payroll, undefined, nowMs))
    fail('call 555-0100')
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: ['dead/g'] } })
    fail('no such customer')
    expect(bench.stored('dead/g').map(({ headers }) => headers!['dead-cause'])).toEqual([
      'only subscribes',
      expect.stringContaining('the consumer may not publish to dead/g'),
      expect.stringContaining('the consumer may not publish to dead/g'),
      'no such customer',
    ])
    // Users who may read the group's topics see all reasons.
    expect(bench.engine.listing.deadOf('g', 0, 10).map(({ error }) => error)).toEqual([
      undefined,
      'denied',
      'call 555-0100',
      undefined,
    ])
  })

  test('members can publish in a transaction only what they may at the time when it is stored, even if it has waited for the group', () => {
    const bench = benchWithMember()
    const publish = (topics: string[]): UserChange => ({ kind: 'changeUser', name: 'ann', fields: { publish: topics } })
    bench.changeUsers(publish(['x']))
    bench.publish(9, 'jobs/a', ['m'])
    const [handed] = bench.takeHanded(1)
    bench.engine.commands.users.change(publish([]), bench.nowMs)
    bench.engine.commands.groups.put('g', { maxAttempts: 3 }, undefined, bench.nowMs)
    const acks = [{ subscriptionId: 1, messages: [handed!.dispatchId, handed!.offset, handed!.offset + 1] }]
    bench.request(1, { type: PacketType.TRANSACT, requestId: 77, acks, batches: [batchOf('x', ['m'])] })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    expect(bench.stored('x')).toEqual([])
  })

  test('members do not learn the topics of another group', () => {
    const bench = benchWithMember()
    putGroup(bench, 'secret/#')
    bench.connectAs('ann', 2, 'c', { features: ['deflate'] })
    for (const settings of [{ filters: ['jobs/#'] }, {}]) {
      bench.take(2)
      bench.sendJoin(2, 'g', { settings })
      const answer = bench.take(2)
      expect(answer).toMatchObject([{ type: PacketType.ERROR, code: 'NOT_AUTHORIZED' }])
      expect(JSON.stringify(answer)).not.toContain('secret')
    }
  })

  test('if the group gets other topics, members without the permission to read them receive nothing of these', () => {
    const bench = benchWithMember()
    putGroup(bench, 'jobs/a')
    expect(bench.closed.size).toBe(0)
    bench.sendPublish(9, 'secret/a', ['m'])
    bench.engine.commands.groups.put('g', { filters: ['secret/#'] }, undefined, bench.nowMs)
    bench.publish(9, 'secret/a', ['m'])
    const packets = bench.take(1)
    expect(packets.filter(({ type }) => type === PacketType.DISPATCH)).toEqual([])
    expect(packets.at(-1)).toMatchObject({ type: PacketType.DISCONNECT, code: 'CONNECTION_LOST' })
  })
})

describe('sessions belong to the user', () => {
  const everything = { publish: ['#'], subscribe: ['#'] }

  test('another user with the same client id does not end the connection, and does not get the kept messages', () => {
    const bench = benchWith(add('ann', everything), add('bob', everything))
    bench.connectAs('ann', 1, 'c')
    bench.subscribe(1, 1, ['a'], { name: 's' })
    bench.take(1)
    bench.connectAs('bob', 2, 'c', { cleanSession: true })
    expect(bench.takeConnack(2)).toMatchObject({ clientId: 'c', sessionPresent: false })
    bench.connectAs('bob', 3, 'c')
    expect(bench.closed).toEqual(new Set([2]))
    bench.publish(3, 'a', ['m'])
    expect(bench.takeTexts(1)).toEqual(['m'])
  })

  test('sessions from before there were users go to the first user who connects with the client id and may read them', () => {
    const bench = connected()
    bench.subscribe(1, 1, ['a'], { name: 's' })
    bench.cut(1)
    bench.changeUsers(ROOT, add('ann', everything), add('bob', { subscribe: ['b'] }))
    bench.connectAs('root', 5, null)
    bench.publish(5, 'a', ['kept'])

    bench.connectAs('bob', 2, 'c')
    expect(bench.takeConnack(2)).toMatchObject({ sessionPresent: false })
    bench.connectAs('ann', 3, 'c')
    expect(bench.takeConnack(3)).toMatchObject({ sessionPresent: true })
    bench.crash()
    bench.connectAs('ann', 3, 'c')
    bench.subscribe(3, 1, ['a'], { name: 's' })
    expect(bench.takeTexts(3)).toEqual(['kept'])
    bench.connectAs('root', 4, 'c')
    expect(bench.takeConnack(4)).toMatchObject({ sessionPresent: false })
  })

  /** Packet ids of the messages that the session of a connection has stored and not released. */
  const receivedOf = (bench: EngineBench, connectionId: number): readonly number[] | undefined => {
    bench.engine.handlePacket(connectionId, { type: SessionPacketType.RESUME, requestId: 100 }, bench.nowMs)
    bench.commitAll()
    const answers = (bench.sent.get(connectionId) ?? []) as EngineAnswer[]
    const resumed = answers.find((packet) => packet.type === SessionPacketType.RESUMED)
    return resumed?.type === SessionPacketType.RESUMED ? resumed.received : undefined
  }

  /**
   * A client sends a message of QoS 2 and loses its connection before it releases the packet id. After that, users are
   * added.
   */
  const benchWithPublisher = ({ subscribes = false } = {}): EngineBench => {
    const bench = connected()
    if (subscribes) bench.sendSubscribe(1, 1, ['a'], { name: 's' })
    const batch = batchOf('a', ['once'], { qos: 2 })
    const packet = { type: SessionPacketType.PUBLISH_ONCE, requestId: 102, batch, packetIds: [7] }
    bench.engine.handlePacket(1, { type: SessionPacketType.RESUME, requestId: 100 }, bench.nowMs)
    bench.engine.handlePacket(1, packet, bench.nowMs)
    bench.commitAll()
    bench.cut(1)
    bench.changeUsers(ROOT, add('ann', everything))
    return bench
  }

  test('a client that only publishes keeps its packet ids when users are added, so it can send again', () => {
    const bench = benchWithPublisher()
    bench.connectAs('ann', 2, 'c')
    expect(bench.sent.get(2)).toMatchObject([{ sessionPresent: true }])
    expect(receivedOf(bench, 2)).toEqual([7])
    bench.crash()
    bench.connectAs('ann', 2, 'c')
    expect(receivedOf(bench, 2)).toEqual([7])
  })

  test('nothing of a session that was ended by a clean one comes back, even from before there were users', () => {
    const bench = benchWithPublisher({ subscribes: true })
    bench.connectAs('ann', 2, 'c', { cleanSession: true, sessionExpirySec: 0 })
    expect(bench.takeConnack(2)).toMatchObject({ sessionPresent: false })
    bench.leave(2)
    bench.connectAs('ann', 3, 'c')
    expect(receivedOf(bench, 3)).toEqual([])
  })

  test('a will is published only while its user may publish it', () => {
    const bench = benchWith(add('ann', { publish: ['w'] }))
    const will = batchOf('w', ['lost'], { id: 9 })
    const loseClient = (connectionId: number) => {
      bench.connectAs('ann', connectionId, 'c', { will, willDelaySec: 10 })
      bench.lose(connectionId)
    }
    loseClient(1)
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: [] } })
    bench.pass(20_000)
    expect(bench.dataBatches()).toHaveLength(0)
    bench.changeUsers({ kind: 'changeUser', name: 'ann', fields: { publish: ['w'] } })
    loseClient(2)
    bench.pass(20_000)
    expect(bench.dataBatches()).toHaveLength(1)
  })

  test('a user cannot publish as the producer of another user', () => {
    const bench = benchWith(add('ann', everything), add('bob', everything))
    bench.connectAs('ann', 1, 'c')
    bench.sendPublish(1, 'a', ['m'], { id: 7 })
    bench.connectAs('bob', 2, 'c')
    bench.sendPublish(2, 'a', ['forged'], { id: 7, sequence: 1 })
    expect(bench.takeRefusal(2)).toBe('NOT_AUTHORIZED')
    expect(bench.closed.size).toBe(0)
  })

  test("also after a restart a user cannot disturb another user's producer, by a message or by a will", () => {
    const bench = benchWith(add('ann', everything), add('bob', everything))
    bench.connectAs('ann', 1, 'c')
    bench.sendPublish(1, 'a', ['m'], { id: 7 })
    bench.publish(1, 'a', ['m'], { id: 7, sequence: 1 })
    expect(bench.controlRecords().filter(({ kind }) => kind === 'producerOwner')).toHaveLength(1)
    bench.crash()
    bench.connectAs('bob', 1, 'c')
    bench.sendPublish(1, 'a', ['forged'], { id: 7, sequence: 2 })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    bench.connectAs('bob', 2, 'd', { will: batchOf('a', ['forged'], { id: 7, sequence: 2 }) })
    expect(bench.takeRefusal(2)).toBe('NOT_AUTHORIZED')
    bench.connectAs('ann', 3, 'c')
    bench.publish(3, 'a', ['next'], { id: 7, sequence: 2 })
    expect(bench.takeRefusal(3)).toBe(undefined)
    expect(bench.dataBatches()).toHaveLength(3)
  })

  test("a user cannot disturb another user's producer if the producer was forgotten meanwhile, and has published again on the same connection", () => {
    const bench = benchWith(add('ann', everything), add('bob', everything))
    bench.connectAs('ann', 1, 'c', { keepAliveSec: 3600 })
    bench.publish(1, 'a', ['m'], { id: 7, packedMs: bench.nowMs })
    for (let hour = 0; hour < 8 * 24; hour++) {
      bench.pass(3_600_000)
      bench.engine.handlePacket(1, { type: PacketType.PINGREQ, requestId: 1 }, bench.nowMs)
    }
    expect(bench.engine.stats['producers']).toBe(0)
    bench.publish(1, 'a', ['m'], { id: 7, epoch: 1, packedMs: bench.nowMs })
    expect(bench.dataBatches()).toHaveLength(2)
    bench.crash()
    bench.connectAs('bob', 1, 'c')
    bench.sendPublish(1, 'a', ['forged'], { id: 7, epoch: 1, sequence: 1 })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
  })
})

test('a publisher of QoS 0 learns from time to time that it may not publish, but not for each message', () => {
  const bench = benchWith(add('ann'))
  bench.connectAs('ann', 1, 'c')
  bench.take(1)
  const publish = () =>
    bench.packet(1, { type: PacketType.PUBLISH, requestId: 0, batch: batchOf('a', ['m'], { qos: 0 }) })
  for (let i = 0; i < 5; i++) publish()
  expect(bench.take(1)).toMatchObject([{ type: PacketType.ERROR, requestId: 0, code: 'NOT_AUTHORIZED' }])
  expect(bench.engine.stats).toMatchObject({ droppedMessages: 5 })
  bench.pass(10_000)
  publish()
  expect(bench.take(1)).toHaveLength(1)
})

describe('single sign-on', () => {
  const tokenOf = (name: string, expiresAtMs: number | null, user = 'ann') => ({
    user,
    name,
    secret: user + name,
    expiresAtMs,
  })
  const signIn = (token: ReturnType<typeof tokenOf>, secret = 'oidc$ann'): UserChange => ({
    kind: 'signIn',
    secret,
    roles: ['monitor'],
    token,
  })
  const addToken = (token: ReturnType<typeof tokenOf>): UserChange => ({ kind: 'addToken', token })

  test("removes only the user's expired sessions, and keeps its denials", () => {
    const bench = benchWith(add('ann', { secret: 'oidc$ann', deny: ['pay'] }))
    const kept = [tokenOf('script', 0), tokenOf('console 1', 0, 'root'), tokenOf('console live', bench.nowMs + 1e6)]
    const expired = Array.from({ length: 1001 }, (_, i) => tokenOf(`console ${i}`, 0))
    const added = tokenOf('console new', null)
    bench.changeUsers(...[...kept, ...expired].map(addToken), signIn(added))
    expect([...bench.state.users.tokens()]).toEqual([...kept, added])
    expect(bench.state.users.get('ann')).toMatchObject({ roles: ['monitor'], deny: ['pay'] })
  })

  test('makes one user of a person who signs in under two names at once', () => {
    const bench = benchWith()
    bench.engine.commands.users.change(signIn(tokenOf('t', null)), bench.nowMs)
    expect(refusalOf(bench, signIn(tokenOf('t', null, 'anna')))).toBe('UNAVAILABLE')
  })

  test('takes neither the name anonymous, nor that of a user who has not committed yet', () => {
    const bench = benchWith()
    bench.engine.commands.users.change(add('ann'), bench.nowMs)
    for (const user of ['ann', 'anonymous'])
      expect(refusalOf(bench, signIn(tokenOf('t', null, user)))).toBe('USER_EXISTS')
  })
})
