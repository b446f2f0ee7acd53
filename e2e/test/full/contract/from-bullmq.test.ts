import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { pathToFileURL } from 'node:url'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, type Job, type Queue, type QueueJob, type QueueJobOptions } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'
import { FaultProxy } from '../../support/faults/fault-proxy.js'
import { AdviceRow } from '../../support/installing/advice-rows.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

type World = Awaited<ReturnType<typeof queueWorld>> & { readonly queue: Queue }
type Check = (row: AdviceRow, world: World) => Promise<unknown>

const HOUR_MS = 3_600_000
const ROWS = AdviceRow.allOf('docs/guides/from-bullmq.md')
const data = { to: 'ann@example.com' }
const ONCE = { maxAttempts: 1 }
const LATER = { delayMs: HOUR_MS }
const SLOW_RETRY = { retry: { delaysMs: [HOUR_MS] } }

const fail = () => Promise.reject(new Error('no answer'))
const ended = (job: Job) => job.result().catch(() => {})
const stateOf = async (job: Job) => (await job.get()).state
const untilState = (job: Job, state: string) => expect.poll(() => stateOf(job)).toBe(state)
const untilCounts = (queue: Queue, counts: object) =>
  expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, ...counts })
const addMany = (queue: Queue, length: number, options: QueueJobOptions = {}) =>
  queue.addAll(Array.from({ length }, (_, value) => ({ value, ...options })))

/** A handler that runs until `release` is called, or its signal aborts. */
function slowHandler() {
  const [first, released, running] = [gate(), gate(), [] as QueueJob[]]
  const processor = (job: QueueJob) => {
    running.push(job)
    first.open()
    return Promise.race([released.opened, new Promise((resolve) => job.signal.addEventListener('abort', resolve))])
  }
  return { processor, running, started: first.opened, release: released.open }
}

function handlerFile(code: string): URL {
  const file = join(temporaryDirectory(), 'processor.mjs')
  writeFileSync(file, code)
  return pathToFileURL(file)
}

/** Adds a job, and resolves with it when this handler has ended it. */
async function handled(queue: Queue, handler: (job: QueueJob) => unknown, options: QueueJobOptions = {}) {
  const worker = queue.work(handler)
  const job = await queue.add(data, options)
  await ended(job)
  await worker.close()
  return job
}

/** Lets a job fail once, and expects its retry `minMs` to `maxMs` after the failure. */
async function expectRetry(
  queue: Queue,
  handler: (job: QueueJob) => unknown,
  options: object,
  [minMs, maxMs]: number[],
) {
  const [beforeMs, started] = [Date.now(), gate()]
  const worker = queue.work(async (job) => {
    // The pause keeps the job in its state, however long this test takes.
    await queue.pause()
    started.open()
    return handler(job)
  })
  const job = await queue.add(data, options)
  await started.opened
  await worker.close()
  const { dueAt, attempt } = await job.get()
  expect(attempt).toBe(1)
  // A retry that is due already has no time.
  expect((dueAt?.getTime() ?? Date.now()) - beforeMs).toBeGreaterThanOrEqual(minMs!)
  expect((dueAt?.getTime() ?? 0) - Date.now()).toBeLessThanOrEqual(maxMs!)
}

async function expectUrgent(row: AdviceRow, { queue }: World) {
  const jobs = [await queue.add('plain'), await queue.add('urgent', row.run())]
  const ran: unknown[] = []
  queue.work(({ value }) => ran.push(value))
  await Promise.all(jobs.map(ended))
  expect(ran).toEqual(['urgent', 'plain'])
}

async function expectKept(row: AdviceRow, { mq, broker }: World, state: 'done' | 'dead') {
  const queue = mq.queue('emails', { ...ONCE, ...row.run() })
  await addMany(queue, 105)
  queue.work(state === 'dead' ? fail : () => {}, { concurrency: 50 })
  await untilCounts(queue, { [state]: 100 })
  broker.moveClock(2 * HOUR_MS)
  await untilCounts(queue, {})
}

/** Adds a parent whose second child dies, and resolves with the parent's result. */
async function parentResult({ mq, queue }: World, handler: (job: QueueJob) => unknown) {
  const parts = mq.queue<string>('parts', ONCE)
  const after = await parts.addAll(['a', 'bad', 'c'].map((value) => ({ value })))
  parts.work(({ value }) => (value === 'bad' ? fail() : value), { concurrency: 3 })
  return (await handled(queue, handler, { after, onChildFailure: 'run' })).result()
}

async function allOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = []
  for await (const item of items) all.push(item)
  return all
}

