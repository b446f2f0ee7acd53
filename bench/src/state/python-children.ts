import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { CondaPackage } from '../servers/conda-package.js'
import { usageWithChildren } from '../servers/process-usage.js'
import { median } from '../statistics.js'
import { redisServer } from '../systems/redis.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import type { Row, StateContext } from './state-context.js'

/** All workers run on the Python of this environment. */
const CELERY = new CondaPackage('celery', '>=5.6', ['django>=6', 'redis-py'])
const PYTHON = join(CELERY.bin, 'python')

const WARM_UP_JOBS = 2

const pathOf = (path: string) => fileURLToPath(new URL(`../../${path}`, import.meta.url))

interface Worker {
  readonly name: string
  readonly tasks: 'gomq_tasks' | 'celery_tasks'
  /** The arguments of `python -m`. */
  readonly command: string
  /** Few, where a child takes long to start. */
  readonly jobs: number
}

const GOMQ = 'django gomq_worker gomq_tasks --max-jobs=1'
const QUIET = '--loglevel=ERROR --without-gossip --without-mingle --without-heartbeat'

const WORKERS: readonly Worker[] = [
  {
    name: 'Celery, max_tasks_per_child=1',
    tasks: 'celery_tasks',
    command: `celery --app=celery_tasks --quiet worker --concurrency=1 --max-tasks-per-child=1 ${QUIET}`,
    jobs: 6,
  },
  { name: 'gomq, max_jobs=1, preload', tasks: 'gomq_tasks', command: `${GOMQ} --preload`, jobs: 20 },
  { name: 'gomq, max_jobs=1', tasks: 'gomq_tasks', command: GOMQ, jobs: 3 },
]

/** Workers of a small Django project run each job in a fresh child. The CPU time is that of all their processes. */
export async function pythonChildren(context: StateContext): Promise<Row[]> {
  const missing = CELERY.missing(context.mayInstall) ?? redisServer(undefined).missing?.(context.mayInstall)
  if (missing) throw new Error(missing)
  const runs = WORKERS.map((worker) => ({ worker, cpuMs: [] as number[], wallMs: [] as number[] }))
  for (let round = 0; round < context.runs; round++) {
    for (const { worker, cpuMs, wallMs } of runs) {
      context.onProgress(worker.name, round / context.runs)
      const cost = await withServer(worker, context)
      cpuMs.push(cost.cpuMs)
      wallMs.push(cost.wallMs)
    }
  }
  return runs.map(({ worker, cpuMs, wallMs }) => ({
    worker: worker.name,
    'CPU ms/job': Math.round(median(cpuMs)),
    range: `${Math.round(Math.min(...cpuMs))} to ${Math.round(Math.max(...cpuMs))}`,
    'against Celery': (median(cpuMs) / median(runs[0]!.cpuMs)).toFixed(2),
    'ms/job': Math.round(median(wallMs)),
  }))
}

interface Cost {
  readonly cpuMs: number
  readonly wallMs: number
}

async function withServer(worker: Worker, context: StateContext): Promise<Cost> {
  if (worker.tasks === 'celery_tasks') {
    const redis = await redisServer(undefined).start(context.workDirectory)
    return costOfJob(worker, redis.address).finally(() => redis.stop())
  }
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
  return await costOfJob(worker, broker.httpAddress)
}

/** Each task prints the id of its process. From one such line to the next, a child ends and another starts. */
async function costOfJob({ name, tasks, command, jobs }: Worker, address: string): Promise<Cost> {
  const env = {
    ...process.env,
    SERVER: address,
    DJANGO_SETTINGS_MODULE: 'settings',
    PYTHONPATH: pathOf('../packages/python'),
    PYTHONWARNINGS: 'ignore',
    C_FORCE_ROOT: '1',
  }
  const cwd = pathOf('python/django_project')
  execFileSync(PYTHON, ['-m', tasks, `${WARM_UP_JOBS + jobs}`], { env, cwd, stdio: 'inherit' })
  const python = spawn(PYTHON, ['-m', ...command.split(' ')], { env, cwd, stdio: ['ignore', 'pipe', 'inherit'] })
  const ended = once(python, 'close')
  const marks = new Map<string, Cost>()
  for await (const line of createInterface(python.stdout)) {
    if (!line.startsWith('child ')) continue
    if (marks.has(line)) break
    marks.set(line, { cpuMs: 1000 * usageWithChildren(python.pid!).cpuSec, wallMs: performance.now() })
    if (marks.size === WARM_UP_JOBS + jobs) break
  }
  python.stdout.resume()
  python.kill('SIGTERM')
  await ended
  const [first, last] = [WARM_UP_JOBS - 1, WARM_UP_JOBS + jobs - 1].map((index) => [...marks.values()][index])
  if (first === undefined || last === undefined) throw new Error(`${name}: the jobs have not each run in a new child`)
  return { cpuMs: (last.cpuMs - first.cpuMs) / jobs, wallMs: (last.wallMs - first.wallMs) / jobs }
}
