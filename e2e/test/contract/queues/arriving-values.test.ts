/// <reference lib="esnext.temporal" />
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Arrived, jobKind, type Queue, type QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, expectTypeOf, test } from 'vitest'
import { z } from 'zod'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const HOUR = Temporal.Duration.from({ hours: 1 })
const HOUR_MS = 3_600_000
const LATER = Temporal.Now.zonedDateTimeISO('Europe/Berlin').add({ days: 2 }).round('second')
const later = new Date(LATER.epochMilliseconds)

test('the types of a payload and a result say what arrives', async () => {
  const { mq } = await queueWorld()
  type Sent = { tags: Set<string>; prices: Map<number, URL>; pdf: Buffer; at?: Date }
  const queue = mq.queue<Sent, Set<string>>('q')
  queue.work(({ value }) => {
    expectTypeOf(value).toEqualTypeOf<{ tags: string[]; prices: Record<string, string>; pdf: Buffer; at?: Date }>()
    return new Set([...value.tags, value.prices[1]!, value.pdf.toString('base64')])
  })
  const job = await queue.add({ tags: new Set('a'), prices: new Map([[1, new URL('b:c')]]), pdf: Buffer.from('%PDF') })
  expectTypeOf(job.result).returns.resolves.toEqualTypeOf<string[]>()
  expect(await job.result()).toEqual(['a', 'b:c', 'JVBERg=='])

  const kinds = mq.queue('k', { kinds: { copy: jobKind<Set<number>, Set<number>>() } })
  kinds.work({ copy: ({ value }) => new Set(value.map((each) => each + 1)) })
  expect((await (await kinds.add(new Set([1]), { kind: 'copy' })).result()).at(0)).toBe(2)
})

test('the type of plain data stays as it is', async () => {
  type Json = string | number | null | Json[] | { [name: string]: Json }
  interface Node {
    readonly pair: readonly [string, Date]
    readonly extra: unknown
    children: Node[]
    data?: Json
    state: { is: 'open' } | { is: 'closed'; bytes: Uint8Array }
  }
  const queue: Queue<Node, Json> = (await queueWorld()).mq.queue<Node, Json>('q')
  expectTypeOf<Arrived<Node>>().toEqualTypeOf<Node>()
  expectTypeOf<Arrived<{ id: bigint; save(): void }>>().toEqualTypeOf<{ id: number | bigint }>()
  queue.work((job: QueueJob<Node, Node>) => job.saveCheckpoint(job.value))
  const job = await queue.add({ pair: ['a', later], extra: 1, children: [], state: { is: 'open' } })
  expect(await job.result()).toBeUndefined()
})

test('the compiler and the first save refuse a Set in a checkpoint', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<'save' | 'suspend' | 'transaction'>('q')
  const state = { sent: new Set([1]) }
  type State = typeof state
  const [checkpoint, after] = [state as never, []]
  queue.work((job) => {
    const tx = mq.transaction()
    expectTypeOf(state).not.toExtend<Parameters<typeof job.saveCheckpoint<State>>[0]>()
    expectTypeOf(state).not.toExtend<Parameters<typeof job.suspend<State>>[0]['checkpoint']>()
    expectTypeOf(state).not.toExtend<Parameters<typeof tx.suspend<State>>[1]['checkpoint']>()
    if (job.value === 'save') return job.saveCheckpoint(checkpoint)
    if (job.value === 'suspend') return job.suspend({ after, checkpoint })
    return tx.suspend(job, { after, checkpoint }).commit()
  })
  for (const value of ['save', 'suspend', 'transaction'] as const) {
    const job = await queue.add(value)
    await expect(job.result()).rejects.toThrow('checkpoint.sent would not come back as it is (Set); store [...it]')
    expect(await job.status()).toMatchObject({ attempt: 1 })
  }
})

test.for(['function', 'thread', 'batch'])('a refused checkpoint fails a %s, unless it is caught', async (how) => {
  const file = join(temporaryDirectory(), 'handler.mjs')
  const source = `export default async (job) => {
    const save = job.saveCheckpoint(new Set())
    if (job.value === 'catches') save.catch(() => {})
    if (job.value === 'awaits') try { await save } catch {}
    if (job.value === 'goes on') await job.saveCheckpoint(1)
    return 'done'
  }`
  writeFileSync(file, source)
  const handler = (await import(file)).default
  const queue = (await queueWorld()).mq.queue('q')
  const jobs = await queue.addAll(['catches', 'awaits', 'returns', 'goes on'].map((value) => ({ value })))
  const worker =
    how === 'batch'
      ? queue.work((batch) => Promise.allSettled(batch.map(handler)), { batch: { size: 4 } })
      : queue.work(how === 'thread' ? file : handler)
  worker.on('failed', () => {})
  for (const job of jobs.slice(0, 2)) expect(await job.result()).toBe('done')
  for (const job of jobs.slice(2)) {
    await expect(job.result()).rejects.toThrow('checkpoint would not come back as it is (Set)')
    expect(await job.status()).toMatchObject({ attempt: 1 })
  }
})

