import { once } from 'node:events'
import { createServer, get, type IncomingMessage, type RequestListener, type ServerResponse } from 'node:http'
import { connect as connectHttp2, createServer as createHttp2Server } from 'node:http2'
import { type AddressInfo, createServer as createTcpServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import type { Job, ServeOutputOptions } from '@gomq/client'
import { getRequestListener } from '@hono/node-server'
import express from 'express'
import fastify from 'fastify'
import { Hono } from 'hono'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { gate } from '../../support/clients/job-world.js'
import { queueWorld } from '../../support/clients/queue-world.js'

type Served = Pick<Job, 'serveOutput'>

/** Each framework serves the job at `/`, behind a step of its own that sets the header `x-app`. */
const FRAMEWORKS: Record<string, (job: Served, options?: ServeOutputOptions) => Promise<RequestListener>> = {
  'node:http': async (job, options) => (_, response) => job.serveOutput(response.setHeader('x-app', 'set'), options),
  Express: async (job, options) => express().get('/', (_, res) => job.serveOutput(res.set('x-app', 'set'), options)),
  Fastify: async (job, options) => {
    const app = fastify().addHook(
      'onSend',
      async (_, reply) => void (await setImmediate(reply.header('x-app', 'set').raw)),
    )
    app.get('/', (_, reply) => job.serveOutput(reply, options))
    await app.ready()
    return app.routing
  },
  Hono: async (job, options) => {
    const app = new Hono().use(async (c, next) => {
      await next()
      c.header('x-app', 'set')
    })
    app.get('/', (c) => job.serveOutput(c.req.raw, options))
    // By default Hono replaces these globals, which would stay for the other tests of this process.
    for (const name of ['Request', 'Response']) {
      const original = Object.getOwnPropertyDescriptor(globalThis, name)!
      onTestFinished(() => void Object.defineProperty(globalThis, name, original))
    }
    return getRequestListener(app.fetch)
  },
}

async function listen(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
}

const open = async (url: string, headers = {}) => (await once(get(url, { headers }), 'response'))[0] as IncomingMessage
const withoutHeartbeats = (events: string) => events.replaceAll(': heartbeat\n\n', '')
const read = async (url: string, headers = {}) => withoutHeartbeats(await text(await open(url, headers)))
const endOf = (events: string) => JSON.parse(/event: end\ndata: (.*)/.exec(events)![1]!)

/** Watches the reads of a job: their number, and the signal that ends them. */
function watchReads(job: Job) {
  const key = Symbol.for('gomq.member.openOutput')
  const seen = { count: 0, signal: undefined as AbortSignal | undefined }
  const begin = Reflect.get(job, key).bind(job)
  Reflect.set(job, key, (wait: { signal: AbortSignal }) => {
    const reader = begin(wait)
    seen.signal = wait.signal
    const read = (cursor: string) => {
      seen.count++
      return reader.read(cursor)
    }
    return { read, close: () => reader.close() }
  })
  return seen
}

describe.for(Object.entries(FRAMEWORKS))('%s', ([, framework]) => {
  const serve = async (job: Served, options?: ServeOutputOptions) => listen(await framework(job, options))

  test("sends the events of the broker's route as they come, and the error's text only if asked", async () => {
    const { mq, broker } = await queueWorld({ http: true })
    const [queue, shown] = [mq.queue('q', { retry: { delaysMs: [0] } }), gate()]
    const job = await queue.add('', { unique: 'n' })
    const live = await open(await serve(queue.find('n')))
    expect([live.statusCode, live.headers]).toMatchObject([
      200,
      { 'content-type': 'text/event-stream; charset=utf-8', 'x-accel-buffering': 'no', 'x-app': 'set' },
    ])
    let events = ''
    live.on('data', (data) => (events += data).includes('"first"') && shown.open())
    const worker = queue.work(async (running) => {
      if (running.attempt === 1) {
        await Promise.all([running.write('first'), shown.opened])
        throw new Error('once')
      }
      for (const chunk of ['two\n\nlines', Uint8Array.of(1, 2), { big: 2n ** 60n }]) await running.write(chunk)
      return running.fail('the key is s3cret')
    })
    for (const name of ['failed', 'dead'] as const) worker.on(name, () => {})
    await once(live, 'end')
    expect(events.match(/(?<=event: )\w+/g)).toEqual(['message', 'reset', 'message', 'bytes', 'message', 'finished'])
    expect(events).toContain('data: {"state":"dead","error":null,')

    const url = await serve(job, { showErrors: true })
    for (const cursor of [undefined, ...events.match(/(?<=id: )\d+/g)!]) {
      const headers = cursor === undefined ? {} : { 'last-event-id': cursor }
      const expected = await read(`${broker.httpUrl}/v1/jobs/output?id=${job.id}`, headers)
      expect([await read(url, headers), expected.includes('s3cret')]).toEqual([expected, true])
    }
  })

  test('tells a page whether to resume', async () => {
    const { mq } = await queueWorld()
    const url = await serve(await mq.queue('q').add(''))
    const unknown = await serve(mq.queue('q').job('0'.repeat(24)))
    expect(endOf(await read(unknown))).toMatchObject({ code: 'NO_SUCH_JOB', retriable: false })
    expect(endOf(await read(url, { 'last-event-id': 'x' }))).toMatchObject({ code: 'INVALID_ARGUMENT' })
    const waiting = await open(url)
    await mq.close()
    expect(endOf(await text(waiting))).toMatchObject({ code: 'CLOSED', retriable: true })
  })

  test('ends the read when the page leaves, and begins none for HEAD', async () => {
    const job = await (await queueWorld()).mq.queue('q').add('')
    const [reads, url] = [watchReads(job), await serve(job)]
    expect([(await fetch(url, { method: 'HEAD' })).status, reads.count]).toEqual([200, 0])
    const page = await open(url)
    await expect.poll(() => reads.count).toBeGreaterThan(0)
    expect(reads.signal!.aborted).toBe(false)
    page.destroy()
    await expect.poll(() => reads.signal!.aborted).toBe(true)
  })

  test('buffers little for a page that does not read, and goes on when it does', async () => {
    const queue = (await queueWorld()).mq.queue('q')
    queue.work(async (job) => {
      for (let i = 0; i < 240; i++) await job.write('x'.repeat(100_000))
    })
    const job = await queue.add('')
    await job.result()
    const listener = await framework(job)
    const responses: ServerResponse[] = []
    const url = await listen((request, response) => {
      responses.push(response)
      listener(request, response)
    })
    const stalled = await open(url)
    // Meanwhile another page reads all of it.
    const whole = await read(url)
    expect(responses[0]!.writableLength).toBeLessThan(2_000_000)
    expect([whole.length > 24_000_000, withoutHeartbeats(await text(stalled)) === whole]).toEqual([true, true])
  })
})

test('the call resolves for a page that has left before it, or while its buffer is full', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  queue.work(async (job) => {
    for (let i = 0; i < 240; i++) await job.write('x'.repeat(100_000))
  })
  const [job, responses] = [await queue.add(''), [] as ServerResponse[]]
  const url = await listen((_, response) => responses.push(response))
  for (const isEarly of [true, false]) {
    const request = get(url, () => {}).on('error', () => {})
    const response = await vi.waitUntil(() => responses.pop(), { timeout: 30_000 })
    if (isEarly) await Promise.all([once(response, 'close'), request.destroy()])
    const serving = job.serveOutput(response)
    if (!isEarly) await expect.poll(() => response.writableNeedDrain).toBe(true)
    request.destroy()
    expect([await serving, response.headersSent]).toEqual([undefined, !isEarly])
  }
})

