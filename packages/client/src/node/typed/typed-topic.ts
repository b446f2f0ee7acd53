import { type Offset, topicMatches } from '@gomq/protocol'
import type { PublishAck } from '../../session/publishing/publish-batch.js'
import type { GroupMessage } from '../groups/group-message.js'
import type { GroupOptions } from '../groups/group-options.js'
import type { GroupSubscription } from '../groups/group-subscription.js'
import * as internal from '../member-keys.js'
import { callback, checkOptions, isRecord, oneOf, optionRules, optionsObject, refuse } from '../options/option-rules.js'
import type { PublishOptions, SubscribeOptions } from '../options/options.js'
import type { Schedule, ScheduledMessageOptions, ScheduleOptions } from '../publishing/schedules.js'
import type { Message } from '../subscribing/message.js'
import type { Subscription } from '../subscribing/subscription.js'
import { CheckedFile, HANDLER_EXPECTED, type HandlerFile, isHandlerFile } from '../threads/handler-file.js'
import { viewerOf, withViewer } from '../transactions/log-view.js'
import { endsOfBatch } from '../workers/batches/batch-ends.js'
import type { BatchOptions } from '../workers/batches/worker-batch.js'
import type { Worker, WorkerOptions, WorkHandler } from '../workers/worker.js'
import { CheckOrder } from './check-order.js'
import { checkValue } from './check-value.js'
import { MessageChecker, type OnInvalid } from './message-checker.js'
import type { PublishOrder } from './publish-order.js'
import type { SchemaInput, SchemaOutput, StandardSchema } from './standard-schema.js'
import { TypedGroupMessage, TypedMessage } from './typed-message.js'

/** Options of `client.topic`. */
export interface TypedTopicOptions {
  /**
   * How a received payload is read for the schema. By default an MQTT payload is text if it is valid UTF-8, and text
   * that the schema refuses is tried as JSON. Binary readings need `'bytes'`, because some of them are valid UTF-8.
   */
  readonly payload?: 'bytes' | 'text' | 'json' | undefined
}

const TOPIC_RULES = optionRules<TypedTopicOptions>({ payload: oneOf('bytes', 'text', 'json') }, 'topic')

/** Options of `topic.subscribe`. */
export interface TypedSubscribeOptions extends SubscribeOptions {
  /** Gets each message that does not match the schema. By default the loop throws. */
  readonly onInvalid?: OnInvalid
}

/** Options of `topic.subscribe` for a consumer of a group. */
export interface TypedGroupOptions extends GroupOptions {
  /** Gets each message that does not match the schema. By default it becomes a dead letter. */
  readonly onInvalid?: OnInvalid<GroupMessage>
}

/** Options of `topic.worker`. */
export interface TypedWorkerOptions extends WorkerOptions {
  /** Gets each message that does not match the schema. By default it becomes a dead letter. */
  readonly onInvalid?: OnInvalid<GroupMessage>
}

/** What a typed topic needs from a client. */
export interface TypedTopicPort {
  publish(topic: string, value: unknown, options?: PublishOptions): Promise<PublishAck>
  subscribe(filter: string, options: GroupOptions): Promise<GroupSubscription>
  subscribe(filter: string, options?: SubscribeOptions): Promise<Subscription>
  worker(filter: string, options: WorkerOptions, handler: WorkHandler | CheckedFile): Worker
  schedule(
    name: string,
    when: ScheduleOptions,
    topic: string,
    value: unknown,
    options?: ScheduledMessageOptions,
  ): Promise<Schedule>
}

/** The default `onInvalid` for groups: the message becomes a dead letter. */
export const toDeadLetters: OnInvalid<GroupMessage> = (error) => error.source.fail(error)

