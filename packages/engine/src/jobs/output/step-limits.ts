import {
  decodeStep,
  FEATURE_LEVEL_STEPS,
  GomqError,
  JOB_STEP_RESULTS_BYTES_MAX,
  JOB_STEPS_MAX,
  refuse,
} from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import { needFeatureLevel } from '../../context/feature-gate.js'

// A worker keeps to the limits of a job before it runs a step. These bounds only stop one that does not. They are
// higher, because a failed call has several records, and a record has more than its result.
const RECORDS_MAX = 3 * JOB_STEPS_MAX
const BYTES_MAX = 2 * JOB_STEP_RESULTS_BYTES_MAX

/** Checks that a job may store these further records. @throws GomqError LIMIT_EXCEEDED, UNSUPPORTED_FEATURE */
export function admitSteps(context: EngineContext, rowId: number, count: number, bytes: number): void {
  const stored = context.jobs.outputs.of(rowId)?.steps ?? { count: 0, bytes: 0 }
  if (stored.count + count > RECORDS_MAX || stored.bytes + bytes > BYTES_MAX)
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `a job has at most ${JOB_STEPS_MAX} steps, whose results have at most ${JOB_STEP_RESULTS_BYTES_MAX} bytes; nothing is stored`,
      { subcode: 'OUTPUT_LIMIT' },
    )
  needLevelOfSteps(context)
}

/** @throws GomqError UNSUPPORTED_FEATURE */
export function needLevelOfSteps(context: EngineContext): void {
  needFeatureLevel(context, FEATURE_LEVEL_STEPS, 'a named step', context.delivery.nowMs)
}

/** Each later run of the job decodes the record. @throws GomqError INVALID_ARGUMENT */
export function checkStepRecord(record: Uint8Array): void {
  try {
    decodeStep(record)
  } catch (error) {
    refuse(`the record of a step is malformed: ${GomqError.from(error).message}`)
  }
}
