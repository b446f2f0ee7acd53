import type { GroupSettings } from '@gomq/protocol'
import type { GroupMessage } from './group-message.js'

/** The part of a `GroupConsumer` that programs may use. */
interface Consumer<T> {
  readonly settings: GroupSettings | undefined
  loop(): AsyncIterator<GroupMessage<T>, undefined>
  batches(): AsyncIterableIterator<readonly GroupMessage<T>[]>
  next(): Promise<IteratorResult<GroupMessage<T>, undefined>>
  stop(): void
  close(): Promise<void>
}

/**
 * This client's share of the messages of a consumer group, as an async iterable. Created by `client.subscribe` with the
 * option `group`. Concurrent loops share the messages.
 *
 *     const jobs = await mq.subscribe('jobs/#', { group: 'jobs', from: 'earliest' })
 *     for await (const job of jobs) {
 *       try {
 *         await work(job.value)
 *         await job.ack()
 *       } catch (error) {
 *         await job.nack({ reason: String(error) })
 *       }
 *     }
 *
 * The program must settle each message within `ackTimeoutMs`, with `ack`, `nack`, `fail`, `release` or `postpone`. With
 * `ack: 'auto'` the client acknowledges a message when the loop asks for the next one. A worker (`client.worker`) does
 * all of this automatically.
 */
export class GroupSubscription<T = unknown> implements AsyncIterable<GroupMessage<T>> {
  readonly #consumer: Consumer<T>

  /** @ignore */
  constructor(consumer: Consumer<T>) {
    this.#consumer = consumer
  }

  /** The settings of the group, with its defaults. Undefined until the client has joined. */
  get settings(): GroupSettings | undefined {
    return this.#consumer.settings
  }

  /**
   * Starts a new loop over the messages. The loop ends normally when the subscription is stopped or closed, its signal
   * fires, or the client is closed. If the subscription ends because of an error, the loop throws that error.
   */
  [Symbol.asyncIterator](): AsyncIterator<GroupMessage<T>, undefined> {
    return this.#consumer.loop()
  }

  /**
   * Starts a loop that yields arrays of the messages that have arrived, 1 to 1,024 each. See `Subscription.batches`.
   */
  batches(): AsyncIterableIterator<readonly GroupMessage<T>[]> {
    return this.#consumer.batches()
  }

  /**
   * Waits for the next message, without a loop. Concurrent calls are served in order. `done` is true after the
   * subscription has ended.
   *
   * @throws GomqError  the error that ended the subscription
   */
  next(): Promise<IteratorResult<GroupMessage<T>, undefined>> {
    return this.#consumer.next()
  }

  /**
   * Stops receiving messages, and releases those that no loop has taken. The program keeps the messages that it works
   * on, and can still acknowledge them, until {@link close}.
   */
  stop(): void {
    this.#consumer.stop()
  }

  /**
   * Leaves the group and ends all loops. Messages that the program has not settled go to other consumers. Resolves when
   * the broker has confirmed this, or cannot be reached in time. Calling it again is safe.
   */
  close(): Promise<void> {
    return this.#consumer.close()
  }

  /** Leaves the group at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}
