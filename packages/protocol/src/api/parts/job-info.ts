import { JOB_STATES, type JobState } from '../../packets/job.js'
import { count, literal, nullable, object, type Shape, string } from '../shape.js'

/** A job as the admin API shows it. */
export interface JobInfo {
  readonly id: string
  readonly group: string
  readonly topic: string
  /** Of its message. It changes when a delayed or blocked job is published. */
  readonly offset: number
  readonly state: JobState
  /** The number of the running or last attempt; 0 before the first. */
  readonly attempt: number
  /** In ms since 1970: when a delayed or retrying job is due, or when the job ended. */
  readonly at: number | null
  /** What its handler has last reported, as JSON; null unless it is in progress. */
  readonly progress: unknown
  /** What its handler has returned, as JSON; null unless it is done. */
  readonly result: unknown
  /** The last error, why the job was cancelled, or why a job that is done has no result. */
  readonly error: string | null
  /** The `code` of that error. */
  readonly code: string | null
  /** Number of the jobs in its `after`. */
  readonly children: number
}

/** The shape of {@link JobInfo}. */
export const JOB_SHAPE: Shape<JobInfo> = object<JobInfo>({
  id: string(),
  group: string(),
  topic: string(),
  offset: count('Of its message. It changes when a delayed or blocked job is published.'),
  state: literal(JOB_STATES, '`blocked`: it waits for other jobs. `done`, `dead` and `cancelled` are its ends.'),
  attempt: count('The number of the running or last attempt; 0 before the first.'),
  at: nullable(count('When a delayed or retrying job is due, or when the job ended, ms since 1970.')),
  progress: { schema: { description: 'What its handler has last reported; null unless it is in progress.' } },
  result: { schema: { description: 'What its handler has returned; null unless it is done.' } },
  error: nullable(string('The last error, why it was cancelled, or why a job that is done has no result.')),
  code: nullable(string('The `code` of that error.')),
  children: count('Number of the jobs in its `after`.'),
})
