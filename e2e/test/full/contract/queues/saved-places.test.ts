import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { gate, reaches } from '../../../support/clients/job-world.js'
import { queueWorld } from '../../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const retry = { delaysMs: [0] }
const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'stored',
    ({ code }) => code,
  )

const HANDLER = `export default async (job) => {
  if (job.attempt > 1) return job.value
  await job.update({ value: { page: 1 } })
  const refusal = await job.update({ value: { page: 'two' } }).catch(({ code }) => code)
  await job.update({ value: { page: job.value.page + 1, note: job.value.note + ' ' + refusal } })
  throw new Error('the source is away')
}`

test.for(['function', 'thread'])('a %s saves what its schema accepts, for the next attempt', async (how) => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { retry, schema: z.object({ page: z.number(), note: z.string().default('default') }) })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, HANDLER)
  queue.work(how === 'thread' ? path : (await import(path)).default)
  const job = await queue.add({ page: 0, note: 'first' })
  expect(await job.result()).toEqual({ page: 2, note: 'default INVALID_ARGUMENT' })
})

test.for(['function', 'thread'])('a %s saves its step, and the rest stays as the producer sent it', async (how) => {
  class Account {
    id = 7
    toJSON() {
      return 'account 7'
    }
  }
  const [amount, to] = [z.number().transform((euros) => euros * 100), z.number().transform(() => new Account())]
  const queue = (await queueWorld()).mq.queue('q', {
    retry,
    schema: z.object({ amount, to, step: z.number().default(0) }),
  })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    path,
    `export default async (job) => {
    job.value.step++
    await job.update({ value: job.value })
    await job.update({ value: { ...job.value, step: job.value.step + 1 } })
    return job.attempt === 1 ? job.nack() : job.value.amount
  }`,
  )
  queue.work(how === 'thread' ? path : (await import(path)).default)
  const sent = { amount: 12.5, to: 7, trace: 'stripped' }
  const job = await queue.add(sent)
  expect([await job.result(), (await job.get()).value]).toEqual([1250, { ...sent, step: 4 }])
})

test('the parts of a failed batch begin at their saved places', async () => {
  const queue = (await queueWorld()).mq.queue<number>('q', { retry })
  await queue.addAll([{ value: 10 }, { value: 20 }])
  const seen: number[] = []
  const handler = async (jobs: QueueJob<number>[]) => {
    if (seen.push(...jobs.map(({ value }) => value)) > 2) return
    await Promise.all(jobs.map((job) => job.update({ value: job.value + 1 })))
    throw new Error('the source is away')
  }
  queue.work(handler, { batch: { size: 2, waitMs: 600_000 } })
  await queue.whenEmpty()
  expect(seen.sort()).toEqual([10, 11, 20, 21])
})

test.for([false, true])('a retry gets the last save that was not awaited; tenants: %s', async (tenants) => {
  const queue = (await queueWorld()).mq.queue<number>('q', { retry, tenants })
  queue.work((job) => {
    if (job.attempt > 1) return job.value
    for (let value = 1; value <= 5; value++) void job.update({ value })
    throw new Error('the source is away')
  })
  expect(await (await queue.add(0)).result()).toBe(5)
})

test('saves keep their order under an async schema', async () => {
  const second = gate()
  const schema = z.number().refine(async (value) => {
    if (value === 1) await second.opened.then(() => queue.counts())
    if (value === 2) second.open()
    return true
  })
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  mq.queue('q', { schema }).work((job) =>
    Promise.all([1, 2].map((value) => job.update({ value }))).then(() => job.value),
  )
  const job = await queue.add(0)
  expect([await job.result(), (await job.get()).value]).toEqual([2, 2])
})

test('a handler saves over a lost connection, a crash of the broker and the closing of its worker', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue<number>('q')
  const [codes, saved] = [[] as unknown[], gate()]
  await queue.add(0)
  const worker = queue.work(async (job) => {
    for (const fault of [() => broker.dropConnections(), () => broker.crash().then(() => broker.start())]) {
      const saving = codeOf(job.update({ value: job.value + 1 }))
      await fault()
      codes.push(await saving, (await queue.job(job.id).get()).value)
    }
    void worker.close()
    codes.push(await codeOf(job.update({ value: 3 })))
    saved.open()
  })
  await saved.opened
  expect(codes).toEqual(['stored', 1, 'stored', 2, 'stored'])
})

