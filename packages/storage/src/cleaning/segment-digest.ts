import {
  appendTimeMsOf,
  batchBytesOf,
  hasHoles,
  isControl,
  type Offset,
  presentCountOf,
  presentRanges,
  recordCountOf,
} from '@gomq/protocol'
import { EXPIRY_MARGIN_MS } from '../limits.js'
import type { BatchReader, WalkContext } from './batch-reader.js'
import { type BatchFacts, factsOf, isDeadBatch, livesForPins, livingOf, readFacts } from './liveness.js'
import { NO_RULE, type RuleBook } from './rules.js'

/** Totals of a rule's batches in a segment. */
export interface RuleTotals {
  bytes: number
  /** Number of messages, without removed records. */
  count: number
  /** Append time of the first batch, ms since 1970. */
  firstTimeMs: number
  /** Append time of the last batch, ms since 1970. */
  lastTimeMs: number
  /** Offset after the last batch. */
  endOffset: Offset
}

const INITIAL_BATCHES = 64
/** Memory of one batch in all columns, in bytes. */
const BATCH_ROW_BYTES = 8 + 4 + 4 + 4 + 8 + 8 + 4 + 4 + 1
/** Memory of the entry of a batch with holes, without its ranges, in bytes. */
const PRESENT_ENTRY_BYTES = 64
/** Memory of the topic of a transient batch, without its characters, in bytes. */
const TRANSIENT_ENTRY_BYTES = 32

/**
 * The facts of every batch in a part of the log, in columns. It contains indexes of rules, so it is valid only as long
 * as the filters of the rules stay the same.
 */
export class SegmentDigest {
  /** By index of the rule. {@link NO_RULE} for control batches and for topics without a rule. */
  readonly totals: Map<number, RuleTotals> = new Map<number, RuleTotals>()
  #count = 0
  #baseOffsets = new Float64Array(INITIAL_BATCHES)
  #spans = new Uint32Array(INITIAL_BATCHES)
  #records = new Uint32Array(INITIAL_BATCHES)
  #bytes = new Uint32Array(INITIAL_BATCHES)
  #timesMs = new Float64Array(INITIAL_BATCHES)
  #expiresAtMs = new Float64Array(INITIAL_BATCHES)
  #compressed = new Uint8Array(INITIAL_BATCHES)
  /** Index of the rule; -2 for a control batch. */
  #rules = new Int32Array(INITIAL_BATCHES)
  /** Bits of {@link RuleBook.keptFor}. */
  #kept = new Int32Array(INITIAL_BATCHES)
  /** For each batch with holes, by its index: the ranges of its remaining records. */
  readonly #present = new Map<number, readonly number[]>()
  #presentBytes = 0
  /** The topics of the transient batches, by the index of the batch. */
  readonly #transientTopics: (string | undefined)[] = []
  #transientBytes = 0

  get count(): number {
    return this.#count
  }
  get memoryBytes(): number {
    return this.#rules.length * BATCH_ROW_BYTES + this.#presentBytes + this.#transientBytes
  }
  get hasTransient(): boolean {
    return this.#transientBytes > 0
  }

  static async of(context: WalkContext, reader: BatchReader, book: RuleBook): Promise<SegmentDigest> {
    const digest = new SegmentDigest()
    for (let head = await reader.head(); head !== undefined; head = await reader.head()) {
      const facts = await readFacts(context, reader, head, book)
      // A batch with holes is read whole, because only its record table says how many records are left.
      digest.add(hasHoles(head) ? await reader.batch() : head, book, facts)
      reader.advance()
    }
    return digest
  }

