import type { TopicLevel, ValueStart } from '@gomq/api'
import { LIVE_RECORD_BYTES_MAX } from '@gomq/engine'
import { Compression, compressionOf, recordsStartOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { StoredBatches } from '../messages/stored-batches.js'
import type { Requester } from '../requester.js'
import { valueStartOf } from './value-start.js'

/** Bytes of retained messages that one page of the tree reads. Its further topics are only marked. */
const READ_BYTES_MAX = 16 * 1024 * 1024

/** The batch of a topic's retained message, which has no other message. Null: none. Undefined: it is hidden. */
export async function retainedBatchOf(
  broker: Broker,
  requester: Requester,
  topic: string,
  batches: StoredBatches = new StoredBatches(broker),
): Promise<Uint8Array | null | undefined> {
  if (!requester.mayRead(topic)) return undefined
  const offset = broker.listing.retainedOffsetOf(topic)
  const batch = offset === undefined ? undefined : await batches.at(offset)
  if (batch === undefined || broker.listing.isDead(topic, batch)) return null
  return requester.isDeniedLetter(batch, offset!) ? undefined : batch
}

/** Adds to levels the retained messages that the requester may read. */
export async function withRetained(
  levels: readonly TopicLevel[],
  broker: Broker,
  requester: Requester,
): Promise<TopicLevel[]> {
  const batches = new StoredBatches(broker)
  let bytes = 0
  const retainedOf = async (topic: string): Promise<TopicLevel['retained']> => {
    if (!requester.mayRead(topic) || broker.listing.retainedOffsetOf(topic) === undefined) return undefined
    if (bytes >= READ_BYTES_MAX) return {}
    const batch = await retainedBatchOf(broker, requester, topic, batches)
    if (!batch) return undefined
    bytes += batch.byteLength
    const value = valueStartIn(batch)
    return { ...(value && { value }) }
  }
  const added: TopicLevel[] = []
  for (const level of levels) {
    const retained = await retainedOf(level.topic)
    added.push({ ...level, ...(retained && { retained }) })
  }
  return added
}

/** Cuts the record as a live topic does, so that one value has one text. */
function valueStartIn(batch: Uint8Array): ValueStart | undefined {
  if (compressionOf(batch) !== Compression.NONE) return undefined
  const record = batch.subarray(recordsStartOf(batch))
  return valueStartOf(record.subarray(0, LIVE_RECORD_BYTES_MAX), record.byteLength <= LIVE_RECORD_BYTES_MAX)
}
