import type { Job, JobOptions, SchemaInput, StandardSchema, TypedTopic } from '@gomq/client'
import { newJobId, withJobId } from '@gomq/client/internal'
import { expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import { startJobWorld } from '../../../support/clients/job-world.js'

const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'stored',
    ({ code }) => code,
  )

test('a second add with the same name gives the open job, and the name is free when the job has ended', async () => {
  const { other, group, work } = await startJobWorld()
  const add = (value: string) => group.add('t', value, { unique: 'n' })
  const [, first, second] = await Promise.all([group.add('t', 'unnamed'), add('a'), add('b')])
  const tx = other.transaction()
  const third = tx.add('g', 't', 'c', { unique: 'n' })
  await tx.commit()
  const jobs = [first, second, third]
  expect(jobs.map(({ id, isDuplicate }) => [id, isDuplicate])).toEqual([false, true, true].map((is) => [first.id, is]))
  work(({ text }) => text)
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual(['a', 'a', 'a'])
  const next = await add('d')
  expect([next.isDuplicate, await next.result(), await group.find('n').result()]).toEqual([false, 'd', 'd'])
})

test('a known dedupeId or a known id makes a job a duplicate, also after the end of the first', async () => {
  const { mq, group, work } = await startJobWorld()
  work(({ text }) => text)
  const id = newJobId()
  const addBoth = async (value: string) => {
    const tx = mq.transaction()
    const jobs = [tx.add(group, 't', value, withJobId({}, id)), tx.add(group, 't', value, { dedupeId: 'd' })]
    await tx.commit()
    return Promise.all(jobs.map(async (job) => [job.isDuplicate, await job.result()].join()))
  }
  expect(await addBoth('a')).toEqual(['false,a', 'false,a'])
  expect(await addBoth('b')).toEqual(['true,a', 'true,a'])
  expect(await group.job(id).result()).toBe('a')
})

test('the duplicate of a message that is no job of the group says so', async () => {
  const { mq, group } = await startJobWorld()
  await mq.publish('t', 'a', { dedupeId: 'plain' })
  await mq.group('other').add('t', 'a', { dedupeId: 'foreign' })
  for (const dedupeId of ['plain', 'foreign']) {
    const job = await group.add('t', 'a', { dedupeId })
    await expect(job.result()).rejects.toThrow('is no job of this group')
  }
})

test('an invalid add fails alone, among others of the same turn', async () => {
  const { group } = await startJobWorld()
  const wrong = [
    { keepMs: 0 },
    { qos: 0 },
    { retain: true },
    { unique: '' },
    { unique: 'n', dedupeId: 'n' },
    { after: [7] },
    { deliverAt: new Date('2999-01-01') },
  ]
  const options = [{ delayMs: 1 }, ...wrong, {}, { after: ['0'.repeat(24)] }, {}]
  expect(await Promise.all(options.map((each) => codeOf(group.add('t', 'a', each as never))))).toEqual([
    'stored',
    ...wrong.map(() => 'INVALID_ARGUMENT'),
    'stored',
    'NO_SUCH_JOB',
    'stored',
  ])
})

test('adds keep the order of the calls with publishes and transactions, and close() waits for them', async () => {
  const { mq, other, group } = await startJobWorld()
  const values = Array.from({ length: 3000 }, (_, i) => i)
  const calls: Promise<unknown>[] = []
  for (const i of values) {
    if (i === 7) calls.push(mq.transaction().publish('t', i).commit())
    else if (i === 11 || i === 1500) calls.push(mq.publish('t', i))
    else calls.push(group.add('t', i, { ttlMs: 3_600_000 + (i % 2) }))
    if (i % 5 === 0) await undefined
  }
  await Promise.all([mq.close(), ...calls])
  const got = []
  for await (const { value } of await other.subscribe('t', { from: 'earliest', untilEnd: true })) got.push(value)
  expect(got).toEqual(values)
})

test('an add waits for a connection as a publish does, and is stored once if its answer is lost', async () => {
  const { broker, mq, group } = await startJobWorld({}, { requestTimeoutMs: 1000 })
  const cut = group.add('t', 'a')
  await undefined
  broker.dropConnections()
  expect((await cut).isDuplicate).toBe(false)
  await broker.stop()
  await expect.poll(() => mq.isConnected).toBe(false)
  const patient = group.add('t', 'b')
  await expect(group.add('t', 'late', { timeoutMs: 1200 })).rejects.toMatchObject({ code: 'TIMEOUT' })
  await broker.start()
  await patient
  const got = []
  for await (const { text } of await mq.subscribe('t', { from: 'earliest', untilEnd: true })) got.push(text)
  expect(got).toEqual(['a', 'b'])
})

test('the calls of a job wait for a commit that is under way, and fail without one or with it', async () => {
  const { broker, mq, group } = await startJobWorld()
  const tx = mq.transaction()
  const job = tx.add('g', 't', 'a')
  await expect(job.result()).rejects.toThrow('call commit() first')
  await expect(group.add('t', 'b', { after: [job] })).rejects.toThrow('await its commit first')
  expect((await Promise.all([job.status(), tx.commit()]))[0].state).toBe('queued')
  broker.refusePublishes('NOT_AUTHORIZED')
  const refused = mq.transaction()
  const never = refused.add('g', 't', 'c')
  expect(await Promise.all([refused.commit(), never.result()].map(codeOf))).toEqual(['NOT_AUTHORIZED', 'NO_SUCH_JOB'])
})

