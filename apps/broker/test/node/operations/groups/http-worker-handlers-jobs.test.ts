import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { call } from '../../../harness/http-client.js'
import { type Item, NONE, scene } from '../../../harness/queue-scene.js'

const codeOf = (answer: Item) => (answer['items'] as Item[])[0]!['code']

test('a job that is handed over does not expire; one that is returned does, also with a reason', async () => {
  const { add, take, send, settle, read } = await scene()
  const [handed, returned] = [await add({ ttlMs: 2_000 }), await add({ ttlMs: 2_000 })]
  const items = [await take(), await take()]
  await sleep(2_000)
  await settle(items[1]!, 'returned', { reason: 'closing' })
  await settle(items[0]!, 'returned', { handOver: true })
  expect(await take()).toMatchObject({ id: handed, attempt: 1 })
  expect(await send('POST', '/v1/groups/take', { queue: 'q' })).toEqual({ items: [] })
  expect(await read(`/v1/jobs?id=${returned}&waitMs=20000`)).toMatchObject({ state: 'cancelled' })
})

test('a job that runs at most once says so, and dies of a hand-over, however often that is sent', async () => {
  const { add, take, settle, read } = await scene()
  const id = await add({ maxAttempts: 1 })
  const item = await take()
  expect(item).toMatchObject({ maxAttempts: 1, runsOnce: true })
  for (const _ of [1, 2])
    expect(await settle(item, 'returned', { handOver: true })).toMatchObject({ items: [{ ok: true }] })
  const error = 'the worker was closed while it worked on the job'
  expect(await read(`/v1/jobs?id=${id}&waitMs=20000`)).toMatchObject({ state: 'dead', error })
  await add()
  expect(await take()).toSatisfy(({ maxAttempts, runsOnce }) => maxAttempts === 10 && runsOnce === undefined)
})

test('handOver and resultError are refused with another outcome, and the job stays with its worker', async () => {
  const { add, take, settle, read } = await scene()
  const id = await add()
  const item = await take()
  for (const [outcome, more] of [
    ['done', { handOver: true }],
    ['returned', { handOver: true, delayMs: 5 }],
    ['retry', { resultError: 'no' }],
    ['done', { resultError: 'no', result: 1 }],
  ] as const)
    expect(codeOf(await settle(item, outcome, more))).toBe('INVALID_ARGUMENT')
  await settle(item, 'done', { resultError: 'it is a set' })
  const ended = { state: 'done', attempt: 1, result: null, error: 'it is a set', code: 'INVALID_ARGUMENT' }
  expect(await read(`/v1/jobs?id=${id}`)).toMatchObject(ended)
})

test('a read of children is refused if the result of one was not stored, unless it accepts that', async () => {
  const { add, take, settle, read } = await scene()
  const id = await add({ after: [await add(), await add()] })
  await settle(await take(), 'done', { result: 1 })
  await settle(await take(), 'done', { resultError: 'it is a set' })
  const refusal = { code: 'INVALID_ARGUMENT', detail: expect.stringContaining('has no result: it is a set') }
  expect(await read(`/v1/jobs/children?id=${id}`)).toMatchObject(refusal)
  expect(await read(`/v1/jobs/children?id=${id}&partial=true`)).toMatchObject({
    children: [{ result: 1 }, { code: 'INVALID_ARGUMENT' }],
  })
})

test.for([
  ['more than a message', () => JSON.stringify('x'.repeat(5e6))],
  ['more than a body', () => JSON.stringify({ rows: ['x'.repeat(2e7), '"}]\\'] })],
  ['too many elements', () => JSON.stringify(Array(1_500_000).fill([]))],
  ['too many levels', () => '['.repeat(5000) + ']'.repeat(5000)],
] as const)('a job whose result has %s is done, and a wait for the result is refused', async ([, resultOf]) => {
  const { broker, add, take, read } = await scene()
  const ids = [await add(), await add()]
  const itemWith = async (result: string) =>
    `{"result": ${result}, "receipt": "${(await take())['receipt']}", "outcome": "done"}`
  const body = `{"items": [${await itemWith(resultOf())}, ${await itemWith('7')}]}`
  expect((await call(broker, 'POST', '/v1/groups/settle', body)).json).toMatchObject({
    items: [{ ok: true }, { ok: true }],
    warning: expect.stringContaining('its result cannot be stored'),
  })
  const [lacking, whole] = await Promise.all(ids.map((id) => read(`/v1/jobs?id=${id}`)))
  expect(whole).toMatchObject({ state: 'done', result: 7, code: null })
  expect(lacking).toMatchObject({ state: 'done', attempt: 1, result: null, code: 'MESSAGE_TOO_LARGE' })
  expect(await read(`/v1/jobs?id=${lacking!['id']}&waitMs=1`)).toMatchObject({
    status: 413,
    detail: expect.stringContaining(`job ${lacking!['id']} is done, but has no result`),
  })
})

