import { expect, test } from 'vitest'
import { NO_JOBS, queueWorld } from '../../support/clients/queue-world.js'

test('lists, counts and changes take only the jobs with a key, among many others', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue<number>('q')
  const keys = ['order-7', 'order-77', undefined]
  await queue.addAll(Array.from({ length: 1_800 }, (_, value) => ({ value, key: keys[value % 3] })))
  await queue.add(-1, { key: 'order-7', delayMs: 3_600_000 })
  const key = 'order-7'
  expect(await queue.counts({ key })).toEqual({ ...NO_JOBS, queued: 600, delayed: 1 })
  expect(await Array.fromAsync(queue.jobs({ key }))).toHaveLength(601)
  expect(await queue.page({ key, skip: 350, limit: 2 })).toMatchObject({
    jobs: [{ value: 1_050 }, { value: 1_053 }],
    total: 601,
  })
  expect(await queue.cancel({ key, states: ['delayed'] })).toBe(1)
  expect((await queue.page({ key, states: ['cancelled'], sortBy: 'ended' })).jobs).toMatchObject([{ value: -1 }])
  expect(await queue.remove({ key, states: ['queued', 'cancelled'] })).toBe(601)
  expect(await queue.counts()).toEqual({ ...NO_JOBS, queued: 1_200 })
})

test('a key that is missing, empty or not text selects no job', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  await queue.add(1, { key: '0' })
  const refused = { code: 'INVALID_ARGUMENT' }
  for (const key of [undefined, null, '', 0, ['0']]) {
    const filter = { key: key as never, states: ['queued'] } as const
    for (const call of ['counts', 'page', 'cancel', 'remove'] as const)
      await expect(queue[call](filter)).rejects.toMatchObject(refused)
  }
  await expect(queue.cancel(undefined as never)).rejects.toMatchObject(refused)
  expect(await queue.counts()).toEqual({ ...NO_JOBS, queued: 1 })
})

test('a key that is the getter of a class counts too', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  await queue.addAll(['a', 'b'].map((key) => ({ value: key, key })))
  const filter = new (class {
    get key() {
      return 'a'
    }
  })()
  expect([await queue.page(filter), await queue.counts(filter)]).toMatchObject([
    { jobs: [{ value: 'a' }], total: 1 },
    { queued: 1 },
  ])
})
