import type { GomqClient, JobDetails, QueueJob, QueueJobOptions, QueueOptions } from '@gomq/client'
import { expect } from 'vitest'

export const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

/** Every setting of a queue. Only the release that writes the data names them. */
export const SETTINGS: QueueOptions = {
  ...{ maxAttempts: 3, retry: { delaysMs: [HOUR_MS] }, ackTimeoutMs: HOUR_MS, deadLetterTopic: 'dead' },
  ...{ inWorkMax: 20, rate: { count: 1000, perMs: 1000, burst: 50 }, tenants: { inWorkMax: 10 } },
  keep: { done: { count: 500, ms: 2 * DAY_MS }, dead: { count: 400, ms: 3 * DAY_MS } },
}

const TRAITS = { kind: 'bill/ü', tenant: 'acme', priority: 7, maxAttempts: 5, ttlMs: DAY_MS, keepMs: DAY_MS }

/** The options of three jobs, by their values. Together they have every trait. */
export const VARIANTS: Readonly<Record<string, QueueJobOptions>> = {
  plain: {},
  named: { ...TRAITS, key: 'a', headers: { shop: 'eu' }, retry: { delaysMs: [2 * HOUR_MS] }, unique: 'one' },
  deduped: { ...TRAITS, key: 'b', retry: { firstMs: HOUR_MS, maxMs: HOUR_MS }, dedupeId: 'id', dedupeMs: DAY_MS },
}

/** Adds a job, with a client or with an outbox. */
export type AddJob = (queue: string, value: string, options?: QueueJobOptions) => Promise<{ readonly id: string }>

/** A handler whose result is what it has got. */
export async function echo(job: QueueJob): Promise<object> {
  const children = []
  for await (const { state } of job.results()) children.push(state)
  const { value, kind = null, tenant = null, priority, key, attempt } = job
  return { value, kind, tenant, priority, key, shop: job.headers?.['shop'] ?? null, attempt, children }
}

/** The result of {@link echo} for one of the {@link VARIANTS}. */
export function echoOf(value: string, attempt: unknown = 1, children: readonly string[] = []): object {
  const { kind = null, tenant = null, priority = 0, key = null, headers } = VARIANTS[value] ?? {}
  return { value, kind, tenant, priority, key, shop: headers?.['shop'] ?? null, attempt, children }
}

/** The jobs of a queue, the oldest first. */
export async function jobsOf(mq: GomqClient, queue: string): Promise<JobDetails[]> {
  const jobs = []
  for await (const job of mq.queue(queue).jobs()) jobs.push(job)
  return jobs
}

/** Adds jobs whose traits show only when they run. */
export async function leaveWaitingJobs(prefix: string, add: AddJob): Promise<void> {
  for (const priority of [0, 9, 4]) await add(`${prefix}/priorities`, `${priority}`, { priority })
  for (const value of ['first', 'second']) await add(`${prefix}/keys`, value, { key: 'k', retry: { delaysMs: [20] } })
  await add(`${prefix}/attempts`, 'own', { maxAttempts: 2, retry: { delaysMs: [1] } })
  await add(`${prefix}/attempts`, "queue's", { retry: { firstMs: 1, maxMs: 2 } })
  await add(`${prefix}/attempts`, 'slow')
  await add(`${prefix}/times`, 'expired', { ttlMs: HOUR_MS })
  await add(`${prefix}/times`, 'tomorrow', { delayMs: DAY_MS })
  for (const value of ['replaced', 'replacing'])
    await add(`${prefix}/times`, value, { delayMs: 2 * HOUR_MS, dedupeId: 'draft', replace: true })
}

/** Works off the jobs of {@link leaveWaitingJobs}, three hours after they were added. */
export async function workOffWaitingJobs(mq: GomqClient, prefix: string): Promise<void> {
  const runsIn = async (name: string, counts: object, concurrency: number, fails?: (job: QueueJob) => boolean) => {
    const [queue, runs] = [mq.queue<string>(`${prefix}/${name}`), [] as string[]]
    const handler = (job: QueueJob<string>) => {
      runs.push(job.value)
      if (fails?.(job)) throw new Error('busy')
    }
    queue.work(handler, { concurrency }).on('failed', () => {})
    await expect.poll(() => queue.counts(), { message: queue.name }).toMatchObject({ queued: 0, inWork: 0, ...counts })
    return runs
  }
  expect(
    await Promise.all([
      runsIn('priorities', { done: 3 }, 1),
      runsIn('keys', { done: 2 }, 2, ({ attempt }) => attempt === 1),
      runsIn('attempts', { dead: 2, retrying: 1 }, 1, () => true).then((runs) => runs.sort()),
      runsIn('times', { done: 1, delayed: 1 }, 1),
    ]),
  ).toEqual([
    ['9', '4', '0'],
    ['first', 'first', 'second', 'second'],
    ['own', 'own', "queue's", "queue's", "queue's", 'slow'],
    ['replacing'],
  ])
}
