/**
 * Computes the CRC-32 (ISO-HDLC, as in zlib) of `bytes`. `seed` is the result for the preceding bytes, 0 at the start.
 * Callers pass this function in, because the fast implementation is native (see `@gomq/protocol/node`).
 *
 * The formats use CRC-32 because Node.js has it built in. CRC-32C would need a native add-on.
 */
export type Crc32 = (bytes: Uint8Array, seed?: number) => number

const TABLE = new Uint32Array(256)
for (let n = 0; n < 256; n++) {
  let c = n
  for (let k = 0; k < 8; k++) c = c & 1 ? 0xedb88320 ^ (c >>> 1) : c >>> 1
  TABLE[n] = c >>> 0
}

/**
 * A {@link Crc32} in plain JavaScript, for simulation and for runtimes without zlib. The native one is about nine times
 * as fast.
 */
export function crc32Table(bytes: Uint8Array, seed = 0): number {
  let c = ~seed
  for (let i = 0; i < bytes.byteLength; i++) c = TABLE[(c ^ bytes[i]!) & 0xff]! ^ (c >>> 8)
  return ~c >>> 0
}
