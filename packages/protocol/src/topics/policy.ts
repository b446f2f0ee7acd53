import { GomqError } from '../errors.js'
import { shown } from '../text/shown-value.js'
import { validateTopicFilter } from './topic-name.js'

/**
 * How long messages are kept in the topics of a filter. If there are several limits, the first one that is reached
 * removes a message. A policy without limits keeps its topics for ever. That is useful to exempt topics from a more
 * general policy, because policies are never combined.
 */
export interface RetentionPolicy {
  /**
   * The topics of this policy, except those that a more specific filter of another policy matches, see {@link
   * comparePolicies}.
   */
  readonly filter: string
  /** How long a batch is kept after it was appended, in ms, from 1; null: no limit. */
  readonly maxAgeMs: number | null
  /**
   * Total size of the batches that are kept in all topics of the policy together, from 1; null: no limit. The oldest
   * are removed first.
   */
  readonly maxBytes: number | null
  /**
   * Number of messages that are kept in all topics of the policy together, from 1; null: no limit. The oldest are
   * removed first.
   */
  readonly maxCount: number | null
  /**
   * Whether messages are removed when every durable subscription whose filters overlap this one has acknowledged them,
   * as in a work queue.
   */
  readonly isAckedRemoved: boolean
  /**
   * With `isAckedRemoved`: an acknowledged message is removed only when it was appended at least so many ms ago, from
   * 1. Missing: it is removed at once.
   */
  readonly keepAckedMs?: number
  /** Whether a message with a key replaces older ones of its topic and key. */
  readonly isCompacted: boolean
  /** With `isCompacted`: whether the topic stands for a missing key. Missing: messages without a key are all kept. */
  readonly isCompactedByTopic?: boolean
  /**
   * How long a tombstone (a key with an empty value) of a compacted topic is kept at least, in ms after its values;
   * from 0.
   */
  readonly tombstoneMs: number
}

/**
 * How long tombstones are kept by default: a day, so that a consumer that was away for a day still gets them (R21 of
 * docs/internals/replication.md).
 */
export const TOMBSTONE_MS_DEFAULT: number = 24 * 60 * 60 * 1000

/** Default values of a policy. They keep messages for ever. */
export const RETENTION_DEFAULTS: Omit<RetentionPolicy, 'filter'> = {
  maxAgeMs: null,
  maxBytes: null,
  maxCount: null,
  isAckedRemoved: false,
  isCompacted: false,
  tombstoneMs: TOMBSTONE_MS_DEFAULT,
}

/**
 * Checks a policy from outside.
 * @throws GomqError INVALID_FILTER    its filter is not a topic filter
 * @throws GomqError INVALID_ARGUMENT  a limit is out of range; the message names it
 */
export function validatePolicy(policy: RetentionPolicy): void {
  if (typeof policy.filter !== 'string')
    refuse(`filter is ${shown(policy.filter)}; it must be a topic filter, as in 'orders/#'`)
  validateTopicFilter(policy.filter)
  for (const name of ['maxAgeMs', 'maxBytes', 'maxCount'] as const) {
    const value = policy[name]
    if (value !== null && !(Number.isSafeInteger(value) && value >= 1))
      refuse(`${name} is ${shown(value)}; it must be a whole number from 1 to 2^53 - 1, or null for no bound`, name)
  }
  for (const name of ['isAckedRemoved', 'isCompacted'] as const)
    if (typeof policy[name] !== 'boolean') refuse(`${name} is ${shown(policy[name])}; it must be true or false`)
  const { keepAckedMs } = policy
  if (keepAckedMs !== undefined && !(Number.isSafeInteger(keepAckedMs) && keepAckedMs >= 1))
    refuse(
      `keepAckedMs is ${shown(keepAckedMs)}; it must be a whole number of milliseconds from 1 to 2^53 - 1`,
      'keepAckedMs',
    )
  if (keepAckedMs !== undefined && !policy.isAckedRemoved) refuse('keepAckedMs needs isAckedRemoved')
  if (policy.isCompactedByTopic && !policy.isCompacted) refuse('isCompactedByTopic needs isCompacted')
  if (!Number.isSafeInteger(policy.tombstoneMs) || policy.tombstoneMs < 0)
    refuse(`tombstoneMs is ${shown(policy.tombstoneMs)}; it must be a whole number of milliseconds from 0 to 2^53 - 1`)
}

/** The key by which a compacting policy replaces a message; null: no later message replaces it. */
export function compactionKeyOf(
  { isCompactedByTopic }: Pick<RetentionPolicy, 'isCompactedByTopic'>,
  topic: string,
  key: string | Uint8Array | null,
): string | Uint8Array | null {
  return key ?? (isCompactedByTopic ? topic : null)
}

