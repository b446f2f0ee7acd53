import { createHash } from 'node:crypto'
import { type Field, refuse } from '@gomq/api'
import { KEY_PRODUCER_EPOCH } from '@gomq/engine'
import {
  Attribute,
  attributesOf,
  baseOffsetOf,
  GomqError,
  HEADER_BYTES,
  hasHoles,
  isHole,
  type Offset,
  type ProducerId,
  producerId,
  recordCountOf,
  ttlMsOf,
  withHoles,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'

/** Attributes by which two batches are compared: QoS, retain, expiring. */
const COMPARED = Attribute.QOS_MASK | Attribute.RETAIN | Attribute.EXPIRING

/** The header `Idempotency-Key`. */
export const IDEMPOTENCY_KEY: Field<string> = {
  schema: {
    type: 'string',
    minLength: 1,
    maxLength: 255,
    pattern: '^[ -~]+$',
    description:
      'Repeated requests with this key store the message only once. Keys are kept for 7 days, or for at least an hour if there are very many. Not for QoS 0 without retain.',
  },
  parse: (value) =>
    typeof value === 'string' && /^[ -~]{1,255}$/.test(value)
      ? value
      : refuse('the header Idempotency-Key must have 1 to 255 printable ASCII characters'),
}

/**
 * The producer id for a key: the first 53 bits of its SHA-256, never 0. This producer has only one batch, with sequence
 * 0. If there is a user, the producer gets a reserved producer epoch, so that no client can pose as this producer.
 * @param user  hashed with the key, because different users may use the same key; undefined: no user
 */
export function producerOfKey(key: string, user?: string): { producerId: ProducerId; producerEpoch: number } {
  const digest = createHash('sha256')
    .update(user === undefined ? key : `${user}\0${key}`)
    .digest()
  return {
    producerId: producerId(Number(digest.readBigUInt64BE() >> 11n) || 1),
    producerEpoch: user === undefined ? 0 : KEY_PRODUCER_EPOCH,
  }
}

/**
 * Publishes the batch for an idempotency key. If the batch was already stored, the returned ack has the original
 * offset.
 *
 * @throws GomqError IDEMPOTENCY_KEY_REUSED  another message was stored with the key
 * @throws GomqError LIMIT_EXCEEDED          there are too many keys
 * @throws GomqError UNAVAILABLE             the message may be stored or not; the same request can be sent again
 */
export async function publishOnce(
  broker: Broker,
  batch: Uint8Array,
  user?: string | null,
): ReturnType<Broker['localPublisher']['publish']> {
  // The log owns the batch after this call, so the code below must not change it.
  const ack = await broker.localPublisher.publish(batch, user).catch((error: unknown) => {
    // The producer of a key has only one batch. This error means that the new batch starts at the same sequence number,
    // but has more messages.
    if (error instanceof GomqError && error.code === 'OUT_OF_SEQUENCE')
      throw reused('fewer messages were published with it')
    if (error instanceof GomqError && error.code === 'OUTCOME_UNKNOWN')
      throw new GomqError(
        'UNAVAILABLE',
        'the broker stopped serving before the message was confirmed, so it may or may not be stored; send the request again with the same Idempotency-Key: it is stored once',
      )
    throw error
  })
  const { baseOffset } = ack
  if (baseOffset < 0) throw reused('a producer of the native protocol has the same number')
  // Messages that retention has removed cannot be compared.
  const stored = await storedAt(broker, baseOffset as Offset)
  if (stored !== undefined && !isSame(stored, batch))
    throw reused(`the message at offset ${baseOffset} was published with it`)
  return ack
}

/** The stored batch with this base offset, which may have holes; undefined if it was removed, even during this call. */
async function storedAt(broker: Broker, baseOffset: Offset): Promise<Uint8Array | undefined> {
  if (baseOffset < broker.logStartOffset) return undefined
  const { batches } = await broker.read({ from: baseOffset, bytesMax: 1 }).catch((error: unknown) => {
    if (error instanceof GomqError && error.code === 'OFFSET_OUT_OF_RANGE') return { batches: [] }
    throw error
  })
  return batches.find((each) => baseOffsetOf(each) === baseOffset)
}

/** Whether two batches have the same topic, options and content. Ignores timestamps and removed records. */
function isSame(stored: Uint8Array, asked: Uint8Array): boolean {
  if (
    (attributesOf(stored) & COMPARED) !== (attributesOf(asked) & COMPARED) ||
    ttlMsOf(stored) !== ttlMsOf(asked) ||
    recordCountOf(stored) !== recordCountOf(asked)
  )
    return false
  const left = hasHoles(stored) ? withHoles(asked, (index) => !isHole(stored, index), crc32) : asked
  return Buffer.compare(stored.subarray(HEADER_BYTES), left.subarray(HEADER_BYTES)) === 0
}

function reused(why: string): GomqError {
  return new GomqError(
    'IDEMPOTENCY_KEY_REUSED',
    `the idempotency key belongs to another message: ${why}; choose a new key for each message`,
  )
}
