import { once } from 'node:events'
import { connect } from 'node:net'
import type { ReceiptAnswer, TakenItem } from '@gomq/api'
import { expect, onTestFinished, test, vi } from 'vitest'
import { StatsRecorder } from '../../../../../src/node/http/operating/stats-recorder.js'
import { startBroker } from '../../../../harness/broker-process.js'
import { basic, call, get, itemsOf, publish, publishEach, put } from '../../../../harness/http-client.js'

type Headers = Record<string, string>

/** A broker with the group `g` for `jobs/#`, and the requests of a worker. */
async function withGroup(settings: object = {}) {
  const broker = await startBroker()
  await put(broker, '/v1/groups', { name: 'g', filters: ['jobs/#'], ...settings })
  const post = (path: string, body: object, as?: Headers) => call(broker, 'POST', `/v1/groups/${path}`, body, as)
  const answers = async <T>(path: string, body: object, as?: Headers) => {
    const { status, json } = await post(path, body, as)
    expect(status, JSON.stringify(json)).toBe(200)
    return json['items'] as T[]
  }
  const view = () => broker.broker.listing.group('g')!
  return {
    ...{ broker, post, view },
    take: (fields: object = {}, as?: Headers) => answers<TakenItem>('take', { name: 'g', ...fields }, as),
    extend: (body: object, as?: Headers) => answers<ReceiptAnswer>('extend', body, as),
    settle: (items: unknown[], as?: Headers) => answers<ReceiptAnswer>('settle', { items }, as),
    untilWaiting: (count: number) => expect.poll(() => view().members.length, POLL).toBe(count),
    /** Sends a request to take messages, and reads nothing. */
    sendTake: async (fields: object) => {
      const body = JSON.stringify({ name: 'g', ...fields })
      const socket = connect(broker.http!.port, '127.0.0.1').pause()
      onTestFinished(() => void socket.destroy())
      await once(socket, 'connect')
      const headers = `host: localhost\r\ncontent-type: application/json\r\ncontent-length: ${body.length}`
      socket.write(`POST /v1/groups/take HTTP/1.1\r\n${headers}\r\n\r\n${body}`)
      return socket
    },
  }
}

const POLL = { timeout: 10_000, interval: 10 }
const codes = (answers: readonly ReceiptAnswer[]) => answers.map(({ ok, code }) => (ok ? 'ok' : code))

test('requests that show no consumers build no view of a group, which visits all messages in flight', async () => {
  // The recorder builds views on its own timer.
  const measure = vi.spyOn(StatsRecorder.prototype, 'measure').mockReturnValue()
  onTestFinished(() => measure.mockRestore())
  const { broker, take, extend, settle } = await withGroup()
  const views = vi.spyOn(broker.broker.listing, 'group')
  await call(broker, 'POST', '/v1/jobs', { queue: 'q', body: 1 })
  const { receipt, id } = (await take({ name: undefined, queue: 'q', waitMs: 20_000 }))[0]!
  await extend({ receipts: [receipt] })
  for (const path of [`jobs?id=${id}`, 'jobs/counts?queue=q', 'groups/stats?name=g', 'groups/dead?name=g'])
    expect((await get(broker, `/v1/${path}`)).status, path).toBe(200)
  await settle([{ receipt, outcome: 'done' }])
  expect((await put(broker, '/v1/groups/retry', { name: 'g', offsets: [1] })).status).toBe(200)
  expect(views).not.toHaveBeenCalled()
  await get(broker, '/v1/groups?limit=1')
  expect(views.mock.calls.length, 'a page and the entry after it').toBeLessThanOrEqual(2)
})

test('a worker takes a message that comes while it waits, extends its lease and settles it', async () => {
  const { broker, take, extend, settle, view, untilWaiting } = await withGroup({ ackTimeoutMs: 45_000 })
  const taking = take({ max: 10, waitMs: 20_000 })
  await untilWaiting(1)
  const [offset] = await publishEach(broker, 'jobs/a', 'one')
  const [item] = await taking
  expect(item).toMatchObject({ attempt: 1, leaseMs: 45_000, topic: 'jobs/a', offset, value: 'one' })
  const { receipt } = item!
  expect(await itemsOf(broker, '/v1/groups/in-work?name=g')).toMatchObject([{ offset, attempt: 1, clientId: 'http' }])
  expect(await extend({ receipts: [receipt], leaseMs: '1m' })).toEqual([{ receipt, ok: true }])
  expect(await settle([{ receipt, outcome: 'done' }])).toEqual([{ receipt, ok: true }])
  expect(view()).toMatchObject({ inWork: 0, waiting: 0, returned: 0, members: [] })
  expect(await take()).toEqual([])
})

