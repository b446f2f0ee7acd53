import {
  type ErrorCode,
  GomqError,
  GROUP_ACK_TIMEOUT_MS_MAX,
  GROUP_ACK_TIMEOUT_MS_MIN,
  GROUP_DELAY_MS_MAX,
  GROUP_DETAIL_LENGTH_MAX,
  GROUP_REASON_LENGTH_MAX,
  HOST_LENGTH_MAX,
  JOB_KIND_BYTES_MAX,
  JOB_LOG_LINE_LENGTH_MAX,
  JOB_LOG_LINES_MAX,
  JOB_NAME_BYTES_MAX,
  JOB_PROGRESS_BYTES_MAX,
  logLineOf,
  RECEIPT_LENGTH_MAX,
  type SettleOutcome,
  TAKE_MESSAGES_MAX,
  TAKE_WAIT_MS_MAX,
  WORKER_KINDS_MAX,
} from '@gomq/protocol'
import type { Field } from '../field.js'
import {
  anyValue,
  bodySchema,
  oneOf,
  parseFields,
  type RequiredField,
  refuse,
  required,
  text,
  wholeNumber,
  withDefault,
} from '../field.js'
import type { JsonSchema } from '../json-schema.js'
import type { Defaulted, Fields, Operation } from '../operation.js'
import { milliseconds } from '../parts/amount.js'
import { attemptCost } from '../parts/attempt-cost.js'
import { groupName, queueName } from '../parts/group-fields.js'
import { jobIds } from '../parts/job-choice.js'
import { MESSAGE_SHAPES, type MessageJson } from '../parts/stored-message.js'
import { writtenOutput } from '../parts/written-output.js'
import { boolean, count, list, literal, nullable, object, optional, type Shape, string } from '../shape.js'

/** The longest time in which a worker may stop a handler that has passed its time limit. */
const GRACE_MS_MAX = 60_000

/** Which messages a worker wants, and for how long. */
export interface TakeInput {
  /** The group. Give this or `queue`. */
  readonly name?: string | undefined
  readonly queue?: string | undefined
  /** For a queue: only jobs of these kinds; all jobs by default. */
  readonly kinds?: readonly string[] | undefined
  /** The most messages, 1 to 100; 1 by default. */
  readonly max?: number | undefined
  /** The most further messages, which the worker starts later or returns; 0 by default. */
  readonly prefetch?: number | undefined
  /** How long to wait for a first message, up to 20,000 ms; 0 by default. */
  readonly waitMs?: number | undefined
  /** How long the worker has each message; the group's `ackTimeoutMs` by default. */
  readonly leaseMs?: number | undefined
  /** Time to stop a handler after its job's time limit, up to 60,000 ms; 0 by default. */
  readonly graceMs?: number | undefined
  /** The worker's machine or container, for operators; its address by default. */
  readonly host?: string | undefined
  /** The id of its process. It tells the workers of one host apart. */
  readonly pid?: number | undefined
}

/** A message that a worker has taken. */
export interface TakenItem extends MessageJson {
  /** Names this delivery when it is extended or settled. */
  readonly receipt: string
  /** 1 for the first attempt. */
  readonly attempt: number
  /** The `attempt` whose failure is final. */
  readonly maxAttempts?: number
  /** How many earlier attempts count as interruptions, and not as failures. Missing: none. */
  readonly interruptions?: number
  /** That of the job or its group, if one has it. */
  readonly maxInterruptions?: number
  /** Present if the message runs at most once, so that a hand-over would make it dead. */
  readonly runsOnce?: true
  /** Present if the message is prefetched: it may start only within so many ms after the request was sent. */
  readonly startWithinMs?: number
  /** Present if the payload was sent as bytes, and `value` is their text in UTF-8. */
  readonly isBytes?: true
  readonly hasBytes?: true
  /** Present if the message is a job. */
  readonly id?: string
  /** Present if it is the job of a queue, and has a kind. */
  readonly kind?: string
  /** Present if the job has a time limit. After this time and `graceMs` its lease ends, even if it is extended. */
  readonly attemptTimeoutMs?: number
  /** How often the job was postponed. Missing: never. */
  readonly postponements?: number
  /** Present if an earlier attempt of the job has saved a checkpoint. */
  readonly checkpoint?: unknown
  /** Present if the group has tenants, or if the job of a queue has one. */
  readonly tenant?: string
  /** After so many ms the attempt counts as failed, unless the message is settled or its lease is extended. */
  readonly leaseMs: number
  readonly topic: string
}

