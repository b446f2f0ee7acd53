import { Attribute, BatchBuilder, NO_PRODUCER } from '@gomq/protocol'
import type { World } from '../world.js'

interface BatchOptions {
  readonly ttlMs?: number
  readonly delayMs?: number
  /** One for each value. */
  readonly keys?: readonly string[]
}

/** Builds a batch without a producer id, for messages that the simulator passes directly to a broker. */
export function messageBatch(
  { clock, crc32 }: Pick<World, 'clock' | 'crc32'>,
  topic: string,
  values: readonly string[],
  { ttlMs = 0, delayMs = 0, keys }: BatchOptions = {},
): Uint8Array {
  const builder = new BatchBuilder(topic, 1 | (keys === undefined ? 0 : Attribute.KEYED), ttlMs, delayMs)
  for (const [i, value] of values.entries())
    builder.append({ timestampDeltaMs: 0, key: keys?.[i] ?? null, value, headers: null })
  return builder.finish({ baseTimestampMs: clock.nowMs(), ...NO_PRODUCER }, crc32)
}
