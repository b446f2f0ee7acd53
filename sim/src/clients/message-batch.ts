import { BatchBuilder, type ProducerId } from '@gomq/protocol'
import type { World } from '../world.js'

/** Builds a batch without a producer id, for messages that the simulator passes directly to a broker. */
export function messageBatch(
  { clock, crc32 }: World,
  topic: string,
  values: readonly string[],
  { ttlMs = 0, delayMs = 0 }: { readonly ttlMs?: number; readonly delayMs?: number } = {},
): Uint8Array {
  const builder = new BatchBuilder(topic, 1, ttlMs, delayMs)
  for (const value of values) builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
  const producer = { producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }
  return builder.finish({ baseTimestampMs: clock.nowMs(), ...producer }, crc32)
}
