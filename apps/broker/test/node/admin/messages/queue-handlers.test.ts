import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { basic, call, get } from '../../../harness/http-client.js'

type Item = Record<string, unknown>

const NONE = { delayed: 0, blocked: 0, queued: 0, inWork: 0, retrying: 0, done: 0, dead: 0, cancelled: 0 }

async function scene() {
  const broker = await startBroker()
  const send = async (method: string, path: string, body?: object, headers = {}) =>
    (await call(broker, method, path, body, headers)).json
  const read = async (path: string) => (await get(broker, path)).json
  const items = async (path: string) => (await read(path))['items'] as Item[]
  const add = async (more: object = {}) => (await send('POST', '/v1/jobs', { queue: 'q', body: 1, ...more }))['id']
  const take = async () =>
    ((await send('POST', '/v1/groups/take', { queue: 'q', waitMs: 10_000 }))['items'] as Item[])[0]!
  const settle = ({ receipt }: Item, outcome: string, more = {}) =>
    send('POST', '/v1/groups/settle', { items: [{ receipt, outcome, ...more }] })
  return { broker, send, read, items, add, take, settle }
}

test('a job of a queue keeps its traits from its addition to its result', async () => {
  const { send, read, items, add, take, settle } = await scene()
  await add()
  const traits = { kind: 'a/b', priority: 9, tenant: 'acme' }
  const id = await add({ ...traits, body: { to: 'ann' }, key: 'k', unique: 'n', retry: { delaysMs: ['1h'] } })
  const taken = await take()
  expect(taken).toMatchObject({ id, kind: 'a/b', tenant: 'acme', value: { to: 'ann' } })
  expect(await add({ unique: 'n' })).toBe(id)
  await send('POST', '/v1/groups/extend', { receipts: [taken['receipt']], progress: 50 })
  await settle(taken, 'done', { result: 'sent' })
  expect(await read('/v1/jobs?queue=q&name=n')).toMatchObject({
    ...{ ...traits, id, queue: 'q', name: 'n', state: 'done', value: { to: 'ann' }, key: 'k', result: 'sent' },
    ...{ progress: null, lastProgress: 50, addedAt: expect.any(Number), begunAt: expect.any(Number) },
  })
  const counts = { ...NONE, queued: 1, done: 1 }
  expect(await read('/v1/jobs/counts?queue=q')).toEqual(counts)
  expect(await items('/v1/queues')).toEqual([{ name: 'q', group: '$queues/q', isPaused: false, workers: 0, counts }])
})

test('with uniqueWhile a running job does not hold its name', async () => {
  const { add, take } = await scene()
  const job = { unique: 'n', uniqueWhile: 'waiting' }
  const first = await add(job)
  await take()
  const second = await add(job)
  expect([second === first, await add(job)]).toEqual([false, second])
})

test('a request that mixes queue and group says what to write', async () => {
  const { send, read } = await scene()
  const detailOf = async (job: object) => (await send('POST', '/v1/jobs', { body: 1, ...job }))['detail']
  expect(await detailOf({ queue: 'q', group: 'g' })).toMatch('not both')
  expect(await detailOf({ queue: 'q', topic: 't' })).toMatch('leave topic out')
  expect(await detailOf({ group: 'g', topic: 't', kind: 'k' })).toMatch('only the job of a queue has kind')
  expect(await detailOf({ group: 'g' })).toMatch('topic is missing')
  expect(await detailOf({ queue: 'q', retry: 5 })).toMatch('retry')
  expect((await read('/v1/jobs/list?queue=q&states=failed'))['detail']).toMatch('the states are')
})

test('jobs are listed by state and kind, in pages and in both orders', async () => {
  const { read, items, add } = await scene()
  const ids = [
    await add({ kind: 'a' }),
    await add({ kind: 'b', delayMs: '1h', body: 'later' }),
    await add({ kind: 'a' }),
  ]
  const idsOf = async (query: string) => (await items(`/v1/jobs/list?queue=q&${query}`)).map(({ id }) => id)
  expect(await idsOf('states=queued&states=delayed&order=newest')).toEqual(ids.toReversed())
  expect(await idsOf('kind=a')).toEqual([ids[0], ids[2]])
  expect(await idsOf(`after=${(await read('/v1/jobs/list?queue=q&limit=2'))['next']}`)).toEqual([ids[2]])
  expect(await items('/v1/jobs/list?queue=q&states=delayed')).toMatchObject([{ value: 'later', encoding: 'text' }])
})