test('only the running attempt saves, and only a value', async () => {
  const queue = (await queueWorld()).mq.queue('q', { retry })
  const [attempts, end] = [[] as QueueJob[], gate()]
  queue.work((own) => (attempts.push(own) === 1 ? own.nack() : end.opened))
  const job = await queue.add('first')
  await expect.poll(() => attempts.length).toBe(2)
  await reaches(job, { state: 'inWork' })
  expect(await codeOf(attempts[0]!.update({ value: 1 }))).toBe('MESSAGE_REASSIGNED')
  await expect(job.update({ value: 1 })).rejects.toThrow('Its own handler can call update')
  for (const change of [{}, null, 1, { page: 1 }, { value: 1, delayMs: 5 }])
    expect(await codeOf(attempts[1]!.update(change as never))).toBe('INVALID_ARGUMENT')
  await job.cancel()
  void attempts[1]!.update({ value: 'not awaited' })
  expect([await codeOf(attempts[1]!.update({ value: 1 })), (await job.get()).value]).toEqual(['JOB_CANCELLED', 'first'])
  end.open()
})

test('a worker over HTTP saves with the receipt of its attempt', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const { jobs } = admin(mq)
  const post = async (verb: string, input: object) => {
    const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(input) }
    return JSON.parse(await (await fetch(`${broker.httpUrl}/v1/groups/${verb}`, request)).text()).items[0]
  }
  await jobs.addToQueue({ queue: 'q', body: { page: 0 } })
  const { id, receipt } = await post('take', { queue: 'q', waitMs: 10_000, leaseMs: 600_000 })
  await broker.crash()
  await broker.start()
  await jobs.update(id, { receipt, body: { page: 1 } })
  expect(await codeOf(jobs.update(id, { receipt, body: 1, priority: 1 }))).toBe('INVALID_ARGUMENT')
  await post('settle', { items: [{ receipt, outcome: 'retry', delayMs: 0 }] })
  await jobs.update(id, { receipt, body: { page: 2 } })
  const second = await post('take', { queue: 'q', waitMs: 10_000 })
  expect(second).toMatchObject({ attempt: 2, value: { page: 2 } })
  expect(await codeOf(jobs.update(id, { receipt, body: 2 }))).toBe('MESSAGE_REASSIGNED')
  await post('settle', { items: [{ receipt: second.receipt, outcome: 'retry', delayMs: 0 }] })
  for (const stale of [receipt, 'none'])
    expect(await codeOf(jobs.update(id, { receipt: stale, body: 2 }))).toBe('MESSAGE_REASSIGNED')
})

const LATE_HANDLER = `export default async (work) => {
  const [job] = [work].flat()
  if (job.value === 'postpone') await job.postpone(3_600_000)
  else if (job.value === 'nack') await job.nack()
  else if (!job.signal.aborted) await new Promise((resolve) => job.signal.addEventListener('abort', resolve))
  await job.update({ value: 'saved' })
}`

test.for(['function', 'thread', 'batch'])('a %s saves after postpone, nack and its time limit', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry: { delaysMs: [3_600_000] } })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, LATE_HANDLER)
  const options: object = how === 'batch' ? { batch: { size: 2, waitMs: 1 } } : {}
  queue.work(how === 'thread' ? path : (await import(path)).default, options).on('failed', () => {})
  for (const value of ['postpone', 'nack', 'limit']) {
    const job = await queue.add(value, value === 'limit' ? { attemptTimeoutMs: 200 } : {})
    await expect.poll(async () => (await job.get()).value).toBe('saved')
  }
})

