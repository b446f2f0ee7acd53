import { isIPv4 } from 'node:net'

/** 4 bytes for IPv4, even if it is written as IPv6, and 16 bytes for IPv6. */
export function bytesOfAddress(address: string): Buffer {
  const plain = plainAddress(address)
  if (isIPv4(plain)) return Buffer.from(plain.split('.').map(Number))
  // The URL parser writes every IPv6 address in the same form, without an IPv4 part.
  const [head = '', tail] = new URL(`http://[${plain.replace(/%.*$/, '')}]`).hostname.slice(1, -1).split('::')
  const groups = (text: string) => (text === '' ? [] : text.split(':').map((group) => Number.parseInt(group, 16)))
  const [first, last] = [groups(head), groups(tail ?? '')]
  const all = [...first, ...Array<number>(8 - first.length - last.length).fill(0), ...last]
  return Buffer.from(all.flatMap((group) => [group >> 8, group & 0xff]))
}

/** Turns an IPv4-mapped IPv6 address of a dual-stack socket into IPv4, so that a client has only one address. */
export function plainAddress(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/i, '')
}
