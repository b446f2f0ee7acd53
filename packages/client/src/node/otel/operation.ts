import { performance } from 'node:perf_hooks'
import {
  type Attributes,
  type Context,
  type Link,
  type Span,
  SpanKind,
  SpanStatusCode,
  trace,
} from '@opentelemetry/api'
import type { ServerAddress } from '../hooks.js'
import { messageOf } from '../thrown-value.js'
import { instruments } from './instruments.js'

type OperationName = 'publish' | 'request' | 'process'

/** The span kind, and the operation's type in OpenTelemetry's conventions for messaging, by its name. */
const OPERATIONS: Record<OperationName, { readonly kind: SpanKind; readonly type: string }> = {
  publish: { kind: SpanKind.PRODUCER, type: 'send' },
  request: { kind: SpanKind.CLIENT, type: 'send' },
  process: { kind: SpanKind.CONSUMER, type: 'process' },
}

/** A name such as `TypeError` or `ECONNRESET`: no number and no sentence. */
const ERROR_NAME = /^[a-z_][\w.]{0,63}$/i

/** What an {@link Operation} works on. */
export interface OperationSubject {
  readonly clientId: string
  readonly server?: ServerAddress | undefined
  /** The topic or the filters without ids; undefined if there are several topics. */
  readonly template: string | undefined
  readonly topic: string | undefined
  /** Attributes with few distinct values, for the span and the metrics. */
  readonly common?: Attributes
  /** Attributes for the span alone. */
  readonly details?: Attributes
  readonly links?: Link[]
}

/** A publish, a request, or the work on a message: its span and its metrics. */
export class Operation {
  /** The parent's context with this span. */
  readonly context: Context
  readonly span: Span
  readonly #name: OperationName
  #attributes: Attributes
  readonly #startMs: number = performance.now()
  #lateFailure: Promise<unknown> | undefined

  constructor(name: OperationName, subject: OperationSubject, parent: Context) {
    const { clientId, server, template, topic, common, details, links = [] } = subject
    const { kind, type } = OPERATIONS[name]
    this.#name = name
    this.#attributes = {
      'messaging.system': 'gomq',
      'messaging.operation.type': type,
      'messaging.operation.name': name,
      ...(server !== undefined && { 'server.address': server.host, 'server.port': server.port }),
      ...(template !== undefined && { 'messaging.destination.template': template }),
      ...(topic !== undefined && topic === template && { 'messaging.destination.name': topic }),
      ...common,
    }
    const attributes = {
      ...this.#attributes,
      'messaging.client.id': clientId,
      ...(topic !== undefined && { 'messaging.destination.name': topic }),
      ...details,
    }
    const spanName = template === undefined ? name : `${name} ${template}`
    this.span = trace.getTracer('@gomq/client').startSpan(spanName, { kind, attributes, links }, parent)
    this.context = trace.setSpan(parent, this.span)
  }

  /** Counts messages that the program has got. */
  countConsumed(count: number): void {
    instruments().consumed.add(count, this.#attributes)
  }

  /** Marks the span and the metrics as failed. Never throws. */
  fail(error: unknown): void {
    let type = 'Error'
    let message: string | undefined
    try {
      type = typeOf(error)
      message = messageOf(error)
      this.span.recordException(error instanceof Error ? error : message)
    } catch {
      // The value cannot be read or made into text. That error must not replace the one that the program has thrown.
    }
    // A new object, because the SDK keeps the one that a counter was given.
    this.#attributes = { ...this.#attributes, 'error.type': type }
    this.span.setAttribute('error.type', type)
    this.span.setStatus({ code: SpanStatusCode.ERROR, ...(message !== undefined && { message }) })
  }

  /** @param sentCount  how many messages the program has tried to publish */
  end(sentCount = 0): void {
    const { sent, operationDuration, processDuration } = instruments()
    const duration = this.#name === 'process' ? processDuration : operationDuration
    duration.record((performance.now() - this.#startMs) / 1000, this.#attributes)
    if (sentCount > 0) sent.add(sentCount, this.#attributes)
    this.span.end()
  }

  /** Makes {@link around} leave the operation open until `failure` resolves, with an error or undefined. */
  endAfter(failure: Promise<unknown> | undefined): void {
    this.#lateFailure = failure
  }

  /** Awaits `work`, and ends with it. @param isStopped  whether an error of `work` only means that it was stopped */
  async around<Result>(work: () => Promise<Result>, isStopped?: () => boolean): Promise<Result> {
    try {
      return await work()
    } catch (error) {
      if (!isStopped?.()) this.fail(error)
      throw error
    } finally {
      if (this.#lateFailure === undefined) this.end()
      else
        void this.#lateFailure.then((error) => {
          if (error !== undefined) this.fail(error)
          this.end()
        })
    }
  }
}

/** The code of an error if it is a name, or else the name of its class. */
function typeOf(error: unknown): string {
  if (Object(error) !== error) return 'Error'
  const { code, name } = error as { code?: unknown; name?: unknown }
  // A subclass of `Error` inherits the name 'Error' unless it sets its own.
  const names = [code, name === 'Error' ? undefined : name, error instanceof Error && error.constructor.name]
  return names.find((each): each is string => typeof each === 'string' && ERROR_NAME.test(each)) ?? 'Error'
}
