import { startTestBroker } from '@gomq/broker/testing'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { until } from '../../support/until.js'

const DAY_MS = 86_400_000

test('a test can move the clock of its broker: retries become due and messages expire, while clients stay connected and keep their messages', async () => {
  await using broker = await startTestBroker()
  await using mq = await connect(broker.url)
  let losses = 0
  mq.on('disconnected', () => losses++)
  await mq.publish('offers', 'for an hour', { ttlMs: 3_600_000 })
  await mq.publish('offers', 'for a week', { ttlMs: 7 * DAY_MS })
  await mq.publishAll('jobs', ['later', 'long'])

  const attempts: string[] = []
  let finish!: () => void
  const finished = new Promise<void>((resolve) => (finish = resolve))
  const worker = mq.worker('jobs', { group: 'g', from: 'earliest', concurrency: 2 }, async (message) => {
    attempts.push(`${message.text} ${message.attempt}`)
    if (message.text === 'long') await finished
    else if (message.attempt < 3) await message.nack({ delayMs: DAY_MS })
  })
  const done: string[] = []
  worker.on('completed', ({ message }) => done.push(message.text))
  const lost: unknown[] = []
  worker.on('lost', (info) => lost.push(info))
  // The delay of a retry counts from when the broker has learnt of it.
  const untilWaiting = (count: number) =>
    until('a retry waits', async () => attempts.length === count && (await mq.group('g').waiting()).length === 1)
  await untilWaiting(2)
  broker.moveClock(DAY_MS - 60_000)
  await new Promise((resolve) => setTimeout(resolve, 300))
  expect(attempts.sort()).toEqual(['later 1', 'long 1'])
  broker.moveClock(60_000)
  await untilWaiting(3)

  const offers: string[] = []
  for await (const { text } of await mq.subscribe('offers', { from: 'earliest', untilEnd: true })) offers.push(text)
  expect(offers).toEqual(['for a week'])

  // The clock stays moved after the broker is started again.
  finish()
  await until('only the other one is open', async () => done.length === 1)
  await broker.crash()
  await broker.start()
  broker.moveClock(DAY_MS)
  await until('the third attempt begins', async () => attempts.includes('later 3'))
  expect([attempts.length, lost, losses]).toEqual([4, [], 1])
  expect(() => broker.moveClock(-1)).toThrow(/the clock goes ahead/)
  await worker.close()
})
