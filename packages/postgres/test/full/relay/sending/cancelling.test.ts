import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { fenceOf } from '@gomq/client/internal'
import { expect, test } from 'vitest'
import { usePostgres } from '../../harness/setting.js'

const setUp = usePostgres()
const QUEUE = { queue: 'q' }
const HOUR_MS = 3_600_000
const REMINDER = { topic: 't/a', dedupeId: 'r' }
const LATER = { dedupeId: 'r', delayMs: HOUR_MS }
const NAME = { queue: 'q', unique: 'n' }

test.each(['id', 'name'])('a cancellation by %s that came too late does not hold after a restore', async (by) => {
  const { outbox, pool, mq, commit, relayAll, replaceBroker } = await setUp()
  const child = await commit((client) => outbox.add(client, QUEUE, '', { unique: 'n' }))
  const parent = await commit((client) => outbox.add(client, { queue: 'parents' }, '', { after: [child.id] }))
  await relayAll()
  mq.queue('q').work(() => {})
  await outbox.job(pool, mq, child).result()
  await commit((client) => outbox.cancel(client, by === 'id' ? child : NAME))
  await relayAll()
  const restored = await replaceBroker()
  expect(await outbox.job(pool, restored, child).status()).toMatchObject({ state: 'queued' })
  expect(await outbox.job(pool, restored, parent).status()).toMatchObject({ state: 'blocked' })
})

test('after a restore a cancellation by name ends the job that it had ended, and no other', async () => {
  const { outbox, pool, mq, commit, relayAll, replaceBroker } = await setUp()
  const add = () => commit((client) => outbox.add(client, QUEUE, '', { unique: 'n' })).finally(relayAll)
  const done = await add()
  const worker = mq.queue('q').work(() => {})
  await outbox.job(pool, mq, done).result()
  await worker.close()
  const cancelled = await add()
  await mq.queue('direct').add('', { unique: 'n' })
  for (const queue of ['q', 'direct']) await commit((client) => outbox.cancel(client, { queue, unique: 'n' }))
  await relayAll()
  const restored = await replaceBroker((other) => other.queue('direct').add('', { unique: 'n', timestamp: 1 }))
  expect(await outbox.job(pool, restored, done).status()).toMatchObject({ state: 'queued' })
  expect(await outbox.job(pool, restored, cancelled).status()).toMatchObject({ state: 'cancelled' })
  expect(await restored.queue('direct').counts()).toMatchObject({ queued: 1 })
})

test('a cancellation holds after a restore if its job was cancelled already, or was a duplicate', async () => {
  const { outbox, pool, mq, commit, relayAll, replaceBroker } = await setUp()
  await mq.queue('q').add('', { unique: 'n' })
  const jobs = await commit(async (client) => [
    await outbox.add(client, QUEUE, ''),
    await outbox.add(client, QUEUE, '', { unique: 'n' }),
  ])
  await relayAll()
  await mq.queue('q').job(jobs[0]!.id).cancel()
  for (const job of jobs) await commit((client) => outbox.cancel(client, job))
  await relayAll()
  const restored = await replaceBroker()
  for (const job of jobs) expect(await outbox.job(pool, restored, job).status()).toMatchObject({ state: 'cancelled' })
})

test('after a restore the newest job has the name', async () => {
  const { outbox, mq, commit, relayAll, replaceBroker } = await setUp()
  const add = () => commit((client) => outbox.add(client, QUEUE, '', { unique: 'n' })).finally(relayAll)
  await mq
    .queue('q')
    .job((await add()).id)
    .cancel()
  const newest = await add()
  const queue = (await replaceBroker()).queue('q')
  expect(await queue.counts()).toMatchObject({ queued: 2 })
  expect(await queue.add('', { unique: 'n' })).toMatchObject({ id: newest.id, isDuplicate: true })
})

test('a job that is sent again keeps its name beside an open job of the restored broker', async () => {
  const { outbox, commit, relayAll, replaceBroker } = await setUp()
  const { id } = await commit((client) => outbox.add(client, QUEUE, '', { unique: 'n' })).finally(relayAll)
  let other = ''
  const restored = await replaceBroker(async (mq) => (other = (await mq.queue('q').add('', { unique: 'n' })).id))
  const queue = restored.queue('q')
  expect(await queue.job(other).cancel()).toBe(true)
  expect(await queue.add('', { unique: 'n' })).toMatchObject({ id, isDuplicate: true })
})

test.each([
  ['before', false, 'cancelled'],
  ['after', false, 'queued'],
  ['after', true, 'queued'],
])(
  'a late cancellation and a job added directly %s its commit, by a wrong clock (a row has the name: %s)',
  async (when, hasRow, state) => {
    const { outbox, mq, begin, relayAll, pass } = await setUp()
    const client = await begin()
    if (hasRow) await outbox.add(client, QUEUE, '', { unique: 'n' })
    await outbox.cancel(client, NAME)
    if (when === 'after') await client.query('commit').then(() => pass(600))
    const timestamp = Date.now() + (when === 'before' ? HOUR_MS : -HOUR_MS)
    const direct = await mq.queue('q').add('', { unique: 'n', timestamp })
    if (when === 'before') await client.query('commit')
    await relayAll()
    expect(await direct.status()).toMatchObject({ state })
  },
)

test('a late cancellation ends the job that had the name, and spares the one that waits behind it', async () => {
  const { outbox, mq, commit, relayAll } = await setUp()
  const queue = mq.queue('q')
  const add = () => queue.add('', { unique: 'n', uniqueWhile: 'waiting' })
  const running = await add()
  queue.work((job) => once(job.signal, 'abort'), { concurrency: 1 })
  await expect.poll(() => running.status()).toMatchObject({ state: 'inWork' })
  await commit((client) => outbox.cancel(client, NAME))
  await sleep(1000)
  const next = await add()
  await relayAll()
  expect(await running.status()).toMatchObject({ state: 'cancelled' })
  expect(await next.cancel()).toBe(true)
})

