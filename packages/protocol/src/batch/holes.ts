import { invariant } from '../errors.js'
import { readU32, writeU32 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { Attribute, attributesOf, recordCountOf, recordsStartOf, sealWithHoles, tableStartOf } from './header.js'

/**
 * A hole is the place of a record that the cleaner removed. It keeps its entry in the table but has no bytes. So the
 * other records keep their indexes and offsets (docs/decisions/0019).
 *
 *     before  table 10 25 40    records 0, 1, 2
 *     after   table 10 10 25    records 0, hole, 2
 */

/** Whether a stored batch may have holes. */
export function hasHoles(batch: Uint8Array): boolean {
  return (attributesOf(batch) & Attribute.SPARSE) !== 0
}

/** Whether the record at `index`, which must be below the record count, is a hole. */
export function isHole(batch: Uint8Array, index: number): boolean {
  if (!hasHoles(batch)) return false
  const table = tableStartOf(batch)
  return endAt(batch, table, index) === endAt(batch, table, index - 1)
}

/**
 * The remaining records in [from, to), as ascending half-open pairs for `partOfBatch`. Empty if all are holes.
 *
 *     records 0, hole, 2, 3 -> [0, 1, 2, 4]
 */
export function presentRanges(batch: Uint8Array, from: number = 0, to: number = recordCountOf(batch)): number[] {
  if (from >= to) return []
  if (!hasHoles(batch)) return [from, to]
  const ranges: number[] = []
  const table = tableStartOf(batch)
  let before = endAt(batch, table, from - 1)
  for (let index = from; index < to; index++) {
    const end = endAt(batch, table, index)
    if (end !== before) {
      if (ranges.at(-1) === index) ranges[ranges.length - 1] = index + 1
      else ranges.push(index, index + 1)
    }
    before = end
  }
  return ranges
}

/** Number of records without the holes. */
export function presentCountOf(batch: Uint8Array): number {
  if (!hasHoles(batch)) return recordCountOf(batch)
  const ranges = presentRanges(batch)
  let count = 0
  for (let i = 0; i < ranges.length; i += 2) count += ranges[i + 1]! - ranges[i]!
  return count
}

/**
 * Returns a copy of the batch in which the records for which `isKept` is false are holes. Base offset, last offset
 * delta, record count, epoch, times, producer's fields and synced offset stay the same; both checksums are updated.
 * Returns the batch itself if all records are kept.
 *
 * @param batch   a complete, intact, uncompressed batch from a log; it is not changed
 * @param isKept  called with the index of each record that is not a hole; must return true for at least one, because a
 *   batch without records is not valid
 */
export function withHoles(batch: Uint8Array, isKept: (index: number) => boolean, crc32: Crc32): Uint8Array {
  invariant(
    (attributesOf(batch) & Attribute.COMPRESSION_MASK) === 0,
    'the records of a compressed batch cannot be removed one by one',
  )
  const present = presentRanges(batch)
  const kept: number[] = []
  let removed = 0
  for (let i = 0; i < present.length; i += 2)
    for (let index = present[i]!; index < present[i + 1]!; index++) {
      if (isKept(index)) kept.push(index)
      else removed++
    }
  if (removed === 0) return batch
  invariant(kept.length > 0, 'a batch without remaining records must be dropped as a whole')
  const result = excerptOf(batch, kept)
  sealWithHoles(result, crc32)
  return result
}

/**
 * A copy of an uncompressed batch in which all other records are empty. Its header is unchanged, so only parts of it
 * may be passed on.
 *
 * @param kept  ascending record indexes
 */
export function excerptOf(batch: Uint8Array, kept: readonly number[]): Uint8Array {
  const count = recordCountOf(batch)
  if (kept.length === count) return new Uint8Array(batch)
  const table = tableStartOf(batch)
  const records = recordsStartOf(batch)
  const bytes = kept.reduce((sum, index) => sum + endAt(batch, table, index) - endAt(batch, table, index - 1), records)
  const result = new Uint8Array(bytes)
  result.set(batch.subarray(0, table))
  let end = 0
  let next = 0
  for (let index = 0; index < count; index++) {
    if (kept[next] === index) {
      const start = endAt(batch, table, index - 1)
      const stop = endAt(batch, table, index)
      result.set(batch.subarray(records + start, records + stop), records + end)
      end += stop - start
      next++
    }
    writeU32(result, table + 4 * index, end)
  }
  return result
}

function endAt(batch: Uint8Array, table: number, index: number): number {
  return index < 0 ? 0 : readU32(batch, table + 4 * index)
}