const QUEUES_AND_WORKERS: Record<string, Check> = {
  "new Queue('emails', { defaultJobOptions })": async (row, { mq }) => {
    const job = await handled(row.run({ mq }), (job) => job.nack({ delayMs: 1 }))
    expect(await job.get()).toMatchObject({ state: 'dead', attempt: 3 })
  },
  "queue.add('welcome', data)": async (row, { queue }) => {
    expect(await (await row.run({ queue, data })).get()).toMatchObject({ kind: 'welcome', value: data })
  },
  'queue.addBulk([{ name, data }])': async (row, { queue }) => {
    await row.run({ queue, data })
    expect(await allOf(queue.jobs())).toMatchObject([{ kind: 'welcome', value: data }])
  },
  "new Worker('emails', processor, { concurrency: 5 })": async (row, { queue }) => {
    const { processor, running } = slowHandler()
    await addMany(queue, 20)
    row.run({ queue, processor })
    await expect.poll(() => running.length).toBe(5)
  },
  'autorun: false, worker.run()': async (row, { queue }) => {
    const job = await queue.add(data)
    row.run({ queue, processor: () => 'sent' })
    expect(await job.result()).toBe('sent')
  },
  'queue.getWorkers()': async (row, { queue }) => {
    await queue.work(() => {}).ready
    expect(await row.run({ queue })).toMatchObject([{ [row.text(1)]: 'shop' }])
  },
  'worker.concurrency = 10': async (row, { queue }) => {
    const { processor, running, started } = slowHandler()
    await addMany(queue, 20)
    const worker = queue.work(processor)
    await started
    row.run({ worker })
    await expect.poll(() => running.length).toBe(10)
  },
  'a sandboxed processor': async (row, { queue }) => {
    const fileUrl = handlerFile(`
      import { isMainThread } from 'node:worker_threads'
      export default (job) => [isMainThread, job.value, job.kind, job.id]`)
    const worker = row.run({ queue, fileUrl })
    const job = await queue.add(data, { kind: 'welcome' })
    expect(await job.result()).toEqual([false, data, 'welcome', job.id])
    await worker.close()
  },
  'batches of BullMQ Pro': async (row, { queue }) => {
    const sizes: number[] = []
    await addMany(queue, 150)
    queue.work((jobs: QueueJob[]) => sizes.push(jobs.length), { batch: row.run().batch })
    await untilCounts(queue, { done: 150 })
    expect(Math.max(...sizes)).toBeGreaterThan(1)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(100)
  },
  'worker.close(), worker.close(true)': async (row, { queue }) => {
    for (const [index, state] of ['done', 'queued'].entries()) {
      const { processor, started, release, running } = slowHandler()
      const [worker, job] = [queue.work(processor), await queue.add(data)]
      await started
      const closing = row.run({ worker }, index)
      if (state === 'done') release()
      await closing
      await untilState(job, state)
      if (state === 'queued') expect(running[0]!.signal.aborted).toBe(true)
    }
  },
  'the worker waits for Redis when it starts': async (row, { broker }) => {
    await broker.stop()
    const connecting = row.run({ connect, url: broker.url })
    await delay(50)
    await broker.start()
    await (await connecting).close()
  },
  'queue.pause(), queue.resume()': async (row, { queue }) => {
    await row.run({ queue })
    await queue.work(() => 'sent').ready
    const job = await queue.add(data)
    expect(await stateOf(job)).toBe('queued')
    await row.run({ queue }, 1)
    expect(await job.result()).toBe('sent')
  },
  "worker.on('active', (job) => ...)": async (row, { queue }) => {
    const event = new Promise((listener) => row.run({ worker: queue.work(() => {}), listener }))
    const { id } = await queue.add(data)
    expect(await event).toMatchObject({ message: { id } })
  },
  "worker.on('completed', (job, result) => ...)": async (row, { queue }) => {
    const worker = queue.work(() => 'sent')
    const event = new Promise((listener) => row.run({ worker, listener }))
    const { id } = await queue.add(data)
    expect(await event).toMatchObject({ message: { id }, result: 'sent' })
  },
  "worker.on('failed', (job, error) => ...)": async (row, { queue }) => {
    const [worker, events] = [queue.work(fail), [] as string[]]
    const note = (name: string) => (info: { message: { attempt: number }; error: Error }) =>
      events.push(`${name} ${info.message.attempt}: ${info.error.message}`)
    row.run({ worker, listener: note('failed') })
    worker.on(row.text(1) as 'dead', note('dead'))
    await queue.add(data, { maxAttempts: 2, retry: { delaysMs: [1] } })
    await expect.poll(() => events).toEqual(['failed 1: no answer', 'dead 2: no answer'])
  },
  'the events drained, error': async (row, { queue }) => {
    const [worker, errors] = [queue.work(fail), [] as unknown[]]
    worker.on(row.text(1) as 'error', (error) => errors.push(error))
    const drained = new Promise<void>((resolve) => worker.on(row.text() as 'drained', resolve))
    await Promise.all([drained, ended(await queue.add(data, ONCE))])
    expect(errors).toEqual([])
    const broken = queue.work(handlerFile('export default ('))
    broken.on('error', (error) => errors.push(error))
    await worker.close()
    await queue.add(data)
    await expect.poll(() => errors).toHaveLength(1)
  },
  'a listener that throws causes an error event': async (_, { queue }) => {
    const uncaught = new Promise((resolve) => process.setUncaughtExceptionCaptureCallback(resolve))
    onTestFinished(() => process.setUncaughtExceptionCaptureCallback(null))
    const worker = queue.work(() => {})
    worker.on('error', () => {})
    worker.on('completed', () => {
      throw new Error('in the listener')
    })
    await queue.add(data)
    expect(await uncaught).toMatchObject({ message: 'in the listener' })
  },
  "new QueueEvents('emails')": async (row, { mq }) => {
    const queue = mq.queue('emails', row.run())
    const [events, types] = [await row.run({ queue }, 1), [] as string[]]
    await handled(queue, fail, { maxAttempts: 2, retry: { delaysMs: [1] } })
    for await (const { type } of events) if (types.push(type) === 2) break
    expect(types).toEqual([row.text(3), row.text(2)])
  },
  'the queue events deduplicated, duplicated': async (row, { queue }) => {
    for (const expected of [false, true])
      expect(row.run({ job: await queue.add(data, { unique: 'ann' }) })).toBe(expected)
  },
  'the queue event drained': async (row, { queue }) => {
    await queue.add(data, { delayMs: 50 })
    queue.work(() => {})
    await row.run({ queue })
    expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1 })
  },
  'the queue events removed, cleaned': async (row, { mq }) => {
    const queue = mq.queue('emails', { events: true })
    const [events, types] = [await queue.events(), [] as string[][]]
    const [done, waiting] = [await handled(queue, () => {}), await queue.add(data)]
    for (const job of [done, waiting]) await job.remove()
    for await (const { type, id } of events) if (types.push([type, id]) === 2) break
    expect(types).toEqual([
      ['completed', done.id],
      [row.text(), waiting.id],
    ])
  },
  'the queue events paused, resumed': async (row, { queue }) => {
    await queue.add(data)
    expect(await row.run({ queue })).toBe(false)
    await queue.pause()
    expect(await row.run({ queue })).toBe(true)
  },
  "prefix: 'staging'": async (row, { mq, queue }) => {
    await queue.add(data)
    await addMany(row.run({ mq }), 2)
    await untilCounts(queue, { queued: 1 })
  },
  'Bull Board, or another dashboard': async () => {
    await using broker = await startTestBroker({ http: true })
    expect(await (await fetch(broker.httpUrl!)).text()).toContain('GoMQ')
  },
}