test.each([
  ['before', false, 0],
  ['after', false, 1],
  ['after', true, 1],
])(
  'a late cancellation and a message published directly %s its commit (a row has the id: %s)',
  async (when, hasRow, left) => {
    const { outbox, mq, begin, relayAll, pass } = await setUp()
    const client = await begin()
    if (hasRow) await outbox.publish(client, 't/a', 'row', LATER)
    await outbox.cancel(client, REMINDER)
    if (when === 'after') await client.query('commit').then(() => pass(600))
    await mq.publish('t/a', 'direct', LATER)
    if (when === 'before') await client.query('commit')
    await relayAll()
    expect(await mq.delayed('t/a').list()).toHaveLength(left)
  },
)

test('a late cancellation ends the messages of the outbox that were stored after its commit, and leaves no probe', async () => {
  const { outbox, mq, commit, relayAll, pass } = await setUp()
  await commit(async (client) => {
    for (const dedupeId of ['other', 'r']) await outbox.publish(client, 't/a', '', { ...LATER, dedupeId })
    for (const dedupeId of ['r', 'unknown']) await outbox.cancel(client, { topic: 't/a', dedupeId })
  })
  await pass(600)
  await relayAll()
  expect(await mq.delayed('t/a').list()).toHaveLength(1)
  for (const dedupeId of ['r', 'unknown'])
    expect(await mq.publish('t/a', '', { ...LATER, dedupeId })).toMatchObject({ isDuplicate: false })
})

test('after a restore a cancellation spares a newer message with the id', async () => {
  const { outbox, mq, commit, relayAll, replaceBroker, pass } = await setUp()
  await mq.publish('t/a', 'old', LATER)
  await commit((client) => outbox.cancel(client, REMINDER)).finally(relayAll)
  await pass(600)
  const restored = await replaceBroker((other) => other.publish('t/a', 'new', LATER))
  expect(await restored.delayed('t/a').list()).toHaveLength(1)
})

test('a probe that a crashed relay has left behind does not keep the id', async () => {
  const { outbox, mq, commit, relayAll, pass } = await setUp()
  await commit((client) => outbox.cancel(client, REMINDER))
  await pass(600)
  await fenceOf(mq, '').probe(REMINDER.topic, REMINDER.dedupeId, HOUR_MS)
  await relayAll()
  expect(await mq.publish('t/a', '', LATER)).toMatchObject({ isDuplicate: false })
})

test('a cancellation by name ends a direct job if the job of the outbox has ended', async () => {
  const { outbox, mq, commit, relayAll } = await setUp()
  const queue = mq.queue('q')
  const { id } = await commit((client) => outbox.add(client, QUEUE, '', { unique: 'n' })).finally(relayAll)
  await queue.job(id).cancel()
  const direct = await queue.add('', { unique: 'n' })
  await commit((client) => outbox.cancel(client, NAME)).finally(relayAll)
  expect(await direct.status()).toMatchObject({ state: 'cancelled' })
})

test('a cancellation by name finds its job however short `keepSentMs` is', async () => {
  const { outbox, mq, commit, relayAll, pass } = await setUp()
  const { id } = await commit(async (client) => {
    const job = await outbox.add(client, QUEUE, '', { unique: 'n' })
    // Each of these needs two rounds.
    for (let i = 0; i < 5; i++) {
      await outbox.publish(client, 't/a', '', LATER)
      await outbox.cancel(client, REMINDER)
    }
    await outbox.cancel(client, NAME)
    return job
  })
  await pass(600)
  await relayAll({ keepSentMs: 1 })
  expect(await mq.queue('q').job(id).status()).toMatchObject({ state: 'cancelled' })
})

test('a cancellation without the time of its commit, as with the tables of 0.4.0, spares nothing', async () => {
  const { outbox, pool, mq, commit, relayAll, pass, table } = await setUp()
  const direct = await commit(async (client) => {
    for (const what of [NAME, REMINDER]) await outbox.cancel(client, what)
    await mq.publish('t/a', '', LATER)
    return mq.queue('q').add('', { unique: 'n' })
  })
  await pool.query(`update ${table('outbox')} set committed_at = null`)
  await pass(600)
  await relayAll()
  expect(await direct.status()).toMatchObject({ state: 'cancelled' })
  expect(await mq.delayed('t/a').list()).toEqual([])
})

test('a late cancellation recognises each message in a batch of the outbox', async () => {
  const { outbox, mq, commit, relayAll, pass } = await setUp()
  await commit(async (client) => {
    const ids = ['a', 'b', 'c']
    for (const [i, dedupeId] of ids.entries())
      await outbox.publish(client, 't/a', '', { ...LATER, dedupeId, dedupeMs: 1, timestamp: 1000 + i })
    for (const dedupeId of ids) await outbox.cancel(client, { topic: 't/a', dedupeId })
  })
  await pass(600)
  await relayAll()
  expect(await mq.delayed('t/a').list()).toEqual([])
})

test('a new job is a duplicate of one that is sent again in the same round', async () => {
  const { outbox, commit, relayAll, replaceBroker } = await setUp()
  const add = () => commit((client) => outbox.add(client, QUEUE, '', { unique: 'n' }))
  await add().finally(relayAll)
  await add()
  expect(await (await replaceBroker()).queue('q').counts()).toMatchObject({ queued: 1 })
})
