import { setTimeout as sleep } from 'node:timers/promises'
import { startTestBroker } from '@gomq/broker/testing'
import {
  connect,
  type GomqClient,
  type GroupMessage,
  InvalidMessageError,
  type StandardSchema,
  type Worker,
} from '@gomq/client'
import { expect, expectTypeOf, onTestFinished, test, vi } from 'vitest'
import { until } from '../../support/until.js'

const never = () => new Promise<never>(() => {})
/** Options of a group that begins with the earliest message and retries at once. */
const options = { group: 'g', from: 'earliest', retry: { delaysMs: [0] } } as const

async function start() {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const client = async (): Promise<GomqClient> => {
    const made = await connect(broker.url)
    onTestFinished(() => made.close({ timeoutMs: 1000 }))
    return made
  }
  return { broker, client, mq: await client() }
}

/** The events of a worker, as text. */
function eventsOf(worker: Worker): string[] {
  const events: string[] = []
  const name = (error: unknown) => (error instanceof Error ? error.message : String(error))
  worker.on('completed', ({ message, result }) => events.push(`${message.text} completed with ${result}`))
  worker.on('failed', ({ message, error }) => events.push(`${message.text} failed: ${name(error)}`))
  worker.on('dead', ({ message, error }) => events.push(`${message.text} dead: ${name(error)}`))
  worker.on('lost', ({ message, error }) => events.push(`${message.text} lost: ${error.code}`))
  return events
}

test('a handler that takes longer than timeoutMs has failed: its signal is aborted, and its worker continues', async () => {
  const { mq } = await start()
  await mq.publishAll('jobs', ['hangs', 'works'])
  const hanging: GroupMessage[] = []
  const worker = mq.worker('jobs', { ...options, maxAttempts: 2, timeoutMs: 100 }, (message) => {
    if (message.text === 'works') return 'ok'
    hanging.push(message)
    return never()
  })
  const events = eventsOf(worker)
  await until('all is told', async () => events.length === 3)
  expect(events.sort()).toEqual([
    'hangs dead: the handler did not end within 100 ms',
    'hangs failed: the handler did not end within 100 ms',
    'works completed with ok',
  ])
  expect(hanging.map(({ attempt }) => attempt)).toEqual([1, 2])
  expect(hanging[0]!.signal.reason).toMatchObject({ code: 'TIMEOUT' })
  // The handler can no longer acknowledge the message.
  await expect(hanging[0]!.ack()).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  await expect(hanging[0]!.extend()).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  const letters = await mq.subscribe('dead/g', { from: 'earliest' })
  const { value: letter } = await letters.next()
  expect(letter!.headers!['dead-cause']).toBe('GomqError: the handler did not end within 100 ms')
  await worker.close()
})

test('close() with timeoutMs does not wait for a handler that hangs: its message goes to another worker, and the attempt does not count', async () => {
  const { mq, client } = await start()
  await mq.publish('jobs', 'a')
  let signal: AbortSignal | undefined
  const worker = mq.worker('jobs', options, (message) => {
    signal = message.signal
    return never()
  })
  await until('the handler runs', async () => worker.isWorking)
  await worker.close({ timeoutMs: 200 })
  expect(signal!.aborted).toBe(true)
  await worker.done
  const { value: again } = await (await (await client()).subscribe('jobs', options)).next()
  expect(again).toMatchObject({ text: 'a', attempt: 1 })
})

test('after its signal a worker waits for its handlers, and gives up one that hangs after ackTimeoutMs', async () => {
  const { mq, client } = await start()
  await mq.publishAll('jobs', ['hangs', 'ends'])
  const cancel = new AbortController()
  const ended: string[] = []
  const settings = { concurrency: 2, ackTimeoutMs: 5_000 }
  const worker = mq.worker('jobs', { ...options, ...settings, signal: cancel.signal }, async ({ text, signal }) => {
    if (text === 'hangs') return never()
    await new Promise((resolve) => signal.addEventListener('abort', resolve))
    await sleep(1_500)
    ended.push(text)
  })
  const events = eventsOf(worker)
  await until('both have begun', async () => worker.isWorking)
  await sleep(50)
  cancel.abort()
  await worker.close()
  expect(ended).toEqual(['ends'])
  expect(events).toEqual(['ends completed with undefined'])
  const { value: again } = await (await (await client()).subscribe('jobs', options)).next()
  expect(again).toMatchObject({ text: 'hangs', attempt: 1 })
  // A worker that begins after its signal was aborted ends at once.
  await mq.worker('jobs', { ...options, signal: cancel.signal }, never).done
})

