import type { Message } from '@gomq/client'
import { defineContract, postgres15, postgresDriver } from '@prisma/orm-postgres/contract-builder'
import prisma from '@prisma/orm-postgres/runtime'
import { drizzle } from 'drizzle-orm/node-postgres'
import { drizzle as drizzleOverPostgresJs } from 'drizzle-orm/postgres-js'
import { drizzle as drizzle1 } from 'drizzle-orm-1/node-postgres'
import { drizzle as drizzle1OverPostgresJs } from 'drizzle-orm-1/postgres-js'
import knex from 'knex'
import { Kysely, PostgresDialect } from 'kysely'
import pg from 'pg'
import postgres from 'postgres'
import { DataSource } from 'typeorm'
import { expect, test } from 'vitest'
import { usePostgres } from '../harness/setting.js'

const setUp = usePostgres()

type Work = (transaction: object) => Promise<void>
type Opened = [pool: object, transact: (work: Work) => Promise<unknown>, close: () => Promise<unknown>]

async function openedDrizzle(db: { transaction: Opened[1]; $client: { end: Opened[2] } }): Promise<Opened> {
  return [db, (work) => db.transaction(work), () => db.$client.end()]
}

const LIBRARIES: Record<string, (url: string) => Promise<Opened>> = {
  async 'postgres.js'(url) {
    const db = postgres(url)
    return [db, (work) => db.begin(work), () => db.end()]
  },
  async Prisma(url) {
    const contract = defineContract({ requiredCapabilities: [...postgres15, ...postgresDriver], models: {} })
    const db = prisma({ url, contract })
    return [db, (work) => db.transaction(work), () => db.close()]
  },
  Drizzle: (url) => openedDrizzle(drizzle(url)),
  'Drizzle over postgres.js': (url) => openedDrizzle(drizzleOverPostgresJs(url)),
  'Drizzle 1': (url) => openedDrizzle(drizzle1(url)),
  'Drizzle 1 over postgres.js': (url) => openedDrizzle(drizzle1OverPostgresJs(url)),
  async Kysely(connectionString) {
    const db = new Kysely({ dialect: new PostgresDialect({ pool: new pg.Pool({ connectionString }) }) })
    return [db, (work) => db.transaction().execute(work), () => db.destroy()]
  },
  async Knex(connection) {
    const db = knex({ client: 'pg', connection })
    return [db, (work) => db.transaction(work), () => db.destroy()]
  },
  async TypeORM(url) {
    const db = await new DataSource({ type: 'postgres', url, driver: pg }).initialize()
    return [db, (work) => db.transaction(work), () => db.destroy()]
  },
}

test.each(Object.keys(LIBRARIES))('%s migrates, publishes, notes and relays', async (name) => {
  const { server, outbox, mq, schema, pool, values } = await setUp()
  await pool.query(`drop schema ${pg.escapeIdentifier(schema)} cascade`)
  const [db, transact, close] = await LIBRARIES[name]!(server.url)
  await outbox.migrate(db)
  await expect(outbox.publish(db, 't/a', 0)).rejects.toThrow('this is a pool')
  const message = { offset: 1, timestamp: 2, headers: null } as Message
  const handle = async (transaction: object, value: unknown) => {
    if (await outbox.once(transaction, message, { group: 'g' })) await outbox.publish(transaction, 't/a', value)
  }
  const failing = transact(async (transaction) => {
    await handle(transaction, 'rolled back')
    throw new Error('undo')
  })
  await expect(failing).rejects.toThrow('undo')
  for (const value of ['first\0', 'second']) await transact((transaction) => handle(transaction, value))
  expect((await outbox.status(db)).waiting).toBe(1)
  const relay = outbox.relay(db, mq)
  expect(await values()).toEqual(['first\0'])
  await relay.close()
  await close()
})

test.each(Object.keys(LIBRARIES))('%s adds many jobs at once', async (name) => {
  const { server, outbox, mq, relayAll } = await setUp()
  // PgBouncer refuses the startup parameters of Prisma.
  const url = name === 'Prisma' ? server.url : await server.startBouncer('transaction')
  const [db, transact, close] = await LIBRARIES[name]!(url)
  const queue = mq.queue<string>('q')
  const jobs = ['a', 'b', 'c'].map((value) => ({ value, unique: value }))
  await expect(outbox.addAll(db, queue, jobs)).rejects.toThrow('this is a pool')
  await transact(async (transaction) => void (await outbox.addAll(transaction, queue, jobs)))
  await close()
  await relayAll()
  expect(await Array.fromAsync(queue.jobs())).toMatchObject(jobs)
})

