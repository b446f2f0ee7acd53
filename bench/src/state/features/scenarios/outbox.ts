import { createOutbox } from '@gomq/postgres'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { change, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import { inParallel, leaves, orderOf, runJobs, times } from '../steps.js'

const WRITERS = 10

const outbox = createOutbox()
const pools = new WeakMap<Stage, pg.Pool>()
const IN_OUTBOX = { count: async (stage: Stage) => (await outbox.status(pools.get(stage)!)).waiting }

/** The outbox, on a new PostgreSQL for each stage. */
export const OUTBOX: Scenario = {
  name: 'PostgreSQL',
  size: 5_000,
  features: [
    change(
      'outbox',
      'add in one transaction',
      (s) => transact(s, (tx) => inParallel(s.size, 1, (i) => outbox.add(tx, s.queue, orderOf(i)))),
      { prepare: startDatabase, ...IN_OUTBOX },
    ),
    change('outbox', 'relay a backlog', relay),
    change(
      'outbox',
      'add in a transaction each',
      (s) => inParallel(s.size, WRITERS, (i) => transact(s, (tx) => outbox.add(tx, s.queue, orderOf(i)))),
      IN_OUTBOX,
    ),
    change('outbox', 'relay, and run with once', relayOnce, { ...leaves('done'), expected: (size) => 2 * size }),
    change('outbox', 'addAll', addAll, IN_OUTBOX),
  ],
}

async function startDatabase(stage: Stage): Promise<void> {
  const server = stage.resources.adopt(await PostgresServer.start(), (started) => started.close())
  const pool = stage.resources.adopt(new pg.Pool({ connectionString: server.url }), (opened) => opened.end())
  pools.set(stage, pool)
  await outbox.migrate(pool)
}

async function transact<T>(stage: Stage, work: (tx: pg.PoolClient) => Promise<T>): Promise<T> {
  const tx = await pools.get(stage)!.connect()
  try {
    await tx.query('begin')
    const result = await work(tx)
    await tx.query('commit')
    return result
  } finally {
    tx.release()
  }
}

function addAll(stage: Stage): Promise<unknown> {
  const jobs = times(stage.size, (i) => ({ value: orderOf(i) }))
  return transact(stage, (tx) => outbox.addAll(tx, stage.queue, jobs))
}

function relay(stage: Stage, handler?: Parameters<typeof runJobs>[2]): Promise<number> {
  const started = outbox.relay(pools.get(stage)!, stage.mq)
  return runJobs([stage.queue], stage.size, handler).finally(() => started.close())
}

function relayOnce(stage: Stage): Promise<number> {
  return relay(stage, (job) => transact(stage, (tx) => outbox.once(tx, job)))
}
