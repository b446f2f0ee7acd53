import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { startTestBroker } from '@gomq/broker/testing'
import { connect, type Message } from '@gomq/client'
import { contextOf, type OpenTelemetryOptions, openTelemetry } from '@gomq/client/otel'
import { freePort } from '@gomq/test-support'
import { context, metrics, propagation, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { CompositePropagator, W3CBaggagePropagator, W3CTraceContextPropagator } from '@opentelemetry/core'
import { MeterProvider, MetricReader } from '@opentelemetry/sdk-metrics'
import { InMemorySpanExporter, type ReadableSpan, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace'

import { connectAsync } from 'mqtt'
import { afterAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { temporaryDirectory } from '../../../support/temporary-directory.js'

const exporter = new InMemorySpanExporter()
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] })
const propagators = [new W3CTraceContextPropagator(), new W3CBaggagePropagator()]
trace.setGlobalTracerProvider(provider)
context.setGlobalContextManager(new AsyncLocalStorageContextManager())
propagation.setGlobalPropagator(new CompositePropagator({ propagators }))
const tracer = trace.getTracer('test')
// Not after each test: a span may end later, when the test's client closes.
beforeEach(() => exporter.reset())
afterAll(() => provider.shutdown())

const group = { from: 'earliest', retry: { delaysMs: [0] } } as const

async function start(options?: OpenTelemetryOptions) {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url, { clientId: 'traced', hooks: [openTelemetry(options)] })
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  return mq
}

function startMeter(): MetricReader {
  const reader = new (class extends MetricReader {
    protected async onShutdown() {}
    protected async onForceFlush() {}
  })()
  metrics.setGlobalMeterProvider(new MeterProvider({ readers: [reader] }))
  onTestFinished(() => metrics.disable())
  return reader
}

/** The finished spans by name, as soon as there are `count` of them. */
async function spans(count: number): Promise<Map<string, ReadableSpan>> {
  await expect.poll(() => exporter.getFinishedSpans().length).toBe(count)
  return new Map(exporter.getFinishedSpans().map((span) => [span.name, span]))
}

test('adding a job has a publish span, and its worker continues the trace', async () => {
  const mq = await start()
  mq.worker('reports', { group: 'reports' }, () => 7)
  expect(await (await mq.group('reports').add('reports', 'sales')).result()).toBe(7)
  const all = await spans(2)
  expect(all.get('process reports')!.parentSpanContext?.spanId).toBe(all.get('publish reports')!.spanContext().spanId)
})

test.for([
  ['a checkpoint', 2, SpanStatusCode.UNSET],
  ['the timeout of close', 2, SpanStatusCode.UNSET],
  ['its signal', 2, SpanStatusCode.UNSET],
  ['its signal', 1, SpanStatusCode.ERROR],
] as const)(
  'a job that a worker stops by %s has an error only if it dies; maxAttempts: %i',
  async ([by, maxAttempts, code]) => {
    const queue = (await start()).queue('q', { maxAttempts })
    await queue.add(1)
    const stop = new AbortController()
    const worker = queue.work(
      async (job): Promise<void> => {
        const aborted = once(job.signal, 'abort')
        if (by === 'its signal') stop.abort()
        else void worker.close(by === 'a checkpoint' ? {} : { timeoutMs: 1 })
        await (by === 'a checkpoint' ? job.saveCheckpoint(1) : aborted)
        throw new Error('stopped')
      },
      { signal: stop.signal },
    )
    expect((await spans(2)).get('process q')!.status.code).toBe(code)
  },
)

test('spans and metrics of a queue have its name and no tenant, and the handler links to the add', async () => {
  const mq = await start({ template: (topic) => topic })
  const reader = startMeter()
  const emails = mq.queue('emails-24')
  emails.work(() => 7)
  await (await emails.add('ann', { tenant: 'acme', kind: 'welcome', delayMs: 1 })).result()
  const all = await spans(2)
  const { spanId } = all.get('publish emails-24')!.spanContext()
  expect(all.get('process emails-24')).toMatchObject({
    parentSpanContext: { spanId },
    links: [{ context: { spanId } }],
  })
  const recorded = (await reader.collect()).resourceMetrics.scopeMetrics[0]!.metrics
  const sources = [...all.values(), ...recorded.map(({ dataPoints }) => dataPoints[0]!)]
  expect(sources.map(({ attributes }) => attributes['messaging.destination.name'])).toEqual(Array(6).fill('emails-24'))
  expect(JSON.stringify(sources.map(({ attributes }) => attributes))).not.toContain('acme')
})

