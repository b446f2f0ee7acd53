import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient, type GroupMessage } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { until } from '../../support/until.js'

const options = { group: 'g', from: 'earliest', retry: { delaysMs: [0] } } as const

async function start(...jobs: string[]): Promise<GomqClient> {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url)
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  await mq.publishAll('jobs', jobs)
  return mq
}

async function firstLetter(mq: GomqClient) {
  const letters = await mq.subscribe('dead/g', { from: 'earliest' })
  return (await letters.next()).value!
}

function handlerFile(source: string): string {
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(file, source)
  return file
}

const CARELESS: Record<string, (message: GroupMessage, mq: GomqClient) => unknown> = {
  'a refused nack': (message) => message.nack({ delayMs: Number.NaN }),
  'a refused postpone whose error is only logged': (message) => message.postpone(-1).catch(() => {}),
  'a refused postpone in a chain': (message) => message.postpone(-1).then(String).catch(String),
  'a refused nack that a helper awaits': (message) => Promise.allSettled([message.nack({ delayMs: -1 })]),
  'a refused commit': (message, mq) => {
    const transaction = mq.transaction().ack(message)
    for (let i = 0; i <= 1000; i++) transaction.publish(`results/${i}`, 'x')
    return transaction.commit()
  },
}

test.each(Object.keys(CARELESS))('%s that is not awaited fails the attempt', async (name) => {
  const mq = await start('a')
  const attempts: number[] = []
  const worker = mq.worker('jobs', options, (message) => {
    if (attempts.push(message.attempt) === 1) void CARELESS[name]!(message, mq)
  })
  await new Promise((resolve) => worker.on('completed', resolve))
  expect(attempts).toEqual([1, 2])
})

test('a handler that catches a refusal and goes on finishes its message', async () => {
  const mq = await start('a')
  const worker = mq.worker('jobs', options, async (message) => {
    await expect((async () => await message.postpone(-1))()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  })
  const { message } = await new Promise<{ message: GroupMessage }>((resolve) => worker.on('completed', resolve))
  expect(message.attempt).toBe(1)
})

test('a loop with automatic acknowledgement does not finish a message whose nack was refused; fractions are no reason', async () => {
  const mq = await start('a')
  const attempts: number[] = []
  for await (const message of await mq.subscribe('jobs', { ...options, ack: 'auto' })) {
    if (attempts.push(message.attempt) === 4) break
    if (attempts.length === 1) void message.nack({ delayMs: -1 })
    else await (attempts.length === 2 ? message.postpone(0.5) : message.nack({ delayMs: 1.25 }))
  }
  expect(attempts).toEqual([1, 2, 2, 3])
})

test('with one attempt, loops and batches get every message once', async () => {
  const jobs = Array.from({ length: 40 }, (_, i) => `${i}`)
  const mq = await start(...jobs)
  const got: string[] = []
  const subscription = await mq.subscribe('jobs', { ...options, maxAttempts: 1 })
  const finish = (message: GroupMessage) => {
    got.push(message.text)
    return message.ack()
  }
  for await (const message of subscription) if (await finish(message).then(() => got.length === 5)) break
  for await (const batch of subscription.batches())
    if (await Promise.all(batch.map(finish)).then(() => got.length >= 40)) break
  expect(got.sort()).toEqual(jobs.sort())
})

test('with one attempt, a job that a closing worker cuts off does not run again', async () => {
  const mq = await start('a')
  let hasStarted = false
  const worker = mq.worker('jobs', { ...options, maxAttempts: 1 }, () => new Promise(() => (hasStarted = true)))
  await until('the handler began', async () => hasStarted)
  await worker.close({ timeoutMs: 0 })
  expect((await firstLetter(mq)).headers).toMatchObject({ 'dead-cause': expect.stringContaining('was closed') })
})

test('with one attempt, a client that closes leaves no dead letter of a job that it had not started', async () => {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const [leaving, staying] = [await connect(broker.url), await connect(broker.url)]
  onTestFinished(() => staying.close())
  await staying.publishAll(
    'jobs',
    Array.from({ length: 200 }, (_, i) => i),
  )
  const once = { ...options, maxAttempts: 1, concurrency: 10 }
  const started: unknown[] = []
  await leaving.worker('jobs', once, ({ value }) => void (started.push(value) === 15 && leaving.close())).done
  staying.worker('jobs', once, ({ value }) => void started.push(value))
  await until('all jobs have begun', async () => started.length >= 200)
  expect(new Set(started).size).toBe(started.length)
})

test('a job whose thread ends before the handler is called runs in another thread', async () => {
  const mq = await start('a')
  // After the first job the thread is blocked until it is told to end, and so reads no further job.
  const file = handlerFile(`import { existsSync, writeFileSync } from 'node:fs'
    export default ({ text }) => {
      if (text === 'a') setTimeout(() => {
        writeFileSync(new URL('./blocked', import.meta.url), '')
        while (!existsSync(new URL('./end', import.meta.url)));
        process.exit(1)
      })
    }`)
  const worker = mq.worker('jobs', { ...options, maxAttempts: 1 }, file)
  const events: string[] = []
  for (const name of ['completed', 'dead'] as const) worker.on(name, () => events.push(name))
  await until('the thread is blocked', async () => events.length > 0 && existsSync(join(file, '../blocked')))
  await mq.publish('jobs', 'b')
  await until('the worker has the job', async () => worker.isWorking)
  writeFileSync(join(file, '../end'), '')
  await until('the job has ended', async () => events.length === 2)
  expect(events).toEqual(['completed', 'completed'])
})

test('the start of a thread is no part of timeoutMs, and the dead letter has the details of what the thread threw', async () => {
  const mq = await start('a', 'b')
  // The second thread loads for longer than `timeoutMs`.
  const file = handlerFile(`import { existsSync, writeFileSync } from 'node:fs'
    const flag = new URL('./loaded', import.meta.url)
    if (existsSync(flag)) await new Promise((resolve) => setTimeout(resolve, 3000))
    writeFileSync(flag, '')
    export default () => Promise.reject(Object.assign(new Error('no', { cause: { message: 'why' } }), { code: 'E1' }))`)
  const worker = mq.worker('jobs', { ...options, concurrency: 2, maxAttempts: 1, timeoutMs: 2500 }, file)
  const errors: string[] = []
  worker.on('dead', ({ error }) => errors.push(error.message))
  await until('both jobs are dead', async () => errors.length === 2)
  expect(errors).toEqual(['no', 'no'])
  const stack = expect.stringContaining('handler.mjs')
  expect((await firstLetter(mq)).headers).toMatchObject({
    'dead-code': 'E1',
    'dead-causes': 'why',
    'dead-stack': stack,
  })
})
