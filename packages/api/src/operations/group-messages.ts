import type { FailureDetails } from '@gomq/protocol'
import { type Field, flag, oneOf, refuse, text, wholeNumber } from '../field.js'
import { type Listing, PAGE_BY_OFFSET, page } from '../listing.js'
import type { DryRunInput, Operation } from '../operation.js'
import { DRY_RUN } from '../parts/dry-run.js'
import { EFFECT, type WithEffect } from '../parts/effect.js'
import { ERROR_KIND_LENGTH_MAX } from '../parts/error-kind.js'
import { FAILURE_DETAILS } from '../parts/failure-details.js'
import { ONE_GROUP } from '../parts/group-fields.js'
import { UNFINISHED, type Unfinished } from '../parts/unfinished.js'
import { boolean, count, list, nullable, object, optional, type Shapes, string } from '../shape.js'

/** What names a message of a group. */
export interface MessagePlace {
  readonly offset: number
  /** Null: the log no longer has the message, or you may not read the topic. */
  readonly topic: string | null
  /** Text, or bytes in base64. */
  readonly key: string | null
  /** Its id, if the message is a job of the group. */
  readonly jobId?: string
}

const PLACE: Shapes<MessagePlace> = {
  offset: count('Offset of the message in the log.'),
  topic: nullable(string('Null: the log no longer has the message, or you may not read the topic.')),
  key: nullable(string('Text, or bytes in base64; null: none.')),
  jobId: optional(string('Its id, if the message is a job of the group.')),
}

type MessageList<Entry> = Listing<{ readonly name: string }, Entry, number>

const MESSAGE_LIST = {
  method: 'GET',
  permission: 'subscribe',
  input: { name: ONE_GROUP, ...PAGE_BY_OFFSET },
  problems: [404],
} as const

/** A message that a consumer has. */
export interface MessageInProgress extends MessagePlace {
  /** Null here and in `remote`: you may not administer the topics of the group. */
  readonly clientId: string | null
  readonly remote: string | null
  /** When the consumer got it, in milliseconds since 1970. */
  readonly since: number
  readonly attempt: number
}

export const listInProgress: MessageList<MessageInProgress> = {
  ...MESSAGE_LIST,
  path: '/v1/groups/in-work',
  summary: 'The running messages of a group, by offset.',
  answer: {
    description: 'A page of messages.',
    shape: page(
      object<MessageInProgress>({
        ...PLACE,
        clientId: nullable(
          string('Consumer that has it; null here and in `remote`: you may not administer the topics of the group.'),
        ),
        remote: nullable(string('Address of the consumer.')),
        since: count('When the consumer got it, ms since 1970.'),
        attempt: count('How many times it was delivered, this time included.'),
      }),
    ),
  },
}

/** A message that waits for a retry. */
export interface WaitingMessageInfo extends MessagePlace {
  readonly attempts: number
  /** When it is retried, in milliseconds since 1970. */
  readonly dueAt: number
  /** Why it failed last. */
  readonly error: string | null
}

export const listWaiting: MessageList<WaitingMessageInfo> = {
  ...MESSAGE_LIST,
  path: '/v1/groups/waiting',
  summary: 'Messages of a group that failed and wait for a retry, by offset.',
  answer: {
    description: 'A page of messages.',
    shape: page(
      object<WaitingMessageInfo>({
        ...PLACE,
        attempts: count('How many times it was delivered.'),
        dueAt: count('When it is retried, ms since 1970.'),
        error: nullable(string('The last error; null if it is no longer known.')),
      }),
    ),
  },
}

/**
 * A message that became a dead letter. The fields from `topic` on are null if the log no longer has the dead letter, or
 * you may not read the message's topic.
 */
export interface DeadLetterInfo extends MessagePlace {
  /** Offset of the dead letter; `offset` is that of the original message. */
  readonly letterOffset: number
  /** Why the last attempt failed. */
  readonly cause: string | null
  readonly attempts: number | null
  /** In milliseconds since 1970. */
  readonly diedAt: number | null
  readonly details?: FailureDetails
}

