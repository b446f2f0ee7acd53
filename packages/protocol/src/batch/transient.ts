import { Attribute, attributesOf, ttlMsOf } from './header.js'

/**
 * The time to live that the broker gives to QoS 0 messages which it stores only for groups: an hour, less a
 * millisecond. The odd value marks such a batch in a way that every release can read.
 */
export const TRANSIENT_TTL_MS = 3_599_999

const DECIDING = Attribute.QOS_MASK | Attribute.RETAIN | Attribute.CONTROL | Attribute.DELAYED | Attribute.EXPIRING

/**
 * Whether a batch is _transient_: no publisher or setting has asked the broker to keep it. It goes when its readers
 * have finished it, and is the first to go when the disk is short. The header is enough.
 */
export function isTransient(batch: Uint8Array): boolean {
  return (attributesOf(batch) & DECIDING) === Attribute.EXPIRING && ttlMsOf(batch) === TRANSIENT_TTL_MS
}
