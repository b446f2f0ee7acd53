import type { JobState } from '@gomq/protocol'

/** The jobs that name a group, as monitoring sees them. */
export interface JobsView {
  readonly counts: Readonly<Record<JobState, number>>
  /** False while a new leader has not looked at all jobs. Until then the counts are too low. */
  readonly isComplete: boolean
  /** Whether a job of the queue has expired within the last hour, under this leader. */
  readonly hasExpiredJobs?: boolean
  /** The topic of the oldest queued job, if its group does not exist or does not read that topic. */
  readonly unreadTopic: string | undefined
}
