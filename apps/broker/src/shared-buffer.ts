import { BUFFER_BYTES_SPARED } from './limits.js'

/**
 * Whether a connection or request must be refused, because it takes too much of a buffer that all clients share.
 *
 * - It may exceed the limit while the others hold less than half. So the largest message passes with any limit.
 * - A small one is spared. From twice the limit on only a tiny one is, because thousands of small ones add up.
 *
 * @param allBytes  includes `ownBytes`
 */
export function takesTooMuch(ownBytes: number, allBytes: number, bytesMax: number): boolean {
  if (allBytes <= bytesMax || allBytes - ownBytes < bytesMax / 2) return false
  const spared = Math.min(BUFFER_BYTES_SPARED, bytesMax / 64)
  return ownBytes > (allBytes > 2 * bytesMax ? spared / 32 : spared)
}
