import { encodeUtf8, invariant, type Offset, tableStartOf } from '@gomq/protocol'
import { COMPACTION_KEY_BYTES_LIMIT } from '../limits.js'
import type { CleanedSegment } from '../segment/cleaned-segment-writer.js'
import { folderOfSegment, removeSegments, type SegmentView, segmentFromName } from '../segment/segment.js'
import { BatchReader, type WalkContext } from './batch-reader.js'
import { CompactionPass, type Removals } from './compaction.js'
import { DamagedSegments, type SegmentDamage } from './damaged-segments.js'
import { erasedKeysEnd } from './erased-keys.js'
import { type CleaningPlan, planCleaning, type WeighedSegment } from './planning.js'
import { type PolicySurvey, type SurveyedPart, surveyFloors } from './retention-floors.js'
import { examineSegment, type Living, rewriteSegments } from './rewriting.js'
import { type CleaningRules, RuleBook, type SurveyRules } from './rules.js'
import { SegmentDigest } from './segment-digest.js'
import { SegmentLedger } from './segment-ledger.js'
import type { Compacted, TombstoneRetention } from './tombstone-history.js'

/**
 * The batches after the last sealed and committed segment. {@link CleaningWork} cannot read them from files, so the log
 * provides them.
 */
export interface OpenPart {
  readonly baseOffset: Offset
  /** Whether `heads` begins at `baseOffset`. Otherwise it continues the `heads` of the previous call. */
  readonly isAnew: boolean
  /**
   * Headers and topics of the batches, one after the other. They are in one array, because sending thousands of arrays
   * to another thread is slow.
   */
  readonly heads: Uint8Array
}

/** The result of a survey. */
export interface SurveyResult {
  /** New floors, for the policies whose floor must rise. */
  readonly floors: readonly { readonly filter: string; readonly before: Offset }[]
  /** Every policy, in the order of the rules. */
  readonly policies: readonly PolicySurvey[]
  /**
   * Damaged segments known so far. Their batches are not counted, so the floors may be lower than they would be
   * otherwise.
   */
  readonly damages: readonly SegmentDamage[]
}

/**
 * The part of a cleaner that reads and writes segment files and does not use the live log. It can run in this thread or
 * in another one, so arguments and results are plain values. Only one call at a time; {@link begin} comes first in each
 * cycle.
 */
export interface CleaningWork {
  /**
   * Begins a cycle.
   *
   * @param request.segments  all sealed segments that have committed completely, oldest first
   * @param request.rules     must include the pinned offsets if anything will be removed
   */
  begin(request: {
    readonly segments: readonly SegmentView[]
    readonly rules: SurveyRules | CleaningRules
  }): Promise<void>
  /** Forgets all segments, because the log was emptied. New files may have the names of old ones. */
  forget(): Promise<void>
  /** Adds new batches of the open part. May be called several times. */
  addOpen(open: OpenPart): Promise<void>
  survey(): Promise<SurveyResult>
  /** Whether a scrub has work in the sealed segments or in the open part. The rules must be those of a scrub. */
  hasRemoved(): Promise<boolean>
  /** The end of the erased messages that compacted topics still hold; undefined if there are none. */
  findErasedKeys(request: { readonly segments: readonly SegmentView[] }): Promise<Offset | undefined>
  /**
   * Plans which segments to drop and which to rewrite.
   * @param request.segments  the segments that may be cleaned, from the log's start on
   */
  plan(request: {
    readonly segments: readonly SegmentView[]
    readonly budgetBytes: number
    readonly segmentBytes: number
  }): Promise<CleaningPlan>
  /**
   * Rewrites neighbouring segments into one cleaned segment. Returns undefined, and writes nothing, if one of them is
   * damaged.
   */
  rewrite(request: { readonly segments: readonly SegmentView[] }): Promise<CleanedSegment | undefined>
  /**
   * Begins a compaction pass if one is due, and returns whether it did. Then {@link examine} must be called for each of
   * the segments, in order.
   */
  beginCompaction(request: {
    readonly segments: readonly SegmentView[]
    readonly holds: TombstoneRetention
    /** If set, a pass is due exactly if the log is not compacted up to this offset. */
    readonly neededTo?: Offset | undefined
  }): Promise<boolean>
  /** Finds what the pass removes from a segment; undefined if there is nothing or the segment is damaged. */
  examine(request: { readonly segment: SegmentView }): Promise<Removals | undefined>
  /** Compacts the segment that was just examined. Returns undefined, and writes nothing, if it is damaged. */
  compact(request: { readonly segment: SegmentView }): Promise<CleanedSegment | undefined>
  /**
   * Ends the pass.
   * @param request.isWhole  whether all segments were compacted
   */
  endCompaction(request: { readonly isWhole: boolean }): Promise<void>
  /** How far the segments need no compaction; undefined if no policy compacts. */
  compacted(request: { readonly segments: readonly SegmentView[] }): Promise<Compacted | undefined>
  /** The damaged segments that any call has found so far, as long as they are still in the log. */
  damages(): Promise<readonly SegmentDamage[]>
  /** Removes a cleaned segment that the log did not accept, so that the next start does not use the file. */
  discard(cleaned: CleanedSegment): Promise<void>
}

