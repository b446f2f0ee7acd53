import { type DecodedRecord, decodeRecord, GomqError, readU32, recordsStartOf, tableStartOf } from '@gomq/protocol'

/**
 * Decodes a record of a stored, uncompressed batch. If the record cannot be decoded, its raw bytes become the value.
 */
export function storedRecord(batch: Uint8Array, index: number): DecodedRecord {
  const table = tableStartOf(batch)
  const records = recordsStartOf(batch)
  const start = records + (index === 0 ? 0 : readU32(batch, table + 4 * (index - 1)))
  const end = records + readU32(batch, table + 4 * index)
  try {
    return decodeRecord(batch, start, end)
  } catch (error) {
    if (!(error instanceof GomqError)) throw error
    return { timestampDeltaMs: 0, key: null, value: batch.subarray(start, end), isText: false, headers: null }
  }
}

/** Null if the record has no such header with a text. */
export function headerOf(record: DecodedRecord, name: string): string | null {
  const value = record.headers?.[name]
  return typeof value === 'string' ? value : null
}
