import { JOB_WAIT_MS_MAX, type JobOutputItem, OUTPUT_CHUNKS_MAX, RECEIPT_LENGTH_MAX } from '@gomq/protocol'
import { digits, refuse, required, text, wholeNumber } from '../field.js'
import type { Operation } from '../operation.js'
import { CHOICE_FIELDS, type JobChoice, jobId } from '../parts/job-choice.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import { count, list, object, optional, type Shape } from '../shape.js'

const CURSOR_LENGTH_MAX = 64

/** Chunks that a worker adds to the output of its job. */
interface NewChunks {
  readonly id: string
  readonly receipt: string
  readonly sequence: number
  readonly chunks: readonly unknown[]
}

export const writeJobOutput: Operation<NewChunks, { readonly sequence: number }> = {
  method: 'POST',
  path: '/v1/jobs/output',
  jobValuesIn: 'request',
  permission: 'subscribe',
  summary: 'Adds chunks to the output of a running job of a queue. It is safe to send again.',
  input: {
    id: required(jobId('The id of the job.')),
    receipt: required(text(RECEIPT_LENGTH_MAX, 'The receipt from `POST /v1/groups/take`.')),
    sequence: required(wholeNumber(0, 2 ** 32, 'How many chunks and steps were written with this receipt before.')),
    chunks: required({
      schema: {
        type: 'array',
        minItems: 1,
        maxItems: OUTPUT_CHUNKS_MAX,
        description: `1 to ${OUTPUT_CHUNKS_MAX} JSON values.`,
      },
      parse: (value, name) =>
        Array.isArray(value) && value.length > 0 && value.length <= OUTPUT_CHUNKS_MAX
          ? value
          : refuse(`${name} is not a list of 1 to ${OUTPUT_CHUNKS_MAX} values`),
    }),
  },
  example: '{"id": ..., "receipt": ..., "sequence": 0, "chunks": [...]}',
  answer: {
    description: 'The chunks are stored durably.',
    shape: object<{ readonly sequence: number }>({ sequence: count('The `sequence` of the next write.') }),
  },
  problems: [403, 404, 409, 507],
}

type ItemJson = JobOutputItem & { readonly encoding?: 'base64' }

/** The next part of a job's output. */
interface JobChunks {
  readonly output: readonly ItemJson[]
  readonly job?: JobInfo
}

const ITEM: Shape<ItemJson> = {
  schema: {
    type: 'object',
    required: ['type', 'cursor'],
    properties: {
      type: { enum: ['chunk', 'reset'], description: 'After `reset`, forget all earlier chunks.' },
      value: { description: 'The chunk.' },
      encoding: { enum: ['base64'], description: 'Set if the chunk is bytes.' },
      cursor: { type: 'string', description: 'The `after` that resumes behind this item.' },
    },
  },
}

export const getJobChunks: Operation<
  JobChoice & { readonly after?: string | undefined; readonly waitMs?: number | undefined },
  JobChunks
> = {
  method: 'GET',
  path: '/v1/jobs/chunks',
  jobValuesIn: 'answer',
  permission: 'user',
  summary: 'The next page of the output of a job, for a client that does not read server-sent events.',
  input: {
    ...CHOICE_FIELDS,
    after: text(CURSOR_LENGTH_MAX, 'The cursor of the last item that the reader has.'),
    waitMs: digits(0, JOB_WAIT_MS_MAX, 'Milliseconds to wait for more output, or for the end of the job.'),
  },
  answer: {
    description: 'Some items; or, if the reader has them all, the job without its result.',
    shape: object<JobChunks>({ output: list(ITEM, 'In order.'), job: optional(JOB_SHAPE) }),
  },
  problems: [403, 404],
}
