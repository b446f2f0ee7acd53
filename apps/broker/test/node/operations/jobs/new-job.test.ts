import { recordCountOf } from '@gomq/protocol'
import { expect, test, vi } from 'vitest'
import { HTTP } from '../../../../src/measuring/client-measures.js'
import { type Item, scene } from '../../../harness/queue-scene.js'

const OPTIONS = [
  { kind: 'k' },
  { priority: 3 },
  { tenant: 't' },
  { maxAttempts: 2 },
  { key: 'a' },
  { headers: { h: 'v' } },
  { ttlMs: 3_600_000 },
  { delayMs: 3_600_000 },
  { keepMs: 3_600_000 },
  { unique: 'n' },
  { unique: 'n', uniqueWhile: 'waiting' },
  { dedupeId: 'd' },
]

test.for(OPTIONS)('a job with %j and its plain neighbours are the same in one request as one by one', async (more) => {
  const { send, read, add } = await scene()
  const jobs = [{}, {}, more, more, {}].map((options, body) => ({ body, ...options }))
  const together = (await send('POST', '/v1/jobs/add-all', { queue: 'all', jobs }))['jobs'] as Item[]
  const single = []
  for (const job of jobs) single.push(await add({ queue: 'one', ...job }))
  const detailsOf = async (id: unknown, _: number, ids: unknown[]) => {
    const job = await read(`/v1/jobs?id=${id}`)
    const times = Object.keys(job).filter((name) => /^at$|At$/.test(name) && job[name] !== null)
    const differing = [...times, 'id', 'queue', 'group', 'topic', 'offset', 'wait']
    const same = Object.entries(job).filter(([name]) => !differing.includes(name))
    return { ...Object.fromEntries(same), times, first: ids.indexOf(id) }
  }
  const details = await Promise.all(together.map(({ id }) => id).map(detailsOf))
  expect(details).toEqual(await Promise.all(single.map(detailsOf)))
  expect(details[4]).toMatchObject({ value: 4, first: 4 })
})

test('jobs share a batch up to its size, and a larger job has its own', async () => {
  const { broker, send } = await scene()
  const sizes = [10, 10, 10, 100_000, 10, 40_000, 40_000, 10]
  const jobs = sizes.map((size) => ({ body: 'x'.repeat(size) }))
  using add = vi.spyOn(broker.broker.clientMeasures!.trafficOf(HTTP), 'handlePublished')
  await send('POST', '/v1/jobs/add-all', { queue: 'q', jobs })
  expect(add.mock.calls.map(([batch]) => recordCountOf(batch))).toEqual([3, 1, 2, 2])
})

test('a job has the id of its request, and a repeated request adds nothing', async () => {
  const { send, read } = await scene()
  const id = '0123456789abcdef01234567'
  expect(await send('POST', '/v1/jobs', { queue: 'q', id, body: 1 })).toEqual({ id, isDuplicate: false })
  expect(await send('POST', '/v1/jobs', { queue: 'q', id, body: 2 })).toEqual({ id, isDuplicate: true })
  expect(await read(`/v1/jobs?id=${id}`)).toMatchObject({ value: 1 })
  expect(await read('/v1/jobs/counts?queue=q')).toMatchObject({ queued: 1 })
})

test('a repeated request with an id adds its children only once', async () => {
  const { send, read } = await scene()
  const job = { queue: 'q', id: '0123456789abcdef01234567', body: 1, children: [{ queue: 'q', body: 2 }] }
  for (const isDuplicate of [false, true])
    expect(await send('POST', '/v1/jobs', job)).toEqual({ id: job.id, isDuplicate })
  expect(await read('/v1/jobs/counts?queue=q')).toMatchObject({ queued: 1, blocked: 1 })
})
