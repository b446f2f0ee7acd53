import { continuesUnit, HEADER_BYTES } from '@gomq/protocol'
import type { FileHandle } from '../file-system.js'
import type { SegmentIndex } from '../format/segment-index.js'

/**
 * Returns the first entry of the atomic unit that contains `entry`. The result is `entry` itself if the batch before it
 * ends a unit.
 *
 *     entry   0 a   1 b*  2 c*  3 d        * continues with the next batch
 *     entry 3 -> 1         entry 1 -> 1         entry 4 -> 4
 *
 * Reads the headers of the batches before `entry`, usually only one. Use it only for segments that were never cleaned:
 * cleaning may remove a part of a unit.
 */
export async function unitStartBefore(file: FileHandle, index: SegmentIndex, entry: number): Promise<number> {
  const header = new Uint8Array(HEADER_BYTES)
  let start = entry
  while (start > 0) {
    await file.read(header, index.positionAt(start - 1))
    if (!continuesUnit(header)) break
    start--
  }
  return start
}
