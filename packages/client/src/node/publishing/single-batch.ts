import { BatchBuilder, type Crc32, type ProducerId } from '@gomq/protocol'
import type { PublishRequest } from '../../session/publishing/publish-request.js'

/** Encodes one message as a batch without a producer id. */
export function singleBatch(request: PublishRequest, crc32: Crc32): Uint8Array {
  const { topic, attributes, ttlMs, delay, timestampMs: baseTimestampMs } = request
  const builder = new BatchBuilder(topic, attributes, ttlMs, delay)
  builder.append(request)
  const producer = { producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }
  return builder.finish({ baseTimestampMs, ...producer }, crc32)
}
