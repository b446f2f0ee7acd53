import * as internal from '../member-keys.js'
import type { Message } from './message.js'

/** Where a loop gets its messages from. */
export interface MessageSource<M extends Message = Message> {
  readonly isAutoAck: boolean
  /**
   * The next result, or undefined if no message has arrived.
   *
   * @throws GomqError  why the subscription ended
   */
  take(): IteratorResult<M, undefined> | undefined
  /** Adds messages that have arrived, until `messages` has `countMax`. Only {@link take} reports the end. */
  takeMore(messages: M[], countMax: number): void
  wait(reader: Reader<M>): void
  /** Removes a waiting reader. The caller settles it. */
  withdraw(reader: Reader<M>): void
}

/** A call of `next` that waits for a message. */
export interface Reader<M extends Message = Message> {
  resolve(result: IteratorResult<M, undefined>): void
  reject(error: unknown): void
}

const DONE: IteratorResult<never, undefined> = { done: true, value: undefined }

/**
 * One loop over a subscription. With automatic acknowledgement a loop acknowledges only the message that it received
 * itself, so several loops can share a subscription.
 */
export class MessageIterator<M extends Message = Message> implements AsyncIterator<M, undefined> {
  readonly #source: MessageSource<M>
  #last: M | undefined
  #waiting: Reader<M>[] = []

  constructor(source: MessageSource<M>) {
    this.#source = source
  }

  /**
   * Waits for the next message. Concurrent calls are served in order. `done` is true after the end of the subscription,
   * or with `untilEnd` after the last stored message.
   *
   * @throws GomqError  why the subscription ended
   */
  next(): Promise<IteratorResult<M, undefined>> {
    const source = this.#source
    if (this.#last !== undefined) {
      this.#last[internal.acknowledge]()
      this.#last = undefined
    }
    let result: IteratorResult<M, undefined> | undefined
    try {
      result = source.take()
    } catch (error) {
      return Promise.reject(error)
    }
    if (result === undefined) return this.#wait()
    if (source.isAutoAck) this.#last = result.value
    return Promise.resolve(result)
  }

  /**
   * Called when the program leaves the loop. The last message is not acknowledged, because the client cannot know
   * whether it was processed.
   */
  return(): Promise<IteratorResult<M, undefined>> {
    this.#last = undefined
    for (const reader of this.#waiting.splice(0)) {
      this.#source.withdraw(reader)
      reader.resolve(DONE)
    }
    return Promise.resolve(DONE)
  }

  #wait(): Promise<IteratorResult<M, undefined>> {
    return new Promise((resolve, reject) => {
      const reader: Reader<M> = {
        resolve: (result) => {
          this.#forget(reader)
          if (this.#source.isAutoAck) this.#last = result.value
          resolve(result)
        },
        reject: (error) => {
          this.#forget(reader)
          reject(error)
        },
      }
      this.#waiting.push(reader)
      this.#source.wait(reader)
    })
  }

  #forget(reader: Reader<M>): void {
    const at = this.#waiting.indexOf(reader)
    if (at >= 0) this.#waiting.splice(at, 1)
  }
}
