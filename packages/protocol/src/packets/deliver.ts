import { JOB_KIND_BYTES_MAX, WORKER_KINDS_MAX } from '../jobs/job-trait-table.js'
import { ACK_RANGES_MAX, BATCH_RECORDS_MAX } from '../limits.js'
import type { Offset } from '../numbers.js'
import { addedLater, bool, bytes, integer, list, nullable, offsetField, ranges, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'

/**
 * Messages for a subscription: a whole batch, some records of a whole compressed batch, a part of a batch as
 * `partOfBatch` makes it, or joined batches.
 */
export interface DeliverPacket {
  readonly type: typeof PacketType.DELIVER
  readonly subscriptionId: number
  /** Null if the payload is a whole batch. */
  readonly header: Uint8Array | null
  /** Half-open pairs of record positions; null: all records of the batch. */
  readonly ranges: number[] | null
  readonly payload: Uint8Array
}

/**
 * Acknowledges messages that were processed. The broker ignores offsets that were never delivered or are already
 * acknowledged.
 */
export interface AckPacket {
  readonly type: typeof PacketType.ACK
  /** 0: no answer wanted. */
  readonly requestId: number
  readonly subscriptionId: number
  /** Half-open pairs of offsets. */
  readonly ranges: number[]
}

/** The acknowledgement is safe: the broker will not redeliver these messages. */
export interface AckedPacket {
  readonly type: typeof PacketType.ACKED
  readonly requestId: number
}

/** Gives a subscription more credit. */
export interface CreditPacket {
  readonly type: typeof PacketType.CREDIT
  readonly subscriptionId: number
  readonly messages: number
  readonly bytes: number
  /**
   * If it is given, a member of a group first gives up its remaining credit for messages. The broker answers with
   * SETTLED and this request id, after all messages for the old credit. It needs the feature `credit-reset`.
   */
  readonly resetId?: number | null | undefined
  /** How many more JOINED packets with `recalled` the member has obeyed. */
  readonly recalls?: number | null | undefined
  /** Replaces `kinds` of the member's JOIN; empty: it takes all kinds. */
  readonly kinds?: string[] | null | undefined
  /** With the feature `pipelining`: the time on a member's monotonic clock, in ms. DISPATCH repeats it. */
  readonly clockMs?: number | null | undefined
  /** Replaces `slots` of the member's JOIN. */
  readonly slots?: number | null | undefined
  /** The member leaves when its running work has ended. A single broker that stops waits for that. */
  readonly isClosing?: boolean | null | undefined
}

/**
 * The broker has sent the subscription all messages stored below `offset`; new ones follow. Sent each time the
 * subscription catches up, and before its first QoS 0 message that is not stored.
 */
export interface TailPacket {
  readonly type: typeof PacketType.TAIL
  readonly subscriptionId: number
  readonly offset: Offset
}

/** Asks how far a subscription is behind. */
export interface LagreqPacket {
  readonly type: typeof PacketType.LAGREQ
  readonly requestId: number
  readonly subscriptionId: number
}

/**
 * The answer to LAGREQ: for this subscription the broker has not yet examined the records from `position` up to, not
 * including, `highWatermark`.
 */
export interface LagrespPacket {
  readonly type: typeof PacketType.LAGRESP
  readonly requestId: number
  readonly position: Offset
  readonly highWatermark: Offset
}

/**
 * Records were removed before the broker delivered them. Either retention removed them, or the log was restored from a
 * copy that lacks them. The records from `from` up to, not including, `to` are gone, and may have held messages for the
 * subscription. The subscription continues at `to`. Sent once for each range, before later messages.
 */
export interface MissedPacket {
  readonly type: typeof PacketType.MISSED
  readonly subscriptionId: number
  readonly from: Offset
  readonly to: Offset
}

/** Fields of DELIVER, in their order on the wire. */
export const DELIVER: PacketTable<DeliverPacket> = {
  name: 'DELIVER',
  fields: {
    subscriptionId: u32,
    header: nullable(bytes),
    ranges: nullable(ranges(BATCH_RECORDS_MAX / 2, BATCH_RECORDS_MAX)),
    payload: bytes,
  },
}

/** Fields of ACK, in their order on the wire. */
export const ACK: PacketTable<AckPacket> = {
  name: 'ACK',
  fields: { requestId: u32, subscriptionId: u32, ranges: ranges(ACK_RANGES_MAX, Number.MAX_SAFE_INTEGER) },
}

/** Fields of ACKED, in their order on the wire. */
export const ACKED: PacketTable<AckedPacket> = { name: 'ACKED', fields: { requestId: u32 } }

/** Fields of CREDIT, in their order on the wire. */
export const CREDIT: PacketTable<CreditPacket> = {
  name: 'CREDIT',
  fields: {
    subscriptionId: u32,
    messages: u32,
    bytes: u32,
    resetId: addedLater(u32),
    recalls: addedLater(u32),
    kinds: addedLater(list(text(JOB_KIND_BYTES_MAX), WORKER_KINDS_MAX)),
    clockMs: addedLater(integer(0, Number.MAX_SAFE_INTEGER)),
    slots: addedLater(u32),
    isClosing: addedLater(bool),
  },
}

/** Fields of TAIL, in their order on the wire. */
export const TAIL: PacketTable<TailPacket> = {
  name: 'TAIL',
  fields: { subscriptionId: u32, offset: offsetField<Offset>() },
}
/** Fields of LAGREQ, in their order on the wire. */
export const LAGREQ: PacketTable<LagreqPacket> = { name: 'LAGREQ', fields: { requestId: u32, subscriptionId: u32 } }
/** Fields of LAGRESP, in their order on the wire. */
export const LAGRESP: PacketTable<LagrespPacket> = {
  name: 'LAGRESP',
  fields: { requestId: u32, position: offsetField<Offset>(), highWatermark: offsetField<Offset>() },
}
/** Fields of MISSED, in their order on the wire. */
export const MISSED: PacketTable<MissedPacket> = {
  name: 'MISSED',
  fields: { subscriptionId: u32, from: offsetField<Offset>(), to: offsetField<Offset>() },
}
