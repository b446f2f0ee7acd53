import { performance } from 'node:perf_hooks'

/** If the wall clock jumps this many ms ahead of the monotonic clock, the machine has slept. */
const SLEPT_MS_MIN = 1_000

/**
 * Gives monotonic time for durations, and wall time for timestamps. Reading a second clock for each message would be
 * slow, so the wall time is computed from the monotonic time. If the wall clock is set, the computed time is corrected
 * at the next {@link check}.
 */
export class ClientClock {
  readonly #wallNowMs: () => number
  readonly #monotonicNowMs: () => number
  /** Wall time minus monotonic time. It includes fractions of a millisecond, which the wall clock does not show. */
  #aheadMs: number

  constructor(
    wallNowMs: () => number = () => Date.now(),
    monotonicNowMs: () => number = () => performance.now(),
    aheadMs: number = performance.timeOrigin,
  ) {
    this.#wallNowMs = wallNowMs
    this.#monotonicNowMs = monotonicNowMs
    this.#aheadMs = aheadMs
    this.check()
  }

  /**
   * Milliseconds since some moment, for deadlines and pauses. Never goes back or jumps, and does not count while the
   * machine sleeps.
   */
  nowMs(): number {
    return this.#monotonicNowMs()
  }

  /** Converts `nowMs` to whole milliseconds since 1970. */
  wallMs(nowMs: number): number {
    return Math.floor(nowMs + this.#aheadMs)
  }

  /**
   * Compares the two clocks. Call it regularly.
   *
   * @returns whether the wall clock has jumped ahead by a second or more, because the machine has slept or the clock
   *   was set
   */
  check(): boolean {
    // The process may be paused between two readings, and the wall clock shows only whole milliseconds.
    const [firstMs, wallMs, lastMs] = [this.#monotonicNowMs(), this.#wallNowMs(), this.#monotonicNowMs()]
    const beforeMs = this.#aheadMs
    this.#aheadMs = Math.min(Math.max(beforeMs, wallMs - lastMs), wallMs + 0.999 - firstMs)
    return this.#aheadMs - beforeMs >= SLEPT_MS_MIN
  }
}