const IN_A_HANDLER: Record<string, Check> = {
  'job.data, job.name, job.id': async (row, { queue }) => {
    const job = await handled(queue, (job) => [0, 1, 2].map((index) => row.run({ job }, index)), { kind: 'welcome' })
    expect(await job.result()).toEqual([data, 'welcome', job.id])
  },
  'job.attemptsMade': async (row, { queue }) => {
    const made: number[] = []
    await handled(queue, (job) => made.push(row.run({ job })) < 2 && fail(), { retry: { delaysMs: [1] } })
    expect(made).toEqual([0, 1])
  },
  'job.updateData({ step: 2 })': async (row, { queue }) => {
    const handler = (job: QueueJob) => (job.attempt === 1 ? row.run({ job }).then(fail) : job.checkpoint)
    expect(await (await handled(queue, handler, { retry: { delaysMs: [1] } })).result()).toEqual({ step: 2 })
  },
  'job.updateProgress(40)': async (row, { queue }) => {
    expect(await (await handled(queue, (job) => row.run({ job }))).get()).toMatchObject({ progress: 40 })
  },
  'job.updateProgress(chunk), to stream text': async (row, { queue }) => {
    const chunks = [...'streamed']
    const job = await handled(queue, async (job) => {
      for (const chunk of chunks) await row.run({ job, chunk })
    })
    expect(await allOf(job.output())).toMatchObject(chunks.map((value) => ({ value })))
  },
  'job.failedReason of the previous attempt': async (row, { queue }) => {
    const handler = (job: QueueJob) =>
      job.attempt === 1 ? fail().catch((error) => row.run({ job, error }).then(fail)) : job.checkpoint
    const job = await handled(queue, handler, { retry: { delaysMs: [1] } })
    expect(await job.result()).toEqual({ lastError: 'no answer' })
  },
  "throw new UnrecoverableError('no such user')": async (row, { queue }) => {
    const job = await handled(queue, (job) => row.run({ job }))
    expect(await job.get()).toMatchObject({ state: 'dead', attempt: 1, error: 'no such user' })
  },
  'a backoffStrategy': (row, { queue }) =>
    expectRetry(queue, (job) => row.run({ job, ...LATER }), {}, [HOUR_MS, HOUR_MS]),
  'job.moveToDelayed(timestamp) and a DelayedError': async (row, { queue }) => {
    const timestamp = Date.now() + HOUR_MS
    queue.work((job) => job.value === 'first' && row.run({ job, timestamp }))
    const first = await queue.add('first', ONCE)
    await untilState(first, 'delayed')
    expect((await first.get()).dueAt!.getTime()).toBeGreaterThan(timestamp - 1000)
    await (await queue.add('second')).result()
  },
  'worker.rateLimit(ms) and a RateLimitError': async (row, { queue, broker }) => {
    const worker = queue.work((job) => row.run({ job, ms: HOUR_MS }))
    await untilState(await queue.add('first', ONCE), 'delayed')
    await worker.close()
    await queue.work(() => {}).ready
    expect(await stateOf(await queue.add('second'))).toBe('queued')
    broker.moveClock(HOUR_MS)
    await untilCounts(queue, { done: 2 })
  },
  'job.extendLock()': async (_, { mq }) => {
    const job = await handled(mq.queue('emails', { ackTimeoutMs: 1000 }), () => delay(1500))
    expect(await job.get()).toMatchObject({ state: 'done', attempt: 1 })
  },
  'a stalled job, maxStalledCount: 1': async (row, { queue, broker }) => {
    const { processor, started } = slowHandler()
    await using proxy = await FaultProxy.start(new URL(broker.url).host)
    const lost = await connect(`gomq://${proxy.address}`)
    onTestFinished(() => lost.close({ timeoutMs: 0 }))
    lost.queue('emails', { ackTimeoutMs: 1000, maxAttempts: 1, ...row.run() }).work(processor)
    const job = await queue.add(data)
    await started
    await expect.poll(async () => (await job.get()).begunAt).not.toBeNull()
    await proxy[Symbol.asyncDispose]()
    queue.work(({ attempt }) => attempt)
    expect(await job.result()).toBe(2)
  },
}