test('a request whose connection has closed takes nothing', async () => {
  const { broker, take, sendTake, untilWaiting } = await withGroup()
  const socket = await sendTake({ waitMs: 20_000 })
  await untilWaiting(1)
  socket.destroy()
  await untilWaiting(0)
  await publishEach(broker, 'jobs/a', 'one')
  expect(await take()).toMatchObject([{ value: 'one', attempt: 1 }])
})

test('an answer has 8 MiB at most, and if it cannot be written, its attempts do not count', async () => {
  const { broker, take, sendTake, view } = await withGroup({ ackTimeoutMs: 600_000 })
  // Each character takes six bytes of JSON, so the answer does not fit into the buffers of the sockets.
  const body = Buffer.alloc(900_000, 1).toString('base64')
  for (let i = 0; i < 10; i++) await publish(broker, { topic: 'jobs/a', body, encoding: 'base64' })
  const socket = await sendTake({ max: 100 })
  await once(socket, 'readable')
  expect(view().inWork).toBeGreaterThan(0)
  expect(view().inWork * 900_000).toBeLessThanOrEqual(8 * 1024 * 1024)
  socket.destroy()
  await expect.poll(() => view().inWork, POLL).toBe(0)
  expect((await take({ waitMs: 5_000 })).map(({ attempt }) => attempt)).toEqual([1])
})

test('a value comes back as GET /v1/messages gives it', async () => {
  const { broker, take } = await withGroup()
  for (const content of [
    { body: 'a\r\n\0 \u{1f600} <&>', key: 'k', headers: { trace: 'é' } },
    { body: { list: [1.5, null, 'x'] } },
    { body: '/wD+', encoding: 'base64' },
    { body: '' },
  ])
    await publish(broker, { topic: 'jobs/a', ...content })
  const stored = (await get(broker, '/v1/messages?topic=jobs/a')).json['message_list']
  const taken: TakenItem[] = []
  while (taken.length < 4) taken.push(...(await take({ max: 10, waitMs: 5_000 })))
  expect(taken.map(({ receipt, attempt, maxAttempts, leaseMs, topic, isBytes, ...message }) => message)).toEqual(stored)
})

test('an invalid item is named in the answer, and the others count', async () => {
  const { broker, take, extend, settle, view } = await withGroup()
  await publishEach(broker, 'jobs/a', 'a', 'b', 'c')
  const [a, b, c] = [...(await take()), ...(await take()), ...(await take())].map(({ receipt }) => receipt)
  expect(codes(await extend({ receipts: [7, a, 'x'] }))).toEqual(['INVALID_ARGUMENT', 'ok', 'INVALID_ARGUMENT'])
  const answers = await settle([
    { receipt: a, outcome: 'finished' },
    null,
    { receipt: b, outcome: 'retry', delayMs: '1h', reason: `${'x'.repeat(1023)}\u{1f600}`, result: null },
    { receipt: 'made up', outcome: 'done' },
    { receipt: c, outcome: 'done', delayMs: null },
  ])
  expect(codes(answers)).toEqual(['INVALID_ARGUMENT', 'INVALID_ARGUMENT', 'ok', 'INVALID_ARGUMENT', 'ok'])
  expect(answers[0]).toMatchObject({ receipt: a, detail: expect.stringContaining('outcome is not one of "done"') })
  expect(view()).toMatchObject({ inWork: 1, waiting: 1 })
})

test('a result with an integer of more than 64 bits keeps no item from counting', async () => {
  const { broker, take } = await withGroup()
  await publishEach(broker, 'jobs/a', 'a', 'b', 'c')
  const taken = [...(await take()), ...(await take()), ...(await take())]
  const results = ['7'.repeat(30), `[-${'7'.repeat(400)}]`, '7']
  const items = taken.map(({ receipt }, i) => `{"receipt": "${receipt}", "outcome": "done", "result": ${results[i]}}`)
  const { json } = await call(broker, 'POST', '/v1/groups/settle', `{"items": [${items.join()}]}`)
  expect(codes(json['items'] as ReceiptAnswer[])).toEqual(['ok', 'ok', 'ok'])
})

