import {
  Attribute,
  attributesOf,
  BatchBuilder,
  baseOffsetOf,
  baseTimestampMsOf,
  type Crc32,
  NO_PRODUCER,
  topicOf,
  topicOfDelayed,
  ttlMsOf,
} from '@gomq/protocol'
import { storedRecord } from '../records/stored-record.js'
import { publisherNumberOf } from '../state/producers/publisher-names.js'

/** A delayed message that is due. */
export interface DueMessage {
  readonly offset: number
  /** The batch with the message, uncompressed. */
  readonly batch: Uint8Array
  /** For an updated job: the offset of its content in `batch`, and what its row knows better than that batch. */
  readonly updated?: { readonly source: number; readonly topic: string; readonly ttlMs: number } | undefined
}

/** A batch on its way to the log. */
export interface ReleasedBatch {
  readonly batch: Uint8Array
  readonly topic: string
  /** One of the delayed batches that the messages come from; undefined: the messages have several publishers. */
  readonly source: Uint8Array | undefined
}

/**
 * Makes new batches of the messages, in the same order and with the same value, key, headers and time of publishing.
 * Consecutive messages with the same topic and attributes share a batch. The time to live begins with the new batch,
 * however late it is.
 */
export function releasedBatches(messages: readonly DueMessage[], crc32: Crc32): ReleasedBatch[] {
  const released: ReleasedBatch[] = []
  const builder = new BatchBuilder('', 0)
  let baseTimestampMs = 0
  let source: Uint8Array | undefined
  const finish = () => {
    if (builder.recordCount === 0) return
    const { topic } = builder
    released.push({ topic, batch: builder.finish({ baseTimestampMs, ...NO_PRODUCER }, crc32), source })
  }
  for (const { offset, batch, updated } of messages) {
    const ttlMs = updated?.ttlMs ?? ttlMsOf(batch)
    const topic = updated?.topic ?? topicOfDelayed(topicOf(batch))
    const attributes = releasedAttributes(attributesOf(batch))
    const isAlike = topic === builder.topic && attributes === (builder.attributes & ~Attribute.EXPIRING)
    // A retained message has a batch of its own, because it is found by the offset of the batch.
    if (!isAlike || ttlMs !== builder.ttlMs || attributes & Attribute.RETAIN) {
      finish()
      builder.begin(topic, attributes, ttlMs)
    }
    if (builder.recordCount === 0) {
      baseTimestampMs = baseTimestampMsOf(batch)
      source = batch
    } else if (source !== undefined && publisherNumberOf(source) !== publisherNumberOf(batch)) source = undefined
    const record = storedRecord(batch, (updated?.source ?? offset) - baseOffsetOf(batch))
    const timestampDeltaMs = record.timestampDeltaMs + baseTimestampMsOf(batch) - baseTimestampMs
    const { key, value, isText, headers, checkpoint } = record
    // A spread would make the copy much slower to write.
    builder.append({ timestampDeltaMs, key, value, isText, headers, origin: offset, checkpoint })
  }
  finish()
  return released
}

/** QoS 0 becomes QoS 1, so that the message is stored. It was already stored while it waited. */
function releasedAttributes(attributes: number): number {
  const qos = Math.max(1, attributes & Attribute.QOS_MASK)
  return qos | (attributes & (Attribute.RETAIN | Attribute.KEYED))
}
