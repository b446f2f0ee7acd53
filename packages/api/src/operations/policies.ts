import { TOMBSTONE_MS_DEFAULT } from '@gomq/protocol'
import { flag, oneOf, required, topicFilter, withoutForeignWildcards } from '../field.js'
import { type Listing, PAGE_BY_NAME, page } from '../listing.js'
import type { Converted, DryRunInput, Operation } from '../operation.js'
import { type Amount, amount } from '../parts/amount.js'
import { EFFECT, type WithEffect } from '../parts/effect.js'
import { type Planned, planned, withEffectShape } from '../parts/planned.js'
import { POLICY, type PolicyInfo } from '../parts/policy-info.js'
import { LOST_WORK, type LostWork } from '../parts/unfinished.js'
import { count, either, literal, object } from '../shape.js'
import { parseDuration, parseSize } from '../units.js'

const FILTER = topicFilter('The policy with exactly this filter.')

export const listPolicies: Listing<{ readonly filter?: string | undefined }, PolicyInfo> = {
  method: 'GET',
  path: '/v1/policies',
  permission: 'user',
  summary: 'Retention policies with their floors, by filter; or only the one with the given filter.',
  input: { ...PAGE_BY_NAME, filter: FILTER },
  answer: { description: 'A page of policies.', shape: page(POLICY) },
  problems: [404],
}

/** What a policy keeps. Without a limit, messages stay for ever. */
export interface PolicySettings {
  /** Milliseconds, or a duration such as `'7d'`. */
  readonly maxAgeMs?: Amount | undefined
  /** For all its topics together: bytes, or a size such as `'1GiB'`. */
  readonly maxBytes?: Amount | undefined
  /** For all its topics together. */
  readonly maxCount?: Amount | undefined
  /** Removes a message once every group and durable subscription is done with it. */
  readonly isAckedRemoved?: boolean | undefined
  /**
   * Removes a message once every group and durable subscription is done with it, and it is at least this old:
   * milliseconds, or a duration such as `'7d'`. It never removes unfinished work. Implies `isAckedRemoved`.
   */
  readonly keepAckedMs?: Amount | undefined
  /** Keeps only the last message of each topic and key, and all messages without a key. */
  readonly isCompacted?: boolean | undefined
  /** Of the messages without a key, keeps only the last one of each topic. Implies `isCompacted`. */
  readonly isCompactedByTopic?: boolean | undefined
  /** How long the empty last message of a key is kept at least: milliseconds, or a duration. */
  readonly tombstoneMs?: Amount | undefined
}

/** What a policy would remove. */
export interface PolicyPreview extends LostWork, WithEffect {
  readonly dryRun: true
  /** Messages below this offset would be removed. */
  readonly before: number
  /** Bytes that would be removed. */
  readonly deadBytes: number
  /** Bytes of its topics that would stay. */
  readonly liveBytes: number
  /** The policy as it would be. */
  readonly policy: PolicyInfo
}

type PolicyInput = PolicySettings &
  DryRunInput & { readonly filter: string; readonly ifExists?: 'replace' | 'merge' | undefined }

export const setPolicy: Operation<
  PolicyInput,
  (PolicyInfo & WithEffect) | PolicyPreview,
  Converted<PolicyInput, 'maxAgeMs' | 'maxBytes' | 'maxCount' | 'keepAckedMs' | 'tombstoneMs'>
> = {
  method: 'PUT',
  path: '/v1/policies',
  permission: 'manage',
  summary:
    'Stores a retention policy, and by default replaces one with the same filter. Answers when the change is committed.',
  input: {
    filter: required(withoutForeignWildcards(topicFilter('The topics that the policy governs.'))),
    maxAgeMs: amount(
      1,
      parseDuration,
      "a duration such as '7d' or '12h', or milliseconds",
      'Time that messages are kept.',
    ),
    maxBytes: amount(
      1,
      parseSize,
      "a size such as '1GiB', or bytes",
      'Bytes kept, of all topics of the policy together.',
    ),
    maxCount: amount(
      1,
      (text) => (/^\d+$/.test(text) ? Number(text) : undefined),
      'a whole number',
      'Messages kept, of all topics of the policy together.',
    ),
    isAckedRemoved: oneOf(
      [true, false],
      'Whether messages are removed once every durable subscription has them.',
      false,
    ),
    keepAckedMs: amount(
      1,
      parseDuration,
      "a duration such as '7d' or '12h', or milliseconds",
      'Messages are removed once they are acknowledged and also this old. Implies `isAckedRemoved`.',
    ),
    isCompacted: oneOf([true, false], 'Whether a message with a key replaces older ones of its topic and key.', false),
    isCompactedByTopic: oneOf(
      [true, false],
      'Whether the topic stands for a missing key. Otherwise compaction keeps all messages without a key. Implies `isCompacted`.',
      false,
    ),
    tombstoneMs: amount(
      0,
      parseDuration,
      "a duration such as '24h', or milliseconds",
      `Time that the empty last message of a key is kept at least; ${TOMBSTONE_MS_DEFAULT} by default.`,
    ),
    ifExists: oneOf(
      ['replace', 'merge'],
      'What happens to a policy with this filter. `merge` keeps what the request leaves out. But `isAckedRemoved` alone drops `keepAckedMs`, and `isCompacted` alone drops `isCompactedByTopic`.',
      'replace',
    ),
    dryRun: flag('Only reports what the policy would remove.'),
  },
  example: '{"filter": ..., "maxAgeMs": "7d"}',
  answer: {
    description: 'The policy as it is now; with `dryRun` what it would remove, without a change.',
    shape: either(
      withEffectShape(POLICY),
      object<PolicyPreview>({
        dryRun: literal([true]),
        before: count('Messages below this offset would be removed.'),
        deadBytes: count('Bytes of the messages that the effect counts as removed.'),
        liveBytes: count('Bytes of the messages of its topics that would stay.'),
        policy: POLICY,
        ...LOST_WORK,
        effect: EFFECT,
      }),
    ),
  },
  problems: [501, 507],
}

export const deletePolicy: Planned<{ readonly filter: string }, PolicyInfo> = planned<
  { readonly filter: string },
  PolicyInfo
>({
  method: 'DELETE',
  path: '/v1/policies',
  permission: 'manage',
  summary:
    'Removes a retention policy. What it has removed stays removed, and a wider policy may take over its topics.',
  input: { filter: required(FILTER) },
  answer: { description: 'The policy as it was.', shape: POLICY },
  problems: [404, 507],
})