test('the compiler checks the value of a job, also if the call names the type of its result', async () => {
  const { mq, group } = await startJobWorld()
  const topic = mq.topic('t', z.object({ kind: z.enum(['a', 'b']), range: z.tuple([z.number(), z.number()]) }))
  const job = await group.add<string>(topic, { kind: 'a', range: [1, 2] }, { keepMs: 1000 })
  expectTypeOf(job).toEqualTypeOf<Job<string>>()
  const wrapper = <S extends StandardSchema>(typed: TypedTopic<S>, value: SchemaInput<S>, options?: JobOptions) =>
    mq.transaction().add<string, number>(group, typed, value, options)
  expectTypeOf(wrapper(topic, { kind: 'b', range: [1, 2] })).toEqualTypeOf<Job<string, number>>()
  type Right = { kind: 'a'; range: [1, 2] }
  type Takes<Value, Rest extends unknown[] = []> = (typed: typeof topic, value: Value, ...rest: Rest) => unknown
  expectTypeOf(group.add<string>).toExtend<Takes<Right>>()
  expectTypeOf(group.add<string>).not.toExtend<Takes<{ kidn: 'a'; range: [1, 2] }>>()
  expectTypeOf(group.add<string>).not.toExtend<Takes<{ kind: 'c'; range: [1, 2] }, [{ keepMs: 1000 }]>>()
  expectTypeOf(group.add<string>).not.toExtend<Takes<Record<never, never>>>()
  expectTypeOf(group.add<string>).not.toExtend<Takes<undefined>>()
  type TakesInTransaction<Value> = (name: string, typed: typeof topic, value: Value) => unknown
  expectTypeOf(mq.transaction().add<string>).toExtend<TakesInTransaction<Right>>()
  expectTypeOf(mq.transaction().add<string>).not.toExtend<TakesInTransaction<{ kind: 'a' }>>()
})

test('a typed topic checks the value of a job, and its messages have the methods of jobs', async () => {
  const { mq, group } = await startJobWorld()
  const topic = mq.topic(
    't',
    z.number().refine(async (n) => n > 0),
  )
  await expect(group.add(topic, -1)).rejects.toMatchObject({ issues: [expect.anything()] })
  const child = await group.add<number>(topic, 1)
  expectTypeOf(child).toEqualTypeOf<Job<number>>()
  const tx = mq.transaction()
  const parent = tx.add(group, topic, 10, { after: [child] })
  await tx.commit()
  topic.worker({ group: 'g' }, async (message) => {
    let sum = message.value
    message.progress(message.jobId)
    for await (const { result } of message.results<number>()) sum += result!
    await message.ack({ result: sum })
  })
  expect(await parent.result()).toBe(11)
})

test('a job for a topic whose workers are being deployed waits for them', async () => {
  const { mq, group, work } = await startJobWorld()
  const old = mq.worker(['t', 'u'], { group: 'g' }, () => 'old')
  await old.ready
  await old.close()
  await work(() => 'of t').ready
  const job = await group.add('u', 'a')
  expect(await codeOf(group.add('typo', 'a'))).toBe('INVALID_ARGUMENT')
  mq.worker('u', { group: 'g' }, () => 'of u')
  expect(await job.result()).toBe('of u')
})

test('a transaction takes thousands of jobs of alternating kinds, in the order of each topic and key', async () => {
  const { mq } = await startJobWorld()
  const tx = mq.transaction()
  const added = Array.from({ length: 3_000 }, (_, n) => ({
    n,
    topic: `t/${n % 3}`,
    key: `${Math.floor((n + 1) / 30)}`,
  }))
  const keyed = added.map((each) => (each.n < 300 ? each : { ...each, key: `own ${each.n}` }))
  const jobs = keyed.map(({ n, topic, key }) => tx.add('g', topic, { n }, { key, timestamp: 5_000 - n }))
  const parent = tx.add('g', 't/0', 'parent', { after: jobs })
  await tx.commit()
  const stored: typeof added = []
  for await (const { value, topic, key, timestamp } of await mq.subscribe<{ n: number }>('t/#', { from: 'earliest' })) {
    expect(timestamp).toBe(5_000 - value.n)
    if (stored.push({ n: value.n, topic, key: key as string }) === added.length) break
  }
  for (const field of ['topic', 'key'] as const) {
    const sorted = (list: typeof added) => list.toSorted((a, b) => a[field].localeCompare(b[field]))
    expect(sorted(stored)).toEqual(sorted(keyed))
  }
  expect(await jobs[2_999]!.status()).toMatchObject({ state: 'queued', topic: 't/2' })
  expect((await parent.status()).state).toBe('blocked')
})

test.each([{ unique: 'n' }, { dedupeId: 'd' }])(
  'a flow that repeats %j is the earlier one, job for job',
  async (same) => {
    const { mq, work } = await startJobWorld()
    const addFlow = async (run: string) => {
      const tx = mq.transaction()
      const leaves = ['a', 'b'].map((text) => tx.add('g', 't', text + run, { dedupeId: text + run }))
      const middle = tx.add('g', 't', `middle${run}`, { after: leaves })
      const root = tx.add('g', 't', `root${run}`, { after: [middle], ...same })
      await tx.commit()
      return [...leaves, middle, root]
    }
    const [first, second] = [await addFlow('1'), await addFlow('2')]
    expect(second.map(({ id, isDuplicate }) => [id, isDuplicate])).toEqual(first.map(({ id }) => [id, true]))
    const ran: string[] = []
    work(({ text }) => ran.push(text))
    await second.at(-1)!.result()
    expect(ran).toEqual(['a1', 'b1', 'middle1', 'root1'])
  },
)
