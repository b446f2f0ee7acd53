import { jobTopicOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { TestScheduler } from '../../../../src/node/testing/test-scheduler.js'
import { startBroker, temporaryDirectory } from '../../../harness/broker-process.js'
import { call } from '../../../harness/http-client.js'

type Item = Record<string, unknown>

const Q = 'group="$queues/q"'

async function scene(directory?: string) {
  const scheduler = new TestScheduler()
  const broker = await startBroker([], directory, undefined, { scheduler })
  const send = async (method: string, path: string, body?: object) => (await call(broker, method, path, body)).json
  const add = async (more = {}) => (await send('POST', '/v1/jobs', { queue: 'q', body: 1, ...more }))['id']
  const take = async () =>
    ((await send('POST', '/v1/groups/take', { queue: 'q', waitMs: 10_000, leaseMs: 3_600_000 }))['items'] as Item[])[0]!
  const settle = ({ receipt }: Item, outcome: string, more = {}) =>
    send('POST', '/v1/groups/settle', { items: [{ receipt, outcome, ...more }] })
  const metrics = async () => {
    const text = await (await fetch(`http://127.0.0.1:${broker.http!.port}/metrics`)).text()
    return Object.fromEntries(
      [...text.matchAll(/^gomq_(\S+) (\S+)$/gm)].map(([, name, value]) => [name, Number(value)]),
    )
  }
  const runs = async () => ((await send('GET', '/v1/schedules'))['items'] as Item[])[0]!['lastRuns'] as Item[]
  return { broker, scheduler, send, add, take, settle, metrics, runs }
}

test('jobs are counted by state, and when they are added and end', async () => {
  const { send, add, take, settle, metrics } = await scene()
  for (const unique of ['a', 'a', 'b', 'c', 'd']) await add({ unique })
  await add({ delayMs: '1h' })
  await send('DELETE', `/v1/jobs?id=${await add({ delayMs: '1h' })}`)
  await settle(await take(), 'done')
  await settle(await take(), 'dead')
  await take()
  const byState = (name: string, counts: object) =>
    Object.fromEntries(Object.entries(counts).map(([state, count]) => [`${name}{${Q},state="${state}"}`, count]))
  const ended = { done: 1, dead: 1, cancelled: 1 }
  await expect.poll(metrics).toMatchObject({
    ...byState('group_jobs', { ...ended, delayed: 1, blocked: 0, queued: 1, inWork: 1, retrying: 0 }),
    ...byState('group_jobs_ended_total', ended),
    [`group_jobs_added_total{${Q}}`]: 6,
    lasting_jobs: 4,
  })
})

test('a job waits from its due time until its first start, and each attempt runs', async () => {
  const { scheduler, send, add, take, settle, metrics } = await scene()
  const id = await add({ delayMs: '5h' })
  scheduler.move(5 * 3_600_000)
  await expect.poll(() => send('GET', '/v1/groups')).toMatchObject({ items: [{ lag: 1 }] })
  scheduler.move(600_000)
  for (const outcome of ['retry', 'done']) {
    const taken = await take()
    scheduler.move(120_000)
    await settle(taken, outcome)
    await send('PUT', '/v1/jobs/run', { id })
  }
  expect(await metrics()).toMatchObject({
    [`group_job_wait_seconds_bucket{${Q},le="300"}`]: 0,
    [`group_job_wait_seconds_bucket{${Q},le="1800"}`]: 1,
    [`group_job_wait_seconds_count{${Q}}`]: 1,
    [`group_job_run_seconds_bucket{${Q},le="60"}`]: 0,
    [`group_job_run_seconds_bucket{${Q},le="300"}`]: 2,
  })
})

test('a schedule remembers how its runs ended, after its jobs are removed and over a restart', async () => {
  const directory = await temporaryDirectory()
  const { broker, scheduler, send, take, settle, metrics, runs } = await scene(directory)
  const topic = jobTopicOf('$queues/q', {})
  const made = await send('PUT', '/v1/schedules', {
    name: 's',
    everyMs: '1h',
    topic,
    body: 1,
    skipWhileOpen: '$queues/q',
  })
  expect([made['name'], await runs()]).toEqual([expect.any(String), []])
  await send('POST', '/v1/schedules/run', { name: 's' })
  await settle(await take(), 'done')
  await send('POST', '/v1/schedules/run', { name: 's' })
  scheduler.move(3_600_000)
  const taken = await take()
  const open = { outcome: 'open', endedAt: null, jobId: taken['id'] }
  await expect
    .poll(runs)
    .toMatchObject([{ outcome: 'skipped', skipReason: 'unfinished', offset: null }, open, { outcome: 'done' }])
  await settle(taken, 'dead')
  await expect.poll(metrics).toMatchObject({
    'schedule_failed{schedule="s"}': 1,
    'schedule_last_runs{schedule="s",outcome="done"}': 1,
  })
  await send('PUT', '/v1/jobs/retry', { id: taken['id'] })
  expect((await runs())[1]).toMatchObject(open)
  await settle(await take(), 'done')
  await send('PUT', '/v1/jobs/remove-all', { queue: 'q', states: ['done'] })
  const last = await runs()
  expect(last[1]).toMatchObject({ outcome: 'done', endedAt: expect.any(Number), jobId: null })
  await broker.stop()
  expect(await (await scene(directory)).runs()).toEqual(last)
})

test('a schedule keeps ten runs, and a new one of the same name has none', async () => {
  const { send, runs } = await scene()
  const make = () => send('PUT', '/v1/schedules', { name: 's', everyMs: '1h', topic: 't', body: 1 })
  await make()
  const offsets = []
  for (let i = 0; i < 12; i++) offsets.unshift((await send('POST', '/v1/schedules/run', { name: 's' }))['lastOffset'])
  expect(await runs()).toMatchObject(offsets.slice(0, 10).map((offset) => ({ outcome: 'published', offset })))
  await send('DELETE', '/v1/schedules?name=s')
  await make()
  expect(await runs()).toEqual([])
})
