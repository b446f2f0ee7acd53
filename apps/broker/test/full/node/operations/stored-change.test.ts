import { GomqError, PacketType, START_PERMIT_MS } from '@gomq/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Broker } from '../../../../src/broker.js'
import { ErasureSearch } from '../../../../src/node/operations/erasing/erasure-search.js'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { GroupConsumer } from '../../../harness/group-consumer.js'
import { call, get, type HttpTarget, itemsOf, publish, put } from '../../../harness/http-client.js'

type Request = readonly [method: string, path: string, body?: object]

const send = (broker: HttpTarget, [method, path, body]: Request) =>
  call(broker, method, path, body, { 'idempotency-key': 'k' })

const messagesOf = async (broker: HttpTarget, topic: string) =>
  (await get(broker, `/messages?topic=${topic}`)).json['message_list']

/** Ends a request when its next change has committed, as if the broker were killed then. */
function stopAfterNextChange(): void {
  const spy = vi.spyOn(Broker.prototype, 'whileServing').mockImplementationOnce(async (answer) => {
    await answer
    throw new GomqError('NOT_LEADER', 'it has stopped')
  })
  onTestFinished(() => spy.mockRestore())
}

async function interrupt(broker: HttpTarget, request: Request): Promise<void> {
  // Before its change, a seek waits for the jobs that earlier changes have dropped.
  if (request[1].endsWith('/seek'))
    vi.spyOn(Broker.prototype, 'whileServing').mockImplementationOnce((answer) => answer)
  stopAfterNextChange()
  expect((await send(broker, request)).json).toMatchObject({ code: 'NOT_LEADER' })
}

test('a request that changes jobs gets its answer from the next broker, if only the change had committed', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  const addJob = (group: string, more: object = {}): Request => [
    'POST',
    '/v1/jobs',
    { group, topic: group, body: 'x', ...more },
  ]
  for (const name of ['added', 'cancelled', 'purged', 'moved', 'deleted', 'emptied']) {
    await put(broker, '/v1/groups', { name, filters: [name] })
    if (name !== 'added') await send(broker, addJob(name, { unique: 'n' }))
  }
  const { json: delayed } = await publish(broker, { topic: 'later', body: 'x', delayMs: 3_600_000 })
  const requests: (readonly [Request, object])[] = [
    [addJob('added', { unique: 'n' }), { isDuplicate: false }],
    [['DELETE', '/v1/jobs?group=cancelled&name=n'], { isCancelled: true }],
    [['PUT', '/v1/groups/purge', { name: 'purged' }], { purged: 1 }],
    [['PUT', '/v1/groups/seek', { name: 'moved', to: 'new' }], { name: 'moved' }],
    [['DELETE', '/v1/groups?name=deleted'], { name: 'deleted' }],
    [['DELETE', '/v1/topics?topic=emptied'], { topic: 'emptied' }],
    [['DELETE', `/v1/delayed?topic=later&offset=${delayed['offset']}`], { count: 1 }],
  ]
  for (const [request] of requests) await interrupt(broker, request)
  await broker.stop()
  const next = await startBroker([], directory)
  const { json: kept } = await send(next, addJob('moved'))
  for (const [request, json] of requests) expect(await send(next, request)).toMatchObject({ status: 200, json })
  const { json: added } = await send(next, requests[0]![0])
  expect((await get(next, '/v1/jobs?group=added&name=n')).json['id']).toBe(added['id'])
  expect((await get(next, `/v1/jobs?id=${kept['id']}`)).json['state']).toBe('queued')
})

