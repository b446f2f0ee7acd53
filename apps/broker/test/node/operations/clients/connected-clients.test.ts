import type { ClientInfo, Page } from '@gomq/api'
import { PacketType } from '@gomq/protocol'
import type { MqttClient } from 'mqtt'
import { expect, test } from 'vitest'
import { batchOf } from '../../../harness/packets.js'
import { subscriberScene } from '../../../harness/subscriber-scene.js'

const HOUR_MS = 3_600_000
const SUMMARY = '/v1/clients/summary'
const WHY = '/v1/topics/why?topic=orders'
const WILL = { topic: 'state', payload: Buffer.from('off'), qos: 1, retain: true } as const

/** Acknowledges the next message `x` of `orders` for a client whose stream is paused. */
async function acknowledgeNext({ stream }: MqttClient, qos = 1): Promise<void> {
  const [publishBytes, puback, pubrec] = [13, 0x40, 0x50]
  await expect.poll(() => stream.readableLength).toBeGreaterThanOrEqual(publishBytes)
  const packetId = (stream.read(publishBytes) as Buffer).subarray(-3, -1)
  stream.write(Buffer.of(qos === 1 ? puback : pubrec, 2, ...packetId))
}

test.each([4, 5] as const)(
  'a hung clean session of protocol level %i is stuck until it acknowledges',
  async (protocolVersion) => {
    const { scheduler, get, publish, device } = await subscriberScene({ bob: {} })
    const { client } = await device('board', { protocolVersion, properties: { receiveMaximum: 1 } })
    await client.subscribeAsync(['orders', 'bills'], { qos: 1 })
    const hung = new Promise<() => void>((resolve) => {
      client.handleMessage = (_, done) => resolve(done)
    })
    for (let i = 0; i < 3; i++) await publish('orders')
    const resume = await hung
    await expect.poll(() => get(WHY)).toMatchObject({ readers: [{ lag: 0, unacked: 3 }] })
    expect(await get(SUMMARY)).toMatchObject({ connected: 1, stuck: [] })

    scheduler.move(HOUR_MS)
    const stuck = { clientId: 'board', unacked: 3, isStuck: true }
    expect(await get(WHY)).toMatchObject({ readers: [stuck] })
    expect(await get('/v1/clients')).toMatchObject({ items: [stuck] })
    expect(await get('/v1/clients/subscriptions?clientId=board')).toMatchObject({ items: [stuck, { unacked: 0 }] })
    expect(await get(SUMMARY)).toMatchObject({ stuck: [{ clientId: 'board' }], stuckCount: 1 })
    expect(await get(SUMMARY, 'bob')).toMatchObject({ connected: 0, stuckCount: 0 })
    expect(await get('/v1/troubles')).toMatchObject({ count: 0 })

    client.handleMessage = (_, done) => done()
    resume()
    await expect.poll(() => get(WHY)).toMatchObject({ readers: [{ unacked: 0 }] })
    expect(await get(SUMMARY)).toMatchObject({ stuckCount: 0 })
  },
)

test.each([
  { clean: true, qos: 1 },
  { clean: true, qos: 2 },
  { clean: false, qos: 1 },
] as const)('a slow session is not stuck while it acknowledges: %o', async ({ clean, qos }) => {
  const { scheduler, get, device } = await subscriberScene()
  const { client } = await device('board', { clean })
  const sensor = await device('sensor')
  await client.subscribeAsync('orders', { qos })
  client.stream.unpipe().pause()
  for (let i = 0; i < 3; i++) await sensor.client.publishAsync('orders', 'x', { qos })
  await expect.poll(() => get(WHY)).toMatchObject({ readers: [{ unacked: 3 }] })
  for (let i = 0; i < 2; i++) {
    scheduler.move(HOUR_MS)
    expect(await get(SUMMARY)).toMatchObject({ stuckCount: 1 })
    await acknowledgeNext(client, qos)
    await expect.poll(() => get(SUMMARY)).toMatchObject({ connected: 2, stuckCount: 0 })
  }
})

test.each([
  { name: null, stuckCount: 0 },
  { name: 'durable', stuckCount: 1 },
])('new credit is progress only where nothing is acknowledged: %o', async ({ name, stuckCount }) => {
  const { scheduler, get, publish, subscribe } = await subscriberScene()
  const client = await subscribe('tail', { name, creditMessages: 1 })
  for (let i = 0; i < 3; i++) await publish('orders')
  await client.values(1)
  scheduler.move(HOUR_MS)
  client.send({ type: PacketType.CREDIT, subscriptionId: 1, messages: 1, bytes: 0 })
  await client.values(1)
  expect(await get(SUMMARY)).toMatchObject({ stuckCount })
})

