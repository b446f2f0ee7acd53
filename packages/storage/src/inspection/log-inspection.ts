import type { Crc32, Offset } from '@gomq/protocol'
import { type Checkpoint, readCheckpoint } from '../checkpoint.js'
import { unlessGone } from '../file-access.js'
import type { FileSystem } from '../file-system.js'
import type { DataFiles, SegmentFile } from './data-files.js'
import type { Find, OnProgress } from './finding.js'
import { findSegmentExtents } from './segment-extents.js'
import { inspectSegment, type SegmentInspection } from './segment-inspection.js'

/** The segments of a log and the problems between them. */
export interface LogInspection {
  /** The segments that make up the log, oldest first. */
  readonly segments: readonly SegmentInspection[]
  /** Segments that a cleaned one has replaced. A crash left them behind. */
  readonly replaced: readonly SegmentFile[]
  /** Ranges of offsets between two segments that no file covers. */
  readonly gaps: readonly { readonly after: SegmentInspection; readonly toOffset: Offset }[]
  /** Segments whose offsets overlap with those of another one, so that it is unknown which one is right. */
  readonly overlaps: readonly SegmentFile[]
  readonly logStartOffset: Offset
  readonly logEndOffset: Offset
  /** Whether segments are missing at the start, or at the end, of the range that the checkpoint records. */
  readonly isStartLost: boolean
  readonly isEndLost: boolean
  /** Whether the last segment is a cleaned one. A cleaned segment always has a successor, so the successor is lost. */
  readonly isActiveLost: boolean
}

/** Checks all segments and their indexes, and reports the findings. */
export async function inspectSegments(options: {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  readonly isLive?: boolean
  readonly onProgress?: OnProgress
  readonly files: DataFiles
  readonly checkpoint: Checkpoint | undefined
  readonly find: Find
}): Promise<LogInspection> {
  const { fs, directory, crc32, isLive = false, files, checkpoint, find } = options
  const { extents, replaced, overlaps, totalBytes } = await findSegmentExtents(options)
  for (const { name } of overlaps) find('damage', name, 'another segment has the same offsets')
  for (const { name } of replaced) find('harmless', name, 'a cleaned segment replaces it')
  let doneBytes = 0
  const onBytes = (bytes: number) => options.onProgress?.((doneBytes += bytes), totalBytes)
  const segments: SegmentInspection[] = []
  for (const extent of extents) {
    const inspected = await unlessGone(() => inspectSegment({ fs, crc32, onBytes }, extent))
    if (inspected !== undefined) segments.push(inspected)
    else if (!isLive) find('damage', extent.file.name, 'it was removed while it was being read')
    else find('harmless', extent.file.name, 'the broker replaced it meanwhile')
  }
  for (const segment of segments) report(segment, isLive ? checkpoint : undefined, find)
  const gaps: { after: SegmentInspection; toOffset: Offset }[] = []
  for (const [i, after] of segments.entries()) {
    const next = segments[i + 1]
    if (next === undefined || after.endOffset >= next.file.baseOffset || isLive) continue
    gaps.push({ after, toOffset: next.file.baseOffset })
    find('damage', after.file.name, 'the next segment is missing', {
      offsets: [after.endOffset, next.file.baseOffset],
    })
  }
  const known = new Set(files.segments.map(({ indexPath }) => indexPath.slice(directory.length + 1)))
  for (const name of files.indexes)
    if (!known.has(name) && !isLive) find('harmless', name, 'it is an index without a segment')
  // The broker may have moved the log's start since the check began.
  const newest = isLive ? await readCheckpoint(fs, directory, crc32) : checkpoint
  const logStartOffset = segments[0]?.file.baseOffset ?? newest?.logStartOffset ?? (0 as Offset)
  const logEndOffset = segments.at(-1)?.endOffset ?? logStartOffset
  const isActiveLost =
    segments.at(-1)?.isActive === false && files.hasCheckpoint && checkpoint?.receivingTo !== logEndOffset
  const isStartLost = newest !== undefined && logStartOffset > newest.logStartOffset
  const isEndLost = checkpoint !== undefined && logEndOffset < checkpoint.syncedOffset
  if (isStartLost)
    find('damage', 'log', 'segments at the start of the log are missing', {
      offsets: [newest.logStartOffset, logStartOffset],
    })
  // If the damage reaches the end of the log, the finding for that damage already reports the loss.
  const last = segments.at(-1)?.damages.at(-1)
  if (isEndLost && (last === undefined || last.toOffset !== undefined))
    find(
      'damage',
      'log',
      'it ends before the offset in its checkpoint: segments were lost or replaced by an old copy',
      {
        offsets: [logEndOffset, checkpoint.syncedOffset],
      },
    )
  if (isActiveLost && !isEndLost && !isLive)
    find('damage', 'log', 'the segment after the last one is missing', { offsets: [logEndOffset, null] })
  return { segments, replaced, gaps, overlaps, logStartOffset, logEndOffset, isStartLost, isEndLost, isActiveLost }
}

/**
 * @param live  the checkpoint, given only if a broker may be using the log. Damage above its synced offset is not
 *   reported, because the broker may still be writing there
 */
function report(
  {
    file,
    isActive,
    isHeadDamaged,
    isPaddingDamaged,
    damages,
    disorders,
    tornTail,
    index,
    endOffset,
  }: SegmentInspection,
  live: Checkpoint | undefined,
  find: Find,
): void {
  if (isPaddingDamaged) find('repairable', file.name, 'unused bytes between its head and its first batch have changed')
  if (isHeadDamaged) find('damage', file.name, 'its head is damaged', { bytes: [0, 0] })
  for (const damage of damages) {
    if (live !== undefined && damage.fromOffset >= live.syncedOffset) continue
    const { fromByte, toByte, fromOffset, toOffset, batches, topics, isSearched } = damage
    const what = toByte > fromByte ? 'damaged batches' : 'missing batches'
    find(
      'damage',
      file.name,
      `${what}${isSearched ? '; their end was found by searching for the next intact batch' : ''}`,
      {
        bytes: [fromByte, toByte],
        offsets: [fromOffset, toOffset ?? null],
        batches,
        topics,
      },
    )
  }
  for (const { position, offset, what } of disorders)
    find('damage', file.name, `the batch at offset ${offset} is out of order: ${what}`, { bytes: [position, position] })
  if (tornTail !== undefined && live === undefined)
    find('harmless', file.name, 'it has a torn tail that was never acknowledged; the next start cuts it off', {
      bytes: [tornTail.fromByte, tornTail.toByte],
    })
  const indexFile = file.name.replace(/\.log$/, '.index')
  if (index === 'damaged')
    find('repairable', indexFile, `it is damaged; the next start ${isActive ? 'removes it' : 'rebuilds it'}`)
  else if (index === 'stale') find('repairable', indexFile, 'it does not match its segment')
  else if (index === 'missing' && live === undefined && !isActive)
    find('harmless', indexFile, `it is missing; the next start rebuilds it (offsets up to ${endOffset})`)
}
