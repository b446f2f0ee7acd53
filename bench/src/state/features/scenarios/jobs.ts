import type { QueueJob, QueueJobOptions, QueueOptions } from '@gomq/client'
import { change, type Feature, read, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import {
  addJobs,
  countOf,
  countTo,
  fill,
  inParallel,
  leaves,
  ONE,
  orderOf,
  overview,
  type Page,
  poll,
  runJobs,
} from '../steps.js'

const HOUR_MS = 3_600_000

/** A rate that counts each job's cost, and that is never used up. */
const BUDGET = { count: 100_000_000, burst: 100_000_000, perMs: HOUR_MS, costPerJob: 100 }

/** The options of jobs, and what a handler can do. */
export const JOBS: readonly Scenario[] = [
  {
    name: 'options',
    size: 30_000,
    features: [
      ...addAndRun('priority', (i) => ({ priority: i % 10 })),
      ...addAndRun('one of 100 keys', (i) => ({ key: `customer-${i % 100}` })),
      ...addAndRun('a key each', (i) => ({ key: `order-${i}` })),
      ...addAndRun('unique', (i) => ({ unique: `order-${i}` })),
      ...addAndRun('dedupeId', (i) => ({ dedupeId: `order-${i}` })),
      ...addAndRun('kind', (i) => ({ kind: `kind-${i % 50}` })),
      ...addAndRun('ttl', (i) => ({ ttlMs: HOUR_MS + i })),
      ...addAndRun('a short delay', (i) => ({ delayMs: 1 + (i % 20) })),
    ],
  },
  {
    name: 'duplicates',
    size: 30_000,
    features: [
      addAgain('unique', (i) => ({ unique: `order-${i}` })),
      addAgain('dedupeId', (i) => ({ dedupeId: `order-${i}` })),
    ],
  },
  {
    name: 'delayed jobs',
    size: 30_000,
    features: [
      change(
        'Node.js',
        'add, each with its own time',
        (s) => addJobs(s.queue, s.size, (i) => ({ delayMs: HOUR_MS + 1000 * i })),
        leaves('delayed'),
      ),
      read('console', 'overview', overview, ONE),
      change('HTTP', 'run now', async (s) => (await s.admin.jobs.runAll({ queue: s.name })).hurried),
      change(
        'Node.js',
        'postpone',
        (s) => runJobs([s.queue], s.size, (job) => void job.postpone(HOUR_MS)),
        leaves('delayed'),
      ),
      change('Node.js', 'remove', ({ queue }) => queue.remove({ states: ['delayed'] })),
    ],
  },
  {
    name: 'tenants of 10 jobs',
    size: 30_000,
    features: [
      change('Node.js', 'add', (s) => addJobs(s.queue, s.size, (i) => ({ tenant: `tenant-${i % (s.size / 10)}` })), {
        prepare: ({ mq, name }) => mq.queue(name).set({ tenants: { rate: BUDGET } }),
        ...leaves('queued'),
      }),
      read(
        'console',
        'list of tenants',
        async (s) => 10 * (await poll<Page & { total: number }>(s, `/v1/groups/tenants?name=${s.group}`)).total,
      ),
      read('console', 'overview', overview, ONE),
      change(
        'Node.js',
        'give each a limit',
        (s) => inParallel(s.size / 10, 20, (i) => s.queue.setTenant(`tenant-${i}`, { inWorkMax: 5 })),
        { expected: (size) => size / 10 },
      ),
      change(
        'Node.js',
        'run, and charge their budgets',
        (s) => runJobs([s.queue], s.size, (job) => job.charge(7)),
        leaves('done'),
      ),
    ],
  },
  {
    name: 'handlers',
    size: 10_000,
    features: [
      handle('charge a budget', (job) => job.charge(7), { rate: BUDGET }),
      handle('report progress, and log', (job) => [job.progress(50), job.log('half of it is done')].length),
      handle('save a checkpoint', (job) => job.saveCheckpoint({ step: 1 })),
      handle('write output', (job) => job.write('a chunk')),
      change('Node.js', 'run in batches of 100', runBatches, { prepare: fill, ...leaves('done') }),
      change('Node.js', 'write and read the output of one job', streamOutput),
    ],
  },
  {
    name: 'one job at a time',
    size: 1_000,
    features: [
      change(
        'Node.js',
        'await the result',
        (s) => inParallel(s.size, 1, async (i) => (await s.queue.add(i)).result()),
        {
          prepare: ({ queue }) => queue.work(() => 'done').ready,
          ...leaves('done'),
        },
      ),
      change('Node.js', 'await the event', awaitEvents),
    ],
  },
]

function addAndRun(name: string, optionsOf: (i: number) => QueueJobOptions): Feature[] {
  const queueOf = (stage: Stage) => stage.mq.queue(`${stage.name}/${name}`)
  const waiting = async (stage: Stage) => {
    const { queued, delayed } = await queueOf(stage).counts()
    return queued + delayed
  }
  return [
    change('Node.js', `add with ${name}`, (s) => addJobs(queueOf(s), s.size, optionsOf), { count: waiting }),
    change('Node.js', `run with ${name}`, (s) => runJobs([queueOf(s)], s.size)),
  ]
}

function addAgain(name: string, optionsOf: (i: number) => QueueJobOptions): Feature {
  const queueOf = (stage: Stage) => stage.mq.queue(`${stage.name}/${name}`)
  const add = (stage: Stage) => addJobs(queueOf(stage), stage.size, optionsOf)
  return change('Node.js', `add again with ${name}`, add, {
    prepare: add,
    count: async (s) => (await queueOf(s).counts()).queued,
  })
}

function handle(work: string, handler: (job: QueueJob) => unknown, options: QueueOptions = {}): Feature {
  const queueOf = ({ mq, name }: Stage) => mq.queue(`${name}/${work}`, options)
  return change('Node.js', work, (s) => runJobs([queueOf(s)], s.size, handler), {
    prepare: (s) => addJobs(queueOf(s), s.size),
    count: async (s) => (await queueOf(s).counts()).done,
  })
}

async function runBatches({ queue, size }: Stage): Promise<void> {
  const { tick, reached } = countTo(size)
  await using _worker = queue.work((jobs) => jobs.forEach(tick), { batch: { size: 100 } })
  await reached
}

async function streamOutput({ mq, name, size }: Stage): Promise<number> {
  const queue = mq.queue(`${name}/output`)
  const job = await queue.add('write')
  const writer = runJobs([queue], 1, (running) => inParallel(size, 1, (i) => running.write(orderOf(i))))
  return (await Promise.all([countOf(job.output()), writer]))[0]
}

async function awaitEvents({ mq, name, size }: Stage): Promise<number> {
  const queue = mq.queue(`${name}/events`, { events: true })
  await using worker = queue.work(() => 'done')
  await worker.ready
  await using events = await queue.events()
  let completed = 0
  await queue.add(0)
  for await (const { type } of events) {
    if (type !== 'completed') continue
    if (++completed === size) break
    await queue.add(completed)
  }
  return completed
}
