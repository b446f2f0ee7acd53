import {
  Attribute,
  BatchBuilder,
  deflatedBatch,
  type Packet,
  PacketType,
  type ProducerId,
  recordsStartOf,
  type SubscribePacket,
  stampProducer,
} from '@gomq/protocol'
import { crc32, deflate } from '@gomq/protocol/node'

export function subscribePacket(fields: Partial<SubscribePacket> = {}): SubscribePacket {
  return {
    type: PacketType.SUBSCRIBE,
    requestId: 2,
    subscriptionId: 1,
    filters: ['#'],
    qos: 1,
    name: null,
    from: { kind: 'earliest' },
    creditMessages: 1_000_000,
    creditBytes: 1_000_000_000,
    retained: false,
    ...fields,
  }
}

export interface BatchInput {
  qos?: 0 | 1 | 2
  retain?: boolean
  /** In ms. The topic must be below `$delayed/`. */
  delay?: number
  headers?: Record<string, string | Uint8Array>
  producerId?: number
  producerEpoch?: number
  firstSequence?: number
}

/** A batch of text messages. */
export function batchOf(topic: string, values: (string | Uint8Array)[], input: BatchInput = {}): Uint8Array {
  const builder = new BatchBuilder(
    topic,
    (input.qos ?? 1) | (input.retain === true ? Attribute.RETAIN : 0),
    0,
    input.delay ?? 0,
  )
  for (const value of values) builder.append({ timestampDeltaMs: 0, key: null, value, headers: input.headers ?? null })
  return builder.finish(
    {
      baseTimestampMs: 1_700_000_000_000,
      producerId: (input.producerId ?? 0) as ProducerId,
      producerEpoch: input.producerEpoch ?? 0,
      firstSequence: input.firstSequence ?? 0,
    },
    crc32,
  )
}

export function publishPacket(requestId: number, batch: Uint8Array): Packet {
  return { type: PacketType.PUBLISH, requestId, batch }
}

/** A compressed batch of text messages. Each text is padded with spaces, so that compression makes it smaller. */
export function compressedBatchOf(topic: string, values: string[], input: BatchInput = {}): Uint8Array {
  const plain = batchOf(
    topic,
    values.map((value) => value.padEnd(1100)),
    input,
  )
  const batch = deflatedBatch(plain, deflate, crc32)
  stampProducer(batch, { producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }, crc32)
  return batch
}

/** A batch with valid checksums whose compressed part is invalid. */
export function lyingBatchOf(topic: string, values: string[]): Uint8Array {
  const batch = compressedBatchOf(topic, values)
  batch.fill(0xff, recordsStartOf(batch))
  stampProducer(batch, { producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }, crc32)
  return batch
}

/** Joins a group of its own, which reads a topic of the same name. */
export function joinPacket(id: number): Packet {
  const group = { group: `g${id}`, settings: { filters: [`g${id}`] }, from: { kind: 'new' } } as const
  return {
    type: PacketType.JOIN,
    requestId: id,
    subscriptionId: id,
    ...group,
    creditMessages: 0,
    creditBytes: 0,
    claims: null,
  }
}
