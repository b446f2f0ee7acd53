import type { JobCounts, Queue, QueueJob } from '@gomq/client'
import { change, read, type Scenario } from '../scenario.js'
import type { Stage } from '../stage.js'
import {
  addJobs,
  affected,
  countOf,
  fill,
  inParallel,
  leaves,
  ONE,
  orderOf,
  overview,
  type Page,
  poll,
  runJobs,
  times,
} from '../steps.js'

const DRY = { dryRun: true } as const
const JOBS_PER_QUEUE = 100
const ALL_JOBS = { expected: (queues: number) => queues * JOBS_PER_QUEUE }

/** Backlogs in one queue and in many, and what operators do with them. */
export const QUEUES: readonly Scenario[] = [
  {
    name: 'backlog',
    size: 100_000,
    features: [
      change('Node.js', 'addAll', fill, leaves('queued')),
      read('Node.js', 'count by time', async ({ queue }) => (await queue.counts({ since: anHourAgo() })).queued),
      change('Node.js', 'list', ({ queue }) => countOf(queue.jobs())),
      read('Node.js', 'the last page', async ({ queue, size }) => (await queue.page({ skip: size - 10 })).total),
      change(
        'HTTP',
        'search the payloads',
        (s) => countOf(s.admin.jobs.list({ queue: s.name, payload: 'user-7@' })),
        ONE,
      ),
      read('console', 'overview', overview, ONE),
      read('console', 'page of the queue', queuePage('queued')),
      change('gomqctl', 'queues why', async (s) => Math.sign((await s.gomqctl(['queues', 'why', s.name])).length), ONE),
      read('HTTP', 'dry run: remove', (s) => affected(s.admin.jobs.removeAll({ ...queued(s), ...DRY }))),
      read('HTTP', 'dry run: purge', (s) => affected(s.admin.groups.purge(s.group, DRY))),
      read('HTTP', 'dry run: delete the queue', (s) => affected(s.admin.groups.delete(s.group, DRY))),
      change('Node.js', 'run', ({ queue, size }) => runJobs([queue], size)),
      read(
        'HTTP',
        'dry run: keep nothing',
        (s) => affected(s.admin.groups.set(s.group, { keep: { done: { count: 0 } }, ...DRY })),
        { expected: keptOf },
      ),
      change('Node.js', 'remove done jobs', ({ queue }) => queue.remove({ states: ['done'] }), { expected: keptOf }),
    ],
  },
  {
    name: 'unwanted jobs',
    size: 50_000,
    features: [
      change('HTTP', 'delete the queue', (s) => affected(s.admin.groups.delete(s.group)), { prepare: fill }),
      change('HTTP', 'cancel', async (s) => (await s.admin.jobs.cancelAll(queued(s))).cancelled, { prepare: fill }),
      change('Node.js', 'remove', ({ queue }) => queue.remove({ states: ['queued'] }), { prepare: fill }),
      change('HTTP', 'purge', (s) => affected(s.admin.groups.purge(s.group)), { prepare: fill }),
    ],
  },
  {
    name: 'failed jobs',
    size: 50_000,
    features: [
      change('Node.js', 'nack', (s) => runJobs([s.queue], s.size, (job) => void job.nack({ delayMs: 3_600_000 })), {
        prepare: fill,
        ...leaves('retrying'),
      }),
      read('console', 'page of the queue, with retries', queuePage('retrying')),
      change('HTTP', 'run now', async (s) => (await s.admin.jobs.runAll({ queue: s.name })).hurried),
      change('Node.js', 'fail', ({ queue, size }) => runJobs([queue], size, refuse), leaves('dead')),
      read(
        'console',
        'causes',
        async (s) => (await poll<{ count: number }>(s, `/v1/groups/dead/causes?name=${s.group}`)).count,
      ),
      read('console', 'page of the queue, with dead jobs', queuePage('dead')),
      change(
        'HTTP',
        'dry run: retry by error',
        async (s) => (await s.admin.jobs.retryAll({ queue: s.name, error: 'refused', ...DRY })).retried,
      ),
      change('Node.js', 'retry', ({ queue }) => queue.retry()),
    ],
  },
  {
    name: 'queues of 100 jobs',
    size: 500,
    features: [
      change('Node.js', 'fill one after the other', fillEach, { count: queuedInAll, ...ALL_JOBS }),
      read('Node.js', 'count by time', queuedInAll, ALL_JOBS),
      change('Node.js', 'list', (s) => countOf(s.mq.queues(namesOf(s)).jobs()), ALL_JOBS),
      read('console', 'overview', overview, ONE),
      read('console', 'page of all queues', queuesPage, ONE),
      read('HTTP', 'metrics', async (s) => Number((await s.http.text('/metrics')).includes('gomq_group_')), ONE),
      change('Node.js', 'run', (s) => runJobs(queuesOf(s), s.size * JOBS_PER_QUEUE), ALL_JOBS),
      change('Node.js', 'add in turn', addInTurn, { count: queuedInAll, ...ALL_JOBS }),
      change('Node.js', 'run what was added in turn', (s) => runJobs(queuesOf(s), s.size * JOBS_PER_QUEUE), ALL_JOBS),
    ],
  },
]

function anHourAgo(): number {
  return Date.now() - 3_600_000
}

/** A queue keeps so many done jobs by default. */
function keptOf(done: number): number {
  return Math.min(done, 100_000)
}

function queued({ name }: Stage) {
  return { queue: name, states: ['queued'] } as const
}

function refuse(job: QueueJob): void {
  job.fail(`the mail to ${(job.value as { to: string }).to} was refused`)
}

function queuePage(state: keyof JobCounts): (stage: Stage) => Promise<number> {
  return async (stage) => {
    const { name, group } = stage
    const ofGroup = [`/v1/groups?name=${group}`, `/v1/troubles?group=${group}`, `/v1/groups/stats?name=${group}`]
    const jobs = `/v1/jobs/list?queue=${name}&states=${state}&order=newest&limit=50`
    return (await poll<JobCounts>(stage, `/v1/jobs/counts?queue=${name}`, jobs, ...ofGroup))[state]
  }
}

async function queuesPage(stage: Stage): Promise<number> {
  const { items } = await poll<Page<{ counts: JobCounts }>>(stage, '/v1/queues?recent=true&limit=1000', '/v1/troubles')
  return Number(items.some(({ counts }) => counts.queued === JOBS_PER_QUEUE))
}

function namesOf({ name, size }: Stage): string[] {
  return times(size, (i) => `${name}/customer-${i}`)
}

function queuesOf(stage: Stage): Queue[] {
  return namesOf(stage).map((name) => stage.mq.queue(name))
}

async function queuedInAll(stage: Stage): Promise<number> {
  return (await stage.mq.queues(namesOf(stage)).counts({ since: anHourAgo() })).queued
}

async function fillEach(stage: Stage): Promise<void> {
  for (const queue of queuesOf(stage)) await addJobs(queue, JOBS_PER_QUEUE)
}

function addInTurn(stage: Stage): Promise<number> {
  const queues = queuesOf(stage)
  // With more callers than queues, calls would share a transaction only at the smaller size.
  return inParallel(stage.size * JOBS_PER_QUEUE, Math.min(stage.size, 50), (i) =>
    queues[i % stage.size]!.add(orderOf(i)),
  )
}
