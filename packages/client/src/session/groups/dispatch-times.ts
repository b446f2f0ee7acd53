import type { DispatchPacket } from '@gomq/protocol'

/** The broker's clock may run faster than the client's by this share. NTP slews a clock by a tenth of it. */
const DRIFT_MAX = 0.005

/** The broker gets a new reading after so many ms, when the allowance for drift has grown to 150 ms. */
const READING_MS_MAX = 30_000

/**
 * Finds out when the broker has made a dispatch, on the client's clock. The clocks need not agree: each CREDIT carries
 * a reading of the client's clock, and a dispatch repeats the last one with the time since its arrival.
 *
 *     CREDIT   clockMs 500
 *     DISPATCH  clockMs 500, sinceClockMs 2000     made at 2490 or later
 */
export class DispatchTimes {
  /** Whether a reading was sent on this connection. */
  #isClockSent = false
  #readingMs = Number.NEGATIVE_INFINITY
  /** The readings up to this one are from before the clock stood still. */
  #voidToMs = Number.NEGATIVE_INFINITY

  /** Whether the broker has a reading that should be replaced. */
  isReadingDue(nowMs: number): boolean {
    if (!this.#isClockSent) return false
    return this.#readingMs === this.#voidToMs || nowMs - this.#readingMs >= READING_MS_MAX
  }

  /** The `clockMs` of a CREDIT that is sent at `nowMs` or later. */
  takeReading(nowMs: number): number {
    this.#isClockSent = true
    this.#readingMs = Math.floor(nowMs)
    return this.#readingMs
  }

  /** The next connection has no reading. */
  handleClosed(): void {
    this.#isClockSent = false
  }

  handleSlept(): void {
    this.#voidToMs = this.#readingMs
  }

  /** A time that is not after the making of the dispatch; undefined: none is known. */
  earliestMsOf({ clockMs, sinceClockMs }: DispatchPacket, nowMs: number): number | undefined {
    if (clockMs == null || sinceClockMs == null || clockMs <= this.#voidToMs) return undefined
    const madeMs = clockMs + sinceClockMs * (1 - DRIFT_MAX)
    if (madeMs <= nowMs) return madeMs
    // The client's clock has lost time.
    this.#voidToMs = clockMs
    return undefined
  }
}
