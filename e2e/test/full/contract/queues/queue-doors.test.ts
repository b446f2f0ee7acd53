import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type ClientHook, connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { NO_JOBS, queueWorld } from '../../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const DAY_MS = 86_400_000
const Size = z.object({ width: z.number(), height: z.number().default(1) })

function handlerFile(handler: string): string {
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, `export default ${handler}`)
  return path
}

test('a batch has jobs of all kinds, and each job of it ends by itself', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q')
  const jobs = await queue.addAll([1, 2, 3].map((value) => ({ value, kind: `k${value}` })))
  const batches: unknown[] = []
  queue.work(
    async (batch) => {
      batches.push(batch.map(({ id, kind }) => [id, kind]))
      await Promise.all([batch[0]!.ack({ result: 'one' }), batch[1]!.fail('two')])
    },
    { batch: { size: 3, waitMs: 600_000 } },
  )
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, done: 2, dead: 1 })
  expect(batches).toEqual([jobs.map(({ id }, i) => [id, `k${i + 1}`])])
  expect(await jobs[0]!.result()).toBe('one')
})

test('a batch has what the schema returns, without the jobs that do not match', async () => {
  const { mq } = await queueWorld()
  await mq.queue('q').addAll([{ value: { width: 'wide' } }, { value: { width: 2 } }])
  const queue = mq.queue('q', { schema: Size })
  const values: unknown[] = []
  queue.work((batch) => values.push(...batch.map(({ value }) => value)), { batch: { size: 2, waitMs: 600_000 } })
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, done: 1, dead: 1 })
  expect(values).toEqual([{ width: 2, height: 1 }])
})

test("a handler in a file gets the job's id and traits, reports progress, and has the job's attempts", async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { retry: { delaysMs: [0] } })
  queue.work(
    handlerFile(`(job) => {
      if (job.value === 'bad') throw new Error('no')
      job.progress(50)
      return [job.id, job.value, job.kind, job.priority, job.tenant]
    }`),
  )
  const job = await queue.add('good', { kind: 'resize', priority: 4, tenant: 'acme' })
  expect(await job.result()).toEqual([job.id, 'good', 'resize', 4, 'acme'])
  const bad = await queue.add('bad', { maxAttempts: 2 })
  await expect.poll(() => bad.get()).toMatchObject({ state: 'dead', attempt: 2 })
})

test('a handler in a file gets what the schema returns, and no job that does not match', async () => {
  const { mq } = await queueWorld()
  const bad = await mq.queue('q').add({ width: 'wide' })
  const queue = mq.queue('q', { schema: Size })
  queue.work(handlerFile('({ id, kind, value }) => ({ id, kind, ...value })'))
  const job = await queue.add({ width: 2 }, { kind: 'crop' })
  expect(await job.result()).toEqual({ id: job.id, kind: 'crop', width: 2, height: 1 })
  await expect(bad.result()).rejects.toThrow(/width/)
})

test('a handler adds a flow over queues and a group in the transaction that ends its own job', async () => {
  const { mq } = await queueWorld()
  const [orders, pages] = [mq.queue<number[], string>('orders'), mq.queue<number, number>('pages')]
  const books = mq.queue<string, unknown[]>('books')
  orders.work(async (job) => {
    const tx = mq.transaction()
    const after = [
      ...job.value.map((page) => tx.add(pages, page, { kind: `p${page}` })),
      tx.add('art', 'covers', 'red'),
    ]
    await tx.ack(job, { result: tx.add(books, 'book', { after }).id }).commit()
  })
  books.work(async (job) => {
    const results: unknown[] = []
    for await (const { result } of job.results()) results.push(result)
    return results
  })
  const book = books.job(await (await orders.add([1, 2])).result())
  expect(await books.counts()).toEqual({ ...NO_JOBS, blocked: 1 })
  pages.work(({ value }) => value * 10)
  mq.worker('covers', { group: 'art' }, ({ text }) => text)
  expect(await book.result()).toEqual([10, 20, 'red'])
})

