import { type Crc32, type Offset, offsetCeilingAt } from '@gomq/protocol'
import { withFile } from './file-access.js'
import type { FileSystem } from './file-system.js'
import { SEGMENT_SPAN_MAX, SKIPPED_OFFSETS_MIN } from './limits.js'
import { createSegment } from './log-recovery.js'
import { CleanedSegmentWriter } from './segment/cleaned-segment-writer.js'
import { writeIndex } from './segment/index-file.js'
import { baseOffsetFromName, segmentName } from './segment/segment.js'
import { scanSegment } from './segment/segment-scan.js'

/**
 * A half-open range of offsets that a log skips. They may have been used before the log lost its end, and are never
 * used again.
 */
export interface SkippedOffsets {
  readonly from: Offset
  readonly to: Offset
  /** Set if the log lost nothing here: a new cluster took it over from a single broker. */
  readonly isLossless?: true
}

/** The length of a range is a multiple of this if, and only if, the range is lossless. */
const LOSSLESS_UNIT = 2 ** 24

/**
 * The offset at which a log continues if its end is or may be lost. It is above all offsets that the log may have used.
 * So an offset that a client remembers still names the same message, or none.
 *
 * It is unknown how much was lost, and the same backup may be restored more than once, so the result depends on the
 * time. A log that began in 2026 and uses at most 5,000 offsets a millisecond cannot have reached the result yet. The
 * result is at least the log's end plus {@link SKIPPED_OFFSETS_MIN}. This minimum applies if the clock shows a time
 * before 2026, or was set back between two losses. It also applies if the clock is decades ahead, because a result from
 * that time would leave too few offsets for the log.
 */
export function offsetAfterLoss(logEndOffset: Offset, nowMs: number): Offset {
  const byTime = offsetCeilingAt(nowMs)
  const isPlausible = byTime <= Number.MAX_SAFE_INTEGER / 2
  const next = Math.max(isPlausible ? byTime : 0, logEndOffset + SKIPPED_OFFSETS_MIN)
  return (next + Number(isLossless(logEndOffset, next))) as Offset
}

/** Like {@link offsetAfterLoss}, for a log that has lost nothing. It is slightly higher. */
export function offsetWithoutLoss(logEndOffset: Offset, nowMs: number): Offset {
  const units = Math.ceil((offsetAfterLoss(logEndOffset, nowMs) - logEndOffset) / LOSSLESS_UNIT)
  return (logEndOffset + units * LOSSLESS_UNIT) as Offset
}

function isLossless(from: number, to: number): boolean {
  return (to - from) % LOSSLESS_UNIT === 0
}

/**
 * Makes a log continue at `to`: adds a cleaned segment without batches after the log's end, and a new active segment
 * after that. No process may have the log open. The checkpoint must already say that the log reaches up to `to`, so
 * that no broker starts while only a part of this is done.
 *
 *     before: 0.log [0..99]  100.log (active) [100..149]
 *     after:  0.log [0..99]  100.log [100..149]  150.1.log [150..1000, nothing]  1000.log (active)
 */
export async function skipOffsets(
  fs: FileSystem,
  folder: string,
  skipped: SkippedOffsets,
  crc32: Crc32,
): Promise<void> {
  await sealActive(fs, folder, crc32)
  await writeSkipped(fs, folder, skipped, crc32)
  await (await createSegment(fs, folder, skipped.to)).file.close()
}

/** Writes the cleaned segment without batches that represents skipped offsets. */
export async function writeSkipped(
  fs: FileSystem,
  folder: string,
  { from, to }: SkippedOffsets,
  crc32: Crc32,
): Promise<void> {
  const range = { baseOffset: from, endOffset: to, generation: 1, epochStarts: [] }
  await (await CleanedSegmentWriter.create(fs, folder, range, crc32)).finish()
}

/**
 * Writes the index of the segment that was active, because it is sealed now. If the segment has no batches it is
 * removed, because the next one begins at the same offset.
 */
async function sealActive(fs: FileSystem, folder: string, crc32: Crc32): Promise<void> {
  const bases = (await fs.list(folder)).map(baseOffsetFromName).filter((base) => base !== undefined)
  const baseOffset = Math.max(...bases) as Offset
  const path = `${folder}/${segmentName(baseOffset)}`
  const { index } = await withFile(fs, path, 'read', (file) => scanSegment(file, baseOffset, crc32))
  if (index.count === 0) await fs.remove(path)
  else await writeIndex(fs, folder, index, crc32)
}

/**
 * The offset ranges that a log skips. They are recognised by their length: no segment with batches covers so many
 * offsets.
 */
export function skippedOffsetsOf(
  segments: Iterable<{ readonly baseOffset: Offset; readonly endOffset: Offset }>,
): SkippedOffsets[] {
  const skipped: SkippedOffsets[] = []
  for (const { baseOffset: from, endOffset: to } of segments)
    if (to - from > SEGMENT_SPAN_MAX) skipped.push({ from, to, ...(isLossless(from, to) && { isLossless: true }) })
  return skipped
}
