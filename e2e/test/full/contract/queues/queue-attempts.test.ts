import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { queueWorld } from '../../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const never = () => new Promise<never>(() => {})

/** A queue with one job, which a worker over HTTP takes so many times and never settles. */
async function interrupted(times: number, settings: { maxAttempts: number; maxInterruptions: number }, options = {}) {
  const { broker, mq } = await queueWorld({ http: true })
  const queue = mq.queue('q', { ...settings, retry: { delaysMs: [0] } })
  const job = await queue.add({ file: 7 }, { kind: 'import', tenant: 'acme', ...options })
  for (let time = 0; time < times; time++) {
    const body = JSON.stringify({ queue: 'q', waitMs: 20_000, leaseMs: 100 })
    const headers = { 'content-type': 'application/json' }
    expect(await (await fetch(`${broker.httpUrl}/v1/groups/take`, { method: 'POST', headers, body })).text()).toMatch(
      job.id,
    )
  }
  return { mq, queue, job }
}

test.each([
  [{ maxAttempts: 1, maxInterruptions: 1 }, 'queued'],
  [{ maxAttempts: 1 }, 'dead'],
  [{ maxAttempts: 5, maxInterruptions: 0 }, 'dead'],
])('with %o a job whose worker is closed is %s', async (settings, state) => {
  const queue = (await queueWorld()).mq.queue('q', settings)
  const [worker, job] = [queue.work(never), await queue.add(1)]
  await expect.poll(() => job.status()).toMatchObject({ state: 'inWork' })
  await worker.close({ timeoutMs: 1 })
  await expect.poll(() => job.status()).toMatchObject({ state })
})

test.each([{}, { batch: { size: 2, waitMs: 0 } }])('an interrupted job keeps all its attempts: %o', async (options) => {
  const { queue, job } = await interrupted(1, { maxAttempts: 2, maxInterruptions: 1 })
  const events: string[] = []
  const worker = queue.work(() => Promise.reject(new Error('no')), options as object)
  worker.on('failed', ({ message }) => events.push(`failed ${message.attempt}`))
  worker.on('dead', async ({ message }) => events.push(`${(await job.status()).state} ${message.attempt}`))
  await expect.poll(() => events).toEqual(['failed 2', 'dead 3'])
})

test.for(['handler', 'batch', 'thread'])('only the last attempt reaches maxAttempts: %s', async (door) => {
  const { queue, job } = await interrupted(1, { maxAttempts: 5, maxInterruptions: 3 }, { maxAttempts: 2 })
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(file, "export default (job) => { throw new Error(job.attempt + ' of ' + job.maxAttempts) }")
  const { default: fail } = await import(pathToFileURL(file).href)
  const worker =
    door === 'batch'
      ? queue.work(([first]) => fail(first), { batch: { size: 2, waitMs: 0 } })
      : queue.work(door === 'thread' ? file : fail)
  const seen: string[] = []
  for (const event of ['failed', 'dead'] as const)
    worker.on(event, ({ error }) => seen.push(`${event} ${error.message}`))
  await expect.poll(() => seen).toEqual(['failed 2 of 3', 'dead 3 of 3'])
  expect(await job.get()).toMatchObject({ attempt: 3, maxAttempts: 2 })
})

test('the details of an interrupted job show its setting maxAttempts, also over HTTP', async () => {
  const { mq, queue, job } = await interrupted(2, { maxAttempts: 2, maxInterruptions: 3 })
  await expect.poll(() => job.get()).toMatchObject({ state: 'retrying', attempt: 2, maxAttempts: 2 })
  queue.work(never)
  await expect.poll(() => admin(mq).jobs.get(job.id)).toMatchObject({ state: 'inWork', attempt: 3, maxAttempts: 2 })
})

test('a worker that listens hears of a job that has died without a worker', async () => {
  const { queue, job } = await interrupted(2, { maxAttempts: 5, maxInterruptions: 1 })
  await queue.work(never).ready
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  const heard = await new Promise((resolve) =>
    queue.work(never).on('dead', ({ message, error }) => {
      const { id, value, kind, tenant, attempt } = message as QueueJob
      resolve([id, value, kind, tenant, attempt, error.code, error.message])
    }),
  )
  expect(heard).toEqual([
    job.id,
    { file: 7 },
    'import',
    'acme',
    2,
    'JOB_DEAD',
    expect.stringContaining('lease ended before the worker'),
  ])
})

test('a cancelled job is shown as stopping until its handler has ended', async () => {
  const { mq } = await queueWorld()
  const job = await mq.queue('q').add(1)
  let end = (_?: unknown) => {}
  const worker = mq.queue('q').work(() => new Promise((resolve) => (end = resolve)))
  await expect.poll(() => job.status()).toMatchObject({ state: 'inWork' })
  await job.cancel()
  expect(await admin(mq).jobs.get(job.id)).toMatchObject({ state: 'cancelled', isStopping: true })
  end()
  await new Promise((resolve) => worker.on('cancelled', resolve))
  expect(await admin(mq).jobs.get(job.id)).not.toHaveProperty('isStopping')
})

test('a worker hears of a job whose time limit has ended over HTTP, with the value that its schema gives', async () => {
  const { mq } = await interrupted(1, { maxAttempts: 1, maxInterruptions: 1 }, { attemptTimeoutMs: 50 })
  const validate = async (parsed: unknown) => ({ value: { parsed } })
  const worker = mq.queue('q', { schema: { '~standard': { version: 1, vendor: 'test', validate } } }).work(never)
  const heard: unknown[] = []
  worker.on('dead', ({ message, error }) => heard.push(message.value, error.message))
  await expect.poll(() => heard).toEqual([{ parsed: { file: 7 } }, 'the worker did not end within 50 ms'])
})
