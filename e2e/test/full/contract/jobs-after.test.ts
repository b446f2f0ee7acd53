import type { GroupMessage } from '@gomq/client'
import { expect, test } from 'vitest'
import { allOf, reaches, startJobWorld } from '../../support/clients/job-world.js'

/** A parent returns the ends of its children; any other job its own text. */
async function join(message: GroupMessage): Promise<unknown> {
  if (message.text !== 'parent') return message.text
  return (await allOf(message.results())).map(({ state, result }) => result ?? state)
}

test('a parent runs once after every kind of end, holds no worker until then, and gets the ends in the order of after', async () => {
  const { broker, mq, work, events } = await startJobWorld()
  const tx = mq.transaction()
  const [done, dead, cancelled] = ['done', 'fails', 'never'].map((text) => tx.add('g', 't', text))
  const parent = tx.add('g', 't', 'parent', { after: [cancelled!, dead!.id, done!], onChildFailure: 'run' })
  await tx.commit()
  await cancelled!.cancel()
  work((message) => (message.text === 'fails' ? Promise.reject(new Error('no')) : join(message)), {
    maxAttempts: 2,
    retry: { delaysMs: [600_000] },
  })
  await reaches(dead!, { state: 'retrying', error: expect.stringContaining('no') })
  await broker.stop()
  await broker.start()
  expect(await parent.status()).toMatchObject({ state: 'blocked' })
  broker.moveClock(900_000)
  expect(await parent.result()).toEqual(['cancelled', 'dead', 'done'])
  await expect
    .poll(() => events.toSorted())
    .toEqual(['completed done', 'completed parent', 'dead fails', 'failed fails'])
})

test('a parent without children is queued at once, and one with a single child gets a list of one', async () => {
  const { group, work } = await startJobWorld()
  const alone = await group.add('t', 'parent', { after: [] })
  expect(await alone.status()).toMatchObject({ state: 'queued' })
  work(join)
  const child = await group.add('t', 'a')
  await child.result()
  expect([await alone.result(), await (await group.add('t', 'parent', { after: [child] })).result()]).toEqual([
    [],
    ['a'],
  ])
})

test('a child that is a duplicate stands for the earlier job', async () => {
  const { mq, group, work } = await startJobWorld()
  await group.add('t', 'earlier', { unique: 'n' })
  const tx = mq.transaction()
  const parent = tx.add('g', 't', 'parent', { after: [tx.add('g', 't', 'later', { unique: 'n' })] })
  await tx.commit()
  work(join)
  expect(await parent.result()).toEqual(['earlier'])
})

test("children's results stay until the parent has ended, and cancelling a parent leaves its children alone", async () => {
  const { broker, group, work } = await startJobWorld()
  const child = await group.add('t', 'a', { keepMs: 1000 })
  const parent = await group.add('t', 'parent', { after: [child], delayMs: 3_600_000 })
  expect(await (await group.add('t', 'parent', { after: [child] })).cancel()).toBe(true)
  work(join)
  expect(await child.result()).toBe('a')
  broker.moveClock(3_600_000)
  expect(await parent.result()).toEqual(['a'])
})

test('a transaction that names an unknown job stores nothing', async () => {
  const { mq, group } = await startJobWorld()
  const tx = mq.transaction()
  const { id } = tx.add('g', 't', 'a')
  tx.add('g', 't', 'parent', { after: [id, '0'.repeat(24)] })
  await expect(tx.commit()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
  await expect(group.job(id).status()).rejects.toMatchObject({ code: 'NO_SUCH_JOB' })
})

test('a parent reads the results of 10,000 children, and more are refused with advice', async () => {
  const { mq, work } = await startJobWorld()
  const texts = Array.from({ length: 10_000 }, (_, i) => String(i))
  const tx = mq.transaction()
  const children = texts.map((text) => tx.add('g', 't', text))
  expect(() => tx.add('g', 't', 'parent', { after: [...children, children[0]!] })).toThrow('use two levels')
  const parent = tx.add('g', 't', 'parent', { after: children })
  expect((await tx.commit()).baseOffsets).toHaveLength(2)
  work(join, { concurrency: 100 })
  expect(await parent.result()).toEqual(texts)
})
