import {
  appendTimeMsOf,
  baseOffsetOf,
  batchBytesOf,
  type Crc32,
  continuesUnit,
  epochOf,
  HEADER_BYTES,
  isHeaderIntact,
  nextOffsetOf,
  type Offset,
  syncedOffsetOf,
} from '@gomq/protocol'
import type { SegmentIndex } from '../format/segment-index.js'
import { SCAN_CHUNK_BYTES } from '../limits.js'
import { intactBatchAt } from '../segment/batch-at.js'
import type { FileWindow } from '../segment/file-window.js'
import { MAGIC_BYTE, STORED_RECORD_BYTES_MIN, wasSyncedBehind } from '../segment/segment-scan.js'

/** A part of a segment. Positions are half-open ranges of bytes. */
export type SegmentPiece =
  | { readonly kind: 'batch'; readonly position: number; readonly batch: Uint8Array }
  | {
      /**
       * Bytes that once held batches and are now damaged. `toOffset` is undefined if it is unknown where the batches
       * ended.
       */
      readonly kind: 'damage'
      readonly position: number
      readonly endPosition: number
      readonly fromOffset: Offset
      readonly toOffset: Offset | undefined
      /**
       * Whether the end was found by searching for the next intact batch, because neither an index nor a header gives
       * it.
       */
      readonly isSearched: boolean
    }
  /**
   * Bytes that were never acknowledged and that the next start cuts off. They are a torn tail, or zeros that the log
   * wrote ahead of its end. The intact batches of an incomplete atomic unit count as part of the torn tail.
   */
  | { readonly kind: 'tail'; readonly position: number; readonly endPosition: number }
  /** The next piece is an intact batch that a broker would not have written here. */
  | { readonly kind: 'disorder'; readonly position: number; readonly offset: Offset; readonly what: string }

/** A segment to walk through. */
export interface SegmentWalk {
  readonly window: FileWindow
  /** Position of the first batch. */
  readonly start: number
  readonly baseOffset: Offset
  /** End of the segment's range; undefined for the active segment. */
  readonly endOffset: Offset | undefined
  /** Whether there may be gaps between the offsets of its batches, because it was cleaned. */
  readonly mayHaveGaps: boolean
  /** Its index, if there is an intact one. It gives the positions of the batches after a damaged one. */
  readonly index: SegmentIndex | undefined
  /** For the active segment: the synced offset of the checkpoint. */
  readonly syncedOffset: Offset
  readonly crc32: Crc32
}

/**
 * Reads a segment from its first batch to its end, even if batches are damaged. After a damaged batch it continues at
 * the next batch whose position is certain. It takes the position from the index, or from the length in the damaged
 * header. Otherwise it searches for the first intact batch whose offsets are plausible.
 *
 *     | batch 0..9 | batch 10..19 | xxxx damaged xxxx | batch 31..40 | torn
 *                                 fromOffset 20         toOffset 31    tail
 *
 * A message may contain the bytes of a batch. Such bytes are not mistaken for a batch of the log. If the index or the
 * damaged header gives the end of the damaged batch, the walk does not look inside it. Otherwise a batch found by
 * searching must have plausible offsets, and the log must continue directly after it.
 */
export function walkSegment(walk: SegmentWalk): AsyncGenerator<SegmentPiece, void> {
  const pieces = walkPieces(walk)
  return walk.endOffset === undefined ? withoutTornUnit(pieces, walk.window.fileBytes) : pieces
}

/**
 * Returns the batches of an atomic unit only when the unit is complete. An incomplete unit at the end belongs to the
 * tail.
 */
async function* withoutTornUnit(
  pieces: AsyncGenerator<SegmentPiece, void>,
  fileBytes: number,
): AsyncGenerator<SegmentPiece, void> {
  let held: SegmentPiece[] = []
  for await (const piece of pieces) {
    if (piece.kind === 'tail' && held.length > 0) break
    held.push(piece)
    if (piece.kind === 'disorder' || (piece.kind === 'batch' && continuesUnit(piece.batch))) continue
    yield* held
    held = []
  }
  const [first] = held
  if (first !== undefined) yield { kind: 'tail', position: first.position, endPosition: fileBytes }
}

