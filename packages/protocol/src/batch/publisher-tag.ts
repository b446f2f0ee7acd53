import { encodeUtf8 } from '../wire/utf8.js'

/** Offset basis and prime of the 32-bit FNV-1a hash. */
const FNV_START = 0x811c9dc5
const FNV_FACTOR = 0x01000193

/** The header fields of a batch that store a publisher tag. */
export interface PublisherTagFields {
  readonly firstSequence: number
  readonly producerEpoch: number
}

/**
 * Hashes a name into a tag that identifies the publisher of a batch. The tag is stored in the producer's sequence and
 * epoch fields, which batches without a producer id do not need. The chance that two names have the same tag is 1 in
 * 2^48.
 */
export function publisherTagOf(name: string): PublisherTagFields {
  const bytes = encodeUtf8(name)
  const firstSequence = hash(bytes, FNV_START)
  return { firstSequence, producerEpoch: hash(bytes, firstSequence) >>> 16 }
}

function hash(bytes: Uint8Array, start: number): number {
  let value = start
  for (const byte of bytes) value = Math.imul(value ^ byte, FNV_FACTOR)
  return value >>> 0
}