test('a change of a policy, a role or settings gets its answer from the next broker, and is not made again', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  await put(broker, '/v1/policies', { filter: 'old', maxCount: 1 })
  await put(broker, '/v1/roles', { name: 'old', publish: ['a'] })
  const changesWith = (n: number): Request[] => [
    ['PUT', '/v1/policies', { filter: 'a', maxCount: n }],
    ['PUT', '/v1/roles', { name: 'r', publish: [`${n}`] }],
    ['PUT', '/v1/groups', { name: 'g', filters: ['a'], tenants: { by: 'key' }, maxAttempts: n }],
    ['PUT', '/v1/groups', { name: 'g', filters: [`${n}`] }],
    ['PUT', '/v1/groups/tenants', { name: 'g', tenant: 't', inWorkMax: n }],
    ['PUT', '/v1/schedules', { name: 's', everyMs: `${n}h`, topic: 'a', body: 'go' }],
    ['PUT', '/v1/schedules/edit', { name: 's', everyMs: `${n}m` }],
  ]
  const requests: Request[] = [
    ...changesWith(2),
    ['DELETE', '/v1/policies?filter=old'],
    ['DELETE', '/v1/roles?name=old'],
  ]
  for (const request of requests) await interrupt(broker, request)
  await broker.stop()
  const next = await startBroker([], directory)
  for (const request of changesWith(3)) expect((await call(next, ...request)).status).toBe(200)
  const answers = []
  for (const request of requests) answers.push(await send(next, request))
  expect(answers).toMatchObject(requests.map(() => ({ status: 200 })))
  expect(answers.slice(-3).map(({ json }) => json)).toMatchObject([
    { everyMs: 120_000 },
    { maxCount: 1 },
    { publish: ['a'] },
  ])
  const paths = ['policies', 'roles', 'groups', 'groups/tenants?name=g&tenant=t', 'schedules']
  expect(await Promise.all(paths.map((path) => itemsOf(next, `/v1/${path}`)))).toMatchObject([
    [{ maxCount: 3 }],
    [{ publish: ['3'] }],
    [{ maxAttempts: 3, filters: ['3'] }],
    [{ inWorkMax: 3 }],
    [{ everyMs: 180_000 }],
  ])
})

test('a reset gets its answer from the next broker, and leaves what was used since', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  const rate = { count: 1_000, perMs: 86_400_000, burst: 1_000, costPerJob: 10 }
  await put(broker, '/v1/groups', { name: 'g', filters: ['a'], rate })
  const start = async () => {
    await publish(broker, { topic: 'a', body: 'x' })
    await call(broker, 'POST', '/v1/groups/take', { name: 'g' })
  }
  const reset: Request = ['PUT', '/v1/groups/reset-used', { name: 'g', tenant: null }]
  await start()
  await interrupt(broker, reset)
  await start()
  await start()
  await broker.stop()
  const next = await startBroker([], directory)
  expect([(await send(next, reset)).json, (await call(next, ...reset)).json]).toEqual([
    { cleared: 10 },
    { cleared: 20 },
  ])
})

test.for<Request>([
  ['PUT', '/v1/groups', { name: 'g', isPaused: true }],
  ['PUT', '/v1/groups/tenants', { name: 'g', tenant: 't', isPaused: true }],
])('the next broker answers a repeated pause only when absent workers can start no job: %s %s', async (pause) => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  const consumer = await GroupConsumer.join(broker.tcp.port, 'g', { filters: ['jobs'], tenants: { by: 'key' } })
  await publish(broker, { topic: 'jobs', key: 't', body: 'x' })
  await consumer.take(1)
  await interrupt(broker, pause)
  await broker.stop()
  const stoppedMs = Date.now()
  expect((await send(await startBroker([], directory), pause)).json).toMatchObject({ isPaused: true })
  expect(Date.now() - stoppedMs).toBeGreaterThanOrEqual(START_PERMIT_MS)
})

