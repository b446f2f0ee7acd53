import type { Duration } from '../options/temporal.js'

/** Options of `job.result` and `job.watch`. They end the wait, not the job. */
export interface JobWaitOptions {
  /** Milliseconds after which the wait fails with TIMEOUT; no limit by default. */
  readonly timeoutMs?: Duration | undefined
  /** Ends the wait with ABORTED. */
  readonly signal?: AbortSignal | undefined
}
