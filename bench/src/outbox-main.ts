// Compares the outbox with pg-boss and graphile-worker on one PostgreSQL. The peers need Node.js 22.18 or newer.
//
//     node bench/dist/outbox-main.js [jobs]
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { createOutbox } from '@gomq/postgres'
import { freePort } from '@gomq/test-support'
import { PostgresServer } from '@gomq/test-support/postgres'
import { Logger, run } from 'graphile-worker'
import pg from 'pg'
import { PgBoss } from 'pg-boss'

const JOBS = Number(process.argv[2] ?? 10_000)
const WRITERS = 20
const SAMPLES = Math.min(25, JOBS)

/** A queue whose workers are running. */
interface Queue {
  add(client: pg.PoolClient, id: number): Promise<unknown>
  close(): Promise<unknown>
}

type Start = (url: string, handle: (id: number) => void) => Promise<Queue>

const gomq =
  (notify: boolean): Start =>
  async (connectionString, handle) => {
    const folder = mkdtempSync(join(tmpdir(), 'gomq-bench-'))
    const address = `127.0.0.1:${await freePort()}`
    const main = fileURLToPath(new URL('../../apps/broker/bin/gomq.js', import.meta.url))
    const args = [main, '--data-dir', folder, '--tcp', address, '--http', '127.0.0.1:0', '--mqtt', 'off']
    const broker = spawn(process.execPath, args, { stdio: 'ignore' })
    const mq = await connect(`gomq://${address}`, { waitForBrokerMs: 30_000 })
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
        broker.kill()
        await once(broker, 'exit')
        rmSync(folder, { recursive: true })
      },
    }
  }

const QUEUES: Record<string, Start> = {
  GoMQ: gomq(true),
  'GoMQ, polling every 10 ms': gomq(false),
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
async function measure(url: string, start: Start): Promise<Record<string, number>> {
  const pool = new pg.Pool({ connectionString: url, max: WRITERS })
  const handledMs = new Map<number, number>()
  const queue = await start(url, (id) => void handledMs.set(id, performance.now()))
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
    while (next <= JOBS) await add()
  }
  await Promise.all(Array.from({ length: WRITERS }, write))
  await handled()
  const rate = (JOBS * 1000) / (performance.now() - startMs)
  const times: number[] = []
  for (let i = 0; i < SAMPLES; i++) {
    await sleep(20 + Math.random() * 50)
    const commitMs = await add()
    await handled()
    times.push(handledMs.get(next - 1)! - commitMs)
  }
  await queue.close()
  await pool.end()
  const medianMs = times.sort((a, b) => a - b)[SAMPLES >> 1]!
  return { 'jobs a second': Math.round(rate), 'median from commit to handler, ms': Number(medianMs.toFixed(1)) }
}

const server = await PostgresServer.start()
try {
  for (const [name, start] of Object.entries(QUEUES)) console.log(name, await measure(server.url, start))
} finally {
  await server.close()
}