const OPTIONS_OF_A_JOB: Record<string, Check> = {
  'delay: 60_000': async (row, { queue, broker }) => {
    const job = await queue.add(data, row.run())
    expect(await stateOf(job)).toBe('delayed')
    broker.moveClock(60_000)
    await untilState(job, 'queued')
  },
  'priority: 1, the lowest number first': expectUrgent,
  'attempts: 3': async (row, { queue }) => {
    const job = await handled(queue, fail, { ...row.run(), retry: { delaysMs: [1] } })
    expect(await job.get()).toMatchObject({ state: 'dead', attempt: 3 })
  },
  'attempts: 1, the default': async (row, { mq }) => {
    const [queue, { processor, started }] = [mq.queue('emails', row.run()), slowHandler()]
    const [old, interrupted] = [queue.work(processor), await queue.add(data)]
    await started
    await old.close({ timeoutMs: 0 })
    queue.work(() => Promise.reject(new Error('in the next worker')))
    await expect(interrupted.result()).rejects.toThrow('in the next worker')
    expect(await interrupted.get()).toMatchObject({ state: 'dead', attempt: 1 })
  },
  'attempts without backoff': async (row, { mq }) => {
    const job = await handled(mq.queue('emails', SLOW_RETRY), fail, { maxAttempts: 3, ...row.run() })
    expect(await job.get()).toMatchObject({ state: 'dead', attempt: 3 })
  },
  "backoff: { type: 'exponential', delay: 1000 }": (row, { mq }) =>
    expectRetry(mq.queue('emails', SLOW_RETRY), fail, row.run(), [500, 1000]),
  "backoff: { type: 'fixed', delay: 1000 }": (row, { mq }) =>
    expectRetry(mq.queue('emails', SLOW_RETRY), fail, row.run(), [1000, 1000]),
  'removeOnComplete: true for one job': async (row, { queue }) => {
    await handled(queue, () => {}, row.run())
    await untilCounts(queue, {})
  },
  'jobId, to find a job again': async (row, { queue }) => {
    const { id } = await handled(queue, () => {}, row.run())
    expect((await row.run({ queue }, 1)).id).toBe(id)
    expect((await queue.add(data, row.run())).isDuplicate).toBe(false)
  },
  'jobId with removeOnComplete: true, for one job at a time': async (row, { mq }) => {
    const queue = mq.queue('emails', { keep: { done: { count: 0 } } })
    const options = [0, 1].map((index) => row.run({ id: 'ann' }, index))
    for (const each of options) await handled(queue, () => {}, each)
    await untilCounts(queue, {})
    expect((await queue.add(data, options[0])).isDuplicate).toBe(false)
    expect((await queue.add(data, options[1])).isDuplicate).toBe(true)
  },
  'jobId, to add a job once; deduplication: { id, ttl }': async (row, { queue, broker }) => {
    const options = row.run({ id: 'ann', ttl: 60_000 })
    const { id } = await handled(queue, () => {}, options)
    expect(await queue.add(data, options)).toMatchObject({ id, isDuplicate: true })
    broker.moveClock(61_000)
    expect((await queue.add(data, options)).isDuplicate).toBe(false)
  },
  'deduplication: { id }': async (row, { queue }) => {
    const { processor, started } = slowHandler()
    queue.work(processor)
    const { id } = await queue.add(data, row.run({ id: 'ann' }))
    await started
    expect(await queue.add(data, row.run({ id: 'ann' }))).toMatchObject({ id, isDuplicate: true })
  },
  'deduplication: { id, keepLastIfActive: true }': async (row, { queue }) => {
    const { processor, started, release, running } = slowHandler()
    const add = (value: number) => queue.add(value, row.run({ id: 'ann' }))
    queue.work(processor, { concurrency: 5 })
    await Promise.all([add(1), started])
    await add(2)
    await add(3)
    release()
    await untilCounts(queue, { done: 2 })
    expect(running.map(({ value }) => value)).toEqual([1, 2])
  },
  'deduplication: { id, ttl, extend: true, replace: true }': async (row, { queue }) => {
    for (const value of [1, 2, 3]) await queue.add(value, row.run({ id: 'ann', ttl: HOUR_MS }))
    await expect.poll(() => valuesOf(queue.jobs({ states: ['delayed'] }))).toEqual([3])
  },
}

