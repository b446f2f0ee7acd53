import { GomqError } from '../errors.js'
import { GROUP_REASON_LENGTH_MAX } from '../limits.js'
import { addedLater, bytes, integer, list, message, nullable, oneOf, text } from '../packets/field.js'
import { JOB_AFTER_MAX, JOB_NAME_BYTES_MAX, JOB_STEPS_MAX, type ListedJob } from '../packets/job.js'
import { tuple } from '../packets/tuple.js'
import { refuse } from '../refuse.js'
import { shown } from '../text/shown-value.js'
import { decodeMsgpack, encodeMsgpack } from '../wire/msgpack.js'
import type { PackedResult } from './job-result.js'

/** The most bytes that the results of a job's steps have together. Its worker has them in memory. */
export const JOB_STEP_RESULTS_BYTES_MAX: number = 64 * 1024 * 1024

/** The longest name of a step, in characters. */
export const STEP_NAME_LENGTH_MAX = 256

/** Upper bound for the bytes of a step's record besides its result. */
export const STEP_OVERHEAD_BYTES: number = 8 * 1024

/** The most bytes of a stored error's fields. They count towards {@link STEP_OVERHEAD_BYTES}. */
export const STEP_ERROR_FIELDS_BYTES_MAX = 2048

/** The child that has failed a call. */
export type FailedChild = Pick<ListedJob, 'id' | 'group' | 'code' | 'error'> & { readonly state: 'dead' | 'cancelled' }

/** The error of a step's function, which the handler has caught before it went on. */
interface ThrownError {
  readonly name: string
  readonly message: string
  readonly code: string | null
  /** How many tries under this name have failed. A further one runs. */
  readonly times: number
  /** Its other fields, as the text of a JSON object. Only workers read it. */
  readonly fields?: string | null | undefined
}

/** A named step of a job, as the log has it (docs/decisions/0126). A later one of the same name replaces it. */
export interface Step {
  readonly name: string
  readonly kind: 'step' | 'call' | 'sleep'
  /** In ms since 1970. */
  readonly startedMs: number
  /** For how long its function ran, or how long the sleep is; 0 for a call. */
  readonly durationMs: number
  /** One for a `step`. An imported call has one for each child, which counts if that child's id is empty. */
  readonly results: PackedResult[]
  /** The ids of a call's children, which have its results. */
  readonly children: string[]
  /** Set once a worker has seen that a call has failed. The job may forget that child afterwards. */
  readonly failure: FailedChild | null
  /** Set in place of the result of a `step`. */
  readonly thrown?: ThrownError | null | undefined
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)
const word = text(JOB_NAME_BYTES_MAX)
const [code, error] = [nullable(message(JOB_NAME_BYTES_MAX)), nullable(message(GROUP_REASON_LENGTH_MAX))]

const stepField = tuple<Step>({
  name: text(STEP_NAME_LENGTH_MAX),
  kind: oneOf('step', 'call', 'sleep'),
  startedMs: counter,
  durationMs: counter,
  results: list(tuple<PackedResult>({ value: nullable(bytes), code, error }), JOB_AFTER_MAX),
  children: list(word, JOB_AFTER_MAX),
  failure: nullable(
    tuple<FailedChild>({
      id: word,
      group: message(JOB_NAME_BYTES_MAX),
      state: oneOf('dead', 'cancelled'),
      code,
      error,
    }),
  ),
  thrown: addedLater(
    tuple<ThrownError>({
      name: message(JOB_NAME_BYTES_MAX),
      message: message(GROUP_REASON_LENGTH_MAX),
      code,
      times: counter,
      fields: addedLater(text(STEP_ERROR_FIELDS_BYTES_MAX)),
    }),
  ),
})

/** The record of a step. */
export function encodeStep(step: Pick<Step, 'name' | 'kind' | 'startedMs'> & Partial<Step>): Uint8Array {
  return encodeMsgpack(stepField.encode({ durationMs: 0, results: [], children: [], failure: null, ...step }))
}

/** The results are views of the record. @throws GomqError MALFORMED_FRAME */
export function decodeStep(record: Uint8Array): Step {
  return stepField.decode(decodeMsgpack(record), 'a step')
}

/** The steps of a job by name, in the order in which each was first stored. @throws GomqError MALFORMED_FRAME */
export function stepsIn(records: readonly Uint8Array[]): Map<string, Step> {
  return new Map(records.map(decodeStep).map((step) => [step.name, step]))
}

/** What the readers of a job see of a step. A call's results are its children's, which have their own permissions. */
export function shownResultOf({ kind, results, failure, thrown }: Step): PackedResult {
  if (thrown) return { value: null, code: thrown.code, error: thrown.message }
  const own = kind === 'step' ? results[0] : undefined
  const { code = null, error = null } = failure ?? own ?? {}
  return { value: own?.value ?? null, code, error }
}

/** The ids of the children from which a run of the job still reads the end of this call. */
export function neededChildrenOf({ children, failure }: Pick<Step, 'children' | 'failure'>): string[] {
  return failure === null ? children.filter((id) => id !== '') : []
}

/** @throws GomqError INVALID_ARGUMENT */
export function checkStepName(name: unknown): asserts name is string {
  if (typeof name !== 'string' || name === '' || name.length > STEP_NAME_LENGTH_MAX || /\p{Surrogate}/u.test(name))
    refuse(`the name of a step is ${shown(name)}; it must be text of 1 to ${STEP_NAME_LENGTH_MAX} characters`)
}

/** The error for a step that a job cannot have any more. */
export function tooManySteps(name: string): GomqError {
  return new GomqError(
    'LIMIT_EXCEEDED',
    `the step ${shown(name)} is refused, because a job has at most ${JOB_STEPS_MAX} steps; use a checkpoint for a long loop, or give parts of the work to children`,
    { retriable: false },
  )
}

/**
 * What is stored of a step's result. A step that has succeeded always counts, so one result too many becomes an error.
 * @param usedBytes  of the results of the job's earlier steps
 */
export function withinStepBytes(result: PackedResult, usedBytes: number): PackedResult {
  if (usedBytes + (result.value?.byteLength ?? 0) <= JOB_STEP_RESULTS_BYTES_MAX) return result
  const error = `the results of the job's steps would have more than ${JOB_STEP_RESULTS_BYTES_MAX} bytes; keep large data in your own store, and return its key`
  return { value: null, code: 'MESSAGE_TOO_LARGE', error }
}
