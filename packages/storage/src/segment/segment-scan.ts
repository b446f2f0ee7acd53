import { baseOffsetOf, type Crc32, HEADER_BYTES, isHeaderIntact, type Offset, syncedOffsetOf } from '@gomq/protocol'
import type { FileHandle } from '../file-system.js'
import type { CleanedHead } from '../format/cleaned-head.js'
import { SegmentIndex } from '../format/segment-index.js'
import { SCAN_CHUNK_BYTES } from '../limits.js'
import { intactBatchAt } from './batch-at.js'
import { ScanWindow } from './scan-window.js'

/** Smallest size of a record with its entry in the batch's table. */
export const STORED_RECORD_BYTES_MIN = 9
/** First byte of a batch, "G". */
export const MAGIC_BYTE = 0x47

/** The result of scanning a segment. */
export interface SegmentScan {
  /** Index of all batches before {@link goodBytes}. */
  readonly index: SegmentIndex
  /** Position of the first bytes that are not an intact batch; the file's size if there are none. */
  readonly goodBytes: number
  readonly fileBytes: number
  /**
   * Everything before this position was synced before the last batch was written. What follows may be readable without
   * being on disk.
   */
  readonly syncedBytes: number
}

/**
 * Reads a segment from its start and indexes its batches, up to the first one that is not intact or does not follow the
 * one before it.
 *
 * @param head  for a cleaned segment: the batches begin after the head, and their offsets have gaps. The caller uses
 *   the counts in the head to check that all batches are there
 */
export async function scanSegment(
  file: FileHandle,
  baseOffset: Offset,
  crc32: Crc32,
  head?: CleanedHead,
): Promise<SegmentScan> {
  const fileBytes = await file.sizeBytes()
  const index = new SegmentIndex(baseOffset, head)
  const window = new ScanWindow(file, fileBytes)
  let at = index.bytes
  let synced = baseOffset
  try {
    while (at < fileBytes) {
      const batch = await intactBatchAt(window, at, crc32)
      if (batch === undefined || !index.follows(batch) || !index.fits(batch)) break
      index.add(batch)
      at += batch.byteLength
      synced = syncedOffsetOf(batch)
    }
  } finally {
    await window.end()
  }
  return { index, goodBytes: at, fileBytes, syncedBytes: index.positionAt(index.entryFor(synced)) }
}

/**
 * Decides whether the bytes at `position` are damage or the torn tail of the last round (docs/decisions/0001). They are
 * damage if a later batch proves that the log had once been synced beyond `endOffset`.
 *
 * Later batches can begin at any byte, so the function tries every position with a batch's magic number, "GMQB". A
 * message may contain the bytes of a batch, from another log or placed there by an attacker. Therefore a batch is a
 * proof only if its offsets fit this position: its synced offset is not above its base offset, and the records between
 * the damage and the batch would fit into the bytes in between.
 */
export async function wasSyncedBehind(
  file: FileHandle,
  position: number,
  endOffset: Offset,
  crc32: Crc32,
): Promise<boolean> {
  const fileBytes = await file.sizeBytes()
  for (let at = position; at < fileBytes; at += SCAN_CHUNK_BYTES) {
    const chunk = new Uint8Array(Math.min(fileBytes - at, SCAN_CHUNK_BYTES + HEADER_BYTES))
    await file.read(chunk, at)
    for (let i = chunk.indexOf(MAGIC_BYTE); i >= 0; i = chunk.indexOf(MAGIC_BYTE, i + 1)) {
      const batch = chunk.subarray(i)
      if (!isHeaderIntact(batch, crc32)) continue
      const base = baseOffsetOf(batch)
      const synced = syncedOffsetOf(batch)
      const recordsMax = (at + i - position) / STORED_RECORD_BYTES_MIN
      if (synced > endOffset && synced <= base && base - endOffset <= recordsMax) return true
    }
  }
  return false
}