const SETTINGS_OF_A_QUEUE: Record<string, Check> = {
  'removeOnComplete: { count: 100, age: 3600 }': (row, world) => expectKept(row, world, 'done'),
  'removeOnComplete: true': async (row, { mq }) => {
    const queue = mq.queue('emails', row.run())
    await handled(queue, () => {})
    await untilCounts(queue, {})
  },
  'removeOnFail: { count: 100, age: 3600 }': (row, world) => expectKept(row, world, 'dead'),
  'limiter: { max: 10, duration: 60_000 }': async (row, { mq, broker }) => {
    const queue = mq.queue('emails', row.run())
    await addMany(queue, 30)
    queue.work(() => {})
    await untilCounts(queue, { done: 10, queued: 20 })
    broker.moveClock(61_000)
    await untilCounts(queue, { done: 20, queued: 10 })
  },
  'queue.setGlobalConcurrency(4)': async (row, { queue }) => {
    const { processor } = slowHandler()
    await Promise.all([3, 3].map((concurrency) => queue.work(processor, { concurrency }).ready))
    await row.run({ queue })
    await addMany(queue, 10)
    await untilCounts(queue, { inWork: 4, queued: 6 })
  },
  'queue.getMeta(), getGlobalConcurrency(), getGlobalRateLimit()': async (row, { mq }) => {
    const settings = { [row.text(1)]: 4, [row.text(2)]: { count: 10, perMs: 1000 } }
    await mq.queue('emails', settings).add(data)
    expect(await row.run({ admin, mq })).toMatchObject(settings)
  },
  'queue.isMaxed()': async (row, { mq }) => {
    const queue = mq.queue('emails', { inWorkMax: 2 })
    await addMany(queue, 5)
    queue.work(slowHandler().processor, { concurrency: 5 })
    await expect.poll(() => row.run({ queue }, 1)).toMatchObject({ [row.text()]: 2 })
  },
  'queue.getRateLimitTtl()': async (row, { mq, queue }) => {
    queue.work((job) => job.postpone(HOUR_MS, { wholeGroup: true }))
    await untilState(await queue.add(data), 'delayed')
    expect(Number((await row.run({ admin, mq }))[row.text(1)])).toBeGreaterThan(Date.now())
  },
  'groups of BullMQ Pro': async (row, { mq }) => {
    const [queue, { processor, running }] = [mq.queue('emails', row.run()), slowHandler()]
    await addMany(queue, 10, row.run({}, 1))
    await queue.add(data, { tenant: 'globex' })
    queue.work(processor, { concurrency: 5 })
    await expect.poll(() => running.map(({ tenant }) => tenant)).toEqual(['acme', 'globex'])
  },
}

const ONE_JOB: Record<string, Check> = {
  'queue.getJob(id)': async (row, { queue }) => {
    const { id } = await queue.add(data, LATER)
    expect(await row.run({ queue, id })).toMatchObject({ id, value: data })
    await expect(row.run({ queue, id: '0'.repeat(24) })).rejects.toMatchObject({ code: row.text(1) })
  },
  'job.getState(), job.progress, job.failedReason, job.returnvalue': async (row, { queue }) => {
    const fieldsOf = async (job: Job) => {
      const details = await row.run({ job }, 4)
      return [0, 1, 2, 3].map((index) => details[row.text(index)])
    }
    const done = await handled(queue, (job) => {
      job.progress(40)
      return 'sent'
    })
    expect(await fieldsOf(done)).toEqual(['done', 40, null, 'sent'])
    expect(await fieldsOf(await handled(queue, fail, ONCE))).toEqual(['dead', undefined, 'Error: no answer', undefined])
  },
  'job.timestamp, job.processedOn, job.finishedOn': async (row, { queue }) => {
    const details = await (await handled(queue, () => {})).get()
    for (const index of [0, 1, 2]) expect(details).toHaveProperty(row.text(index), expect.any(Date))
  },
  'job.processedBy': async (row, { queue }) => {
    expect(await row.run({ job: await handled(queue, () => {}) }, 1)).toHaveProperty(row.text(), 'shop')
  },
  'job.delay, before the first attempt or a retry': async (row, { queue }) => {
    queue.work(fail)
    const job = await queue.add(data, SLOW_RETRY)
    await untilState(job, 'retrying')
    expect(await row.run({ job }, 1)).toHaveProperty(row.text(), expect.any(Date))
  },
  'job.stacktrace': async (row, { queue }) => {
    const code = { [row.text(2)]: 'NO_ADDRESS' }
    const job = await handled(queue, () => Promise.reject(Object.assign(new TypeError('no address'), code)), ONCE)
    const [details, { cause }] = [await row.run({ job }), await row.run({ job }, 1).catch((error: Error) => error)]
    expect([details, cause]).toMatchObject([code, code])
    expect(details).not.toHaveProperty('stack')
    expect(cause).not.toBeInstanceOf(TypeError)
  },
  'job.waitUntilFinished(queueEvents)': async (row, { queue }) => {
    const result = row.run({ job: await queue.add(data) })
    queue.work(() => 'sent')
    expect(await result).toBe('sent')
  },
  'the event progress of QueueEvents': async (row, { queue }) => {
    const [seen, states] = [gate(), [] as string[]]
    queue.work((job) => Promise.all([job.progress(40), seen.opened]))
    for await (const { state, progress } of row.run({ job: await queue.add(data) })) {
      if (progress === 40) seen.open()
      states.push(state)
    }
    expect(states.slice(-2)).toEqual(['inWork', 'done'])
  },
  'job.retry()': async (row, { queue }) => {
    const job = await handled(queue, fail, ONCE)
    await row.run({ job })
    queue.work(({ attempt }) => attempt)
    expect(await job.result()).toBe(1)
    await expect(row.run({ job })).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
  },
  'job.updateData(), job.changePriority()': async (row, { queue }) => {
    const job = await queue.add('old')
    await row.run({ job, value: 'new', priority: 1 })
    expect(await job.get()).toMatchObject({ value: 'new', priority: 1, state: 'queued' })
  },
  'job.changeDelay(delayMs)': async (row, { queue }) => {
    const jobs = [await handled(queue, fail, ONCE), await queue.add(data), await queue.add(data, LATER)]
    for (const job of jobs) await row.run({ job, delayMs: 3 * HOUR_MS })
    expect(await Promise.all(jobs.map(stateOf))).toEqual(['dead', 'queued', 'delayed'])
    expect((await jobs[2]!.get()).dueAt!.getTime()).toBeGreaterThan(Date.now() + 2 * HOUR_MS)
  },
  'job.log(line), queue.getJobLogs(id)': async (row, { queue }) => {
    const { id } = await handled(queue, (job) => row.run({ job, line: 'started' }))
    expect(await row.run({ queue, id }, 1)).toMatchObject([{ text: 'started' }])
  },
  'job.promote()': async (row, { queue }) => {
    await row.run({ job: await queue.add(data, LATER) })
    await untilCounts(queue, { queued: 1 })
  },
  'job.remove()': async (row, { queue }) => {
    for (const job of [await handled(queue, () => {}), await queue.add(data, { after: await addMany(queue, 2) })])
      await row.run({ job })
    expect(await queue.counts()).toEqual(NO_JOBS)
  },
  'worker.cancelJob(id)': async (row, { queue, broker }) => {
    const { processor, started, running } = slowHandler()
    queue.work(processor)
    const [{ id }] = await Promise.all([queue.add(data), started])
    await using other = await connect(broker.url)
    expect(await row.run({ queue: other.queue('emails'), id })).toBe(true)
    await expect.poll(() => running[0]!.signal.aborted).toBe(true)
  },
}

