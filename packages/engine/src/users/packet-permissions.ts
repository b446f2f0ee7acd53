import type { PacketType } from '@gomq/protocol'

/** Packets that clients send; the others are sent by the broker. */
type ClientPacket = Exclude<
  keyof typeof PacketType,
  | 'CONNACK'
  | 'PUBACK'
  | 'SUBACK'
  | 'UNSUBACK'
  | 'DELIVER'
  | 'ACKED'
  | 'TAIL'
  | 'ERROR'
  | 'LAGRESP'
  | 'MISSED'
  | 'JOINED'
  | 'DISPATCH'
  | 'SETTLED'
  | 'WINDOW'
  | 'TRANSACTED'
  | 'LISTRESP'
  | 'RETRYRESP'
  | 'TENANTRESP'
  | 'JOBRESP'
  | 'QUEUERESP'
  | 'DEATHS'
  | 'FENCERESP'
  | 'INTERESTRESP'
  | 'SCHEDRESP'
  | 'PUBIDACK'
  | 'WRITTEN'
  | 'PAGES'
>

/**
 * The permission that each packet needs if there are users. It applies to the topics in the packet. `own`: the packet
 * needs no permission, because it only affects the client's own subscription or connection.
 */
export const PACKET_PERMISSIONS: Readonly<
  Record<ClientPacket, 'publish' | 'subscribe' | 'administer' | 'user' | 'own'>
> = {
  CONNECT: 'user',
  PUBLISH: 'publish',
  SUBSCRIBE: 'subscribe',
  UNSUBSCRIBE: 'own',
  ACK: 'own',
  CREDIT: 'own',
  LAGREQ: 'own',
  PINGREQ: 'own',
  PINGRESP: 'own',
  DISCONNECT: 'own',
  JOIN: 'subscribe',
  BEGIN: 'own',
  SETTLE: 'own',
  TRANSACT: 'publish',
  FENCEREQ: 'own',
  LISTREQ: 'subscribe',
  RETRYREQ: 'administer',
  TENANTREQ: 'subscribe',
  PROGRESS: 'own',
  DEATHREQ: 'own',
  JOBREQ: 'subscribe',
  QUEUEREQ: 'subscribe',
  WRITES: 'subscribe',
  WITHDRAW: 'own',
  SCHEDULE: 'publish',
  SCHEDREQ: 'publish',
  PUBLIST: 'publish',
  PUBID: 'publish',
  PUBIDS: 'publish',
  INTERESTREQ: 'publish',
}
