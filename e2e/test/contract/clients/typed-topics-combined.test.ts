import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, InvalidValueError } from '@gomq/client'
import { expect, expectTypeOf, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { temporaryDirectory } from '../../support/temporary-directory.js'

async function start() {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  const stored = async (topic: string) => {
    const messages = []
    for await (const message of await mq.subscribe(topic, { from: 'earliest', untilEnd: true })) messages.push(message)
    return messages
  }
  return { mq, stored }
}

const Order = z.object({ id: z.number().positive(), currency: z.string().default('EUR') })

test('a transaction takes a typed topic, and stays usable after a value that does not match', async () => {
  const { mq, stored } = await start()
  const orders = mq.topic('orders', Order)
  const transaction = mq.transaction().publish(orders, { id: 1 })
  expectTypeOf(transaction.publish<typeof Order>)
    .parameter(1)
    .toEqualTypeOf<z.input<typeof Order>>()
  expect(() => transaction.publish(orders, { id: -1 })).toThrow(InvalidValueError)
  await transaction.publish('orders', { id: 2 }).commit()
  expect((await stored('orders')).map(({ value }) => value)).toEqual([{ id: 1 }, { id: 2 }])
})

test('with an async schema the commit fails, stores nothing, and fails the attempt that it acknowledges', async () => {
  const { mq, stored } = await start()
  const invoices = mq.topic(
    'invoices',
    z.number().refine(async (attempt) => attempt > 1),
  )
  const worker = mq.worker('orders', { group: 'g', from: 'earliest', retry: { delaysMs: [0] } }, (order) => {
    void mq.transaction().publish('notes', order.attempt).publish(invoices, order.attempt).ack(order).commit()
  })
  const errors: unknown[] = []
  worker.on('failed', ({ error }) => errors.push(error))
  await mq.publish('orders', 'x')
  await new Promise((resolve) => worker.on('completed', resolve))
  expect(errors).toEqual([expect.any(InvalidValueError)])
  expect((await stored('+')).map(({ topic, value }) => `${topic} ${value}`)).toEqual([
    'orders x',
    'notes 2',
    'invoices 2',
  ])
})

test("a typed topic's handler in a file gets what the schema returns, and no message that does not match", async () => {
  const { mq } = await start()
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(file, 'export default ({ value, attempt, source }) => ({ value, attempt, given: source.value })')
  await mq.publishAll('orders', [{ id: 'seven' }, { id: 7 }])
  const worker = mq.topic('orders', Order).worker({ group: 'g', from: 'earliest' }, file)
  const errors: string[] = []
  worker.on('dead', ({ error }) => errors.push(error.message))
  const { result } = await new Promise<{ result: unknown }>((resolve) => worker.on('completed', resolve))
  expect(result).toEqual({ value: { id: 7, currency: 'EUR' }, attempt: 1, given: { id: 7 } })
  expect(errors).toEqual([expect.stringContaining('does not fit its schema: id')])
})

test('the key and the headers of a message can be passed on, also with a value of another kind', async () => {
  const { mq, stored } = await start()
  await mq.publish('in', 'plain')
  await mq.publish('in', { id: 7 }, { key: 'k', headers: { tenant: 'acme' } })
  for (const message of await stored('in')) {
    const options = { key: message.key, headers: message.headers, delayMs: undefined }
    await mq.publish('out', 'text', options)
    await mq.transaction().publish('out', message.value, options).commit()
  }
  expect((await stored('out')).map(({ key, headers, value }) => [key, headers, value])).toEqual([
    [null, null, 'text'],
    [null, null, 'plain'],
    ['k', { tenant: 'acme' }, 'text'],
    ['k', { tenant: 'acme', 'content-type': 'application/msgpack' }, { id: 7 }],
  ])
})

test('a typed topic tries refused text as JSON, and a refused empty payload as null', async () => {
  const { mq } = await start()
  let topics = 0
  const read = async (schema: z.ZodType, payload: unknown, headers = {}) => {
    const name = `read/${topics++}`
    await mq.publish(name, payload, { headers })
    const messages = await mq.topic(name, schema).subscribe({ from: 'earliest', parseJson: true })
    return (await messages.next()).value!.value
  }
  expect(await read(Order, '{"id":7}')).toEqual({ id: 7, currency: 'EUR' })
  expect(await read(z.number(), '21.5')).toBe(21.5)
  expect(await read(z.number().or(z.string()), '21.5')).toBe('21.5')
  await expect(read(Order, '{"id":-1}')).rejects.toMatchObject({ issues: [{ path: ['id'] }] })
  await expect(read(Order.nullable(), '{"id"')).rejects.toThrow(/received string; its payload is broken JSON/)
  expect(await read(Order.nullable(), '')).toBe(null)
  expect(await read(Order.nullable(), new Uint8Array())).toBe(null)
  expect(await read(Order.nullable(), '', { 'content-type': 'application/json' })).toBe(null)
  expect(await read(z.string().nullable(), '')).toBe('')
  await expect(read(Order, '')).rejects.toThrow(/tombstone.*let the schema allow null/)
})

test("parseJson: 'always' parses text without a content type", async () => {
  const { mq } = await start()
  for (const payload of ['{"id":1}', { id: 2 }, '', 'on']) await mq.publish('plain', payload)
  for (const group of [{}, { group: 'g' }]) {
    const messages = await mq.subscribe('plain', { ...group, from: 'earliest', parseJson: 'always' })
    const next = async () => (await messages.next()).value!.value
    expect([await next(), await next(), await next()]).toEqual([{ id: 1 }, { id: 2 }, null])
    await expect(next()).rejects.toThrow("the value is read with parseJson: 'always', but")
  }
})

test('typed publishes with one key keep their order across topics, although a schema is async', async () => {
  const { mq, stored } = await start()
  const created = mq.topic(
    'orders/created',
    Order.refine(async () => true),
  )
  const paid = mq.topic('orders/paid', Order)
  await Promise.all([created, paid].map((topic) => topic.publish({ id: 1 }, { key: 'a' })))
  expect((await stored('orders/#')).map(({ topic }) => topic)).toEqual([created.name, paid.name])
})

test('a transaction keeps its place among publishes with its key to other topics', async () => {
  const { mq, stored } = await start()
  const options = { key: 'a' }
  await Promise.all([
    mq.publish('orders/created', 1, options),
    mq.transaction().publish('orders/paid', 2, options).commit(),
    mq.transaction().publish('orders/packed', 3, options).commit(),
    mq.publish('orders/sent', 4, options),
  ])
  expect((await stored('orders/#')).map(({ value }) => value)).toEqual([1, 2, 3, 4])
})
