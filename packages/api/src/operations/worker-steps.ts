import {
  GROUP_REASON_LENGTH_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_STEP_RESULTS_BYTES_MAX,
  STEP_ERROR_FIELDS_BYTES_MAX,
} from '@gomq/protocol'
import { anyValue, oneOf, required, text, wholeNumber } from '../field.js'
import type { Operation } from '../operation.js'
import { objectOf, STEP_NAME } from '../parts/step-waits.js'
import { count, list, literal, nullable, object, type Shapes, string } from '../shape.js'
import { writeJobOutput } from './job-output.js'

interface HeldJob {
  readonly id: string
  readonly receipt: string
}

/** What a step or a child has returned, as it is stored. */
interface StoredResult {
  readonly result: unknown
  readonly error: string | null
  readonly code: string | null
}

interface CallFailure {
  readonly code: string
  readonly error: string
  readonly childCode: string | null
}

/** The error of a step's function, which the handler has caught before it went on. */
interface ThrownError {
  readonly name: string
  readonly message: string
  readonly code: string | null
  readonly times: number
  readonly fields: string | null
}

interface ResumedStep {
  readonly name: string
  readonly kind: 'step' | 'call' | 'sleep'
  readonly results: readonly StoredResult[]
  readonly children: readonly string[]
  readonly failure: CallFailure | null
  readonly thrown: ThrownError | null
}

interface ResumedSteps {
  readonly steps: readonly ResumedStep[]
  readonly stepsLeft: number
  readonly resultBytes: number
}

interface NewError extends Omit<ThrownError, 'code' | 'fields'> {
  readonly code?: string | undefined
  readonly fields?: string | undefined
}

interface NewStep extends HeldJob {
  readonly sequence: number
  readonly resultBytes?: number | undefined
  readonly name: string
  readonly result?: unknown
  readonly resultError?: string | undefined
  readonly code?: 'INVALID_ARGUMENT' | 'MESSAGE_TOO_LARGE' | undefined
  readonly thrown?: NewError | undefined
  readonly durationMs?: number | undefined
}

interface StoredStep extends StoredResult {
  readonly sequence: number
  readonly resultBytes: number
}

const { id, receipt, sequence } = writeJobOutput.input

const RESULT: Shapes<StoredResult> = {
  result: { schema: { description: 'The stored value. Give it to the handler, also in the run that has made it.' } },
  error: nullable(string('Set if the work is done, but its result could not be stored.')),
  code: nullable(string('The `code` of that error.')),
}

const resultBytes = count('The `resultBytes` of the next `POST /v1/jobs/steps`.')

export const resumeJobSteps: Operation<HeldJob, ResumedSteps> = {
  method: 'POST',
  path: '/v1/jobs/steps/resume',
  jobValuesIn: 'answer',
  permission: 'user',
  summary:
    "Gives a worker the steps that earlier runs of its job have stored, and stores which calls have failed. Send it before a run's first step. It is safe to send again.",
  input: { id, receipt },
  example: '{"id": ..., "receipt": ...}',
  answer: {
    description: 'The handler takes none of these steps again, except for a further try of one with `thrown`.',
    shape: object<ResumedSteps>({
      steps: list(
        object<ResumedStep>({
          name: string(),
          kind: literal(['step', 'call', 'sleep']),
          results: list(object<StoredResult>(RESULT), 'One for a step, and one for each child of a call.'),
          children: list(string(), "The ids of a call's children."),
          failure: nullable(
            object<CallFailure>(
              {
                code: string('`JOB_DEAD` or `JOB_CANCELLED`; `NO_SUCH_JOB` if the job has lost a child.'),
                error: string(),
                childCode: nullable(string("The `code` of the child's error.")),
              },
              'Set if a call has no results.',
            ),
          ),
          thrown: nullable(
            object<ThrownError>(
              {
                name: string(),
                message: string(),
                code: nullable(string()),
                fields: nullable(string()),
                times: count('So many tries of the step in this run get the error. A further one runs.'),
              },
              'Set if the step is not done, and has no result: an earlier run has caught this error, and gone on.',
            ),
          ),
        }),
      ),
      stepsLeft: count('How many more steps the job may take.'),
      resultBytes,
    }),
  },
  problems: [403, 404, 409, 507],
}

export const storeJobStep: Operation<NewStep, StoredStep> = {
  method: 'POST',
  path: '/v1/jobs/steps',
  jobValuesIn: 'answer',
  permission: 'subscribe',
  summary: 'Stores a named step of a running job, even if its result cannot be stored. It is safe to send again.',
  input: {
    id,
    receipt,
    sequence,
    resultBytes: wholeNumber(0, JOB_STEP_RESULTS_BYTES_MAX, 'From the last answer about the steps of this job.'),
    name: STEP_NAME,
    result: anyValue('What the step has returned, as any JSON value.'),
    resultError: text(GROUP_REASON_LENGTH_MAX, 'In place of `result`: why the worker cannot send it.'),
    code: oneOf(['INVALID_ARGUMENT', 'MESSAGE_TOO_LARGE'], 'The code of `resultError`.', 'INVALID_ARGUMENT'),
    thrown: objectOf<NewError>(
      {
        name: required(text(JOB_NAME_BYTES_MAX, 'The type of the error.')),
        message: required(text(GROUP_REASON_LENGTH_MAX, 'Its message.')),
        code: text(JOB_NAME_BYTES_MAX, 'Its code.'),
        fields: text(STEP_ERROR_FIELDS_BYTES_MAX, 'Its other fields, as the text of a JSON object.'),
        times: required(
          wholeNumber(1, 2 ** 32, 'How many tries of this step have failed, with those that were stored.'),
        ),
      },
      'In place of `result`: the error of the step. Store it only if the handler has caught it, before its next step, call or sleep.',
    ),
    durationMs: wholeNumber(0, 2 ** 32, 'For how long the step has run.'),
  },
  example: '{"id": ..., "receipt": ..., "sequence": 0, "name": ..., "result": ...}',
  answer: {
    description: 'The step is stored durably.',
    shape: object<StoredStep>({ ...RESULT, sequence: count('The `sequence` of the next write.'), resultBytes }),
  },
  problems: [403, 404, 409, 507],
}
