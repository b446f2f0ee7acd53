import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import type { QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { deployFiveTimes } from '../../support/clients/deployments.js'
import { handlerOf } from '../../support/clients/handler-file.js'
import { gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

const retry = { delaysMs: [0] }
const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'stored',
    ({ code }) => code,
  )

test.for(['function', 'thread'])('a %s resumes from a checkpoint that no schema touches', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry, schema: z.number().transform((euros) => 100 * euros) })
  const body = `
    if (job.attempt > 1) return [job.value, job.checkpoint]
    await job.saveCheckpoint({ row: 1, at: new Date(5) })
    job.checkpoint.row++
    await job.saveCheckpoint(job.checkpoint)
    await job.saveCheckpoint({ ...job.checkpoint, row: job.checkpoint.row + 1 })
    void job.saveCheckpoint({ ...job.checkpoint, row: job.checkpoint.row + 1 })
    return job.nack()`
  queue.work(await handlerOf(how, body))
  const [job, checkpoint] = [await queue.add(7), { row: 4, at: new Date(5) }]
  expect(await job.result()).toEqual([700, checkpoint])
  expect(await job.get()).toMatchObject({ value: 7, checkpoint })
})

test('five deployments of ten long jobs repeat no step, and each close takes one step', async () => {
  await deployFiveTimes((await queueWorld()).mq)
})

test('a closing worker takes a job from its thread at a checkpoint', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  const worker = queue.work(await handlerOf('thread', 'for (;;) await job.saveCheckpoint(1)'))
  const job = await queue.add(1)
  await expect.poll(() => job.get()).toMatchObject({ checkpoint: 1 })
  await worker.close()
  queue.work(({ attempt, checkpoint }) => [attempt, checkpoint])
  expect(await job.result()).toEqual([1, 1])
})

test.for([
  [
    2,
    [
      [1, 'saved'],
      [1, 'none'],
    ],
  ],
  [1, [undefined, undefined]],
] as const)('a batch goes back whole, unless a job runs once: maxAttempts %i', async ([maxAttempts, results]) => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  const jobs = await queue.addAll([{ value: 1 }, { value: 2, maxAttempts }])
  const worker = queue.work(
    async (batch) => {
      void worker.close()
      for (const job of batch) await job.saveCheckpoint('saved')
    },
    { batch: { size: 2, waitMs: 10_000 } },
  )
  await worker.done
  queue.work(({ attempt, checkpoint = 'none' }) => [attempt, checkpoint])
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(results)
})

test.for(['catches', 'does not await'])('a closing worker repeats no step of a handler that %s saves', async (does) => {
  const queue = (await queueWorld()).mq.queue('q')
  const seen: unknown[] = []
  const worker = queue.work(async (job) => {
    void worker.close()
    for (let row = 1; row <= 4; row++) {
      const saving = job.saveCheckpoint(row)
      if (does === 'catches') seen.push(`${await codeOf(saving)} ${job.checkpoint}`)
      else if (row === 1) await once(job.signal, 'abort')
    }
    void job.fail()
  })
  const job = await queue.add(1)
  await worker.done
  queue.work(({ attempt, checkpoint }) => [attempt, checkpoint])
  expect(await job.result()).toEqual([1, 4])
  if (does === 'catches') expect(seen).toEqual(['ABORTED 1', 'ABORTED 2', 'ABORTED 3', 'ABORTED 4'])
})

test.for([
  ['throws', 20],
  ['catches', 20],
  ['throws', 1_100],
] as const)('a closing batch that %s the error of Promise.all loses no step of %i ms', async ([does, stepMs]) => {
  const queue = (await queueWorld()).mq.queue('q')
  const jobs = await queue.addAll([{ value: 1 }, { value: 2 }])
  const worker = queue.work(
    async ([quick, slow]) => {
      await delay(stepMs)
      void worker.close()
      // Timers fire in order, so this step ends before the worker's bound on any machine.
      const step = once(quick!.signal, 'abort').then(() => delay(stepMs))
      const all = Promise.all([quick!.saveCheckpoint('a'), step.then(() => slow!.saveCheckpoint('b'))])
      await (does === 'throws' ? all : codeOf(all))
    },
    { batch: { size: 2, waitMs: 10_000 } },
  )
  await worker.done
  queue.work(({ attempt, checkpoint }) => `${attempt} ${checkpoint}`)
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(['1 a', '1 b'])
})

test('a job that runs at most once runs on in a closing worker', async () => {
  const queue = (await queueWorld()).mq.queue('q', { maxAttempts: 1 })
  const worker = queue.work((job) => {
    void worker.close()
    return codeOf(job.saveCheckpoint(1))
  })
  expect(await (await queue.add(1)).result()).toBe('stored')
})

test.for(['saves', 'returns'])('a handler that %s at the timeout of close keeps its attempt', async (does) => {
  const queue = (await queueWorld()).mq.queue('q')
  const started = gate()
  const worker = queue.work(async (job) => {
    started.open()
    await once(job.signal, 'abort')
    // Timers fire in order, so this one comes before the worker's bound on any machine.
    await delay(20)
    if (does === 'saves') await job.saveCheckpoint(230)
  })
  const job = await queue.add(1)
  await started.opened
  await queue.work(({ attempt, checkpoint = 0 }) => [attempt, checkpoint]).ready
  await worker.close({ timeoutMs: 0 })
  expect(await job.result()).toEqual([1, does === 'saves' ? 230 : 0])
})

