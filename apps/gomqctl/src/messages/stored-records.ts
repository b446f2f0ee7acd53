import {
  baseOffsetOf,
  baseTimestampMsOf,
  CONTENT_TYPE_HEADER,
  type DecodedRecord,
  decodeMsgpack,
  decodeRecord,
  inflatedBatch,
  MSGPACK_CONTENT_TYPE,
  type Offset,
  readU32,
  recordCountOf,
  recordsStartOf,
  tableStartOf,
  topicOf,
  unpackValue,
} from '@gomq/protocol'
import { crc32, inflate } from '@gomq/protocol/node'
import type { PrintableMessage } from '../output/format.js'

/** A record of a stored batch that cannot be printed, and why. */
export interface UnreadableRecord {
  readonly offset: Offset
  readonly reason: string
}

/** A control record, in which the broker stores its own state. The engine defines the type numbers. */
export interface StoredControlRecord {
  readonly offset: Offset
  readonly type: number
  readonly version: number
  readonly body: readonly unknown[]
}

/** A record of a stored batch, decoded. */
export interface StoredRecord extends Pick<DecodedRecord, 'key' | 'value' | 'isText' | 'headers'> {
  readonly offset: Offset
  /** Set by the publisher; ms since 1970. */
  readonly timestamp: number
}

/** Decodes the records of a stored batch, compressed or not. Leaves out records that compaction removed. */
export function* storedRecordsOf(stored: Uint8Array): Generator<StoredRecord | UnreadableRecord> {
  let batch: Uint8Array
  try {
    batch = inflatedBatch(stored, inflate, crc32)
  } catch (error) {
    const base = baseOffsetOf(stored)
    for (let i = 0; i < recordCountOf(stored); i++)
      yield { offset: (base + i) as Offset, reason: (error as Error).message }
    return
  }
  const baseTimestampMs = baseTimestampMsOf(batch)
  for (const record of recordsOf(batch)) {
    const { offset, start, end } = record
    try {
      const { timestampDeltaMs, key, value, isText, headers } = decodeRecord(batch, start, end)
      yield { offset, timestamp: baseTimestampMs + timestampDeltaMs, key, value, isText, headers }
    } catch (error) {
      yield { offset, reason: (error as Error).message }
    }
  }
}

/** The messages of a stored batch in printable form. Otherwise like {@link storedRecordsOf}. */
export function* messagesOf(stored: Uint8Array): Generator<PrintableMessage | UnreadableRecord> {
  const topic = topicOf(stored)
  for (const record of storedRecordsOf(stored)) {
    if ('reason' in record) {
      yield record
      continue
    }
    const { offset, timestamp, key, value, isText, headers } = record
    const isPacked = !isText && headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE
    yield { topic, offset, timestamp, key, bytes: value, value: isPacked ? unpacked(value) : value, headers }
  }
}

/** Decodes the records of a control batch. */
export function* controlRecordsOf(batch: Uint8Array): Generator<StoredControlRecord | UnreadableRecord> {
  for (const record of recordsOf(batch)) {
    const { offset, start, end } = record
    try {
      const decoded = decodeMsgpack(decodeRecord(batch, start, end).value, Number.POSITIVE_INFINITY)
      const [type, version, ...body] = decoded as [number, number, ...unknown[]]
      yield { offset, type, version, body }
    } catch (error) {
      yield { offset, reason: (error as Error).message }
    }
  }
}

interface RecordLocation {
  readonly offset: Offset
  readonly start: number
  readonly end: number
}

function* recordsOf(batch: Uint8Array): Generator<RecordLocation> {
  const table = tableStartOf(batch)
  const records = recordsStartOf(batch)
  const base = baseOffsetOf(batch)
  let start = 0
  for (let i = 0; i < recordCountOf(batch); i++) {
    const offset = (base + i) as Offset
    const end = readU32(batch, table + 4 * i)
    // A record that compaction removed has no bytes.
    if (end > start) yield { offset, start: records + start, end: records + end }
    start = Math.max(start, end)
  }
}

function unpacked(value: Uint8Array): unknown {
  try {
    return unpackValue(value)
  } catch {
    return value
  }
}