test('a worker closes in time while the broker is away', async () => {
  const { broker } = await start()
  // The request to join the group waits for longer than the test may take.
  const mq = await connect(broker.url, { requestTimeoutMs: 3_600_000 })
  onTestFinished(() => mq.close({ timeoutMs: 1 }))
  await broker.stop()
  const worker = mq.worker('jobs', options, never)
  await expect(worker.close({ timeoutMs: 100 })).resolves.toBeUndefined()
})

test('a worker ends with its client, also while it joins its group', async () => {
  const { client, mq } = await start()
  const early = mq.worker('jobs', options, never)
  await mq.close()
  await early.done
  const other = await client()
  const joined = other.worker('jobs', options, never)
  await sleep(100)
  await other.close()
  await joined.done
  expect(() => other.worker('jobs', options, never)).toThrow('the client is closed')
})

test('events have the reason that the handler gave', async () => {
  const { mq } = await start()
  await mq.publishAll('jobs', ['fail', 'nack', 'error'])
  const worker = mq.worker('jobs', options, async (message) => {
    if (message.text === 'fail') return message.fail('no such customer')
    if (message.text === 'error') return message.fail(new RangeError('too far'))
    if (message.attempt === 1) void message.nack({ reason: 'the bank is closed' })
  })
  const events = eventsOf(worker)
  await until('all is told', async () => events.length === 4)
  expect(events.sort()).toEqual([
    'error dead: too far',
    'fail dead: no such customer',
    'nack completed with undefined',
    'nack failed: the bank is closed',
  ])
  await worker.close()
})

test('extend() resolves while the consumer has the message, never shortens its time, and does nothing after ack()', async () => {
  const { mq } = await start()
  await mq.publish('jobs', 'a')
  const jobs = await mq.subscribe('jobs', { ...options, ackTimeoutMs: 500 })
  const message = (await jobs.next()).value!
  await message.extend(60_000)
  await message.extend(1)
  await sleep(700)
  await message.extend()
  await expect(message.extend(-1)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  await message.ack()
  await message.extend()
})

test('an error event, or an exception if nobody listens, names the group of a worker that ended by itself', async () => {
  const { mq } = await start()
  const ended = /^the worker of group 'g' has ended: /
  await expect(mq.worker('jobs/#/all', options, never).done).rejects.toThrow(ended)
  const unhandled: unknown[] = []
  const listener = (error: unknown) => unhandled.push(error)
  process.on('unhandledRejection', listener)
  onTestFinished(() => void process.off('unhandledRejection', listener))
  const reported: Error[] = []
  mq.worker('jobs/#/all', options, never).on('error', (error) => reported.push(error))
  await until('the listener is told', async () => reported.length > 0)
  expect(reported[0]).toMatchObject({ code: 'INVALID_FILTER', message: expect.stringMatching(ended) })
  await sleep(20)
  expect(unhandled).toEqual([])
  // A signal does not count as a listener.
  mq.worker('jobs/#/all', { ...options, signal: new AbortController().signal }, never)
  await until('the program is told', async () => unhandled.length > 0)
  expect(String(unhandled[0])).toContain("the worker of group 'g' has ended")
})

interface Order {
  readonly id: number
}

/** Accepts text and numbers, and returns numbers. */
const orderSchema: StandardSchema<{ id: number | string }, Order> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) => {
      const id = Number((value as { id?: unknown } | null)?.id)
      return Number.isNaN(id) ? { issues: [{ message: 'no number', path: ['id'] }] } : { value: { id } }
    },
  },
}

test('workers and consumers of a group have the types that the program names', async () => {
  const { mq } = await start()
  await mq.publish('orders/eu', { id: 7 })
  const worker = mq.worker<Order>('orders/+', options, async (order) => {
    expectTypeOf(order.value).toEqualTypeOf<Order>()
    return order.value.id
  })
  worker.on('completed', ({ message, result }) => {
    expectTypeOf(message.value).toEqualTypeOf<Order>()
    expect(result).toBe(7)
    void worker.close()
  })
  await worker.done
  const orders = await mq.subscribe<Order>('orders/+', { ...options, group: 'h' })
  const { value: order } = await orders.next()
  expectTypeOf(order!.value).toEqualTypeOf<Order>()
  expect(order!.value.id).toBe(7)
})