const DEAD_LETTER = object<DeadLetterInfo>({
  ...PLACE,
  letterOffset: count(
    'Offset of its dead letter. The same as `offset` if the message is itself the dead letter of another group.',
  ),
  topic: nullable(
    string('Topic of the message. Null here and below: the dead letter is gone, or you may not read the topic.'),
  ),
  cause: nullable(string('Why the last delivery failed.')),
  attempts: nullable(count('How many times it was delivered.')),
  diedAt: nullable(count('When it became a dead letter, ms since 1970.')),
  details: FAILURE_DETAILS,
})

export const listDeadLetters: MessageList<DeadLetterInfo> = {
  ...MESSAGE_LIST,
  path: '/v1/groups/dead',
  summary: 'Dead letters of a consumer group that can be redriven, by offset.',
  answer: {
    description: 'A page of dead letters.',
    shape: page(DEAD_LETTER),
  },
}

/** The dead letters of a group that have one kind of error. */
export interface DeadCause {
  /** The error without the parts that change, such as ids. Empty: the error is not known. */
  readonly kind: string
  readonly count: number
  /** In milliseconds since 1970. */
  readonly lastDiedAt: number | null
  /** Some of their topics. */
  readonly topics: readonly string[]
  /** The first of them, without `details`. */
  readonly messages: readonly DeadLetterInfo[]
}

/** All dead letters of a group, counted by the kind of their error. */
export interface DeadCauses {
  readonly count: number
  /** The dead letters below this offset were counted. */
  readonly before: number
  /** The most frequent kinds, the most frequent first. */
  readonly causes: readonly DeadCause[]
}

export const getDeadCauses: Operation<{ readonly name: string }, DeadCauses> = {
  method: 'GET',
  path: '/v1/groups/dead/causes',
  permission: 'subscribe',
  summary:
    'Counts all dead letters of a consumer group by the kind of their error. Errors that differ only in ids, mail addresses, times or amounts are one kind. Hosts, ports and short names such as S3 make different kinds.',
  input: { name: ONE_GROUP },
  answer: {
    description: 'The 50 most frequent kinds, the most frequent first.',
    shape: object<DeadCauses>({
      count: count('Dead letters of all kinds.'),
      before: count('Pass it to a redrive or discard, to leave out dead letters that came after this count.'),
      causes: list(
        object<DeadCause>({
          kind: string('The error with `#` for the parts that change; empty: the error is not known.'),
          count: count('Dead letters of this kind.'),
          lastDiedAt: nullable(count('When the last became a dead letter, ms since 1970.')),
          topics: list(string(), 'Their topics, 10 at most.'),
          messages: list(DEAD_LETTER, 'The first 20 to 100 of them, without `details`.'),
        }),
      ),
    }),
  },
  problems: [404],
}

/** The messages of a group that a change is for. */
export interface MessageSelection extends DryRunInput {
  readonly name: string
  /** By default all messages in the state that the change is for. Other offsets are ignored. */
  readonly offsets?: readonly number[] | undefined
}

/** The dead letters of a group that a change is for. They meet all conditions. */
export interface DeadSelection extends MessageSelection {
  /** Only those with this kind of error. */
  readonly kind?: string | undefined
  /** Only those whose dead letter is below this offset. */
  readonly before?: number | undefined
}

/** How many messages a change has affected, or would affect. */
export type MessageCount<Count extends string> = { readonly [_ in Count]: number } & WithEffect & {
    readonly name: string
    readonly dryRun?: true
  }

/** All offsets of a request are changed in one step of the engine; more would delay other clients' messages. */
const OFFSETS_MAX = 10_000

const OFFSETS: Field<readonly number[]> = {
  schema: {
    type: 'array',
    items: { type: 'integer', minimum: 0 },
    maxItems: OFFSETS_MAX,
    description: 'Offsets of the messages; by default all messages in this state. Other offsets are ignored.',
  },
  parse: (value, name) =>
    Array.isArray(value) && value.length <= OFFSETS_MAX && value.every((one) => Number.isSafeInteger(one) && one >= 0)
      ? value
      : refuse(`${name} is not a list of up to ${OFFSETS_MAX} offsets`),
}

