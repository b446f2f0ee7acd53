import { type Durability, type Epoch, type GomqError, NO_OFFSET, type Offset } from '@gomq/protocol'
import type { BatchTail, PublishAck } from '../../session/publishing/publish-batch.js'
import type { Waiter } from '../../session/waiter.js'

/**
 * The promises of publishes that share a batch. They all derive from one promise, so that no message needs its own
 * closures. Closures would live until the broker answers, and the garbage collector would copy them.
 */
export class BatchPromises implements BatchTail {
  #settle!: Waiter<void>
  readonly #settled: Promise<void> = new Promise((resolve, reject) => (this.#settle = { resolve, reject }))
  #nextOffset: number = NO_OFFSET
  #epoch!: Epoch
  #durability!: Durability

  /** Returns the promise for the next message. The promises settle in the order in which they were made. */
  next(): Promise<PublishAck> {
    return this.#settled.then(this.#ack)
  }

  add(waiter: Waiter<PublishAck>): void {
    this.next().then(waiter.resolve, waiter.reject)
  }

  resolve(firstOffset: Offset, epoch: Epoch, durability: Durability): void {
    this.#nextOffset = firstOffset
    this.#epoch = epoch
    this.#durability = durability
    this.#settle.resolve()
  }

  reject(error: GomqError): void {
    this.#settle.reject(error)
  }

  readonly #ack = (): PublishAck => {
    const offset = this.#nextOffset as Offset
    if (offset !== NO_OFFSET) this.#nextOffset++
    return { offset, epoch: this.#epoch, durability: this.#durability }
  }
}