test('jobs whose leases expire together are suspects, and each has its last attempt alone', async () => {
  const { add, send } = await scene()
  for (const _ of [1, 2, 3]) await add({ maxAttempts: 2 })
  const take = async (leaseMs: number) =>
    (await send('POST', '/v1/groups/take', { queue: 'q', max: 10, waitMs: 20_000, leaseMs }))['items']
  expect(await take(1_000)).toHaveLength(3)
  expect(await take(60_000)).toMatchObject([{ attempt: 2 }])
  await add({ priority: 9 })
  expect(await take(60_000)).toMatchObject([{ attempt: 1 }])
  expect(await take(60_000)).toMatchObject([{ attempt: 2 }])
})

test('a request gets half of the jobs whose leases have expired together twice', async () => {
  const { add, send } = await scene()
  for (const _ of [1, 2, 3, 4]) await add()
  for (const count of [4, 4, 2]) {
    const { items } = await send('POST', '/v1/groups/take', { queue: 'q', max: 10, waitMs: 20_000, leaseMs: 1_000 })
    expect(items).toHaveLength(count)
  }
})

test("graceMs keeps a job with its worker after the job's time limit", async () => {
  const { add, take, settle, read } = await scene()
  const id = await add({ attemptTimeoutMs: 1, maxAttempts: 1 })
  const item = await take({ queue: 'q', graceMs: 60_000 })
  await sleep(300)
  await settle(item, 'retry', { reason: 'stopped', code: 'TIMEOUT' })
  expect(await read(`/v1/jobs?id=${id}&waitMs=20000`)).toMatchObject({ error: 'stopped', code: 'TIMEOUT' })
})

test('suspend stores its children once, or none of them', async () => {
  const { add, take, send, read } = await scene()
  const id = await add()
  const { receipt } = await take()
  const earlier = await add({ queue: 'other', unique: 'u' })
  const children = [
    { queue: 'pages', body: 1 },
    { queue: 'other', body: 2, unique: 'u' },
  ]
  const suspend = (fields: object) => send('POST', '/v1/jobs/suspend', { receipt, ...fields })
  expect(await suspend({})).toMatchObject({ detail: expect.stringContaining('after is missing') })
  expect(await suspend({ children: [...children, { body: 3 }] })).toMatchObject({
    detail: expect.stringMatching(/^children\[2\]/),
  })
  expect(await suspend({ children, after: [id] })).toMatchObject({ detail: expect.stringContaining('cycle') })
  expect(await suspend({ children, sequence: 5 })).toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  expect(await read('/v1/jobs/counts')).toEqual({ ...NONE, inWork: 1, queued: 1 })

  const first = await add({ queue: 'pages' })
  for (const _ of [1, 2]) expect(await suspend({ children, after: [first] })).toEqual({ isChanged: true })
  const listed = [{ id: first }, { group: '$queues/pages' }, { id: earlier }]
  expect(await read(`/v1/jobs/children?id=${id}`)).toMatchObject({ children: listed })
  await send('DELETE', `/v1/jobs?id=${id}&children=true`)
  expect(await read('/v1/jobs/counts'), 'the duplicate is spared').toEqual({ ...NONE, cancelled: 3, queued: 1 })
})

test('integers beyond 2^53 are text, unless the request asks for exact integers', async () => {
  const { broker } = await scene()
  const ask = async (path: string, body?: string) => {
    const sent = body === undefined ? {} : { method: 'POST', headers: { 'content-type': 'application/json' }, body }
    return (await fetch(`http://127.0.0.1:${broker.http!.port}/v1/${path}`, sent)).text()
  }
  const value = '[-9007199254740993,"9007199254740993",1]'
  const { id } = JSON.parse(await ask('jobs', `{"queue":"q","body":${value}}`))
  expect(await ask(`jobs?id=${id}`)).toContain('["-9007199254740993","9007199254740993",1]')
  for (const path of [`jobs?id=${id}`, 'jobs/list?queue=q'])
    expect(await ask(`${path}&exactIntegers=true`)).toContain(value)
  expect(await ask('groups/take', '{"queue":"q","waitMs":20000,"exactIntegers":true}')).toContain(value)

  // A double holds the first exactly, and prints the second for it.
  const ids = '[1152921504606846976,1152921504606847000]'
  const stored = async (more: string) => {
    const added = JSON.parse(await ask('jobs', `{"queue":"q","body":${ids}${more}}`))
    return ask(`jobs?id=${added.id}&exactIntegers=true`)
  }
  expect(await stored(',"exactIntegers":true')).toContain(ids)
  expect(await stored('')).toContain(ids)
})