test('a subscriber without acknowledgements is stuck only once it has had no credit for long', async () => {
  const { scheduler, get, publish, subscribe } = await subscriberScene()
  const client = await subscribe('tail', { creditMessages: 2 })
  await publish('orders')
  await client.values(1)
  scheduler.move(HOUR_MS)
  expect(await get(WHY)).toMatchObject({ readers: [{ unacked: null }] })
  await publish('orders')
  await client.values(1)
  expect(await get(SUMMARY)).toMatchObject({ stuckCount: 0 })
  scheduler.move(HOUR_MS)
  expect(await get(WHY)).toMatchObject({ readers: [{ lag: 0, unacked: 2, isStuck: true }] })
  client.send({ type: PacketType.CREDIT, subscriptionId: 1, messages: 2, bytes: 0 })
  await expect.poll(() => get(SUMMARY)).toMatchObject({ stuckCount: 0 })
})

test('a client has its keep-alive and counts, and its will only for users that may read the topic', async () => {
  const { get, device } = await subscriberScene({ mona: { roles: ['monitor'] } })
  const lamp = await device('lamp', { keepalive: 600, will: WILL })
  await device('plain')
  await lamp.client.subscribeAsync('a', { qos: 1 })
  for (const topic of ['a', 'b']) await lamp.client.publishAsync(topic, 'x', { qos: 1 })
  await lamp.received(1)
  const seenBy = async (user: string) => (await get<Page<ClientInfo>>('/v1/clients', user)).items
  expect(await seenBy('root')).toMatchObject([
    {
      keepAliveSec: 600,
      publishedMessages: 2,
      deliveredMessages: 1,
      will: { topic: 'state', value: 'off', qos: 1, retain: true },
    },
    { publishedMessages: 0, deliveredMessages: 0 },
  ])
  expect((await seenBy('mona')).map(({ will }) => will)).toEqual([undefined, null])
})

test('three recent drops name a client, and disconnects by an operator are no drops', async () => {
  const { scheduler, send, get, subscribe, leave } = await subscriberScene({ bob: {} })
  await leave(await subscribe('meter', {}))
  scheduler.move(HOUR_MS)
  for (const droppingCount of [0, 0, 1, 1]) {
    await leave(await subscribe('meter', {}))
    await subscribe('kicked', {})
    await send('DELETE', '/v1/clients?clientId=kicked')
    expect(await get(SUMMARY)).toMatchObject({ droppingCount })
  }
  expect(await get(SUMMARY)).toMatchObject({ dropping: [{ clientId: 'meter', user: 'root' }] })
  expect(await get(SUMMARY, 'bob')).toMatchObject({ dropping: [], droppingCount: 0 })
  scheduler.move(HOUR_MS)
  expect(await get(SUMMARY)).toMatchObject({ droppingCount: 0 })
})

test('[MQTT-3.1.2-8] a client that an operator disconnects gets 0x98, its will is published, and its session stays', async () => {
  const { send, get, publish, device, subscribe } = await subscriberScene()
  const kept = { protocolVersion: 5, clean: false, properties: { sessionExpiryInterval: 3600 } } as const
  const watcher = await subscribe('watcher', { filters: ['state'] })
  const { client } = await device('lamp', { ...kept, will: WILL })
  await client.subscribeAsync('orders', { qos: 1 })
  const reported = new Promise((resolve) => client.once('disconnect', resolve))
  await send('DELETE', '/v1/clients?clientId=lamp')
  expect(await reported).toMatchObject({ reasonCode: 0x98 })
  expect(await watcher.values(1)).toEqual(['off'])
  expect(await get('/v1/clients/history')).toMatchObject({
    items: [{ clientId: 'lamp', reason: 'operator', count: 1 }],
  })
  await publish('orders')
  expect(await (await device('lamp', kept)).texts(1)).toEqual(['x'])
})

test('a client of another user is disconnected although it does not read its socket', async () => {
  const { send, get, publish, device } = await subscriberScene({ ann: { subscribe: ['#'] } })
  const { client } = await device('board', { username: 'ann' })
  await client.subscribeAsync('orders')
  client.stream.unpipe().pause()
  await publish('orders')
  await send('DELETE', '/v1/clients?clientId=board')
  expect(await get(SUMMARY)).toMatchObject({ connected: 0 })
})

test('a disconnect needs the user of a shared id, and tells a monitor that it lacks the permission', async () => {
  const { send, get, remove, device } = await subscriberScene({ ann: {}, mona: { roles: ['monitor'] } })
  await device('twin', { username: 'ann' })
  expect(await remove('/v1/clients?clientId=twin', 'mona')).toMatchObject({ code: 'NOT_AUTHORIZED' })
  await device('twin')
  expect(await remove('/v1/clients?clientId=twin')).toMatchObject({ code: 'INVALID_ARGUMENT' })
  await send('DELETE', '/v1/clients?clientId=twin&user=ann')
  expect(await get('/v1/clients')).toMatchObject({ items: [{ user: 'root' }] })
})

