import { type Crc32, GomqError, type Offset } from '@gomq/protocol'
import { type Checkpoint, writeCheckpoint } from './checkpoint.js'
import { emptyDirectory } from './empty-directory.js'
import { withFile } from './file-access.js'
import { type FileHandle, type FileSystem, replaceFile } from './file-system.js'
import type { CleanedHead } from './format/cleaned-head.js'
import { SegmentIndex } from './format/segment-index.js'
import { OPENED_AT_ONCE, SCAN_CHUNK_BYTES } from './limits.js'
import { readActiveIndex } from './segment/active-index.js'
import { scanCleanedSegment } from './segment/cleaned-segment-file.js'
import { readSummary, writeIndex } from './segment/index-file.js'
import { corruptAt, indexName, remedyOf, Segment, segmentName } from './segment/segment.js'
import { chooseSegments, type SegmentFile, segmentFilesOf } from './segment/segment-choice.js'
import { scanSegment, wasSyncedBehind } from './segment/segment-scan.js'
import { unitStartBefore } from './segment/unit-ends.js'
import { hasSyncMarker, putSyncMarker, removeSyncMarker } from './writing/sync-marker.js'

/** Bytes at the end of the log that were never acknowledged and that recovery cut off. */
export interface TornTail {
  readonly path: string
  /** Where the file was cut, in bytes. */
  readonly position: number
  readonly bytes: number
}

/** The segments after recovery. */
export interface RecoveredLog {
  /** At least one segment, oldest first, without gaps. The last one is active. */
  readonly segments: Segment[]
  /** The active segment's file, open for writing. */
  readonly activeFile: FileHandle
  readonly tornTail: TornTail | undefined
}

/**
 * Opens the segments of a log.
 *
 * Sealed segments are not read: their indexes are trusted, because each batch is verified when it is read. The active
 * segment is read and verified as a whole, its torn tail is cut off, and the rest is synced before anything relies on
 * it. After an orderly close the active segment has an index, which is trusted in the same way.
 *
 * @param isAlone   whether every process that ever wrote to this directory is proven to be gone
 * @param onSealed  called when the sealed segments are open, before the active one
 * @throws GomqError CORRUPT_LOG  something that was once synced is damaged or missing; the message names file, byte and
 *   offset
 */
export async function recoverLog(
  fs: FileSystem,
  directory: string,
  checkpoint: Checkpoint | undefined,
  crc32: Crc32,
  isAlone: boolean,
  onSealed: () => void = () => undefined,
): Promise<RecoveredLog> {
  const folder = `${directory}/log`
  await fs.makeDirectory(folder)
  if (checkpoint?.isEmptying === true) await emptyDirectory(fs, directory)
  const names = await fs.list(folder)
  const files = await segmentFilesOf(fs, folder, names, crc32)
  const { chosen, superseded } = chooseSegments(files, checkpoint?.logStartOffset ?? (0 as Offset))
  checkStart(folder, chosen[0]?.baseOffset, checkpoint)
  const last = chosen.at(-1)
  checkEnd(last, checkpoint)
  const segments: Segment[] = []
  const isSealed = (file: SegmentFile) => file !== last || file.head !== undefined
  const sealed = chosen.filter(isSealed)
  for (let i = 0; i < sealed.length; i += OPENED_AT_ONCE) {
    const some = sealed.slice(i, i + OPENED_AT_ONCE)
    const open = (file: SegmentFile, j: number) =>
      openSealed(fs, folder, file, chosen[i + j + 1]?.baseOffset ?? file.head!.endOffset, crc32)
    segments.push(...(await Promise.all(some.map(open))))
  }
  onSealed()
  await removeLeftovers(fs, directory, names, chosen, superseded)
  const active =
    last === undefined || last.head !== undefined
      ? await createSegment(fs, folder, last?.head?.endOffset ?? checkpoint?.logStartOffset ?? (0 as Offset))
      : await openActive(fs, directory, folder, last.baseOffset, checkpoint, crc32, isAlone)
  segments.push(active.segment)
  return { segments, activeFile: active.file, tornTail: active.tornTail }
}

