import { createRequire } from 'node:module'
import { startTestBroker, type TestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient } from '@gomq/client'
import { type Admin, admin, type PolicyInfo, type PolicyPreview, type WithEffect } from '@gomq/client/admin'
import { afterAll, beforeAll, expect, expectTypeOf, onTestFinished, test } from 'vitest'
import { allOf } from '../../../support/clients/all-of.js'

let broker: TestBroker
let mq: GomqClient
let api: Admin

beforeAll(async () => {
  broker = await startTestBroker()
  mq = await connect(broker.url, { clientId: 'shop' })
  api = admin(mq)
})
afterAll(async () => {
  await mq.close()
  await broker.stop()
})

/** Makes a group whose `count` messages have each failed once, and returns their offsets. */
async function failedIn(group: string, count: number, maxAttempts: number): Promise<number[]> {
  const offsets: number[] = []
  for (let i = 0; i < count; i++) offsets.push((await mq.publish(group, i)).offset!)
  const options = { group, from: 'earliest', maxAttempts, retry: { delaysMs: [3_600_000] } } as const
  await using _worker = mq.worker(group, options, () => {
    throw new Error('broken')
  })
  await expect.poll(() => api.groups.get(group).then(({ dead, waiting }) => dead + waiting)).toBe(count)
  return offsets
}

