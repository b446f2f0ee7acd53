import { hostname } from 'node:os'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000
const fail = () => Promise.reject(Object.assign(new Error('no answer'), { code: 'E_DOWN' }))

test('a queue needs no declaration, is counted without a worker, and its first worker gets every job', async () => {
  const { mq } = await queueWorld()
  const emails = mq.queue<string, number>('emails', { inWorkMax: 5 })
  expect(await emails.counts()).toEqual(NO_JOBS)
  const jobs = await Promise.all(['a', 'bb'].map((value) => emails.add(value)))
  expect(await emails.counts()).toEqual({ ...NO_JOBS, queued: 2 })
  expect(await admin(mq).groups.get('$queues/emails')).toMatchObject({ inWorkMax: 5, lag: 2 })
  const ids: string[] = []
  emails.work(({ id, value }) => ids.push(id) && value.length)
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([1, 2])
  expect(ids).toEqual(jobs.map(({ id }) => id))
  expect(await emails.counts()).toEqual({ ...NO_JOBS, done: 2 })
})

test('a queue shares nothing with topics or with a queue below its name', async () => {
  const { mq } = await queueWorld()
  const everything = await mq.subscribe('#')
  await mq.queue('orders').add('job')
  await mq.queue('orders/eu').add('other job')
  await mq.publish('orders', 'event')
  expect((await everything.next()).value!.value).toBe('event')
  expect(await valuesOf(mq.queue('orders').jobs())).toEqual(['job'])
  await expect(mq.subscribe('$queues/#')).rejects.toThrow(/belongs to a queue/)
  await expect(mq.group('g').add('$queues/orders/$0', 1)).rejects.toThrow(/belong to the broker/)
  await expect(mq.group('$queues/orders').add('$queues/orders/eu/$0', 1)).rejects.toThrow(/no topic for a job/)
})

test('jobs in every state are counted, listed and read', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<string>('q', { retry: { delaysMs: [HOUR_MS] } })
  const [running, release] = [gate(), gate()]
  const worker = queue.work(async (job) => {
    job.progress(`at ${job.value}`)
    if (job.value === 'inWork') await Promise.all([running.open(), release.opened])
    if (job.value === 'dead' || job.value === 'retrying') await fail()
    return job.value === 'postponed' ? job.postpone(HOUR_MS) : 'result'
  })
  const done = await queue.add('done', { kind: 'a/b', unique: 'one', tenant: 'acme', priority: 3, key: 'k' })
  const dead = await queue.add('dead', { maxAttempts: 1 })
  const retrying = await queue.add('retrying')
  await queue.add('postponed')
  const inWork = await queue.add('inWork')
  await running.opened
  await queue.add('queued')
  const delayed = await queue.add('delayed', { delayMs: HOUR_MS })
  await queue.add('blocked', { after: [delayed] })
  await (await queue.add('cancelled', { delayMs: HOUR_MS })).cancel()
  await expect
    .poll(() => queue.counts())
    .toEqual({ delayed: 2, blocked: 1, queued: 1, inWork: 1, retrying: 1, done: 1, dead: 1, cancelled: 1 })
  for (const state of ['blocked', 'queued', 'inWork', 'retrying', 'done', 'dead', 'cancelled'] as const)
    expect(await valuesOf(queue.jobs({ states: [state] }))).toEqual([state])
  expect(await valuesOf(queue.jobs({ states: ['delayed', 'done'], order: 'newest' }))).toEqual([
    'delayed',
    'postponed',
    'done',
  ])
  const at = expect.any(Date)
  expect(await done.get()).toEqual({
    ...{ id: done.id, state: 'done', value: 'done', kind: 'a/b', unique: 'one', key: 'k', headers: {}, tenant: 'acme' },
    ...{
      priority: 3,
      attempt: 1,
      addedAt: at,
      dueAt: null,
      begunAt: at,
      endedAt: at,
      worker: 'shop',
      host: hostname(),
      pid: process.pid,
    },
    ...{ progress: 'at done', error: null, code: null, result: 'result', queue: 'q', maxAttempts: 10 },
  })
  expect(await dead.get()).toMatchObject({
    error: 'Error: no answer',
    code: 'E_DOWN',
    progress: 'at dead',
    worker: 'shop',
  })
  expect(await retrying.get()).toMatchObject({ error: 'Error: no answer', dueAt: at, endedAt: null, attempt: 1 })
  expect(await inWork.get()).toMatchObject({ begunAt: at, progress: 'at inWork', worker: 'shop' })
  expect(await delayed.get()).toMatchObject({ value: 'delayed', dueAt: at, begunAt: null, worker: null })
  release.open()
  await worker.close()
})

