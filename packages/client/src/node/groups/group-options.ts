import {
  GROUP_NAME_BYTES_MAX,
  GROUP_PRIORITY_MAX,
  type GroupSetting,
  type GroupSettings,
  type GroupSettingsPart,
  isOfQueue,
  type KeepSettings,
  mapGroupSettings,
  nounsOf,
  type Rate,
  type RetryDelays,
  type TenantSettings,
  validateGroupName,
  validateKeep,
  validateRate,
  validateRetry,
  validateTenants,
  validateTopicName,
  withZeroForNone,
} from '@gomq/protocol'
import type { MembershipRequest } from '../../session/groups/membership-request.js'
import { GROUP_BYTES_MAX_DEFAULT, GROUP_HELD_MAX_DEFAULT } from '../../session/limits.js'
import { checkIfOptions } from '../options/extra-options.js'
import { RETRY_RULES } from '../options/option-names.js'
import {
  checkOptions,
  integer,
  isRecord,
  type OptionRule,
  oneOf,
  optionRules,
  type RulesOf,
  refuse,
  text,
  unchecked,
} from '../options/option-rules.js'
import { SUBSCRIBE_RULES, type SubscribeFrom, type SubscribeOptions, startPosition } from '../options/options.js'
import type { Duration, WithDurations } from '../options/temporal.js'
import { filterList } from '../subscribing/subscribe-request.js'

/**
 * Options of a consumer of a group. Settings of the group (from `ackTimeoutMs` to `keep`) apply to all its
 * consumers from now on, also to those that are connected. Settings that are left out stay as they are.
 */
export interface GroupOptions extends Pick<SubscribeOptions, 'ack' | 'parseJson' | 'signal'> {
  /** Name of the group. All consumers with this name share its messages, whatever their client ids are. */
  readonly group: string
  /** Where a new group starts reading; `'new'` by default. `'earliest'` also holds for topics that are added later. */
  readonly from?: SubscribeFrom
  /**
   * Milliseconds that a consumer has to settle a message before another consumer may get it, from 100 up to 24 hours;
   * 30,000 by default. `message.extend()` asks for more time. A worker keeps its messages for as long as its handler
   * runs.
   */
  readonly ackTimeoutMs?: Duration
  /** How many times a message is tried before it becomes a dead letter, 1 to 1,000; 10 by default. */
  readonly maxAttempts?: number
  /**
   * How often a message runs again after its consumer was lost, 0 to 20. One more interruption makes it a dead letter,
   * but with 1 or more it may survive a loss that it shares with other messages. Interrupted attempts do not count
   * against `maxAttempts`. Without this setting they count as failed; `false` removes it.
   */
  readonly maxInterruptions?: number | false
  /**
   * The delay before a failed message is tried again, in milliseconds. By default it grows from one second to ten
   * minutes. A delay has at most 366 days.
   *
   * - `{ firstMs, maxMs }`: starts at `firstMs` and doubles up to `maxMs`. Each delay is shortened at random by up to
   *   half.
   * - `{ delaysMs: [1000, 60_000] }`: these delays in order. The last one is repeated.
   */
  readonly retry?: WithDurations<RetryDelays>
  /**
   * The topic for the group's dead letters. By default `dead/` followed by the name of the group. The group gets no
   * message of this topic.
   */
  readonly deadLetterTopic?: string
  /**
   * `'key'`: messages with the same key are delivered one after the other, in order, even when a message is retried.
   * `'keyOrTopic'`: so are the messages of one topic that have no key. `'none'` by default.
   */
  readonly orderBy?: 'none' | 'key' | 'keyOrTopic'
  /**
   * Whether the broker stores the QoS 0 messages of the group's topics, wills included. By default it stores them for
   * up to an hour, and with `true` as long as other messages. With `false` the consumer misses them.
   */
  readonly storeQos0?: boolean
  /**
   * Priorities of topic filters, from 0 (default) to 9. Messages of topics with a higher priority go first:
   * `{ 'orders/express': 9 }`.
   */
  readonly priorities?: Readonly<Record<string, number>>
  /**
   * How many messages all consumers of the group may work on at a time, up to 1,000,000. `false`, the default,
   * means no limit.
   */
  readonly inWorkMax?: number | false
  /** How many messages the group delivers each second, up to 1,000,000. `false`, the default, means no limit. */
  readonly ratePerSec?: number | false
  /** Seconds without a consumer after which the broker removes the group. The default, 0, means never. */
  readonly idleExpirySec?: number
  /**
   * What happens to a message that an MQTT 5 consumer of the group answers with an error. `'discard'`, the default,
   * makes it a dead letter; `'retry'` fails the attempt.
   */
  readonly mqttErrors?: 'discard' | 'retry'
  /**
   * How many messages the group delivers in any stretch of time, spread evenly: `{ count: 30, perMs: 60_000 }`. It
   * replaces `ratePerSec`, its short form. `false` removes it.
   */
  readonly rate?: WithDurations<Rate> | false
  /**
   * Gives the next free consumer a message of the tenant that has the fewest running, within the limits of each
   * tenant: `{ by: 'key', inWorkMax: 5 }`, or `{ by: { topicLevel: 2 } }`. `false` removes the tenants.
   */
  readonly tenants?: WithDurations<TenantSettings> | false
  /**
   * Limits the number and the age of ended jobs and of dead letters: `{ done: { count: 1000 }, dead: { ms } }`.
   * In a group `done.ms` replaces the `keepMs` of its jobs. `false` removes the limits, or gives a queue its defaults.
   * In a queue, each limit that is left out stays as it is.
   */
  readonly keep?: WithDurations<KeepSettings> | false
  /**
   * The most that this consumer may hold at a time; `messages` includes those that the program is working on. By
   * default 8,192 messages and 4,194,304 bytes (4 MiB).
   */
  readonly prefetch?: { readonly messages?: number; readonly bytes?: number }
}

