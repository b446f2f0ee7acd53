import { invariant } from '../errors.js'
import {
  GROUP_ACK_TIMEOUT_MS_MAX,
  GROUP_ACK_TIMEOUT_MS_MIN,
  GROUP_ATTEMPTS_MAX,
  GROUP_DELAY_MS_MAX,
  GROUP_IN_WORK_MAX,
} from '../limits.js'
import type { KeepSettings } from './keep.js'
import type { Labels } from './labels.js'
import type { Rate } from './rate.js'
import type { TenantSettings } from './tenants.js'

/**
 * How long a failed message waits before its next attempt. Either `firstMs`, doubled after each failure up to `maxMs`,
 * with jitter; or a list of delays, of which the last one repeats.
 */
export type RetryDelays =
  { readonly firstMs: number; readonly maxMs: number } | { readonly delaysMs: readonly number[] }

/** Settings of a group, which apply to all its consumers. They are stored in the log. */
export interface GroupSettings {
  /**
   * Topics whose messages the group shares: 1 to 1,000 filters. The group's own dead-letter topic is always excluded.
   */
  readonly filters: readonly string[]
  /**
   * One priority for each filter, 0 to 9. Messages of topics with a higher priority are delivered first. If several
   * filters match a topic, the highest priority counts.
   */
  readonly priorities: readonly number[]
  /** How long a consumer may work on a message without reporting to the broker, in ms, from 100 to a day. */
  readonly ackTimeoutMs: number
  /** Number of deliveries after which a message becomes a dead letter, 1 to 1,000. */
  readonly maxAttempts: number
  /** How long a failed message waits. */
  readonly retry: RetryDelays
  /** Topic for dead letters. */
  readonly deadLetterTopic: string
  /**
   * `key`: messages with the same key are delivered one after the other, even if they are retried. `keyOrTopic`: so are
   * the messages of one topic that have no key.
   */
  readonly orderBy: 'none' | 'key' | 'keyOrTopic'
  /** Maximum number of messages that all consumers together work on at a time; 0: no limit. */
  readonly inWorkMax: number
  /** Maximum number of messages that are delivered in a second; 0: no limit. */
  readonly ratePerSec: number
  /** Seconds after which a group without consumers is removed; 0: never. */
  readonly idleExpirySec: number
  /**
   * What a PUBACK with an error does. `discard`: the message is not delivered again, as MQTT 5 says, and becomes a dead
   * letter. `retry`: the attempt has failed.
   */
  readonly mqttErrors?: 'discard' | 'retry'
  /** The long form of `ratePerSec`, for any period. A group has at most one of the two. Missing: none. */
  readonly rate?: Rate
  /** Gives each tenant a fair share of the consumers, and perhaps limits. Missing: the group has no tenants. */
  readonly tenants?: TenantSettings
  /** Limits for its ended jobs and its dead letters. Missing: each job has its `keepMs`, and dead letters stay. */
  readonly keep?: KeepSettings
  /**
   * The user or role that may consume, besides the users who administer the topics. The user of a group's first
   * consumer becomes its owner. Missing: in a group every user who may subscribe, and in a queue no other user.
   */
  readonly owner?: string
  /**
   * How often a message runs again after its consumer was lost, 0 to 20. These attempts do not count against
   * `maxAttempts`. Missing: they count as failed.
   */
  readonly maxInterruptions?: number
  /** Whether a queue publishes the events of its jobs. Missing: it never has. */
  readonly events?: boolean
  /** Texts by name, such as the tags and attributes of SQS. Missing: it has none. */
  readonly labels?: Labels
  /** Whether the broker stores the QoS 0 messages of its topics. Missing: for up to an hour, unless it is off. */
  readonly storeQos0?: boolean
}

