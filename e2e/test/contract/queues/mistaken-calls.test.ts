import { connect, Queue, Worker } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { afterEach, expect, test, vi } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'

afterEach(() => void vi.restoreAllMocks())

function warnings(): () => unknown[] {
  const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()
  return () => warn.mock.calls.map(([message]) => message)
}

/** Calls a method as a JavaScript program may. */
const call = (on: object, method: string, ...args: unknown[]) => Reflect.apply(Reflect.get(on, method), on, args)

test('a call that is given dryRun destroys nothing, and says so', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const [queue, warned, dry] = [mq.queue('q'), warnings(), { dryRun: true }]
  const job = await queue.add(1)
  await queue.schedule('daily', { everyMs: 86_400_000 })
  const { offset } = await mq.publish('later', 1, { delayMs: 3_600_000 })
  const calls: Parameters<typeof call>[] = [
    [job, 'cancel'],
    [job, 'remove'],
    [queue, 'delete'],
    [queue, 'unpin', undefined],
    [queue.schedules, 'remove', 'daily'],
    [mq.delayed('later'), 'cancel', offset],
  ]
  for (const each of calls) await call(...each, dry)
  expect(warned()).toEqual(calls.map(() => expect.stringContaining('has changed nothing')))
  await expect(call(queue, 'remove', { states: ['queued'], ...dry })).rejects.toThrow('no option "dryRun"')
  const request = {
    method: 'PUT',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ id: job.id }),
  }
  const answer = await fetch(`${broker.httpUrl}/v1/jobs/remove?dryRun=true`, request)
  expect([answer.status, await answer.text()]).toEqual([400, expect.stringContaining('dryRun')])
  const deletion = { ...request, method: 'DELETE', body: JSON.stringify(dry) }
  for (const path of ['groups?name=$queues/q', 'topics?topic=later'])
    expect(await (await fetch(`${broker.httpUrl}/v1/${path}`, deletion)).text()).toContain('has changed nothing')
  const left = [await queue.schedules.list(), await mq.delayed('later').list()]
  expect([(await job.status()).state, ...left.map(({ length }) => length)]).toEqual(['queued', 1, 1])
  expect(await call(job, 'cancel', { dryRun: false })).toBe(true)
})

test('each option that a call ignores gets one warning, and so does a path in the address', async () => {
  const { broker } = await queueWorld()
  const warned = warnings()
  for (let round = 0; round < 2; round++) {
    await using mq = await connect(`${broker.url}/staging`, { prefix: 'staging' } as object)
    await call(mq.queue('q'), 'pause', { local: true })
    await (await mq.queue('q').add(1)).remove({ force: true })
  }
  const names = ['the path', 'prefix', 'local', 'force']
  expect(warned()).toEqual(names.map((name) => expect.stringContaining(name)))
})

test.for([{ events: true }, {}])('a reader of events creates its queue, with the settings %j', async (settings) => {
  const { mq } = await queueWorld()
  await using events = await mq.queue('q', settings).events()
  await mq.queue('q').work(() => 'sent').ready
  await mq.queue('q').add(1)
  expect((await events[Symbol.asyncIterator]().next()).value).toMatchObject({ type: 'completed' })
})

test.for<[string, number]>([
  ['reader', 1],
  ['restart', 1],
  ['producer', 7],
  ['worker', 7],
])('after a reader of events and a %s, a producer with maxAttempts 1 finds %i', async ([between, maxAttempts]) => {
  const { mq, broker } = await queueWorld()
  await (await mq.queue('q', { maxAttempts: 7 }).events()).close()
  if (between === 'reader') await (await mq.queue('q').events()).close()
  if (between === 'restart') await broker.stop().then(() => broker.start())
  if (between === 'producer') await mq.queue('q').add(0)
  if (between === 'worker') await mq.queue('q').work(() => {}).ready
  const job = await mq.queue('q', { maxAttempts: 1 }).add(1)
  await mq.queue('q', { maxAttempts: 2 }).add(2)
  expect(await job.get()).toMatchObject({ maxAttempts })
})

test('a dry removal of an unknown schedule fails, as the real one does', async () => {
  const { schedules } = (await queueWorld()).mq
  const removal = Reflect.apply(schedules.remove, schedules, ['nightly', { dryRun: true }])
  await expect(removal).rejects.toMatchObject({ code: 'NO_SUCH_SCHEDULE' })
})

