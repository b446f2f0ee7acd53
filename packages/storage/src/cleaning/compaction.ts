import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  type DecodedRecord,
  decodeRecord,
  GomqError,
  type Offset,
  presentRanges,
  recordBytesOf,
  recordsStartOf,
  topicOf,
} from '@gomq/protocol'
import type { SegmentView } from '../segment/segment.js'
import { BatchReader, type WalkContext } from './batch-reader.js'
import { LatestKeys } from './latest-keys.js'
import { factsOf, isDeadBatch, livesForPins } from './liveness.js'
import type { RuleBook } from './rules.js'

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
 * of its key: a reader that has just read the old value must still get the tombstone.
 */
export class CompactionPass {
  readonly #book: RuleBook
  readonly #keys: LatestKeys
  readonly #to: Offset
  /**
   * Topics with compressed batches. The keys in those batches are unknown, so all later tombstones of the topic stay.
   */
  readonly #unseen = new Set<string>()
  /**
   * Base offset of the first damaged segment. It may contain older records of any key, so all tombstones above it stay.
   */
  #damagedFrom = Number.POSITIVE_INFINITY
  /** When a later pass can remove the first tombstone that this one leaves, ms since 1970. */
  nextTombstoneMs: number = Number.POSITIVE_INFINITY
  /** Whether a record stays only because it is pinned. */
  hasPinned: boolean = false

  private constructor(book: RuleBook, keys: LatestKeys, to: Offset) {
    this.#book = book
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
    from: Offset,
    keyBytesMax: number,
  ): Promise<CompactionPass> {
    const keys = new LatestKeys(keyBytesMax)
    for (const segment of segments) {
      const to = await BatchReader.over(context, segment, (reader) => learnSegment(reader, book, from, keys))
      if (to !== undefined) return new CompactionPass(book, keys, to)
    }
    return new CompactionPass(book, keys, segments.at(-1)?.endOffset ?? from)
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
   * @param batch  the whole batch
   * @returns the indexes of the live records; undefined if all remaining records are live
   */
  livingIn(batch: Uint8Array): ReadonlySet<number> | undefined {
    if (baseOffsetOf(batch) >= this.#to || !isCompacted(batch, this.#book)) return undefined
    if (isCompressed(batch)) {
      this.#unseen.add(topicOf(batch))
      return undefined
    }
    const topic = topicOf(batch)
    const isForPins = livesForPins(factsOf(batch, this.#book), this.#book)
    const living = new Set<number>()
    let dead = 0
    visitRecords(batch, (index, record) => {
      const isOver = isForPins && !this.#book.isPinned((baseOffsetOf(batch) + index) as Offset)
      if (isOver || (record !== undefined && this.#isDead(topic, record, batch, index))) dead++
      else living.add(index)
    })
    return dead === 0 ? undefined : living
  }

  #isDead(topic: string, record: DecodedRecord, batch: Uint8Array, index: number): boolean {
    const { key } = record
    if (key === null) return false
    const offset = (baseOffsetOf(batch) + index) as Offset
    const latest = this.#keys.latest(topic, key)
    if (latest !== undefined && latest > offset) {
      this.#keys.markOlder(topic, key)
      return this.#isUnpinned(offset)
    }
    if (record.value.byteLength > 0 || offset >= this.#damagedFrom || this.#unseen.has(topic)) return false
    if (latest === offset && isRipe(record, batch, this.#book) && !this.#keys.hasOlder(topic, key))
      return this.#isUnpinned(offset)
    this.nextTombstoneMs = Math.min(this.nextTombstoneMs, ripeAtMs(batch, this.#book))
    return false
  }

  #isUnpinned(offset: Offset): boolean {
    const isPinned = this.#book.isPinned(offset)
    this.hasPinned ||= isPinned
    return !isPinned
  }
}

/** @returns undefined if the whole segment was read; if `keys` became full, the end offset of the last batch read */
async function learnSegment(
  reader: BatchReader,
  book: RuleBook,
  from: Offset,
  keys: LatestKeys,
): Promise<Offset | undefined> {
  for (let head = await reader.head(); head !== undefined; reader.advance(), head = await reader.head()) {
    const facts = factsOf(head, book)
    if (!isCompacted(head, book) || isCompressed(head) || isDeadBatch(facts, book)) continue
    const isForPins = livesForPins(facts, book)
    const isLearnt = facts.baseOffset >= from
    if (!isLearnt && keys.isHalfFull) continue
    const batch = await reader.batch()
    const topic = topicOf(batch)
    visitRecords(batch, (index, record) => {
      const offset = (facts.baseOffset + index) as Offset
      if (record === undefined || record.key === null || (isForPins && !book.isPinned(offset))) return
      // Below `from`, only old tombstones add a key. A later record of such a key must be added too, or the tombstone
      // would count as the key's last record.
      const isKnown = !isLearnt && keys.latest(topic, record.key) !== undefined
      if (isLearnt || isKnown || isRipe(record, batch, book)) keys.add(topic, record.key, offset)
    })
    if (isLearnt && keys.isFull) return facts.endOffset
  }
  return undefined
}

/** Calls `visit` for each remaining record of a batch. `record` is undefined if it cannot be decoded. */
function visitRecords(batch: Uint8Array, visit: (index: number, record: DecodedRecord | undefined) => void): void {
  const ranges = presentRanges(batch)
  let at = recordsStartOf(batch)
  for (let i = 0; i < ranges.length; i += 2) {
    for (let index = ranges[i]!; index < ranges[i + 1]!; index++) {
      const end = at + recordBytesOf(batch, index)
      visit(index, decoded(batch, at, end))
      at = end
    }
  }
}

function decoded(batch: Uint8Array, start: number, end: number): DecodedRecord | undefined {
  try {
    return decodeRecord(batch, start, end)
  } catch (error) {
    if (error instanceof GomqError && error.code === 'BAD_RECORD') return undefined
    throw error
  }
}

/** Whether the record is a tombstone that is old enough to be removed. */
function isRipe(record: DecodedRecord, batch: Uint8Array, book: RuleBook): boolean {
  return record.value.byteLength === 0 && ripeAtMs(batch, book) <= book.nowMs
}

function ripeAtMs(batch: Uint8Array, book: RuleBook): number {
  return appendTimeMsOf(batch) + book.rules[factsOf(batch, book).rule]!.policy.tombstoneMs
}

function isCompacted(head: Uint8Array, book: RuleBook): boolean {
  return book.isCompacted(factsOf(head, book).rule)
}

function isCompressed(head: Uint8Array): boolean {
  return (attributesOf(head) & Attribute.COMPRESSION_MASK) !== 0
}
