import { setTimeout as sleep } from 'node:timers/promises'
import { startTestBroker } from '@gomq/broker/testing'
import { type ConnectOptions, connect, type GomqClient, type GroupMessage } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../support/until.js'

async function broker() {
  const started = await startTestBroker({ http: true })
  onTestFinished(() => started.stop())
  const client = async (options?: ConnectOptions): Promise<GomqClient> => {
    const made = await connect(started.url, options)
    onTestFinished(() => made.close({ timeoutMs: 1000 }))
    return made
  }
  return { started, client }
}

test('workers share a queue: each message is done once, and a failing message is retried until it becomes a dead letter', async () => {
  const { client } = await broker()
  const shop = await client()
  const attempts = new Map<number, number[]>()
  const options = { group: 'billing', concurrency: 3, maxAttempts: 3, retry: { delaysMs: [20] } }
  const work = (message: GroupMessage) => {
    const id = message.value as number
    attempts.set(id, [...(attempts.get(id) ?? []), message.attempt])
    if (id === 13 || (id % 10 === 7 && message.attempt === 1)) throw new Error(`no customer ${id}`)
  }
  const workers = [
    (await client()).worker('orders/#', options, work),
    (await client()).worker('orders/#', options, work),
  ]
  const dead = await shop.subscribe('dead/billing')
  // When one worker has a message, both have joined.
  await until('a worker has joined', async () => {
    await shop.publish('orders/eu', 0)
    return attempts.has(0)
  })
  await shop.publishAll(
    'orders/eu',
    Array.from({ length: 50 }, (_, i) => i + 1),
  )
  const { value: letter } = await dead.next()
  expect(letter!.value).toBe(13)
  expect(letter!.headers).toMatchObject({
    'dead-group': 'billing',
    'dead-cause': 'Error: no customer 13',
    'dead-attempts': '3',
    'dead-topic': 'orders/eu',
  })
  await until(
    'every order was worked on',
    async () => attempts.size === 51 && [7, 17, 27, 37, 47].every((id) => attempts.get(id)!.length === 2),
  )
  await Promise.all(workers.map((worker) => worker.close()))
  for (const [id, seen] of attempts)
    if (id > 0) expect(seen, `message ${id}`).toEqual(id === 13 ? [1, 2, 3] : id % 10 === 7 ? [1, 2] : [1])
})

test('a worker keeps a message for as long as its handler runs, and the handler learns if the message is lost', async () => {
  const { started, client } = await broker()
  const events: string[] = []
  const first = await client()
  await first.publish('jobs', 'first')
  const options = { group: 'g', from: 'earliest', ackTimeoutMs: 300, retry: { delaysMs: [0] } } as const
  let runs = 0
  const worker = first.worker('jobs', options, async (message) => {
    if (message.value === 'long') await sleep(900)
    else if (runs++ === 0)
      await new Promise((_, reject) => message.signal.addEventListener('abort', () => reject(message.signal.reason)))
    events.push(`${message.value} ${message.attempt}`)
  })
  worker.on('failed', () => events.push('failed'))
  worker.on('drained', () => events.push('drained'))
  await until('the first one has begun', async () => worker.isWorking)
  // The message stays with the worker when the connection is lost, and is taken away when an operator moves the group.
  started.dropConnections()
  await sleep(300)
  expect([runs, events]).toEqual([1, []])
  const moved = await fetch(`${started.httpUrl}/v1/groups/seek`, {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name: 'g', to: 'earliest' }),
  })
  expect(moved.status).toBe(200)
  await until('the first one is done', async () => events.length > 0)
  await first.publish('jobs', 'long')
  await until('all is done', async () => events.includes('drained'))
  expect(events).toEqual(['first 1', 'long 1', 'drained'])
  await worker.close()
})

test('a worker that is closed finishes the messages that it has started, and gives back the others', async () => {
  const { client } = await broker()
  const finished: unknown[] = []
  const first = await client()
  let begun = 0
  const worker = first.worker('jobs', { group: 'g', from: 'earliest' }, async (message) => {
    begun++
    await sleep(200)
    finished.push(message.value)
  })
  await first.publishAll('jobs', ['a', 'b', 'c', 'd'])
  await until('the first one was begun', async () => begun === 1)
  await worker.close()
  expect(finished).toEqual(['a'])
  const rest = await (await client()).subscribe('jobs', { group: 'g' })
  const messages = [await rest.next(), await rest.next(), await rest.next()]
  expect(messages.map(({ value }) => [value!.value, value!.attempt])).toEqual([
    ['b', 1],
    ['c', 1],
    ['d', 1],
  ])
})

test('a slow message delays no other: another consumer gets the next one', async () => {
  const { client } = await broker()
  const [first, second] = [await client(), await client()]
  const slow = await first.subscribe('jobs', { group: 'g' })
  await first.publishAll('jobs', ['a', 'b'])
  // The slow consumer requests several messages, like a consumer that has been fast so far.
  expect((await slow.next()).value!.value).toBe('a')
  const other = await second.subscribe('jobs', { group: 'g' })
  expect((await other.next()).value).toMatchObject({ value: 'b', attempt: 1 })
})

