import type { JobState, Queue, QueueJob, QueueJobOptions, QueueWorkerOptions } from '@gomq/client'
import type { WithEffect } from '@gomq/client/admin'
import type { Stage } from './stage.js'

// What the rows of several scenarios do.

/** Items in one bulk call. */
export const BULK = 1_000

/** The payload of job or message `i`: about 250 bytes. */
export function orderOf(i: number): { readonly id: number; readonly to: string; readonly note: string } {
  return { id: i, to: `user-${i}@example.com`, note: 'x'.repeat(200) }
}

export function times<T>(count: number, make: (i: number) => T): T[] {
  return Array.from({ length: count }, (_, i) => make(i))
}

/** Makes `count` calls, `callers` of them at a time. @returns `count` */
export async function inParallel(count: number, callers: number, call: (i: number) => unknown): Promise<number> {
  let next = 0
  const caller = async () => {
    while (next < count) await call(next++)
  }
  await Promise.all(times(callers, caller))
  return count
}

/** Passes the numbers below `count` to `call`, in one bulk after the other. */
export async function inBulks(count: number, call: (numbers: number[]) => unknown, bulk: number = BULK): Promise<void> {
  for (let from = 0; from < count; from += bulk) await call(times(Math.min(bulk, count - from), (i) => from + i))
}

export function addJobs(queue: Queue, count: number, optionsOf?: (i: number) => QueueJobOptions): Promise<void> {
  return inBulks(count, (numbers) => queue.addAll(numbers.map((i) => ({ value: orderOf(i), ...optionsOf?.(i) }))))
}

/** Fills the stage's queue. */
export function fill({ queue, size }: Stage): Promise<void> {
  return addJobs(queue, size)
}

/** Runs a worker for each queue until the handlers have run `runs` times, and the outcomes are stored. */
export async function runJobs(
  queues: readonly Queue[],
  runs: number,
  handler: (job: QueueJob) => unknown = () => 'done',
  options: QueueWorkerOptions = { concurrency: 20 },
): Promise<number> {
  const { tick, reached } = countTo(runs)
  const workers = queues.map((queue) => queue.work((job) => Promise.try(handler, job).finally(tick), options))
  // Without a listener, a worker prints each dead job.
  for (const worker of workers) worker.on('dead', () => undefined)
  await reached
  await Promise.all(workers.map((worker) => worker.close()))
  return runs
}

/** `reached` resolves with `count` after so many calls of `tick`. */
export function countTo(count: number): { readonly tick: () => void; readonly reached: Promise<number> } {
  const { promise, resolve } = Promise.withResolvers<number>()
  let ticks = 0
  return { tick: () => void (++ticks === count && resolve(ticks)), reached: promise }
}

/** Reads `items` to their end, or `limit` of them. */
export async function countOf(
  items: AsyncIterable<unknown>,
  limit: number = Number.POSITIVE_INFINITY,
): Promise<number> {
  let count = 0
  for await (const _ of items) if (++count === limit) break
  return count
}

/** The details of a row that leaves all jobs of the stage's queue in these states. */
export function leaves(...states: JobState[]): { count: (stage: Stage) => Promise<number> } {
  return {
    async count({ queue }) {
      const counts = await queue.counts()
      return states.reduce((sum, state) => sum + counts[state], 0)
    },
  }
}

/** How many items the largest line of an effect counts. */
export async function affected(answer: Promise<WithEffect>): Promise<number> {
  return Math.max(0, ...((await answer).effect ?? []).map(({ count }) => count))
}

/** An answer of the HTTP API that lists something. */
export interface Page<Item = Readonly<Record<string, unknown>>> {
  readonly items: readonly Item[]
}

/** Asks for several routes, as a page of the console does. @returns the first answer */
export async function poll<T = Page>({ http }: Stage, ...paths: string[]): Promise<T> {
  return (await Promise.all(paths.map((path) => http.get<T>(path))))[0]!
}

/** What the console's overview asks for. @returns 1 if it has seen a group */
export async function overview(stage: Stage): Promise<number> {
  const others = ['/healthz', '/v1/troubles', '/v1/topics/tree?limit=1', '/v1/clients/summary', '/v1/stats']
  return Math.sign((await poll(stage, '/v1/groups?limit=1000', ...others)).items.length)
}

/** The details of a row that returns 1. */
export const ONE: { expected: () => number } = { expected: () => 1 }
