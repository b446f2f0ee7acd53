import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

test.for([false, true])('a running job outlives its ttlMs if its client closes; with a crash: %s', async (crashes) => {
  const { mq, other, broker } = await queueWorld()
  const queue = mq.queue('q', { ackTimeoutMs: 3_600_000 })
  const job = await queue.add(1, { ttlMs: 30_000 })
  other.queue('q').work(() => new Promise(() => {}))
  await reaches(job, { state: 'inWork' })
  const unstarted = await queue.add(2, { ttlMs: 30_000 })
  await other.close()
  await reaches(job, { state: 'queued' })
  // This stores the hand-over too. After an earlier crash, the broker would wait `ackTimeoutMs` for the worker.
  await mq.queue('other').add(0)
  await broker.moveClock(60_000)
  if (crashes) await broker.crash().then(() => broker.start())
  queue.work(() => 'resumed')
  expect(await job.result()).toBe('resumed')
  await reaches(unstarted, { state: 'cancelled' })
})
