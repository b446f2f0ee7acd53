import { uptime } from 'node:os'
import { performance } from 'node:perf_hooks'

/** Share of the elapsed time by which this clock may run faster or slower to approach the wall clock. */
const SLEW = 0.25

/**
 * The wall clock must be ahead by this much before this clock jumps. Smaller differences are closed by running faster,
 * in at most four seconds.
 */
const LEAP_MS_MIN = 1_000

/**
 * The wall clock must stay ahead for this long before this clock jumps to it. So nothing expires because the wall clock
 * was wrong for a moment.
 */
const BELIEVED_AFTER_MS = 10_000

/** This clock counts as slow once it is ahead of the wall clock by this much. Less may be an error of reading. */
const AHEAD_MS_MIN = 100

/** Interval between checks whether the machine has slept, while the wall clock is ahead. */
const CHECK_INTERVAL_MS = 1_000

/** The clocks that a {@link SteadyClock} uses, in milliseconds. */
export interface ClockSources {
  /** Milliseconds since 1970. Anyone may set this clock. */
  wallMs(): number
  /** Milliseconds since some moment. Stops while the machine sleeps. */
  monotonicMs(): number
  /** Milliseconds since the machine was started, including sleep. Slow to read. */
  uptimeMs(): number
}

const MACHINE: ClockSources = {
  wallMs: () => Date.now(),
  monotonicMs: () => performance.now(),
  uptimeMs: () => 1000 * uptime(),
}

/**
 * A wall clock that never goes back. It runs with the monotonic clock and follows the system's wall clock:
 *
 * - After the machine has slept, it jumps ahead at once, so that messages expire in time.
 * - If the system's clock stays ahead for ten seconds, this clock assumes that it was corrected, and jumps to it. The
 *   same happens after a virtual machine was paused.
 * - If the system's clock was set back, this clock runs at 0.75 of the normal speed until the two agree, so that
 *   timestamps keep their order. Closing a gap of one hour takes four hours. The same happens after a restart, if the
 *   log has timestamps from a time when the clock was ahead.
 *
 * Durations are measured with the monotonic clock, not with this one.
 */
export class SteadyClock {
  readonly #sources: ClockSources
  #lastMonotonicMs: number
  #lastMs: number
  /** Uptime minus monotonic clock; grows with each sleep. */
  #sleptMs: number
  /** Since when the wall clock has been ahead of this clock, on the monotonic clock; undefined if it is not ahead. */
  #aheadSinceMs: number | undefined
  #checkedMs = Number.NEGATIVE_INFINITY
  /** Wall clock minus monotonic clock at the last call. */
  #wallAheadMs: number
  /** Total duration of the machine's sleeps that were noticed. */
  #sleepsMs = 0
  #isSlow = false
  #slowUntilMs = 0

  constructor(sources: ClockSources = MACHINE) {
    this.#sources = sources
    this.#lastMonotonicMs = sources.monotonicMs()
    this.#lastMs = sources.wallMs()
    this.#wallAheadMs = this.#lastMs - this.#lastMonotonicMs
    this.#sleptMs = sources.uptimeMs() - this.#lastMonotonicMs
  }

  /** The last result of {@link nowMs} before which this clock ran slow; 0 if it never did. */
  get slowUntilMs(): number {
    return this.#slowUntilMs
  }

  /** Milliseconds since 1970, an integer that never decreases. */
  nowMs(): number {
    const monotonicMs = this.#sources.monotonicMs()
    const elapsedMs = monotonicMs - this.#lastMonotonicMs
    const wallMs = this.#sources.wallMs()
    const behindMs = wallMs - (this.#lastMs + elapsedMs)
    const sleepMs = this.#sleepBefore(wallMs, monotonicMs, behindMs >= LEAP_MS_MIN)
    const leapMs = behindMs < LEAP_MS_MIN ? this.#stayLevel() : this.#leap(behindMs, monotonicMs, sleepMs)
    const slewMs = Math.max(-SLEW * elapsedMs, Math.min(SLEW * elapsedMs, behindMs))
    this.#lastMonotonicMs = monotonicMs
    this.#lastMs += elapsedMs + Math.max(leapMs, slewMs)
    if (this.#isSlow || behindMs <= -AHEAD_MS_MIN) {
      this.#slowUntilMs = Math.floor(this.#lastMs)
      this.#isSlow = behindMs < slewMs
    }
    return Math.floor(this.#lastMs)
  }

  /**
   * Jumps ahead to the time of a stored record, if that is later. This happens if the clock of an earlier process or
   * another broker was ahead. Afterwards this clock approaches the wall clock as usual.
   */
  notBefore(timeMs: number): void {
    if (timeMs > this.#lastMs && timeMs > this.nowMs()) this.#lastMs = timeMs
  }

  /**
   * Milliseconds since some moment, including sleeps of the machine. Setting the system's clock does not change the
   * result. Use it for deadlines that other machines enforce, such as the lease of a leader.
   */
  elapsedMs(): number {
    this.nowMs()
    return this.#lastMonotonicMs + this.#sleepsMs
  }

  #stayLevel(): number {
    this.#aheadSinceMs = undefined
    return Number.NEGATIVE_INFINITY
  }

  /** How far this clock jumps when it is `behindMs` behind the wall clock. */
  #leap(behindMs: number, monotonicMs: number, sleepMs: number): number {
    this.#aheadSinceMs ??= monotonicMs
    return monotonicMs - this.#aheadSinceMs >= BELIEVED_AFTER_MS ? behindMs : Math.min(behindMs, sleepMs)
  }

  /**
   * Milliseconds that the machine has slept since the last check. Reading the uptime is slow, so it is done only if the
   * wall clock has jumped ahead, and at intervals while this clock is behind the wall clock.
   */
  #sleepBefore(wallMs: number, monotonicMs: number, isBehind: boolean): number {
    const aheadMs = wallMs - monotonicMs
    const hasRunAhead = aheadMs - this.#wallAheadMs >= LEAP_MS_MIN
    this.#wallAheadMs = aheadMs
    if (!hasRunAhead && !(isBehind && monotonicMs - this.#checkedMs >= CHECK_INTERVAL_MS)) return 0
    this.#checkedMs = monotonicMs
    const sleptMs = this.#sources.uptimeMs() - monotonicMs
    const sleepMs = sleptMs - this.#sleptMs
    this.#sleptMs = sleptMs
    // A smaller value is only the inaccuracy of the uptime.
    if (sleepMs < LEAP_MS_MIN / 2) return 0
    this.#sleepsMs += sleepMs
    return sleepMs
  }
}