test("one trace covers a publish, the worker that handles it, the worker's transaction and a second worker", async () => {
  const mq = await start()
  const billing = mq.worker('orders/+', { ...group, group: 'billing' }, async (order) => {
    await mq.transaction().publish('invoices/17', { of: order.value }).ack(order).commit()
  })
  const mailing = mq.worker('invoices/+', { ...group, group: 'mailing' }, () => tracer.startSpan('mail').end())
  await tracer.startActiveSpan('POST /orders', async (request) => {
    await mq.publish('orders/eu', { id: 7 })
    request.end()
  })
  const all = await spans(6)
  await Promise.all([billing.close(), mailing.close()])
  const chain = [
    'POST /orders',
    'publish orders/eu',
    'process orders/+',
    'publish invoices/+',
    'process invoices/+',
    'mail',
  ]
  const idOf = (name: string | undefined) => name && all.get(name)?.spanContext().spanId
  expect(chain.map((name) => all.get(name)?.parentSpanContext?.spanId)).toEqual(chain.map((_, i) => idOf(chain[i - 1])))
  expect(new Set([...all.values()].map((span) => span.spanContext().traceId)).size).toBe(1)
  expect(all.get('publish orders/eu')).toMatchObject({ kind: SpanKind.PRODUCER })
  expect(all.get('process orders/+')).toMatchObject({
    kind: SpanKind.CONSUMER,
    links: [{ context: { spanId: idOf('publish orders/eu') } }],
    attributes: {
      'messaging.system': 'gomq',
      'messaging.destination.name': 'orders/eu',
      'messaging.consumer.group.name': 'billing',
      'messaging.client.id': 'traced',
      'gomq.attempt': 1,
    },
  })
})

test('a span has the reason why a publish or a handler failed', async () => {
  const mq = await start()
  await expect(mq.publish('$x', 'x')).rejects.toThrow()
  const worker = mq.worker('jobs', { ...group, group: 'g' }, (job) => {
    if (job.attempt === 1) throw new TypeError('not yet')
    return job.fail('never')
  })
  await mq.publish('jobs', 'x')
  await spans(4)
  await worker.close()
  const failed = exporter.getFinishedSpans().filter(({ status }) => status.code === SpanStatusCode.ERROR)
  expect(failed.map(({ name, status, attributes }) => [name, status.message, attributes['error.type']])).toEqual([
    ['publish $x', expect.any(String), 'NOT_AUTHORIZED'],
    ['process jobs', 'not yet', 'TypeError'],
    ['process jobs', 'never', 'Error'],
  ])
})

test('a batch has one span with a link to each publish, and a message without a trace of its own continues the trace around the loop', async () => {
  const mq = await start()
  const orders = await mq.subscribe('orders/#')
  await Promise.all([mq.publish('orders/1', 'a'), mq.publish('orders/2', 'b')])
  await tracer.startActiveSpan('job', async (job) => {
    const messages: Message[] = []
    for await (const batch of orders.batches()) {
      messages.push(...batch)
      if (messages.length < 2) continue
      expect(trace.getSpan(contextOf(batch[0]!))).toMatchObject({ name: 'process orders/#' })
      break
    }
    job.end()
  })
  const finished = [...(await spans(exporter.getFinishedSpans().length)).values()]
  const job = finished.find(({ name }) => name === 'job')!
  const batches = exporter.getFinishedSpans().filter(({ name }) => name === 'process orders/#')
  expect(batches.flatMap(({ links }) => links)).toHaveLength(2)
  for (const span of batches) expect(span.parentSpanContext?.spanId).toBe(job.spanContext().spanId)
})

test("with trace: 'link' each message has a trace of its own, and baggage is stored only on request", async () => {
  const mq = await start({ trace: 'link' })
  const letters = await mq.subscribe('letters')
  const baggage = propagation.createBaggage({ user: { value: 'ann' } })
  await context.with(propagation.setBaggage(context.active(), baggage), () => mq.publish('letters', 'x'))
  const letter = (await letters.next()).value!
  await letters.unsubscribe()
  expect(Object.keys(letter.headers!)).toEqual(['traceparent'])
  const traceId = letter.headers!['traceparent']!.toString().split('-')[1]
  expect(trace.getSpanContext(contextOf(letter))?.traceId).not.toBe(traceId)
})

