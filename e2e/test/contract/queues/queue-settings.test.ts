import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test, vi } from 'vitest'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000

test('a change of keep leaves the other limits of a queue as they are', async () => {
  const { mq } = await queueWorld()
  const { groups } = admin(mq)
  const keep = async () => (await groups.get('$queues/q')).keep
  const done = { count: 500_000, ms: 720 * HOUR_MS }
  await mq.queue('q').set({ keep: { done, dead: { count: 100 } } })
  await groups.set('$queues/q', { keep: { dead: { count: 50 } } })
  expect(await keep()).toEqual({ done, dead: { count: 50 } })
  await mq.queue('q', { keep: { dead: { ms: HOUR_MS } } }).work(() => {}).ready
  expect(await keep()).toEqual({ done, dead: { count: 50, ms: HOUR_MS } })
  await mq.queue('q', { keep: { done: { count: 0 } } }).work(() => {}).ready
  expect(await keep()).toEqual({ done: { ...done, count: 0 }, dead: { count: 50, ms: HOUR_MS } })
  await mq.queue('q', { keep: false }).work(() => {}).ready
  expect(await keep()).toEqual({ done: { count: 100_000, ms: 24 * HOUR_MS } })
})

test('a producer applies each setting that nobody has stated, also over HTTP and in a transaction', async () => {
  const { mq } = await queueWorld()
  const { groups, jobs } = admin(mq)
  const worker = mq.queue('q', { ackTimeoutMs: 30_000 }).work(() => Promise.reject(new Error('no answer')))
  worker.on('dead', () => {})
  await worker.ready
  const texts = warnings()
  const job = await mq.queue('q', { maxAttempts: 1 }).add(1)
  await expect(job.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  expect(await job.status()).toMatchObject({ attempt: 1 })
  await jobs.addToQueue({ queue: 'q', body: 2, settings: { inWorkMax: 3, maxAttempts: 2, ackTimeoutMs: 5_000 } })
  expect(texts).toEqual([expect.stringContaining('keeps its ackTimeoutMs, because')])
  const splitter = mq.queue('splitter')
  splitter.work(async (own) => {
    const tx = mq.transaction()
    tx.add(mq.queue('q', { events: true }), 3)
    await tx.ack(own).commit()
  })
  await (await splitter.add(0)).result()
  expect(await groups.get('$queues/q')).toMatchObject({
    maxAttempts: 10,
    inWorkMax: 3,
    ackTimeoutMs: 30_000,
    events: true,
  })
})

test("a producer's attempts stay with its own jobs on every path, until an operator states the queue's", async () => {
  const { mq } = await queueWorld()
  const { jobs, schedules } = admin(mq)
  const [plain, once, twice] = [mq.queue('q'), mq.queue('q', { maxAttempts: 1 }), mq.queue('q', { maxAttempts: 2 })]
  // These calls share a transaction.
  await Promise.all([once.add('once'), plain.add('plain'), twice.add('twice'), twice.add('own', { maxAttempts: 3 })])
  await twice.addAll([{ value: 'bulk' }, { value: 'delayed bulk', priority: 2, delayMs: HOUR_MS }])
  await jobs.addAll({
    queue: 'q',
    jobs: [{ body: 'http' }, { body: 'http kind', kind: 'k' }],
    settings: { maxAttempts: 4 },
  })
  await once.schedule('client', { everyMs: HOUR_MS }, 'schedule')
  await schedules.set('http', { queue: 'q', everyMs: HOUR_MS, body: 'http schedule', settings: { maxAttempts: 5 } })
  await schedules.set('http', { queue: 'q', everyMs: 2 * HOUR_MS, body: 'http schedule', pin: true })
  for (const name of ['client', 'http']) await plain.schedules.run(name)
  const attempts = async () =>
    Object.fromEntries((await Array.fromAsync(plain.jobs())).map(({ value, maxAttempts }) => [value, maxAttempts]))
  const given = {
    once: 1,
    plain: 10,
    twice: 2,
    own: 3,
    bulk: 2,
    'delayed bulk': 2,
    http: 4,
    'http kind': 4,
    schedule: 1,
    'http schedule': 5,
  }
  expect(await attempts()).toEqual(given)
  for await (const { topic, offset } of jobs.list({ queue: 'q' }))
    expect(await admin(mq).messages.history(topic, offset)).toMatchObject({ offset })

  await plain.set({ maxAttempts: 20 })
  const overruled = Object.fromEntries(Object.keys(given).map((value) => [value, value === 'own' ? 3 : 20]))
  expect(await attempts()).toEqual(overruled)
  const told: Record<string, number> = {}
  plain.work((job) => void (told[String(job.value)] = job.maxAttempts))
  await expect.poll(() => ({ ...told, 'delayed bulk': 20 })).toEqual(overruled)
})

test('a deleted queue takes its schedules with it, and no others', async () => {
  const { broker, mq } = await queueWorld()
  const { groups } = admin(mq)
  const [queue, below] = [mq.queue('q'), mq.queue('q/eu')]
  const hourly = { everyMs: HOUR_MS }
  await queue.schedule('plain', hourly, 1)
  await queue.schedule('paused', hourly, 2, { kind: 'k', priority: 4 })
  await queue.schedules.pause('paused')
  await below.schedule('plain', hourly, 3)
  await mq.schedule('q#topic', hourly, 'q', 4)
  await groups.delete('$queues/q')
  expect((await mq.schedules.list()).map(({ name }) => name)).toEqual(['q#topic', 'q/eu#plain'])
  broker.moveClock(HOUR_MS)
  await expect.poll(() => valuesOf(below.jobs())).toEqual([3])
  await expect(groups.get('$queues/q')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  await queue.schedule('plain', hourly, 5)
  broker.moveClock(HOUR_MS)
  await expect.poll(() => valuesOf(queue.jobs())).toEqual([5])
})

test.each([{ dedupeId: 'x' }, { dedupeId: 'x', delayMs: HOUR_MS }, { unique: 'x' }])(
  'a queue that is made again has no duplicate of a job with %o',
  async (options) => {
    const { mq } = await queueWorld()
    const [queue, below] = [mq.queue('q'), mq.queue('q/eu')]
    await Promise.all([queue.add('old', options), below.add('old', options)])
    await admin(mq).groups.delete('$queues/q')
    expect((await queue.add('new', options)).isDuplicate).toBe(false)
    expect((await queue.add('again', options)).isDuplicate).toBe(true)
    expect((await below.add('again', options)).isDuplicate).toBe(true)
    await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, [options.delayMs ? 'delayed' : 'queued']: 1 })
    expect(await valuesOf(queue.jobs())).toEqual(['new'])
  },
)

