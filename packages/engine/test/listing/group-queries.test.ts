import { type ListreqPacket, PacketType, type RetryreqPacket } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GroupBench, working } from '../support/group-bench.js'

const LIST: ListreqPacket = {
  ...{ type: PacketType.LISTREQ, requestId: 7, group: 'g', state: 'waiting', from: 0, countMax: 10 },
}
const RETRY: RetryreqPacket = { type: PacketType.RETRYREQ, requestId: 8, group: 'g', isCancelled: false, offsets: [] }

test('a client outside of the group can list its messages, and have them retried or cancelled', () => {
  const bench = working(['a', 'b', 'c'], { settings: { filters: ['jobs/#'], retry: { delaysMs: [60_000] } } })
  const [a, b, c] = bench.takeHanded(1)
  bench.settle(1, [a!, b!], 'retry', { reason: 'no answer' })
  bench.connect(2, 'operator')
  bench.take(2)
  const ask = (packet: Partial<ListreqPacket> | Partial<RetryreqPacket>) => {
    bench.request(2, { ...('type' in packet ? RETRY : LIST), ...packet } as never)
    return bench.take(2)
  }
  expect(ask({})).toMatchObject([
    {
      requestId: 7,
      messages: [
        { offset: a!.offset, attempts: 1, atMs: bench.nowMs + 60_000, clientId: null, error: 'no answer' },
        { offset: b!.offset },
      ],
    },
  ])
  expect(ask({ state: 'in work' })).toMatchObject([
    {
      messages: [
        { offset: c!.offset, attempts: 1, atMs: bench.nowMs, clientId: 'c1', remote: 'client-1', error: null },
      ],
    },
  ])
  const { type } = RETRY
  expect(ask({ type, offsets: [a!.offset, a!.offset, c!.offset] })).toMatchObject([{ requestId: 8, count: 1 }])
  expect(ask({ type, isCancelled: true, offsets: [b!.offset] })).toMatchObject([{ requestId: 8, count: 1 }])
  expect(ask({ type, isCancelled: true, offsets: [b!.offset] })).toMatchObject([{ requestId: 8, count: 0 }])
  expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 2 }])
  expect(ask({})).toMatchObject([{ messages: [] }])
  expect(ask({ group: 'h' })).toMatchObject([{ code: 'NO_SUCH_GROUP' }])
})

test('listing needs the permission to subscribe to the topics of the group, and a change the permission to administer them', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['a'] } })
  const permissions = { publish: [], subscribe: [], administer: [] }
  const user = { secret: 's', roles: [] }
  bench.changeUsers(
    { kind: 'addUser', user: { ...user, name: 'root', publish: ['#'], subscribe: ['#'], administer: ['#'] } },
    { kind: 'addUser', user: { ...user, ...permissions, name: 'none' } },
    { kind: 'addUser', user: { ...user, ...permissions, name: 'reader', subscribe: ['a'] } },
  )
  const refusals = ['none', 'reader', 'root'].map((name, i) => {
    bench.connectAs(name, 10 + i, 'c')
    return [LIST, RETRY].map((packet) => {
      bench.take(10 + i)
      bench.request(10 + i, packet)
      return bench.takeRefusal(10 + i)
    })
  })
  expect(refusals).toEqual([
    ['NO_SUCH_GROUP', 'NO_SUCH_GROUP'],
    [undefined, 'NOT_AUTHORIZED'],
    [undefined, undefined],
  ])
})

test('a user who may only read the topics of a group does not learn who works in it', () => {
  const bench = new GroupBench()
  const all = { publish: ['#'], subscribe: ['#'], administer: ['#'] }
  const reader = { publish: [], subscribe: ['a'], administer: [] }
  bench.changeUsers(
    { kind: 'addUser', user: { secret: 's', roles: [], name: 'root', ...all } },
    { kind: 'addUser', user: { secret: 's', roles: [], name: 'reader', ...reader } },
  )
  bench.connectAs('root', 1, 'worker')
  bench.sendJoin(1, 'g', { settings: { filters: ['a'] } })
  bench.commitAll()
  bench.publish(1, 'a', ['x'])
  const shown = ['root', 'reader'].map((name, i) => {
    bench.connectAs(name, 10 + i, 'c')
    bench.take(10 + i)
    bench.packet(10 + i, { ...LIST, state: 'in work' })
    return bench.take(10 + i)
  })
  expect(shown).toMatchObject([
    [{ messages: [{ offset: expect.any(Number), clientId: 'worker', remote: 'client-1' }] }],
    [{ messages: [{ offset: expect.any(Number), clientId: '', remote: '' }] }],
  ])
})
