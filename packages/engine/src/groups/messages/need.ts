import type { JobsOfGroup } from '../job-port.js'
import type { BatchSlice } from './batch-slice.js'
import type { CrashSuspects } from './crash-suspects.js'

/** What decides which members are fit for a message. */
export interface Need {
  readonly topic: string
  /** See {@link JobsOfGroup.kindAt}. */
  readonly kind: string | undefined
  /** See {@link CrashSuspects.limitOf}. */
  readonly suspectLimit: number | undefined
}

/** The need of the first message of a slice. */
export function needOf({ topic, firstOffset }: BatchSlice, jobs: JobsOfGroup, suspects: CrashSuspects): Need {
  return { topic, kind: jobs.kindAt(firstOffset), suspectLimit: suspects.limitOf(firstOffset) }
}
