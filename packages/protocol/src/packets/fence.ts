import type { Headers } from '../batch/record.js'
import { TOPIC_BYTES_MAX } from '../limits.js'
import type { LogRun } from '../log/log-run.js'
import { logRun } from './connect.js'
import { addedLater, type Field, integer, list, nullable, text, u32 } from './field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'

/** The header with the identity of a message of an outbox, which stays the same if the broker stores it again. */
export const OUTBOX_HEADER = 'gomq-outbox'

/**
 * The identity of a message that has come from an outbox. A handler may pass the headers on to new messages, so the
 * header counts only with its own timestamp.
 */
export function outboxIdOf(headers: Headers | null | undefined, timestamp: number): string | undefined {
  const id = headers?.[OUTBOX_HEADER]
  return typeof id === 'string' && /^[\da-f-]{36}@\d+$/.test(id) && id.endsWith(`@${timestamp}`) ? id : undefined
}

/** The most topics in one FENCEREQ. */
export const FENCE_TOPICS_MAX = 100

/** The most skipped ranges in one FENCERESP, the newest ones. */
export const FENCE_RANGES_MAX = 1000

/**
 * Makes this connection the only sender under a name, such as the relay of one outbox. TRANSACT and JOBREQ with the
 * `token` are refused with PRODUCER_FENCED after the next FENCEREQ for the name, and on any other connection.
 */
export interface FencereqPacket {
  readonly type: typeof PacketType.FENCEREQ
  readonly requestId: number
  /** All users share the names, so choose one that cannot be guessed. */
  readonly name: string
  /** A random number. Nil: the request only asks, and changes nothing. */
  readonly token: number | null
  /** Topics to which the sender wants to publish. */
  readonly topics: string[]
  /** Asks for the end that the log had so many ms ago, as `logEndOffset`. */
  readonly agoMs?: number | null | undefined
  /** With `agoMs`: if the message at this offset has come from an outbox, the end is after it, however new it is. */
  readonly offset?: number | null | undefined
}

/** The answer to FENCEREQ. */
export interface FencerespPacket {
  readonly type: typeof PacketType.FENCERESP
  readonly requestId: number
  /** All that the broker has accepted so far is below this offset. */
  readonly logEndOffset: number
  /** Half-open pairs of offsets that the log has skipped, because a restore may have lost records there. */
  readonly skipped: number[]
  /** The topics of the request to which the user may not publish. */
  readonly denied: string[]
  /**
   * The run in which the log had its first FENCEREQ with a token, and the offset of that moment. Unlike the runs, it
   * survives a restore. Missing or null: the log has had none.
   */
  readonly origin?: LogRun | null | undefined
}

/** The token of a FENCEREQ in a packet. */
export const tokenField: Field<number> = integer(0, Number.MAX_SAFE_INTEGER)

const offset = integer(0, Number.MAX_SAFE_INTEGER)
const topics = list(text(TOPIC_BYTES_MAX), FENCE_TOPICS_MAX)

/** Fields of FENCEREQ, in their order on the wire. */
export const FENCEREQ: PacketTable<FencereqPacket> = {
  name: 'FENCEREQ',
  fields: {
    requestId: u32,
    name: text(256),
    token: nullable(tokenField),
    topics,
    agoMs: addedLater(offset),
    offset: addedLater(offset),
  },
}

/** Fields of FENCERESP, in their order on the wire. */
export const FENCERESP: PacketTable<FencerespPacket> = {
  name: 'FENCERESP',
  fields: {
    requestId: u32,
    logEndOffset: offset,
    skipped: list(offset, 2 * FENCE_RANGES_MAX),
    denied: topics,
    origin: addedLater(logRun),
  },
}
