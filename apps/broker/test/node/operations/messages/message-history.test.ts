import { expect, test } from 'vitest'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { GroupConsumer } from '../../../harness/group-consumer.js'
import { basic, call, get, publish, publishEach, put } from '../../../harness/http-client.js'

test('the history of a message says what each group has done with it, and what happens next', async () => {
  const broker = await startBroker()
  const join = (name: string, maxAttempts: number) =>
    GroupConsumer.join(broker.tcp.port, name, { filters: ['jobs'], maxAttempts, retry: { delaysMs: [3_600_000] } })
  const [busy, failing, strict] = [await join('busy', 10), await join('failing', 10), await join('strict', 1)]
  const [early] = await publishEach(broker, 'jobs', 'early')
  await put(broker, '/v1/groups', { name: 'behind', filters: ['jobs'], isPaused: true })
  await put(broker, '/v1/groups', { name: 'others', filters: ['mails'] })
  const [offset] = await publishEach(broker, 'jobs', 'order-7')
  await busy.take(2)
  await failing.settle((await failing.take(2)).slice(1), 'retry', 'the bank does not answer')
  await strict.settle((await strict.take(2)).slice(1), 'retry', 'SMTP 550')

  const history = async (at = offset, topic = 'jobs') =>
    (await get(broker, `/v1/messages/history?topic=${topic}&offset=${at}`)).json
  const statuses = async () => (await history())['groups'] as Record<string, unknown>[]
  await expect.poll(async () => (await statuses()).map(({ state }) => state)).toContain('dead')
  expect(await history()).toMatchObject({ topic: 'jobs', offset, gone: null, key: 'order-7', expiresAt: null })
  expect(await statuses()).toEqual([
    { group: 'behind', state: 'ahead', isPaused: true, members: 0, mayChange: true },
    {
      ...{ group: 'busy', state: 'inWork', isPaused: false, members: 1, mayChange: true, attempts: 1 },
      ...{ since: expect.any(Number), clientId: expect.any(String) },
    },
    {
      ...{ group: 'failing', state: 'waiting', isPaused: false, members: 1, mayChange: true, attempts: 1 },
      ...{ dueAt: expect.any(Number), error: 'the bank does not answer' },
      failures: [{ attempt: 1, at: expect.any(Number), clientId: 'failing', error: 'the bank does not answer' }],
    },
    {
      ...{ group: 'strict', state: 'dead', isPaused: false, members: 1, mayChange: true, attempts: 1 },
      ...{ since: expect.any(Number), error: 'SMTP 550' },
      failures: [{ attempt: 1, at: expect.any(Number), clientId: 'strict', error: 'SMTP 550' }],
    },
  ])
  const before = (await history(early))['groups'] as Record<string, unknown>[]
  expect(before.map(({ state }) => state)).toEqual(['passedOver', 'inWork', 'inWork', 'inWork'])
  expect(await history(offset, 'mails')).toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect(await history(1_000_000)).toMatchObject({ code: 'OFFSET_OUT_OF_RANGE' })
})

test('a request without an offset is refused', async () => {
  const broker = await startBroker()
  const { json } = await get(broker, '/v1/messages/history?topic=jobs')
  expect(JSON.stringify(json)).toContain('the query parameter offset is missing')
})

test('a group that is moved back gets messages that it never reached, and one that is moved forward skips messages', async () => {
  const broker = await startBroker()
  const [first, second] = await publishEach(broker, 'jobs', '1', '2')
  await put(broker, '/v1/groups', { name: 'g', filters: ['jobs'] })
  const stateOf = async (offset: number | undefined) =>
    (await get(broker, `/v1/messages/history?topic=jobs&offset=${offset}`)).json['groups']
  const ahead = [expect.objectContaining({ state: 'ahead' })]
  const passedOver = [expect.objectContaining({ state: 'passedOver' })]
  expect(await stateOf(second)).toEqual(passedOver)
  await put(broker, '/v1/groups/seek', { name: 'g', to: { offset: second } })
  expect([await stateOf(first), await stateOf(second)]).toEqual([passedOver, ahead])
  await put(broker, '/v1/groups/seek', { name: 'g', to: 'new' })
  expect(await stateOf(second)).toEqual(passedOver)
})

