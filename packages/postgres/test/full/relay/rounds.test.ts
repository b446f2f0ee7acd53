import { expect, onTestFinished, test } from 'vitest'
import { RelayDatabase } from '../../../src/database/relay-database.js'
import { Tables } from '../../../src/database/tables.js'
import { Rounds } from '../../../src/relay/rounds.js'
import { type Setting, usePostgres } from '../harness/setting.js'

const setUp = usePostgres()
/** The broker would store this message each time. */
const UNRECOGNISED = { dedupeId: 'shop', delayMs: 1, replace: true }
const FAIL = `create or replace function fail() returns trigger language plpgsql as 'begin raise ''no room''; end'`
const SKIP = `create or replace function skip() returns trigger language plpgsql as 'begin return null; end'`

test.each([
  ['a statement fails', `${FAIL}; create trigger fault before delete on % for each row execute function fail()`],
  [
    'the commit fails',
    `${FAIL}; create constraint trigger fault after delete on % initially deferred for each row execute function fail()`,
  ],
  [
    'the rows stay without an error',
    `${SKIP}; create trigger fault before delete on % for each row execute function skip()`,
  ],
])('a relay sends nothing more while it cannot note a row because %s', async (_, fault) => {
  const { outbox, pool, mq, table, commit, relay, values } = await setUp()
  await pool.query(fault.replace('%', () => table('outbox')))
  await commit((client) => outbox.publish(client, 't/a', 'first', UNRECOGNISED))
  const errors: string[] = []
  relay({ onError: ({ message }) => errors.push(message) })
  await expect.poll(() => errors.length).toBeGreaterThan(0)
  await commit((client) => outbox.publish(client, 'later', ''))
  await expect.poll(() => errors.length).toBeGreaterThan(2)
  expect(errors.at(-1)).toContain('cannot note what it sends')
  expect((await (await mq.subscribe('later', { from: 'earliest', untilEnd: true })).next()).done).toBe(true)
  await pool.query(`drop trigger fault on ${table('outbox')}`)
  expect(await values()).toEqual(['first'])
})

test('a relay on a read-only database sends nothing, and says why', async () => {
  const { outbox, server, mq, poolOf, commit, relay } = await setUp()
  await commit((client) => outbox.publish(client, 't/a', 1))
  const errors: string[] = []
  relay(
    { onError: ({ message }) => errors.push(message) },
    poolOf(`${server.url}?options=${encodeURIComponent('-c default_transaction_read_only=on')}`),
  )
  await expect.poll(() => errors[0]).toMatch(/cannot note what it sends.*read-only/)
  expect((await (await mq.subscribe('t/a', { from: 'earliest', untilEnd: true })).next()).done).toBe(true)
})

test('listeners that throw or reject stop nothing', async () => {
  const { outbox, commit, relay, values } = await setUp({}, { 'message-bytes-max': '1KiB' })
  const errors: string[] = []
  relay({
    onRefused: () => Promise.reject(new Error('listener')) as never,
    onError: ({ message }) => errors.push(message),
  })
  await commit((client) => outbox.publish(client, 't/a', 'x'.repeat(2000)))
  await expect.poll(() => errors).toEqual([expect.stringContaining('listener')])
  await commit((client) => outbox.publish(client, 't/a', 1))
  expect(await values()).toEqual([1])
})

test('sent rows are kept for keepSentMs', async () => {
  const { outbox, pool, table, commit, relayAll, relay, pass } = await setUp()
  for (const [topic, seconds] of Object.entries({ old: 2000, new: 2000 })) {
    await commit((client) => outbox.publish(client, topic, ''))
    await relayAll()
    await pass(seconds)
  }
  relay({ keepSentMs: 3_600_000 })
  await expect
    .poll(async () => (await pool.query(`select target from ${table('sent')}`)).rows)
    .toEqual([{ target: 'new' }])
})

/** A relay whose rounds the test starts. */
function roundsOf({ pool, schema, mq }: Setting): Rounds {
  const database = new RelayDatabase(pool, { channel: 'none', wake() {} })
  onTestFinished(() => database.close())
  return new Rounds(database, new Tables(schema), mq, {
    dedupeMs: 1000,
    keepSentMs: 1e9,
    onRefused() {},
    warn() {},
  })
}

test('a row that has got the seq of a sent one, as on a promoted standby, is not noted in its place', async () => {
  const setting = await setUp()
  const { outbox, pool, table, commit, values } = setting
  const rounds = roundsOf(setting)
  await pool.query(
    `${FAIL}; create trigger fault before delete on ${table('outbox')} for each row execute function fail()`,
  )
  await commit((client) => outbox.publish(client, 't/a', 'first'))
  const drain = async () => {
    while (await rounds.next());
  }
  await expect(drain()).rejects.toThrow('cannot note what it sends')
  await pool.query(`drop trigger fault on ${table('outbox')}; truncate ${table('outbox')} restart identity`)
  await commit((client) => outbox.publish(client, 't/a', 'second'))
  await drain()
  expect(await values()).toEqual(['first', 'second'])
})

test('after a failure of the database a relay compares the sent rows with the log at once', async () => {
  const setting = await setUp()
  const { outbox, pool, table, commit } = setting
  const rounds = roundsOf(setting)
  await commit((client) => outbox.publish(client, 't/a', ''))
  while (await rounds.next());
  await pool.query(`alter table ${table('outbox')} rename entry to away`)
  await expect(rounds.next()).rejects.toThrow('entry')
  // A promoted standby may not know that the row was sent again after a restore.
  await pool.query(`alter table ${table('outbox')} rename away to entry; update ${table('sent')} set log_run = 'lost'`)
  // The first round takes the lease again.
  for (const _ of ['join', 'compare']) await rounds.next()
  expect(await outbox.status(pool)).toMatchObject({ waiting: 1 })
})
