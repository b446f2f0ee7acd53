import { expect, test, vi } from 'vitest'
import { startBroker, temporaryDirectory } from '../../harness/broker-process.js'
import { call, get, type HttpTarget, put } from '../../harness/http-client.js'

const SCHEDULE = { name: 's', everyMs: '1h', topic: 'jobs', body: 'go' }

async function keyed(broker: HttpTarget, key: string, method: string, path: string, body?: object) {
  const { status, json } = await call(broker, method, path, body, { 'idempotency-key': key })
  return { status, json }
}

test('a change with an idempotency key is made once and keeps its answer, also at the same time and after a restart', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  await put(broker, '/v1/schedules', SCHEDULE)
  await put(broker, '/v1/groups', { name: 'g', filters: ['jobs'] })
  const changes = async (target: HttpTarget) => [
    await keyed(target, 'run', 'POST', '/v1/schedules/run', { name: 's' }),
    await keyed(target, 'schedule', 'DELETE', '/v1/schedules?name=s'),
    await keyed(target, 'group', 'DELETE', '/v1/groups?name=g'),
  ]
  const [first, second] = await Promise.all([changes(broker), changes(broker)])
  expect(first.map(({ status }) => status)).toEqual([200, 200, 200])
  expect(second).toEqual(first)
  await broker.stop()
  const again = await startBroker([], directory)
  expect(await changes(again)).toEqual(first)
  expect((await get(again, '/messages?topic=jobs')).json['message_list']).toHaveLength(1)
})

test('a key may be used for another change, and again after a refusal', async () => {
  const broker = await startBroker()
  const run = (name: string) => keyed(broker, 'k', 'POST', '/v1/schedules/run', { name })
  expect((await run('s')).status).toBe(404)
  await put(broker, '/v1/schedules', SCHEDULE)
  expect((await run('s')).status).toBe(200)
  expect(await run('other')).toMatchObject({ status: 404, json: { code: 'NO_SUCH_SCHEDULE' } })
})

test('a repeated publish with replace and a key does not replace a newer message', async () => {
  const broker = await startBroker()
  const publish = (key: string, body: string) =>
    keyed(broker, key, 'POST', '/pub', { topic: 't', body, dedupeId: 'x', replace: true, delayMs: 3_600_000 })
  const old = await publish('1', 'old')
  const { json } = await publish('2', 'new')
  expect(old.status).toBe(200)
  expect(await publish('1', 'old')).toEqual(old)
  expect((await publish('1', 'other')).status).toBe(422)
  expect((await call(broker, 'DELETE', `/v1/delayed?topic=t&offset=${json['offset']}`)).json).toEqual({ count: 1 })
})

test('an erasure that is reading the log when the broker stops is told to try again, and then succeeds', async () => {
  const directory = await temporaryDirectory()
  const first = await startBroker([], directory)
  await call(first, 'POST', '/pub', { topic: 'orders', key: 'ann', body: 'secret' })
  const erase = (target: HttpTarget) => keyed(target, 'k', 'POST', '/v1/messages/erase', { filter: '#', key: 'ann' })
  const { broker } = first
  vi.spyOn(broker, 'read').mockImplementationOnce(async (request) => {
    await broker.shutdown()
    return await broker.read(request)
  })
  expect(await erase(first)).toMatchObject({ status: 503, json: { code: 'SHUTTING_DOWN', retriable: true } })
  await first.stop()
  expect(await erase(await startBroker([], directory))).toMatchObject({ status: 200, json: { messages: 1 } })
})