test.for(['postpone', 'nack'])('a step that is saved after %s runs once, beside an idle worker', async (how) => {
  const { mq, broker } = await queueWorld()
  await using other = await connect(broker.url)
  const steps: unknown[] = []
  const handler = async (job: QueueJob) => {
    steps.push(job.value)
    if (job.value === 'ship') return
    await (how === 'nack' ? job.nack({ delayMs: 0 }) : job.postpone(0))
    await job.update({ value: 'ship' })
  }
  for (const client of [mq, other]) await client.queue('q').work(handler, { concurrency: 4 }).ready
  await (await mq.queue('q').add('charge')).result()
  expect(steps).toEqual(['charge', 'ship'])
})

const SLOW_HANDLER = `export default async (work) => {
  const [job] = [work].flat()
  if (job.value === 'ship') return
  if (job.value === 'nack' || job.value === 'release') await job[job.value]()
  else await job.postpone(1, { wholeGroup: job.value === 'pause' })
  await job.ack()
  await new Promise((resolve) => setTimeout(resolve, 100))
  await job.update({ value: 'ship' })
}`

test.for(['function', 'thread', 'batch'])('no attempt passes a slow %s', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry, strictCheckpoints: true })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, SLOW_HANDLER)
  const options: object = how === 'batch' ? { batch: { size: 2, waitMs: 1 } } : {}
  const worker = queue.work(how === 'thread' ? path : (await import(path)).default, { ...options, concurrency: 2 })
  const steps: unknown[] = []
  worker.on('active', ({ message }) => steps.push(message.value))
  for (const value of ['postpone', 'pause', 'nack', 'release']) {
    await (await queue.add(value)).result()
    expect(steps.splice(0)).toEqual([value, 'ship'])
  }
})

test.for(['reconnect', 'crash', 'stop'] as const)('a decision waits for its handler through a %s', async (fault) => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q')
  const steps: unknown[] = []
  const handler = async (job: QueueJob) => {
    if (steps.push(job.value) > 1) return
    await job.postpone(0)
    await (fault === 'reconnect' ? broker.dropConnections() : broker[fault]().then(() => broker.start()))
    await (await queue.add('later')).result()
    await delay(100)
    await job.update({ value: 'ship' })
  }
  queue.work(handler, { concurrency: 2 })
  await (await queue.add('charge')).result()
  expect(steps).toEqual(['charge', 'later', 'ship'])
})

test('a new amount that equals the stored input is refused', async () => {
  const schema = z.object({ open: z.number().transform((euros) => 100 * euros) })
  const queue = (await queueWorld()).mq.queue('q', { schema })
  queue.work(async (job) => [await codeOf(job.update({ value: { open: 100 } })), job.value.open])
  expect(await (await queue.add({ open: 100 })).result()).toEqual(['INVALID_ARGUMENT', 10_000])
})

test('a save outlasts an outage that is longer than the timeout of requests', async () => {
  const { mq, broker } = await queueWorld()
  await using hasty = await connect(broker.url, { requestTimeoutMs: 1_000 })
  const job = await mq.queue('q', { maxAttempts: 1, maxInterruptions: 1 }).add(0)
  hasty.queue('q').work(async (own) => {
    await broker.stop()
    await Promise.all([own.update({ value: 1 }), delay(1_300).then(() => broker.start())])
    return own.value
  })
  expect(await job.result()).toBe(1)
})

test.for(['first', 'latest', 'older'])('computed fields refuse no save that starts from the %s value', async (from) => {
  let clock = 0
  const schema = z
    .object({ step: z.number(), end: z.number().transform((ms) => ms + clock++) })
    .transform((value) => ({ ...value, now: clock++, twice: 2 * value.step }))
  const queue = (await queueWorld()).mq.queue('q', { schema })
  queue.work(async (job) => {
    const values = [job.value]
    for (const [step, index] of { first: [0, 1, 2, 0], latest: [0, 1, 2, 3], older: [0, 1, 1, 1] }[from]!.entries()) {
      await job.update({ value: { ...values[index]!, step } })
      values.push(job.value)
    }
    return job.value.twice
  })
  const job = await queue.add({ step: 0, end: 500 })
  expect([await job.result(), (await job.get()).value]).toMatchObject([6, { step: 3, end: 500 }])
})

