import { startTestBroker, type TestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient, type Message } from '@gomq/client'
import { missing } from '@gomq/test-support/node'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { afterAll, beforeEach, expect, onTestFinished } from 'vitest'
import { createOutbox, type Outbox, type OutboxOptions, type RelayOptions } from '../../../src/index.js'

/** A database, a broker and an outbox for one test. */
export interface Setting {
  readonly server: PostgresServer
  readonly broker: TestBroker
  readonly mq: GomqClient
  readonly pool: pg.Pool
  readonly outbox: Outbox
  readonly schema: string
  poolOf(url: string): pg.Pool
  /** A connection in a new transaction. */
  begin(): Promise<pg.Client>
  commit<T>(work: (client: pg.Client) => Promise<T>): Promise<T>
  relay(options?: RelayOptions, pool?: object): void
  /** Runs a relay until no row waits. */
  relayAll(options?: RelayOptions): Promise<void>
  drained(): Promise<void>
  /** Sends all rows again to an empty broker, and returns its client. */
  replaceBroker(before?: (mq: GomqClient) => Promise<unknown>): Promise<GomqClient>
  /** The quoted name of one of the outbox's tables. */
  table(name: 'outbox' | 'sent' | 'handled' | 'log' | 'leases'): string
  /** Makes all rows older. */
  pass(seconds: number): Promise<void>
  /** Waits for the outbox to be empty, and returns all that the broker has under `t/`. */
  messages(): Promise<Message[]>
  values(): Promise<unknown[]>
}

/** Gives the file a PostgreSQL. Returns the function that sets a test up. */
export function usePostgres(): (options?: OutboxOptions, flags?: Record<string, string>) => Promise<Setting> {
  let starting: Promise<PostgresServer> | undefined
  let count = 0
  beforeEach(({ skip }) => {
    const reason = missing('postgres') ?? missing('pgbouncer')
    if (reason !== undefined) skip(reason)
  })
  afterAll(async () => (await starting)?.close())
  return async (options = {}, flags = {}) => {
    const server = await (starting ??= PostgresServer.start())
    const ends: (() => unknown)[] = []
    onTestFinished(async () => {
      for (const end of ends.reverse()) await end()
    })
    const poolOf = (connectionString: string) => {
      const made = new pg.Pool({ connectionString })
      ends.push(() => made.end())
      return made
    }
    const startBroker = async () => {
      const broker = await startTestBroker({ options: flags })
      const mq = await connect(broker.url)
      ends.push(
        () => broker.stop(),
        () => mq.close(),
      )
      return { broker, mq }
    }
    const { broker, mq } = await startBroker()
    const pool = poolOf(server.url)
    const schema = `it's "odd"? $1 ${count++}`
    const outbox = createOutbox({ schema, ...options })
    await outbox.migrate(pool)
    const begin = async () => {
      const client = new pg.Client(server.url).on('error', () => {})
      await client.connect()
      ends.push(() => client.end())
      await client.query('begin')
      return client
    }
    const drained = () => expect.poll(async () => (await outbox.status(pool)).waiting).toBe(0)
    const relayAll = async (how: RelayOptions = {}, to = mq) => {
      const relay = outbox.relay(pool, to, { pollMs: 20, ...how })
      await drained()
      await relay.close()
    }
    const commit: Setting['commit'] = async (work) => {
      const client = await begin()
      const result = await work(client)
      await client.query('commit')
      return result
    }
    const table = (name: string) => `${pg.escapeIdentifier(schema)}.gomq_${name}`
    const messages = async () => {
      await drained()
      await mq.publish('t/end', '')
      const all: Message[] = []
      for await (const message of await mq.subscribe('t/#', { from: 'earliest' })) {
        if (message.topic === 't/end') break
        all.push(message)
      }
      return all
    }
    return {
      ...{ server, broker, mq, pool, outbox, schema, poolOf, begin, drained, messages, table, commit, relayAll },
      async pass(seconds) {
        const earlier = (...columns: string[]) => columns.map((each) => `${each} = ${each} - interval '${seconds} s'`)
        await pool.query(`update ${table('outbox')} set ${earlier('created_at', 'committed_at')};
          update ${table('sent')} set ${earlier('created_at', 'committed_at', 'sent_at', 'holds_until')}`)
      },
      values: async () => (await messages()).map(({ value }) => value),
      async replaceBroker(before) {
        const { mq: other } = await startBroker()
        await before?.(other)
        await outbox.resend(pool, other)
        // It is sent after all lost rows.
        await commit((client) => outbox.publish(client, 'last', ''))
        await relayAll({}, other)
        return other
      },
      relay(how = {}, from = pool) {
        const relay = outbox.relay(from, mq, { pollMs: 20, onError() {}, ...how })
        ends.push(() => relay.close())
      },
    }
  }
}
