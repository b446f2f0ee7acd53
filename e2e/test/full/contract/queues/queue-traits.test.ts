import { once } from 'node:events'
import type { QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf } from '../../../support/clients/job-world.js'
import { NO_JOBS, queueWorld } from '../../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000
const untilAborted = ({ signal }: QueueJob) => once(signal, 'abort')

test('each job of a batch has its own topic and attempts, also in its dead letter', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q', { retry: { delaysMs: [0] }, deadLetterTopic: 'dead' })
  const letters = await mq.subscribe('dead')
  await queue.addAll([2, 1].map((value) => ({ value, maxAttempts: value, tenant: `t${value}` })))
  const dead: string[] = []
  queue
    .work(() => Promise.reject(new Error('no')))
    .on('dead', ({ message: { topic, attempt } }) => dead.push(`${topic} ${attempt}`))
  await expect.poll(() => dead.sort()).toEqual(['$queues/q/$0/t1//1 1', '$queues/q/$0/t2//2 2'])
  for await (const { value, headers } of letters) {
    expect(headers?.['dead-topic']).toBe(`$queues/q/$0/t${value}//${value}`)
    break
  }
})

test('jobs behind duplicates keep their own traits and times', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const own = [{ unique: 'u' }, { unique: 'u' }, { dedupeId: 'd' }, { dedupeId: 'd' }, {}]
  const transaction = mq.transaction()
  const atMs = Date.now() + HOUR_MS
  const jobs = own.map((each, i) => transaction.add(queue, i, { ...each, kind: `k${i}`, deliverAt: atMs + i }))
  expect((await transaction.commit()).duplicateIds).toEqual(['d'])
  expect(await Promise.all(jobs.map((job) => job.get()))).toMatchObject(
    [0, 0, 2, 2, 4].map((i) => ({ value: i, kind: `k${i}`, dueAt: new Date(atMs + i) })),
  )
})

test('`maxWaitMs` bounds the own time of each job of a batch', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const debounced = { replace: true, maxWaitMs: 2 * HOUR_MS }
  const jobs = await queue.addAll(
    [1, 9].map((value) => ({ value, dedupeId: `${value}`, delayMs: value * HOUR_MS, ...debounced })),
  )
  const [first, second] = await Promise.all(jobs.map(async (job) => Number((await job.get()).dueAt)))
  expect(second! - first!).toBe(HOUR_MS)
})

test('operators find a job under its long topic', async () => {
  const { mq } = await queueWorld()
  const [, job] = await mq
    .queue('q')
    .addAll(['a', 'b'].map((kind) => ({ value: `find-${kind}`, kind, delayMs: HOUR_MS })))
  const api = admin(mq)
  const { topic, offset } = await api.jobs.get(job!.id)
  expect(topic).toBe('$queues/q/$0//b')
  expect(await api.messages.history(topic, offset)).toMatchObject({ deliverAt: expect.any(Number) })

  expect(await allOf(api.delayed.list(topic))).toMatchObject([{ offset }])
  expect(await allOf(api.messages.search({ text: 'find-b' }))).toMatchObject([{ topic, offset }])
})

test("`attemptTimeoutMs` replaces the worker's limit for one job", async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  const [long, short, plain] = await queue.addAll(
    [HOUR_MS, 10, undefined].map((attemptTimeoutMs) => ({ value: 1, attemptTimeoutMs })),
  )
  queue.work(untilAborted, { timeoutMs: 50, concurrency: 3 }).on('failed', () => {})
  await expect(short!.result()).rejects.toThrow('within 10 ms')
  await expect(plain!.result()).rejects.toThrow('within 50 ms')
  expect(await queue.counts()).toEqual({ ...NO_JOBS, inWork: 1, dead: 2 })
  await long!.cancel()
})

test('a batch is divided where the limit changes, and a schedule passes its limit on', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  const short = await queue.add(0, { attemptTimeoutMs: 10 })
  await queue.add(0, { attemptTimeoutMs: 10 })
  const plain = await queue.add(1)
  await queue.schedule('s', { everyMs: HOUR_MS }, 2, { attemptTimeoutMs: 10 })
  await queue.schedules.run('s')
  const calls: string[] = []
  queue
    .work((jobs) => calls.push(jobs.map(({ value }) => value).join()) === 1 && untilAborted(jobs[0]!), {
      batch: { size: 4, waitMs: 600_000 },
    })
    .on('failed', () => {})
  await expect(short.result()).rejects.toThrow('within 10 ms')
  await plain.result()
  await expect.poll(() => calls).toEqual(['0,0', '1', '2'])
})

