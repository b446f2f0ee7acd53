import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { median } from '../statistics.js'
import { redisServer } from '../systems/redis.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import type { Row, StateContext } from './state-context.js'

/** Debian's, which has Celery. Both workers run on it. */
const PYTHON = '/usr/bin/python3'
const [WARM_UP_JOBS, JOBS_MAX] = [500, 4_000]

const pathOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url))

/** Runs one worker against a new server. @returns jobs a second */
type Run = (context: StateContext, processes: number) => Promise<number>

const WORKERS: Readonly<Record<string, Run>> = {
  gomq: gomq(1),
  'gomq, concurrency=8': gomq(8),
  'Celery, Redis syncs': celery('always', 4),
  'Celery, default Redis': celery(undefined, 4),
  'Celery, default Redis, prefetch 64': celery(undefined, 64),
}

/** Python workers run a backlog of jobs of 500 bytes, whose handler returns a small result at once. They take turns. */
export async function pythonWorkers(context: StateContext): Promise<Row[]> {
  const missing =
    spawnSync(PYTHON, ['-c', 'import celery, redis']).status === 0
      ? redisServer(undefined).missing?.(context.mayInstall)
      : "Celery is not installed; 'apt-get install python3-celery python3-redis'"
  if (missing) throw new Error(missing)
  const rows: Row[] = []
  for (const processes of [1, 4]) {
    const runs = Object.entries(WORKERS).map(([worker, run]) => ({ worker, run, rates: [] as number[] }))
    for (let round = 0; round < context.runs; round++) {
      context.onProgress(`${processes} processes`, round / context.runs)
      for (const { run, rates } of runs) rates.push(await run(context, processes))
    }
    for (const { worker, rates } of runs)
      rows.push({
        worker,
        processes,
        'jobs/s': Math.round(median(rates)),
        range: `${Math.round(Math.min(...rates))} to ${Math.round(Math.max(...rates))}`,
        'against gomq': (median(rates) / median(runs[0]!.rates)).toFixed(2),
      })
  }
  return rows
}

function gomq(concurrency: number): Run {
  return async (context, processes) => {
    using directory = temporaryDirectory(context)
    await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
    return await rateOf('gomq_worker.py', broker.httpAddress, context, [processes, concurrency])
  }
}

function celery(appendfsync: string | undefined, prefetch: number): Run {
  return async (context, processes) => {
    const redis = await redisServer(appendfsync).start(context.workDirectory)
    return rateOf('celery_worker.py', redis.address, context, [processes, prefetch]).finally(() => redis.stop())
  }
}

/** The handler prints a line for the first job after the warm-up, and for the last one. */
async function rateOf(program: string, address: string, { entries }: StateContext, more: number[]): Promise<number> {
  const jobs = Math.min(entries, JOBS_MAX)
  const args = ['-B', pathOf(`python/${program}`), address, ...[WARM_UP_JOBS, WARM_UP_JOBS + jobs, ...more].map(String)]
  const env = { ...process.env, PYTHONPATH: pathOf('../packages/python'), C_FORCE_ROOT: '1', PYTHONWARNINGS: 'ignore' }
  const python = spawn(PYTHON, args, { env, stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(python, 'close')
  const marksMs: number[] = []
  createInterface(python.stdout).on('line', (line) => {
    if (line === 'mark' && marksMs.push(performance.now()) === 2) python.kill('SIGTERM')
  })
  await ended
  if (marksMs.length !== 2) throw new Error(`${program} has ended before its last job`)
  return (1000 * jobs) / (marksMs[1]! - marksMs[0]!)
}
