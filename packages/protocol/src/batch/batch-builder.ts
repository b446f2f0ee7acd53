import { invariant } from '../errors.js'
import { BATCH_RECORDS_MAX, TOPIC_BYTES_MAX } from '../limits.js'
import type { ProducerId } from '../numbers.js'
import { readU32, writeU32 } from '../wire/bytes.js'
import type { Crc32 } from '../wire/crc32.js'
import { encodeUtf8 } from '../wire/utf8.js'
import { Attribute, HEADER_BYTES, stampProducer, writeHeaderStart } from './header.js'
import type { RecordInput } from './record.js'
import { recordBytesBound, writeRecord } from './record-writer.js'

const INITIAL_BYTES = 1024

/** Size of an entry in the batch's table, which has the end position of each record. */
const END_BYTES = 4

/** A larger buffer is released after its batch, so that one large message does not occupy memory for ever. */
const KEPT_BYTES_MAX = 1024 * 1024

/** A first record of this size is written to the place that it has in its batch, so that it is copied only once. */
const IN_PLACE_BYTES_MIN = 64 * 1024

const allocateOwn = (bytes: number): Uint8Array => new Uint8Array(bytes)

/**
 * Packs records of one topic into a batch. After {@link finish} the builder can be used again; it keeps its buffer
 * unless the buffer is larger than 1 MiB.
 *
 * Records fill the buffer from its start; their end positions fill it from its end, last one first. With thousands of
 * builders, a builder's memory is usually not in the CPU's cache, and a second buffer would cost a second cache miss.
 *
 *     const builder = new BatchBuilder('orders/eu', 1)
 *     builder.append({ timestampDeltaMs: 0, key: null, value: 'hello', headers: null })
 *     const batch = builder.finish({ baseTimestampMs: nowMs, producerId, producerEpoch: 0, firstSequence: 0 }, crc32)
 */
export class BatchBuilder {
  #topic = ''
  #attributes = 0
  #ttlMs = 0
  #delay = 0
  #topicUtf8: Uint8Array = new Uint8Array(0)
  /** Bytes before the table: header and topic. */
  #headBytes = HEADER_BYTES
  #buffer = new Uint8Array(INITIAL_BYTES)
  #bufferBytes = INITIAL_BYTES
  #recordsBytes = 0
  #count = 0
  /** Set if the buffer is the end of this array, and the head of a batch of one record fits before it. */
  #withHead: Uint8Array | undefined

  /**
   * @param topic       a valid topic name; empty for a control batch
   * @param attributes  bits of {@link Attribute}, for all records; `ttlMs` sets EXPIRING, and `delay` sets DELAYED
   * @param ttlMs       time to live of the records in ms, counted from the append; 0: they never expire
   * @param delay       when the records of a delayed batch are due, see `delayOf`; 0: the batch is not delayed
   */
  constructor(topic: string, attributes: number, ttlMs: number = 0, delay: number = 0) {
    this.begin(topic, attributes, ttlMs, delay)
  }