test('a hung shared subscriber is stuck although it still gets messages, until it acknowledges one', async () => {
  const { scheduler, get, publish, device } = await subscriberScene()
  const { client } = await device('board')
  for (const filter of ['$share/g/orders', '$share/idle/bills']) await client.subscribeAsync(filter, { qos: 1 })
  client.stream.unpipe().pause()
  for (const unacked of [1, 2, 3]) {
    await publish('orders')
    await expect.poll(() => get('/v1/clients')).toMatchObject({ items: [{ unacked }] })
    expect(await get(SUMMARY)).toMatchObject({ stuckCount: unacked === 3 ? 1 : 0 })
    scheduler.move(200_000)
  }
  expect(await get('/v1/clients')).toMatchObject({ items: [{ unacked: 3, isStuck: true }] })
  const { items } = await get<Page<object>>('/v1/clients/subscriptions?clientId=board')
  expect(items.filter((item) => 'unacked' in item)).toMatchObject([
    { group: 'g', unacked: 3, isStuck: true },
    { group: 'idle', unacked: 0 },
  ])
  await acknowledgeNext(client)
  await expect.poll(() => get(SUMMARY)).toMatchObject({ connected: 1, stuckCount: 0 })
})

test('the group of a shared subscription keeps its backlog, however long its clients are away', async () => {
  const { get, device } = await subscriberScene()
  const { client } = await device('board')
  await client.subscribeAsync('$share/g/orders', { qos: 1 })
  expect(await get('/v1/groups')).toMatchObject({ items: [{ name: 'g', idleExpirySec: 0 }] })
})

test('a hung clean session is stuck although its messages have expired', async () => {
  const { scheduler, get, publish, device } = await subscriberScene()
  const { client } = await device('board')
  await client.subscribeAsync('orders', { qos: 1 })
  client.stream.unpipe().pause()
  await publish('orders', { ttlMs: 200_000 })
  await expect.poll(() => get(WHY)).toMatchObject({ readers: [{ unacked: 1 }] })
  scheduler.move(HOUR_MS)
  expect(await get(WHY)).toMatchObject({ readers: [{ isStuck: true }] })
})

test('a subscriber has no count until its credit in bytes is too small for the next message', async () => {
  const { get, subscribe } = await subscriberScene()
  const client = await subscribe('tail', { creditBytes: 2100 })
  expect((await get<Page<ClientInfo>>('/v1/clients')).items[0]).not.toHaveProperty('unacked')
  await client.publish(9, batchOf('orders', Array(3).fill('x'.repeat(1000))))
  await expect.poll(() => get('/v1/clients')).toMatchObject({ items: [{ unacked: 2 }] })
})

test('a user gets no lag for its own subscription to topics that it may read only in part', async () => {
  const { get, device } = await subscriberScene({ ann: { subscribe: ['orders/ann'] } })
  const { client } = await device('board', { username: 'ann' })
  await client.subscribeAsync(['orders/ann', 'orders/#'], { qos: 1 })
  const { items } = await get<Page<{ lag?: number }>>('/v1/clients/subscriptions?clientId=board', 'ann')
  expect(items.map(({ lag }) => lag)).toEqual([0, undefined])
})

test('a device with ever new ids keeps dropping, and the history sums it on request', async () => {
  const { scheduler, get, subscribe, leave } = await subscriberScene()
  for (const clientId of ['a', 'b', 'c', 'meter']) await leave(await subscribe(clientId, {}))
  await subscribe('meter', {})
  expect(await get(SUMMARY)).toMatchObject({ dropping: [{ clientId: 'c', user: 'root', host: '127.0.0.1' }] })
  const history = (query: string) => get<Page<object>>(`/v1/clients/history?${query}`)
  expect((await history('')).items).toHaveLength(4)
  const { next } = await history('grouped=true&limit=1')
  expect(await history(`grouped=true&after=${next}`)).toMatchObject({ items: [{ clientId: 'c', ids: 3, count: 3 }] })
  expect(await history('grouped=true&clientId=a')).toMatchObject({ items: [{ clientId: 'a', count: 1 }] })
  scheduler.move(HOUR_MS)
  expect(await get(SUMMARY)).toMatchObject({ droppingCount: 0 })
})

test.each([0, 1] as const)('a client whose publishes of QoS %i are refused is named for a while', async (qos) => {
  const { scheduler, get, device } = await subscriberScene({ ann: {}, bob: {} })
  const { client } = await device('meter', { username: 'ann' })
  await client.publishAsync('orders', 'x', { qos })
  await expect.poll(() => get(SUMMARY)).toMatchObject({ refused: [{ clientId: 'meter' }], refusedCount: 1 })
  expect(await get(SUMMARY, 'bob')).toMatchObject({ refused: [], refusedCount: 0 })
  scheduler.move(HOUR_MS)
  expect(await get(SUMMARY)).toMatchObject({ refusedCount: 0 })
})
