import { type Crc32, GomqError, type Offset } from '@gomq/protocol'
import type { Checkpoint } from '../checkpoint.js'
import { sizeOf, unlessGone } from '../file-access.js'
import type { FileSystem } from '../file-system.js'
import type { CleanedHead } from '../format/cleaned-head.js'
import { cleanedHeadAt } from '../segment/cleaned-segment-file.js'
import { chooseSegments } from '../segment/segment-choice.js'
import type { DataFiles, SegmentFile } from './data-files.js'

/** What is known about a segment from the names of the files and from its head. */
export interface SegmentExtent {
  readonly file: SegmentFile
  /** Size of the file when it was listed; 0 if it was gone by then. */
  readonly fileBytes: number
  readonly isActive: boolean
  /** Only for a cleaned segment; undefined if the head is damaged. */
  readonly head: CleanedHead | undefined
  /** Position of the first batch; 0 if the segment was never cleaned, or if its head is damaged. */
  readonly headBytes: number
  readonly baseOffset: Offset
  /** End of its range; undefined for the active segment. */
  readonly endOffset: Offset | undefined
  /** Whether there may be gaps between the offsets of its batches, because it was cleaned. */
  readonly mayHaveGaps: boolean
  /** The synced offset of the checkpoint. */
  readonly syncedOffset: Offset
}

/** The segments of a log, in order. */
export interface PlacedSegments {
  readonly extents: readonly SegmentExtent[]
  /** Segments that a cleaned one has replaced, or that are below the log's start. A crash left them behind. */
  readonly replaced: readonly SegmentFile[]
  /** Segments that begin before the previous one ends, so that it is unknown which one is right. */
  readonly overlaps: readonly SegmentFile[]
  /** Total size of the files in `extents`. */
  readonly totalBytes: number
}

/**
 * Finds out from file names and heads which segments make up the log and where each one ends, in the same way as a
 * start does.
 * @throws GomqError UNSUPPORTED_FORMAT  another version wrote one of them
 */
export async function findSegmentExtents(options: {
  readonly fs: FileSystem
  readonly files: DataFiles
  readonly checkpoint: Checkpoint | undefined
  readonly crc32: Crc32
}): Promise<PlacedSegments> {
  const { fs, files, checkpoint, crc32 } = options
  const byPath = new Map(files.segments.map((file) => [file.path, file]))
  const found = []
  for (const file of files.segments) {
    const head = await unlessGone(() => headOf(fs, file, crc32))
    if (head !== undefined) found.push({ ...file, head: head === 'damaged' ? undefined : head })
    else if (file.generation === 0) found.push({ ...file, head: undefined })
  }
  const { chosen, superseded } = chooseSegments(found, checkpoint?.logStartOffset ?? (0 as Offset))
  const extents: SegmentExtent[] = []
  const overlaps: SegmentFile[] = []
  let totalBytes = 0
  for (const [i, { path, head, baseOffset, generation }] of chosen.entries()) {
    const file = byPath.get(path)!
    const next = chosen[i + 1]
    const fileBytes = (await unlessGone(() => sizeOf(fs, path))) ?? 0
    totalBytes += fileBytes
    const endOffset = head?.endOffset ?? next?.baseOffset
    if (next !== undefined && (endOffset! > next.baseOffset || baseOffset === next.baseOffset))
      overlaps.push(byPath.get(next.path)!)
    extents.push({
      file,
      fileBytes,
      isActive: next === undefined && generation === 0,
      head,
      headBytes: head?.headBytes ?? 0,
      baseOffset,
      endOffset,
      mayHaveGaps: generation > 0,
      syncedOffset: checkpoint?.syncedOffset ?? (0 as Offset),
    })
  }
  return { extents, replaced: superseded.map(({ path }) => byPath.get(path)!), overlaps, totalBytes }
}

/** Reads the head of a cleaned segment. Returns undefined for a segment that was never cleaned. */
async function headOf(
  fs: FileSystem,
  segment: SegmentFile,
  crc32: Crc32,
): Promise<CleanedHead | 'damaged' | undefined> {
  if (segment.generation === 0) return undefined
  try {
    return await cleanedHeadAt(fs, segment.path, segment, crc32)
  } catch (error) {
    if (error instanceof GomqError && error.code === 'CORRUPT_LOG') return 'damaged'
    throw error
  }
}