test('requests past the limits are refused', async () => {
  const { post } = await withGroup()
  const many = Array<string>(101).fill('a')
  for (const [path, body] of [
    ['take', { name: 'g', max: 101 }],
    ['take', { name: 'g', max: 0 }],
    ['take', { name: 'g', waitMs: 20_001 }],
    ['take', { name: 'g', leaseMs: 86_400_001 }],
    ['extend', { receipts: ['a'], leaseMs: '25h' }],
    ['extend', { receipts: many }],
    ['settle', { items: many.map((receipt) => ({ receipt, outcome: 'done' })) }],
  ] as const)
    expect((await post(path, body)).json, JSON.stringify(body)).toMatchObject({ status: 400, code: 'INVALID_ARGUMENT' })
  expect(JSON.stringify(await post('extend', { receipts: [], progress: 'x'.repeat(1024) }))).toContain('is dropped')
  expect((await post('take', { name: 'h' })).json).toMatchObject({ status: 404, code: 'NO_SUCH_GROUP' })
})

test('a job has the progress and the result that its worker sends, and the worker learns of a cancellation', async () => {
  const { broker, take, extend, settle } = await withGroup()
  const add = async () =>
    (await call(broker, 'POST', '/v1/jobs', { group: 'g', topic: 'jobs/a', body: 1 })).json['id'] as string
  const jobOf = async (id: string) => (await get(broker, `/v1/jobs?id=${id}`)).json
  const id = await add()
  const [{ receipt, headers }] = (await take()) as [TakenItem]
  expect(headers).toMatchObject({ 'gomq-job': id })
  await extend({ receipts: [receipt], progress: { percent: 40, cut: '\ud83c' } })
  expect(await jobOf(id)).toMatchObject({ state: 'inWork', attempt: 1, progress: { percent: 40, cut: '\ufffd' } })
  await settle([{ receipt, outcome: 'done', result: { pages: 3, cut: '\ud83c' } }])
  expect(codes(await settle([{ receipt, outcome: 'done', result: 'another' }]))).toEqual(['ok'])
  expect(await jobOf(id)).toMatchObject({ state: 'done', attempt: 1, result: { pages: 3, cut: '\ufffd' } })

  const other = await add()
  const [{ receipt: second }] = (await take()) as [TakenItem]
  await call(broker, 'DELETE', `/v1/jobs?id=${other}`)
  expect(codes(await extend({ receipts: [second] }))).toEqual(['JOB_CANCELLED'])
  for (const _ of [1, 2])
    expect(codes(await settle([{ receipt: second, outcome: 'retry' }]))).toEqual(['JOB_CANCELLED'])
  expect(await jobOf(other)).toMatchObject({ state: 'cancelled' })
  expect(await take()).toEqual([])
})

test('a receipt grants no permission, and a user who loses the right while it waits gets no message', async () => {
  const { broker, post, take, extend, settle, view, untilWaiting } = await withGroup()
  const add = async (user: object, as?: Headers) => {
    const { json } = await call(broker, 'POST', '/v1/users', user, as)
    return basic(String(json['name']), String(json['password']))
  }
  await publishEach(broker, 'jobs/a', 'one')
  const root = await add({ name: 'root', publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const worker = await add({ name: 'worker', subscribe: ['jobs/#'] }, root)
  const other = await add({ name: 'other', subscribe: ['own/#'] }, root)
  const [{ receipt }] = (await take({}, worker)) as [TakenItem]
  expect(codes(await extend({ receipts: [receipt] }, other))).toEqual(['NOT_AUTHORIZED'])
  expect(codes(await settle([{ receipt, outcome: 'done' }], other))).toEqual(['NOT_AUTHORIZED'])
  expect(view().members).toEqual([
    {
      clientId: 'http',
      host: '127.0.0.1',
      user: 'worker',
      remote: '127.0.0.1',
      inWork: 1,
      activeAt: expect.any(Number),
    },
  ])
  expect(codes(await settle([{ receipt, outcome: 'done' }], worker))).toEqual(['ok'])

  const waiting = post('take', { name: 'g', waitMs: 20_000 }, worker)
  await untilWaiting(1)
  await call(broker, 'PUT', '/v1/users', { name: 'worker', subscribe: ['own/#'] }, root)
  await call(broker, 'POST', '/pub', { topic: 'jobs/a', body: 'two' }, root)
  expect((await waiting).status).toBe(403)
  expect(await take({ waitMs: 5_000 }, root)).toMatchObject([{ value: 'two', attempt: 1 }])
})

test('a broker that stops answers the requests that wait', async () => {
  const { broker, post, untilWaiting } = await withGroup()
  const waiting = post('take', { name: 'g', waitMs: 20_000 })
  await untilWaiting(1)
  await broker.stop()
  expect((await waiting).json).toMatchObject({ status: 503, code: 'SHUTTING_DOWN' })
})