/** Creates an empty segment that survives a crash. Removes the index of an earlier segment with this name. */
export async function createSegment(
  fs: FileSystem,
  folder: string,
  baseOffset: Offset,
): Promise<{ segment: Segment; file: FileHandle; tornTail: undefined }> {
  const path = `${folder}/${segmentName(baseOffset)}`
  await fs.remove(`${folder}/${indexName(baseOffset)}`)
  const file = await fs.open(path, 'create')
  try {
    await file.sync()
    await fs.syncDirectory(folder)
  } catch (error) {
    await file.close().catch(() => undefined)
    throw error
  }
  return { segment: new Segment(path, { index: new SegmentIndex(baseOffset) }), file, tornTail: undefined }
}

/**
 * Removes temporary files, indexes without a segment, and segments that a cleaned one has replaced. The log is complete
 * without them. Before replaced segments are removed, the names of the remaining files and the checkpoint are synced,
 * so that the log is still complete after a crash.
 */
async function removeLeftovers(
  fs: FileSystem,
  directory: string,
  names: readonly string[],
  chosen: readonly SegmentFile[],
  superseded: readonly SegmentFile[],
): Promise<void> {
  const folder = `${directory}/log`
  const indexes = new Set(chosen.map(({ baseOffset, generation }) => indexName(baseOffset, generation)))
  for (const name of names)
    if (name.endsWith('.tmp') || (name.endsWith('.index') && !indexes.has(name))) await fs.remove(`${folder}/${name}`)
  if (superseded.length === 0) return
  await fs.syncDirectory(directory)
  await fs.syncDirectory(folder)
  for (const { path } of superseded) await fs.remove(path)
  await fs.syncDirectory(folder)
}

function checkStart(folder: string, start: Offset | undefined, checkpoint: Checkpoint | undefined): void {
  if (checkpoint === undefined) return
  const { logStartOffset, syncedOffset } = checkpoint
  if (start === undefined ? syncedOffset > logStartOffset : start > logStartOffset) {
    throw new GomqError(
      'CORRUPT_LOG',
      `the log in ${folder} ${start === undefined ? 'has no segment' : `begins at offset ${start}`}, and its checkpoint says that it begins at ${logStartOffset}; segments were lost; ${remedyOf(folder)}`,
    )
  }
}

/** A cleaned segment is always followed by another one, unless the broker was just receiving it from the leader. */
function checkEnd(last: SegmentFile | undefined, checkpoint: Checkpoint | undefined): void {
  if (last?.head === undefined || checkpoint === undefined) return
  const { receivingTo, syncedOffset } = checkpoint
  if (receivingTo === last.head.endOffset && syncedOffset <= receivingTo) return
  throw new GomqError(
    'CORRUPT_LOG',
    `the log ends with ${last.path}, at byte ${last.head.bytes}, where offset ${last.head.endOffset} should begin in a segment that is gone; ${remedyOf(last.path)}`,
  )
}

/** @param endOffset  base offset of the next segment */
function openSealed(
  fs: FileSystem,
  folder: string,
  { path, baseOffset, generation, head }: SegmentFile,
  endOffset: Offset,
  crc32: Crc32,
): Promise<Segment> {
  return withFile(fs, path, 'read', async (file) => {
    if (head !== undefined && head.endOffset !== endOffset) throw gapBehind(path, head, endOffset)
    const stored = await readSummary(fs, `${folder}/${indexName(baseOffset, generation)}`, crc32)
    if (
      stored !== undefined &&
      stored.cleaned?.generation === head?.generation &&
      stored.summary.baseOffset === baseOffset &&
      stored.summary.endOffset === endOffset &&
      stored.summary.bytes === (await file.sizeBytes()) &&
      (head === undefined || (stored.summary.bytes === head.bytes && stored.count === head.batches))
    ) {
      return new Segment(path, { summary: stored.summary }, generation)
    }
    const index =
      head === undefined
        ? await scanSealed(file, path, baseOffset, endOffset, crc32)
        : await scanCleanedSegment(file, path, head, crc32)
    await writeIndex(fs, folder, index, crc32).catch(() => undefined)
    return new Segment(path, { summary: index.summary }, generation)
  })
}

