import { expect, test } from 'vitest'
import type { MqttTestClient } from '../../../harness/mqtt-client.js'
import { PAGE_KEY, PAGE_ROLE, startWithTokens } from '../../../harness/signed-tokens.js'

const KEPT = { clientId: 'same', clean: false, properties: { sessionExpiryInterval: 600 } }

const passes = (request: Promise<unknown>) =>
  request.then(
    () => true,
    () => false,
  )
const maySubscribe = ({ client }: MqttTestClient, filter: string) => passes(client.subscribeAsync(filter, { qos: 1 }))
const mayPublish = ({ client }: MqttTestClient, topic: string, options = {}) =>
  passes(client.publishAsync(topic, 'x', { qos: 1, ...options }))

async function allowed(names: readonly string[], may: (name: string) => Promise<boolean>): Promise<string[]> {
  const found: string[] = []
  for (const name of names) if (await may(name)) found.push(name)
  return found
}

test("a token gets its role's plain topics, and nothing that its subject or client id could take from others", async () => {
  const filters = ['own/%u/#', 'tabs/%u/%c', '%u/#', 'x%u/#', 'devices/%c/#', 'both/%u%c', 'late/%c/%u', '$SYS/#']
  const role = { subscribe: filters, publish: filters, administer: ['#'], deny: ['own/%u/secret'] }
  const { addApp, app, page } = await startWithTokens({ role })
  await addApp()
  const ann = await page('ann', { clientId: 'bob' })
  const topics = [
    ...['own/ann/1', 'tabs/ann/bob', 'own/bob/1', 'own/ann/secret', 'own/page:ann/1', 'tabs/ann/other', 'ann/1'],
    ...['xann/1', 'devices/bob/1', 'both/annbob', 'late/bob/ann', 'reply/inbox:page:ann:1', '$SYS/broker/uptime'],
    ...['$SYS/broker/connection/bob/state', '$events/own/ann/1'],
  ]
  const others = ['$share/g/own/ann/1', '$queue/own/ann/1']
  expect(await allowed([...topics, ...others], (topic) => maySubscribe(ann, topic))).toEqual(topics.slice(0, 2))
  expect(
    await allowed([...topics, '$delayed/1/own/ann/1', '$queue/own/ann/1'], (topic) => mayPublish(ann, topic)),
  ).toEqual(topics.slice(0, 2))
  for (const topic of ['own/bob/1', '$SYS/broker/connection/bob/state'])
    await expect(page('ann', { clientId: 'bob', will: { topic, payload: Buffer.of(1) } })).rejects.toMatchObject({
      code: 0x87,
    })

  const [wide, server] = [await page('ann'), await app()]
  await wide.client.subscribeAsync('#', { qos: 1 })
  for (const topic of ['own/bob/1', 'own/ann/secret', 'ann/1', 'own/ann/last'])
    await server.client.publishAsync(topic, topic, { qos: 1 })
  expect(await wide.texts(1)).toEqual(['own/ann/last'])
})

test('a change of the role applies to connected tokens', async () => {
  const { addApp, page, setRole } = await startWithTokens()
  await addApp()
  const ann = await page('ann')
  expect(await mayPublish(ann, 'chat')).toBe(false)
  await setRole({ publish: ['chat'] })
  expect([await mayPublish(ann, 'chat'), await mayPublish(ann, 'presence/ann')]).toEqual([true, false])
})

test('a session outlasts the removal of its role', async () => {
  const { addApp, app, page, setRole, change } = await startWithTokens()
  await addApp()
  await (await page('ann', KEPT)).client.subscribeAsync('notices/ann/#', { qos: 1 })
  await change({ kind: 'removeRole', name: 'page' })
  await setRole(PAGE_ROLE)
  await (await app()).client.publishAsync('notices/ann/1', 'kept', { qos: 1 })
  expect(await (await page('ann', KEPT)).texts(1)).toEqual(['kept'])
})

