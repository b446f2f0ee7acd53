import {
  appendTimeMsOf,
  baseOffsetOf,
  type Crc32,
  epochOf,
  isControl,
  nextOffsetOf,
  type Offset,
  readU32,
  recordCountOf,
  topicOf,
} from '@gomq/protocol'
import { EpochStarts } from '../epoch-starts.js'
import type { FileSystem } from '../file-system.js'
import type { CleanedHead } from '../format/cleaned-head.js'
import type { EpochStart } from '../format/epoch-start.js'
import { SEALED_HEAD_BYTES } from '../format/sealed-record.js'
import { CONTROL_TOPIC, type SegmentIndex } from '../format/segment-index.js'
import { writtenBytesOf } from '../log-recovery.js'
import type { FileWindow } from '../segment/file-window.js'
import type { SegmentFile } from './data-files.js'
import { openWalk, type StoredIndex } from './open-walk.js'
import type { SegmentExtent } from './segment-extents.js'
import { type SegmentPiece, walkSegment } from './segment-walk.js'

/** Maximum number of topics listed for one damaged range. */
const TOPICS_MAX = 100

/** Batches that are damaged or missing. */
export interface DamagedRange {
  /** Affected bytes of the segment, half-open; empty if the bytes are missing. */
  readonly fromByte: number
  readonly toByte: number
  /** The lost offsets, half-open. `toOffset` is undefined if it is unknown where the batches ended. */
  readonly fromOffset: Offset
  readonly toOffset: Offset | undefined
  /**
   * Number of lost batches, and their topics, according to the index; undefined without an index. Control batches have
   * no topic.
   */
  readonly batches: number | undefined
  readonly topics: readonly string[] | undefined
  readonly isSearched: boolean
}

/**
 * State of an index file. `damaged`: it fails its checksum. `stale`: it does not match its segment. An outdated index
 * of the active segment counts as `missing`, because a start ignores it, too.
 */
export type IndexState = 'intact' | 'missing' | 'damaged' | 'stale'

/** The result of checking a segment. */
export interface SegmentInspection {
  readonly file: SegmentFile
  readonly extent: SegmentExtent
  readonly isActive: boolean
  readonly fileBytes: number
  readonly isHeadDamaged: boolean
  /** Whether unused bytes between its head and its first batch have changed. */
  readonly isPaddingDamaged: boolean
  /** End of a sealed segment's range; for the active segment, the offset after the last intact batch. */
  readonly endOffset: Offset
  readonly batches: number
  readonly records: number
  readonly epochStarts: readonly EpochStart[]
  readonly damages: readonly DamagedRange[]
  /** Bytes that the next start cuts off, not counting zeros. */
  readonly tornTail: { readonly fromByte: number; readonly toByte: number } | undefined
  /** Intact batches whose epoch or append time is lower than that of an earlier batch. */
  readonly disorders: readonly Extract<SegmentPiece, { kind: 'disorder' }>[]
  readonly index: IndexState
}

/** The dependencies of {@link inspectSegment}. */
export interface InspectionContext {
  readonly fs: FileSystem
  readonly crc32: Crc32
  /** Called with the number of bytes that were checked since the last call. */
  readonly onBytes?: ((bytes: number) => void) | undefined
}

