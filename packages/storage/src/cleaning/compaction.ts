import { appendTimeMsOf, baseOffsetOf, type DecodedRecord, type Offset, recordCountOf, topicOf } from '@gomq/protocol'
import { EXPIRY_MARGIN_MS } from '../limits.js'
import type { SegmentView } from '../segment/segment.js'
import { BatchReader, type WalkContext } from './batch-reader.js'
import { decompressed, isCompressed, isTombstone, visitRecords } from './batch-records.js'
import { LatestKeys } from './latest-keys.js'
import { type BatchFacts, factsOf, isDeadBatch, livesForPins, readFacts } from './liveness.js'
import type { RuleBook } from './rules.js'
import type { TombstoneRetention } from './tombstone-history.js'

/** What a pass removes. The log's `TombstoneHistory` must have it before the files change. */
export interface Removals {
  /** The lowest offset of a record that replaces a removed one. */
  replacedFrom?: Offset
  /** The offset after the last removed tombstone, or after the record of its policy if that is later. */
  tombstonesTo?: Offset
}

/**
 * One compaction pass over the cleanable part of the log. First it learns the offset of the last record of each key.
 * Then the caller goes through all segments again, oldest first, and asks for each batch which records are live.
 *
 *     |-- compacted by earlier passes --|-- learnt by this pass --|-- for the next pass --|
 *     log start                         from                      to            cleanableTo
 *
 * `to` is below `cleanableTo` if the keys do not fit into memory. A record below `to` is dead if there is a later
 * record with the same key.
 *
 * Keys that occur only below `from` are already compacted, so the pass does not learn them. It does learn the keys of
 * tombstones there that are old enough to be removed. A tombstone is removed only in a pass that finds no older record
 * of its key, and its time counts from the removal of that record: a reader that has just read the old value must still
 * get the tombstone.
 */
export class CompactionPass {
  readonly #context: WalkContext
  readonly #tombstones: TombstoneRetention
  readonly #book: RuleBook
  readonly #keys: LatestKeys
  #to: Offset
  #removals: Removals = {}
  /** Topics with compressed batches, if the context has no `inflate`. All later tombstones of such a topic stay. */
  readonly #unseen = new Set<string>()
  /**
   * Base offset of the first damaged segment. It may contain older records of any key, so all tombstones above it stay.
   */
  #damagedFrom = Number.POSITIVE_INFINITY
  /** When a later pass can remove a tombstone that this one leaves, or expired values beside one; ms since 1970. */
  nextTombstoneMs: number = Number.POSITIVE_INFINITY
  /** Whether a record stays only because it is pinned, or there is no space to decompress its batch. */
  hasLeftovers: boolean = false

  private constructor(context: WalkContext, book: RuleBook, holds: TombstoneRetention, keys: LatestKeys, to: Offset) {
    this.#context = context
    this.#book = book
    this.#tombstones = holds
    this.#keys = keys
    this.#to = to
  }

