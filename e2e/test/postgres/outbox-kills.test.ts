import { type ChildProcess, spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { missing } from '@gomq/test-support/node'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { BrokerProcess } from '../support/processes/broker-process.js'

const TRANSACTIONS = process.env['GOMQ_LONG'] === '1' ? 100_000 : 2_000
/** Each of the four kinds of process is killed equally often. */
const KILLS = TRANSACTIONS > 2_000 ? 24 : 4

/** A relay or a worker. Nothing but `once` keeps an effect from being inserted twice. */
const PROGRAM = `
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import pg from 'pg'
const [role, url, connectionString] = process.argv.slice(1)
const pool = new pg.Pool({ connectionString }).on('error', () => {}).on('connect', (c) => c.on('error', () => {}))
const mq = await connect(url, { waitForBrokerMs: 600_000 })
const outbox = createOutbox()
if (role === 'relay') outbox.relay(pool, mq, { onError() {} })
else mq.worker('orders', { group: 'billing', from: 'earliest', concurrency: 10, maxAttempts: 1000 }, async (message) => {
  const client = await pool.connect()
  try {
    await client.query('begin')
    if (await outbox.once(client, message)) await client.query('insert into effects values ($1)', [message.value])
    await client.query('commit')
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
})`

test('each committed row has one message and one effect, whatever is killed', async ({ skip }) => {
  if (missing('postgres') !== undefined) skip(missing('postgres'))
  const server = await PostgresServer.start()
  await using broker = await BrokerProcess.start()
  const pool = new pg.Pool({ connectionString: server.url, max: 20 })
  pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
  const children: ChildProcess[] = []
  onTestFinished(async () => {
    for (const child of children) child.kill('SIGKILL')
    await pool.end()
    await server.close()
  })
  const outbox = createOutbox()
  await outbox.migrate(pool)
  await pool.query('create table orders (id int); create table effects (id int)')
  const start = (i: number) => {
    children[i]?.kill('SIGKILL')
    const args = ['--input-type=module', '-e', PROGRAM, i < 2 ? 'relay' : 'worker', broker.url, server.url]
    children[i] = spawn(process.execPath, args, { cwd: new URL('.', import.meta.url), stdio: ['ignore', 'ignore', 2] })
  }
  for (const i of [0, 1, 2, 3]) start(i)

  let next = 0
  let allowed = 0
  const write = async () => {
    while (next < TRANSACTIONS) {
      const client = next < allowed ? await pool.connect().catch(() => undefined) : undefined
      if (client === undefined) {
        await sleep(20)
        continue
      }
      const id = next++
      try {
        await client.query('begin')
        await client.query('insert into orders values ($1)', [id])
        await outbox.publish(client, 'orders', id)
        await client.query(id % 10 === 0 ? 'rollback' : 'commit')
        client.release()
      } catch {
        client.release(true)
      }
    }
  }
  const count = async (table: string) => Number((await pool.query(`select count(*) from ${table}`)).rows[0].count)
  const kill = async () => {
    const faults = [() => [0, 1].map(start), () => [2, 3].map(start), () => broker.restart(), () => server.restart()]
    for (let i = 0; i < KILLS; i++) {
      // Each kill comes while the writers are at work, and after the workers have made progress again.
      const before = await count('effects').catch(() => 0)
      allowed = ((i + 1) * TRANSACTIONS) / KILLS
      while (next < allowed - TRANSACTIONS / KILLS / 2 || (await count('effects').catch(() => 0)) <= before)
        await sleep(50)
      await faults[i % faults.length]!()
    }
  }
  await Promise.all([kill(), ...Array.from({ length: 20 }, write)])

  const ids = async (table: string) =>
    (await pool.query(`select id from ${table} order by id`)).rows.map(({ id }) => id)
  const orders = await ids('orders')
  expect(orders.length).toBeGreaterThan(TRANSACTIONS * 0.8)
  await expect.poll(() => outbox.status(pool)).toMatchObject({ waiting: 0, refused: 0 })
  await expect.poll(() => count('gomq.gomq_handled'), { timeout: 600_000, interval: 250 }).toBe(orders.length)
  expect(await ids('effects')).toEqual(orders)
  const mq = await connect(broker.url)
  await mq.publish('orders', -1)
  const messages: number[] = []
  for await (const { value } of await mq.subscribe<number>('orders', { from: 'earliest' })) {
    if (value === -1) break
    messages.push(value)
  }
  await mq.close()
  expect(messages.sort((a, b) => a - b)).toEqual(orders)
})
