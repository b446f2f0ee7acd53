import type { JobCounts } from '@gomq/api'
import { JOB_STATES } from '@gomq/protocol'

/** The number of jobs in all states together. */
export function totalOf(counts: JobCounts): number {
  return JOB_STATES.reduce((sum, state) => sum + counts[state], 0)
}
