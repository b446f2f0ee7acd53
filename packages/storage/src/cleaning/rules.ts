import {
  type FormerFloor,
  FormerFloors,
  invariant,
  type Offset,
  type OffsetPage,
  PolicyTable,
  type RetentionPolicy,
  topicMatches,
  visitOffsetPage,
} from '@gomq/protocol'

/** Topics that keep their messages longer than the other topics of their policy. */
export interface KeptTopics {
  readonly filter: string
  /** The floor of these topics, below the policy's floor. */
  readonly before: Offset
}

/** A policy and its floor. */
export interface RetentionRule {
  readonly policy: RetentionPolicy
  /**
   * The policy's floor: batches that end at or below it are dead, unless they have a pinned message. 0 if there is none
   * yet.
   */
  readonly before: Offset
  /**
   * Topics with a lower floor; none by default. If several filters match a topic, the lowest floor applies. At most 32
   * entries, because the cleaner stores the matching entries as the bits of one integer.
   */
  readonly kept?: readonly KeptTopics[]
  /**
   * End of the messages that were deleted together with their topic. Batches that end at or below it are dead, even if
   * they have a pinned message. Not above the floor; 0 by default.
   */
  readonly deletedBefore?: Offset
  /** A copy of the log that ends below this offset may not know that the policy compacts a topic; 0 by default. */
  readonly compactsSince?: number
}

/**
 * The input of a survey. `rules` comes from committed state, so it is the same on every broker; the other fields are
 * this broker's own. Plain values, so that they can be sent to a worker.
 */
export interface SurveyRules {
  /** In any order. The most specific filter that matches a topic decides. */
  readonly rules: readonly RetentionRule[]
  /** The floors of deleted topics, and of policies that have lost topics; none by default. */
  readonly former?: readonly FormerFloor[]
  /** The floor of transient batches, and the topics with a lower one; see `isTransient`. None by default. */
  readonly transient?: { readonly before: Offset; readonly kept: readonly KeptTopics[] }
  /**
   * Batches that end above this offset are not cleaned. It is the high watermark, or the begin offset of the older of
   * the two kept snapshots if that is lower. Control batches below it are dead, because the snapshot contains their
   * effect.
   */
  readonly cleanableTo: Offset
  /** The current time, ms since 1970, from the clock that sets append times. */
  readonly nowMs: number
}

/** The rules for cleaning. Plain values, so that they can be sent to a worker. */
export interface CleaningRules extends SurveyRules {
  /**
   * Offsets of messages that stay live below the floor: retained messages, and messages that consumer groups may read
   * again. In any order. Extra or repeated offsets do no harm, but none below `cleanableTo` may be missing. With a
   * SharedArrayBuffer, a million offsets can be sent to a worker quickly; the buffer must not change during the call.
   */
  readonly pinned: Float64Array
  /** Further pinned offsets, as pages of an `OffsetSet` in any order. They must not change either. */
  readonly pinnedPages?: readonly OffsetPage[]
  /** Messages that were erased, as ascending half-open ranges of offsets. They are dead, even if they are pinned. */
  readonly erased?: Float64Array
  /** Control batches that begin below this offset may quote erased messages, so a scrub removes them. 0 by default. */
  readonly erasedAt?: number
  /** Whether every removed message must leave the files, however little space that frees. False by default. */
  readonly isScrub?: boolean
  /** Whether the disk is nearly full, so that a small gain is worth a rewrite, whatever the budget. */
  readonly isDiskLow?: boolean
}

/** The rule index of a topic that has no rule. */
export const NO_RULE = -1

/** The rules in a form that is quick to query. */
export class RuleBook {
  readonly rules: readonly RetentionRule[]
  readonly cleanableTo: Offset
  readonly nowMs: number
  readonly former: FormerFloors
  readonly transient: SurveyRules['transient']
  /**
   * All filters, whether they compact, and former floors as one string. The facts of batches from an earlier book stay
   * valid if this string is the same.
   */
  readonly filters: string
  readonly erasedAt: number
  readonly isScrub: boolean
  readonly isDiskLow: boolean
  readonly #erased: Float64Array
  readonly #sorted: Float64Array | undefined
  readonly #pages: readonly OffsetPage[]
  /** Of the pages, ascending. */
  readonly #bases: Float64Array
  readonly #table: PolicyTable<{ readonly filter: string; readonly index: number }>

