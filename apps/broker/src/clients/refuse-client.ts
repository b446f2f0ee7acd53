import type { GomqError } from '@gomq/protocol'
import type { Protocol } from '../protocols/protocol.js'
import { type LeaderAddress, leaderFor } from './leader-address.js'
import type { Wire, WireHandler } from './wire.js'

/**
 * Tells a new client in its protocol why it is refused, and closes the wire. The engine never sees the client.
 * @param leader  addresses of the leader, if the reason is that another broker leads
 * @returns a wire handler that ignores everything that the client still sends
 */
export function refuseClient(
  wire: Wire,
  protocol: Protocol,
  { code, message }: Pick<GomqError, 'code' | 'message'>,
  leader: LeaderAddress | null,
): WireHandler {
  const translator = protocol.open()
  translator.refuse(code, message, leaderFor(wire, leader), leader?.clusterId)
  wire.write(translator.take())
  wire.end()
  return { handleBytes: () => undefined, handleProgress: () => undefined, handleClosed: () => undefined }
}
