import { expect, test } from 'vitest'
import { basic } from '../../../../harness/http-client.js'
import { type Item, NONE, scene } from '../../../../harness/queue-scene.js'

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
  expect(await items('/v1/queues')).toEqual([
    { name: 'q', waits: expect.any(Array), group: '$queues/q', isPaused: false, workers: 0, counts, mayChange: true },
  ])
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
  expect(await twice('/v1/jobs/retry', { id })).toMatchObject({ isChanged: true })
  expect(await twice('/v1/jobs/remove', { id })).toMatchObject({ isChanged: true })
  await Promise.all([add(), add(), add({ delayMs: '1h' })])
  expect(await twice('/v1/jobs/remove-all', { queue: 'q', states: ['queued'] })).toMatchObject({ removed: 2 })
  expect(await read('/v1/jobs/counts?queue=q')).toEqual({ ...NONE, delayed: 1 })
})

test('only a user with permissions to a queue makes it, by a take or by its settings', async () => {
  const { send } = await scene()
  const password = 'a long password'
  const all = ['#']
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, ann] = [basic('root', password), basic('ann', password)]
  await send('POST', '/v1/users', { name: 'ann', password, publish: ['shop/b'], subscribe: ['shop/#'] }, root)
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

test('a filter of topics finds and erases the jobs of the queues whose names it matches', async () => {
  const { send, items, add } = await scene()
  const erase = (filter: string) => send('POST', '/v1/messages/erase', { filter, key: 'k' })
  await Promise.all(['q', 'q/eu', 'r'].map((queue) => add({ queue, key: 'k' })))
  expect(await items('/v1/messages/search?key=k&topic=q/%2B')).toMatchObject([{ job: { queue: 'q/eu' } }])
  expect(await erase('$queues/typo')).toMatchObject({ code: 'NO_SUCH_GROUP' })
  expect([await erase('q/+'), await erase('#')]).toMatchObject([{ messages: 1 }, { messages: 2 }])
  await expect.poll(() => items('/v1/jobs/list?queue=r')).toEqual([])
})

test('jobs are listed by a part of their error, or by its kind', async () => {
  const { read, items, add, fail } = await scene()
  const ids = [
    await fail('dead', 'Timeout for order 7'),
    await fail('dead', 'no such customer'),
    await fail('retry', 'Timeout for order 8'),
  ]
  await add()
  const idsOf = async (query: string) => (await items(`/v1/jobs/list?queue=q&${query}`)).map(({ id }) => id)
  expect(await idsOf('error=timeOUT')).toEqual([ids[0], ids[2]])
  expect(await idsOf(`errorKind=${encodeURIComponent('Timeout for order #')}&order=newest`)).toEqual([ids[2], ids[0]])
  expect(await idsOf('errorKind=no+such+customer')).toEqual([ids[1]])
  expect(await idsOf('errorKind=Timeout')).toEqual([])
  expect(await idsOf('error=timeout&states=dead')).toEqual([ids[0]])
  expect(await idsOf('error=timeout&states=queued')).toEqual([])
  const first = await read('/v1/jobs/list?queue=q&error=timeout&limit=1')
  expect(await idsOf(`error=timeout&after=${first['next']}`)).toEqual([ids[2]])
  expect((await read('/v1/jobs/list?queue=q&error='))['detail']).toMatch('error is empty')
})

test('a list has the beginnings of long values and results, and a job has its attempts and its duration', async () => {
  const { send, read, items, take, settle, fail } = await scene()
  const id = await fail('retry', 'no paper', { body: { text: 'x'.repeat(100) } })
  expect(await read(`/v1/jobs?id=${id}`)).toMatchObject({ state: 'retrying', durationMs: null })
  await send('PUT', '/v1/jobs/run', { id })
  await settle(await take(), 'done', { result: 'y'.repeat(100) })
  expect(await items('/v1/jobs/list?queue=q&valueLength=10')).toMatchObject([
    { value: '{"text":"x', length: 111, result: '"yyyyyyyyy', resultLength: 102 },
  ])
  const job = await read(`/v1/jobs?id=${id}`)
  expect(job).toMatchObject({ attempt: 2, result: 'y'.repeat(100), failures: [{ attempt: 1, error: 'no paper' }] })
  expect(job['durationMs']).toBe(Number(job['at']) - Number(job['begunAt']))
})

test('the dead jobs that match are retried, and a dry run only counts them', async () => {
  const { send, items, fail } = await scene()
  const wanted = await fail('dead', 'timeout', { kind: 'a' })
  await fail('dead', 'refused', { kind: 'a' })
  await fail('dead', 'timeout', { kind: 'b' })
  await fail('retry', 'timeout', { kind: 'a' })
  const query = { queue: 'q', kind: 'a', error: 'timeout' }
  const dry = await send('PUT', '/v1/jobs/retry-all?dryRun=true', query)
  expect(dry).toMatchObject({ retried: 1, dryRun: true })
  await fail('dead', 'timeout', { kind: 'a' })
  const retry = () => send('PUT', '/v1/jobs/retry-all', { ...query, before: dry['before'] }, { 'idempotency-key': 'k' })
  expect([await retry(), await retry()]).toMatchObject([{ retried: 1 }, { retried: 1 }])
  expect(await items('/v1/jobs/list?queue=q&states=queued')).toMatchObject([{ id: wanted }])
})

test('delayed and retrying jobs of any kind run now, and a blocked one goes on waiting', async () => {
  const { send, read, add, take, fail } = await scene()
  const ids = [await fail('retry', 'no'), await add({ delayMs: '1h', kind: 'a' }), await add({ delayMs: '1h' })]
  await add({ after: ids })
  expect(await send('PUT', '/v1/jobs/run-all', { queue: 'q', states: ['dead'] })).toMatchObject({ hurried: 0 })
  expect(await send('PUT', '/v1/jobs/run-all', { queue: 'q' })).toMatchObject({ hurried: 3 })
  expect([await take(), await take(), await take()].map(({ id }) => id).sort()).toEqual(ids.sort())
  expect(await read('/v1/jobs/counts?queue=q')).toEqual({ ...NONE, inWork: 3, blocked: 1 })
})

test('chosen jobs are removed, but none that runs or is of another queue', async () => {
  const { send, read, add, take } = await scene()
  const ids = [await add(), await add(), await add({ delayMs: '1h' }), await add({ queue: 'other' }), '0'.repeat(24)]
  await add()
  await take()
  expect(await send('PUT', '/v1/jobs/remove-all', { queue: 'q', ids: [] })).toMatchObject({ removed: 0 })
  expect(await send('PUT', '/v1/jobs/remove-all', { queue: 'q' })).toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect(await send('PUT', '/v1/jobs/remove-all?dryRun=true', { queue: 'q', ids })).toMatchObject({ removed: 2 })
  expect(await send('PUT', '/v1/jobs/remove-all', { queue: 'q', ids })).toMatchObject({ removed: 2 })
  expect(await read('/v1/jobs/counts?queue=q')).toEqual({ ...NONE, inWork: 1, queued: 1 })
  expect(await read('/v1/jobs/counts?queue=other')).toEqual({ ...NONE, queued: 1 })
})

test('the children of a job are counted and listed by state, the open ones first', async () => {
  const { read, items, add, take, settle, fail } = await scene()
  const done = await add()
  await settle(await take(), 'done')
  const [dead, running, queued] = [await fail('dead', 'no'), await add(), await add({ queue: 'other' })]
  await take()
  const parent = await add({ after: [done, dead, queued, running] })
  expect(await read(`/v1/jobs/counts?parent=${parent}`)).toEqual({ ...NONE, done: 1, dead: 1, queued: 1, inWork: 1 })
  const idsOf = async (query: string) => (await items(`/v1/jobs/list?parent=${parent}&${query}`)).map(({ id }) => id)
  expect(await idsOf('limit=3')).toEqual([running, queued, dead])
  expect(await idsOf(`after=${(await read(`/v1/jobs/list?parent=${parent}&limit=3`))['next']}`)).toEqual([done])
  expect(await idsOf('states=queued')).toEqual([queued])
  expect(await idsOf('error=no')).toEqual([dead])
})

test('a user finds, lists and changes no job of a queue that is denied', async () => {
  const { send, add } = await scene()
  const hidden = await add({ unique: 'n', delayMs: '1h' })
  const child = await add({ queue: 'shop/a', unique: 'n' })
  const parent = await add({ queue: 'shop/a', after: [hidden, child] })
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  await send('POST', '/v1/users', { name: 'ann', password, subscribe: ['shop/#'] }, basic('root', password))
  const asAnn = (method: string, path: string, body?: object) => send(method, path, body, basic('ann', password))
  expect(await asAnn('GET', `/v1/jobs/list?parent=${parent}`)).toMatchObject({
    items: [{ id: child, mayChange: false }],
  })
  expect(await asAnn('GET', `/v1/jobs/counts?parent=${parent}`)).toEqual({ ...NONE, queued: 1 })
  expect(await asAnn('GET', `/v1/jobs/list?parent=${hidden}`)).toMatchObject({ code: 'NOT_AUTHORIZED' })
  expect(await asAnn('GET', `/v1/messages/search?text=${hidden}`)).toEqual({ items: [] })
  expect(await asAnn('GET', '/v1/messages/search?text=n&match=whole')).toMatchObject({
    items: [{ job: { id: child } }],
  })
  expect(await asAnn('PUT', '/v1/jobs/run-all', { queue: 'q', ids: [hidden] })).toMatchObject({
    code: 'NOT_AUTHORIZED',
  })
})

test('a user counts no job of a denied topic, and changes only the jobs that it has added', async () => {
  const { send, add } = await scene()
  for (const topic of ['shop/a', 'shop/secret', 'shop/secret']) await add({ queue: undefined, group: 'g', topic })
  const others = await add({ queue: 'shop/q' })
  const [password, all, shop] = ['a long password', ['#'], ['shop/#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, ann, bob] = [basic('root', password), basic('ann', password), basic('bob', password)]
  await send('POST', '/v1/users', { name: 'ann', password, subscribe: shop, deny: ['shop/secret'] }, root)
  await send('POST', '/v1/users', { name: 'bob', password, publish: shop }, root)
  const read = (path: string, user: object) => send('GET', path, undefined, user)
  for (const [user, jobs] of [
    [ann, 1],
    [root, 3],
  ] as const) {
    expect(await read('/v1/jobs/counts?group=g', user)).toEqual({ ...NONE, queued: jobs })
    expect(await read('/v1/groups', user)).toMatchObject({ missing: [{ name: 'g', jobs }] })
  }
  expect(await read('/v1/troubles?group=g', ann)).toMatchObject({
    troubles: [{ text: 'The group g does not exist, and jobs wait for its first worker.' }],
  })
  await send('POST', '/v1/jobs', { queue: 'shop/q', body: 1 }, bob)
  expect(await send('PUT', '/v1/jobs/remove-all', { queue: 'shop/q', states: ['queued'] }, bob)).toMatchObject({
    removed: 1,
  })
  expect(await read('/v1/jobs/list?queue=shop/q', root)).toMatchObject({ items: [{ id: others }] })
})

test('a sender and a monitor get the totals, but do not count the jobs of others by kind or tenant', async () => {
  const { send, add } = await scene()
  const jobs = [
    { queue: 'q', kind: 'k', tenant: 't' },
    { queue: undefined, group: 'g', topic: 'a' },
  ]
  for (const job of jobs) await add(job)
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, bob, eye] = [basic('root', password), basic('bob', password), basic('eye', password)]
  await send('POST', '/v1/users', { name: 'bob', password, publish: all }, root)
  await send('POST', '/v1/users', { name: 'eye', password, roles: ['monitor'] }, root)
  for (const job of jobs) await send('POST', '/v1/jobs', { ...job, body: 1 }, bob)
  for (const query of [
    'queue=q',
    'queue=q&states=queued',
    'queue=q&kind=k',
    'queue=q&tenant=t',
    'queue=q&since=2001-01-01T00:00:00Z',
    'group=g',
  ]) {
    const count = (user: object) => send('GET', `/v1/jobs/counts?${query}`, undefined, user)
    expect([await count(root), await count(bob), await count(eye)], query).toMatchObject([
      { queued: 2 },
      { queued: /kind|tenant|since/.test(query) ? 1 : 2 },
      /kind|tenant/.test(query) ? { code: 'NOT_AUTHORIZED' } : { queued: 2 },
    ])
  }
})

test("a user who may only publish does not cancel or deliver another's job as a delayed message", async () => {
  const { send, read, add } = await scene()
  const { topic, offset } = await read(`/v1/jobs?id=${await add({ delayMs: '1h' })}`)
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, bob] = [basic('root', password), basic('bob', password)]
  await send('POST', '/v1/users', { name: 'bob', password, publish: ['q'] }, root)
  const query = `topic=${topic}&offset=${offset}`
  const cancel = (user: object) => send('DELETE', `/v1/delayed?${query}`, undefined, user)
  const refused = { code: 'NOT_AUTHORIZED', detail: expect.stringContaining('the job of another user') }
  expect(await cancel(bob)).toMatchObject(refused)
  expect(await send('PUT', `/v1/delayed/deliver?${query}`, {}, bob)).toMatchObject(refused)
  expect(await cancel(root)).toEqual({ count: 1 })
})

test("a worker's receipt is of no use to a user who may only read the queue", async () => {
  const { send, add, take } = await scene()
  await add()
  const { receipt } = await take()
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, ann] = [basic('root', password), basic('ann', password)]
  await send('POST', '/v1/users', { name: 'ann', password, subscribe: ['q'] }, root)
  const refused = { items: [{ ok: false, code: 'NOT_AUTHORIZED' }] }
  expect(await send('POST', '/v1/groups/extend', { receipts: [receipt] }, ann)).toMatchObject(refused)
  expect(await send('POST', '/v1/groups/settle', { items: [{ receipt, outcome: 'done' }] }, ann)).toMatchObject(refused)
})

