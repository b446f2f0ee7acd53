import { Attribute, BatchBuilder, deflatedBatch, delayedTopicOf, type Headers, producerId } from '@gomq/protocol'
import { crc32, deflate } from '@gomq/protocol/node'

/** Length of the values of compressed batches. */
export const FILLED_LENGTH = 1100

/** The properties of a batch, except its topic and values. */
export interface BatchShape {
  readonly id?: number
  readonly epoch?: number
  readonly sequence?: number
  readonly qos?: number
  readonly retain?: boolean
  readonly ttlMs?: number
  /** Milliseconds until the messages are due, or the due time in ms since 1970. They wait below `$delayed/`. */
  readonly delay?: number
  /** One key per value. By default, there are no keys. */
  readonly keys?: readonly (string | Uint8Array)[]
  /** Headers of every message. By default, there are none. */
  readonly headers?: Headers
  /** When the client created the batch, by the client's clock. */
  readonly packedMs?: number
  /** Whether the batch is compressed. Its values are then padded with spaces, so that compression makes it smaller. */
  readonly isCompressed?: boolean
}

/** Builds a batch like a client does. */
export function batchOf(topic: string, values: readonly string[], shape: BatchShape = {}): Uint8Array {
  const { keys } = shape
  const keyed = keys === undefined ? 0 : Attribute.KEYED
  const attributes = (shape.qos ?? 1) | (shape.retain === true ? Attribute.RETAIN : 0) | keyed
  const { delay = 0 } = shape
  const name = delay === 0 ? topic : delayedTopicOf(topic)
  const builder = new BatchBuilder(name, attributes, shape.ttlMs ?? 0, delay)
  const width = shape.isCompressed === true ? FILLED_LENGTH : 0
  for (const [i, value] of values.entries())
    builder.append({
      timestampDeltaMs: 0,
      key: keys?.[i] ?? null,
      value: value === '' ? '' : value.padEnd(width),
      headers: shape.headers ?? null,
    })
  const batch = builder.finish(
    {
      baseTimestampMs: shape.packedMs ?? 1_000_000,
      producerId: producerId(shape.id ?? 0),
      producerEpoch: shape.epoch ?? 0,
      firstSequence: shape.sequence ?? 0,
    },
    crc32,
  )
  return shape.isCompressed === true ? deflatedBatch(batch, deflate, crc32) : batch
}
