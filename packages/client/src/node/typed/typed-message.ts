import { GomqError, type Headers, type Offset, queueOf } from '@gomq/protocol'
import type { PublishAck } from '../../session/publishing/publish-batch.js'
import type { AckOptions, GroupMessage, NackOptions, PostponeOptions } from '../groups/group-message.js'
import type { JobEnd } from '../jobs/job-results.js'
import type { Message, ReplyOptions } from '../subscribing/message.js'
import { messageOf } from '../thrown-value.js'
import { type PayloadForm, payloadAdvice } from './read-value.js'
import { issuesText, type SchemaIssue } from './standard-schema.js'

/** A message whose value matches its topic's schema. */
export class TypedMessage<T, M extends Message = Message> {
  /** The value as the schema returned it. */
  readonly value: T
  /** The underlying untyped message. */
  readonly source: M

  /** @ignore */
  constructor(source: M, value: T) {
    this.source = source
    this.value = value
  }

  /** See {@link Message.offset}. */
  get offset(): Offset {
    return this.source.offset
  }

  /** See {@link Message.topic}. */
  get topic(): string {
    return this.source.topic
  }

  /** See {@link Message.key}. */
  get key(): string | Uint8Array | null {
    return this.source.key
  }

  /** See {@link Message.headers}. */
  get headers(): Headers | null {
    return this.source.headers
  }

  /** See {@link Message.timestamp}. */
  get timestamp(): number {
    return this.source.timestamp
  }

  /** See {@link Message.qos}. */
  get qos(): 0 | 1 | 2 {
    return this.source.qos
  }

  /** See {@link Message.isRetained}. */
  get isRetained(): boolean {
    return this.source.isRetained
  }

  /** See {@link Message.ack}. */
  ack(): Promise<void> {
    return this.source.ack()
  }

  /** See {@link Message.reply}. */
  reply(value: unknown, options?: ReplyOptions): Promise<PublishAck> {
    return this.source.reply(value, options)
  }
}

/** A message of a group whose value matches its topic's schema. */
export class TypedGroupMessage<T> extends TypedMessage<T, GroupMessage> {
  /** See {@link GroupMessage.attempt}. */
  get attempt(): number {
    return this.source.attempt
  }

  /** See {@link GroupMessage.signal}. */
  get signal(): AbortSignal {
    return this.source.signal
  }

  /** See {@link GroupMessage.isSettled}. */
  get isSettled(): boolean {
    return this.source.isSettled
  }

  /** See {@link GroupMessage.jobId}. */
  get jobId(): string | undefined {
    return this.source.jobId
  }

  /** See {@link GroupMessage.progress}. */
  progress<Progress>(value: Progress): void {
    this.source.progress(value)
  }

  /** See {@link GroupMessage.charge}. */
  charge(cost: number): void {
    this.source.charge(cost)
  }

  /** See {@link GroupMessage.results}. */
  results<Result = unknown>(): AsyncGenerator<JobEnd<Result>, void, undefined> {
    return this.source.results()
  }

  /** @ignore  As a callback it gets an argument that is no options. There the compiler takes `any` for `None`. */
  override ack<None extends never = never>(ignored?: None): Promise<void>
  /** See {@link GroupMessage.ack}. */
  override ack<_None extends never = never>(options?: AckOptions): Promise<void>
  override ack(options?: AckOptions): Promise<void> {
    return this.source.ack(options)
  }

  /** See {@link GroupMessage.nack}. */
  nack(options?: NackOptions): Promise<void> {
    return this.source.nack(options)
  }

  /** See {@link GroupMessage.fail}. */
  fail(reason?: string | Error): Promise<void> {
    return this.source.fail(reason)
  }

  /** See {@link GroupMessage.release}. */
  release(): Promise<void> {
    return this.source.release()
  }

  /** @ignore  As a callback it gets an argument that is no options. There the compiler takes `any` for `None`. */
  postpone<None extends never = never>(ms: number, ignored?: None): Promise<void>
  /** See {@link GroupMessage.postpone}. */
  postpone<_None extends never = never>(ms: number, options?: PostponeOptions): Promise<void>
  postpone(ms: number, options?: PostponeOptions): Promise<void> {
    return this.source.postpone(ms, options)
  }

  /** See {@link GroupMessage.tenant}. */
  get tenant(): string | undefined {
    return this.source.tenant
  }

  /** See {@link GroupMessage.extend}. */
  extend(ms?: number): Promise<void> {
    return this.source.extend(ms)
  }
}

/**
 * A received message does not match its topic's schema, or cannot be decoded. The code is BAD_RECORD.
 * `error.source.ack()` skips the message.
 */
export class InvalidMessageError<M extends Message = Message> extends GomqError {
  /** What the schema found wrong. Empty if the message cannot be decoded; then `cause` says why. */
  readonly issues: readonly SchemaIssue[]
  /** The message, to read its bytes or to acknowledge it. */
  readonly source: M

  /** Makes `instanceof` work for errors from another copy of this package, as for {@link GomqError}. */
  // biome-ignore-start lint/complexity/noThisInStatic: `this` is the subclass.
  static override [Symbol.hasInstance](this: unknown, value: unknown): boolean {
    if (Function.prototype[Symbol.hasInstance].call(this, value)) return true
    return this === InvalidMessageError && value instanceof GomqError && 'issues' in value && 'source' in value
  }
  // biome-ignore-end lint/complexity/noThisInStatic: `this` is the subclass.

  /** @ignore */
  constructor(source: M, issues: readonly SchemaIssue[], cause?: unknown, isThrown = true, form?: PayloadForm) {
    const reason =
      issues.length > 0 ? issuesText(issues) : cause instanceof Error ? messageOf(cause) : 'it cannot be decoded'
    const queue = queueOf(source.topic)
    const subject =
      queue === undefined ? `message at offset ${source.offset} of '${source.topic}'` : `job of '${queue}'`
    const message = `the ${subject} does not fit its schema: ${reason}${payloadAdvice(source, form)}`
    super('BAD_RECORD', isThrown ? `${message}; to skip it, call error.source.ack()` : message, { cause })
    this.issues = issues
    this.source = source
  }
}

/** A value to be published does not match its topic's schema. The code is INVALID_ARGUMENT. */
export class InvalidValueError extends GomqError {
  /** What the schema found wrong; at least one issue. */
  readonly issues: readonly SchemaIssue[]

  /** Makes `instanceof` work for errors from another copy of this package, as for {@link GomqError}. */
  // biome-ignore-start lint/complexity/noThisInStatic: `this` is the subclass.
  static override [Symbol.hasInstance](this: unknown, value: unknown): boolean {
    if (Function.prototype[Symbol.hasInstance].call(this, value)) return true
    return this === InvalidValueError && value instanceof GomqError && 'issues' in value && !('source' in value)
  }
  // biome-ignore-end lint/complexity/noThisInStatic: `this` is the subclass.

  /** @ignore */
  constructor(topic: string, issues: readonly SchemaIssue[]) {
    super('INVALID_ARGUMENT', `the value does not fit the schema of '${topic}': ${issuesText(issues)}`)
    this.issues = issues
  }
}