test('unknown names in retry, and options of calls that have none, get a warning each', async () => {
  const { mq } = await queueWorld()
  const warned = warnings()
  const queue = mq.queue('backoff', { retry: { firstMs: 1, maxMs: 9, factor: 3 } as never })
  await queue.work(() => {}).ready
  const transaction = Reflect.apply(mq.transaction, mq, [{ isolation: 1 }])
  transaction.add(queue, 1, { retry: { delaysMs: [1], spread: 1 } })
  await transaction.commit({ chained: true })
  expect(warned()).toEqual(['factor', 'isolation', 'spread', 'chained'].map((name) => expect.stringContaining(name)))
})

test('a second reader of events changes no setting', async () => {
  const { mq } = await queueWorld()
  for (const maxAttempts of [7, 2]) await (await mq.queue('q', { maxAttempts }).events()).close()
  expect(await (await mq.queue('q').add(1)).get()).toMatchObject({ maxAttempts: 7 })
})

test.for(['producer', 'worker'])('a reader of events hears of a deleted queue that a %s makes again', async (maker) => {
  const { mq } = await queueWorld()
  await using events = await mq.queue('q').events()
  await mq.queue('q').delete()
  if (maker === 'producer') await mq.queue('q').add(1)
  await mq.queue('q').work(() => 'sent').ready
  await mq.queue('q').add(2)
  expect((await events[Symbol.asyncIterator]().next()).value).toMatchObject({ type: 'completed' })
})

test.for(['connected', 'named', 'group', 'wildcard', 'no'])(
  'the deletion of a queue remembers %s reader over a restart',
  async (reader) => {
    const { mq, broker } = await queueWorld({ http: true })
    const other = await connect(broker.url, reader === 'named' ? { clientId: 'reader' } : {})
    const events = await other.queue('q').events(reader === 'named' ? { name: 'audit' } : {})
    if (reader !== 'connected') await events.close()
    if (reader === 'group') await other.worker('$events/q', { group: 'audit' }, () => {}).ready
    if (reader === 'wildcard') await other.subscribe('$events/#')
    await mq.queue('q').delete()
    await other.close()
    await broker.stop().then(() => broker.start())
    await mq.queue('q').add(1)
    expect(JSON.stringify(await admin(mq).groups.get('$queues/q')).includes('"events":true')).toBe(reader !== 'no')
  },
)

test('a new queue gets events for a reader that names it, but not for a wildcard or against its settings', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  await mq.queue('first', { events: true }).add(1)
  await mq.subscribe(['$events/named', '$events/off'])
  await mq.subscribe('$events/#')
  const hasEvents = async (name: string, settings = {}) => {
    await mq.queue(name, settings).add(1)
    return (await (await fetch(`${broker.httpUrl}/v1/groups?name=$queues/${name}`)).text()).includes('"events":true')
  }
  expect([await hasEvents('named'), await hasEvents('off', { events: false }), await hasEvents('other')]).toEqual([
    true,
    false,
    false,
  ])
})

test('an unknown name in the retry of a group gets a warning', async () => {
  const { mq } = await queueWorld({ http: true })
  const warned = warnings()
  await mq.worker('t', { group: 'g', retry: { delaysMs: [1], multiplier: 2 } as never }, () => {}).ready
  await admin(mq).groups.set('g', { retry: { delaysMs: [1], shuffle: 1 } as never })
  expect(warned()).toEqual([expect.stringContaining('multiplier'), expect.stringContaining('shuffle')])
})

test('an open reader that connects again warns if the queue has lost its events', async () => {
  const { mq, broker } = await queueWorld()
  const warned = warnings()
  await (await mq.queue('closed').events()).close()
  await mq.queue('silent').events()
  for (const name of ['closed', 'silent']) await mq.queue(name).set({ events: false })
  await broker.dropConnections()
  await expect.poll(warned).toEqual([expect.stringContaining('"silent" has another setting events')])
})

test('a queue that was deleted with its events off does not get them for an earlier reader', async () => {
  const { mq } = await queueWorld({ http: true })
  await mq.subscribe('$events/#')
  for (const events of [true, false]) {
    await mq.queue('q').set({ events })
    await mq.queue('q').delete()
  }
  await mq.queue('q').add(1)
  expect(JSON.stringify(await admin(mq).groups.get('$queues/q'))).not.toContain('"events":true')
})

test('the constructors of BullMQ say what to write instead', () => {
  expect(() => Reflect.construct(Queue, ['emails'])).toThrow('.queue(name)')
  expect(() => Reflect.construct(Worker, ['emails', () => {}])).toThrow('.work(handler)')
})