/** Reads a segment and its index completely and checks them. */
export async function inspectSegment(context: InspectionContext, extent: SegmentExtent): Promise<SegmentInspection> {
  const { fs, crc32, onBytes } = context
  const { file: segment } = extent
  const { stored, ...walk } = await openWalk(fs, crc32, extent)
  const { file, fileBytes } = walk.window
  try {
    const agreement = new IndexAgreement(stored?.isOurs ? stored.index : undefined)
    const damages: DamagedRange[] = []
    const disorders: Extract<SegmentPiece, { kind: 'disorder' }>[] = []
    const epochs = new EpochStarts()
    let tail: { fromByte: number; toByte: number } | undefined
    let endOffset = extent.baseOffset
    let batches = 0
    let records = 0
    let seenBytes = 0
    for await (const piece of walkSegment(walk)) {
      if (piece.kind === 'batch') {
        const { batch, position } = piece
        batches++
        records += recordCountOf(batch)
        endOffset = nextOffsetOf(batch)
        epochs.add(epochOf(batch), baseOffsetOf(batch))
        agreement.check(batch, position)
        onBytes?.(position + batch.byteLength - seenBytes)
        seenBytes = position + batch.byteLength
      } else if (piece.kind === 'damage') damages.push(damagedRange(piece, walk.index))
      else if (piece.kind === 'disorder') disorders.push(piece)
      else if (piece.position < (await writtenBytesOf(file)))
        tail = { fromByte: piece.position, toByte: piece.endPosition }
    }
    onBytes?.(fileBytes - seenBytes)
    const { head } = extent
    if (head !== undefined && damages.length === 0 && (batches !== head.batches || fileBytes !== head.bytes))
      damages.push({
        fromByte: Math.min(fileBytes, head.bytes),
        toByte: Math.max(fileBytes, head.bytes),
        fromOffset: endOffset,
        toOffset: head.endOffset,
        batches: head.batches - batches,
        topics: undefined,
        isSearched: false,
      })
    return {
      file: segment,
      extent,
      isActive: extent.isActive,
      fileBytes,
      isPaddingDamaged: head !== undefined && (await isPaddingDamaged(walk.window, head)),
      isHeadDamaged: segment.generation > 0 && head === undefined,
      endOffset: extent.endOffset ?? endOffset,
      batches,
      records,
      // The head and the index still have epochs whose batches are damaged.
      epochStarts: head?.epochStarts ?? walk.index?.summary.epochStarts ?? epochs.all,
      damages,
      tornTail: tail,
      disorders,
      index: indexState(
        extent.isActive && stored?.index && !stored.isOurs ? undefined : stored,
        fileBytes,
        damages.length > 0 || agreement.isComplete,
      ),
    }
  } finally {
    await file.close()
  }
}

/** The space between the head's record and the first batch must be filled with zeros. */
async function isPaddingDamaged(window: FileWindow, { headBytes }: CleanedHead): Promise<boolean> {
  const head = (await window.view(0, headBytes)).subarray(0, headBytes)
  return head.subarray(SEALED_HEAD_BYTES + readU32(head, 12)).some((byte) => byte !== 0)
}

function indexState(stored: StoredIndex | undefined, fileBytes: number, agrees: boolean): IndexState {
  if (stored === undefined) return 'missing'
  if (stored.index === undefined) return 'damaged'
  return stored.isOurs && stored.index.bytes === fileBytes && agrees ? 'intact' : 'stale'
}

function damagedRange(piece: Extract<SegmentPiece, { kind: 'damage' }>, index: SegmentIndex | undefined): DamagedRange {
  const { position, endPosition, fromOffset, toOffset, isSearched } = piece
  const range = { fromByte: position, toByte: endPosition, fromOffset, toOffset, isSearched }
  if (index === undefined) return { ...range, batches: undefined, topics: undefined }
  const topics = new Set<string>()
  let batches = 0
  for (let entry = index.entryFor(fromOffset); entry < index.count; entry++) {
    if (toOffset !== undefined && index.offsetAt(entry) >= toOffset) break
    if (index.offsetAt(entry) < fromOffset) continue
    batches++
    const topic = index.topicAt(entry)
    if (topic !== CONTROL_TOPIC && topics.size < TOPICS_MAX) topics.add(index.names.at(topic))
  }
  return { ...range, batches, topics: [...topics] }
}

/** Compares every batch of a segment with its entry in the index. */
class IndexAgreement {
  readonly #index: SegmentIndex | undefined
  #entry = 0
  #firstOfTime = 0
  #timeMs = -1
  #agrees = true

  constructor(index: SegmentIndex | undefined) {
    this.#index = index
  }

  /** Whether all checked batches matched, and the index has no further entries. */
  get isComplete(): boolean {
    return this.#agrees && this.#entry === this.#index?.count
  }

  check(batch: Uint8Array, position: number): void {
    const index = this.#index
    const entry = this.#entry++
    if (index === undefined || !this.#agrees) return
    if (appendTimeMsOf(batch) > this.#timeMs) {
      this.#timeMs = appendTimeMsOf(batch)
      this.#firstOfTime = entry
    }
    this.#agrees =
      entry < index.count &&
      index.offsetAt(entry) === baseOffsetOf(batch) &&
      index.positionAt(entry) === position &&
      index.names.at(index.topicAt(entry)) === (isControl(batch) ? '' : topicOf(batch)) &&
      index.entryForTime(this.#timeMs) === this.#firstOfTime
  }
}
