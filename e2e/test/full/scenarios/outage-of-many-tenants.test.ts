import { expect, test } from 'vitest'
import { backlog, remoteCall, start, untilStill } from '../../support/loads/scenario.js'

const REFUSALS = 150

test('late in an outage, a pause still stops all tenants, although one gets through', async () => {
  const { mq } = await start()
  const prompts = mq.queue('prompts', { tenants: true })
  const call = remoteCall(mq)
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
  await untilStill(prompts, () => Math.min(startsAfterLastPause, 2))
  expect(startsAfterLastPause, 'only the other slot may have been quicker').toBeLessThanOrEqual(1)
  expect((await prompts.counts()).done, 'jobs of the tenant that gets through').toBeGreaterThan(0)
})
