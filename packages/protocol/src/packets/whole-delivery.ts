import type { DeliverPacket } from './deliver.js'
import { PacketType } from './packet-type.js'

const ARRAY_OF_FIVE = 0x95
const NIL = 0xc0
const BIN32 = 0xc6
const HEAD_BYTES = 10

/**
 * Decodes the usual DELIVER without the general decoder, which would cost more than a small batch itself. Returns
 * undefined for any other frame.
 *
 *     95 | type | subscription id below 128 | c0 c0 | c6 | u32 length, big-endian | the whole batch
 */
export function decodeWholeDelivery(frame: Uint8Array): DeliverPacket | undefined {
  if (frame[1] !== PacketType.DELIVER || frame[0] !== ARRAY_OF_FIVE) return undefined
  const subscriptionId = frame[2]!
  if (subscriptionId > 0x7f || frame[3] !== NIL || frame[4] !== NIL || frame[5] !== BIN32) return undefined
  const length = ((frame[6]! << 24) | (frame[7]! << 16) | (frame[8]! << 8) | frame[9]!) >>> 0
  if (HEAD_BYTES + length !== frame.byteLength) return undefined
  return { type: PacketType.DELIVER, subscriptionId, header: null, ranges: null, payload: frame.subarray(HEAD_BYTES) }
}
