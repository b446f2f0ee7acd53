import { GomqError, InvariantError } from '../errors.js'
import { MSGPACK_ELEMENTS_MAX } from '../limits.js'
import { writeU32 } from '../wire/bytes.js'
import { FRAME_LENGTH_BYTES } from '../wire/frame.js'
import { decodeMsgpack, encodeMsgpack } from '../wire/msgpack.js'
import { CONNACK, CONNECT, type ConnackPacket, type ConnectPacket } from './connect.js'
import {
  DISCONNECT,
  type DisconnectPacket,
  ERROR,
  type ErrorPacket,
  PINGREQ,
  PINGRESP,
  type PingreqPacket,
  type PingrespPacket,
} from './connection.js'
import { PUBID, PUBIDACK, PUBIDS, type PubidackPacket, type PubidPacket, type PubidsPacket } from './dedupe.js'
import {
  ACK,
  ACKED,
  type AckedPacket,
  type AckPacket,
  CREDIT,
  type CreditPacket,
  DELIVER,
  type DeliverPacket,
  LAGREQ,
  LAGRESP,
  type LagreqPacket,
  type LagrespPacket,
  MISSED,
  type MissedPacket,
  TAIL,
  type TailPacket,
} from './deliver.js'
import { FENCEREQ, FENCERESP, type FencereqPacket, type FencerespPacket } from './fence.js'
import type { Field } from './field.js'
import {
  BEGIN,
  type BeginPacket,
  DISPATCH,
  type DispatchPacket,
  JOIN,
  JOINED,
  type JoinedPacket,
  type JoinPacket,
  SETTLE,
  SETTLED,
  type SettledPacket,
  type SettlePacket,
  TRANSACT,
  TRANSACTED,
  type TransactedPacket,
  type TransactPacket,
  WINDOW,
  type WindowPacket,
} from './group.js'
import {
  LISTREQ,
  LISTRESP,
  type ListreqPacket,
  type ListrespPacket,
  RETRYREQ,
  RETRYRESP,
  type RetryreqPacket,
  type RetryrespPacket,
} from './group-messages.js'
import { INTERESTREQ, INTERESTRESP, type InterestreqPacket, type InterestrespPacket } from './interest.js'
import {
  JOBREQ,
  JOBRESP,
  type JobreqPacket,
  type JobrespPacket,
  PROGRESS,
  type ProgressPacket,
  TRANSACTION_ELEMENTS_MAX,
} from './job.js'
import {
  PAGES,
  type PagesPacket,
  WITHDRAW,
  type WithdrawPacket,
  WRITES,
  WRITTEN,
  type WritesPacket,
  type WrittenPacket,
} from './output-lists.js'
import type { PacketTable } from './packet-table.js'
import { PacketType } from './packet-type.js'
import { PUBACK, PUBLISH, PUBLIST, type PubackPacket, type PublishPacket, type PublistPacket } from './publish.js'
import {
  DEATHREQ,
  DEATHS,
  type DeathreqPacket,
  type DeathsPacket,
  QUEUEREQ,
  QUEUERESP,
  type QueuereqPacket,
  type QueuerespPacket,
} from './queue.js'
import {
  SCHEDREQ,
  SCHEDRESP,
  SCHEDULE,
  type SchedreqPacket,
  type SchedrespPacket,
  type SchedulePacket,
} from './schedule.js'
import {
  SUBACK,
  SUBSCRIBE,
  type SubackPacket,
  type SubscribePacket,
  UNSUBACK,
  UNSUBSCRIBE,
  type UnsubackPacket,
  type UnsubscribePacket,
} from './subscribe.js'
import { TENANTREQ, TENANTRESP, type TenantreqPacket, type TenantrespPacket } from './tenant.js'
import { decodeWholeDelivery } from './whole-delivery.js'

/** Any packet of the native protocol. `type` tells which one it is. */
export type Packet =
  | ConnectPacket
  | ConnackPacket
  | PublishPacket
  | PublistPacket
  | PubackPacket
  | SubscribePacket
  | SubackPacket
  | UnsubscribePacket
  | UnsubackPacket
  | PingreqPacket
  | PingrespPacket
  | DisconnectPacket
  | DeliverPacket
  | AckPacket
  | AckedPacket
  | CreditPacket
  | TailPacket
  | LagreqPacket
  | LagrespPacket
  | MissedPacket
  | ErrorPacket
  | JoinPacket
  | JoinedPacket
  | DispatchPacket
  | BeginPacket
  | SettlePacket
  | SettledPacket
  | WindowPacket
  | TransactPacket
  | TransactedPacket
  | ListreqPacket
  | ListrespPacket
  | RetryreqPacket
  | RetryrespPacket
  | TenantreqPacket
  | TenantrespPacket
  | QueuereqPacket
  | QueuerespPacket
  | DeathreqPacket
  | DeathsPacket
  | FencereqPacket
  | FencerespPacket
  | InterestreqPacket
  | InterestrespPacket
  | ProgressPacket
  | JobreqPacket
  | JobrespPacket
  | SchedulePacket
  | SchedreqPacket
  | SchedrespPacket
  | PubidPacket
  | PubidackPacket
  | PubidsPacket
  | WritesPacket
  | WrittenPacket
  | PagesPacket
  | WithdrawPacket