test.for([LATER, LATER.toInstant()])('a time of Temporal is taken wherever a Date is: %s', async (time) => {
  const { mq } = await queueWorld({ http: true })
  const queue = mq.queue('q')
  const moved = await queue.add(1, { delayMs: HOUR })
  await moved.update({ deliverAt: time })
  const jobs = [
    moved,
    await queue.add(2, { deliverAt: time }),
    ...(await queue.addAll([{ value: 3, deliverAt: time }])),
  ]
  const [other] = await admin(mq).jobs.addAll({ queue: 'other', jobs: [{ body: 4, deliverAt: time as never }] })
  expect((await mq.queue('other').job(other!.id).get()).dueAt).toEqual(later)
  for (const job of jobs) expect((await job.get()).dueAt).toEqual(later)
  expect((await queue.schedule('s', { everyMs: HOUR, startAt: time })).nextRun).toEqual(later)
  expect(await queue.page({ since: time })).toEqual({ jobs: [], total: 0 })
  expect(await queue.counts({ until: time })).toMatchObject({ delayed: 3 })
  expect(await admin(mq).jobs.counts({ since: time as never })).toMatchObject({ delayed: 0 })
  await mq.publish('t', 1, { timestamp: time })
  await admin(mq).groups.set('g', { filters: ['t'], from: 'earliest' })
  const seek = (to: Date | typeof time) => admin(mq).groups.seek('g', to, { dryRun: true })
  expect(await seek(time)).toEqual(await seek(later))
  const read = (from: 'earliest' | { time: typeof time }) => mq.subscribe('t', { from, untilEnd: true })
  expect(await Array.fromAsync(await read('earliest'), (each) => each.timestamp)).toEqual([time.epochMilliseconds])
  expect(await Array.fromAsync(await read({ time }))).toEqual([])
})

test('a duration of Temporal is taken wherever milliseconds are', async () => {
  const { mq } = await queueWorld({ http: true })
  const rate = { count: 5, perMs: HOUR }
  const queue = mq.queue('q', {
    ackTimeoutMs: HOUR,
    retry: { delaysMs: [1, HOUR] },
    keep: { done: { ms: HOUR } },
    rate,
  })
  await queue.set({ retry: { delaysMs: [2, HOUR] }, keep: { done: { ms: HOUR } } })
  const job = await queue.add({ delayMs: HOUR }, { delayMs: HOUR, ttlMs: HOUR, keepMs: HOUR, attemptTimeoutMs: HOUR })
  const { value, dueAt, addedAt } = await job.get()
  expect([value, Math.round((+dueAt! - +addedAt!) / 60_000)]).toEqual([{ delayMs: 'PT1H' }, 60])
  expect((await queue.schedule('s', { everyMs: HOUR }, 1, { ttlMs: HOUR })).settings.everyMs).toBe(HOUR_MS)
  expect(await admin(mq).groups.get('$queues/q')).toMatchObject({
    ackTimeoutMs: HOUR_MS,
    retry: { delaysMs: [2, HOUR_MS] },
    keep: { done: { ms: HOUR_MS } },
    rate: { perMs: HOUR_MS },
  })
  const shared = mq.queue('shared', { tenants: { inWorkMax: 1 } })
  await shared.setTenant('a', { rate })
  expect(await shared.tenants({ tenant: 'a' })).toMatchObject([{ rate: { perMs: HOUR_MS } }])
  await expect(job.result({ timeoutMs: Temporal.Duration.from({ microseconds: 1 }) })).rejects.toThrow('1 ms')
})

test('a handler in a thread gets the Buffers of a schema, and postpones by a duration of Temporal', async () => {
  const file = join(temporaryDirectory(), 'handler.mjs')
  const handler = `export default async (job) => {
    if (job.postponements === 0) return job.postpone(Temporal.Duration.from({ milliseconds: 1 }))
    const first = job.value.pdf.toString('base64')
    await job.update({ value: { pdf: Buffer.from('new') } })
    return [first, job.value.pdf.toString(), job.value.pdf]
  }`
  writeFileSync(file, handler)
  const queue = (await queueWorld()).mq.queue('q', { schema: z.object({ pdf: z.instanceof(Buffer) }), maxAttempts: 1 })
  queue.work(file, { timeoutMs: HOUR })
  const job = await queue.add({ pdf: Buffer.from('%PDF') })
  expect(await job.result()).toEqual(['JVBERg==', 'new', Buffer.from('new')])
})

test('a time without a zone and a duration without a fixed length are refused', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await expect(queue.add(1, { deliverAt: LATER.toPlainDateTime() as never })).rejects.toThrow(
    'deliverAt is a Temporal.PlainDateTime, without a time zone; give a Temporal.ZonedDateTime',
  )
  await expect(queue.add(1, { delayMs: Temporal.Duration.from({ months: 1 }) })).rejects.toThrow(
    'delayMs is P1M, which has no fixed length; give days or smaller units',
  )
  for (const mistaken of [{ deliverAt: HOUR }, { delayMs: LATER }])
    await expect(queue.add(1, mistaken as never)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})
