import { startTestBroker } from '@gomq/broker/testing'
import { connect, type Message } from '@gomq/client'
import { contextOf, type OpenTelemetryOptions, openTelemetry } from '@gomq/client/otel'
import { freePort } from '@gomq/test-support'
import { context, propagation, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api'
import {
  InMemorySpanExporter,
  NodeTracerProvider,
  type ReadableSpan,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-node'
import { connectAsync } from 'mqtt'
import { afterAll, afterEach, expect, onTestFinished, test } from 'vitest'

const exporter = new InMemorySpanExporter()
const provider = new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] })
provider.register()
const tracer = trace.getTracer('test')
afterEach(() => exporter.reset())
afterAll(() => provider.shutdown())

const group = { from: 'earliest', retry: { delaysMs: [0] } } as const

async function start(options?: OpenTelemetryOptions) {
  const broker = await startTestBroker()
  onTestFinished(() => broker.stop())
  const mq = await connect(broker.url, { clientId: 'traced', hooks: [openTelemetry(options)] })
  onTestFinished(() => mq.close({ timeoutMs: 1000 }))
  return mq
}

/** The finished spans by name, as soon as there are `count` of them. */
async function spans(count: number): Promise<Map<string, ReadableSpan>> {
  await expect.poll(() => exporter.getFinishedSpans().length).toBe(count)
  return new Map(exporter.getFinishedSpans().map((span) => [span.name, span]))
}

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
