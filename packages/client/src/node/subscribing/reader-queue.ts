import type { Message } from './message.js'
import type { Reader } from './message-iterator.js'

/** Calls that wait for a message, served in order. */
export class ReaderQueue<M extends Message = Message> {
  #readers: Reader<M>[] = []

  get count(): number {
    return this.#readers.length
  }

  push(reader: Reader<M>): void {
    this.#readers.push(reader)
  }

  withdraw(reader: Reader<M>): void {
    this.#readers = this.#readers.filter((each) => each !== reader)
  }

  /**
   * Gives each waiting call a result of `take`, until `take` returns undefined. If `take` throws, the error goes to one
   * call.
   */
  serve(take: () => IteratorResult<M, undefined> | undefined): void {
    while (this.#readers.length > 0) {
      let result: IteratorResult<M, undefined> | undefined
      try {
        result = take()
      } catch (error) {
        this.#readers.shift()!.reject(error)
        continue
      }
      if (result === undefined) return
      this.#readers.shift()!.resolve(result)
    }
  }
}
