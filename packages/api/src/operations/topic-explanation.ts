import { digits, topicName, withDefault } from '../field.js'
import type { Defaulted, Operation } from '../operation.js'
import { BACKLOG, type Backlog } from '../parts/backlog.js'
import { IS_STUCK } from '../parts/is-stuck.js'
import { LIVE_TOPIC, type LiveTopicInfo } from '../parts/live-topic.js'
import { POLICY, type PolicyInfo } from '../parts/policy-info.js'
import { MESSAGE, type MessageJson } from '../parts/stored-message.js'
import { boolean, count, list, literal, nullable, object, optional, type Shapes, string } from '../shape.js'

/** What names a group or a subscription. */
export interface ReaderName {
  readonly type: 'group' | 'subscription'
  /** Null: a subscription that is not durable. */
  readonly name: string | null
  /** The client of a subscription. */
  readonly clientId?: string
  /** The user of that client, if it has one. */
  readonly user?: string
  /** Its first filter that matches the topic, or nearly does. */
  readonly filter: string
}

/** A group or subscription that gets a topic. Its numbers cover all its topics. */
export interface TopicReader extends ReaderName, Backlog {
  /** Whether a client has the subscription open, or the group has a consumer. */
  readonly connected: boolean
  /**
   * Number of delivered messages that are not acknowledged. For a client that sends no acknowledgements it is null
   * until its prefetch is full, and then an upper bound.
   */
  readonly unacked: number | null
  /** Seconds since the oldest of them was stored; for a group, since it was delivered. */
  readonly unackedSec: number
  /** Set if the client has acknowledged nothing for five minutes while a message waited. */
  readonly isStuck?: boolean
  /** Only for a group. */
  readonly isPaused?: boolean
  /** Number of missed QoS 0 messages, for a group under this leader, otherwise on this connection; missing: none. */
  readonly missedQos0?: number
}

/** A group or subscription that does not get a topic, and is probably meant to. */
export interface NearMatch extends ReaderName {
  /** `case`, `slash`, `wildcard`, `space`, `dots`, `typo`, `short`, `permission` or `queue`. More may come. */
  readonly reasons: readonly string[]
}

/** A live topic whose name is almost the one that was asked for. */
export interface NearTopic extends LiveTopicInfo {
  /** `case`, `slash`, `space`, `typo` or `level`. Later releases may add some. */
  readonly reason: string
}

/** Who gets the messages of a topic, and what becomes of them. */
export interface TopicExplanation {
  readonly topic: string
  /** Groups, connected subscriptions, then the others; of each, those that are furthest behind first. */
  readonly readers: readonly TopicReader[]
  /** Number of all readers that you may see. */
  readonly readerCount: number
  readonly nearMatches: readonly NearMatch[]
  /** Number of all near matches that you may see. */
  readonly nearMatchCount: number
  /** Whether you see only your own subscriptions, and the groups whose topics you may all see. */
  readonly isLimited: boolean
  /** The QoS levels at which a message is stored even if not retained or delayed. Missing: you may not see it. */
  readonly storedQos?: readonly number[]
  /** Whether messages that must be stored are refused. */
  readonly isDiskFull: boolean
  /** Null: no policy applies. Missing: you may not see it. */
  readonly policy?: PolicyInfo | null
  /** With the first 200 characters of its value. Null: there is none. Missing: you may not read it. */
  readonly retained?: MessageJson | null
  /** Its publishers and last value. Null: the leader remembers no publish. Missing: you may not read the topic. */
  readonly live?: LiveTopicInfo | null
  /** Live topics with almost this name that you may read, the closest first. */
  readonly nearTopics?: readonly NearTopic[]
}

const READER_NAME: Shapes<ReaderName> = {
  type: literal(['group', 'subscription']),
  name: nullable(string('Null: a subscription that is not durable.')),
  clientId: optional(string('The client of a subscription.')),
  user: optional(string('The user of that client, if it has one.')),
  filter: string('Its first filter that matches the topic, or nearly does.'),
}

const READER = object<TopicReader>({
  ...READER_NAME,
  ...BACKLOG,
  connected: boolean('Whether a client has the subscription open, or the group has a consumer.'),
  unacked: nullable(
    count(
      'Delivered messages that are not acknowledged. For a client that sends no acknowledgements it is null until its prefetch is full, and then an upper bound.',
    ),
  ),
  unackedSec: count('Seconds since the oldest of them was stored; for a group, since it was delivered.'),
  isStuck: IS_STUCK,
  isPaused: optional(boolean('Only for a group.')),
  missedQos0: optional(
    count('Missed QoS 0 messages, for a group under this leader, otherwise on this connection; missing: none.'),
  ),
})

const NEAR_MATCH = object<NearMatch>({
  ...READER_NAME,
  reasons: list(
    string(),
    '`case`, `slash`, `wildcard`, `space`, `dots`, `typo`, `short`, `permission` or `queue`. Later releases may add some.',
  ),
})

const NEAR_TOPIC = object<NearTopic>({
  ...LIVE_TOPIC,
  reason: string('`case`, `slash`, `space`, `typo` or `level`. Later releases may add some.'),
})

type Input = { readonly topic: string; readonly top?: number | undefined }

export const explainTopic: Operation<Input, TopicExplanation, Defaulted<Input, 'top'>> = {
  method: 'GET',
  path: '/v1/topics/why',
  permission: 'user',
  summary: 'Who gets the messages of a topic, and what becomes of them, as far as the user may see them.',
  input: {
    topic: topicName('The topic, no wildcards. It needs no stored messages.'),
    top: withDefault(digits(1, 1000, 'Entries of each list.'), 20),
  },
  answer: {
    description:
      'The explanation. `policy`, `retained` and `live` are null if there is none, and missing if you may not see them.',
    shape: object<TopicExplanation>({
      topic: string(),
      readers: list(
        READER,
        'Groups, connected subscriptions, then the others; of each, those that are furthest behind first. Their numbers cover all their topics.',
      ),
      readerCount: count('Number of all readers that you may see.'),
      nearMatches: list(NEAR_MATCH, 'Readers that do not get the topic, and are probably meant to.'),
      nearMatchCount: count('Number of all near matches that you may see.'),
      isLimited: boolean('True without the role `monitor`: you see only your own subscriptions and groups.'),
      storedQos: optional(
        list(
          literal<number>([0, 1, 2]),
          'The QoS levels at which a message is stored now, even if it is neither retained nor delayed. Missing: you have no permission to the topic.',
        ),
      ),
      isDiskFull: boolean('Whether messages that must be stored are refused.'),
      policy: optional(nullable(POLICY)),
      retained: optional(nullable(MESSAGE)),
      live: optional(nullable(object<LiveTopicInfo>(LIVE_TOPIC))),
      nearTopics: optional(list(NEAR_TOPIC, 'Live topics with almost this name that you may read, the closest first.')),
    }),
  },
}
