import { type Epoch, NO_OFFSET, type Offset, type ProducerId } from '../numbers.js'
import { readU16, readU32, readU64, writeU32, writeU64 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { encodeUtf8 } from '../wire/utf8.js'
import { TextCache } from './text-cache.js'

const topics = new TextCache()

/**
 * The fixed header of a record batch, version 1, little-endian. The leader and the log write the fields before byte 48;
 * the producer writes the rest.
 *
 *       0 u32 magic "GMQB"             4 u32 headerCrc, over [8, 104)
 *       8 u8  version = 1              9 u8  headerBytes = 104        10 u16 shard = 0     12 u32 batchBytes, header included
 *      16 u64 baseOffset              24 u64 appendTimeMs             32 u64 syncedOffset  40 u32 epoch
 *      44 u32 bodyCrc, over [48, batchBytes)
 *      48 u16 requiredFeatures        50 u16 topicBytes               52 u32 attributes
 *      56 u32 lastOffsetDelta         60 u32 recordCount              64 u64 baseTimestampMs
 *      72 u64 producerId              80 u32 firstSequence            84 u16 producerEpoch
 *      86 2 reserved bytes, zero      88 u64 ttlMs                   96 u64 delay
 *     104 topic | recordCount x u32: end of each record, from the start of the records | records, compressed if the attributes say so
 *
 * The functions below read the header in place. A batch is only its bytes; there is no object for it.
 */
export const HEADER_BYTES = 104

/** The first four bytes, "GMQB", as a little-endian u32. */
export const BATCH_MAGIC = 0x42514d47

/** The format version that this code writes, and the only one it reads. */
export const BATCH_VERSION = 1

const HEADER_CRC_AT = 4
const VERSION_AT = 8
const HEADER_BYTES_AT = 9
const SHARD_AT = 10
/** Position of {@link batchBytesOf}. */
export const BATCH_BYTES_AT = 12
/** Position of {@link baseOffsetOf}. */
export const BASE_OFFSET_AT = 16
const APPEND_TIME_AT = 24
const SYNCED_OFFSET_AT = 32
const EPOCH_AT = 40
const BODY_CRC_AT = 44
const BODY_AT = 48
/** Position of {@link requiredFeaturesOf}. */
export const REQUIRED_FEATURES_AT = 48
/** Position of {@link topicBytesOf}. */
export const TOPIC_BYTES_AT = 50
/** Position of {@link attributesOf}. */
export const ATTRIBUTES_AT = 52
/** Position of the last offset delta, see {@link nextOffsetOf}. @internal */
export const LAST_OFFSET_DELTA_AT = 56
/** Position of {@link recordCountOf}. */
export const RECORD_COUNT_AT = 60
const BASE_TIMESTAMP_AT = 64
const PRODUCER_ID_AT = 72
const FIRST_SEQUENCE_AT = 80
const PRODUCER_EPOCH_AT = 84
const RESERVED_AT = 86
const TTL_AT = 88
const DELAY_AT = 96

/** Both 32-bit halves of the base offset have this value if the batch is not in a log. */
const NO_OFFSET_WORD = 0xffff_ffff

/** Attributes of a batch. They apply to all its records, so that a broker need not decode records to route them. */
export const Attribute = {
  /** Bits 0 and 1: the QoS. */
  QOS_MASK: 0x3,
  RETAIN: 0x4,
  CONTROL: 0x8,
  /** The records wait in a topic below `$delayed/` until they are due, see {@link delayOf}. */
  DELAYED: 0x10,
  /** The records have a time to live, see {@link ttlMsOf}. */
  EXPIRING: 0x20,
  KEYED: 0x40,
  /** The cleaner removed some of the records, see `holes.ts`. */
  SPARSE: 0x80,
  /** The next batch belongs to the same atomic unit, see {@link continuesUnit}. */
  ATOMIC_CONTINUES: 0x100,
  /** Bits 9 and 10: 0 none, 1 deflate. */
  COMPRESSION_MASK: 0x600,
} as const

/** All bits that version 1 defines; the others must be zero. */
export const KNOWN_ATTRIBUTES = 0x7ff

/** The first four bytes; {@link BATCH_MAGIC} in a batch. */
export function magicOf(batch: Uint8Array): number {
  return readU32(batch, 0)
}
/** The stored checksum of the header; compare it with {@link headerCrc}. */
export function headerCrcOf(batch: Uint8Array): number {
  return readU32(batch, HEADER_CRC_AT)
}
/** The format version. */
export function versionOf(batch: Uint8Array): number {
  return batch[VERSION_AT]!
}
/** Size of the header that the batch states; {@link HEADER_BYTES} in version 1. */
export function headerBytesOf(batch: Uint8Array): number {
  return batch[HEADER_BYTES_AT]!
}
/** Reserved for brokers with several logs; 0. */
export function shardOf(batch: Uint8Array): number {
  return readU16(batch, SHARD_AT)
}
/** Size of the whole batch, including the header. */
export function batchBytesOf(batch: Uint8Array): number {
  return readU32(batch, BATCH_BYTES_AT)
}
/** Offset of the first record; {@link NO_OFFSET} for a batch that is not in a log. */
export function baseOffsetOf(batch: Uint8Array): Offset {
  if (readU32(batch, BASE_OFFSET_AT + 4) === NO_OFFSET_WORD) return NO_OFFSET
  return readU64(batch, BASE_OFFSET_AT) as Offset
}
/** Offset after the last record: base offset + last offset delta + 1. */
export function nextOffsetOf(batch: Uint8Array): Offset {
  return (readU64(batch, BASE_OFFSET_AT) + readU32(batch, LAST_OFFSET_DELTA_AT) + 1) as Offset
}
/** The leader's time when it appended the batch. It never decreases along a log. */
export function appendTimeMsOf(batch: Uint8Array): number {
  return readU64(batch, APPEND_TIME_AT)
}
/**
 * The synced offset of this broker's log when the batch was written. Recovery uses it to distinguish a torn tail from
 * damage.
 */
export function syncedOffsetOf(batch: Uint8Array): Offset {
  return readU64(batch, SYNCED_OFFSET_AT) as Offset
}
/** Epoch of the leader that appended the batch; 0 for a batch that is not in a log. */
export function epochOf(batch: Uint8Array): Epoch {
  return readU32(batch, EPOCH_AT) as Epoch
}
/** The stored checksum of the body; compare it with {@link bodyCrc}. */
export function bodyCrcOf(batch: Uint8Array): number {
  return readU32(batch, BODY_CRC_AT)
}
/** Bits of features that a reader must know to read the batch; 0 in version 1. */
export function requiredFeaturesOf(batch: Uint8Array): number {
  return readU16(batch, REQUIRED_FEATURES_AT)
}
/** Size of the topic in UTF-8; 0 for a control batch. */
export function topicBytesOf(batch: Uint8Array): number {
  return readU16(batch, TOPIC_BYTES_AT)
}
/** Bits of {@link Attribute}. */
export function attributesOf(batch: Uint8Array): number {
  return readU32(batch, ATTRIBUTES_AT)
}
/** QoS of all records: 0, 1 or 2. */
export function qosOf(batch: Uint8Array): number {
  return batch[ATTRIBUTES_AT]! & Attribute.QOS_MASK
}
/** Whether a broker wrote the batch for itself. Its records are control records. */
export function isControl(batch: Uint8Array): boolean {
  return (batch[ATTRIBUTES_AT]! & Attribute.CONTROL) !== 0
}
/**
 * Whether the next batch belongs to the same atomic unit. A unit is in the log as a whole or not at all. Most batches
 * are a unit of their own.
 *
 *     a  b* c* d  e      * continues: the units are a, b c d, e
 *
 * In a cleaned segment the next batches of the unit may have been removed, so the attribute has no meaning there.
 */
export function continuesUnit(batch: Uint8Array): boolean {
  return (batch[ATTRIBUTES_AT + 1]! & (Attribute.ATOMIC_CONTINUES >>> 8)) !== 0
}
/** Offset of the last record minus the base offset. */
export function lastOffsetDeltaOf(batch: Uint8Array): number {
  return readU32(batch, LAST_OFFSET_DELTA_AT)
}
/** Number of records, 1 to 65,536. Includes removed records. */
export function recordCountOf(batch: Uint8Array): number {
  return readU32(batch, RECORD_COUNT_AT)
}
/** The producer's time, ms since 1970. Record timestamps are relative to it. */
export function baseTimestampMsOf(batch: Uint8Array): number {
  return readU64(batch, BASE_TIMESTAMP_AT)
}
/** Id of the producer; 0 if it is not idempotent. */
export function producerIdOf(batch: Uint8Array): ProducerId {
  return readU64(batch, PRODUCER_ID_AT) as ProducerId
}
/**
 * Sequence number of the first record. The producer's next batch begins with this number plus recordCount, modulo 2^32.
 */
export function firstSequenceOf(batch: Uint8Array): number {
  return readU32(batch, FIRST_SEQUENCE_AT)
}
/** Epoch of the producer, 0 to 65,535. A greater epoch fences smaller ones. */
export function producerEpochOf(batch: Uint8Array): number {
  return readU16(batch, PRODUCER_EPOCH_AT)
}
/** Time to live of the records in ms, counted from the append. 0 without {@link Attribute.EXPIRING}. */
export function ttlMsOf(batch: Uint8Array): number {
  return readU64(batch, TTL_AT)
}
/**
 * When the records of a delayed batch are due. A value below `DELIVER_AT_MIN` is in ms after the append; any other is
 * in ms since 1970. 0 without {@link Attribute.DELAYED}.
 */
export function delayOf(batch: Uint8Array): number {
  return readU64(batch, DELAY_AT)
}
/**
 * Whether the records have expired at `nowMs`, by the clock of the leader that appended the batch. A delayed batch
 * never expires: its time to live begins with the delivery.
 */
export function isExpired(batch: Uint8Array, nowMs: number): boolean {
  return (
    (batch[ATTRIBUTES_AT]! & (Attribute.EXPIRING | Attribute.DELAYED)) === Attribute.EXPIRING &&
    nowMs >= readU64(batch, APPEND_TIME_AT) + readU64(batch, TTL_AT)
  )
}
/** The topic name; empty for a control batch. */
export function topicOf(batch: Uint8Array): string {
  return topics.decode(batch, HEADER_BYTES, HEADER_BYTES + topicBytesOf(batch))
}
/** Position of the table of record ends. */
export function tableStartOf(batch: Uint8Array): number {
  return HEADER_BYTES + topicBytesOf(batch)
}
/** Position of the first record. */
export function recordsStartOf(batch: Uint8Array): number {
  return HEADER_BYTES + topicBytesOf(batch) + 4 * recordCountOf(batch)
}
/** Whether the reserved bytes are zero, as version 1 requires. */
export function reservedIsZero(batch: Uint8Array): boolean {
  return batch[RESERVED_AT] === 0 && batch[RESERVED_AT + 1] === 0
}

/**
 * Writes the producer's id, epoch and sequence and the body checksum into a batch. Can be repeated with a new epoch if
 * the batch was not stored.
 */
export function stampProducer(
  batch: Uint8Array,
  producer: { readonly producerId: ProducerId; readonly producerEpoch: number; readonly firstSequence: number },
  crc32: Crc32,
): void {
  writeU64(batch, PRODUCER_ID_AT, producer.producerId)
  writeU32(batch, FIRST_SEQUENCE_AT, producer.firstSequence)
  batch[PRODUCER_EPOCH_AT] = producer.producerEpoch
  batch[PRODUCER_EPOCH_AT + 1] = producer.producerEpoch >>> 8
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
}

/**
 * Writes attributes, length and both checksums of a batch whose body was replaced.
 */
export function rewriteBody(batch: Uint8Array, attributes: number, crc32: Crc32): void {
  writeU32(batch, BATCH_BYTES_AT, batch.byteLength)
  writeU32(batch, ATTRIBUTES_AT, attributes)
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
  writeU32(batch, HEADER_CRC_AT, headerCrc(batch, crc32))
}

/**
 * Writes record count, length and both checksums of a batch from which records were taken out.
 */
export function rewriteCount(batch: Uint8Array, recordCount: number, crc32: Crc32): void {
  writeU32(batch, LAST_OFFSET_DELTA_AT, recordCount - 1)
  writeU32(batch, RECORD_COUNT_AT, recordCount)
  rewriteBody(batch, attributesOf(batch), crc32)
}

/** A copy of the header of a part of a batch, with another topic behind it. */
export function headerWithTopic(header: Uint8Array, topic: string): Uint8Array {
  const name = encodeUtf8(topic)
  const renamed = new Uint8Array(HEADER_BYTES + name.byteLength)
  renamed.set(header.subarray(0, HEADER_BYTES))
  renamed.set(name, HEADER_BYTES)
  renamed[TOPIC_BYTES_AT] = name.byteLength
  renamed[TOPIC_BYTES_AT + 1] = name.byteLength >>> 8
  return renamed
}

/** Clears the retain attribute. */
export function clearRetain(batch: Uint8Array, crc32: Crc32): void {
  writeU32(batch, ATTRIBUTES_AT, attributesOf(batch) & ~Attribute.RETAIN)
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
}

/** Gives a batch without a time to live one, above 0 ms, and updates its checksum. */
export function limitLife(batch: Uint8Array, ttlMs: number, crc32: Crc32): void {
  if (attributesOf(batch) & Attribute.EXPIRING) return
  writeU32(batch, ATTRIBUTES_AT, attributesOf(batch) | Attribute.EXPIRING)
  writeU64(batch, TTL_AT, ttlMs)
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
}

/** Makes the next batch part of the same atomic unit, see {@link continuesUnit}. Calling it again changes nothing. */
export function markUnitContinues(batch: Uint8Array, crc32: Crc32): void {
  writeU32(batch, ATTRIBUTES_AT, attributesOf(batch) | Attribute.ATOMIC_CONTINUES)
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
}

/**
 * Writes the leader's fields into a batch. {@link sealHeader} adds the header checksum later, when the batch is written
 * to disk.
 */
export function stampLeader(batch: Uint8Array, baseOffset: Offset, epoch: Epoch, appendTimeMs: number): void {
  writeU64(batch, BASE_OFFSET_AT, baseOffset)
  writeU64(batch, APPEND_TIME_AT, appendTimeMs)
  writeU32(batch, EPOCH_AT, epoch)
}

/**
 * Marks a batch as not being in a log (QoS 0 without retain). Its append time is the time at which the broker received
 * it, and its epoch is 0.
 */
export function stampUnlogged(batch: Uint8Array, appendTimeMs: number, crc32: Crc32): void {
  writeU32(batch, BASE_OFFSET_AT, NO_OFFSET_WORD)
  writeU32(batch, BASE_OFFSET_AT + 4, NO_OFFSET_WORD)
  writeU64(batch, APPEND_TIME_AT, appendTimeMs)
  // Overwritten, because otherwise subscribers would get a value that the publisher chose.
  writeU64(batch, SYNCED_OFFSET_AT, 0)
  writeU32(batch, EPOCH_AT, 0)
  writeU32(batch, HEADER_CRC_AT, headerCrc(batch, crc32))
}

/**
 * Writes the synced offset of this broker's log and the header checksum into a batch. This is the last step before the
 * batch is written.
 */
export function sealHeader(batch: Uint8Array, syncedOffset: Offset, crc32: Crc32): void {
  writeU64(batch, SYNCED_OFFSET_AT, syncedOffset)
  writeU32(batch, HEADER_CRC_AT, headerCrc(batch, crc32))
}

/**
 * Marks a batch as having removed records, and updates its length and both checksums. Calling it again changes nothing.
 */
export function sealWithHoles(batch: Uint8Array, crc32: Crc32): void {
  writeU32(batch, BATCH_BYTES_AT, batch.byteLength)
  writeU32(batch, ATTRIBUTES_AT, attributesOf(batch) | Attribute.SPARSE)
  writeU32(batch, BODY_CRC_AT, bodyCrc(batch, crc32))
  writeU32(batch, HEADER_CRC_AT, headerCrc(batch, crc32))
}

/**
 * Clears the sparse attribute in the header of a `BatchPart`, because a part contains no removed records.
 */
export function clearSparse(header: Uint8Array): void {
  writeU32(header, ATTRIBUTES_AT, attributesOf(header) & ~Attribute.SPARSE)
}

/** Computes the checksum of the header. It covers neither the magic number nor the checksum's own field. */
export function headerCrc(batch: Uint8Array, crc32: Crc32): number {
  return crc32(batch.subarray(VERSION_AT, HEADER_BYTES))
}

/** Checksum of the producer's data: its fields in the header, topic, table and records. */
export function bodyCrc(batch: Uint8Array, crc32: Crc32): number {
  return crc32(batch.subarray(BODY_AT, batchBytesOf(batch)))
}

/** Writes the header fields of a new batch that describe its format and content. */
export function writeHeaderStart(
  batch: Uint8Array,
  fields: {
    batchBytes: number
    topicBytes: number
    attributes: number
    recordCount: number
    baseTimestampMs: number
    ttlMs: number
    /** 0 by default. */
    delay?: number
  },
): void {
  writeU32(batch, 0, BATCH_MAGIC)
  batch[VERSION_AT] = BATCH_VERSION
  batch[HEADER_BYTES_AT] = HEADER_BYTES
  writeU32(batch, BATCH_BYTES_AT, fields.batchBytes)
  batch[TOPIC_BYTES_AT] = fields.topicBytes
  batch[TOPIC_BYTES_AT + 1] = fields.topicBytes >>> 8
  writeU32(batch, ATTRIBUTES_AT, fields.attributes)
  writeU32(batch, LAST_OFFSET_DELTA_AT, fields.recordCount - 1)
  writeU32(batch, RECORD_COUNT_AT, fields.recordCount)
  writeU64(batch, BASE_TIMESTAMP_AT, fields.baseTimestampMs)
  if (fields.ttlMs > 0) writeU64(batch, TTL_AT, fields.ttlMs)
  if (fields.delay) writeU64(batch, DELAY_AT, fields.delay)
}

/**
 * Like `isBatchIntact`, for the bytes from `start` to `end` of a buffer with many batches. The batch must also have the
 * given base offset.
 * @param view  of the whole buffer
 */
export function isIntactAt(view: DataView, start: number, end: number, baseOffset: Offset, crc32: Crc32): boolean {
  const { buffer } = view
  return (
    view.getUint32(start, true) === BATCH_MAGIC &&
    view.getUint8(start + VERSION_AT) === BATCH_VERSION &&
    view.getUint8(start + HEADER_BYTES_AT) === HEADER_BYTES &&
    view.getUint32(start + BATCH_BYTES_AT, true) === end - start &&
    view.getUint32(start + BASE_OFFSET_AT, true) + view.getUint32(start + BASE_OFFSET_AT + 4, true) * 2 ** 32 ===
      baseOffset &&
    view.getUint32(start + HEADER_CRC_AT, true) ===
      crc32(new Uint8Array(buffer, start + VERSION_AT, HEADER_BYTES - VERSION_AT)) &&
    view.getUint32(start + BODY_CRC_AT, true) === crc32(new Uint8Array(buffer, start + BODY_AT, end - start - BODY_AT))
  )
}
