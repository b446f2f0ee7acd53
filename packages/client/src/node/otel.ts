import {
  type Attributes,
  type Context,
  context,
  type Link,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api'
import type { GroupMessage } from './groups/group-message.js'
import type { ClientHook, Delivery } from './hooks.js'
import type { Message } from './subscribing/message.js'

/** Options of {@link openTelemetry}. */
export interface OpenTelemetryOptions {
  /**
   * Chooses the parent of the span for the work on a message. With both values, the span links to the publisher's span,
   * and a span that is active in the consuming loop becomes the parent. Without such a span, and in a worker:
   *
   * - `'continue'` (default): the span continues the publisher's trace. It starts a new trace for a batch of several
   *   messages, and for a message that is older than an hour.
   * - `'link'`: the span starts a new trace.
   */
  readonly trace?: 'continue' | 'link'
  /** Whether messages also carry the baggage of the context, which is stored with them. False by default. */
  readonly baggage?: boolean
  /**
   * Maps a topic to the text used in the names of publish spans, which should have few distinct values. By default a
   * level that is a number or a UUID becomes `+`: `orders/17/paid` becomes `orders/+/paid`.
   */
  readonly template?: (topic: string) => string
}

/** A message older than this many ms starts a new trace, because backends cannot show a trace that lasts for days. */
const CONTINUED_MS_MAX = 3_600_000

/** The most links on the span of a batch. This is also OpenTelemetry's default limit. */
const LINKS_MAX = 128

const VARIABLE_LEVEL = /^(\d+|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12})$/i

/** The context of each message that a hook has seen. */
const contexts = new WeakMap<object, Context>()

/**
 * Traces a client with OpenTelemetry: one span for each call that publishes, and one for the work on each message or
 * batch. The headers `traceparent` and `tracestate` carry the trace from the publisher to the consumer. Without a
 * registered OpenTelemetry SDK it does nothing.
 *
 *     const mq = await connect('gomq://127.0.0.1:9000', { hooks: [openTelemetry()] })
 */
export function openTelemetry(options: OpenTelemetryOptions = {}): ClientHook {
  const tracer = trace.getTracer('@gomq/client')
  const template = options.template ?? templateOf
  return {
    publish({ clientId, topic, headers }) {
      const destination = topic === undefined ? undefined : template(topic)
      const attributes = attributesOf('send', 'publish', clientId, destination, topic)
      const span = tracer.startSpan(nameOf('publish', destination), { kind: SpanKind.PRODUCER, attributes })
      const active = trace.setSpan(context.active(), span)
      const added: Record<string, string> = {}
      propagation.inject(options.baggage === true ? active : propagation.deleteBaggage(active), added)
      // If the program has set trace headers itself, they must not be mixed with those of this span.
      if (!Object.keys(added).some((name) => name in headers)) Object.assign(headers, added)
      return ({ error, count, lastOffset }) => {
        if (error !== undefined) fail(span, error)
        else if (count !== 1) span.setAttribute('messaging.batch.message_count', count)
        else if (lastOffset >= 0) span.setAttribute('messaging.message.id', `${lastOffset}`)
        span.end()
      }
    },

    async handle(delivery, handle) {
      const { messages, clientId, filters, group, isWorker } = delivery
      const published = messages.slice(0, LINKS_MAX).map((message) => publishedIn(message, ROOT_CONTEXT))
      // The context in which a worker was started has nothing to do with its messages.
      const outer = isWorker ? trace.deleteSpan(context.active()) : context.active()
      const isContinued =
        options.trace !== 'link' &&
        messages.length === 1 &&
        trace.getSpan(outer) === undefined &&
        Date.now() - timeOf(messages[0]!) < CONTINUED_MS_MAX
      const parent = isContinued ? publishedIn(messages[0]!, outer) : outer
      const destination = filters.length === 0 ? group : filters.join(' ')
      const attributes = {
        ...attributesOf('process', 'process', clientId, destination, topicOf(messages)),
        ...(group !== undefined && { 'messaging.consumer.group.name': group }),
        ...messageAttributes(messages),
      }
      const links = linksTo(published)
      const span = tracer.startSpan(
        nameOf('process', destination),
        { kind: SpanKind.CONSUMER, attributes, links },
        parent,
      )
      const active = trace.setSpan(parent, span)
      for (const message of messages) contexts.set(message, active)
      try {
        const result = await context.with(active, handle)
        // A handler may call `nack` or `fail` without throwing.
        const failure = messages.map((message) => (message as Partial<GroupMessage>).failure).find(Boolean)
        if (failure !== undefined) fail(span, failure)
        return result
      } catch (error) {
        fail(span, error)
        throw error
      } finally {
        span.end()
      }
    },
  }
}