async function* walkPieces(walk: SegmentWalk): AsyncGenerator<SegmentPiece, void> {
  const { window, endOffset, crc32 } = walk
  const { fileBytes } = window
  const order = { epoch: 0, timeMs: 0 }
  let at = walk.start
  let expected = walk.baseOffset
  while (at < fileBytes) {
    const batch = await intactBatchAt(window, at, crc32)
    if (batch !== undefined && isNext(walk, batch, expected)) {
      const what = disorderOf(batch, order)
      if (what !== undefined) yield { kind: 'disorder', position: at, offset: baseOffsetOf(batch), what }
      order.epoch = Math.max(order.epoch, epochOf(batch))
      order.timeMs = Math.max(order.timeMs, appendTimeMsOf(batch))
      yield { kind: 'batch', position: at, batch }
      at += batch.byteLength
      expected = nextOffsetOf(batch)
      continue
    }
    if (endOffset === undefined && !(await isDamage(walk, at, expected))) {
      yield { kind: 'tail', position: at, endPosition: fileBytes }
      return
    }
    const next = await nextBatchBehind(walk, at, expected)
    const toOffset = next?.offset ?? endOffset
    yield {
      kind: 'damage',
      position: at,
      endPosition: next?.position ?? fileBytes,
      fromOffset: expected,
      toOffset,
      isSearched: next?.isSearched === true,
    }
    if (next === undefined) return
    at = next.position
    expected = next.offset
  }
  if (endOffset !== undefined && expected !== endOffset && !walk.mayHaveGaps)
    yield {
      kind: 'damage',
      position: fileBytes,
      endPosition: fileBytes,
      fromOffset: expected,
      toOffset: endOffset,
      isSearched: false,
    }
}

function isNext({ mayHaveGaps, endOffset }: SegmentWalk, batch: Uint8Array, expected: Offset): boolean {
  const base = baseOffsetOf(batch)
  if (endOffset !== undefined && nextOffsetOf(batch) > endOffset) return false
  return mayHaveGaps ? base >= expected : base === expected
}

function disorderOf(batch: Uint8Array, { epoch, timeMs }: { epoch: number; timeMs: number }): string | undefined {
  if (epochOf(batch) < epoch) return `its epoch is ${epochOf(batch)} after a batch of epoch ${epoch}`
  if (appendTimeMsOf(batch) < timeMs)
    return `it was appended at ${appendTimeMsOf(batch)}, after a batch appended at ${timeMs}`
  return undefined
}

/**
 * Whether the bytes at `at` of the active segment were once a complete batch. Either the checkpoint or a later batch
 * can prove this.
 */
async function isDamage({ window, syncedOffset, crc32 }: SegmentWalk, at: number, expected: Offset): Promise<boolean> {
  return expected < syncedOffset || (await wasSyncedBehind(window.file, at, expected, crc32))
}

interface NextBatch {
  readonly position: number
  readonly offset: Offset
  readonly isSearched: boolean
}

async function nextBatchBehind(walk: SegmentWalk, at: number, expected: Offset): Promise<NextBatch | undefined> {
  const known = (await nextByIndex(walk, at, expected)) ?? (await nextByLength(walk, at, expected))
  return known ?? nextBySearch(walk, at, expected)
}

/** Finds the next intact batch by the positions in the index. */
async function nextByIndex(walk: SegmentWalk, at: number, expected: Offset): Promise<NextBatch | undefined> {
  const { index, window, crc32 } = walk
  if (index === undefined) return undefined
  for (let entry = index.entryFor(expected); entry < index.count; entry++) {
    const position = index.positionAt(entry)
    const offset = index.offsetAt(entry)
    if (position <= at || !isBehind(walk, offset, expected)) continue
    const batch = await intactBatchAt(window, position, crc32)
    if (batch !== undefined && baseOffsetOf(batch) === offset) return { position, offset, isSearched: false }
  }
  return undefined
}