/** The answer to a request that takes messages. */
export interface TakenItems {
  readonly items: readonly TakenItem[]
  /** Present if there are items, and the next request may get prefetched messages. */
  readonly mayPrefetch?: true | undefined
}

/** Leases to extend. */
export interface ExtendInput {
  readonly receipts: readonly string[]
  /** From now; by default the group's `ackTimeoutMs`, or the rest of a lease if that is longer. */
  readonly leaseMs?: number | undefined
  /** For those messages that are jobs: how far they are, as any JSON value. */
  readonly progress?: unknown
  /** Lines for the log of a job. */
  readonly log?: readonly string[] | undefined
  /** With one receipt: what its attempt has cost so far, in all. */
  readonly cost?: number | undefined
}

/** The outcome of a message that a worker has taken. */
export interface SettleItem {
  readonly receipt: string
  readonly outcome: SettleOutcome
  /** For `retry` and `returned`: the time until the next delivery. */
  readonly delayMs?: number | undefined
  /** For `returned` with `delayMs`: whether the message's tenant is paused for that time. */
  readonly wholeTenant?: boolean | undefined
  /** The same for the whole group. */
  readonly wholeGroup?: boolean | undefined
  /** For `returned` without `delayMs`: whether a closing worker has stopped the job. */
  readonly handOver?: boolean | undefined
  /** Whether the worker confirms the job's death, if this outcome is one. */
  readonly confirmsDeath?: boolean | undefined
  /** For `retry` and `dead`: why the attempt has failed. */
  readonly reason?: string | undefined
  /** With `reason` or `resultError`: the code of the error. */
  readonly code?: string | undefined
  /** With `reason`: the stack trace of the error. */
  readonly stack?: string | undefined
  /** With `reason`: the errors that have caused it, one in each line, the nearest first. */
  readonly causes?: string | undefined
  /** For `retry`: whether the attempt has failed because a full broker refused a job. */
  readonly lacksRoom?: boolean | undefined
  /** For `done`: whether it counts although later attempts have started. */
  readonly late?: boolean | undefined
  /** For `done`: the result of a job, as any JSON value. */
  readonly result?: unknown
  /** For `done`, in place of `result`: why it cannot be stored. A reader of the result gets this error. */
  readonly resultError?: string | undefined
  /** For `done`: the `sequence` from the answer to the last write of output. */
  readonly sequence?: number | undefined
  /** Lines for the log of a job. */
  readonly log?: readonly string[] | undefined
  /** What the attempt has cost, in all. */
  readonly cost?: number | undefined
}

/** What a request has done with one receipt. */
export interface ReceiptAnswer {
  /** Null: the item had none. */
  readonly receipt: string | null
  readonly ok: boolean
  /** Why it is not `ok`. */
  readonly code?: ErrorCode
  readonly detail?: string
}

/** One answer for each receipt, in the order of the request. */
export interface ReceiptAnswers {
  readonly items: readonly ReceiptAnswer[]
  readonly warning?: string | undefined
}

/** A request for the unheard deaths of a queue. */
interface DeathsInput {
  readonly queue: string
  readonly heard?: readonly string[] | undefined
  readonly max?: number | undefined
}

interface DeadJobs {
  readonly ids: readonly string[]
}

/** An item of a request that is not valid. The other items count all the same. */
export interface InvalidItem {
  readonly receipt: string | null
  readonly error: GomqError
}

const receipt = required(text(RECEIPT_LENGTH_MAX, 'The receipt from `POST /v1/groups/take`.'))

const leaseMs = (byDefault: string) =>
  milliseconds(
    GROUP_ACK_TIMEOUT_MS_MIN,
    GROUP_ACK_TIMEOUT_MS_MAX,
    `Milliseconds from now after which the attempt counts as failed; by default ${byDefault}.`,
  )

