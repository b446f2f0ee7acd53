import { invariant } from '../errors.js'
import type { Crc32 } from '../wire/crc32.js'
import { type Inflate, readableBatch } from './compression.js'
import { Attribute, attributesOf, baseOffsetOf } from './header.js'
import { presentRanges, withHoles } from './holes.js'

/**
 * Leaves holes in a stored batch for all messages that are not kept. A compressed batch is decompressed for this.
 * @returns the batch itself if all its messages are kept; undefined if none is
 */
export function keepOnly(
  batch: Uint8Array,
  isKept: (offset: number) => boolean,
  { crc32, inflate }: { readonly crc32: Crc32; readonly inflate?: Inflate | undefined },
): Uint8Array | undefined {
  const base = baseOffsetOf(batch)
  const present = presentRanges(batch)
  const kept = new Set<number>()
  let count = 0
  for (let i = 0; i < present.length; i += 2)
    for (let index = present[i]!; index < present[i + 1]!; index++, count++) if (isKept(base + index)) kept.add(index)
  if (kept.size === count) return batch
  if (kept.size === 0) return undefined
  const isKeptAt = (index: number) => kept.has(index)
  if ((attributesOf(batch) & Attribute.COMPRESSION_MASK) === 0) return withHoles(batch, isKeptAt, crc32)
  invariant(inflate !== undefined, 'messages are removed from a compressed batch, but nothing can decompress it')
  return withHoles(readableBatch(batch, inflate, crc32), isKeptAt, crc32)
}