test('a server that closes ends its streams, also one that began late or is not read', async () => {
  const queue = (await queueWorld()).mq.queue('q')
  queue.work(async (job) => {
    for (let i = 0; i < 240; i++) await job.write('x'.repeat(100_000))
  })
  const [long, waiting] = [await queue.add(''), await queue.add('', { delayMs: 3_600_000 })]
  const [asked, closing] = [gate(), gate()]
  const app = fastify()
  app.get('/long', (_, reply) => long.serveOutput(reply))
  app.get('/waiting', (_, reply) => waiting.serveOutput(reply))
  app.get('/late', async (_, reply) => {
    asked.open()
    await closing.opened
    await waiting.serveOutput(reply)
  })
  const url = await app.listen({ host: '127.0.0.1', port: 0 })
  const [stalled, first] = [await open(`${url}/long`), await open(`${url}/waiting`)]
  stalled.on('error', () => {})
  const late = read(`${url}/late`)
  await asked.opened
  const closed = app.close()
  await expect.poll(() => app.server.listening).toBe(false)
  closing.open()
  await closed
  expect([withoutHeartbeats(await text(first)), await late]).toEqual(['', ''])
})

test('a server that is handed its connections keeps its streams', async () => {
  const job = await (await queueWorld()).mq.queue('q').add('')
  const server = createServer((_, response) => job.serveOutput(response))
  using counts = vi.spyOn(server, 'getConnections')
  const front = createTcpServer((socket) => server.emit('connection', socket)).listen(0, '127.0.0.1')
  onTestFinished(() => void front.close())
  await once(front, 'listening')
  const events = read(`http://127.0.0.1:${(front.address() as AddressInfo).port}`)
  await expect.poll(() => counts.mock.calls.length).toBeGreaterThan(1)
  await job.cancel()
  expect(await events).toContain('event: finished')
})

test('a web Response ends when its request is aborted', async () => {
  const job = await (await queueWorld()).mq.queue('q').add('')
  for (const isEarly of [true, false]) {
    const aborting = new AbortController()
    if (isEarly) aborting.abort()
    const request = new Request('http://127.0.0.1/', { signal: aborting.signal })
    const body = (await job.serveOutput(request)).text()
    aborting.abort()
    expect([withoutHeartbeats(await body), request.signal.aborted]).toEqual(['', true])
  }
})

test('HTTP/2 gets the events without a warning', async () => {
  const job = await (await queueWorld()).mq.queue('q').add('')
  await job.cancel()
  using warnings = vi.spyOn(process, 'emitWarning')
  const server = createHttp2Server((_, response) => job.serveOutput(response)).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const session = connectHttp2(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  onTestFinished(() => {
    session.destroy()
    server.close()
  })
  expect(await text(session.request())).toContain('"state":"cancelled"')
  expect(warnings.mock.calls.filter(([, type]) => String(type) !== 'GomqWarning')).toEqual([])
})

test('a wrong argument is refused with advice', async () => {
  const job = await (await queueWorld()).mq.queue('q').add('')
  const calls: Promise<unknown>[] = []
  const url = await listen((request, response) => {
    const given = [[request], [undefined], [response, { showError: true }], [response, { showErrors: 'no' }]]
    calls.push(...given.map((args) => Reflect.apply(job.serveOutput, job, args).catch(String)))
    calls.push(job.serveOutput(response.end()).catch(String))
  })
  await read(url)
  const advice = ['c.req.raw in Hono', 'c.req.raw in Hono', 'showErrors', 'true or false', 'has sent its headers']
  expect(await Promise.all(calls)).toEqual(advice.map((words) => expect.stringContaining(words)))
})