test('a change of the jobs of a misspelt queue is refused', async () => {
  const { send, add } = await scene()
  await add()
  expect(await send('PUT', '/v1/jobs/retry-all', { queue: 'q' })).toMatchObject({ retried: 0 })
  expect(await send('PUT', '/v1/jobs/retry-all', { queue: 'p' })).toMatchObject({ code: 'NO_SUCH_GROUP' })
})

test('a small paused tenant is found among many busy ones', async () => {
  const { send, read, add } = await scene()
  await send('PUT', '/v1/groups', { name: '$queues/q', tenants: {} })
  await send('PUT', '/v1/groups/tenants', { name: '$queues/q', tenant: 'TinyShop', isPaused: true })
  for (const tenant of ['a', 'a', 'b', 'b', 'c', 'c', 'TinyShop']) await add({ tenant })
  const list = (query: string) => read(`/v1/groups/tenants?name=$queues/q&limit=2&${query}`)
  expect(await list('paused=false')).toMatchObject({ items: [{ queued: 2 }, { queued: 2 }], total: 4 })
  expect(await list('paused=true')).toMatchObject({ items: [{ name: 'TinyShop', queued: 1 }], total: 1 })
  expect(await list('contains=nysh')).toMatchObject({ items: [{ name: 'TinyShop' }], total: 1 })
})