test('a worker continues the trace of messages that other programs publish over HTTP and MQTT 5', async () => {
  const mqttPort = await freePort()
  const broker = await startTestBroker({ http: true, options: { mqtt: `127.0.0.1:${mqttPort}` } })
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url, { hooks: [openTelemetry()] })
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  const devices = mq.worker('devices/+', { ...group, group: 'devices' }, () => {})
  const traceparent = (digit: string) => `00-${digit.repeat(32)}-${digit.repeat(16)}-01`
  const answer = await fetch(`${broker.httpUrl}/v1/publish`, {
    method: 'POST',
    headers: { 'content-type': 'application/json', traceparent: traceparent('a') },
    body: JSON.stringify({ topic: 'devices/http', body: 'x' }),
  })
  expect(answer.status).toBe(200)
  const device = await connectAsync(`mqtt://127.0.0.1:${mqttPort}`, { protocolVersion: 5 })
  const properties = { userProperties: { traceparent: traceparent('b') } }
  await device.publishAsync('devices/mqtt', 'x', { qos: 1, properties })
  await device.endAsync()
  await expect.poll(() => exporter.getFinishedSpans().length).toBe(2)
  await devices.close()
  const parents = exporter.getFinishedSpans().map(({ parentSpanContext }) => parentSpanContext?.spanId)
  expect(parents.toSorted()).toEqual(['a'.repeat(16), 'b'.repeat(16)])
})

function withTenant<Result>(value: string, run: () => Result): Result {
  return context.with(propagation.setBaggage(context.active(), propagation.createBaggage({ tenant: { value } })), run)
}

const tenantOf = (of = context.active()) => propagation.getBaggage(of)?.getEntry('tenant')?.value

test.each(['continue', 'link'] as const)(
  "with trace: '%s' a handler has the baggage of its message, however old, and never that of the worker's start",
  async (how) => {
    const mq = await start({ trace: how, baggage: true })
    const tenants: unknown[] = []
    withTenant('starter', () => mq.worker('jobs', { ...group, group: 'g' }, () => void tenants.push(tenantOf())))
    await withTenant('new', () => mq.publish('jobs', 1))
    await withTenant('old', () => mq.publish('jobs', 2, { timestamp: Date.now() - 7_200_000 }))
    await mq.publish('jobs', 3)
    await expect.poll(() => tenants).toEqual(['new', 'old', undefined])
  },
)

test('each message of a batch keeps its own baggage', async () => {
  const mq = await start({ baggage: true })
  await Promise.all(['a', 'b'].map((tenant) => withTenant(tenant, () => mq.publish('jobs', tenant))))
  const tenants: unknown[][] = []
  for await (const batch of (await mq.subscribe('jobs', { from: 'earliest', untilEnd: true })).batches())
    tenants.push(batch.map((message) => tenantOf(contextOf(message))))
  expect(tenants).toEqual([['a', 'b']])
})

test('a request has a span until its answer, and the reply of a loop is in its trace', async () => {
  const mq = await start()
  const questions = await mq.subscribe('double')
  const answering = (async () => {
    for await (const question of questions) return void (await question.reply(2))
  })()
  await mq.request('double', 1)
  await answering
  const all = await spans(4)
  const chain = ['request double', 'publish double', 'process double', 'publish reply/+'].map((name) => all.get(name)!)
  expect(chain.map((span) => span.parentSpanContext?.spanId)).toEqual(
    chain.map((_, i) => chain[i - 1]?.spanContext().spanId),
  )
  expect(chain[3]!.attributes).toMatchObject({
    'messaging.destination.temporary': true,
    'messaging.message.conversation_id': '1',
  })
})

test('a request that times out is a failed span', async () => {
  const mq = await start()
  await expect(mq.request('nobody', 1, { timeoutMs: 50 })).rejects.toThrow()
  expect(exporter.getFinishedSpans().find(({ name }) => name === 'request nobody')).toMatchObject({
    kind: SpanKind.CLIENT,
    status: { code: SpanStatusCode.ERROR },
    attributes: { 'error.type': 'TIMEOUT' },
  })
})

test('error.type is a name, whatever a handler throws, and a nack without a reason is a failure', async () => {
  const mq = await start()
  class CardDeclined extends Error {}
  const thrown = [
    Object.assign(new CardDeclined('no'), { code: 11000 }),
    Object.assign(new RangeError('no'), { code: '23505' }),
    Object.assign(new Error('no'), { code: 'ECONNRESET' }),
    new DOMException('late', 'TimeoutError'),
    { code: 'the card of Ann is declined' },
  ]
  mq.worker('jobs', { ...group, group: 'g', maxAttempts: 6 }, (job) => {
    if (job.attempt === 6) return job.nack()
    throw thrown[job.attempt - 1]
  })
  await mq.publish('jobs', 'x')
  await spans(7)
  const types = exporter.getFinishedSpans().flatMap(({ attributes }) => attributes['error.type'] ?? [])
  expect(types).toEqual(['CardDeclined', 'RangeError', 'ECONNRESET', 'TimeoutError', 'Error', 'Error'])
})