const log: Field<readonly string[]> = {
  schema: {
    type: 'array',
    items: { type: 'string' },
    description: `Lines for the log of a job. It keeps the newest ${JOB_LOG_LINES_MAX}, cut to ${JOB_LOG_LINE_LENGTH_MAX} characters.`,
  },
  parse: (value, name) =>
    Array.isArray(value) && value.every((line) => typeof line === 'string')
      ? value.slice(-JOB_LOG_LINES_MAX).map(logLineOf)
      : refuse(`${name} is not a list of texts`),
}

const kind = text(JOB_KIND_BYTES_MAX, 'A kind of job.')

const kinds: Field<readonly string[]> = {
  schema: {
    type: 'array',
    items: kind.schema,
    minItems: 1,
    maxItems: WORKER_KINDS_MAX,
    description: 'For a queue: only jobs of these kinds; all jobs by default.',
  },
  parse: (value, name) =>
    Array.isArray(value) && value.length > 0 && value.length <= WORKER_KINDS_MAX
      ? value.map((each, at) => kind.parse(each, `${name}[${at}]`))
      : refuse(`${name} is not a list of 1 to ${WORKER_KINDS_MAX} texts; leave it out to take jobs of all kinds`),
}

/** A long stack trace must not keep a failure from counting. */
const cutText = (lengthMax: number, what: string): Field<string> => ({
  schema: { type: 'string', description: `${what}. The first ${lengthMax} characters are kept.` },
  parse: (value, name) =>
    typeof value === 'string'
      ? value.slice(0, lengthMax).replace(/\p{Surrogate}/gu, '\ufffd')
      : refuse(`${name} is not text`),
})

const SETTLE_FIELDS: Fields<SettleItem> = {
  receipt,
  outcome: required(
    oneOf(
      ['done', 'retry', 'dead', 'returned'],
      '`retry`: the attempt has failed. `dead`: it becomes a dead letter at once. `returned`: the attempt does not count.',
    ),
  ),
  delayMs: milliseconds(
    0,
    GROUP_DELAY_MS_MAX,
    "For `retry` and `returned`: milliseconds until the next delivery; by default the group's delay, or none.",
  ),
  wholeTenant: oneOf(
    [true, false],
    "For `returned` with `delayMs`: whether the message's tenant is paused for that time.",
  ),
  wholeGroup: oneOf([true, false], 'The same for the whole group.'),
  handOver: oneOf(
    [true, false],
    'For `returned` without `delayMs`: whether the worker is closing, and has stopped the job. The job then keeps its place, and does not expire. If it `runsOnce`, it is dead instead.',
  ),
  confirmsDeath: oneOf(
    [true, false],
    'Whether the worker confirms it with `POST /v1/jobs/deaths` if the job of a queue dies of this outcome. If it does not within `ackTimeoutMs`, a worker is notified.',
  ),
  log,
  reason: cutText(GROUP_REASON_LENGTH_MAX, 'For `retry` and `dead`: why'),
  code: cutText(JOB_NAME_BYTES_MAX, 'With `reason` or `resultError`: the code of the error'),
  stack: cutText(GROUP_DETAIL_LENGTH_MAX, 'With `reason`: the stack trace of the error'),
  causes: cutText(GROUP_DETAIL_LENGTH_MAX, 'With `reason`: its causes, one in each line, the nearest first'),
  lacksRoom: oneOf(
    [true, false],
    'For `retry` without `delayMs`: whether the attempt has failed because the broker lacked memory or disk space. It then does not count, unless `maxAttempts` is 1.',
  ),
  late: oneOf(
    [true, false],
    'For `done`: whether it counts although later attempts have begun. It does not while a worker with a connection has the message, or any worker has one with a key.',
  ),
  result: anyValue(
    'For `done`: the result of a job, as any JSON value. If it cannot be stored, the job is done, and says why it has no result. Ignored if the message is not a job.',
  ),
  resultError: cutText(
    GROUP_REASON_LENGTH_MAX,
    'For `done`, in place of `result`: why it cannot be stored. A reader of the result gets this error',
  ),
  sequence: writtenOutput,
  cost: attemptCost,
}

