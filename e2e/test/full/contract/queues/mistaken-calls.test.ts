import { connect, Queue, Worker } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { afterEach, expect, test, vi } from 'vitest'
import { queueWorld } from '../../../support/clients/queue-world.js'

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
  const answer = await fetch(`${broker.httpUrl}/v1/jobs/complete?dryRun=true`, request)
  expect([answer.status, await answer.text()]).toEqual([400, expect.stringContaining('dryRun')])
  const deletion = { ...request, method: 'DELETE', body: JSON.stringify(dry) }
  for (const path of ['groups?name=$queues/q', 'topics?topic=later'])
    expect(await (await fetch(`${broker.httpUrl}/v1/${path}`, deletion)).text()).toContain('nothing is changed')
  const left = [await queue.schedules.list(), await mq.delayed('later').list()]
  expect([(await job.status()).state, ...left.map(({ length }) => length)]).toEqual(['queued', 1, 1])
  expect(await job.cancel()).toBe(true)
})

test('a call refuses an option that it cannot obey, and changes nothing', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const queue = mq.queue('q')
  const job = await queue.add(1)
  const refused: Record<string, () => unknown> = {
    'no path or query': () => connect(`${broker.url}/staging`),
    '"prefix"; put it into the names': () => connect(broker.url, { prefix: 'staging' } as object),
    'queue.pause has no option "local"': () => call(queue, 'pause', { local: true }),
    'no option "force"': () => job.remove({ force: true }),
    '"delay"; did you mean delayMs?': () => call(mq, 'publish', 't', 1, { delay: 1000 }),
    '"unique"; it is an option of add': () => call(mq, 'publish', 't', 1, { unique: 'one' }),
    '"concurrency"; it is an option of worker': () => call(mq, 'subscribe', 't', { concurrency: 2 }),
    '"limit"; write maxRuns': () => call(queue, 'schedule', 's', { cron: '@daily', limit: 3 }),
    'no option "chained"': () => call(mq.transaction().publish('t', 1), 'commit', { chained: true }),
    'no option "spread"': () => call(queue, 'add', 1, { retry: { delaysMs: [1], spread: 1 } }),
    'no option "shuffle"': () => admin(mq).groups.set('g', { retry: { delaysMs: [1], shuffle: 1 } as never }),
  }
  for (const [text, run] of Object.entries(refused)) await expect(run()).rejects.toThrow(text)
  expect(() => call(mq, 'transaction', { isolation: 1 })).toThrow('no option "isolation"')
  expect(() => call(mq, 'worker', 't', { group: 'g', attempts: 1 }, () => {})).toThrow('give maxAttempts')
  await expect(async () => {
    await mq.worker('t', { group: 'g', retry: { delaysMs: [1], multiplier: 2 } as never }, () => {}).ready
  }).rejects.toThrow('no option "multiplier"')
  expect([await queue.isPaused(), (await queue.counts()).queued, await queue.schedules.list()]).toEqual([false, 1, []])
  expect((await (await mq.subscribe('t', { from: 'earliest', untilEnd: true })).next()).done).toBe(true)
})

test.for([undefined, null])('a read takes a filter that is %s as left out', async (none) => {
  const { mq } = await queueWorld({ http: true })
  const queue = mq.queue('q', { tenants: true })
  await queue.addAll(['acme', 'globex'].map((tenant) => ({ value: 1, tenant, kind: 'k' })))
  const filter = { tenant: 'acme', kind: none, states: none, since: none, until: none }
  for (const on of [queue, mq.queues(), admin(mq).jobs])
    expect(await call(on, 'counts', filter)).toMatchObject({ queued: 1 })
  expect(await call(queue, 'page', filter)).toMatchObject({ total: 1, jobs: [{ tenant: 'acme' }] })
  const listed = admin(mq).jobs.list({ ...filter, queue: none, error: none } as never)
  expect(await Array.fromAsync(listed)).toMatchObject([{ tenant: 'acme' }])
})

