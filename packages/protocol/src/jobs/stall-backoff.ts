const WAIT_MS_MIN = 2_000
const WAIT_MS_MAX = 300_000

/**
 * How long a job is postponed while the broker refuses what its handler needs. The job waits as long as the refusals
 * have lasted, so the time doubles, from 2 seconds to 5 minutes.
 */
export function stallBackoffMs(stalledMs: number): number {
  return Math.min(Math.max(stalledMs, WAIT_MS_MIN), WAIT_MS_MAX)
}