/**
 * A topic, or a topic filter to subscribe to, whose values are checked against a schema. Created by `client.topic`. The
 * client publishes a value as the program gave it. A subscriber gets what the schema returns, so defaults and
 * transformations of the schema are applied on receipt.
 *
 *     const readings = mq.topic('readings/+', z.object({ celsius: z.number() }))
 *     await readings.at('readings/hall').publish({ celsius: 21.5 })
 *     readings.worker({ group: 'alarms' }, ({ value }) => check(value.celsius))
 */
export class TypedTopic<S extends StandardSchema> {
  /** The topic name or topic filter. */
  readonly name: string
  /** The schema that was passed to `client.topic`. */
  readonly schema: S
  readonly #port: TypedTopicPort
  readonly #order: PublishOrder
  readonly #payload: TypedTopicOptions['payload']

  /** @ignore */
  constructor(port: TypedTopicPort, name: string, schema: S, order: PublishOrder, options?: TypedTopicOptions) {
    if (typeof name !== 'string') refuse('the name of a topic', name, 'text')
    if (typeof schema?.['~standard']?.validate !== 'function')
      refuse('schema', schema, 'one of zod, valibot or any library with Standard Schema')
    this.name = name
    this.schema = schema
    this.#port = port
    this.#order = order
    if (typeof options === 'string') refuse('the last argument', options, "options such as { payload: 'bytes' }")
    this.#payload = isRecord(options) ? (checkOptions(options!, TOPIC_RULES).payload ?? undefined) : undefined
  }

  /**
   * Returns a typed topic for one topic name that this filter matches, with the same schema.
   *
   * @throws GomqError INVALID_ARGUMENT  the filter does not match `name`
   */
  at(name: string): TypedTopic<S> {
    const topic = new TypedTopic(this.#port, name, this.schema, this.#order, { payload: this.#payload })
    if (!topicMatches(this.name, name)) refuse('the topic', name, `one that '${this.name}' matches`)
    return withViewer(topic, viewerOf(this))
  }

  /**
   * Checks a value and publishes it. Typed publishes of a client with one topic or key keep their order, even if the
   * schema is async. `client.publish` and `client.close` do not wait for an async schema.
   *
   * @throws InvalidValueError  the value does not match the schema; nothing was sent. Its code is INVALID_ARGUMENT
   * @throws GomqError          as `client.publish`
   */
  async publish(value: SchemaInput<S>, options?: PublishOptions): Promise<PublishAck> {
    return this.#order.run(
      this.name,
      this[internal.checkValue](value),
      () => this.#port.publish(this.name, value, options),
      options?.key,
    )
  }

  /**
   * Checks a value and creates or updates a schedule that publishes it, as `client.schedule` does.
   *
   * @throws InvalidValueError  the value does not match the schema; the schedule stays as it was
   * @throws GomqError          as `client.schedule`
   */
  async schedule(
    name: string,
    when: ScheduleOptions,
    value: SchemaInput<S>,
    options?: ScheduledMessageOptions,
  ): Promise<Schedule> {
    await this[internal.checkValue](value)
    return this.#port.schedule(name, when, this.name, value, options)
  }

