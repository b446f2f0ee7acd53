import { GomqError, type Offset } from '@gomq/protocol'
import { queueMicrotask } from '@gomq/protocol/node'
import type { AckGroup } from '../../session/subscribing/ack-group.js'
import type { SubscriptionListener, SubscriptionState } from '../../session/subscribing/subscription-state.js'
import type { HookedDeliveries } from '../hooks.js'
import * as internal from '../member-keys.js'
import { isDryRun } from '../options/extra-options.js'
import { checkOptions, flag, optionRules } from '../options/option-rules.js'
import { Message, type MessageOwner } from './message.js'
import { MessageBatches } from './message-batches.js'
import { MessageIterator, type MessageSource } from './message-iterator.js'
import { ReaderQueue } from './reader-queue.js'
import { silent } from './silent.js'

const UNSUBSCRIBE_RULES = optionRules<{ forget?: boolean }>({ forget: flag }, 'unsubscribe')

/** What a subscription needs from its client. */
export interface SubscriptionOwner {
  /** Sends acknowledgements soon. */
  flushSoon(): void
  /** Sends credit and automatic acknowledgements after all runnable handlers have run. */
  flushLater(): void
  unsubscribe(state: SubscriptionState, forget: boolean): Promise<void>
  readonly publish: MessageOwner['publish']
  readonly parsesJson: boolean | 'always'
  handleLag(subscription: Subscription, lagRecords: number): void
  handleDropped?(subscription: Subscription, count: number, isExact: boolean): void
  handleMissed(subscription: Subscription, from: Offset, to: Offset): void
  handleRewound(subscription: Subscription, from: Offset, to: Offset): void
  handleStalled(subscription: Subscription, unackedRanges: number): void
}

/**
 * A subscription, as an async iterable of messages. Created by `client.subscribe`.
 *
 *     for await (const order of orders) await order.ack()
 *
 * When a program leaves a loop, the subscription stays open: the next loop continues where the last one stopped, and
 * messages can still be acknowledged. Concurrent loops share the messages: each message goes to one loop. {@link close}
 * ends the subscription.
 */
export class Subscription<T = unknown> implements AsyncIterable<Message<T>> {
  readonly #owner: SubscriptionOwner
  readonly #source: MessageSource<Message<T>>
  readonly #messageOwner: MessageOwner
  readonly #hooks: HookedDeliveries | undefined
  /**
   * Undefined until {@link attach}. The client may refuse the subscription at once, and then calls {@link listener}
   * before `attach`.
   */
  #state!: SubscriptionState
  readonly #readers = new ReaderQueue<Message<T>>()
  #tailWaiters: { resolve(offset: Offset): void; reject(error: GomqError): void }[] = []
  #direct: AsyncIterator<Message<T>, undefined> | undefined
  readonly #onEnd: (() => void)[] = []
  readonly #promises = new WeakMap<AckGroup, Promise<void>>()
  #newest: { readonly group: AckGroup; readonly promise: Promise<void> } | undefined