test('a message of a topic that the group did not have at that time was never delivered to it', async () => {
  const broker = await startBroker()
  await put(broker, '/v1/groups', { name: 'g', filters: ['a'] })
  const consumer = await GroupConsumer.join(broker.tcp.port, 'g')
  const [early] = await publishEach(broker, 'b', 'early')
  const [own] = await publishEach(broker, 'a', 'own')
  await consumer.settle(await consumer.take(1))
  await put(broker, '/v1/groups', { name: 'g', filters: ['a', 'b'] })
  const stateOf = async (topic: string, offset: number | undefined) =>
    (await get(broker, `/v1/messages/history?topic=${topic}&offset=${offset}`)).json['groups']
  expect(await stateOf('a', own)).toEqual([expect.objectContaining({ state: 'done' })])
  expect(await stateOf('b', early)).toEqual([expect.objectContaining({ state: 'passedOver' })])
  await put(broker, '/v1/groups/seek', { name: 'g', to: { offset: early } })
  expect(await stateOf('b', early)).not.toEqual([expect.objectContaining({ state: 'passedOver' })])
})

test('the errors of earlier attempts are known after a restart', async () => {
  const dataDir = await temporaryDirectory()
  const first = await startBroker([], dataDir)
  const settings = { filters: ['jobs'], maxAttempts: 2, retry: { delaysMs: [0] } }
  const consumer = await GroupConsumer.join(first.tcp.port, 'g', settings, 'worker-1')
  const [offset] = await publishEach(first, 'jobs', 'order-7')
  for (const reason of ['SMTP 421', 'SMTP 550']) await consumer.settle(await consumer.take(1), 'retry', reason)
  await first.stop()
  const second = await startBroker([], dataDir)
  const { json } = await get(second, `/v1/messages/history?topic=jobs&offset=${offset}`)
  const common = { at: expect.any(Number), clientId: 'worker-1' }
  expect(json['groups']).toMatchObject([
    {
      ...{ state: 'dead', attempts: 2 },
      failures: [
        { attempt: 1, error: 'SMTP 421', ...common },
        { attempt: 2, error: 'SMTP 550', ...common },
      ],
    },
  ])
})

test('a message that was published over HTTP names its user', async () => {
  const broker = await startBroker()
  const admin = { name: 'shop', password: 'correct horse', publish: ['#'], subscribe: ['#'], administer: ['#'] }
  await call(broker, 'POST', '/v1/users', admin)
  const as = basic('shop', 'correct horse')
  const { json } = await call(broker, 'POST', '/pub', { topic: 'jobs', body: 'x' }, as)
  const path = `/v1/messages/history?topic=jobs&offset=${json['offset']}`
  expect((await get(broker, path, as)).json).toMatchObject({ user: 'shop', clientId: null })
})

test('a delayed message leads to where it was delivered, and a scheduled one to its schedule', async () => {
  const broker = await startBroker()
  const delay = async (key: string) =>
    (await publish(broker, { topic: 'jobs', body: 'later', key, delayMs: 3_600_000 })).json['offset'] as number
  const offsets = [await delay('k'), await delay('l')]
  const history = async (offset: number) => (await get(broker, `/v1/messages/history?topic=jobs&offset=${offset}`)).json
  expect(await history(offsets[0]!)).toMatchObject({ gone: null, deliverAt: expect.any(Number), mayChange: true })
  await put(broker, `/v1/delayed/deliver?topic=jobs&offset=${offsets[0]}`, {})
  await call(broker, 'DELETE', `/v1/delayed?topic=jobs&offset=${offsets[1]}`, '{}')
  await expect.poll(async () => (await history(offsets[0]!))['deliveredOffset']).toBeGreaterThan(offsets[1]!)
  expect(await history(offsets[1]!)).toMatchObject({ gone: 'delivered', deliveredOffset: null })
  const delivered = (await history(offsets[0]!))['deliveredOffset'] as number
  expect(await history(delivered)).toMatchObject({ gone: null, key: 'k', deliveredOffset: null })

  await put(broker, '/v1/schedules', { name: 'nightly', cron: '@daily', topic: 'jobs', body: 'x' })
  const run = await call(broker, 'POST', '/v1/schedules/run', { name: 'nightly' })
  expect(await history(run.json['lastOffset'] as number)).toMatchObject({ schedule: 'nightly', clientId: null })
})
