import { concatBytes, type Offset } from '@gomq/protocol'
import { type EpochStart, epochStartsOf, flatEpochStarts } from '../format/epoch-start.js'
import { type BaseName, baseKey, baseNameOf } from './archive-keys.js'
import { type ArchivedLog, badObject, getRecord, putRecord } from './archive-record.js'

/** A sealed segment in a base. It may have no batches, as the segment for skipped offsets. */
export interface BaseSegment {
  readonly baseOffset: Offset
  readonly endOffset: Offset
  /** Its generation on the disk that it was copied from. */
  readonly generation: number
  readonly epochStarts: readonly EpochStart[]
  /** The objects with its batches, in order, each with its range of offsets. `readBatches` reads them. */
  readonly parts: readonly {
    readonly key: string
    readonly bytes: number
    readonly from: Offset
    readonly to: Offset
  }[]
}

/** The snapshot of a base. */
export interface BaseSnapshot {
  readonly beginOffset: Offset
  /** The bytes of the file, in order; {@link readSnapshotPart} reads them. */
  readonly parts: readonly { readonly key: string; readonly bytes: number; readonly crc: number }[]
}

/**
 * A base: a snapshot, and the segments up to the last cleaned one. The archived batches continue it.
 *
 *     logStartOffset          batchesFrom               endOffset
 *     | segments of the base  | archived batches ...    |    ... up to any later moment
 */
export interface ArchiveBase extends BaseName {
  /** Identity of the disk that it was copied from. */
  readonly storeId: string
  /** When it was made, ms since 1970. */
  readonly createdAtMs: number
  readonly logStartOffset: Offset
  /** For the checkpoint of the restored log. */
  readonly snapshotNeededFrom: Offset
  /** Undefined if the state comes from a replay of the whole log. */
  readonly snapshot: BaseSnapshot | undefined
  /** They cover `[logStartOffset, batchesFrom)` without a gap. */
  readonly segments: readonly BaseSegment[]
}

type SegmentRow = [Offset, Offset, number, number[], [string, number, Offset, Offset][]]
type Elements = [string, number, Offset, Offset, [Offset, [string, number, number][]] | null, SegmentRow[]]

/** Stores the manifest of a base whose parts are all stored. */
export function putBase(log: ArchivedLog, base: ArchiveBase): Promise<void> {
  const { storeId, createdAtMs, logStartOffset, snapshotNeededFrom, snapshot } = base
  const segments = base.segments.map(({ baseOffset, endOffset, generation, epochStarts, parts }): SegmentRow => {
    const rows = parts.map(({ key, bytes, from, to }): SegmentRow[4][0] => [key, bytes, from, to])
    return [baseOffset, endOffset, generation, flatEpochStarts(epochStarts), rows]
  })
  const state: Elements[4] = snapshot
    ? [snapshot.beginOffset, snapshot.parts.map(({ key, bytes, crc }) => [key, bytes, crc])]
    : null
  const elements: Elements = [storeId, createdAtMs, logStartOffset, snapshotNeededFrom, state, segments]
  return putRecord(log, baseKey(log.logId, base), elements)
}

/**
 * Reads the manifest of a base.
 * @throws GomqError CORRUPT_LOG  it is missing or damaged; the message names it
 * @throws GomqError UNSUPPORTED_FORMAT
 */
export async function readBase(log: ArchivedLog, key: string): Promise<ArchiveBase> {
  const elements = (await getRecord(log, key)) as Elements | undefined
  if (elements === undefined) throw badObject(log.store, key, 'missing')
  const [storeId, createdAtMs, logStartOffset, snapshotNeededFrom, state, rows] = elements
  const segments = rows.map(([baseOffset, endOffset, generation, epochs, parts]) => ({
    baseOffset,
    endOffset,
    generation,
    epochStarts: epochStartsOf(epochs),
    parts: parts.map(([key, bytes, from, to]) => ({ key, bytes, from, to })),
  }))
  const snapshot = state
    ? { beginOffset: state[0], parts: state[1].map(([key, bytes, crc]) => ({ key, bytes, crc })) }
    : undefined
  return { ...baseNameOf(key)!, storeId, createdAtMs, logStartOffset, snapshotNeededFrom, snapshot, segments }
}

/**
 * Fetches a part of a snapshot, and verifies it.
 * @throws GomqError CORRUPT_LOG  it is missing or damaged; the message names it
 */
export async function readSnapshotPart(
  { store, crc32 }: ArchivedLog,
  { key, bytes, crc }: BaseSnapshot['parts'][0],
): Promise<Uint8Array> {
  const part = await store.get(key)
  if (part === undefined) throw badObject(store, key, 'missing')
  if (part.byteLength !== bytes || crc32(part) !== crc) throw badObject(store, key, 'damaged')
  return part
}

/** Fetches a whole snapshot. @throws the errors of {@link readSnapshotPart} */
export async function readSnapshot(log: ArchivedLog, { parts }: BaseSnapshot): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for (const part of parts) chunks.push(await readSnapshotPart(log, part))
  return concatBytes(chunks)
}

/** The keys of all parts that a restore from the base reads. */
export function partKeysOf({ segments, snapshot }: ArchiveBase): string[] {
  return [...segments, ...(snapshot ? [snapshot] : [])].flatMap(({ parts }) => parts.map(({ key }) => key))
}
