/** Fraction of the latencies at the start that is discarded, because the JIT compiler is still warming up. */
export const WARM_UP_SHARE = 0.2

/** Shortest interval of a schedule, in microseconds. A Node.js process cannot keep to a shorter one. */
const STEP_US_MIN = 500

/**
 * Schedule of messages at a fixed rate. The times are evenly spaced; at a high rate, several messages are due at the
 * same time. Latency is measured from a message's scheduled time, not from when it was sent. Otherwise a broker that
 * blocks the producer would hide its delays (coordinated omission).
 *
 *     1,000/s:  one each millisecond        10,000/s:  five each half millisecond
 */
export class OpenLoop {
  /** Number of messages due at the same time, at least 1. */
  readonly burst: number
  readonly #stepUs: number

  /** @param ratePerSec  above 0 */
  constructor(ratePerSec: number) {
    this.burst = Math.max(1, Math.round((ratePerSec * STEP_US_MIN) / 1e6))
    this.#stepUs = (this.burst * 1e6) / ratePerSec
  }

  /** Scheduled time of message `index`, in microseconds from the start. */
  dueUs(index: number): number {
    return Math.floor(index / this.burst) * this.#stepUs
  }

  /** Number of messages that should have been sent `elapsedUs` after the start. */
  dueCount(elapsedUs: number): number {
    return elapsedUs < 0 ? 0 : (Math.floor(elapsedUs / this.#stepUs) + 1) * this.burst
  }
}
