import { type ChildProcess, spawn } from 'node:child_process'
import { setTimeout as sleep } from 'node:timers/promises'
import { createOutbox } from '@gomq/postgres'
import { SeededRandom } from '@gomq/protocol/testing'
import { PostgresServer } from '@gomq/test-support/postgres'
import { expect, test } from 'vitest'
import { isLong, rounds, seed } from '../../support/campaign.js'
import { readAll } from '../../support/clients/read-all.js'
import { BLACK_HOLE, FaultProxy } from '../../support/faults/fault-proxy.js'
import { archiveArgs, archivedMoment, restoreTo } from '../../support/faults/restored-broker.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { inTransaction, quietPool, startDatabase } from '../../support/processes/database.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

/** An application with a relay and workers. Nothing but `once` keeps an effect from being inserted twice. */
const PROGRAM = `
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import pg from 'pg'
const [url, connectionString] = process.argv.slice(1)
const pool = new pg.Pool({ connectionString, connectionTimeoutMillis: 3000, query_timeout: 3000, idle_in_transaction_session_timeout: 5000 })
pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
const mq = await connect(url, { waitForBrokerMs: 600_000 })
const outbox = createOutbox()
outbox.relay(pool, mq, { onError() {} })
const bill = async (message) => {
  const client = await pool.connect()
  try {
    await client.query('begin')
    if (await outbox.once(client, message)) await client.query('insert into effects values ($1)', [message.text])
    await client.query('commit')
    client.release()
  } catch (error) {
    client.release(true)
    throw error
  }
}
mq.worker('orders', { group: 'billing', from: 'earliest', concurrency: 10, maxAttempts: 1000, retry: { delaysMs: [500] } }, bill).on('error', () => {})
mq.queue('bills', { maxAttempts: 1000, retry: { delaysMs: [500] } }).work(bill, { concurrency: 10 }).on('error', () => {})`

const BILLS = { queue: 'bills', maxAttempts: 1000, retry: { delaysMs: [500] } }

/** Outside a campaign, all faults take too long for one test. */
const PARTS = isLong ? [1] : [1, 2]

