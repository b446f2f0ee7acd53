/** Clock and timers: the real ones, or those of the simulator. */
export interface Scheduler {
  /** Whether a test moves this clock ahead, and the broker should behave as if that time had passed. */
  readonly isMoved?: boolean
  /** Whether the broker should watch for times in which this clock runs and the process does not. @internal */
  readonly mayStall?: boolean
  /**
   * Milliseconds since 1970, for timestamps and their expiry. Never goes back. Jumps ahead after the machine has slept
   * or its clock was set.
   */
  nowMs(): number
  /**
   * Milliseconds since some moment, for durations. Never goes back or jumps. Stops while the machine sleeps. May be
   * missing if `nowMs` never jumps either.
   */
  monotonicMs?(): number
  /**
   * Makes {@link nowMs} return at least this time from now on. Called with the timestamp of a stored record, which may
   * come from a clock that was ahead. If this clock stayed behind such timestamps, messages would expire too late.
   */
  notBefore?(timeMs: number): void
  /** The last value of `nowMs` at which it ran slow to let the system's clock catch up; 0 if it never did. */
  slowUntilMs?(): number
  /**
   * Calls `run` once, after at least `delayMs`, and never before this method has returned. With 0 it calls `run` in the
   * next turn of the event loop, and the process does not sleep before.
   */
  schedule(delayMs: number, run: () => void): Timer
}

/** A scheduled call. */
export interface Timer {
  /** Cancels the call. Does nothing after the call, or if it was cancelled before. */
  cancel(): void
}

/** Time of the scheduler's monotonic clock; see {@link Scheduler.monotonicMs}. */
export function monotonicMsOf(scheduler: Pick<Scheduler, 'nowMs' | 'monotonicMs'>): number {
  return scheduler.monotonicMs?.() ?? scheduler.nowMs()
}

/** Settles when `work` settles, even if it rejects, or after `timeoutMs`. */
export function atMost(scheduler: Scheduler, timeoutMs: number, work: Promise<unknown>): Promise<void> {
  return new Promise((resolve) => {
    const timer = scheduler.schedule(timeoutMs, resolve)
    const end = (): void => {
      timer.cancel()
      resolve()
    }
    work.then(end, end)
  })
}
