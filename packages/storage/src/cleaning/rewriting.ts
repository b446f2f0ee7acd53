import { deflatedBatch, isControl, keepOnly, type Offset, recordBytesOf, recordsStartOf } from '@gomq/protocol'
import { joinedEpochStarts } from '../format/epoch-start.js'
import { DECOMPRESSED_SEGMENT_BYTES_MAX } from '../limits.js'
import { type CleanedSegment, CleanedSegmentWriter } from '../segment/cleaned-segment-writer.js'
import { folderOfSegment, type SegmentView } from '../segment/segment.js'
import { BatchReader, type WalkContext } from './batch-reader.js'
import type { CompactionPass } from './compaction.js'
import { isDeadBatch, livingOf, readFacts } from './liveness.js'
import type { RuleBook } from './rules.js'

/** For each batch with dead records, by its base offset: 1 at the index of each live record. */
export type Living = ReadonlyMap<Offset, Uint8Array>

/**
 * Finds what a compaction pass keeps of one segment; undefined if there is nothing to remove. Must be called for each
 * segment in order, because the pass must see every batch.
 *
 * @throws the errors of {@link rewriteSegments}
 */
export async function examineSegment(
  context: WalkContext,
  segment: SegmentView,
  book: RuleBook,
  pass: CompactionPass,
): Promise<Living | undefined> {
  const living = new Map<Offset, Uint8Array>()
  let spareBytes = book.isDiskLow && !book.isScrub ? 0 : Math.max(0, DECOMPRESSED_SEGMENT_BYTES_MAX - segment.bytes)
  let changes = false
  await BatchReader.over(context, segment, async (reader) => {
    for (let head = await reader.head(); head !== undefined; reader.advance(), head = await reader.head()) {
      const facts = await readFacts(context, reader, head, book)
      if (!book.isCompacted(facts.rule)) continue
      if (isDeadBatch(facts, book)) changes = true
      else {
        const batch = await reader.batch()
        const records = pass.livingIn(batch, facts)
        if (records === undefined) continue
        const growthBytes = thinnedBytesOf(batch, records) - batch.byteLength
        if (growthBytes > spareBytes) {
          pass.hasLeftovers = true
          continue
        }
        spareBytes -= growthBytes
        changes = true
        living.set(facts.baseOffset, records)
      }
    }
  })
  return changes ? living : undefined
}

/** Size of a batch with only its live records. It may grow, because a batch with holes is stored uncompressed. */
function thinnedBytesOf(batch: Uint8Array, records: Uint8Array): number {
  const bytes = records.reduce((sum, isLive, index) => sum + isLive * recordBytesOf(batch, index), 0)
  return bytes === 0 ? 0 : recordsStartOf(batch) + bytes
}

/**
 * Writes the live data of neighbouring segments into one cleaned segment. Its file has its final name afterwards, but
 * the log does not use it yet. If the call fails, the file is removed.
 *
 * @param segments  complete segments below `cleanableTo`, without gaps between them, oldest first
 * @param living    in a compaction pass, the result of {@link examineSegment}
 * @throws GomqError CORRUPT_LOG  a batch is damaged; it must not be dropped silently or copied as if it were intact
 * @throws Error                  from the operating system
 */
export async function rewriteSegments(
  context: WalkContext,
  segments: readonly SegmentView[],
  book: RuleBook,
  living?: Living,
): Promise<CleanedSegment> {
  const { fs, crc32, deflate } = context
  const first = segments[0]!
  const range = {
    baseOffset: first.baseOffset,
    endOffset: segments.at(-1)!.endOffset,
    generation: 1 + Math.max(...segments.map(({ generation }) => generation)),
    epochStarts: joinedEpochStarts(segments.map(({ epochStarts }) => epochStarts)),
  }
  const writer = await CleanedSegmentWriter.create(fs, folderOfSegment(first), range, crc32)
  try {
    for (const segment of segments) {
      await BatchReader.over(context, segment, async (reader) => {
        for (let head = await reader.head(); head !== undefined; reader.advance(), head = await reader.head()) {
          const facts = await readFacts(context, reader, head, book)
          if (isDeadBatch(facts, book)) continue
          const records = isControl(head) ? undefined : living?.get(facts.baseOffset)
          if (records?.includes(1) === false) continue
          // A pass leaves erased records, because a later pass may still have to learn their keys.
          const isLive =
            living !== undefined && book.isCompacted(facts.rule) ? undefined : livingOf(facts, book, book.isScrub)
          const isKept = (offset: number) => records?.[offset - facts.baseOffset] !== 0 && (isLive?.(offset) ?? true)
          const batch = await reader.batch()
          const kept = records === undefined && isLive === undefined ? batch : keepOnly(batch, isKept, context)
          if (kept === undefined) continue
          // Only batches with erased messages may have holes and be compressed: reads decompress exactly those.
          const isDeflated = facts.isCompressed && book.erasedWithin(facts.baseOffset, facts.endOffset) > 0
          await writer.add(isDeflated && deflate !== undefined ? deflatedBatch(kept, deflate, crc32) : kept)
        }
      })
    }
    return await writer.finish()
  } catch (error) {
    // The first error is the one to report. If the file could not be removed, the next start removes it.
    await writer.abandon().catch(() => undefined)
    throw error
  }
}