const MANY_JOBS: Record<string, Check> = {
  'the states waiting and prioritized, active, completed, failed': async (row, { queue }) => {
    const [done, dead] = [await handled(queue, () => {}), await handled(queue, fail, ONCE)]
    const job = await queue.add(data, { priority: 1 })
    expect(await stateOf(job)).toBe(row.text(0))
    queue.work(slowHandler().processor)
    await untilState(job, row.text(1))
    expect([await stateOf(done), await stateOf(dead)]).toEqual([row.text(2), row.text(3)])
  },
  'the state delayed': async (row, { queue }) => {
    queue.work(fail)
    await untilState(await queue.add(data, LATER), row.text(0))
    await untilState(await queue.add(data, SLOW_RETRY), row.text(1))
  },
  'queue.getJobCounts()': async (row, { queue }) => {
    await Promise.all([addMany(queue, 2), addMany(queue, 3, LATER)])
    expect(await row.run({ queue })).toEqual({ ...NO_JOBS, queued: 2, delayed: 3 })
  },
  "queue.getJobs(['failed'], 0, 9), queue.getFailed(0, 9)": async (row, { queue }) => {
    queue.work(fail)
    const last = await queue.add('last', { ...ONCE, ...LATER })
    await Promise.all((await addMany(queue, 12, ONCE)).map(ended))
    await last.runNow()
    await ended(last)
    await queue.add(data, LATER)
    expect(await valuesOf(row.run({ queue }))).toEqual(['last', 11, 10, 9, 8, 7, 6, 5, 4, 3])
  },
  'queue.retryJobs()': async (row, { queue }) => {
    // More than a page of the list.
    const worker = queue.work(fail, { concurrency: 50 })
    await Promise.all((await addMany(queue, 120, ONCE)).map(ended))
    await worker.close()
    await row.run({ queue })
    expect(await queue.counts()).toEqual({ ...NO_JOBS, queued: 120 })
  },
  'queue.promoteJobs()': async (row, { queue }) => {
    const [job] = await addMany(queue, 3, LATER)
    await row.run({ queue })
    await untilCounts(queue, { queued: 3 })
    await expect(job!.runNow()).rejects.toMatchObject({ code: row.text(1) })
  },
  'queue.drain()': async (row, { mq, queue }) => {
    const [parents, left, after] = [mq.queue('parents'), mq.queue('left'), [await queue.add(data)]]
    await Promise.all([
      queue.add(data, LATER),
      queue.add(data, { after }),
      parents.add(data, { after }),
      left.add(data, { after, ...row.run({}, 2) }),
    ])
    await row.run({ parents }, 1)
    await row.run({ queue })
    expect(await queue.counts()).toMatchObject({ queued: 0, blocked: 0, delayed: 1 })
    expect(await parents.counts()).toEqual(NO_JOBS)
    await untilCounts(left, { blocked: 1 })
  },
  'queue.drain(true)': async (row, { queue }) => {
    await handled(queue, () => {})
    const worker = queue.work(fail)
    await untilState(await queue.add(data, SLOW_RETRY), 'retrying')
    await worker.close()
    await queue.add(data, { after: [await queue.add(data), await queue.add(data, LATER)] })
    expect(await row.run({ queue })).toBe(4)
    expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1 })
  },
  "queue.clean(ageMs, 0, 'completed')": async (row, { queue }) => {
    await handled(queue, () => {})
    await handled(queue, fail, ONCE)
    expect(await row.run({ queue, ageMs: HOUR_MS })).toBe(0)
    await row.run({ queue, ageMs: -HOUR_MS })
    expect(await queue.counts()).toEqual({ ...NO_JOBS, dead: 1 })
  },
  'queue.obliterate()': async (row, { queue }) => {
    await row.run({ queue })
    const worker = queue.work(fail)
    await worker.ready
    await expect(row.run({ queue })).rejects.toThrow('worker')
    await worker.close()
    await handled(queue, fail, ONCE)
    await Promise.all([queue.add(data), queue.add(data, LATER)])
    await row.run({ queue })
    await untilCounts(queue, {})
  },
}

