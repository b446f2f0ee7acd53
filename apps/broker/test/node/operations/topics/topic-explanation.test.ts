import type { TopicExplanation } from '@gomq/api'
import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { get } from '../../../harness/http-client.js'
import { subscriberScene } from '../../../harness/subscriber-scene.js'

const WHY = '/v1/topics/why?topic=shop/orders'

test('groups come first, then connected subscriptions by their oldest message, then absent ones', async () => {
  const { scheduler, send, get, publish, subscribe, leave } = await subscriberScene()
  await leave(await subscribe('asleep', { name: 'n' }))
  await subscribe('current', { name: 'n', qos: 0 })
  await subscribe('live', {})
  await subscribe('elsewhere', { filters: ['bills'] })
  const stuck = await subscribe('stuck', { name: 'n', filters: ['bills', 'shop/+'] })
  await send('PUT', '/v1/groups', { name: 'g', filters: ['shop/#'], isPaused: true })
  await send('PUT', '/v1/groups', { name: 'own-letters', filters: ['shop/#'], deadLetterTopic: 'shop/orders' })
  await publish('shop/orders')
  await stuck.values(1)
  scheduler.move(60_000)
  const { readers, nearMatches } = await get<TopicExplanation>(WHY)
  expect(readers).toMatchObject([
    { type: 'group', name: 'g', connected: false, isPaused: true, lag: 1 },
    { clientId: 'stuck', filter: 'shop/+', connected: true, lag: 0, unacked: 1 },
    { clientId: 'current', unacked: null },
    { clientId: 'live', name: null, unacked: null },
    { clientId: 'asleep', connected: false, lag: 1, unacked: 0 },
  ])
  expect(readers[1]!.unackedSec).toBeGreaterThanOrEqual(60)
  expect(nearMatches).toEqual([])
  expect(await get(`${WHY}&top=2`)).toMatchObject({ readers: [{ name: 'g' }, { clientId: 'stuck' }], readerCount: 5 })
})

test('a topic with only QoS 0 messages says who misses them, and whether they are stored', async () => {
  const { send, get, publish } = await subscriberScene()
  await send('PUT', '/v1/groups', { name: 'g', filters: ['shop/#'], storeQos0: false })
  await publish('shop/orders', { qos: 0 })
  await expect
    .poll(() => get(WHY))
    .toMatchObject({ readers: [{ missedQos0: 1 }], storedQos: [1, 2], policy: null, retained: null })
  await send('PUT', '/v1/groups', { name: 'g', storeQos0: true })
  expect(await get(WHY)).toMatchObject({ storedQos: [0, 1, 2] })
})

test('a subscription that is too far behind says how many QoS 0 messages it has missed', async () => {
  const { get, publish, subscribe } = await subscriberScene()
  await subscribe('slow', { creditMessages: 0 })
  await publish('shop/orders', { qos: 0 })
  expect((await get<TopicExplanation>(WHY)).readers[0]).not.toHaveProperty('missedQos0')
  for (let i = 0; i < 5; i++) await publish('shop/orders', { qos: 0, body: 'x'.repeat(1_000_000) })
  await expect.poll(() => get(WHY)).toMatchObject({ readers: [{ clientId: 'slow', missedQos0: 2 }] })
})

test('a full disk stores nothing', async () => {
  const broker = await startBroker(['--disk-reserve-bytes', '1024GiB'])
  await expect.poll(async () => (await get(broker, WHY)).json).toMatchObject({ storedQos: [], isDiskFull: true })
})

test('misspelt filters, denied subscribers and a queue of the same name nearly match', async () => {
  const { send, get, subscribe, leave } = await subscriberScene({ ann: { subscribe: ['#'], deny: ['shop/orders'] } })
  await send('PUT', '/v1/groups', { name: 'g', filters: ['shop/*'] })
  await send('POST', '/v1/jobs', { queue: 'shop/orders', body: 1 })
  await leave(await subscribe('asleep', { name: 'n' }, 'ann'))
  await subscribe('denied', {}, 'ann')
  await subscribe('misspelt', { filters: ['bills', '/Shop/#'] })
  expect(await get(WHY)).toMatchObject({
    readerCount: 0,
    nearMatches: [
      { name: 'g', reasons: ['wildcard'] },
      { name: '$queues/shop/orders', reasons: ['queue'] },
      { clientId: 'asleep', reasons: ['permission'] },
      { clientId: 'denied', reasons: ['permission'] },
      { clientId: 'misspelt', filter: '/Shop/#', reasons: ['case', 'slash'] },
    ],
  })
  expect(await get(`${WHY}&top=1`)).toMatchObject({ nearMatches: [{ name: 'g' }], nearMatchCount: 5 })
})

test('users see only what their permissions allow', async () => {
  const { send, get, publish, subscribe } = await subscriberScene({
    ann: { subscribe: ['shop/#'] },
    mona: { roles: ['monitor'] },
  })
  await send('PUT', '/v1/groups', { name: 'wide', filters: ['#'] })
  await send('PUT', '/v1/policies', { filter: '#', maxAgeMs: '7d' })
  await publish('shop/orders', { retain: true, body: 'x'.repeat(300) })
  await subscribe('own', { filters: ['shop/#'] }, 'ann')
  await subscribe('foreign', { filters: ['shop/#'] })
  await subscribe('misspelt', { filters: ['shop/*'] })
  const [root, ann, mona] = await Promise.all(['root', 'ann', 'mona'].map((user) => get<TopicExplanation>(WHY, user)))
  expect(root).toMatchObject({ policy: { filter: '#' } })
  expect(ann).toMatchObject({ readers: [{ clientId: 'own' }], readerCount: 1, nearMatchCount: 0, isLimited: true })
  expect(ann!.retained).toMatchObject({ value: 'x'.repeat(200), length: 300 })
  expect(mona).toMatchObject({ readerCount: 3, nearMatchCount: 1, isLimited: false })
  expect(await get('/v1/topics/why?topic=payroll', 'ann')).not.toHaveProperty('storedQos')
  expect([ann!.policy, mona!.policy, mona!.retained]).toEqual([undefined, undefined, undefined])
})
