import { expect, test } from 'vitest'
import { startBroker, temporaryDirectory } from '../../harness/broker-process.js'
import { type Answer, basic, call, get, type HttpTarget, put } from '../../harness/http-client.js'

const PATH = '/v1/schedules'
const NIGHTLY = { name: 'nightly', cron: '0 2 * * *', timeZone: 'Europe/Berlin', topic: 'jobs/report', body: { a: 1 } }

const change = (broker: HttpTarget, method: string, action: string, name: string): Promise<Answer> =>
  call(broker, method, `${PATH}/${action}`, { name })

test('PUT creates a schedule that survives a restart, GET shows it, and DELETE removes it', async () => {
  const directory = await temporaryDirectory()
  const broker = await startBroker([], directory)
  const answer = await put(broker, PATH, NIGHTLY)
  const kept = {
    ...{ name: 'nightly', topic: 'jobs/report', cron: '0 2 * * *', timeZone: 'Europe/Berlin', everyMs: null },
    ...{ missed: 'last', skipWhileOpen: null, version: 0, isPaused: false, lastRunAt: null, lastOffset: null },
  }
  expect(answer).toMatchObject({ status: 200, json: kept })
  expect(new Date(answer.json['nextRunAt'] as number).toISOString()).toMatch(/T0[01]:00:00.000Z$/)
  expect(
    (await put(broker, PATH, { ...NIGHTLY, name: 'beat', cron: null, timeZone: null, everyMs: '10m' })).json,
  ).toMatchObject({ everyMs: 600_000, timeZone: null })
  await broker.stop()
  const again = await startBroker([], directory)
  expect((await get(again, `${PATH}?name=nightly`)).json).toEqual({ items: [{ ...answer.json, lastRuns: [] }] })
  const first = (await get(again, `${PATH}?limit=1`)).json
  expect(first).toMatchObject({ items: [{ name: 'beat' }], next: 'beat' })
  expect(await call(again, 'DELETE', `${PATH}?name=nightly`)).toMatchObject({ status: 200, json: answer.json })
  expect(await call(again, 'DELETE', `${PATH}?name=nightly`)).toMatchObject({
    status: 404,
    json: { code: 'NO_SUCH_SCHEDULE' },
  })
})

test('a cron expression can be checked by itself, and each refusal names its field', async () => {
  const broker = await startBroker()
  expect((await get(broker, `${PATH}/cron?cron=0%202%20*%20*%20*`)).json).toEqual({
    cron: '0 2 * * *',
    timeZone: 'UTC',
  })
  const refusals = {
    cron: await get(broker, `${PATH}/cron?cron=soon`),
    timeZone: await get(broker, `${PATH}/cron?cron=@daily&timeZone=Mars`),
    name: await put(broker, PATH, { ...NIGHTLY, name: undefined }),
    topic: await put(broker, PATH, { ...NIGHTLY, topic: 'a/#' }),
    everyMs: await put(broker, PATH, { name: 'beat', topic: 'a', everyMs: 1 }),
    maxAttempts: await put(broker, '/v1/groups', { name: 'g', filters: ['a'], maxAttempts: 5000 }),
  }
  for (const [field, answer] of Object.entries(refusals)) expect(answer).toMatchObject({ status: 400, json: { field } })
})

test('a list can be narrowed to a queue, and to a text in the name', async () => {
  const broker = await startBroker()
  for (const queue of ['a', 'a/b', 'b'])
    for (const name of ['Acme', 'globex']) await put(broker, PATH, { queue, name, everyMs: '1h' })
  const namesOf = async (query: string) =>
    ((await get(broker, `${PATH}?${query}`)).json['items'] as { name: string }[]).map(({ name }) => name)
  expect(await namesOf('queue=a')).toEqual(['a#Acme', 'a#globex'])
  expect(await namesOf('queue=a&after=a%23Acme')).toEqual(['a#globex'])
  expect(await namesOf('queue=b&after=a')).toEqual(['b#Acme', 'b#globex'])
  expect(await namesOf('queue=b&name=Acme')).toEqual(['b#Acme'])
  expect(await namesOf('contains=aCM&limit=2')).toEqual(['a#Acme', 'a/b#Acme'])
})

test('a merge keeps the spread, and an edit that removes it pins the times', async () => {
  const broker = await startBroker()
  await put(broker, PATH, { ...NIGHTLY, spreadMs: '1h' })
  const merged = await put(broker, PATH, { ...NIGHTLY, cron: '0 3 * * *', ifExists: 'merge' })
  expect(merged.json).toMatchObject({ spreadMs: 3_600_000 })
  await put(broker, `${PATH}/edit`, { name: 'nightly', spreadMs: null })
  const { json } = await put(broker, PATH, { ...NIGHTLY, spreadMs: '1h' })
  expect([json['spreadMs'], json['pin']]).toMatchObject([undefined, { parts: ['times'] }])
})

