import type { FailureDetails } from '@gomq/protocol'
import { JOB_SUSPENDED_RUNS_MAX, workerText } from '@gomq/protocol'
import type { JobInfo } from './job-info.js'

/** All that is known of one attempt, or of its part up to a suspension. Times are in ms since 1970. */
export interface JobAttempt {
  /** It starts at 1 again after a suspension, and after an operator has retried the job. */
  readonly attempt: number
  /** With host and process, for people. */
  readonly worker: string | null
  readonly startedAt: number | null
  readonly finishedAt: number | null
  /** Null: it has not failed. */
  readonly error: string | null
  readonly hasSuspended?: true
  /** It stands for any number of runs that the broker has not kept, and has only their log lines. */
  readonly isLeftOut?: true
  readonly details?: FailureDetails | undefined
  readonly logs: { readonly at: number; readonly text: string }[]
}

/** Joins the failures, suspensions, last run and log lines of a job into its attempts, the oldest first. */
export function attemptsOf(job: JobInfo): JobAttempt[] {
  const runs = keptRunsOf(job)
  /** What is left out before each run, and after the last. */
  const gaps = Array.from({ length: runs.length + 1 }, (): JobAttempt[] => [])
  for (const { attempt, at, text } of job.logs ?? []) {
    const own = runs.find(
      (run) => run.attempt === attempt && (run.startedAt ?? at) <= at && at <= (run.finishedAt ?? at),
    )
    const gap = gaps[runs.findLastIndex(({ finishedAt }) => finishedAt !== null && finishedAt <= at) + 1]!
    if (own === undefined && gap.at(-1)?.attempt !== attempt) gap.push(leftOut(attempt))
    const { logs } = own ?? gap.at(-1)!
    logs.push({ at, text })
  }
  return gaps.flatMap((gap, index) => {
    const run = runs[index]
    if (run === undefined) return gap
    // A job in a list has no history, so nothing is left out of it.
    const hasNote = gap.length === 0 && job.failures !== undefined && mayFollowGap(job, run, runs[index - 1])
    return hasNote ? [leftOut(run.attempt), run] : [...gap, run]
  })
}

/** The note for an entry with `isLeftOut`. */
export function leftOutText({ logs }: JobAttempt): string {
  return logs.length === 0 ? 'runs may be left out here' : 'runs are left out here, apart from their log'
}

function leftOut(attempt: number): JobAttempt {
  return { attempt, worker: null, startedAt: null, finishedAt: null, error: null, isLeftOut: true, logs: [] }
}

/** Whether a number of an attempt is missing before a run, or the job had no room to keep a suspension. */
function mayFollowGap(
  { logs = [], suspensions = [] }: JobInfo,
  run: JobAttempt,
  before: JobAttempt | undefined,
): boolean {
  if (run.attempt > 1) return run.attempt > (before === undefined || before.hasSuspended ? 1 : before.attempt + 1)
  if (run.hasSuspended || suspensions.length === 0 || before === undefined) return false
  return [...logs, ...suspensions].filter(({ at }) => at <= before.finishedAt!).length >= JOB_SUSPENDED_RUNS_MAX
}

function keptRunsOf(job: JobInfo): JobAttempt[] {
  const failed = (job.failures ?? []).map(
    ({ attempt, at, clientId, startedAt = null, error, details, ...process }): JobAttempt => ({
      attempt,
      startedAt,
      finishedAt: at,
      error,
      details,
      logs: [],
      worker: clientId ? workerText(clientId, process) : null,
    }),
  )
  const suspended = (job.suspensions ?? []).map(
    ({ attempt, startedAt, at, worker, ...process }): JobAttempt => ({
      attempt,
      startedAt,
      finishedAt: at,
      error: null,
      hasSuspended: true,
      logs: [],
      worker: worker ? workerText(worker, process) : null,
    }),
  )
  const attempts = [...suspended, ...failed].sort((a, b) => a.finishedAt! - b.finishedAt!)
  const { state, begunAt = null, worker } = job
  const last = attempts.at(-1)
  const hasSucceeded = state === 'done' && job.attempt > 0 && job.completedBy === undefined
  const isCurrent = state === 'inWork' || hasSucceeded
  // A job that was postponed or cancelled while it ran has a start behind its last failure.
  if (!isCurrent && (begunAt ?? 0) <= (last?.finishedAt ?? 0)) return attempts
  attempts.push({
    attempt: (!isCurrent && job.startedAttempt) || job.attempt,
    worker: worker ? workerText(worker, job) : null,
    startedAt: begunAt,
    finishedAt: hasSucceeded ? job.at : null,
    error: null,
    logs: [],
  })
  return attempts
}
