import type { Offset } from '@gomq/protocol'
import { DIGEST_CACHE_BYTES, EXPIRY_MARGIN_MS, RESURVEYED_BYTES_MAX } from '../limits.js'
import type { SegmentView } from '../segment/segment.js'
import { BatchReader, type WalkContext } from './batch-reader.js'
import type { WeighedSegment } from './planning.js'
import { NO_RULE, type RetentionRule, type RuleBook } from './rules.js'
import { type RuleTotals, SegmentDigest } from './segment-digest.js'

interface Entry {
  readonly totals: ReadonlyMap<number, RuleTotals>
  readonly batchBytes: number
  readonly hasTransient: boolean
  /** The facts of each batch. Dropped if memory is short, and read from the segment again when needed. */
  digest: SegmentDigest | undefined
  /** The live size, computed with the rules that `basis` describes. */
  weighed:
    | { readonly basis: string; readonly liveBytes: number; readonly expiresAtMs: number; readonly hasRemoved: boolean }
    | undefined
}

/**
 * Remembers what was read from sealed segments, so that each cycle reads only what is new. A segment is read once, and
 * again only if its live data has changed and its digest was dropped. If the filters change, everything is read again.
 */
export class SegmentLedger {
  readonly #context: WalkContext
  readonly #cacheBytes: number
  readonly #entries = new Map<string, Entry>()
  /** Entries with a digest in memory, the least recently used first. */
  readonly #loaded = new Set<Entry>()
  #filters = ''
  #resurveyedBytes = 0

  constructor(context: WalkContext, cacheBytes: number = DIGEST_CACHE_BYTES) {
    this.#cacheBytes = cacheBytes
    this.#context = context
  }

  /** Begins a cycle. Forgets segments that are gone, or all segments if the filters have changed. */
  begin(segments: readonly SegmentView[], book: RuleBook): void {
    this.#resurveyedBytes = 0
    const paths = new Set(segments.map(({ path }) => path))
    for (const [path, entry] of this.#entries) {
      if (book.filters === this.#filters && paths.has(path)) continue
      this.#entries.delete(path)
      this.#loaded.delete(entry)
    }
    this.#filters = book.filters
  }

  /** Totals of the segment's batches for each rule. */
  async totals(segment: SegmentView, book: RuleBook): Promise<ReadonlyMap<number, RuleTotals>> {
    return (await this.#entry(segment, book)).totals
  }

  async digest(segment: SegmentView, book: RuleBook): Promise<SegmentDigest> {
    const entry = await this.#entry(segment, book)
    const digest = entry.digest ?? (await this.#read(segment, book))
    this.#keep(entry, digest)
    return digest
  }

  /**
   * Computes how much of the segment is live. Returns the previous value if the segment would have to be read again and
   * this cycle has reached {@link RESURVEYED_BYTES_MAX}, unless it is a scrub.
   */
  async weigh(segment: SegmentView, book: RuleBook): Promise<WeighedSegment> {
    const entry = await this.#entry(segment, book)
    const { batchBytes, weighed } = entry
    const basis = basisOf(segment, entry, book)
    if (weighed?.basis === basis && weighed.expiresAtMs + EXPIRY_MARGIN_MS > book.nowMs)
      return {
        segment,
        batchBytes,
        liveBytes: weighed.liveBytes,
        isFresh: true,
        isScrubbed: book.isScrub && weighed.hasRemoved,
      }
    if (weighed !== undefined && entry.digest === undefined && !book.isScrub) {
      if (this.#resurveyedBytes >= RESURVEYED_BYTES_MAX)
        return { segment, batchBytes, liveBytes: weighed.liveBytes, isFresh: false }
      this.#resurveyedBytes += segment.bytes
    }
    const digest = await this.digest(segment, book)
    const { bytes, expiresAtMs } = digest.live(book)
    const hasRemoved = digest.hasRemoved(book)
    entry.weighed = { basis, liveBytes: bytes, expiresAtMs, hasRemoved }
    return { segment, batchBytes, liveBytes: bytes, isFresh: true, isScrubbed: book.isScrub && hasRemoved }
  }

  async #entry(segment: SegmentView, book: RuleBook): Promise<Entry> {
    let entry = this.#entries.get(segment.path)
    if (entry === undefined) {
      const digest = await this.#read(segment, book)
      let batchBytes = 0
      for (const { bytes } of digest.totals.values()) batchBytes += bytes
      entry = {
        totals: digest.totals,
        batchBytes,
        hasTransient: digest.hasTransient,
        digest: undefined,
        weighed: undefined,
      }
      this.#entries.set(segment.path, entry)
      this.#keep(entry, digest)
    }
    return entry
  }

  #read(segment: SegmentView, book: RuleBook): Promise<SegmentDigest> {
    return BatchReader.over(this.#context, segment, (reader) => SegmentDigest.of(this.#context, reader, book))
  }

  /** Caches a digest and evicts the least recently used ones above the memory limit. The newest always stays. */
  #keep(entry: Entry, digest: SegmentDigest): void {
    entry.digest = digest
    this.#loaded.delete(entry)
    this.#loaded.add(entry)
    let bytes = 0
    for (const { digest: loaded } of this.#loaded) bytes += loaded!.memoryBytes
    for (const oldest of this.#loaded) {
      if (bytes <= this.#cacheBytes || oldest === entry) return
      bytes -= oldest.digest!.memoryBytes
      oldest.digest = undefined
      this.#loaded.delete(oldest)
    }
  }
}

/** Everything in the rules that affects what is live in the segment, except time. */
function basisOf({ baseOffset, endOffset }: SegmentView, { totals, hasTransient }: Entry, book: RuleBook): string {
  const clamped = (offset: number) => Math.min(Math.max(offset, baseOffset), endOffset)
  const { count, hash } = book.pinnedWithin(baseOffset, endOffset)
  const floors = [...totals.keys()]
    .filter((rule) => rule !== NO_RULE)
    .map((rule) => [rule, ...floorsOf(book.rules[rule]!).map(clamped)].join(':'))
  if (hasTransient && book.transient !== undefined) {
    const lower = book.transient.kept.filter(({ before }) => before < endOffset)
    floors.push(
      `${clamped(book.transient.before)}`,
      ...lower.map(({ filter, before }) => `${filter}:${clamped(before)}`),
    )
  }
  const erased = [clamped(book.erasedAt), book.erasedWithin(baseOffset, endOffset)]
  return [clamped(book.cleanableTo), count, hash, ...erased, ...floors].join(' ')
}

function floorsOf({ before, deletedBefore = 0 as Offset, kept = [] }: RetentionRule): readonly Offset[] {
  return [before, deletedBefore, ...kept.map((topics) => topics.before)]
}
