import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { expect, test } from 'vitest'
import { readAll } from '../../support/clients/read-all.js'
import { BLACK_HOLE, FaultProxy } from '../../support/faults/fault-proxy.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startDatabase } from '../../support/processes/database.js'

/** Each makes `db` with one connection, and `ask`, by which the application uses it. */
const POOL = `const pool = new (require('pg').Pool)({ connectionString: url, max: 1 }).on('error', () => {});`
const LIBRARIES: Record<string, string> = {
  pg: `${POOL} const db = pool, ask = () => db.query('select 1')`,
  Drizzle: `${POOL} const db = require('drizzle-orm/node-postgres').drizzle(pool), ask = () => db.execute('select 1')`,
  Kysely: `${POOL} const { Kysely, PostgresDialect } = require('kysely')
    const db = new Kysely({ dialect: new PostgresDialect({ pool }) }), ask = () => db.selectFrom('pg_class').selectAll().limit(1).execute()`,
  Knex: `const db = require('knex')({ client: 'pg', connection: url, pool: { min: 0, max: 1 } }), ask = () => db.raw('select 1')`,
  TypeORM: `const db = await new (require('typeorm').DataSource)({ type: 'postgres', url, poolSize: 1 }).initialize(), ask = () => db.query('select 1')`,
  'postgres.js': `const db = (await import('postgres')).default(url, { max: 1 }), ask = () => db.unsafe('select 1')`,
}

const programWith = (library: string) => `
import { createRequire } from 'node:module'
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
const require = createRequire(process.cwd() + '/')
const [url, brokerUrl] = process.argv.slice(1)
${library}
const relay = createOutbox().relay(db, await connect(brokerUrl), { onError: (error) => console.log(error.message) })
process.stdin.on('data', async (line) => {
  await (String(line) === 'close' ? relay.close() : ask())
  console.log('did ' + line)
})`

const IDLE_IN_TRANSACTION = `from pg_stat_activity where state = 'idle in transaction' and state_change < now() - interval '0.5 s'`

test.concurrent.for(Object.keys(LIBRARIES))(
  'with %s a relay outlives hanging neighbours, and leaves the pool usable',
  async (name, context) => {
    const { expect } = context
    const { server, pool, commit } = await startDatabase(context)
    await using broker = await BrokerProcess.start()
    await using link = await FaultProxy.start(new URL(server.url).host)
    const outbox = createOutbox()
    await outbox.migrate(pool)
    const args = [
      '--input-type=module',
      '-e',
      programWith(LIBRARIES[name]!),
      `postgres://postgres@${link.address}/postgres`,
      broker.url,
    ]
    const child = spawn(process.execPath, args, {
      cwd: new URL('../../../../packages/postgres', import.meta.url),
      stdio: ['pipe', 'pipe', 2],
    })
    context.onTestFinished(() => void child.kill('SIGKILL'))
    let said = ''
    child.stdout!.on('data', (chunk) => (said += chunk))
    const ended = once(child, 'exit').then(() => Promise.reject(new Error(`the application has ended: ${said}`)))
    ended.catch(() => {})
    const eventually = (check: () => unknown) => Promise.race([ended, expect.poll(check).toBeTruthy()])
    const order = (value: string) => commit((client) => outbox.publish(client, 'orders', value))
    const drained = () => eventually(async () => (await outbox.status(pool)).waiting === 0)
    const app = async (command: string) => {
      said = ''
      child.stdin!.write(command)
      await eventually(() => said.includes(`did ${command}`))
    }
    await order('first')
    await drained()

    // The database ends the transaction in which the relay waits for the broker.
    process.kill(broker.pid, 'SIGSTOP')
    await order('broker hangs')
    await eventually(
      async () => said !== '' || (await pool.query(`select pg_terminate_backend(pid) ${IDLE_IN_TRANSACTION}`)).rowCount,
    )
    await app('ask')
    process.kill(broker.pid, 'SIGCONT')
    await drained()

    link.silence()
    await order('database is silent')
    await drained()
    await app('ask')

    process.kill(broker.pid, 'SIGSTOP')
    await order('after the end')
    link.treat(undefined, BLACK_HOLE)
    await app('close')
    process.kill(broker.pid, 'SIGCONT')
    expect((await readAll(broker.url, 'orders')).slice(0, 3)).toEqual(['first', 'broker hangs', 'database is silent'])
  },
)

test('a replaced relay cannot undo a later revision', async (context) => {
  const { pool, commit, drained } = await startDatabase(context)
  await using broker = await BrokerProcess.start()
  await using link = await FaultProxy.start(broker.tcp)
  await using late = await connect(`gomq://${link.address}`)
  await using mq = await connect(broker.url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const change = (text: string) =>
    commit((client) => outbox.publish(client, 'index', text, { dedupeId: 'shop', delayMs: 3_600_000, replace: true }))
  // The network goes silent between the fencing and the messages. The relay then waits for this lock.
  const blocker = await pool.connect()
  await change('first')
  await blocker.query('begin; lock gomq.gomq_sent')
  let lastError = ''
  const replaced = outbox.relay(pool, late, { onError: ({ message }) => (lastError = message) })
  await expect.poll(async () => (await pool.query('select from pg_locks where not granted')).rowCount).toBe(1)
  link.treat(undefined, BLACK_HOLE)
  lastError = ''
  await blocker.query('rollback')
  blocker.release()
  await expect.poll(() => lastError).toContain('the broker gave no answer')
  await replaced.close()

  await change('second')
  const relay = outbox.relay(pool, mq)
  await drained(outbox)
  await relay.close()
  link.heal()
  await late.publish('index', 'after the late request')
  await mq.delayed('index').deliverNow((await mq.delayed('index').list()).map(({ offset }) => offset))
  await expect.poll(() => readAll(broker.url, 'index')).toEqual(['after the late request', 'second'])
})
