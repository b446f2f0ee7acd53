import { GomqError, invariant } from '../errors.js'
import { COMPRESSED_RECORDS_BYTES_MIN, DEFLATE_RATIO_MAX, INFLATED_BATCH_BYTES_MAX } from '../limits.js'
import { readU32, writeU32 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { Attribute, attributesOf, recordCountOf, recordsStartOf, rewriteBody, tableStartOf } from './header.js'
import { RECORD_BYTES_MIN } from './record.js'

/**
 * Compresses bytes into a raw DEFLATE stream [RFC 1951]. Callers pass this function in, because the fast implementation
 * is native (see `@gomq/protocol/node`). The output for the same input may differ between versions of zlib.
 */
export type Deflate = (bytes: Uint8Array) => Uint8Array

/**
 * Decompresses a {@link Deflate} stream into exactly `length` bytes, or throws. It must never need much more memory
 * than `length` bytes, whatever the input.
 */
export type Inflate = (bytes: Uint8Array, length: number) => Uint8Array

/**
 * Name of the feature in CONNECT and CONNACK. A client with this feature can read compressed batches, and may publish
 * them if the broker has the feature, too.
 */
export const DEFLATE_FEATURE = 'deflate'

/** How the records of a batch are compressed, as a value of its attributes. */
export const Compression = { NONE: 0, DEFLATE: 0x200 } as const

/** One of {@link Compression}, or a value that version 1 does not define. */
export function compressionOf(batch: Uint8Array): number {
  return attributesOf(batch) & Attribute.COMPRESSION_MASK
}

/** Uncompressed size of the records: the end of the last one. */
export function inflatedRecordsBytesOf(batch: Uint8Array): number {
  return readU32(batch, recordsStartOf(batch) - 4)
}

/** Size of the uncompressed batch. */
export function inflatedBatchBytesOf(batch: Uint8Array): number {
  return recordsStartOf(batch) + inflatedRecordsBytesOf(batch)
}

/**
 * Returns a copy of the batch with compressed records. Returns the batch itself if compression saves less than a tenth,
 * or if the batch is small, above 1 MiB, retained, or a control batch. Header, topic and table are not compressed.
 *
 *     header | topic | table of ends, uncompressed | deflate(records)
 *
 * @param batch  a batch from a `BatchBuilder`
 */
export function deflatedBatch(batch: Uint8Array, deflate: Deflate, crc32: Crc32): Uint8Array {
  const attributes = attributesOf(batch)
  if (attributes & (Attribute.COMPRESSION_MASK | Attribute.RETAIN | Attribute.CONTROL)) return batch
  const start = recordsStartOf(batch)
  const recordsBytes = batch.byteLength - start
  if (recordsBytes < COMPRESSED_RECORDS_BYTES_MIN || batch.byteLength > INFLATED_BATCH_BYTES_MAX) return batch
  const records = deflate(batch.subarray(start))
  const bytes = start + records.byteLength
  if (bytes > 0.9 * batch.byteLength) return batch
  const deflated = new Uint8Array(bytes)
  deflated.set(batch.subarray(0, start))
  deflated.set(records, start)
  rewriteBody(deflated, attributes | Compression.DEFLATE, crc32)
  return deflated
}

/**
 * Decompresses the records of a compressed batch. The batch's table has the end position of each record.
 * @throws GomqError BAD_RECORD  the records are not a valid stream of the size that the batch states
 */
export function inflatedRecords(batch: Uint8Array, inflate: Inflate): Uint8Array {
  const length = inflatedRecordsBytesOf(batch)
  const compressed = batch.subarray(recordsStartOf(batch))
  const refusal = whyNotInflated(batch)
  if (refusal !== undefined) throw new GomqError('BAD_RECORD', `the records cannot be decompressed: ${refusal}`)
  let records: Uint8Array
  try {
    records = inflate(compressed, length)
  } catch (cause) {
    const message = `the records cannot be decompressed: ${compressed.byteLength} bytes are not a stream of ${length} bytes`
    throw new GomqError('BAD_RECORD', message, { cause })
  }
  invariant(records.byteLength === length, `inflate gave ${records.byteLength} bytes instead of ${length}`)
  return records
}

/**
 * Returns the uncompressed batch with new checksums, or the batch itself if it is not compressed. Offsets, epoch,
 * times, the producer's fields and the table stay the same.
 * @throws GomqError BAD_RECORD  the records are not a valid stream of the size that the batch states
 */
export function inflatedBatch(batch: Uint8Array, inflate: Inflate, crc32: Crc32): Uint8Array {
  if (compressionOf(batch) === Compression.NONE) return batch
  return withRecords(batch, inflatedRecords(batch, inflate), crc32)
}

/**
 * Like {@link inflatedBatch}, for passing a batch on to a client. If the records cannot be decompressed, the result has
 * the same number of records, but none of them can be decoded. The consumer then sees each one as a bad record.
 */
export function readableBatch(batch: Uint8Array, inflate: Inflate, crc32: Crc32): Uint8Array {
  try {
    return inflatedBatch(batch, inflate, crc32)
  } catch (error) {
    if (!(error instanceof GomqError) || error.code !== 'BAD_RECORD') throw error
    const count = recordCountOf(batch)
    // 0xc1 is never used in msgpack.
    const bad = withRecords(batch, new Uint8Array(count * RECORD_BYTES_MIN).fill(0xc1), crc32)
    const table = tableStartOf(bad)
    for (let i = 0; i < count; i++) writeU32(bad, table + 4 * i, (i + 1) * RECORD_BYTES_MIN)
    rewriteBody(bad, attributesOf(bad), crc32)
    return bad
  }
}

/**
 * Why a compressed batch must not be decompressed: its compression is unknown, or the sizes that it states are
 * impossible or too large. Undefined if it may be.
 */
export function whyNotInflated(batch: Uint8Array): string | undefined {
  const length = inflatedRecordsBytesOf(batch)
  const compressedBytes = batch.byteLength - recordsStartOf(batch)
  if (compressionOf(batch) !== Compression.DEFLATE) return 'it is compressed in a way that this version does not know'
  if (inflatedBatchBytesOf(batch) > INFLATED_BATCH_BYTES_MAX)
    return `it has ${inflatedBatchBytesOf(batch)} bytes uncompressed; a compressed batch has at most ${INFLATED_BATCH_BYTES_MAX}`
  if (compressedBytes >= length)
    return `its ${length} bytes of records take ${compressedBytes} compressed, which is no gain`
  if (length > compressedBytes * DEFLATE_RATIO_MAX)
    return `its records should have ${length} bytes and ${compressedBytes} bytes of deflate make at most ${compressedBytes * DEFLATE_RATIO_MAX}`
  return undefined
}

function withRecords(batch: Uint8Array, records: Uint8Array, crc32: Crc32): Uint8Array {
  const start = recordsStartOf(batch)
  const plain = new Uint8Array(start + records.byteLength)
  plain.set(batch.subarray(0, start))
  plain.set(records, start)
  rewriteBody(plain, attributesOf(batch) & ~Attribute.COMPRESSION_MASK, crc32)
  return plain
}
