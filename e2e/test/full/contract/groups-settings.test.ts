import { setTimeout as sleep } from 'node:timers/promises'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient, type GroupMessage } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { until } from '../../support/until.js'

async function broker() {
  const started = await startTestBroker()
  onTestFinished(() => started.stop())
  const client = async (): Promise<GomqClient> => {
    const made = await connect(started.url)
    onTestFinished(() => made.close({ timeoutMs: 1000 }))
    return made
  }
  return { started, client }
}

const numbers = (count: number) => Array.from({ length: count }, (_, i) => i)

test('all consumers together work on at most inWorkMax messages, and each of them gets some', async () => {
  const { client } = await broker()
  const shop = await client()
  await shop.publishAll('jobs', numbers(60))
  let working = 0
  let most = 0
  const done = [0, 0, 0]
  const workers = await Promise.all(
    done.map(async (_, i) =>
      (await client()).worker('jobs', { group: 'g', from: 'earliest', inWorkMax: 2, concurrency: 5 }, async () => {
        most = Math.max(most, ++working)
        await sleep(5)
        working--
        done[i]!++
      }),
    ),
  )
  await until('everything is done', async () => done.reduce((a, b) => a + b) === 60)
  expect(most).toBe(2)
  expect(Math.min(...done), `done by each: ${done}`).toBeGreaterThan(5)
  await Promise.all(workers.map((worker) => worker.close()))
})

test('a consumer that takes one message at a time gets its share beside a consumer that takes a hundred', async () => {
  const { client } = await broker()
  const shop = await client()
  const done = [0, 0]
  const worker = async (i: number, concurrency: number) =>
    (await client()).worker('jobs', { group: 'g', from: 'earliest', concurrency }, async () => {
      await sleep(10)
      done[i]!++
    })
  const workers = [await worker(0, 100), await worker(1, 1)]
  await until('both have joined', async () => {
    await shop.publishAll('jobs', numbers(3))
    return Math.min(...done) > 0
  })
  done.fill(0)
  await shop.publishAll('jobs', numbers(3000))
  await until('everything is done', async () => done[0]! + done[1]! >= 3000)
  // The first consumer finishes a hundred messages in 10 ms, the second can finish one.
  expect(done[1], `done by each: ${done}`).toBeGreaterThan(8)
  await Promise.all(workers.map((one) => one.close()))
})

