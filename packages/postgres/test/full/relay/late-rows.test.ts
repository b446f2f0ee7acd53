import { expect, test } from 'vitest'
import { usePostgres } from '../harness/setting.js'

const setUp = usePostgres()
const HOUR_MS = 3_600_000

test('a late relay delivers no revision that a later round replaces', async () => {
  const { outbox, mq, commit, pass, relayAll, values } = await setUp()
  const revise = (value: string) =>
    commit((client) => outbox.publish(client, 't/a', value, { dedupeId: 'shop', delayMs: 60_000, replace: true }))
  await revise('replaced')
  // It fills a round.
  await commit((client) => outbox.publish(client, 'other', 'x'.repeat(600_000)))
  await revise('last')
  await pass(3600)
  await relayAll()
  await expect.poll(() => mq.delayed('t/a').list()).toEqual([])
  expect(await values()).toEqual(['last'])
})

test('ttlMs counts from the commit, or from the end of the delay', async () => {
  const { outbox, broker, mq, commit, pass, relayAll, table, values } = await setUp()
  await commit(async (client) => {
    await outbox.publish(client, 't/a', 'expired', { ttlMs: HOUR_MS })
    await outbox.publish(client, 't/a', 'an hour left', { ttlMs: 3 * HOUR_MS })
    await outbox.publish(client, 't/a', 'three hours left', { ttlMs: 5 * HOUR_MS })
    await client.query(`update ${table('outbox')} set created_at = created_at - interval '1 day'`)
  })
  await commit((client) => outbox.publish(client, 't/a', 'delayed', { delayMs: 1.9 * HOUR_MS, ttlMs: 3 * HOUR_MS }))
  await pass(7200)
  const live = await mq.subscribe('t/a')
  await relayAll()
  expect((await live.next()).value).toMatchObject({ value: 'an hour left' })
  await expect.poll(() => mq.delayed('t/a').list()).toEqual([])
  broker.moveClock(2 * HOUR_MS)
  expect(await values()).toEqual(['three hours left', 'delayed'])
})

test('a job that has expired in the outbox ends as cancelled, and frees its name', async () => {
  const { outbox, pool, mq, commit, pass, relayAll } = await setUp()
  const add = () => commit((client) => outbox.add(client, { queue: 'q' }, '', { unique: 'n', ttlMs: HOUR_MS }))
  const expired = await add()
  await pass(7200)
  const next = await add()
  await relayAll()
  expect(await outbox.job(pool, mq, expired).status()).toMatchObject({ state: 'cancelled', attempt: 0 })
  expect(await outbox.job(pool, mq, next).status()).toMatchObject({ id: next.id, state: 'queued' })
})