/**
 * Every setting is an option, except the filters, and the owner and labels, which an operator sets. Only a queue
 * passes `events`. This does not compile if {@link GroupOptions} lacks one.
 */
type SettingOptions = Pick<
  GroupOptions,
  'group' | Exclude<keyof GroupSettings, 'filters' | 'owner' | 'labels' | 'events'>
> &
  Pick<GroupSettings, 'events'>

const { filters: _, owner: _owner, labels: _labels, ...SETTING_RULES } = mapGroupSettings(ruleOf)

/**
 * Rules for {@link GroupOptions}. The broker checks the settings of the group, because only the broker knows its own
 * limits.
 */
export const GROUP_RULES: RulesOf<GroupOptions> = optionRules<GroupOptions>(
  {
    group: text(GROUP_NAME_BYTES_MAX),
    from: SUBSCRIBE_RULES.from,
    ack: SUBSCRIBE_RULES.ack,
    parseJson: SUBSCRIBE_RULES.parseJson,
    signal: SUBSCRIBE_RULES.signal,
    prefetch: SUBSCRIBE_RULES.prefetch,
    ...SETTING_RULES,
    storeQos0: oneOf(true, false),
  },
  'subscribe with a group',
)

function ruleOf(setting: GroupSetting): OptionRule {
  switch (setting.kind) {
    case 'count':
    case 'duration':
      return integer(0, Number.MAX_SAFE_INTEGER)
    case 'limit':
      return {
        expected: 'a whole number, or false for no limit',
        accepts: (value) => value === false || (Number.isSafeInteger(value) && (value as number) >= 0),
      }
    case 'allowance':
      return { expected: 'a whole number, or false', accepts: (value) => value === false || typeof value === 'number' }
    case 'choice':
      return oneOf(...setting.choices)
    case 'rate':
      return { expected: '{ count: 30, perMs: 60_000 }', accepts: isRecordOrFalse }
    case 'tenants':
      return { expected: "an object such as { by: 'key' }", accepts: isRecordOrFalse }
    case 'keep':
      return { expected: 'an object such as { done: { count: 1000 } }', accepts: isRecordOrFalse }
    case 'priorities':
      return { expected: 'an object with a priority for each filter', accepts: isRecord }
    case 'filters':
    case 'retry':
    case 'topic':
    case 'owner':
    case 'labels':
    case 'switch':
      return unchecked
  }
}

/**
 * Checks the options and builds the request to join the group.
 *
 * @param filters  an empty array keeps the group's current filters
 * @throws GomqError INVALID_FILTER, INVALID_ARGUMENT
 */
export function groupRequest(filters: string | readonly string[], given: GroupOptions): MembershipRequest {
  const options = checkOptions(given, GROUP_RULES)
  validateGroupName(options.group)
  const list = filterList(filters)
  return {
    group: options.group,
    settings: settingsOf(list, withZeroForNone(options)),
    from: startPosition(options.from ?? 'new'),
    heldMax: options.prefetch?.messages ?? GROUP_HELD_MAX_DEFAULT,
    bytesMax: options.prefetch?.bytes ?? GROUP_BYTES_MAX_DEFAULT,
  }
}

function settingsOf(filters: readonly string[], options: SettingOptions): GroupSettingsPart {
  checkIfOptions(options.retry, RETRY_RULES)
  return mapGroupSettings(({ kind }, name) => {
    if (name === 'filters') return filters.length === 0 ? null : filters
    if (name === 'priorities') return options.priorities == null ? null : prioritiesOf(filters, options.priorities)
    if (name === 'owner' || name === 'labels' || (name === 'events' && !isOfQueue(options.group))) return undefined
    const value = options[name]
    if (value != null && kind === 'retry') validateRetry(value as RetryDelays, nounsOf(options.group).group)
    if (value != null && kind === 'topic') validateTopicName(value as string)
    if (value != null && value !== false && kind === 'rate') validateRate('rate', value as Rate)
    if (value != null && value !== false && kind === 'tenants') validateTenants(value as TenantSettings)
    if (value != null && value !== false && kind === 'keep') validateKeep(value as KeepSettings)
    return value
  }) as GroupSettingsPart
}

function prioritiesOf(filters: readonly string[], priorities: Readonly<Record<string, number>>): number[] {
  for (const filter of Object.keys(priorities))
    if (!filters.includes(filter))
      refuse('priorities', filter, `filters of the group: ${filters.join(', ').slice(0, 400)}`)
  const rule = integer(0, GROUP_PRIORITY_MAX)
  return filters.map((filter) => {
    const priority = priorities[filter] ?? 0
    if (!rule.accepts(priority)) refuse(`priorities[${JSON.stringify(filter)}]`, priority, rule.expected)
    return priority
  })
}

function isRecordOrFalse(value: unknown): boolean {
  return value === false || isRecord(value)
}
