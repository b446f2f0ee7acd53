import { type Attributes, type Context, context, propagation, trace } from '@opentelemetry/api'
import type { GroupMessage } from './groups/group-message.js'
import type { ClientHook, Delivery } from './hooks.js'
import * as internal from './member-keys.js'
import { DestinationNames } from './otel/destination-names.js'
import { headersOf, linksTo, publishedIn, withBaggageOf } from './otel/message-context.js'
import { Operation } from './otel/operation.js'
import type { Message } from './subscribing/message.js'
import { rejectionIn } from './workers/batches/batch-ends.js'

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
   * Maps a topic to the text in the names of spans and in metrics, which should have few distinct values. By default a
   * level that looks like an id becomes `+`: `orders/17/paid` becomes `orders/+/paid`. Queues keep their names.
   */
  readonly template?: (topic: string) => string
}

/** A message older than this many ms starts a new trace, because backends cannot show a trace that lasts for days. */
const CONTINUED_MS_MAX = 3_600_000

/** The most links on the span of a batch. This is also OpenTelemetry's default limit. */
const LINKS_MAX = 128

const JOB_ID = 'gomq.job.id'

/** The header that joins a request and its answer. This entry point does not load the protocol for one name. */
const CORRELATION_ID_HEADER = 'correlation-id'

/**
 * A handler whose work outlasts it, or fails without failing the message, puts a promise on the message under this key.
 * The promise resolves at the end of the work, with the error or undefined. `@gomq/nestjs` does so for requests.
 */
const LATE_FAILURE = Symbol.for('gomq.lateFailure')

/** The context of each message that a hook has seen. */
const contexts = new WeakMap<object, Context>()

/**
 * Traces a client with OpenTelemetry: one span for each call that publishes, for each request, and for the work on
 * each message or batch, and metrics of the same. The headers `traceparent` and `tracestate` carry the trace from the
 * publisher to the consumer. Without a registered OpenTelemetry SDK it does nothing.
 *
 *     const mq = await connect('gomq://127.0.0.1:9000', { hooks: [openTelemetry()] })
 */