  /** @ignore */
  constructor(owner: SubscriptionOwner, qos: 0 | 1 | 2, isAutoAck: boolean, hooks?: HookedDeliveries) {
    this.#hooks = hooks
    this.#owner = owner
    this.#messageOwner = {
      qos,
      parsesJson: owner.parsesJson,
      isRetained: (offset) => this.#state.isRetained(offset),
      publish: owner.publish,
      ack: (offset, records) => {
        const group = this.#state.ack(offset, records)
        if (this.#state.isDirty) isAutoAck ? owner.flushLater() : owner.flushSoon()
        return group
      },
      transacted: (offset, records) => this.#state.transacted(offset, records),
      settled: (group) => {
        if (group !== undefined) return this.#promiseOf(group)
        const { end, keepsAcks } = this.#state
        return end === undefined || !keepsAcks ? Promise.resolve() : silent(Promise.reject(this.#endError()))
      },
    }
    this.#source = {
      isAutoAck,
      take: () => (this.#readers.count > 0 ? undefined : this.#take()),
      takeMore: (messages, countMax) => {
        if (this.#readers.count > 0) return
        const state = this.#state
        while (messages.length < countMax && state.advance())
          messages.push(new Message(state.records, state.index, this.#messageOwner))
        if (state.isDirty) owner.flushLater()
      },
      wait: (reader) => this.#readers.push(reader),
      withdraw: (reader) => this.#readers.withdraw(reader),
    }
  }

  /** @internal */
  [internal.attach](state: SubscriptionState): void {
    this.#state = state
    if (state.isOver) this.#handleReadable()
  }

  /** Gets the events of the session. @internal */
  readonly [internal.listener]: SubscriptionListener = {
    handleReadable: () => this.#handleReadable(),
    handleTail: (offset) => {
      for (const waiter of this.#tailWaiters.splice(0)) waiter.resolve(offset)
    },
    handleLag: (lagRecords) => this.#owner.handleLag(this, lagRecords),
    handleDropped: (count, isExact) => this.#owner.handleDropped?.(this, count, isExact),
    handleMissed: (from, to) => this.#owner.handleMissed(this, from, to),
    handleRewound: (from, to) => this.#owner.handleRewound(this, from, to),
    // In a microtask, because this is called during an acknowledgement, and a listener may end the subscription.
    handleStalled: (unackedRanges) => queueMicrotask(() => this.#owner.handleStalled(this, unackedRanges)),
  };

  /** Calls `listener` when the subscription has ended; at once if it has ended already. @internal */
  [internal.onEnd](listener: () => void): void {
    if (this.#state.isOver) listener()
    else this.#onEnd.push(listener)
  }

  /**
   * Starts a new loop over the messages. The loop ends normally when the subscription or the client is closed, when the
   * signal fires, or with `untilEnd` after the last stored message. If the subscription ends because of an error, the
   * loop throws that error.
   */
  [Symbol.asyncIterator](): AsyncIterator<Message<T>, undefined> {
    const loop = new MessageIterator(this.#source)
    return this.#hooks?.around(loop) ?? loop
  }

  /**
   * Starts a loop that yields arrays of the messages that have arrived, 1 to 1,024 each. It is faster than a loop over
   * single messages, and lets a program handle many messages at once, in one transaction for example. With
   * `ack: 'auto'` the client acknowledges a whole batch when the loop asks for the next one.
   *
   *     for await (const batch of readings.batches()) await database.insert(batch.map(({ value }) => value))
   */
  batches(): AsyncIterableIterator<readonly Message<T>[]> {
    const loop = new MessageBatches(this.#source)
    return this.#hooks?.around(loop) ?? loop
  }

  /**
   * Waits for the next message, without a loop. Concurrent calls are served in order. `done` is true after the
   * subscription has ended.
   *
   *     const { value: message, done } = await orders.next()
   *
   * @throws GomqError  the error that ended the subscription
   */
  next(): Promise<IteratorResult<Message<T>, undefined>> {
    this.#direct ??= this[Symbol.asyncIterator]()
    return this.#direct.next()
  }

  /**
   * Resolves once the subscription has caught up: the broker has sent all stored messages. The result is an offset; all
   * matching messages before it were sent. If more messages are stored than `prefetch` allows, the program must read
   * them, or this never resolves.
   *
   * @throws GomqError CLOSED, or the error that ended the subscription before it caught up
   */
  caughtUp(): Promise<Offset> {
    const { tailOffset, isOver } = this.#state
    if (tailOffset !== undefined) return Promise.resolve(tailOffset)
    if (isOver) return Promise.reject(this.#endError())
    return new Promise((resolve, reject) => this.#tailWaiters.push({ resolve, reject }))
  }

  /**
   * Ends the subscription and its loops. Resolves when the broker has all earlier acknowledgements. A durable
   * subscription keeps its cursor, unless `forget` is true: then the broker deletes the subscription. Calling it again
   * is safe.
   *
   * @throws GomqError TIMEOUT  the broker did not answer within `requestTimeoutMs`. The subscription has still ended in
   *   this client
   * @throws GomqError CLOSED   the client was closed before the broker answered, or `forget` is true and the durable
   *   subscription had already ended
   */
  async unsubscribe(options: { readonly forget?: boolean } = {}): Promise<void> {
    if (isDryRun('unsubscribe', options)) return
    const { forget } = checkOptions(options, UNSUBSCRIBE_RULES)
    return this.#owner.unsubscribe(this.#state, Boolean(forget))
  }

  /** Ends the subscription. A durable one keeps its cursor. The same as {@link unsubscribe} without options. */
  close(): Promise<void> {
    return this.unsubscribe()
  }

  /** Closes the subscription at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #handleReadable(): void {
    if (this.#state === undefined) return
    this.#readers.serve(() => this.#take())
    if (!this.#state.isOver) return
    for (const waiter of this.#tailWaiters.splice(0)) waiter.reject(this.#endError())
    for (const listener of this.#onEnd.splice(0)) listener()
  }

  #take(): IteratorResult<Message<T>, undefined> | undefined {
    const state = this.#state
    if (state.advance()) {
      if (state.isDirty) this.#owner.flushLater()
      return { done: false, value: new Message(state.records, state.index, this.#messageOwner) }
    }
    if (state.end) throw state.end
    return state.isOver || state.isExhausted ? { done: true, value: undefined } : undefined
  }

  /** One promise for all messages that are acknowledged together. Most calls ask for the newest group. */
  #promiseOf(group: AckGroup): Promise<void> {
    if (group === this.#newest?.group) return this.#newest.promise
    let promise = this.#promises.get(group)
    if (promise === undefined) {
      promise = silent(
        new Promise((resolve, reject) => {
          group.onSettled((error) => (error === null ? resolve() : reject(error)))
        }),
      )
      this.#promises.set(group, promise)
      this.#newest = { group, promise }
    }
    return promise
  }

  #endError(): GomqError {
    return this.#state.end ?? new GomqError('CLOSED', 'the subscription is closed')
  }
}
