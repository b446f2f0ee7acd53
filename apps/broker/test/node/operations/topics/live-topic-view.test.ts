import type { Page, TopicExplanation, TopicLevel } from '@gomq/api'
import { expect, test } from 'vitest'
import { subscriberScene } from '../../../harness/subscriber-scene.js'

async function liveScene(users?: Record<string, object>) {
  const scene = await subscriberScene(users)
  const why = (topic: string, user?: string) => scene.get<TopicExplanation>(`/v1/topics/why?topic=${topic}`, user)
  const tree = (query: string, user?: string) => scene.get<Page<TopicLevel>>(`/v1/topics/tree?${query}`, user)
  return { ...scene, why, tree }
}

test('the last value is text, JSON or hex, until it expires', async () => {
  const { publish, why, scheduler } = await liveScene()
  for (const [fields, text, encoding, isCut] of [
    [{ body: '€'.repeat(1000), key: 'key' }, '€'.repeat(167), 'text', true],
    [{ body: { celsius: 4 }, qos: 0 }, '{"celsius":4}', 'json', false],
    [{ body: { a: 'x'.repeat(900) } }, '{"a":"'.padEnd(200, 'x'), 'json', true],
    [{ body: '/wA=', encoding: 'base64', dedupeId: 'd' }, 'ff00', 'hex', false],
    [{ body: '\u001b[', ttlMs: 600_000 }, '1b5b', 'hex', false],
  ] as const) {
    await publish('a', fields)
    expect((await why('a')).live).toMatchObject({
      publishers: [{ user: 'root' }],
      lastValue: { text, encoding, isCut },
    })
  }
  scheduler.move(600_000)
  const { live } = await why('a')
  expect([live!.messages, live!.perMinute, live!.lastValue]).toEqual([5, 0, undefined])
})

test('a value that retention has removed is not shown', async () => {
  const { send, publish, why, scheduler } = await liveScene()
  await publish('a')
  await send('PUT', '/v1/policies', { filter: 'a', maxAgeMs: '1s' })
  const later = async () => {
    scheduler.move(10_000)
    const { live } = await why('a')
    return [live?.messages, live?.lastValue]
  }
  await expect.poll(later).toEqual([1, undefined])
})

test('a delayed message counts when it is due', async () => {
  const { publish, why, scheduler } = await liveScene()
  await publish('a', { delayMs: 600_000 })
  expect((await why('a')).live).toBeNull()
  scheduler.move(600_000)
  await expect.poll(() => why('a')).toMatchObject({ live: { publishers: [{ user: 'root' }] } })
})

test('on request the tree has unstored topics, and pages through them in natural order', async () => {
  const { publish, tree } = await liveScene()
  for (const topic of ['cam10', 'cam9']) await publish(topic)
  for (const topic of ['cam2/a', 'cam2/b', 'cam100']) await publish(topic, { qos: 0 })
  expect((await tree('')).items).toMatchObject([{ name: 'cam10' }, { name: 'cam9' }])
  const { items, next } = await tree('live=true&limit=2')
  expect(items).toMatchObject([
    { name: 'cam2', liveBelow: { topics: 2 } },
    { name: 'cam9', live: { messages: 1 } },
  ])
  for (const query of [`after=${next}`, 'prefix=cam1'])
    expect((await tree(`live=true&${query}`)).items).toMatchObject([{ name: 'cam10' }, { name: 'cam100' }])
})

test('users see only the live topics that they may read', async () => {
  const { publish, why, tree } = await liveScene({
    ann: { subscribe: ['shop/#'], deny: ['shop/wages'] },
    mona: { roles: ['monitor'] },
  })
  for (const topic of ['shop/wages', 'shop/pages']) await publish(topic, { qos: 0 })
  expect((await why('shop/cages', 'ann')).nearTopics).toMatchObject([{ topic: 'shop/pages', reason: 'typo' }])
  expect((await tree('live=true', 'ann')).items).toMatchObject([{ liveBelow: { topics: 1 } }])
  expect(await why('shop/wages', 'ann')).not.toHaveProperty('live')
  const { live, nearTopics } = await why('shop/pages', 'mona')
  expect([live, nearTopics, (await tree('live=true', 'mona')).items]).toEqual([undefined, [], []])
})

test('numbers with leading zeros are sorted by value, and a stray space is named', async () => {
  const { device, get, tree, why } = await liveScene()
  const { client } = await device('hub')
  const names = ['0', '00', '007', '08', '9', '10', 'a ']
  for (const name of [...names].reverse()) await client.publishAsync(name, 'x', { qos: 1 })
  const items = names.map((topic) => ({ topic }))
  expect([await tree('live=true'), await get('/v1/clients/topics?clientId=hub')]).toMatchObject([{ items }, { items }])
  expect((await why('a')).nearTopics).toMatchObject([{ topic: 'a ', reason: 'space' }])
})

test('the tree counts the readers that the explanation of a topic lists', async () => {
  const { send, publish, device, subscribe, why, tree } = await liveScene({ ann: { subscribe: ['shop/open'] } })
  await send('PUT', '/v1/groups', { name: 'all', filters: ['shop/#'], deadLetterTopic: 'shop/dead' })
  await subscribe('audit', { name: 'n', filters: ['shop/open'] })
  await (await device('lamp')).client.subscribeAsync(['shop/open', 'shop/lamps/+'])
  const { client } = await device('guest', { username: 'ann' })
  await client.subscribeAsync('shop/#')
  await client.subscribeAsync('shop/lamps/#').catch(() => undefined)
  for (const topic of ['shop/dead', 'shop/lamps/1', 'shop/open']) await publish(topic)
  expect((await tree('under=shop/&numbers=true')).items).toMatchObject([
    { own: { readers: 0, consumers: 0, groups: [] } },
    { below: { readers: 2, consumers: 1, groups: ['all'] } },
    { own: { readers: 4, consumers: 2, groups: ['all'] } },
  ])
  expect([(await why('shop/dead')).readerCount, (await why('shop/open')).readerCount]).toEqual([0, 4])
  expect((await tree('under=shop/&numbers=true', 'ann')).items).toMatchObject([
    { own: { readers: (await why('shop/open', 'ann')).readerCount } },
  ])
})

test('the tree has the retained values that a user may read, until they expire', async () => {
  const { publish, tree, scheduler } = await liveScene({ mona: { roles: ['monitor'] } })
  await publish('a', { body: { on: true }, retain: true, ttlMs: 600_000 })
  await publish('a', { body: 'later' })
  await publish('b', { body: '€'.repeat(1000), retain: true })
  await publish('c')
  const retained = async (query: string, user?: string) => (await tree(query, user)).items.map((one) => one.retained)
  const long = { value: (await tree('live=true')).items[1]!.live!.lastValue }
  expect(await retained('live=true')).toEqual([
    { value: { text: '{"on":true}', encoding: 'json', isCut: false } },
    long,
    undefined,
  ])
  for (const [query, user] of [[''], ['live=true', 'mona']])
    expect((await retained(query!, user)).filter(Boolean)).toEqual([])
  scheduler.move(600_000)
  expect(await retained('live=true')).toEqual([undefined, long, undefined])
})

test('a page of the tree reads 16 MiB of retained messages, and only marks the others', async () => {
  const { publish, tree } = await liveScene()
  for (let i = 0; i < 35; i++) await publish(`t${i}`, { body: 'x'.repeat(512 * 1024), retain: true })
  await publish('u')
  const { items } = await tree('live=true')
  expect(items.slice(31).map(({ retained }) => retained)).toEqual([{ value: expect.anything() }, {}, {}, {}, undefined])
})