test('a long list comes page by page in both orders, filtered by kind and tenant', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q')
  const numbers = Array.from({ length: 1500 }, (_, i) => i)
  await Promise.all(
    numbers.map((i) =>
      queue.add(i, { kind: `k${i % 3}`, tenant: `t${i % 2}`, ...(i % 5 === 0 && { delayMs: HOUR_MS }) }),
    ),
  )
  const sorted = async (jobs: Parameters<typeof valuesOf<number>>[0]) => (await valuesOf(jobs)).sort((a, b) => a - b)
  expect(await sorted(queue.jobs())).toEqual(numbers)
  const queued = numbers.filter((i) => i % 5 > 0)
  expect(await valuesOf(queue.jobs({ states: ['queued'] }))).toEqual(queued)
  expect(await valuesOf(queue.jobs({ states: ['queued'], order: 'newest', limit: 150 }))).toEqual(
    queued.toReversed().slice(0, 150),
  )
  expect(await sorted(queue.jobs({ kind: 'k1', tenant: 't0' }))).toEqual(numbers.filter((i) => i % 6 === 4))
})

test('a list of large jobs has each of them once, in both orders', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<string>('q')
  const letters = [...'abcdefghijklmnopqrstuvwx']
  for (const letter of letters) await queue.add(letter.repeat(900_000))
  const firsts = async (order: 'oldest' | 'newest') => (await valuesOf(queue.jobs({ order }))).map((value) => value[0])
  expect(await firsts('oldest')).toEqual(letters)
  expect(await firsts('newest')).toEqual(letters.toReversed())
})

test('retry opens a dead job, runNow a delayed or retrying one, and other states are refused', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { retry: { delaysMs: [HOUR_MS] }, maxAttempts: 2 })
  let isDown = true
  queue.work(() => (isDown ? fail() : 'sent'))
  const job = await queue.add(1, { delayMs: HOUR_MS })
  const state = async () => (await job.get()).state
  await expect(job.retry()).rejects.toMatchObject({
    code: 'WRONG_JOB_STATE',
    message: expect.stringContaining('runNow'),
  })
  await job.runNow()
  await expect.poll(state).toBe('retrying')
  await job.runNow()
  await expect.poll(state).toBe('dead')
  await expect(job.runNow()).rejects.toThrow(/is dead; retry opens it again/)
  isDown = false
  await job.retry()
  expect(await job.result()).toBe('sent')
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1 })
})

test('a job that runs at once has its place before the next job of its key', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q')
  const ran: number[] = []
  queue.work(({ value }) => ran.push(value))
  for (let value = 0; value < 8; value += 2) {
    await (await queue.add(value, { key: 'k', delayMs: HOUR_MS })).runNow()
    await queue.add(value + 1, { key: 'k' })
  }
  await expect.poll(() => ran).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
})

test('a dead job can be retried until its time to live has passed, and then keeps its error', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { maxAttempts: 1 })
  queue.work(fail)
  const job = await queue.add(1, { ttlMs: HOUR_MS })
  await expect(job.result()).rejects.toThrow('no answer')
  await job.retry()
  await expect(job.result()).rejects.toThrow('no answer')
  broker.moveClock(HOUR_MS)
  await expect(job.retry()).rejects.toMatchObject({
    code: 'WRONG_JOB_STATE',
    message: expect.stringContaining('ttlMs'),
  })
  await expect(job.result()).rejects.toThrow('no answer')
})

