import { baseOffsetOf, type Crc32, nextOffsetOf, type Offset } from '@gomq/protocol'
import { type Checkpoint, readCheckpoint } from '../checkpoint.js'
import { unlessGone } from '../file-access.js'
import type { FileSystem } from '../file-system.js'
import { listDataFiles } from './data-files.js'
import type { OnProgress } from './finding.js'
import { openWalk } from './open-walk.js'
import { findSegmentExtents, type SegmentExtent } from './segment-extents.js'
import { type SegmentWalk, walkSegment } from './segment-walk.js'
import { checkIsDataDirectory } from './verification.js'

/** A batch or a damaged range, in the order of the log. */
export type DumpedPiece =
  | {
      readonly kind: 'batch'
      /** Path of the segment relative to the data directory, and position of the batch in it. */
      readonly file: string
      readonly position: number
      /** The verified batch. The memory is shared, so do not write to it. */
      readonly batch: Uint8Array
    }
  | {
      readonly kind: 'damage'
      readonly file: string
      readonly bytes: readonly [from: number, to: number]
      /** Offsets that cannot be read, half-open. The end is null if it is unknown. */
      readonly offsets: readonly [from: Offset, to: Offset | null]
    }

/** Options of a dump. */
export interface DumpOptions {
  readonly fs: FileSystem
  readonly directory: string
  readonly crc32: Crc32
  /** First offset wanted; the dump begins with the batch that holds it. The log's start by default. */
  readonly from?: Offset
  /** Offset to stop before: batches that begin below it are included. The log's end by default. */
  readonly to?: Offset
  /**
   * Reads without locking the directory, while a broker may be using it. Batches that are being written may be missing.
   */
  readonly isLive?: boolean
  readonly onProgress?: OnProgress
}

/**
 * Reads every batch of a log directly from the segments, committed or not, and reports damaged ranges in between.
 * Memory is bounded for a log of any size.
 *
 * @throws GomqError INVALID_ARGUMENT  there is no data directory
 * @throws GomqError DATA_DIR_LOCKED   a broker is using it, and `isLive` is not set
 * @throws GomqError CORRUPT_LOG       the checkpoint is damaged
 */
export async function* dumpLog(options: DumpOptions): AsyncGenerator<DumpedPiece, void> {
  const { fs, directory, crc32, isLive = false } = options
  await checkIsDataDirectory(fs, directory)
  const lock = isLive ? undefined : await fs.lock(directory)
  try {
    const checkpoint = await readCheckpoint(fs, directory, crc32)
    let from = options.from ?? (0 as Offset)
    for (;;) {
      const reached = yield* dumpListed(options, checkpoint, from)
      if (reached === undefined) return
      from = reached
    }
  } finally {
    await lock?.release()
  }
}

/**
 * Dumps the segments that exist now. If one was replaced meanwhile, returns the offset at which to continue; otherwise
 * undefined.
 */
async function* dumpListed(
  options: DumpOptions,
  checkpoint: Checkpoint | undefined,
  from: Offset,
): AsyncGenerator<DumpedPiece, Offset | undefined> {
  const { fs, directory, crc32, to = Number.POSITIVE_INFINITY, isLive = false, onProgress } = options
  const files = await listDataFiles(fs, directory)
  const { extents } = await findSegmentExtents({ fs, files, checkpoint, crc32 })
  const wanted = extents.filter(
    ({ baseOffset, endOffset = Number.POSITIVE_INFINITY }) => baseOffset < to && endOffset > from,
  )
  const totalBytes = wanted.reduce((sum, { fileBytes }) => sum + fileBytes, 0)
  let doneBytes = 0
  let reached = from
  for (const extent of wanted) {
    doneBytes += extent.fileBytes
    const walk = await unlessGone(() => openWalkFrom(fs, crc32, extent, reached))
    if (walk === undefined) {
      if (isLive) return reached
      continue
    }
    try {
      for await (const piece of walkSegment(walk)) {
        if (piece.kind === 'batch') {
          if (baseOffsetOf(piece.batch) >= to) return undefined
          if (nextOffsetOf(piece.batch) <= from) continue
          reached = nextOffsetOf(piece.batch)
          yield { kind: 'batch', file: extent.file.name, position: piece.position, batch: piece.batch }
        } else if (piece.kind === 'damage') {
          const { position, endPosition, fromOffset, toOffset } = piece
          if (fromOffset >= to || (toOffset ?? Number.POSITIVE_INFINITY) <= from) continue
          // The broker may still be writing this batch.
          if (isLive && extent.isActive && fromOffset >= walk.syncedOffset) return undefined
          yield {
            kind: 'damage',
            file: extent.file.name,
            bytes: [position, endPosition],
            offsets: [fromOffset, toOffset ?? null],
          }
        }
      }
    } finally {
      await walk.window.file.close()
    }
    onProgress?.(doneBytes, totalBytes)
  }
  return undefined
}

/** Opens a segment at the batch that holds `from`. Without a usable index, opens it at its first batch. */
async function openWalkFrom(fs: FileSystem, crc32: Crc32, extent: SegmentExtent, from: Offset): Promise<SegmentWalk> {
  const walk = await openWalk(fs, crc32, extent)
  const { index } = walk
  if (index === undefined || from <= extent.baseOffset || index.endOffset !== extent.endOffset) return walk
  const entry = index.entryFor(from)
  return { ...walk, start: index.positionAt(entry), baseOffset: index.offsetAt(entry) }
}
