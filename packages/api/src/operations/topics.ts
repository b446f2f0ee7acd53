import { digits, flag, text, topicName, withDefault } from '../field.js'
import { type Listing, NAME_LENGTH_MAX, PAGE_BY_NAME, page } from '../listing.js'
import type { Defaulted, DryRunInput, Operation } from '../operation.js'
import { DRY_RUN } from '../parts/dry-run.js'
import { EFFECT, type WithEffect } from '../parts/effect.js'
import {
  ACTIVITY,
  LIVE_TOPIC,
  type LiveTopicInfo,
  type TopicActivity,
  VALUE_START,
  type ValueStart,
} from '../parts/live-topic.js'
import { LOST_WORK, type LostWork } from '../parts/unfinished.js'
import { boolean, count, list, literal, nullable, object, optional, string } from '../shape.js'

/** A topic that has stored messages. */
export interface TopicInfo {
  readonly topic: string
  /** Offset of the retained message; null: there is none. */
  readonly retainedOffset: number | null
}

export const listTopics: Listing<{ readonly contains?: string | undefined }, TopicInfo> = {
  method: 'GET',
  path: '/v1/topics',
  permission: 'user',
  summary: 'Topics that have stored messages, by name.',
  input: { ...PAGE_BY_NAME, contains: text(NAME_LENGTH_MAX, 'Only names with this text, ignoring case.') },
  answer: {
    description: 'A page of topics.',
    shape: page(
      object<TopicInfo>({
        topic: string(),
        retainedOffset: nullable(count('Offset of the retained message; null: there is none.')),
      }),
    ),
  },
}

/** The numbers of a topic, or the sums of several. */
export interface TopicNumbers {
  /** Number of topics that have bytes on the disk. */
  readonly topics: number
  /** Stored messages, without removed and delayed ones. */
  readonly messages: number
  /** False: the numbers are estimates. */
  readonly isExact: boolean
  /** Bytes on the disk, also of delayed messages and of removed ones that are not cleaned yet. */
  readonly bytes: number
  /** Messages that were stored in the last minute. */
  readonly perMinute: number
  /** When the last message was stored, ms since 1970. */
  readonly lastAt: number | null
  /** Filters of the policies that apply, at most five. */
  readonly policies: readonly string[]
  /** Number of topics whose messages no policy removes. */
  readonly unlimitedTopics: number
  /** Number of groups and subscriptions, durable or not, that get the topic, or can get one of the branch. */
  readonly readers?: number
  /** Number of the groups and durable subscriptions among the readers. */
  readonly consumers: number
  /** Names of these groups, at most five. */
  readonly groups: readonly string[]
}

const NUMBERS = object<TopicNumbers>({
  topics: count('Topics that have bytes on the disk.'),
  messages: count('Stored messages, without removed and delayed ones. An expired message counts until it is cleaned.'),
  isExact: boolean('False: the numbers are estimates, because the log was cleaned or is not counted to its end.'),
  bytes: count('Bytes on disk, including delayed messages and removed ones that are not cleaned yet.'),
  perMinute: count('Messages that were stored in the last minute.'),
  lastAt: nullable(count('When the last message that is on the disk was stored, ms since 1970.')),
  policies: list(string(), 'Filters of the policies that apply and that you may see, at most five.'),
  unlimitedTopics: count('Topics whose messages no policy removes.'),
  readers: optional(
    count('Groups and subscriptions that you may see, and that get the topic or can get one of the branch.'),
  ),
  consumers: count('The groups and durable subscriptions among them.'),
  groups: list(string(), 'Names of these groups, at most five.'),
})