  /** Adds the next batch. Header and topic are enough, except for a batch with removed records. */
  add(batch: Uint8Array, book: RuleBook, facts: BatchFacts = factsOf(batch, book)): void {
    if (this.#count === this.#rules.length) this.#grow()
    const at = this.#count++
    const bytes = batchBytesOf(batch)
    const records = hasHoles(batch) ? presentCountOf(batch) : recordCountOf(batch)
    const timeMs = appendTimeMsOf(batch)
    this.#baseOffsets[at] = facts.baseOffset
    this.#spans[at] = facts.endOffset - facts.baseOffset
    this.#records[at] = records
    this.#bytes[at] = bytes
    this.#timesMs[at] = timeMs
    this.#expiresAtMs[at] = facts.expiresAtMs
    this.#compressed[at] = facts.isCompressed ? 1 : 0
    this.#rules[at] = isControl(batch) ? CONTROL : facts.rule
    this.#kept[at] = facts.kept
    if (facts.transientTopic !== undefined) {
      this.#transientTopics[at] = facts.transientTopic
      this.#transientBytes += TRANSIENT_ENTRY_BYTES + facts.transientTopic.length
    }
    if (hasHoles(batch)) {
      const present = presentRanges(batch)
      this.#present.set(at, present)
      this.#presentBytes += PRESENT_ENTRY_BYTES + 8 * present.length
    }
    let totals = this.totals.get(facts.rule)
    if (totals === undefined) {
      totals = { bytes: 0, count: 0, firstTimeMs: timeMs, lastTimeMs: timeMs, endOffset: facts.endOffset }
      this.totals.set(facts.rule, totals)
    }
    totals.bytes += bytes
    totals.count += records
    totals.lastTimeMs = timeMs
    totals.endOffset = facts.endOffset
  }

  /** The facts of the batch at index `at`, which must be below `count`. */
  factsAt(at: number): BatchFacts {
    const rule = this.#rules[at]!
    return {
      baseOffset: this.#baseOffsets[at]! as Offset,
      endOffset: this.endOffsetAt(at),
      isControl: rule === CONTROL,
      isCompressed: this.#compressed[at] === 1,
      rule: rule === CONTROL ? NO_RULE : rule,
      kept: this.keptAt(at),
      expiresAtMs: this.#expiresAtMs[at]!,
      transientTopic: this.#transientTopics[at],
    }
  }
  /** Index of the rule for the batch; a negative number if there is none or it is a control batch. */
  ruleAt(at: number): number {
    return this.#rules[at]!
  }
  /** Which lower floors of the rule apply to the batch, see {@link RuleBook.keptFor}. */
  keptAt(at: number): number {
    return this.#kept[at]!
  }
  endOffsetAt(at: number): Offset {
    return (this.#baseOffsets[at]! + this.#spans[at]!) as Offset
  }
  bytesAt(at: number): number {
    return this.#bytes[at]!
  }
  /** Number of remaining messages in the batch. */
  recordsAt(at: number): number {
    return this.#records[at]!
  }
  /** Append time of the batch, ms since 1970. */
  timeMsAt(at: number): number {
    return this.#timesMs[at]!
  }

  /**
   * Returns the size of the live data, and the earliest expiry of a live batch (ms since 1970; infinity if none
   * expires). If only the pinned messages of a batch are live, their size is estimated from their share of the
   * messages.
   */
  live(book: RuleBook): { readonly bytes: number; readonly expiresAtMs: number } {
    let bytes = 0
    let expiresAtMs = Number.POSITIVE_INFINITY
    for (let at = 0; at < this.#count; at++) {
      const facts = this.factsAt(at)
      if (isDeadBatch(facts, book)) continue
      const pinned = livesForPins(facts, book) ? book.pinnedWithin(facts.baseOffset, facts.endOffset).count : Infinity
      bytes += Math.ceil(this.#bytes[at]! * Math.min(1, pinned / this.#records[at]!))
      // An expiry in the past is ignored: only a pin keeps such a batch live, and time does not change that.
      const expires = this.#expiresAtMs[at]!
      if (expires + EXPIRY_MARGIN_MS > book.nowMs && expires > 0) expiresAtMs = Math.min(expiresAtMs, expires)
    }
    return { bytes, expiresAtMs }
  }

  /** Whether a scrub would remove anything, apart from compaction. Control batches count only after an erasure. */
  hasRemoved(book: RuleBook): boolean {
    for (let at = 0; at < this.#count; at++) {
      const facts = this.factsAt(at)
      if (facts.isControl ? facts.baseOffset < book.erasedAt : isDeadBatch(facts, book)) return true
      const isLive = livingOf(facts, book, true)
      if (isLive === undefined) continue
      const present = this.#present.get(at) ?? [0, this.#spans[at]!]
      for (let i = 0; i < present.length; i += 2)
        for (let index = present[i]!; index < present[i + 1]!; index++)
          if (!isLive(facts.baseOffset + index)) return true
    }
    return false
  }

  #grow(): void {
    const twice = <T extends Float64Array | Uint32Array | Int32Array | Uint8Array>(column: T, larger: T): T => {
      larger.set(column)
      return larger
    }
    const rows = this.#rules.length * 2
    this.#baseOffsets = twice(this.#baseOffsets, new Float64Array(rows))
    this.#spans = twice(this.#spans, new Uint32Array(rows))
    this.#records = twice(this.#records, new Uint32Array(rows))
    this.#bytes = twice(this.#bytes, new Uint32Array(rows))
    this.#timesMs = twice(this.#timesMs, new Float64Array(rows))
    this.#expiresAtMs = twice(this.#expiresAtMs, new Float64Array(rows))
    this.#compressed = twice(this.#compressed, new Uint8Array(rows))
    this.#rules = twice(this.#rules, new Int32Array(rows))
    this.#kept = twice(this.#kept, new Int32Array(rows))
  }
}

/** The rule index of a control batch. */
const CONTROL = -2