test('a group is made, counted, paused, moved and deleted', async () => {
  await mq.publish('orders', 1)
  await mq.publish('orders', 2)
  await api.groups.set('billing', { filters: ['orders'], from: new Date(0) })
  expect(await api.groups.get('billing')).toMatchObject({ lag: 2, memberList: [] })
  expect(await api.groups.pause('billing')).toMatchObject({ isPaused: true })
  expect(await api.groups.resume('billing')).toMatchObject({ isPaused: false })
  expect(await api.groups.seek('billing', 'new', { dryRun: true })).toMatchObject({ lag: 0, dryRun: true })
  expect(await allOf(api.groups.list())).toMatchObject([{ name: 'billing', lag: 2 }])
  expect(await api.groups.seek('billing', new Date(Date.now() + 60_000))).toMatchObject({ lag: 0 })
  expect(await api.groups.seek('billing', { time: new Date(0) })).toMatchObject({ lag: 2 })
  expect(await allOf(api.groups.inProgress('billing'))).toEqual([])
  await api.groups.delete('billing')
  await expect(api.groups.get('billing')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
  await expect(api.groups.pause('billing')).rejects.toMatchObject({ code: 'NO_SUCH_GROUP' })
})

test('dead letters are listed over several pages, and an empty list of offsets changes none', async () => {
  const offsets = await failedIn('mail', 130, 1)
  expect((await allOf(api.groups.deadLetters('mail'))).map(({ offset }) => offset)).toEqual(offsets)
  expect(await api.groups.redrive('mail', { offsets: [] })).toMatchObject({ redriven: 0 })
  expect(await api.groups.discard('mail', { offsets: [] })).toMatchObject({ discarded: 0 })
  expect(await api.groups.redrive('mail', { offsets: offsets.slice(0, 2) })).toMatchObject({ redriven: 2 })
  expect(await api.groups.discard('mail', { dryRun: true })).toMatchObject({ discarded: 128 })
  expect(await api.groups.discard('mail')).toMatchObject({ discarded: 128 })
  expect(await allOf(api.messages.read('mail'))).toHaveLength(130)
  expect(await allOf(api.messages.search({ topic: 'mail' }))).toHaveLength(130)
  const { groups } = await api.messages.history('mail', offsets[5]!)
  expect(groups).toMatchObject([{ group: 'mail', state: 'cancelled' }])
})

test('messages that wait for a retry are listed, retried and cancelled', async () => {
  const [first] = await failedIn('sms', 3, 5)
  expect(await allOf(api.groups.waiting('sms'))).toHaveLength(3)
  expect(await api.groups.cancel('sms', { offsets: [first!] })).toMatchObject({ cancelled: 1 })
  expect(await api.groups.retry('sms')).toMatchObject({ retried: 2 })
})

test('a dry run of a policy or a deletion has its own type, and changes nothing', async () => {
  await mq.publish('logs/a b&c', 'line')
  const preview = await api.policies.set('logs/+', { maxCount: 1, dryRun: true })
  expectTypeOf(preview).toEqualTypeOf<PolicyPreview>()
  expect(await allOf(api.policies.list())).toEqual([])
  const policy = await api.policies.set('logs/+', { maxAgeMs: '7d' })
  expectTypeOf(policy).toEqualTypeOf<PolicyInfo & WithEffect>()
  expect(await api.policies.get('logs/+')).toMatchObject({ maxAgeMs: 604_800_000 })
  await api.policies.delete('logs/+')
  expect((await api.topics.delete('logs/a b&c', { dryRun: true })).deadBytes).toBeGreaterThan(0)
  expect(await allOf(api.topics.list())).toContainEqual({ topic: 'logs/a b&c', retainedOffset: null })
  await api.topics.delete('logs/a b&c')
  expect(await allOf(api.messages.read('logs/a b&c'))).toEqual([])
})

test('schedules and delayed messages are controlled', async () => {
  await api.schedules.set('report', { topic: 'reports', everyMs: '1h', body: { day: 1 } })
  expect(await api.schedules.pause('report')).toMatchObject({ nextRunAt: null })
  expect(await api.schedules.resume('report')).toMatchObject({ isPaused: false })
  await api.schedules.run('report')
  expect(await allOf(api.messages.read('reports'))).toMatchObject([{ value: { day: 1 } }])
  expect(await allOf(api.schedules.list())).toEqual([await api.schedules.get('report')])
  await api.schedules.delete('report')
  for (const value of [1, 2]) await mq.publish('later', value, { delayMs: 3_600_000 })
  const [one, two] = await allOf(api.delayed.list('later'))
  expect(await api.delayed.cancel('later', one!.offset)).toEqual({ count: 1 })
  expect(await api.delayed.deliver('later', two!.offset)).toEqual({ count: 1 })
  await expect.poll(() => allOf(api.messages.read('later'))).toMatchObject([{ value: 2 }])
})

test('clients, sessions and durable subscriptions are listed and removed', async () => {
  const other = await connect(broker.url, { clientId: 'audit' })
  await other.subscribe('orders', { name: 'all' })
  expect(await allOf(api.clients.list())).toMatchObject([{ clientId: 'audit' }, { clientId: 'shop' }])
  await other.close()
  await expect.poll(() => allOf(api.subscriptions.list())).toMatchObject([{ name: 'all', attached: false }])
  expect(await allOf(api.sessions.list())).toMatchObject([{ clientId: 'audit' }])
  await api.subscriptions.delete('audit', 'all')
  await api.sessions.delete('audit')
  expect(await allOf(api.sessions.list())).toEqual([])
  expect(await api.cluster.get()).toMatchObject({ role: 'leader', publishes: 'taken' })
})

test('a worker that an operator disconnects comes back, and finishes its running job once', async () => {
  const other = await connect(broker.url, { clientId: 'printer' })
  onTestFinished(() => other.close())
  const finishes: ((result: string) => void)[] = []
  other.queue('prints').work(() => new Promise<string>((resolve) => finishes.push(resolve)))
  const job = await mq.queue('prints').add('page')
  await expect.poll(() => finishes).toHaveLength(1)
  await api.clients.disconnect('printer')
  finishes[0]!('printed')
  expect(await job.result()).toBe('printed')
  expect(finishes).toHaveLength(1)
  await expect(api.clients.disconnect('absent')).rejects.toMatchObject({ code: 'NO_SUCH_SUBSCRIPTION' })
})

test.each<[string, () => unknown]>([
  ['did you mean dryRun?', () => api.topics.delete('orders', { dryrun: true } as never)],
  ['did you mean offsets?', () => api.groups.redrive('mail', { offset: 3 } as never)],
  ['no option dryRun', () => api.schedules.delete('mail', { dryRun: true } as never)],
  ['no option limit', () => allOf(api.groups.list({ limit: 1 } as never))],
  ['the last argument is an array', () => api.groups.discard('mail', [1, 2] as never)],
  ['the last argument is a Set', () => api.groups.discard('mail', new Set([1]) as never)],
  ['name is undefined', () => api.groups.get(undefined as never)],
  ['topic is an object', () => api.topics.delete({ topic: 'orders' } as never)],
  ['maxAgeMs is NaN', () => api.policies.set('orders', { maxAgeMs: Number.NaN })],
  ['time is NaN', () => api.groups.seek('mail', new Date('soon'))],
  ['did you mean username?', () => admin(broker.url, { userName: 'ann' } as never)],
  ['no option token', () => admin(mq, { token: 'secret' })],
  ['a client that connect() has resolved with', () => admin(Promise.resolve(mq) as never)],
])('a mistake is refused: %s', async (words, call) => {
  const refusal = { code: 'INVALID_ARGUMENT', message: expect.stringContaining(words) }
  await expect((async () => call())()).rejects.toMatchObject(refusal)
})

test('with require, the errors are of the class of the main entry point, and a client of import works', async () => {
  const require = createRequire(import.meta.url)
  const required = (require('@gomq/client/admin') as { admin: typeof admin }).admin(mq)
  const error = await required.groups.get('none').catch((thrown: Error) => thrown)
  expect(error).toMatchObject({ code: 'NO_SUCH_GROUP' })
  expect(error.constructor).toBe(require('@gomq/client').GomqError)
})
