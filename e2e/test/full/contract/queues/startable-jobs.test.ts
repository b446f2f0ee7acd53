import type { QueueOptions } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gate } from '../../../support/clients/job-world.js'
import { queueWorld } from '../../../support/clients/queue-world.js'

const DAILY = { count: 1, perMs: 86_400_000 }

test.for<[QueueOptions, number, number]>([
  [{}, 30, 29],
  [{ inWorkMax: 20 }, 20, 19],
  [{ rate: DAILY }, 1, 0],
  [{ tenants: { rate: DAILY } }, 1, 0],
  [{ tenants: { inWorkMax: 1 } }, 1, 0],
])('with %j an autoscaler sees %i of 30 jobs, and %i once one runs', async ([settings, before, after]) => {
  const { mq, broker } = await queueWorld({ http: true })
  const counts = async () => (await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)).json()
  const queue = mq.queue('q', { tenants: true, ...settings })
  await queue.addAll(Array.from({ length: 30 }, (_, value) => ({ value, tenant: 'acme' })))
  expect(await counts()).toMatchObject({ queued: before })
  let finish = () => {}
  const running = new Promise<void>((resolve) => (finish = resolve))
  queue.work(() => running, { concurrency: 1 })
  await expect.poll(counts).toMatchObject({ queued: after, inWork: 1 })
  finish()
})

test.for([
  { jobs: 30, keys: 1 },
  { jobs: 5_000, keys: 1_500 },
  { jobs: 5_000, keys: 5_000 },
])('an autoscaler sees $jobs jobs with $keys keys as one job for each free key', async ({ jobs, keys }) => {
  const { mq, broker } = await queueWorld({ http: true })
  const counts = async () => (await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)).json()
  const queue = mq.queue('q')
  await queue.addAll(Array.from({ length: jobs }, (_, value) => ({ value, key: `k${value % keys}` })))
  expect(await counts()).toMatchObject({ queued: keys })
  const end = gate()
  queue.work(() => end.opened, { concurrency: 1 })
  await expect.poll(counts).toMatchObject({ queued: keys - 1, inWork: 1 })
  end.open()
})

test('an autoscaler sees a few jobs behind a long backlog of one key, and none behind a backoff', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const queue = mq.queue('q')
  await queue.addAll([{ value: 'nack', key: 'a' }, { value: 'postpone', key: 'b' }, { value: 'nack' }])
  const worker = queue.work((job) =>
    job.value === 'nack' ? job.nack({ delayMs: 3_600_000 }) : job.postpone(3_600_000),
  )
  await expect.poll(() => queue.counts()).toMatchObject({ retrying: 2, delayed: 1 })
  await worker.close()
  await queue.addAll([...'a'.repeat(5_000), ...'bccd'].map((key) => ({ value: 0, key })))
  const counts = await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)
  expect(await counts.json()).toMatchObject({ queued: 2 })
})

test('an autoscaler sees all jobs of a long queue without keys', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  await mq.queue('q').addAll(Array.from({ length: 2_500 }, (_, value) => ({ value })))
  const counts = await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)
  expect(await counts.json()).toMatchObject({ queued: 2_500 })
})

test('an autoscaler sees one job in a backlog of one key that is longer than the broker reads', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const jobs = Array.from({ length: 17_000 }, () => ({ value: 0, key: 'a' }))
  for (let i = 0; i < 3; i++) await mq.queue('q').addAll(jobs)
  const startable = async () =>
    JSON.parse(await (await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)).text()).queued
  expect(await startable()).toBe(1)
  await mq.queue('q').addAll(Array.from({ length: 500 }, (_, value) => ({ value, key: `${value}` })))
  expect(Math.abs((await startable()) - 501)).toBeLessThan(150)
})

test('an autoscaler counts a key once behind many jobs without keys', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  await mq
    .queue('q')
    .addAll(Array.from({ length: 4_000 }, (_, value) => ({ value, ...(value >= 1_500 && { key: 'a' }) })))
  const counts = await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)
  expect(await counts.json()).toMatchObject({ queued: 1_501 })
})

test('an autoscaler does not count the keys of a paused tenant', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const jobsOf = (value: number) => [
    { value, tenant: 'a', key: `${value}` },
    { value, tenant: 'b', key: 'one' },
  ]
  await mq.queue('q', { tenants: true }).addAll([1, 2, 3].flatMap(jobsOf))
  await admin(mq).groups.setTenant('$queues/q', 'a', { isPaused: true })
  const counts = await fetch(`${broker.httpUrl}/v1/jobs/counts?queue=q&startable=true`)
  expect(await counts.json()).toMatchObject({ queued: 1 })
})
