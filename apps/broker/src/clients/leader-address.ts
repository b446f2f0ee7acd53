import type { Wire } from './wire.js'

/** Addresses of the broker that leads, each `host:port`. */
export interface LeaderAddress {
  readonly outside: string
  /** For clients that connected to the address for the brokers' own network. */
  readonly inside: string
  /** See `DisconnectPacket.clusterId`. */
  readonly clusterId?: string | undefined
}

/**
 * The leader's address in the network from which the client connected. Null if the client could use none; it then tries
 * the addresses in its own configuration.
 */
export function leaderFor(wire: Wire, leader: LeaderAddress | null): string | null {
  if (leader === null || wire.isPlain === true) return null
  return wire.isInside === true ? leader.inside : leader.outside
}

/** The addresses for native clients among those that a leader advertises. */
export function leaderAddressOf({ tcp, tcpInside }: { tcp: string; tcpInside?: string | undefined }): LeaderAddress {
  return { outside: tcp, inside: tcpInside ?? tcp }
}
