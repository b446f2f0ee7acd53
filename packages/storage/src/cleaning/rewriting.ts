import { deflatedBatch, isControl, type Offset } from '@gomq/protocol'
import { keepOnly } from '@gomq/protocol/internal'
import { joinedEpochStarts } from '../format/epoch-start.js'
import { type CleanedSegment, CleanedSegmentWriter } from '../segment/cleaned-segment-writer.js'
import { folderOfSegment, type SegmentView } from '../segment/segment.js'
import { BatchReader, type WalkContext } from './batch-reader.js'
import type { CompactionPass } from './compaction.js'
import { factsOf, isDeadBatch, livingOf } from './liveness.js'
import type { RuleBook } from './rules.js'

/** The indexes of the live records in each batch that has dead ones, by the base offset of the batch. */
type Living = ReadonlyMap<Offset, ReadonlySet<number>>

/**
 * Writes the live data of neighbouring segments into one cleaned segment. Its file has its final name afterwards, but
 * the log does not use it yet. If the call fails, the file is removed.
 *
 * @param segments  complete segments below `cleanableTo`, without gaps between them, oldest first
 * @throws GomqError CORRUPT_LOG  a batch is damaged; it must not be dropped silently or copied as if it were intact
 * @throws Error                  from the operating system
 */
export function rewriteSegments(
  context: WalkContext,
  segments: readonly SegmentView[],
  book: RuleBook,
): Promise<CleanedSegment> {
  return write(context, segments, book, new Map())
}

/**
 * Compacts one segment in a pass. Returns undefined, and writes nothing, if there is nothing to remove. Must be called
 * for each segment in order, because the pass must see every batch.
 *
 * @throws the errors of {@link rewriteSegments}
 */
export async function compactSegment(
  context: WalkContext,
  segment: SegmentView,
  book: RuleBook,
  pass: CompactionPass,
): Promise<CleanedSegment | undefined> {
  const living = new Map<Offset, ReadonlySet<number>>()
  let changes = false
  await BatchReader.over(context, segment, async (reader) => {
    for (let head = await reader.head(); head !== undefined; reader.advance(), head = await reader.head()) {
      const facts = factsOf(head, book)
      if (!book.isCompacted(facts.rule)) continue
      if (isDeadBatch(facts, book)) changes = true
      else {
        const records = pass.livingIn(await reader.batch())
        if (records === undefined) continue
        changes = true
        living.set(facts.baseOffset, records)
      }
    }
  })
  return changes ? write(context, [segment], book, living) : undefined
}

async function write(
  context: WalkContext,
  segments: readonly SegmentView[],
  book: RuleBook,
  living: Living,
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
          const facts = factsOf(head, book)
          if (isDeadBatch(facts, book)) continue
          const records = isControl(head) ? undefined : living.get(facts.baseOffset)
          if (records?.size === 0) continue
          const isLive = livingOf(facts, book, book.isScrub)
          const isKept = (offset: number) =>
            (records?.has(offset - facts.baseOffset) ?? true) && (isLive?.(offset) ?? true)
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
