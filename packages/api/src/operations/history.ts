import type { TenantInfo } from '@gomq/protocol'
import { digits, required, topicName } from '../field.js'
import type { Operation } from '../operation.js'
import { CLIENT_OWNER, type ClientOwner } from '../parts/client-owner.js'
import { FAILURES, type FailedAttempt } from '../parts/failed-attempt.js'
import { JOB_SHAPE, type JobInfo } from '../parts/job-info.js'
import { MESSAGE_SHAPES, type MessageJson } from '../parts/stored-message.js'
import { TENANT } from '../parts/tenant.js'
import { boolean, count, integer, list, literal, nullable, object, optional, string } from '../shape.js'

/** What has happened to a message. Times are in milliseconds since 1970. */
export interface MessageHistory {
  readonly topic: string
  readonly offset: number
  /** Null: the message is stored. `delivered`: it was delayed and no longer waits; `delayOutcome` says why. */
  readonly gone: 'expired' | 'removed' | 'erased' | 'delivered' | 'unknown' | null
  /** Missing unless the message is a job that the broker still keeps. */
  readonly job?: JobInfo | undefined
  /** Set if a policy has removed the message from its topic, and one of `groups` still keeps it. */
  readonly keptMessage?: MessageJson
  /** When it is delivered, while it is delayed. */
  readonly deliverAt: number | null
  /**
   * Why a delayed message no longer waits; null for other messages. `cancelled` includes the deletion of its topic.
   * `unknown`: the broker cannot tell.
   */
  readonly delayOutcome?: 'delivered' | 'cancelled' | 'completed' | 'replaced' | 'unknown' | null
  /** The offset that a delayed message has since it was delivered. */
  readonly deliveredOffset: number | null
  readonly key: string | null
  /** By the publisher's clock. */
  readonly publishedAt: number | null
  readonly storedAt: number | null
  readonly expiresAt: number | null
  /** The user who published it. */
  readonly user: string | null
  /** The client that published it; null if you are not a monitor. */
  readonly clientId: string | null
  /** The schedule that published it. */
  readonly schedule: string | null
  /** Whether you may cancel it while it is delayed. */
  readonly mayChange: boolean
  readonly groups: readonly MessageInGroup[]
  readonly subscriptions: readonly MessageInSubscription[]
  readonly hasMoreSubscriptions: boolean
}

/** The state of a message in a consumer group. A field that does not apply to the state is missing. */
export interface MessageInGroup {
  readonly group: string
  /** `ahead`: not reached yet. `returned`: the next free consumer gets it. `passedOver`: the group skipped it. */
  readonly state:
    | 'ahead'
    | 'inWork'
    | 'waiting'
    | 'returned'
    | 'dead'
    | 'cancelled'
    | 'done'
    | 'passedOver'
    | 'missed'
    | 'unknown'
  readonly isPaused: boolean
  /** The end of a pause requested by a consumer. Missing: there is none. */
  readonly pausedUntil?: number
  /** The tenant of a message that waits for its turn, if the group has tenants. */
  readonly tenant?: TenantInfo
  /** The offset of an earlier message with the same key, for which this one waits. */
  readonly waitsFor?: number
  /** The job waits for a running one with its `unique` name, or for a child that was redriven. */
  readonly waitsForJob?: 'name' | 'child'
  /** The job cannot be redriven: its dead letter was discarded, or a seek has dropped it. */
  readonly isDiscarded?: boolean
  /** Set if the message is `ahead`, `waiting` or `returned`, but the group will not get it: it is gone. */
  readonly isUndeliverable?: boolean
  /** Number of the group's consumers. */
  readonly members: number
  readonly attempts?: number | null
  /** When it came into this state. */
  readonly since?: number | null
  /** When it is retried. */
  readonly dueAt?: number
  /** Why it failed last. */
  readonly error?: string | null
  /** The consumer that has it. */
  readonly clientId?: string | null
  /** The oldest first, as far as the broker remembers them. */
  readonly failures?: readonly FailedAttempt[]
  /** Whether you may change the group. */
  readonly mayChange: boolean
}

/** The state of a message in a durable subscription. */
export interface MessageInSubscription extends ClientOwner {
  readonly name: string
  readonly state: 'ahead' | 'inWork' | 'done'
  /** Whether a connection has the subscription. */
  readonly attached: boolean
}

const time = (description: string) => nullable(integer(description))