  /**
   * Joins a consumer group, as `client.subscribe` does with the option `group`. Messages that do not match the schema
   * become dead letters, unless you pass `onInvalid`.
   */
  subscribe(options: TypedGroupOptions): Promise<TypedGroupSubscription<SchemaOutput<S>>>
  /**
   * Subscribes to the topic, as `client.subscribe` does. A loop throws {@link InvalidMessageError} for a message that
   * does not match the schema, unless you pass `onInvalid`.
   */
  subscribe(options?: TypedSubscribeOptions): Promise<TypedSubscription<SchemaOutput<S>>>
  async subscribe(
    given: TypedSubscribeOptions | TypedGroupOptions = {},
  ): Promise<TypedSubscription<SchemaOutput<S>> | TypedGroupSubscription<SchemaOutput<S>>> {
    const options = optionsObject(given)
    if ('group' in options) {
      const { onInvalid, ...rest } = options
      const checker = this.#groupChecker(onInvalid)
      return new TypedGroupSubscription(await this.#port.subscribe(this.name, rest), checker)
    }
    const { onInvalid, ...rest } = options as TypedSubscribeOptions
    const checker = this.#checker(onInvalid, (source: Message, value) => new TypedMessage(source, value))
    return new TypedSubscription(await this.#port.subscribe(this.name, rest), checker)
  }

  /** Calls a function with arrays of the messages that match the schema. See `client.worker`. */
  worker(
    options: TypedWorkerOptions & { readonly batch: BatchOptions },
    handler: (messages: TypedGroupMessage<SchemaOutput<S>>[]) => unknown,
  ): Worker
  /**
   * Calls a function with each message of a group, as `client.worker` does. A message that does not match the schema
   * becomes a dead letter at once, with the path of the invalid field in its reason, unless you pass `onInvalid`.
   *
   * A handler in a file gets a copy of what the schema returns, as `structuredClone` makes it: instances of your own
   * classes become plain objects. The schema and `onInvalid` run in the program's main thread.
   */
  worker(
    options: TypedWorkerOptions,
    handler: ((message: TypedGroupMessage<SchemaOutput<S>>) => unknown) | HandlerFile,
  ): Worker
  worker(
    options: TypedWorkerOptions & { readonly batch?: BatchOptions },
    handler: ((work: never) => unknown) | HandlerFile,
  ): Worker {
    const { onInvalid, ...rest } = optionsObject(options)
    return this.#port.worker(this.name, rest, checkedHandler(handler, this.#groupChecker(onInvalid)))
  }

  /** Checks a value. Returns a promise only if the schema is async. @throws InvalidValueError @internal */
  [internal.checkValue](value: unknown): Promise<void> | undefined {
    // Text is published as it is, so this topic would read it as another value, or not at all.
    if (this.#payload === 'json' && typeof value === 'string')
      refuse('the value', value, "no text with payload: 'json'; send JSON.stringify(value) with mq.publish")
    return checkValue(this.name, this.schema, value)
  }

  #groupChecker(
    onInvalid: OnInvalid<GroupMessage> = toDeadLetters,
  ): MessageChecker<SchemaOutput<S>, GroupMessage, TypedGroupMessage<SchemaOutput<S>>> {
    return this.#checker(onInvalid, (source, value) => new TypedGroupMessage(source, value))
  }

  #checker<M extends Message, Typed>(
    onInvalid: OnInvalid<M> | undefined,
    typed: (source: M, value: SchemaOutput<S>) => Typed,
  ): MessageChecker<SchemaOutput<S>, M, Typed> {
    if (onInvalid !== undefined && !callback.accepts(onInvalid)) refuse('onInvalid', onInvalid, callback.expected)
    return new MessageChecker(this.schema as StandardSchema<unknown, SchemaOutput<S>>, onInvalid, typed, this.#payload)
  }
}

/** Wraps the handler of a worker, so that it gets only messages that match a schema, in their order. */
export function checkedHandler(
  handler: ((work: never) => unknown) | HandlerFile,
  checker: Pick<MessageChecker<unknown, GroupMessage, { readonly value: unknown }>, 'check'>,
): CheckedFile | ((source: GroupMessage | GroupMessage[]) => Promise<unknown>) {
  const order = new CheckOrder()
  const check = (source: GroupMessage) => order.run(source, checker.check(source))
  if (isHandlerFile(handler)) return new CheckedFile(handler, check)
  if (!callback.accepts(handler)) refuse('the handler', handler, HANDLER_EXPECTED)
  return async (source) => {
    if (!Array.isArray(source)) {
      const message = await check(source)
      return message && handler(message as never)
    }
    const checked = await Promise.all(source.map(check))
    const messages = checked.filter((message) => message !== undefined)
    const ends = messages.length > 0 ? await endsOfBatch(messages, handler as (work: unknown) => unknown) : undefined
    // The worker needs an item for each of its own messages.
    let next = 0
    return (
      ends && checked.map((each) => (each === undefined ? { status: 'fulfilled', value: undefined } : ends[next++]))
    )
  }
}

/**
 * The name of a topic that may be typed. Checks the value if it is; `checking` is set only if the schema is async.
 *
 * @throws InvalidValueError
 */
export function checkTyped(
  topic: string | TypedTopic<StandardSchema>,
  value: unknown,
): { readonly name: string; readonly checking?: Promise<void> | undefined } {
  if (typeof topic !== 'object' || typeof topic?.[internal.checkValue] !== 'function') return { name: topic as string }
  return { name: topic.name, checking: topic[internal.checkValue](value) }
}

/**
 * Messages of a subscription that match a schema, as an async iterable. Loops behave as those of a
 * {@link Subscription}.
 */
export class TypedSubscription<T> implements AsyncIterable<TypedMessage<T>> {
  /** The underlying untyped subscription. */
  readonly source: Subscription
  readonly #checker: MessageChecker<T, Message, TypedMessage<T>>
  #direct: AsyncIterator<TypedMessage<T>, undefined> | undefined

  /** @ignore */
  constructor(source: Subscription, checker: MessageChecker<T, Message, TypedMessage<T>>) {
    this.source = source
    this.#checker = checker
  }

  /**
   * Starts a new loop over the messages. For a message that does not match the schema, `next` rejects with
   * {@link InvalidMessageError}, unless you pass `onInvalid`. Calling `next` again continues after that message.
   */
  [Symbol.asyncIterator](): AsyncIterator<TypedMessage<T>, undefined> {
    return this.#checker.iterate(this.source[Symbol.asyncIterator]())
  }

  /**
   * Waits for the next message, without a loop.
   *
   * @throws InvalidMessageError  the message does not match the schema
   * @throws GomqError            the error that ended the subscription
   */
  next(): Promise<IteratorResult<TypedMessage<T>, undefined>> {
    this.#direct ??= this[Symbol.asyncIterator]()
    return this.#direct.next()
  }

  /** See {@link Subscription.caughtUp}. */
  caughtUp(): Promise<Offset> {
    return this.source.caughtUp()
  }

  /** See {@link Subscription.unsubscribe}. */
  unsubscribe(options?: { readonly forget?: boolean }): Promise<void> {
    return this.source.unsubscribe(options)
  }

  /** See {@link Subscription.close}. */
  close(): Promise<void> {
    return this.source.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/** A client's share of the messages of a group that match a schema. See {@link GroupSubscription}. */
export class TypedGroupSubscription<T> implements AsyncIterable<TypedGroupMessage<T>> {
  /** The underlying untyped subscription. */
  readonly source: GroupSubscription
  readonly #checker: MessageChecker<T, GroupMessage, TypedGroupMessage<T>>
  #direct: AsyncIterator<TypedGroupMessage<T>, undefined> | undefined

  /** @ignore */
  constructor(source: GroupSubscription, checker: MessageChecker<T, GroupMessage, TypedGroupMessage<T>>) {
    this.source = source
    this.#checker = checker
  }

  /** See {@link TypedSubscription}. */
  [Symbol.asyncIterator](): AsyncIterator<TypedGroupMessage<T>, undefined> {
    return this.#checker.iterate(this.source[Symbol.asyncIterator]())
  }

  /** See {@link TypedSubscription.next}. */
  next(): Promise<IteratorResult<TypedGroupMessage<T>, undefined>> {
    this.#direct ??= this[Symbol.asyncIterator]()
    return this.#direct.next()
  }

  /** See {@link GroupSubscription.stop}. */
  stop(): void {
    this.source.stop()
  }

  /** See {@link GroupSubscription.close}. */
  close(): Promise<void> {
    return this.source.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
