import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type QueueJob } from '@gomq/client'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const HOUR_MS = 3_600_000
const never = () => new Promise(() => {})

test('a batch saves after its decisions, and only its other jobs fail with it', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry: { delaysMs: [0] } })
  const jobs = await queue.addAll(['postpone', 'release', 'none'].map((value) => ({ value })))
  const handler = async (batch: QueueJob[]) => {
    if (batch.some(({ checkpoint }) => checkpoint)) return batch.map(({ attempt }) => attempt)
    await Promise.all([batch[0]!.postpone(0), batch[1]!.release()])
    await delay(50)
    await Promise.all(batch.map((job) => job.saveCheckpoint(1)))
    throw new Error('the source is away')
  }
  queue.work(handler, { batch: { size: 3 }, concurrency: 2 }).on('failed', () => {})
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([1, 1, 2])
})

test.for(['an outage', 'a slow schema'])('a decision waits for a save that is not awaited, in %s', async (cause) => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { schema: z.number().refine(() => delay(50, true)) })
  queue.work(async (job) => {
    if (job.postponements > 0) return [job.value, job.checkpoint]
    if (cause === 'an outage') await broker.stop().then(() => void delay(300).then(() => broker.start()))
    await job.postpone(0)
    return void (cause === 'an outage' ? job.saveCheckpoint(2) : job.update({ value: 2 }))
  })
  expect(await (await queue.add(1)).result()).toEqual(cause === 'an outage' ? [1, 2] : [2, null])
})

test('a job is kept beyond ackTimeoutMs until its decision is sent, and its delay runs from the call', async () => {
  const queue = (await queueWorld()).mq.queue('q', { ackTimeoutMs: 1_000 })
  const calls: number[] = []
  const handler = async (job: QueueJob) => {
    calls.push(Date.now())
    await job.postpone(HOUR_MS)
    await delay(2_000)
  }
  queue.work(handler, { concurrency: 2 })
  const job = await queue.add(1)
  await reaches(job, { state: 'delayed' })
  const lateMs = Number((await job.get()).dueAt) - HOUR_MS - calls[0]!
  expect([calls.length, lateMs > -50 && lateMs < 1_500]).toEqual([1, true])
})

test.for(['time limit', 'close'])('the decision of a handler that never ends is sent after the %s', async (end) => {
  const queue = (await queueWorld()).mq.queue('q')
  const decided = gate()
  const handler = (job: QueueJob) => job.postpone(HOUR_MS).then(decided.open).then(never)
  const worker = queue.work(handler, end === 'close' ? {} : { timeoutMs: 20 })
  worker.on('failed', () => {})
  const job = await queue.add(1)
  await decided.opened
  if (end === 'close') await worker.close({ timeoutMs: 0 })
  await reaches(job, { state: 'delayed', attempt: 0 })
})

test.for(['wholeGroup', 'wholeTenant'])(
  '%s pauses all workers while its handler runs, and only once',
  async (whole) => {
    const { mq, other } = await queueWorld()
    const queue = mq.queue('q', { tenants: {} })
    const [paused, end, runs] = [gate(), gate(), [] as unknown[]]
    const handler = async (job: QueueJob) => {
      if (runs.push(job.value) > 1) return
      await job.postpone(HOUR_MS, { [whole]: true })
      paused.open()
      await end.opened
    }
    for (const client of [mq, other]) await client.queue('q').work(handler, { concurrency: 2 }).ready
    const first = await queue.add('first', { tenant: 'a' })
    await paused.opened
    const [second, ofOther] = [await queue.add('second', { tenant: 'a' }), await queue.add('other', { tenant: 'b' })]
    await (whole === 'wholeTenant' ? ofOther.result() : delay(200))
    expect(runs).toEqual(whole === 'wholeTenant' ? ['first', 'other'] : ['first'])
    await (whole === 'wholeTenant' ? queue.setTenant('a', { isPaused: false }) : queue.resume())
    await second.result()
    end.open()
    await reaches(first, { state: 'delayed' })
    await (await queue.add('third', { tenant: 'a' })).result()
  },
)