/** The field table of each packet, by the packet's number. The protocol reference is generated from it. */
export const PACKET_TABLES: { readonly [P in Packet as P['type']]: PacketTable<P> } = {
  [PacketType.CONNECT]: CONNECT,
  [PacketType.CONNACK]: CONNACK,
  [PacketType.PUBLISH]: PUBLISH,
  [PacketType.PUBLIST]: PUBLIST,
  [PacketType.PUBACK]: PUBACK,
  [PacketType.SUBSCRIBE]: SUBSCRIBE,
  [PacketType.SUBACK]: SUBACK,
  [PacketType.UNSUBSCRIBE]: UNSUBSCRIBE,
  [PacketType.UNSUBACK]: UNSUBACK,
  [PacketType.PINGREQ]: PINGREQ,
  [PacketType.PINGRESP]: PINGRESP,
  [PacketType.DISCONNECT]: DISCONNECT,
  [PacketType.DELIVER]: DELIVER,
  [PacketType.ACK]: ACK,
  [PacketType.ACKED]: ACKED,
  [PacketType.CREDIT]: CREDIT,
  [PacketType.TAIL]: TAIL,
  [PacketType.ERROR]: ERROR,
  [PacketType.LAGREQ]: LAGREQ,
  [PacketType.LAGRESP]: LAGRESP,
  [PacketType.MISSED]: MISSED,
  [PacketType.JOIN]: JOIN,
  [PacketType.JOINED]: JOINED,
  [PacketType.DISPATCH]: DISPATCH,
  [PacketType.SETTLE]: SETTLE,
  [PacketType.SETTLED]: SETTLED,
  [PacketType.WINDOW]: WINDOW,
  [PacketType.TRANSACT]: TRANSACT,
  [PacketType.TRANSACTED]: TRANSACTED,
  [PacketType.LISTREQ]: LISTREQ,
  [PacketType.LISTRESP]: LISTRESP,
  [PacketType.RETRYREQ]: RETRYREQ,
  [PacketType.RETRYRESP]: RETRYRESP,
  [PacketType.TENANTREQ]: TENANTREQ,
  [PacketType.TENANTRESP]: TENANTRESP,
  [PacketType.QUEUEREQ]: QUEUEREQ,
  [PacketType.QUEUERESP]: QUEUERESP,
  [PacketType.DEATHREQ]: DEATHREQ,
  [PacketType.DEATHS]: DEATHS,
  [PacketType.FENCEREQ]: FENCEREQ,
  [PacketType.FENCERESP]: FENCERESP,
  [PacketType.INTERESTREQ]: INTERESTREQ,
  [PacketType.INTERESTRESP]: INTERESTRESP,
  [PacketType.BEGIN]: BEGIN,
  [PacketType.PROGRESS]: PROGRESS,
  [PacketType.JOBREQ]: JOBREQ,
  [PacketType.JOBRESP]: JOBRESP,
  [PacketType.SCHEDULE]: SCHEDULE,
  [PacketType.SCHEDREQ]: SCHEDREQ,
  [PacketType.SCHEDRESP]: SCHEDRESP,
  [PacketType.PUBID]: PUBID,
  [PacketType.PUBIDACK]: PUBIDACK,
  [PacketType.PUBIDS]: PUBIDS,
  [PacketType.WRITES]: WRITES,
  [PacketType.WRITTEN]: WRITTEN,
  [PacketType.PAGES]: PAGES,
  [PacketType.WITHDRAW]: WITHDRAW,
}

/** The fields of a packet as parallel arrays, for the loops below. */
interface Layout {
  readonly name: string
  readonly names: readonly string[]
  /** Packet and field, such as `PUBACK.epoch`, for error messages. */
  readonly places: readonly string[]
  readonly fields: readonly Field<unknown>[]
  /** Number of fields that a packet must have. The others were added later. */
  readonly fieldsMin: number
}

const layouts: (Layout | undefined)[] = []
for (const [type, table] of Object.entries(PACKET_TABLES)) {
  const fields = Object.values(table.fields) as Field<unknown>[]
  layouts[Number(type)] = {
    name: table.name,
    names: Object.keys(table.fields),
    places: Object.keys(table.fields).map((name) => `${table.name}.${name}`),
    fields,
    fieldsMin: fields.filter(({ isAddedLater }) => isAddedLater !== true).length,
  }
}

/** Size of msgpack's tag and length for the payload after {@link encodeFrameHead}: `bin 32`. */
const BIN32_BYTES = 5

/** Encodes a packet as a frame, including the length field. */
export function encodeFrame(packet: Packet): Uint8Array {
  const body = encodeMsgpack(toArray(packet, Number.POSITIVE_INFINITY))
  const frame = new Uint8Array(FRAME_LENGTH_BYTES + body.byteLength)
  writeU32(frame, 0, body.byteLength)
  frame.set(body, FRAME_LENGTH_BYTES)
  return frame
}

