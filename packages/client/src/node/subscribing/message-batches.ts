import * as internal from '../member-keys.js'
import type { Message } from './message.js'
import { MessageIterator, type MessageSource } from './message-iterator.js'

/**
 * The most messages in one batch. Large enough that the cost of an iteration does not matter, and small enough that
 * other work in the process can run.
 */
export const BATCH_MESSAGES_MAX = 1024

/**
 * A loop that gets many messages each time: all that have arrived, and at least one. With automatic acknowledgement a
 * whole batch is acknowledged when the loop asks for the next one.
 */
export class MessageBatches<M extends Message = Message> implements AsyncIterableIterator<readonly M[]> {
  readonly #source: MessageSource<M>
  readonly #iterator: MessageIterator<M>
  #last: readonly M[] = []

  constructor(source: MessageSource<M>) {
    this.#source = source
    // This class acknowledges whole batches, so the inner loop acknowledges nothing.
    this.#iterator = new MessageIterator({
      isAutoAck: false,
      take: () => source.take(),
      takeMore: (messages, countMax) => source.takeMore(messages, countMax),
      wait: (reader) => source.wait(reader),
      withdraw: (reader) => source.withdraw(reader),
    })
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  /**
   * The next batch.
   *
   * @throws GomqError  why the subscription ended
   */
  async next(): Promise<IteratorResult<readonly M[], undefined>> {
    for (const message of this.#last) message[internal.acknowledge]()
    this.#last = []
    const first = await this.#iterator.next()
    if (first.done) return first
    const batch = [first.value]
    this.#source.takeMore(batch, BATCH_MESSAGES_MAX)
    if (this.#source.isAutoAck) this.#last = batch
    return { done: false, value: batch }
  }

  /** Called when the program leaves the loop. The last batch is not acknowledged. */
  return(): Promise<IteratorResult<readonly M[], undefined>> {
    this.#last = []
    return this.#iterator.return() as Promise<IteratorResult<readonly M[], undefined>>
  }
}