const SCHEDULES: Record<string, Check> = {
  "queue.upsertJobScheduler('nightly', { pattern, tz }, { name, data })": async (row, { queue, broker }) => {
    await row.run({ queue, pattern: '0 30 3 * * *', tz: 'Asia/Tokyo', name: 'digest', data })
    broker.moveClock(24 * HOUR_MS)
    await expect.poll(async () => (await allOf(queue.jobs()))[0]).toMatchObject({ kind: 'digest', value: data })
  },
  '{ every: 60_000 }': async (row, { queue, broker }) => {
    await queue.schedule('often', row.run(), data)
    broker.moveClock(60_000)
    await untilCounts(queue, { queued: 1 })
  },
  'immediately: true': async (row, { queue }) => {
    await queue.schedule('often', row.run(), data)
    await untilCounts(queue, { queued: 1 })
  },
  '{ startDate, endDate, limit }': async (row, { queue, broker }) => {
    const [startDate, endDate] = [5, 7].map((hours) => new Date(Date.now() + hours * HOUR_MS))
    for (const limit of [2, 9])
      await queue.schedule(`up-to-${limit}`, { everyMs: HOUR_MS, ...row.run({ startDate, endDate, limit }) })
    await broker.moveClock(24 * HOUR_MS)
    await untilCounts(queue, { queued: 2 + 3 })
  },
  "queue.getJobSchedulers(), queue.removeJobScheduler('nightly')": async (row, { queue }) => {
    await queue.schedule('nightly', { cron: '@daily' }, data)
    expect(await row.run({ queue })).toMatchObject([{ name: 'nightly' }])
    await row.run({ queue }, 1)
    expect(await row.run({ queue })).toEqual([])
  },
  "queue.getJobScheduler('nightly'), queue.getJobSchedulers(0, 99)": async (row, { queue }) => {
    await queue.schedule('nightly', { cron: '@daily' }, data)
    expect(await row.run({ queue })).toMatchObject({ name: 'nightly' })
    expect(await row.run({ queue }, 1)).toMatchObject({ schedules: [{ name: 'nightly' }] })
  },
  'the next run is a delayed job': async (row, { queue }) => {
    await queue.schedule('hourly', { everyMs: HOUR_MS }, data)
    expect(await queue.counts()).toEqual(NO_JOBS)
    expect(await row.run({ queue })).toMatchObject([{ [row.text(1)]: expect.any(Date) }])
  },
  'the next job is made when the one before begins': async (row, { mq, queue, broker }) => {
    const other = mq.queue('other')
    await queue.schedule('hourly', { everyMs: HOUR_MS, ...row.run() }, data)
    await other.schedule('hourly', { everyMs: HOUR_MS }, data)
    for (const queued of [1, 2, 3]) {
      broker.moveClock(HOUR_MS)
      await untilCounts(other, { queued })
    }
    await untilCounts(queue, { queued: 1 })
  },
}

const FLOWS: Record<string, Check> = {
  'flowProducer.add({ name, queueName, data, children })': async (row, { mq, queue }) => {
    const [tx, parts] = [mq.transaction(), mq.queue('parts')]
    const parent = row.run({ tx, queue, data, children: [tx.add(parts, 1), tx.add(parts, 2)] })
    await tx.commit()
    queue.work(async () => (await parts.counts()).done)
    const failing = parts.work((job) => job.value === 2 && job.fail('no space'))
    await untilCounts(parts, { done: 1, dead: 1 })
    await failing.close()
    expect(await stateOf(parent)).toBe('blocked')
    await parts.retry()
    parts.work(() => {})
    expect(await parent.result()).toBe(2)
  },
  'the state waiting-children': async (row, { queue }) => {
    expect(await stateOf(await queue.add(data, { after: [await queue.add(data)] }))).toBe(row.text())
  },
  'job.getChildrenValues()': async (row, world) => {
    const ends = await parentResult(world, (job) => allOf(row.run({ job })))
    expect(ends).toMatchObject([{ result: 'a' }, {}, { result: 'c' }])
  },
  'job.moveToWaitingChildren()': async (row, { queue }) => {
    const children = [queue.prepare(0), queue.prepare(1)]
    queue.work((job) => (job.value === 'parent' ? row.run({ job, name: 'parts', children }) : job.value))
    expect(await (await queue.add('parent')).result()).toEqual([0, 1])
  },
  failParentOnFailure: async (_, { queue }) => {
    const parent = await handled(queue, () => {}, { after: [await handled(queue, fail, ONCE)] })
    expect(await stateOf(parent)).toBe('dead')
  },
  'ignoreDependencyOnFailure, removeDependencyOnFailure': async (row, world) => {
    expect(row.run()).toEqual({ onChildFailure: 'run' })
    const ends = await parentResult(world, (job) => allOf(job.results()))
    expect(ends).toMatchObject(['done', 'dead', 'done'].map((state) => ({ [row.text(1)]: state })))
  },
}

