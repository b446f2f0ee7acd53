import type { RetentionPolicy } from '@gomq/protocol'
import { boolean, count, nullable, object, optional, type Shape, string } from '../shape.js'

/** A retention policy, and how far it has removed. */
export interface PolicyInfo extends RetentionPolicy {
  /** Batches of its topics that end at this offset or below are removed, unless they are retained. */
  readonly before: number
  /** A group without consumers that keeps messages which `isAckedRemoved` would remove. */
  readonly keptFor?: string
  /** Whether you may change the policy; only in a list. */
  readonly mayChange?: boolean
}

/** Shape of {@link PolicyInfo}. */
export const POLICY: Shape<PolicyInfo> = object<PolicyInfo>({
  filter: string(),
  maxAgeMs: nullable(count('Milliseconds that messages are kept; null: no limit.')),
  maxBytes: nullable(count('Bytes kept; null: no limit.')),
  maxCount: nullable(count('Messages kept; null: no limit.')),
  isAckedRemoved: boolean(),
  keepAckedMs: optional(
    count('Milliseconds to keep acknowledged messages, counted from when they were stored. Missing: not set.'),
  ),
  isCompacted: boolean(),
  isCompactedByTopic: optional(boolean('Whether the topic stands for a missing key. Missing: no.')),
  tombstoneMs: count('Milliseconds that the empty last message of a key is kept at least.'),
  before: count('Batches of its topics that end at this offset or below are removed, unless they are retained.'),
  keptFor: optional(
    string(
      'A group without consumers whose backlog prevents `isAckedRemoved` from removing messages, if there is one.',
    ),
  ),
  mayChange: optional(boolean('Whether you may change the policy; only in a list.')),
})

/** How a program prints amounts. */
export interface AmountWords {
  spanText(seconds: number): string
  bytesText(bytes: number): string
  messagesText(count: number): string
}

type Limits = Omit<RetentionPolicy, 'filter' | 'tombstoneMs' | 'keepAckedMs'> & { readonly keepAckedMs?: number | null }

/** What a policy keeps: `7d, 10,000 messages`. */
export function keptText(limits: Limits, { spanText, bytesText, messagesText }: AmountWords): string {
  const { maxAgeMs, maxBytes, maxCount, keepAckedMs, isAckedRemoved, isCompacted, isCompactedByTopic } = limits
  const parts = [
    maxAgeMs !== null && spanText(maxAgeMs / 1000),
    maxBytes !== null && bytesText(maxBytes),
    maxCount !== null && messagesText(maxCount),
    isCompactedByTopic
      ? 'the last message of each key, or of each topic without a key'
      : isCompacted && 'the last message of each key',
    keepAckedMs != null
      ? `until all have acknowledged it and it is ${spanText(keepAckedMs / 1000)} old`
      : isAckedRemoved && 'until all have acknowledged it',
  ]
  return parts.filter(Boolean).join(', ') || 'everything'
}
