import { baseOffsetOf, type Crc32, type Inflate, isControl, keepOnly, nextOffsetOf, OffsetRanges } from '@gomq/protocol'
import { folderPrefix, numbersName, numbersOf } from './archive-keys.js'
import { type ArchivedLog, badObject, getRecord, putRecord } from './archive-record.js'

/** All messages of a log that were erased up to some moment. */
export interface ArchivedErasures {
  /** The offset after the last record of an erasure; 0: there was none. */
  readonly erasedAt: number
  readonly offsets: OffsetRanges
}

/** Erasures from ascending half-open ranges. */
export function erasuresOf(erasedAt: number, ranges: ArrayLike<number>): ArchivedErasures {
  const offsets = new OffsetRanges()
  for (let i = 0; i < ranges.length; i += 2) offsets.add(ranges[i]!, ranges[i + 1]!)
  return { erasedAt, offsets }
}

/** Stores the erasures. Each list has a key of its own, so that a late upload cannot replace a newer list. */
export function putErasures(log: ArchivedLog, { erasedAt, offsets }: ArchivedErasures): Promise<void> {
  return putRecord(log, `${folderPrefix(log.logId, 'erasures')}${numbersName(erasedAt)}`, [offsets.toArray()])
}

/**
 * Stores erasures together with those that the log has. A broker that was restored from the log adds its own, at a far
 * higher offset, and the log's broker may go on after that.
 * @returns the stored list
 * @throws the errors of {@link readErasures}
 */
export async function addErasures(log: ArchivedLog, added: ArchivedErasures): Promise<ArchivedErasures> {
  const { erasedAt, offsets } = await readErasures(log)
  const ranges = added.offsets.toArray()
  for (let i = 0; i < ranges.length; i += 2) offsets.add(ranges[i]!, ranges[i + 1]!)
  const all = { erasedAt: Math.max(erasedAt, added.erasedAt), offsets }
  await putErasures(log, all)
  return all
}

/** The keys of the lists of erasures, oldest first. Each list contains those before it. */
export async function listErasures({ store, logId }: ArchivedLog): Promise<string[]> {
  const keys: string[] = []
  for await (const { key } of store.list(folderPrefix(logId, 'erasures')))
    if (numbersOf(key).length === 1) keys.push(key)
  return keys
}

/**
 * Reads the newest list of erasures. It applies to every moment of the log, also to those before the erasure. Call this
 * after the objects were listed: a list is stored before the batch that records its last erasure.
 * @throws GomqError CORRUPT_LOG  the list is damaged; the message names it
 */
export async function readErasures(log: ArchivedLog): Promise<ArchivedErasures> {
  const key = (await listErasures(log)).at(-1)
  if (key === undefined) return erasuresOf(0, [])
  const [ranges] = ((await getRecord(log, key)) ?? []) as [number[]?]
  if (ranges !== undefined) return erasuresOf(numbersOf(key)[0]!, ranges)
  if ((await listErasures(log)).at(-1)! > key) return readErasures(log)
  throw badObject(log.store, key, 'missing')
}

/** What it takes to remove erased messages from batches. */
export interface ErasureCodecs {
  readonly crc32: Crc32
  readonly inflate?: Inflate | undefined
  /** Replaces a batch that quotes erased messages, or whose absence would change the state; else returns it. */
  readonly redact?: ((batch: Uint8Array, isErased: (offset: number) => boolean, crc32: Crc32) => Uint8Array) | undefined
}

/**
 * The batches without the erased messages. A batch gets holes for them, and is decompressed for that; a batch without
 * other messages is left out. So the result fits only into a cleaned segment.
 */
export function withoutErased(
  batches: readonly Uint8Array[],
  { offsets, erasedAt }: ArchivedErasures,
  codecs: ErasureCodecs,
): readonly Uint8Array[] {
  if (erasedAt === 0) return batches
  const isErased = (offset: number) => offsets.has(offset)
  return batches.flatMap((stored) => {
    const batch = (baseOffsetOf(stored) < erasedAt && codecs.redact?.(stored, isErased, codecs.crc32)) || stored
    if (isControl(batch) || offsets.within(baseOffsetOf(batch), nextOffsetOf(batch)).length === 0) return [batch]
    const kept = keepOnly(batch, (offset) => !offsets.has(offset), codecs)
    return kept === undefined ? [] : [kept]
  })
}
