import type { PublishAck } from '@gomq/client'

/** Settled messages are removed from a lane's arrays when there are this many. */
const DONE_MAX = 4096

/** Receives the outcome of each message of a lane, in order. */
export interface AckListener {
  /** @param fromMs  the time from which the latency counts */
  handleAck(fromMs: number, ack: PublishAck): void
  handleFailure(sequence: number, error: unknown): void
}

/**
 * The unacknowledged messages of one producer and topic. They are acknowledged in order, so one loop can await them one
 * after the other. This needs no closure for each message, and no promise besides the one from `publish`.
 */
export class AckLane {
  readonly #listener: AckListener
  #promises: Promise<PublishAck>[] = []
  #fromMs: number[] = []
  #sequences: number[] = []
  #isRunning = false

  constructor(listener: AckListener) {
    this.#listener = listener
  }

  add(promise: Promise<PublishAck>, fromMs: number, sequence: number): void {
    this.#promises.push(promise)
    this.#fromMs.push(fromMs)
    this.#sequences.push(sequence)
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    for (let at = 0; at < this.#promises.length; at++) {
      try {
        const ack = await this.#promises[at]!
        this.#listener.handleAck(this.#fromMs[at]!, ack)
      } catch (error) {
        this.#listener.handleFailure(this.#sequences[at]!, error)
      }
      if (at === DONE_MAX) {
        this.#forget(at)
        at = 0
      }
    }
    this.#forget(this.#promises.length)
    this.#isRunning = false
  }

  /** Removes the first `count` messages, which have settled. */
  #forget(count: number): void {
    this.#promises = this.#promises.slice(count)
    this.#fromMs = this.#fromMs.slice(count)
    this.#sequences = this.#sequences.slice(count)
  }
}
