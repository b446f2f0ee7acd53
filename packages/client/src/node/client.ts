import { decodePlainCredentials, GomqError } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { BUFFER_SHARE } from '../session/limits.js'
import type { BrokerAnswer, BrokerRequest } from '../session/pending-requests.js'
import { diskRefusalOf } from '../session/publishing/producer.js'
import type { PublishAck } from '../session/publishing/publish-batch.js'
import { ClientDriver } from './client-driver.js'
import type { ClientEvents } from './client-events.js'
import { ClientHooks } from './client-hooks.js'
import type { Address, BrokerAccess } from './connecting/address.js'
import type { ResolvedConnectOptions } from './connecting/connect-options.js'
import { Consumers } from './consumers.js'
import { Group, type GroupPort } from './groups/group.js'
import type { GroupMessage } from './groups/group-message.js'
import type { GroupOptions } from './groups/group-options.js'
import type { GroupSubscription } from './groups/group-subscription.js'
import { PendingAdds } from './jobs/pending-adds.js'
import * as internal from './member-keys.js'
import { CLOSE_RULES, type CloseOptions } from './options/close-options.js'
import { checkExtraOptions } from './options/extra-options.js'
import { checkOptions, refuse } from './options/option-rules.js'
import type { OutgoingMessage, PublishOptions, SubscribeOptions } from './options/options.js'
import { Delayed } from './publishing/delayed.js'
import type { PublishAllOptions, PublishAllResult, PublishSource } from './publishing/publish-all.js'
import { NO_OPTIONS, Publisher } from './publishing/publisher.js'
import { Requester, type RequestOptions } from './publishing/requester.js'
import { type Schedule, type ScheduledMessageOptions, type ScheduleOptions, Schedules } from './publishing/schedules.js'
import { kindsToName } from './queues/job-handler.js'
import type { JobKinds } from './queues/job-kinds.js'
import type { KindQueue } from './queues/kind-queue.js'
import { Queue } from './queues/queue.js'
import { type QueueOptions, queueTarget } from './queues/queue-options.js'
import { QueueSchemas } from './queues/queue-schemas.js'
import { QueueSet } from './queues/queue-set.js'
import { SettingWarnings } from './queues/setting-warnings.js'
import type { Message } from './subscribing/message.js'
import { subscribeRequest } from './subscribing/subscribe-request.js'
import type { Subscription } from './subscribing/subscription.js'
import type { HandlerFile } from './threads/handler-file.js'
import type { FencePort } from './transactions/fence.js'
import { logViewOf, withViewer } from './transactions/log-view.js'
import type { Transaction } from './transactions/transaction.js'
import { Transactor } from './transactions/transactor.js'
import type { Arrived } from './typed/arrived.js'
import { PublishOrder } from './typed/publish-order.js'
import type { SchemaInput, SchemaOutput, StandardSchema } from './typed/standard-schema.js'
import { TypedTopic, type TypedTopicOptions, type TypedTopicPort } from './typed/typed-topic.js'
import type { BatchOptions } from './workers/batches/worker-batch.js'
import { type BatchHandler, Worker, type WorkerOptions, type WorkHandler } from './workers/worker.js'

/**
 * A client of a broker, created by {@link connect} or {@link sharedClient}. It reconnects automatically. A call that
 * fails gives a {@link GomqError}, whose message says what happened and what to do.
 */
export class GomqClient {
  static {
    checkExtraOptions('mq', GomqClient.prototype, { queues: null, group: null, transaction: null }, [
      'queues',
      'group',
      'transaction',
    ])
  }

