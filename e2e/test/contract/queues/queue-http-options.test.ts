import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'

const HOUR_MS = 3_600_000
const name = '$queues/q'

async function httpWorld() {
  const { mq, broker } = await queueWorld({ http: true })
  const send = async (method: string, route: string, body: object) => {
    const init = { method, headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    const answer = await fetch(`${broker.httpUrl}/v1/groups/${route}`, init)
    return (await answer.json()) as { items: { receipt: string; ok: boolean }[] }
  }
  const take = async (waitMs = 10_000) => (await send('POST', 'take', { queue: 'q', leaseMs: HOUR_MS, waitMs })).items
  return { broker, send, take, queue: mq.queue('q'), groups: admin(mq).groups }
}

test('labels are changed one by one, survive workers and restarts, and go with their queue', async () => {
  const { broker, queue, groups } = await httpWorld()
  await Promise.all([{ a: '1' }, { b: '' }, { c: '3' }].map((labels) => groups.set(name, { labels })))
  await groups.set(name, { labels: { a: null } })
  const worker = queue.work(() => {})
  await (await queue.add(1)).result()
  await worker.close()
  await broker.crash()
  await broker.start()
  expect((await groups.get(name)).labels).toEqual({ b: '', c: '3' })
  await groups.delete(name)
  expect(await groups.set(name, { labels: { a: null } })).not.toHaveProperty('labels')
})

test('labels that are no text, or too many, are refused', async () => {
  const { groups } = await httpWorld()
  const labels = Object.fromEntries(Array.from({ length: 100 }, (_, i) => [i, 'x']))
  await groups.set(name, { labels })
  for (const wrong of [{ more: '' }, { 0: 'x'.repeat(32_768) }, { 0: 1 }, { 0: '\ud800' }, ['a'], 'a', false])
    await expect(groups.set(name, { labels: wrong as never })).rejects.toMatchObject({ code: 'INVALID_ARGUMENT' })
  expect((await groups.get(name)).labels).toEqual(labels)
})

test('a late done gives the job its result, unless the job was purged', async () => {
  const { broker, send, take, queue, groups } = await httpWorld()
  const finishLate = async (meanwhile?: () => Promise<unknown>) => {
    const job = await queue.add(1)
    const [first] = await take()
    broker.moveClock(2 * HOUR_MS)
    expect(await take()).toMatchObject([{ attempt: 2 }])
    await meanwhile?.()
    const items = [{ receipt: first!.receipt, outcome: 'done', result: 7, late: true }]
    return [(await send('POST', 'settle', { items })).items[0]!.ok, await job.result().catch(({ code }) => code)]
  }
  expect(await finishLate()).toEqual([true, 7])
  expect(await finishLate(() => groups.purge(name))).toEqual([false, 'JOB_CANCELLED'])
})

test.for([false, true])('a purge frees keys and dedupeIds only with reset: %s', async (reset) => {
  const { broker, send, take, queue } = await httpWorld()
  const first = await queue.add(1, { key: 'k', dedupeId: 'd' })
  await take()
  await send('PUT', 'purge', { name, reset })
  await queue.add(2, { key: 'k' })
  expect(await take(reset ? 10_000 : 0)).toHaveLength(reset ? 1 : 0)
  await broker.crash()
  await broker.start()
  expect((await queue.add(1, { dedupeId: 'd' })).id !== first.id).toBe(reset)
})