/** {@link CleaningWork} in this thread. */
export class LocalCleaningWork implements CleaningWork {
  readonly #context: WalkContext
  readonly #keyBytesMax: number
  readonly #ledger: SegmentLedger
  readonly #damaged = new DamagedSegments()
  #book: RuleBook = new RuleBook({ rules: [], cleanableTo: 0 as Offset, nowMs: 0 })
  #segments: readonly SegmentView[] = []
  #open: SegmentDigest = new SegmentDigest()
  #openOffset = 0 as Offset
  #pass: CompactionPass | undefined
  #examined: Living | undefined
  /** The undamaged segments below this offset were compacted with the filters in {@link #compactedFilters}. */
  #compactedTo = 0 as Offset
  #compactedFilters = ''
  /** From then on a scrub compacts even without new data, to remove tombstones; ms since 1970. */
  #nextTombstoneMs = Number.POSITIVE_INFINITY
  /** Whether a pass has left records below {@link #compactedTo} that a later one may remove. */
  #hasLeftovers = false
  /** Number of passes in this cycle that have reached the end of the segments. */
  #passesToEnd = 0
  #hasChecked = false

  /** @param keyBytesMax  memory for keys in a compaction pass, from 1 byte to 1 GiB */
  constructor(context: WalkContext, keyBytesMax: number, digestCacheBytes?: number) {
    invariant(
      keyBytesMax >= 1 && keyBytesMax <= COMPACTION_KEY_BYTES_LIMIT,
      `keyBytesMax ${keyBytesMax} is outside 1 to ${COMPACTION_KEY_BYTES_LIMIT}`,
    )
    this.#context = context
    this.#keyBytesMax = keyBytesMax
    this.#ledger = new SegmentLedger(context, digestCacheBytes)
  }

  async begin({ segments, rules }: Parameters<CleaningWork['begin']>[0]): Promise<void> {
    this.#book = new RuleBook(rules)
    this.#segments = segments
    this.#ledger.begin(segments, this.#book)
    const isRepaired = this.#damaged.keep(segments)
    const filters = JSON.stringify(
      rules.rules.map(({ policy }) => [policy.filter, policy.isCompacted, policy.isCompactedByTopic]),
    )
    if (isRepaired || filters !== this.#compactedFilters || (this.#book.isScrub && this.#hasLeftovers)) {
      this.#compactedTo = 0 as Offset
      this.#hasLeftovers = false
    }
    this.#passesToEnd = 0
    this.#compactedFilters = filters
    await this.#removeStrays()
  }

  async forget(): Promise<void> {
    this.#ledger.begin([], this.#book)
    this.#damaged.keep([])
    this.#compactedTo = 0 as Offset
  }

  async addOpen({ baseOffset, isAnew, heads }: OpenPart): Promise<void> {
    if (isAnew) this.#open = new SegmentDigest()
    this.#openOffset = baseOffset
    for (let at = 0; at < heads.byteLength;) {
      const head = heads.subarray(at, at + tableStartOf(heads.subarray(at)))
      this.#open.add(head, this.#book)
      at += head.byteLength
    }
  }

  survey(): Promise<SurveyResult> {
    return this.#damaged.despite(() => this.#survey())
  }

