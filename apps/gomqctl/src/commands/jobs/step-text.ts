import type { JobInfo, StepInfo } from '@gomq/api'
import { GomqError } from '@gomq/protocol'
import { ask } from '../../connecting/admin.js'
import { timeText } from '../../output/format.js'
import { shortDurationText } from '../../output/units.js'
import type { GlobalOptions } from '../../program/options.js'

/** Characters of a result, and children of a call, in the line of a step. */
const RESULT_LENGTH_MAX = 200
const CHILDREN_SHOWN = 3

/** The named steps of a job. None if it is erased, or its broker is of a release without steps. */
export async function stepsOf(
  globals: GlobalOptions,
  job: JobInfo,
  valueLength?: number,
): Promise<readonly StepInfo[]> {
  if (job.queue == null) return []
  try {
    return (await ask(globals, 'getJobSteps', { id: job.id, valueLength })).steps
  } catch (error) {
    if (error instanceof GomqError && ['NO_SUCH_JOB', 'INVALID_ARGUMENT'].includes(error.code)) return []
    throw error
  }
}

/** A line for each named step of a job. */
export async function aboutSteps(globals: GlobalOptions, job: JobInfo): Promise<string[]> {
  const steps = await stepsOf(globals, job, RESULT_LENGTH_MAX)
  const lineOf = (step: StepInfo) =>
    `    ${timeText(step.startedAt)} ${JSON.stringify(step.name)}: ${outcomeText(step)}`
  return steps.length === 0 ? [] : [`  steps: ${steps.length}`, ...steps.map(lineOf)]
}

function outcomeText({ kind, durationMs, result, resultLength, error, children }: StepInfo): string {
  const duration = shortDurationText(durationMs)
  if (kind === 'sleep') return `a sleep of ${duration}`
  if (kind === 'call') {
    const more = children.length > CHILDREN_SHOWN ? ` and ${children.length - CHILDREN_SHOWN} more` : ''
    const called = children.length === 0 ? '' : ` of ${children.slice(0, CHILDREN_SHOWN).join(', ')}${more}`
    return `a call${called}${error === null ? '' : `, failed: ${error}`}`
  }
  if (error !== null) return `took ${duration}, result not stored: ${error}`
  if (result === null) return `took ${duration}`
  return `took ${duration}, result: ${resultLength === undefined ? JSON.stringify(result) : `${result}…`}`
}