/** The kind of value of a setting. It decides the check, the JSON Schema, the client's rule and the flag's grammar. */
export type GroupSettingKind =
  | { readonly kind: 'count'; readonly min: number; readonly max: number }
  /** A count for which a user says "no limit" with `false`, which is stored as 0. */
  | { readonly kind: 'limit'; readonly min: 0; readonly max: number }
  /** A count that may be missing. */
  | { readonly kind: 'allowance'; readonly min: number; readonly max: number }
  /** A whole number of `unit`. */
  | { readonly kind: 'duration'; readonly unit: 'ms' | 'sec'; readonly min: number; readonly max: number }
  | { readonly kind: 'choice'; readonly choices: readonly string[] }
  | {
      readonly kind:
        | 'filters'
        | 'priorities'
        | 'retry'
        | 'topic'
        | 'rate'
        | 'tenants'
        | 'keep'
        | 'owner'
        | 'switch'
        | 'labels'
    }

/** The description of one setting. */
export type GroupSetting<Value = unknown> = GroupSettingKind & {
  /** Index in the array of settings, on the wire and on disk. It never changes. */
  readonly slot: number
  /** Undefined: the default depends on the name or the filters of the group, or is to have no such setting. */
  readonly default: Value
  /** Name of the flag of `gomqctl groups set`, without dashes. Null: it has none. */
  readonly flag: string | null
  /** What the setting means, as a phrase without a unit. */
  readonly text: string
  /** The phrase for a queue, if it differs. */
  readonly queueText?: string
}

/** Largest `maxInterruptions` of a group. With its attempts, a message has fewer starts than the log can count. */
export const GROUP_INTERRUPTIONS_MAX = 20

/** The settings that a group need not have. `false` removes them. */
export const REMOVABLE_SETTINGS = ['rate', 'tenants', 'keep', 'owner', 'maxInterruptions'] as const

/** One of {@link REMOVABLE_SETTINGS}. */
export type RemovableSetting = (typeof REMOVABLE_SETTINGS)[number]

/** The settings that have no fixed default. */
type WithoutDefault =
  'filters' | 'priorities' | 'deadLetterTopic' | 'events' | 'labels' | 'storeQos0' | RemovableSetting

/**
 * All settings of a group. A new setting needs a field in {@link GroupSettings} and a row here, with a slot that
 * neither this table nor {@link GROUP_STATE_SLOTS} uses.
 */
