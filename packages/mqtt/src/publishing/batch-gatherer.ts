import {
  Attribute,
  BATCH_RECORDS_MAX,
  BatchBuilder,
  type Crc32,
  delayedTopicOf,
  isUtf8,
  MSGPACK_CONTENT_TYPE,
  NO_PRODUCER,
  type ProducerId,
  type RecordInput,
} from '@gomq/protocol'
import type { MqttPublish, Will } from '../codec/mqtt-packet.js'
import { NO_PROPERTIES, type Properties } from '../codec/properties.js'
import { headersOf } from '../mqtt5/message-properties.js'
import { type DedupeOptions, dedupeOf } from './dedupe-properties.js'
import { delayedTopic } from './delayed-topic.js'
import type { PublisherTag } from './publisher-tag.js'

/** A batch is closed at this size in bytes. It must fit into a frame, and small batches are cheaper to compact. */
const BATCH_BYTES = 256 * 1024

/** The tag that is used before the client has connected. */
const UNTAGGED = { firstSequence: 0, producerEpoch: 0 }

/** A batch for the engine, and the packet ids to acknowledge when it commits. */
export interface GatheredBatch {
  readonly batch: Uint8Array
  readonly qos: number
  /** Packet ids of its messages, in order; empty with QoS 0. */
  readonly packetIds: readonly number[]
  /** The deduplication options of the batch's only message; undefined if the batch is not deduplicated. */
  readonly dedupe: DedupeOptions | undefined
  /** Set if the batch's only message is the dead letter for a message to this topic. */
  readonly refusedTopic: string | undefined
}

interface OpenBatch {
  readonly builder: BatchBuilder
  readonly attributes: number
  readonly packetIds: number[]
  readonly dedupe: DedupeOptions | undefined
  readonly refusedTopic: string | undefined
}

/** Reused for each batch, because one read of a socket may produce many batches. */
let spare: BatchBuilder | undefined

/**
 * Gathers the messages from one read of a socket into batches. A batch holds only consecutive messages of one topic, so
 * the order of all messages is kept. MQTT requires only the order within a topic [MQTT-4.6.0-6], but other brokers keep
 * the total order and devices rely on it.
 */
export class BatchGatherer {
  readonly #crc32: Crc32
  #open: OpenBatch | undefined
  #done: GatheredBatch[] = []
  tag: PublisherTag | undefined

  constructor(crc32: Crc32) {
    this.#crc32 = crc32
  }

  /**
   * Adds a message whose topic is valid.
   * @param refusedTopic  as in {@link GatheredBatch}
   * @throws GomqError LIMIT_EXCEEDED  its properties are too long
   */
  add(
    { topic: name, payload, qos, retain, messageId, properties }: MqttPublish,
    nowMs: number,
    refusedTopic?: string,
  ): void {
    const { topic: inner, delay } = delayedTopic(name)
    const topic = delay === 0 ? inner : delayedTopicOf(inner)
    const record = properties === undefined ? plainRecordOf(payload) : recordOf(payload, properties)
    const ttlMs = properties === undefined ? 0 : ttlMsOf(properties)
    const attributes = attributesOf(qos, retain, record) | (delay === 0 ? 0 : Attribute.DELAYED)
    const dedupe = properties === undefined || qos === 0 ? undefined : dedupeOf(properties)
    // A retained message needs a batch of its own, because it is found by the offset of its batch. So does a message
    // with a dedupe id, which may be a duplicate, and a dead letter, which needs the permission to another topic.
    const isAlone = retain || dedupe !== undefined || refusedTopic !== undefined
    const last = this.#open
    const isNext =
      last?.builder.topic === topic &&
      last.attributes === attributes &&
      last.builder.ttlMs === ttlMs &&
      last.builder.delay === delay &&
      !isFull(last.builder) &&
      !isAlone
    if (!isNext) this.#finish(nowMs)
    const builder = () => takeBuilder(topic, attributes, ttlMs, delay)
    const open = (this.#open ??= { builder: builder(), attributes, packetIds: [], dedupe, refusedTopic })
    open.builder.append(record)
    if (messageId !== undefined) open.packetIds.push(messageId)
    if (isAlone) this.#finish(nowMs)
  }

  /** Returns the batches gathered since the last call, in order. */
  take(nowMs: number): GatheredBatch[] {
    this.#finish(nowMs)
    const done = this.#done
    this.#done = []
    return done
  }

  #finish(nowMs: number): void {
    if (this.#open === undefined) return
    const { builder, attributes, packetIds, dedupe, refusedTopic } = this.#open
    this.#open = undefined
    const { firstSequence, producerEpoch } = this.tag ?? UNTAGGED
    const producer = { baseTimestampMs: nowMs, ...NO_PRODUCER, producerEpoch, firstSequence }
    const batch = builder.finish(producer, this.#crc32)
    this.#done.push({ batch, qos: attributes & Attribute.QOS_MASK, packetIds, dedupe, refusedTopic })
    spare = builder
  }
}

/** Builds the batch for a client's will. Its producer id is used for no other batch. */
export function batchOfWill(
  { topic, payload, qos, retain, properties = NO_PROPERTIES }: Will,
  producerId: number,
  nowMs: number,
  crc32: Crc32,
): Uint8Array {
  const record = recordOf(payload, properties)
  const builder = takeBuilder(topic, attributesOf(qos, retain, record), ttlMsOf(properties))
  builder.append(record)
  const producer = { baseTimestampMs: nowMs, producerId: producerId as ProducerId, producerEpoch: 0, firstSequence: 0 }
  return builder.finish(producer, crc32)
}

function takeBuilder(topic: string, attributes: number, ttlMs: number, delay = 0): BatchBuilder {
  const builder = spare
  if (builder === undefined) return new BatchBuilder(topic, attributes, ttlMs, delay)
  spare = undefined
  builder.begin(topic, attributes, ttlMs, delay)
  return builder
}

function isFull(builder: BatchBuilder): boolean {
  return builder.recordCount >= BATCH_RECORDS_MAX || builder.byteLength >= BATCH_BYTES
}

function attributesOf(qos: number, retain: boolean, { key }: RecordInput): number {
  return qos | (retain ? Attribute.RETAIN : 0) | (key === null ? 0 : Attribute.KEYED)
}

/** Builds a record without key and headers. As over HTTP, valid UTF-8 is stored as text and anything else as bytes. */
function plainRecordOf(payload: Uint8Array): RecordInput {
  const isText = isUtf8(payload, 0, payload.byteLength)
  return { timestampDeltaMs: 0, key: null, value: payload, isText, headers: null }
}

/** @throws GomqError LIMIT_EXCEEDED */
function recordOf(payload: Uint8Array, properties: Properties): RecordInput {
  const record = plainRecordOf(payload)
  if (properties === NO_PROPERTIES) return record
  // A msgpack payload must be stored as bytes, because native clients do not decode text as msgpack.
  const isText = record.isText === true && properties.contentType !== MSGPACK_CONTENT_TYPE
  return { ...record, isText, ...headersOf(properties) }
}

/** The time to live in ms; 0: none. An expiry interval of 0 becomes one second, the smallest unit of MQTT. */
function ttlMsOf({ messageExpirySec }: Properties): number {
  return messageExpirySec === undefined ? 0 : 1000 * Math.max(messageExpirySec, 1)
}
