import type { GomqClient } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, onTestFinished, test } from 'vitest'
import { allOf, gate, reaches } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000]
const budget = { count: 1_000, perMs: DAY_MS, burst: 1_000, costPerJob: 10 }
const quota = { count: 1, perMs: DAY_MS }

interface Way {
  readonly name: string
  readonly settings?: Parameters<GomqClient['queue']>[1]
  /** The options of all jobs of the tenant `free`. */
  readonly job?: object
  /** What the handler of the first job does. */
  readonly does: 'charge' | 'suspend' | 'postpone' | 'pauseTenant'
}

const WAYS: readonly Way[] = [
  { name: "a tenant's budget", settings: { tenants: { rate: budget } }, does: 'charge' },
  { name: "a tenant's quota", settings: { tenants: { rate: quota } }, does: 'charge' },
  {
    name: "a key within a tenant's budget",
    settings: { tenants: { rate: budget } },
    job: { key: 'k' },
    does: 'charge',
  },
  { name: "a tenant's pause", settings: { tenants: true }, does: 'pauseTenant' },
  { name: 'the key of a suspended job', job: { key: 'k' }, does: 'suspend' },
  { name: 'the name of a suspended job', job: { unique: 'u', uniqueWhile: 'waiting' }, does: 'suspend' },
  { name: 'the key of a postponed job', job: { key: 'k' }, does: 'postpone' },
]

async function world() {
  const { broker, mq } = await queueWorld()
  const hang = gate()
  onTestFinished(hang.open)
  /** What the broker's alerts say ten minutes later. */
  const alertsLater = async () => {
    broker.moveClock(10 * MINUTE_MS)
    await mq.publish('tick', 1)
    return (await admin(mq).cluster.troubles()).troubles.map(({ text }) => text)
  }
  return { mq, hang, alertsLater }
}

test.for(WAYS)('a wait for $name raises no alert, and a backlog beside it does', async (way) => {
  const { mq, hang, alertsLater } = await world()
  const queue = mq.queue<string>('q', way.settings)
  queue.work(async (job) => {
    if (job.value !== 'first') return hang.opened
    if (way.does === 'charge') return job.charge(5_000)
    if (way.does !== 'suspend') return job.postpone(DAY_MS, { wholeTenant: way.does === 'pauseTenant' })
    return job.suspend({ after: [await mq.queue('approvals').add(1, { delayMs: DAY_MS })], exclusive: true })
  })
  const first = await queue.add('first', { tenant: 'free', ...way.job })
  await reaches(first, { state: way.does === 'charge' ? 'done' : way.does === 'suspend' ? 'blocked' : 'delayed' })
  for (const value of ['second', 'third']) await queue.add(value, { tenant: 'free', ...way.job })
  const planned = async () => (await allOf(admin(mq).jobs.queues())).find(({ name }) => name === 'q')!.waits![0]
  await expect.poll(planned).toMatchObject({ isPlanned: true })
  expect(await alertsLater()).toEqual([])
  expect((await admin(mq).groups.get('$queues/q')).lagSec).toBeGreaterThanOrEqual(600)

  await reaches(await queue.add('hangs', { tenant: 'a' }), { state: 'inWork' })
  await queue.add('waits', { tenant: 'b' })
  expect(await alertsLater()).toEqual([expect.stringMatching(/behind: .* 10m.* a busy worker/)])
})

test.for([
  [budget, []],
  [{ count: 1, perMs: 5 * MINUTE_MS }, [expect.stringMatching(/behind: .* the rate limit of the queue/)]],
] as const)("a wait for the queue's rate %j is planned only if its period is long", async ([rate, alerts]) => {
  const { mq, alertsLater } = await world()
  const queue = mq.queue('q', { rate })
  queue.work((job) => job.charge(5_000))
  await (await queue.add(0)).result()
  await queue.addAll([1, 2, 3, 4].map((value) => ({ value })))
  await alertsLater()
  await expect.poll(async () => (await admin(mq).cluster.troubles()).troubles.map(({ text }) => text)).toEqual(alerts)
})

test('a wait behind a job that hangs is not planned', async () => {
  const { mq, hang, alertsLater } = await world()
  const queue = mq.queue('q')
  queue.work(() => hang.opened, { concurrency: 2 })
  await reaches(await queue.add(1, { key: 'k' }), { state: 'inWork' })
  await queue.add(2, { key: 'k' })
  expect(await alertsLater()).toEqual([expect.stringMatching(/behind: .* the same key/)])
})

test("a group is not behind for one tenant's quota, but for another tenant's backlog", async () => {
  const { mq, hang, alertsLater } = await world()
  const seen: string[] = []
  const tenants = { by: { topicLevel: 2 }, rate: quota }
  await mq.worker('jobs/+', { group: 'g', tenants }, ({ topic }) => {
    seen.push(topic)
    return topic === 'jobs/free' ? undefined : hang.opened
  }).ready
  for (const value of [1, 2]) await mq.publish('jobs/free', value)
  await expect.poll(() => seen).toEqual(['jobs/free'])
  expect(await alertsLater()).toEqual([])
  for (const tenant of 'abcdefgh') await mq.publish(`jobs/${tenant}`, 1)
  await expect.poll(() => seen).toHaveLength(2)
  expect(await alertsLater()).toEqual([expect.stringMatching(/group g is behind: .* 10m/)])
})
