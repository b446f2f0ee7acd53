import { boolean, count, list, literal, object, optional, type Shape, type Shapes, string } from '../shape.js'

/** A client that has published to a topic. */
export interface TopicPublisher {
  /** Missing: it has published over HTTP, or belongs to another user and you are not a monitor. */
  readonly clientId?: string
  /** Its user, if it has one. */
  readonly user?: string
  /** When it last published to the topic, ms since 1970. */
  readonly lastAt: number
}

/** The start of a value. */
export interface ValueStart {
  /** At most 200 characters. */
  readonly text: string
  /** `json`: the value is in msgpack. `hex`: it is binary. */
  readonly encoding: 'text' | 'json' | 'hex'
  /** Whether the value is longer than the text. */
  readonly isCut: boolean
}

/** The recent use of a topic, or of several, at any QoS. */
export interface TopicActivity {
  /** Number of messages since the leader began to remember the topic. */
  readonly messages: number
  /** Estimated number of messages in the last minute. */
  readonly perMinute: number
  /** When the last message came, ms since 1970. */
  readonly lastAt: number
}

/** A topic to which clients have recently published. Only the leader's memory has it. */
export interface LiveTopicInfo extends TopicActivity {
  readonly topic: string
  /** The last four, the most recent first. */
  readonly publishers: readonly TopicPublisher[]
  /** Missing: the message is compressed, expired, removed or unreadable. */
  readonly lastValue?: ValueStart
}

/** The fields of {@link TopicActivity}. */
export const ACTIVITY: Shapes<TopicActivity> = {
  messages: count('Messages of any QoS since the leader began to remember the topic.'),
  perMinute: count('Estimated number of messages in the last minute.'),
  lastAt: count('When the last message came, ms since 1970.'),
}

/** The shape of {@link ValueStart}. */
export const VALUE_START: Shape<ValueStart> = object<ValueStart>({
  text: string('At most 200 characters of the value, unless that is compressed, expired or removed.'),
  encoding: literal(['text', 'json', 'hex'], '`json`: msgpack. `hex`: binary.'),
  isCut: boolean('Whether the value is longer than the text.'),
})

/** The fields of {@link LiveTopicInfo}. */
export const LIVE_TOPIC: Shapes<LiveTopicInfo> = {
  topic: string(),
  ...ACTIVITY,
  publishers: list(
    object<TopicPublisher>({
      clientId: optional(string('Missing: HTTP, or the client of another user if you are not a monitor.')),
      user: optional(string('Its user, if it has one.')),
      lastAt: count('When it last published to the topic, ms since 1970.'),
    }),
    'The last four publishers, the most recent first.',
  ),
  lastValue: optional(VALUE_START),
}