/** A level in the tree of topic names. */
export interface TopicLevel {
  readonly name: string
  /** The topic name that ends with this level. */
  readonly topic: string
  /** Whether there are messages of exactly this topic. */
  readonly isTopic: boolean
  /** Whether there are topics below it. */
  readonly hasLevels: boolean
  /** The numbers of exactly this topic. Present if they were asked for, and `isTopic`. */
  readonly own?: TopicNumbers
  /** The sums of the topics below it that you may see. Present if they were asked for, and `hasLevels`. */
  readonly below?: TopicNumbers
  /** The recent use of exactly this topic. Present if live topics were asked for, and it is one. */
  readonly live?: LiveTopicInfo
  /** The sums of the live topics below it, and their number. Present if they were asked for, and there are some. */
  readonly liveBelow?: TopicActivity & { readonly topics: number }
  /**
   * The retained message, if live topics were asked for and you may read it. It has no `value` if it is compressed, or
   * follows 16 MiB of others in its page.
   */
  readonly retained?: { readonly value?: ValueStart }
}

export const listTopicLevels: Listing<
  {
    readonly under?: string | undefined
    readonly numbers?: boolean | undefined
    readonly prefix?: string | undefined
    readonly live?: boolean | undefined
  },
  TopicLevel
> = {
  method: 'GET',
  path: '/v1/topics/tree',
  permission: 'user',
  summary: 'The next level of the topic names that begin with `under`, by name.',
  input: {
    ...PAGE_BY_NAME,
    under: text(
      NAME_LENGTH_MAX,
      'Beginning of the topic names, with the slash at its end; by default the first levels.',
    ),
    numbers: flag('Whether to count messages and bytes, too.'),
    prefix: text(NAME_LENGTH_MAX, 'Only levels whose name begins with this text.'),
    live: flag(
      'Adds the recently used topics that you may read, stored or not, and retained values. Sorts `cam2` before `cam10`.',
    ),
  },
  answer: {
    description: 'A page of levels.',
    shape: page(
      object<TopicLevel>({
        name: string('The level, without slashes; it may be empty.'),
        topic: string('The topic name that ends with this level.'),
        isTopic: boolean('Whether there are messages of exactly this topic.'),
        hasLevels: boolean('Whether there are topics below it: pass its `topic` and `/` as `under`.'),
        own: optional(NUMBERS),
        below: optional(NUMBERS),
        live: optional(object<LiveTopicInfo>(LIVE_TOPIC)),
        liveBelow: optional(
          object<NonNullable<TopicLevel['liveBelow']>>({ topics: count('Live topics below this level.'), ...ACTIVITY }),
        ),
        retained: optional(
          object<NonNullable<TopicLevel['retained']>>(
            { value: optional(VALUE_START) },
            'With `live`: the retained message, if you may read it. It has no `value` after 16 MiB of others in a page.',
          ),
        ),
      }),
    ),
  },
}

/** Bytes on the disk that are kept for one reason. */
export interface DiskShare {
  readonly keeper:
    | 'noPolicy'
    | 'policy'
    | 'group'
    | 'subscription'
    | 'retries'
    | 'deadLetters'
    | 'delayed'
    | 'results'
    | 'retained'
    | 'removed'
  /** The policy's filter, the group or the subscription; for `noPolicy`, the filter that needs a limit. */
  readonly name: string | null
  /** The client of a subscription. */
  readonly clientId: string | null
  /** The user of that client. */
  readonly user: string | null
  /** The topic; of several, the one with the most bytes. */
  readonly topic: string
  /** Number of topics. */
  readonly topics: number
  readonly bytes: number
  /** For a sum in `prefixes`: what its topics begin with. */
  readonly prefix?: string
}

/** What fills the disk, as far as you may see its topics. */
export interface DiskUsage {
  /** When the count began, ms since 1970. */
  readonly countedAt: number
  /** False: a part of the log is not counted. */
  readonly isComplete: boolean
  /** Bytes of all topics that you may see. */
  readonly bytes: number
  /** Bytes of the broker's own records, such as acknowledgements. Null without the role `monitor`. */
  readonly ownBytes: number | null
  /** Free space of the disk. Null without the role `monitor`, or if it is not known. */
  readonly freeBytes: number | null
  /**
   * Seconds until publishes are refused, if the log grows as in the last day. Null without the role `monitor`, in the
   * broker's first minute, and if the log has not grown.
   */
  readonly lastsSec: number | null
  /** The largest shares, summed over their topics. */
  readonly keepers: readonly DiskShare[]
  /** The largest shares of single topics. */
  readonly topics: readonly DiskShare[]
  /** Like `topics`, but many small topics with one prefix are summed. */
  readonly prefixes?: readonly DiskShare[]
}

