import { GomqError, PacketType } from '@gomq/protocol'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Broker } from '../../../src/broker.js'
import { startBroker, temporaryDirectory } from '../../harness/broker-process.js'
import { GroupConsumer } from '../../harness/group-consumer.js'
import { call, get, type HttpTarget, itemsOf, publish, put } from '../../harness/http-client.js'

type Request = readonly [method: string, path: string, body?: object]

const send = (broker: HttpTarget, [method, path, body]: Request) =>
  call(broker, method, path, body, { 'idempotency-key': 'k' })

/** Sends a request that ends when its first change has committed, as it does if the broker is killed then. */
async function interrupt(broker: HttpTarget, request: Request): Promise<void> {
  const spy = vi.spyOn(Broker.prototype, 'whileServing').mockImplementationOnce(async (answer) => {
    await answer
    throw new GomqError('NOT_LEADER', 'it has stopped')
  })
  onTestFinished(() => spy.mockRestore())
  expect((await send(broker, request)).json['code']).toBe('NOT_LEADER')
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
  for (const _ of [1, 2]) expect((await send(broker, redrive)).json).toEqual({ name: 'g', redriven: 1_002 })
})
