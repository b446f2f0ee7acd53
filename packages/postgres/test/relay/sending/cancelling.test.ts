import { expect, test } from 'vitest'
import { usePostgres } from '../../harness/setting.js'

const setUp = usePostgres()
const QUEUE = { queue: 'q' }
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

test.each([
  ['before', false, 'cancelled'],
  ['after', false, 'queued'],
  ['after', true, 'queued'],
])(
  'a late cancellation and a job added directly %s its commit (a row has the name: %s)',
  async (when, hasRow, state) => {
    const { outbox, mq, begin, relayAll } = await setUp()
    const client = await begin()
    if (hasRow) await outbox.add(client, QUEUE, '', { unique: 'n' })
    await outbox.cancel(client, NAME)
    await client.query(`select pg_sleep(0.05); ${when === 'after' ? 'commit; select pg_sleep(0.05)' : ''}`)
    const direct = await mq.queue('q').add('', { unique: 'n' })
    if (when === 'before') await client.query('select pg_sleep(1); commit')
    await relayAll()
    expect(await direct.status()).toMatchObject({ state })
  },
)
