import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000
const [ROUNDS_PER_DAY, JOBS_PER_ROUND] = [4, 100]
const SMALL_FILES = { 'segment-bytes': '64KiB', 'snapshot-interval-bytes': '64KiB' }

test('with default options a month of jobs leaves the disk and the table of jobs level after the second day', async () => {
  const { mq, broker } = await queueWorld({ options: SMALL_FILES })
  const queue = mq.queue<string>('emails')
  // Neither a job that waits all month nor a reader of everything keeps the others.
  await queue.add('next year', { delayMs: 365 * 24 * HOUR_MS })
  await (await mq.subscribe('#', { name: 'audit' })).close()
  queue.work(({ value }) => value, { concurrency: 10 })
  let secondDayBytes = 0
  for (let day = 1; day <= 30; day++) {
    for (let round = 0; round < ROUNDS_PER_DAY; round++) {
      const jobs = await queue.addAll(Array.from({ length: JOBS_PER_ROUND }, () => ({ value: 'x'.repeat(500) })))
      await Promise.all(jobs.map((job) => job.result()))
      broker.moveClock((24 * HOUR_MS) / ROUNDS_PER_DAY + 60_000)
    }
    const kept = { ...NO_JOBS, delayed: 1, done: (ROUNDS_PER_DAY - 1) * JOBS_PER_ROUND }
    await expect.poll(() => queue.counts(), { interval: 10 }).toEqual(kept)
    const bytes = async () => {
      broker.moveClock(10_000)
      return (await admin(mq).topics.disk()).bytes
    }
    if (day === 2) secondDayBytes = await bytes()
    // The cleaner works beside the jobs, so it gets the time to catch up.
    if (day > 2) await expect.poll(bytes, { interval: 20 }).toBeLessThan(1.2 * secondDayBytes)
  }
})