test('a worker of a typed topic rejects messages that do not fit, and a consumer passes them to onInvalid', async () => {
  const { mq } = await start()
  const orders = mq.topic('orders/+', orderSchema)
  await mq.publishAll('orders/eu', [{ id: '7' }, 'strange', { id: 8 }])
  const done: number[] = []
  const worker = orders.worker({ ...options, maxAttempts: 1 }, async (order) => {
    expectTypeOf(order.value).toEqualTypeOf<Order>()
    await mq.transaction().publish('invoices', order.value).ack(order).commit()
    done.push(order.value.id)
  })
  const dead: unknown[] = []
  worker.on('dead', ({ error }) => dead.push(error))
  await until('all is done', async () => done.length === 2 && dead.length === 1)
  expect(done).toEqual([7, 8])
  expect(dead[0]).toBeInstanceOf(InvalidMessageError)
  await worker.close()

  const reported: unknown[] = []
  const onInvalid = async ({ source }: InvalidMessageError<GroupMessage>) => {
    reported.push(source.value)
    await source.fail('strange')
  }
  const subscription = await orders.subscribe({ ...options, group: 'h', onInvalid })
  for await (const order of subscription) {
    expectTypeOf(order.value).toEqualTypeOf<Order>()
    expect(order.attempt).toBe(1)
    await order.ack()
    if (order.value.id === 8) break
  }
  expect(reported).toEqual(['strange'])
  await subscription.close()
})

test('the listeners get an instance that a handler throws as it is, and the fields of a plain object on an error', async () => {
  class Declined {
    readonly message = 'declined'
  }
  const { mq } = await start()
  const thrown = [new Declined(), { code: 'CARD', message: 'declined' }, new Response('', { status: 503 })]
  await mq.publishAll('jobs', [0, 1, 2])
  const errors: unknown[] = []
  await using worker = mq.worker<number>('jobs', { ...options, maxAttempts: 1 }, ({ value }) =>
    Promise.reject(thrown[value]),
  )
  worker.on('dead', ({ error }) => errors.push(error))
  await until('all are dead', async () => errors.length === 3)
  expect(errors[0]).toBe(thrown[0])
  expect(errors[1]).toBeInstanceOf(Error)
  expect(errors[1]).toMatchObject(thrown[1]!)
  expect(errors[2]).toMatchObject({ status: 503, cause: thrown[2] })
})

test("after the worker's signal a handler gets the time that it has asked for, and its own error is reported", async () => {
  const { mq } = await start()
  await mq.publish('jobs', 'a')
  const stop = new AbortController()
  const settings = { maxAttempts: 1, ackTimeoutMs: 2_000, signal: stop.signal }
  const worker = mq.worker('jobs', { ...options, ...settings }, async (message) => {
    await message.extend(600_000)
    stop.abort()
    await sleep(2_500)
    throw new Error('declined')
  })
  const events = eventsOf(worker)
  await worker.done
  expect(events).toEqual(['a dead: declined'])
})

test('a handler that returns after its worker has given it up causes no second event', async () => {
  const { mq } = await start()
  await mq.publish('jobs', 'a')
  let finish: ((value?: unknown) => void) | undefined
  const worker = mq.worker('jobs', { ...options, maxAttempts: 1 }, () => new Promise((resolve) => (finish = resolve)))
  const events = eventsOf(worker)
  await until('it has begun', async () => finish !== undefined)
  await worker.close({ timeoutMs: 1 })
  finish!()
  await until('it has ended', async () => !worker.isWorking)
  expect(events).toEqual([expect.stringContaining('a dead: the worker was closed')])
})

test('a group may name its dead-letter topic, and the client warns of that', async () => {
  const { mq } = await start()
  using warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  const rows = [{ topic: 'jobs', value: 'a', deliverAt: new Date() }]
  await mq.publishAll(rows, { hasDelays: true } as object)
  expect(warn).not.toHaveBeenCalled()
  await mq.publishAll([...rows, ...rows])
  const jobs = await mq.subscribe(['jobs', 'failed'], { ...options, deadLetterTopic: 'failed' })
  expect((await jobs.next()).value?.text).toBe('a')
  expect(warn.mock.calls.map(([text]) => text)).toEqual([expect.stringContaining('gets no message of "failed"')])
})
