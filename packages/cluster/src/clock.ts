/** A call that was scheduled. */
export interface ScheduledCall {
  /** Cancels the call. Does nothing if the call has already run or was cancelled. */
  cancel(): void
}

/** The clock of replication. It measures intervals and does not know the time of day. */
export interface Clock {
  /** Milliseconds since an arbitrary moment; never decreases. */
  monotonicMs(): number
  /** Calls `run` once, `delayMs` from now. */
  schedule(delayMs: number, run: () => void): ScheduledCall
}