const IN_GROUP = object<MessageInGroup>({
  group: string(),
  state: literal(
    ['ahead', 'inWork', 'waiting', 'returned', 'dead', 'cancelled', 'done', 'passedOver', 'missed', 'unknown'],
    '`ahead`: the group has not reached the message. `inWork`: a consumer has it. `waiting`: it comes again at `dueAt`, because it failed, or was postponed if `attempts` is 0. `returned`: the next free consumer gets it. `cancelled`: it or its job was cancelled, an operator has discarded it and it is not a job, or a seek or a purge has dropped it unfinished. `done`: no consumer gets it again; if it has expired, perhaps none ever got it. `passedOver`: the group started after the message, or a seek skipped it. `missed`: a retention policy removed it before the group delivered it. `unknown`: it is done or cancelled; a group remembers its last 100,000 ranges of cancelled messages, and 10,000 of those that one seek drops.',
  ),
  isPaused: boolean('Whether the group is paused.'),
  pausedUntil: optional(count('End of a pause requested by a consumer, ms since 1970. Missing: none.')),
  tenant: optional(TENANT),
  waitsFor: optional(count('Offset of an earlier message with the same key, for which this one waits.')),
  waitsForJob: optional(
    literal(
      ['name', 'child'],
      'The job waits for a running one with its `unique` name, or for a child that was redriven.',
    ),
  ),
  isDiscarded: optional(
    boolean('The job cannot be redriven: its dead letter was discarded, or a seek has dropped it.'),
  ),
  isUndeliverable: optional(
    boolean('Set if the message is `ahead`, `waiting` or `returned`, but the group will not get it: it is gone.'),
  ),
  members: count('Consumers of the group that are connected.'),
  attempts: optional(
    nullable(count('How many times it was delivered, this time included. Missing here and below: it does not apply.')),
  ),
  since: optional(time('When the consumer got it, or when it became a dead letter or was cancelled, ms since 1970.')),
  dueAt: optional(count('When it is retried, ms since 1970.')),
  error: optional(nullable(string('Why it failed last; null: that is not known any more, or you may not see it.'))),
  clientId: optional(nullable(string('Consumer that has it; null: you may not administer the topics of the group.'))),
  failures: FAILURES,
  mayChange: boolean('Whether you may change the group and redrive its messages.'),
})

const IN_SUBSCRIPTION = object<MessageInSubscription>({
  ...CLIENT_OWNER,
  name: string(),
  state: literal(
    ['ahead', 'inWork', 'done'],
    '`inWork`: delivered and not acknowledged. `done`: acknowledged, or stored before the subscription began.',
  ),
  attached: boolean('Whether a connection has the subscription.'),
})

type HistoryInput = { readonly topic: string; readonly offset: number; readonly valueLength?: number | undefined }

export const getMessageHistory: Operation<HistoryInput, MessageHistory> = {
  method: 'GET',
  path: '/v1/messages/history',
  permission: 'subscribe',
  summary: 'What has happened to a message in each consumer group and durable subscription, and what happens next.',
  input: {
    topic: topicName('The topic of the message.'),
    offset: required(digits(0, Number.MAX_SAFE_INTEGER, 'Offset of the message in the log.')),
    valueLength: digits(1, Number.MAX_SAFE_INTEGER, 'A longer value of `keptMessage` is cut to this many characters.'),
  },
  answer: {
    description: 'The message, and its state in each group and subscription.',
    shape: object<MessageHistory>({
      topic: string(),
      offset: count('Offset of the message in the log.'),
      gone: literal(
        ['expired', 'removed', 'erased', 'delivered', 'unknown', null],
        'Null: the message is stored. `removed`: a policy or an operator removed it. `erased`: an operator erased it, and nothing else is known of it. `delivered`: it was delayed, and no longer waits; `delayOutcome` says why. `unknown`: the log has no message at this offset, and it is not known whether there was one.',
      ),
      job: optional(JOB_SHAPE),
      keptMessage: optional(
        object<MessageJson>(
          MESSAGE_SHAPES,
          'Set if a policy has removed the message from its topic, and one of `groups` still keeps it.',
        ),
      ),
      deliverAt: time('When the message is delivered, if it is delayed, ms since 1970; null: it is not.'),
      delayOutcome: optional(
        literal(
          ['delivered', 'cancelled', 'completed', 'replaced', 'unknown', null],
          'Why a delayed message no longer waits; null for other messages. `cancelled`: by a request, or with its topic. `completed`: a caller has completed its job. `replaced`: by a newer message with its id. `unknown`: the log no longer tells, or the search took too long.',
        ),
      ),
      deliveredOffset: nullable(
        count(
          'Offset that a delayed message has since it was delivered; null: it is not known, or the message was not delayed.',
        ),
      ),
      key: nullable(string('Text, or bytes in base64; null: none.')),
      publishedAt: time("The publisher's time, ms since 1970; null here and below: unknown."),
      storedAt: time("The broker's time, ms since 1970."),
      expiresAt: time('When it is no longer delivered, ms since 1970; null: never.'),
      user: nullable(string('The publisher of the message.')),
      clientId: nullable(string('Client that published it; null: unknown, or you are not a monitor.')),
      schedule: nullable(string('Schedule that published it; null: none.')),
      mayChange: boolean('Whether you may cancel the message while it is delayed.'),
      groups: list(IN_GROUP, 'Consumer groups that read the topic.'),
      subscriptions: list(
        IN_SUBSCRIPTION,
        'Durable subscriptions that read the topic, for up to 100 clients. Only monitors see those of other users.',
      ),
      hasMoreSubscriptions: boolean('Whether there are more of them.'),
    }),
  },
  problems: [416],
}