test.for(PARTS)('each committed order has one effect, and no application ends: faults %i', async (part, context) => {
  const random = new SeededRandom(seed)
  let { server } = await startDatabase(context)
  const archive = temporaryDirectory()
  await using broker = await BrokerProcess.start({ args: archiveArgs(archive) })
  await using toBroker = await FaultProxy.start(broker.tcp)
  await using toDatabase = await FaultProxy.start(new URL(server.url).host)
  // The writers and the checks reach the primary without the faults of the network.
  await using direct = await FaultProxy.start(toDatabase.target)
  const pool = quietPool(`postgres://postgres@${direct.address}/postgres`, { options: '-c synchronous_commit=local' })
  const apps: ChildProcess[] = []
  const ends: string[] = []
  const start = (i: number) => {
    apps[i]?.kill('SIGKILL')
    const args = [
      '--input-type=module',
      '-e',
      PROGRAM,
      `gomq://${toBroker.address}`,
      `postgres://postgres@${toDatabase.address}/postgres`,
    ]
    const app = (apps[i] = spawn(process.execPath, args, {
      cwd: new URL('.', import.meta.url),
      env: { NODE_NO_WARNINGS: '1' },
      stdio: ['ignore', 'ignore', 2],
    }))
    app.on('exit', (code, signal) => signal === 'SIGKILL' || ends.push(`application ${i} has ended with ${code}`))
  }
  let isWriting = true
  context.onTestFinished(async () => {
    isWriting = false
    for (const app of apps) app.kill('SIGKILL')
    await pool.end()
  })
  const outbox = createOutbox()
  await outbox.migrate(pool)
  await pool.query('create table orders (id int); create table effects (id int)')
  for (const i of [0, 1]) start(i)

  let next = 0
  const write = async () => {
    for (; isWriting; await sleep(50)) {
      const id = next++
      await inTransaction(pool, async (client) => {
        await client.query('insert into orders values ($1)', [id])
        if (id % 4 === 0) await outbox.add(client, BILLS, `${id}`, id % 8 === 0 ? { unique: `${id}` } : {})
        else await outbox.publish(client, 'orders', `${id}`, id % 4 === 1 ? { delayMs: 500 } : {})
        if (id % 11 === 0) throw new Error('rolled back')
      }).catch(() => {})
    }
  }
  const ids = async (table: string) =>
    (await pool.query(`select id from ${table} order by id`)).rows.map(({ id }) => id)
  const suffered: string[] = []
  const progress = async () => {
    const from = next
    const holdUp = async () => {
      const [{ last }] = (await pool.query('select max(id) as last from effects')).rows
      if (last > from || ends.length > 0) return undefined
      return { from, last, next, outbox: await outbox.status(pool) }
    }
    const message = `seed ${seed}, after: ${suffered.join('; ')}`
    await expect.poll(() => holdUp().catch(String), { interval: 200, message }).toEqual(undefined)
    expect(ends).toEqual([])
  }
  /** Long enough that the relay gives up: on the broker after 5 s, and on the database after 15 s. */
  const lasting = async (begin: () => unknown, end: () => unknown, ms: number) => {
    await begin()
    await sleep(ms + random.below(1000))
    await end()
  }
  const switchTo = (proxy: FaultProxy, { url }: PostgresServer) => {
    proxy.target = new URL(url).host
    proxy.cut()
  }
  const newStandby = async () => {
    const standby = await PostgresServer.start(server)
    context.onTestFinished(() => standby.close())
    return standby
  }
  const faults: Record<string, () => unknown> = {
    'the applications are killed': () => [0, 1].map(start),
    'an application is frozen': () =>
      lasting(
        () => apps[0]!.kill('SIGSTOP'),
        () => apps[0]!.kill('SIGCONT'),
        3000,
      ),
    'the broker is killed': () => broker.restart(),
    'the broker is frozen': () =>
      lasting(
        () => process.kill(broker.pid, 'SIGSTOP'),
        () => process.kill(broker.pid, 'SIGCONT'),
        6000,
      ),
    'the broker is silent': () =>
      lasting(
        () => toBroker.treat(undefined, BLACK_HOLE),
        () => toBroker.heal(),
        6000,
      ),
    async 'the broker is restored from its archive'() {
      const moment = await archivedMoment(broker)
      await progress()
      await broker.kill()
      await restoreTo(broker, archive, moment)
      await broker.restart()
    },
    'the database is killed': () => server.restart(),
    'the database is frozen': () =>
      lasting(
        () => server.signal('SIGSTOP'),
        () => server.signal('SIGCONT'),
        3000,
      ),
    'the connections to the database stay silent': () => toDatabase.silence(),
    async 'the applications reach a read-only standby'() {
      const standby = await newStandby()
      await lasting(
        () => switchTo(toDatabase, standby),
        () => switchTo(toDatabase, server),
        3000,
      )
      await standby.close()
    },
    async 'a standby is promoted'() {
      const standby = await newStandby()
      // An effect whose commit was confirmed must be on the standby. The writers do not wait for it.
      await pool.query("alter system set synchronous_standby_names = '*'")
      await pool.query('select pg_reload_conf()')
      const senders = async () =>
        (await pool.query("select pid from pg_stat_replication where sync_state = 'sync'")).rows
      await expect.poll(senders).toHaveLength(1)
      await progress()
      const [{ pid }] = await senders()
      // The standby falls behind, and never gets the last commits.
      await lasting(
        () => process.kill(pid, 'SIGSTOP'),
        () => Promise.all([server.close(), process.kill(pid, 'SIGKILL')]),
        1000,
      )
      const own = quietPool(standby.url)
      await own.query('select pg_promote(true, 600)').finally(() => own.end())
      server = standby
      for (const proxy of [toDatabase, direct]) switchTo(proxy, server)
    },
  }
  const writers = Array.from({ length: 4 }, write)
  for (let round = 0; round < rounds(8); round++)
    for (const left = Object.keys(faults).filter((_, i) => i % PARTS.length === part - 1); left.length > 0;) {
      await progress()
      suffered.push(...left.splice(random.below(left.length), 1))
      await faults[suffered.at(-1)!]!()
    }
  await progress()
  isWriting = false
  await Promise.all(writers)

  const orders = await ids('orders')
  const lacking = async () => (await pool.query('select id from orders except select id from effects')).rows
  await expect.poll(lacking, { interval: 500, message: `seed ${seed}` }).toEqual([])
  await expect.poll(() => outbox.status(pool)).toMatchObject({ waiting: 0, refused: 0 })
  // A standby may lack the last commits of its primary, which the broker has got.
  const committed = new Set(orders)
  const effects = await ids('effects')
  expect(
    effects.filter((id) => committed.has(id)),
    `seed ${seed}`,
  ).toEqual(orders)
  expect(effects.filter((id) => id % 11 === 0)).toEqual([])
  const messages = await readAll(broker.url, 'orders')
  expect([new Set(messages).size, ends]).toEqual([messages.length, []])
})