  async #survey(): Promise<SurveyResult> {
    const book = this.#book
    const ledger = this.#ledger
    const parts: SurveyedPart[] = [
      { baseOffset: this.#openOffset, totals: this.#open.totals, digest: async () => this.#open },
    ]
    for (const segment of this.#sound(this.#segments).reverse())
      parts.push({
        baseOffset: segment.baseOffset,
        totals: await ledger.totals(segment, book),
        digest: () => ledger.digest(segment, book),
      })
    const policies = await surveyFloors(book, parts)
    const floors = policies
      .filter(({ before, wanted }) => wanted > before)
      .map(({ filter, wanted }) => ({ filter, before: wanted }))
    return { floors, policies, damages: this.#damaged.damages }
  }

  async hasRemoved(): Promise<boolean> {
    const book = this.#book
    if (this.#open.hasRemoved(book) || [...this.#open.totals.keys()].some((rule) => book.isCompacted(rule))) return true
    for (const segment of this.#segments) {
      const { isScrubbed, isDamaged } = await this.#weigh(segment)
      if (isScrubbed || isDamaged) return true
    }
    return this.#damaged.despite(() => this.#isCompactionDue(this.#segments))
  }

  async findErasedKeys({ segments }: Parameters<CleaningWork['findErasedKeys']>[0]): Promise<Offset | undefined> {
    const book = this.#book
    for (const segment of this.#sound(segments).reverse()) {
      if (book.erasedWithin(segment.baseOffset, segment.endOffset) === 0) continue
      const end = await this.#damaged.until(async () => {
        if (!(await this.#hasCompactedTopic(segment))) return undefined
        return BatchReader.over(this.#context, segment, (reader) => erasedKeysEnd(reader, book))
      })
      if (end !== undefined) return end
    }
    return undefined
  }

  async plan({ segments, budgetBytes, segmentBytes }: Parameters<CleaningWork['plan']>[0]): Promise<CleaningPlan> {
    const weighed: WeighedSegment[] = []
    let isAfterDamage = false
    for (const segment of segments) {
      // A damaged segment may have older values of an erased key, and only the erased message still names that key.
      const isHeld = isAfterDamage && (await this.findErasedKeys({ segments: [segment] })) !== undefined
      weighed.push({ ...(isHeld ? untouchable(segment) : await this.#weigh(segment)), isDiskLow: this.#book.isDiskLow })
      isAfterDamage ||= this.#damaged.has(segment)
    }
    return planCleaning(weighed, budgetBytes, segmentBytes)
  }

  rewrite({ segments }: Parameters<CleaningWork['rewrite']>[0]): Promise<CleanedSegment | undefined> {
    return this.#damaged.until(() => rewriteSegments(this.#context, segments, this.#book))
  }

  async beginCompaction({
    segments,
    holds,
    neededTo,
  }: Parameters<CleaningWork['beginCompaction']>[0]): Promise<boolean> {
    const book = this.#book
    const isDue =
      neededTo === undefined
        ? await this.#damaged.despite(() => this.#isCompactionDue(segments))
        : this.#compactedTo < Math.min(neededTo, this.#sound(segments).at(-1)?.endOffset ?? 0)
    if (!isDue) return false
    this.#pass = await this.#damaged.despite(() =>
      CompactionPass.learn(this.#context, this.#sound(segments), book, holds, this.#compactedTo, this.#keyBytesMax),
    )
    if (neededTo === undefined && this.#pass.to >= (this.#sound(segments).at(-1)?.endOffset ?? 0)) this.#passesToEnd++
    for (const segment of segments) if (this.#damaged.has(segment)) this.#pass.handleDamaged(segment)
    return true
  }

  examine({ segment }: Parameters<CleaningWork['examine']>[0]): Promise<Removals | undefined> {
    return this.#inPass(segment, async (pass) => {
      this.#examined = await examineSegment(this.#context, segment, this.#book, pass)
      const removals = pass.takeRemovals()
      return this.#examined && removals
    })
  }

  compact({ segment }: Parameters<CleaningWork['compact']>[0]): Promise<CleanedSegment | undefined> {
    return this.#inPass(segment, () => rewriteSegments(this.#context, [segment], this.#book, this.#examined))
  }

  async #inPass<T>(segment: SegmentView, work: (pass: CompactionPass) => Promise<T>): Promise<T | undefined> {
    const pass = this.#pass
    invariant(pass !== undefined, 'a segment is compacted outside a pass')
    if (this.#damaged.has(segment)) return undefined
    const result = await this.#damaged.until(() => work(pass))
    // A damaged segment is not rewritten, so it keeps records that the pass expects to be removed.
    if (this.#damaged.has(segment)) pass.handleDamaged(segment)
    return result
  }

  async endCompaction({ isWhole }: Parameters<CleaningWork['endCompaction']>[0]): Promise<void> {
    const pass = this.#pass
    this.#pass = undefined
    this.#examined = undefined
    if (!isWhole || pass === undefined) return
    this.#compactedTo = pass.to
    this.#nextTombstoneMs = pass.nextTombstoneMs
    this.#hasLeftovers ||= pass.hasLeftovers
  }

  async compacted({ segments }: Parameters<CleaningWork['compacted']>[0]): Promise<Compacted | undefined> {
    if (!this.#book.rules.some(({ policy }) => policy.isCompacted)) return undefined
    let to = this.#compactedTo
    // No pass runs for segments without compacted topics, but other brokers may have tombstones in their range.
    for (const segment of this.#sound(segments).filter(({ endOffset }) => endOffset > to)) {
      if (await this.#damaged.until(() => this.#hasCompactedTopic(segment))) break
      to = segment.endOffset
    }
    return [to, this.#context.crc32(encodeUtf8(this.#compactedFilters))]
  }

  async #hasCompactedTopic(segment: SegmentView): Promise<boolean> {
    return [...(await this.#ledger.totals(segment, this.#book)).keys()].some((rule) => this.#book.isCompacted(rule))
  }

  async damages(): Promise<readonly SegmentDamage[]> {
    return this.#damaged.damages
  }

  discard(cleaned: CleanedSegment): Promise<void> {
    return removeSegments(this.#context.fs, folderOfSegment(cleaned), [cleaned])
  }

  #sound(segments: readonly SegmentView[]): SegmentView[] {
    return segments.filter((segment) => !this.#damaged.has(segment))
  }

  /**
   * A damaged segment stays unchanged until nothing in it is live. The cleaner can know this only if all batch headers
   * in the segment are intact.
   */
  async #weigh(segment: SegmentView): Promise<WeighedSegment> {
    const weighed = await this.#damaged.until(() => this.#ledger.weigh(segment, this.#book))
    if (weighed !== undefined && (weighed.liveBytes === 0 || !this.#damaged.has(segment))) return weighed
    return untouchable(segment)
  }

  /**
   * Removes cleaned segments that the log does not know. They were written by a thread that ended before it could
   * report them, and the next start would use them. Done once, before anything is written.
   *
   * Only segments that begin below the end of the committed sealed ones are removed. A later cleaned segment was
   * received from another broker, and is in the log or about to be added.
   */
  async #removeStrays(): Promise<void> {
    const last = this.#segments.at(-1)
    if (this.#hasChecked || last === undefined) return
    const folder = folderOfSegment(last)
    const known = new Set(this.#segments.map(({ path }) => path))
    for (const name of await this.#context.fs.list(folder)) {
      const found = segmentFromName(name)
      const path = `${folder}/${name}`
      if (found === undefined || found.generation === 0 || known.has(path)) continue
      if (found.baseOffset < last.endOffset) await removeSegments(this.#context.fs, folder, [found])
    }
    this.#hasChecked = true
  }

  /**
   * Whether a compaction pass is worth its cost. A pass also rewrites the data that is already compacted, so it runs
   * only if there is at least as much new data as compacted data. A scrub needs only some new data, or a tombstone
   * to remove. Two passes are enough for the tombstones: the first removes the values that they hide.
   */
  async #isCompactionDue(segments: readonly SegmentView[]): Promise<boolean> {
    const book = this.#book
    if (!book.rules.some(({ policy }) => policy.isCompacted)) return false
    let clean = 0
    let dirty = 0
    for (const segment of this.#sound(segments)) {
      for (const [rule, { bytes }] of await this.#ledger.totals(segment, book)) {
        if (!book.isCompacted(rule)) continue
        if (segment.endOffset <= this.#compactedTo) clean += bytes
        else dirty += bytes
      }
    }
    if (!book.isScrub) return dirty > 0 && dirty >= clean
    return dirty > 0 || (this.#nextTombstoneMs <= book.nowMs && this.#passesToEnd < 2)
  }
}

/** A segment that the plan must leave unchanged because of damage. */
function untouchable(segment: SegmentView): WeighedSegment {
  return { segment, batchBytes: segment.bytes, liveBytes: segment.bytes, isFresh: false, isDamaged: true }
}
