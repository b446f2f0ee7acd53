import { expect, test } from 'vitest'
import type { RefusedMessage } from '../../src/index.js'
import { usePostgres } from '../harness/setting.js'

const setUp = usePostgres()

test('rows wait in their order while a table of the broker is full, and go on by themselves', async () => {
  const { outbox, pool, broker, commit, relay, values } = await setUp({}, { 'dedupe-ids-max': '1000' })
  const numbers = Array.from({ length: 1003 }, (_, i) => i)
  await commit(async (client) => {
    for (const value of numbers) await outbox.publish(client, 't/a', value)
  })
  const codes = new Set<unknown>()
  relay({ onError: (error) => codes.add(Object(error).code) })
  await expect.poll(() => [...codes]).toEqual(['TABLE_FULL'])
  expect(await outbox.status(pool)).toMatchObject({ waiting: 3, refused: 0 })
  broker.moveClock(2 * 3_600_000)
  expect(await values()).toEqual(numbers)
})

test('retry sends rows that were set aside, and their cancellations hold', async () => {
  const { outbox, pool, mq, table, commit, relayAll, values } = await setUp()
  const later = { delayMs: 3_600_000 }
  const [byId, delayed] = await commit(async (client) => {
    for (const value of ['first', 'second']) await outbox.publish(client, 't/a', value)
    await outbox.add(client, 'g', 't/job', 'cancelled by name', { unique: 'n' })
    return [
      await outbox.add(client, 'g', 't/job', 'cancelled by id'),
      await outbox.publish(client, 't/a', '', later),
    ] as const
  })
  await pool.query(`update ${table('outbox')} set error = 'MESSAGE_TOO_LARGE: too large'`)
  expect(await outbox.job(pool, mq, byId).status()).toMatchObject({ state: 'refused', code: 'MESSAGE_TOO_LARGE' })
  const next = await commit(async (client) => {
    for (const each of [byId, delayed, { group: 'g', unique: 'n' }]) await outbox.cancel(client, each)
    return outbox.add(client, 'g', 'next', '', { unique: 'n' })
  })
  await relayAll()
  expect(await outbox.retry(pool, ['2'])).toBe(1)
  await relayAll()
  expect(await outbox.retry(pool)).toBe(3)
  await relayAll()
  expect(await values()).toEqual(['second', 'first'])
  expect(await mq.group('g').counts()).toMatchObject({ cancelled: 2, queued: 1 })
  expect(await mq.group('g').job(next.id).status()).toMatchObject({ state: 'queued' })
  expect(await mq.delayed('t/a').list()).toEqual([])
  await expect(outbox.retry(pool, ['1; drop'])).rejects.toThrow('retry takes an array')
})

test('the metrics count waiting and refused rows', async () => {
  const { outbox, pool, commit, relayAll, pass } = await setUp({}, { 'message-bytes-max': '1KiB' })
  const refused: RefusedMessage[] = []
  await commit((client) => outbox.publish(client, 't/a', 'x'.repeat(2000)))
  await relayAll({ onRefused: (each) => refused.push(each) })
  for (const value of [1, 2]) await commit((client) => outbox.publish(client, 't/a', value))
  await pass(7000)
  const samples = (await outbox.metrics(pool)).match(/^gomq.*/gm)!
  expect(samples[0]).toContain(`{schema="it's \\"odd\\"?`)
  expect(samples.map((line) => line.replace(/\{.*\}/, ''))).toEqual([
    'gomq_outbox_waiting_rows 2',
    expect.stringMatching(/^gomq_outbox_oldest_seconds 7\d{3}(\.|$)/),
    'gomq_outbox_refused_rows 1',
  ])
  expect(refused).toMatchObject([{ seq: '1' }])
})
