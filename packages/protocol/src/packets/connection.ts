import { type ErrorCode, GomqError, knownSubcode } from '../errors.js'
import { addedLater, errorCode, message, nullable, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import { PacketType } from './packet-type.js'

/** A keep-alive request. The answer is PINGRESP. */
export interface PingreqPacket {
  readonly type: typeof PacketType.PINGREQ
  readonly requestId: number
}

/**
 * The answer to PINGREQ. With requestId 0 it answers no request, but tells the client that the broker is still
 * receiving a large frame.
 */
export interface PingrespPacket {
  readonly type: typeof PacketType.PINGRESP
  readonly requestId: number
}

/** The last packet of either side. */
export interface DisconnectPacket {
  readonly type: typeof PacketType.DISCONNECT
  /** Null: a normal end. */
  readonly code: ErrorCode | null
  readonly message: string
  /**
   * With NOT_LEADER: `host:port` address of the leader for native clients; null if the broker knows no leader. Missing
   * means null.
   */
  readonly leader?: string | null | undefined
  /**
   * With `leader`: the id that the leader names in the `logRuns` of its CONNACK. In the client's network, the address
   * may belong to another broker.
   */
  readonly clusterId?: string | null | undefined
}

/** The broker refuses a request; the connection stays open. */
export interface ErrorPacket {
  readonly type: typeof PacketType.ERROR
  /** The refused request. 0: QoS 0 messages were refused; the broker reports this at most once in 10 seconds. */
  readonly requestId: number
  readonly code: ErrorCode
  readonly message: string
  /** `JOBS_FULL`, `OUTPUT_LIMIT` or `BUSY`; a reader ignores others. Missing or null: the error has none. */
  readonly subcode?: string | null | undefined
}

/** The answer that refuses a request with this error. */
export function errorPacketOf(requestId: number, { code, message, subcode }: GomqError): ErrorPacket {
  return { type: PacketType.ERROR, requestId, code, message, ...(subcode !== undefined && { subcode }) }
}

/** The inverse of {@link errorPacketOf}. */
export function errorOfPacket({ code, message, subcode }: ErrorPacket, options?: { retriable: boolean }): GomqError {
  return new GomqError(code, message, { ...options, subcode: knownSubcode(subcode) })
}

/** Longest message in ERROR and DISCONNECT, in UTF-16 units. Longer ones are cut. */
export const REASON_LENGTH_MAX = 1024

/** Longest address in DISCONNECT, in UTF-16 units. A host name has at most 253. */
const ADDRESS_LENGTH_MAX = 300

/** Fields of PINGREQ, in their order on the wire. */
export const PINGREQ: PacketTable<PingreqPacket> = { name: 'PINGREQ', fields: { requestId: u32 } }
/** Fields of PINGRESP, in their order on the wire. */
export const PINGRESP: PacketTable<PingrespPacket> = { name: 'PINGRESP', fields: { requestId: u32 } }
/** Fields of DISCONNECT, in their order on the wire. */
export const DISCONNECT: PacketTable<DisconnectPacket> = {
  name: 'DISCONNECT',
  fields: {
    code: nullable(errorCode),
    message: message(REASON_LENGTH_MAX),
    leader: addedLater(text(ADDRESS_LENGTH_MAX)),
    clusterId: addedLater(text(64)),
  },
}
/** Fields of ERROR, in their order on the wire. */
export const ERROR: PacketTable<ErrorPacket> = {
  name: 'ERROR',
  fields: { requestId: u32, code: errorCode, message: message(REASON_LENGTH_MAX), subcode: addedLater(text(64)) },
}