test('the delayed jobs of a queue are among the delayed messages only if a filter selects them', async () => {
  const { items, add } = await scene()
  const ofQueue = await add({ delayMs: '1h' })
  const id = await add({ queue: undefined, group: 'g', topic: 't', delayMs: '2h' })
  expect(await items('/v1/delayed/next')).toMatchObject([{ topic: 't', jobId: id }])
  expect(await items('/v1/messages/search?delayed=true')).toMatchObject([{ job: { id } }])
  expect(await items('/v1/messages/search?delayed=true&topic=q')).toMatchObject([{ job: { id: ofQueue } }])
  expect(await items('/v1/messages/search?delayed=true&topic=%23')).toHaveLength(2)
})

test('a receipt suspends its job once, and an earlier receipt cannot', async () => {
  const { send, read, add, take, settle } = await scene()
  const [id, child] = [await add(), await add({ queue: 'approvals' })]
  const suspend = ({ receipt }: Item) => send('POST', '/v1/jobs/suspend', { receipt, after: [child], checkpoint: 7 })
  const failed = await take()
  await settle(failed, 'retry', { delayMs: 0 })
  const held = await take()
  expect(await suspend(failed)).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect([await suspend(held), await suspend(held)]).toEqual([{ isChanged: true }, { isChanged: true }])
  expect(await suspend(failed)).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect(await read(`/v1/jobs?id=${id}`)).toMatchObject({ state: 'blocked', wait: { reason: 'children' } })
  const complete = () => send('PUT', '/v1/jobs/complete', { id: child, result: 'yes' }, { 'idempotency-key': 'a' })
  expect([await complete(), await complete()]).toEqual([{ isChanged: true }, { isChanged: true }])
  const next = await take()
  expect([next, await suspend(held)]).toMatchObject([{ attempt: 1, checkpoint: 7 }, { isChanged: true }])
  expect(await read(`/v1/jobs?id=${id}`)).toMatchObject({
    state: 'inWork',
    failures: [{ attempt: 1 }],
    suspensions: [{ attempt: 2 }],
  })
  await settle(next, 'done')
  expect(await suspend(next)).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
})