test('a message whose time is over goes to another consumer, and stays with a consumer that asks for more time', async () => {
  const { client } = await broker()
  const first = await client()
  const orders = await first.subscribe('jobs', { group: 'g', ackTimeoutMs: 300, retry: { delaysMs: [0] } })
  await first.publishAll('jobs', ['late', 'long'])
  const [late, long] = [(await orders.next()).value!, (await orders.next()).value!]
  long.extend(60_000)
  const again = (await orders.next()).value!
  expect(again).toMatchObject({ value: 'late', attempt: 2 })
  await expect(late.ack()).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
  await again.ack()
  await long.ack()
})

test('after a crash the broker delivers only the messages that were not acknowledged', async () => {
  const { started, client } = await broker()
  const first = await client()
  const orders = await first.subscribe('jobs', { group: 'g', from: 'earliest', ackTimeoutMs: 2_000 })
  await first.publishAll('jobs', ['a', 'b', 'c'])
  const [a, b] = [(await orders.next()).value!, (await orders.next()).value!]
  await a.ack()
  await started.crash()
  await started.start()
  const done = new Set<unknown>()
  for await (const message of orders) {
    expect(message.value).not.toBe('a')
    // A message that was delivered before the crash may belong to another consumer now.
    const isDone = await message.ack().then(
      () => true,
      (error) => error.code !== 'MESSAGE_REASSIGNED',
    )
    if (isDone) done.add(message.value)
    if (done.size === 2) break
  }
  await expect(b.ack()).rejects.toMatchObject({ code: 'MESSAGE_REASSIGNED' })
})

test('a transaction publishes and acknowledges both or neither: three stages with crashes count every message once', async () => {
  const { started, client } = await broker()
  const first = await client()
  const stages = ['raw', 'cleaned', 'billed', 'done']
  const workers = await Promise.all(
    stages.slice(0, 3).map(async (from, i) => {
      const mq = await client()
      const options = { group: `stage-${i}`, from: 'earliest', concurrency: 4, retry: { delaysMs: [0] } } as const
      return mq.worker(from, options, (message) =>
        mq
          .transaction()
          .publish(stages[i + 1]!, message.value)
          .publish('audit', `${from} ${message.value}`)
          .ack(message)
          .commit(),
      )
    }),
  )
  const count = 200
  await first.publishAll(
    'raw',
    Array.from({ length: count }, (_, i) => i),
  )
  for (let i = 0; i < 3; i++) {
    await sleep(150)
    await started.crash()
    await started.start()
  }
  const all = async (topic: string) => {
    const values: unknown[] = []
    for await (const message of await first.subscribe(topic, { from: 'earliest', untilEnd: true, qos: 0 }))
      values.push(message.value)
    return values
  }
  await until('everything has come through', async () => (await all('done')).length >= count)
  await Promise.all(workers.map((worker) => worker.close()))
  expect(((await all('done')) as number[]).sort((a, b) => a - b)).toEqual(Array.from({ length: count }, (_, i) => i))
  const audit = await all('audit')
  expect(audit).toHaveLength(3 * count)
  expect(new Set(audit).size).toBe(3 * count)
})

test('a single consumer with a durable subscription also publishes each result once, whatever crashes', async () => {
  const { started, client } = await broker()
  const [shop, mq] = [await client(), await client({ clientId: 'stage' })]
  const raw = await mq.subscribe('raw', { name: 'stage', from: 'earliest' })
  // After these errors the message is delivered again if nothing was stored.
  const passing = ['OUTCOME_UNKNOWN', 'CONNECTION_LOST', 'MESSAGE_REASSIGNED']
  let failed = 0
  const working = (async () => {
    for await (const message of raw)
      await mq
        .transaction()
        .publish('done', message.value)
        .ack(message)
        .commit()
        .catch((error) => {
          failed++
          if (!passing.includes(error.code)) throw error
        })
  })()
  const count = 300
  const numbers = Array.from({ length: count }, (_, i) => i)
  await shop.publishAll('raw', numbers)
  for (let i = 0; i < 4; i++) {
    await sleep(50)
    await started.crash()
    await started.start()
  }
  const done = async () => {
    const values: number[] = []
    for await (const message of await shop.subscribe('done', { from: 'earliest', untilEnd: true, qos: 0 }))
      values.push(message.value as number)
    return values
  }
  await until('everything has come through', async () => (await done()).length >= count)
  await raw.close()
  await working
  expect((await done()).sort((a, b) => a - b)).toEqual(numbers)
  expect(failed, 'a run in which nothing fails proves nothing').toBeGreaterThan(0)
})

test('the first call that settles a message counts, and errors name the option that a group refuses', async () => {
  const { client } = await broker()
  const first = await client()
  const orders = await first.subscribe('jobs', { group: 'g', maxAttempts: 5 })
  await first.publish('jobs', 'a')
  const a = (await orders.next()).value!
  await a.fail('no such customer')
  await a.ack()
  await expect(first.subscribe('jobs', { group: 'g', maxAttempts: 0 })).rejects.toThrow(
    /maxAttempts is 0; it must be a whole number from 1 to 1000/,
  )
  await expect(first.subscribe('jobs', { group: 'a/b' })).rejects.toThrow(/'-', '_' and '\.'/)
  await expect(first.subscribe('jobs', { group: 'g', maxAttempt: 6 } as never)).rejects.toThrow(
    'did you mean maxAttempts',
  )
})