  /**
   * Learns the last offset of each key.
   *
   * @param segments     all segments that may be cleaned, oldest first
   * @param from         earlier passes have compacted everything below this offset, with the same rules
   * @param keyBytesMax  memory for keys, in bytes
   */
  static async learn(
    context: WalkContext,
    segments: readonly SegmentView[],
    book: RuleBook,
    holds: TombstoneRetention,
    from: Offset,
    keyBytesMax: number,
  ): Promise<CompactionPass> {
    const pass = new CompactionPass(context, book, holds, new LatestKeys(keyBytesMax), from)
    for (const segment of segments) {
      const fullAt = await BatchReader.over(context, segment, (reader) => pass.#learnSegment(reader, from))
      pass.#to = fullAt ?? segment.endOffset
      if (fullAt !== undefined) break
    }
    return pass
  }

  /** What {@link livingIn} has found dead since the last call. */
  takeRemovals(): Removals {
    const removals = this.#removals
    this.#removals = {}
    return removals
  }

  /** When the pass has ended, everything below this offset is compacted. */
  get to(): Offset {
    return this.#to
  }

  /** Records that a damaged segment stays unchanged, even if {@link livingIn} found dead records in it. */
  handleDamaged({ baseOffset }: SegmentView): void {
    this.#damagedFrom = Math.min(this.#damagedFrom, baseOffset)
  }

  /**
   * Finds the live records of a batch. Must be called once for each live batch of the log, in order.
   *
   * @param stored  the whole batch
   * @param facts   from `readFacts`
   * @returns 1 at the index of each live record; undefined if all remaining records are live
   */
  livingIn(stored: Uint8Array, facts: BatchFacts): Uint8Array | undefined {
    if (baseOffsetOf(stored) >= this.#to || !this.#book.isCompacted(facts.rule)) return undefined
    const batch = decompressed(this.#context, stored)
    if (isCompressed(batch)) {
      this.#unseen.add(topicOf(batch))
      return undefined
    }
    const topic = topicOf(batch)
    const isOver = this.#overIn(batch, facts)
    const living = new Uint8Array(recordCountOf(batch))
    let dead = 0
    visitRecords(batch, this.#book.rules[facts.rule]!.policy, (index, record) => {
      if (isOver(index, record) || (record !== undefined && this.#isDead(topic, record, batch, index))) dead++
      else living[index] = 1
    })
    return dead === 0 ? undefined : living
  }

  /** Says which records of a live, decompressed batch are removed by their TTL or by a floor. */
  #overIn(batch: Uint8Array, facts: BatchFacts): (index: number, record: DecodedRecord | undefined) => boolean {
    const book = this.#book
    if (livesForPins({ ...facts, isCompressed: false }, book))
      return (index) => !book.isPinned((facts.baseOffset + index) as Offset)
    const { expiresAtMs } = factsOf(batch, book)
    if (expiresAtMs === facts.expiresAtMs) return () => false
    // The batch outlives its TTL for its tombstones, so only a pass can remove its other records.
    const overAtMs = expiresAtMs + EXPIRY_MARGIN_MS
    if (overAtMs <= book.nowMs)
      return (index, record) => !isTombstone(record) && this.#isUnpinned((facts.baseOffset + index) as Offset)
    this.nextTombstoneMs = Math.min(this.nextTombstoneMs, overAtMs)
    return () => false
  }

  #isDead(topic: string, record: DecodedRecord, batch: Uint8Array, index: number): boolean {
    const { key } = record
    if (key === null) return false
    const offset = (baseOffsetOf(batch) + index) as Offset
    const latest = this.#keys.latest(topic, key)
    if (latest !== undefined && latest > offset) {
      this.#keys.markOlder(topic, key)
      if (!this.#isUnpinned(offset)) return false
      this.#removals.replacedFrom = Math.min(latest, this.#removals.replacedFrom ?? latest) as Offset
      return true
    }
    if (record.value.byteLength > 0 || offset >= this.#damagedFrom || this.#unseen.has(topic)) return false
    if (latest !== offset || !this.#isRipe(record, batch, offset) || this.#keys.hasOlder(topic, key)) {
      this.nextTombstoneMs = Math.min(this.nextTombstoneMs, this.#ripeAtMs(batch, offset))
      return false
    }
    if (!this.#isUnpinned(offset)) return false
    // A copy without the policy cannot remove the value by itself, so it counts as having missed the tombstone.
    const { compactsSince = 0 } = this.#book.rules[factsOf(batch, this.#book).rule]!
    this.#removals.tombstonesTo = Math.max(offset + 1, compactsSince, this.#removals.tombstonesTo ?? 0) as Offset
    return true
  }

  #isUnpinned(offset: Offset): boolean {
    const isPinned = this.#book.isPinned(offset)
    this.hasLeftovers ||= isPinned
    return !isPinned
  }

  /** @returns undefined if the whole segment was read; if the memory became full, the end of the last batch read */
  async #learnSegment(reader: BatchReader, from: Offset): Promise<Offset | undefined> {
    const [book, keys] = [this.#book, this.#keys]
    for (let head = await reader.head(); head !== undefined; reader.advance(), head = await reader.head()) {
      const facts = await readFacts(this.#context, reader, head, book)
      if (!book.isCompacted(facts.rule) || isDeadBatch(facts, book)) continue
      const isLearnt = facts.baseOffset >= from
      if (!isLearnt && keys.isHalfFull) continue
      const batch = decompressed(this.#context, await reader.batch())
      if (isCompressed(batch)) continue
      const isOver = this.#overIn(batch, facts)
      const topic = topicOf(batch)
      visitRecords(batch, book.rules[facts.rule]!.policy, (index, record) => {
        const offset = (facts.baseOffset + index) as Offset
        if (record === undefined || record.key === null || isOver(index, record)) return
        // Below `from`, only old tombstones add a key. A later record of such a key must be added too, or the tombstone
        // would count as the key's last record.
        const isKnown = !isLearnt && keys.latest(topic, record.key) !== undefined
        if (isLearnt || isKnown || this.#isRipe(record, batch, offset)) keys.add(topic, record.key, offset)
      })
      if (isLearnt && keys.isFull) return facts.endOffset
    }
    return undefined
  }

  /** Whether the record is a tombstone that readers and other brokers have had the time to get. */
  #isRipe({ value }: DecodedRecord, batch: Uint8Array, offset: Offset): boolean {
    return (
      value.byteLength === 0 && offset < this.#tombstones.keptFrom && this.#ripeAtMs(batch, offset) <= this.#book.nowMs
    )
  }

  #ripeAtMs(batch: Uint8Array, offset: Offset): number {
    const book = this.#book
    const [, removedAtMs] = this.#tombstones.valueRemovals.findLast(([from]) => from <= offset) ?? [0, 0]
    const sinceMs = Math.max(appendTimeMsOf(batch), removedAtMs ?? book.nowMs)
    return sinceMs + book.rules[factsOf(batch, book).rule]!.policy.tombstoneMs
  }
}
