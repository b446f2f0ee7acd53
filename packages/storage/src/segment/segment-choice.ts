import type { Crc32, Offset } from '@gomq/protocol'
import type { FileSystem } from '../file-system.js'
import type { CleanedHead } from '../format/cleaned-head.js'
import { cleanedHeadAt } from './cleaned-segment-file.js'
import { segmentFromName } from './segment.js'

/** A segment file in the log's folder. */
export interface SegmentFile {
  readonly path: string
  readonly baseOffset: Offset
  /** 0 if the segment was never cleaned. */
  readonly generation: number
  /** Only for a cleaned segment. */
  readonly head: CleanedHead | undefined
}

/** Which segment files belong to the log. */
export interface SegmentChoice {
  /** Oldest first. The caller still has to check that there are no gaps. */
  readonly chosen: SegmentFile[]
  /**
   * Files that a crash left behind while segments were being replaced or the log's start was being moved. They may be
   * removed once the rest of the log is known to be complete.
   */
  readonly superseded: SegmentFile[]
}

/**
 * Finds the segment files among `names`, in no particular order.
 * @throws GomqError CORRUPT_LOG  the head of a cleaned segment is damaged
 */
export async function segmentFilesOf(
  fs: FileSystem,
  folder: string,
  names: readonly string[],
  crc32: Crc32,
): Promise<SegmentFile[]> {
  const files: SegmentFile[] = []
  for (const name of names) {
    const found = segmentFromName(name)
    if (found === undefined) continue
    const path = `${folder}/${name}`
    const head = found.generation === 0 ? undefined : await cleanedHeadAt(fs, path, found, crc32)
    files.push({ path, ...found, head })
  }
  return files
}

/**
 * Chooses the files that make up the log. If several files cover the same offsets, it takes the one with the highest
 * generation. Files below the log's start are left out if a segment begins at the start.
 *
 *     0.log  10.log  20.log  30.log        0.1.log covers [0, 20), the log's start is 0
 *     chosen: 0.1.log  20.log  30.log      superseded: 0.log  10.log
 *
 * If two files overlap only partly, both are chosen. The caller then finds that they do not fit together and refuses
 * the log.
 *
 * @param logStartOffset  the log's start in the checkpoint
 */
export function chooseSegments(files: readonly SegmentFile[], logStartOffset: Offset): SegmentChoice {
  // The start always moves by whole segments. So if a segment begins at the log's start, all files that begin lower are
  // obsolete, and must not replace other files.
  const isStartThere = files.some((file) => file.baseOffset === logStartOffset)
  const isBelow = (file: SegmentFile) => isStartThere && file.baseOffset < logStartOffset
  const cleaned = files.filter((file) => file.head !== undefined && !isBelow(file))
  const isCovered = (file: SegmentFile) =>
    cleaned.some(
      ({ generation, baseOffset, head }) =>
        generation > file.generation &&
        baseOffset <= file.baseOffset &&
        // The end of a segment that was never cleaned is not known here. It must be the base offset of the next
        // segment; otherwise the log is incomplete and the caller refuses it.
        (file.head === undefined ? file.baseOffset < head!.endOffset : file.head.endOffset <= head!.endOffset),
    )
  const chosen: SegmentFile[] = []
  const superseded: SegmentFile[] = []
  for (const file of files) (isBelow(file) || isCovered(file) ? superseded : chosen).push(file)
  chosen.sort((a, b) => a.baseOffset - b.baseOffset)
  return { chosen, superseded }
}