test('only a worker suspends or completes a job, and it waits only for children that it may see', async () => {
  const { send, add, take } = await scene()
  const [hidden] = [await add({ queue: 'payroll' }), await add()]
  const { receipt } = await take()
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, producer, worker] = ['root', 'producer', 'worker'].map((name) => basic(name, password))
  await send('POST', '/v1/users', { name: 'producer', password, publish: ['q'] }, root)
  await send('POST', '/v1/users', { name: 'worker', password, publish: ['q'], subscribe: ['q'] }, root)
  const { id } = await send('POST', '/v1/jobs', { queue: 'q', body: 1 }, producer)
  const refused = { code: 'NOT_AUTHORIZED' }
  expect(await send('POST', '/v1/jobs/suspend', { receipt, after: [] }, producer)).toMatchObject(refused)
  expect(await send('POST', '/v1/jobs/suspend', { receipt, after: [hidden] }, worker)).toMatchObject(refused)
  expect(await send('PUT', '/v1/jobs/complete', { id }, producer)).toMatchObject(refused)
  expect(await send('POST', '/v1/jobs/suspend', { receipt, after: [id] }, worker)).toEqual({ isChanged: true })
  expect(await send('PUT', '/v1/jobs/complete', { id }, worker)).toEqual({ isChanged: true })
})

