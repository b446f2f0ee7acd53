import * as v from 'valibot'
import { afterEach, beforeEach, describe, expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import type { GomqClient } from '../../../src/node/client.js'
import { connect } from '../../../src/node/connect.js'
import type { InvalidMessageError } from '../../../src/node/typed/typed-message.js'
import { LoopbackBroker } from '../../harness/loopback-broker.js'

let server: LoopbackBroker
let mq: GomqClient
beforeEach(async () => {
  server = await LoopbackBroker.start()
  mq = await connect(server.url, { clientId: 'c' })
})
afterEach(async () => {
  await mq.close()
  await server.stop()
})

const tags = { a: 1 }
const order = z.object({ id: z.number(), note: z.string().default('none'), tags: z.record(z.string(), z.number()) })
const asyncOrder = v.pipeAsync(
  v.object({ id: v.number() }),
  v.checkAsync(async ({ id }) => id > 0, 'id is too small'),
)

describe('a typed topic', () => {
  test('publishes what its schema accepts and yields what the schema returns, with the types of both', async () => {
    const orders = mq.topic('orders', order)
    expectTypeOf(orders.publish)
      .parameter(0)
      .toEqualTypeOf<{ id: number; note?: string | undefined; tags: Record<string, number> }>()
    const subscription = await orders.subscribe({ name: 'd' })
    await orders.publish({ id: 7, tags })
    for await (const message of subscription) {
      expectTypeOf(message.value).toEqualTypeOf<{ id: number; note: string; tags: Record<string, number> }>()
      expect(message.value).toEqual({ id: 7, note: 'none', tags })
      expect([message.topic, message.offset, message.qos]).toEqual(['orders', 100, 1])
      await message.ack()
      break
    }
    expect(server.acked).toEqual([[100, 101]])
  })

  test('uses its schema for each single topic that matches, and in schedules', async () => {
    const orders = mq.topic('orders/+', order)
    await orders.at('orders/eu').publish({ id: 7, tags })
    expect(server.batches('orders/eu')).toHaveLength(1)
    expect(() => orders.at('invoices/eu')).toThrow("one that 'orders/+' matches")
    expectTypeOf(orders.schedule).parameter(2).toEqualTypeOf<Parameters<typeof orders.publish>[0]>()
    const wrong = orders.at('orders/eu').schedule('nightly', { cron: '0 2 * * *' }, { id: 'x', tags } as never)
    await expect(wrong).rejects.toThrow(/'orders\/eu': id: /)
  })

  test('refuses a value that does not fit without sending it, and names the wrong field', async () => {
    const failure = mq.topic('orders', order).publish({ id: 'x', tags } as never)
    await expect(failure).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', issues: [{ path: ['id'] }] })
    await expect(failure).rejects.toThrow(/'orders': id: /)
    expect(server.batches('orders')).toEqual([])
  })

  test('publishes in the order of the calls, however long an async schema takes for each value', async () => {
    let endLookup!: () => void
    const lookup = new Promise<void>((resolve) => (endLookup = resolve))
    const slow = z.string().refine(async (text) => (text === '<1>' ? lookup.then(() => true) : text !== 'bad'))
    const first = mq.topic('t', slow).publish('<1>')
    const bad = mq.topic('t', slow).publish('bad')
    const later = [mq.topic('+', slow).at('t').publish('<2>'), mq.topic('t', z.string()).publish('<3>')]
    await expect(bad).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    await mq.topic('other', slow).publish('need not wait')
    endLookup()
    await Promise.all([first, ...later])
    expect(
      Buffer.concat(server.batches('t'))
        .toString('latin1')
        .match(/<[123]>/g),
    ).toEqual(['<1>', '<2>', '<3>'])
  })

  test('accepts schemas of any library, also those that answer later', async () => {
    const orders = mq.topic('orders', asyncOrder)
    expectTypeOf(orders.publish).parameter(0).toEqualTypeOf<{ id: number }>()
    const subscription = await orders.subscribe()
    await expect(orders.publish({ id: 0 })).rejects.toMatchObject({ issues: [{ message: 'id is too small' }] })
    await orders.publish({ id: 1 })
    const { value } = await subscription.next()
    expectTypeOf(value!.value).toEqualTypeOf<{ id: number }>()
    expect(value!.value).toEqual({ id: 1 })
  })

  test('throws an error with the message that does not fit, so that it can be acknowledged, and continues with the next one', async () => {
    const subscription = await mq.topic('orders', order).subscribe({ name: 'd' })
    await mq.publish('orders', { id: 'bad' })
    await mq.publish('orders', { id: 1, tags })
    const error = (await subscription.next().catch((reason) => reason)) as InvalidMessageError
    expect(error).toMatchObject({ code: 'BAD_RECORD' })
    expect(error.issues.map((each) => each.path)).toEqual([['id'], ['tags']])
    expect(error.source.value).toEqual({ id: 'bad' })
    await error.source.ack()
    expect(server.acked).toEqual([[100, 101]])
    expect((await subscription.next()).value!.value.id).toBe(1)
  })

  test('passes such messages to onInvalid if that is given, also those that cannot be decoded, and continues', async () => {
    const reported: InvalidMessageError[] = []
    const onInvalid = (error: InvalidMessageError) => void reported.push(error)
    const subscription = await mq.topic('orders', order).subscribe({ onInvalid })
    const headers = { 'content-type': 'application/msgpack' }
    await mq.publish('orders', new Uint8Array([0xc1]), { headers })
    await mq.publish('orders', 'text')
    await mq.publish('orders', { id: 1, tags })
    expect((await subscription.next()).value!.value.id).toBe(1)
    expect(reported.map((each) => each.issues.length)).toEqual([0, 1])
    expect(reported[0]!.cause).toMatchObject({ code: 'BAD_RECORD' })
  })

  test('with automatic acknowledgement acknowledges messages that onInvalid got, and never those that were thrown', async () => {
    const subscription = await mq.topic('orders', order).subscribe({ name: 'd', ack: 'auto', onInvalid: () => {} })
    await mq.publish('orders', 'bad')
    await mq.publish('orders', { id: 1, tags })
    await subscription.next()
    await subscription.close()
    expect(server.acked).toEqual([[100, 101]])
  })
})