  /** @param from  a survey passes no `pinned`; then the methods about pinned messages must not be called */
  constructor(from: SurveyRules | CleaningRules) {
    const { rules, former = [], cleanableTo, nowMs } = from
    this.former = new FormerFloors(former)
    this.rules = rules
    this.transient = from.transient
    // Copied before sorting, because the array may be shared.
    this.#sorted = 'pinned' in from ? from.pinned.slice().sort() : undefined
    const {
      pinnedPages = [],
      erased = new Float64Array(0),
      erasedAt = 0,
      isScrub = false,
      isDiskLow = false,
    } = 'pinned' in from ? from : {}
    this.#pages = [...pinnedPages].sort(([a], [b]) => a - b)
    this.#bases = Float64Array.from(this.#pages, ([base]) => base)
    this.#erased = erased
    this.erasedAt = erasedAt
    this.isScrub = isScrub
    this.isDiskLow = isDiskLow
    this.cleanableTo = cleanableTo
    this.nowMs = nowMs
    this.filters = JSON.stringify(
      rules.map(({ policy, kept = [] }) => [
        policy.filter,
        policy.isCompacted,
        policy.isCompactedByTopic,
        ...kept.map(filterOf),
      ]),
    )
    if (former.length > 0) this.filters += JSON.stringify(former)
    this.#table = new PolicyTable(rules.map(({ policy }, index) => ({ filter: policy.filter, index })))
  }

  /** Index in {@link rules} of the rule for the topic; {@link NO_RULE} if there is none. */
  ruleFor(topic: string): number {
    return this.#table.for(topic)?.index ?? NO_RULE
  }

  /** Which entries of the rule's `kept` match the topic, as one bit for each. */
  keptFor(topic: string, rule: number): number {
    let bits = 0
    for (const [i, { filter }] of (this.rules[rule]?.kept ?? []).entries())
      if (topicMatches(filter, topic)) bits |= 1 << i
    return bits
  }

  /**
   * The floor of a topic, given its rule and its bits from {@link keptFor}; 0 for {@link NO_RULE}.
   *
   * @param kept  0, the default, for topics that match no entry of the rule's `kept`
   */
  beforeOf(rule: number, kept = 0): Offset {
    const found = this.rules[rule]
    if (found === undefined) return 0 as Offset
    let { before } = found
    for (let i = 0, bits = kept; bits !== 0; i++, bits >>>= 1)
      if (bits & 1) before = Math.min(before, found.kept![i]!.before) as Offset
    return before
  }

  /** Whether a transient batch of the topic is below its floor. */
  isTransientOver(topic: string, endOffset: Offset): boolean {
    const { before = 0, kept = [] } = this.transient ?? {}
    return (
      endOffset <= before && !kept.some((topics) => endOffset > topics.before && topicMatches(topics.filter, topic))
    )
  }

  /** End of the deleted messages of a rule's topics; 0 for {@link NO_RULE}. */
  deletedBeforeOf(rule: number): Offset {
    return this.rules[rule]?.deletedBefore ?? (0 as Offset)
  }

  isCompacted(rule: number): boolean {
    return rule !== NO_RULE && this.rules[rule]!.policy.isCompacted
  }

  /** Number of erased messages in [from, to). */
  erasedWithin(from: number, to: number): number {
    const erased = this.#erased
    let count = 0
    // Ranges ascend and do not touch, so their bounds ascend, too. An even index is the start of a range.
    for (let at = firstFrom(erased, from + 1) & ~1; erased[at]! < to; at += 2)
      count += Math.min(erased[at + 1]!, to) - Math.max(erased[at]!, from)
    return count
  }

  isPinned(offset: Offset): boolean {
    return this.hasPinnedWithin(offset, offset + 1)
  }

  /** Whether any message in [from, to) is pinned. */
  hasPinnedWithin(from: number, to: number): boolean {
    let isFound = this.#pinned[firstFrom(this.#pinned, from)]! < to
    if (!isFound && this.#pages.length > 0) this.#visitPages(from, to, () => (isFound = true))
    return isFound
  }

  /**
   * The number of pinned messages from `from` to `to` (exclusive), and a hash (FNV-1a) of their offsets, to detect
   * changes of the set.
   */
  pinnedWithin(from: Offset, to: Offset): { readonly count: number; readonly hash: number } {
    const pinned = this.#pinned
    const start = firstFrom(pinned, from)
    let at = start
    let hash = 0x811c_9dc5
    const mix = (value: number) => (hash = Math.imul(hash ^ value, 0x0100_0193))
    for (; at < pinned.length && pinned[at]! < to; at++) mix(pinned[at]! - from)
    let count = at - start
    this.#visitPages(from, to, (first, bits) => {
      mix(first - from)
      mix(bits)
      for (let rest = bits; rest !== 0; rest &= rest - 1) count++
    })
    return { count, hash }
  }

  #visitPages(from: number, to: number, visit: (first: number, bits: number) => void): void {
    for (let at = Math.max(firstFrom(this.#bases, from) - 1, 0); this.#bases[at]! < to; at++)
      visitOffsetPage(this.#pages[at]!, from, to, visit)
  }

  get #pinned(): Float64Array {
    invariant(this.#sorted !== undefined, 'what is pinned was not gathered, and something is to be removed')
    return this.#sorted
  }
}

/** Index of the first of the ascending offsets that is not below `offset`. */
function firstFrom(offsets: Float64Array, offset: number): number {
  let low = 0
  let high = offsets.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (offsets[middle]! < offset) low = middle + 1
    else high = middle
  }
  return low
}

function filterOf({ filter }: KeptTopics): string {
  return filter
}
