import { DEDUPE_ID_LENGTH_MAX, DEDUPE_MS_MAX } from '../limits.js'
import type { Epoch, Offset } from '../numbers.js'
import { type BatchIds, batchIdsField } from './batch-ids.js'
import { type Call, callField } from './call.js'
import { bool, bytes, integer, offsetField, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { type Durability, durability } from './publish.js'

/** The `callId` of a publisher that cannot tell whether it has sent the message before, such as an MQTT client. */
export const NO_CALL_ID = 1

/**
 * Publishes a batch like PUBLISH, in the sequence of its producer, but leaves out each message whose id was published
 * to the same topic within the deduplication window. Answered by PUBACK.
 */
export interface PubidsPacket {
  readonly type: typeof PacketType.PUBIDS
  readonly requestId: number
  readonly call: Call
  readonly ids: BatchIds
  /** Not compressed, with QoS 1 or 2 and a producer. */
  readonly batch: Uint8Array
}

/**
 * Publishes a message, unless a message with the same id was published to the same topic within the deduplication
 * window.
 */
export interface PubidPacket {
  readonly type: typeof PacketType.PUBID
  readonly requestId: number
  readonly dedupeId: string
  /**
   * Length of the deduplication window in ms; it begins when the message is stored. With {@link isReplacing}: how long
   * replacements may postpone the delivery, counted from the first message with this id. The largest value then means
   * that there is no limit.
   */
  readonly dedupeMs: number
  /** Whether this delayed message replaces a waiting message with the same id. */
  readonly isReplacing: boolean
  /** A random number that stays the same when the client sends the packet again. */
  readonly callId: number
  /**
   * Milliseconds since the client first sent the packet. The broker compares that earlier time, not the time of
   * arrival, with the end of the deduplication window.
   */
  readonly heldMs: number
  /** A batch of one record without a producer. */
  readonly batch: Uint8Array
}

/** The answer to PUBID, sent when the message has committed. */
export interface PubidackPacket {
  readonly type: typeof PacketType.PUBIDACK
  readonly requestId: number
  /** Offset of the first message with this id. */
  readonly offset: Offset
  readonly epoch: Epoch
  readonly durability: Durability
  /** Whether this message was a duplicate and was not stored. Then `offset` belongs to the earlier message. */
  readonly isDuplicate: boolean
}

/** Fields of PUBIDS, in their order on the wire. */
export const PUBIDS: PacketTable<PubidsPacket> = {
  name: 'PUBIDS',
  fields: { requestId: u32, call: callField, ids: batchIdsField, batch: bytes },
}

/** Fields of PUBID, in their order on the wire. */
export const PUBID: PacketTable<PubidPacket> = {
  name: 'PUBID',
  fields: {
    requestId: u32,
    dedupeId: text(DEDUPE_ID_LENGTH_MAX),
    dedupeMs: integer(1, DEDUPE_MS_MAX),
    isReplacing: bool,
    callId: integer(1, Number.MAX_SAFE_INTEGER),
    heldMs: integer(0, Number.MAX_SAFE_INTEGER),
    batch: bytes,
  },
}

/** Fields of PUBIDACK, in their order on the wire. */
export const PUBIDACK: PacketTable<PubidackPacket> = {
  name: 'PUBIDACK',
  fields: {
    requestId: u32,
    offset: offsetField<Offset>(),
    epoch: integer<Epoch>(0, 0xffff_ffff),
    durability,
    isDuplicate: bool,
  },
}
