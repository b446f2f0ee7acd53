import { connect, jobKind, type QueueEvent } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, expectTypeOf, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { allOf, gate } from '../../../support/clients/job-world.js'
import { connectMqtt } from '../../../support/clients/mqtt-client.js'
import { queueWorld } from '../../../support/clients/queue-world.js'
import { authorizationOf } from '../../../support/clients/users.js'
import { collectWarnings } from '../../../support/clients/warnings.js'
import { embeddedBroker } from '../../../support/processes/embedded-broker.js'

const STORED = { from: 'earliest', untilEnd: true } as const
const idsOf = async (events: Promise<AsyncIterable<QueueEvent>>) => (await allOf(await events)).map(({ id }) => id)

test('a reader hears the progress and the outcomes of another client, and only the outcomes are stored', async () => {
  const { mq, other } = await queueWorld()
  const kinds = { send: jobKind<string, string>() }
  const queue = mq.queue('q', { kinds })
  const seen = gate()
  const progress = { since: new Date(5) }
  await other.queue('q', { events: true, maxAttempts: 2, retry: { delaysMs: [0] } }).work(async (job) => {
    if (job.value === 'bad' || job.attempt === 1) return job.nack()
    job.progress(progress)
    await seen.opened
    return 'a secret'
  }).ready
  await using events = await queue.events<typeof progress>({ name: 'live' })
  const { id } = await queue.add('a secret', { kind: 'send', tenant: 'acme' })
  const usual = { id, kind: 'send', tenant: 'acme', at: expect.any(Date) }
  for await (const event of events) {
    expectTypeOf(event.kind).toEqualTypeOf<'send'>()
    if (event.type === 'completed') break
    if (event.type !== 'progress') continue
    expect(event).toEqual({ ...usual, type: 'progress', attempt: 2, progress })
    seen.open()
  }
  const bad = await other.queue('q').add('bad')
  await bad.result().catch(() => {})
  const plain = { ...usual, id: bad.id, kind: null, tenant: null }
  expect(await allOf(await queue.events(STORED))).toEqual([
    { ...usual, type: 'failed', attempt: 1 },
    { ...usual, type: 'completed', attempt: 2 },
    { ...plain, type: 'failed', attempt: 1 },
    { ...plain, type: 'dead', attempt: 2 },
  ])
})

test('a job that a transaction acknowledges has its event', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  await queue.set({ events: true })
  queue.work(async (job) => {
    const transaction = mq.transaction()
    transaction.publish('out', 1)
    transaction.ack(job)
    await transaction.commit()
  })
  const job = await queue.add(1)
  await job.result()
  expect(await idsOf(queue.events(STORED))).toEqual([job.id])
})

test('a named reader goes on where it stopped, in each queue by itself, until the queue is deleted', async () => {
  const { broker, mq } = await queueWorld()
  const cancelIn = async (name: string) => {
    const job = await mq.queue(name, { events: true }).add(1)
    await job.cancel()
    return job.id
  }
  const read = async (name: string) => {
    await using reader = await connect(broker.url, { clientId: 'auditor' })
    reader.on('missed', () => {})
    return await idsOf(reader.queue(name).events({ name: 'audit', ...STORED }))
  }
  const [ofOther, first] = [await cancelIn('other'), await cancelIn('q')]
  expect(await read('q')).toEqual([first])
  const second = await cancelIn('q')
  await broker.crash()
  await broker.start()
  expect([await read('q'), await read('q'), await read('other')]).toEqual([[second], [], [ofOther]])
  await cancelIn('q')
  await mq.queue('q').delete()
  expect([await read('q'), await idsOf(mq.queue('q').events(STORED))]).toEqual([[], []])
})