/** Rebuilds the index of a segment that was never cleaned. It must be intact up to the next segment's base offset. */
async function scanSealed(
  file: FileHandle,
  path: string,
  baseOffset: Offset,
  endOffset: Offset,
  crc32: Crc32,
): Promise<SegmentIndex> {
  const scan = await scanSegment(file, baseOffset, crc32)
  if (scan.goodBytes < scan.fileBytes || scan.index.endOffset !== endOffset)
    throw corruptAt(path, scan.goodBytes, scan.index.endOffset)
  return scan.index
}

function gapBehind(path: string, head: CleanedHead, nextBaseOffset: Offset): GomqError {
  return new GomqError(
    'CORRUPT_LOG',
    `the log is damaged: ${path} ends at byte ${head.bytes}, where offset ${head.endOffset} should begin in the next segment, and that begins at offset ${nextBaseOffset}; ${remedyOf(path)}`,
  )
}

async function openActive(
  fs: FileSystem,
  directory: string,
  folder: string,
  base: Offset,
  checkpoint: Checkpoint | undefined,
  crc32: Crc32,
  isAlone: boolean,
): Promise<{ segment: Segment; file: FileHandle; tornTail: TornTail | undefined }> {
  const path = `${folder}/${segmentName(base)}`
  let file = await fs.open(path, 'write')
  try {
    const isMarked = await hasSyncMarker(fs, directory)
    const known = isMarked ? undefined : await readActiveIndex(fs, folder, file, base, checkpoint, crc32)
    // There was no orderly close, and the last owner is not proven to be gone: it may be frozen in the middle of a
    // write to this file.
    if (known === undefined && (isMarked || !isAlone)) {
      if (!isMarked) await putSyncMarker(fs, directory)
      file = await movedToNewFile(fs, folder, segmentName(base), file, true)
    }
    const { index, goodBytes, fileBytes, syncedBytes } = known
      ? { index: known, goodBytes: known.bytes, fileBytes: known.bytes, syncedBytes: known.bytes }
      : await scanSegment(file, base, crc32)
    if (goodBytes < fileBytes && (await wasSyncedBehind(file, goodBytes, index.endOffset, crc32)))
      throw corruptAt(path, goodBytes, index.endOffset)
    const writtenBytes = goodBytes < fileBytes ? Math.max(goodBytes, await writtenBytesOf(file)) : goodBytes
    if (checkpoint !== undefined && index.endOffset < checkpoint.syncedOffset) {
      if (writtenBytes > goodBytes) throw corruptAt(path, goodBytes, index.endOffset)
      throw new GomqError(
        'CORRUPT_LOG',
        `the log in ${folder} ends at offset ${index.endOffset}, and its checkpoint says that it was complete up to ${checkpoint.syncedOffset}; data was lost or an old copy was put back; ${remedyOf(path)}`,
      )
    }
    if (known === undefined) await cutUnfinishedUnit(fs, directory, file, index, checkpoint, crc32)
    const tornBytes = writtenBytes - index.bytes
    // The segment may have an index file, from the last close or from the time when it was sealed before a truncation.
    // The next append would make that file wrong.
    await fs.remove(`${folder}/${indexName(base)}`)
    // The marker tells the next start not to trust the page cache if the sync below fails. It is written first, because
    // after such a failure the disk may accept no more writes.
    await putSyncMarker(fs, directory)
    if (known === undefined) await writeAgain(file, syncedBytes, index.bytes, fileBytes)
    await file.sync()
    await fs.syncDirectory(folder)
    await removeSyncMarker(fs, directory)
    const tornTail = tornBytes > 0 ? { path, position: index.bytes, bytes: tornBytes } : undefined
    return { segment: new Segment(path, { index }), file, tornTail }
  } catch (error) {
    await file.close().catch(() => undefined)
    throw error
  }
}