/**
 * Returns the context that holds the span of a message. A worker's handler already runs in this context. The body of a
 * loop does not, so enter the context yourself:
 *
 *     for await (const message of orders) await context.with(contextOf(message), () => handleOrder(message))
 *
 * Returns the active context if no {@link openTelemetry} hook has seen the message.
 */
export function contextOf(message: Message | { readonly source: Message }): Context {
  return contexts.get('source' in message ? message.source : message) ?? context.active()
}

function nameOf(operation: string, destination: string | undefined): string {
  return destination === undefined ? operation : `${operation} ${destination}`
}

function templateOf(topic: string): string {
  return topic
    .split('/')
    .map((level) => (VARIABLE_LEVEL.test(level) ? '+' : level))
    .join('/')
}

/** Span attributes, named by OpenTelemetry's semantic conventions for messaging. */
function attributesOf(
  type: 'send' | 'process',
  name: string,
  clientId: string,
  template: string | undefined,
  topic: string | undefined,
): Attributes {
  return {
    'messaging.system': 'gomq',
    'messaging.operation.type': type,
    'messaging.operation.name': name,
    'messaging.client.id': clientId,
    ...(template !== undefined && { 'messaging.destination.template': template }),
    ...(topic !== undefined && { 'messaging.destination.name': topic }),
  }
}

function messageAttributes(messages: Delivery['messages']): Attributes {
  const [first] = messages
  if (first === undefined || messages.length > 1) return { 'messaging.batch.message_count': messages.length }
  const { attempt } = first as Partial<GroupMessage>
  return { 'messaging.message.id': `${first.offset}`, ...(attempt !== undefined && { 'gomq.attempt': attempt }) }
}

/** The topic of all messages; undefined if there are several. */
function topicOf(messages: Delivery['messages']): string | undefined {
  const topic = messages[0]?.topic
  return messages.every((message) => message.topic === topic) ? topic : undefined
}

/** Returns `outer` with the publisher's span, which is read from the headers of the message. */
function publishedIn(message: Message, outer: Context): Context {
  try {
    return propagation.extract(outer, message.headers ?? {})
  } catch {
    // A record that cannot be decoded has no headers. The program finds out when it reads the value.
    return outer
  }
}

/** One link for each span that published some of the messages. */
function linksTo(published: readonly Context[]): Link[] {
  const links = new Map<string, Link>()
  for (const each of published) {
    const spanContext = trace.getSpanContext(each)
    if (spanContext !== undefined) links.set(spanContext.spanId, { context: spanContext })
  }
  return [...links.values()]
}

function timeOf(message: Message): number {
  try {
    return message.timestamp
  } catch {
    return 0
  }
}

function fail(span: Span, error: unknown): void {
  try {
    const { code, name, message } = Object(error) as { code?: unknown; name?: unknown; message?: unknown }
    const text = String(message ?? error)
    span.setAttribute('error.type', String(code ?? name ?? 'Error'))
    span.recordException(error instanceof Error ? error : text)
    span.setStatus({ code: SpanStatusCode.ERROR, message: text })
  } catch {
    // The value cannot be read or made into text. That error must not replace the one that the program has thrown.
    span.setStatus({ code: SpanStatusCode.ERROR })
  }
}
