import ipaddr from 'ipaddr.js'

// A dual-stack socket gives an IPv4 address as IPv6. These functions turn it back, so that a client has one address.

/** 4 bytes for IPv4, and 16 bytes for IPv6. A zone, as in `fe80::1%eth0`, is left out. */
export function bytesOfAddress(address: string): Buffer {
  return Buffer.from(ipaddr.process(address.replace(/%.*/, '')).toByteArray())
}

/** The shortest text of an address of 4 or 16 bytes (RFC 5952). */
export function textOfAddress(bytes: Uint8Array): string {
  return ipaddr.process(ipaddr.fromByteArray([...bytes]).toString()).toString()
}
