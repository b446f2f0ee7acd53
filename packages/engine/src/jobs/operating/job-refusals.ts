import type { JobState } from '@gomq/protocol'
import { GomqError } from '@gomq/protocol'
import type { CommittedState } from '../../state/committed-state.js'
import type { Job } from '../../state/jobs/job.js'

/** What a caller can do with a job in each state. */
export const ADVICE: Readonly<Record<JobState, string>> = {
  delayed: 'runNow ends its wait',
  blocked: 'it runs when the jobs of its after have ended',
  queued: 'it runs when a worker is free',
  inWork: 'wait for its end, or cancel it',
  retrying: 'runNow ends its wait',
  done: 'add a new job to do the work again',
  dead: 'retry opens it again',
  cancelled: 'add a new job in its place',
}

/** Why a dead job can never run again; undefined: it can. */
export function whyDiscarded({ groups, policies }: CommittedState, { attributes, offset }: Job): string | undefined {
  const hasLetter =
    groups.get(attributes.group)?.dead.has(offset) && offset >= policies.deletedBeforeOf(attributes.topic)
  return hasLetter ? undefined : 'the dead job was discarded; add a new job'
}

/** The error for a job that was forgotten while a request waited. */
export function noLongerKept(): GomqError {
  return new GomqError('NO_SUCH_JOB', 'the job is no longer kept')
}

/** The error for a worker that wants to store something for a job that it no longer has. */
export function lost(job: Job | undefined): GomqError {
  if (job?.stage === 'cancelled') return new GomqError('JOB_CANCELLED', 'the job was cancelled; stop working on it')
  return new GomqError(
    'MESSAGE_REASSIGNED',
    'the value is not stored, because this worker no longer has the job; stop working on it',
  )
}

/** Runs a later step of a request, whose refusal can no longer be thrown. */
export function orFail(fail: (error: GomqError) => void, run: () => void): void {
  try {
    run()
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    fail(error)
  }
}
