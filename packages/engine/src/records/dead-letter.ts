import {
  Attribute,
  appendTimeMsOf,
  BatchBuilder,
  baseOffsetOf,
  Compression,
  type Crc32,
  compressionOf,
  decodeUtf8,
  type Headers,
  isHole,
  isOfQueue,
  NO_PRODUCER,
  RECORD_HEADERS_MAX,
  REFUSED_TOPIC,
  topicOf,
} from '@gomq/protocol'
import { publisherNumberOf } from '../state/producers/publisher-names.js'
import type { Cause } from './causes.js'
import { storedRecord } from './stored-record.js'

/** A message that a group has dead-lettered. */
export interface DeadMessage extends Cause {
  /** The uncompressed batch that contains the message. */
  readonly batch: Uint8Array
  readonly topic: string
  /** Index of the message's record in the batch. */
  readonly index: number
  readonly attempts: number
}

const QOS = 1

/** Names of the headers that a dead letter has besides those of its message. */
export const DEAD_LETTER_HEADERS = {
  group: 'dead-group',
  cause: 'dead-cause',
  attempts: 'dead-attempts',
  topic: 'dead-topic',
  offset: 'dead-offset',
  time: 'dead-time',
  code: 'dead-code',
  causes: 'dead-causes',
  stack: 'dead-stack',
} as const

/** Only in the letter of a message that is a dead letter itself: the topic of the first message. */
const FIRST_TOPIC_HEADER = 'dead-first-topic'

const LETTER_HEADERS: ReadonlySet<string> = new Set([...Object.values(DEAD_LETTER_HEADERS), FIRST_TOPIC_HEADER])

/**
 * Makes dead letters for `messages`, in the same order. A letter has the value, key and headers of its message, and
 * headers that say where it comes from. In a queue's own topic, which no client can read, it has no value.
 */
export function deadLetterBatches(
  deadLetterTopic: string,
  group: string,
  messages: readonly DeadMessage[],
  nowMs: number,
  crc32: Crc32,
): Uint8Array[] {
  const batches: Uint8Array[] = []
  const producer = { baseTimestampMs: nowMs, ...NO_PRODUCER }
  const builder = new BatchBuilder(deadLetterTopic, 0)
  const finish = () => {
    if (builder.recordCount > 0) batches.push(builder.finish(producer, crc32))
  }
  for (const message of messages) {
    const record = storedRecord(message.batch, message.index)
    // Either all records of a batch have keys, or none has.
    const attributes = QOS | (record.key === null ? 0 : Attribute.KEYED)
    if (attributes !== builder.attributes) {
      finish()
      builder.begin(deadLetterTopic, attributes)
    }
    // The origin comes first, so that the limit does not cut it off. The details come last, so that they displace no
    // header of the message. Both replace those of an earlier letter.
    const own = Object.entries(record.headers ?? {}).filter(([name]) => !LETTER_HEADERS.has(name))
    const headers = [...Object.entries(originOf(group, message)), ...own, ...detailsOf(message)]
    builder.append({
      timestampDeltaMs: 0,
      key: record.key,
      value: isOfQueue(deadLetterTopic) ? '' : record.isText ? decodeUtf8(record.value) : record.value,
      headers: Object.fromEntries(headers.slice(0, RECORD_HEADERS_MAX)),
    })
  }
  finish()
  return batches
}

/**
 * The group that wrote this message as a dead letter, according to its headers. This is no proof: the headers may have
 * been copied to another topic.
 */
export function authorOf(message: DeadMessage): string | undefined {
  const group = storedRecord(message.batch, message.index).headers?.[DEAD_LETTER_HEADERS.group]
  return group instanceof Uint8Array ? decodeUtf8(group) : group
}

/**
 * Whether a batch may hold dead letters, by its header and topic alone. The broker does not compress them, and only
 * those of refused MQTT messages name a publisher.
 */
export function mayBeLetters(batch: Uint8Array): boolean {
  return (
    compressionOf(batch) === Compression.NONE && (publisherNumberOf(batch) === 0 || topicOf(batch) === REFUSED_TOPIC)
  )
}

/**
 * The topics in which the value of a dead letter was before, the first one first. Empty for any other record.
 * @param batch  one for which {@link mayBeLetters} is true
 */
export function originsOf(batch: Uint8Array, index: number): string[] {
  const headers = isHole(batch, index) ? null : storedRecord(batch, index).headers
  return [headers?.[FIRST_TOPIC_HEADER], headers?.[DEAD_LETTER_HEADERS.topic]].flatMap((topic) =>
    // An MQTT client delays a message with a topic such as `$delayed/60/orders`.
    typeof topic === 'string' ? topic.replace(/^\$delayed\/[^/]*\//, '') : [],
  )
}

function originOf(group: string, { batch, topic, index, attempts, cause }: DeadMessage): Headers {
  const [firstTopic] = mayBeLetters(batch) ? originsOf(batch, index) : []
  return {
    [DEAD_LETTER_HEADERS.group]: group,
    [DEAD_LETTER_HEADERS.cause]: cause,
    [DEAD_LETTER_HEADERS.attempts]: String(attempts),
    [DEAD_LETTER_HEADERS.topic]: topic,
    [DEAD_LETTER_HEADERS.offset]: String(baseOffsetOf(batch) + index),
    [DEAD_LETTER_HEADERS.time]: new Date(appendTimeMsOf(batch)).toISOString(),
    ...(firstTopic !== undefined && { [FIRST_TOPIC_HEADER]: firstTopic }),
  }
}

function detailsOf({ details }: DeadMessage): [name: string, value: string][] {
  return (['code', 'causes', 'stack'] as const).flatMap((field) => {
    const value = details?.[field]
    return value == null ? [] : [[DEAD_LETTER_HEADERS[field], value]]
  })
}