/**
 * If the log ends inside an atomic unit, removes the unit's batches from the index. None of them was acknowledged,
 * because a unit is written and synced in one round.
 */
async function cutUnfinishedUnit(
  fs: FileSystem,
  directory: string,
  file: FileHandle,
  index: SegmentIndex,
  checkpoint: Checkpoint | undefined,
  crc32: Crc32,
): Promise<void> {
  const end = index.offsetAt(await unitStartBefore(file, index, index.count))
  // An older version without atomic units may have been started on this log. That version keeps an incomplete unit and
  // writes the unit's end to the checkpoint. Only then does it find that it cannot read the log. So the checkpoint is
  // lowered again here.
  if (checkpoint !== undefined && end < checkpoint.syncedOffset)
    await writeCheckpoint(fs, directory, { ...checkpoint, syncedOffset: end }, crc32)
  index.truncate(end)
}

/**
 * Copies a segment into a new file that takes its name, and closes the old one. Another process that still has the old
 * file open can then no longer change the log. Also, if a sync has failed, bytes that were only in the page cache get
 * to the disk.
 *
 * @param isInPlace  whether the old file still has this name. If so, it is closed first, because Windows cannot replace
 *   an open file. If not, the old file may be removed and exist only through its handle, so it stays open until the
 *   copy has the name
 * @returns the new file, open for writing
 */
export async function movedToNewFile(
  fs: FileSystem,
  folder: string,
  name: string,
  file: FileHandle,
  isInPlace: boolean,
): Promise<FileHandle> {
  const bytes = await file.sizeBytes()
  await replaceFile(fs, folder, name, async (copy) => {
    await copyBytes(file, copy, 0, bytes)
    if (isInPlace) await file.close()
  })
  const copy = await fs.open(`${folder}/${name}`, 'write')
  if (!isInPlace) await file.close()
  return copy
}

/** Size of the file without the zeros at its end, which are space for the next batches. */
export async function writtenBytesOf(file: FileHandle): Promise<number> {
  let end = await file.sizeBytes()
  while (end > 0) {
    const at = Math.max(0, end - SCAN_CHUNK_BYTES)
    const chunk = new Uint8Array(end - at)
    await file.read(chunk, at)
    let i = chunk.byteLength
    while (i > 0 && chunk[i - 1] === 0) i--
    if (i > 0) return at + i
    end = at
  }
  return 0
}

/**
 * Cuts the file to `goodBytes` and writes the last round again over itself, so that the next sync writes it to disk.
 * This is needed if the last process was killed right after a failed sync, before it could create the `sync-failed`
 * marker: the system then considers these pages written, although they may not be on disk.
 */
async function writeAgain(file: FileHandle, from: number, goodBytes: number, fileBytes: number): Promise<void> {
  await copyBytes(file, file, from, goodBytes)
  // The system writes a file's size to disk only if it has changed, so the size is changed and set back.
  if (goodBytes === fileBytes) await file.truncate(goodBytes + 1)
  await file.truncate(goodBytes)
}

/**
 * Copies a part of a file to the same position in another file, or in the same file. The latter is useful because bytes
 * that are read from the page cache may never have reached the disk.
 */
async function copyBytes(from: FileHandle, to: FileHandle, start: number, end: number): Promise<void> {
  for (let at = start; at < end; at += SCAN_CHUNK_BYTES) {
    const chunk = new Uint8Array(Math.min(SCAN_CHUNK_BYTES, end - at))
    await from.read(chunk, at)
    await to.writev([chunk], at)
  }
}
