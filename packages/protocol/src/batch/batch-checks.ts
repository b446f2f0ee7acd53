import { GomqError } from '../errors.js'
import { BATCH_RECORDS_MAX, frameBytesMaxFor, RECORD_OVERHEAD_BYTES_MAX } from '../limits.js'
import { validateTopicName } from '../topics/topic-name.js'
import { readU32 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { Compression, compressionOf, inflatedBatchBytesOf, whyNotInflated } from './compression.js'
import { checkDelayedTopic } from './delay.js'
import {
  Attribute,
  attributesOf,
  BATCH_MAGIC,
  BATCH_VERSION,
  baseTimestampMsOf,
  batchBytesOf,
  bodyCrc,
  bodyCrcOf,
  delayOf,
  HEADER_BYTES,
  headerBytesOf,
  headerCrc,
  headerCrcOf,
  KNOWN_ATTRIBUTES,
  lastOffsetDeltaOf,
  magicOf,
  producerIdOf,
  recordCountOf,
  recordsStartOf,
  requiredFeaturesOf,
  reservedIsZero,
  shardOf,
  tableStartOf,
  topicOf,
  ttlMsOf,
  versionOf,
} from './header.js'
import { hasHoles } from './holes.js'
import { RECORD_BYTES_MIN } from './record.js'

/** Bytes that a packet may need besides the batch: type, ids, lengths. */
const PACKET_BYTES_MAX = 64

/** The limits for {@link checkBatch}. */
export interface BatchBounds {
  /**
   * Largest value of a message, in bytes. A record may have {@link RECORD_OVERHEAD_BYTES_MAX} more for key, headers and
   * framing.
   */
  readonly messageBytesMax: number
}

/**
 * Checks a batch from a client and returns its topic. It checks the format, required features, limits, record
 * positions, the topic name and the producer's checksum. This is all that a broker checks before it appends the batch.
 * Records are neither decoded nor decompressed, because the table has their sizes.
 *
 * @throws GomqError MALFORMED_BATCH      the format or the checksum is wrong
 * @throws GomqError UNSUPPORTED_FEATURE  the batch uses a feature, an attribute or a compression that this version does
 *   not know
 * @throws GomqError MESSAGE_TOO_LARGE    a record is too large
 * @throws GomqError INVALID_TOPIC        the topic is not a valid topic name
 */
export function checkBatch(batch: Uint8Array, bounds: BatchBounds, crc32: Crc32): string {
  checkShape(batch)
  const count = recordCountOf(batch)
  const attributes = attributesOf(batch)
  if (attributes & (Attribute.SPARSE | Attribute.ATOMIC_CONTINUES) || compressionOf(batch) > Compression.DEFLATE) {
    throw new GomqError(
      'UNSUPPORTED_FEATURE',
      `the batch has attributes 0x${attributes.toString(16)}; this broker takes QoS, retain, keyed, delayed, expiring and deflate`,
    )
  }
  if (attributes & Attribute.CONTROL) malformed('it is marked as a control batch, which only a broker writes')
  if ((attributes & Attribute.QOS_MASK) === 3) malformed('its QoS is 3; QoS is 0, 1 or 2')
  if (attributes & Attribute.RETAIN && count !== 1)
    malformed(`it is retained and holds ${count} records; a retained batch holds one`)
  if (attributes & Attribute.RETAIN && compressionOf(batch) !== Compression.NONE)
    malformed('it is retained and compressed; the broker must read a retained message, so send it uncompressed')
  checkTtl(batch, attributes)
  if (lastOffsetDeltaOf(batch) !== count - 1)
    malformed(`its last offset delta is ${lastOffsetDeltaOf(batch)} for ${count} records`)
  if (!Number.isSafeInteger(producerIdOf(batch)) || !Number.isSafeInteger(baseTimestampMsOf(batch)))
    malformed('its producer id or its base timestamp is above 2^53 - 1')
  const recordsBytes = checkTable(batch, count, bounds.messageBytesMax)
  if (compressionOf(batch) !== Compression.NONE) checkCompressed(batch, bounds.messageBytesMax)
  else if (recordsBytes !== batch.byteLength - recordsStartOf(batch))
    malformed(
      `its records end at ${recordsBytes} and there are ${batch.byteLength - recordsStartOf(batch)} bytes of them`,
    )
  if (bodyCrc(batch, crc32) !== bodyCrcOf(batch))
    malformed('the checksum of its body does not match; it was damaged on its way')
  const topic = readTopic(batch)
  validateTopicName(topic)
  if (attributes & Attribute.DELAYED) checkDelayedTopic(topic)
  return topic
}

/**
 * Whether `bytes` begin with a complete header of version 1 with a valid checksum. The bytes after it are not checked.
 */
export function isHeaderIntact(bytes: Uint8Array, crc32: Crc32): boolean {
  return (
    bytes.byteLength >= HEADER_BYTES &&
    magicOf(bytes) === BATCH_MAGIC &&
    versionOf(bytes) === BATCH_VERSION &&
    headerBytesOf(bytes) === HEADER_BYTES &&
    headerCrc(bytes, crc32) === headerCrcOf(bytes)
  )
}

/** Whether a stored batch is unchanged: both checksums are valid, and its header states its actual length. */
export function isBatchIntact(batch: Uint8Array, crc32: Crc32): boolean {
  return (
    isHeaderIntact(batch, crc32) &&
    batchBytesOf(batch) === batch.byteLength &&
    bodyCrc(batch, crc32) === bodyCrcOf(batch)
  )
}

/**
 * Checks everything that a reader relies on before it uses any position in the batch: magic number, version, lengths,
 * reserved bytes, and that the table fits.
 * @throws GomqError MALFORMED_BATCH or UNSUPPORTED_FEATURE
 */
export function checkShape(batch: Uint8Array): void {
  if (batch.byteLength < HEADER_BYTES)
    malformed(`it has ${batch.byteLength} bytes, less than the ${HEADER_BYTES} of a header`)
  if (magicOf(batch) !== BATCH_MAGIC) malformed('it does not begin with "GMQB"')
  if (versionOf(batch) !== BATCH_VERSION)
    malformed(`its version is ${versionOf(batch)}; this program reads version ${BATCH_VERSION}`)
  if (headerBytesOf(batch) !== HEADER_BYTES)
    malformed(`its header says ${headerBytesOf(batch)} bytes instead of ${HEADER_BYTES}`)
  if (batchBytesOf(batch) !== batch.byteLength)
    malformed(`its header says ${batchBytesOf(batch)} bytes and there are ${batch.byteLength}`)
  if (requiredFeaturesOf(batch) !== 0 || attributesOf(batch) & ~KNOWN_ATTRIBUTES) {
    throw new GomqError(
      'UNSUPPORTED_FEATURE',
      'the batch needs a feature that this version does not have; upgrade the program that reads it',
    )
  }
  if (shardOf(batch) !== 0) malformed(`its shard is ${shardOf(batch)}; only shard 0 exists`)
  if (!reservedIsZero(batch)) malformed('its reserved bytes are not zero')
  if (delayOf(batch) !== 0 && !(attributesOf(batch) & Attribute.DELAYED))
    malformed('it has a delay and is not marked as delayed')
  if (!Number.isSafeInteger(delayOf(batch))) malformed('its delay is above 2^53 - 1')
  const count = recordCountOf(batch)
  if (count < 1 || count > BATCH_RECORDS_MAX)
    malformed(`it announces ${count} records; 1 to ${BATCH_RECORDS_MAX} are allowed`)
  // Removed records have no bytes; compressed records have at least one.
  const recordBytesMin = hasHoles(batch) ? 0 : RECORD_BYTES_MIN
  const recordsBytesMin = compressionOf(batch) === Compression.NONE ? count * recordBytesMin : 1
  if (recordsStartOf(batch) + recordsBytesMin > batch.byteLength)
    malformed(`it has no room for the ${count} records it announces`)
}

function checkTtl(batch: Uint8Array, attributes: number): void {
  const ttlMs = ttlMsOf(batch)
  if (!(attributes & Attribute.EXPIRING)) {
    if (ttlMs !== 0) malformed('it has a time to live and is not marked as expiring')
  } else if (!Number.isSafeInteger(ttlMs) || ttlMs === 0)
    malformed('it is marked as expiring and its time to live is not from 1 to 2^53 - 1 ms')
}

/**
 * Checks that the batch also fits into a frame when it is uncompressed, because the broker decompresses it for clients
 * that do not support compression.
 */
function checkCompressed(batch: Uint8Array, messageBytesMax: number): void {
  const refusal = whyNotInflated(batch)
  if (refusal !== undefined) malformed(refusal)
  const bytes = inflatedBatchBytesOf(batch)
  const bytesMax = frameBytesMaxFor(messageBytesMax) - PACKET_BYTES_MAX
  if (bytes > bytesMax) malformed(`it has ${bytes} bytes uncompressed and the greatest frame holds ${bytesMax}`)
}

/** @returns end of the last record, which is the uncompressed size of all records */
function checkTable(batch: Uint8Array, count: number, messageBytesMax: number): number {
  const recordBytesMax = messageBytesMax + RECORD_OVERHEAD_BYTES_MAX
  let at = tableStartOf(batch)
  let start = 0
  for (let i = 0; i < count; i++, at += 4) {
    const end = readU32(batch, at)
    const bytes = end - start
    if (bytes < RECORD_BYTES_MIN)
      malformed(`record ${i} ends at ${end}, less than ${RECORD_BYTES_MIN} bytes after its start at ${start}`)
    if (bytes > recordBytesMax) {
      throw new GomqError(
        'MESSAGE_TOO_LARGE',
        `record ${i} has ${bytes} bytes; the limit is ${messageBytesMax} for a message and ${RECORD_OVERHEAD_BYTES_MAX} for its key and headers; send less or raise the broker's message size`,
      )
    }
    start = end
  }
  return start
}

function readTopic(batch: Uint8Array): string {
  try {
    return topicOf(batch)
  } catch (cause) {
    throw new GomqError('INVALID_TOPIC', 'the topic of the batch is not valid UTF-8', { cause })
  }
}

function malformed(what: string): never {
  throw new GomqError('MALFORMED_BATCH', `the record batch is malformed: ${what}`)
}