test('a handler saves bytes under a schema', async () => {
  const queue = (await queueWorld()).mq.queue('q', { schema: z.instanceof(Uint8Array) })
  queue.work((job) => job.update({ value: Buffer.of(2) }).then(() => [...job.value]))
  expect(await (await queue.add(Buffer.of(1))).result()).toEqual([2])
})

const REFUSED_HANDLER = `export default (work) => Promise.all([work].flat().map(async (job) => {
  if (job.attempt > 1 || job.value === 'innocent') return
  const value = { unencodable: Symbol(), large: 'x'.repeat(20_000_000) }[job.value] ?? 7
  await job.update({ value }).catch((cause) => {
    if (job.value === 'caught') throw new Error('another error')
    throw job.value === 'wrapped' ? new Error('no checkpoint', { cause }) : cause
  })
}))`

test.for(['function', 'thread', 'batch'])('a job is dead at once if its %s lets a refused save pass', async (how) => {
  const queue = (await queueWorld()).mq.queue('q', { retry, schema: z.string() })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(path, REFUSED_HANDLER)
  const options: object = how === 'batch' ? { batch: { size: 2, waitMs: 20 } } : {}
  const dead: unknown[] = []
  const worker = queue.work(how === 'thread' ? path : (await import(path)).default, options)
  worker.on('dead', ({ message }) => dead.push(message.value))
  for (const value of ['invalid', 'unencodable', 'large', 'wrapped', 'caught']) {
    const [job, other] = await queue.addAll([{ value }, { value: 'innocent' }])
    await reaches(job!, { state: value === 'caught' ? 'done' : 'dead' })
    await reaches(other!, { state: 'done' })
  }
  expect(dead).toEqual(['invalid', 'unencodable', 'large', 'wrapped'])
})

test('a loop of saves ends after its time limit, and keeps its last step', async () => {
  const queue = (await queueWorld()).mq.queue<number>('q', { retry })
  queue
    .work(
      async (job) => {
        if (job.attempt > 1) return job.value
        await once(job.signal, 'abort')
        for (;;) await job.update({ value: job.value + 1 })
      },
      { timeoutMs: 300 },
    )
    .on('failed', () => {})
  expect(await (await queue.add(0)).result()).toBe(2)
})

const PAYING_HANDLER = `export default async (job) => {
  await job.update({ value: { open: job.value.open.slice(1) } })
  const { open } = job.value
  while (open.length > 1) {
    open.shift()
    await job.update({ value: { open } })
  }
}`

test.for(['function', 'thread'])(
  'the records of a %s keep their stripped fields, though they look alike',
  async (how) => {
    const schema = z.object({ open: z.array(z.object({ cents: z.number() })) })
    const queue = (await queueWorld()).mq.queue('q', { schema })
    const path = join(temporaryDirectory(), 'handler.mjs')
    writeFileSync(path, PAYING_HANDLER)
    queue.work(how === 'thread' ? path : (await import(path)).default)
    const job = await queue.add({ open: [1, 2, 3, 4, 5].map((iban) => ({ cents: 5, iban })) })
    await job.result()
    expect((await job.get()).value).toEqual({ open: [{ cents: 5, iban: 5 }] })
  },
)

test.for(['function', 'thread'])('a %s edits one item after the other in place, and saves each', async (how) => {
  const schema = z.array(z.object({ isPaid: z.boolean() }))
  const queue = (await queueWorld()).mq.queue('q', { schema })
  const path = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(
    path,
    `export default async (job) => {
    job.value.reverse()
    for (const item of job.value) {
      item.isPaid = true
      await job.update({ value: job.value })
    }
  }`,
  )
  queue.work(how === 'thread' ? path : (await import(path)).default)
  const job = await queue.add([1, 2, 3].map((iban) => ({ iban, isPaid: false })))
  await job.result()
  expect((await job.get()).value).toEqual([3, 2, 1].map((iban) => ({ iban, isPaid: true })))
})
