import type { Rate } from '../settings/rate.js'

/** Why an open job has not finished. With the last four a job is not due: it waits as planned, or runs. */
export const JOB_WAIT_REASONS = [
  'disk',
  'pause',
  'lostWorker',
  'noWorker',
  'memory',
  'key',
  'name',
  'window',
  'limit',
  'rate',
  'busy',
  'running',
  'retry',
  'children',
  'delay',
] as const

/** One of {@link JOB_WAIT_REASONS}. */
export type JobWaitReason = (typeof JOB_WAIT_REASONS)[number]

/** Whether a job with this reason should run by now. */
export function isDueWait({ reason }: Pick<JobWaitFacts, 'reason'>): boolean {
  return JOB_WAIT_REASONS.indexOf(reason) < JOB_WAIT_REASONS.indexOf('running')
}

/** Whether a job is due, and its application has not asked for the wait. Only such a wait can mean trouble. */
export function isUnplannedWait(wait: Pick<JobWaitFacts, 'reason' | 'isPlanned'>): boolean {
  return isDueWait(wait) && !wait.isPlanned
}

/** Why an open job waits, and since when. Times are in ms since 1970. */
export interface JobWaitFacts {
  readonly reason: JobWaitReason
  /** When it became due; for `running` when it started; for a job that is not due when it was added or last ran. */
  readonly since: number
  /** When the reason ends by itself. */
  readonly until?: number | undefined
  /** Set if the pause, limit, rate or memory is that of this tenant. */
  readonly tenant?: string | undefined
  /** With `rate`, if that counts cost: the rate. */
  readonly rate?: Rate | undefined
  /** Beside `rate`: the cost within its last `perMs`. It can exceed `count`. */
  readonly used?: number | undefined
  /** With `noWorker`: the queue has workers, but none for this kind. Empty: the job has no kind. */
  readonly kind?: string | undefined
  /** With `delay` and `retry`: its handler has postponed the job, so many times in all. */
  readonly postponements?: number | undefined
  /** With `delay`: the job has stored steps. So it sleeps, unless an operator has delayed it. */
  readonly isBetweenSteps?: boolean | undefined
  /** With `busy`: workers run the suspects of a crash apart, to find the job that causes it. */
  readonly isIsolating?: boolean | undefined
  /** Set if the job is due, and waits as its application has asked, such as for a budget or an approval. */
  readonly isPlanned?: boolean | undefined
  /** The id of the job that it waits for. */
  readonly heldBy?: string | undefined
  /** With `children`: a child has failed, so the job dies when the others have ended. */
  readonly willFail?: boolean | undefined
  /** The worker that has the job, or that is lost. */
  readonly worker?: string | undefined
}

/** The jobs of a queue with one reason, tenant and kind. The other fields are those of the longest wait. */
export interface QueueWait extends JobWaitFacts {
  readonly count: number
  /** Set if these are the jobs of all tenants or kinds that have no entry of their own. */
  readonly others?: 'tenants' | 'kinds' | undefined
  /** False: the queue is long, so `count` and `since` come from a sample of its jobs. */
  readonly isExact: boolean
  /** The id of that job. */
  readonly job?: string | undefined
  /** With `retry`: the last error of that job, if the broker has it in memory. */
  readonly error?: string | undefined
}
