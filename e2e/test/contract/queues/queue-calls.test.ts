import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gate, reaches } from '../../support/clients/job-world.js'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'

const DAY_MS = 86_400_000

test('set makes or changes a queue, and a later worker of the same object keeps the change', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q', { ackTimeoutMs: 7_000, inWorkMax: 1 })
  await queue.set({ inWorkMax: 2 })
  const settings = () => admin(mq).groups.get('$queues/q')
  expect(await settings()).toMatchObject({ ackTimeoutMs: 7_000, inWorkMax: 2 })
  queue.work(() => undefined)
  await (await queue.add(1)).result()
  await queue.set({ tenants: { inWorkMax: 3 } })
  expect(await settings()).toMatchObject({ inWorkMax: 2, tenants: { inWorkMax: 3 } })
  for (const change of [undefined, { inWorkMax: -1 }, { concurrency: 2 }, { kinds: {} }])
    await expect(queue.set(change as never)).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
})

test('a queue lists its workers, and without them it is deleted with all that it has', async () => {
  const { mq } = await queueWorld()
  const [queue, end] = [mq.queue('q'), gate()]
  expect([await queue.delete(), await queue.workers()]).toEqual([undefined, []])
  const worker = queue.work(() => end.opened)
  await reaches(await queue.add(1), { state: 'inWork' })
  expect(await queue.workers()).toEqual([{ clientId: 'shop', host: expect.any(String), pid: process.pid, inWork: 1 }])
  await expect(queue.delete()).rejects.toMatchObject({
    code: 'SUBSCRIPTION_IN_USE',
    message: expect.stringMatching(/queue.*worker/),
  })
  end.open()
  await worker.close()
  await queue.schedule('digest', { everyMs: DAY_MS }, { to: 'all' }, { kind: 'mail' })
  expect(await queue.schedules.list()).toMatchObject([{ name: 'digest', kind: 'mail', value: { to: 'all' } }])
  void queue.add(2)
  await Promise.all([queue.delete(), queue.delete()])
  expect([(await queue.counts()).queued, await queue.schedules.list()]).toEqual([0, []])
  await expect.poll(() => queue.counts()).toEqual(NO_JOBS)
  await expect(admin(mq).groups.get('$queues/q')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
})

test.for(['queue', 'tenant', 'HTTP'])('a monthly quota, set by %s, holds over a crash', async (how) => {
  const { mq, broker } = await queueWorld()
  const rate = { count: 2, perMs: 31 * DAY_MS, burst: 2 }
  const queue = mq.queue('q', how === 'queue' ? { rate } : { tenants: true })
  const jobs = await queue.addAll([1, 2, 3].map((value) => ({ value, tenant: 'acme' })))
  if (how === 'tenant') await queue.setTenant('acme', { rate })
  if (how === 'HTTP') await admin(mq).groups.set('$queues/q', { rate })
  queue.work(({ value }) => value)
  await jobs[1]!.result()
  await broker.crash()
  await broker.start()
  broker.moveClock(30 * DAY_MS)
  await expect.poll(() => admin(mq).jobs.get(jobs[2]!.id)).toMatchObject({ wait: { reason: 'rate' } })
  broker.moveClock(DAY_MS)
  expect(await jobs[2]!.result()).toBe(3)
})

test('a refusal names what is wrong with a period, a backoff and the name of a worker', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await expect(queue.set({ rate: { count: 1, perMs: 31 * DAY_MS + 1 } })).rejects.toThrow('31 days')
  await expect(queue.add(1, { retry: { firstMs: 120_000, maxMs: 60_000 } })).rejects.toThrow('at least firstMs')
  expect(() => queue.work(() => 1, { name: 'w' } as never)).toThrow('give clientId to connect')
})

test('jobs that a closing worker has fetched and not started use up no quota', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  // The start of a last attempt waits for the broker.
  await queue.set({ maxAttempts: 1, rate: { count: 10, perMs: 86_400_000, burst: 10 } })
  const jobs = await Promise.all(Array.from({ length: 10 }, (_, i) => queue.add(i)))
  await new Promise((resolve) => {
    const worker = queue.work((): void => resolve(worker.close()), { concurrency: 10 })
  })
  queue.work(() => {})
  await Promise.all(jobs.map((job) => job.result()))
  expect(await queue.counts()).toMatchObject({ done: 10 })
})
