import { baseOffsetOf, Compression, compressionOf, presentRanges, sealHeader, withHoles } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { offsetsOf } from '../../src/collections/flat-ranges.js'

/** Replaces the records at these indexes, in the batch at offset `base`, with holes, as compaction does. */
export function punch(log: Uint8Array[], base: number, holes: readonly number[]): void {
  const at = log.findIndex((batch) => baseOffsetOf(batch) === base)
  log[at] = withoutRecords(log[at]!, (index) => !holes.includes(index))!
}

/**
 * Returns the stored batch with holes for the records that `isKept` rejects. A compressed batch stays whole. Returns
 * undefined if no record is kept.
 */
export function withoutRecords(stored: Uint8Array, isKept: (index: number) => boolean): Uint8Array | undefined {
  if (![...offsetsOf(presentRanges(stored))].some(isKept)) return undefined
  if (compressionOf(stored) !== Compression.NONE) return stored
  const batch = stored.slice()
  sealHeader(batch, baseOffsetOf(batch), crc32)
  return withHoles(batch, isKept, crc32)
}
