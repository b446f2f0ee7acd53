import { type Fields, required, topicName, wholeNumber } from '@gomq/api'
import { GomqError, JOB_HEADER, type Offset, topicOf } from '@gomq/protocol'
import type { Broker } from '../../../broker.js'
import { parseBody } from '../request-body.js'
import type { Requester } from '../requester.js'
import type { PublishRequest } from './publish-request.js'
import { StoredBatches } from './stored-batches.js'
import { recordAt, storedRecords } from './stored-records.js'

/** The fields in the JSON body of `POST /v1/publish/copy`. */
export const COPY_FIELDS: Fields<{ topic: string; fromTopic: string; fromOffset: number }> = {
  topic: topicName('The topic of the copy.'),
  fromTopic: topicName('The topic of the stored message. You need the right to subscribe to it.'),
  fromOffset: required(wholeNumber(0, Number.MAX_SAFE_INTEGER, 'The offset of the stored message.')),
}

/**
 * Reads a stored message, and returns the request that publishes its value, key and headers again. The copy of a job
 * is no job, so it does not get the id.
 * @throws GomqError INVALID_ARGUMENT, INVALID_TOPIC, NOT_AUTHORIZED, or OFFSET_OUT_OF_RANGE if the message is gone
 */
export async function parseCopy(given: unknown, broker: Broker, requester: Requester): Promise<PublishRequest> {
  const example = '{"topic": ..., "fromTopic": ..., "fromOffset": ...}'
  const { topic, fromTopic, fromOffset } = parseBody(COPY_FIELDS, given, example)
  requester.publishes(topic)
  requester.reads(fromTopic)
  const offset = fromOffset as Offset
  const batch = await new StoredBatches(broker).at(offset)
  const isVisible =
    batch !== undefined &&
    broker.listing.topicAt(offset, topicOf(batch)) === fromTopic &&
    !broker.listing.isDead(fromTopic, batch)
  const record =
    isVisible && !requester.isDeniedLetter(batch, offset) ? recordAt(batch, storedRecords(batch), offset) : undefined
  if (record === undefined)
    throw new GomqError(
      'OFFSET_OUT_OF_RANGE',
      `${fromTopic} has no stored message at offset ${offset}; it may have been removed`,
    )
  const { key, value } = record
  const others = Object.entries(record.headers ?? {}).filter(([name]) => name !== JOB_HEADER)
  const headers = others.length === 0 ? null : Object.fromEntries(others)
  return { topic, qos: 1, retain: false, ttlMs: 0, delay: undefined, messages: [{ key, value, headers }] }
}
