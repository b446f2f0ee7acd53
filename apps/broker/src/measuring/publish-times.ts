import { Histogram, LATENCY_BOUNDS } from './histogram.js'

/** Batches that were appended in one step. */
interface Appended {
  readonly atMs: number
  /** Log end offset after the last of these batches. */
  endOffset: number
  batches: number
}

/**
 * Measures the time from the arrival of a batch until it has committed and its publisher has the answer. A connection
 * already knows when its last packet arrived. That time is reused, which saves a clock read.
 */
export class PublishTimes {
  readonly seconds: Histogram = new Histogram(LATENCY_BOUNDS)
  readonly #nowMs: () => number
  #pending: Appended[] = []
  /** The batches of the current step; undefined: it has appended none. */
  #current: Appended | undefined
  /** Arrival time of the current step's packet; undefined: the step handles no packet. */
  #receivedMs: number | undefined

  /** @param nowMs  monotonic clock */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /** Records when the packet of the current step arrived, on the monotonic clock. */
  handleReceived(atMs: number): void {
    this.#receivedMs = atMs
  }

  /** Called when a batch of messages was appended and the log now ends at `endOffset`. */
  handleAppended(endOffset: number): void {
    if (this.#current === undefined) {
      this.#current = { atMs: this.#receivedMs ?? this.#nowMs(), endOffset, batches: 0 }
      this.#pending.push(this.#current)
    }
    this.#current.endOffset = endOffset
    this.#current.batches++
  }

  handleStepOver(): void {
    this.#current = undefined
    this.#receivedMs = undefined
  }

  /** Called when everything below `highWatermark` was acknowledged. */
  handleAcknowledged(highWatermark: number): void {
    let done = 0
    while (done < this.#pending.length && this.#pending[done]!.endOffset <= highWatermark) done++
    if (done === 0) return
    const nowMs = this.#nowMs()
    for (const { atMs, batches } of this.#pending.splice(0, done)) this.seconds.observe((nowMs - atMs) / 1000, batches)
  }
}
