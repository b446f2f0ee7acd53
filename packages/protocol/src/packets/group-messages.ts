import { ACK_RANGES_MAX, TOPIC_BYTES_MAX } from '../limits.js'
import type { Offset } from '../numbers.js'
import { type Call, callField } from './call.js'
import { addedLater, bool, type Field, integer, list, oneOf, refuseField, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'

/** Maximum number of messages in one LISTRESP. */
export const LISTED_MESSAGES_MAX = 1000

/**
 * Lists the messages of a group that its members work on, or those that failed and wait for a retry. If `group` is
 * `$delayed/orders`, it lists the delayed messages for the topic `orders`.
 */
export interface ListreqPacket {
  readonly type: typeof PacketType.LISTREQ
  readonly requestId: number
  readonly group: string
  readonly state: 'in work' | 'waiting'
  /** First offset of the list. */
  readonly from: number
  readonly countMax: number
}

/** A message of a group. */
export interface ListedMessage {
  readonly offset: Offset
  /** How often it was dispatched. */
  readonly attempts: number
  /** In ms since 1970: when its member received it or, for a waiting message, when it will be dispatched again. */
  readonly atMs: number
  /**
   * Client id and address of the member; null: no member has the message. Both are empty if the client that asks may
   * not administer the group's topics.
   */
  readonly clientId: string | null
  readonly remote: string | null
  /** The reason for its last failure; null: it has not failed, or the broker no longer knows. */
  readonly error: string | null
}

/** The answer to LISTREQ, sorted by offset. */
export interface ListrespPacket {
  readonly type: typeof PacketType.LISTRESP
  readonly requestId: number
  readonly messages: ListedMessage[]
}

/**
 * Retries or cancels messages of a group that wait for a retry. Retried messages are dispatched at once. Offsets of
 * other messages are ignored. If `group` is `$delayed/orders`, it publishes or cancels delayed messages for the topic
 * `orders`.
 */
export interface RetryreqPacket {
  readonly type: typeof PacketType.RETRYREQ
  readonly requestId: number
  readonly group: string
  /** Whether the messages are cancelled: they count as done and are never dispatched again. */
  readonly isCancelled: boolean
  readonly offsets: number[]
  /** Makes the request safe to send again. */
  readonly call?: Call | null | undefined
}

/** The answer to RETRYREQ, sent when the change is safe. */
export interface RetryrespPacket {
  readonly type: typeof PacketType.RETRYRESP
  readonly requestId: number
  /** Number of messages that were changed. */
  readonly count: number
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)

const listed: Field<ListedMessage> = {
  description: '[offset, attempts, time in ms, client id or nil, address or nil, last error or nil]',
  encode: ({ offset, attempts, atMs, clientId, remote, error }) => [offset, attempts, atMs, clientId, remote, error],
  decode: (value, where) => {
    const [offset, attempts, atMs, ...texts] = Array.isArray(value) ? (value as unknown[]) : []
    if (![offset, attempts, atMs].every((one) => Number.isSafeInteger(one) && (one as number) >= 0))
      refuseField(where, listed.description, value)
    const [clientId, remote, error] = texts.map((one) => (typeof one === 'string' ? one : null))
    return {
      offset: offset as Offset,
      attempts: attempts as number,
      atMs: atMs as number,
      clientId: clientId ?? null,
      remote: remote ?? null,
      error: error ?? null,
    }
  },
}

/** Fields of LISTREQ, in their order on the wire. */
export const LISTREQ: PacketTable<ListreqPacket> = {
  name: 'LISTREQ',
  fields: {
    requestId: u32,
    group: text(TOPIC_BYTES_MAX),
    state: oneOf('in work', 'waiting'),
    from: counter,
    countMax: integer(1, LISTED_MESSAGES_MAX),
  },
}

/** Fields of LISTRESP, in their order on the wire. */
export const LISTRESP: PacketTable<ListrespPacket> = {
  name: 'LISTRESP',
  fields: { requestId: u32, messages: list(listed, LISTED_MESSAGES_MAX) },
}

/** Fields of RETRYREQ, in their order on the wire. */
export const RETRYREQ: PacketTable<RetryreqPacket> = {
  name: 'RETRYREQ',
  fields: {
    requestId: u32,
    group: text(TOPIC_BYTES_MAX),
    isCancelled: bool,
    offsets: list(counter, ACK_RANGES_MAX),
    call: addedLater(callField),
  },
}

/** Fields of RETRYRESP, in their order on the wire. */
export const RETRYRESP: PacketTable<RetryrespPacket> = {
  name: 'RETRYRESP',
  fields: { requestId: u32, count: u32 },
}
