import { CHILD_FAILURE_RULES, JOB_AFTER_MAX, JOB_CHECKPOINT_BYTES_MAX, RECEIPT_LENGTH_MAX } from '@gomq/protocol'
import { anyValue, oneOf, required, text } from '../field.js'
import type { Operation } from '../operation.js'
import { attemptCost } from '../parts/attempt-cost.js'
import { CHOICE_FIELDS, type JobChoice, jobIds } from '../parts/job-choice.js'
import { type CheckedChild, NEW_CHILDREN, type NewQueueJob } from '../parts/new-job.js'
import { STEP_WAITS, type StepWait } from '../parts/step-waits.js'
import { writtenOutput } from '../parts/written-output.js'
import { literal, object, optional, string } from '../shape.js'
import { runJob } from './queues.js'

/** What a worker lets its job wait for. */
interface NewSuspension<Child = Omit<NewQueueJob, 'followUpOf'>> {
  readonly receipt: string
  readonly after?: readonly string[] | undefined
  readonly children?: readonly Child[] | undefined
  readonly steps?: readonly StepWait[] | undefined
  readonly duplicates?: readonly string[] | undefined
  readonly onChildFailure?: (typeof CHILD_FAILURE_RULES)[number] | undefined
  readonly checkpoint?: unknown
  readonly sequence?: number | undefined
  readonly exclusive?: boolean | undefined
  readonly cost?: number | undefined
}

interface Suspended {
  readonly isChanged: true
  readonly warning?: string | undefined
}

export const suspendJob: Operation<NewSuspension, Suspended, NewSuspension<CheckedChild>> = {
  method: 'POST',
  path: '/v1/jobs/suspend',
  jobValuesIn: 'request',
  permission: 'subscribe',
  summary:
    'Ends the lease of a running job of a queue, and blocks the job until other jobs have finished. It is safe to send again. After `INVALID_ARGUMENT`, as for a cycle of jobs, settle the job as `dead`.',
  input: {
    receipt: required(text(RECEIPT_LENGTH_MAX, 'The receipt from `POST /v1/groups/take`.')),
    after: jobIds(
      JOB_AFTER_MAX,
      'The ids of the jobs that must finish first. They replace its earlier children. Give this, `children` or both; or else `steps`.',
    ),
    children: NEW_CHILDREN,
    steps: STEP_WAITS,
    duplicates: jobIds(JOB_AFTER_MAX, "The ids in `after` to spare when this job's flow is cancelled or removed."),
    onChildFailure: oneOf(
      CHILD_FAILURE_RULES,
      'As in `POST /v1/jobs`. The default is `fail`, and with `steps` it is `run`.',
    ),
    checkpoint: anyValue(`Any JSON value of up to ${JOB_CHECKPOINT_BYTES_MAX} bytes, which the next run gets.`),
    sequence: writtenOutput,
    cost: attemptCost,
    exclusive: oneOf(
      [true, false],
      'Whether the job keeps its key and its `unique` name until it has finished. A job with a key must give it, unless it is exclusive already, or the key is its name. Otherwise it is true by default.',
    ),
  },
  example: '{"receipt": ..., "children": [{"queue": ..., "body": ...}], "checkpoint": ...}',
  answer: {
    description: runJob.answer.description,
    shape: object<Suspended>({
      isChanged: literal([true]),
      warning: optional(string('Set if a `cost` holds back no job.')),
    }),
  },
  problems: [403, 404, 409, 507],
}

export const completeJob: Operation<JobChoice & { readonly result?: unknown }, { readonly isChanged: true }> = {
  ...runJob,
  path: '/v1/jobs/complete',
  jobValuesIn: 'request',
  summary:
    'Makes a waiting job of a queue done, without running it. The user must be allowed to work on the queue, or to administer it.',
  input: { ...CHOICE_FIELDS, result: anyValue('The result of the job, as any JSON value.') },
  example: '{"id": ..., "result": ...}',
}
