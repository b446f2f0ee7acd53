import {
  type DecodedRecord,
  decodeRecord,
  GomqError,
  lacksKey,
  readU32,
  recordsStartOf,
  tableStartOf,
} from '@gomq/protocol'

/**
 * Decodes a record of a stored, uncompressed batch. If the record cannot be decoded, its raw bytes become the value.
 */
export function storedRecord(batch: Uint8Array, index: number): DecodedRecord {
  const [start, end] = [startOf(batch, index), startOf(batch, index + 1)]
  try {
    return decodeRecord(batch, start, end)
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    return { timestampDeltaMs: 0, key: null, value: batch.subarray(start, end), isText: false, headers: null }
  }
}

/** The key of {@link storedRecord}. A record without a key is not decoded. */
export function storedKey(batch: Uint8Array, index: number): DecodedRecord['key'] {
  return lacksKey(batch, startOf(batch, index)) ? null : storedRecord(batch, index).key
}

function startOf(batch: Uint8Array, index: number): number {
  return recordsStartOf(batch) + (index === 0 ? 0 : readU32(batch, tableStartOf(batch) + 4 * (index - 1)))
}

/** Null if the record has no such header with a text. */
export function headerOf(record: DecodedRecord, name: string): string | null {
  const value = record.headers?.[name]
  return typeof value === 'string' ? value : null
}
