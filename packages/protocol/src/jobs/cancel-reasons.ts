import { isOfQueue } from '../topics/queue-names.js'

/** The errors of cancelled jobs, which programs compare. The order gives their numbers on disk. */
export const CANCEL_REASONS = {
  asked: 'it was cancelled',
  expired: 'its time to live ended',
  topicDeleted: 'its topic was deleted',
  groupDeleted: 'its group was deleted',
  skipped: 'its group was purged, or moved past it',
  missed: 'a retention policy removed it',
  erased: 'it was erased',
  notPublished: 'its delayed message was cancelled or replaced',
  gone: 'its message is no longer in the log',
  topicLeft: 'its group has not read its topic for seven days',
  withParent: 'its parent was cancelled or removed with its children',
} as const

/** What people read in their place about the job of a queue. */
const OF_QUEUE: ReadonlyMap<string | null, string> = new Map<string, string>([
  [CANCEL_REASONS.topicDeleted, 'its queue was deleted'],
  [CANCEL_REASONS.groupDeleted, 'its queue was deleted'],
  [CANCEL_REASONS.skipped, 'its queue was purged, or moved past it'],
  [CANCEL_REASONS.notPublished, 'its delayed job was cancelled or replaced'],
  [CANCEL_REASONS.gone, 'it is no longer in the log'],
])

/** A job's error for people. */
export function jobErrorText(job: { group: string; state: string; error: string | null }): string | null {
  return job.state === 'cancelled' && isOfQueue(job.group) ? (OF_QUEUE.get(job.error) ?? job.error) : job.error
}