export const GROUP_SETTINGS: {
  readonly [K in keyof GroupSettings]-?: GroupSetting<K extends WithoutDefault ? undefined : GroupSettings[K]>
} = {
  filters: {
    slot: 0,
    kind: 'filters',
    default: undefined,
    flag: null,
    text: 'topic filters: the messages that the group shares',
  },
  priorities: {
    slot: 1,
    kind: 'priorities',
    default: undefined,
    flag: 'priorities',
    text: 'a priority for each filter: messages of topics with a higher one are delivered first',
  },
  ackTimeoutMs: {
    slot: 2,
    kind: 'duration',
    unit: 'ms',
    min: GROUP_ACK_TIMEOUT_MS_MIN,
    max: GROUP_ACK_TIMEOUT_MS_MAX,
    default: 30_000,
    flag: 'ack-timeout',
    text: 'how long a consumer may hold a message without answering or reporting progress',
    queueText: 'how long a worker may hold a job without answering or reporting progress',
  },
  maxAttempts: {
    slot: 3,
    kind: 'count',
    min: 1,
    max: GROUP_ATTEMPTS_MAX,
    default: 10,
    flag: 'max-attempts',
    text: 'deliveries of a message before it becomes a dead letter',
    queueText: 'deliveries of a job before it becomes a dead job',
  },
  retry: {
    slot: 4,
    kind: 'retry',
    default: { firstMs: 1_000, maxMs: 10 * 60 * 1000 },
    flag: 'retry',
    text: 'how long a failed message waits',
    queueText: 'how long a failed job waits',
  },
  deadLetterTopic: {
    slot: 5,
    kind: 'topic',
    default: undefined,
    flag: 'dead-letter-topic',
    text: 'where dead letters are published',
  },
  orderBy: {
    slot: 6,
    kind: 'choice',
    choices: ['none', 'key', 'keyOrTopic'],
    default: 'none',
    flag: 'order-by',
    text: "with 'key', messages with the same key run one at a time, in order; with 'keyOrTopic', the topic stands for a missing key",
  },
  inWorkMax: {
    slot: 7,
    kind: 'limit',
    min: 0,
    max: GROUP_IN_WORK_MAX,
    default: 0,
    flag: 'in-work-max',
    text: 'global concurrency: how many messages may run at once across all consumers',
    queueText: 'global concurrency: how many jobs may run at once across all workers',
  },
  ratePerSec: {
    slot: 8,
    kind: 'limit',
    min: 0,
    max: GROUP_IN_WORK_MAX,
    default: 0,
    flag: 'rate-max',
    text: 'maximum deliveries per second',
  },
  idleExpirySec: {
    slot: 9,
    kind: 'duration',
    unit: 'sec',
    min: 0,
    max: GROUP_DELAY_MS_MAX / 1000,
    default: 0,
    flag: 'idle-expiry',
    text: 'time without a consumer after which the group is removed; 0: never',
  },
  mqttErrors: {
    slot: 14,
    kind: 'choice',
    choices: ['discard', 'retry'],
    default: 'discard',
    flag: 'mqtt-errors',
    text: 'what happens to a message that an MQTT 5 consumer answers with an error',
  },
  rate: {
    slot: 15,
    kind: 'rate',
    default: undefined,
    flag: 'rate',
    text: 'rate limit: maximum deliveries or cost per period',
  },
  tenants: {
    slot: 16,
    kind: 'tenants',
    default: undefined,
    flag: 'tenants',
    text: "how a message's tenant is determined, and the limits per tenant",
  },
  keep: {
    slot: 17,
    kind: 'keep',
    default: undefined,
    flag: 'keep',
    text: 'how many finished jobs and dead letters are kept, and for how long',
    queueText: 'how many finished jobs and dead jobs are kept, and for how long',
  },
  owner: {
    slot: 18,
    kind: 'owner',
    default: undefined,
    flag: 'owner',
    text: 'the user or role that may consume, besides those who administer the topics',
    queueText: 'the user or role that may consume, besides those who administer the queue',
  },
  maxInterruptions: {
    slot: 19,
    kind: 'allowance',
    min: 0,
    max: GROUP_INTERRUPTIONS_MAX,
    default: undefined,
    flag: 'max-interruptions',
    text: 'how often a message runs again after its consumer was lost, without using up its attempts',
    queueText: 'how often a job runs again after its worker was lost, without using up its attempts',
  },
  events: {
    slot: 20,
    kind: 'switch',
    default: undefined,
    flag: 'events',
    text: 'whether a queue publishes the outcomes and the progress of its jobs',
  },
  labels: {
    slot: 21,
    kind: 'labels',
    default: undefined,
    flag: null,
    text: 'texts by name, such as the tags of SQS; a change keeps those that it does not name, and null removes one',
  },
  storeQos0: {
    slot: 22,
    kind: 'switch',
    default: undefined,
    flag: 'store-qos0',
    text: "whether the broker stores QoS 0 messages of the group's topics, so that the group gets them; by default for up to an hour",
  },
}

/** The slots in which the log stores other facts about a group. On the wire they are nil or missing. */
export const GROUP_STATE_SLOTS = { history: 10, skipped: 11, formerTopics: 12, periods: 13, defaults: 23 } as const

/** The names of the settings, in the order of the table. */
export const GROUP_SETTING_NAMES = Object.keys(GROUP_SETTINGS) as readonly (keyof GroupSettings)[]

const slots = [...Object.values(GROUP_SETTINGS).map(({ slot }) => slot), ...Object.values(GROUP_STATE_SLOTS)]
invariant(new Set(slots).size === slots.length, 'two fields of a group have the same slot')

/** An object with a value for each setting. */
export function mapGroupSettings<T>(
  make: (setting: GroupSetting, name: keyof GroupSettings) => T,
): Record<keyof GroupSettings, T> {
  const entries = GROUP_SETTING_NAMES.map((name) => [name, make(GROUP_SETTINGS[name], name)])
  return Object.fromEntries(entries) as Record<keyof GroupSettings, T>
}