const SHARE = object<DiskShare>({
  keeper: literal(
    [
      'noPolicy',
      'policy',
      'group',
      'subscription',
      'retries',
      'deadLetters',
      'delayed',
      'results',
      'retained',
      'removed',
    ],
    'Why the bytes are kept: no policy removes them; they are within the limits of a policy; a group or a durable subscription is behind, or the group of a queue has them as jobs; a group has them as failed messages or as dead letters; they are delayed; they are retained; they are removed, and not cleaned yet.',
  ),
  name: nullable(
    string(
      'The filter of the policy, the group or the subscription; for `noPolicy`, the filter that needs a limit. Null: there is none, or you may not see it.',
    ),
  ),
  clientId: nullable(string('The client of a subscription.')),
  user: nullable(string('The user of that client.')),
  topic: string('The topic; of several, the one with the most bytes.'),
  topics: count('Number of topics.'),
  bytes: count('Bytes on the disk.'),
  prefix: optional(string('For a sum in `prefixes`: what its topics begin with.')),
})

type DiskInput = { readonly top?: number | undefined }

export const getDiskUsage: Operation<DiskInput, DiskUsage, Defaulted<DiskInput, 'top'>> = {
  method: 'GET',
  path: '/v1/disk',
  permission: 'user',
  summary: 'What fills the disk: the largest topics that the user may see, and what keeps their messages.',
  input: { top: withDefault(digits(1, 1000, 'Entries of each list.'), 20) },
  answer: {
    description: 'The largest shares of the disk.',
    shape: object<DiskUsage>({
      countedAt: count('When the count began, ms since 1970. A large log is counted less often.'),
      isComplete: boolean('False: the count still runs, so ask again; or the topics do not all fit into memory.'),
      bytes: count('Bytes of all topics that you may see.'),
      ownBytes: nullable(count("Bytes of the broker's own records; null without the role `monitor`.")),
      freeBytes: nullable(count('Free space of the disk; null without the role `monitor`, or if it is not known.')),
      lastsSec: nullable(
        count(
          'Seconds until publishes are refused, if the log grows as in the last day. Null without the role `monitor`, in the first minute, and if the log has not grown.',
        ),
      ),
      keepers: list(SHARE, 'The largest shares, summed over their topics.'),
      topics: list(SHARE, 'The largest shares of single topics.'),
      prefixes: optional(list(SHARE, 'Like `topics`, but many small topics with one prefix are summed.')),
    }),
  },
}

/** What the deletion of a topic has removed, or would remove. */
export interface DeletedTopic extends LostWork, WithEffect {
  readonly topic: string
  /** Messages of the topic below this offset are removed. */
  readonly before: number
  readonly dryRun?: true
  /** In a dry run: the bytes that would be removed. */
  readonly deadBytes?: number
}

export const deleteTopic: Operation<{ readonly topic: string } & DryRunInput, DeletedTopic> = {
  method: 'DELETE',
  path: '/v1/topics',
  permission: 'manage',
  summary: 'Removes all stored messages of a topic, for every reader at once. Answers when they are gone.',
  input: { topic: topicName('The topic, no wildcards.'), dryRun: flag('Only reports what would be removed.') },
  answer: {
    description: 'What is removed, or would be.',
    shape: object<DeletedTopic>({
      topic: string(),
      before: count('Messages of the topic below this offset are removed.'),
      dryRun: DRY_RUN,
      deadBytes: optional(count('In a dry run: bytes of stored batches that would be removed.')),
      ...LOST_WORK,
      effect: EFFECT,
    }),
  },
  problems: [404, 507],
}
