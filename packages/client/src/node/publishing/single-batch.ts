import { BatchBuilder, type Crc32, NO_PRODUCER } from '@gomq/protocol'
import type { PublishRequest } from '../../session/publishing/publish-request.js'

/** Encodes one message as a batch without a producer id. */
export function singleBatch(request: PublishRequest, crc32: Crc32): Uint8Array {
  const { topic, attributes, ttlMs, delay, timestampMs: baseTimestampMs } = request
  const builder = new BatchBuilder(topic, attributes, ttlMs, delay)
  builder.append(request)
  return builder.finish({ baseTimestampMs, ...NO_PRODUCER }, crc32)
}