test('a handler in a thread runs in the span of its message, with its baggage', async () => {
  const mq = await start({ trace: 'link', baggage: true })
  const file = join(temporaryDirectory(), 'handler.cjs')
  const path = (name: string) => JSON.stringify(createRequire(import.meta.url).resolve(name))
  writeFileSync(
    file,
    `const { context, propagation, trace } = require(${path('@opentelemetry/api')})
    const { AsyncLocalStorageContextManager } = require(${path('@opentelemetry/context-async-hooks')})
    const core = require(${path('@opentelemetry/core')})
    context.setGlobalContextManager(new AsyncLocalStorageContextManager())
    const propagators = [new core.W3CTraceContextPropagator(), new core.W3CBaggagePropagator()]
    propagation.setGlobalPropagator(new core.CompositePropagator({ propagators }))
    module.exports = async () => {
      await new Promise(setImmediate)
      return [trace.getActiveSpan()?.spanContext().spanId, propagation.getActiveBaggage()?.getEntry('tenant').value]
    }`,
  )
  const worker = mq.worker('jobs', { ...group, group: 'g' }, file)
  const completed = new Promise((resolve) => worker.on('completed', ({ result }) => resolve(result)))
  await withTenant('acme', () => mq.publish('jobs', 'x'))
  expect(await completed).toEqual([(await spans(2)).get('process jobs')!.spanContext().spanId, 'acme'])
})

test('a meter provider gets the client metrics without ids, also if it is registered after the hook', async () => {
  const mq = await start()
  await mq.publish('early', 'x')
  const reader = startMeter()
  mq.worker('orders/+', { ...group, group: 'billing' }, (order) => order.text === 'bad' && order.fail('bad'))
  await mq.publishAll('orders/17', ['good', 'good'])
  await mq.publish('orders/18', 'bad')
  await spans(6)
  const recorded = (await reader.collect()).resourceMetrics.scopeMetrics[0]!.metrics
  const points = Object.fromEntries(recorded.map(({ descriptor, dataPoints }) => [descriptor.name, dataPoints]))
  const sending = {
    'messaging.system': 'gomq',
    'messaging.operation.name': 'publish',
    'messaging.operation.type': 'send',
    'messaging.destination.template': 'orders/+',
    'server.address': '127.0.0.1',
    'server.port': expect.any(Number),
  }
  expect(points['messaging.client.sent.messages']!.map(({ value, attributes }) => [value, attributes])).toEqual([
    [3, sending],
  ])
  expect(points).toMatchObject({
    'messaging.client.operation.duration': [{ value: { count: 2 } }],
    'messaging.client.consumed.messages': [{ value: 3, attributes: { 'messaging.consumer.group.name': 'billing' } }],
    'messaging.process.duration': [
      { value: { count: 2 } },
      { value: { count: 1 }, attributes: { 'error.type': 'Error' } },
    ],
  })
  expect(points['messaging.client.consumed.messages']![0]!.attributes).not.toHaveProperty(['error.type'])
})

test("the spans of an add, of a duplicate and of a run have the job's id", async () => {
  const queue = (await start()).queue('q')
  const { id } = await queue.add(1, { unique: 'n' })
  await queue.add(2, { unique: 'n' })
  queue.work(() => {})
  await spans(3)
  expect(exporter.getFinishedSpans().map(({ attributes }) => attributes['gomq.job.id'])).toEqual([id, id, id])
})

test('the trace of a suspended job goes on in its next run', async () => {
  const queue = (await start()).queue('q')
  queue.work((job) => job.checkpoint ?? job.suspend({ after: [], checkpoint: 1 }))
  await (await queue.add(1)).result()
  await spans(3)
  const traces = exporter.getFinishedSpans().map((span) => (span.links[0]?.context ?? span.spanContext()).traceId)
  expect(new Set(traces).size).toBe(1)
})

test('a step has a span in that of its job, and a suspension is no error', async () => {
  const queue = (await start()).queue('q')
  queue.work(async (job) => {
    await job.step('pay', () => Promise.reject(new Error('declined'))).catch(() => {})
    await job.sleep('wait', 60_000)
  })
  await queue.add(1)
  const all = await spans(3)
  expect(all.get('process q')!.status.code).toBe(SpanStatusCode.UNSET)
  expect(all.get('step')).toMatchObject({
    attributes: { 'gomq.step.name': 'pay' },
    status: { code: SpanStatusCode.ERROR, message: 'declined' },
    parentSpanContext: { spanId: all.get('process q')!.spanContext().spanId },
  })
})
