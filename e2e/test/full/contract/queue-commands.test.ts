import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { allOf, gate, reaches } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const HOUR_MS = 3_600_000
const INVALID = { code: 'INVALID_ARGUMENT' }

test('new values of any type and size reach the worker in the order of their key', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const jobs = await queue.addAll([0, 1, 2, 3, 4, 5].map((value) => ({ value, key: 'k', headers: { from: 'ann' } })))
  const values = ['a'.repeat(3e6), 1, 'b'.repeat(3e6), 'c'.repeat(3e6), { at: new Date(5) }, null]
  for (const i of [5, 4, 3, 2, 0]) await jobs[i]!.update({ value: values[i] })
  await expect(jobs[0]!.update({ value: 'a'.repeat(9e6) })).rejects.toMatchObject({ code: 'MESSAGE_TOO_LARGE' })
  const short = (value: unknown) => (typeof value === 'string' ? value[0]! + value.length : value)
  const seen: unknown[] = []
  queue.work(({ id, value, headers }) => void seen.push([id, short(value), headers?.['from']]), { concurrency: 3 })
  await queue.whenEmpty()
  expect(seen).toEqual(jobs.map(({ id }, i) => [id, short(values[i]), 'ann']))
})

test('a running job refuses an update, and those that its worker has fetched take it', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const [first, second] = await queue.addAll([{ value: 'first' }, { value: 'old' }])
  const end = gate()
  queue.work(({ value }) => end.opened.then(() => value), { prefetch: { messages: 10 } })
  await reaches(first!, { state: 'inWork' })
  await expect(first!.update({ priority: 1 })).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
  await Promise.all([second!.update({ value: 'newer' }), second!.update({ value: 'newest' })])
  end.open()
  expect(await second!.result()).toBe('newest')
})

test('an update is checked like an add', async () => {
  const { mq, group } = await queueWorld()
  const job = await mq.queue('q', { schema: z.number() }).add(1)
  for (const change of [{}, { value: 'a' }, { priority: 10 }, { delayMs: -1 }, { data: 2 }, 2])
    await expect(job.update(change as never)).rejects.toMatchObject(INVALID)
  const kinds = mq.queue('kinds', { kinds: { a: z.number(), b: z.string() } })
  const { id } = await kinds.add(1, { kind: 'a' })
  for (const each of [kinds, mq.queues()])
    await expect(each.job(id).update({ value: 'a' })).rejects.toMatchObject(INVALID)
  await kinds.job(id).update({ value: 2 })
  await expect((await group.add('t', 1)).update({ value: 2 })).rejects.toThrow('only the job of a queue')
})

test.for(['function', 'batch', 'thread'])('the lines of a %s are kept with their attempts', async (how) => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 2, retry: { delaysMs: [0] } })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, `export default (job) => { job.log('of', job.maxAttempts); job.log('é'.repeat(2000)); throw 1 }`)
  const { default: handler } = await import(path)
  const job = await queue.add(1)
  if (how === 'batch') queue.work(([one]) => handler(one), { batch: { size: 1, waitMs: 0 } })
  else queue.work(how === 'thread' ? path : handler)
  await queue.whenEmpty()
  const texts = ['of 2', `${'é'.repeat(999)}…`]
  expect(await job.logs()).toEqual(
    [1, 2].flatMap((attempt) => texts.map((text) => ({ attempt, text, at: expect.any(Date) }))),
  )
})

test('a line is kept even if a transaction finishes the job at once', async () => {
  const { mq } = await queueWorld()
  const job = await mq.queue('q').add(1)
  mq.queue('q').work(async (own) => {
    await job.status()
    own.log('last words')
    const tx = mq.transaction()
    tx.ack(own)
    await tx.commit()
  })
  await job.result()
  expect(await job.logs()).toMatchObject([{ text: 'last words' }])
})