test('remove takes a job in any state but a running one, and a removed job never runs', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<string>('q', { maxAttempts: 1 })
  const [running, release, ran] = [gate(), gate(), [] as string[]]
  queue.work(
    ({ value }) =>
      ran.push(value) &&
      (value === 'dead' ? fail() : value === 'slow' && Promise.all([running.open(), release.opened])),
  )
  const [done, dead, slow, queued, delayed] = await queue.addAll([
    ...['done', 'dead', 'slow', 'queued'].map((value) => ({ value })),
    { value: 'delayed', delayMs: HOUR_MS },
  ])
  await running.opened
  await expect(dead!.result()).rejects.toThrow()
  await expect(slow!.remove()).rejects.toMatchObject({ code: 'WRONG_JOB_STATE' })
  const waiting = expect(queued!.result()).rejects.toMatchObject({ code: 'JOB_CANCELLED' })
  for (const job of [done!, dead!, queued!, delayed!]) {
    await job.remove()
    await expect(job.get()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  }
  await waiting
  expect(await queue.counts()).toEqual({ ...NO_JOBS, inWork: 1 })
  expect(await admin(mq).groups.get('$queues/q')).toMatchObject({ dead: 0 })
  release.open()
  await (await queue.add('last')).result()
  expect(ran).toEqual(['done', 'dead', 'slow', 'last'])
})

test('remove by state works in portions, and leaves other states and the children that a parent needs', async () => {
  const { mq } = await queueWorld()
  const [queue, parents] = [mq.queue<number>('q'), mq.queue('parents')]
  const worker = queue.work(() => 'part')
  const child = await queue.add(-1)
  await child.result()
  await worker.close()
  const parent = await parents.add('whole', { after: [child] })
  await queue.addAll(Array.from({ length: 12_000 }, (_, value) => ({ value })))
  await queue.add(-2, { delayMs: HOUR_MS })
  expect(await queue.remove({ states: ['queued', 'done'] })).toBe(12_000)
  expect(await queue.counts()).toEqual({ ...NO_JOBS, delayed: 1, done: 1 })
  await expect(child.remove()).rejects.toThrow(/a parent still needs/)
  parents.work(async (job) => (await job.results().next()).value?.result)
  expect(await parent.result()).toBe('part')
  const ran: number[] = []
  queue.work(({ value }) => ran.push(value))
  await (await queue.add(-3)).result()
  expect(ran).toEqual([-3])
})

test('keep removes the jobs that ended first, and never an open one', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q', { maxAttempts: 1, keep: { done: { count: 2 }, dead: { count: 1 } } })
  const [lateDone, lateDead] = await queue.addAll([100, -100].map((value) => ({ value, delayMs: HOUR_MS })))
  await queue.add(7, { delayMs: HOUR_MS })
  queue.work(({ value }) => (value < 0 ? fail() : value))
  for (const value of [1, 2, 3, -1, -2]) await (await queue.add(value)).result().catch(() => {})
  for (const job of [lateDone!, lateDead!]) await job.runNow().then(() => job.result().catch(() => {}))
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, delayed: 1, done: 2, dead: 1 })
  expect(await valuesOf(queue.jobs())).toEqual([100, -100, 7, 3])
})

test('a lower count takes effect on the jobs that are kept already', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q')
  queue.work(() => {})
  for (let value = 0; value < 20; value++) await (await queue.add(value)).result()
  await mq.queue('q', { keep: { done: { count: 0 } } }).work(() => 'result').ready
  await expect.poll(() => queue.counts()).toEqual(NO_JOBS)
})

test('a dead letter keeps its topic, key and cause when a policy has removed its copy', async () => {
  const { mq, broker } = await queueWorld()
  await admin(mq).policies.set('#', { maxAgeMs: HOUR_MS })
  await mq.worker('t', { group: 'g', maxAttempts: 1 }, fail).ready
  await mq.publish('t', 1, { key: 'k' })
  await expect.poll(async () => (await admin(mq).groups.get('g')).dead).toBe(1)
  broker.moveClock(2 * HOUR_MS)
  await admin(mq).cluster.scrub()
  await expect.poll(async () => (await admin(mq).cluster.scrubStatus()).isDone).toBe(true)
  const letter = { topic: 't', key: 'k', cause: 'Error: no answer', attempts: 1 }
  expect((await admin(mq).groups.deadLetters('g').next()).value).toMatchObject(letter)
})

test('by default a done job stays for a day, and a dead one until somebody acts', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue<number>('q', { maxAttempts: 1 })
  const worker = queue.work(({ value }) => (value < 0 ? fail() : value))
  for (const value of [1, -1]) await (await queue.add(value)).result().catch(() => {})
  await worker.close()
  broker.moveClock(23 * HOUR_MS)
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1, dead: 1 })
  broker.moveClock(400 * 24 * HOUR_MS)
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, dead: 1 })
})