test('ended sessions do not count towards the share of their subject', async () => {
  const { addApp, page } = await startWithTokens({ args: ['--sessions-max', '64'] })
  await addApp()
  const will = { topic: 'presence/ann', payload: Buffer.of(1) }
  for (let i = 0; i < 20; i++) await (await page('ann', { will })).client.endAsync()
  expect(await passes(page('ann', { will }))).toBe(true)
})

test('a token can direct a reply only to a topic of its own', async () => {
  const subscribe = ['reply/%u', 'tabs/%u/%c/#', 'presence/+', '%u/+']
  const { addApp, page } = await startWithTokens({ role: { subscribe, publish: ['ask', 'presence/%u'] } })
  await addApp()
  const ann = await page('ann', { clientId: 'tab' })
  const own = ['reply/ann', 'tabs/ann/tab/1', 'presence/ann']
  const tried = [...own, 'reply/bob', 'reply/inbox:app:1', 'presence/bob', 'tabs/ann/other/1', 'ann/1']
  expect(await allowed(tried, (responseTopic) => mayPublish(ann, 'ask', { properties: { responseTopic } }))).toEqual(
    own,
  )
})

test('the same client id takes over no session of another token, a stored user or an anonymous client', async () => {
  const { broker, writeKeys, addApp, app, connect, page } = await startWithTokens({ role: { subscribe: ['news'] } })
  await addApp(true)
  const logins = [() => page('bob', KEPT), () => app(KEPT), () => connect(KEPT)]
  for (const login of logins) {
    const { client } = await login()
    await client.subscribeAsync('news', { qos: 1 })
    await client.endAsync()
  }
  await (await page('ann', KEPT)).client.endAsync()
  await writeKeys([{ ...PAGE_KEY, namespace: 'shop' }])
  await broker.renew()
  for (const sub of ['app', 'bob']) await (await page(sub, { clientId: 'same' })).client.endAsync()
  await writeKeys([PAGE_KEY])
  await broker.renew()
  await (await app()).client.publishAsync('news', 'kept', { qos: 1 })
  for (const login of logins) expect(await (await login()).texts(1)).toEqual(['kept'])
})

test('No Local hides only the own messages from tokens with the same client id', async () => {
  const { addApp, page } = await startWithTokens({ role: { subscribe: ['chat'], publish: ['chat'] } })
  await addApp()
  const [ann, bob] = [await page('ann', { clientId: 'web' }), await page('bob', { clientId: 'web' })]
  await ann.client.subscribeAsync('chat', { qos: 1, nl: true })
  await ann.client.publishAsync('chat', 'of ann', { qos: 1 })
  await bob.client.publishAsync('chat', 'of bob', { qos: 1 })
  expect(await ann.texts(1)).toEqual(['of bob'])
})

test('the session of a closed page expires without an alert', async () => {
  const { addApp, app, page, read } = await startWithTokens({ role: { subscribe: ['news'] } })
  await addApp()
  const server = await app()
  for (const login of [(options: object) => page('ann', options), app]) {
    const { client } = await login({ ...KEPT, properties: { sessionExpiryInterval: 1 }, customHandleAcks: () => {} })
    await client.subscribeAsync('news', { qos: 1 })
    await server.client.publishAsync('news', 'unread', { qos: 1 })
    await client.endAsync(true)
  }
  // The sessions expire, and are searched, in their order.
  await expect.poll(() => read('/v1/sessions')).not.toContain('"same"')
  await expect.poll(() => read('/metrics')).toMatch(/^gomq_expired_subscriptions_total\S* [1-9]/m)
  expect(await read('/metrics')).toMatch(/^gomq_expired_subscriptions_total\S* 1$/m)
})

type Connect = (options?: object) => Promise<MqttTestClient>

test.for<[string, number, (connect: Connect, i: number) => Promise<boolean>]>([
  ['--connections-max', 64, (connect) => passes(connect())],
  ['--subscriptions-max', 64, async (connect) => maySubscribe(await connect(), 'all/1')],
  ['--sessions-max', 64, (connect) => passes(connect(KEPT))],
  ['--retained-topics-max', 60, async (connect, i) => mayPublish(await connect(), `all/${i}`, { retain: true })],
])('the tokens of a role count as one user, and leave a stored user capacity at %s', async ([flag, expected, add]) => {
  const role = { subscribe: ['all/#'], publish: ['all/#'] }
  const { addApp, app, page } = await startWithTokens({ role, args: [flag, '64'] })
  await addApp()
  let count = 0
  while (await add((options) => page(`user${count}`, options), count)) count++
  expect([count, await add(app, count)]).toEqual([expected, true])
})

