import {
  Attribute,
  attributesOf,
  compactionKeyOf,
  type DecodedRecord,
  decodeRecord,
  GomqError,
  presentRanges,
  type RetentionPolicy,
  readableBatch,
  recordBytesOf,
  recordsStartOf,
  topicOf,
} from '@gomq/protocol'
import type { WalkContext } from './batch-reader.js'

/** Decompresses a batch if the context can, which takes at most 1 MiB. */
export function decompressed({ inflate, crc32 }: WalkContext, batch: Uint8Array): Uint8Array {
  return inflate === undefined ? batch : readableBatch(batch, inflate, crc32)
}

/** Whether the records must be decompressed before they can be read. */
export function isCompressed(head: Uint8Array): boolean {
  return (attributesOf(head) & Attribute.COMPRESSION_MASK) !== 0
}

/** Whether the record has a key and an empty payload. */
export function isTombstone(record: DecodedRecord | undefined): boolean {
  return record !== undefined && record.key !== null && record.value.byteLength === 0
}

/** False for a batch that is still compressed. */
export function hasTombstone(batch: Uint8Array, policy: RetentionPolicy): boolean {
  let isFound = false
  if (!isCompressed(batch))
    visitRecords(batch, policy, (_, record) => {
      isFound ||= isTombstone(record)
    })
  return isFound
}

/**
 * Calls `visit` for each remaining record of a batch, with the key by which the policy compacts it. `record` is
 * undefined if it cannot be decoded.
 */
export function visitRecords(
  batch: Uint8Array,
  policy: RetentionPolicy,
  visit: (index: number, record: DecodedRecord | undefined) => void,
): void {
  const topic = topicOf(batch)
  const ranges = presentRanges(batch)
  let at = recordsStartOf(batch)
  for (let i = 0; i < ranges.length; i += 2) {
    for (let index = ranges[i]!; index < ranges[i + 1]!; index++) {
      const end = at + recordBytesOf(batch, index)
      const record = decoded(batch, at, end)
      visit(index, record?.key === null ? { ...record, key: compactionKeyOf(policy, topic, null) } : record)
      at = end
    }
  }
}

function decoded(batch: Uint8Array, start: number, end: number): DecodedRecord | undefined {
  try {
    return decodeRecord(batch, start, end)
  } catch (error) {
    if (error instanceof GomqError && error.code === 'BAD_RECORD') return undefined
    throw error
  }
}