test('over HTTP a job is updated, and its worker writes each line once', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const { jobs } = admin(mq)
  const post = (verb: string, input: object) =>
    fetch(`${broker.httpUrl}/v1/groups/${verb}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify(input),
    }).then((answer) => answer.text())
  const { id } = await jobs.addToQueue({ queue: 'q', body: 'old', delayMs: HOUR_MS, maxAttempts: 7 })
  await jobs.update(id, { body: { to: 'ann' }, delayMs: 0, priority: 2 })
  const counting = jobs.counts({ queue: 'q', waitMs: 60_000 })
  const [{ receipt, value }] = JSON.parse(await post('take', { queue: 'q', waitMs: 10_000 })).items
  await post('extend', { receipts: [receipt], log: ['half'] })
  for (let i = 0; i < 2; i++) await post('settle', { items: [{ receipt, outcome: 'done', log: ['all'] }] })
  expect([value, await counting]).toEqual([{ to: 'ann' }, { ...NO_JOBS, done: 1 }])
  expect(await jobs.get(id)).toMatchObject({ priority: 2, maxAttempts: 7, logs: [{ text: 'half' }, { text: 'all' }] })
  expect(await jobs.counts({ queue: 'q', until: '2020-01-01T00:00:00Z' })).toEqual(NO_JOBS)
  expect(await allOf(jobs.list({ queue: 'q', skip: 1 }))).toEqual([])
  await expect(jobs.removeAll({ queue: 'q', states: ['done'], until: 'soon' })).rejects.toMatchObject(INVALID)
})

test('one filter pages, counts and removes the jobs of several queues', async () => {
  const { mq } = await queueWorld()
  const all = mq.queues()
  const tx = mq.transaction()
  for (let i = 0; i < 240; i++) tx.add(mq.queue(`q${i % 3}`), i, { kind: i % 2 ? 'odd' : 'even' })
  await tx.commit()
  const { jobs, total } = await all.page({ kind: 'odd', order: 'newest', skip: 5, limit: 110 })
  expect([total, jobs.map(({ value }) => value)]).toEqual([120, Array.from({ length: 110 }, (_, i) => 229 - 2 * i)])
  expect(await valuesOf(mq.queues(['q0', 'q2']).jobs({ limit: 3 }))).toEqual([0, 2, 3])
  expect(await mq.queue('q0').counts({ kind: 'odd' })).toEqual({ ...NO_JOBS, queued: 40 })
  await all.job(jobs[0]!.id).cancel()
  const { queue, endedAt } = await all.job(jobs[0]!.id).get()
  expect([queue, await all.remove({ states: ['cancelled'], until: endedAt! })]).toEqual(['q1', 0])
  expect(await all.remove({ states: ['cancelled'], since: endedAt! })).toBe(1)
  for (const until of [new Date(Number.NaN), null, '1h'])
    await expect(all.remove({ states: ['queued'], until } as never)).rejects.toMatchObject(INVALID)
})

test('counts works as a callback, and refuses a wrong filter', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const counts = queue.counts.bind(queue)
  expect(await queue.addAll([{ value: 1 }]).then(counts)).toEqual({ ...NO_JOBS, queued: 1 })
  expect(await queue.add(2, { kind: 'even' }).then(counts)).toEqual({ ...NO_JOBS, queued: 2 })
  expect(await queue.remove({ states: ['queued'] }).then(counts)).toEqual(NO_JOBS)
  for (const filter of ['even', ['dead'], { knid: 'even' }])
    await expect(queue.counts(filter as never)).rejects.toMatchObject(INVALID)
})

test('a program reads a pause, and waits for a delayed job only as long as it says', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await queue.whenEmpty()
  await queue.add(1, { delayMs: HOUR_MS })
  await expect(queue.whenEmpty({ timeoutMs: 50 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  await expect(queue.whenEmpty({ signal: AbortSignal.timeout(20) })).rejects.toMatchObject({ code: 'ABORTED' })
  expect(await queue.isPaused()).toBe(false)
  await queue.pause()
  expect(await queue.isPaused()).toBe(true)
})

test('a worker is not drained while a job waits for the rate limit', async () => {
  const queue = (await queueWorld()).mq.queue('q', { rate: { count: 1, perMs: 1_500 } })
  await queue.addAll([{ value: 1 }, { value: 2 }])
  let count = 0
  await new Promise<void>((resolve) => queue.work(() => count++).on('drained', resolve))
  expect(count).toBe(2)
})

test('a worker is not drained during a pause that its handler has asked for', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await queue.addAll([{ value: 1 }, { value: 2 }])
  let count = 0
  const worker = queue.work((job) => (count++ === 0 ? job.postpone(1_500, { wholeGroup: true }) : undefined))
  await new Promise<void>((resolve) => worker.on('drained', resolve))
  expect(count).toBe(3)
})

test('a worker is drained when its queue is paused', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await queue.add(1)
  await new Promise<void>((resolve) =>
    queue.work(() => queue.pause().then(async () => void (await queue.add(2)))).on('drained', resolve),
  )
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1, queued: 1 })
})

test('a worker is drained beside the job of a paused tenant', async () => {
  const queue = (await queueWorld()).mq.queue('q', { tenants: true })
  await queue.addAll(['unpaid', 'acme'].map((tenant) => ({ value: 1, tenant })))
  await queue.setTenant('unpaid', { isPaused: true })
  await new Promise<void>((resolve) => queue.work(() => {}).on('drained', resolve))
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1, queued: 1 })
})

test('the last update wins, even if the schema takes longer for an earlier one', async () => {
  const slow = gate()
  const schema = z.string().refine(async (value) => value !== 'slow' || slow.opened.then(() => true))
  const job = await (await queueWorld()).mq.queue('q', { schema }).add('first')
  const updates = [{ value: 'slow', priority: 1 }, { value: 'last' }, { priority: 2 }].map((each) => job.update(each))
  await job.status()
  slow.open()
  await Promise.all(updates)
  expect(await job.get()).toMatchObject({ value: 'last', priority: 2 })
})

test.for([0, HOUR_MS])('a search finds an updated job once, by its newest value; delay %i', async (delayMs) => {
  const { mq } = await queueWorld({ http: true })
  const job = await mq.queue('q').add('order', { delayMs })
  for (const [i, more] of [{}, { delayMs: 0, priority: 1 }, {}, { delayMs: HOUR_MS }].entries()) {
    await job.update({ value: `order ${i}`, ...more })
    expect(await allOf(admin(mq).messages.search({ text: 'order' }))).toMatchObject([
      { preview: `order ${i}`, job: { id: job.id } },
    ])
  }
})
