import { addedLater, bool, bytes, integer, list, text, u32 } from './field.js'
import { OUTPUT_CHUNKS_MAX, type OutputWrite } from './job-output.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'
import { tuple } from './tuple.js'

/** The most entries in one WRITES, WRITTEN or PAGES. */
export const OUTPUT_LIST_MAX = 1_000

/** The action `write` of QUEUEREQ, as an entry of WRITES. */
export interface ListedWrite extends OutputWrite {
  readonly requestId: number
  readonly id: string
  readonly member: number
  readonly dispatchId: number
}

/**
 * Adds to the output of several jobs. Each write is stored or refused as if it were the action `write` of its own
 * QUEUEREQ. Its answer is an entry of WRITTEN, or ERROR.
 */
export interface WritesPacket {
  readonly type: typeof PacketType.WRITES
  readonly writes: ListedWrite[]
}

/** These writes of WRITES are safe. They may come from several packets. */
export interface WrittenPacket {
  readonly type: typeof PacketType.WRITTEN
  readonly requestIds: number[]
}

/** The next chunks for an open JOBREQ, with their offsets. */
export interface PushedPage {
  readonly requestId: number
  readonly offsets: number[]
  readonly chunks: Uint8Array[]
}

/**
 * New chunks for JOBREQs with `creditBytes`. Each request stays open, and its cursor moves behind these chunks. A
 * client that sends it again after a reconnect must use that cursor. A reset, a chunk that is not in memory, the end of
 * the credit, and the end of the job or of the wait all end the request with its usual answer.
 */
export interface PagesPacket {
  readonly type: typeof PacketType.PAGES
  readonly pages: PushedPage[]
}

/**
 * Ends the connection's open JOBREQ with this id and with `creditBytes`, because its reader has left. Neither packet
 * gets an answer, but pages or an answer may be on their way. An unknown id is ignored.
 */
export interface WithdrawPacket {
  readonly type: typeof PacketType.WITHDRAW
  readonly requestId: number
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)
const chunks = list(bytes, OUTPUT_CHUNKS_MAX)
const write = tuple<ListedWrite>({
  requestId: u32,
  id: text(24),
  member: counter,
  dispatchId: counter,
  sequence: counter,
  chunks,
  isSteps: addedLater(bool),
})
const page = tuple<PushedPage>({ requestId: u32, offsets: list(counter, OUTPUT_CHUNKS_MAX), chunks })

/** Fields of WRITES, in their order on the wire. */
export const WRITES: PacketTable<WritesPacket> = { name: 'WRITES', fields: { writes: list(write, OUTPUT_LIST_MAX) } }

/** Fields of WRITTEN, in their order on the wire. */
export const WRITTEN: PacketTable<WrittenPacket> = {
  name: 'WRITTEN',
  fields: { requestIds: list(u32, OUTPUT_LIST_MAX) },
}

/** Fields of PAGES, in their order on the wire. */
export const PAGES: PacketTable<PagesPacket> = { name: 'PAGES', fields: { pages: list(page, OUTPUT_LIST_MAX) } }

/** Fields of WITHDRAW, in their order on the wire. */
export const WITHDRAW: PacketTable<WithdrawPacket> = { name: 'WITHDRAW', fields: { requestId: u32 } }