/** Six jobs that fill one batch. The even ones have this limit. */
async function alternating(limitMs: number, retryMs = HOUR_MS) {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q', { maxAttempts: 2, retry: { delaysMs: [retryMs] } })
  await queue.addAll([0, 1, 2, 3, 4, 5].map((value) => ({ value, attemptTimeoutMs: value % 2 ? undefined : limitMs })))
  return { queue, batch: { size: 6, waitMs: 600_000 } }
}

test('jobs with alternating limits share one call in their order, except on their last retry', async () => {
  const { queue, batch } = await alternating(HOUR_MS, 0)
  const calls: string[] = []
  const handler = (jobs: QueueJob[]) => {
    if (calls.push(jobs.map(({ value }) => value).join('')) === 1) throw new Error('down')
  }
  queue.work(handler, { batch }).on('failed', () => {})
  await queue.whenEmpty()
  expect(calls).toEqual(['012345', ...'012345'])
})

test('after a batch has outlasted a limit, the jobs with that limit get their own calls', async () => {
  const { queue, batch } = await alternating(10)
  await queue.addAll([0, 1, 2, 3, 4, 5].map((value) => ({ value, attemptTimeoutMs: value % 2 ? undefined : 1 })))
  const sizes: number[] = []
  const handler = (jobs: QueueJob[]) => sizes.push(jobs.length) === 1 && untilAborted(jobs[0]!)
  queue.work(handler, { batch }).on('failed', () => {})
  await expect.poll(() => sizes).toEqual([6, 1, 1, 1, 1, 1, 1])
})

test.for([
  ['returns', () => {}, { done: 4 }],
  ['throws', () => Promise.reject(new Error('aborted')), { done: 1, queued: 3 }],
  ['hangs', () => new Promise(() => {}), { done: 1, queued: 3 }],
] as const)('a limit fails only its own open jobs in a call that then %s', async ([how, end, counts]) => {
  const { queue, batch } = await alternating(10)
  const failed: unknown[] = []
  const worker = queue.work((jobs) => Promise.all([jobs[4]!.ack(), untilAborted(jobs[0]!)]).then<unknown>(end), {
    batch,
  })
  worker.on('failed', ({ message, error }) => failed.push([message.value, error.message]))
  await expect.poll(() => failed).toEqual([0, 2].map((value) => [value, 'the handler did not end within 10 ms']))
  await worker.close(how === 'hangs' ? { timeoutMs: 1 } : {})
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, retrying: 2, ...counts })
})

test('no lease over HTTP outlasts the limit of its job', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const post = async (path: string, body: object) => {
    const headers = { 'content-type': 'application/json' }
    const answer = await fetch(broker.httpUrl + path, { method: 'POST', headers, body: JSON.stringify(body) })
    return (await answer.json()) as { items: { receipt: string }[] }
  }
  const api = admin(mq)
  const { id } = await api.jobs.addToQueue({
    queue: 'q',
    body: 'a',
    attemptTimeoutMs: HOUR_MS,
    retry: { delaysMs: [9 * HOUR_MS] },
  })
  const { items } = await post('/v1/groups/take', { queue: 'q', leaseMs: 5 * HOUR_MS, waitMs: 10_000 })
  expect(items).toMatchObject([{ leaseMs: HOUR_MS, attemptTimeoutMs: HOUR_MS }])
  const { receipt } = items[0]!
  expect((await post('/v1/groups/extend', { receipts: [receipt], leaseMs: 5 * HOUR_MS })).items).toMatchObject([
    { ok: true },
  ])
  broker.moveClock(HOUR_MS + 1000)
  await expect
    .poll(() => api.jobs.get(id))
    .toMatchObject({ state: 'retrying', error: expect.stringContaining('within 3600000 ms') })
  expect((await post('/v1/groups/settle', { items: [{ receipt, outcome: 'done' }] })).items).toMatchObject([
    { ok: false },
  ])
})

test('`timeout` is refused with the name of the limit, and so is a limit that is no time', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  for (const options of [{ timeout: 5 }, { attemptTimeoutMs: 0 }, { attemptTimeoutMs: 25 * HOUR_MS }])
    await expect(async () => queue.add(1, options)).rejects.toThrow('attemptTimeoutMs')
})