test('keep.dead also removes the old dead letters of plain messages', async () => {
  const { mq, broker } = await queueWorld()
  await mq.worker('t', { group: 'g', maxAttempts: 1, keep: { dead: { ms: 2 * HOUR_MS } } }, fail).ready
  const dead = async () => (await admin(mq).groups.get('g')).dead
  await mq.publish('t', 'old')
  await expect.poll(dead).toBe(1)
  broker.moveClock(1.5 * HOUR_MS)
  const { offset } = await mq.publish('t', 'young')
  await expect.poll(dead).toBe(2)
  broker.moveClock(HOUR_MS)
  await expect.poll(dead).toBe(1)
  expect((await admin(mq).groups.deadLetters('g').next()).value).toMatchObject({ offset })
})

test('a job has its own priority, attempts and delays, and a key keeps its order over kinds', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<string>('q', { maxAttempts: 1, retry: { delaysMs: [HOUR_MS] } })
  const jobs = await Promise.all([
    queue.add('first', { key: 'k', kind: 'a', maxAttempts: 3, retry: { delaysMs: [10] } }),
    queue.add('second', { key: 'k', kind: 'b' }),
    queue.add('third', { key: 'k', kind: 'a', maxAttempts: 3, retry: { delaysMs: [10] } }),
    queue.add('urgent', { priority: 9 }),
  ])
  const [ran, events] = [[] as string[], [] as string[]]
  const worker = queue.work(({ value }) => ran.push(value) && (value === 'first' ? fail() : undefined))
  for (const event of ['failed', 'dead'] as const) worker.on(event, () => events.push(event))
  await Promise.allSettled(jobs.map((job) => job.result()))
  expect(ran).toEqual(['urgent', 'first', 'first', 'first', 'second', 'third'])
  expect(events).toEqual(['failed', 'failed', 'dead'])
})

test('tenants get fair shares, and a dedupeId holds over kinds and priorities', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('shop/exports', { tenants: { inWorkMax: 1 } })
  const jobs = await queue.addAll([
    ...Array.from({ length: 20 }, () => ({ value: 1, tenant: 'acme' })),
    { value: 1, tenant: 'globex' },
  ])
  const order: unknown[] = []
  queue.work(({ tenant }) => order.push(tenant))
  await Promise.all(jobs.map((job) => job.result()))
  expect(order.slice(0, 3)).toEqual(['acme', 'globex', 'acme'])
  const first = await queue.add(1, { dedupeId: 'x', kind: 'a' })
  expect(await queue.add(1, { dedupeId: 'x', priority: 5 })).toMatchObject({ id: first.id, isDuplicate: true })
})

test('the tenants of a queue have no removed jobs', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { tenants: true })
  const queued = async () => (await queue.tenants()).map(({ name, queued }) => [name, queued])
  const [first] = await queue.addAll(['acme', 'acme', 'acme', 'globex'].map((tenant) => ({ value: 1, tenant })))
  await expect.poll(queued).toEqual([
    ['acme', 3],
    ['globex', 1],
  ])
  await first!.remove()
  await queue.remove({ states: ['queued'], tenant: 'globex' })
  expect(await queued()).toEqual([['acme', 2]])
})

test("with uniqueWhile 'waiting' a name has one running and one waiting job", async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q')
  const [running, release, ran] = [gate(), gate(), [] as string[]]
  queue.work(
    async ({ value }) => {
      ran.push(`${value} begins`)
      running.open()
      await release.opened
      ran.push(`${value} ends`)
    },
    { concurrency: 5 },
  )
  const add = (value: number) => queue.add(value, { unique: 'sync', uniqueWhile: 'waiting' })
  await add(1)
  await running.opened
  const second = await add(2)
  expect(second.isDuplicate).toBe(false)
  expect(await add(3)).toMatchObject({ id: second.id, isDuplicate: true })
  release.open()
  await second.result()
  expect(ran).toEqual(['1 begins', '1 ends', '2 begins', '2 ends'])
})

test('a rate with a burst begins with that many jobs at once', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q', { rate: { count: 60, perMs: HOUR_MS, burst: 5 } })
  await queue.addAll(Array.from({ length: 10 }, (_, value) => ({ value })))
  queue.work(() => {})
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, done: 5, queued: 5 })
  broker.moveClock(61_000)
  await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, done: 6, queued: 4 })
})

