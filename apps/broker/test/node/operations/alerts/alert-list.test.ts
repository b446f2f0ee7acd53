import type { Troubles } from '@gomq/api'
import { expect, test } from 'vitest'
import { TestScheduler } from '../../../../src/node/testing/test-scheduler.js'
import { startBroker } from '../../../harness/broker-process.js'
import { basic, call, get } from '../../../harness/http-client.js'

const HOUR_MS = 3_600_000

async function scene(args: string[] = []) {
  const scheduler = new TestScheduler()
  const broker = await startBroker(args, undefined, undefined, { scheduler })
  const send = async (method: string, path: string, body?: object, headers = {}) =>
    (await call(broker, method, path, body, headers)).json
  const list = async (query = '', headers = {}) =>
    (await send('GET', `/v1/troubles${query}`, undefined, headers)) as unknown as Troubles
  const texts = async () => (await list()).troubles.map(({ text }) => text)
  const add = async (job: object = { queue: 'q' }) => (await send('POST', '/v1/jobs', { body: 1, ...job }))['id']
  const take = async (more = {}) =>
    (await send('POST', '/v1/groups/take', { queue: 'q', waitMs: 10_000, ...more }))['items'] as { receipt: string }[]
  const settle = (taken: { receipt: string }[], outcome: string) =>
    send('POST', '/v1/groups/settle', { items: taken.map(({ receipt }) => ({ receipt, outcome })) })
  const metrics = async () => (await fetch(`http://127.0.0.1:${broker.http!.port}/metrics`)).text()
  return { broker, metrics, scheduler, send, list, texts, add, take, settle }
}

test('a queue is a trouble while its jobs have no worker, it is paused, or it has a dead job', async () => {
  const { send, list, texts, add, take, settle } = await scene()
  await add({ queue: 'q', delayMs: '1h' })
  expect(await list()).toEqual({ troubles: [], count: 0, isLimited: false })
  await add()
  expect((await list()).troubles).toEqual([
    {
      ...{ kind: 'noWorker', severity: 'warning', subject: 'queue', group: '$queues/q', alert: 'GomqGroupStuck' },
      text: 'The queue q has no worker, and 1 job waits.',
    },
  ])
  await send('PUT', '/v1/groups', { name: '$queues/q', isPaused: true })
  expect(await texts()).toEqual(['The queue q is paused, and 1 job waits.'])
  await send('PUT', '/v1/groups', { name: '$queues/q', isPaused: false })
  const taken = await take()
  expect(await texts()).toEqual([])
  await settle(taken, 'dead')
  await expect.poll(texts).toEqual(['The queue q has 1 dead job.'])
})

test('jobs are a trouble while their group does not exist, or does not read their topic', async () => {
  const { broker, metrics, send, list, texts, add } = await scene()
  await Promise.all([1, 2].map(() => add({ group: 'mailer', topic: 'emails' })))
  expect((await list()).troubles).toMatchObject([
    { subject: 'missingGroup', text: 'The group mailer does not exist, and 2 jobs wait for its first worker.' },
  ])
  expect((await get(broker, '/healthz')).json).toMatchObject({ status: 'ok', troubles: 1 })
  const text = await metrics()
  expect(text).toContain('gomq_troubles{kind="unread"} 1\n')
  expect(text).toContain('gomq_group_jobs_unread{group="mailer"} 1\n')
  await send('PUT', '/v1/groups', { name: 'mailer', filters: ['letters'] })
  expect(await texts()).toEqual(['The group mailer has jobs in a topic that it does not read.'])
  await send('PUT', '/v1/groups', { name: 'mailer', filters: ['emails'] })
  await expect.poll(texts).toEqual(['The group mailer has no worker, and 2 messages wait.'])
})