/**
 * Encodes the frame of a packet whose last field is bytes (PUBLISH, DELIVER, DISPATCH), without these bytes. The caller
 * must send them directly after the result, so that they need not be copied. The fields of a DISPATCH that follow the
 * bytes are left out.
 */
export function encodeFrameHead(packet: PublishPacket | DeliverPacket | DispatchPacket): Uint8Array {
  const payload = packet.type === PacketType.PUBLISH ? packet.batch : packet.payload
  const { names } = layouts[packet.type]!
  return headOf(toArray(packet, names.indexOf(packet.type === PacketType.PUBLISH ? 'batch' : 'payload')), payload)
}

/** @param before  the elements before the payload */
function headOf(before: readonly unknown[], payload: Uint8Array): Uint8Array {
  const start = encodeMsgpack(before)
  const head = new Uint8Array(FRAME_LENGTH_BYTES + start.byteLength + BIN32_BYTES)
  writeU32(head, 0, start.byteLength + BIN32_BYTES + payload.byteLength)
  head.set(start, FRAME_LENGTH_BYTES)
  // Counts the payload as one more element. An array of fewer than 16 elements has its length in the low bits of the
  // tag.
  head[FRAME_LENGTH_BYTES]!++
  const at = FRAME_LENGTH_BYTES + start.byteLength
  head[at] = 0xc6
  head[at + 1] = payload.byteLength >>> 24
  head[at + 2] = payload.byteLength >>> 16
  head[at + 3] = payload.byteLength >>> 8
  head[at + 4] = payload.byteLength
  return head
}

/** Encodes the parts of a DISPATCH's frame before and after its payload, so that the payload need not be copied. */
export function encodeAroundPayload(packet: DispatchPacket): readonly [head: Uint8Array, tail: Uint8Array] {
  const all = toArray(packet, Number.POSITIVE_INFINITY)
  const at = 1 + layouts[packet.type]!.names.indexOf('payload')
  const short = headOf(all.slice(0, at), packet.payload)
  const later = all.slice(at + 1)
  // These elements continue the array of the head, so they lose their own tag.
  const tail = new Uint8Array(encodeMsgpack(later).subarray(1))
  // From 16 elements on, the array has a tag of three bytes.
  const head = all.length < 16 ? short : new Uint8Array(short.byteLength + 2)
  if (head === short) head[FRAME_LENGTH_BYTES]! += later.length
  else {
    head.set(short, 2)
    head.set([0xdc, 0, all.length], FRAME_LENGTH_BYTES)
  }
  writeU32(head, 0, head.byteLength - FRAME_LENGTH_BYTES + packet.payload.byteLength + tail.byteLength)
  return [head, tail]
}

/**
 * Decodes an untrusted frame (without its length field) and checks every field. Additional fields at the end are
 * ignored, so that later versions can add some. Bytes are views of the frame.
 *
 * @throws GomqError MALFORMED_FRAME  the message says which field is wrong, and what was expected
 */
export function decodePacket(frame: Uint8Array): Packet {
  const delivery = decodeWholeDelivery(frame)
  if (delivery !== undefined) return delivery
  // The type follows the tag of a short array.
  const isOfTransaction = frame[1] === PacketType.TRANSACT || frame[1] === PacketType.TRANSACTED
  const values = decodeMsgpack(frame, isOfTransaction ? TRANSACTION_ELEMENTS_MAX : undefined, MSGPACK_ELEMENTS_MAX)
  if (!Array.isArray(values))
    throw new GomqError('MALFORMED_FRAME', 'a frame holds no array; expected [type, fields...]')
  const type: unknown = values[0]
  const layout = typeof type === 'number' ? layouts[type] : undefined
  if (layout === undefined) {
    throw new GomqError(
      'MALFORMED_FRAME',
      `a frame has the packet type ${String(type).slice(0, 20)}, which this version does not know`,
    )
  }
  const { names, fields, places, fieldsMin } = layout
  if (values.length - 1 < fieldsMin) {
    throw new GomqError('MALFORMED_FRAME', `${layout.name} has ${values.length - 1} fields; expected ${fieldsMin}`)
  }
  const packet: Record<string, unknown> = { type }
  for (let i = 0; i < fields.length; i++) packet[names[i]!] = fields[i]!.decode(values[i + 1], places[i]!)
  return packet as unknown as Packet
}

function toArray(packet: Packet, fieldsMax: number): unknown[] {
  const layout = layouts[packet.type]
  if (layout === undefined) throw new InvariantError(`packet type ${packet.type} has no table`)
  const count = Math.min(fieldsMax, layout.names.length)
  const values: unknown[] = [packet.type]
  const source = packet as unknown as Record<string, unknown>
  for (let i = 0; i < count; i++) values.push(layout.fields[i]!.encode(source[layout.names[i]!]))
  while (values.length - 1 > layout.fieldsMin && values.at(-1) === null) values.pop()
  return values
}
