import { DBOS } from '@dbos-inc/dbos-sdk'
import { connect } from '@gomq/client'
import { PostgresServer } from '@gomq/test-support/postgres'
import { median, toThreeDigits } from '../statistics.js'
import { gomq } from '../systems/gomq.js'
import type { Row, StateContext } from './state-context.js'

/** `rounds` is how often the work is done for one figure. */
const CASES = [
  { work: 'one job of 100 steps', jobs: 1, steps: 100, rounds: 20 },
  { work: '100 such jobs at once', jobs: 100, steps: 100, rounds: 1 },
  { work: 'one job of 5,000 steps', jobs: 1, steps: 5_000, rounds: 1 },
] as const

/** More connections than its default of ten let PostgreSQL share its syncs among more workflows. */
const DBOS_POOL_SIZE = 30

/** Runs a job with so many steps, and resolves at its end. */
type RunJob = (steps: number) => Promise<unknown>

/** Times named steps beside DBOS on PostgreSQL, both with their syncs. The systems take turns, after a warm-up. */
export async function namedSteps({ workDirectory, runs, onProgress }: StateContext): Promise<Row[]> {
  await using stack = new AsyncDisposableStack()
  const [ours, theirs] = [await startGomq(stack, workDirectory), await startDbos(stack)]
  const rows: Row[] = []
  for (const each of CASES) {
    const pairs: [ours: number, theirs: number][] = []
    for (let run = 0; run <= runs; run++) {
      onProgress(each.work, run / (runs + 1))
      pairs.push([await rateOf(ours, each), await rateOf(theirs, each)])
    }
    const middle = (of: (pair: [number, number]) => number) => toThreeDigits(median(pairs.slice(1).map(of)))
    const [gomq, dbos, ratio] = [middle(([a]) => a), middle(([, b]) => b), middle(([a, b]) => a / b)]
    rows.push({ work: each.work, unit: 'steps/s', gomq, DBOS: dbos, ratio })
  }
  return rows
}

async function rateOf(runJob: RunJob, { jobs, steps, rounds }: (typeof CASES)[number]): Promise<number> {
  const startMs = performance.now()
  for (let round = 0; round < rounds; round++) await Promise.all(Array.from({ length: jobs }, () => runJob(steps)))
  return (1000 * rounds * jobs * steps) / (performance.now() - startMs)
}

async function startGomq(stack: AsyncDisposableStack, workDirectory: string): Promise<RunJob> {
  const { address } = stack.adopt(await gomq.start(workDirectory), (server) => server.stop())
  const queue = stack.use(await connect(`gomq://${address}`)).queue<number>('steps')
  queue.work((job) => takeSteps(job.value, (name, run) => job.step(name, run)), { concurrency: 100 })
  return async (steps) => (await queue.add(steps)).result()
}

/** Its workflows start at once in this process, which is faster than through its queues. */
async function startDbos(stack: AsyncDisposableStack): Promise<RunJob> {
  const { url } = stack.adopt(await PostgresServer.start(), (server) => server.close())
  const workflow = DBOS.registerWorkflow(
    (steps: number) => takeSteps(steps, (name, run) => DBOS.runStep(run, { name })),
    { name: 'steps' },
  )
  DBOS.setConfig({ name: 'bench', systemDatabaseUrl: url, systemDatabasePoolSize: DBOS_POOL_SIZE, logLevel: 'error' })
  await DBOS.launch()
  stack.defer(() => DBOS.shutdown({ deregister: true }))
  return workflow
}

/** Each step returns about 100 bytes at once. */
async function takeSteps(count: number, step: (name: string, run: () => Promise<object>) => Promise<unknown>) {
  for (let i = 0; i < count; i++) await step(`step ${i}`, async () => ({ index: i, text: 'x'.repeat(80) }))
  return count
}