test.each([
  ['queue', { queue: 'q' }, '$queues/q', {}],
  ['group', { group: 'g', topic: 't' }, 'g', { filters: ['t'] }],
  ['group with tenants', { group: 'g', topic: 't', key: 'k' }, 'g', { filters: ['t'], tenants: { by: 'key' } }],
])('cancelled jobs of a %s do not wait, and are not behind', async (_, job, name, settings) => {
  const { metrics, scheduler, send, texts, add } = await scene()
  await send('PUT', '/v1/groups', { name, ...settings })
  for (let i = 0; i < 3; i++) await send('DELETE', `/v1/jobs?id=${await add(job)}`)
  scheduler.move(HOUR_MS)
  expect(await texts()).toEqual([])
  const text = await metrics()
  for (const metric of ['lag_min', 'lag_seconds']) expect(text).toContain(`gomq_group_${metric}{group="${name}"} 0\n`)
  await add(job)
  expect(await texts()).toEqual([expect.stringContaining('has no worker, and 1 ')])
})

test('a queue fails if nearly all its attempts do, although the last one has not', async () => {
  const { send, list, add, take, settle } = await scene()
  await send('PUT', '/v1/groups', { name: '$queues/q', retry: { delaysMs: [HOUR_MS] } })
  for (let i = 0; i < 10; i++) {
    await add()
    await settle(await take(), i < 9 ? 'retry' : 'done')
  }
  const [worst] = (await list()).troubles
  expect(worst?.text).toBe('The queue q is failing: 9 of its last 10 attempts have failed.')
})

test('a user sees the troubles of its own groups only, and is told so', async () => {
  const { send, list, add } = await scene()
  for (const queue of ['shop/a', 'payroll']) await add({ queue })
  for (const topic of ['shop/b', 'salaries']) await add({ group: topic.replace('/', '-'), topic })
  const [password, all] = ['a long password', ['#']]
  await send('POST', '/v1/users', { name: 'root', password, publish: all, subscribe: all, administer: all })
  const [root, ann] = [basic('root', password), basic('ann', password)]
  await send('POST', '/v1/users', { name: 'ann', password, subscribe: ['shop/#'] }, root)
  expect(await list('', root)).toMatchObject({ count: 4, isLimited: false })
  const troubles = [{ group: '$queues/shop/a' }, { group: 'shop-b' }]
  expect(await list('', ann)).toMatchObject({ troubles, count: 2, isLimited: true })
  expect(await list('?group=$queues/payroll', ann)).toMatchObject({ count: 0 })
  expect(await list('?group=$queues/payroll', root)).toMatchObject({ count: 1 })
})

test('a full disk is critical', async () => {
  const { list } = await scene(['--disk-reserve-bytes', '1024GiB'])
  await expect
    .poll(() => list())
    .toMatchObject({ troubles: [{ kind: 'diskFull', severity: 'critical', subject: 'disk' }] })
})

test('the metrics of a queue have the reason and the age of its jobs', async () => {
  const { metrics, scheduler, add } = await scene()
  await add({ queue: 'q' })
  scheduler.move(HOUR_MS)
  const text = await metrics()
  expect(text).toContain('gomq_group_open_jobs{group="$queues/q",reason="noWorker"} 1\n')
  expect(text.match(/^gomq_group_lag_seconds\S+ \d{4}$/gm)).toHaveLength(2)
})

test('a queue has a worker between two polls, until the polls stop', async () => {
  const { scheduler, send, texts, add } = await scene()
  await send('POST', '/v1/groups/take', { queue: 'q' })
  await add()
  expect(await texts()).toEqual([])
  scheduler.move(HOUR_MS)
  expect(await texts()).toContain('The queue q has no worker, and 1 job waits.')
})

test('finished jobs that go for lack of capacity are a trouble for an hour at most, and those that keep removes are none', async () => {
  const { scheduler, send, texts, add, take, settle } = await scene(['--jobs-max', '10'])
  const finish = async (count: number, queue: string) => {
    for (let i = 0; i < count; i++) {
      await add({ queue })
      await settle(await take({ queue }), 'done')
      scheduler.move(2_000)
    }
  }
  await send('PUT', '/v1/groups', { name: '$queues/few', keep: { done: { count: 1 } } })
  await finish(12, 'few')
  expect(await texts()).toEqual([])
  await finish(12, 'q')
  expect(await texts()).toEqual([
    expect.stringMatching(/^The memory for jobs is full, .* finished jobs earlier than keep/),
  ])
  for (let i = 0; i < 2; i++) {
    scheduler.move(HOUR_MS / 2)
    await texts()
  }
  expect(await texts()).toEqual([])
})
