import type { Outbox } from '@gomq/postgres'
import { missing } from '@gomq/test-support/node'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { expect, type TestContext } from 'vitest'

/** A PostgreSQL for one test. */
export interface Database {
  readonly server: PostgresServer
  readonly pool: pg.Pool
  commit<T>(work: (client: pg.PoolClient) => Promise<T>): Promise<T>
  /** Waits until no row of the outbox waits. */
  drained(outbox: Outbox): Promise<void>
}

/** A pool whose lost connections do not end the test. */
export function quietPool(connectionString: string, options: pg.PoolConfig = {}): pg.Pool {
  const pool = new pg.Pool({ connectionString, ...options })
  return pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}))
}

/** Runs `work` in a transaction of the pool. */
export async function inTransaction<T>(pool: pg.Pool, work: (client: pg.PoolClient) => Promise<T>): Promise<T> {
  const client = await pool.connect()
  try {
    await client.query('begin')
    const result = await work(client)
    await client.query('commit')
    client.release()
    return result
  } catch (error) {
    client.release(true)
    throw error
  }
}

/** Starts a PostgreSQL that ends with the test. Skips the test if none is installed. */
export async function startDatabase({
  skip,
  onTestFinished,
}: Pick<TestContext, 'skip' | 'onTestFinished'>): Promise<Database> {
  skip(missing('postgres') !== undefined, missing('postgres'))
  const server = await PostgresServer.start()
  const pool = quietPool(server.url)
  onTestFinished(() => server.close().then(() => pool.end()))
  return {
    server,
    pool,
    commit: (work) => inTransaction(pool, work),
    drained: (outbox) => expect.poll(async () => (await outbox.status(pool)).waiting).toBe(0),
  }
}
