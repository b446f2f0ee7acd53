import { invariant } from '../errors.js'
import type { Offset } from '../numbers.js'
import { readU32, writeU32 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { Compression, compressionOf } from './compression.js'
import {
  appendTimeMsOf,
  baseOffsetOf,
  clearSparse,
  epochOf,
  headerWithTopic,
  recordCountOf,
  recordsStartOf,
  rewriteCount,
  stampLeader,
  tableStartOf,
} from './header.js'
import type { RecordInput } from './record.js'
import { recordBytesBound, writeRecord } from './record-writer.js'

/**
 * Some records of a batch. DELIVER carries a part if a subscription gets only some records of the batch.
 *
 * `header` is the batch's header and topic with unchanged fields (base offset, epoch, times, QoS), but never marked as
 * sparse, because removed records are left out of the part. Its checksums are not valid for the part. `ranges` are
 * half-open pairs of record indexes. `payload` is a table of record ends, as in a batch but only for these records,
 * followed by the records.
 *
 * With this table a client reads a part like a whole batch, and no bytes are sent for the other records.
 */
export interface BatchPart {
  readonly header: Uint8Array
  readonly ranges: number[]
  readonly payload: Uint8Array
}

/**
 * Copies the records in `ranges` out of a batch. Header and payload are copies, so that a small part does not keep a
 * large batch in memory.
 *
 *     partOfBatch(batch, [0, 2, 5, 6])   // records 0, 1 and 5
 *
 * @param batch   not compressed; a compressed batch is always delivered as a whole
 * @param ranges  ascending half-open pairs within [0, recordCount), not empty. They must not contain removed records,
 *   which would become empty records that cannot be decoded; `presentRanges` leaves them out
 */
export function partOfBatch(batch: Uint8Array, ranges: number[]): BatchPart {
  invariant(compressionOf(batch) === Compression.NONE, 'a compressed batch has no parts')
  const table = tableStartOf(batch)
  const records = recordsStartOf(batch)
  const recordCount = recordCountOf(batch)
  let count = 0
  let bytes = 0
  for (let i = 0; i < ranges.length; i += 2) {
    const from = ranges[i]!
    const to = ranges[i + 1]!
    if (!(from >= 0 && from < to && to <= recordCount))
      invariant(false, `range ${from} to ${to} is outside the ${recordCount} records of the batch`)
    count += to - from
    bytes += readU32(batch, table + 4 * (to - 1)) - startOf(batch, table, from)
  }
  const payload = new Uint8Array(4 * count + bytes)
  let tableAt = 0
  let end = 0
  for (let i = 0; i < ranges.length; i += 2) {
    const from = ranges[i]!
    const to = ranges[i + 1]!
    const start = startOf(batch, table, from)
    const stop = readU32(batch, table + 4 * (to - 1))
    payload.set(batch.subarray(records + start, records + stop), 4 * count + end)
    for (let record = from; record < to; record++, tableAt += 4) {
      writeU32(payload, tableAt, end + readU32(batch, table + 4 * record) - start)
    }
    end += stop - start
  }
  const header = new Uint8Array(batch.subarray(0, table))
  clearSparse(header)
  return { header, ranges, payload }
}

/** Like {@link partOfBatch}: a part for each run of records with one topic. @param topics  one for each record */
export function partsByTopic(batch: Uint8Array, ranges: readonly number[], topics: readonly string[]): BatchPart[] {
  const runs: { readonly topic: string; readonly ranges: number[] }[] = []
  for (let i = 0, at = 0; i < ranges.length; i += 2)
    for (let index = ranges[i]!; index < ranges[i + 1]!; index++, at++) {
      const last = runs.at(-1)
      if (last?.topic !== topics[at]!) runs.push({ topic: topics[at]!, ranges: [index, index + 1] })
      else if (last!.ranges.at(-1) === index) last!.ranges[last!.ranges.length - 1] = index + 1
      else last!.ranges.push(index, index + 1)
    }
  return runs.map((run) => {
    const part = partOfBatch(batch, run.ranges)
    return { ...part, header: headerWithTopic(part.header, run.topic) }
  })
}

/**
 * A new batch with only the records in `ranges`, see {@link partOfBatch}. All other fields are those of `batch`, which
 * must not be in a log yet.
 */
export function batchOfRanges(batch: Uint8Array, ranges: number[], crc32: Crc32): Uint8Array {
  const { header, payload } = partOfBatch(batch, ranges)
  const shorter = new Uint8Array(header.byteLength + payload.byteLength)
  shorter.set(header)
  shorter.set(payload, header.byteLength)
  let count = 0
  for (let i = 0; i < ranges.length; i += 2) count += ranges[i + 1]! - ranges[i]!
  rewriteCount(shorter, count, crc32)
  return shorter
}

/**
 * The records [from, to) of a stored, uncompressed batch, at their own offsets.
 * @param replaced  by index, the records that take the place of stored ones
 */
export function batchWithRecords(
  batch: Uint8Array,
  [from, to]: readonly [number, number],
  replaced: ReadonlyMap<number, RecordInput>,
  crc32: Crc32,
): Uint8Array {
  const [table, records] = [tableStartOf(batch), recordsStartOf(batch)]
  const start = table + 4 * (to - from)
  let bytesMax = start + recordsBytesOf(batch, from, to)
  for (const record of replaced.values()) bytesMax += recordBytesBound(record)
  const buffer = new Uint8Array(bytesMax)
  buffer.set(batch.subarray(0, table))

  let end = start
  for (let index = from; index < to; index++) {
    const record = replaced.get(index)
    if (record !== undefined) end = writeRecord(buffer, end, record)
    else {
      buffer.set(
        batch.subarray(records + startOf(batch, table, index), records + startOf(batch, table, index + 1)),
        end,
      )
      end += recordBytesOf(batch, index)
    }
    writeU32(buffer, table + 4 * (index - from), end - start)
  }
  const changed = buffer.subarray(0, end)
  rewriteCount(changed, to - from, crc32)
  stampLeader(changed, (baseOffsetOf(batch) + from) as Offset, epochOf(batch), appendTimeMsOf(batch))
  return changed
}

/** Size of the record at `index` in bytes, as it counts against credit; 0 if the record was removed. */
export function recordBytesOf(batch: Uint8Array, index: number): number {
  const table = tableStartOf(batch)
  return readU32(batch, table + 4 * index) - startOf(batch, table, index)
}

/** Size of the records in [from, to). */
export function recordsBytesOf(batch: Uint8Array, from: number, to: number): number {
  if (from >= to) return 0
  const table = tableStartOf(batch)
  return readU32(batch, table + 4 * (to - 1)) - startOf(batch, table, from)
}

/**
 * Number of records from `from` on that fit into a credit of `messages` and `bytes`. At least one, so that a reader
 * always advances. Record ends ascend, so a binary search finds the limit.
 */
export function recordsWithin(batch: Uint8Array, from: number, messages: number, bytes: number): number {
  const table = tableStartOf(batch)
  const start = startOf(batch, table, from)
  const last = Math.min(recordCountOf(batch), from + Math.max(1, messages))
  if (readU32(batch, table + 4 * (last - 1)) - start <= bytes) return last - from
  let low = from + 1
  let high = last
  while (low < high) {
    const middle = (low + high + 1) >>> 1
    if (readU32(batch, table + 4 * (middle - 1)) - start <= bytes) low = middle
    else high = middle - 1
  }
  return low - from
}

function startOf(batch: Uint8Array, table: number, index: number): number {
  return index === 0 ? 0 : readU32(batch, table + 4 * (index - 1))
}
