import { attemptsOf, type JobInfo } from '@gomq/api'
import { expect, test } from 'vitest'
import { basic } from '../../../harness/http-client.js'
import { type Item, scene } from '../../../harness/queue-scene.js'

const TIMES = { startedAt: expect.any(Number), finishedAt: expect.any(Number) }

test('each attempt has its own process, times, lines and stack, also a lost one and those before a retry', async () => {
  const { send, read, add, take, settle } = await scene()
  const id = await add({ retry: { delaysMs: [0] } })
  await settle(await take({ queue: 'q', host: 'a', pid: 1 }), 'retry', { reason: 'one', stack: 'at f', log: ['x'] })
  await take({ queue: 'q', host: 'b', pid: 2, leaseMs: 1000 })
  await settle(await take({ queue: 'q', pid: 3 }), 'dead', { reason: 'three', causes: 'why' })
  await send('PUT', '/v1/jobs/retry', { id })
  await settle(await take({ queue: 'q', host: 'd' }), 'done', { log: ['y'] })
  expect(attemptsOf((await read(`/v1/jobs?id=${id}`)) as unknown as JobInfo)).toMatchObject([
    { ...TIMES, attempt: 1, worker: 'a, pid 1', error: 'one', details: { stack: 'at f' }, logs: [{ text: 'x' }] },
    { ...TIMES, attempt: 2, worker: 'b, pid 2', logs: [] },
    { ...TIMES, attempt: 3, worker: '127.0.0.1, pid 3', details: { causes: 'why' } },
    { ...TIMES, attempt: 1, worker: 'd', error: null, logs: [{ text: 'y' }] },
  ])
})

test('each process that takes jobs over HTTP is one worker', async () => {
  const { items, add, take } = await scene()
  for (const pid of [1, 2, 2]) await Promise.all([add(), take({ queue: 'q', host: 'a', pid })])
  expect((await items('/v1/groups?name=$queues/q'))[0]!['memberList']).toMatchObject([
    { host: 'a', pid: 1, inWork: 1 },
    { host: 'a', pid: 2, inWork: 2 },
  ])
})

test('errors are found and grouped by their causes', async () => {
  const { read, items, add, take, settle } = await scene()
  const fail = async (outcome: string, causes: string) => {
    const id = await add({ retry: { delaysMs: ['1h'] } })
    await settle(await take(), outcome, { reason: 'fetch failed', causes })
    return id
  }
  const refused = [await fail('dead', 'REFUSED 17'), await fail('retry', 'outer\nREFUSED 18')]
  await fail('dead', 'expired')
  const idsOf = async (query: string) => (await items(`/v1/jobs/list?queue=q&${query}`)).map(({ id }) => id)
  const kinds = ((await read('/v1/groups/dead/causes?name=$queues/q'))['causes'] as Item[]).map(({ kind }) => kind)
  expect(kinds).toEqual(['fetch failed; caused by REFUSED #', 'fetch failed; caused by expired'])
  expect(await idsOf('error=refused')).toEqual(refused)
  expect(await idsOf(`errorKind=${encodeURIComponent(String(kinds[0]))}`)).toEqual(refused)
})

test('a user who may only add jobs learns neither hosts nor causes, even by a filter', async () => {
  const { send } = await scene()
  const password = 'a long password'
  const [root, shop] = [basic('root', password), basic('shop', password)]
  await send('POST', '/v1/users', { name: 'root', password, publish: ['#'], administer: ['#'], subscribe: ['#'] })
  await send('POST', '/v1/users', { name: 'shop', password, publish: ['q'] }, root)
  const { id } = await send('POST', '/v1/jobs', { queue: 'q', body: 1 }, shop)
  const { items } = await send('POST', '/v1/groups/take', { queue: 'q', host: 'secret', waitMs: 10_000 }, root)
  const failure = { receipt: (items as Item[])[0]!['receipt'], outcome: 'dead', reason: 'down', causes: 'secret' }
  await send('POST', '/v1/groups/settle', { items: [failure] }, root)
  const read = async (path: string) => JSON.stringify(await send('GET', path, undefined, shop))
  expect(await read('/v1/jobs/list?queue=q&error=down')).toMatch(String(id))
  expect(await read('/v1/jobs/list?queue=q&error=secret')).toBe('{"items":[],"searched":1}')
  expect(await read(`/v1/jobs?id=${id}`)).not.toMatch('secret')
})
