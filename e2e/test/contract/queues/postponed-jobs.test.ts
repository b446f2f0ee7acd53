import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const HOUR_MS = 3_600_000

test.for([false, true])('a handler reads how often its job was postponed; with tenants: %s', async (hasTenants) => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q', hasTenants ? { tenants: { inWorkMax: 5 } } : {})
  const jobs = await queue.addAll([0, 3, 1].map((value) => ({ value })))
  queue.work((job) => (job.postponements === job.value ? -1 : job.postpone(1)))
  expect(await Promise.all(jobs.map((job) => job.result()))).toEqual([-1, -1, -1])
})

test('a handler in a thread reads it too', async () => {
  const { mq } = await queueWorld()
  const file = join(temporaryDirectory(), 'handler.mjs')
  writeFileSync(file, 'export default (job) => job.postponements < 2 ? job.postpone(1) : job.postponements')
  mq.queue('q').work(file)
  expect(await (await mq.queue('q').add(1)).result()).toBe(2)
})

test('watch() keeps the progress of a postponed job, and an HTTP worker gets its count', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const queue = mq.queue('q')
  const job = await queue.add(1)
  let postpone = () => {}
  const worker = queue.work(async (running) => {
    running.progress(40)
    await new Promise<void>((resolve) => (postpone = resolve))
    await running.postpone(HOUR_MS)
  })
  await reaches(job, { progress: 40 })
  const watch = job.watch()
  await watch.next()
  postpone()
  await worker.close()
  expect((await watch.next()).value).toMatchObject({ state: 'delayed', progress: 40 })
  await job.runNow()
  const taken = await fetch(`${broker.httpUrl}/v1/groups/take`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ queue: 'q', waitMs: 10_000 }),
  })
  expect(await taken.json()).toMatchObject({ items: [{ postponements: 1 }] })
})