function messageChange<Answer>(path: string, summary: string, shapes: Shapes<Answer>) {
  return {
    method: 'PUT',
    path,
    permission: 'manage',
    summary: `${summary} Answers when the change is committed.`,
    input: {
      name: ONE_GROUP,
      offsets: OFFSETS,
      dryRun: flag('Only counts the messages, and changes nothing.'),
    },
    example: '{"name": "billing"}',
    answer: { description: 'The number affected.', shape: object<Answer>(shapes) },
    problems: [404, 507],
  } as const
}

function deadChange<Answer>(path: string, summary: string, shapes: Shapes<Answer>) {
  const change = messageChange(path, summary, shapes)
  const kind = text(ERROR_KIND_LENGTH_MAX, 'Only those with this `kind` of `GET /v1/groups/dead/causes`.')
  const before = wholeNumber(0, Number.MAX_SAFE_INTEGER, 'Only those whose dead letter is below this offset.')
  return { ...change, input: { ...change.input, kind, before } }
}

/** The answer to a redrive. */
export interface RedriveResult extends MessageCount<'redriven'> {
  /** Number of messages that have expired or whose topic was deleted. They stay dead letters. */
  readonly gone?: number
}

export const redrive: Operation<DeadSelection, RedriveResult> = deadChange<RedriveResult>(
  '/v1/groups/redrive',
  'Delivers the messages of dead letters to their consumer group again, as if they were new.',
  {
    name: string(),
    redriven: count('Messages that are redriven, or would be.'),
    gone: optional(
      count(
        'Present if some cannot be redriven, because their time to live has ended or their topic was deleted. They stay on the list.',
      ),
    ),
    effect: EFFECT,
    dryRun: DRY_RUN,
  },
)

export const discard: Operation<DeadSelection, MessageCount<'discarded'>> = deadChange<MessageCount<'discarded'>>(
  '/v1/groups/discard',
  'Discards dead letters of a consumer group permanently: they cannot be redriven, and retention may remove them.',
  { name: string(), discarded: count('Messages that are discarded, or would be.'), effect: EFFECT, dryRun: DRY_RUN },
)

export const retryNow: Operation<MessageSelection, MessageCount<'retried'>> = messageChange<MessageCount<'retried'>>(
  '/v1/groups/retry',
  'Immediately delivers the messages of a consumer group that wait for a retry.',
  { name: string(), retried: count('Messages that are retried, or would be.'), effect: EFFECT, dryRun: DRY_RUN },
)

/** The answer to a cancellation. */
export type CancelResult = MessageCount<'cancelled'>

export const cancelRetries: Operation<MessageSelection, CancelResult> = messageChange<CancelResult>(
  '/v1/groups/cancel',
  'Cancels the given messages if they have not started; by default, all pending retries of the group. They are not delivered again, and do not become dead letters.',
  {
    name: string(),
    cancelled: count('Messages that are cancelled, or would be.'),
    effect: EFFECT,
    dryRun: DRY_RUN,
  },
)

/** The answer to a purge. */
export interface PurgeResult extends MessageCount<'purged'> {
  /** False: counting takes too long, and `purged` is an upper bound. */
  readonly isExact: boolean
  /** The purged work by queue, with how much was running; empty if it is 0. */
  readonly unfinished?: readonly Unfinished[]
}

export const purgeGroup: Operation<
  { readonly name: string; readonly reset?: boolean | undefined } & DryRunInput,
  PurgeResult
> = {
  method: 'PUT',
  path: '/v1/groups/purge',
  permission: 'manage',
  summary:
    'Drops all unfinished messages of a consumer group: its lag, its retries, its running messages, and its delayed and blocked jobs. Its dead letters stay, and so do the messages in their topics. Answers when the change is committed.',
  input: {
    name: ONE_GROUP,
    reset: oneOf(
      [true, false],
      'For a queue: also forgets its `dedupeId`s, and frees the keys of the jobs that HTTP workers have taken.',
    ),
    dryRun: flag('Only counts the messages, and changes nothing.'),
  },
  example: '{"name": "billing"}',
  answer: {
    description: 'The number affected.',
    shape: object<PurgeResult>({
      name: string(),
      purged: count('Messages that were unfinished when the request began.'),
      isExact: boolean('False: `purged` is an upper bound, as counting would cost too much.'),
      unfinished: UNFINISHED,
      effect: EFFECT,
      dryRun: DRY_RUN,
    }),
  },
  problems: [404, 507],
}
