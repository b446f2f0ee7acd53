import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import type pg from 'pg'
import { expect, test } from 'vitest'
import { isSince } from '../../../../releases/versions.js'
import { readAll } from '../../../support/clients/read-all.js'
import { BrokerProcess } from '../../../support/processes/broker-process.js'
import { inTransaction, quietPool } from '../../../support/processes/database.js'
import { HostedBroker } from '../../../support/released/hosted-broker.js'
import { isMissing, pack, Release, unpacked } from '../../../support/released/release.js'
import { sharedDatabase } from '../../../support/released/shared-database.js'
import { releasesWith } from '../../../support/released/stored-files.js'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const emptyDatabase = sharedDatabase()

const HOUR_MS = 3_600_000
const TABLES = ['gomq.gomq_outbox', 'gomq.gomq_handled']
const HANDLED = { headers: {}, offset: 7, timestamp: 1_700_000_000_000 } as never

/** The tables of a release's outbox, and what its calls returned. */
interface LeftOutbox {
  readonly writtenAtMs: number
  readonly sql: string
  readonly rows: Readonly<Record<string, unknown[]>>
  readonly jobs: Readonly<Record<'child' | 'parent' | 'cancelled', string>>
}

async function write(version: string, pool: pg.Pool): Promise<void> {
  using release = new Release(version)
  const outbox = (await release.postgres()).createOutbox()
  await outbox.migrate(pool)
  const tx = await pool.connect()
  await tx.query('begin')
  await outbox.publish(tx, 'orders', { id: 1, at: new Date(5) }, { key: 'ann', headers: { shop: 'eu' } })
  for (const text of ['first', 'again']) await outbox.publish(tx, 'orders', text, { dedupeId: 'order-2' })
  await outbox.publish(tx, 'reminders', 'kept', { delayMs: HOUR_MS })
  await outbox.cancel(tx, await outbox.publish(tx, 'reminders', 'cancelled', { delayMs: HOUR_MS }))
  const child = await outbox.add(tx, 'billing', 'bills', 'child', { unique: 'bill-1' })
  const parent = await outbox.add(tx, 'billing', 'bills', 'parent', { after: [child.id] })
  const cancelled = await outbox.add(tx, 'billing', 'bills', 'cancelled', { delayMs: HOUR_MS })
  await outbox.cancel(tx, cancelled)
  await outbox.once(tx, HANDLED, { group: 'billing' })
  if (isSince(version, '0.13.0')) await outbox.once(tx, HANDLED, { group: 'billing', step: 'paid' })
  await tx.query('commit')
  tx.release()
  const rows: Record<string, unknown[]> = {}
  for (const table of TABLES) rows[table] = (await pool.query(`select json_agg(t) as r from ${table} t`)).rows[0].r
  await pool.query('drop schema gomq cascade')
  const jobs = { child: child.id, parent: parent.id, cancelled: cancelled.id }
  pack(version, 'outbox', temporaryDirectory(), { writtenAtMs: Date.now(), sql: outbox.sql, rows, jobs })
}

/** Creates the tables of a release, with its rows as if they had just been written. */
async function load(version: string, pool: pg.Pool): Promise<LeftOutbox> {
  const { left } = unpacked<LeftOutbox>(version, 'outbox')
  await pool.query(left.sql)
  for (const table of TABLES)
    await pool.query(
      `insert into ${table} overriding system value select * from json_populate_recordset(null::${table}, $1)`,
      [JSON.stringify(left.rows[table])],
    )
  await pool.query("select setval(pg_get_serial_sequence('gomq.gomq_outbox', 'seq'), max(seq)) from gomq.gomq_outbox")
  // A delay counts from the time of its row, by the clock of the database.
  await pool.query('update gomq.gomq_outbox set created_at = created_at + (now() - $1::timestamptz)', [
    new Date(left.writtenAtMs),
  ])
  return left
}

test.for(releasesWith('outbox'))(
  'the relay of this version sends the rows that the outbox of release %s has left',
  async (version, context) => {
    const { pool } = await emptyDatabase(context)
    if (isMissing(version, 'outbox')) await write(version, pool)
    const left = await load(version, pool)

    await using broker = await HostedBroker.start(temporaryDirectory(), left)
    await using mq = await connect(broker.url)
    // The database has today's time, which may be years after the rows were written.
    const outbox = createOutbox({ onceKeepMs: 1e6 * HOUR_MS })
    await outbox.migrate(pool)
    const relay = outbox.relay(pool, mq)
    await expect.poll(() => outbox.status(pool)).toMatchObject({ waiting: 0, refused: 0 })
    await relay.close()

    const orders = []
    for await (const { value, key, headers } of await mq.subscribe('orders', { from: 'earliest', untilEnd: true }))
      orders.push({ value, key, shop: headers?.['shop'] })
    expect(orders).toMatchObject([{ value: { id: 1, at: new Date(5) }, key: 'ann', shop: 'eu' }, { value: 'first' }])
    expect(await mq.delayed('reminders').list()).toHaveLength(1)
    const billing = mq.group('billing')
    const states = Object.values(left.jobs).map(async (id) => (await billing.job(id).status()).state)
    expect(await Promise.all(states)).toEqual(['queued', 'blocked', 'cancelled'])
    mq.worker('bills', { group: 'billing' }, ({ text }) => text)
    expect(await billing.job(left.jobs.parent).result()).toBe('parent')
    const tx = await pool.connect()
    await tx.query('begin')
    expect(await outbox.once(tx, HANDLED, { group: 'billing' }), 'it was handled before').toBe(false)
    const isNew = await outbox.once(tx, HANDLED, { group: 'billing', step: 'paid' })
    expect(isNew, 'a step has its own note').toBe(!isSince(version, '0.13.0'))
    tx.release(true)
  },
)

test('the tables of release 0.4.0 are upgraded while a relay runs, and work until then', async (context) => {
  const { server, pool, drained } = await emptyDatabase(context)
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const outbox = createOutbox()
  await load('0.4.0', pool)
  await pool.query(`create user shop; grant usage on schema gomq to shop;
    grant select, insert, update, delete on gomq.gomq_outbox, gomq.gomq_handled to shop`)
  const limited = quietPool(server.url.replace('postgres@', 'shop@'))
  context.onTestFinished(() => limited.end())
  let count = 0
  const order = async () => {
    await inTransaction(limited, (tx) => outbox.publish(tx, 'later', `${count++}`, { dedupeId: `${count}` }))
    await drained(outbox)
  }
  const errors: Error[] = []
  const options = { onError: (error: Error) => errors.push(error) }
  await outbox.migrate(limited)
  await expect(outbox.job(limited, mq, { queue: 'q', unique: 'n' }).status()).rejects.toThrow('run outbox.migrate')
  const relay = outbox.relay(limited, mq, options)
  await order()
  expect(await readAll(broker.url, 'orders'), 'the rows of the release').toHaveLength(2)
  // Each try gives up if the relay holds the table.
  await expect
    .poll(() =>
      outbox
        .migrate(pool)
        .then(() => pool.query('select from gomq.gomq_relay'))
        .then(
          () => true,
          () => false,
        ),
    )
    .toBe(true)
  for (let i = 0; i < 10; i++) await order()
  const kept = async () => (await pool.query('select from gomq.gomq_sent')).rowCount!
  const before = await kept()
  await order()
  await relay.close()
  expect([errors, await kept()]).toEqual([[], before + 1])
  expect(await readAll(broker.url, 'later')).toEqual(Array.from({ length: count }, (_, i) => `${i}`))
})