test('each run of a schedule is a job, and two queues may use the same name', async () => {
  const { mq, broker } = await queueWorld()
  const [emails, texts] = [mq.queue<string>('emails'), mq.queue<string>('texts')]
  await emails.schedule('digest', { everyMs: HOUR_MS }, 'mail', { kind: 'digest' })
  await texts.schedule('digest', { everyMs: HOUR_MS, skipWhileOpen: true }, 'text')
  emails.work(({ id }) => id)
  for (let hour = 0; hour < 2; hour++) broker.moveClock(HOUR_MS)
  await expect.poll(() => emails.counts()).toEqual({ ...NO_JOBS, done: 2 })
  for await (const job of emails.jobs()) expect(job).toMatchObject({ value: 'mail', kind: 'digest', result: job.id })
  expect(await texts.counts()).toEqual({ ...NO_JOBS, queued: 1 })
  await emails.schedules.remove('digest')
  expect(await emails.schedules.list()).toEqual([])
  expect(await texts.schedules.list()).toMatchObject([{ name: 'digest' }])
})

test('a run that was removed holds up no schedule with skipWhileOpen', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('q')
  await queue.schedule('digest', { everyMs: HOUR_MS, skipWhileOpen: true }, 'text')
  for (let hour = 0; hour < 2; hour++) {
    broker.moveClock(HOUR_MS)
    await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, queued: 1 })
    await queue.remove({ states: ['queued'] })
  }
})

test('a paused queue takes jobs and dispatches none, also if it did not exist before', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  await queue.pause()
  await queue.work(() => 'ran').ready
  const job = await queue.add(1)
  expect(await admin(mq).groups.get('$queues/q')).toMatchObject({ isPaused: true, inWork: 0 })
  await queue.resume()
  expect(await job.result()).toBe('ran')
})

test('a schema checks the values of a queue when they are added, and gives a handler what it returns', async () => {
  const { mq } = await queueWorld()
  const validate = (value: unknown) =>
    typeof value === 'string' ? { value: value.toUpperCase() } : { issues: [{ message: 'no text' }] }
  const queue = mq.queue('q', { schema: { '~standard': { version: 1, vendor: 'test', validate } } })
  await expect(queue.add(1)).rejects.toThrow(/no text/)
  await expect(queue.addAll([{ value: 'a' }, { value: 2 }])).rejects.toThrow(/no text/)
  const [good, bad] = [await queue.add('a', { kind: 'k' }), await mq.queue('q').add(1)]
  queue.work(({ value, kind }) => `${kind} ${value}`)
  expect(await good.result()).toBe('k A')
  await expect(bad.result()).rejects.toMatchObject({ code: 'JOB_DEAD' })
  expect(await queue.counts()).toEqual({ ...NO_JOBS, done: 1, dead: 1 })
})

test('a wrong name, option or state is refused with what to write instead', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  for (const name of ['', 'a/#', '$a', 'a//b', 'a/$0', 'x'.repeat(201)]) expect(() => mq.queue(name)).toThrow(/queue/)
  const advice = {
    attempts: 'maxAttempts',
    backoff: 'retry',
    jobId: 'unique',
    removeOnComplete: 'keep',
    delay: 'delayMs',
  }
  for (const [theirs, ours] of Object.entries(advice)) {
    await expect(queue.add(1, { [theirs]: 1 })).rejects.toThrow(new RegExp(`no option "${theirs}"; .*${ours}`))
    expect(() => mq.queue('q', { [theirs]: 1 })).toThrow(ours)
  }
  await expect(queue.add('welcome', 'text' as never)).rejects.toThrow(/the option kind/)
  await expect(queue.add(1, { priority: 10 })).rejects.toThrow(/from 0 to 9/)
  expect(() => queue.work(() => {}, { maxAttempts: 3 } as never)).toThrow(/give it to mq.queue/)
  expect(() => mq.queue('q', { keep: { done: 100 } as never })).toThrow(/keep.done is 100; it must be an object/)
  await expect(valuesOf(queue.jobs({ states: ['failed' as never] }))).rejects.toThrow(/write 'dead'/)
  await expect(queue.remove({ states: ['inWork'] })).rejects.toThrow(/running jobs cannot be removed/)
  await expect(queue.remove({} as never)).rejects.toThrow(/name the states/)
  expect(await queue.counts()).toEqual(NO_JOBS)
})