const LISTENING = ['postgres.js', 'Drizzle', 'Drizzle over postgres.js', 'TypeORM']

test.each(LISTENING)('a commit wakes the relay of %s on a direct connection', async (name) => {
  const { server, outbox, mq, commit, drained } = await setUp()
  const [db, , close] = await LIBRARIES[name]!(server.url)
  const relay = outbox.relay(db, mq, { pollMs: 1e9 })
  for (const value of [1, 2, 3, 4]) {
    await commit((client) => outbox.publish(client, 't/a', value))
    await drained()
  }
  await relay.close()
  await close()
})

test.each(LISTENING.flatMap((name) => (['transaction', 'session'] as const).map((mode) => [name, mode] as const)))(
  'the relay of %s polls through PgBouncer in %s mode, and no connection listens',
  async (name, mode) => {
    const { server, outbox, mq, commit, drained, poolOf, pool } = await setUp()
    const url = await server.startBouncer(mode)
    const [db, , close] = await LIBRARIES[name]!(url)
    const relay = outbox.relay(db, mq, { pollMs: 20 })
    for (const value of [1, 2, 3]) {
      await commit((client) => outbox.publish(client, 't/a', value))
      await drained()
    }
    // In session mode, postgres.js would listen on a connection that no other client gets.
    expect((await pool.query(`select query from pg_stat_activity where query ilike 'listen %'`)).rows).toEqual([])
    // Open transactions take all of PgBouncer's idle connections to the server.
    const pooled = poolOf(url)
    const clients = await Promise.all(Array.from({ length: 8 }, () => pooled.connect()))
    const channels: unknown[] = []
    for (const client of clients) {
      await client.query('begin')
      channels.push(...(await client.query('select pg_listening_channels()')).rows)
    }
    for (const client of clients) client.release(true)
    await relay.close()
    await close()
    expect(channels).toEqual([])
  },
)

test('an unknown object gets the list of libraries, even if it has a method query', async () => {
  const { outbox } = await setUp()
  const refusal = { code: 'INVALID_ARGUMENT', message: expect.stringContaining('pg, postgres.js, Prisma') }
  const takesPlans = { query: (plan: { meta: { target: string } }) => plan.meta.target }
  const isLazy = { query: () => ({ execute() {} }) }
  for (const db of [{}, takesPlans, isLazy]) {
    await expect(outbox.publish(db, 't/a', 0)).rejects.toMatchObject(refusal)
    await expect(outbox.migrate(db)).rejects.toMatchObject(refusal)
  }
})

test('a wrapper of pg works, and keeps the errors of the database', async () => {
  const { outbox, pool, commit } = await setUp()
  const wrapped = (client: pg.Client) => ({ query: (text: string, values: string[]) => client.query(text, values) })
  await commit((client) => outbox.publish(wrapped(client), 't/a', 0))
  expect((await outbox.status(pool)).waiting).toBe(1)
  const readOnly = commit(async (client) => {
    await client.query('set transaction read only')
    await outbox.publish(wrapped(client), 't/a', 0)
  })
  await expect(readOnly).rejects.toMatchObject({ code: '25006' })
})

test('rows that the outbox cannot read are an error, not an empty table', async () => {
  const { server, outbox, mq, pool } = await setUp()
  const asArrays = (text: string, values: string[]) => pool.query({ text, values, rowMode: 'array' })
  await expect(outbox.status(asArrays)).rejects.toThrow('cannot read the rows')
  const renaming = postgres(server.url, { transform: postgres.toPascal })
  await expect(outbox.status(renaming)).rejects.toThrow('cannot read the rows')
  const errors: string[] = []
  const relay = outbox.relay(renaming, mq, { onError: ({ message }) => void errors.push(message) })
  await expect.poll(() => errors[0]).toContain('cannot read the rows')
  await relay.close()
  await renaming.end()
})
