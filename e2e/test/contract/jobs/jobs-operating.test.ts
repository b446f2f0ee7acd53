import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { startJobWorld } from '../../support/clients/job-world.js'

async function listOf<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = []
  for await (const item of items) list.push(item)
  return list
}

test('an operator sees a parent, its children and their results, but no topic of results', async () => {
  const { mq, work } = await startJobWorld()
  const { jobs, topics, messages } = admin(mq)
  const child = await jobs.add({ group: 'g', topic: 't', body: 'child' })
  const parent = await jobs.add({ group: 'g', topic: 't', body: 'parent', after: [child.id] })
  expect(await jobs.get({ id: parent.id })).toMatchObject({ state: 'blocked', children: 1, at: null })
  work(({ text }) => ({ text }))
  const done = await jobs.get(parent.id, { waitMs: 20_000 })
  expect(done).toMatchObject({ state: 'done', result: { text: 'parent' } })
  expect(await listOf(jobs.children(parent.id))).toMatchObject([{ id: child.id, result: { text: 'child' } }])
  const { job } = await messages.history('t', done.offset)
  expect(job).toMatchObject({ id: parent.id, state: 'done', result: { text: 'parent' } })
  expect(done).toMatchObject(job!)
  expect(await listOf(topics.list())).toMatchObject([{ topic: 't' }])
})

test('an operator cancels a plain message that the group has not started', async () => {
  const { mq } = await startJobWorld()
  const { groups } = admin(mq)
  await groups.set('plain', { filters: ['p'] })
  const { offset } = await mq.publish('p', 'first')
  await mq.publish('p', 'second')
  expect(await groups.cancel('plain', { offsets: [offset] })).toMatchObject({ cancelled: 1 })
  expect(await new Promise((resolve) => mq.worker('p', { group: 'plain' }, ({ text }) => resolve(text)))).toBe('second')
})

test('the time that an admin asks to wait for a job does not count towards its timeout', async () => {
  const { mq, group } = await startJobWorld()
  const { id } = await group.add('t', 'a')
  expect(await admin(mq, { timeoutMs: 2_000 }).jobs.get(id, { waitMs: 2_100 })).toMatchObject({ state: 'queued' })
})
