import { baseOffsetOf, type Crc32, continuesUnit, isBatchIntact, nextOffsetOf, type Offset } from '@gomq/protocol'
import type { Checkpoint } from '../checkpoint.js'
import { type FileHandle, type FileSystem, readFile } from '../file-system.js'
import { SegmentIndex } from '../format/segment-index.js'
import { writeIndex } from './index-file.js'
import { indexName } from './segment.js'

/**
 * Writes the index of the active segment when the log is closed, so that the next start need not read the segment. The
 * segment and the checkpoint must be on disk already. If writing fails, nothing is lost: the next start reads the
 * segment.
 */
export async function writeActiveIndex(
  fs: FileSystem,
  folder: string,
  index: SegmentIndex,
  crc32: Crc32,
): Promise<void> {
  if (index.count > 0) await writeIndex(fs, folder, index, crc32).catch(() => undefined)
}

/**
 * Reads the index of the active segment. Returns undefined if there was no orderly close, or if the log was written to
 * since; the caller must then scan the segment. Before it appends anything, the caller must remove the index file and
 * sync the removal, so that no index exists after a crash.
 *
 * As with sealed segments, the index does not prove that the batches are intact; each is verified when it is read. The
 * index is rejected if the size of the segment file or the checkpoint's synced offset differs.
 *
 * @param file  the segment
 */
export async function readActiveIndex(
  fs: FileSystem,
  folder: string,
  file: FileHandle,
  baseOffset: Offset,
  checkpoint: Checkpoint | undefined,
  crc32: Crc32,
): Promise<SegmentIndex | undefined> {
  const bytes = await readFile(fs, `${folder}/${indexName(baseOffset)}`)
  const index = bytes && SegmentIndex.decode(bytes, crc32)
  const isOfThisEnd =
    index !== undefined &&
    index.count > 0 &&
    index.generation === 0 &&
    index.baseOffset === baseOffset &&
    index.endOffset === checkpoint?.syncedOffset &&
    index.bytes === (await file.sizeBytes())
  if (!isOfThisEnd || !(await isLastBatchOf(index, file, crc32))) return undefined
  index.prepareToAdd()
  return index
}

/**
 * Whether the segment really ends with the last batch of the index, and with a complete atomic unit. An earlier version
 * that does not know atomic units may have closed the log.
 */
async function isLastBatchOf(index: SegmentIndex, file: FileHandle, crc32: Crc32): Promise<boolean> {
  const last = index.count - 1
  const batch = new Uint8Array(index.bytes - index.positionAt(last))
  await file.read(batch, index.positionAt(last))
  return (
    isBatchIntact(batch, crc32) &&
    !continuesUnit(batch) &&
    baseOffsetOf(batch) === index.offsetAt(last) &&
    nextOffsetOf(batch) === index.endOffset
  )
}
