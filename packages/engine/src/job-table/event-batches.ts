import {
  BatchBuilder,
  type Crc32,
  type EventValue,
  encodeMsgpack,
  eventsTopicOf,
  jobTraitsOf,
  MSGPACK_HEADERS,
  NO_PRODUCER,
  stampUnlogged,
  unpackValue,
} from '@gomq/protocol'
import { EVENTS_PER_BATCH } from '../limits.js'
import type { JobAttributes } from '../state/jobs/job.js'
import type { TakenChanges } from './job-port.js'

/** An event that is in no batch yet. */
export interface PendingEvent extends Pick<EventValue, 'type' | 'id' | 'attempt'> {
  readonly attributes: JobAttributes
}

/** The batches to store for these events. Those of one queue keep their order, and share their batches. */
export function eventBatches(events: readonly PendingEvent[], nowMs: number, crc32: Crc32): TakenChanges['batches'] {
  if (events.length === 0) return []
  const at = new Date(nowMs).toISOString()
  const builders: BatchBuilder[] = []
  const byGroup = new Map<string, BatchBuilder>()
  for (const event of events) {
    const { group } = event.attributes
    let builder = byGroup.get(group)
    if (builder === undefined || builder.recordCount === EVENTS_PER_BATCH) {
      builders.push((builder = new BatchBuilder(eventsTopicOf(group), 1)))
      byGroup.set(group, builder)
    }
    append(builder, event, encodeMsgpack(valueOfEvent(event, at)))
  }
  return builders.map((builder) => ({ topic: builder.topic, batch: finish(builder, nowMs, crc32) }))
}

/** An unlogged batch with one event. Undefined: the worker's progress is not msgpack, so no reader could decode it. */
export function progressBatch(
  event: PendingEvent,
  progress: Uint8Array,
  nowMs: number,
  crc32: Crc32,
): Uint8Array | undefined {
  // The worker's bytes replace the nil at the end, so its value arrives as it was encoded.
  const head = encodeMsgpack({ ...valueOfEvent(event, new Date(nowMs).toISOString()), progress: null }).subarray(0, -1)
  const value = new Uint8Array(head.byteLength + progress.byteLength)
  value.set(head)
  value.set(progress, head.byteLength)
  try {
    unpackValue(value)
  } catch {
    return undefined
  }
  const builder = new BatchBuilder(eventsTopicOf(event.attributes.group), 0)
  append(builder, event, value)
  const batch = finish(builder, nowMs, crc32)
  stampUnlogged(batch, nowMs, crc32)
  return batch
}

function valueOfEvent({ type, id, attempt, attributes: { topic } }: PendingEvent, at: string): EventValue {
  const { kind = null, tenant = null } = jobTraitsOf(topic)
  return { type, id, kind, tenant, attempt, at }
}

function append(builder: BatchBuilder, { id }: PendingEvent, value: Uint8Array): void {
  builder.append({ timestampDeltaMs: 0, key: id, value, headers: MSGPACK_HEADERS })
}

function finish(builder: BatchBuilder, nowMs: number, crc32: Crc32): Uint8Array {
  return builder.finish({ baseTimestampMs: nowMs, ...NO_PRODUCER }, crc32)
}
