import { setTimeout as delay } from 'node:timers/promises'
import type { QueueJob } from '@gomq/client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { z } from 'zod'
import { queueWorld } from '../../support/clients/queue-world.js'

type Job = QueueJob<number>

async function double({ value }: Job): Promise<number> {
  await delay(1)
  if (value === 2) throw new Error('no two')
  return 2 * value
}

/** Runs one batch with these values. @returns the result or the error of each job */
async function endsOf(handler: (jobs: Job[]) => unknown, values = [1, 2, 3], options: object = {}) {
  const { mq } = await queueWorld()
  const jobs = await mq.queue('q').addAll(values.map((value) => ({ value, maxAttempts: 1 })))
  const batch = { size: values.length, waitMs: 600_000 }
  mq.queue<number>('q', options)
    .work(handler, { batch })
    .on('dead', () => {})
  return Promise.all(jobs.map((job) => job.result().catch((error) => error.cause?.message ?? error.code)))
}

const NO_TWO = 'Error: no two'

test.for<[string, (jobs: Job[]) => unknown, unknown[]]>([
  ['values', (jobs) => jobs.map(({ value }) => value), [1, 2, 3]],
  ['promises', (jobs) => jobs.map(double), [2, NO_TWO, 6]],
  ['settled items', (jobs) => Promise.allSettled(jobs.map(double)), [2, NO_TWO, 6]],
  ['items for its sorted array', (jobs) => jobs.sort((a, b) => b.value - a.value).map(double), [2, NO_TWO, 6]],
  ['a value that cannot be stored', () => [1, Symbol(), 3], [1, 'INVALID_ARGUMENT', 3]],
  ['fewer values', () => [1, 2], [undefined, undefined, undefined]],
  ['fewer items, of which one is rejected', (jobs) => jobs.slice(1).map(double), [NO_TWO, NO_TWO, NO_TWO]],
  ['values for the jobs that it has taken out', (jobs) => jobs.splice(0).reverse(), [undefined, undefined, undefined]],
  ['a value for a job that it has failed', (jobs) => [jobs[0]!.fail('bad').then(() => 1), 2, 3], ['bad', 2, 3]],
])('a batch handler returns %s', async ([, handler, expected]) => {
  expect(await endsOf(handler)).toEqual(expected)
})

test('rows with a status are results, and fail no job', async () => {
  const rows = [1, 2, 3].map((id) => ({ id, status: 'rejected', reason: 'no credit' }))
  expect(await endsOf(() => rows)).toEqual(rows)
})

test('the items belong to the jobs that the schema has let through', async () => {
  const ends = await endsOf((jobs) => jobs.map(double), [-1, 1, 2, 3], { schema: z.number().positive() })
  expect(ends).toEqual([expect.stringContaining('Too small'), 2, NO_TWO, 6])
})

test('the time limit includes the promises', async () => {
  const queue = (await queueWorld()).mq.queue('q', { maxAttempts: 1 })
  queue.work(() => [new Promise(() => {})], { batch: { size: 1 }, timeoutMs: 20 }).on('dead', () => {})
  await expect((await queue.add(1)).result()).rejects.toThrow('did not end within 20 ms')
})

test('a worker warns once for each queue whose results cannot be stored', async () => {
  const { mq } = await queueWorld()
  const warnings = vi.spyOn(process, 'emitWarning').mockImplementation(() => {})
  onTestFinished(() => warnings.mockRestore())
  for (const name of ['hooks', 'hooks', 'mails']) {
    const queue = mq.queue(name)
    await using _ = queue.work(() => new Response())
    await expect((await queue.add(1)).result()).rejects.toThrow('is done, but has no result')
  }
  expect(warnings.mock.calls.map(([text]) => /"(\w+)" is done/.exec(`${text}`)?.[1])).toEqual(['hooks', 'mails'])
})
