import { concatBytes } from '../wire/bytes.js'

/**
 * Joins all `parts` into one array, like `concatBytes`, but without zeroing the memory first. For batches of 128 KiB
 * this saves a considerable part of the cost of receiving them.
 */
export function joinBytes(parts: readonly Uint8Array[]): Uint8Array {
  return concatBytes(parts, allocateUncleared)
}

function allocateUncleared(length: number): Uint8Array {
  // Node's buffer pool is not used, because a small frame would keep the pool's whole 8 KiB in memory.
  return new Uint8Array(Buffer.allocUnsafeSlow(length).buffer, 0, length)
}
