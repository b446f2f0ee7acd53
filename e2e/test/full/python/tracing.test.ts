import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect, jobKind } from '@gomq/client'
import { openTelemetry } from '@gomq/client/otel'
import { missing, pathOf } from '@gomq/test-support/node'
import { context, propagation, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import { W3CTraceContextPropagator } from '@opentelemetry/core'
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace'
import { expect, test } from 'vitest'
import { sharedBroker } from '../../support/processes/shared-broker.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'
import { PYTHON_PACKAGE, startProgram } from '../../support/workers/worker-process.js'

const broker = sharedBroker()

const exporter = new InMemorySpanExporter()
trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }))
context.setGlobalContextManager(new AsyncLocalStorageContextManager())
propagation.setGlobalPropagator(new W3CTraceContextPropagator())

const WORKER = `import os, gomq, gomq.otel
from opentelemetry import trace
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import ConsoleSpanExporter, SimpleSpanProcessor

provider = TracerProvider()
provider.add_span_processor(SimpleSpanProcessor(ConsoleSpanExporter(formatter=lambda span: span.to_json(None) + '\\n')))
trace.set_tracer_provider(provider)
gomq.otel.instrument()

client = gomq.connect(os.environ['URL'])
orders, mails = client.queue('orders', max_attempts=1), client.queue('mails')

@orders.task(takes_job=True)
def ship(job):
    job.step('mail', lambda: mails.add({}, kind='send').id)

@orders.task(takes_job=True)
async def ship_async(job):
    async def mail(): return (await gomq.connect_async(os.environ['URL']).queue('mails').add({}, kind='send')).id
    await job.step('mail', mail)

@orders.task(takes_job=True)
def decline(job, raises):
    if raises: raise KeyError('card')
    job.fail('no card')

if __name__ == '__main__':
    gomq.work(orders)
`

interface PythonSpan {
  readonly name: string
  readonly context: { readonly trace_id: string; readonly span_id: string }
  readonly parent_id: string
}

test('a trace goes from Node.js through a Python task and its step, and back to Node.js', async ({ skip }) => {
  skip(missing('python-otel') !== undefined, missing('python-otel'))
  const program = join(temporaryDirectory(), 'program.py')
  writeFileSync(program, WORKER)
  const env = { PYTHONPATH: PYTHON_PACKAGE, URL: broker.httpUrl }
  const python = startProgram(pathOf('python-otel')!, ['-B', program], { env })
  await using mq = await connect(broker.url, { hooks: [openTelemetry()] })
  mq.queue('mails', { kinds: { send: jobKind<object, void>() } }).work({ send: () => {} })
  const pythonSpansOf = (traceId: string) =>
    python.stdout
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line) as PythonSpan)
      .filter((span) => span.context.trace_id === `0x${traceId}`)
  const nodeSpanOf = (traceId: string, name: string) =>
    exporter.getFinishedSpans().find((span) => span.spanContext().traceId === traceId && span.name === name)
  const request = (kind: string, value = {}) =>
    trace.getTracer('test').startActiveSpan('POST /orders', async (span) => {
      const { id } = await mq.queue('orders').add(value, { kind })
      span.end()
      return { id, traceId: span.spanContext().traceId }
    })

  for (const kind of ['ship', 'ship_async']) {
    const { id, traceId } = await request(kind)
    await expect.poll(() => pythonSpansOf(traceId)).toHaveLength(3)
    await expect.poll(() => nodeSpanOf(traceId, 'process mails')).toBeDefined()
    const [publish, step, process] = pythonSpansOf(traceId)
    expect([process, step, publish]).toMatchObject([
      {
        name: 'process orders',
        kind: 'SpanKind.CONSUMER',
        parent_id: `0x${nodeSpanOf(traceId, 'publish orders')!.spanContext().spanId}`,
        attributes: { 'gomq.job.id': id, 'gomq.attempt': 1 },
        status: { status_code: 'UNSET' },
      },
      { name: 'step', parent_id: process!.context.span_id, attributes: { 'gomq.step.name': 'mail' } },
      { name: 'publish mails', kind: 'SpanKind.PRODUCER', parent_id: step!.context.span_id },
    ])
    expect(`0x${nodeSpanOf(traceId, 'process mails')!.parentSpanContext!.spanId}`).toBe(publish!.context.span_id)
  }

  for (const [raises, type] of [
    [true, 'KeyError'],
    [false, 'Error'],
  ] as const) {
    const { traceId } = await request('decline', { raises })
    await expect
      .poll(() => pythonSpansOf(traceId))
      .toMatchObject([{ status: { status_code: 'ERROR' }, attributes: { 'error.type': type } }])
  }
})