test.for<[string, number, number, (connect: Connect, i: number) => Promise<boolean>]>([
  ['--connections-max', 64, 16, (connect) => passes(connect())],
  ['--subscriptions-max', 1280, 20, async (connect) => maySubscribe(await connect(), 'all/1')],
  ['--sessions-max', 1280, 20, (connect, i) => passes(connect({ ...KEPT, clientId: `tab${i}` }))],
])('one subject leaves the others of its role capacity at %s %i', async ([flag, limit, expected, add]) => {
  const { addApp, page } = await startWithTokens({ role: { subscribe: ['all/#'] }, args: [flag, `${limit}`] })
  await addApp()
  let count = 0
  while (await add((options) => page('ann', options), count)) count++
  expect([count, await add((options) => page('bob', options), count)]).toEqual([expected, true])
})

test.for(['will', 'filter'])(
  "a subject's share of the sessions counts only its own memory: a large %s",
  async (part) => {
    const role = { subscribe: ['all/#'], publish: ['all/#'] }
    const { addApp, page } = await startWithTokens({
      role,
      args: ['--sessions-max', '1280', '--memory-bytes', '192MiB'],
    })
    await addApp()
    const countFor = async (user: string, text: string) => {
      const will = { topic: 'all/left', payload: Buffer.from(part === 'will' ? text : 'x') }
      for (let count = 0; ; count++) {
        const tab = await page(user, { ...KEPT, clientId: `tab${count}`, will }).catch(() => undefined)
        if (tab === undefined || !(await maySubscribe(tab, `all/${part === 'filter' ? text : 'x'}`))) return count
        if (part === 'filter') await tab.client.endAsync()
      }
    }
    expect([await countFor('ann', 'x'.repeat(part === 'will' ? 60_000 : 10_000)), await countFor('bob', 'x')]).toEqual([
      16, 20,
    ])
  },
)

test('a session whose subscriptions no longer fit is told so, and resumes whole when there is capacity', async () => {
  const { addApp, app, page } = await startWithTokens({ args: ['--subscriptions-max', '1280'] })
  await addApp()
  const topicsOf = (count: number) => Array.from({ length: count }, (_, i) => `notices/ann/${i}`)
  const first = await page('ann', KEPT)
  await first.client.subscribeAsync(topicsOf(8), { qos: 1 })
  await first.client.endAsync()
  const second = await page('ann')
  await second.client.subscribeAsync(topicsOf(20))
  expect(await maySubscribe(second, 'notices/ann/new'), 'only a new subscription is refused').toBe(false)

  const refused = await page('ann', KEPT)
  expect(await refused.disconnected).toMatchObject({
    reasonCode: 0x97,
    properties: { reasonString: expect.stringContaining('more than its share') },
  })
  const server = await app()
  for (const topic of topicsOf(8)) await server.client.publishAsync(topic, topic, { qos: 1 })
  await second.client.unsubscribeAsync(topicsOf(20))
  expect(await (await page('ann', KEPT)).texts(8)).toEqual(topicsOf(8))
})

test('a stored user stays connected although the subscriptions of its session no longer fit', async () => {
  const { addApp, app } = await startWithTokens({ args: ['--subscriptions-max', '8'] })
  await addApp()
  const first = await app(KEPT)
  await first.client.subscribeAsync('kept', { qos: 1 })
  await first.client.endAsync()
  const other = await app()
  for (let i = 0; await maySubscribe(other, `other/${i}`);) i++
  const resumed = await app(KEPT)
  expect([await maySubscribe(resumed, 'new'), await mayPublish(resumed, 'news')]).toEqual([false, true])
})
