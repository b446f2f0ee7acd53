import type { JobsOfGroup } from '../job-port.js'
import type { BatchSlice } from './batch-slice.js'

/** What decides which members are fit for a message. */
export interface Need {
  readonly topic: string
  /** See {@link JobsOfGroup.kindAt}. */
  readonly kind: string | undefined
  /** Whether a member was lost while it worked on the message. */
  readonly isSuspect: boolean
}

/** The need of the first message of a slice. */
export function needOf({ topic, firstOffset, afterCrash }: BatchSlice, jobs: JobsOfGroup): Need {
  return { topic, kind: jobs.kindAt(firstOffset), isSuspect: afterCrash === 'begun' }
}