test('mistakes are named: a queue without the setting, wrong options, a group that is no queue', async () => {
  const { mq } = await queueWorld({ http: true })
  const warnings = collectWarnings()
  await mq.queue('silent').add(1)
  await mq.queue('silent').events()
  expect(warnings).toEqual([expect.stringContaining('"silent" has another setting events')])
  expect(() => mq.queue('q', { events: 'yes' as never })).toThrow('true or false')
  await expect(mq.queue('q').events({ group: 'g' } as never)).rejects.toThrow('give the topic $events/q to mq.worker')
  await expect(mq.queue('q').events({ name: {} as never })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  await expect(admin(mq).groups.set('g', { filters: ['t'], events: true })).rejects.toThrow('only a queue has events')
  // Released programs may have a field of this name.
  await mq.worker('t', { group: 'g', ...{ events: true } }, () => {}).ready
})

test('groups, MQTT and server-sent events read the events of a worker over HTTP, by the permissions to the queue', async () => {
  const broker = await embeddedBroker({ mqtt: '127.0.0.1:0' })
  const password = 'a-long-password'
  const login = (user: string) => connect(broker.url.replace('//', `//${user}:${password}@`))
  await admin(broker.url).users.add('root', { password, administer: ['#'], publish: ['#'], subscribe: ['#'] })
  await using root = await login('root')
  await admin(root).users.add('acme', { password, subscribe: ['%u/#'], deny: ['acme/pay'] })
  await admin(root).users.add('adder', { password, publish: ['#', '$events/#'] })
  await using acme = await login('acme')
  await using adder = await login('adder')
  const ask = (name: string, path: string, body?: object, method = body ? 'POST' : 'GET') => {
    const headers = { authorization: authorizationOf({ name, password }), 'content-type': 'application/json' }
    return fetch(`${broker.httpUrl}/v1/${path}`, { method, headers, body: JSON.stringify(body) })
  }
  const heard = { group: [] as unknown[], mqtt: [] as unknown[] }
  await acme.worker('$events/acme/q', { group: 'audit' }, ({ value }) => heard.group.push(value)).ready
  const device = await connectMqtt(broker.mqttUrl!, { username: 'acme', password })
  device.on('message', (_, payload) => heard.mqtt.push(JSON.parse(String(payload))))
  await device.subscribeAsync('$events/#', { qos: 1 })
  const stream = (await ask('acme', 'subscribe?topic=$events/acme/%23'))
    .body!.pipeThrough(new TextDecoderStream())
    .getReader()
  onTestFinished(() => stream.cancel())

  for (const hidden of ['hr/q', 'acme/pay']) await (await root.queue(hidden, { events: true }).add(1)).cancel()
  const forger = await connectMqtt(broker.mqttUrl!, { username: 'adder', password, protocolVersion: 5 })
  await expect(forger.publishAsync('$events/acme/q', '1', { qos: 1 })).rejects.toThrow('Not authorized')
  await expect(root.publish('$events/acme/q', 1)).rejects.toThrow("'$'")
  expect(() => root.queue('q', { deadLetterTopic: '$events/acme/q' })).toThrow("'$'")
  await expect(adder.queue('acme/q').events()).rejects.toThrow('may not subscribe to the queue "acme/q"')
  expect((await ask('acme', 'subscribe?topic=$events/hr/q')).status).toBe(403)

  expect(await (await ask('root', 'groups', { name: '$queues/acme/q', events: true }, 'PUT')).json()).toMatchObject({
    events: true,
  })
  const { id } = await adder.queue('acme/q').add(1)
  const taken = await ask('root', 'groups/take', { queue: 'acme/q', waitMs: 20_000 })
  const [{ receipt }] = ((await taken.json()) as { items: [{ receipt: string }] }).items
  await ask('root', 'groups/extend', { receipts: [receipt], progress: 50 })
  await ask('root', 'groups/settle', { items: [{ receipt, outcome: 'done' }] })
  const usual = { id, kind: null, tenant: null, attempt: 1, at: expect.stringMatching(/^\d{4}-.*Z$/) }
  const events = [
    { ...usual, type: 'progress', progress: 50 },
    { ...usual, type: 'completed' },
  ]
  await expect.poll(() => heard).toEqual({ group: events.slice(1), mqtt: events })
  let text = ''
  while (!/"completed".*\n/.test(text)) text += (await stream.read()).value!.toString()
  expect(text.match(/(?<=^data: ).*/gm)!.map((data) => JSON.parse(data).value)).toEqual(events)
})

test.for([
  ['a job', {}, {}, '7'],
  ['a batch', {}, { batch: { size: 1 } }, '7'],
  ['what a schema returns', { schema: z.coerce.number() }, {}, 7],
] as const)('a worker emits active before each attempt with %s', async ([, settings, options, value]) => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { retry: { delaysMs: [0] }, ...settings })
  const steps: unknown[] = []
  const worker = queue.work(() => {
    if (steps.push('handler') < 3) throw new Error('again')
  }, options as object)
  worker.on('failed', () => {})
  worker.on('active', ({ message }) => steps.push([message.attempt, message.value]))
  await (await queue.add('7')).result()
  expect(steps).toEqual([[1, value], 'handler', [2, value], 'handler'])
})
