import type { Offset } from '@gomq/protocol'
import type { RetentionRule, RuleBook } from './rules.js'
import type { RuleTotals, SegmentDigest } from './segment-digest.js'

/**
 * The result of a survey for one policy. Bytes and counts cover the messages that are on disk now, below the high
 * watermark.
 */
export interface PolicySurvey {
  readonly filter: string
  /** The current floor; the lowest one if some topics have a floor of their own. */
  readonly before: Offset
  /** The floor that results from the limits for age, bytes and count; at least {@link before}. */
  readonly wanted: Offset
  /** `kept*`: the batches above the current floor of their topic. `going*`: those of them that `wanted` removes. */
  readonly keptBytes: number
  readonly keptCount: number
  readonly goingBytes: number
  readonly goingCount: number
  /** Size of the batches below the current floor of their topic that are still on disk, including pinned ones. */
  readonly deadBytes: number
}

/**
 * Computes the floor of one policy. The caller adds the policy's batches from the newest to the oldest, either one by
 * one or a whole part of the log at once.
 *
 * A batch is removed if it is too old, or if the batches after it already reach `maxBytes` or `maxCount`. So the newest
 * `maxCount` messages are always kept, plus the other messages in the oldest of their batches.
 *
 *     maxCount 5     batches of 2 3 2 1 2, oldest first
 *     after them:               8 5 3 2 0   -> the floor is the end of the second batch
 */
export class FloorSearch {
  readonly #rule: RetentionRule
  readonly #nowMs: number
  readonly #survey: { -readonly [Field in keyof PolicySurvey]: PolicySurvey[Field] }
  #bytes = 0
  #count = 0

  constructor(rule: RetentionRule, nowMs: number) {
    const { filter } = rule.policy
    const before = Math.min(rule.before, ...(rule.kept ?? []).map((topics) => topics.before)) as Offset
    this.#rule = rule
    this.#nowMs = nowMs
    this.#survey = {
      filter,
      before,
      wanted: before,
      keptBytes: 0,
      keptCount: 0,
      goingBytes: 0,
      goingCount: 0,
      deadBytes: 0,
    }
  }

  /** The result, complete when the oldest batch was added. */
  get survey(): PolicySurvey {
    return this.#survey
  }

  /**
   * Adds all batches of the policy in a part of the log at once. Returns false if the batches must be added one by one,
   * because a floor may lie between them.
   */
  takeAll(totals: RuleTotals, firstOffset: Offset): boolean {
    const { before, wanted } = this.#survey
    if (totals.endOffset <= before) {
      this.#survey.deadBytes += totals.bytes
      return true
    }
    if (firstOffset < this.#rule.before) return false
    if (wanted === before) {
      if (!this.#staysWith(totals)) return false
      this.#bytes += totals.bytes
      this.#count += totals.count
    } else {
      this.#survey.goingBytes += totals.bytes
      this.#survey.goingCount += totals.count
    }
    this.#survey.keptBytes += totals.bytes
    this.#survey.keptCount += totals.count
    return true
  }

  /**
   * Adds the next older batch.
   * @param before  the current floor of its topic
   */
  take(endOffset: Offset, bytes: number, count: number, timeMs: number, before: Offset): void {
    const survey = this.#survey
    if (endOffset <= before) {
      survey.deadBytes += bytes
      return
    }
    survey.keptBytes += bytes
    survey.keptCount += count
    if (survey.wanted === survey.before && this.#goes(timeMs)) survey.wanted = endOffset
    if (survey.wanted > survey.before) {
      survey.goingBytes += bytes
      survey.goingCount += count
    }
    this.#bytes += bytes
    this.#count += count
  }

  /** Whether a batch with this append time is removed, given the batches after it. */
  #goes(timeMs: number): boolean {
    const { maxAgeMs, maxBytes, maxCount } = this.#rule.policy
    return (
      (maxAgeMs !== null && timeMs + maxAgeMs <= this.#nowMs) ||
      (maxBytes !== null && this.#bytes >= maxBytes) ||
      (maxCount !== null && this.#count >= maxCount)
    )
  }

  /** Whether it is certain that none of these batches is removed. */
  #staysWith(totals: RuleTotals): boolean {
    const { maxAgeMs, maxBytes, maxCount } = this.#rule.policy
    return (
      (maxAgeMs === null || totals.firstTimeMs + maxAgeMs > this.#nowMs) &&
      (maxBytes === null || this.#bytes + totals.bytes <= maxBytes) &&
      (maxCount === null || this.#count + totals.count <= maxCount)
    )
  }
}

/** A part of the log: the totals for each rule, and a function that loads the facts of each batch. */
export interface SurveyedPart {
  readonly baseOffset: Offset
  readonly totals: ReadonlyMap<number, RuleTotals>
  readonly digest: () => Promise<SegmentDigest>
}

/**
 * Surveys all policies.
 * @param parts  the parts of the log, newest first
 */
export async function surveyFloors(book: RuleBook, parts: readonly SurveyedPart[]): Promise<PolicySurvey[]> {
  const searches = book.rules.map((rule) => new FloorSearch(rule, book.nowMs))
  for (const { baseOffset, totals, digest } of parts) {
    const oneByOne = new Set<number>()
    for (const [rule, ofRule] of totals)
      if (rule >= 0 && !searches[rule]!.takeAll(ofRule, baseOffset)) oneByOne.add(rule)
    if (oneByOne.size === 0) continue
    const batches = await digest()
    for (let at = batches.count - 1; at >= 0; at--) {
      const rule = batches.ruleAt(at)
      if (!oneByOne.has(rule)) continue
      const before = book.beforeOf(rule, batches.keptAt(at))
      const timeMs = batches.timeMsAt(at)
      searches[rule]!.take(batches.endOffsetAt(at), batches.bytesAt(at), batches.recordsAt(at), timeMs, before)
    }
  }
  return searches.map(({ survey }) => survey)
}
