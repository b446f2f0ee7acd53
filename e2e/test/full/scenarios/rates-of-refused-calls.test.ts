import { expect, test } from 'vitest'
import { backlog, start, untilStill } from '../../support/loads/scenario.js'

const DAY_MS = 86_400_000

/** By queue: its rate, whether a refusal pauses the whole queue, and the calls that the rate allows at first. */
const QUEUES = {
  'hourly-cost': [{ count: 500, perMs: 3_600_000, costPerJob: 250 }, true, 1],
  'spread-quota': [{ count: 2500, perMs: DAY_MS, costPerJob: 250 }, true, 1],
  'quota-of-jobs': [{ count: 10, perMs: DAY_MS, burst: 10 }, true, 10],
  budget: [{ count: 2500, perMs: DAY_MS, burst: 2500, costPerJob: 250 }, false, 10],
} as const

test('a rate bounds the calls that a provider refuses, although they charge nothing', async () => {
  const { mq } = await start()
  const outages = Object.entries(QUEUES).map(async ([name, [rate, wholeGroup, allowed]]) => {
    const queue = mq.queue(name, { rate })
    await queue.addAll(backlog(100))
    let calls = 0
    queue.work(
      (job) => {
        calls++
        return job.postpone(20, { wholeGroup })
      },
      { concurrency: 4 },
    )

    await expect.poll(() => calls, { message: name }).toBeGreaterThanOrEqual(allowed)
    await untilStill(queue, () => Math.min(calls, allowed + 1))
    expect(calls, name).toBe(allowed)
  })
  await Promise.all(outages)
})