test('the refusal of attempts over HTTP names maxAttempts', async () => {
  const { broker } = await queueWorld({ http: true })
  const response = await fetch(`${broker.httpUrl}/v1/jobs`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ queue: 'q', body: 1, attempts: 3 }),
  })
  expect(response.status).toBe(400)
  expect(await response.text()).toMatch('is unknown; did you mean maxAttempts?')
})

/** The warnings of the process from now on. Each comes once, so each test has a queue of its own. */
function warnings(): string[] {
  const texts: string[] = []
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void texts.push(String(text)))
  onTestFinished(() => spy.mockRestore())
  return texts
}

test('a program is warned once of each setting that is not in force', async () => {
  const [{ mq }, texts] = [await queueWorld(), warnings()]
  await mq.queue('a', { inWorkMax: 1 }).add(0)
  const queue = mq.queue('a', { maxAttempts: 3, tenants: true, keep: { dead: { count: 5 } }, rate: false })
  await Promise.all([queue.add(1), queue.work(() => {}).ready, queue.add(2)])
  await queue.add(3)
  expect(texts).toEqual([])
  for (const value of [1, 2]) await mq.queue('a', { maxAttempts: 1 }).add(value)
  await mq.queue('a').set({ inWorkMax: 1 })
  await mq.queue('a', { inWorkMax: 2 }).schedule('s', { everyMs: HOUR_MS }, 1)
  await admin(mq).groups.set('$queues/a', { tenants: false })
  await expect
    .poll(() => texts)
    .toEqual(
      ['has another maxAttempts', 'has another inWorkMax', 'has tenants: false'].map((text) =>
        expect.stringContaining(text),
      ),
    )
})

test('a worker is warned of what an earlier worker has left, and not of what an operator has set', async () => {
  const [{ mq }, texts] = [await queueWorld(), warnings()]
  const earlier = mq.queue('b', { maxAttempts: 10, inWorkMax: 2, rate: { count: 1, perMs: HOUR_MS } })
  await earlier.add(1)
  await earlier.work(() => {}).ready
  await admin(mq).groups.set('$queues/b', { inWorkMax: 2, ackTimeoutMs: 5_000 })
  await mq.queue('b').work(() => {}).ready
  expect(texts).toEqual([expect.stringContaining('keeps rate: {"count":1,"perMs":3600000} from an earlier worker')])
})
