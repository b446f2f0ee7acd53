import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { NO_JOBS, queueWorld, valuesOf } from '../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000

test('a change of keep leaves the other limits of a queue as they are', async () => {
  const { mq } = await queueWorld()
  const { groups } = admin(mq)
  const keep = async () => (await groups.get('$queues/q')).keep
  const done = { count: 500_000, ms: 720 * HOUR_MS }
  await mq.queue('q', { keep: { done, dead: { count: 100 } } }).add(1)
  await groups.set('$queues/q', { keep: { dead: { count: 50 } } })
  expect(await keep()).toEqual({ done, dead: { count: 50 } })
  await mq.queue('q', { keep: { dead: { ms: HOUR_MS } } }).work(() => {}).ready
  expect(await keep()).toEqual({ done, dead: { count: 50, ms: HOUR_MS } })
  await mq.queue('q', { keep: { done: { count: 0 } } }).work(() => {}).ready
  expect(await keep()).toEqual({ done: { ...done, count: 0 }, dead: { count: 50, ms: HOUR_MS } })
  await mq.queue('q', { keep: false }).work(() => {}).ready
  expect(await keep()).toEqual({ done: { count: 100_000, ms: 24 * HOUR_MS } })
})

test('a deleted queue takes its schedules with it, and no others', async () => {
  const { broker, mq } = await queueWorld()
  const { groups } = admin(mq)
  const [queue, below] = [mq.queue('q'), mq.queue('q/eu')]
  const hourly = { everyMs: HOUR_MS }
  await queue.schedule('plain', hourly, 1)
  await queue.schedule('paused', hourly, 2, { kind: 'k', priority: 4 })
  await queue.schedules.pause('paused')
  await below.schedule('plain', hourly, 3)
  await mq.schedule('q#topic', hourly, 'q', 4)
  await groups.delete('$queues/q')
  expect((await mq.schedules.list()).map(({ name }) => name)).toEqual(['q#topic', 'q/eu#plain'])
  broker.moveClock(HOUR_MS)
  await expect.poll(() => valuesOf(below.jobs())).toEqual([3])
  await expect(groups.get('$queues/q')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  await queue.schedule('plain', hourly, 5)
  broker.moveClock(HOUR_MS)
  await expect.poll(() => valuesOf(queue.jobs())).toEqual([5])
})

test.each([{ dedupeId: 'x' }, { dedupeId: 'x', delayMs: HOUR_MS }, { unique: 'x' }])(
  'a queue that is made again has no duplicate of a job with %o',
  async (options) => {
    const { mq } = await queueWorld()
    const [queue, below] = [mq.queue('q'), mq.queue('q/eu')]
    await Promise.all([queue.add('old', options), below.add('old', options)])
    await admin(mq).groups.delete('$queues/q')
    expect((await queue.add('new', options)).isDuplicate).toBe(false)
    expect((await queue.add('again', options)).isDuplicate).toBe(true)
    expect((await below.add('again', options)).isDuplicate).toBe(true)
    await expect.poll(() => queue.counts()).toEqual({ ...NO_JOBS, [options.delayMs ? 'delayed' : 'queued']: 1 })
    expect(await valuesOf(queue.jobs())).toEqual(['new'])
  },
)

test('the refusal of attempts over HTTP names maxAttempts', async () => {
  const { broker } = await queueWorld({ http: true })
  const response = await fetch(`${broker.httpUrl}/v1/jobs`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ queue: 'q', body: 1, attempts: 3 }),
  })
  expect(response.status).toBe(400)
  expect(await response.text()).toMatch('is unknown; did you mean maxAttempts?')
})