const RECEIPT_ANSWERS: Shape<ReceiptAnswers> = object<ReceiptAnswers>({
  warning: optional(string('Why a `progress` or a `result` was dropped, or a `cost` holds back no job.')),
  items: list(
    object<ReceiptAnswer>({
      receipt: nullable(string()),
      ok: boolean(),
      code: optional(
        string(
          '`MESSAGE_REASSIGNED`: the receipt no longer holds its message. `JOB_CANCELLED`: stop the work. `INVALID_ARGUMENT`, `MESSAGE_TOO_LARGE`, `NOT_AUTHORIZED`: the item has changed nothing.',
        ) as Shape<ErrorCode>,
      ),
      detail: optional(string('A human-readable explanation.')),
    }),
    'In the order of the request.',
  ),
})

export const takeMessages: Operation<TakeInput, TakenItems, Defaulted<TakeInput, 'max' | 'waitMs'>> = {
  method: 'POST',
  path: '/v1/groups/take',
  jobValuesIn: 'answer',
  permission: 'subscribe',
  summary:
    'Leases messages of a group, or jobs of a queue. No other consumer gets them until they are settled or the lease expires.',
  input: {
    name: groupName('The group. Give this or `queue`.'),
    queue: queueName('The queue, created if needed.'),
    kinds,
    max: withDefault(
      wholeNumber(
        1,
        TAKE_MESSAGES_MAX,
        'Maximum number of messages. Several have at most 8 MiB as stored, and more as JSON.',
      ),
      1,
    ),
    prefetch: wholeNumber(
      0,
      TAKE_MESSAGES_MAX,
      `Maximum number of further messages, which the worker starts later or returns. They follow the first \`max\`, and have \`startWithinMs\`. An answer has at most ${TAKE_MESSAGES_MAX} messages in all.`,
    ),
    waitMs: withDefault(milliseconds(0, TAKE_WAIT_MS_MAX, 'Milliseconds to wait for a first message.'), 0),
    leaseMs: leaseMs("the group's `ackTimeoutMs`"),
    graceMs: milliseconds(
      0,
      GRACE_MS_MAX,
      "Milliseconds that the worker needs to stop a handler. A job's `attemptTimeoutMs` ends its lease so much later.",
    ),
    host: text(HOST_LENGTH_MAX, "The worker's machine or container, for operators; its address by default."),
    pid: wholeNumber(0, 2 ** 32 - 1, 'The id of its process. It tells the workers of one host apart.'),
  },
  example: '{"name": ..., "max": 10, "waitMs": 20000}',
  answer: {
    description: 'The leased messages; none if the wait timed out.',
    shape: object<TakenItems>({
      mayPrefetch: optional(literal([true], 'Set if the answer has messages, and the next request may prefetch.')),
      items: list(
        object<TakenItem>({
          receipt: string('Names this delivery when it is extended or settled.'),
          attempt: count('1 for the first attempt.'),
          maxAttempts: optional(count('The `attempt` whose failure is final.')),
          interruptions: optional(count('How many earlier attempts count as interruptions. Missing: none.')),
          maxInterruptions: optional(count('That of the job or its group. Missing: an interruption is a failure.')),
          runsOnce: optional(literal([true], 'Set if it runs at most once, so that a hand-over would make it dead.')),
          startWithinMs: optional(
            count(
              'Set if the message is prefetched. Start it within so many milliseconds after you sent the request, or settle it as `returned`. Its attempt counts once you extend its lease, or settle it in another way.',
            ),
          ),
          leaseMs: count('Milliseconds until the lease ends.'),
          topic: string(),
          id: optional(string('The id of the job. Missing: the message is not a job.')),
          kind: optional(string('The kind of the job of a queue. Missing: it has none.')),
          postponements: optional(count('How often the job was postponed. Missing: never.')),
          checkpoint: optional({ schema: { description: 'What an earlier attempt of the job has saved last.' } }),
          attemptTimeoutMs: optional(
            count("The job's attempt timeout, if it has one. No lease can be extended beyond it and `graceMs`."),
          ),
          tenant: optional(
            string(
              "The job's tenant, if it has one. With the setting `tenants`, a message without a tenant has an empty string.",
            ),
          ),
          ...MESSAGE_SHAPES,
          isBytes: optional(
            literal([true], 'Set if the payload was sent as bytes, and `value` is their text in UTF-8.'),
          ),
          hasBytes: optional(literal([true], 'Set if parts of `value` were sent as bytes, and are in base64.')),
        }),
      ),
    }),
  },
  problems: [403, 404],
}

