import type { DeliveredRecords, Offset } from '@gomq/protocol'
import { DeliveryQueue } from '../subscribing/delivery-queue.js'

/** The messages that have arrived for a member, and that the program has not taken. `H` describes their packet. */
export interface Inbox<H> {
  readonly messages: number
  /** As credit counts them. */
  readonly bytes: number
  /** The packet of the message that has waited longest. */
  readonly oldest: H | undefined
  /** The message that {@link advance} has moved to. */
  readonly current: Arrived<H>
  /** Moves to the next message. @returns false if none waits, or none may start */
  advance(nowMs: number): boolean
  /** Removes all messages. */
  drain(visit: (dispatch: H, offset: Offset) => void): void
}

/** A message in an {@link Inbox}. */
export interface Arrived<H> {
  readonly dispatch: H
  readonly records: DeliveredRecords
  readonly index: number
  /** Set for a worker of a group with tenants. */
  readonly tenant?: string
}

/** Gives out messages in the order in which they have arrived. It makes no object for a message. */
export class PlainInbox<H> implements Inbox<H>, Arrived<H> {
  readonly current: Arrived<H> = this
  dispatch!: H
  readonly #queue = new DeliveryQueue()
  readonly #dispatches = new Map<DeliveredRecords, H>()

  get messages(): number {
    return this.#queue.messages
  }

  get bytes(): number {
    return this.#queue.bytes
  }

  get records(): DeliveredRecords {
    return this.#queue.records
  }

  get index(): number {
    return this.#queue.index
  }

  get oldest(): H | undefined {
    return this.next?.dispatch
  }

  /** The message that {@link advance} would move to. */
  get next(): Arrived<H> | undefined {
    for (const [records, dispatch] of this.#dispatches)
      return { records, dispatch, index: dispatch === this.dispatch ? this.index + 1 : 0 }
    return undefined
  }

  push(dispatch: H, records: DeliveredRecords): void {
    this.#dispatches.set(records, dispatch)
    this.#queue.push(records, 0)
  }

  advance(): boolean {
    if (!this.#queue.advance()) return false
    const { records, index } = this.#queue
    if (index === 0) this.dispatch = this.#dispatches.get(records)!
    if (index === records.count - 1) this.#dispatches.delete(records)
    return true
  }

  drain(visit: (dispatch: H, offset: Offset) => void): void {
    while (this.advance()) visit(this.dispatch, this.records.offsetAt(this.index))
  }
}
