import type { DisconnectPacket } from './connection.js'
import { PacketType } from './packet-type.js'

/**
 * What a client gets when an operator disconnects it. After this code, the clients of every release reconnect and
 * resend their calls. Inside the broker, the packet is recognised by its identity.
 */
export const OPERATOR_DISCONNECT: DisconnectPacket = {
  type: PacketType.DISCONNECT,
  code: 'CONNECTION_LOST',
  message: 'an operator has disconnected the client',
}
