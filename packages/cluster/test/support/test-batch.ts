import {
  Attribute,
  type Epoch,
  HEADER_BYTES,
  type Offset,
  readU64,
  stampLeader,
  writeHeaderStart,
  writeU64,
} from '@gomq/protocol'

/**
 * A batch that contains only a number, which identifies the batch in checks.
 * @param records    number of offsets of the batch
 * @param continues  whether the next batch belongs to the same atomic unit
 */
export function testBatch(
  message: number,
  baseOffset: Offset,
  epoch: Epoch,
  records: number = 1,
  continues: boolean = false,
): Uint8Array {
  const batch = new Uint8Array(HEADER_BYTES + 8)
  writeHeaderStart(batch, {
    batchBytes: batch.byteLength,
    topicBytes: 0,
    attributes: continues ? Attribute.ATOMIC_CONTINUES : 0,
    recordCount: records,
    baseTimestampMs: 0,
    ttlMs: 0,
  })
  stampLeader(batch, baseOffset, epoch, 0)
  writeU64(batch, HEADER_BYTES, message)
  return batch
}

/** The number in the batch. */
export function messageOf(batch: Uint8Array): number {
  return readU64(batch, HEADER_BYTES)
}
