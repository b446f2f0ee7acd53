import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { PostgresServer } from '@gomq/test-support/postgres'
import { Logger, run } from 'graphile-worker'
import pg from 'pg'
import { PgBoss } from 'pg-boss'
import { median, toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import type { Row, StateContext } from './state-context.js'

const WRITERS = 20
const SAMPLES = 25

/** A queue whose workers are running. */
interface Queue {
  add(client: pg.PoolClient, id: number): Promise<unknown>
  close(): Promise<unknown>
}

type Start = (url: string, handle: (id: number) => void, directory: string) => Promise<Queue>

/** Compares the outbox with pg-boss and graphile-worker, with `--entries` jobs each. */
export async function outboxRates(context: StateContext): Promise<Row[]> {
  const rows: Row[] = []
  for (const [system, start] of Object.entries(QUEUES)) {
    // On a shared database, an outbox would send the rows of the last run to its new broker.
    const server = await PostgresServer.start()
    const figures = await measure(server.url, start, context).finally(() => server.close())
    rows.push({ system, jobs: context.entries, ...figures })
  }
  return rows
}

const gomq =
  (notify: boolean): Start =>
  async (connectionString, handle, directory) => {
    const broker = await BrokerRun.start(directory, { logLevel: 'info' })
    const mq = await connect(`gomq://${broker.address}`)
    const pool = new pg.Pool({ connectionString })
    const outbox = createOutbox({ notify })
    await outbox.migrate(pool)
    const relay = outbox.relay(pool, mq, notify ? {} : { pollMs: 10 })
    mq.worker<number>('jobs', { group: 'jobs', from: 'earliest', concurrency: 24 }, ({ value }) => handle(value))
    return {
      add: (client, id) => outbox.publish(client, 'jobs', id),
      async close() {
        await relay.close()
        await Promise.all([mq.close(), pool.end()])
        await broker.kill()
      },
    }
  }

const QUEUES: Record<string, Start> = {
  GoMQ: gomq(true),
  'GoMQ with `notify: false` and `pollMs: 10`': gomq(false),
  async 'pg-boss'(url, handle) {
    const boss = await new PgBoss(url).start()
    await boss.createQueue('jobs')
    const options = { batchSize: 1000, localConcurrency: 4, pollingIntervalSeconds: 0.5 }
    await boss.work<{ id: number }>('jobs', options, async (jobs) => {
      for (const { data } of jobs) handle(data.id)
    })
    return {
      add: (client, id) =>
        boss.send('jobs', { id }, { db: { executeSql: (text, values) => client.query(text, values) } }),
      close: () => boss.stop(),
    }
  },
  async 'graphile-worker'(connectionString, handle) {
    const batching = { localQueue: { size: 500 }, completeJobBatchDelay: 0, failJobBatchDelay: 0 }
    const runner = await run({
      connectionString,
      concurrency: 24,
      noHandleSignals: true,
      logger: new Logger(() => () => {}),
      preset: { worker: batching },
      taskList: { jobs: (payload) => handle((payload as { id: number }).id) },
    })
    return {
      add: (client, id) => client.query(`select graphile_worker.add_job('jobs', $1)`, [{ id }]),
      close: () => runner.stop(),
    }
  },
}

/** Each job is added in a transaction of its own. The time ends when the handlers have had all jobs. */
async function measure(url: string, start: Start, context: StateContext): Promise<Row> {
  using directory = temporaryDirectory(context)
  const pool = new pg.Pool({ connectionString: url, max: WRITERS })
  const handledMs = new Map<number, number>()
  const queue = await start(url, (id) => void handledMs.set(id, performance.now()), directory.path)
  let next = 0
  /** @returns when the commit was sent */
  const add = async () => {
    const id = next++
    const client = await pool.connect()
    await client.query('begin')
    await queue.add(client, id)
    const commitMs = performance.now()
    await client.query('commit')
    client.release()
    return commitMs
  }
  const handled = async () => {
    while (handledMs.size < next) await sleep(5)
  }
  await add()
  await handled()
  const startMs = performance.now()
  const write = async () => {
    while (next <= context.entries) await add()
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
  await handled()
  const rate = (context.entries * 1000) / (performance.now() - startMs)
  const times: number[] = []
  for (let i = 0; i < SAMPLES; i++) {
    await sleep(20 + Math.random() * 50)
    const commitMs = await add()
    await handled()
    times.push(handledMs.get(next - 1)! - commitMs)
  }
  await queue.close()
  await pool.end()
  return { 'jobs/s': Math.round(rate), 'median ms from commit to handler': toTenths(median(times)) }
}