test('a job is run, retried and removed, and a resent request gets its first answer', async () => {
  const { send, read, add, take, settle } = await scene()
  const twice = async (path: string, body: object) => {
    const first = await send('PUT', path, body, { 'idempotency-key': path })
    expect(await send('PUT', path, body, { 'idempotency-key': path })).toEqual(first)
    return first
  }
  const id = await add({ delayMs: '1h' })
  expect(await send('PUT', '/v1/jobs/retry', { id })).toMatchObject({ code: 'WRONG_JOB_STATE' })
  expect(await twice('/v1/jobs/run', { id })).toEqual({ isChanged: true })
  const taken = await take()
  expect(await send('PUT', '/v1/jobs/remove', { id })).toMatchObject({ code: 'WRONG_JOB_STATE' })
  await settle(taken, 'dead')
  expect(await twice('/v1/jobs/retry', { id })).toEqual({ isChanged: true })
  expect(await twice('/v1/jobs/remove', { id })).toEqual({ isChanged: true })
  await Promise.all([add(), add(), add({ delayMs: '1h' })])
  expect(await twice('/v1/jobs/remove-all', { queue: 'q', states: ['queued'] })).toEqual({ removed: 2 })
  expect(await read('/v1/jobs/counts?queue=q')).toEqual({ ...NONE, delayed: 1 })
})

test('only a user with rights to a queue makes it, by a take or by its settings', async () => {
  const { send } = await scene()
  const password = 'a long password'
  const all = ['#']
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, ann] = [basic('root', password), basic('ann', password)]
  await send('POST', '/v1/users', { name: 'ann', password, subscribe: ['shop/#'] }, root)
  expect(await send('POST', '/v1/groups/take', { queue: 'other' }, ann)).toMatchObject({ code: 'NOT_AUTHORIZED' })
  expect(await send('PUT', '/v1/groups', { name: '$queues/shop/a' }, ann)).toMatchObject({ code: 'NOT_AUTHORIZED' })
  expect(await send('POST', '/v1/groups/take', { queue: 'shop/b' }, ann)).toEqual({ items: [] })
  await send('PUT', '/v1/groups', { name: '$queues/own', isPaused: true }, root)
  const listed = async (user: object) => (await send('GET', '/v1/queues', undefined, user))['items']
  expect(await listed(root)).toMatchObject([{ name: 'own', isPaused: true }, { name: 'shop/b' }])
  expect(await listed(ann)).toMatchObject([{ name: 'shop/b' }])
})

test.each([{}, { tenants: { by: 'key' } }])('the lag has no cancelled and no removed jobs: %j', async (settings) => {
  const { send, items, add, take } = await scene()
  await send('PUT', '/v1/groups', { name: '$queues/q', ...settings })
  const ids = []
  for (let i = 0; i < 5; i++) ids.push(await add({ tenant: `t${i % 2}` }))
  await take()
  await send('DELETE', `/v1/jobs?id=${ids[2]}`)
  await send('PUT', '/v1/jobs/remove', { id: ids[3] })
  await expect.poll(() => items('/v1/groups')).toMatchObject([{ lag: 2, isLagExact: true, inWork: 1 }])
  await send('PUT', '/v1/jobs/remove-all', { queue: 'q', states: ['queued'] })
  await expect.poll(() => items('/v1/groups')).toMatchObject([{ lag: 0, lagSec: 0, isLagExact: true }])
})

test('the list of groups names a group that only jobs have', async () => {
  const { send, read } = await scene()
  await send('POST', '/v1/jobs', { group: 'mialer', topic: 't', body: 1 })
  expect(await read('/v1/groups')).toEqual({ items: [], missing: [{ name: 'mialer', jobs: 1 }] })
  await send('PUT', '/v1/jobs/remove-all', { group: 'mialer', states: ['queued'] })
  expect(await read('/v1/groups')).toEqual({ items: [] })
})

test('a queue has no topics in the lists, and its jobs keep its bytes until they are removed', async () => {
  const { send, read, items, add } = await scene()
  await Promise.all([add({ kind: 'a' }), add({ kind: 'b' })])
  expect([await items('/v1/topics'), await items('/v1/topics/tree?numbers=true')]).toEqual([[], []])
  expect((await send('DELETE', '/v1/topics?topic=$queues/q/$0//a'))['detail']).toMatch('belongs to a queue')
  expect((await send('PUT', '/v1/groups/seek?dryRun=true', { name: '$queues/q', to: 'new' }))['detail']).toMatch(
    'no position',
  )
  const shares = async () => (await read('/v1/disk'))['topics']
  expect(await shares()).toMatchObject([{ keeper: 'group', name: '$queues/q', topic: '$queues/q' }])
  await send('PUT', '/v1/jobs/remove-all', { queue: 'q', states: ['queued'] })
  await expect.poll(shares, { timeout: 10_000 }).toMatchObject([{ keeper: 'removed' }])
})

test('the jobs of one queue are erased by their key', async () => {
  const { send, items, add } = await scene()
  await Promise.all([add({ key: 'k' }), add({ key: 'k', delayMs: '1h' }), add({ queue: 'q/eu', key: 'k' })])
  const id = await add({ key: 'other' })
  expect(await send('POST', '/v1/messages/erase', { filter: '$queues/q', key: 'k' })).toMatchObject({ messages: 2 })
  await expect.poll(() => items('/v1/jobs/list?queue=q')).toMatchObject([{ id }])
  expect(await items('/v1/jobs/list?queue=q/eu')).toHaveLength(1)
})