test('a short pause stops the jobs that its worker has fetched at once', async () => {
  const queue = (await queueWorld()).mq.queue<number>('q')
  await queue.addAll(Array.from({ length: 2_000 }, (_, value) => ({ value })))
  const [ended, late] = [gate(), [] as number[]]
  let isPaused = false
  const handler = async (job: QueueJob<number>) => {
    if (isPaused) late.push(job.value)
    if (job.value !== 1_000 || job.postponements > 0) return
    void job.postpone(1_900, { wholeGroup: true })
    isPaused = true
    await delay(200)
    isPaused = false
    ended.open()
  }
  queue.work(handler, { concurrency: 4 })
  await ended.opened
  expect(late).toEqual([])
})

test.for([undefined, { size: 2, waitMs: 60_000 }])(
  'a closing client sends the decisions of handlers that still run; batch: %j',
  async (batch) => {
    const { mq, broker } = await queueWorld()
    const [other, decided] = [await connect(broker.url), gate()]
    const jobs = await mq.queue('q').addAll([{ value: 'fail' }, { value: 'postpone' }])
    let count = 0
    const handler = async (work: QueueJob | QueueJob[]) => {
      for (const job of [work].flat()) {
        await (job.value === 'fail' ? job.fail('stolen') : job.postpone(HOUR_MS))
        if (++count === jobs.length) decided.open()
      }
      await never()
    }
    other.queue('q').work(handler, { concurrency: 2, ...(batch && { batch }) })
    await decided.opened
    await other.close()
    expect(await Promise.all(jobs.map((job) => job.status()))).toMatchObject([{ state: 'dead' }, { state: 'delayed' }])
  },
)

test('a handler that has failed its job can enqueue another with its unique name', async () => {
  const queue = (await queueWorld()).mq.queue<string>('q')
  const second = Promise.withResolvers<unknown>()
  queue.work(async (job) => {
    if (job.value === 'second') return second.resolve(job.value)
    await job.fail('try another way')
    await queue.add('second', { unique: 'sync' })
  })
  const first = await queue.add('first', { unique: 'sync' })
  expect([await second.promise, (await first.status()).state]).toEqual(['second', 'dead'])
})

const REFUSED_SAVES = `export default async (work) => {
  const [job] = [work].flat()
  if (job.postponements > 0) return
  if (job.value === 'before') void job.saveCheckpoint(new Set([1]))
  await job.postpone(0)
  if (job.value === 'awaited') await job.saveCheckpoint(new Set([1]))
  if (job.value === 'ignored') void job.saveCheckpoint(new Set([1]))
  if (job.value === 'caught') await job.saveCheckpoint(new Set([1])).catch(() => {})
  if (job.value === 'failed') await job.saveCheckpoint(new Set([1])).catch((error) => job.fail(error))
  if (job.value === 'replaced') await job.saveCheckpoint(new Set([1])).catch(() => Promise.reject(new Error('no')))
  if (job.value === 'update') void job.update({ value: new Response('x') })
  if (job.value === 'chunk') await job.write(() => {}).catch(() => {})
}`

test.for(['function', 'thread', 'batch'])('a refused save overrules the decision of a %s', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { maxAttempts: 2, retry: { delaysMs: [0] } })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, REFUSED_SAVES)
  const options: object = how === 'batch' ? { batch: { size: 2, waitMs: 1 } } : {}
  queue.work(how === 'thread' ? path : (await import(path)).default, options).on('failed', () => {})
  const ends: string[] = []
  for (const value of ['before', 'awaited', 'ignored', 'caught', 'failed', 'replaced', 'update', 'chunk']) {
    const job = await queue.add(value)
    await job.result().catch(() => {})
    const { state, attempt } = await job.status()
    ends.push(`${state} ${attempt}`)
  }
  expect(ends).toEqual(['dead 1', 'dead 1', 'dead 1', 'done 1', 'dead 1', 'dead 2', 'dead 1', 'dead 2'])
})
