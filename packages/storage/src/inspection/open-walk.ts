import type { Crc32 } from '@gomq/protocol'
import { type FileSystem, readFile } from '../file-system.js'
import { SegmentIndex } from '../format/segment-index.js'
import { FileWindow } from '../segment/file-window.js'
import type { SegmentExtent } from './segment-extents.js'
import type { SegmentWalk } from './segment-walk.js'

/** The index file of a segment, and its content if it is intact. */
export interface StoredIndex {
  /** Undefined if the file is damaged. */
  readonly index: SegmentIndex | undefined
  readonly isOurs: boolean
}

/** Opens a segment for `walkSegment`. The caller must close the file of its window. */
export async function openWalk(
  fs: FileSystem,
  crc32: Crc32,
  extent: SegmentExtent,
): Promise<SegmentWalk & { readonly stored: StoredIndex | undefined }> {
  const { file: segment, head, headBytes, baseOffset, endOffset, mayHaveGaps, syncedOffset } = extent
  const bytes = await readFile(fs, segment.indexPath)
  const index = bytes && decodedIndex(bytes, crc32)
  const file = await fs.open(segment.path, 'read')
  const window = new FileWindow(file, await file.sizeBytes())
  const isOurs =
    index !== undefined &&
    index.baseOffset === baseOffset &&
    index.generation === segment.generation &&
    (index.endOffset === endOffset || index.bytes === window.fileBytes)
  return {
    window,
    // If the head is damaged, only the index says where the batches begin.
    start: mayHaveGaps && head === undefined && isOurs ? index.positionAt(0) : headBytes,
    baseOffset,
    endOffset,
    mayHaveGaps,
    // The active segment has an index only after an orderly close. So its index is never used here: the check relies on
    // the segment's bytes and the checkpoint.
    index: isOurs && !extent.isActive ? index : undefined,
    syncedOffset,
    crc32,
    stored: bytes && { index, isOurs },
  }
}

function decodedIndex(bytes: Uint8Array, crc32: Crc32): SegmentIndex | undefined {
  try {
    return SegmentIndex.decode(bytes, crc32)
  } catch {
    return undefined
  }
}
