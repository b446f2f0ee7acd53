import type { Page, SubscriptionInfo, Troubles } from '@gomq/api'
import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { subscriberScene } from '../../../../harness/subscriber-scene.js'

const HOUR_MS = 3_600_000
const AUDIT = { name: 'audit', filters: ['orders'] }

test('a subscriber that hangs shows in the list, the metrics and an alert, until it acknowledges', async () => {
  const reader = { subscribe: ['orders'] }
  const { scheduler, get, publish, metrics, subscribe } = await subscriberScene({ ann: reader, bob: reader })
  const client = await subscribe('audit-1', AUDIT, 'ann')
  const offset = await publish('orders')
  await client.values(1)
  expect(await get('/v1/troubles')).toMatchObject({ count: 0 })
  scheduler.move(HOUR_MS)
  const [listed] = (await get<Page<SubscriptionInfo>>('/v1/subscriptions')).items
  expect(listed).toMatchObject({ lag: 0, lagSec: 0, unacked: 1, isStuck: true })
  expect(listed!.unackedSec).toBeGreaterThanOrEqual(3600)
  expect((await get<Troubles>('/v1/troubles', 'ann')).troubles).toMatchObject([
    {
      subscription: { clientId: 'audit-1', user: 'ann', name: 'audit' },
      text: 'The subscription audit of the client audit-1 is behind: its oldest message has waited for 1h, and it has not acknowledged 1 message.',
    },
  ])
  expect(await get('/v1/troubles', 'bob')).toMatchObject({ count: 0 })
  const text = await metrics()
  expect(text).toMatch(/^gomq_subscription_behind_seconds{user="ann",client="audit-1",subscription="audit"} 3\d{3}$/m)
  expect(text).toMatch(/^gomq_subscription_wait_seconds_max 3\d{3}$/m)
  expect(text).toContain('gomq_subscription_unacked_messages 1\n')
  expect(text).toContain('gomq_troubles{kind="subscriptionBehind"} 1\n')
  client.send({ type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges: [offset, offset + 1] })
  await client.queue.take(PacketType.ACKED)
  expect(await get('/v1/troubles')).toMatchObject({ count: 0 })
})

test('a device raises no alert while it sleeps, or just after it wakes up', async () => {
  const { scheduler, get, publish, subscribe, leave } = await subscriberScene()
  await leave(await subscribe('meter', AUDIT))
  await publish('orders')
  scheduler.move(HOUR_MS)
  expect(await get('/v1/troubles')).toMatchObject({ count: 0 })
  expect((await get<Page<SubscriptionInfo>>('/v1/subscriptions')).items[0]!.lagSec).toBeGreaterThanOrEqual(3600)
  await (await subscribe('meter', AUDIT)).values(1)
  scheduler.move(5000)
  expect(await get('/v1/troubles')).toMatchObject({ count: 0 })
  scheduler.move(300_000)
  expect(await get('/v1/troubles')).toMatchObject({ count: 1 })
})

test('the waits of a message add up over connections, without the time between them or before the message', async () => {
  const { scheduler, get, publish, subscribe, leave } = await subscriberScene()
  let client = await subscribe('meter', AUDIT)
  scheduler.move(HOUR_MS)
  const offset = await publish('orders')
  await publish('orders')
  await client.values(2)
  for (const count of [0, 0, 1]) {
    await leave(client)
    scheduler.move(HOUR_MS)
    client = await subscribe('meter', AUDIT)
    await client.values(2)
    scheduler.move(110_000)
    expect(await get('/v1/troubles')).toMatchObject({ count })
  }
  client.send({ type: PacketType.ACK, requestId: 9, subscriptionId: 1, ranges: [offset, offset + 1] })
  await client.queue.take(PacketType.ACKED)
  expect(await get('/v1/troubles')).toMatchObject({ count: 0 })
})

test('a message of a topic that the subscription has left raises no alert', async () => {
  const { scheduler, get, publish, subscribe, leave } = await subscriberScene()
  const client = await subscribe('c', AUDIT)
  await publish('orders')
  await client.values(1)
  await leave(client)
  await subscribe('c', { ...AUDIT, filters: ['bills'] })
  scheduler.move(HOUR_MS)
  expect(await get('/v1/subscriptions')).toMatchObject({ items: [{ unacked: 1, attached: true }] })
  expect(await get('/v1/troubles')).toMatchObject({ count: 0 })
})

test('durable subscriptions that take no messages are all counted, and 20 get a series', async () => {
  const { scheduler, publish, metrics, subscribe } = await subscriberScene()
  const client = await subscribe('c', { creditMessages: 0 })
  for (let id = 2; id < 27; id++) await client.subscribe({ subscriptionId: id, name: `s${id}`, creditMessages: 0 })
  await publish('orders')
  scheduler.move(HOUR_MS)
  const text = await metrics()
  expect(text).toContain('gomq_subscriptions_behind 25\n')
  expect(text.match(/^gomq_subscription_behind_seconds/gm)).toHaveLength(20)
})