export function openTelemetry(options: OpenTelemetryOptions = {}): ClientHook {
  const names = new DestinationNames(options.template)
  // A topic that is no text fails later, with the client's own error.
  const templateOf = (topic: unknown) => (typeof topic === 'string' ? names.ofTopic(topic) : undefined)
  // The topic of a queue's job holds its tenant, so it is never recorded.
  const ofQueue = (queue: string) => ({ topic: queue, template: names.ofQueue(queue) })
  return {
    publish({ clientId, server, topic, queue, jobId, headers, request }) {
      const details = {
        ...conversationOf(headers),
        ...(jobId !== undefined && { [JOB_ID]: jobId }),
        ...(request !== undefined && { 'messaging.destination.temporary': true }),
      }
      const parent = request === undefined ? context.active() : contextOf(request)
      const destination = queue === undefined ? { topic, template: templateOf(topic) } : ofQueue(queue)
      const operation = new Operation('publish', { clientId, server, ...destination, details }, parent)
      const carried = headersOf(operation.context)
      // If the program has set such headers itself, they must not be mixed with those of this span.
      for (const added of options.baggage === true ? [carried.trace, carried.baggage] : [carried.trace])
        if (!Object.keys(added).some((name) => name in headers)) Object.assign(headers, added)
      return ({ error, count, lastOffset, jobId: earlierId }) => {
        if (earlierId !== undefined) operation.span.setAttribute(JOB_ID, earlierId)
        if (error !== undefined) operation.fail(error)
        else if (count !== 1) operation.span.setAttribute('messaging.batch.message_count', count)
        else if (lastOffset >= 0) operation.span.setAttribute('messaging.message.id', `${lastOffset}`)
        operation.end(error === undefined ? count : 1)
      }
    },

    request(call, request) {
      const operation = new Operation('request', { ...call, template: templateOf(call.topic) }, context.active())
      return operation.around(() => context.with(operation.context, request))
    },

    handle(delivery, handle) {
      const { messages, clientId, server, filters, group, queue, subscription, isWorker } = delivery
      const published = messages.map((message) => publishedIn(message))
      // The context in which a worker was started has nothing to do with its messages.
      const outer = isWorker ? propagation.deleteBaggage(trace.deleteSpan(context.active())) : context.active()
      const isContinued =
        options.trace !== 'link' &&
        messages.length === 1 &&
        trace.getSpan(outer) === undefined &&
        Date.now() - timeOf(messages[0]!) < CONTINUED_MS_MAX
      const template = () => (filters.length === 0 ? group && names.ofFilters([group]) : names.ofFilters(filters))
      const subject = {
        clientId,
        server,
        ...(queue === undefined ? { topic: topicOf(messages), template: template() } : ofQueue(queue)),
        common: {
          ...(group !== undefined && { 'messaging.consumer.group.name': group }),
          ...(subscription !== undefined && { 'messaging.destination.subscription.name': subscription }),
        },
        details: { ...messageAttributes(messages), ...jobAttributes(messages) },
        links: linksTo(published.slice(0, LINKS_MAX)),
      }
      const parent = withBaggageOf(published, isContinued ? publishedIn(messages[0]!, outer) : outer)
      const operation = new Operation('process', subject, parent)
      operation.countConsumed(messages.length)
      for (const [i, message] of messages.entries())
        contexts.set(message, withBaggageOf([published[i]!], operation.context))
      const ofGroup = messages as readonly Partial<GroupMessage>[]
      for (const { [internal.calls]: attempt } of ofGroup) if (attempt !== undefined) attempt.isTraced = true
      const isHandedOver = () => ofGroup.some((message) => message[internal.isHandedOver])
      return operation.around(async () => {
        const result = await context.with(operation.context, handle)
        // A handler may call `nack` or `fail` without throwing.
        const failed = ofGroup.find(({ [internal.outcome]: outcome }) => outcome === 'retry' || outcome === 'dead')
        const rejected = rejectionIn(result)
        if (failed !== undefined) operation.fail(failed[internal.failure] ?? 'the handler gave no reason')
        else if (rejected !== undefined) operation.fail(rejected.reason)
        else operation.endAfter(Object(messages[0])[LATE_FAILURE])
        return result
      }, isHandedOver)
    },

    threadHeaders(message) {
      const carried = headersOf(contextOf(message))
      return { ...carried.trace, ...carried.baggage }
    },
  }
}

/**
 * Returns the context that holds the span and the baggage of a message. A worker's handler already runs in this
 * context. The body of a loop does not, so enter the context yourself:
 *
 *     for await (const message of orders) await context.with(contextOf(message), () => handleOrder(message))
 *
 * Returns the active context if no {@link openTelemetry} hook has seen the message.
 */
export function contextOf(message: Message | { readonly source: Message }): Context {
  return contexts.get('source' in message ? message.source : message) ?? context.active()
}

function messageAttributes(messages: Delivery['messages']): Attributes {
  const [first] = messages
  if (first === undefined || messages.length > 1) return { 'messaging.batch.message_count': messages.length }
  const { attempt } = first as Partial<GroupMessage>
  const known = { 'messaging.message.id': `${first.offset}`, ...(attempt !== undefined && { 'gomq.attempt': attempt }) }
  try {
    return { ...known, 'messaging.message.body.size': first.bytes.length, ...conversationOf(first.headers) }
  } catch {
    // The record cannot be decoded. The program finds out when it reads the value.
    return known
  }
}

function jobAttributes(messages: Delivery['messages']): Attributes {
  const ids = messages.slice(0, LINKS_MAX).flatMap((message) => (message as Partial<GroupMessage>).jobId ?? [])
  if (ids.length === 0) return {}
  return messages.length === 1 ? { [JOB_ID]: ids[0] } : { 'gomq.job.ids': ids }
}

function conversationOf(headers: Message['headers']): Attributes {
  const id = headers?.[CORRELATION_ID_HEADER]
  return typeof id === 'string' ? { 'messaging.message.conversation_id': id } : {}
}

/** The topic of all messages; undefined if there are several. */
function topicOf(messages: Delivery['messages']): string | undefined {
  const topic = messages[0]?.topic
  return messages.every((message) => message.topic === topic) ? topic : undefined
}

function timeOf(message: Message): number {
  try {
    return message.timestamp
  } catch {
    return 0
  }
}
