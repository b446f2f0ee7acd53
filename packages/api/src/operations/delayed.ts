import { digits, required, topicName } from '../field.js'
import { type Listing, PAGE_BY_OFFSET, page } from '../listing.js'
import type { NoInput, Operation } from '../operation.js'
import { count, list, literal, object, optional, string } from '../shape.js'

/** A message that waits for its time. */
export interface DelayedInfo {
  /** Names the message until it is delivered. */
  readonly offset: number
  /** In milliseconds since 1970. */
  readonly deliverAt: number
  /** Its id, if the message is a job. */
  readonly jobId?: string
}

const JOB_ID = optional(string('Its id, if the message is a job.'))

const TOPIC = topicName('The topic that the messages were published to.')

export const listDelayed: Listing<{ readonly topic: string }, DelayedInfo, number> = {
  method: 'GET',
  path: '/v1/delayed',
  permission: 'publish',
  summary: 'Delayed messages of a topic, by offset.',
  input: { topic: TOPIC, ...PAGE_BY_OFFSET },
  answer: {
    description: 'A page of messages.',
    shape: page(
      object<DelayedInfo>({
        offset: count('Names the message until it is delivered.'),
        deliverAt: count('When it is delivered, ms since 1970.'),
        jobId: JOB_ID,
      }),
    ),
  },
}

/** The delayed messages that are due first. */
export interface NextDelayed {
  readonly items: readonly (DelayedInfo & { readonly topic: string })[]
}

export const getNextDelayed: Operation<NoInput, NextDelayed> = {
  method: 'GET',
  path: '/v1/delayed/next',
  permission: 'user',
  summary: 'The next 100 delayed messages, filtered to topics that the user may read. Excludes the jobs of queues.',
  input: {},
  answer: {
    description: 'The messages, the next one due first.',
    shape: object<NextDelayed>({
      items: list(
        object<NextDelayed['items'][number]>({
          topic: string(),
          offset: count('Names the message until it is delivered.'),
          deliverAt: count('When it is delivered, ms since 1970.'),
          jobId: JOB_ID,
        }),
      ),
    }),
  },
}

type DelayedChange = Operation<{ readonly topic: string; readonly offset: number }, { readonly count: number }>

const CHANGE = {
  permission: 'publish',
  input: {
    topic: TOPIC,
    offset: required(digits(0, Number.MAX_SAFE_INTEGER, 'Offset that the publish request returned.')),
  },
  answer: {
    description: 'How many messages were affected.',
    shape: object<{ readonly count: number }>({
      count: literal<number>([0, 1], '0: the message was already delivered or cancelled, or does not exist.'),
    }),
  },
} as const

export const cancelDelayed: DelayedChange = {
  ...CHANGE,
  method: 'DELETE',
  path: '/v1/delayed',
  summary: 'Cancels a delayed message: it is never delivered.',
}

export const deliverDelayed: DelayedChange = {
  ...CHANGE,
  method: 'PUT',
  path: '/v1/delayed/deliver',
  isBodiless: true,
  summary: 'Delivers a delayed message now.',
}