test.for([true, false])('a producer cannot update its job once it has suspended; for a child: %s', async (waits) => {
  const { send, add } = await scene()
  const after = waits ? [await add({ delayMs: '1h' })] : []
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, producer] = ['root', 'producer'].map((name) => basic(name, password))
  await send('POST', '/v1/users', { name: 'producer', password, publish: ['q'] }, root)
  const { id } = await send('POST', '/v1/jobs', { queue: 'q', body: 1 }, producer)
  const update = (user: typeof root) => send('PUT', '/v1/jobs/update', { id, body: 2 }, user)
  expect(await update(producer)).toEqual({ isChanged: true })
  const { items } = await send('POST', '/v1/groups/take', { queue: 'q' }, root)
  await send('POST', '/v1/jobs/suspend', { receipt: (items as Item[])[0]!['receipt'], after }, root)
  expect([await update(producer), await update(root)]).toMatchObject([{ code: 'NOT_AUTHORIZED' }, { isChanged: true }])
})

test('an HTTP worker keeps the key of its job, and cannot suspend it without saying so', async () => {
  const { send, read, add, take, settle } = await scene()
  const [first, second] = [await add({ key: 'a' }), await add({ key: 'a' })]
  const suspend = ({ receipt }: Item, more = {}) => send('POST', '/v1/jobs/suspend', { receipt, after: [], ...more })
  const held = await take()
  const child = await add({ key: 'a' })
  expect(await suspend(held, { after: [child], exclusive: true })).toEqual({ isChanged: true })
  await settle(await take(), 'done')
  expect(await read(`/v1/jobs?id=${child}`)).toMatchObject({ state: 'done' })
  expect(await suspend(await take())).toEqual({ isChanged: true })
  expect(await read(`/v1/jobs?id=${second}`)).toMatchObject({ wait: { reason: 'key', heldBy: first } })
  await settle(await take(), 'done')
  expect(await read(`/v1/jobs?id=${first}`)).toMatchObject({ state: 'done' })
  const last = await take()
  expect(await suspend(last)).toMatchObject({ code: 'INVALID_ARGUMENT', detail: expect.stringContaining('exclusive') })
  expect(await suspend(last, { exclusive: false })).toEqual({ isChanged: true })
})

test('a job keeps its first run that suspends beside a long log, and only an administrator sees its worker', async () => {
  const { send, read, add, take } = await scene()
  const password = 'a long password'
  const id = await add()
  for (const log of [Array(12).fill('a line'), undefined]) {
    const { receipt } = await take()
    await send('POST', '/v1/groups/extend', { receipts: [receipt], log })
    await send('POST', '/v1/jobs/suspend', { receipt, after: [] })
  }
  const run = { attempt: 1, startedAt: expect.any(Number), at: expect.any(Number) }
  expect(await read(`/v1/jobs?id=${id}`)).toMatchObject({
    logs: { length: 12 },
    suspensions: [{ ...run, worker: 'http' }],
  })
  await send('POST', '/v1/users', { name: 'root', password, administer: ['#'] })
  await send('POST', '/v1/users', { name: 'reader', password, subscribe: ['q'] }, basic('root', password))
  expect((await send('GET', `/v1/jobs?id=${id}`, undefined, basic('reader', password)))['suspensions']).toEqual([
    { ...run, worker: null },
  ])
})

test('a tenant without work is listed while it has used some of its quota of jobs', async () => {
  const { send, items, add, take, settle } = await scene()
  await add({ tenant: 'acme' })
  await send('PUT', '/v1/groups', {
    name: '$queues/q',
    tenants: { by: 'key', rate: { count: 9, perMs: '1d', burst: 9 } },
  })
  await settle(await take(), 'done')
  expect(await items('/v1/groups/tenants?name=$queues/q')).toMatchObject([
    { name: 'acme', inWork: 0, queued: 0, used: 1 },
  ])
})
