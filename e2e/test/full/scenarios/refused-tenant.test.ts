import { expect, test } from 'vitest'
import { backlog, start } from '../../support/loads/scenario.js'

test('a tenant that has paused its queue 40 times keeps its order and its share', async () => {
  const { mq } = await start()
  const changes = mq.queue<number>('changes', { tenants: true })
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
})