test('messages of a topic with a higher priority are delivered first, also when they arrive later', async () => {
  const { client } = await broker()
  const shop = await client()
  await shop.publishAll('mail/news', numbers(20))
  const seen: string[] = []
  const options = { group: 'g', from: 'earliest', priorities: { 'mail/password': 9, 'mail/bill': 1 } } as const
  const worker = (await client()).worker(['mail/+', 'mail/bill', 'mail/password'], options, async ({ topic }) => {
    seen.push(topic)
    if (seen.length === 5) {
      // In one transaction, so that the bill cannot be delivered before the password is stored.
      await shop.transaction().publish('mail/bill', 1).publish('mail/password', 1).commit()
    }
    await sleep(10)
  })
  await until('everything is done', async () => seen.length === 22)
  // The consumer first gets the messages that it had already requested.
  const [password, bill] = [seen.indexOf('mail/password'), seen.indexOf('mail/bill')]
  expect(password).toBeLessThan(bill)
  expect(bill, seen.join(' ')).toBeLessThan(21)
  await worker.close()
  const mq = await client()
  for (const priorities of [
    { 'mail/+': 10 },
    { 'mail/+': -1 },
    { 'mail/+': 1.5 },
    { 'mail/+': Number.NaN },
    { other: 1 },
  ])
    await expect(mq.subscribe('mail/+', { group: 'h', priorities })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

test('events of a worker report failures, dead letters, and that there is nothing to do', async () => {
  const { client } = await broker()
  const shop = await client()
  const events: string[] = []
  const options = { group: 'g', from: 'earliest', maxAttempts: 2, retry: { delaysMs: [0] } } as const
  await shop.publishAll('jobs', [
    'throws',
    'fails',
    'nacks',
    'nacks and throws',
    'fails and throws',
    'acks and throws',
    'fine',
  ])
  const worker = (await client()).worker('jobs', options, async (message: GroupMessage) => {
    const text = message.value as string
    if (text.startsWith('acks')) await message.ack()
    if (text.startsWith('nacks')) await message.nack({ reason: 'not now' })
    if (text.startsWith('fails')) await message.fail('never')
    if (text.endsWith('throws')) throw new Error('broken')
  })
  worker.on('failed', ({ message, error }) => events.push(`failed ${message.value} ${message.attempt} ${error}`))
  worker.on('dead', ({ message, error }) => events.push(`dead ${message.value} ${message.attempt} ${error}`))
  worker.on('drained', () => events.push('drained'))
  await until('it is drained', async () => events.includes('drained'))
  expect(events.sort()).toEqual([
    'dead fails 1 Error: never',
    'dead fails and throws 1 Error: broken',
    'dead nacks 2 Error: not now',
    'dead nacks and throws 2 Error: broken',
    'dead throws 2 Error: broken',
    'drained',
    'failed acks and throws 1 Error: broken',
    'failed nacks 1 Error: not now',
    'failed nacks and throws 1 Error: broken',
    'failed throws 1 Error: broken',
  ])
  const letters: unknown[] = []
  for await (const { value } of await shop.subscribe('dead/g', { from: 'earliest', untilEnd: true, qos: 0 }))
    letters.push(value)
  expect(letters.sort()).toEqual(['fails', 'fails and throws', 'nacks', 'nacks and throws', 'throws'])
  await worker.close()
})

test('a consumer with equal settings in other words leaves the group unchanged, and one with other settings changes it', async () => {
  const { client } = await broker()
  const [first, second] = [await client(), await client()]
  const options = { group: 'g', maxAttempts: 3, retry: { firstMs: 10, maxMs: 1000 }, priorities: { b: 1 } } as const
  const { settings } = await first.subscribe(['a', 'b'], options)
  const join = async (filters: string | string[], others: object) => {
    const subscription = await second.subscribe(filters, { group: 'g', ...others })
    await subscription.close()
    return subscription.settings
  }
  const same: [string[], object][] = [
    [[], {}],
    [['b', 'a'], { priorities: { b: 1 } }],
    [['a', 'b'], { priorities: { a: 0, b: 1 }, inWorkMax: 0, deadLetterTopic: 'dead/g', from: 'earliest' }],
    [['a', 'b'], { retry: { maxMs: 1000, firstMs: 10 } }],
  ]
  for (const [filters, others] of same) expect(await join(filters, others)).toEqual(settings)
  await expect(join([], { maxAttempts: 0 })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect(await join([], { retry: { delaysMs: [10] }, maxAttempts: 5 })).toEqual({
    ...settings,
    retry: { delaysMs: [10] },
    maxAttempts: 5,
  })
})

test('consumers and metrics show that too many messages of a group are not done', async () => {
  const started = await startTestBroker({ http: true })
  onTestFinished(() => started.stop())
  const mq = await connect(started.url)
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  const windows: boolean[] = []
  const reported = new Promise<undefined>((resolve) => {
    mq.on('groupWindow', ({ isFull }) => {
      windows.push(isFull)
      resolve(undefined)
    })
  })
  const isFull = async () => {
    const metrics = await (await fetch(`${started.httpUrl}/metrics`)).text()
    return /gomq_group_window_full\{group="g"\} (\d)/.exec(metrics)?.[1]
  }
  const prefetch = { messages: 1_000_000, bytes: 100_000_000 }
  const jobs = await mq.subscribe('jobs', { group: 'g', from: 'earliest', ackTimeoutMs: 600_000, prefetch })
  const loop = jobs.batches()
  const kept: GroupMessage[] = []
  // Leaves every second message unfinished, until there are 100,000 of them.
  for (let taken = 0; windows.length === 0;) {
    expect(taken).toBeLessThan(300_000)
    await mq.publishAll('jobs', numbers(20_000))
    for (const end = taken + 20_000; taken < end && windows.length === 0;) {
      const next = await Promise.race([loop.next(), reported])
      for (const message of next?.value ?? []) {
        if (taken++ % 2 === 0) kept.push(message)
        else void message.ack()
      }
    }
  }
  expect([windows, await isFull()]).toEqual([[true], '1'])
  for (const message of kept) void message.ack()
  await until('there is room again', async () => windows.length === 2)
  expect([windows, await isFull()]).toEqual([[true, false], '0'])
})