  /**
   * Sets topic, attributes, time to live and delay of the next batch, like the constructor. Only allowed while the
   * builder is empty.
   */
  begin(topic: string, attributes: number, ttlMs: number = 0, delay: number = 0): void {
    if (this.#count !== 0)
      invariant(false, `a batch of ${this.#count} records has already been started; finish it first`)
    if (!(Number.isSafeInteger(ttlMs) && ttlMs >= 0))
      invariant(false, `the time to live ${ttlMs} is not a whole number of ms, 0 or more`)
    this.#attributes = attributes | (ttlMs > 0 ? Attribute.EXPIRING : 0) | (delay > 0 ? Attribute.DELAYED : 0)
    this.#ttlMs = ttlMs
    this.#delay = delay
    if (topic === this.#topic) return
    this.#topic = topic
    this.#withHead = undefined
    this.#topicUtf8 = encodeUtf8(topic)
    this.#headBytes = HEADER_BYTES + this.#topicUtf8.byteLength
    invariant(this.#topicUtf8.byteLength <= TOPIC_BYTES_MAX, `a topic has at most ${TOPIC_BYTES_MAX} bytes`)
  }

  get topic(): string {
    return this.#topic
  }

  get attributes(): number {
    return this.#attributes
  }

  /** Time to live of the records in ms, counted from the append; 0: they never expire. */
  get ttlMs(): number {
    return this.#ttlMs
  }

  /** When the records are due, see `delayOf`; 0: the batch is not delayed. */
  get delay(): number {
    return this.#delay
  }

  get recordCount(): number {
    return this.#count
  }

  /** Size of the batch if it were finished now. */
  get byteLength(): number {
    return this.#headBytes + END_BYTES * this.#count + this.#recordsBytes
  }

  /** Size of the builder's buffer. Only {@link append} and {@link finish} change it. */
  get bufferBytes(): number {
    return this.#bufferBytes
  }

  /** Adds a record and returns its size in bytes. A batch can have at most 65,536 records. */
  append(record: RecordInput): number {
    if (this.#count >= BATCH_RECORDS_MAX) invariant(false, `a batch holds at most ${BATCH_RECORDS_MAX} records`)
    const start = this.#recordsBytes
    const needed = start + recordBytesBound(record) + END_BYTES * (this.#count + 1)
    if (needed > this.#bufferBytes) this.#grow(needed)
    this.#recordsBytes = writeRecord(this.#buffer, start, record)
    this.#count++
    writeU32(this.#buffer, this.#bufferBytes - END_BYTES * this.#count, this.#recordsBytes)
    return this.#recordsBytes - start
  }

  /**
   * Returns the batch with the producer's fields and the body checksum, in newly allocated memory. The builder is empty
   * afterwards.
   * @param allocate  returns so many zeroed bytes
   */
  finish(
    producer: { baseTimestampMs: number; producerId: ProducerId; producerEpoch: number; firstSequence: number },
    crc32: Crc32,
    allocate: (bytes: number) => Uint8Array = allocateOwn,
  ): Uint8Array {
    invariant(this.#count > 0, 'a batch holds at least one record')
    if (!(producer.baseTimestampMs >= 0))
      invariant(false, `the base timestamp ${producer.baseTimestampMs} is before 1970`)
    const { byteLength } = this
    const whole = this.#count === 1 ? this.#withHead : undefined
    // Text may need only a third of the bytes that were reserved for it. The batch would keep them all in memory.
    const isInPlace = whole !== undefined && 8 * byteLength >= 7 * whole.byteLength
    const batch = isInPlace ? whole.subarray(0, byteLength) : allocate(byteLength)
    writeHeaderStart(batch, {
      batchBytes: batch.byteLength,
      topicBytes: this.#topicUtf8.byteLength,
      attributes: this.#attributes,
      recordCount: this.#count,
      baseTimestampMs: producer.baseTimestampMs,
      ttlMs: this.#ttlMs,
      delay: this.#delay,
    })
    batch.set(this.#topicUtf8, HEADER_BYTES)
    let at = this.#headBytes
    for (let i = 1; i <= this.#count; i++, at += END_BYTES)
      writeU32(batch, at, readU32(this.#buffer, this.#bufferBytes - END_BYTES * i))
    if (!isInPlace) batch.set(this.#buffer.subarray(0, this.#recordsBytes), at)
    stampProducer(batch, producer, crc32)
    this.#count = 0
    this.#recordsBytes = 0
    this.#withHead = undefined
    if (isInPlace || this.#bufferBytes > KEPT_BYTES_MAX) {
      this.#buffer = new Uint8Array(INITIAL_BYTES)
      this.#bufferBytes = INITIAL_BYTES
    }
    return batch
  }

  #grow(needed: number): void {
    const headBytes = this.#count === 0 && needed >= IN_PLACE_BYTES_MIN ? this.#headBytes + END_BYTES : 0
    const whole = new Uint8Array(headBytes > 0 ? headBytes + needed : Math.max(needed, this.#bufferBytes * 2))
    this.#withHead = headBytes > 0 ? whole : undefined
    const grown = whole.subarray(headBytes)
    const endsBytes = END_BYTES * this.#count
    grown.set(this.#buffer.subarray(0, this.#recordsBytes))
    grown.set(this.#buffer.subarray(this.#bufferBytes - endsBytes), grown.byteLength - endsBytes)
    this.#buffer = grown
    this.#bufferBytes = grown.byteLength
  }
}
