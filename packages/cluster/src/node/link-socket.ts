/** Idle time after which the operating system checks whether the other broker is still there. */
export const KEEP_ALIVE_MS = 5_000

/**
 * Most connections that may be in their handshake at a replication port. More are refused. Followers count on this
 * number in the leaders of all releases.
 */
export const STRANGERS_MAX = 64

/** Splits an address into host and port. IPv6 addresses are in brackets. */
export function placeOf(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(':')
  return { host: address.slice(0, colon).replace(/^\[(.*)\]$/, '$1'), port: Number(address.slice(colon + 1)) }
}
