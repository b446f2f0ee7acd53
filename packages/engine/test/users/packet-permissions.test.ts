import { type Packet, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { PACKET_PERMISSIONS } from '../../src/users/packet-permissions.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'
import { GroupBench, type Handed } from '../support/group-bench.js'

const EVERYTHING = { publish: ['#'], subscribe: ['#'], administer: ['#'] }
const NOTHING = { publish: [], subscribe: [], administer: [] }

/** A sample of each packet type that needs a permission to topics. */
const SAMPLES: { readonly [name: string]: Packet } = {
  INTERESTREQ: { type: PacketType.INTERESTREQ, requestId: 7, topic: 'a' },
  PUBLISH: { type: PacketType.PUBLISH, requestId: 7, batch: batchOf('a', ['m']) },
  SUBSCRIBE: {
    type: PacketType.SUBSCRIBE,
    requestId: 7,
    subscriptionId: 1,
    filters: ['a'],
    qos: 1,
    name: 's',
    from: { kind: 'new' },
    creditMessages: 1,
    creditBytes: 1,
    retained: false,
  },
  JOIN: {
    type: PacketType.JOIN,
    requestId: 7,
    subscriptionId: 1,
    group: 'g',
    settings: { filters: ['a'] },
    from: { kind: 'new' },
    creditMessages: 1,
    creditBytes: 1,
  },
  PUBLIST: { type: PacketType.PUBLIST, publishes: [{ requestId: 7, batch: batchOf('a', ['m']) }] },
  PUBID: {
    ...{
      type: PacketType.PUBID,
      requestId: 7,
      dedupeId: 'i',
      dedupeMs: 1000,
      callId: 1,
      heldMs: 0,
      isReplacing: false,
    },
    batch: batchOf('a', ['m']),
  },
  PUBIDS: {
    type: PacketType.PUBIDS,
    requestId: 7,
    call: { caller: 1, number: 0, floor: 0, heldMs: 0 },
    ids: { ids: ['i'], dedupeMs: 1000, isReplacing: false, callId: 2 },
    batch: batchOf('a', ['m'], { id: 5 }),
  },
  SCHEDULE: {
    type: PacketType.SCHEDULE,
    requestId: 7,
    name: 's',
    settings: { everyMs: 1000 },
    message: batchOf('a', ['m']),
  },
  TRANSACT: { type: PacketType.TRANSACT, requestId: 7, acks: [], batches: [batchOf('a', ['m'])] },
}

const needy = Object.entries(PACKET_PERMISSIONS).filter(
  // Packets that ask about a group are tested in groups/operating/inquiring.test.ts, those that ask about schedules
  // in schedules/schedule-requests.test.ts, and those that ask about jobs in jobs/job-requests.test.ts. QUEUEREQ is
  // tested in e2e/test/full/queues, and WRITES in jobs/output/output-writes.test.ts.
  ([name, permission]) =>
    (permission === 'publish' || permission === 'subscribe') &&
    !['LISTREQ', 'SCHEDREQ', 'JOBREQ', 'TENANTREQ', 'QUEUEREQ', 'WRITES'].includes(name),
)

test.each(needy)('%s without the permission to %s is refused and changes nothing, and succeeds with it', (name) => {
  const bench = new EngineBench()
  const user = { secret: 's', roles: [] }
  bench.changeUsers(
    { kind: 'addUser', user: { ...user, ...EVERYTHING, name: 'may' } },
    { kind: 'addUser', user: { ...user, ...NOTHING, name: 'may not' } },
  )
  bench.connectAs('may not', 1, 'c')
  bench.connectAs('may', 2, 'c')
  for (const connectionId of [1, 2]) bench.take(connectionId)
  expect(Object.keys(SAMPLES), `${name} needs a sample here`).toContain(name)
  const sample = SAMPLES[name]!
  const batches = bench.log.length
  bench.packet(1, sample)
  expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
  expect(bench.log).toHaveLength(batches)
  bench.request(2, sample)
  expect(bench.takeRefusal(2)).toBe(undefined)
  expect(bench.log.length > batches).toBe(name !== 'INTERESTREQ')
})

/**
 * Samples of packets that refer to a connection's own state: a message delivered to subscription 1, or one delivered to
 * member 2 of a group.
 */
const OWN_SAMPLES: { readonly [name: string]: (offset: number, handed: Handed) => Packet } = {
  UNSUBSCRIBE: () => ({ type: PacketType.UNSUBSCRIBE, requestId: 7, subscriptionId: 1, forget: true }),
  ACK: (offset) => ({ type: PacketType.ACK, requestId: 7, subscriptionId: 1, ranges: [offset, offset + 1] }),
  CREDIT: () => ({ type: PacketType.CREDIT, subscriptionId: 1, messages: 1, bytes: 1 }),
  LAGREQ: () => ({ type: PacketType.LAGREQ, requestId: 7, subscriptionId: 1 }),
  PINGREQ: () => ({ type: PacketType.PINGREQ, requestId: 7 }),
  FENCEREQ: () => ({ type: PacketType.FENCEREQ, requestId: 7, name: 'outbox', token: 1, topics: [] }),
  WITHDRAW: () => ({ type: PacketType.WITHDRAW, requestId: 7 }),
  PINGRESP: () => ({ type: PacketType.PINGRESP, requestId: 7 }),
  DISCONNECT: () => ({ type: PacketType.DISCONNECT, code: null, message: '' }),
  BEGIN: (_, { dispatchId, offset }) => ({
    ...{ type: PacketType.BEGIN, requestId: 7, subscriptionId: 2, isStored: true },
    messages: [dispatchId, offset, offset + 1],
  }),
  DEATHREQ: () => ({ type: PacketType.DEATHREQ, subscriptionId: 2, isListening: true }),
  PROGRESS: (_, { offset }) => ({ type: PacketType.PROGRESS, subscriptionId: 2, offset, value: Uint8Array.of(1) }),
  SETTLE: (_, { dispatchId, offset }) => ({
    ...{ type: PacketType.SETTLE, requestId: 7, subscriptionId: 2, outcome: 'done', delayMs: null, reason: null },
    messages: [dispatchId, offset, offset + 1],
  }),
}
const CHANGING = ['UNSUBSCRIBE', 'ACK', 'BEGIN', 'SETTLE']
const owned = Object.entries(PACKET_PERMISSIONS).filter(([, permission]) => permission === 'own')

test.each(owned)("%s cannot change what another user's connection has, and works for the own connection", (name) => {
  const bench = new GroupBench()
  for (const user of ['ann', 'bob'])
    bench.changeUsers({ kind: 'addUser', user: { name: user, secret: 's', roles: [], ...EVERYTHING } })
  bench.connectAs('ann', 1, 'c', { features: ['deflate'] })
  bench.sendSubscribe(1, 1, ['a'], { name: 's' })
  bench.packet(1, { ...SAMPLES['JOIN'], subscriptionId: 2, settings: { filters: ['b'] } } as Packet)
  bench.connectAs('bob', 2, 'c')
  bench.publish(2, 'a', ['m'])
  const [{ offset } = { offset: -1 }] = bench.takeDelivered(1)
  bench.publish(2, 'b', ['m'])
  const [handed] = bench.takeHanded(1)
  expect(Object.keys(OWN_SAMPLES), `${name} needs a sample here`).toContain(name)
  const sample = OWN_SAMPLES[name]!(offset, handed!)
  const batches = bench.log.length
  bench.request(2, sample)
  expect(bench.log).toHaveLength(batches)
  expect(bench.closed).not.toContain(1)
  bench.request(1, sample)
  // The broker has not sent a PINGREQ, so PINGRESP is an error.
  expect(bench.takeRefusal(1)).toBe(name === 'PINGRESP' ? 'PROTOCOL_ERROR' : undefined)
  if (CHANGING.includes(name)) expect(bench.log.length).toBeGreaterThan(batches)
})

test('CONNECT of an unknown client is refused without any change, and so is one with a will that its user may not publish', () => {
  const bench = new EngineBench()
  bench.changeUsers(
    { kind: 'addUser', user: { name: 'root', secret: 's', roles: [], ...EVERYTHING } },
    { kind: 'addUser', user: { name: 'ann', secret: 's', roles: [], ...NOTHING, publish: ['a'] } },
  )
  const batches = bench.log.length
  const willTo = (topic: string) => ({ will: batchOf(topic, ['lost'], { id: 9 }) })
  bench.connect(1, 'c')
  expect(bench.takeRefusal(1)).toBe('AUTH_FAILED')
  bench.connectAs('ann', 2, 'c', willTo('b'))
  expect(bench.takeRefusal(2)).toBe('NOT_AUTHORIZED')
  expect(bench.log).toHaveLength(batches)
  bench.connectAs('ann', 3, 'c', willTo('a'))
  expect(bench.takeConnack(3)).toMatchObject({ clientId: 'c' })
})
