import { TOPIC_BYTES_MAX } from '../limits.js'
import { addedLater, bool, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'

/** Asks whether a connected client would receive a message to this topic. The answer is INTERESTRESP. */
export interface InterestreqPacket {
  readonly type: typeof PacketType.INTERESTREQ
  readonly requestId: number
  readonly topic: string
}

/** The answer to INTERESTREQ. */
export interface InterestrespPacket {
  readonly type: typeof PacketType.INTERESTRESP
  readonly requestId: number
  /** Whether the topic has a subscriber, or a group with a consumer. */
  readonly hasListener: boolean
  /** True if an error in the inbox may be that of only one of several groups. */
  readonly hasSeveralGroups?: boolean | null | undefined
}

/** Fields of INTERESTREQ, in their order on the wire. */
export const INTERESTREQ: PacketTable<InterestreqPacket> = {
  name: 'INTERESTREQ',
  fields: { requestId: u32, topic: text(TOPIC_BYTES_MAX) },
}

/** Fields of INTERESTRESP, in their order on the wire. */
export const INTERESTRESP: PacketTable<InterestrespPacket> = {
  name: 'INTERESTRESP',
  fields: { requestId: u32, hasListener: bool, hasSeveralGroups: addedLater(bool) },
}
