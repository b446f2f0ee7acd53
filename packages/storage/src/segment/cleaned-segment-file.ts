import { type Crc32, GomqError, type Offset, readU32 } from '@gomq/protocol'
import { withFile } from '../file-access.js'
import type { FileHandle, FileSystem } from '../file-system.js'
import { CLEANED_MAGIC, type CleanedHead, decodeCleanedHead } from '../format/cleaned-head.js'
import { readSealed, SEALED_HEAD_BYTES } from '../format/sealed-record.js'
import type { SegmentIndex } from '../format/segment-index.js'
import { remedyOf, type SegmentName } from './segment.js'
import { scanSegment } from './segment-scan.js'

/**
 * Reads the head of a cleaned segment.
 *
 * @param expected  base offset and generation from the file's name
 * @throws GomqError CORRUPT_LOG         the head is damaged, cut short, or does not fit the name
 * @throws GomqError UNSUPPORTED_FORMAT  another version wrote it
 */
export async function readCleanedHead(
  file: FileHandle,
  path: string,
  expected: SegmentName,
  crc32: Crc32,
): Promise<CleanedHead> {
  const fileBytes = await file.sizeBytes()
  const read = async (bytes: number) => {
    const into = new Uint8Array(Math.min(bytes, fileBytes))
    return into.subarray(0, await file.read(into, 0))
  }
  const start = await read(SEALED_HEAD_BYTES)
  if (start.byteLength === SEALED_HEAD_BYTES) {
    const record = readSealed(await read(SEALED_HEAD_BYTES + readU32(start, 12)), CLEANED_MAGIC, crc32)
    const head = record && decodeCleanedHead(record)
    if (head?.baseOffset === expected.baseOffset && head.generation === expected.generation) return head
  }
  throw corruptCleanedAt(path, 0, expected.baseOffset)
}

/** Like {@link readCleanedHead}, for a file that is not open. */
export function cleanedHeadAt(fs: FileSystem, path: string, expected: SegmentName, crc32: Crc32): Promise<CleanedHead> {
  return withFile(fs, path, 'read', (file) => readCleanedHead(file, path, expected, crc32))
}

/**
 * Reads a whole cleaned segment and verifies that all its batches are there.
 *
 * @throws GomqError CORRUPT_LOG  a batch is damaged or missing, or there are extra bytes; the message names file, byte
 *   and offset
 */
export async function scanCleanedSegment(
  file: FileHandle,
  path: string,
  head: CleanedHead,
  crc32: Crc32,
): Promise<SegmentIndex> {
  const { index, goodBytes, fileBytes } = await scanSegment(file, head.baseOffset, crc32, head)
  if (goodBytes !== head.bytes || fileBytes !== head.bytes || index.count !== head.batches)
    throw corruptCleanedAt(path, Math.min(goodBytes, head.bytes), index.nextOffset)
  return index
}

/**
 * The error for a cleaned segment that has changed since it was written. A crash cannot cause this, because the file
 * was synced as a whole before it got its final name.
 */
export function corruptCleanedAt(path: string, position: number, offset: Offset): GomqError {
  return new GomqError(
    'CORRUPT_LOG',
    `the log is damaged: ${path}, at byte ${position}, where offset ${offset} should begin, or a later one, has changed since it was written: the file lost or changed something after it had been synced as a whole; ${remedyOf(path)}`,
  )
}