test('a schedule can be paused, resumed and run on demand', async () => {
  const broker = await startBroker()
  await put(broker, PATH, NIGHTLY)
  expect((await change(broker, 'PUT', 'pause', 'nightly')).json).toMatchObject({ isPaused: true, nextRunAt: null })
  const { json } = await change(broker, 'POST', 'run', 'nightly')
  expect(json).toMatchObject({ isPaused: true, lastOffset: expect.any(Number), lastRunAt: expect.any(Number) })
  expect((await change(broker, 'PUT', 'resume', 'nightly')).json).toMatchObject({ isPaused: false })
  const messages = (await get(broker, '/v1/messages?topic=jobs/report')).json['message_list']
  expect(messages).toMatchObject([
    { offset: json['lastOffset'], key: 'nightly', headers: { 'schedule-name': 'nightly' } },
  ])
})

test('an invalid request is refused with the reason', async () => {
  const broker = await startBroker()
  for (const [wrong, reason] of [
    [{ cron: '0 2 30 2 *' }, 'names a day that does not exist'],
    [{ cron: '0 2 * *' }, 'has 4 fields'],
    [{ timeZone: 'BST' }, 'Europe/London'],
    [{ timeZone: 'Berlin' }, 'give a name such as Europe/Berlin'],
    [{ everyMs: 1000 }, 'either cron'],
    [{ cron: null, timeZone: null, everyMs: 5 }, 'everyMs is 5; it must be a whole number of milliseconds from 1000'],
    [{ missed: 'no' }, "it must be 'last', 'skip' or 'all'"],
    [{ qos: 0 }, 'QoS 1 or 2'],
    [{ retain: true }, 'retain'],
    [{ name: '' }, 'needs a name'],
  ] as const) {
    const answer = await put(broker, PATH, { ...NIGHTLY, ...wrong })
    expect(answer.status).toBe(400)
    expect(answer.json['detail']).toContain(reason)
  }
})

test('the answer says what has no effect', async () => {
  const broker = await startBroker()
  expect((await put(broker, PATH, { ...NIGHTLY, version: 2 })).json).toMatchObject({ warning: null })
  expect((await put(broker, PATH, { ...NIGHTLY, cron: '0 5 * * *' })).json).toMatchObject({
    isIgnored: true,
    cron: '0 2 * * *',
    warning: expect.stringContaining('nothing was changed, because the stored version is 2'),
  })
  await put(broker, PATH, { ...NIGHTLY, version: 2, skipWhileOpen: 'typo' })
  expect((await get(broker, PATH)).json).toMatchObject({ items: [{ warning: expect.stringContaining('"typo"') }] })
})

test('an edit changes only what it names', async () => {
  const broker = await startBroker()
  const message = { key: 'k', headers: { tenant: 't' }, ttlMs: 5000, qos: 2 }
  const given = { name: 's', topic: 'a', cron: '0 2 * * *', timeZone: 'Europe/Berlin', version: 3, ...message }
  await call(broker, 'PUT', '/v1/schedules', JSON.stringify(given).replace('{', '{"body":9007199254740993,'))
  const edited = async (edit: object) => {
    expect(await call(broker, 'PUT', '/v1/schedules/edit', { name: 's', ...edit })).toMatchObject({ status: 200 })
    return (await call(broker, 'GET', '/v1/schedules?name=s&message=true')).json['items']
  }
  expect(await edited({ cron: '0 3 * * *' })).toMatchObject([
    { cron: '0 3 * * *', timeZone: 'Europe/Berlin', version: 3, message: { ...message, value: '9007199254740993' } },
  ])
  expect(await edited({ everyMs: '1h', body: 'text' })).toMatchObject([
    { cron: null, everyMs: 3_600_000, version: 3, message: { ...message, value: 'text', encoding: 'text' } },
  ])
  expect((await call(broker, 'PUT', '/v1/schedules/edit', { name: 'other' })).status).toBe(404)
})

test('delayed messages of all topics are listed with the next one due first', async () => {
  const broker = await startBroker()
  for (const [topic, delayMs] of Object.entries({ b: '2h', a: '1h', c: '3h' }))
    await call(broker, 'POST', '/pub', { topic, body: 'x', delayMs })
  expect((await get(broker, '/v1/delayed/next')).json['items']).toMatchObject([...'abc'].map((topic) => ({ topic })))
})

const edit = (broker: HttpTarget, fields: object) => put(broker, `${PATH}/edit`, { name: 'nightly', ...fields })

async function payloadOf(broker: HttpTarget): Promise<unknown> {
  const { items } = (await get(broker, `${PATH}?name=nightly&message=true`)).json
  return (items as { message: { value: unknown } }[])[0]!.message.value
}

