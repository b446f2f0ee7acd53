import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { queueWorld, valuesOf } from '../../support/clients/queue-world.js'

const DAY_MS = 86_400_000

test('a schedule needs no value, starts at its time, and stays ended when it is set again', async () => {
  const { mq, broker } = await queueWorld()
  const queue = mq.queue('upkeep')
  const when = { everyMs: DAY_MS, startAt: new Date(Date.now() + 3 * DAY_MS), maxRuns: 2 }
  expect(await queue.schedule('s', when)).toMatchObject({ nextRun: when.startAt, runCount: 0 })
  await broker.moveClock(10 * DAY_MS)
  expect(await queue.schedule('s', when)).toMatchObject({ nextRun: null, runCount: 2 })
  expect(await admin(mq).schedules.get('upkeep#s')).toMatchObject({ nextRunAt: null, maxRuns: 2, runCount: 2 })
  expect(await valuesOf(queue.jobs())).toEqual([null, null])
})

test('HTTP takes the bounds too, and both refuse those that cannot be meant', async () => {
  const { mq } = await queueWorld()
  const startAt = '2099-03-01T00:00:00Z'
  const set = (bounds: object) => admin(mq).schedules.set('s', { topic: 't', cron: '@daily', ...bounds })
  const ms = Date.parse(startAt)
  expect(await set({ startAt, endAt: ms, maxRuns: 3 })).toMatchObject({ nextRunAt: ms, endAt: ms, maxRuns: 3 })
  for (const put of [set, (bounds: object) => mq.schedule('s', { cron: '@daily', ...bounds }, 't')]) {
    await expect(put({ maxRuns: 0 })).rejects.toThrow('maxRuns is 0')
    await expect(put({ startAt, endAt: ms - 1 })).rejects.toThrow('endAt is before startAt')
    await expect(put({ endAt: ms / 1000 })).rejects.toThrow(/endAt .* in seconds/)
    await expect(put({ startAt: startAt.slice(0, -1) })).rejects.toThrow(/startAt .* without a time zone/)
  }
})

test('a schedule that ends before its first run gets a warning, and one that has run gets none', async () => {
  const { mq, broker } = await queueWorld()
  const set = (days: number) => mq.queue('q').schedule('s', { everyMs: DAY_MS, endAt: Date.now() + days * DAY_MS })
  expect((await set(-1)).warning).toMatch('it never runs')
  expect((await set(2)).warning).toBeUndefined()
  await broker.moveClock(3 * DAY_MS)
  expect((await set(2)).warning).toBeUndefined()
})

test('a finished schedule warns of a new start or payload, and not of the same call', async () => {
  const { mq, broker } = await queueWorld()
  const when = { everyMs: DAY_MS, startAt: Date.now() + DAY_MS, maxRuns: 1 }
  const set = async (value: number, more = {}) =>
    (await mq.queue('q').schedule('s', { ...when, ...more }, value)).warning
  await set(1)
  await broker.moveClock(2 * DAY_MS)
  expect(await set(1)).toBeUndefined()
  expect(await set(2)).toMatch('used up maxRuns 1')
  expect(await set(2, { startAt: when.startAt + 5 * DAY_MS })).toMatch('used up maxRuns 1')
  expect((await admin(mq).schedules.get('q#s')).warning).toMatch('used up maxRuns 1')
  expect(await set(2, { maxRuns: 2, endAt: when.startAt })).toMatch('a later endAt')
  expect(await set(2, { maxRuns: 2, endAt: when.startAt + 9 * DAY_MS })).toBeUndefined()
})

test('a replacement says once which fields it drops, and nothing of those that it changes', async () => {
  const { mq } = await queueWorld()
  const queue = mq.queue('q')
  const [cron, timeZone] = ['0 2 * * *', 'Europe/Berlin']
  for (const set of [
    (when: object) => queue.schedule('s', { cron, ...when }),
    (when: object) => admin(mq).schedules.set('s', { queue: 'q', cron, ...when }),
  ]) {
    const options = { key: 'k', headers: { a: 'b' }, ttlMs: DAY_MS, priority: 3, kind: 'sales' }
    await queue.schedule('s', { cron, timeZone, missed: 'all', maxRuns: 9 }, { pages: 3 }, options)
    expect((await set({})).warning).toMatch(
      'drops its timeZone Europe/Berlin, missed all, maxRuns 9, payload, key, headers, ttlMs, priority, kind;',
    )
    for (const when of [{}, { timeZone }, { timeZone: 'UTC' }, { timeZone }, { cron: undefined, everyMs: DAY_MS }])
      expect((await set(when)).warning ?? null).toBeNull()
  }
})

test('a list of schedules can be written as JSON although a value has a bigint', async () => {
  const { mq } = await queueWorld()
  const value = { ids: [2n ** 60n], none: null }
  await mq.queue('q').schedule('s', { everyMs: DAY_MS }, value)
  for (const { schedules } of [mq, mq.queue('q')]) {
    const list = await schedules.list()
    expect(list[0]!.value).toEqual(value)
    expect(JSON.parse(JSON.stringify(list))).toMatchObject([
      { isPaused: false, value: { ids: ['1152921504606846976'] } },
    ])
  }
})