test('a redrive that was interrupted between two steps goes on, and counts each message once', async () => {
  const broker = await startBroker()
  const consumer = await GroupConsumer.join(broker.tcp.port, 'g', { filters: ['jobs'] })
  consumer.client.send({ type: PacketType.CREDIT, subscriptionId: 1, messages: 2, bytes: 0 })
  const messages = Array.from({ length: 501 }, () => ({ body: 'x' }))
  for (const _ of [1, 2]) {
    await call(broker, 'POST', '/v1/publish/batch', { topic: 'jobs', messages })
    await consumer.settle(await consumer.take(messages.length), 'dead')
  }
  await expect.poll(async () => (await itemsOf(broker, '/v1/groups?name=g'))[0]).toMatchObject({ dead: 1_002 })
  const redrive: Request = ['PUT', '/v1/groups/redrive', { name: 'g' }]
  await interrupt(broker, redrive)
  expect(await itemsOf(broker, '/v1/groups/dead?name=g')).toHaveLength(2)
  for (const _ of [1, 2]) expect((await send(broker, redrive)).json).toMatchObject({ name: 'g', redriven: 1_002 })
})

test('a schedule that was run, paused or deleted just before a crash answers as at first, and runs once', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  await put(broker, '/v1/schedules', { name: 's', everyMs: '1h', topic: 'reports', body: 'go' })
  const requests: Request[] = [
    ['POST', '/v1/schedules/run', { name: 's' }],
    ['PUT', '/v1/schedules/pause', { name: 's' }],
    ['PUT', '/v1/schedules/resume', { name: 's' }],
    ['DELETE', '/v1/schedules?name=s'],
  ]
  const states: unknown[] = []
  for (const request of requests) {
    await interrupt(broker, request)
    const [listed] = await itemsOf(broker, '/v1/schedules')
    states.push(listed ? { ...Object(listed), lastRuns: undefined } : states.at(-1))
  }
  await broker.stop()
  const next = await startBroker([], directory)
  for (const [i, request] of requests.entries()) expect((await send(next, request)).json).toEqual(states[i])
  expect(await messagesOf(next, 'reports')).toHaveLength(1)
})

test('an interrupted erasure by key goes on at the next broker, counts each message once, and leaves later ones', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  const messages = Array.from({ length: 501 }, () => ({ key: 'ann', body: 'x' }))
  for (const _ of [1, 2]) await call(broker, 'POST', '/v1/publish/batch', { topic: 'orders', messages })
  const erase: Request = ['POST', '/v1/messages/erase', { filter: 'orders', key: 'ann' }]
  await interrupt(broker, erase)
  expect(await messagesOf(broker, 'orders')).toHaveLength(2)
  await broker.stop()
  const next = await startBroker([], directory)
  const { json: later } = await publish(next, { topic: 'orders', key: 'ann', body: 'later' })
  for (const _ of [1, 2])
    expect((await send(next, erase)).json).toMatchObject({ messages: 1_002, copies: 0, missing: [] })
  expect(await messagesOf(next, 'orders')).toMatchObject([{ offset: later['offset'] }])
})

test.each(['key', 'offsets'])('an interrupted erasure by %s finds a message that became due meanwhile', async (by) => {
  const broker = await startBroker()
  const { offset } = (await publish(broker, { topic: 'a', key: 'ann', body: 'x', delayMs: 3_600_000 })).json
  const { json: kept } = await publish(broker, { topic: 'a', key: 'bob', body: 'x' })
  const { begin } = ErasureSearch.prototype
  vi.spyOn(ErasureSearch.prototype, 'begin').mockImplementationOnce(async function (this: ErasureSearch) {
    await begin.call(this)
    await put(broker, `/v1/delayed/deliver?topic=a&offset=${offset}`, {})
    await expect.poll(() => messagesOf(broker, 'a')).toHaveLength(2)
    stopAfterNextChange()
  })
  const query = by === 'key' ? { key: 'ann' } : { offsets: [offset, 999] }
  const erase: Request = ['POST', '/v1/messages/erase', { filter: 'a', ...query }]
  expect((await send(broker, erase)).json['code']).toBe('NOT_LEADER')
  expect(await messagesOf(broker, 'a')).toHaveLength(2)
  expect((await send(broker, erase)).json).toMatchObject({ messages: 1, copies: 1, missing: by === 'key' ? [] : [999] })
  expect(await messagesOf(broker, 'a')).toMatchObject([{ offset: kept['offset'] }])
})