/**
 * Compares two policies by how specific their filters are. Levels are compared from the left: a literal comes before
 * `+`, and `+` before `#`. If several filters match a topic, the first in this order decides. Filters of the same shape
 * cannot match the same topic; they are sorted by their text.
 *
 *     a   a/b/c   a/b/+   a/+/c   a/#   +/b/c   #
 *
 * @returns a negative number if `a` comes first; 0 only for the same filter
 */
export function comparePolicies(a: { readonly filter: string }, b: { readonly filter: string }): number {
  if (a.filter === b.filter) return 0
  const aLevels = a.filter.split('/')
  const bLevels = b.filter.split('/')
  for (let i = 0; i < aLevels.length || i < bLevels.length; i++) {
    const order = wildness(aLevels[i]) - wildness(bLevels[i])
    if (order !== 0) return order
  }
  return a.filter < b.filter ? -1 : 1
}

/**
 * Whether there is a topic name that matches both valid filters. Here the empty string counts as a name, so `+` and
 * `/#` overlap. Names that begin with `$` match no filter that begins with a wildcard [MQTT-4.7.2-1].
 */
export function filtersOverlap(a: string, b: string): boolean {
  const aLevels = a.split('/')
  const bLevels = b.split('/')
  if (isWild(aLevels[0]!) ? b.startsWith('$') : isWild(bLevels[0]!) && a.startsWith('$')) return false
  for (let i = 0; ; i++) {
    const aLevel = aLevels[i]
    const bLevel = bLevels[i]
    if (aLevel === '#' || bLevel === '#') return true
    if (aLevel === undefined || bLevel === undefined) return aLevel === bLevel
    if (aLevel !== '+' && bLevel !== '+' && aLevel !== bLevel) return false
  }
}

/** Limits of a `PolicyTable`'s cache: number of topics, and characters of a topic. Together at most about 1 MiB. */
const REMEMBERED_TOPICS_MAX = 4096
const REMEMBERED_LENGTH_MAX = 128

/**
 * Finds the entry with the most specific topic filter that matches a topic. A table is immutable; create a new one when
 * the entries change. If two entries have the same filter, the later one counts.
 */
export class PolicyTable<T extends { readonly filter: string }> {
  readonly #root: Node<T> = new Node<T>()
  readonly #remembered = new Map<string, T | undefined>()

  /** @param entries  in any order, with valid filters */
  constructor(entries: Iterable<T>) {
    for (const entry of entries) {
      let node = this.#root
      for (const level of entry.filter.split('/')) {
        let next = node.levels.get(level)
        if (next === undefined) node.levels.set(level, (next = new Node<T>()))
        node = next
      }
      node.entry = entry
    }
  }

  /**
   * The first entry in the order of {@link comparePolicies} whose filter matches the topic name; undefined if none
   * does.
   */
  for(topic: string): T | undefined {
    const known = this.#remembered.get(topic)
    if (known !== undefined || this.#remembered.has(topic)) return known
    const found = find(this.#root, topic.split('/'), 0)
    if (topic.length <= REMEMBERED_LENGTH_MAX) {
      if (this.#remembered.size >= REMEMBERED_TOPICS_MAX) this.#remembered.clear()
      this.#remembered.set(topic, found)
    }
    return found
  }
}

/** A node of the tree of filter levels. */
class Node<T> {
  /** The entry whose filter ends here. */
  entry: T | undefined = undefined
  /** The children by level, including `+` and `#`, which cannot be levels of a topic name. */
  readonly levels: Map<string, Node<T>> = new Map<string, Node<T>>()
}

/**
 * Searches depth first and takes the most specific branch first, so that the first match is the result. Each node is
 * visited at most once.
 */
function find<T>(node: Node<T>, topic: readonly string[], at: number): T | undefined {
  const { levels } = node
  const mayBeWild = at > 0 || !topic[0]!.startsWith('$')
  if (at === topic.length) return node.entry ?? levels.get('#')?.entry
  const literal = levels.get(topic[at]!)
  const found = literal && find(literal, topic, at + 1)
  if (found !== undefined || !mayBeWild) return found
  const plus = levels.get('+')
  return (plus && find(plus, topic, at + 1)) ?? levels.get('#')?.entry
}

/** Sort rank of a level: 0 if the filter has ended, 1 for a literal, 2 for `+`, 3 for `#`. */
function wildness(level: string | undefined): number {
  return level === undefined ? 0 : level === '#' ? 3 : level === '+' ? 2 : 1
}

function isWild(level: string): boolean {
  return level === '+' || level === '#'
}

function refuse(what: string, field?: string): never {
  throw new GomqError('INVALID_ARGUMENT', `the retention policy is not valid: ${what}`, { field })
}