  readonly #options: ResolvedConnectOptions
  readonly #driver: ClientDriver
  readonly #consumers: Consumers
  readonly #requester: Requester
  readonly #hooks: ClientHooks
  readonly #publisher: Publisher
  readonly #transactor: Transactor
  readonly #typedOrder: PublishOrder
  readonly #groupPort: GroupPort = {
    messageBytesMax: () => this.#driver.encoder.messageBytesMax,
    nowMs: () => this.#driver.clock.nowMs(),
    ask: (request, timeoutMs) => this.#ask(request, timeoutMs),
    add: (group, topic, value, options) => this.#transactor.addJob(group, topic, value, options),
    checkValue: (job, value) => this.#schemas.check(job, value),
    whenAdded: (group) => this.#pendingAdds.whenAdded(group),
  }
  readonly #logViewer = () => logViewOf(this)
  readonly #pendingAdds = new PendingAdds()
  readonly #schemas = new QueueSchemas()
  readonly #settingWarnings = new SettingWarnings()
  /** Lists and controls the broker's schedules. {@link schedule} creates a schedule. */
  readonly schedules: Schedules

  /** @ignore */
  constructor(addresses: readonly Address[], options: ResolvedConnectOptions) {
    this.#options = options
    this.#driver = new ClientDriver(addresses, options)
    this.#requester = new Requester({
      timeoutMs: options.requestTimeoutMs,
      publish: (topic, value, how) => this.publish(topic, value, how),
      diskRefusal: () => diskRefusalOf(this.#driver.session.producer),
      user: () => this.#driver.session.connack?.user ?? '',
      ask: (request, timeoutMs) => this.#ask(request, timeoutMs),
      // Answers are for this process, so their subscription is never durable.
      subscribe: (filter, how) => this.#consumers.subscribe(subscribeRequest(filter, how, false), how),
    })
    this.#typedOrder = new PublishOrder(options.keepsOrder)
    this.#hooks = new ClientHooks(options.hooks, this.#driver)
    this.#publisher = new Publisher(this.#driver, this.#hooks, (topic) => this.#transactor.adder.sendBefore(topic))
    this.#transactor = new Transactor(this.#driver, this.#publisher, {
      keepsOrder: options.keepsOrder,
      jobs: this.#groupPort,
      typedOrder: this.#typedOrder,
      pendingAdds: this.#pendingAdds,
      settingWarnings: this.#settingWarnings,
      logViewer: this.#logViewer,
      queue: (name) => this.queue(name),
    })
    this.schedules = new Schedules({
      crc32,
      encode: (topic, value, how, job) => this.#publisher.encode(topic, value, how, false, undefined, null, job),
      ask: (request) => this.#ask(request),
    })
    this.#consumers = new Consumers(this.#driver, {
      groups: this.#groupPort,
      commit: (message, children) => this.#transactor.suspend(message, children),
      settingWarnings: this.#settingWarnings,
      publish: (topic, value, how, answered) => this.#publisher.publish(topic, value, how, answered),
    })
  }

  /** @internal The brokers and the login of this client, for `admin`. */
  get [internal.access](): BrokerAccess {
    const { authData, credentials } = this.#options
    const login = authData === null ? undefined : decodePlainCredentials(authData)
    return { addresses: () => this.#driver.link.addresses, credentials, login }
  }

  /** @internal */
  [internal.open](signal: AbortSignal | undefined): Promise<void> {
    return this.#driver.open(signal)
  }

  /** Whether the program or the broker has ended the client. @internal */
  get [internal.isClosed](): boolean {
    return this.#driver.isClosed
  }

  /** The `clientId` from the options, or else the name that the broker gave to this client. */
  get clientId(): string {
    return this.#driver.session.connack?.clientId ?? ''
  }

  /**
   * The broker of the current or last connection: its name, its version, and its epoch, which grows with each start or
   * change of leader.
   */
  get broker(): { readonly id: string; readonly version: string; readonly epoch: number } | undefined {
    const connack = this.#driver.session.connack
    return connack && { id: connack.brokerId, version: connack.brokerVersion, epoch: connack.epoch }
  }

  /**
   * Whether the broker had kept a session for this `clientId` (durable subscriptions, a will) at the client's most
   * recent connection.
   */
  get sessionPresent(): boolean {
    return this.#driver.session.connack?.sessionPresent ?? false
  }

  /**
   * Whether the client is connected now. You need not check this before a call: calls wait for the next connection.
   * Reading it lets a shared client connect, without keeping the process alive.
   */
  get isConnected(): boolean {
    return this.#driver.checkConnected()
  }

  /**
   * Publishes one message. Resolves when the broker has it on disk. With `qos: 0` it resolves when the message is
   * handed to the socket, unless the message is retained or delayed.
   *
   *     const { offset } = await mq.publish('orders/eu', { id: 7 }, { key: 'c42' })
   *
   * Messages to one topic keep the order of the calls. Calls that are not awaited share batches, which is much faster
   * than awaiting each call. Await {@link writable} between them to limit memory use. While the buffer is full
   * (`bufferBytesMax`), the call waits.
   *
   * @param topic    a name such as `orders/eu`, without wildcards; not beginning with `$`
   * @param value    text, bytes, or any value that msgpack can hold: objects, arrays, numbers, dates, `null`
   * @param options  see {@link PublishOptions}
   * @throws GomqError TIMEOUT            no answer within `publishTimeoutMs`. The message may still be stored, unless
   *   the error text says otherwise
   * @throws GomqError INVALID_TOPIC, INVALID_ARGUMENT, MESSAGE_TOO_LARGE  the message is invalid; nothing was sent
   * @throws GomqError LIMIT_EXCEEDED     key and headers are too large; nothing was sent
   * @throws GomqError BUFFER_FULL        100,000 calls or 256 MiB are already waiting for buffer space
   * @throws GomqError DISK_FULL, NOT_AUTHORIZED  the broker refused the message
   * @throws GomqError CLOSED, ABORTED    the client was closed, or the signal fired, before the answer arrived
   */
  publish(topic: string, value: unknown, options: PublishOptions = NO_OPTIONS): Promise<PublishAck> {
    return this.#publisher.publish(topic, value, options)
  }

  /** @param request  the message that this one answers */
  /**
   * Publishes many messages with one promise for all of them. This is the fastest way to publish. It waits while the
   * buffer is full, so the source may be endless.
   *
   *     await mq.publishAll('readings', [20.5, 20.6])
   *     await mq.publishAll([{ topic: 'lamps/hall', value: 'on', retain: true }])
   *
   * Stops at the first failure. Messages before and after the failed one may be stored.
   *
   * @param topic    the topic of all messages
   * @param values   an array, a generator or an async iterable
   * @param options  apply to every message; for a `dedupeId` use the other form, in which each message has its own
   * @throws GomqError  the first failure, see {@link publish}. An error thrown by the source is passed on
   */
  publishAll(topic: string, values: PublishSource<unknown>, options?: PublishOptions): Promise<PublishAllResult>
  /**
   * Publishes many messages that each have their own topic, key and other options, with one promise for all of them.
   * Waits while the buffer is full, and stops at the first failure.
   *
   * @throws GomqError  the first failure, see {@link publish}. An error thrown by the source is passed on
   */
  publishAll(messages: PublishSource<OutgoingMessage>, options?: PublishAllOptions): Promise<PublishAllResult>
  publishAll(
    first: string | PublishSource<OutgoingMessage>,
    second?: PublishSource<unknown> | PublishAllOptions,
    third?: PublishOptions,
  ): Promise<PublishAllResult> {
    return this.#publisher.publishAll(first, second, third)
  }

  /**
   * Provides backpressure for a program that does not await each {@link publish}. Resolves when less than an eighth of
   * `bufferBytesMax` is unacknowledged; more is allowed if the messages are spread over thousands of topics. Returns
   * `undefined` if there is no need to wait, and `await` accepts that too.
   *
   *     for (const order of orders) {
   *       mq.publish('orders', order).catch(console.error)
   *       await mq.writable()
   *     }
   */
  writable(): Promise<void> | void {
    return this.#publisher.bufferSpace(BUFFER_SHARE)
  }

  /**
   * Joins a consumer group: each of its messages goes to one of its consumers. See {@link worker} for a handler that is
   * called with each message.
   *
   * @param filters  the topic filters of the group; an empty array keeps the group's current filters
   * @param options  name of the group and its settings, see {@link GroupOptions}
   * @throws GomqError  the same errors as `subscribe` without `group`
   */
  subscribe<T = unknown>(filters: string | readonly string[], options: GroupOptions): Promise<GroupSubscription<T>>
  /**
   * Subscribes to topics. The subscription is an async iterable, and survives reconnects.
   *
   *     const orders = await mq.subscribe('orders/#', { name: 'billing', from: 'earliest' })
   *     for await (const order of orders) {
   *       await handle(order.value)
   *       await order.ack()
   *     }
   *
   * @param filters  one topic filter or several: `+` matches one level of a topic, a final `#` any number of levels
   * @param options  see {@link SubscribeOptions}. With a `name` the broker remembers what was acknowledged
   * @throws GomqError INVALID_FILTER, INVALID_ARGUMENT  a filter or an option is invalid; the error names it
   * @throws GomqError SUBSCRIPTION_IN_USE  this client has a subscription with this name open already
   * @throws GomqError TIMEOUT              no answer within `requestTimeoutMs`
   * @throws GomqError NOT_AUTHORIZED, CLOSED, ABORTED
   */
  subscribe<T = unknown>(filters: string | readonly string[], options?: SubscribeOptions): Promise<Subscription<T>>
  async subscribe(
    filters: string | readonly string[],
    options: SubscribeOptions | GroupOptions = {},
  ): Promise<Subscription | GroupSubscription> {
    if (options !== null && 'group' in Object(options)) {
      const { group } = options as GroupOptions
      const consumer = await this.#consumers.join(
        filters,
        options as GroupOptions,
        this.#hooks.ofDeliveries(filters, { group, isWorker: false }),
      )
      return consumer.subscription
    }
    const request = subscribeRequest(filters, options, this.#options.isAlwaysDurable)
    const source = { group: undefined, subscription: request.name ?? undefined, isWorker: false }
    return this.#consumers.subscribe(request, options, this.#hooks.ofDeliveries(request.filters, source))
  }

  /**
   * Calls a function with arrays of up to `batch.size` messages of a consumer group. When the function returns, the
   * messages that it has not settled are done. When it throws, they are tried again; from the second attempt on, the
   * worker also calls it with halves of the batch, so that a bad message fails alone.
   *
   *     mq.worker('clicks', { group: 'store', batch: { size: 500 } }, (messages) => insertAll(messages))
   */
  worker<T = unknown>(
    filters: string | readonly string[],
    options: WorkerOptions & { readonly batch: BatchOptions },
    handler: (messages: GroupMessage<T>[]) => unknown,
  ): Worker<T>
  /**
   * Calls a function with each message of a consumer group. When the function returns, the message is done. When it
   * throws, the message is tried again later, and after `maxAttempts` it becomes a dead letter.
   * This consumes topics. To run the jobs of a queue, use `mq.queue(name).work()`.
   *
   *     const billing = mq.worker('orders/#', { group: 'billing', from: 'earliest' }, ({ value }) => bill(value))
   *     billing.on('dead', ({ message, error }) => console.error(message.offset, error))
   *
   * The worker starts at once. It runs until it or the client is closed, or its signal fires. If it ends for another
   * reason, for example because the broker refuses it, {@link Worker.done} rejects.
   *
   * A CPU-heavy handler blocks the event loop. Make it the default export of a separate file, and pass the file's URL:
   * the handler then runs in a worker thread.
   *
   *     mq.worker('jobs/invoice', { group: 'invoices', concurrency: 2 }, new URL('./invoice.js', import.meta.url))
   *
   * @param filters  the topic filters of the group; an empty array keeps the group's current filters
   * @param options  name of the group, `concurrency`, and more: see {@link WorkerOptions}
   * @param handler  a function, which may be async, or a file that exports the function
   * @throws GomqError INVALID_ARGUMENT  an option is invalid, or the file does not exist
   * @throws GomqError CLOSED            the client is closed
   */
  worker<T = unknown>(
    filters: string | readonly string[],
    options: WorkerOptions,
    handler: WorkHandler<T> | HandlerFile,
  ): Worker<T>
  worker<T>(
    filters: string | readonly string[],
    options: WorkerOptions,
    handler: WorkHandler<T> | BatchHandler<T> | HandlerFile,
  ): Worker<T> {
    return this.#work(filters, options, handler)
  }

  #work<T>(
    filters: string | readonly string[],
    options: WorkerOptions,
    handler: unknown,
    kinds?: () => string[] | undefined,
  ): Worker<T> {
    this.#driver.assertOpen()
    const hooks = this.#hooks.ofDeliveries(filters, { group: options?.group, isWorker: true })
    const consumer = (options as { batch?: unknown })?.batch == null ? 'worker' : 'batchWorker'
    const join = (how: GroupOptions, slots?: () => number) =>
      this.#consumers.join<T>(filters, how, undefined, consumer, kinds, slots)
    return new Worker(join, options, handler as WorkHandler<T> | HandlerFile, hooks)
  }

  /** Returns a queue whose values are checked against a schema, which also gives them their type. */
  queue<S extends StandardSchema, Result = unknown>(
    name: string,
    options: QueueOptions & { readonly schema: S },
  ): Queue<SchemaOutput<S>, Arrived<Result>, SchemaInput<S>, Result>
  // `_None` keeps `queue<Value>(name, options)`, which has one type argument, from fitting here.
  /** Returns a queue in which each kind of job has its own type or schema, and its own handler. */
  queue<K extends JobKinds, _None extends never>(
    name: string,
    options: Omit<QueueOptions, 'kinds'> & { readonly kinds: K },
  ): KindQueue<K>
  /**
   * Returns a queue of jobs. Nothing has to be declared: the first `add` or `work` makes it in the broker.
   *
   *     const emails = mq.queue<{ to: string }, { messageId: string }>('emails', { maxAttempts: 5 })
   *
   * @param name  such as `emails` or `shop/emails`. Permissions for a topic of this name apply to the queue
   * @throws GomqError INVALID_ARGUMENT  the name or an option is wrong; the message says what to write instead
   */
  queue<Value = unknown, Result = unknown>(
    name: string,
    options?: QueueOptions,
  ): Queue<Arrived<Value>, Arrived<Result>, Value, Result>
  queue(name: string, options: QueueOptions = {}): unknown {
    const target = this.#schemas.note(queueTarget(name, options))
    const queue = new Queue(
      {
        ...this.#groupPort,
        schedules: this.schedules,
        subscribe: (topic, how) => this.subscribe(topic, how),
        onConnected: (listener) => this.on('connected', listener),
        addTo: (...given) => this.#transactor.addToQueue(...given),
        transaction: () => this.transaction(),
        ask: async (...given) => this.#settingWarnings.handleAnswer(await this.#groupPort.ask(...given)),
        worker: (how, handler) => {
          this.#settingWarnings.handleWorker(how.group, { ...how })
          return this.#work([], how, handler, () => kindsToName(target))
        },
      },
      target,
    )
    return withViewer(queue, this.#logViewer)
  }

  /**
   * Returns an object to list, count and change the jobs of several queues, and to find a job by its id alone.
   *
   *     const { jobs, total } = await mq.queues().page({ states: ['dead'], order: 'newest', limit: 20 })
   *
   * @param names  by default all queues for which your user has permissions
   */
  queues(names?: readonly string[]): QueueSet {
    // biome-ignore lint/complexity/noArguments: a variable that is not set must not select all queues
    if (names === undefined && arguments.length > 0)
      refuse('the names', names, "an array such as ['emails'], or no argument for all queues")
    return new QueueSet(this.#groupPort, names)
  }

  /**
   * Returns an object to add jobs to a consumer group, and to list and control its messages. This client need not be
   * in the group. To consume its messages, use `mq.worker()`. For ordinary jobs, use `mq.queue()`.
   *
   *     for (const { offset, error } of await mq.group('mailer').waiting()) console.log(offset, error)
   *
   * @throws GomqError INVALID_ARGUMENT  the name is invalid. Whether the group exists is checked only when you call a
   *   method of the result
   */
  group(name: string): Group {
    return withViewer(new Group(name, this.#groupPort.ask, this.#groupPort), this.#logViewer)
  }

  /**
   * Creates or updates a schedule: the broker publishes the message repeatedly, by a cron expression or at an interval.
   * Every process of a deployment may make this call at startup: the broker keeps one schedule for each name. New
   * settings or a new message replace the old ones from the next run on.
   *
   *     await mq.schedule('nightly', { cron: '0 2 * * *', timeZone: 'Europe/Berlin' }, 'jobs/report', { full: true })
   *
   * @returns the schedule as it is now
   * @throws GomqError INVALID_ARGUMENT, NOT_AUTHORIZED, LIMIT_EXCEEDED
   */
  schedule(
    name: string,
    when: ScheduleOptions,
    topic: string,
    value: unknown = null,
    options: ScheduledMessageOptions = {},
  ): Promise<Schedule> {
    return this.schedules[internal.put](name, when, topic, value, options)
  }

  /**
   * Returns an object to list and control the delayed messages of a topic: messages that were published with `delayMs`
   * or `deliverAt` and are not due yet.
   *
   *     const { offset } = await mq.publish('mails', mail, { delayMs: 86_400_000 })
   *     await mq.delayed('mails').cancel(offset)
   *
   * @throws GomqError INVALID_TOPIC
   */
  delayed(topic: string): Delayed {
    return new Delayed(topic, this.#groupPort.ask)
  }

  /**
   * Begins a transaction: messages to any topics and acknowledgements that the broker stores all together, or not at
   * all. Nothing is sent before `commit()`.
   *
   *     await mq.transaction().publish('invoices', invoice).ack(order).commit()
   */
  transaction(): Transaction {
    return this.#transactor.transaction()
  }

  /** @internal */
  get [internal.fencePort](): FencePort {
    return this.#transactor.fencePort()
  }

  /**
   * Publishes a request and resolves with the first answer. The program that answers subscribes to `topic` and calls
   * `message.reply(value)`.
   *
   *     const { value } = await mq.request('math/double', 21, { timeoutMs: 5_000 })
   *
   * The request is published with QoS 1 by default, and expires after `timeoutMs`.
   *
   * @throws GomqError TIMEOUT  no answer in time: no program answers, or the answer was late or lost. A subscriber may
   *   still have received the request. The message names the last error of a worker, if there was one
   * @throws GomqError NO_RESPONDERS, RESPONDER_FAILED  only with `failFast`
   * @throws GomqError CLOSED, ABORTED, BUFFER_FULL, or why the request could not be published
   */
  request<T = unknown>(topic: string, value: unknown, options: RequestOptions = {}): Promise<Message<T>> {
    const request = () => this.#requester.request(topic, value, options) as Promise<Message<T>>
    return this.#hooks.aroundRequest(topic, request)
  }

  /**
   * Returns a topic whose values are checked against a schema, when they are published and when they are received. The
   * schema may come from zod, valibot, arktype or any library with [Standard Schema](https://standardschema.dev).
   *
   *     const orders = mq.topic('orders', z.object({ id: z.number() }))
   *     await orders.publish({ id: 7 })
   */
  topic<S extends StandardSchema>(name: string, schema: S, options?: TypedTopicOptions): TypedTopic<S> {
    return withViewer(new TypedTopic(this as TypedTopicPort, name, schema, this.#typedOrder, options), this.#logViewer)
  }

  /**
   * Adds a listener for an event. {@link ClientEvents} describes the events. If a listener throws, the error is an
   * uncaught exception.
   *
   * @returns a function that removes the listener
   * @throws GomqError INVALID_ARGUMENT  there is no such event
   */
  on<E extends keyof ClientEvents>(event: E, listener: ClientEvents[E]): () => void {
    return this.#driver.on(event, listener)
  }

  /**
   * Closes the client: waits for pending publishes and acknowledgements, ends all loops and workers, and disconnects.
   * New calls fail at once with CLOSED. Calls that are still pending after `timeoutMs` (by default `publishTimeoutMs`)
   * reject with CLOSED. Calling it again returns the same promise.
   */
  close(options: CloseOptions = {}): Promise<void> {
    try {
      const { timeoutMs } = checkOptions(options, CLOSE_RULES)
      if (!this.#driver.isClosed) this.#transactor.adder.sendAll()
      return this.#driver.close(
        Math.max(0, timeoutMs ?? this.#options.publishTimeoutMs),
        (timeoutMs ?? undefined) === undefined,
      )
    } catch (error) {
      return Promise.reject(error)
    }
  }

  /** Closes the client at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #ask(request: BrokerRequest, timeoutMs = this.#options.requestTimeoutMs): Promise<BrokerAnswer> {
    return this.#driver.request(request, timeoutMs, this.#pendingAdds.before(request))
  }
}
