import { CURRENT_FEATURES } from '../features.js'
import { type ConnectPacket, connectPacketWith } from '../packets/connect.js'

/** Creates the CONNECT of a test client that keeps its session. `fields` replace the defaults. */
export function connectPacket(fields: Partial<ConnectPacket> = {}): ConnectPacket {
  return connectPacketWith({ agent: 'test', cleanSession: false, sessionExpirySec: 604_800, ...fields })
}

/** Like {@link connectPacket}, with the current features beside those of `fields`, as a broker's native port asks. */
export function nativeConnectPacket({ features = [], ...fields }: Partial<ConnectPacket> = {}): ConnectPacket {
  return connectPacket({ ...fields, features: [...CURRENT_FEATURES, ...features] })
}
