import { expect, test } from 'vitest'
import { packEntry, type Sending, unpackEntry } from '../../../src/entry.js'
import type { RefusedMessage } from '../../../src/index.js'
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
  expect(await outbox.retry(pool)).toBe(1)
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
    'gomq_outbox_withheld_rows 0',
  ])
  expect(refused).toMatchObject([{ seq: '1' }])
})

const SMALL = { 'message-bytes-max': '1KiB' }
const LARGE = 'x'.repeat(2000)

test('a cancellation clears a refused job or message, and a parent sees a cancelled child', async () => {
  const { outbox, pool, mq, commit, relayAll, values } = await setUp({}, SMALL)
  const [queue, name] = [{ queue: 'q' }, { queue: 'q', unique: 'n' }]
  const [large, orphan, message] = await commit(async (client) => {
    await outbox.add(client, queue, LARGE, { unique: 'n' })
    return [
      await outbox.add(client, queue, LARGE),
      await outbox.add(client, queue, '', { after: ['0'.repeat(24)] }),
      await outbox.publish(client, 't/a', LARGE),
    ] as const
  })
  await relayAll({ onRefused() {} })
  expect(await outbox.status(pool)).toMatchObject({ refused: 4 })
  await commit(async (client) => {
    for (const each of [large, orphan, message, name]) await outbox.cancel(client, each)
  })
  await relayAll()
  const parent = await commit((client) => outbox.add(client, queue, '', { after: [large.id], onChildFailure: 'run' }))
  await relayAll()
  expect(await outbox.status(pool)).toMatchObject({ refused: 0 })
  for (const each of [large, orphan, name])
    expect(await outbox.job(pool, mq, each).status()).toMatchObject({ state: 'cancelled' })
  await expect.poll(() => outbox.job(pool, mq, parent).status()).toMatchObject({ state: 'queued' })
  expect(await values()).toEqual([])
})

test('any refused row is cleared by its seq if the transaction commits, and a waiting row is not', async () => {
  const { outbox, pool, mq, table, begin, commit, relayAll, values } = await setUp({}, SMALL)
  const job = await commit((client) => outbox.add(client, { queue: 'q' }, LARGE))
  await pool.query(`insert into ${table('outbox')} (target, entry) values ('t/a', 'unreadable')`)
  const refused: RefusedMessage[] = []
  await relayAll({ onRefused: (each) => refused.push(each) })
  await commit((client) => outbox.publish(client, 't/a', 'waiting'))
  for (const [end, left] of Object.entries({ rollback: 2, commit: 0 })) {
    const client = await begin()
    for (const each of [...refused, { seq: 3 }]) await outbox.cancel(client, each)
    await client.query(end)
    expect(await outbox.status(pool)).toMatchObject({ refused: left })
  }
  await relayAll()
  expect(await outbox.job(pool, mq, job).status()).toMatchObject({ state: 'cancelled' })
  expect(await values()).toEqual(['waiting'])
})

test('a cancelled job that the broker still refuses does not count, and goes after keepSentMs', async () => {
  const { outbox, pool, mq, table, commit, relayAll, relay, pass } = await setUp()
  const job = await commit((client) => outbox.add(client, 'g', 't/a', ''))
  const [{ entry }] = (await pool.query(`select encode(entry, 'base64') as entry from ${table('outbox')}`)).rows
  const unsendable = packEntry({ ...(unpackEntry(entry) as Sending), topic: 't/#' })
  await pool.query(`update ${table('outbox')} set entry = decode('${unsendable}', 'base64')`)
  await commit((client) => outbox.cancel(client, job))
  const refused: RefusedMessage[] = []
  await relayAll({ onRefused: (each) => refused.push(each) })
  expect([refused.length, await outbox.retry(pool), (await outbox.status(pool)).refused]).toEqual([1, 0, 0])
  expect(await outbox.job(pool, mq, job).status()).toMatchObject({ state: 'cancelled' })
  await pass(7200)
  relay({ keepSentMs: 3_600_000 })
  await expect.poll(async () => (await pool.query(`select from ${table('outbox')}`)).rowCount).toBe(0)
})

test('children that the broker gets without their parent outlast keep, and the others do not', async () => {
  const { outbox, mq, commit, relayAll } = await setUp({}, SMALL)
  const pages = mq.queue('pages', { keep: { done: { count: 0 } } })
  const addFlow = async (value: string) => {
    const child = await commit(async (client) => {
      const { id } = await outbox.add(client, pages, '', { keepMs: 7 * 86_400_000 })
      await outbox.add(client, pages, value, { after: [id] })
      return pages.job(id)
    })
    await relayAll({ onRefused() {} })
    return child
  }
  const [early, other] = [await addFlow(LARGE), await addFlow('')]
  pages.work(() => 1)
  await expect.poll(() => other.status().catch(({ code }) => code)).toBe('NO_SUCH_JOB')
  expect(await early.result()).toBe(1)
})
