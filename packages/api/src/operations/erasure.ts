import { isOfQueue, TENANT_BYTES_MAX } from '@gomq/protocol'
import { type Field, flag, refuse, required, text, topicFilter } from '../field.js'
import type { DryRunInput, NoInput, Operation } from '../operation.js'
import { EFFECT, type WithEffect } from '../parts/effect.js'
import { ONE_GROUP } from '../parts/group-fields.js'
import { boolean, count, list, literal, object, optional, string } from '../shape.js'

/** The messages to erase: those with these offsets, all with this key, or the jobs of this tenant. */
export interface ErasureQuery {
  /** The topics of the messages; `$queues/emails` for the jobs of the queue `emails`. */
  readonly filter: string
  /** Up to 1,000. */
  readonly offsets?: readonly number[] | undefined
  /** The whole key; bytes in base64. */
  readonly key?: string | undefined
  /** Reaches the jobs that queues keep, up to 10,000 for each request. */
  readonly tenant?: string | undefined
}

/** What was erased, or would be. */
export interface ErasureResult extends WithEffect {
  /** Messages and jobs in the topics of the filter, including those that are still delayed. */
  readonly messages: number
  /** Their dead letters, and the other copies that the broker has made of them. */
  readonly copies: number
  /** Those of the given offsets at which no message is stored. */
  readonly missing: readonly number[]
  readonly dryRun?: true
}

const OFFSETS_MAX = 1_000
const KEY_LENGTH_MAX = 100_000

const OFFSETS: Field<readonly number[]> = {
  schema: {
    type: 'array',
    items: { type: 'integer', minimum: 0 },
    minItems: 1,
    maxItems: OFFSETS_MAX,
    description: 'Offsets of the messages. Give this, `key` or `tenant`.',
  },
  parse: (value, name) =>
    Array.isArray(value) &&
    value.length >= 1 &&
    value.length <= OFFSETS_MAX &&
    value.every((one) => Number.isSafeInteger(one) && one >= 0)
      ? value
      : refuse(`${name} is not a list of 1 to ${OFFSETS_MAX} offsets`),
}

const TOPICS = topicFilter('The topics of the messages; `$queues/emails` for the jobs of the queue `emails`.')

const FILTER: Field<string> = {
  ...TOPICS,
  parse: (value, name) => (typeof value === 'string' && isOfQueue(value) ? ONE_GROUP : TOPICS).parse(value, name),
}

export const eraseMessages: Operation<ErasureQuery & DryRunInput, ErasureResult> = {
  method: 'POST',
  path: '/v1/messages/erase',
  permission: 'manage',
  summary:
    "Erases messages with their dead letters, delayed copies and recorded errors. Answers when they are gone from all brokers' files and the archive.",
  input: {
    filter: required(FILTER),
    offsets: OFFSETS,
    key: text(KEY_LENGTH_MAX, 'Erases all messages with this key; bytes in base64.'),
    tenant: text(TENANT_BYTES_MAX, 'Erases the jobs of this tenant that queues keep, up to 10,000.'),
    dryRun: flag('Only reports what would be erased.'),
  },
  example: '{"filter": "orders/#", "key": "customer-7"}',
  answer: {
    description: 'What is erased, or would be.',
    shape: object<ErasureResult>({
      messages: count('Messages and jobs in the topics of the filter, including those that are still delayed.'),
      copies: count('Their dead letters, and the other copies that the broker has made of them.'),
      missing: list(count('A given offset at which no message is stored.')),
      effect: EFFECT,
      dryRun: optional(literal([true])),
    }),
  },
  problems: [409, 507],
}

/** An erasure that is under way, or has ended. */
export interface Erasure extends Omit<ErasureResult, 'dryRun' | 'effect'> {
  readonly id: string
  readonly filter: string
  /** Ms since 1970. */
  readonly askedAt: number
  /** It erases in the `log`, searches the `archive`, writes its `objects` again, and scrubs the `disks`. */
  readonly stage: 'log' | 'archive' | 'objects' | 'disks' | 'done' | 'incomplete'
  /** The places that it could not reach, as text for people. */
  readonly unreached: readonly string[]
}

export const listErasures: Operation<NoInput, { readonly items: readonly Erasure[] }> = {
  method: 'GET',
  path: '/v1/erasures',
  permission: 'monitor',
  summary: 'Running erasures and the last 100 finished ones.',
  input: {},
  answer: {
    description: 'The newest first.',
    shape: object<{ readonly items: readonly Erasure[] }>({
      items: list(
        object<Erasure>({
          id: string(),
          filter: string('The topics of the messages.'),
          askedAt: count('When it was requested, ms since 1970.'),
          stage: literal(
            ['log', 'archive', 'objects', 'disks', 'done', 'incomplete'],
            'It erases in the `log`, searches the `archive`, writes its `objects` again, and scrubs the `disks`. It ends as `done` or `incomplete`.',
          ),
          messages: count('Messages and jobs that are erased so far.'),
          copies: count('Their copies that are erased so far.'),
          missing: list(count('A given offset at which no message is stored.')),
          unreached: list(string('A place that it could not reach, in words.')),
        }),
      ),
    }),
  },
}

/** How far the brokers are with the last request for a scrub. */
export interface ScrubStatus {
  /** Whether a scrub was ever asked for. */
  readonly isRequested: boolean
  /** Whether all brokers are done. */
  readonly isDone: boolean
  /** A broker that does not run is not done. */
  readonly brokers: readonly { readonly id: string; readonly isDone: boolean }[]
}

const STATUS = object<ScrubStatus>({
  isRequested: boolean('Whether a scrub was ever requested.'),
  isDone: boolean('Whether all brokers have wiped the messages that were removed before the last request.'),
  brokers: list(
    object<ScrubStatus['brokers'][number]>({
      id: string(),
      isDone: boolean('False while the broker is scrubbing or down.'),
    }),
  ),
})

export const startScrub: Operation<NoInput, ScrubStatus> = {
  method: 'PUT',
  path: '/v1/scrub',
  isBodiless: true,
  permission: 'administer',
  summary: 'Starts wiping removed and erased messages from the files of all brokers. Does not wait for the result.',
  input: {},
  answer: { description: 'The progress of each broker.', shape: STATUS },
  problems: [507],
}

export const getScrub: Operation<NoInput, ScrubStatus> = {
  method: 'GET',
  path: '/v1/scrub',
  permission: 'monitor',
  summary: 'Which brokers have finished the last scrub.',
  input: {},
  answer: { description: 'The progress of each broker.', shape: STATUS },
}