const SMALLER_DIFFERENCES: Record<string, Check> = {
  "a parent's delay begins when its children have finished": async (_, { queue, broker }) => {
    const parent = await queue.add(data, { after: [await queue.add(data)], ...LATER })
    broker.moveClock(HOUR_MS)
    queue.work(() => {})
    await untilState(parent, 'done')
  },
  'clean removes the done children of a failed parent': async (_, { queue }) => {
    const parent = await handled(queue, fail, { ...ONCE, after: [await handled(queue, () => {})] })
    expect(await queue.remove({ states: ['done'] })).toBe(0)
    await parent.remove()
    await expect.poll(() => queue.remove({ states: ['done'] })).toBe(1)
  },
  'you can remove or clean the finished children of a waiting parent': async (row, { queue }) => {
    const after = [await handled(queue, () => {}), await handled(queue, fail, ONCE)]
    await queue.add(data, { after, onChildFailure: 'wait' })
    await expect(row.run({ child: after[0] })).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
    expect(await row.run({ queue }, 1)).toBe(0)
  },
  'job.getChildrenValues() works in a completed listener': async (row, { queue }) => {
    const worker = queue.work((job) => (job.value === 'child' ? 'part' : allOf(row.run({ job }))))
    const results: unknown[] = []
    worker.on('completed', ({ result }) => results.push(result))
    await queue.add('parent', { after: [await queue.add('child')] })
    await expect.poll(() => results).toMatchObject(['part', [{ result: 'part' }]])
  },
  'job.updateData() works in a failed listener': async (row, { queue }) => {
    const worker = queue.work(fail)
    const updated = new Promise((resolve) =>
      worker.on('failed', ({ message }) => resolve(row.run({ job: message, value: 'new' }))),
    )
    const [job] = await Promise.all([queue.add(data, SLOW_RETRY), expect(updated).rejects.toThrow()])
    expect(await job.get()).not.toHaveProperty('checkpoint')
  },
  'lists follow the priority': async (_, { queue }) => {
    for (const priority of [1, 9, 5]) await queue.add(priority, { priority })
    expect(await valuesOf(queue.jobs())).toEqual([1, 9, 5])
  },
  'a retry that is due waits behind other jobs': async (row, { queue, broker }) => {
    const [worker, job] = [queue.work(fail), await queue.add('retry', SLOW_RETRY)]
    await untilState(job, 'retrying')
    await worker.close()
    await queue.add('queued')
    broker.moveClock(2 * HOUR_MS)
    await expect.poll(async () => (await job.get()).dueAt).toBeFalsy()
    expect(await stateOf(job)).toBe(row.text())
    const ran: unknown[] = []
    queue.work(({ value }) => ran.push(value))
    await expect.poll(() => ran).toEqual(['retry', 'queued'])
  },
  'job.retry() clears processedOn': async (row, { queue }) => {
    const job = await handled(queue, fail, ONCE)
    await job.retry()
    expect(await job.get()).toHaveProperty(row.text(), expect.any(Date))
  },
  'an undefined payload arrives as {}': async (row, { queue }) => {
    await expect(row.run({ queue })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
    expect((await (await row.run({ queue }, 1)).get()).value).toEqual({})
  },
  'a Date arrives as text': async (_, { queue }) => {
    queue.work(({ value }) => value instanceof Date)
    expect(await (await queue.add(new Date())).result()).toBe(true)
  },
  'job.log() and job.updateProgress() work anywhere': async (row, { queue }) => {
    const worker = queue.work(fail)
    const logged = new Promise((resolve) =>
      worker.on(row.text() as 'dead', ({ message }) => resolve(message.log('late'))),
    )
    const [job] = await Promise.all([queue.add(data, ONCE), logged])
    await worker.close()
    expect(await job.logs()).toEqual([])
  },
}

const NOT_BUILT: Record<string, Check> = {
  'worker.getNextJob()': async (row) => {
    const { broker, mq } = await queueWorld({ http: true })
    const { id } = await mq.queue('emails').add(data)
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: '{"queue":"emails","waitMs":20000}',
    }
    expect(await (await fetch(broker.httpUrl + row.text(), request)).json()).toMatchObject({ items: [{ id }] })
  },
  'job.attemptsStarted, maxStartedAttempts': async (row, { mq }) => {
    const queue = mq.queue('emails')
    queue.work(async (job) => {
      if (job.checkpoint === 2) return job.attempt
      await row.run({ job })
      return job.postpone(1)
    })
    expect(await (await queue.add(data)).result()).toBe(1)
  },
  'continueParentOnFailure, job.removeUnprocessedChildren()': async (row, { queue }) => {
    const after = [await handled(queue, fail, ONCE), await queue.add(data, LATER)]
    const parent = await queue.add(data, { after, ...row.run() })
    expect(await stateOf(parent)).toBe('blocked')
    await row.run({ queue, childIds: after.map(({ id }) => id) }, 1)
    await untilState(parent, 'queued')
  },
  'lifo: true': expectUrgent,
  'worker.pause(), for one worker': async (row, { queue }) => {
    const processor = () => 'sent'
    const worker = queue.work(processor)
    await worker.ready
    await row.run({ worker })
    const job = await queue.add(data)
    expect(await stateOf(job)).toBe('queued')
    row.run({ queue, processor }, 1)
    expect(await job.result()).toBe('sent')
  },
}

/** The check of each row, by its left cell. */
const CHECKS: Record<string, Check> = {
  ...QUEUES_AND_WORKERS,
  ...IN_A_HANDLER,
  ...OPTIONS_OF_A_JOB,
  ...SETTINGS_OF_A_QUEUE,
  ...ONE_JOB,
  ...MANY_JOBS,
  ...SCHEDULES,
  ...FLOWS,
  ...SMALLER_DIFFERENCES,
  ...NOT_BUILT,
}

test('each row of the guide has a check, and each check has one row', () => {
  expect(ROWS.map(({ name }) => name)).toEqual(Object.keys(CHECKS))
})

test.each(ROWS.map((row) => [row.name, row] as const))('the advice for "%s" works', async (name, row) => {
  const world = await queueWorld()
  await CHECKS[name]!(row, { ...world, queue: world.mq.queue('emails') })
  expect(row.unused, 'code of the row that its check has not used').toEqual([])
})
