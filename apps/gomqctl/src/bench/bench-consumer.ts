import type { Message, Subscription } from '@gomq/client'
import { Histogram } from './histogram.js'
import { Meter } from './meter.js'
import { END_SEQUENCE, Stamp } from './stamp.js'
import { Tally } from './tally.js'

/** Counts the messages of one consumer and measures the latency of each delivery. */
export class BenchConsumer {
  /** Time from the planned or actual publish to the delivery. */
  readonly latency: Histogram = new Histogram()
  /** Messages after the warm-up. */
  readonly received: Meter = new Meter()
  readonly tally: Tally
  /** Messages that do not belong to this run. */
  foreign = 0
  /** All messages that have arrived. */
  delivered = 0
  readonly #run: number
  readonly #producers: number
  readonly #now: () => number
  readonly #stamp = new Stamp()
  readonly #ended = new Set<number>()

  constructor(run: number, producers: number, now: () => number) {
    this.#run = run
    this.#producers = producers
    this.#now = now
    this.tally = new Tally(producers)
  }

  /** Whether all stored messages have arrived. Each producer publishes an end marker after all its other messages. */
  get isEnded(): boolean {
    return this.#ended.size === this.#producers
  }

  /**
   * Reads a subscription until it ends or {@link isEnded} is true.
   * @throws GomqError  the reason why the subscription ended
   */
  async consume(subscription: Subscription): Promise<void> {
    while (!this.isEnded) {
      const { done, value } = await subscription.next()
      if (done === true) return
      this.handle(value)
    }
  }

  handle(message: Pick<Message, 'bytes'>): void {
    const { bytes } = message
    const stamp = this.#stamp
    this.delivered++
    if (!stamp.read(bytes) || stamp.run !== this.#run || stamp.producer >= this.#producers) {
      this.foreign++
      return
    }
    const { sequence, producer, fromMs } = stamp
    if (sequence === END_SEQUENCE) this.#ended.add(producer)
    else if (this.tally.count(producer, sequence) && fromMs >= 0) {
      const nowMs = this.#now()
      this.received.begin(fromMs)
      this.received.count(bytes.byteLength, nowMs)
      this.latency.record(nowMs - fromMs)
    }
  }
}