test('a transaction adds no job if a value does not match an async schema', async () => {
  const { mq } = await queueWorld()
  const [plain, checked] = [mq.queue('plain'), mq.queue('checked', { schema: z.string().refine(async () => false) })]
  const tx = mq.transaction()
  tx.add(checked, 'a', { after: [tx.add(plain, 1)] })
  await expect(tx.commit()).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect([await plain.counts(), await checked.counts()]).toEqual([NO_JOBS, NO_JOBS])
})

test('hooks get the name of the queue', async () => {
  const { broker } = await queueWorld()
  const seen: unknown[] = []
  const hook: ClientHook = {
    publish: ({ queue }) => void seen.push(['publish', queue]),
    handle: ({ queue }, handle) => {
      seen.push(['handle', queue])
      return handle()
    },
  }
  await using mq = await connect(broker.url, { hooks: [hook] })
  await mq.publish('shop/emails', 'event')
  const queue = mq.queue('shop/emails')
  queue.work(() => {})
  await (await queue.add(1, { tenant: 'acme', delayMs: 1 })).result()
  expect(seen.flat()).toEqual(['publish', undefined, 'publish', 'shop/emails', 'handle', 'shop/emails'])
})

test("the test broker's clock brings delayed jobs, retries and the runs of a schedule", async () => {
  const { broker, mq } = await queueWorld()
  const queue = mq.queue<string>('q', { retry: { delaysMs: [DAY_MS] }, keep: { done: { ms: 9 * DAY_MS } } })
  const runs: string[] = []
  queue.work(({ value, attempt }) => {
    if (value === 'retried' && attempt === 1) throw new Error('not yet')
    runs.push(value)
  })
  await queue.addAll([{ value: 'delayed', delayMs: DAY_MS }, { value: 'retried' }])
  await queue.schedule('daily', { everyMs: DAY_MS }, 'scheduled')
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, delayed: 1, retrying: 1 })
  broker.moveClock(2 * DAY_MS)
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, done: 4 })
  expect(runs.sort()).toEqual(['delayed', 'retried', 'scheduled', 'scheduled'])
})

test('the test broker refuses jobs on demand, and keeps the stored ones over a crash', async () => {
  const { broker, mq } = await queueWorld()
  const queue = mq.queue<string, string>('q')
  const job = await queue.add('stored')
  broker.refusePublishes('DISK_FULL')
  await expect(queue.add('refused')).rejects.toMatchObject({ code: 'DISK_FULL' })
  broker.acceptPublishes()
  await broker.crash()
  await broker.start()
  queue.work(({ value }) => value)
  expect(await job.result()).toBe('stored')
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1 })
})

test.each(['kind', 'tenant'])('a %s that is null or empty does not select all jobs', async (name) => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { tenants: {} })
  await queue.add(1, { kind: 'k', tenant: 't' })
  await queue.add(2)
  const states = ['queued'] as const
  const refused = { code: 'INVALID_ARGUMENT' }
  await expect(queue.remove({ states, [name]: null })).rejects.toThrow(`the filter ${name} is null`)
  for (const value of [null, '']) {
    await expect(queue.remove({ states, [name]: value })).rejects.toMatchObject(refused)
    if (name === 'tenant' || value === '')
      await expect(queue.jobs({ [name]: value }).next()).rejects.toMatchObject(refused)
  }
  const { jobs } = admin(mq)
  await expect(jobs.removeAll({ queue: 'q', states, [name]: null })).rejects.toMatchObject(refused)
  await expect(jobs.removeAll({ queue: 'q', states, [name]: '' })).rejects.toMatchObject(refused)
  expect(await queue.counts()).toEqual({ ...NO_JOBS, queued: 2 })
})

test.for(['client', 'HTTP'])('a list ends with the jobs that existed when it began: %s', async (door) => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q')
  const add = () => queue.addAll(Array.from({ length: 1_001 }, (_, value) => ({ value })))
  const [added, listed] = [await add(), [] as string[]]
  for await (const { id } of door === 'client' ? queue.jobs() : admin(broker.url).jobs.list({ queue: 'q' }))
    if (listed.push(id) === 1) await add()
  expect(listed).toEqual(added.map(({ id }) => id))
})
