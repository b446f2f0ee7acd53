import { expect } from 'vitest'
import { backlog, remoteCall, untilStill } from '../../support/scenarios/loads.js'
import { program } from '../../support/scenarios/program.js'

const REFUSALS = 150

program(
  'late in an outage, a pause still stops all tenants, although one gets through',
  { isCostly: true },
  async ({ queue }) => {
    const prompts = queue('prompts', { tenants: true })
    const call = remoteCall(queue)
    for (let i = 0; i < 8; i++) await prompts.addAll(backlog(10, { tenant: `customer-${i}` }))
    await prompts.addAll(backlog(5000, { tenant: 'cached' }))

    let [refusals, startsAfterLastPause] = [0, 0]
    prompts.work(
      async (job) => {
        if (refusals >= REFUSALS) startsAfterLastPause++
        await call()
        if (job.tenant === 'cached') return
        await job.postpone(++refusals < REFUSALS ? 10 : 3_600_000, { wholeGroup: true })
      },
      { concurrency: 2 },
    )

    await expect.poll(() => refusals).toBeGreaterThanOrEqual(REFUSALS)
    await untilStill(() => Math.min(startsAfterLastPause, 2), call)
    expect(startsAfterLastPause, 'only the other slot may have been quicker').toBeLessThanOrEqual(1)
    expect((await prompts.counts()).done, 'jobs of the tenant that gets through').toBeGreaterThan(0)
  },
)

const DAY_MS = 86_400_000

/** By queue: its rate, whether a refusal pauses the whole queue, and the calls that the rate allows at first. */
const QUEUES = {
  'hourly-cost': [{ count: 500, perMs: 3_600_000, costPerJob: 250 }, true, 1],
  'spread-quota': [{ count: 2500, perMs: DAY_MS, costPerJob: 250 }, true, 1],
  'quota-of-jobs': [{ count: 10, perMs: DAY_MS, burst: 10 }, true, 10],
  budget: [{ count: 2500, perMs: DAY_MS, burst: 2500, costPerJob: 250 }, false, 10],
} as const

program('a rate bounds the calls that a provider refuses, although they charge nothing', async ({ queue }) => {
  const outages = Object.entries(QUEUES).map(async ([name, [rate, wholeGroup, allowed]]) => {
    const prompts = queue(name, { rate })
    await prompts.addAll(backlog(100))
    let calls = 0
    prompts.work(
      (job) => {
        calls++
        return job.postpone(20, { wholeGroup })
      },
      { concurrency: 4 },
    )

    await expect.poll(() => calls, { message: name }).toBeGreaterThanOrEqual(allowed)
    await untilStill(
      () => Math.min(calls, allowed + 1),
      () => prompts.counts(),
    )
    expect(calls, name).toBe(allowed)
  })
  await Promise.all(outages)
})

program(
  'a tenant that has paused its queue 40 times keeps its order and its share',
  { isCostly: true },
  async ({ queue }) => {
    const changes = queue<number>('changes', { tenants: true })
    const refused = await changes.addAll(backlog(6, { tenant: 'acme' }))
    await changes.addAll(backlog(5000, { tenant: 'globex' }))

    const sent: number[] = []
    let [refusals, othersSinceRefusal] = [0, 0]
    changes.work(async (job) => {
      if (job.tenant === 'globex') return void (sent.length < refused.length && othersSinceRefusal++)
      if (++refusals > 40) return void sent.push(job.value)
      othersSinceRefusal = 0
      await job.postpone(30, { wholeGroup: true })
    })

    await Promise.all(refused.map((job) => job.result()))
    const overtakers = sent.filter((value, i) => value > Math.min(...sent.slice(i)))
    expect(overtakers.length, `in the order ${sent}`).toBeLessThanOrEqual(1)
    expect(othersSinceRefusal).toBeLessThan(100)
  },
)
