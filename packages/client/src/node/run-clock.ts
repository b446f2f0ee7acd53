/** How many messages share one reading of the clock at most. */
const SHARED_MAX = 16

/** Messages share a reading only if less than this many ms passed between the last two readings. */
const SHARED_MS_MAX = 0.1

/**
 * Gives the time for the messages of one `publishAll` call. Reading the clock takes a tenth of the time that a message
 * takes, so messages that follow each other within microseconds share one reading.
 */
export class RunClock {
  readonly #clock: () => number
  #nowMs = Number.NEGATIVE_INFINITY
  /** How many messages share the last reading, and how many more may still use it. */
  #shared = 1
  #left = 0

  /** @param clock  returns milliseconds */
  constructor(clock: () => number) {
    this.#clock = clock
  }

  /** The time of the next message. */
  next(): number {
    if (this.#left > 0) {
      this.#left--
      return this.#nowMs
    }
    const nowMs = this.#clock()
    this.#shared = nowMs - this.#nowMs < SHARED_MS_MAX ? Math.min(this.#shared * 2, SHARED_MAX) : 1
    this.#left = this.#shared - 1
    this.#nowMs = nowMs
    return nowMs
  }

  /** Called after `publishAll` has waited, so that the next message reads the clock. */
  handleWait(): void {
    this.#left = 0
  }
}
