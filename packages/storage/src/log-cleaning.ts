import { invariant, type Offset } from '@gomq/protocol'
import { flatEpochStarts, joinedEpochStarts } from './format/epoch-start.js'
import type { LogParts } from './log-parts.js'
import { cleanedHeadAt } from './segment/cleaned-segment-file.js'
import type { CleanedSegment } from './segment/cleaned-segment-writer.js'
import { removeSegments, Segment } from './segment/segment.js'

/**
 * Replaces sealed segments by a cleaned one that covers exactly their range and whose file is complete. Only one change
 * of the log's segments may run at a time.
 *
 * Reads that have started finish in the old files; later reads use the new one. Then the old files are removed. After a
 * crash, old files may exist beside the new one; the next start removes them.
 *
 * @throws GomqError DISK_FULL  an earlier move of the log's start failed, so the checkpoint has to be written first,
 *   and the disk has no space for it
 */
export async function replaceSegments(parts: LogParts, cleaned: CleanedSegment): Promise<void> {
  const { context, state, tail, indexes, files, writer, coldReads } = parts
  const covered = state.coveredBy(cleaned)
  await check(parts, cleaned, covered)
  // After a failed move of the log's start, the checkpoint on disk may have a start inside the new segment's range. No
  // segment will begin there any more, so the checkpoint is corrected first.
  if (state.isStartInDoubt) {
    await writer.checkpoint()
    state.handleStartWritten()
  }
  // The index of a segment that was just sealed may not be on disk yet. Its file must not appear after its segment was
  // removed.
  await writer.indexWrites
  const segment = new Segment(cleaned.path, { summary: cleaned.summary }, cleaned.generation)
  await coldReads.alone(async () => {
    const replaced = state.handleReplaced(segment)
    // The cache still has the batches that were removed.
    tail.forgetBelow(cleaned.endOffset)
    for (const old of replaced) {
      indexes.forget(old)
      await files.forget(old.path)
    }
  })
  await removeSegments(context.fs, context.folder, covered)
}

/**
 * Moves the log's start up to `to`, where a segment begins, and removes the segments below. Only one change of the
 * log's segments may run at a time.
 *
 * The checkpoint is written first. After a crash the next start removes the segments that are still below.
 *
 * @throws GomqError DISK_FULL  the disk has no space for the checkpoint: the log's start has not moved, and may be
 *   moved to any segment later
 */
export async function advanceStart(parts: LogParts, to: Offset): Promise<void> {
  const { context, state, indexes, files, writer, coldReads } = parts
  if (to <= state.logStartOffset) return
  state.handleStartPromised(to)
  try {
    await writer.checkpoint()
  } catch (error) {
    state.handleStartReverted()
    throw error
  }
  state.handleStartWritten()
  await writer.indexWrites
  const dropped = await coldReads.alone(async () => {
    const below = state.handleStartAdvanced()
    for (const old of below) {
      indexes.forget(old)
      await files.forget(old.path)
    }
    return below
  })
  await removeSegments(context.fs, context.folder, dropped)
}

/** Writes a checkpoint which says that control records below `offset` may be cleaned away. */
export async function requireSnapshotFrom({ state, writer }: LogParts, offset: Offset): Promise<void> {
  state.handleSnapshotNeeded(offset)
  await writer.checkpoint()
}

/** Checks that a cleaned file matches its description. Another thread may have written the file. */
async function check(
  { context, state }: LogParts,
  cleaned: CleanedSegment,
  covered: readonly Segment[],
): Promise<void> {
  const { path, generation, endOffset, summary } = cleaned
  invariant(
    covered.every((segment) => segment.generation < generation),
    `${path} does not have a higher generation than what it replaces`,
  )
  invariant(
    endOffset <= state.highWatermark,
    `${path} covers up to ${endOffset}, above the high watermark ${state.highWatermark}`,
  )
  // Not opened through the cache of open files: if this file is refused, a later file may get the same name.
  const head = await cleanedHeadAt(context.fs, path, cleaned, context.crc32)
  const epochs = joinedEpochStarts(covered.map((segment) => segment.summary.epochStarts))
  invariant(
    head.endOffset === endOffset &&
      head.bytes === summary.bytes &&
      flatEpochStarts(head.epochStarts).join() === flatEpochStarts(epochs).join(),
    `${path} does not say what it was handed over with, or has lost epochs`,
  )
}