export const extendLeases: Operation<
  ExtendInput,
  ReceiptAnswers,
  Omit<ExtendInput, 'receipts'> & { readonly receipts: readonly ({ readonly receipt: string } | InvalidItem)[] }
> = {
  method: 'POST',
  path: '/v1/groups/extend',
  jobValuesIn: 'request',
  permission: 'subscribe',
  summary: 'Extends the leases of messages that were taken, and tells which of them were cancelled.',
  input: {
    receipts: itemList(receipt.schema, 'The receipts.', (value) => ({ receipt: receipt.parse(value, 'the receipt') })),
    leaseMs: leaseMs("the group's `ackTimeoutMs`, or the rest of a lease if that is longer"),
    log,
    progress: anyValue(`The progress of the jobs, as any JSON value of up to ${JOB_PROGRESS_BYTES_MAX} bytes.`),
    cost: attemptCost,
  },
  example: '{"receipts": [...], "leaseMs": 60000}',
  answer: { description: 'The new leases are stored durably.', shape: RECEIPT_ANSWERS },
}

export const settleMessages: Operation<
  { readonly items: readonly SettleItem[] },
  ReceiptAnswers,
  { readonly items: readonly (SettleItem | InvalidItem)[] }
> = {
  method: 'POST',
  path: '/v1/groups/settle',
  jobValuesIn: 'request',
  permission: 'subscribe',
  summary: 'Reports the outcome of messages that were taken. It is safe to send the request again.',
  input: { items: itemList(bodySchema(SETTLE_FIELDS), 'The outcomes.', settleItemOf) },
  example: '{"items": [{"receipt": ..., "outcome": "done"}]}',
  answer: { description: 'The outcomes are stored durably.', shape: RECEIPT_ANSWERS },
}

export const takeDeaths: Operation<DeathsInput, DeadJobs, Defaulted<DeathsInput, 'max'>> = {
  method: 'POST',
  path: '/v1/jobs/deaths',
  permission: 'subscribe',
  summary:
    'Leases the deaths in a queue that no worker has heard of, and confirms earlier ones. A death comes again unless it is confirmed within `ackTimeoutMs`.',
  input: {
    queue: required(queueName('The queue.')),
    heard: jobIds(TAKE_MESSAGES_MAX, 'The ids of the jobs whose deaths the worker has handled.'),
    max: withDefault(wholeNumber(0, TAKE_MESSAGES_MAX, 'Maximum number of deaths.'), 1),
  },
  example: '{"queue": ..., "heard": [...], "max": 10}',
  answer: {
    description: 'It does not wait for a death.',
    shape: object<DeadJobs>({ ids: list(string(), 'The ids of dead jobs, the first to die first.') }),
  },
  problems: [403, 404],
}

function settleItemOf(value: unknown): SettleItem {
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return refuse('the item is not a JSON object; send {"receipt": ..., "outcome": "done"}')
  // Many languages write null for a field without a value.
  const given: Record<string, unknown> = { ...value }
  for (const name in given) given[name] ??= undefined
  return parseFields(SETTLE_FIELDS, given, 'field') as SettleItem
}

/** A list whose items are checked one by one. */
function itemList<T>(
  items: JsonSchema,
  description: string,
  parse: (value: unknown) => T,
): RequiredField<readonly (T | InvalidItem)[]> {
  const checked = (value: unknown) => {
    try {
      return parse(value)
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      const named = (value as Partial<SettleItem> | null)?.receipt
      return { receipt: typeof named === 'string' ? named.slice(0, RECEIPT_LENGTH_MAX) : null, error }
    }
  }
  return required({
    schema: { type: 'array', items, maxItems: TAKE_MESSAGES_MAX, description },
    parse: (value, name) =>
      Array.isArray(value) && value.length <= TAKE_MESSAGES_MAX
        ? value.map(checked)
        : refuse(`${name} is not a list of at most ${TAKE_MESSAGES_MAX} entries; send more in several requests`),
  })
}