test('a filter without a value is refused by the client, the admin client and HTTP', async () => {
  const { mq, broker } = await queueWorld({ http: true })
  const [queue, { jobs, groups }, states] = [mq.queue('q', { tenants: true }), admin(mq), ['queued']]
  await queue.add(1, { tenant: 'acme' })
  for (const empty of [{ tenant: undefined }, { tenant: null }, { tenant: '' }, { states: [] }]) {
    const [filter, name] = [{ states, ...empty }, Object.keys(empty)[0]!]
    for (const method of ['remove', 'retry', 'counts', 'page'])
      for (const on of [queue, mq.queues()]) await expect(call(on, method, filter)).rejects.toThrow(name)
    for (const method of ['removeAll', 'cancelAll', 'retryAll', 'counts'])
      await expect(call(jobs, method, { queue: 'q', ...filter })).rejects.toThrow(name)
  }
  await expect(call(queue, 'remove', { states, tenantId: undefined })).rejects.toThrow('tenantId')
  for (const name of ['kind', 'since', 'until']) {
    const filter = { states, [name]: undefined }
    for (const method of ['remove', 'retry']) await expect(call(queue, method, filter)).rejects.toThrow(name)
    await expect(call(jobs, 'removeAll', { queue: 'q', ...filter })).rejects.toThrow(name)
  }
  await expect(jobs.list({ key: undefined }).next()).rejects.toThrow('the filter key is undefined')
  await expect(groups.discard('$queues/q', { offsets: undefined })).rejects.toThrow('the filter offsets is undefined')
  await expect(call(mq.group('$queues/q'), 'tenants', { tenant: undefined })).rejects.toThrow('the filter tenant')
  expect(() => mq.queues(undefined)).toThrow('the names is undefined')
  const put = async (path: string, body: object) => {
    const init = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
    return (await fetch(`${broker.httpUrl}/v1/${path}`, init)).text()
  }
  expect(await put('jobs/retry-all', { queue: 'q', states: [] })).toContain('states is empty')
  expect(await put('groups?tenant=acme', { name: '$queues/q', isPaused: true })).toContain(
    'its fields belong in the body',
  )
  expect([await queue.isPaused(), (await queue.counts()).queued]).toEqual([false, 1])
})

test.for(['orders/*', 'orders/>', 'orders.*.private'])('a rule or a policy for %s is refused', async (filter) => {
  const { users, roles, policies } = admin((await queueWorld({ http: true })).mq)
  for (const run of [
    () => roles.set('partner', { subscribe: ['orders/#'], deny: [filter] }),
    () => users.add('root', { password: 'a long password', administer: ['#'], publish: [filter] }),
    () => policies.set(filter, {}),
  ])
    await expect(run()).rejects.toThrow('are not wildcards here')
})

test.for([{ events: true }, {}])('a reader of events creates its queue, with the settings %j', async (settings) => {
  const { mq } = await queueWorld()
  await using events = await mq.queue('q', settings).events()
  await mq.queue('q').work(() => 'sent').ready
  await mq.queue('q').add(1)
  expect((await events[Symbol.asyncIterator]().next()).value).toMatchObject({ type: 'completed' })
})

const keepingDead = (count: number) => ({ keep: { dead: { count } } })

test.for<[string, number]>([
  ['reader', 1],
  ['restart', 1],
  ['producer', 7],
  ['worker', 7],
])('after a reader of events and a %s, a producer that keeps 1 dead job finds %i', async ([between, count]) => {
  const { mq, broker } = await queueWorld()
  await (await mq.queue('q', keepingDead(7)).events()).close()
  if (between === 'reader') await (await mq.queue('q').events()).close()
  if (between === 'restart') await broker.stop().then(() => broker.start())
  if (between === 'producer') await mq.queue('q').add(0)
  if (between === 'worker') await mq.queue('q').work(() => {}).ready
  for (const own of [1, 2]) await mq.queue('q', keepingDead(own)).add(own)
  expect(await admin(mq).groups.get('$queues/q')).toMatchObject(keepingDead(count))
})

test('a dry removal of an unknown schedule fails, as the real one does', async () => {
  const { schedules } = (await queueWorld()).mq
  const removal = Reflect.apply(schedules.remove, schedules, ['nightly', { dryRun: true }])
  await expect(removal).rejects.toMatchObject({ code: 'NO_SUCH_SCHEDULE' })
})

test('a second reader of events changes no setting', async () => {
  const { mq } = await queueWorld()
  for (const inWorkMax of [7, 2]) await (await mq.queue('q', { inWorkMax }).events()).close()
  expect(await admin(mq).groups.get('$queues/q')).toMatchObject({ inWorkMax: 7 })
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
