import { GomqError } from '../errors.js'
import { shown } from '../text/shown-value.js'
import { jobErrorText } from './cancel-reasons.js'
import type { FailedChild } from './steps.js'

/** The error for whatever waits for a job that is dead or cancelled. */
export function failureOf({ id, state, error, code }: Omit<FailedChild, 'group'>, group: string): GomqError {
  if (state === 'cancelled')
    return new GomqError(
      'JOB_CANCELLED',
      `job ${id} was cancelled${error === null ? '' : `: ${jobErrorText({ group, state, error })}`}`,
    )
  const cause = Object.assign(new Error(error ?? 'the handler gave no reason'), code === null ? {} : { code })
  return new GomqError('JOB_DEAD', `job ${id} has failed for good: ${cause.message}`, { cause })
}

/** What a failed call throws. */
export function errorOfCall(name: string, child: FailedChild): GomqError {
  const { code, message, cause } = failureOf(child, child.group)
  return new GomqError(code, `the call ${shown(name)} has failed: ${message}`, cause === undefined ? {} : { cause })
}

/** The error for a call whose results cannot be read any more. */
export function lostChild(name: string): GomqError {
  return new GomqError(
    'NO_SUCH_JOB',
    `the job has lost a child of its call ${shown(name)}: that was erased or removed, job.suspend has replaced it, or your user may not read its queue; to call it again, retry the job from this step`,
  )
}