test('an edit is pinned, outlasts declarations and a restart, and unpinning returns to the last declaration', async () => {
  const directory = await temporaryDirectory()
  const first = await startBroker([], directory)
  await put(first, PATH, NIGHTLY)
  expect((await edit(first, {})).json).not.toHaveProperty('pin')
  expect((await edit(first, { cron: '0 9 * * *' })).json).toMatchObject({
    warning: null,
    pin: { parts: ['times'], by: expect.stringContaining('over HTTP'), unpinned: { cron: '0 2 * * *' } },
  })
  expect((await put(first, PATH, NIGHTLY)).json).toMatchObject({
    cron: '0 9 * * *',
    changes: [],
    warning: expect.stringContaining('it keeps its times, which an operator has pinned'),
  })
  await put(first, PATH, { ...NIGHTLY, cron: '0 3 * * *' })
  await change(first, 'PUT', 'pause', 'nightly')
  await first.stop()
  const broker = await startBroker([], directory)
  expect((await edit(broker, { maxRuns: 5 })).json).toMatchObject({
    pin: { parts: ['times', 'maxRuns'], unpinned: { cron: '0 3 * * *' } },
  })
  const deployed = { ...NIGHTLY, cron: '0 4 * * *', missed: 'skip', body: 'new', version: 2 }
  expect((await put(broker, PATH, deployed)).json).toMatchObject({ cron: '0 9 * * *', maxRuns: 5, missed: 'skip' })
  expect(await payloadOf(broker)).toBe('new')
  expect((await edit(broker, { unpin: true, cron: '0 5 * * *' })).status).toBe(400)
  for (let i = 0; i < 2; i++) {
    const { json } = await edit(broker, { unpin: true })
    expect(json).toMatchObject({ cron: '0 4 * * *', version: 2, isPaused: true })
    expect([json['pin'], json['maxRuns']]).toEqual([undefined, undefined])
  }
})

test('a schedule that is set with a pin is pinned as a whole, even if nothing else changes', async () => {
  const broker = await startBroker()
  await put(broker, PATH, NIGHTLY)
  await put(broker, PATH, { ...NIGHTLY, version: 1, pin: true })
  const other = { ...NIGHTLY, body: 'other', version: 1, maxRuns: 3 }
  expect((await put(broker, PATH, other)).json['warning']).toContain('it keeps its maxRuns, message')
  expect(await payloadOf(broker)).toEqual({ a: 1 })
  await put(broker, PATH, { ...NIGHTLY, body: 'pinned', version: 2, pin: true })
  expect(await payloadOf(broker)).toBe('pinned')
  expect((await edit(broker, { unpin: true })).json).toMatchObject({ version: 2, maxRuns: 3 })
  expect(await payloadOf(broker)).toBe('other')
})

test('an edit to the value that a schedule has pins it', async () => {
  const broker = await startBroker()
  await put(broker, PATH, NIGHTLY)
  expect((await edit(broker, { body: NIGHTLY.body })).json).toMatchObject({ pin: { parts: ['message'] } })
})

test('the answer to a replacement says what has changed', async () => {
  const broker = await startBroker()
  expect((await put(broker, PATH, { ...NIGHTLY, maxRuns: 3 })).json).not.toHaveProperty('changes')
  expect(
    (await put(broker, PATH, { name: 'nightly', topic: 'jobs/report', cron: '0 9 * * *' })).json['changes'],
  ).toEqual([
    'cron from 0 2 * * * to 0 9 * * *',
    'timeZone from Europe/Berlin to UTC',
    'maxRuns from 3 to none',
    'its message',
  ])
})

test('only a user who administers the topic learns who has pinned a schedule', async () => {
  const broker = await startBroker()
  const password = 'a long password'
  const [root, shop] = [basic('root', password), basic('shop', password)]
  await call(broker, 'POST', '/v1/users', { name: 'root', password, publish: ['#'], administer: ['#'] })
  await call(broker, 'POST', '/v1/users', { name: 'shop', password, publish: ['jobs/#'] }, root)
  const pinned = await call(broker, 'PUT', PATH, { ...NIGHTLY, pin: true }, root)
  expect(pinned.json).toMatchObject({ pin: { by: expect.stringMatching(/^root /) } })
  expect((await call(broker, 'PUT', PATH, NIGHTLY, shop)).json).toMatchObject({ pin: { by: null } })
})

test('the schedule of a queue gives its jobs their options, which that of a topic refuses', async () => {
  const broker = await startBroker()
  const traits = { kind: 'report', priority: 3, tenant: 'ann', maxAttempts: 2 }
  await put(broker, PATH, { name: 'nightly', cron: '0 2 * * *', queue: 'reports', ...traits })
  await change(broker, 'POST', 'run', 'reports#nightly')
  const [{ id }] = (await get(broker, '/v1/jobs/list?queue=reports')).json['items'] as [{ id: string }]
  expect((await get(broker, `/v1/jobs?id=${id}`)).json).toMatchObject(traits)
  expect((await put(broker, PATH, { ...NIGHTLY, priority: 3 })).json['detail']).toContain('only jobs have priority')
})