/** Finds the next intact batch by the length in the header of the damaged one. */
async function nextByLength(walk: SegmentWalk, at: number, expected: Offset): Promise<NextBatch | undefined> {
  const { window, crc32 } = walk
  const header = await window.view(at, HEADER_BYTES)
  if (header.byteLength < HEADER_BYTES) return undefined
  const position = at + batchBytesOf(header)
  if (position <= at || position >= window.fileBytes) return undefined
  const batch = await intactBatchAt(window, position, crc32)
  if (batch === undefined || !fits(walk, batch, position - at, expected)) return undefined
  return { position, offset: baseOffsetOf(batch), isSearched: false }
}

async function nextBySearch(walk: SegmentWalk, start: number, expected: Offset): Promise<NextBatch | undefined> {
  const { window, crc32 } = walk
  const here = await intactBatchAt(window, start, crc32)
  if (here !== undefined && baseOffsetOf(here) > expected && isWithin(walk, here))
    return { position: start, offset: baseOffsetOf(here), isSearched: false }
  for (let at = start + 1; at < window.fileBytes;) {
    const chunk = await window.view(at, Math.min(SCAN_CHUNK_BYTES, window.fileBytes - at))
    for (let i = chunk.indexOf(MAGIC_BYTE); i >= 0; i = chunk.indexOf(MAGIC_BYTE, i + 1)) {
      const head = i + HEADER_BYTES <= chunk.byteLength ? chunk.subarray(i) : await window.view(at + i, HEADER_BYTES)
      if (!isHeaderIntact(head, crc32)) continue
      const batch = await intactBatchAt(window, at + i, crc32)
      if (batch === undefined || !fits(walk, batch, at + i - start, expected)) continue
      if (await isFollowed(walk, at + i + batch.byteLength, nextOffsetOf(batch)))
        return { position: at + i, offset: baseOffsetOf(batch), isSearched: true }
    }
    at += chunk.byteLength
  }
  return undefined
}

/**
 * Whether another batch or the end of the data follows. A single intact batch between two damaged ranges, found only by
 * searching, may be the content of a message. It is better to lose one batch than to invent a message.
 */
async function isFollowed(walk: SegmentWalk, at: number, nextOffset: Offset): Promise<boolean> {
  const { window, crc32 } = walk
  if (at === window.fileBytes) return true
  const rest = await window.view(at, HEADER_BYTES)
  if (rest.subarray(0, HEADER_BYTES).every((byte) => byte === 0)) return true
  const batch = await intactBatchAt(window, at, crc32)
  return batch !== undefined && isNext(walk, batch, nextOffset)
}

/**
 * Whether the batch can belong to the log: the records between `expected` and the batch would fit into the damaged
 * `bytes`, and its offsets are consistent.
 */
function fits(walk: SegmentWalk, batch: Uint8Array, bytes: number, expected: Offset): boolean {
  const base = baseOffsetOf(batch)
  const isGapPossible = walk.mayHaveGaps || base - expected <= bytes / STORED_RECORD_BYTES_MIN
  return isBehind(walk, base, expected) && isGapPossible && syncedOffsetOf(batch) <= base && isWithin(walk, batch)
}

/**
 * Whether the first batch after damage can begin at `offset`. A damaged batch used at least the offset `expected`. In a
 * cleaned segment the damage may be in the head, which uses no offset.
 */
function isBehind({ mayHaveGaps }: SegmentWalk, offset: Offset, expected: Offset): boolean {
  return mayHaveGaps ? offset >= expected : offset > expected
}

function isWithin({ endOffset }: SegmentWalk, batch: Uint8Array): boolean {
  return endOffset === undefined || nextOffsetOf(batch) <= endOffset
}