test('a save after ack throws at once', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await queue.add(1)
  const saving = new Promise((resolve) =>
    queue.work((job) => {
      void job.ack()
      resolve(job.saveCheckpoint(1))
    }),
  )
  await expect(saving).rejects.toMatchObject({
    code: 'MESSAGE_REASSIGNED',
    message: expect.stringContaining('await saveCheckpoint before the handler ends, and before ack'),
  })
})

test.for([
  ['MESSAGE_TOO_LARGE', 'x'.repeat(65_536)],
  ['INVALID_ARGUMENT', undefined],
])('a job is dead at once after %s', async ([code, checkpoint]) => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  queue.work((job) => job.saveCheckpoint(checkpoint))
  await reaches(await queue.add(1), { state: 'dead', attempt: 1, code })
})

test.for([{}, { tenants: true }])(
  'a checkpoint survives edits and retries, until one clears it: %o',
  async (settings) => {
    const { mq } = await queueWorld()
    const queue = mq.queue('q', settings)
    const seen: string[] = []
    queue.work(async (job) => {
      seen.push(`${job.value} ${job.checkpoint}`)
      await job.saveCheckpoint(seen.length)
      await job.fail()
    })
    const job = await queue.add('a', { key: 'k' })
    const changes = [
      () => job.retry(),
      () => job.update({ value: 'b', delayMs: 0 }),
      () => job.update({ value: 'c' }).then(() => job.retry()),
      () => job.retry({ clearCheckpoint: true }),
      () => job.update({ priority: 3, delayMs: 5 }),
      () => admin(mq).jobs.retry(job.id, { clearCheckpoint: true }),
    ]
    for (const change of changes) await reaches(job, { state: 'dead' }).then<unknown>(change)
    await reaches(job, { state: 'dead' })
    expect(seen).toEqual(['a undefined', 'a 1', 'b 2', 'c 3', 'c undefined', 'c 5', 'c undefined'])
  },
)

test('a save waits through an outage, and a handler may assign its own checkpoint', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue<number>('q')
  queue.work(async (job: QueueJob<number, string>) => {
    job.checkpoint = 'own'
    const own = job.checkpoint
    await broker.crash()
    await Promise.all([job.saveCheckpoint('stored'), broker.start()])
    return [own, job.checkpoint]
  })
  expect(await (await queue.add(1)).result()).toEqual(['own', 'stored'])
})

test('a worker over HTTP saves while it has the job, and the checkpoint survives restarts', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const { jobs } = admin(mq)
  const post = async (verb: string, input: object) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(input) }
    return JSON.parse(await (await fetch(`${broker.httpUrl}/v1/groups/${verb}`, request)).text()).items[0]
  }
  await jobs.addToQueue({ queue: 'q', body: 'payload' })
  const { id, receipt } = await post('take', { queue: 'q', waitMs: 10_000, leaseMs: 600_000 })
  await jobs.update(id, { receipt, checkpoint: { row: 1 } })
  expect(await codeOf(jobs.update(id, { receipt, checkpoint: 'x'.repeat(65_536) }))).toBe('MESSAGE_TOO_LARGE')
  expect(await codeOf(jobs.update(id, { receipt, checkpoint: 2, body: 2 }))).toBe('INVALID_ARGUMENT')
  await post('settle', { items: [{ receipt, outcome: 'retry', delayMs: 0 }] })
  expect(await codeOf(jobs.update(id, { receipt, checkpoint: 2 }))).toBe('MESSAGE_REASSIGNED')
  expect(await codeOf(jobs.update(id, { checkpoint: 2 }))).toBe('INVALID_ARGUMENT')
  for (const end of ['crash', 'stop'] as const) await broker[end]().then(() => broker.start())
  const expected = { value: 'payload', checkpoint: { row: 1 } }
  expect([await jobs.get(id), await post('take', { queue: 'q', waitMs: 10_000 })]).toMatchObject([expected, expected])
})

test('a closing worker repeats no concurrent step that its handler awaits with allSettled', async () => {
  const queue = (await queueWorld()).mq.queue<number[]>('q')
  const [started, closing, calls] = [gate(), gate(), [] as number[]]
  const scan = async (job: QueueJob<number[], number[]>) => {
    const done = [...(job.checkpoint ?? [])]
    const step = async (page: number, turn: Promise<unknown>) => {
      calls.push(page)
      await turn
      done.push(page)
      await job.saveCheckpoint([...done])
    }
    // Each step ends only when the save of the previous one has been answered.
    const steps: Promise<unknown>[] = []
    for (const page of job.value.filter((page) => !done.includes(page)))
      steps.push(step(page, Promise.allSettled([closing.opened, ...steps])))
    started.open()
    for (const end of await Promise.allSettled(steps)) if (end.status === 'rejected') throw end.reason
  }
  const worker = queue.work(scan)
  const job = await queue.add([1, 2, 3])
  await started.opened
  const closed = worker.close()
  closing.open()
  await closed
  expect(await job.get()).toMatchObject({ state: 'queued', checkpoint: [1, 2, 3] })
  queue.work(scan)
  await job.result()
  expect(calls).toEqual([1, 2, 3])
})
