import {
  baseOffsetOf,
  type DecodedRecord,
  DeliveredRecords,
  hasHoles,
  type Offset,
  partOfBatch,
  presentRanges,
} from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'

/** The records of a stored batch, without those that were removed. */
export function storedRecords(batch: Uint8Array): DeliveredRecords {
  if (!hasHoles(batch)) return DeliveredRecords.ofBatch(batch, crc32, { inflate })
  const { header, ranges, payload } = partOfBatch(batch, presentRanges(batch))
  return DeliveredRecords.ofPart(header, ranges, payload)
}

/** The record at an offset of a batch; undefined: it was removed. */
export function recordAt(batch: Uint8Array, records: DeliveredRecords, offset: Offset): DecodedRecord | undefined {
  // The index is lower than the offset suggests if earlier records of the batch were removed.
  let index = Math.min(offset - baseOffsetOf(batch), records.count - 1)
  while (index >= 0 && records.offsetAt(index) > offset) index--
  return index >= 0 && records.offsetAt(index) === offset ? records.record(index) : undefined
}
